"""Holdfast: three nodes, as `holdfast playground` starts them. The load comes from `holdfast bench` (the C library) and from go_load."""

import json
import pathlib

from generator import run_generator
from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Checkout, Figures, Form, Load, Peer
from workplace import Failure, Workplace

NODES = 3
LARGE_BATCH_ORDERS = 1000


class Holdfast(Peer):
    name = "Holdfast"
    setup = "three nodes; an order is synced at a majority; checkouts come from Go"
    install = "./dev build"

    def __init__(self, build: pathlib.Path, go_load: pathlib.Path | None) -> None:
        self._program = build / "cluster" / "holdfast"
        self._purging_node = build / "bench" / "peers" / "holdfastd-short-retention"
        self._go_load = go_load
        self.programs = [str(self._program), str(build / "node" / "holdfastd")]

    def _start(self, place: Workplace, retention_seconds: int = 0) -> None:
        self._place = place
        self._endpoints = ["--endpoints", ",".join(f"127.0.0.1:{place.port + i}" for i in range(NODES))]
        self._bench = [self._program, "bench", *self._endpoints, "-o", "json"]
        command = [self._program, "playground", "--nodes", NODES, "--port", place.port, "--dir", place.directory / "nodes"]
        if retention_seconds:
            command = ["env", f"BENCH_RETENTION_SECONDS={retention_seconds}", *command, "--holdfastd", self._purging_node]
        place.serve(command)
        place.wait_until(lambda: "ready: " in (place.directory / "server-1.log").read_text())

    def open(self, place: Workplace, clients: int) -> None:
        self._start(place)

    def bear(self, load: Load) -> dict[str, Figures]:
        options: dict[Form, list[object]] = {
            Form.ONE: ["--clients", 1],
            Form.MANY: ["--clients", load.clients],
            Form.HOT: ["--clients", load.clients, "--distribution", "hot"],
            Form.BATCHES: ["--clients", BATCH_CALLERS, "--batch", BATCH_ORDERS],
            Form.READS: ["--clients", load.clients, "--reads", 100],
        }
        commands = {self.name: [*self._bench, *options[load.form]]}
        if load.form is Form.MANY and self._go_load is not None:
            commands[f"{self.name}, Go client"] = [self._go_load, *self._endpoints, "--workload", "reserve", "--ttl", "30m", *options[load.form]]
        if load.form is Form.BATCHES:
            commands[f"{self.name}, calls of {LARGE_BATCH_ORDERS:,}"] = [*self._bench, "--clients", BATCH_CALLERS, "--batch", LARGE_BATCH_ORDERS]
        return {name: run_generator(self._place, [*command, "--skus", SKUS], load.seconds) for name, command in commands.items()}

    def check_out(self, place: Workplace, load: Checkout) -> dict[str, Figures]:
        self._start(place, load.retention_seconds)
        options = ["--workload", "checkout", "--clients", load.clients, "--skus", load.skus, "--ttl", f"{load.ttl_seconds}s"]
        run_generator(place, [*self._bench, *options], load.warm_up_seconds)  # it sets the stock first
        commands: dict[str, list[object]] = {} if self._go_load is None else {self.name: [self._go_load, *self._endpoints]}
        commands[f"{self.name}, C library"] = [*self._bench, "--keep-stock"]
        figures = {name: run_generator(place, [*command, *options], load.seconds) for name, command in commands.items()}
        if load.retention_seconds:
            self._check_purged()
        return figures

    def _check_purged(self) -> None:
        """The oldest row of a stock level's history is its SET, unless that has been purged."""
        rows = self._place.run([self._program, "stock", "history", "bench-0000001", *self._endpoints, "-o", "json"]).splitlines()
        if any(json.loads(row).get("op") == "SET" for row in rows):
            raise Failure("the history was not purged")
