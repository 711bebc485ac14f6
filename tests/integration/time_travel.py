"""A single node whose clock starts days behind, so that a test can let days pass."""

import harness  # first: it finds grpcio and the stubs

# isort: split
from holdfast.v1 import ledger_pb2 as pb

DAY = 24 * 3600


class TravellingNode:
    def __init__(self, test, days_ago):
        self._test = test
        self.cluster = test.new_cluster(1, program=harness.HOLDFASTD_NEXT)
        self._clock = self.cluster.directory / "clock"
        self._set_clock(days_ago)
        (self._node,) = self.cluster.nodes
        self._node.environment = {"HOLDFAST_TEST_CLOCK_FILE": str(self._clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
        self.cluster.start()

    def _set_clock(self, days_ago):
        next_clock = self._clock.with_suffix(".next")
        next_clock.write_text(f"{-days_ago * DAY * 1000}\n")
        next_clock.replace(self._clock)

    def _is_probe_replayed(self):
        probe = pb.AdjustStockRequest(sku="no such SKU", change=1, reason="PROBE", request_id="probe")
        return self._node.stubs.ledger.AdjustStock(probe, timeout=harness.seconds(10)).replayed

    def advance_to(self, days_ago):
        """Returns when the request ids that last one day have been purged."""
        self._is_probe_replayed()
        self._set_clock(days_ago)
        confirmed = harness.holdfast("cluster", "confirm-time", "--force", endpoints=self.cluster.endpoints)
        self._test.assertEqual(confirmed.returncode, 0, confirmed.stderr)
        harness.wait_until(lambda: not self._is_probe_replayed(), "request ids are not purged", 30)
