"""Controls disk_calls.c: lists the disk calls of an operation, and plans one fault."""

import collections
import enum
import mmap
import os
import random
import struct
import typing

import harness

PLAN = struct.Struct("=IIII256s")
LAST_BYTE = 0  # a place
# An audit reads one block hundreds of times. Of such identical reads, only the first ones and the last one fail.
REPEATED_READS = 3


class Kind(enum.IntEnum):
    NONE = 0
    TRACE = 1
    IO_ERROR = 2
    DISK_FULL = 3
    FLIPPED_BIT = 4
    FALSE_END = 5
    SHORT_READS = 6  # of every read in one run, because none of them may cause an error


KINDS = {
    "read": (Kind.IO_ERROR, Kind.FLIPPED_BIT, Kind.FALSE_END),
    "write": (Kind.IO_ERROR, Kind.DISK_FULL),
    "allocate": (Kind.DISK_FULL,),
}


class Fault(typing.NamedTuple):
    kind: Kind
    call: str = ""
    nth: int = 1
    place: int = 0

    def __str__(self):
        return f"{self.kind.name} at '{self.call}' (call {self.nth}, place {self.place})"


def faults_of(calls, seed, sample):
    """Returns each fault that applies to each of the calls, or `sample` of them and one false end before a last byte.

    A hash gives each fault its place and its rank, so other calls do not shift the sample.
    """
    faults = [
        Fault(kind, call, nth, random.Random(f"{seed} {kind.name} {call} {nth}").getrandbits(32))
        for call, nth in calls
        for kind in KINDS.get(call.split()[0], (Kind.IO_ERROR,))
    ]
    faults.sort(key=lambda fault: fault.place)
    # Tables know their sizes. In any other file, an end just before the true one is the hardest to notice.
    ends = [fault for fault in faults if fault.kind == Kind.FALSE_END and not fault.call.endswith(".sst")]
    if sample:
        faults, ends = faults[:sample], ends[:1]
    return faults + [fault._replace(place=LAST_BYTE) for fault in ends]


class Disk:
    """A directory, and the plan for the programs that run with `environment`."""

    def __init__(self, directory):
        self.path = directory.resolve() / "disk"
        self.path.mkdir()
        self._trace = self.path.with_suffix(".trace")
        with self.path.with_suffix(".plan").open("w+b") as file:
            file.truncate(PLAN.size)
            self._plan = mmap.mmap(file.fileno(), PLAN.size)
        self.environment = {
            "DISK_CALLS": str(self.path),
            "LD_PRELOAD": str(harness.BUILD / "tests/sweep/libdisk_calls.so"),
            "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0",
        }

    def prepare(self, fault):
        self._fault = fault
        self._trace.write_text("")
        PLAN.pack_into(self._plan, 0, Kind.NONE, 0, fault.nth, fault.place, fault.call.encode())

    def arm(self):
        self._plan[0] = self._fault.kind

    def disarm(self):
        self._plan[0] = Kind.NONE

    @property
    def has_failed(self):
        return PLAN.unpack_from(self._plan)[1] >= self._fault.nth

    def traced_calls(self):
        """Returns a set of (call, nth)."""
        lines = self._trace.read_text().splitlines()
        totals = collections.Counter(lines)
        seen = collections.Counter()
        calls = set()
        for line in lines:
            call = line.rpartition(" ")[0]
            seen.update((line, call))
            if not call.startswith("read") or seen[line] <= REPEATED_READS or seen[line] == totals[line]:
                calls.add((call, seen[call]))
        return calls
