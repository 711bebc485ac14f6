"""What is measured, and what a peer must offer for it."""

import abc
import dataclasses
import enum
import shutil
import subprocess

from workplace import Workplace

SKUS = 10_000
BATCH_CALLERS = 8
BATCH_ORDERS = 100


class Form(enum.Enum):
    """A form of load. An order takes one unit of one SKU, drawn from SKUS of them, and is on disk before it is answered."""

    ONE = "one caller, one order a call"
    MANY = "{clients} callers, one order a call"
    HOT = "{clients} callers, one SKU for all"
    BATCHES = f"{BATCH_CALLERS} callers, {BATCH_ORDERS} orders a call"
    READS = "{clients} callers, linearizable reads"


@dataclasses.dataclass(frozen=True)
class Checkout:
    """A Reserve of three random SKUs under a random UUID, followed by Deduct (80%), Release (10%) or expiry (10%). Every change of a stock
    level adds a history row."""

    skus: int
    clients: int
    seconds: int
    ttl_seconds: int
    retention_seconds: int = 0  # of orders and history; 0: forever
    reads: int = 0  # of random stock levels, before each checkout; PostgreSQL only
    min_warm_up_seconds: int = 0

    @property
    def warm_up_seconds(self) -> int:
        """After this time, holds expire and orders are purged as fast as they are created."""
        return max(self.ttl_seconds, self.retention_seconds, self.min_warm_up_seconds)

    def __str__(self) -> str:
        return f"checkout, {self.skus:,} SKUs" + (", purging" if self.retention_seconds else "")


@dataclasses.dataclass(frozen=True)
class Load:
    form: Form
    clients: int
    seconds: int

    def __str__(self) -> str:
        return self.form.value.format(clients=self.clients)


@dataclasses.dataclass(frozen=True)
class Figures:
    per_second: float  # orders, or reads
    p50_ms: float  # of a call
    p99_ms: float
    cpu_us: float = 0  # processor time per order, of the servers and the load generator together; 0: not measured


class Peer(abc.ABC):
    """One at a time is open. Between open and the end of its workplace it bears any number of loads."""

    name: str
    setup: str  # in a line
    install: str  # how to get those of its programs that do not come from conda-forge
    programs: list[str]  # what it needs, by name or path; the first of them tells its version

    def is_installed(self) -> bool:
        return all(shutil.which(program) for program in self.programs)

    def version(self) -> str:
        return subprocess.run([self.programs[0], "--version"], capture_output=True, text=True, check=True).stdout.splitlines()[0]

    @abc.abstractmethod
    def open(self, place: Workplace, clients: int) -> None:
        """Starts its servers and waits until they serve."""

    @abc.abstractmethod
    def bear(self, load: Load) -> dict[str, Figures]:
        """By name, for it may have more than one answer to a form of load; empty if it has no equal."""

    def check_out(self, place: Workplace, load: Checkout) -> dict[str, Figures]:
        """Starts its servers with this catalogue, warms them up, and measures. Empty if it has no equal."""
        return {}
