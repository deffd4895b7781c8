"""Two Patroni nodes with their default timeouts: a PostgreSQL primary and its replica. Each record is a row.

The ZooKeeper settings come from patroni.yml.
"""

import logging
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path

import psycopg2
import yaml
from driver import Driver, State
from kazoo.client import KazooClient

SCOPE = "records"
ROOT = f"/service/{SCOPE}"
# libpq tries both nodes, and chooses the one that accepts writes.
PRIMARY = "postgresql://postgres@127.0.0.1:5432,127.0.0.1:5433/postgres?target_session_attrs=read-write"


def query(statement: str) -> list[str]:
    """Commits a statement on the primary, and returns the first column of its result."""
    with closing(psycopg2.connect(PRIMARY, connect_timeout=10)) as connection, connection, connection.cursor() as cursor:
        cursor.execute(statement)
        return [str(row[0]) for row in cursor] if cursor.description else []


def await_row(node: subprocess.Popen[bytes], statement: str) -> None:
    while node.poll() is None:
        try:
            if query(statement):
                return
        except psycopg2.OperationalError:
            logging.info("waiting for a primary")
        time.sleep(1)
    sys.exit(f"Patroni exited with status {node.returncode}")


def start_node(recipe: str, name: str, index: int) -> subprocess.Popen[bytes]:
    api, database = f"127.0.0.1:{8008 + index}", f"127.0.0.1:{5432 + index}"
    settings = {
        "scope": SCOPE,
        "name": name,
        "log": {"format": f"%(asctime)s {name} %(levelname)s %(message)s"},
        "restapi": {"listen": api, "connect_address": api},
        "bootstrap": {"dcs": {}, "initdb": ["no-sync", {"auth": "trust"}]},
        "postgresql": {
            "listen": database,
            "connect_address": database,
            "bin_dir": str(Path("lib/postgresql/bin").resolve()),
            "data_dir": str(Path(name).resolve()),
            "pgpass": str(Path(f"{name}.pgpass").resolve()),
            "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "parameters": {"shared_buffers": "16MB", "unix_socket_directories": ""},
        },
        "watchdog": {"mode": "off"},
    }
    config = Path(f"{name}.yml")
    config.write_text(recipe + yaml.safe_dump(settings))
    return subprocess.Popen([sys.executable, "-m", "patroni", config])


class Application:
    def __init__(self, recipe: str) -> None:
        self.connect_string = ",".join(yaml.safe_load(recipe)["zookeeper"]["hosts"])
        self.holder = start_node(recipe, "holder", 0)
        # Patroni creates this role at the end of its bootstrap.
        await_row(self.holder, "SELECT 1 FROM pg_roles WHERE rolname = 'replicator'")
        query("CREATE TABLE records (record integer)")
        self.contender = start_node(recipe, "contender", 1)
        await_row(self.contender, "SELECT 1 FROM pg_stat_replication WHERE application_name = 'contender' AND state = 'streaming'")
        self.zookeeper = KazooClient(self.connect_string)
        self.zookeeper.start()

    def state(self) -> State:
        members = sorted(self.zookeeper.get_children(f"{ROOT}/members"))
        leader, lock = self.zookeeper.get(f"{ROOT}/leader")
        # A primary that cannot reach ZooKeeper restarts as a replica, even if it keeps its session and its lock.
        [started] = query("SELECT pg_postmaster_start_time()")
        return State(
            connectString=self.connect_string,
            sessions=[self.zookeeper.get(f"{ROOT}/members/{name}")[1].ephemeralOwner for name in members],
            leader=f"{leader.decode()} acquired the lock at zxid {lock.czxid}, and PostgreSQL started at {started}",
        )

    def write(self, record: int) -> None:
        query(f"INSERT INTO records VALUES ({record})")

    def read(self) -> set[int]:
        return {int(record) for record in query("SELECT record FROM records")}

    def resign(self) -> bool:
        self.holder.terminate()
        return self.holder.wait() == 0


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(asctime)s driver %(message)s")
    Driver(Application(Path("patroni.yml").read_text())).run()
