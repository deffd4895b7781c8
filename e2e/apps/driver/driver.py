"""The Python equivalent of Driver.java and Application.java."""

import itertools
import json
import logging
import os
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Protocol, TypedDict, runtime_checkable

PORT = 8000
WRITE_INTERVAL_SECONDS = 0.5


class State(TypedDict):
    connectString: str
    sessions: list[int]
    leader: str


class Progress(TypedDict):
    acknowledged: int
    failed: int
    last: int


class Audit(TypedDict):
    checked: int
    missing: list[int]


class Application(Protocol):
    def state(self) -> State: ...

    def write(self, record: int) -> None: ...

    def read(self) -> set[int]: ...


@runtime_checkable
class Election(Protocol):
    """An application with a holder and a contender."""

    def resign(self) -> bool: ...


class Driver:
    def __init__(self, application: Application) -> None:
        self.application = application
        self.acknowledged: list[int] = []
        self.failed = 0

    def progress(self) -> Progress:
        records = list(self.acknowledged)
        return Progress(acknowledged=len(records), failed=self.failed, last=max(records, default=0))

    def audit(self) -> Audit:
        expected = list(self.acknowledged)
        stored = self.application.read()
        return Audit(checked=len(expected), missing=[record for record in expected if record not in stored])

    def run(self) -> None:
        """Serves and writes until the process ends."""
        app = self.application
        election = {"/resign": app.resign} if isinstance(app, Election) else {}
        serve({"/state": app.state, "/progress": self.progress, "/audit": self.audit, **election})
        for record in itertools.count(1):
            try:
                app.write(record)
                self.acknowledged.append(record)
            except Exception as error:
                self.failed += 1
                logging.warning("record %d was not acknowledged: %r", record, error)
            time.sleep(WRITE_INTERVAL_SECONDS)


def serve(actions: dict[str, Callable[[], State | Progress | Audit | bool]]) -> None:
    """Answers each path with the result of its action, or with status 500 and its exception."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            try:
                status, body = 200, json.dumps(actions[self.path]())
            except Exception as error:
                logging.exception("%s failed", self.path)
                status, body = 500, repr(error)
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(body.encode())

    server = ThreadingHTTPServer((os.environ.get("POD_IP", "127.0.0.1"), PORT), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
