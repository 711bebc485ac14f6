#!/usr/bin/python3
"""The command line records what has happened: --force, dates, net quantities, approvals, and its warnings.

The commands run against one node. Each test has a SKU of its own, which the commands call `A`.
"""

import datetime
import json
import re
import shlex
import subprocess
import time
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, CommandCase

# A zone in which it is about noon, so that "1h" is always today, and no test runs across midnight.
HOURS_WEST = datetime.datetime.now(datetime.UTC).hour - 12
ZONE = datetime.timezone(datetime.timedelta(hours=-HOURS_WEST))
ENVIRONMENT = {"TZ": f"NOON{HOURS_WEST:+d}", "HOLDFAST_ACTOR": "tom"}
BERLIN = "CET-1CEST,M3.5.0,M10.5.0/3"


def instant() -> int:
    """Returns a Unix time in milliseconds that is after all earlier commands, and before all later ones."""
    chosen = time.time_ns() // 1_000_000 + 2
    harness.wait_until(lambda: time.time_ns() // 1_000_000 > chosen + 2, "the clock to advance")
    return chosen


class RecordingCase(CommandCase):
    ledger_version: int | None = None

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.open_class_cluster(1, ledger_version=cls.ledger_version)

    def setUp(self) -> None:
        self.sku = self.id().rsplit(".test_", 1)[1]

    def expand(self, text: str) -> str:
        """Replaces `A` with the test's SKU, and makes ids such as `#o` unique."""
        return re.sub(r"\bA\b", self.sku, text).replace("#", f"{self.sku}-")

    def cli(self, line: str, status: int = DONE, zone: str = "", stdin: str = "") -> subprocess.CompletedProcess[str]:
        run: subprocess.CompletedProcess[str] = self.run_holdfast(
            *shlex.split(self.expand(line)),
            status=status,
            endpoints=self.cluster.endpoints,
            environment=ENVIRONMENT | ({"TZ": zone} if zone else {}),
            input=self.expand(stdin),
        )
        return run

    def given(self, *lines: str) -> None:
        for line in lines:
            self.cli(line)

    def objects(self, line: str, status: int = DONE) -> list[dict[str, Any]]:
        return [json.loads(text) for text in self.cli(f"{line} -o json", status).stdout.splitlines()]

    def assert_stock(self, warehouse: int = 1, **expected: int) -> None:
        stock = self.objects(f"stock get A --warehouse {warehouse}")[0]["stock"]
        self.assertEqual({name: stock[name] for name in expected}, expected)

    def assert_prints(self, output: str, text: str) -> None:
        self.assertIn(self.expand(text), output)

    def require_approvals(self) -> None:
        self.cli("settings largest_adjustment=100 larger_adjustments_wait=yes")
        self.addCleanup(self.cli, "settings largest_adjustment=0 larger_adjustments_wait=no")

    def pending(self, line: str) -> str:
        """Runs a command that must wait for approval, and returns its adjustment number."""
        found = re.search(r"^AWAITS_APPROVAL: .*holdfast stock approve (\d+)$", self.cli(line, REFUSED).stdout, re.M)
        assert found is not None
        return found[1]

    def stopped(self, line: str, message: str) -> str:
        """Checks that the command changes nothing, in a script and in a batch too. Returns the error."""
        before = self.objects("stock list --sku-prefix A")
        self.assertRegex(self.cli("batch - --request-id #batch", USAGE, stdin=line).stderr, f"input:1: .*{message}")
        for options in ("-o json", "--request-id #stopped"):
            run = self.cli(f"{line} {options}", USAGE)
            self.assertRegex(run.stderr, message)
        self.assertEqual((run.stdout, self.objects("stock list --sku-prefix A")), ("", before))
        return run.stderr

    def follow(self, error: str) -> None:
        """Runs the suggested command, with the request id of the command that was stopped."""
        self.cli(error.split("run: holdfast ")[1] + " --request-id #stopped")

    def assert_replays(self, line: str, stdin: str = "") -> None:
        results = self.cli(f"{line} -o json", stdin=stdin).stdout.splitlines()
        self.assertEqual({json.loads(result)["replayed"] for result in results}, {True})


class Recording(RecordingCase):
    # ---- the signed quantity, and --force ----

    def test_cancelling_an_oversold_order(self) -> None:
        self.given("stock set A 5 --as-of 1h", "order sell #o A=5")
        self.assertIn("shortfall of 5", self.cli("stock set A 0 --as-of 10m").stdout)
        self.given("order cancel #o")
        self.assert_stock(on_hand=0, shortfall=0)

    def test_an_offline_sale_displaces_a_cart(self) -> None:
        self.given("stock set A 1 --as-of 1h", "order reserve #c A=1")
        self.assertIn("use --force", self.cli("order sell #t A=1 --occurred-at 10m", REFUSED).stdout)
        forced = self.cli("order sell #t A=1 --occurred-at 10m --force")
        self.assert_prints(forced.stderr, "A in warehouse 1 is overcommitted by 1")
        self.cli("order confirm #c", REFUSED)
        self.assertRegex(self.cli("stock history A").stdout, r"DEDUCT .*, forced")
        self.assertEqual([row["op"] for row in self.objects("order history #t") if row.get("forced")], ["DEDUCT"])

    def test_a_paid_order_ships_before_a_cart(self) -> None:
        self.given("stock set A 1", "order reserve #c A=1")
        self.assertNotIn("--force", self.cli("order reserve #x A=1", REFUSED).stdout)
        self.assertIn("already paid, use --force", self.cli("order reserve #m A=1 --confirm", REFUSED).stdout)
        self.assertIn("--confirm", self.cli("order reserve #m A=1 --force", USAGE).stderr)
        self.given("order reserve #m A=1 --confirm --force")
        self.cli("order deduct #c", REFUSED)
        self.given("order deduct #m")

    def test_a_parcel_left_before_the_cancellation(self) -> None:
        self.given("stock set A 1", "order reserve #o A=1 --confirm")
        left = instant()
        self.given("order cancel #o", "order reserve #c A=1")
        self.assertIn("use --force", self.cli(f"order deduct #o --reacquire --occurred-at {left}", REFUSED).stdout)
        self.given(f"order deduct #o --force --occurred-at {left}")
        self.assert_stock(on_hand=0, overcommitted=1)

    def test_goods_pass_through_between_two_feeds(self) -> None:
        self.given("stock set A 0", "stock policy A --backorder-limit 5", "order reserve #o A=2 --allow-backorder")
        arrived, left = instant(), instant()
        self.given(
            "stock set A 0 --as-of now",
            f"stock adjust A +2 --reason RECEIVE --occurred-at {arrived}",
            f"order deduct #o --occurred-at {left} --force",
        )
        self.assertEqual(self.objects("order get #o")[0]["order"]["state"], "DEDUCTED")
        self.assert_stock(on_hand=0, shortfall=0, backordered=0)

    def test_a_resale_arrives_before_the_return(self) -> None:
        self.given("stock set A 1 --as-of 6h", "order sell #1 A=1 --occurred-at 5h")
        self.assertIn("has a shortfall of 1", self.cli("order sell #2 A=1 --occurred-at 3h --force").stderr)
        self.given("order return #1 --all --occurred-at 4h")
        self.assert_stock(on_hand=0, shortfall=0)

    def test_force_on_stock_commands_in_a_batch(self) -> None:
        self.given("stock set A 0")
        lines = ["stock adjust A -1 --reason LOSS", "stock transfer A=2 --to 2", "transfer ship #t A=4 --to 2"]
        for line in lines:
            self.assertIn("have already left, use --force", self.cli(line, REFUSED).stdout)
        forced = [f"{line} --force" for line in lines]
        self.cli("batch -", REFUSED, stdin="\n".join([*forced, lines[0]]))  # --force does not carry over
        self.assertIn("has a shortfall of 7", self.cli("batch -", stdin="\n".join(forced)).stderr)
        self.assert_stock(2, on_hand=2, incoming=4)

    def test_holding_a_return_again(self) -> None:
        self.given("stock set A 0", "order sell #o A=1 --force")
        self.assertIn("--hold-again", self.cli("order return #o --all --force", USAGE).stderr)
        self.assertIn("or use --force", self.cli("order return #o --all --hold-again #new", REFUSED).stdout)
        self.assertIn("overcommitted by 1", self.cli("order return #o --all --hold-again #new --force").stderr)

    def test_a_mark_arrives_before_the_delivery(self) -> None:
        self.given("stock set A 0 --as-of 3h")
        self.assertIn("use --force", self.cli("stock mark A 2 --as damaged --occurred-at 1h", REFUSED).stdout)
        self.given(
            "stock mark A 2 --as damaged --occurred-at today --force",
            "stock adjust A +5 --reason RECEIVE --occurred-at 2h",
        )
        self.assert_stock(on_hand=5, damaged=2)

    def test_the_role_record(self) -> None:
        self.assertIn("has roles: record@2", self.cli("user set #till record@2").stdout)
        self.assertEqual(self.objects("user list")[0]["grants"][0]["role"], "RECORD")
        self.assertIn("record@2", self.cli("user list").stdout)

    # ---- observations ----

    def test_a_late_cancellation_under_a_net_quantity(self) -> None:
        self.given("stock set A 10", "order reserve #1 A=3 --confirm", "order reserve #2 A=2 --confirm")
        cancelled = instant()
        self.given("stock set A 10 --as-of now --net-of confirmed", f"order cancel #1 --occurred-at {cancelled}")
        self.assert_stock(on_hand=12)
        self.given(f"order release #2 --occurred-at {cancelled}")
        self.assert_stock(on_hand=10)

    def test_the_sender_has_not_fetched_an_order(self) -> None:
        self.given("stock set A 1")
        fetched = instant()
        self.given("order reserve #o A=1 --confirm", f"stock set A 1 --net-of confirmed --orders-until {fetched}")
        self.assert_stock(on_hand=1)
        self.assertIn("requires --net-of", self.cli("stock set A 1 --orders-until 1m", USAGE).stderr)

    def test_a_net_quantity_covers_paid_backorders(self) -> None:
        self.given(
            "stock set A 0",
            "stock policy A --backorder-limit 4",
            "order reserve #o A=4 --allow-backorder --confirm",
            "stock set A -2 --net-of backordered",
        )
        self.assert_stock(on_hand=2)
        self.given("stock set A 0 --net-of confirmed,backordered")
        self.assert_stock(on_hand=4, reserved=4, backordered=0)
        self.assertIn("relative change", self.cli("stock set A -2 --net-of unsellable", USAGE).stderr)
        self.assertIn("relative change", self.cli("stock set A +2 --net-of confirmed", USAGE).stderr)

    def test_stated_and_removed_marks(self) -> None:
        self.given("stock set A 10 --damaged 4 --inspection 1", "stock set A 10 --inspection 0")
        self.assert_stock(available=6, damaged=4, inspection=0)
        self.cli("stock set A 3 --damaged 4", USAGE)
        self.assertIn("or in inspection: 1. If they turn up", self.cli("stock set A 3").stdout)
        self.given("count open #c A", "count submit #c A=1")
        self.assertIn("or in inspection: 2. If they turn up", self.cli("count post #c").stdout)

    def test_a_shelf_was_counted_before_the_count_was_opened(self) -> None:
        self.given("stock set A 9 --as-of 1h")
        counted = instant()
        self.given("order sell #o A=4", "count open #c A")
        self.cli("batch -", stdin=f"count submit #c A=9 --counted-at {counted if counted % 60_000 else counted + 1}")
        self.given("count post #c")
        self.assert_stock(on_hand=5)

    def test_damaged_goods_go_to_repair(self) -> None:
        self.given("stock set A 4", "stock mark A 4 --as damaged")
        self.assertIn("use --from", self.cli("transfer ship #t A=3 --to 2", REFUSED).stdout)
        self.cli("transfer ship #t A=3 --to 2 --from damaged --from-outside", USAGE)
        self.given("transfer ship #t A=3 --to 2 --from damaged", "stock transfer A=1 --to 2 --from damaged")
        self.assertRegex(self.cli("transfer list #t").stdout, r"CONDITION .*\n.* damaged ")
        self.assertEqual(self.objects("transfer list #t")[0]["condition"], "DAMAGED")
        self.assertIn(",DAMAGED", self.cli("export transfers").stdout)
        self.given("transfer receive #t")
        self.assertRegex(self.cli("transfer list #t --closed").stdout, r"CONDITION\n.* damaged\n")
        self.assert_stock(2, on_hand=4, damaged=4)
        self.given("transfer ship #po A=1 --to 1 --from-outside")
        self.assertNotIn("condition", self.objects("transfer list #po")[0])

    # ---- times ----

    def test_units_leave_at_the_end_of_a_date(self) -> None:
        today = datetime.datetime.now(ZONE).date()
        self.given("stock set A 9 --as-of 1h", "order reserve #o A=5 --confirm")
        self.assertIn("was read as now", self.cli(f"order deduct #o --occurred-at {today}").stderr)
        self.given(
            "order sell #s A=1 --occurred-at today",
            "stock adjust A -1 --reason LOSS --occurred-at today",
            "transfer ship #t A=1 --to 2 --occurred-at today",
            "stock transfer A=1 --to 2 --occurred-at today",
        )
        self.assert_stock(on_hand=0)
        earlier = self.cli("order sell #y A=1 --occurred-at yesterday").stderr
        self.assertIn(f"the end of that day ({today - datetime.timedelta(days=1)} 23:59:59", earlier)
        self.assertIn("in the future", self.cli("order sell #f A=1 --occurred-at tomorrow", USAGE).stderr)

    def test_units_arrive_at_the_start_of_a_date(self) -> None:
        self.given("transfer ship #po A=7 --to 1 --from-outside", "stock set A 5 --as-of 1h")
        for line in ("stock adjust A +3 --reason RECEIVE", "transfer receive #po"):
            self.assertIn("the start of that day", self.cli(f"{line} --occurred-at today").stderr)
        self.assert_stock(on_hand=5)

    def test_dates_of_marks_and_releases(self) -> None:
        self.given("stock set A 5 --as-of 1h --damaged 2", "stock mark A 1 --as damaged --occurred-at today")
        self.assert_stock(available=2)
        self.given("stock set A 5 --damaged 3", "stock mark A 1 --from damaged --as sellable --occurred-at today")
        self.assert_stock(available=2)
        self.given("order reserve #o A=2 --confirm", "stock set A 5 --net-of confirmed")
        self.given("order release #o --occurred-at today")
        self.assert_stock(on_hand=5)

    def test_a_date_that_could_oversell_either_way(self) -> None:
        self.assertIn("the start of that day", self.cli("stock set A 5 --as-of yesterday").stderr)
        self.given("order sell #o A=1", "stock adjust A -1 --reason LOSS", "stock set A 5 --as-of today")
        self.given("stock adjust A +1 --reason RECEIVE", "stock set A 2 --warehouse 2 --as-of 1h")
        self.assertIn("needs a time of day", self.cli("stock transfer A=1 --to 2 --occurred-at today", USAGE).stderr)
        self.cli("batch -", USAGE, stdin="stock set A 9 --as-of today")
        refusal = self.cli("stock set A 9 --as-of today", USAGE).stderr
        self.assert_stock(on_hand=4)
        self.given("stock set A 9 " + re.findall(r'--as-of ".*"', refusal)[0])
        self.assert_stock(on_hand=8)

    def test_a_return_is_dated_before_its_sale(self) -> None:
        self.given("stock set A 5 --as-of 1h", "order sell #o A=2")
        self.assertIn(
            "--occurred-at is before the units left", self.cli("order return #o --all --occurred-at 2h").stdout
        )
        self.assert_stock(on_hand=5)

    def test_the_night_of_the_clock_change(self) -> None:
        refusal = self.cli('stock set A 1 --as-of "2024-10-27 02:30"', USAGE, zone=BERLIN).stderr
        forms = re.findall(r'"2024-10-27 02:30 [^"]*"', refusal)
        times = [self.objects(f"stock set A 1 --as-of {form}")[0]["stock"]["observed_at"] for form in forms]
        self.assertEqual([text[:16] for text in times], ["2024-10-27T00:30", "2024-10-27T01:30"])

    # ---- approvals ----

    def test_commands_that_wait_for_approval(self) -> None:
        self.given("stock set A 900 --as-of 1h", "stock set A 0 --warehouse 2 --as-of 10m")
        self.given("transfer ship #lost A=150 --to 2", "transfer ship #broken A=150 --to 2")
        self.require_approvals()
        commands = {
            "stock mark": "A 150 --from sellable --discard",
            "stock transfer": "A=150 --to 2 --occurred-at 30m",
            "transfer cancel #lost": "--lost",
            "transfer receive #broken": "--discard",
        }
        for command, arguments in commands.items():
            number = self.pending(f"{command} {arguments}")
            self.assertRegex(self.cli("stock waiting").stdout, self.expand(rf"(?m)^ *{number} +A .* tom +{command}$"))
            self.cli(f"stock approve {number}", REFUSED)
            self.given(f"stock approve {number} --actor mia")
        self.assert_stock(on_hand=300)
        self.assert_stock(2, on_hand=0, incoming=0)

    def test_settings_for_deliveries_and_marks(self) -> None:
        self.require_approvals()
        self.addCleanup(self.cli, "settings larger_deliveries_wait=no keep_missing_marks=no")
        changed = self.cli("settings larger_deliveries_wait=yes keep_missing_marks=yes").stdout
        self.assertIn("larger_deliveries_wait: no -> yes\nkeep_missing_marks: no -> yes\n", changed)
        self.given("transfer ship #po A=150 --to 1 --from-outside")
        self.given("stock reject " + self.pending("transfer receive #po"))

    def test_a_return_that_is_not_fully_restocked(self) -> None:
        self.given("stock set A 600 --as-of 1h", "order sell #o A=500 --occurred-at 2h")
        self.require_approvals()
        output = self.cli("order return #o --all").stdout
        self.assertRegex(output, r"^OK.*not restocked.*AVAILABLE: restocked\)\n.*\n.* 500 +100 +LIMIT_EXCEEDED\n")
        self.assert_stock(on_hand=700)

    def test_an_approved_undo_is_continued_to_its_end(self) -> None:
        rows = "".join(f"A-{number:04},200\n" for number in range(1005))
        import_id = json.loads(self.cli("import - -o json", stdin=f"sku,on_hand\n{rows}").stdout)["import_id"]
        self.require_approvals()
        self.cli(f"undo {import_id}", REFUSED)
        self.assertIn(f"undo {import_id}", self.cli("stock waiting").stdout)
        number = self.objects("stock waiting")[0]["adjustment"]
        output = self.cli(f"stock approve {number} --actor mia --request-id #r").stdout
        self.assertIn("the undo is complete (stock levels restored: 1,005, skipped: 0)", output.splitlines()[-1])
        self.assertFalse([stock for stock in self.objects("stock list --sku-prefix A-") if stock["on_hand"]])

    # ---- checks before a command is sent ----

    def test_cancelling_a_partly_shipped_order(self) -> None:
        self.given("stock set A 9", "order reserve #o A=5", "order deduct #o A=2")
        self.follow(self.stopped("order cancel #o", "partly shipped"))
        self.assert_stock(on_hand=7, reserved=0)
        self.given("order reserve #back A=5", "order deduct #back A=2", "order cancel #back --yes")
        self.given("order sell #sold A=1", "order reserve #held A=1")
        self.assertEqual([self.cli(f"order cancel {order}").stderr for order in ("#sold", "#held", "#back")], [""] * 3)
        self.assert_stock(on_hand=7, reserved=0)

    def test_cancelling_after_earlier_lines_of_a_batch(self) -> None:
        self.given("stock set A 9", "order reserve #o A=5", "order deduct #o A=2")
        for earlier in ("order return #o A=1", "order return #o A=2\norder deduct #o A=1"):
            self.assertIn("partly shipped", self.cli("batch -", USAGE, stdin=f"{earlier}\norder cancel #o").stderr)
        self.cli("batch -", stdin="order return #o A=1\norder return #o A=1\norder cancel #o")
        self.given("order reserve #all A=5", "order deduct #all A=2")
        self.cli("batch -", stdin="order return #all --all\norder cancel #all")
        self.assert_stock(on_hand=9, reserved=0)

    def test_cancelling_a_confirmed_shipment_is_retried(self) -> None:
        self.given("stock set A 9", "order reserve #o A=5 --confirm", "order deduct #o A=2")
        for _ in range(2):
            refusal = self.cli("order cancel #o --request-id #cancel", REFUSED).stdout
            self.assertRegex(refusal, "ORDER_CONFLICT.*has shipped.*to cancel the rest, use holdfast order release")

    def test_cancelling_a_shipped_order_names_the_return(self) -> None:
        self.given("stock set A 9", "order reserve #o A=5 --confirm", "order deduct #o", "stock set A 4")
        for option in ("", "--yes"):
            refusal = self.cli(f"order cancel #o {option}", REFUSED).stdout
            self.assertNotIn("order release", refusal)
        self.follow(refusal)
        self.assert_stock(on_hand=9)

    def ship_by_mistake_and_recount(self) -> None:
        self.given("stock set A 10", "order reserve #o A=3 --confirm", "order deduct #o", "stock set A 10")

    def test_cancelling_a_mistaken_shipment_after_a_recount(self) -> None:
        self.ship_by_mistake_and_recount()
        refusals = [self.cli(f"order cancel #o {option}", REFUSED).stdout for option in ("", "--yes")]
        refusals.append(self.cli("batch -", REFUSED, stdin="order cancel #o").stdout)
        self.assertRegex(refusals[0], "ORDER_CONFLICT.*may count the units twice")
        self.assertEqual(len({re.findall("run: .*", refusal)[0] for refusal in refusals}), 1)
        self.follow(refusals[0])
        self.assert_stock(on_hand=10)

    def test_cancelling_a_mistaken_shipment_at_a_given_time(self) -> None:
        before = instant()
        self.ship_by_mistake_and_recount()
        self.follow(self.cli(f"order cancel #o --occurred-at {before}", REFUSED).stdout)
        self.assert_stock(on_hand=10)

    def test_cancelling_a_shipment_that_came_back_just_after_a_count(self) -> None:
        self.given("stock set A 10", "order reserve #o A=3 --confirm", "order deduct #o", "stock set A 8")
        self.follow(self.cli(f"order cancel #o --occurred-at {instant()}", REFUSED).stdout)
        self.assert_stock(on_hand=11)

    def test_cancelling_mistaken_parcels_that_were_recounted_in_turn(self) -> None:
        self.given("stock set A 10 --as-of 4h", "stock set A 10 --warehouse 2 --as-of 4h")
        self.given("order reserve #o A=3@1 A=3@2 --confirm", "order deduct #o A=3@2 --occurred-at 3h")
        self.given("stock set A 10 --warehouse 2 --as-of 2h", "order deduct #o A=3@1", "stock set A 10")
        self.follow(self.cli("order cancel #o", REFUSED).stdout)
        self.assert_stock(1, on_hand=10)
        self.assert_stock(2, on_hand=10)

    def test_cancelling_a_sale_after_a_recount(self) -> None:
        self.given("stock set A 9 --as-of 3h", "order sell #1 A=2 --occurred-at 2h")
        self.given("order sell #2 A=1 --occurred-at 2h", "stock set A 9")
        error = self.stopped("order cancel #1", "counted twice")
        self.assertEqual(self.cli("order cancel #1 " + re.findall(r'--occurred-at ".*"', error)[0]).stderr, "")
        self.assert_stock(on_hand=9)
        self.given("order cancel #2 --yes", "order cancel #2")
        self.assert_stock(on_hand=10)

    def test_cancelling_a_sale_that_later_observations_left_out(self) -> None:
        self.given("stock set A 9", "order sell #1 A=2", "order sell #2 A=1", "order sell #3 A=1")
        self.given("stock set A 5", "order cancel #1")  # agrees with the ledger
        self.given("stock set A 8", "stock set A 7", "order cancel #2")  # lags, and catches up
        self.given("stock adjust A +5 --reason RECEIVE", "stock set A 12", "order cancel #3")
        self.assert_stock(on_hand=13)

    def test_cancelling_a_sale_that_a_count_has_put_back(self) -> None:
        self.given("stock set A 9", "order sell #o A=2", "count open #c A", "count submit #c A=9", "count post #c")
        self.given("stock set A 9")
        self.stopped("order cancel #o", "counted twice")

    def test_cancelling_a_sale_whose_shortfall_was_replaced(self) -> None:
        self.given("stock set A 0", "order sell #o A=2 --force", "stock set A 0")
        self.stopped("order cancel #o", "counted twice")

    def test_cancelling_a_late_sale_that_an_observation_included(self) -> None:
        self.given("stock set A 0 --as-of 3h", "stock set A 0 --as-of 1h", "order sell #o A=2 --occurred-at 2h")
        self.stopped("order cancel #o", "counted twice")

    def test_a_delivery_is_entered_twice(self) -> None:
        ship, receive = "transfer ship #po A=5 --to 1 --from-outside", "transfer receive #po"
        first = (f"{ship} --request-id #ship", f"{receive} --request-id #receive")
        self.assertEqual([self.cli(line).stderr for line in first], ["", ""])
        self.assertRegex(self.cli(ship, REFUSED).stdout, "ALREADY_EXISTS: .*already received.*add --yes")
        self.assert_replays(first[0])
        self.cli(receive, REFUSED)
        self.given(f"{ship} --yes")
        self.assertNotIn("--yes", self.cli(f"{ship} --yes", REFUSED).stdout)  # it is still open
        self.assert_replays(first[1])
        self.given(receive)
        self.assert_stock(on_hand=10)

    def test_a_transfer_between_warehouses_is_entered_twice(self) -> None:
        ship, receive = "transfer ship #t A=5 --to 2", "transfer receive #t"
        self.given("stock set A 20", f"{ship} --request-id #ship", receive)
        self.stopped(ship, "an earlier transfer .*units received: 5.* --yes")
        self.assert_replays(f"{ship} --request-id #ship")
        self.given(f"{ship} --yes --request-id #stopped")
        self.assertIn("an earlier transfer", self.cli(receive, USAGE).stderr)
        self.given(f"{receive} A=2 --yes", receive)
        self.assert_stock(2, on_hand=10)

    def test_the_id_of_a_cancelled_delivery_is_free(self) -> None:
        ship = "transfer ship #po A=5 --to 1 --from-outside"
        self.given(ship, "transfer cancel #po --reason LOST", ship, "transfer receive #po")
        self.assert_stock(on_hand=5)

    def test_a_batch_with_a_delivery_can_be_retried(self) -> None:
        lines = "transfer ship #po A=5 --to 1 --from-outside\ntransfer receive #po --lot L1=2 --lot L2=3\n"
        self.cli("batch - --request-id #first", stdin=lines)
        self.assert_replays("batch - --request-id #first", lines)
        self.assertIn("add --yes", self.cli("batch - --request-id #second", REFUSED, stdin=lines).stdout)
        self.cli("batch - --request-id #third", stdin=lines.replace("\n", " --yes\n", 1))
        self.assert_stock(on_hand=10)

    def test_the_reason_lost_names_the_write_off(self) -> None:
        self.given("stock set A 9", "transfer ship #t A=4 --to 2")
        self.follow(self.stopped("transfer cancel #t --reason lost", "writes nothing off"))
        self.assert_stock(on_hand=5)

    def test_the_reason_lost_for_a_transfer_that_is_not_open(self) -> None:
        self.given("stock set A 9", "transfer ship #t A=4 --to 1 --from-outside", "transfer cancel #t --reason LOST")
        for transfer in ("#t", "#unknown"):
            refused = self.cli(f"transfer cancel {transfer} --reason LOST", REFUSED)
            self.assertIn("TRANSFER_STATE", refused.stdout)
        lines = "transfer ship #u A=4 --to 2\ntransfer cancel #u --reason LOST\n"
        self.assertIn("writes nothing off", self.cli("batch -", USAGE, stdin=lines).stderr)
        self.assert_stock(on_hand=9)

    def test_lots_cover_a_part_of_a_return(self) -> None:
        self.given("stock set A 9 --lot L1", "order sell #o A=5")
        self.follow(self.stopped("order return #o --all --lot L1=1 --as damaged --yes", "cover 1 of the 5 units"))
        self.assert_stock(on_hand=5, damaged=1)
        self.assertIn("cover 1 of the 4 units", self.cli("order return #o --lot L1=1", USAGE).stderr)
        self.given("order return #o --all --lot L1=4 --request-id #rest")
        self.assert_replays("order return #o --all --lot L1=4 --request-id #rest")
        self.assert_stock(on_hand=9)

    def test_lots_cover_a_part_of_a_shipment(self) -> None:
        self.given("stock set A 9 --lot L1", "stock set A 9 --lot L1 --warehouse 2", "stock set A-other 9")
        self.given("order reserve #o A=2 A=3@2 A-other=1")
        self.follow(self.stopped("order deduct #o --lot A:L1=2@1", "cover 2 of the 5 units"))
        self.assert_stock(on_hand=7)
        self.given("order deduct #o --lot A:L1=3", "order deduct #o --lot A:L1=3 --force")
        self.given("order reserve #late A=4", "order release #late")
        self.assertIn("cover 1 of the 4", self.cli("order deduct #late --reacquire --lot L1=1", USAGE).stderr)
        self.given("order deduct #late --reacquire --lot L1=1 --lot L1")
        self.assert_stock(on_hand=3)

    def test_lots_cover_what_earlier_lines_of_a_batch_leave(self) -> None:
        self.given("stock set A 20 --lot L1", "order reserve #o A=3", "order reserve #freed A=3")
        for earlier, order in (
            ("order deduct #o A=1 --lot L1", "#o"),
            ("order reserve #chosen A=2 --sources 1,2", "#chosen"),
            ("order reserve #new A=4\norder release #new A=1\norder deduct #new A=1", "#new"),
        ):
            lines = f"{earlier}\norder deduct {order} --lot L1="
            self.assertIn("cover 1 of the 2", self.cli("batch -", USAGE, stdin=lines + "1").stderr)
            self.cli("batch -", stdin=lines + "2")
        for lines in (
            "order release #freed\norder deduct #freed --reacquire --lot L1=1",
            "order reserve #freed A-other=1 --add-lines\norder deduct #freed --lot L1=1",
            "order reserve #added A=2 --add-lines\norder deduct #added --lot L1=1",
        ):
            self.assertIn("may not cover all units", self.cli("batch -", USAGE, stdin=lines).stderr)
        self.assert_stock(on_hand=12, reserved=3)

    def test_lots_cover_a_part_of_a_receipt(self) -> None:
        ship = "transfer ship #po A=5 --to 1 --from-outside"
        receive = "transfer receive #po --lot L1=2 --expires 2099-01-01"
        self.assertIn("cover 2 of the 5", self.cli("batch -", USAGE, stdin=f"{ship}\n{receive}").stderr)
        self.given(ship)
        self.assertIn("cover 2 of the 3", self.cli("batch -", USAGE, stdin=f"{receive} A=2\n{receive}").stderr)
        self.follow(self.stopped(receive, "cover 2 of the 5 units"))
        self.assert_stock(on_hand=2, incoming=3)

    def test_a_lot_resembles_a_recalled_one(self) -> None:
        self.given("stock set A 3 --lot AB-123", "lot block A AB-123")
        receipt = "stock adjust A +1 --reason RECEIVE --lot AB123"
        self.assertRegex(self.cli(f"{receipt} --yes", REFUSED).stdout, "LOT_CONFLICT: .*AB-123.*holdfast lot put")
        self.given("lot put A AB123 --expires none")
        self.follow(self.cli(receipt).stderr)
        self.assert_stock(on_hand=4, available=0)

    def test_a_refused_lot_shows_the_requested_quantity(self) -> None:
        self.given("stock set A 9 --lot L1")
        for line in ("order sell #o A=2 --lot NOPE", "stock adjust A -2 --reason DAMAGE --lot NOPE"):
            self.assertRegex(self.cli(line, REFUSED).stdout, r" 1 +2 +0 +LOT_NOT_FOUND")
            self.assertEqual(self.objects(line, REFUSED)[0]["failed_lines"][0]["requested"], 2)

    # ---- warnings ----

    def test_adjusting_for_damage_that_is_marked(self) -> None:
        self.given("stock set A 10")
        self.assertEqual(self.cli("stock adjust A -1 --reason DAMAGE").stderr, "")
        self.given("stock mark A 3 --as damaged")
        warning = self.cli("stock adjust A -3 --reason DAMAGE").stderr
        self.assert_stock(on_hand=6, damaged=3)
        self.given(warning.split("run: holdfast ")[1])
        self.assert_stock(on_hand=3, damaged=0)

    def test_setting_a_retired_level(self) -> None:
        self.given("stock set A 5", "stock retire A")
        self.assertRegex(self.cli("stock set A 6").stdout, "is retired, .* add --reactivate")
        self.assertIn("is retired, so", self.cli("stock set A 6 --as-of now").stdout)
        self.assertIn("(retired", self.cli("transfer ship #po A=1 --to 2 --from-outside").stdout)
        self.assertIn("was retired and is on sale again", self.cli("stock set A 5 --reactivate").stdout)
        self.assertNotIn(" retired", self.cli("stock set A 6").stdout)
        self.given("stock retire A")
        self.assertIs(self.objects("stock set A 7 --reactivate")[0]["revived"], True)

    def test_a_zeroed_level_accepts_backorders(self) -> None:
        self.assertEqual(self.cli("stock set A 0").stderr, "")
        self.given("stock policy A --backorder-limit 10")
        self.assertEqual(self.cli("stock set A 3").stderr, "")
        self.given(self.cli("stock set A 0").stderr.split("run: holdfast ")[1])
        self.cli("order reserve #o A=1 --allow-backorder", REFUSED)

    def test_shipping_from_another_warehouse(self) -> None:
        self.given("stock set A 5", "stock set A 5 --warehouse 2", "order reserve #o A=5@2 --confirm")
        warning = self.cli("order deduct #o A=5@1", REFUSED).stderr
        self.given(warning.split("again: holdfast ")[1], "order deduct #o A=5@1")
        self.assert_stock(1, on_hand=0)
        self.assert_stock(2, on_hand=5, reserved=0)

    def test_shipping_a_split_order_from_one_warehouse(self) -> None:
        self.given("stock set A 5", "stock set A 5 --warehouse 2", "order reserve #o A=2@1 A=3@2")
        warning = self.cli("order deduct #o A=5@1", REFUSED).stderr
        self.given(warning.split("again: holdfast ")[1], "order deduct #o A=5@1")
        self.assert_stock(2, on_hand=5, reserved=0)

    def test_the_advice_for_an_order_from_several_warehouses(self) -> None:
        self.given(*(f"stock set A 100 --warehouse {warehouse}" for warehouse in (1, 2, 3)))
        for number, (first, command, refused, kept, advice) in enumerate(
            (
                ("sell #0 A=4@2 A=3@3", "return", "A=6", "", "A=4@2 A=2@3"),
                ("sell #1 A=4@1 A=3@3", "return", "A=6", "", "A=4@1 A=2@3"),
                ("sell #2 A=4@2 A=3@3", "return", "A=9", "", "A=4@2 A=3@3"),
                ("reserve #3 A=4@2 A=3@3", "release", "A=3", "A=3@2", "A=1@2 A=2@3"),
                ("reserve #4 A=4@2", "deduct", "A=3", "", "A=3@2"),
            )
        ):
            self.given(f"order {first}")
            output = self.cli(f"order {command} #{number} {refused} {kept}", REFUSED).stdout
            self.assert_prints(output, f"in place of the line, write {advice} (")
            self.given(f"order {command} #{number} {advice} {kept}")
        self.assertNotIn("in place of", self.cli("order deduct #4 A=2@2", REFUSED).stdout)

    def test_completion(self) -> None:
        for words, offered in (
            (("order", "sell", "--for"), "--force"),
            (("order", "release", "--occ"), "--occurred-at"),
            (("transfer", "ship", "--from", "d"), "damaged"),
            (("stock", "set", "--net-of", "b"), "backordered"),
        ):
            self.assertEqual(self.run_holdfast("--complete", *words).stdout.split()[0], offered)


class AtVersion7(RecordingCase):
    """The command line makes the checks that the ledger has from version 8 on."""

    ledger_version = 7

    def test_cancelling_a_shipped_order_after_a_recount(self) -> None:
        self.given("stock set A 9", "order reserve #o A=5 --confirm", "order deduct #o", "stock set A 9")
        self.stopped("order cancel #o", "counted twice")

    def test_a_delivery_is_entered_twice(self) -> None:
        ship, receive = "transfer ship #po A=5 --to 1 --from-outside", "transfer receive #po"
        self.given(ship, receive)
        self.stopped(ship, "an earlier transfer .*units received: 5.* --yes")
        self.given(f"{ship} --yes --request-id #stopped")
        self.assertIn("an earlier transfer", self.cli(receive, USAGE).stderr)
        self.given(f"{receive} --yes")
        self.assert_stock(on_hand=10)

    def test_a_lot_resembles_a_recalled_one(self) -> None:
        self.given("stock set A 3 --lot AB-123", "transfer ship #po A=5 --to 1 --from-outside", "count open #c A")
        early = "stock adjust A +4 --reason RECEIVE --lot AB123 --request-id #early"
        self.given(early, "transfer ship #t A=1 --to 2 --lot AB123", "order sell #o A=1 --lot AB123")
        self.given("lot block A AB-123")
        self.assert_replays(early)
        for line in (
            "stock adjust A +1 --reason RECEIVE --lot AB123",
            "transfer receive #po --lot AB.123",
            "transfer receive #t",
            "order return #o A=1",
            "stock set A 6 --lot AB-123=3 --lot AB123=3",
            "count submit #c A=6 --lot AB-123=3 --lot AB123=3",
        ):
            self.stopped(line, "resembles the recalled lot AB-123")
        self.given("stock set A 5 --lot AB-123=3 --lot AB123=2", "count submit #c A=5 --lot AB-123=3 --lot AB123=2")
        self.given("order return #o A=1 --as inspection", "stock adjust A -1 --reason DAMAGE --lot AB123")
        self.given("transfer receive #po A=1 --lot AB-123", "transfer receive #po A=1 --lot AB1234")
        self.given("transfer receive #po --lot AB123 --yes --request-id #stopped")
        self.assert_stock(on_hand=10)


if __name__ == "__main__":
    harness.main()
