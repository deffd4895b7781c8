"""Two ClickHouse servers with one replicated table. Each record is a row, and the servers take turns to insert.

The ZooKeeper settings come from zookeeper.xml.
"""

import logging
import subprocess
import sys
import time
from pathlib import Path
from urllib.error import HTTPError, URLError
from urllib.request import urlopen
from xml.etree import ElementTree

from driver import Driver, State

TABLE_ZNODE = "/clickhouse/tables/records"
# Shorter than the time that the specs wait for the driver.
QUERY_TIMEOUT_SECONDS = 50


class Replica:
    def __init__(self, recipe: str, index: int) -> None:
        self.name, self.port = f"replica-{index}", 8123 + index
        folder = Path(self.name).resolve()
        folder.mkdir()
        config = folder / "config.xml"
        template = Path("server.xml").read_text()
        config.write_text(template.format(recipe=recipe, folder=folder, http_port=self.port, tcp_port=9000 + index, replication_port=9009 + index))
        lib = Path("lib").resolve()
        self.process = subprocess.Popen([lib / "clickhouse-server", f"--config-file={config}"], env={"LD_LIBRARY_PATH": str(lib), "TZ": "UTC"})

    def query(self, statement: str) -> list[str]:
        """Runs a statement once, and returns the rows of its result."""
        try:
            with urlopen(f"http://127.0.0.1:{self.port}", statement.encode(), QUERY_TIMEOUT_SECONDS) as response:
                return response.read().decode().splitlines()
        except HTTPError as error:
            raise RuntimeError(f"{self.name}: {error.read().decode().strip()}") from None

    def await_start(self) -> None:
        while self.process.poll() is None:
            try:
                logging.info("%s runs ClickHouse %s", self.name, *self.query("SELECT version()"))
                return
            except URLError:
                time.sleep(0.2)
        sys.exit(f"{self.name} exited with status {self.process.returncode}")

    def session(self) -> int:
        """Returns the session that marks the replica as active. Fails while the table is read-only."""
        if self.query("SELECT is_readonly OR is_session_expired FROM system.replicas") != ["0"]:
            raise RuntimeError(f"{self.name} is read-only")
        [owner] = self.query(f"SELECT ephemeralOwner FROM system.zookeeper WHERE path = '{TABLE_ZNODE}/replicas/{self.name}' AND name = 'is_active'")
        return int(owner)

    def read(self) -> set[int]:
        # Replication is asynchronous.
        self.query("SYSTEM SYNC REPLICA default.records")
        return {int(record) for record in self.query("SELECT record FROM records")}


class Application:
    def __init__(self, recipe: str) -> None:
        nodes = ElementTree.fromstring(recipe).iter("node")
        self.connect_string = ",".join(f"{node.findtext('host')}:{node.findtext('port')}" for node in nodes)
        self.replicas = [Replica(recipe, index) for index in range(2)]
        for replica in self.replicas:
            replica.await_start()
            replica.query(f"CREATE TABLE records (record UInt32) ENGINE = ReplicatedMergeTree('{TABLE_ZNODE}', '{replica.name}') ORDER BY record")

    def state(self) -> State:
        """Names no leader, because every replica accepts writes."""
        return State(connectString=self.connect_string, sessions=[replica.session() for replica in self.replicas], leader="")

    def write(self, record: int) -> None:
        self.replicas[record % len(self.replicas)].query(f"INSERT INTO records VALUES ({record})")

    def read(self) -> set[int]:
        """Returns the records that every replica has."""
        return set.intersection(*(replica.read() for replica in self.replicas))


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(asctime)s driver %(message)s")
    Driver(Application(Path("zookeeper.xml").read_text())).run()
