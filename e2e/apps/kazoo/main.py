"""Two kazoo clients that compete for a lock. The first one holds it, and writes a znode for each record."""

import logging
import sys
import threading

from driver import Driver, State
from kazoo.client import KazooClient


class Candidate:
    """A client with kazoo's defaults, among them a session timeout of 10 seconds."""

    def __init__(self, connect_string: str, name: str, events: list[str]) -> None:
        self.name = name
        self.events = events
        self.client = KazooClient(connect_string)
        self.client.start()
        self.lock = self.client.Lock("/lock", name)

    def acquire(self) -> None:
        # A call gives up when it loses its connection repeatedly.
        while not self.lock.acquire():
            logging.info("%s waits for the lock again", self.name)
        self.events.append(f"{self.name} acquired")


class Application:
    def __init__(self, connect_string: str) -> None:
        self.connect_string = connect_string
        self.events: list[str] = []
        self.holder = Candidate(connect_string, "holder", self.events)
        self.holder.acquire()
        self.contender = Candidate(connect_string, "contender", self.events)
        threading.Thread(target=self.contender.acquire, daemon=True).start()

    def state(self) -> State:
        self.holder.client.exists("/lock")
        leader = self.contender.lock.contenders()[0]
        return State(
            connectString=self.connect_string,
            sessions=[candidate.client.client_id[0] for candidate in (self.holder, self.contender)],
            leader=f"{leader} after {', '.join(self.events)}",
        )

    def write(self, record: int) -> None:
        self.holder.client.create(f"/records/{record}", makepath=True)

    def read(self) -> set[int]:
        return {int(name) for name in self.holder.client.get_children("/records")}

    def resign(self) -> bool:
        return bool(self.holder.lock.release())


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(threadName)s %(message)s")
    Driver(Application(sys.argv[1])).run()


if __name__ == "__main__":
    main()
