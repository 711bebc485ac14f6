#!/usr/bin/python3
"""Clusters in which release 0.8.0 has lost tables after a failed read (tests/fixtures/lost_tables) are opened."""

import json

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import wait_until
from read_errors import ReadErrorCase
from stored import PORT, StoredCase

FIXTURES = harness.SOURCES / "tests" / "fixtures" / "lost_tables"


class LostTables(StoredCase, ReadErrorCase):
    def open_stored(self, name, *flags):
        """Returns the damaged node, and the contents of its tables before it started."""
        directory = self.unpack(FIXTURES / f"{name}.tar.xz")
        self.reserve_port()
        cluster = self.new_cluster(3, election_timeout_ms=1000, program=harness.HOLDFASTD_NEXT, flags=flags)
        for node in cluster.nodes:
            node.data, node.told = directory / node.data.name, []
            node.peer_address = f"127.0.0.1:{PORT + 2 + node.id}"
            node.environment = {**self.clock_of(FIXTURES), "HOLDFAST_TEST_SAME_VERSION": "1"}
        tables = [path.read_bytes() for path in cluster.nodes[0].data.glob("state.*/*.sst")]
        for node in cluster.nodes:
            node.start()
        self.use(cluster)
        return cluster.nodes[0], tables

    def test_the_node_keeps_a_lost_table_and_verify_names_it(self):
        node, tables = self.open_stored("one", "--scrub-interval", 0)
        self.cluster.wait_settled()
        (warning,) = node.log_events("lost-table")
        (kept,) = node.data.glob("lost-state.*.sst")
        self.assertEqual(warning["level"], "warning")
        self.assertIn(str(kept), warning["message"])
        self.assertIn("cluster verify", warning["message"])
        self.assertEqual([each for each in self.cluster.nodes if each.log_events("lost-table")], [node])

        self.lead(node)
        self.sell_last_unit("other")
        self.restart(node)
        self.lead(node)
        self.assert_sold_out("other")
        self.assertIn(kept.read_bytes(), tables)
        self.assertEqual(node.log_events("lost-table"), [warning])
        verified = self.holdfast(self.cluster, "cluster", "verify", "-o", "json", status=1)
        self.assertEqual(json.loads(verified.stdout.splitlines()[-1])["wrong"], [node.id])

    def test_the_scrubber_finds_the_lost_records_and_the_node_repairs_itself(self):
        node, _ = self.open_stored("one", "--scrub-interval", "1s")
        wait_until(lambda: node.log_events("repaired"), lambda: f"not repaired: {node.log_events()[-3:]}", 60)
        self.lead(node)
        self.assert_sold_out("rare")
        self.assert_equal_states()

    def test_a_node_that_has_lost_two_tables_repairs_itself(self):
        """The second table is in level 0, from which it cannot be removed."""
        node, _ = self.open_stored("two")
        wait_until(lambda: node.log_events("repaired"), lambda: f"not repaired: {node.log_events()[-3:]}", 60)
        self.assertEqual(len(list(node.data.glob("lost-state.*.sst"))), 2)
        self.lead(node)
        self.assert_sold_out("rare")
        self.assert_equal_states()


if __name__ == "__main__":
    harness.main()
