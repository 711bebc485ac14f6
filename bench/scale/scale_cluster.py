"""A temporary cluster for one measurement."""

import argparse
import contextlib
import json
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from workplace import Failure, Workplace, family_cpu_seconds

Figures = dict[str, float]
MIB = 1 << 20
QUIET_CORES = 0.03
SETTLE_SECONDS = 1800


@contextlib.contextmanager
def workplace(options: argparse.Namespace) -> Iterator[Workplace]:
    """Yields a directory and free ports. Its servers are stopped afterwards."""
    with tempfile.TemporaryDirectory(prefix="holdfast-scale-") as directory:
        Path(directory).chmod(0o755)  # PostgreSQL may run as another user
        with contextlib.closing(Workplace(Path(directory) / "work", options.port)) as place:
            yield place


def expect(what: str, found: object, expected: object) -> None:
    """Ends the run if a result is wrong."""
    if found != expected:
        raise Failure(f"{what}: found {found}, expected {expected}")


def build_go_load(build: Path) -> Path:
    """Builds the load generator with the Go client of a build's own sources."""
    sources = json.loads((build / "meson-info/meson-info.json").read_text())["directories"]["source"]
    program = build / "bench/peers/go_load"
    subprocess.run(["go", "build", "-o", program, "."], cwd=Path(sources) / "bench/peers/go_load", check=True)
    return program


def baseline_of(options: argparse.Namespace) -> argparse.Namespace:
    """Returns the options with the nodes and clients of --baseline."""
    return argparse.Namespace(**vars(options) | {"build": options.baseline, "go_load": options.baseline_go_load})


class Nodes:
    """A playground. With `purges`, its nodes purge orders and history after --retention seconds."""

    def __init__(self, place: Workplace, options: argparse.Namespace, count: int, *, purges: bool = False) -> None:
        self.place = place
        self.options = options
        self.program = options.build / "cluster/holdfast"
        self.addresses = [f"127.0.0.1:{place.port + i}" for i in range(count)]
        self.endpoints = ["--endpoints", ",".join(self.addresses)]
        node = options.build / ("bench/peers/holdfastd-short-retention" if purges else "node/holdfastd")
        environment = [f"BENCH_RETENTION_SECONDS={options.retention}"]
        if options.memory:
            environment.append(f"HOLDFAST_MEMORY={options.memory}")
        flags = ["--nodes", count, "--port", place.port, "--dir", "nodes", "--holdfastd", node]
        place.serve(["env", *environment, self.program, "playground", *flags])
        place.wait_until(lambda: "ready: " in (place.directory / "server-1.log").read_text())

    def run(self, *arguments: object) -> str:
        """Runs the holdfast command, and returns its output."""
        output: str = self.place.run([self.program, *arguments, *self.endpoints, "--timeout", "10m"])
        return output

    def stock(self, skus: int) -> None:
        """Creates the SKUs that go_load orders."""
        with (self.place.directory / "stock.csv").open("w") as file:
            file.write("sku,on_hand\n")
            file.writelines(f"bench-{sku:07},1000000000\n" for sku in range(1, skus + 1))
        self.run("import", "stock.csv")

    def check_out(self, skus: int, seconds: int, *flags: object) -> Figures:
        """Runs checkouts from Go. Returns go_load's figures, and the processor time of it and the nodes."""
        options = self.options
        load = ["--skus", skus, "--clients", options.clients, "--ttl", f"{options.ttl}s", "--duration", f"{seconds}s"]
        output, cpu_seconds = self.place.measure([options.go_load, *self.endpoints, *load, *flags])
        figures: Figures = json.loads(output)
        expect("failed checkouts", figures["errors"], 0)
        return figures | {"cpu_us": cpu_seconds * 1e6 / (figures["ops_per_s"] * figures["seconds"])}

    def node_metrics(self) -> Iterator[Figures]:
        """Yields the metrics of each node."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for address in self.addresses:
            with opener.open(f"http://{address}/metrics", timeout=60) as response:
                lines = response.read().decode().splitlines()
            samples = (line.rsplit(" ", 1) for line in lines if line.startswith(("holdfast_", "process_")))
            yield {name: float(value) for name, value in samples}

    def metrics(self) -> Figures:
        """Returns each metric's highest value on any node."""
        highest: Figures = {}
        for node in self.node_metrics():
            highest |= {name: max(highest.get(name, 0), value) for name, value in node.items()}
        return highest

    def settle(self) -> None:
        """Waits until the nodes have finished their background work."""
        pids = {int(path.read_text()) for path in self.place.directory.glob("nodes/node-*.pid")}
        expect("running nodes", len(pids), len(self.addresses))
        for _ in range(SETTLE_SECONDS):
            before = family_cpu_seconds(pids)
            time.sleep(1)
            if family_cpu_seconds(pids) - before < QUIET_CORES * len(pids):
                return
        raise Failure(f"the nodes are still busy after {SETTLE_SECONDS} s without load")
