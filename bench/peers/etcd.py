"""etcd: three nodes with its defaults. A reserve is a transaction that compares and swaps (etcd_load.c), sent to the leader, where it is quickest."""

import http.client
import json
import pathlib

from conda_forge import programs_of
from peer import SKUS, Figures, Form, Load, Peer
from workplace import Workplace

NODES = 3


def leads(address: str) -> bool:
    connection = http.client.HTTPConnection(address, timeout=5)
    try:
        connection.request("POST", "/v3/maintenance/status", "{}")
        status = json.load(connection.getresponse())
    except OSError:
        return False  # not yet
    finally:
        connection.close()
    return bool(status.get("leader") == status["header"]["member_id"])


class Etcd(Peer):
    name = "etcd"
    setup = "three nodes, its defaults; an order is synced at a majority"
    install = "./dev build bench/peers/etcd_load"

    def __init__(self, build: pathlib.Path) -> None:
        self._load = build / "bench" / "peers" / "etcd_load"
        self.programs = [*programs_of("etcd", "etcd"), str(self._load)]

    def open(self, place: Workplace, clients: int) -> None:
        self._place = place
        clients_at = [f"127.0.0.1:{place.port + i}" for i in range(NODES)]
        peers_at = [f"http://127.0.0.1:{place.port + NODES + i}" for i in range(NODES)]
        for i in range(NODES):
            place.serve([
                self.programs[0], "--name", f"node-{i}", "--data-dir", place.directory / f"node-{i}",
                "--listen-client-urls", f"http://{clients_at[i]}", "--advertise-client-urls", f"http://{clients_at[i]}",
                "--listen-peer-urls", peers_at[i], "--initial-advertise-peer-urls", peers_at[i],
                "--initial-cluster", ",".join(f"node-{n}={url}" for n, url in enumerate(peers_at)),
            ])  # fmt: skip
        self._leader = place.wait_until(lambda: next(filter(leads, clients_at), ""))

    def bear(self, load: Load) -> dict[str, Figures]:
        if load.form is Form.BATCHES:
            return {}  # a transaction is granted or refused as a whole
        kind = "read" if load.form is Form.READS else "reserve"
        callers = 1 if load.form is Form.ONE else load.clients
        skus = 1 if load.form is Form.HOT else SKUS
        told = json.loads(self._place.run([self._load, self._leader, kind, callers, skus, load.seconds]))
        return {self.name: Figures(told["ops_per_s"], told["p50_ms"], told["p99_ms"])}
