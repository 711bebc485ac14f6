#!/usr/bin/python3
"""Net figures, marks, complete feeds, approvals and undo through the command line, on a real node.

Most feeds are sent with `apply`, which also checks that the dry run predicts the same outcome.
"""

import secrets
import subprocess
from typing import Any

import harness  # first: it finds grpcio and the stubs
from holdfast.v1 import ledger_pb2
from import_case import DONE, REFUSED, USAGE, FeedCase, text_of

DENIED = 3


class NetFigures(FeedCase):
    def test_orders_that_the_sender_has_not_fetched_are_not_added(self) -> None:
        self.stock("set", "A", 1)
        fetched = self.moment()
        self.holdfast("order", "reserve", "o", "A=1", "--confirm")
        feed = (text_of({"A": 1}), "--as-of", self.moment(), "--net-of", "confirmed")
        self.assertEqual(self.figures(*feed, "--orders-until", fetched, "--dry-run"), {"undetermined": 1})
        self.assertEqual(self.figures(*feed, "--orders-until", fetched), {"unchanged": 1})
        self.assertEqual(self.levels(), {"A": 1})
        self.assert_stops(feed[0], "--orders-until requires --net-of", "--as-of", "now", "--orders-until", fetched)

    def test_the_options_are_part_of_the_import_id(self) -> None:
        feed = (text_of({"A": 1}), "--as-of", "2026-01-01T00:00:00Z", "--net-of")
        variants = (["confirmed"], ["backordered"], ["confirmed", "--orders-until", "2025-12-31T00:00:00Z"])
        self.assertEqual(len({self.summary(*feed, *each)["import_id"] for each in variants}), 3)

    def test_a_late_cancellation(self) -> None:
        self.stock("set", "A", 10)
        self.holdfast("order", "reserve", "o", "A=3", "--confirm")
        cancelled = self.moment()
        self.assertEqual(self.apply(text_of({"A": 10}), "--net-of", "confirmed"), {"changed": 1})
        self.holdfast("order", "cancel", "o", "--occurred-at", cancelled)
        self.assertEqual(self.levels(), {"A": 10})

    def test_paid_backorders_are_covered(self) -> None:
        self.load("sku,on_hand,backorder_limit\nA,0,10\nB,0,10\n")
        self.holdfast("order", "reserve", "o", "A=4", "B=4", "--allow-backorder", "--confirm")
        feed = (text_of({"A": 0, "B": -2}), "--as-of", self.moment(), "--net-of", "confirmed,backordered")
        self.assertEqual(self.figures(*feed, "--dry-run"), {"undetermined": 2})
        self.assertEqual(self.figures(*feed), {"changed": 2})
        self.assertEqual(self.levels("reserved"), {"A": 4, "B": 2})
        self.assertEqual(self.levels("backordered"), {"A": 0, "B": 2})

    def test_only_a_figure_that_is_net_of_orders_may_be_negative(self) -> None:
        self.stock("set", "A", 5)
        self.holdfast("order", "reserve", "o", "A=3", "--confirm")
        for options in ((), ("--net-of", "unsellable")):
            self.assert_stops(text_of({"A": -2}), "is negative", "--as-of", "now", *options)
        self.apply("SKU,In stock?,Stock\nA,1,-2\n", "--net-of", "confirmed")
        self.assertEqual(self.levels(), {"A": 1})
        self.apply(text_of({"A": -2}), "--net-of", "confirmed", "--negative-as-zero")
        self.assertEqual(self.levels(), {"A": 1}, "0 may stand for a negative figure")
        self.stock("set", "A", 5)
        self.apply(text_of({"A": -1}), "--net-of", "confirmed", "--negative-as-zero")
        self.assertEqual(self.levels(), {"A": 3})

    def test_a_row_that_changes_only_the_shortfall_is_a_change(self) -> None:
        self.stock("set", "A", 0)
        for quantity, outcome in ((-3, "changed"), (-3, "unchanged"), (-1, "changed"), (0, "changed")):
            self.assertEqual(self.apply(text_of({"A": quantity}), "--net-of", "confirmed"), {outcome: 1})
            self.assertEqual(self.level("A").get("shortfall", 0), -quantity)
        self.apply(text_of({"A": -3}), "--net-of", "confirmed")
        self.assertEqual(self.agreed(text_of({"A": 0}), "--overwrite"), {"changed": 1})
        self.assertEqual(self.level("A").get("shortfall", 0), 0)

    def test_mapped_available_and_committed_give_the_total(self) -> None:
        feed = "Ref,Free,Sold\nA,7,3\nB,-1,3\n"
        self.apply(feed, "--map", "sku=Ref,available=Free,committed=Sold")
        self.assertEqual(self.levels(), {"A": 10, "B": 2})
        self.assert_imports(
            "Ref,Free,Committed\nA,7,4\n", {"A": 11}, "--as-of", "now", "--map", "sku=Ref,available=Free"
        )
        self.assert_stops(feed, "two columns held", "--map", "sku=Ref,available=Free,committed=Sold,held=Free")
        self.assert_stops(feed, "do not occur together", "--map", "sku=Ref,on_hand=Free,committed=Sold")
        self.assert_stops(feed, "has no column Paid", "--map", "sku=Ref,available=Free,committed=Paid")


class Times(FeedCase):
    def test_a_local_time_that_occurs_twice_is_refused(self) -> None:
        time, zone = "2025-10-26 02:30", ("--zone", "Europe/Berlin")
        self.assert_stops(text_of({"A": 1}), "twice", "--as-of", time, *zone)
        self.assert_stops(f"sku,on_hand,as_of\nA,1,{time}\n", "twice", *zone)


class Marks(FeedCase):
    def quarantine(self) -> None:
        self.stock("set", "A", 10)
        self.stock("mark", "A", 10, "--as", "inspection")

    def test_a_feed_reads_marks_only_on_request(self) -> None:
        self.stock("set", "A", 10)
        feed = "sku,on_hand,damaged\nA,10,4\n"
        at = self.moment()
        self.assertIn("use --marks", self.load(feed, "--as-of", at, status=REFUSED))
        self.assertEqual(self.levels("available"), {"A": 10})
        self.assertEqual(self.agreed(feed, "--as-of", self.moment(), "--marks"), {"changed": 1})
        self.assertEqual(self.levels("available"), {"A": 6})
        self.assertEqual(self.apply(feed, "--marks"), {"unchanged": 1})
        self.assertEqual(self.apply("sku,on_hand,damaged\nA,10,0\n"), {"unchanged": 1})

    def test_a_corrected_mark_is_another_import(self) -> None:
        at = self.moment()
        for damaged in (4, 5):
            self.load(f"sku,on_hand,damaged\nA,10,{damaged}\n", "--as-of", at, "--marks")
            self.assertEqual(self.levels("available"), {"A": 10 - damaged})

    def test_an_empty_cell_states_nothing(self) -> None:
        self.quarantine()
        self.apply("sku,on_hand,damaged,inspection\nA,12,1,\n", "--marks")
        self.assertEqual((self.level("A")["damaged"], self.level("A")["inspection"]), (1, 10))

    def test_marks_beside_a_sellable_quantity(self) -> None:
        feed = "sku,on_hand,Blocked\nA,1,4\n"
        options = ("--marks", "--map", "inspection=Blocked")
        self.assert_stops(feed, "use --net-of unsellable", "--as-of", "now", *options)
        self.assert_stops(feed, "--marks needs --as-of", *options)
        self.assert_stops(feed, "--marks needs a column", "--as-of", "now", "--marks")
        self.apply(feed, *options, "--net-of", "unsellable")
        self.assertEqual((self.levels(), self.levels("available")), ({"A": 5}, {"A": 1}))

    def test_unavailable_units_of_shopify(self) -> None:
        self.stock("set", "A", 10)
        self.apply("SKU,Unavailable (not editable),On hand (current)\nA,4,10\n", "--marks")
        self.assertEqual(self.level("A")["inspection"], 4)

    def test_removed_marks_are_reported(self) -> None:
        self.quarantine()
        feed = (text_of({"A": 0}), "--as-of", self.moment())
        self.assertEqual(self.figures(*feed, "--dry-run"), {"changed": 1, "removed_marks": 10})
        run = self.holdfast("import", self.write(feed[0]), *feed[1:])
        self.assertRegex(run.stdout, r"removed_marks +10\n")
        self.assertRegex(run.stderr, r"line 2: A .* 10 marks were removed\n.*warning: .* keep_missing_marks=yes")
        self.apply(text_of({"A": 10}))
        self.assertEqual(self.levels("available"), {"A": 10})

    def test_marks_return_with_the_setting(self) -> None:
        self.holdfast("settings", "keep_missing_marks=yes")
        self.quarantine()
        self.assertIn("the marks return", self.load(text_of({"A": 0}), "--as-of", self.moment()))
        self.apply(text_of({"A": 10}))
        self.assertEqual((self.level("A")["inspection"], self.levels("available")), (10, {"A": 0}))

    def test_overwriting_marked_units(self) -> None:
        self.quarantine()
        self.assertEqual(self.agreed(text_of({"A": 6}), "--overwrite"), {"changed": 1, "removed_marks": 4})
        self.stock("adjust", "A", "+3", "--reason", "RECEIVE")
        self.holdfast("order", "reserve", "o", "A=3")
        self.assertEqual(self.agreed(text_of({"A": 8}), "--overwrite", status=REFUSED), {"refused": 1})


class Complete(FeedCase):
    STORES = "sku,warehouse,on_hand\nA,1,5\nB,1,5\nB,2,5\n"

    def test_sold_out_in_one_of_two_stores(self) -> None:
        self.load(self.STORES + "A,2,5\nA,3,5\n")
        self.assertEqual(self.apply(self.STORES, "--zero-missing", "--force"), {"unchanged": 3})
        self.assertEqual(self.apply(self.STORES, "--complete"), {"unchanged": 3, "zeroed": 1})
        self.assertEqual(self.levels(), {"A": 5, "B": 5, "A@2": 0, "B@2": 5, "A@3": 5})

    def test_an_older_feed_cannot_bring_a_level_back(self) -> None:
        self.load(text_of({"A": 5, "EMPTY": 0, "RETIRED": 0}))
        self.stock("retire", "RETIRED")
        older, newer = self.moment(), self.moment()
        self.load(text_of({"A": 5}), "--as-of", newer, "--complete")
        feed = (text_of({"A": 9, "EMPTY": 9, "RETIRED": 9, "N": 9}), "--as-of", older, "--complete")
        self.assertEqual(self.figures(*feed, "--dry-run"), {"stale": 3, "undetermined": 1})
        self.assertEqual(self.figures(*feed), {"stale": 4})
        self.assertEqual(self.levels(), {"A": 5, "EMPTY": 0, "N": 0})

    def test_undo_withdraws_the_cutoff(self) -> None:
        self.load(text_of({"A": 5, "B": 5}))
        older = self.moment()
        self.holdfast("undo", self.summary(text_of({"A": 5}), "--as-of", self.moment(), "--complete")["import_id"])
        self.load(text_of({"N": 9}), "--as-of", older)
        self.assertEqual(self.levels(), {"A": 5, "B": 5, "N": 9})

    def test_a_new_level_with_an_earlier_time_of_its_own(self) -> None:
        earlier = self.moment()
        self.assertEqual(self.apply(f"sku,on_hand,as_of\nN,9,{earlier}\n", "--complete"), {"created": 1})
        self.assertEqual(self.levels(), {"N": 9})

    def test_nothing_is_declared_if_a_safeguard_fails_or_in_a_dry_run(self) -> None:
        self.load(text_of({"A": 5, "B": 5, "C": 5}))
        older = self.moment()
        options = ("--as-of", self.moment(), "--complete")
        self.assertIn("--complete would empty 2 of the 3", self.load(text_of({"A": 6}), *options, status=REFUSED))
        self.load(text_of({"A": 6}), *options, "--force", "--dry-run")
        self.assertEqual(self.levels(), {"A": 5, "B": 5, "C": 5})
        unreadable = "SKU,In stock?,Stock\nA,1,6\n,1,5\n"
        self.assertIn("--complete was not applied", self.load(unreadable, *options, "--force", status=REFUSED))
        self.load(text_of({"N": 9}), "--as-of", older)
        self.assertEqual(self.levels(), {"A": 6, "B": 5, "C": 5, "N": 9})

    def test_a_skipped_row_keeps_only_its_own_level(self) -> None:
        self.load(self.STORES + "A,2,5\n")
        self.apply("sku,warehouse,on_hand\nA,1,\nB,1,5\nB,2,5\n", "--complete", "--skip-empty")
        self.assertEqual(self.levels(), {"A": 5, "B": 5, "A@2": 0, "B@2": 5})

    def test_a_missing_level_has_none_of_the_marks_that_the_feed_states(self) -> None:
        self.load("sku,on_hand,damaged,inspection\nA,5,0,0\nB,5,2,1\n")
        self.apply("sku,on_hand,damaged\nA,5,0\n", "--complete", "--marks", "--net-of", "unsellable")
        self.assertEqual((self.levels(), self.level("B")["inspection"]), ({"A": 5, "B": 1}, 1))

    def test_a_prefix(self) -> None:
        self.load(text_of({"X-1": 5, "X-2": 5, "X-3": 5, "Y-1": 5}))
        older = self.moment()
        self.apply(text_of({"X-1": 5, "X-2": 5}), "--zero-missing", "--sku-prefix", "X-")
        self.apply(text_of({"X-1": 5}), "--complete", "--sku-prefix", "X-")
        self.load(text_of({"X-9": 9, "Y-9": 9}), "--as-of", older)
        self.assertEqual(self.levels(), {"X-1": 5, "X-2": 0, "X-3": 0, "X-9": 0, "Y-1": 5, "Y-9": 9})
        feed = text_of({"X-1": 1})
        self.assert_stops(feed, 'begins with "Y-"', "--as-of", "now", "--complete", "--force", "--sku-prefix", "Y-")
        self.assert_stops(feed, "--sku-prefix requires", "--as-of", "now", "--sku-prefix", "X-")
        self.load(feed, "--complete", status=USAGE)


class Exports(FeedCase):
    def test_a_backorder_is_restored_in_an_overcommitted_level(self) -> None:
        self.load("sku,on_hand,backorder_limit\nA,5,3\n")
        self.holdfast("order", "reserve", "o", "A=5")
        self.holdfast("order", "reserve", "p", "A=3", "--allow-backorder")
        self.stock("set", "A", 2, "--force")
        stock, orders = (self.holdfast("export", kind).stdout for kind in ("stock", "orders"))
        self.endpoints = self.open_cluster(1).endpoints
        self.load(stock)
        self.load("".join(line for line in orders.splitlines(keepends=True) if not line.startswith("p,")))
        self.load(orders)
        level = self.level("A")
        self.assertEqual([level[name] for name in ("overcommitted", "backordered", "backorder_limit")], [3, 3, 3])


class Scopes(FeedCase):
    def setUp(self) -> None:
        self.directory = harness.WORK.new("import")
        admin = self.directory / "admin"
        admin.write_text(secrets.token_urlsafe(32))
        admin.chmod(0o600)
        cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", admin))
        cluster.nodes[0].token = admin.read_text()
        cluster.start()
        self.endpoints = cluster.endpoints
        self.environment = {"HOLDFAST_TOKEN": admin.read_text()}

    def test_a_supplier_feeds_its_skus_in_its_warehouses(self) -> None:
        skus = ("X-1", "X-2", "X-3", "Y-1")
        self.load("sku,warehouse,on_hand\n" + "".join(f"{sku},{at},5\n" for sku in skus for at in (1, 2, 3)))
        before = self.levels()
        self.holdfast("user", "set", "supplier", "stock@2:X-", "stock@3:X-")
        admin = self.environment
        self.environment = {"HOLDFAST_TOKEN": self.holdfast("user", "token", "add", "supplier").stdout.strip()}
        feed = "sku,warehouse,on_hand\nX-1,2,5\nX-2,2,5\nX-1,3,5\n"
        self.assertEqual(self.apply(feed, "--zero-missing", "--sku-prefix", "X-")["zeroed"], 2)
        self.assertIn("prefix", self.load(feed, "--as-of", self.moment(), "--complete", status=DENIED))
        self.assertEqual(self.apply(feed, "--complete", "--sku-prefix", "X-")["zeroed"], 1)
        self.environment = admin
        self.assertEqual(self.levels(), before | {"X-3@2": 0, "X-3@3": 0, "X-2@3": 0})


class UndoCase(FeedCase):
    def feed(self, levels: dict[str, int], as_of: str, status: int = DONE) -> str:
        """Sends a feed and returns its id."""
        return str(self.summary(text_of(levels), "--as-of", as_of, status=status)["import_id"])

    def undo(self, import_id: str, status: int = DONE) -> dict[str, Any]:
        """Undoes an import, after a dry run that must report the same and change nothing."""
        before = self.json_lines("stock", "list"), self.json_lines("stock", "waiting")
        predicted = self.json_lines("undo", import_id, "--dry-run", status=status)
        self.assertEqual((self.json_lines("stock", "list"), self.json_lines("stock", "waiting")), before)
        (report,) = self.json_lines("undo", import_id, status=status)
        self.assertEqual(predicted, [report])
        return dict(report)


class Undo(UndoCase):
    def test_a_wrong_feed_that_ran_three_times(self) -> None:
        self.stock("set", "A", 10, "--as-of", "5h")
        ids = [self.feed({"A": 700}, as_of) for as_of in ("4h", "3h", "2h")]
        reports = [self.undo(import_id) for import_id in reversed(ids)]
        self.assertEqual(reports[-1]["corrections"], [{"sku": "A", "warehouse": 1, "change": -690}])
        self.assertEqual(self.levels(), {"A": 10})
        self.assertEqual(self.json_lines("undo", ids[0], "--dry-run")[0]["restored"], 0)

    def test_covered_backorders_become_overcommitted(self) -> None:
        self.load("sku,on_hand,backorder_limit\nA,0,10\n")
        for order in ("o", "p"):
            self.holdfast("order", "reserve", order, "A=3", "--allow-backorder")
        import_id = self.feed({"A": 100}, self.moment())
        run = self.holdfast("undo", import_id, "--dry-run")
        self.assertRegex(run.stdout, r"A +1 +-100\n")
        self.assertIn("A in warehouse 1 would be overcommitted by 6", run.stderr)
        self.assertEqual(
            self.undo(import_id)["overcommitted"], [{"sku": "A", "warehouse": 1, "reserved": 6, "sellable": 0}]
        )
        holds = "order,sku,quantity,backordered\nq,A,{0},{0}\n"
        for quantity, status in ((5, REFUSED), (4, DONE)):
            self.agreed(holds.format(quantity), status=status)

    def test_a_feed_that_was_stale_because_of_the_import(self) -> None:
        self.stock("set", "A", 10, "--as-of", "5h")
        older = self.moment()
        import_id = self.feed({"A": 700}, self.moment())
        self.feed({"A": 2}, older)
        self.assertIn("lacks a report", self.holdfast("undo", import_id, "--dry-run", status=REFUSED).stderr)
        report = self.undo(import_id, status=REFUSED)
        self.assertEqual(report["not_restored"], [{"sku": "A", "warehouse": 1, "reason": "COUNT_STALE", "on_hand": 10}])
        self.feed({"A": 2}, older)
        self.assertEqual(self.levels(), {"A": 2})

    def test_a_dry_run_of_several_pages(self) -> None:
        keys = [(f"s{number:03d}", warehouse) for number in range(350) for warehouse in (1, 2, 3)]
        feed = "sku,warehouse,on_hand\n" + "".join(f"{sku},{warehouse},7\n" for sku, warehouse in keys)
        report = self.undo(self.summary(feed)["import_id"])
        self.assertEqual([(each["sku"], each["warehouse"]) for each in report["corrections"]], keys)
        self.assertEqual(report["restored"], len(keys))


class Approvals(UndoCase):
    def limit(self, waits: str = "yes") -> None:
        self.holdfast("settings", "largest_adjustment=100", f"larger_adjustments_wait={waits}")
        self.environment = {"HOLDFAST_ACTOR": "erp"}

    def pending(self) -> list[int]:
        return [each["adjustment"] for each in self.json_lines("stock", "waiting")]

    def approve(self, number: int, status: int = DONE) -> subprocess.CompletedProcess[str]:
        return self.holdfast("stock", "approve", number, "--actor", "mia", status=status)

    def test_repeated_feeds_leave_one_request(self) -> None:
        self.stock("set", "A", 600)
        self.limit()
        oldest = self.moment()
        for _ in range(3):
            self.assertEqual(self.apply(text_of({"A": 0}), status=REFUSED), {"refused": 1, "pending_approval": 1})
        self.assertEqual(self.figures(text_of({"A": 1}), "--as-of", oldest, "--dry-run"), {"undetermined": 1})
        self.assertIn(
            "newer observation of the stock level is waiting", self.load(text_of({"A": 1}), "--as-of", oldest)
        )
        self.holdfast("order", "sell", "o", "A=1")
        (number,) = self.pending()
        self.approve(number)
        self.assertEqual((self.levels(), self.level("A")["shortfall"]), ({"A": 0}, 1))

    def test_a_dry_run_knows_the_limit(self) -> None:
        self.load(text_of({"A": 0, "B": 0, "SHORT": 0}))
        self.apply(text_of({"SHORT": -90}), "--net-of", "confirmed")
        feed = text_of({"A": 100, "B": 101, "NEW": 101, "SHORT": 20})
        self.limit()
        self.assertEqual(self.apply(feed, status=REFUSED), {"changed": 1, "refused": 3, "pending_approval": 3})
        self.limit("no")
        self.assertEqual(self.agreed(feed, "--overwrite", status=REFUSED), {"unchanged": 1, "changed": 1, "refused": 2})

    def test_undo_withdraws_a_pending_row(self) -> None:
        self.stock("set", "A", 600, "--as-of", "1h")
        self.limit()
        import_id = self.feed({"A": 5000}, "now", status=REFUSED)
        self.feed({"B": 5000}, "now", status=REFUSED)
        number, other = self.pending()
        self.assertEqual(self.undo(import_id)["withdrawn"], [number])
        self.approve(number, status=REFUSED)
        self.assertEqual((self.levels(), self.pending()), ({"A": 600}, [other]))

    def test_a_large_undo_waits_once_and_is_continued(self) -> None:
        levels = {f"s{number:04d}": 1 for number in range(1010)} | {"z": 600}
        import_id = self.summary(text_of(levels))["import_id"]
        self.limit()
        self.assertIn("would wait for approval", self.holdfast("undo", import_id, "--dry-run").stderr)
        reports = [self.json_lines("undo", import_id, status=REFUSED) for _ in range(2)]
        (number,) = self.pending()
        self.assertEqual(reports, [[{"restored": 0, "skipped": 0, "import_id": import_id, "adjustment": number}]] * 2)
        self.assertEqual(self.levels(), levels)
        # Unlike `stock approve`, the API call undoes only the first page.
        request = ledger_pb2.ApproveAdjustmentRequest(adjustment=number, actor="mia", request_id="approval")
        result = self.cluster.nodes[0].stubs.ledger.ApproveAdjustment(request, timeout=harness.seconds(10))
        self.assertEqual((result.undo.restored, result.undo.done), (1000, False))
        self.assertEqual(self.json_lines("undo", import_id)[0]["restored"], len(levels))
        self.assertEqual((self.levels(), self.pending()), (dict.fromkeys(levels, 0), []))


if __name__ == "__main__":
    harness.main()
