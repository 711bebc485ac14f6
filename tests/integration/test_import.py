#!/usr/bin/python3
"""`holdfast import` reports how it reads a file, and refuses to guess: layouts, unread columns, shop exports, workbooks and limits."""

import gzip
import io
import os
import select
import struct
import subprocess
import time
import zipfile
from collections.abc import Sequence
from unittest import mock

import harness
from harness import HOLDFAST, seconds
from import_case import REFUSED, USAGE, ImportCase
from workbooks import DAY, PADDED, TIME, number, row, workbook

# For each kind of table with two columns: its header, and the command that takes the file's path.
READERS = (
    (b"sku,on_hand\n", ("import",)),
    (b"sku,name\n", ("import",)),
    (b"sku,counted\n", ("count", "submit", "c", "--counted-at", "now", "--file")),
    (b"sku,cost\n", ("report", "value", "--costs")),
)
BASE = "sku,warehouse,on_hand\nMUG,1,50\nPOT,1,30\nMUG,2,9\n"


def utc(ahead: int, form: str = "%Y-%m-%d %H:%M:%S") -> str:
    """The time so many seconds from now."""
    return time.strftime(form, time.gmtime(time.time() + ahead))


class Layouts(ImportCase):
    def test_the_report(self) -> None:
        messages = self.assert_imports("Article,Description,Qty.,warehouse\nMUG,Blue,12,2\n", {"MUG@2": 12})
        self.assertEqual(
            messages.splitlines(),
            [
                f"holdfast import: {self.directory}/file is read as a stock list, with Article as sku, Qty. as on_hand",
                "holdfast import: columns read: Article, Qty., warehouse",
                "holdfast import: columns not read: Description",
            ],
        )
        self.assertIn("is read as a list of warehouses\n", self.load("warehouse,enabled\n2,yes\n"))

    def test_our_names_beside_those_of_a_shop(self) -> None:
        self.load(BASE)
        self.assert_imports("id,sku,warehouse_id,quantity\n1,CUP,2,12\n2,PAN,3,7\n", {"CUP@2": 12, "PAN@3": 7})
        self.assertIn(
            "is read as open holds, with order_no as order",
            self.assert_imports("order_no,sku,quantity\nA-1,MUG,2\nA-2,POT,1\n", {}),
        )
        self.load("Order #,Product ID,Qty\nA-3,POT,4\n")
        self.assertEqual(self.levels("reserved"), {"MUG": 2, "POT": 5, "MUG@2": 0, "CUP@2": 0, "PAN@3": 0})
        until = utc(3 * 86400, "%Y-%m-%d 10:30")
        messages = self.load(
            f"order_id,sku,quantity,expire_time\nB-1,MUG,3,{until}:30\nB-2,MUG,4,{utc(-60)}\n", "--zone", "UTC"
        )
        self.assertIn("order B-2 skipped: its hold expired", messages)
        self.assertEqual(
            self.json_lines("order", "get", "B-1")[0]["order"]["expires_at"][:13], until.replace(" ", "T")[:13]
        )

    def test_available_and_reserved(self) -> None:
        self.assertIn(
            "on_hand is available plus reserved",
            self.assert_imports("sku,available,reserved\nMUG,12,3\nPOT,7,0\n", {"MUG": 15, "POT": 7}),
        )

    def test_ambiguous_headers(self) -> None:
        both = "order_id,sku,on_hand,reserved\n7,MUG,12,3\n"
        self.assert_stops(
            both, 'as a stock list, use --ignore "order_id", and to read it as open holds, use --ignore "on_hand"'
        )
        self.assert_imports(both, {"MUG": 12}, "--ignore", "order_id")
        two = "sku,Quantity,Stock\nPOT,1,2\n"
        self.assert_stops(two, 'choose one with --map on_hand="Quantity" or --map on_hand="Stock"')
        self.assert_imports(two, {"POT": 2}, "--map", "on_hand=stock")
        self.assert_imports("sku,quantity,in_stock\nPAN,5,1\n", {"PAN": 5})

    def test_map(self) -> None:
        numbered = "Item,Part Number,Description,Qty\n1,MUG,Blue mug,12\n2,POT,Garden pot,7\n"
        self.assertIn('--map sku="Part Number"', self.assert_stops(numbered, "with Item as sku"))
        self.assert_imports(numbered, {"MUG": 12, "POT": 7}, "--map", "sku=Part Number")
        presta = "Product ID;Active (0/1);Name *;Reference #;Quantity;Minimal quantity;Warehouse\n1;1;Cup;CUP;12;1;0\n"
        self.assert_stops(presta, '--map sku="Reference #"')
        self.assert_imports(presta, {"CUP": 12}, "--map", "sku=Reference #")
        self.assert_stops("Nr;Menge\nPAN;3\n", "use --map sku=COLUMN,on_hand=COLUMN")
        self.assert_imports('{"Nr": "PAN", "Menge": 3}\n', {"PAN": 3}, "--map", "sku=nr,on_hand=menge")
        for mapping, message in (
            ("sku", "is invalid"),
            ("price=b", "is invalid"),
            ("sku=a,sku=b", "second time"),
            ("warehouse=Site", "no column Site"),
        ):
            self.assert_stops("sku,on_hand,a,b\nX,1,2,3\n", message, "--map", mapping)

    def test_unread_columns_that_would_change_the_result(self) -> None:
        self.assert_imports(
            "sku,qty,location,state,is_deleted\nMUG,5,North,new,0\nPOT,5,North,used,false\n", {"MUG": 5, "POT": 5}
        )
        for column, first, second in (
            ("Location", "North", "South"),
            ("is_deleted", "0", "1"),
            ("Status", "active", "Deleted"),
            ("Order Ref", "", "A-1"),
        ):
            with self.subTest(column):
                text = f"sku,qty,{column}\nA{column},1,{first}\nB{column},2,{second}\n"
                self.assert_stops(text, f'line 3: the column "{column}" is not read')
                self.assert_imports(text, {f"A{column}": 1, f"B{column}": 2}, "--ignore", column)
        self.assert_imports("sku,qty,del_flag\nCUP,1,0\nPAN,2,1\n", {"CUP": 1}, "--map", "deleted_at=del_flag")
        self.assert_stops(
            '{"sku": "A", "qty": 1}\n{"sku": "B", "qty": 1, "archived": true}\n',
            'line 2: the column "archived" is not read',
        )
        holds = "order,sku,quantity,state\no1,MUG,1,open\no2,MUG,2,cancelled\n"
        self.assert_stops(holds, '--map status="state"')
        self.load(holds, "--map", "status=state")
        self.assertEqual(self.levels("reserved")["MUG"], 1)
        self.assert_stops(f"order,sku,quantity,Valid Until\no3,MUG,1,{utc(600)}\n", '--map until="Valid Until"')

    def test_too_many_unknown_locations(self) -> None:
        rows = "".join(f"MUG,Shop {each},1\n" for each in range(1002))
        self.assertIn(",...", self.assert_stops("sku,warehouse,qty\n" + rows, "the limit of 1000 unknown locations"))

    def test_a_history_export(self) -> None:
        self.holdfast("stock", "set", "MUG", 1000)
        for options in ((), ("--json",)):
            self.assert_stops(
                self.holdfast("export", "history", *options).stdout, "this is a history export", "--overwrite"
            )
        self.assert_stops("sku,op,available\nMUG,SET,0\n", "indicates a history of changes", "--overwrite")

    def test_versions(self) -> None:
        self.load(
            "sku,on_hand,version\n0012,5,4\n1.10,6,9\nMUG,50,2\n", "--overwrite"
        )  # an export, into an empty ledger
        mangled = "sku,warehouse,on_hand,reserved,available,version\n12,1,5,0,5,1\n1.1,1,6,0,6,1\n03/01/26,1,7,0,7,1\n"
        for options in (("--dry-run",), ()):
            messages = self.load(mangled, "--overwrite", *options, status=REFUSED)
            self.assertEqual(messages.count("has a version, but no such stock level exists"), 3)
        self.assertEqual(self.levels(), {"0012": 5, "1.10": 6, "MUG": 50})
        self.assertIn(
            "not read: id, version\n",
            self.assert_imports("id,sku,quantity,version\n1,MUG,44,17\n", {"MUG": 44}, "--overwrite"),
        )
        self.assertIn(
            "has changed since", self.load("sku,quantity,version\nMUG,40,17\n", "--overwrite", status=REFUSED)
        )


class Cells(ImportCase):
    def test_rows_without_a_quantity_and_negative_stock(self) -> None:
        self.assert_stops(
            "sku,qty\nMUG,12\nSHIRT,\n", 'line 3: sku "SHIRT" has no quantity; fill it in, or use --skip-empty'
        )
        self.assertIn("line 3: skipped", self.assert_imports("sku,qty\nMUG,12\nSHIRT,\n", {"MUG": 12}, "--skip-empty"))
        self.assert_stops("SKU,Quantity\nPOT,-2\n", "use --negative-as-zero to import oversold stock as 0")
        self.assertIn(
            "line 2: a negative quantity is imported as 0",
            self.assert_imports("SKU,Quantity\nPOT,-2\n", {"POT": 0}, "--negative-as-zero"),
        )

    def test_spellings(self) -> None:
        self.assert_imports(
            "sku;on_hand\nA;1,200.00\nB;1.200,00\nC;1,234,567\nD;1\u00a0500\n",
            {"A": 1200, "B": 1200, "C": 1234567, "D": 1500},
        )
        self.assert_imports('sku,name,on_hand\nPIPE,Pipe 12" long,30\n', {"PIPE": 30})
        old = "order,sku,quantity,until\no1,A,1,01/02/2020 10:00\n"
        self.assert_stops(old, "is ambiguous (day or month first)")
        self.assertIn("expired at 2020-02-01", self.load(old, "--dates", "day-first"))

    def test_skus_that_a_spreadsheet_has_changed(self) -> None:
        text = 'sku;on_hand\n\'00417;1\n"=""00418""";1\n4006381333931,00;1\n#NV;1\nErr:502;1\n'
        self.assert_stops(text, "5 invalid lines")
        self.assert_imports(
            text, dict.fromkeys(("'00417", '="00418"', "4006381333931,00", "#NV", "Err:502"), 1), "--exact-ids"
        )
        self.assert_imports(self.holdfast("export", "stock").stdout, {})

    def test_a_quote_that_would_hide_rows(self) -> None:
        text = 'sku\tproduct-name\tquantity\nMUG\t"Sunny mug, white\t12\nPOT\tGarden pot\t7\nPIPE\tPipe 12"\t30\nVASE\tVase\t4\n'
        self.assert_stops(text, "line 2: the quote that opens cell 2 is not closed")

    def test_count_files(self) -> None:
        self.load(BASE)
        self.holdfast("count", "open", "c")
        submit = ("count", "submit", "c", "--counted-at", "now", "--file")
        self.assertIn(
            '"Actual" is not read',
            self.holdfast(*submit, self.write("SKU,Quantity,Actual\nMUG,50,41\n"), status=USAGE).stderr,
        )
        self.assertIn(
            "is for one warehouse",
            self.holdfast(*submit, self.write("sku,qty,warehouse\nMUG,1,1\nMUG,1,2\n"), status=USAGE).stderr,
        )
        path = self.write("SKU,Quantity,Counted Quantity\nMUG,50,41\nPOT,30,28\n")
        self.assertIn(
            'counted="Quantity" or --map counted="Counted Quantity"', self.holdfast(*submit, path, status=USAGE).stderr
        )
        messages = self.holdfast(*submit, path, "--map", "counted=Counted Quantity").stderr
        self.assertIn("is read as a count, with Counted Quantity as counted\n", messages)
        self.assertIn("columns not read: Quantity\n", messages)
        self.assertEqual(
            {line["sku"]: line["counted"] for line in self.json_lines("count", "show", "c")[1:]}, {"MUG": 41, "POT": 28}
        )

    def test_batch_files(self) -> None:
        for line in ("stock set \u201cTEA\u201d 5\n", "stock set TEA 5 --reason=\u201eX\u201c\n"):
            self.assertIn("typographic quotes", self.holdfast("batch", self.write(line), status=USAGE).stderr)
        self.holdfast("batch", self.write("stock set B4 5\r\nstock set Bob\u2019s 2\r\n".encode("utf-16")))
        self.assertEqual(self.levels(), {"B4": 5, "Bob\u2019s": 2})


class Platforms(ImportCase):
    SHOPIFY = "Handle,Title,Option1 Name,Option1 Value,SKU,HS Code,COO,"
    STATES = "Location,Bin name,Incoming (not editable),Unavailable (not editable),Committed (not editable),Available (not editable),On hand (current),On hand (new)\n"

    def name_warehouses(self, *names: str) -> None:
        """Registers them from number 2 on."""
        for warehouse, name in enumerate(names, 2):
            self.holdfast("warehouse", "put", warehouse, "--name", name)

    def test_a_single_location(self) -> None:
        rows = "mug,Mug,,,MUG,,,North,,0,0,3,9,12,\npot,Pot,,,POT,,,North,,not stocked,not stocked,not stocked,not stocked,not stocked,\n"
        messages = self.assert_imports(self.SHOPIFY + self.STATES + rows, {"MUG": 12})
        for part in (
            "read as a Shopify inventory export",
            '"North" is warehouse 1',
            "line 3: skipped",
            "line 2: on_hand includes Committed units",
        ):
            self.assertIn(part, messages)
        self.assert_imports(self.SHOPIFY + "North Shop\ncup,Cup,,,CUP,,,12\n", {"CUP": 12})
        self.assert_stops("sku,warehouse,on_hand\nPAN,North,1\n", 'no warehouse is named "North"')
        self.name_warehouses("South")
        self.assert_stops(self.SHOPIFY + "North Shop\npan,Pan,,,PAN,,,12\n", "South (2)")
        self.assert_imports("source_code,sku,status,quantity\ndefault,JUG,1,2\n", {"JUG": 2})

    def test_warehouse_0_beside_others_gets_a_note(self) -> None:
        note = (
            "warehouse 00 is read as warehouse 1; if it is a separate warehouse, give it a number with --location 00="
        )
        content = "sku,warehouse,on_hand\nF,00,5\nF,01,7\n"
        self.assertIn("--location 00=NUMBER", self.assert_stops(content, "is a duplicate"))
        self.assert_stops(content, "would be merged", "--sum-duplicates")
        self.assertNotIn("is read as warehouse", self.assert_imports(content, {"F@3": 5, "F": 7}, "--location", "00=3"))
        self.assertIn(note, self.assert_imports("sku,warehouse,on_hand\nG,2,1\nG,00,4\n", {"G@2": 1, "G": 4}))
        self.assertIn(note, self.load("source_code,sku,status,quantity\n00,H,1,2\n2,H,1,3\n"))
        self.assertIn(note, self.load("order,sku,warehouse,quantity\no,G,00,1\no,G,2,1\n"))
        self.assertNotIn("is read as warehouse", self.load("sku,warehouse,on_hand\nI,00,5\nJ,00,7\n"))

    def test_names_that_differ_only_in_case(self) -> None:
        header = "sku,warehouse,on_hand\n"
        given = ("--location", "Bonn=7,bonn=8")
        self.assert_imports(header + "A,bonn,1\nA,Bonn,2\n", {"A@8": 1, "A@7": 2}, *given)
        self.assert_stops(header + "B,BONN,1\n", "differ only in case", *given)
        self.assert_imports(header + "B,BONN,1\n", {"B@7": 1}, "--location", "Bonn=7")
        self.name_warehouses("Berlin", "berlin", "Default", "DEFAULT")
        self.assert_imports(header + "C,berlin,1\nC,Berlin,2\n", {"C@3": 1, "C@2": 2})
        self.assert_stops(header + "D,BERLIN,1\n", "matches several warehouses")
        self.assert_stops(header + "D,berlin,1\n", "differ only in case", "--location", "Berlin=2")
        self.assert_stops("source_code,sku,status,quantity\ndefault,D,1,2\n", "matches several warehouses")
        self.assert_imports(self.SHOPIFY + "berlin\ne,E,,,E,,,4\n", {"E@3": 4})

    def test_shopify(self) -> None:
        older = (
            self.SHOPIFY
            + "Location,Incoming,Unavailable,Committed,Available,On hand\nmug,Mug,,,MUG,,,North,0,4,3,5,12\npot,Pot,,,POT,,,South,0,0,0,7,7\n"
        )
        self.assert_stops(older, 'a second location, "South"')
        self.name_warehouses("north", "South")
        self.assert_imports(older, {"MUG@2": 12, "POT@3": 7})
        self.assertEqual((self.levels("inspection")["MUG@2"], self.levels("available")["MUG@2"]), (4, 8))
        rows = "a,A,,,'0041,,,North,,0,0,0,5,5,8\nb,B,,,,,,North,,0,0,0,5,5,\nc,C,,,CUP,,,South,,0,0,0,-2,-2,\n"
        messages = self.assert_imports(self.SHOPIFY + self.STATES + rows, {"0041@2": 8, "CUP@3": 0})
        self.assertIn("line 3: skipped, because the row has no SKU", messages)
        wide = self.SHOPIFY + 'North,"1 Main St, Leeds"\npan,Pan,,,PAN,,,3,not stocked\njug,Jug,,,JUG,,,0,4\n'
        self.assert_imports(wide, {"PAN@2": 3, "JUG@2": 0, "JUG@7": 4}, "--location", "1 Main St, Leeds=7")
        products = "Handle,Variant SKU,Variant Inventory Tracker,Variant Inventory Qty,Status\ntee,TEE,shopify,6,archived\ntee,,,,\ngift,GIFT,,0,active\n"
        self.assert_imports(products, {"TEE": 6})
        self.assert_imports(
            "Title,URL handle,SKU,Inventory tracker,Inventory quantity\nHat,hat,HAT,shopify,2\n", {"HAT": 2}
        )

    def test_one_sku_in_several_units(self) -> None:
        for content, options in (
            ("sku,on_hand,Unit\nROPE,5,pcs\nROPE,20,m\n", ()),
            ("sku,on_hand,Unit\nROPE,5,pcs\nROPE,20,m\n", ("--sum-duplicates",)),
            ("sku,warehouse,on_hand,UoM\nROPE,1,5,EA\nROPE,1,20,Metres\n", ("--sum-duplicates",)),
            ("sku,warehouse,on_hand,单位\nROPE,1,5,件\nROPE,2,20,桶\n", ("--as-of", "now")),
            ("sku,warehouse,qty,Sales UOM,Stock UOM\nROPE,1,5,EA,EA\nROPE,2,20,EA,M\n", ()),
            ("sku,lot,expires,on_hand,unit\nROPE,A,2099-01-31,5,roll\nROPE,B,2099-01-31,20,m\n", ()),
        ):
            messages = self.assert_stops(content, 'line 3: sku "ROPE" has rows with different units', *options)
            self.assertIn("different SKUs", messages)
            self.assertIn("if the units are equal, use --ignore", messages)
            self.assertNotRegex(messages, "--map|--sum")
        rows = "A,1,5,pcs,\nA,2,1,EA,\nA,3,2,,\nA,4,7,m,2026-01-01\nB,1,20,m,\n"
        self.assert_imports("sku,warehouse,on_hand,Unit,deleted_at\n" + rows, {"A": 5, "A@2": 1, "A@3": 2, "B": 20})
        stores = "sku,on_hand,Unit\nC,1,North\nC,2,South\n"
        self.assert_stops(stores, '--map warehouse="Unit"', "--sum-duplicates")
        sized = "sku,on_hand,Unit\nD,5,pcs\nD,20,m\n"
        self.assert_imports(sized, {"D-pcs": 5, "D-m": 20}, "--map", "sku=sku+Unit")

    def test_only_known_units_differ(self) -> None:
        pairs = [("pcs", other) for other in ("-", "N/A", "Nos", "Stck")]
        pairs += [("EA", "Item"), ("Units", "Unit(s)"), ("pr", "pair")]
        rows = "".join(f"S{n},1,5,{first}\nS{n},2,0,{second}\n" for n, (first, second) in enumerate(pairs))
        levels = {f"S{n}{place}": units for n in range(len(pairs)) for place, units in (("", 5), ("@2", 0))}
        self.assert_imports("sku,warehouse,qty,Unit\n" + rows, levels, "--as-of", "now")
        self.load("order_id,sku,quantity,Unit\no1,S0,1,pcs\no2,S0,2,Nos\n")
        self.assertEqual(self.levels("available")["S0"], 2)
        content = "sku,warehouse,qty,Unit\nA,1,0,-\nA,2,5,pcs\nA,3,2,set\n"
        self.assert_stops(content, '"set" here and "pcs" in line 3')
        self.assert_imports(content, {"A": 0, "A@2": 5, "A@3": 2}, "--ignore", "Unit")

    def test_a_purchase_or_sales_unit_is_not_the_unit_of_the_quantity(self) -> None:
        for sku, heading in (("A", "Purchase UOM"), ("B", "Sales Unit"), ("C", "Sales UOM")):
            content = f"sku,warehouse,qty,{heading},Stock UOM\n{sku},1,10,BOX,EA\n{sku},2,5,CASE,EA\n"
            self.assert_imports(content, {sku: 10, f"{sku}@2": 5})

    def test_magento(self) -> None:
        sources = "source_code,sku,status,quantity\nnorth,MUG,1,12.0000\nsouth,MUG,0,7.0000\n"
        messages = self.assert_stops(sources, '--location "north=NUMBER,south=NUMBER"')
        self.assertIn('the file has a second location, "south"', messages)
        self.assertIn("as warehouse; if quantity excludes reserved units", messages)
        locations = ("--location", "north=1,south=2")
        self.assert_stops(sources, "shows as out of stock", *locations)
        self.assert_imports(sources, {"MUG": 12, "MUG@2": 7}, *locations, "--ignore", "status")
        products = "sku,store_view_code,attribute_set_code,product_type,qty,is_in_stock\nTEE,,Default,configurable,0.0000,1\nTEE-S,,Default,simple,5.0000,1\nTEE-S,de,Default,simple,,\n"
        self.assert_imports(products, {"TEE-S": 5})

    def test_woocommerce(self) -> None:
        rows = "1,simple,MUG,Mug,1,12\n2,variable,SHIRT,Shirt,1,\n3,variation,SHIRT-S,Shirt,1,parent\n4,simple,POT,Pot,backorder,'-2\n"
        self.assertIn(
            "lines 3, 4: skipped",
            self.assert_imports('ID,Type,SKU,Name,"In stock?",Stock\n' + rows, {"MUG": 12, "POT": 0}),
        )

    def test_square(self) -> None:
        self.name_warehouses("Main St", "Uptown")
        header = "Token,Item Name,Variation Name,SKU,Archived,Current Quantity Main St,New Quantity Main St,Current Quantity Uptown,New Quantity Uptown\n"
        rows = "T1,Mug,Regular,MUG,N,4,,6,9\nT2,Pot,Regular,POT,Y,1,,,\nT3,Repair,Regular,,N,,,,\n"
        self.assert_imports(header + rows, {"MUG@2": 4, "MUG@3": 9, "POT@2": 1})

    def test_amazon(self) -> None:
        listings = 'item-name\tseller-sku\tquantity\tproduct-id\tfulfillment-channel\n"Sunny" mug\tMUG\t12\tB01\tDEFAULT\nPot\tPOT\t\tB02\tAMAZON_EU\n'
        self.assert_imports(listings, {"MUG": 12})
        self.assert_imports("sku\tasin\tprice\tquantity\nCUP\tB03\t9.99\t3\nPAN\tB04\t9.99\t\n", {"CUP": 3})
        self.assert_imports(
            "seller-sku\tWarehouse-Condition-code\tQuantity Available\nJUG\tSELLABLE\t5\nJUG\tUNSELLABLE\t1\n",
            {"JUG": 5},
        )
        fba = "sku\tasin\tmfn-fulfillable-quantity\tafn-warehouse-quantity\tafn-fulfillable-quantity\nHAT\tB05\t\t9\t6\nTEE\tB06\t2\t0\t0\n"
        self.assert_imports(fba, {"HAT@5": 6, "TEE": 2, "TEE@5": 0}, "--location", "FBM=1,FBA=5")


class Workbooks(ImportCase):
    HEADER = row("SKU", "On\nhand")

    def test_cells(self) -> None:
        strings = ["<r><t>MU</t></r><r><t>G</t></r><rPh><t>magu</t></rPh>", "<t>a_x005F_x0041_, &quot;b&quot;</t>"]
        rows = row("Stock report") + row("SKU", "", "On\nhand", at=3)
        rows += row('<c t="s"><v>0</v></c>', '<c r="C4"><v>11.999999999999998</v></c>', "a note")
        rows += row('<c t="s"><v>1</v></c>', "two\nlines", "<c><f>1+2</f><v>3</v></c>")
        rows += row(number(417, PADDED), "", 1) + row(number("4.006381333931E12"), "", 1200, at=9)
        levels = {"MUG": 12, 'a_x0041_, "b"': 3, "00417": 1, "4006381333931": 1200}
        self.assertIn('(sheet "Stock")', self.assert_imports(workbook({"Stock": rows}, strings), levels))
        self.assert_stops(workbook({"Stock": rows + row("POT", "", "x", at=12)}, strings), 'line 12: on_hand "x"')

    def test_values_that_are_lost(self) -> None:
        for cells, settings, message in (
            ((number(46082, DAY), 1), "", "was converted to a date"),
            ((number("1.2345678901234568E17"), 1), "", "was converted to a number"),
            (("MUG", "<c><f>1+2</f><v/></c>"), "", "result is not stored"),
            (("MUG", "<c><f>1+2</f><v>0</v></c>"), '<calcPr fullCalcOnLoad="1"/>', "result is not stored"),
            (("MUG", '<c t="e"><v>#REF!</v></c>'), "", "is not a whole number"),
            (('<c t="s"><v>7</v></c>', 1), "", "text is missing"),
        ):
            self.assert_stops(workbook({"S": self.HEADER + row(*cells)}, settings=settings), message)

    def test_dates(self) -> None:
        for days, settings in (("43831.4375", ""), ("42369.4375", '<workbookPr date1904="1"/>')):
            rows = row("order", "sku", "quantity", "until") + row("o1", "MUG", 1, number(days, TIME))
            self.assertIn(
                "expired at 2020-01-01 10:30", self.load(workbook({"S": rows}, settings=settings), "--zone", "UTC")
            )

    def test_sheets(self) -> None:
        sheets = {
            "Notes": row("Read me"),
            "Empty": "",
            ".Old": self.HEADER + row("MUG", 1),
            "May": self.HEADER + row("MUG", 2),
        }
        self.assert_imports(workbook(sheets), {"MUG": 2})
        two = workbook(sheets | {"June": self.HEADER + row("POT", 3)})
        self.assert_stops(two, 'choose one with --sheet: "May", "June"')
        self.assert_stops(two, 'no sheet "July"', "--sheet", "July")
        self.assert_imports(two, {"POT": 3}, "--sheet", "june")

    def test_other_archives(self) -> None:
        out = io.BytesIO()
        with zipfile.ZipFile(out, "w") as archive:
            archive.writestr("stock.csv", BASE)
        self.assert_stops(out.getvalue(), "not an .xlsx workbook")
        self.assert_stops(workbook({"S": self.HEADER})[:-30], "is damaged")
        self.assert_stops(workbook({"S": self.HEADER}, prolog='<!DOCTYPE x [<!ENTITY a "b">]>'), "document type")


class Limits(harness.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.holdfast = [HOLDFAST, "--endpoints", cls.open_class_cluster(1).endpoints]

    def assert_refused(self, content: bytes, message: str, command: Sequence[str] = ("import",)) -> str:
        """Reads the file with 300 MB of address space, except under sanitizers, which reserve terabytes."""
        path = harness.WORK.new("limits") / "file"
        path.write_bytes(content)
        cap = [] if harness.SANITIZED else ["prlimit", "--as=307200000", "--"]
        run = subprocess.run(
            [*cap, *self.holdfast, *command, path], capture_output=True, text=True, timeout=seconds(30), check=False
        )
        self.assertEqual(run.returncode, USAGE, run.stderr)
        self.assertIn(message, run.stderr)
        return run.stderr

    def test_four_gibibytes_in_a_gzip(self) -> None:
        holds = gzip.compress(b"order,sku,quantity\n") + gzip.compress(b"A,MUG,1\n" * 2**19) * 1024
        self.assert_refused(holds, "order A exceeds the limit of 100000 rows")
        stock = gzip.compress(b"sku,on_hand\n") + gzip.compress(b"A,1\n" * 2**20) * 1024
        self.assertEqual(
            self.assert_refused(stock, "stopped reading after 1,000 invalid lines").count("is a duplicate"), 20
        )

    if not harness.SANITIZED:

        def test_a_stock_list_larger_than_memory_is_sorted_on_disk(self) -> None:
            rows = b"".join(b"%0250d,1\n" % each for each in (*range(400_000), 0))
            self.assert_refused(gzip.compress(b"sku,on_hand\n" + rows, 1), "is a duplicate of line 2;")

        @mock.patch.dict(os.environ, TMPDIR="/nonexistent")
        def test_rows_that_do_not_fit_in_memory(self) -> None:
            rows = b"".join(b"%0250d,1\n" % each for each in range(400_000))
            for header, command in READERS:
                content = gzip.compress(header + rows, 1)
                self.assert_refused(content, "exceed the limit of 97 MiB of memory", command)

    def test_wide_and_long_lines(self) -> None:
        for header, command in READERS:
            self.assert_refused(header + b"A,1" + b"," * 1024, "line 2: too many fields; the limit is 1024", command)
            self.assert_refused(header + b"A," + b"1" * 70_000, "line 2: the record is longer than 64 KiB", command)
            self.assert_refused(b"x" * 70_000 + b"," + header, "line 1: the record is longer than 64 KiB", command)

    def test_a_long_json_line(self) -> None:
        self.assert_refused(
            gzip.compress(b'{"sku":"MUG","on_hand":1,"note":"' + b"x" * 70_000 + b'"}\n'),
            "line 1: the line is longer than 64 KiB",
        )

    def test_zip_bombs(self) -> None:
        bomb = workbook({"S": row("sku", "on_hand") + " " * (20 << 20)})
        self.assert_refused(bomb, "expands beyond the limit of 16 MiB")
        with zipfile.ZipFile(io.BytesIO(bomb)) as archive:
            size = struct.pack("<I", archive.getinfo("xl/worksheets/0.xml").file_size)
        self.assertRegex(
            self.assert_refused(bomb.replace(size, struct.pack("<I", 100)), "the workbook"), "expands beyond|is damaged"
        )
        self.assert_refused(workbook({"S": "<a>" * 100}), "nested too deeply")
        self.assert_refused(workbook({"S": '<a b="' + "x" * (2 << 20) + '"/>'}), "exceeds the limit of 1 MiB")
        self.assert_refused(
            workbook({"S": row(*['<c t="s"><v>0</v></c>'] * 900)}, ["<t>" + "x" * 60_000 + "</t>"]),
            "exceeds the limit of 64 KiB",
        )

    def test_sheets_styles_and_merged_ranges(self) -> None:
        self.assert_refused(workbook({str(each): "" for each in range(257)}), "the limit of 256 sheets")
        self.assert_refused(workbook({"S": ""}, formats=["0"] * 4097), "the limit of 4096 number formats")
        tables = workbook({"S": row("sku", "on_hand")}, table='ref="A1:B2"', table_count=257)
        self.assert_refused(tables, "the limit of 256 tables")
        wide = row("sku", "on_hand") + row("A", 1, "x" * 40_000) + row("B", "y" * 40_000)
        self.assert_refused(workbook({"S": wide}, merged=["C2:C3"]), "line 3: the row exceeds the limit of 64 KiB")

    def test_faults_are_printed_before_the_input_ends(self) -> None:
        process = harness.spawn(
            [*self.holdfast, "import", "-"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0
        )
        with process:
            process.stdin.write(b"sku,on_hand\nMUG,x\n" + b"".join(b"sku-%d,1\n" % each for each in range(100_000)))
            line = b""
            while b"line 2" not in line:
                self.assertTrue(select.select([process.stderr], [], [], seconds(10))[0], "no fault was printed")
                line = process.stderr.readline()
                self.assertTrue(line)
            process.stdin.close()
            self.assertEqual(process.wait(seconds(10)), USAGE)


if __name__ == "__main__":
    harness.main()
