"""Generates one file of orders in the forms in which people and their spreadsheets save it."""

HEADER = ("time", "invoice", "stock_code", "quantity")
TIME = "2024-03-01 08:28:00"
# With 100 units of each SKU, 18 are sold and 2 returned. Order 1003 is refused.
ROWS = (
    (TIME, "1001", "22633", "6"),
    (TIME, "1001", "85099C", "4"),
    (TIME, "1002", "POST", "1"),
    (TIME, "C1001", "22633", "-2"),
    (TIME, "1003", "85099C", "120"),
    (TIME, "1004", "22633", "7"),
)


def table(rows=ROWS, header=HEADER, separator=",", end="\n"):
    return "".join(separator.join(row) + end for row in (header, *rows))


def with_cells(column, change):
    return table([(*row[:column], change(row[column]), *row[column + 1 :]) for row in ROWS])


def orders(*lines):
    return table([(TIME, *line) for line in lines])


CLEAN = table()

# Each gives the result of CLEAN.
EQUIVALENT = {
    "column-order": table([row[::-1] for row in ROWS], HEADER[::-1]),
    "cr": table(end="\r"),
    "excel-unicode-text": table(separator="\t", end="\r\n").encode("utf-16"),
    "exponent": with_cells(3, lambda quantity: f"{quantity}E+00"),
    "extra-column": table([(*row, "checked") for row in ROWS], (*HEADER, "Remarks")),
    "header-case": table(header=[name.upper() for name in HEADER]),
    "header-spaces": table(header=[f"{name} " for name in HEADER]),
    "semicolons": table(separator=";"),
    "sep-line": f"sep=,\n{CLEAN}",
    "separator-rows": f"{CLEAN},,,\n,,,\n",
    "space-after-separator": table(separator=", "),
    "spaces-only-line": table([ROWS[0], ("   ",), *ROWS[1:]]),
    "tabs": table(separator="\t"),
    "title-rows": f"Sales report,,,\n,,,\n{CLEAN}",
    "trailing-separator": table(end=",\n"),
    "value-spaces": CLEAN.replace("POST", " POST "),
    "whole-numbers-with-point": with_cells(3, lambda quantity: f"{quantity}.0"),
}

# Files with orders of their own: the file, and the units sold and returned.
OTHER_ORDERS = {
    "demo": (orders(("demo-1", "22633", "1")), (1, 0)),
    "no-time": (table([("not a date", "1001", "MUG", "6"), ("", "1002", "MUG", "6")]), (12, 0)),
    "return-leading-space": (orders(("1001", "MUG", "6"), (" C1002", "MUG", "-2")), (6, 2)),
    "return-lower-case": (orders(("1001", "MUG", "6"), ("c1002", "MUG", "-2")), (6, 2)),
    "trailing-space-sku": (orders(("1001", "MUG", "6"), ("1001", "MUG ", "6"), ("1002", "mug", "6")), (18, 0)),
}

CP1252 = CLEAN.replace("POST", "Crème brûlée").encode("cp1252")

# The file, and a part of the error message.
REFUSED = {
    "cp1252": (
        CP1252,
        rb'line 4: stock_code "Cr\xe8me br\xfbl\xe9e" is not valid UTF-8; save the file as UTF-8, or specify its encoding',
    ),
    "invoice-as-float": (
        orders(("1001", "MUG", "6"), ("1001.0", "MUG", "6")),
        b'line 3: invoice "1001.0" looks like an id that was converted to a number',
    ),
    "invoice-scientific": (
        orders(("5.36E+05", "MUG", "6"), ("5.36E+05", "MUG", "7")),
        b'line 2: invoice "5.36E+05" looks like an id that was converted to a number',
    ),
    "thousands": (orders(("1001", "MUG", '"1,000"')), b'line 2: quantity "1,000" is ambiguous (1000 or 1.000)'),
    "total-row": (f"{CLEAN}Total,,,136\n", b'line 8: missing invoice in "Total,,,136"; fill it in, or remove the row'),
}
