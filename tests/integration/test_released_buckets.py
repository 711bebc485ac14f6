#!/usr/bin/python3
"""This build and the previous release restore and continue each other's archives in a real S3 server."""

import pathlib

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from archives import Archiver, S3Server
from harness import HOLDFAST, HOLDFASTD, WORK
from recovery import RecoveryCase

from cluster import history_of, set_stock


class Exchange(RecoveryCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.server = S3Server(WORK.new("s3"))
        cls.addClassCleanup(cls.server.kill)
        cls.server.start()

    def exchange(self, prefix: str, archivers: list[pathlib.Path], restorer: pathlib.Path) -> None:
        """The archivers run one after another, beside a node of the previous release."""
        destination = self.server.url(prefix)
        cluster = self.open_cluster(1, program=released.holdfastd())
        ledger = cluster.leader().stubs.ledger
        for number, program in enumerate(archivers):
            archiver = Archiver(cluster.endpoints, destination, "--interval", "20ms", env=self.server.env)
            archiver.program = program
            self.addCleanup(archiver.stop)
            archiver.start()
            for quantity in (1, 2):
                archiver.wait_durable(ledger.SetStock(set_stock("MUG", quantity, f"{number}-{quantity}")).log_index)
            archiver.stop()
        restored = self.new_cluster(1, program=restorer)
        self.restore(destination, restored.nodes[0], environment=self.server.env)
        history = history_of(self.start_alone(restored).leader().stubs, "MUG")
        self.assertEqual(len(history), 2 * len(archivers))
        self.assertEqual(history, history_of(cluster.leader().stubs, "MUG"))

    def test_this_build_restores_an_archive_of_the_release(self) -> None:
        self.exchange("old", [released.holdfast()], HOLDFASTD)

    def test_the_release_restores_an_archive_of_this_build(self) -> None:
        self.exchange("new", [HOLDFAST], released.holdfastd())

    def test_they_continue_each_others_archive(self) -> None:
        self.exchange("mixed", [released.holdfast(), HOLDFAST, released.holdfast()], HOLDFASTD)


if __name__ == "__main__":
    harness.main()
