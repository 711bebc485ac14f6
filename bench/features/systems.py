"""Starts a node or PostgreSQL, and measures its side of a feature."""

import abc
import os
import re
import string
import time
import urllib.request
from pathlib import Path
from typing import NamedTuple

import call_programs
from catalog import Feature, Work
from inputs import Shop
from postgresql import PostgreSQL
from results import Result, summarize
from workplace import Failure, Workplace

HERE = Path(__file__).resolve().parent
QUIET_SECONDS = 0.1
QUIET_CORES = 0.03
SETTLE_SECONDS = 600


class Measurement(NamedTuple):
    """One run of a command. Only a node counts calls."""

    seconds: float
    calls: int
    result: Result


class System(abc.ABC):
    """A server, and the environment and the variables of its commands."""

    def __init__(self, place: Workplace, programs: list[Path], environment: list[str]) -> None:
        self.place = place
        self.environment = ["env", f"PATH={':'.join(map(str, programs))}:{os.environ['PATH']}", *environment]
        self.variables: dict[str, object] = {"port": place.port}

    @abc.abstractmethod
    def work(self, feature: Feature) -> Work:
        """Returns this system's side of the feature."""

    @abc.abstractmethod
    def finish(self, feature: Feature, output: bytes) -> None:
        """Prepares for the next feature, outside the measurement."""

    def calls(self) -> int:
        """Returns the number of calls so far."""
        return 0

    def measure(self, feature: Feature, shop: Shop, repeat_seconds: float) -> Measurement:
        """Repeats a feature that changes nothing until it has taken `repeat_seconds`, and returns the mean."""
        work = self.work(feature)
        shop.write_inputs(work.command)
        variables = shop.variables() | self.variables | call_programs.variables(work.command)
        calls, runs, before = self.calls(), 1, self.place.cpu_seconds()
        self.run(work.command, variables)
        while not feature.changes and self.place.cpu_seconds() - before < repeat_seconds:
            self.run(work.command, variables)
            runs += 1
        seconds, calls = (self.settle() - before) / runs, (self.calls() - calls) // runs
        if work.check:
            self.run(work.check, variables)
        output = (self.place.directory / "output").read_bytes()
        self.finish(feature, output)
        own_time = re.match(rb'\{"client_seconds":([^,]+)', output)
        return Measurement(float(own_time[1]) if own_time else seconds, calls, summarize(output, feature.field))

    def run(self, command: str, variables: dict[str, object]) -> None:
        """Runs a command with its output in the file `output`."""
        line = string.Template(command).substitute(variables)
        try:
            self.place.run([*self.environment, "sh", "-ec", f"exec >output; {line}"])
        except Failure as failure:
            raise Failure(f"{line}: {failure}") from failure

    def settle(self) -> float:
        """Waits until the server has no background work, and returns the processor time until then."""
        deadline = time.monotonic() + SETTLE_SECONDS
        while time.monotonic() < deadline:
            before: float = self.place.cpu_seconds()
            time.sleep(QUIET_SECONDS)
            if abs(self.place.cpu_seconds() - before) < QUIET_CORES * QUIET_SECONDS:
                return before
        raise Failure(f"the server is still busy after {SETTLE_SECONDS} s without load")


class Holdfast(System):
    """One node. Its flushes and compactions count toward the feature that triggers them."""

    def __init__(self, place: Workplace, programs: Path, memory: str) -> None:
        folders = [programs, programs / "cluster", programs / "node"]
        for name in ("holdfast", "holdfastd"):
            if not any((folder / name).is_file() for folder in folders):
                raise Failure(f"{programs} has no program {name}; run ./dev build products")
        self.address = f"127.0.0.1:{place.port}"
        super().__init__(place, folders, [f"HOLDFAST_ENDPOINTS={self.address}"])
        self.variables["spare_address"] = f"127.0.0.1:{place.port + 2}"
        node = ["holdfastd", "--id", 1, "--data", "data", "--client-address", self.address, "--memory", memory]
        place.serve(["env", self.environment[1], *node, "--initial-cluster", f"1=127.0.0.1:{place.port + 1}"])
        place.run([*self.environment, "holdfast", "warehouse", "list", "--timeout", "1m"])  # waits for the node

    def work(self, feature: Feature) -> Work:
        return feature.holdfast

    def finish(self, feature: Feature, output: bytes) -> None:
        if feature.changes and (found := re.search(rb'"import_id":"(\w+)"', output)):
            self.variables["import_id"] = found[1].decode()

    def calls(self) -> int:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.address}/metrics", timeout=60) as response:
            metrics = response.read().decode()
        return sum(map(int, re.findall(r"^holdfast_call_duration_seconds_count\S* (\d+)$", metrics, re.MULTILINE)))


class Peer(System):
    """One PostgreSQL server. It is vacuumed and checkpointed after each change, outside the measurement."""

    def __init__(self, place: Workplace) -> None:
        self.server = PostgreSQL()
        self.server.start(place, 1)
        self.server.query((HERE / "schema.sql").read_text())
        environment = ["PGHOST=127.0.0.1", f"PGPORT={place.port}", "PGUSER=postgres"]
        super().__init__(place, [Path(self.server.programs[0]).parent], environment)
        for file in ("writes.sql", "reads.sql"):
            _, *parts = re.split(r"^-- query: (\S+)\n", (HERE / file).read_text(), flags=re.MULTILINE)
            for name, text in zip(parts[::2], parts[1::2], strict=True):
                (place.directory / name).write_text(text)

    def work(self, feature: Feature) -> Work:
        return feature.postgresql

    def finish(self, feature: Feature, output: bytes) -> None:
        if feature.changes:
            self.server.query("vacuum analyze; checkpoint;")
