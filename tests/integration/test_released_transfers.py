#!/usr/bin/python3
"""Snapshots and backups pass between this release and the previous one, in both directions."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from transfers_over_links import TransferCase, mib_per_second

# A dropped or refused request would cost a pause of 200 ms or more, which one part in 20 ms leaves no time for.
MIN_MIB_PER_SECOND = 3


class Transfers(TransferCase):
    rows = 10_000

    @classmethod
    def setUpClass(cls):
        cls.first_program = released.holdfastd()  # keeps a ledger version that both releases support
        super().setUpClass()

    def run_source_as(self, program):
        self.assertEqual(self.source.terminate(), 0)
        self.source.program = program
        self.source.start()
        self.cluster.wait_ready()
        self.shape(self.client_link)
        self.shape(self.peer_link)

    def exchange(self, source, command_line, node):
        self.run_source_as(source)
        self.back_up(command_line)
        self.assertGreater(mib_per_second(self.client_link), MIN_MIB_PER_SECOND)
        self.wait_installed(self.start_standby(node))
        self.assertGreater(mib_per_second(self.peer_link), MIN_MIB_PER_SECOND)

    def test_from_an_old_node(self):
        self.exchange(released.holdfastd(), harness.HOLDFAST, harness.HOLDFASTD)

    def test_to_old_programs(self):
        self.exchange(harness.HOLDFASTD, released.holdfast(), released.holdfastd())


if __name__ == "__main__":
    harness.main()
