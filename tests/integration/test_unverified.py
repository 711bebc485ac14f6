#!/usr/bin/python3
"""What the holdfast command says when the lots in the ledger may differ from the shelf."""

import datetime
import json
import shlex

import harness
from import_case import DONE, REFUSED, USAGE, FeedCase


def day(days):
    return datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=days)


class Unverified(FeedCase):
    def do(self, *commands, status=DONE):
        """Returns the last command's output, with runs of spaces collapsed."""
        for command in commands:
            run = self.holdfast(*shlex.split(command), status=status)
        return "\n".join(" ".join(line.split()) for line in (run.stdout + run.stderr).splitlines())

    def follow_advice(self, output):
        (advice,) = [line for line in output.splitlines() if "holdfast stock mark" in line]
        self.do(advice[advice.index("stock mark") :])

    def stock_two_lots(self, first_days=100):
        self.do(f"stock set A 20 --as-of 9d --lot L1=10 --expires {day(first_days)} --lot L2=10 --expires {day(200)}")

    def sell_before_expiry(self):
        """A till sells 10 units that the ledger takes for L1, which has since expired."""
        self.stock_two_lots(-3)
        self.do("order sell till A=10 --occurred-at 8d --force")

    def test_a_recall_names_the_store_that_got_an_unscanned_transfer(self):
        self.stock_two_lots()
        recall = self.do("stock transfer A=10 --to 2", "lot block A L2")
        self.assertIn("warehouse 2 has 10 sellable, and units moved without a scan", recall)
        self.assertNotIn("warehouse 1 has", recall)
        self.follow_advice(recall)
        self.assertEqual(self.levels("available"), {"A": 0, "A@2": 0})

    def test_a_recall_names_every_store_that_has_the_lot_on_its_books(self):
        self.stock_two_lots()
        self.do("stock transfer A=6 --to 2 --lot L1", "order sell till A=1@2", "stock transfer A=3 --to 3 --lot L2")
        for command in ("lot block A L1", "lot block A L1 -o json", "lot trace A L1"):
            notes = self.holdfast(*command.split()).stderr
            self.assertRegex(notes, "off their shelves:\n.*warehouse 1: 4 on hand\n.*warehouse 2: 5 on hand\n")
            self.assertNotIn("warehouse 3", notes)
        self.assertNotIn("off their shelves", self.do("lot trace A L2"))
        self.assertNotIn("on their books", self.do(f"lot put A L3 --expires {day(300)}", "lot block A L3"))

    def test_the_morning_list_begins_with_the_expired_lots_on_the_books(self):
        self.sell_before_expiry()
        self.assertEqual(self.holdfast("report", "expiring", "--date-check").stderr, "")
        self.do(f"stock set B 10 --as-of 9d --lot OLD --expires {day(-3)}")
        self.do("order sell till-2 B=4 --occurred-at 8d --force")
        self.assertRegex(self.do("report expiring --within 0d"), "(?s)B OLD 1 6 expired.*Date check.*1 A 10")
        check = self.holdfast("report", "expiring", "-", "--date-check")
        self.assertEqual(check.stdout, f"warehouse,sku,sellable,expires\n1,A,10,{day(-3)}\n")
        self.assertRegex(check.stderr, "on the books, such as OLD of B in warehouse 1.*--within 0d")
        self.do("stock set C 1 --warehouse 2")  # an unknown warehouse has a warning of its own
        for elsewhere in ("--warehouse 2", "--sku-prefix A"):
            self.assertNotIn("warning", self.do(f"report expiring --date-check {elsewhere}"))
        self.do("stock adjust B -6 --lot OLD --reason EXPIRED")
        self.assertNotIn("warning", self.do("report expiring --date-check"))

    def test_json_output_and_replays_name_unverified_levels(self):
        self.stock_two_lots()
        self.do("order sell o A=10")
        batch = self.write("lot block A L2\n")
        for command, warning in (
            (f"lot put A L1 --expires {day(-3)} -o json", "too old may stay on sale"),
            ("stock policy A --min-shelf-life 1h -o json", "too old may stay on sale"),
            ("lot block A L1 --request-id recall -o json", "warehouse 1 has 10 sellable"),
        ):
            run = self.holdfast(*command.split())
            self.assertEqual(json.loads(run.stdout)["verdict"], "OK")
            self.assertIn(warning, run.stderr)
        self.assertRegex(self.do("lot block A L1 --request-id recall"), "(?s)already applied.*has 10 sellable")
        self.do("stock adjust A +3 --reason FOUND --force")
        self.assertIn("warehouse 1 has 3 sellable", self.do(f"batch {batch} -o json"))

    def test_the_trace_names_a_store_that_gets_a_return_later(self):
        self.stock_two_lots()
        self.do("stock set A 0 --warehouse 2", "order sell o A=10")
        self.assertNotIn("unverified", self.do("lot block A L2"))
        self.assertIn("warehouse 2 has 10 sellable", self.do("order return o --all --to 2", "lot trace A L2"))

    def test_scans_leave_nothing_to_check(self):
        self.stock_two_lots(-3)
        self.do("stock transfer A=4 --to 2 --lot L2", "order sell o A=1 --lot L2")
        for command in ("lot list", "report expiring", "lot block A L1", "lot trace A L1"):
            self.assertNotRegex(self.do(command), "unverified|Date check|your roles")

    def test_the_date_check_lasts_until_a_count_by_lot(self):
        self.sell_before_expiry()
        self.assertRegex(self.do("report expiring"), f"Date check: .*\n.*\n1 A 10 {day(-3)}")
        self.assertIn(f"A 1 L2 {day(200)} 10 available unverified", self.do("lot list"))
        self.assertIn("A 1 10 never units moved without a scan", self.do("lot list --unverified"))
        self.assertEqual([row["reason"] for row in self.json_lines("lot", "list", "--unverified")], ["UNSCANNED"])
        self.do("lot list A L1 --unverified", status=USAGE)
        self.do("count open c A", "count submit c A=10 --lot L1=6 --lot L2=4", "count post c")
        self.assertNotIn("unverified", self.do("lot list"))
        self.assertNotIn("Date check", self.do("order sell next A=1", "report expiring"))
        self.assertIn("unverified", self.do("lot list"))

    def test_a_new_date_or_shelf_life_names_the_shelves_that_the_date_check_misses(self):
        self.stock_two_lots()
        self.do("count open c A", "count submit c A=20 --lot L1=10 --lot L2=10", "count post c")
        self.assertNotIn("unverified", self.do("stock policy A --min-shelf-life 1d"))
        self.do("order sell till A=10")
        warning = "A is unverified in warehouse 1, so units that are now too old may stay on sale"
        self.assertNotIn("unverified", self.do(f"lot put A L1 --expires {day(10)}"))
        self.assertIn(warning, self.do("stock policy A --min-shelf-life 20d"))
        for days in (9, -3):
            self.assertIn(warning, self.do(f"lot put A L1 --expires {day(days)}"))

    def test_a_count_that_leaves_units_without_a_lot_keeps_the_quarantine(self):
        self.stock_two_lots()
        self.follow_advice(self.do("order sell till A=10", "lot block A L1"))
        posted = self.do("count open c A", "count submit c A=10 --lot L2=4", "count post c")
        self.assertIn("keep the quarantine of A", posted)
        self.assertNotIn("stock mark", posted)
        self.follow_advice(self.do("count open d A", "count submit d A=10 --lot L1=6 --lot L2=4", "count post d"))
        self.assertEqual(self.levels("available"), {"A": 4})

    def test_a_file_has_either_the_lots_or_the_date_check(self):
        self.sell_before_expiry()
        lots = self.holdfast("report", "expiring", "-")
        self.assertEqual(lots.stdout, "expires,days_left,sku,lot,warehouse,quantity,state\n")
        self.assertIn("1 stock level may have expired units on sale", lots.stderr)
        self.assertEqual(self.json_lines("report", "expiring"), [])
        check = self.holdfast("report", "expiring", "-", "--date-check").stdout
        self.assertEqual(check, f"warehouse,sku,sellable,expires\n1,A,10,{day(-3)}\n")
        self.assertEqual(self.json_lines("report", "expiring", "--date-check", "--warehouse", 2), [])

    def test_a_write_off_beyond_the_lot_leads_to_a_count(self):
        self.sell_before_expiry()
        refusal = self.do("stock adjust A -6 --lot L1 --reason EXPIRED", status=REFUSED)
        self.assertRegex(refusal, "count the stock level by lot first.*holdfast count open")
        self.assertNotIn("force", refusal)

    def test_a_delivery_without_a_lot_warns_after_the_last_lot_is_sold(self):
        self.stock_two_lots()
        self.do("order sell o A=20", "stock set B 0", "transfer ship po A=5 B=5 --to 1 --from-outside")
        self.assertNotIn("without a lot", self.do("transfer receive po B=5"))
        self.assertIn("arrived without a lot", self.do("transfer receive po"))

    def test_a_count_warns_of_a_new_lot_without_a_date(self):
        self.stock_two_lots()
        self.assertNotIn("warning", self.do("count open c", f"count submit c A=10 --lot N=10 --expires {day(9)}"))
        for command in ("count submit c A=10 --lot M7=10", "count post c"):
            self.assertIn("lot M7 of A has no expiry date", self.do(command))
        self.assertNotIn("warning", self.do("count open d", "count submit d A=9 --lot M7=9"))

    def test_a_count_says_how_to_clear_marks_without_a_lot(self):
        self.stock_two_lots()
        self.do("stock mark A 2 --as damaged", f"lot put A L1 --expires {day(-3)}")
        self.do("stock adjust A -10 --lot L1 --reason EXPIRED", "count open c A", "count submit c A=10 --lot L2=10")
        posted = self.do("count post c")
        self.assertIn("2 of A are still marked", posted)
        self.follow_advice(posted)
        self.assertEqual(self.levels("available"), {"A": 10})
        self.do("stock mark A 2 --as damaged --lot L2", "count open d A", "count submit d A=10 --lot L2=10")
        self.assertNotIn("still marked", self.do("count post d"))

    def test_a_line_that_omits_a_blocked_lot_warns_when_it_is_submitted(self):
        self.stock_two_lots()
        self.do("lot block A L1", "count open c A")
        warning = "cannot be posted while it omits the blocked lot L1 of A"
        self.assertIn(warning, self.do("count submit c A=12 --lot L2=12"))
        self.assertIn("LOT_BLOCKED", self.do("count post c", status=REFUSED))
        sheet = self.write("sku,lot,expires,counted\nA,L2,,13\n")
        self.assertIn(warning, self.do(f"count submit c --file {sheet} --counted-at now"))
        for line in ("A=10 --lot L2=10", "A=12 --lot L2=12 --lot L1=0"):
            self.assertNotIn("cannot be posted", self.do(f"count submit c {line}"))
        self.do("count post c")

    def test_no_limit_makes_approvals_a_two_person_rule(self):
        """The guide says so: 0 means no limit, and each command may use all of any other."""
        self.stock_two_lots()
        self.assertIn("largest_adjustment: any", self.do("settings largest_adjustment=0"))
        self.do("lot block A L1", "settings largest_adjustment=1 larger_adjustments_wait=yes")
        self.assertIn("AWAITS_APPROVAL", self.do("stock set A 20 --lot L1=8 --lot L2=12 --actor tom", status=REFUSED))
        self.do(*(f"stock set A 20 --lot L1={10 - units} --lot L2={10 + units} --actor tom" for units in (1, 2)))
        self.assertEqual(self.levels("available"), {"A": 12})


if __name__ == "__main__":
    harness.main()
