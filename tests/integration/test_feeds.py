#!/usr/bin/python3
"""Feeds (`holdfast import --as-of`), import ids and `holdfast undo`, on a real node."""

import datetime

import harness
from import_case import REFUSED, USAGE, FeedCase, text_of


class Feeds(FeedCase):
    def test_sales_since_the_feed_are_kept(self) -> None:
        self.load("sku,on_hand\nMUG,10\nPOT,5\nPAN,2\n")
        at = self.moment()
        self.holdfast("order", "sell", "o", "MUG=3")
        feed = "sku,on_hand,version\nMUG,8,77\nPOT,5,77\nPAN,4,77\nCUP,1,77\n"
        self.assertEqual(
            self.figures(feed, "--as-of", at, "--dry-run"),
            {"created": 1, "changed": 1, "unchanged": 1, "undetermined": 1},
        )
        self.assertEqual(self.levels(), {"MUG": 7, "POT": 5, "PAN": 2})
        first = self.summary(feed, "--as-of", at)
        self.assertEqual(first, {"created": 1, "changed": 2, "unchanged": 1, "import_id": first["import_id"]})
        self.assertEqual(self.levels(), {"MUG": 5, "POT": 5, "PAN": 4, "CUP": 1})
        self.assertEqual(len(self.json_lines("stock", "history", "POT")), 1)
        self.holdfast("order", "sell", "p", "MUG=1")
        reordered = "Qty;SKU\n1;CUP\n4;PAN\n5;POT\n8;MUG\n"
        self.assertEqual(self.summary(reordered, "--as-of", at), {"unchanged": 4, "import_id": first["import_id"]})
        self.assertEqual(self.levels()["MUG"], 4)

    def test_a_large_list_is_applied_in_the_ledgers_order(self) -> None:
        keys = [(f"s{number * 7 % 601}", warehouse) for warehouse in (10, 2) for number in range(601)]

        def text(rows: list[tuple[str, int]], extra: int) -> str:
            lines = (f"{sku},{warehouse},{int(sku[1:]) + warehouse + extra}\n" for sku, warehouse in rows)
            return "sku,warehouse,on_hand\n" + "".join(lines)

        self.load(text(keys, 0))
        # Calls run side by side, so only the order within one is certain.
        first_call = set(sorted(keys)[:200])
        history = sorted(self.json_lines("export", "history"), key=lambda row: (row["log_index"], row["sub"]))
        changes = [(row["sku"], row["warehouse"]) for row in history]
        self.assertEqual([key for key in changes if key in first_call], sorted(first_call))
        at = self.moment()
        first = self.summary(text(keys, 1), "--as-of", at)
        self.assertEqual(first["changed"], len(keys))
        again = self.summary(text(keys[::-1], 1), "--as-of", at)
        self.assertEqual(again, {"unchanged": len(keys), "import_id": first["import_id"]})
        self.assertEqual(self.levels(), {f"{sku}@{warehouse}": int(sku[1:]) + warehouse + 1 for sku, warehouse in keys})
        self.assertRegex(self.load(text(keys, 2), status=REFUSED), r"line 2: s0 in warehouse 10 already has 11 ")

    def test_a_feed_may_repeat_an_earlier_number(self) -> None:
        for on_hand in (5, 0, 5):
            self.assert_imports(text_of({"E": on_hand}), {"E": on_hand}, "--as-of", self.moment())

    def test_a_repeated_file_without_a_time_is_named(self) -> None:
        self.holdfast("stock", "set", "F", 5)
        for on_hand in (5, 0):
            self.load(text_of({"E": on_hand, "F": on_hand}), "--overwrite")
        again = text_of({"E": 5, "F": 5})
        for options in (("--dry-run",), ()):
            self.assertEqual(self.figures(again, "--overwrite", *options), {"unchanged": 2})
            messages = self.assert_imports(again, {}, "--overwrite", *options)
            for line, sku in ((2, "E"), (3, "F")):
                self.assertIn(
                    f"line {line}: {sku} was applied earlier from the same file, and now has 0 on hand", messages
                )
        # A dry run does not use up the file.
        for options in (("--dry-run",), ()):
            self.assertEqual(self.figures(again, "--overwrite", "--request-id", "new", *options), {"changed": 2})
        self.assertEqual(self.levels(), {"E": 5, "F": 5})

    def test_feeds_out_of_order(self) -> None:
        earlier, later = self.moment(), self.moment()
        self.load("sku,on_hand\nMUG,3\n", "--as-of", later)
        for options in (("--dry-run",), ()):
            self.assertEqual(self.figures("sku,on_hand\nMUG,9\n", "--as-of", earlier, *options), {"stale": 1})
        self.assertIn(
            "line 2: MUG is skipped: COUNT_STALE", self.assert_imports("sku,on_hand\nMUG,9\n", {}, "--as-of", earlier)
        )

    def test_a_feed_that_applies_no_row_warns(self) -> None:
        earlier = self.moment()
        self.assertNotIn("warning", self.load(text_of({"MUG": 3}), "--as-of", self.moment()))
        self.assertRegex(
            self.assert_imports(text_of({"MUG": 9}), {}, "--as-of", earlier),
            "warning: every row of .* is skipped, .* --as-of, which was read as 20",
        )
        self.assertNotIn("warning", self.assert_imports(text_of({"MUG": 9, "POT": 1}), {"POT": 1}, "--as-of", earlier))
        self.assertRegex(
            self.assert_imports(text_of({}), {}, "--as-of", "now", "--zero-missing"),
            "warning: .* has no stock levels, so nothing was changed; --zero-missing",
        )

    def test_a_column_of_times(self) -> None:
        self.load("sku,on_hand\nMUG,10\nPOT,10\n")
        before = self.moment()
        self.holdfast("order", "sell", "o", "MUG=1", "POT=1")
        after = self.moment()
        self.assert_stops(f"sku,on_hand,as_of\nMUG,5,{before}\nPOT,5,\n", 'line 3: sku "POT" has no as_of')
        self.assert_imports(
            f"sku,on_hand,Taken\nMUG,5,{before}\nPOT,5,\n",
            {"MUG": 4, "POT": 5},
            "--map",
            "as_of=Taken",
            "--as-of",
            after,
        )
        self.assert_stops("sku,on_hand,as_of\nMUG,5,2099-01-01 10:00\n", "is in the future")
        ahead = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=50)
        self.assert_stops("sku,on_hand\nMUG,5\n", "is in the future", "--as-of", ahead.isoformat())

    def test_held_retired_and_oversold_levels(self) -> None:
        self.load("sku,on_hand\nMUG,10\nOLD,4\nPOT,10\n")
        self.holdfast("order", "reserve", "o", "MUG=3")
        self.holdfast("stock", "retire", "OLD")
        at = self.moment()
        self.holdfast("order", "sell", "p", "POT=5")
        messages = self.assert_imports("sku,on_hand\nMUG,2\nOLD,6\nPOT,1\n", {"MUG": 2, "POT": 0}, "--as-of", at)
        for part in (
            "MUG has 2 on hand, and is overcommitted by 1",
            "OLD has 6 on hand, and stays retired",
            "POT is set to 0",
        ):
            self.assertIn(part, messages)

    def test_net_of(self) -> None:
        self.load("sku,on_hand\nMUG,10\n")
        self.holdfast("order", "reserve", "o", "MUG=3")
        self.holdfast("order", "confirm", "o")
        self.holdfast("stock", "mark", "MUG", 2, "--as", "damaged")
        for units, on_hand in (("confirmed", 8), ("unsellable", 7), ("confirmed,unsellable", 10)):
            self.assert_imports("sku,on_hand\nMUG,5\n", {"MUG": on_hand}, "--as-of", self.moment(), "--net-of", units)
        at = self.moment()
        self.holdfast("order", "deduct", "o")
        self.assert_imports("sku,on_hand\nMUG,7\n", {"MUG": 7}, "--as-of", at, "--net-of", "confirmed")
        self.assert_stops("sku,on_hand\nMUG,7\n", "--net-of needs --as-of", "--net-of", "confirmed")
        self.assert_stops("sku,on_hand\nMUG,7\n", "--net-of must be", "--as-of", at, "--net-of", "held")
        self.assert_stops(
            "sku,available,reserved\nMUG,7,1\n", "add held units twice", "--as-of", at, "--net-of", "confirmed"
        )
        self.assert_stops("order,sku,quantity\no,MUG,1\n", "--as-of applies only to a stock list", "--as-of", at)

    def test_a_large_correction_waits_for_approval_once(self) -> None:
        self.load("sku,on_hand\nMUG,600\n")
        self.holdfast("settings", "largest_adjustment=100", "larger_adjustments_wait=yes")
        at = self.moment()
        for _ in range(2):
            path = self.write("sku,on_hand\nMUG,40\n")
            run = harness.holdfast(
                "import", path, "--as-of", at, endpoints=self.endpoints, environment={"HOLDFAST_ACTOR": "erp"}
            )
            self.assertEqual(run.returncode, REFUSED)
            self.assertIn("is pending approval", run.stderr)
            self.assertRegex(run.stdout, r"(?s)refused +0\n.*pending_approval +1\n")
            self.assertNotIn("refused", run.stderr)
        self.assertEqual(len(self.json_lines("stock", "waiting")), 1)


class ZeroMissing(FeedCase):
    def test_only_in_the_warehouses_of_the_feed(self) -> None:
        self.load("sku,warehouse,on_hand\nA,1,5\nB,1,5\nC,1,5\nD,1,5\nA,2,5\nB,2,5\nE,3,5\n")
        older, at = self.moment(), self.moment()
        self.holdfast("stock", "adjust", "D", "+2", "--reason", "RECEIPT")
        self.holdfast("stock", "set", "NEW", 4)
        feed = "sku,warehouse,on_hand\nA,1,6\nB,1,5\nC,1,\nA,2,5\n"
        options = ("--as-of", at, "--zero-missing", "--skip-empty")
        self.assertIn(
            "keeps 2 stock levels, such as B in warehouse 2", self.assert_imports(feed, {}, *options, "--dry-run")
        )
        summary = self.summary(feed, *options)
        self.assertEqual(
            summary,
            {"changed": 1, "unchanged": 2, "zeroed": 1, "stale": 1, "left_out": 1, "import_id": summary["import_id"]},
        )
        self.assertEqual(self.levels(), {"A": 6, "B": 5, "C": 5, "D": 2, "NEW": 4, "A@2": 5, "B@2": 5, "E@3": 5})
        self.assert_imports("sku,on_hand\nD,9\n", {}, "--as-of", older)
        undo = self.holdfast("undo", summary["import_id"], status=REFUSED)
        self.assertIn("D in warehouse 1 is back at 7 on hand, but lacks a report", undo.stderr)
        self.assertEqual(self.levels()["D"], 7)

    def test_a_large_share_needs_force(self) -> None:
        skus = [f"s{number:03d}" for number in range(100)]
        self.load(text_of(dict.fromkeys(skus, 5)))
        before = self.levels()
        short = text_of(dict.fromkeys(skus[:79], 6))
        self.assertIn(
            "would empty 21 of the 100", self.load(short, "--as-of", self.moment(), "--zero-missing", status=REFUSED)
        )
        self.assertEqual(self.levels(), before)
        self.assertEqual(
            self.figures(text_of(dict.fromkeys(skus[:80], 5)), "--as-of", self.moment(), "--zero-missing")["zeroed"], 20
        )
        self.assertEqual(
            self.figures(text_of(dict.fromkeys(skus[:3], 5)), "--as-of", self.moment(), "--zero-missing", "--force")[
                "zeroed"
            ],
            77,
        )
        self.assertIn(
            "would empty 2 of the 3",
            self.load(text_of({skus[0]: 5}), "--as-of", self.moment(), "--zero-missing", status=REFUSED),
        )
        self.assert_imports(text_of({}), {}, "--as-of", self.moment(), "--zero-missing", "--force")
        self.load(short, "--zero-missing", status=USAGE)

    def test_an_unreadable_row_cancels_it(self) -> None:
        self.load("sku,on_hand\nA,5\nB,5\nC,5\n")
        self.assert_stops("sku,on_hand\nA,6\nB,6\n#REF!,5\n", "line 4", "--as-of", self.moment(), "--zero-missing")
        export = "SKU,In stock?,Stock\nA,1,6\nB,1,6\n,1,5\n"
        self.assertIn(
            "because line 4 has no readable SKU",
            self.load(export, "--as-of", self.moment(), "--zero-missing", status=REFUSED),
        )
        self.assertEqual(self.levels(), {"A": 6, "B": 6, "C": 5})


class Undo(FeedCase):
    def test_a_wrong_file_with_policies(self) -> None:
        skus = [f"s{number:04d}" for number in range(1200)]  # more than one batch
        self.load("sku,on_hand,safety_stock\n" + "".join(f"{sku},50,5\n" for sku in skus))
        wrong = "sku,on_hand,safety_stock\n" + "".join(f"{sku},900,1\n" for sku in skus)
        import_id = self.summary(wrong, "--overwrite")["import_id"]
        self.holdfast("order", "sell", "o", "s0000=3", "s1199=60")
        self.holdfast("stock", "set", "s0001", 7)
        self.holdfast("stock", "policy", "s0002", "--safety-stock", 9)
        run = self.holdfast("undo", import_id, "--actor", "mia")
        self.assertIn("s0001 in warehouse 1 stays at 7 on hand", run.stderr)
        self.assertRegex(run.stdout, r"restored +1,199\nskipped +1\n")
        self.assertEqual(self.levels(), dict.fromkeys(skus, 50) | {"s0000": 47, "s0001": 7, "s1199": 0})
        self.assertEqual(self.levels("safety_stock"), dict.fromkeys(skus, 5) | {"s0002": 9})
        self.holdfast("order", "sell", "p", "s0000=1")
        self.assertEqual(self.json_lines("undo", import_id), [{"restored": 1199, "skipped": 1, "import_id": import_id}])
        for options in (("--dry-run",), ()):
            self.assertEqual(self.load(wrong, "--overwrite", *options, status=REFUSED).count("IMPORT_UNDONE"), 1)
        self.assertEqual(self.levels()["s0000"], 46)

    def test_a_corrected_feed_has_the_same_time(self) -> None:
        self.load("sku,on_hand,safety_stock\nMUG,10,2\n")
        at = self.moment()
        wrong = "sku,on_hand,safety_stock\nMUG,100,0\n"
        run = self.holdfast("import", self.write(wrong), "--as-of", at)
        name, import_id = run.stdout.splitlines()[-1].split()
        self.assertEqual((name, self.levels("safety_stock")), ("import_id", {"MUG": 0}))
        self.assertIn(import_id, [row.get("import_id") for row in self.json_lines("stock", "history", "MUG")])
        self.holdfast("order", "sell", "o", "MUG=1")
        self.holdfast("undo", import_id)
        self.assertEqual((self.levels(), self.levels("safety_stock")), ({"MUG": 9}, {"MUG": 2}))
        self.assertIn("IMPORT_UNDONE", self.load(wrong, "--as-of", at, status=REFUSED))
        self.assert_imports("sku,on_hand\nMUG,12\n", {"MUG": 11}, "--as-of", at)

    def test_a_wrong_feed_that_was_sent_twice(self) -> None:
        self.load(text_of({"MUG": 10}))
        first, second = (self.summary(text_of({"MUG": 99}), "--as-of", self.moment())["import_id"] for _ in range(2))
        self.assertRegex(self.holdfast("undo", second).stderr, "changed no stock level; .* an earlier import")
        self.assertEqual(self.json_lines("stock", "history", "MUG")[-1]["import_id"], first)
        self.assertEqual(self.holdfast("undo", first).stderr, "")
        self.assertEqual(self.levels(), {"MUG": 10})

    def test_an_unknown_id(self) -> None:
        self.assertIn("IMPORT_NOT_FOUND", self.holdfast("undo", "0123456789abcdef", status=REFUSED).stderr)


if __name__ == "__main__":
    harness.main()
