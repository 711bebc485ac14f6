#!/usr/bin/python3
"""Imports Shopify's order export with --confirm, and refuses to read it as anything but orders."""

import csv
import io
import json
import re
import shlex

import harness
import workbooks
from import_case import DONE, REFUSED, USAGE, ImportCase
from uploads import Upload, request_line

HEADER = (
    "Name,Financial Status,Fulfillment Status,Created at,Lineitem quantity,Lineitem sku,"
    "Lineitem fulfillment status,Cancelled at,Notes,Location,Source"
).split(",")
CREATED = "2020-01-02 10:00:00 +0000"
AS_HOLDS = ("--map", "order=Name,sku=Lineitem sku,quantity=Lineitem quantity", "--ignore", "Created at,Location,Source")


def order(name, financial, *lines, fulfillment="unfulfilled", cancelled=""):
    """The rows of an order. A line is a SKU, a quantity and optionally its status."""
    rows = [[name, "", "", CREATED, line[1], line[0], (*line, "pending")[2], "", "", "", ""] for line in lines]
    rows[0][1:3] = financial, fulfillment
    rows[0][7:] = cancelled, 'Ring twice,\n"Café"', f"Shop {name}", f"app {name}"
    return rows


def text_of(rows, header=HEADER, **form):
    text = io.StringIO()
    csv.writer(text, **form).writerows([header, *rows])
    return text.getvalue()


TWO_LINES = order("#1", "paid", ("A", 1), ("B", 2))
EVERY_STATUS = [
    *TWO_LINES,
    *order("#2", "authorized", ("A", 2), ("B", 1), ("A", 3)),
    *order("#3", "partially_paid", ("B", 4)),
    *order("#4", "pending", ("", 1), ("A", 8)),
    *order("#5", "paid", ("A", 9, "fulfilled"), ("B", 16), ("GIFT", 1, "not_eligible"), fulfillment="partial"),
    *order("#6", "paid", ("A", 0), ("B", 32), ("", 2, "partial")),
    *order("#7", "paid", ("A", 1), ("B", 1), cancelled=CREATED),
    *order("#8", "refunded", ("A", 1), ("B", 1)),
    *order("#9", "voided", ("A", 1), ("B", 1, "partial")),
    *order("#10", "expired", ("A", 1), ("B", 1)),
    *order("#11", "paid", ("A", 1), ("B", 1), fulfillment="fulfilled"),
    *order("#12", "paid", ("A", 1, "restocked"), ("B", 1), fulfillment="restocked"),
    *order("#13", "partially_refunded", ("A", 1, "fulfilled"), ("", 1)),
    *order("#14", "partially_refunded", ("A", 1), ("B", 2)),
    *order("#15", "paid", ("A", 3), ("B", 4, "partial"), fulfillment="partial"),
]
CONFIRMED = {"A": 15, "B": 56}
SUMMARY = {
    "orders": 15,
    "confirmed": 7,
    "confirmed_units": 71,
    "not_yet_paid": 4,
    "skipped": 6,
    "skipped_units": 25,
    "left_out": 17,
    "refused": 2,
    "refused_units": 10,
}
REPEATED = {name: value for name, value in SUMMARY.items() if "confirmed" not in name and name != "not_yet_paid"} | {
    "unchanged": 7,
    "unchanged_units": 71,
}


class ExportCase(ImportCase):
    def setUp(self):
        super().setUp()
        self.load("sku,on_hand\nA,100\nB,100\n")

    def confirm(self, content, *options, status=DONE):
        """Returns the summary, without the duration and the figures that are 0."""
        (summary,) = self.json_lines("import", self.write(content), "--confirm", *options, status=status)
        return {name: value for name, value in summary.items() if value and name != "seconds"}


class Confirming(ExportCase):
    def test_every_status(self):
        content = text_of(EVERY_STATUS)
        self.assertEqual(self.confirm(content, "--dry-run", status=REFUSED), SUMMARY)
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 0})
        self.assertEqual(self.confirm(content, status=REFUSED), SUMMARY)
        self.assertEqual((self.levels("confirmed"), self.levels("reserved")), (CONFIRMED, CONFIRMED))
        messages = self.load(content, "--confirm", status=REFUSED)
        self.assertIn("order #14: it is partly refunded", messages)
        self.assertIn("order #15: a line is partly fulfilled", messages)
        self.assertIn("skipped, because the row has no SKU", messages)

    def test_resaved_and_sorted_files_have_the_same_orders(self):
        content = text_of(EVERY_STATUS)
        self.confirm(content, status=REFUSED)
        upper = [[str(cell).upper() for cell in row] for row in EVERY_STATUS]
        sheet = "".join(workbooks.row(*row) for row in (HEADER, *EVERY_STATUS))
        variants = {
            "semicolons": text_of(EVERY_STATUS, delimiter=";"),
            "tabs in UTF-16": text_of(EVERY_STATUS, delimiter="\t").encode("utf-16"),
            "CR": content.replace("\r\n", "\r"),
            "byte order mark": content.encode("utf-8-sig"),
            "cp1252": content.encode("cp1252"),
            "letter case": text_of(upper, [name.lower() for name in HEADER]),
            "workbook": workbooks.workbook({"orders": sheet}),
            "JSON": "".join(json.dumps(dict(zip(HEADER, row, strict=True))) + "\n" for row in EVERY_STATUS),
            "reversed": text_of(EVERY_STATUS[::-1]),
            "by SKU": text_of(sorted(EVERY_STATUS, key=lambda row: row[5])),
            "by status": text_of(sorted(EVERY_STATUS, key=lambda row: row[1])),
        }
        for name, variant in variants.items():
            with self.subTest(name):
                self.assertEqual(self.confirm(variant, status=REFUSED), REPEATED)
        self.assertEqual(self.levels("reserved"), CONFIRMED)

    def test_options_that_skip_a_first_row_keep_its_statuses(self):
        rows = [*order("#1", "paid", ("", 1), ("A", 2)), HEADER, *order("#2", "refunded", ("TIP", 1), ("B", 2))]
        self.confirm(text_of(rows), "--skip-no-sku", "--skip-rows", "TIP,Lineitem sku")
        self.assertEqual(self.levels("confirmed"), {"A": 2, "B": 0})

    def test_statuses_that_were_filled_down(self):
        self.confirm(text_of([*order("#1", "paid", ("A", 1)), *order("#1", "paid", ("B", 2))]))
        self.assertEqual(self.levels("confirmed"), {"A": 1, "B": 2})

    def test_another_warehouse(self):
        self.load("sku,on_hand\nA,5\nB,5\n", "--warehouse", "2")
        self.confirm(text_of(TWO_LINES), "--warehouse", "2")
        self.assertEqual(self.levels("confirmed"), {"A": 0, "B": 0, "A@2": 1, "B@2": 2})

    def test_every_refused_order_is_listed(self):
        """The two causes are found at different steps, but are listed in the order of the file."""
        names = [f"#{number}" for number in range(50)]
        rows = [
            row
            for number, name in enumerate(names)
            for row in order(name, "paid" if number % 2 else "partially_refunded", ("A", 101))
        ]
        for options in (("--dry-run",), ()):
            messages = self.load(text_of(rows), "--confirm", *options, status=REFUSED)
            self.assertEqual(re.findall(r"order (#\d+):", messages), names)
            self.assertNotIn("more lines", messages)

    def test_a_remainder_that_lacks_a_line_is_still_refused(self):
        content = text_of(order("#1", "paid", ("A", 3, "partial"), ("B", 1), fulfillment="partial"))
        self.assertIn("none of its lines is held", self.load(content, "--confirm", status=REFUSED))
        self.holdfast("order", "reserve", "#1", "A=1", "--confirm")
        self.assertIn("has all its unshipped lines", self.load(content, "--confirm", status=REFUSED))
        self.holdfast("order", "reserve", "#1", "A=1", "B=1", "--set-lines", "--confirm")
        self.assertEqual(self.confirm(content)["unchanged"], 1)

    def test_the_advice_for_a_paid_order_without_stock(self):
        content = text_of([*order("#1", "paid", ("A", 101)), *order("#2", "paid", ("GIFT", 1), ("B", 1))])
        messages = self.load(content, "--confirm", status=REFUSED)
        self.assertIn("order reserve --confirm --force", messages)
        self.assertIn("--skip-rows", messages)

    def test_a_refused_order_is_settled_by_entering_its_remainder(self):
        content = text_of(order("#1", "partially_refunded", ("A", 3)))
        self.assertIn("order reserve --confirm", self.load(content, "--confirm", status=REFUSED))
        self.holdfast("order", "reserve", "#1", "A=2")
        self.confirm(content, status=REFUSED)
        self.holdfast("order", "confirm", "#1")
        self.assertEqual(self.confirm(content)["unchanged"], 1)
        self.assertEqual(self.levels("confirmed"), {"A": 2, "B": 0})

    def test_a_newer_export_after_a_line_has_shipped(self):
        self.confirm(text_of(TWO_LINES))
        newer = text_of(order("#1", "paid", ("A", 1, "fulfilled"), ("B", 2), fulfillment="partial"))
        self.confirm(newer, status=REFUSED)
        self.holdfast("order", "deduct", "#1", "A=1")
        self.assertEqual(self.confirm(newer)["unchanged_units"], 2)
        for lines in ([("B", 3)], [("A", 2)], [("B", 2), ("C", 1)]):
            self.confirm(text_of(order("#1", "paid", *lines)), status=REFUSED)
        self.assertEqual(self.levels("confirmed"), {"A": 0, "B": 2})

    def test_an_imported_order_that_was_partly_refunded_since(self):
        self.confirm(text_of(order("#1", "paid", ("A", 3))))
        messages = self.load(text_of(order("#1", "partially_refunded", ("A", 3))), "--confirm", status=REFUSED)
        self.assertIn("partly refunded, and the order already exists", messages)

    def test_the_unedited_export_reveals_an_earlier_import_of_first_rows(self):
        self.confirm(text_of(TWO_LINES[:1]))
        self.assertIn("--set-lines --confirm", self.load(text_of(TWO_LINES), "--confirm", status=REFUSED))
        self.holdfast("order", "reserve", "#1", "A=1", "B=2", "--set-lines", "--confirm")
        self.assertEqual(self.confirm(text_of(TWO_LINES))["unchanged_units"], 3)

    def test_held_adds_the_units_that_are_confirmed(self):
        export = self.directory / "orders.csv"
        export.write_text(text_of(EVERY_STATUS[::-1]))
        stock = "SKU,In stock?,Stock\nA,1,7\nB,1,0\n"
        self.assert_stops(stock, "--confirm", "--held", export, "--overwrite")
        messages = self.load(stock, "--held", export, "--confirm", "--overwrite")
        self.assertIn("its units are not added", messages)
        self.confirm(text_of(EVERY_STATUS), status=REFUSED)
        self.assertEqual((self.levels("available"), self.levels("confirmed")), ({"A": 7, "B": 0}, CONFIRMED))


def with_balances(*orders):
    """The export of orders, each given as its rows and the balance in its first row."""
    rows = [[*row, "" if at else balance] for rows, balance in orders for at, row in enumerate(rows)]
    return text_of(rows, [*HEADER, "Outstanding Balance"])


class DoubtfulOrders(ExportCase):
    def warnings(self, content, *options, status=DONE):
        """Returns the suggested command for each order that a warning names."""
        messages = self.load(content, "--confirm", *options, status=status)
        return dict(re.findall(r"warning: order (\S+): .*: holdfast (.*)", messages))

    def test_an_edited_order_is_confirmed_and_named_until_its_line_is_released(self):
        content = with_balances((TWO_LINES, "10.00"), (order("#2", "paid", ("A", 4)), "0.00"))
        advice = {"#1": 'order release "#1" SKU=QTY'}
        for options in (("--dry-run",), (), ()):
            self.assertEqual(self.warnings(content, *options), advice)
        self.assertEqual(self.levels("confirmed"), {"A": 5, "B": 2})
        self.holdfast(*shlex.split(advice["#1"].replace("SKU=QTY", "A=1")))
        self.assertEqual(self.warnings(content), {})
        self.assertEqual(self.levels("confirmed"), {"A": 4, "B": 2})

    def test_the_advice_names_another_warehouse(self):
        self.load("sku,on_hand\nA,5\nB,5\n", "--warehouse", "2")
        advice = self.warnings(with_balances((TWO_LINES, "10.00")), "--warehouse", "2")
        self.holdfast(*shlex.split(advice["#1"].replace("SKU=QTY", "A=1")))
        self.assertEqual(self.levels("confirmed"), {"A": 0, "B": 0, "A@2": 0, "B@2": 2})

    def test_only_a_positive_balance_is_named_and_none_is_refused(self):
        positive = ["0.01", "10", "10,50", "1.000", "1,234.50", "$10.00", "10,00 €"] * 4
        others = ["", "0", "0.00", "0,00 €", "-5.00", "(5.00)", "\u22125", "n/a", "#DIV/0!", "see\nnotes"]
        orders = [(order(f"#{at}", "paid", ("A", 1)), balance) for at, balance in enumerate(positive + others)]
        named = [f"#{at}" for at in range(len(positive))]
        not_utf8 = with_balances(*orders[: len(positive)]).encode("cp1252")
        self.assertEqual(list(self.warnings(not_utf8, "--dry-run")), named)
        self.assertEqual(list(self.warnings(with_balances(*orders))), named)
        self.assertEqual(self.levels("confirmed")["A"], len(orders))

    def test_a_stray_quote_in_a_balance_hides_no_order(self):
        rows = "".join(f"#{at},paid,,,1,A,pending,,,,,{balance}\n" for at, balance in enumerate(('"0', '0"')))
        self.assert_stops(with_balances() + rows, "would hide the following rows", "--confirm")

    def test_orders_that_are_unpaid_skipped_refused_or_shipped_are_not_named(self):
        content = with_balances(
            (order("#1", "pending", ("A", 1)), "10.00"),
            (order("#2", "paid", ("A", 1), cancelled=CREATED), "10.00"),
            (order("#3", "paid", ("A", 101)), "10.00"),
            (order("#4", "expired", ("A", 101)), "10.00"),
            (order("#5", "paid", ("B", 1)), "10.00"),
        )
        for options in (("--dry-run",), ()):
            self.assertEqual(list(self.warnings(content, *options, status=REFUSED)), ["#5"])
        self.holdfast("order", "deduct", "#5")
        self.assertEqual(self.warnings(content, status=REFUSED), {})

    def test_an_expired_payment_keeps_its_units_until_the_order_is_cancelled(self):
        rows = [*order("#1", "expired", ("A", 1), ("B", 2)), *order("#2", "expired", ("A", 4), cancelled=CREATED)]
        self.assertEqual(self.confirm(text_of(rows))["not_yet_paid"], 1)
        self.assertEqual(self.levels("confirmed"), {"A": 1, "B": 2})
        advice = self.warnings(text_of(rows[::-1]))
        self.assertEqual(advice, {"#1": 'order release "#1"'})
        self.holdfast(*shlex.split(advice["#1"]))
        self.assertEqual(self.warnings(text_of(rows)), {})
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 0})

    def test_without_confirm_an_expired_order_is_skipped(self):
        content = with_balances((order("#1", "expired", ("A", 1), ("B", 2)), "20.00"))
        self.assertNotIn("warning", self.load(content, *AS_HOLDS, "--map", "status=Financial Status"))
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 0})


class Refusals(ExportCase):
    def test_an_order_without_its_first_row(self):
        rows = [*order("#0", "paid", ("A", 1)), TWO_LINES[1]]
        self.assert_stops(text_of(rows), "line 4: order #1 lacks its first row", "--confirm")

    def test_unknown_statuses_even_in_a_cancelled_order(self):
        for message, rows in {
            'Financial Status "bezahlt"': order("#2", "bezahlt", ("A", 1), cancelled=CREATED),
            'Financial Status ""': order("#2", "", ("A", 1)),
            'Fulfillment Status "sent"': order("#2", "refunded", ("A", 1), fulfillment="sent"),
            'Lineitem fulfillment status "sent"': order("#2", "voided", ("A", 1), ("B", 1, "sent")),
        }.items():
            with self.subTest(message):
                self.assert_stops(text_of(TWO_LINES + rows), f"{message} is not a known status", "--confirm")

    def test_overlapping_exports(self):
        for again in (TWO_LINES, order("#1", "refunded", ("B", 2))):
            self.assert_stops(text_of(TWO_LINES + again), "may combine several exports", "--confirm")

    def test_a_deleted_column(self):
        for name in ("Name", "Financial Status", "Fulfillment Status", "Lineitem fulfillment status", "Cancelled at"):
            with self.subTest(name):
                at = HEADER.index(name)
                header, *rows = (row[:at] + row[at + 1 :] for row in (HEADER, *TWO_LINES))
                self.assert_stops(text_of(rows, header), f'--confirm needs the column "{name}"', "--confirm")

    def test_confirm_never_reads_it_as_a_plain_file(self):
        options = ("--confirm", *AS_HOLDS, "--map", "since=Created at")
        self.assert_stops(text_of(TWO_LINES), "--map does not fit", *options)

    def test_it_is_never_stock_or_items(self):
        as_stock = ("--map", "sku=Lineitem sku,on_hand=Lineitem quantity", "--overwrite")
        for options in ((), as_stock, ("--map", "sku=Lineitem sku")):
            with self.subTest(options):
                messages = self.assert_stops(text_of(TWO_LINES), "this is a Shopify order export", *options)
                self.assertIn("--confirm", messages)
                self.assertNotIn("--map", messages)
        self.load(text_of(TWO_LINES), *as_stock, "--confirm", status=USAGE)
        self.assertEqual(self.levels(), {"A": 100, "B": 100})

    def test_the_console_offers_no_way_to_read_it(self):
        for purpose, options in (
            ("import", {}),
            ("import", {"map": "sku=Lineitem sku,on_hand=Lineitem quantity"}),
            ("count", {}),
            ("count", {"map": "sku=Lineitem sku,counted=Lineitem quantity"}),
        ):
            with self.subTest(purpose=purpose, options=options):
                content = request_line(purpose=purpose, options=options) + text_of(TWO_LINES).encode()
                (stop,) = Upload(self.endpoints, content).send().result()["stops"]
                self.assertIn("this is a Shopify order export", stop["text"])
                self.assertEqual(stop["remedies"], [])


class MappedAsHolds(ExportCase):
    def test_without_a_status(self):
        self.load(text_of(TWO_LINES), *AS_HOLDS)
        self.assertEqual((self.levels("reserved"), self.levels("confirmed")), ({"A": 1, "B": 2}, {"A": 0, "B": 0}))

    def test_later_rows_take_the_statuses_of_the_first(self):
        rows = [
            *order("#1", "refunded", ("A", 1), ("B", 2)),
            *order("#2", "pending", ("A", 4), ("B", 8)),
            *order("#3", "paid", ("", 1), ("B", 16)),
            *order("#4", "pending", ("A", 1), ("B", 32), cancelled=CREATED),
        ]
        options = (*AS_HOLDS, "--map", "status=Financial Status,deleted_at=Cancelled at", "--skip-no-sku")
        for each in (rows, rows[::-1]):
            self.assert_stops(text_of(each), "the order is paid", *options)
            self.assertIn("skipped, because of --skip-paid", self.load(text_of(each), *options, "--skip-paid"))
            self.assertEqual(self.levels("reserved"), {"A": 4, "B": 8})

    def test_the_status_of_a_line_applies_only_to_that_line(self):
        rows = order("#1", "paid", ("A", 1, "fulfilled"), ("B", 2))
        self.load(text_of(rows), *AS_HOLDS, "--map", "status=Lineitem fulfillment status")
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 2})

    def test_the_rows_of_other_files_have_their_own_status(self):
        self.load("order,sku,quantity,status\n1,A,1,refunded\n1,B,2,\n")
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 2})


class Recognition(ExportCase):
    LINES = "line_item_sku,line_item_quantity"
    MAP = ("--map", "sku=line_item_sku,quantity=line_item_quantity,deleted_at=cancelled_at")
    ONE_CANCELLED = f"order_id,{LINES},cancelled_at\n1,A,1,{CREATED}\n1,B,2,\n"

    def test_a_cancelled_line_of_another_system_leaves_the_rest_of_its_order(self):
        self.load(self.ONE_CANCELLED, *self.MAP)
        self.assertEqual(self.levels("reserved"), {"A": 0, "B": 2})
        self.confirm(self.ONE_CANCELLED, *self.MAP)
        self.assertEqual(self.levels("confirmed"), {"A": 0, "B": 2})

    def test_which_headers_let_the_first_row_cancel_the_order(self):
        for number, (columns, options, is_shopify) in enumerate(
            (
                ("Lineitem sku,Lineitem quantity,note", (), True),
                (" LINEITEM SKU, lineitem quantity,note", (), True),
                ("Lineitem sku,Lineitem quantity,Financial Status", ("--ignore", "Financial Status"), True),
                (f"{self.LINES},financial_status", (), True),
                (f"{self.LINES},lineitem_fulfillment_status", (), True),
                (f"{self.LINES},financial_status", ("--ignore", "financial_status"), False),
                (f"{self.LINES},fulfillment_status", (), False),
                ("Lineitem sku,lineitem_quantity,note", (), False),
                ("Line item sku,Line item quantity,note", (), False),
                ("LineItemSku,LineItemQuantity,note", (), False),
            )
        ):
            with self.subTest(columns=columns, options=options):
                content = f"order_id,{columns},cancelled_at\n{number},A,1,,{CREATED}\n{number},B,2,,\n"
                (summary,) = self.json_lines("import", self.write(content), *self.MAP, *options)
                self.assertEqual(summary["held"], 0 if is_shopify else 1)

    def test_an_export_with_an_ignored_sku_column_is_still_an_export(self):
        header = "Name,Financial Status,Lineitem quantity,Lineitem name,Lineitem sku,Cancelled at"
        content = f"{header}\n#1,pending,1,A,,\n#2,voided,3,A,,{CREATED}\n#2,,4,B,,\n"
        columns = "order=Name,sku=Lineitem name,quantity=Lineitem quantity,deleted_at=Cancelled at"
        self.load(content, "--map", f"{columns},status=Financial Status", "--ignore", "Lineitem sku")
        self.assertEqual(self.levels("reserved"), {"A": 1, "B": 0})

    def test_an_export_without_statuses_and_with_an_ignored_sku_column_is_still_an_export(self):
        header = "Name,Lineitem quantity,Lineitem name,Lineitem sku,Cancelled at"
        content = f"{header}\n#1,1,A,,\n#2,3,A,,{CREATED}\n#2,4,B,,\n"
        columns = "order=Name,sku=Lineitem name,quantity=Lineitem quantity,deleted_at=Cancelled at"
        self.load(content, "--map", columns, "--ignore", "Lineitem sku")
        self.assertEqual(self.levels("reserved"), {"A": 1, "B": 0})

    def test_a_stock_list_with_such_columns(self):
        self.assert_imports(f"sku,on_hand,{self.LINES}\nC,3,C,1\n", {"C": 3})
        content = "sku,on_hand,Lineitem sku,Lineitem quantity\nD,4,D,1\n"
        self.assert_stops(content, "this is a Shopify order export")
        ignored = "Lineitem sku,Lineitem quantity"
        self.assert_imports(content, {"D": 4}, "--ignore", ignored)
        upload = request_line(options={"ignore": ignored}) + content.encode()
        self.assertEqual(Upload(self.endpoints, upload).send().result()["levels"][0]["onHand"], 4)

    def test_an_export_with_renamed_headings(self):
        content = text_of(EVERY_STATUS, [name.lower().replace(" ", "_") for name in HEADER])
        self.assert_stops(content, "this is a Shopify order export")
        self.assertEqual(self.confirm(content, status=REFUSED), SUMMARY)

    def test_an_export_whose_skus_are_in_another_column(self):
        content = text_of(order("#1", "authorized", ("A", 1), ("B", 2)))
        header, *rows = csv.reader(io.StringIO(content))
        content = text_of([[*row, row[5]] for row in rows], [*header, "Article"])
        self.confirm(content, "--map", "sku=Article", "--ignore", "Lineitem sku")
        self.assertEqual(self.levels("confirmed"), {"A": 1, "B": 2})


if __name__ == "__main__":
    harness.main()
