"""Puts a node on the simulated cloud volume of cloud_disk.c."""

import contextlib
import ctypes
import mmap
import os

from probed_node import TOOLS, metric, thread_files

# isort: split
import harness

# Each attempt may make 26 reads. One iteration can give up an entry, a check and a read.
MAX_TURN_READS = 100
COUNTERS = ("longest_turn_reads", "reads", "holds_reads", "held_reads", "blocks_at_sample", "samples")


class CloudDisk(ctypes.Structure):
    _fields_ = [*((name, ctypes.c_int64) for name in COUNTERS), ("is_cached", ctypes.c_uint8 * 2**24)]

    @classmethod
    def attach(cls, node):
        """Takes effect when the node next starts. The cache is warm at first."""
        path = node.log_path.with_suffix(".disk")
        with path.open("w+b") as file:
            file.truncate(ctypes.sizeof(cls))
            disk = cls.from_buffer(mmap.mmap(file.fileno(), 0))
        node.environment = {
            **node.environment,
            "LD_PRELOAD": f"{TOOLS / 'libcloud_disk.so'} {node.environment.get('LD_PRELOAD', '')}",
            "HOLDFAST_TEST_DISK_FILE": str(path),
            "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0",
        }
        disk.warm()
        return disk

    def warm(self):
        ctypes.memset(self.is_cached, 1, len(self.is_cached))

    def evict(self):
        ctypes.memset(self.is_cached, 0, len(self.is_cached))
        self.reads = self.longest_turn_reads = 0

    @contextlib.contextmanager
    def holding_reads(self):
        self.holds_reads = 1
        try:
            yield
        finally:
            self.holds_reads = 0

    def wait_for_held_reads(self, count):
        harness.wait_until(lambda: self.held_reads == count, lambda: f"{self.held_reads} threads wait for the disk", 60)


def wait_until_idle(node):
    """After a start, a thread reads all order ids, which would bring them back into an emptied cache."""
    harness.wait_until(lambda: all(") S " in stat for stat in thread_files(node, "stat")), "the node stays busy", 60)


def slow_work(node, kind=None):
    name = "holdfast_slow_work_total" + (f'{{kind="{kind}"}}' if kind else "")
    return int(metric(node.client_address, name, node.token))
