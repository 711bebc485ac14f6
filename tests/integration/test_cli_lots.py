#!/usr/bin/python3
"""The holdfast command with lots, expiry dates, recalls and GS1 barcodes."""

import datetime
import json
import shlex

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, CommandCase

LABEL = "(01)04006381333931(17)450600(10)L3"


def zone_at(hour, minute=0):
    """Returns a UTC offset from -12 to +12 hours at which it is now that time of day, in minutes, and the date there."""
    now = datetime.datetime.now(datetime.UTC)
    offset = ((hour - now.hour) * 60 + minute - now.minute + 720) % 1440 - 720
    return offset, (now + datetime.timedelta(minutes=offset)).date()


def posix_zone(offset):
    return f"ZONE{'-' if offset >= 0 else '+'}{abs(offset) // 60}:{abs(offset) % 60:02}"


class Lots(CommandCase):
    def setUp(self):
        self.endpoints = self.open_cluster(1, election_timeout_ms=100).endpoints
        offset, self.today = zone_at(12)  # no day ends during a test
        self.zone = posix_zone(offset)
        self.do("stock set A 15 --lot L1=5 --expires 2045-03-31 --lot L2 --expires 2045-04")

    def call(self, command, status=DONE, text=""):
        options = {"endpoints": self.endpoints, "input": text, "environment": {"TZ": self.zone}}
        return self.run_holdfast(*shlex.split(command), status=status, **options)

    def do(self, command, *expected, status=DONE, text=""):
        """Checks that the output, with runs of spaces collapsed, has the expected texts."""
        run = self.call(command, status, text)
        output = "\n".join(" ".join(line.split()) for line in (run.stdout + run.stderr).splitlines()) + "\n"
        for each in expected:
            self.assertIn(each, output)
        return output

    def read(self, command):
        return [json.loads(line) for line in self.call(f"{command} -o json").stdout.splitlines()]

    def lots(self, sku="A", warehouse=1):
        return {row["lot"]: row["quantity"] for row in self.read(f"lot list {sku} --warehouse {warehouse}")}

    def day(self, days):
        return self.today + datetime.timedelta(days=days)

    def test_an_approver_sees_the_lots(self):
        self.do("settings largest_adjustment=2 larger_adjustments_wait=yes")
        self.do("stock set A 15 --lot L1=1 --lot L2=14 --actor ann", "AWAITS_APPROVAL", status=REFUSED)
        self.do("stock waiting", "lot L1=1, lot L2=14")

    def test_the_last_day_in_three_time_zones(self):
        for zone, end in (
            ("Pacific/Kiritimati", "2035-07-31T10:00"),
            ("Asia/Kolkata", "2035-07-31T18:30"),
            ("Pacific/Pago_Pago", "2035-08-01T11:00"),
        ):
            self.zone = zone
            self.do("lot put A L1 --expires 2035-07-31", "after 2035-07-31 23:59:59")
            self.zone = "UTC"
            (lot,) = self.read("lot list A L1")
            self.assertEqual((lot["expires"], lot["expires_at"]), ("2035-07-31", f"{end}:00.000Z"))
        # The date has half an hour left in one zone, and has just ended in the next. It has just begun in a third.
        late, date = zone_at(23, 30)
        for sku, (offset, expires), status in (
            ("LATE", (late, date), DONE),
            ("ENDED", (late + 60, date), REFUSED),
            ("EARLY", zone_at(0, 10), DONE),
        ):
            self.zone = posix_zone(offset)
            self.do(f"stock set {sku} 2 --lot L --expires {expires}")
            self.zone = "UTC"  # the seller's zone does not matter
            self.do(f"order sell {sku} {sku}=1", status=status)
        days_left = {row["sku"]: row["days_left"] for row in self.read("report expiring")}
        self.assertEqual(days_left, {"LATE": 0, "ENDED": -1, "EARLY": 0})

    def test_an_order_spans_two_lots_and_is_traced(self):
        self.do("order sell o1 A=7", "A 1 L1 -5 assumed\nA 1 L2 -2 assumed")
        self.do("order return o1 A=1 --lot L2", "A 1 L2 +1\n")
        self.do("order get o1", "LOT DEDUCTED RETURNED\nA 1 L1 5 assumed\nA 1 L2 2 1 assumed")
        for command in ("stock history A", "watch --from-oldest --op deduct --exit-after 1"):
            self.do(command, "o1, lot L1: -5 (assumed), lot L2: -2 (assumed)")
        self.do("lot trace A L2", "1 SET +10\n", "DEDUCT -2 o1, lot assumed", "RETURN +1 o1\n", "not listed here")
        self.assertEqual([row["lots"][0]["quantity"] for row in self.read("lot trace A L1")], [5, -5])
        self.do("lot trace A L9", "LOT_NOT_FOUND", status=REFUSED)
        self.assertEqual(self.lots(), {"L2": 9})
        self.do("lot list --all", "A L1 2045-03-31\nA L2 2045-04-30")

    def test_a_trace_says_what_it_omits(self):
        self.assertNotIn("warning", self.do("lot trace A L1", "without a lot are not traced", "not listed here"))
        self.do("stock set X 0 --as-of 3h")
        self.do("order sell o X=5 --force --occurred-at 150m")
        self.do("stock adjust X +10 --lot A --reason X --occurred-at 2h")
        self.do("lot trace X A", "OCCURRED", "warehouse 1 has 5 sellable, and the lots add up to more than is on hand")

    def test_units_without_a_lot_include_an_omitted_blocked_lot(self):
        self.do("stock set X 10 --lot A --as-of 3h")
        self.do("lot block X A")
        self.do("stock set X 10 --by-lot", "read as including the omitted blocked lots", "list those lots")
        stock = self.read("stock adjust X +10 --reason X --occurred-at 1h")[0]["stock"]
        self.assertEqual((stock["on_hand"], stock["available"]), (10, 0))
        stock = self.read("stock set X 20 --lot A=10")[0]["stock"]
        self.assertEqual((stock["on_hand"], stock["available"]), (20, 10))

    def test_pins_end_with_the_hold(self):
        self.do("order reserve o1 A=2 --expires-after 31.03.2045", "PINNED\nA 1 L2 2")
        self.do("order reserve o2 A=3 --lot L2")
        self.do("order get o2", "PINNED\nA 1 L2 3")
        self.do("lot list", "A 1 L2 2045-04-30 10 5 available")
        self.do("order release o2")
        self.do("order deduct o2 --reacquire", "A 1 L1 -3 assumed")
        self.do("order deduct o1 --lot A:L1=1 --lot L2", "A 1 L1 -1\nA 1 L2 -1\n")

    def test_a_recall(self):
        self.do("order reserve o1 A=1")
        self.do("lot block A L9", "LOT_NOT_FOUND", status=REFUSED)
        self.do("lot block A L1 --reason RECALL --metadata '{\"case\":7}'")
        self.do("stock history A", 'blocked 0 to 5, RECALL, {"case":7}')
        for command in ("stock get A", "stock list", "stock get A --all-warehouses"):
            self.do(command, "5 blocked")
        self.assertEqual([lot["lot"] for lot in self.read("lot list --recalled")], ["L1"])
        self.do("order deduct o1 --lot L1", "LOT_BLOCKED", status=REFUSED)
        self.do("order deduct o1 --lot L1 --force")
        self.do("lot trace A L1", "DEDUCT -1 o1, forced", "BLOCKED_SALE o1")
        self.do("stock mark A 2 --as damaged --lot L1", "MARKED\nA 1 L1 +2", "2 damaged, 2 blocked")
        self.do("stock mark A 2 --from damaged --discard --lot L1")
        self.do("stock adjust A -1 --reason RECALL --lot L1")
        self.do("lot unblock A L1")
        self.do("lot list A L1", "A 1 L1 2045-03-31 1 available")

    def test_transfers_and_several_lines(self):
        self.do("transfer ship po A=2 B:X=3 --to 1 --from-outside")
        self.do("transfer receive po A=2 B:X=3 --lot A:L1 --expires none --lot B:X:M:1=2=3 --expires 2046-01-31")
        self.do("lot list B:X", "B:X 1 M:1=2 2046-01-31 3")
        self.do("transfer ship t A=4 --to 2 --lot L2=3")
        self.do("transfer receive t A=1 --lot L2")
        self.do("transfer list t", "A 1 L2 3 1\n", "A 1 L1 1 0 assumed")
        self.do("transfer receive t")
        self.do("transfer list t --closed", "A 1 L2 3 3\n")
        self.do("stock transfer A=1 --to 2 --lot L2")
        self.do("order sell o A=1@1 A=2@2 --lot L1=1@1 --lot L2=2@2")
        self.assertEqual((self.lots(), self.lots(warehouse=2)), ({"L1": 5, "L2": 6}, {"L1": 1, "L2": 2}))

    def test_policies_and_the_report(self):
        for lot, days in (("OLD", -2), ("NEAR", 3), ("SHORT", 6)):
            self.do(f"stock adjust A +1 --reason RECEIVE --lot {lot} --expires {self.day(days)}")
        self.do(f"stock set B 4 --warehouse 2 --lot M --expires {self.day(4)}")
        self.do("stock policy A --min-shelf-life 5d --shipping-window 2d", "2 blocked, 1 short-dated")
        self.do("report expiring", "A OLD 1 1 expired", "A NEAR 1 1 below minimum shelf life", "SHORT 1 1 short-dated")
        self.assertEqual([row["lot"] for row in self.read("report expiring")], ["OLD", "NEAR", "M", "SHORT"])
        self.assertEqual([row["lot"] for row in self.read("report expiring --within 0d")], ["OLD"])
        header = "expires,days_left,sku,lot,warehouse,quantity,state"
        self.do("report expiring - --warehouse 2", f"{header}\n{self.day(4)},4,B,M,2,4,AVAILABLE\n")
        self.do("stock policy A --lots-required", "minimum shelf life: 5d, shipping window: 2d, lots: required")
        self.do("stock history A --last 1", "policy for lots changed")
        self.do("order sell o1 A=1", "LOT_REQUIRED", "with --lot", status=REFUSED)
        self.do("stock policy A --lots-optional --min-shelf-life 0d", "life: none, shipping window: 2d, lots: optional")
        self.do("lot put A OLD --expires none", "it does not expire")
        self.assertEqual(self.read("stock list")[0]["blocked"], 0)

    def test_counts(self):
        self.do("stock set A 13", "-2 unassigned (needs a count by lot)")
        self.do("lot list", "A 1 -2 unassigned", "count submit --lot")
        self.do("stock set B 2 --lot M")
        self.do("count open c")
        self.do("count submit c A=13 B=0 --by-lot --lot A:L3 --expires 2045-05 --lot A:L2=10 --expires none --zone +02")
        self.do("count show c", "lot L3: 3 (+3)", "lot L1: 0 (-5)", "lot L2: 10", "SKUs with differences: 2")
        self.do("count post c")
        self.assertEqual((self.lots(), self.lots("B")), ({"L2": 10, "L3": 3}, {}))
        self.assertEqual(self.read("lot list A L3")[0]["expires_at"], "2045-05-31T22:00:00.000Z")

    def test_likely_mistakes_get_a_warning(self):
        self.assertNotIn("warning", self.do("stock adjust A +1 --reason RECEIVE --lot L1"))
        self.assertNotIn("warning", self.do("stock set B 1 --lot UNDATED"))
        self.do("stock adjust A +1 --reason RECEIVE --lot LI", "warning: lot LI has no expiry date")
        self.do("stock set A 6 --lot L1", "warning: lots that you did not list")

    def test_no_warning_for_another_skus_lot_of_the_same_name(self):
        self.do("stock adjust A +1 --reason RECEIVE --lot U --expires none")
        self.do("stock set B 1 --lot U")
        self.do("transfer ship t A=16 B=1 --to 2")
        self.assertNotIn("warning", self.do("transfer receive t A=16 B=1 --lot B:U", "A 2 U +1"))

    def test_blocked_units_must_be_named(self):
        self.do("lot block A L1")
        self.do("stock adjust A -1 --reason EXPIRED", "A 1 L2 -1 assumed", "warning: without --lot")
        for command in ("stock adjust A -10 --reason EXPIRED", "stock transfer A=10 --to 2"):
            self.do(command, "name them with --lot", status=REFUSED)
        self.do("stock set A 9 --lot L2", "A 1 14 0 9", "have kept their units")
        self.assertNotIn("warning", self.do("stock set A 9 --lot L2 --lot L1=0"))
        self.assertEqual(self.lots(), {"L2": 9})

    def test_scans(self):
        self.do(f"item scan {LABEL}", "04006381333931 L3 2045-06-30", "no item has the barcode", status=REFUSED)
        self.do("item put A --barcode 4006381333931")
        self.do(f"stock adjust A +3 --reason RECEIVE --scan {LABEL}", "scanned lot L3 of A, expires 2045-06-30")
        self.do("order sell o1 A=1 --scan ']d2010400638133393110L3\x1d17450600'", "A 1 L3 -1\n")
        self.do("stock adjust A +1 --reason RECEIVE --scan (15)450701(10)L4", "scanned lot L4, best before 2045-07-01")
        self.do("lot list", "L3 2045-06-30 2", "L4 2045-07-01 1")
        self.do(f"stock set B 1 --scan {LABEL}", "not in this command", status=USAGE)
        for barcode in ("00036000291452", "0036000291452", "036000291452", "36000291452"):
            self.do(f"item put B --barcode {barcode}")
            self.assertEqual(self.read("item scan 036000291452")[0]["sku"], "B")
        self.do("item put B --barcode 04006381333931")
        self.do(f"order sell o2 A=1 --scan {LABEL}", "both B and A", status=REFUSED)

    def test_each_line_of_a_batch_keeps_its_own_lots(self):
        self.do("item put A --barcode 4006381333931")
        lines = (
            "lot put A P --expires 2046-01",
            "lot put A Q --expires 2046-02",
            "stock adjust A +1 --reason RECEIVE --lot P",
            "stock adjust A +2 --reason RECEIVE --lot R --expires 2046-03",
            f"stock adjust A +3 --reason RECEIVE --scan {LABEL}",
            "stock adjust A +4 --reason RECEIVE",
            "order reserve o1 A=1 --expires-after 2046-01",
            "lot block A Q",
        )
        self.do("batch -", "PINNED\nA 1 R 1", text="\n".join(lines))
        self.assertEqual(self.lots(), {"L1": 5, "L2": 10, "L3": 3, "P": 1, "R": 2, "": 4})
        self.do("lot list --all", "A P 2046-01-31", "A Q 2046-02-28", "A R 2046-03-31")

    def test_bad_input_changes_nothing(self):
        before = self.read("lot list") + self.read("lot list --all")
        receive = "stock adjust A +2 --reason RECEIVE"
        for command, message in (
            (f"{receive} --lot L1=0", "not between 1 and"),
            (f"{receive} --lot =2", "1 to 64 bytes"),
            (f"{receive} --lot {'x' * 65}", "1 to 64 bytes"),
            (f"{receive} --lot a:L1", "not in this command"),
            (f"{receive} --lot L1@2", "needs a quantity"),
            (f"{receive} --expires 2045-01-01", "requires --lot"),
            (f"{receive} --lot X=1 --lot Y --expires 2045-01-01", "one --expires for each"),
            (f"{receive} --lot X --expires 03/04/2045", "ambiguous"),
            (f"{receive} --scan 4006381333931", "has no lot"),
            ("stock set A 5 --lot L1 --lot L2", "both lack a quantity"),
            ("stock set A 5 --lot L1=6 --lot L2", "add up to more"),
            ("stock set A 5 --lot L1 --net-of confirmed", "--net-of"),
            ("order sell o A=1 B=1 --lot L1", "--lot A:L1"),
            ("order reserve o A=1 --expires-after 2045-01-01 --sources 1,2", "--sources"),
            ("transfer ship t A=1 --to 1 --from-outside --lot L1", "transfer receive"),
            ("count submit c --file - --lot L1", "lot column"),
            ("stock policy A --min-shelf-life 30", "has no unit"),
            ("lot put A L1 --expires 2045-02-30", "not a valid date"),
        ):
            with self.subTest(command):
                self.do(command, message, status=USAGE)
        self.do(f"{receive} --lot L1 --expires 2045-04-01", "LOT_CONFLICT", status=REFUSED)
        self.assertEqual(self.read("lot list") + self.read("lot list --all"), before)

    def test_surprising_lots_are_explained(self):
        self.do("order sell o A=1")
        self.do("order return o --all --lot L2", "not to the named one")
        self.do("transfer ship t A=1 --to 2")
        self.do("transfer receive t --lot L9", "count the source by lot")
        self.do("order sell p A=5 --lot L1", "more units left a lot than it had")
        self.do("order return p --all --lot L2", "LOT_CONFLICT", "count by lot afterwards", status=REFUSED)
        self.do("stock adjust A +9 --reason RECEIVE --lot OLD --expires 2020-01-01", "cannot be sold")
        self.do("order sell q A=1 --lot OLD --force", "BLOCKED_SALE")
        self.do("stock mark A 4 --as damaged --lot OLD")
        self.do("stock adjust A -8 --reason RECALL --lot OLD", "--from damaged", status=REFUSED)

    def test_a_refusal_blames_quotas_only_if_the_lots_suffice(self):
        self.do("quota put A app --quantity 2")
        self.do("lot block A L2 --reason RECALL")
        self.do("order reserve o A=5", "holdfast quota list", status=REFUSED)
        self.do("order reserve p A=6", "holdfast lot list", status=REFUSED)


if __name__ == "__main__":
    harness.main()
