"""Files as people and programs save them, each with its right result. The command line and the console run them all."""

import dataclasses
import gzip
from collections.abc import Mapping, Sequence
from typing import Literal

from workbooks import number, row, workbook

Kind = Literal["import", "count", "costs"]
Result = Mapping[str, int | str]


@dataclasses.dataclass(frozen=True)
class Case:
    """A file, and what reading it gives.

    If `stop` is set, the file is refused with a message that contains it. `remedy` then has options that continue,
    which the message names. They are added to `options`, and the remaining fields apply to that second attempt.
    """

    name: str
    content: bytes
    # The units on hand of SKU or SKU@WAREHOUSE; or the counted units; or the unit cost. None if the stop is final.
    result: Result | None = None
    kind: Kind = "import"
    options: Sequence[str] = ()
    warehouses: Mapping[int, str] = dataclasses.field(default_factory=dict)  # registered beforehand
    stop: str = ""
    remedy: Sequence[str] = ()
    items: Mapping[str, tuple[str, str]] | None = None  # the name and barcode of each SKU; None: not checked
    note: str = ""  # a part of the messages about an accepted file
    columns_read: Sequence[str] = ()  # in any order; checked on the command line, if set


def text(*lines: str, encoding: str = "utf-8") -> bytes:
    """A text file."""
    return "".join(line + "\n" for line in lines).encode(encoding)


def sheet(*rows: Sequence[str | int]) -> dict[str, str]:
    """The only sheet of a workbook."""
    return {"Sheet": "".join(row(*cells) for cells in rows)}


def with_formats(*cells: tuple[float, str | int]) -> bytes:
    """A stock list whose SKUs are numbers with formats. The quantities are 1, 10, 100 and so on."""
    rows: list[Sequence[str | int]] = [(number(value, i + 1), 10**i) for i, (value, _) in enumerate(cells)]
    return workbook(sheet(HEAD, *rows), formats=[0, *(code for _, code in cells)])


HEAD = ("sku", "on_hand")
BOTH = {"MUG": 12, "POT": 5}
APART = {"MUG@2": 12, "POT@3": 5}
NAMED = {2: "North", 3: "South"}
CHINESE_NAMED = {2: "东仓", 3: "西仓"}
NOW = ("--as-of", "now")
TOTAL = "looks like a total row"
SUM = "is the sum of the rows above"
ROW_COUNT = "is the number of rows above"
RIVAL = "could be the quantity"
NO_WAREHOUSE = "the warehouse is empty"

TOTALS = [
    *(
        Case(
            name, text("sku,on_hand", "MUG,12", "POT,5", f"{label},17"), BOTH, stop=stop, remedy=("--skip-rows", label)
        )
        for name, label, stop in (
            ("total-chinese", "合计", TOTAL),
            ("total-colon", "Total:", TOTAL),
            ("total-chinese-spaced", "总 计：", TOTAL),
            ("total-finnish", "Yhteensä", SUM),
            ("total-greek", "ΣΥΝΟΛΟ", SUM),
            ("total-two-words", "ALL ITEMS", SUM),
        )
    ),
    Case("total-without-digits", text("sku,qty", "A1,12", "A2,5", "RAZEM,17"), stop=SUM),
    Case("total-without-price", text("sku,qty,price", "MUG,12,3", "POT,5,4", "SUMA,17,"), stop=SUM),
    Case("total-of-many-rows", text("sku,qty", "A,1", "B,3", "C,5", "D,7", "E,11", "Z,27"), stop=SUM),
    Case(
        "total-above-a-footer",
        text("sku,qty", "MUG,12", "POT,5", "Kokku,17", "Printed,"),
        options=["--skip-empty"],
        stop=SUM,
    ),
    Case(
        "total-of-sections",
        text("sku,qty", "A1,2", "A2,3", "Suma A,5", "B1,4", "B2,7", "Suma B,11", "Razem,16"),
        {"A1": 2, "A2": 3, "B1": 4, "B2": 7},
        stop="3 invalid lines",
        remedy=("--skip-rows", "Suma A,Suma B,Razem"),
    ),
    Case(
        "total-that-is-a-sku",
        text("sku,qty", "MUG,12", "POT,5", "Set,17"),
        BOTH | {"Set": 17},
        stop=SUM,
        remedy=["--exact-ids"],
    ),
    Case(
        "total-in-a-count",
        text("sku,counted", "MUG,12", "POT,5", "Toplam,17"),
        BOTH,
        "count",
        stop=SUM,
        remedy=("--skip-rows", "Toplam"),
    ),
    Case(
        "total-without-sku",
        text("sku,unit,qty", "MUG,,12", "POT,,5", ",Total,17"),
        BOTH,
        stop="missing sku",
        remedy=["--skip-no-sku"],
    ),
    Case(
        "subtotal-of-one-row",
        text("sku,qty", "MUG,12", "东仓小计,12", "POT,5", "Pots Total,5"),
        BOTH,
        stop=SUM,
        remedy=("--skip-rows", "东仓小计,Pots Total"),
    ),
    Case("label-without-sum", text("sku,qty", "MUG,12", "Paste Total,5"), {"MUG": 12, "Paste Total": 5}),
    Case(
        "total-on-top",
        text("sku,qty", "All products,17", "MUG,12", "POT,5"),
        BOTH,
        stop="is the sum of the rows below",
        remedy=("--skip-rows", "All products"),
    ),
    Case(
        "totals-of-a-pivot-table",
        text("货号,数量", "杯类,17", "MUG,12", "POT,5", "壶类,7", "JUG,7"),
        BOTH | {"JUG": 7},
        stop="is the sum of the rows below",
        remedy=("--skip-rows", "杯类,壶类"),
    ),
    Case("sum-by-chance-on-top", text("sku,qty", "JUG,17", "MUG,12", "POT,5"), BOTH | {"JUG": 17}),
    *(
        Case(
            name,
            text("sku,qty", "MUG,12", "POT,5", "JUG,0", f"{label},3"),
            BOTH | {"JUG": 0},
            stop=ROW_COUNT,
            remedy=("--skip-rows", label),
        )
        for name, label in (("row-count", "Number of items"), ("row-count-chinese", "品种数"))
    ),
    Case("row-count-above-a-total", text("sku,qty", "A1,12", "A2,5", "Pozycje,2", "Razem,17"), stop=ROW_COUNT),
    Case("row-count-in-a-count", text("sku,counted", "MUG,12", "POT,5", "Rivejä,2"), kind="count", stop=ROW_COUNT),
    Case("row-count-by-chance", text("sku,qty", "MUG,12", "POT,5", "JUG,2"), BOTH | {"JUG": 2}),
    Case("row-count-in-mid-file", text("sku,qty", "MUG,12", "POT,5", "Set,2", "JUG,7"), BOTH | {"Set": 2, "JUG": 7}),
    Case(
        "header-repeated",
        text("Item,Qty", "MUG,12", "Item,Qty", "POT,5"),
        BOTH,
        stop="repeats the header",
        remedy=("--skip-rows", "Item"),
    ),
    Case("tables-side-by-side", text("sku,qty,,sku,qty", "MUG,12,,POT,5"), stop="move the rows of the second below"),
    Case("sum-by-chance", text("sku,qty", "MUG,12", "POT,5", "JUG,17"), BOTH | {"JUG": 17}),
    Case(
        "sum-by-chance-early", text("sku,qty,note", "A,1,x", "B,1,x", "C,2,", "D,9,"), {"A": 1, "B": 1, "C": 2, "D": 9}
    ),
    Case(
        "total-row-of-a-table",
        workbook(sheet(HEAD, ("MUG", 12), ("POT", 5), ("ALL", 17)), table='ref="A1:B4" totalsRowCount="1"'),
        BOTH,
    ),
    Case("table-without-total-row", workbook(sheet(HEAD, ("MUG", 12), ("POT", 5)), table='ref="A1:B3"'), BOTH),
]

WAREHOUSES = [
    Case(
        "merged-warehouse",
        workbook(
            sheet(("warehouse", *HEAD), (2, "MUG", 12), ("", "POT", 5), (3, "JUG", 7), ("", "CUP", 4)),
            merged=["A4:A5", "A2:A3"],
        ),
        {"MUG@2": 12, "POT@2": 5, "JUG@3": 7, "CUP@3": 4},
    ),
    Case(
        "merged-last-column",
        workbook(sheet((*HEAD, "warehouse"), ("MUG", 12, "North"), ("POT", 5), ("JUG", 7, 1)), merged=["C2:D3"]),
        {"MUG@2": 12, "POT@2": 5, "JUG": 7},
        warehouses=NAMED,
    ),
    Case(
        "merged-sku",
        workbook(sheet((*HEAD, "warehouse"), (number(417, 1), 12, 2), ("", 5, 3)), merged=["A2:A3"]),
        {"00417@2": 12, "00417@3": 5},
    ),
    Case("merged-tall-rows", workbook(sheet(HEAD, ("MUG", 12), (), ("POT", 5)), merged=["A2:A3", "B2:B3"]), BOTH),
    Case(
        "merged-quantity",
        workbook(sheet((*HEAD, "note"), ("MUG", 12, "a"), ("", "", "b")), merged=["A2:A3", "B2:B3"]),
        {"MUG": 12},
        options=["--sum-duplicates"],
        stop="is merged with the row above",
        remedy=["--skip-empty"],
    ),
    Case(
        "merged-too-short",
        workbook(sheet(("warehouse", *HEAD), (2, "MUG", 12), ("", "POT", 5), ("", "JUG", 7)), merged=["A2:A3"]),
        stop=f"line 4: {NO_WAREHOUSE}",
    ),
    Case(
        "merged-saved-as-csv",
        text("warehouse,sku,qty", "2,MUG,12", ",JUG,7", "South,,", ",POT,5"),
        APART | {"JUG@2": 7},
        options=["--skip-empty"],
        warehouses=NAMED,
        stop=NO_WAREHOUSE,
        remedy=("--empty-warehouse", "above"),
    ),
    Case(
        "warehouse-empty-first",
        text("sku,qty,warehouse", "MUG,12", "POT,5,3"),
        APART,
        stop=NO_WAREHOUSE,
        remedy=("--empty-warehouse", "2"),
    ),
    Case("warehouse-empty-in-holds", text("order,sku,quantity,warehouse", "A,MUG,1,2", "A,POT,1,"), stop=NO_WAREHOUSE),
    Case("warehouse-empty-or-first", text("sku,qty,warehouse", "MUG,12,", "POT,5,1"), BOTH),
    Case(
        "warehouse-chinese",
        text("sku,仓库,qty", "MUG,东仓,12", "POT,西仓,5"),
        APART,
        warehouses=CHINESE_NAMED,
        stop="indicates a second location",
        remedy=("--map", "warehouse=仓库"),
    ),
    Case(
        "warehouse-chinese-in-gbk",
        text("sku,仓库,qty", "MUG,东仓,12", "POT,西仓,5", encoding="gbk"),
        stop="--encoding gbk",
    ),
    Case(
        "console-store",
        text("sku,store,qty", "MUG,North,12", "POT,South,5"),
        APART,
        warehouses=NAMED,
        stop="indicates a second location",
        remedy=("--map", "warehouse=store"),
    ),
    Case(
        "console-shelf",
        text("sku,location,qty", "MUG,14,12", "POT,27,5"),
        BOTH,
        stop="indicates a second location",
        remedy=("--ignore", "location"),
    ),
    Case(
        "warehouse-finnish",
        text("sku,Varasto,qty", "MUG,North,12", "POT,south,5"),
        APART,
        warehouses=NAMED,
        stop="holds the names of warehouses",
        remedy=("--map", "warehouse=Varasto"),
    ),
    Case(
        "warehouse-single-name",
        text("sku,Store,qty", "MUG,North,12"),
        {"MUG@2": 12},
        warehouses=NAMED,
        stop="holds the names of warehouses",
        remedy=("--map", "warehouse=Store"),
    ),
    Case(
        "warehouse-name-by-chance",
        text("sku,Motif,qty", "MUG,North,12", "POT,Rose,5", "JUG,Oak,1"),
        BOTH | {"JUG": 1},
        warehouses=NAMED,
    ),
    Case(
        "three-locations",
        text("sku,warehouse,qty", "MUG,East,1", "MUG,West,2", "MUG,Dock,4"),
        {"MUG": 1, "MUG@2": 2, "MUG@3": 4},
        stop="East=NUMBER,West=NUMBER,Dock=NUMBER",
        remedy=("--location", "East=1,West=2,Dock=3"),
    ),
    Case(
        "locations-after-many-errors",
        text("sku,warehouse,qty", *["MUG,East,1"] * 30, "MUG,West,2"),
        stop="East=NUMBER,West=NUMBER",
    ),
    Case(
        "lots",
        text("sku,lot,qty", "MUG,L1,12", "MUG,L2,5"),
        {"MUG": 17},
        stop="is a duplicate",
        remedy=["--sum-duplicates"],
    ),
    Case(
        "lots-in-two-warehouses",
        text("sku,warehouse,qty", "MUG,2,7", "POT,3,5", "MUG,2,5"),
        APART,
        options=["--sum-duplicates"],
    ),
    Case(
        "lots-with-two-policies",
        text("sku,qty,safety_stock", "MUG,7,1", "MUG,5,2"),
        options=["--sum-duplicates"],
        stop="cannot be added",
    ),
    Case(
        "lots-that-are-warehouses",
        text("sku,Magazyn,qty", "MUG,2,12", "MUG,3,5"),
        {"MUG@2": 12, "MUG@3": 5},
        options=["--sum-duplicates"],
        stop="separates rows with the same SKU",
        remedy=("--map", "warehouse=Magazyn"),
    ),
    Case(
        "count-of-two-places",
        text("sku,Lieu,counted", "MUG,Nord,7", "MUG,Sud,5"),
        {"MUG": 12},
        "count",
        stop="separates rows",
        remedy=("--ignore", "Lieu"),
    ),
    Case(
        "warehouses-as-columns",
        text("sku,North,South,qty", "MUG,10,2,12", "POT,4,1,5"),
        warehouses=NAMED,
        stop="names a warehouse",
    ),
    Case(
        "warehouse-as-mapped-column",
        text("sku,North", "MUG,12"),
        {"MUG@2": 12},
        options=("--map", "on_hand=North"),
        warehouses=NAMED,
        stop="names a warehouse",
        remedy=("--empty-warehouse", "2"),
    ),
    Case(
        "warehouses-as-sections",
        text("sku,qty", "North,", "MUG,12", "South,", "POT,5"),
        options=["--skip-empty"],
        warehouses=NAMED,
        stop="names a warehouse",
    ),
    *(
        Case(
            f"warehouse-in-{name}",
            content,
            {"MUG@2": 12},
            warehouses=names,
            stop="mentions the warehouse",
            remedy=("--empty-warehouse", "2"),
        )
        for name, content, names in (
            ("title", text("Stock list: NORTH (May),", "sku,qty", "MUG,12"), NAMED),
            ("chinese-title", text("东仓库存表,", "货号,数量", "MUG,12"), CHINESE_NAMED),
            ("sheet-name", workbook({"North 2026": row(*HEAD) + row("MUG", 12)}), NAMED),
        )
    ),
    Case(
        "warehouse-in-title-of-holds",
        text("North", "order,sku,quantity", "A,MUG,1"),
        warehouses=NAMED,
        stop="mentions the warehouse",
    ),
    Case("title-and-column", text("North,,", "sku,qty,warehouse", "MUG,12,2", "POT,5,3"), APART, warehouses=NAMED),
    Case("title-without-warehouse", text("Northern Tea,", "sku,qty", "MUG,12", "POT,5"), BOTH, warehouses=NAMED),
    Case("title-of-first-warehouse", text("Main,", "sku,qty", "MUG,12", "POT,5"), BOTH, warehouses={1: "Main"} | NAMED),
    Case("count-of-two-shelves", text("sku,Shelf,qty", "MUG,1,7", "MUG,2,5"), {"MUG": 12}, "count"),
    Case("holds-of-two-places", text("order,sku,Lieu,quantity", "A,MUG,Nord,1", "A,MUG,Sud,1"), stop="separates rows"),
]

QUANTITIES = [
    Case(
        "feed-available",
        text("sku,available", "MUG,8"),
        {"MUG": 8},
        options=NOW,
        stop="--held FILE",
        remedy=("--net-of", "none"),
    ),
    Case(
        "feed-available-chinese",
        text("货号,可用库存", "MUG,8"),
        {"MUG": 8},
        options=NOW,
        stop="only available",
        remedy=("--net-of", "confirmed"),
    ),
    Case("feed-available-and-held", text("货号,可用库存,锁定库存", "MUG,8,4"), {"MUG": 12}, options=NOW),
    Case(
        "count-book",
        text("SKU,Qty,Count Qty", "MUG,12,9"),
        {"MUG": 9},
        "count",
        stop="two columns",
        remedy=("--map", "counted=Count Qty"),
    ),
    Case(
        "count-book-german",
        text("SKU,Qty,Gezählt", "MUG,12,9"),
        {"MUG": 9},
        "count",
        stop=RIVAL,
        remedy=("--map", "counted=Gezählt"),
    ),
    *(
        Case(
            name,
            text(f"sku,{book},{counted}", "MUG,12,9"),
            {"MUG": 9},
            "count",
            stop=stop,
            remedy=("--map", f"counted={counted}"),
        )
        for name, book, counted, stop in (
            ("count-book-beside-year", "Qty", "Inventur 2026", RIVAL),
            ("count-book-beside-stock", "Qty", "Found stock", RIVAL),
            ("count-book-beside-chinese", "Qty", "库存实数", RIVAL),
            ("count-book-beside-shelf", "Qty", "Shelf count", "may be the counted"),
            ("count-beside-second", "Count", "Count 2", "may be the counted"),
            ("count-beside-recount", "counted", "复盘数量", "may be the counted"),
        )
    ),
    *(
        Case(
            name,
            text(f"货号,{book},{actual}", "MUG,12,9"),
            {"MUG": 9},
            stop="may be the quantity",
            remedy=("--map", f"on_hand={actual}"),
        )
        for name, book, actual in (
            ("count-sheet-as-stock", "库存数量", "实盘数量"),
            ("opening-beside-closing", "数量", "结存数"),
        )
    ),
    Case("count-chinese", text("序号,货号,账面数量,实盘数量", "1,MUG,12,9"), {"MUG": 9}, "count"),
    Case(
        "count-not-filled-in",
        text("SKU,Qty,Ist", "MUG,12,", "POT,5,"),
        BOTH,
        "count",
        stop="may be the book quantity",
        remedy=("--ignore", "Ist"),
    ),
    Case("count-with-empty-notes", text("SKU,Qty,Notes,Bemerkung", "MUG,12,,", "POT,5,,"), BOTH, "count"),
    Case("counted-beside-empty-column", text("SKU,Counted,Ist", "MUG,12,", "POT,5,"), BOTH, "count"),
    Case("count-beside-expected", text("SKU,Expected,Qty,Price", "MUG,12,9,3"), {"MUG": 9}, "count"),
    Case(
        "count-unfinished",
        text("sku,counted", "MUG,9", "POT,"),
        {"MUG": 9},
        "count",
        stop="missing counted",
        remedy=["--skip-empty"],
    ),
    Case(
        "flag-beside-quantity",
        text("SKU,Title,In stock,Stock Quantity", "JUG,Jug,1,48", "CUP,Cup,0,0", "LID,Lid,1,7"),
        {"JUG": 48, "CUP": 0, "LID": 7},
        stop="may be the quantity",
        remedy=("--map", "on_hand=Stock Quantity"),
    ),
    Case(
        "flag-beside-dutch",
        text("SKU,In stock,Voorraad", "MUG,1,12", "POT,1,5"),
        BOTH,
        stop=RIVAL,
        remedy=("--map", "on_hand=Voorraad"),
    ),
    Case(
        "recount-beside-quantity",
        text("sku,qty,Ist", "MUG,12,12", "POT,5,5", "JUG,7,6"),
        BOTH | {"JUG": 6},
        stop=RIVAL,
        remedy=("--map", "on_hand=Ist"),
    ),
    Case("other-numbers", text("id,sku,qty,Preis,available", "1,MUG,12,3,12", "2,POT,5,4,4"), BOTH),
    Case("console-year", text("sku,Qty 2025,Qty", "MUG,90,12"), {"MUG": 12}),
    Case(
        "console-shopify",
        text("Handle,Title,SKU,Location,On hand (current),On hand (new)", "mug,Mug,MUG,1,12,"),
        {"MUG": 12},
    ),
    Case("console-space", text("sku,on_hand", "MUG,12 5"), stop="is not a whole number"),
    Case("console-decimals", text("sku,on_hand", "MUG,12.0", "POT,5.0000"), BOTH),
    Case(
        "console-damaged",
        text("sku,on_hand,damaged,retired", "MUG,12,4,0", "POT,5,0,1"),
        {"MUG": 12},
        columns_read=("sku", "on_hand", "damaged", "retired"),
    ),
    Case("console-deleted", text("sku,quantity,deleted_at", "MUG,12,", "POT,5,2026-01-02 10:00"), {"MUG": 12}),
    Case(
        "three-decimals",
        text("sku,on_hand", "MUG,12.000", "POT,1250.000", "JUG,0.000"),
        {"MUG": 12, "POT": 1250, "JUG": 0},
    ),
    Case("three-decimals-comma", text("sku;on_hand", "MUG;12,000", "POT;1.250,000"), {"MUG": 12, "POT": 1250}),
    Case(
        "thousands-settled",
        text("sku;on_hand", "MUG;12.000", "POT;5", "JUG;1.250.000"),
        {"MUG": 12000, "POT": 5, "JUG": 1250000},
    ),
    Case(
        "thousands-unsettled",
        text("sku;on_hand;kg", "MUG;12.000;0.000", "POT;5;0.250"),
        {"MUG": 12000, "POT": 5},
        stop="is ambiguous",
        remedy=("--decimal", "comma"),
    ),
    Case(
        "three-decimals-by-hand",
        text("sku,on_hand", "MUG,12.000", "POT,5", "JUG,0.000"),
        BOTH | {"JUG": 0},
        stop="is ambiguous",
        remedy=("--decimal", "point"),
    ),
    Case(
        "three-decimals-contradicted",
        text("sku;on_hand", "MUG;12.000", "POT;1250.000", "JUG;1.250.000"),
        stop="is ambiguous",
    ),
    Case(
        "fraction",
        workbook(sheet(HEAD, ("MUG", number(1.125)))),
        options=("--decimal", "comma"),
        stop="is not a whole number",
    ),
    Case(
        "manual-calculation",
        workbook(sheet(HEAD, ("MUG", "<c><f>3*4</f><v>0</v></c>")), settings='<calcPr calcMode="manual"/>'),
        options=NOW,
        stop="result is not stored",
    ),
    Case("formula-that-gives-zero", workbook(sheet(HEAD, ("MUG", "<c><f>3-3</f><v>0</v></c>"))), {"MUG": 0}),
]

IDS = [
    Case(
        "sku-format",
        with_formats((417, '"P-"00000'), (12345, "000\\-0000"), (419, "000000_ "), (1.1, 2), (420, "000000;@")),
        {"P-00417": 1, "001-2345": 10, "000419": 100, "1.10": 1000, "000420": 10000},
    ),
    Case(
        "sku-format-variants",
        with_formats(
            (7, '[Blue]"No. "General"a"'), (12345678, "00-00"), (5, "##0-0"), (1234, '00"."00'), (6, '"货"000')
        ),
        {"No. 7a": 1, "123456-78": 10, "0-5": 100, "12.34": 1000, "货006": 10000},
    ),
    Case(
        "sku-format-of-amounts",
        with_formats((12345, "#,##0"), (4006381333931, "0.00_ "), (1.125, "0.0")),
        {"12345": 1, "4006381333931": 10, "1.125": 100},
    ),
    Case(
        "sku-format-unclear", with_formats((2, "0.00")), {"2": 1}, stop="is shown differently", remedy=["--exact-ids"]
    ),
    Case("sku-format-conditional", with_formats((417, "[<1000]0000;00\\-00")), stop="is shown differently"),
    Case(
        "text-like-date",
        workbook(sheet(HEAD, ("7100-45-60", 3), ("2026-01-02", 4))),
        {"7100-45-60": 3, "2026-01-02": 4},
    ),
    Case("null-sku", text("sku,on_hand", "NULL,3"), stop="missing sku"),
    Case("nan-sku", text("sku,on_hand", "nan,3", "MUG,12"), {"MUG": 12}, stop="missing sku", remedy=["--skip-no-sku"]),
    Case(
        "no-sku",
        text("sku,name,qty", "MUG,Mug,12", ",Wrapping,0"),
        {"MUG": 12},
        options=["--skip-empty"],
        stop="missing sku",
        remedy=["--skip-no-sku"],
    ),
    Case("console-marks", text("on_hand,sku", '1,="00417"', '2, "MUG"', "3,\\N"), stop="2 invalid lines"),
    Case(
        "json-round-trip",
        text('{"sku":"1.0","on_hand":3,"log_index":7}', '{"sku":"Total","on_hand":4,"log_index":7}'),
        {"1.0": 3, "Total": 4},
    ),
    Case(
        "ebay", text("Item number,Title,Custom label (SKU),Available quantity", "100000000001,Mug,MUG,12"), {"MUG": 12}
    ),
    Case(
        "ebay-upload",
        text("Item number,Custom label (SKU),Quantity", "100000000001,MUG,12"),
        {"MUG": 12},
        stop="may be the SKU",
        remedy=("--map", "sku=Custom label (SKU)"),
    ),
]

FORMS = [
    Case(
        "gbk-sku",
        text("sku,on_hand", "茶杯,12", encoding="gbk"),
        {"茶杯": 12},
        stop="--encoding gbk",
        remedy=("--encoding", "gbk"),
    ),
    Case(
        "gbk-header",
        text("货号,数量", "MUG,12", encoding="gbk"),
        {"MUG": 12},
        options=("--map", "sku=货号,on_hand=数量"),
        stop="--encoding gbk",
        remedy=("--encoding", "gbk"),
    ),
    Case(
        "cp1252-sku",
        text("sku,on_hand", "crème,12", encoding="cp1252"),
        {"crème": 12},
        stop="--encoding cp1252",
        remedy=("--encoding", "cp1252"),
    ),
    Case(
        "chinese-stock-list",
        text(
            "库存表",
            "序号,商品编码,商品名称,条码,仓库,库存数量,单价",
            "1,MUG,杯子,2001,东仓,12,3.50",
            "2,POT,茶壶,,西仓,5,9",
            encoding="utf-16",
        ),
        APART,
        warehouses=CHINESE_NAMED,
        items={"MUG": ("杯子", "2001"), "POT": ("茶壶", "")},
    ),
    Case(
        "chinese-two-codes",
        text("货号,商品编码,数量", "M,MUG,12"),
        {"MUG": 12},
        stop="two columns sku",
        remedy=("--map", "sku=商品编码"),
    ),
    Case(
        "console-chinese-heads",
        text("SKU名称,SKU编码,锁定Qty,库存Qty", "杯子,MUG,2,12"),
        {"MUG": 12},
        stop=RIVAL,
        remedy=("--map", "on_hand=库存Qty"),
    ),
    Case(
        "chinese-time",
        text("sku,on_hand,as_of", "MUG,12,2026年1月26日 08:15", "POT,5,20260126081500"),
        BOTH,
        note="it is a feed",
    ),
    Case("console-feed", text("sku,on_hand,as_of", "MUG,12,2026-01-26 08:00"), {"MUG": 12}, note="it is a feed"),
    Case("console-title", text("Stock list", "sku,on_hand", "MUG,12"), {"MUG": 12}),
    Case("console-short-row", text("sku,warehouse,on_hand", "MUG,2,12", "POT,5"), stop="the row has 2 cells"),
    Case(
        "console-stray-quote",
        text("sku\ttitle\ton_hand", 'MUG\t"Big mug\t12', "POT\tpot\t5", 'PIPE\tpipe 12"\t30'),
        BOTH | {"PIPE": 30},
        stop="is not closed on this line",
        remedy=["--unquoted"],
    ),
    Case(
        "title-begins-with-quote",
        text("sku\titem-name\tquantity", 'JUG\t"Tall" jug\t48', "CUP\tCup\t7"),
        {"JUG": 48, "CUP": 7},
        items={"JUG": ('"Tall" jug', ""), "CUP": ("Cup", "")},
    ),
    Case(
        "two-stray-quotes",
        text("sku\tnote\tqty", 'MUG\t"Big\t12', 'POT\t"Tall" pot\t5'),
        BOTH,
        stop="unexpected text",
        remedy=["--unquoted"],
    ),
    Case("other-folder", workbook(sheet(HEAD, ("MUG", 12), ("POT", 5)), folder="book"), BOTH),
    Case("1025-columns", text("sku,on_hand" + ",x" * 1023, "MUG,1"), stop="the limit is 1024"),
    Case(
        "unknown-headings",
        gzip.compress(text("Lager 1", "Nr;Menge;Name", "MUG;12;Becher")),
        {"MUG": 12},
        stop='--map sku=COLUMN,on_hand=COLUMN; found "Nr;Menge;Name"',
        remedy=("--map", "sku=Nr,on_hand=Menge"),
    ),
]

ITEMS = [
    Case("items-plain", text("sku,item_name,barcode", "MUG,Mug,2001"), {}, items={"MUG": ("Mug", "2001")}),
    Case("items-barcodes-only", text("SKU;EAN;Price", "MUG;4006381333931;3"), {}, items={"MUG": ("", "4006381333931")}),
    Case(
        "items-barcode", text("sku,item_name,barcode,log_index", "MUG,Mug,2.00012E+12,"), stop="converted to a number"
    ),
    Case(
        "items-with-a-quantity",
        text("sku,name,Bestand", "MUG,Mug,12"),
        {"MUG": 12},
        stop=RIVAL,
        remedy=("--map", "on_hand=Bestand"),
        items={"MUG": ("Mug", "")},
    ),
    Case(
        "stock-with-names",
        workbook(sheet(("SKU", "Name", "On hand"), ("MUG", "Mug", 12), ("POT", "", 5))),
        BOTH,
        items={"MUG": ("Mug", "")},
    ),
    Case(
        "stock-with-bad-barcode",
        text("sku,name,barcode,qty", "MUG,Mug,2.00012E+12,12"),
        {"MUG": 12},
        items={"MUG": ("Mug", "")},
        note="converted to a number",
    ),
    Case(
        "stock-with-names-in-gbk",
        text("sku,name,qty", "MUG,杯子,12", encoding="gbk"),
        {"MUG": 12},
        items={},
        note="--encoding gbk",
    ),
    Case("stock-with-two-names", text("sku,name,Name,qty", "MUG,Mug,Mug,12"), {"MUG": 12}, items={"MUG": ("Mug", "")}),
    Case(
        "stock-beside-a-catalog",
        workbook({"Items": row("sku", "name") + row("MUG", "Mug")} | sheet(HEAD, ("MUG", 12))),
        {"MUG": 12},
    ),
    Case("feed-with-names", text("sku,name,qty", "MUG,Mug,12"), {"MUG": 12}, options=NOW, items={}),
]

COST_SHEET = row("sku", "unit_cost") + row("MUG", 3)
COSTS = [
    Case(
        "cost-of-all-units",
        text("sku,Qty,Cost,Avg cost", "MUG,10,35,3.50"),
        {"MUG": "3.50"},
        "costs",
        stop="may be the unit cost",
        remedy=("--map", "unit_cost=Avg cost"),
    ),
    Case(
        "cost-currency",
        text("sku,cost,currency", "MUG,3,USD", "POT,700,JPY"),
        {"MUG": "3.00", "POT": "700.00"},
        "costs",
        stop="a second currency",
        remedy=("--ignore", "currency"),
    ),
    Case(
        "cost-currency-czech", text("sku,cost,Měna", "MUG,3,EUR", "POT,700,CZK"), kind="costs", stop="a second currency"
    ),
    Case(
        "cost-one-currency",
        text("sku,cost,currency", "MUG,3,USD", "POT,7,USD"),
        {"MUG": "3.00", "POT": "7.00"},
        "costs",
    ),
    Case(
        "cost-warehouse",
        text("sku,warehouse,unit_cost", "MUG,2,9", "POT,1,1"),
        {"MUG": "9.00", "POT": "1.00"},
        "costs",
        note="columns not read: warehouse",
    ),
    Case(
        "cost-two-sheets",
        workbook({"Sheet": COST_SHEET, "Old": COST_SHEET}),
        {"MUG": "3.00"},
        "costs",
        stop="several sheets",
        remedy=("--sheet", "Sheet"),
    ),
    Case(
        "cost-chinese",
        text("货号,成本价", "MUG,3"),
        {"MUG": "3.00"},
        "costs",
        options=("--map", "sku=货号,unit_cost=成本价"),
    ),
    Case("cost-chinese-unmapped", text("商品编码,单位成本", "MUG,3.5"), {"MUG": "3.50"}, "costs"),
    Case(
        "cost-shopify",
        text("Handle,Variant SKU,Cost per item", "a,'00417,3", "b,,2"),
        {"00417": "3.00"},
        "costs",
        note="line 3: skipped",
    ),
    Case(
        "cost-small",
        workbook(sheet(("sku", "unit_cost"), ("MUG", number("5.0000000000000002E-5")))),
        {"MUG": "0.00005"},
        "costs",
    ),
    Case(
        "cost-decimal-comma",
        text("sku;cost", "MUG;1,234"),
        {"MUG": "1.234"},
        "costs",
        stop="decimal comma",
        remedy=("--decimal", "comma"),
    ),
    Case(
        "cost-thousands",
        text("sku;cost", "MUG;1.234"),
        kind="costs",
        options=("--decimal", "comma"),
        stop="thousands separator",
    ),
]

CASES = [*TOTALS, *WAREHOUSES, *QUANTITIES, *IDS, *FORMS, *ITEMS, *COSTS]


def variants(case: Case) -> list[Case]:
    """The same table as other programs would save it. Empty unless the case is plain comma-separated UTF-8."""
    try:
        content = case.content.decode()
    except UnicodeDecodeError:
        return []
    table = [line.split(",") for line in content.splitlines()]
    if set(content) & set('";\t') or len({len(cells) for cells in table}) > 1:
        return []
    backwards = "".join(";".join(f'"{cell}"' for cell in reversed(cells)) + "\r\n" for cells in table)
    typed: list[Sequence[str | int]] = [
        [int(c) if c.isdigit() and c[0] != "0" else c for c in cells] for cells in table
    ]
    forms = {
        "backwards": backwards.encode("utf-16"),
        "tabs": gzip.compress(content.replace(",", "\t").rstrip("\n").encode("utf-8-sig")),
        "workbook": workbook(sheet(*(["", *cells] for cells in typed))),
    }
    return [dataclasses.replace(case, name=f"{case.name}-{name}", content=data) for name, data in forms.items()]
