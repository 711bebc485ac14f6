#!/usr/bin/python3
"""Wrong majorities of wall clocks on real nodes: they destroy nothing and stop no order."""

import json
import time
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split

from archive_faults import Clock
from harness import HOLDFASTD_NEXT, seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import Client, Cluster, Node, adjust_stock, deduct, execute, get_order, get_stock, reserve, set_stock

HOUR = 3600
DAY = 24 * HOUR
YEAR = 365 * DAY


def set_clock(node: Node, ahead: float) -> None:
    fresh = node.log_path.with_suffix(".new")
    fresh.write_text(f"{int(ahead * 1000)}\n")
    fresh.rename(node.log_path.with_suffix(".clock"))


def at(ahead: float = 0) -> dict[str, int]:
    whole, nanos = divmod(time.time_ns() + int(ahead * 10**9), 10**9)
    return {"seconds": whole, "nanos": nanos}


def offset_metric(node: Node) -> float:
    with urllib.request.urlopen(f"http://{node.client_address}/metrics", timeout=seconds(10)) as page:
        lines = page.read().decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith("holdfast_ledger_time_offset_seconds "))


class ClockSteps(harness.TestCase):
    def start(self, size: int, ahead: float = 0) -> Cluster:
        self.cluster = self.new_cluster(size, program=HOLDFASTD_NEXT, election_timeout_ms=1000)
        for node in self.cluster.nodes:
            set_clock(node, ahead)
            clock = str(node.log_path.with_suffix(".clock"))
            node.environment = {"HOLDFAST_TEST_CLOCK_FILE": clock, "HOLDFAST_TEST_SAME_VERSION": "1"}
        self.cluster.start()
        self.client = Client([node.client_address for node in self.cluster.nodes], attempt_timeout=seconds(5))
        self.addCleanup(self.client.close)
        self.ok("SetStock", set_stock("mug", 100))
        return self.cluster

    def ok(self, method: str, request: object) -> pb.CommandResult:
        result = self.client.call(method, request)
        self.assertEqual(result.verdict, pb.OK, result)
        return result

    def on_hand(self) -> int:
        return self.ok("GetStock", get_stock("mug")).stock.on_hand

    def take_one(self, request_id: str, ahead: float = 0) -> pb.AdjustStockRequest:
        """Sends a request twice, from a client whose clock is so far ahead, and checks that it is applied once."""
        before = self.on_hand()
        request = adjust_stock("mug", -1, request_id, requested_at=at(ahead))
        self.assertFalse(self.ok("AdjustStock", request).replayed)
        self.assertTrue(self.ok("AdjustStock", request).replayed)
        self.assertEqual(self.on_hand(), before - 1)
        return request

    def wait_warning(self, part: str) -> None:
        def has_warning(node: Node) -> bool:
            status = node.status(5)
            return status is not None and (part in status.clock_warning if part else not status.clock_warning)

        running = [node for node in self.cluster.nodes if node.running]
        wait_until(lambda: all(map(has_warning, running)), f"no clock warning with {part!r}", 60, 0.05)

    def assert_ledger_time(self, ahead: float) -> None:
        self.assertAlmostEqual(self.cluster.leader().status(5).ledger_time.seconds, time.time() + ahead, delta=50)

    def confirm(self, *options: str, status: int = 0) -> str:
        run = harness.holdfast("cluster", "confirm-time", "-o", "json", *options, endpoints=self.cluster.endpoints)
        self.assertEqual(run.returncode, status, run.stderr)
        return run.stdout + run.stderr

    def test_two_of_three_clocks_are_a_year_ahead_for_a_while(self) -> None:
        cluster = self.start(3)
        self.ok("Reserve", reserve("sold", ("mug", 1)))
        self.ok("Deduct", deduct("sold"))
        earlier = self.take_one("before")
        for node in cluster.nodes[:2]:
            set_clock(node, YEAR)
        self.wait_warning("365 days ahead of ledger time")
        self.assertAlmostEqual(offset_metric(cluster.leader()), -YEAR, delta=50)
        self.take_one("old-time")
        self.take_one("new-time", YEAR)
        self.ok("SetStock", set_stock("mug", 50, as_of=at(YEAR), requested_at=at(YEAR)))
        far = adjust_stock("mug", -1, "far", requested_at=at(YEAR + DAY))
        self.assertEqual(self.client.call("AdjustStock", far).verdict, pb.REQUEST_EXPIRED)
        self.assertIn("ahead of the caller's", self.confirm(status=1))

        moved = harness.holdfast("cluster", "transfer-leader", endpoints=cluster.endpoints)
        self.assertEqual(moved.returncode, 0, moved.stderr)
        self.take_one("other-leader")
        self.assert_ledger_time(0)

        for node in cluster.nodes:
            set_clock(node, 0)
        self.wait_warning("")
        self.take_one("after")
        self.assertTrue(self.ok("AdjustStock", earlier).replayed)
        self.assertEqual(self.ok("GetOrder", get_order("sold")).order.state, pb.Order.DEDUCTED)
        self.assertTrue(json.loads(self.confirm())["unchanged"])
        self.assert_ledger_time(0)

    def test_a_confirmed_step_repeats_no_request(self) -> None:
        cluster = self.start(1, -3 * DAY)
        set_clock(cluster.nodes[0], 0)
        self.wait_warning("confirm-time")
        meanwhile = self.take_one("meanwhile")
        self.assertFalse(json.loads(self.confirm())["unchanged"])
        self.assert_ledger_time(0)
        self.take_one("after")
        self.client.call("AdjustStock", meanwhile)
        self.assertEqual(self.on_hand(), 98)

    def test_a_purged_time_is_refused_even_if_no_stock_level_matches(self) -> None:
        cluster = self.start(1, -2 * HOUR)

        def run(command: str) -> tuple[int, str, str]:
            done = harness.holdfast(*command.split(), "-o", "json", endpoints=cluster.endpoints)
            return done.returncode, done.stdout, done.stderr

        for batch in range(3):  # history is purged in groups of rows
            self.client.call("Execute", execute(*(set_stock(f"s{batch}-{i}", 1) for i in range(500))))
        set_clock(cluster.nodes[0], 0)
        self.wait_warning("confirm-time")
        self.confirm()
        self.assertEqual(run("settings history_retention=1h")[0], 0)
        wait_until(lambda: "has been purged" in "".join(run("stock list --at 3h")[1:]), "the history is purged")
        for option in ("--warehouse 7", "--sku-prefix none"):
            status, output, errors = run(f"stock list --at 3h {option}")
            self.assertEqual((status, output), (2, ""))
            self.assertRegex(errors, r"has been purged\. The earliest available time is [-\d]+T[:\d]+Z\n$")
            self.assertEqual(run(f"stock list --at 1m {option}")[:2], (0, ""))

    def test_units_in_transit_are_valued_after_their_shipment_is_purged(self) -> None:
        cluster = self.start(1, -2 * HOUR)
        clock = Clock()  # of the command line
        clock.set(-2 * HOUR)
        directory = harness.WORK.new("value")
        (directory / "costs.csv").write_text("sku,unit_cost\nmug,1\n")
        skus = [f"cup{number:02}" for number in range(20)]  # enough for a scan of the history

        def run(*words: object) -> str:
            done = harness.holdfast(*words, "-o", "json", endpoints=cluster.endpoints, environment=clock.env)
            self.assertEqual(done.returncode, 0, done)
            return str(done.stdout)

        def for_each(*lines: str) -> None:
            (directory / "batch").write_text("\n".join(line.format(sku) for sku in skus for line in lines))
            run("batch", directory / "batch")

        def moment() -> str:
            """Returns the booking time of a new change."""
            self.ok("SetStock", set_stock("mug", self.on_hand() + 1))
            return str(json.loads(run("stock", "get", "mug"))["stock"]["updated_at"])

        def check(units: int, *options: str) -> None:
            for prefix, selected in (("cup", skus), (skus[0], skus[:1])):
                rows = run("report", "value", "--costs", directory / "costs.csv", "--sku-prefix", prefix, *options)
                found = {
                    row["sku"]: row["in_transit"] for row in map(json.loads, rows.splitlines()) if row["in_transit"]
                }
                self.assertEqual(found, dict.fromkeys(selected, units), options)

        for_each("stock set {0} 5000", "stock set {0} 5000 --warehouse 2")
        for_each(
            "transfer ship open-{0} {0}=4@1 {0}=6@2 --to 3",
            "transfer receive open-{0} {0}=1@2",
            "transfer ship cancelled-{0} {0}=20 --to 3",
            "transfer ship lost-{0} {0}=40 --to 3",
            "transfer ship received-{0} {0}=80 --to 3",
        )
        for batch in range(3):  # history is purged in groups of rows
            self.client.call("Execute", execute(*(set_stock(f"s{batch}-{i}", 1) for i in range(500))))
        set_clock(cluster.nodes[0], 0)
        self.wait_warning("confirm-time")
        self.confirm()
        clock.set(0)
        for_each("transfer ship new-{0} {0}=200 --to 3", "transfer receive open-{0} {0}=2@1")
        first = moment()
        for_each(
            "transfer receive open-{0} {0}=3@2",
            "transfer cancel cancelled-{0}",
            "transfer cancel lost-{0} --lost",
            "transfer receive received-{0} {0}=8 --occurred-at " + first,
            "transfer receive received-{0}",
            "transfer receive new-{0} {0}=100 --occurred-at " + first,
        )
        second = moment()

        def check_all() -> None:
            check(7 + 20 + 40 + 80 + 200, "--at", first)
            check(7 + 20 + 40 + 72 + 100, "--at", first, "--by", "occurred")
            check(4 + 100, "--at", second)

        check_all()
        run("settings", "history_retention=1h")
        wait_until(lambda: "received-" not in run("stock", "history", skus[-1]), "the shipments are purged")
        check_all()

    def test_a_longer_retention_does_not_hide_purged_units_in_transit(self) -> None:
        cluster = self.start(1, -48 * HOUR)
        clock = Clock()  # of the command line
        clock.set(-48 * HOUR)
        costs = harness.WORK.new("value") / "costs.csv"
        costs.write_text("sku,unit_cost\ncup,1\n")

        def run(*words: object) -> str:
            done = harness.holdfast(*words, "-o", "json", endpoints=cluster.endpoints, environment=clock.env)
            self.assertEqual(done.returncode, 0, done)
            return str(done.stdout)

        def transit(at: str) -> tuple[int, int]:
            totals = json.loads(run("report", "value", "--costs", costs, "--by", "occurred", "--at", at, "--totals"))
            return totals["in_transit"], totals["transit_incomplete"]

        run("settings", "order_retention=1d")
        run("stock", "set", "cup", 100, "--as-of", "3d")
        run("transfer", "ship", "old", "cup=10", "--to", 2, "--occurred-at", "2d")
        run("transfer", "receive", "old")
        self.assertEqual(transit("12h"), (10, 0))
        set_clock(cluster.nodes[0], 0)
        self.wait_warning("confirm-time")
        self.confirm()
        clock.set(0)
        wait_until(lambda: "old" not in run("transfer", "list", "--closed"), "the transfer is purged")
        run("settings", "order_retention=90d")
        self.assertEqual([transit("60h"), transit("1d")], [(0, 1), (0, 0)])

    def test_two_nodes_start_after_an_outage_and_one_clock_is_behind(self) -> None:
        cluster = self.start(3, -2 * HOUR)
        for node in cluster.nodes:
            node.terminate()
        slow, right, late = cluster.nodes
        set_clock(right, 0)
        set_clock(late, 0)
        slow.start()
        right.start()
        self.wait_warning("no majority of the voters' clocks agrees")
        self.take_one("two-nodes")
        self.assertIn("no majority", self.confirm(status=1))
        late.start()
        self.wait_warning("confirm-time")
        self.confirm()
        self.take_one("three-nodes")
        self.assert_ledger_time(0)

    def restart(self, ahead: float) -> None:
        (node,) = self.cluster.nodes
        node.terminate()
        set_clock(node, ahead)
        node.start()
        self.cluster.wait_ready()

    def count_history(self, **period: dict[str, int]) -> int:
        return len(self.ok("ListHistory", pb.ListHistoryRequest(sku="mug", **period)).rows)

    def test_a_lone_node_starts_a_year_ahead_and_is_set_back(self) -> None:
        (node,) = self.start(1).nodes
        self.ok("Reserve", reserve("sold", ("mug", 1)))
        self.ok("Deduct", deduct("sold"))
        earlier = self.take_one("before")
        self.restart(YEAR)
        self.take_one("clock-still-wrong")
        self.ok("SetStock", set_stock("mug", 50))
        self.ok("Reserve", reserve("held", ("mug", 1), ttl={"seconds": HOUR}))
        set_clock(node, 0)
        self.wait_warning("ledger time is 365 days ahead")
        self.assertAlmostEqual(offset_metric(node), YEAR, delta=50)
        meanwhile = self.take_one("clock-corrected")

        self.assertFalse(json.loads(self.confirm())["unchanged"])
        self.assertTrue(json.loads(self.confirm())["unchanged"])
        for _ in range(2):
            self.wait_warning("")
            self.assert_ledger_time(0)
            self.assertTrue(self.ok("AdjustStock", earlier).replayed and self.ok("AdjustStock", meanwhile).replayed)
            self.assertEqual(self.ok("GetOrder", get_order("sold")).order.state, pb.Order.DEDUCTED)
            expires = self.ok("GetOrder", get_order("held")).order.expires_at.seconds
            self.assertAlmostEqual(expires, time.time() + HOUR, delta=300)
            self.assertEqual(self.count_history(since=at(-300), until=at(5)), 8)
            self.assertEqual(self.count_history(since=at(60)), 0)
            self.restart(0)
        self.ok("SetStock", set_stock("mug", 70, as_of=at()))
        self.assertEqual(self.on_hand(), 70)

    def test_a_new_ledger_starts_two_days_ahead(self) -> None:
        self.start(1, 2 * DAY)
        self.restart(0)
        self.wait_warning("ledger time is 2 days ahead")
        self.take_one("ahead")
        self.confirm()
        self.take_one("after")
        self.assertEqual(self.count_history(since=at(-300), until=at(5)), 3)


if __name__ == "__main__":
    harness.main()
