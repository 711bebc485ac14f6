"""Holdfast: three nodes, as `holdfast playground` starts them."""

import json
import pathlib

from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Figures, Form, Load, Peer
from workplace import Workplace

NODES = 3


class Holdfast(Peer):
    name = "Holdfast"
    setup = "three nodes; an order is synced at a majority"
    install = "./dev build"

    def __init__(self, build: pathlib.Path) -> None:
        self._program = build / "cluster" / "holdfast"
        self.programs = [str(self._program), str(build / "node" / "holdfastd")]

    def open(self, place: Workplace, clients: int) -> None:
        self._place = place
        self._endpoints = ",".join(f"127.0.0.1:{place.port + i}" for i in range(NODES))
        place.serve([self._program, "playground", "--nodes", NODES, "--port", place.port, "--dir", place.directory / "nodes"])
        place.wait_until(lambda: "ready: " in (place.directory / "server-1.log").read_text())

    def bear(self, load: Load) -> dict[str, Figures]:
        options: dict[Form, list[object]] = {
            Form.ONE: ["--clients", 1],
            Form.MANY: ["--clients", load.clients],
            Form.HOT: ["--clients", load.clients, "--distribution", "hot"],
            Form.BATCHES: ["--clients", BATCH_CALLERS, "--batch", BATCH_ORDERS],
            Form.READS: ["--clients", load.clients, "--reads", 100],
        }
        command = [self._program, "bench", "--endpoints", self._endpoints, "--duration", load.seconds, "--skus", SKUS, "-o", "json"]
        told = json.loads(self._place.run([*command, *options[load.form]]))
        return {self.name: Figures(told["ops_per_s"], told["p50_ms"], told["p99_ms"])}
