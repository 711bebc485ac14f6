#!/usr/bin/python3
"""Exports and reports as .xlsx workbooks: what a spreadsheet program sees, what comes back, and the limits."""

import concurrent.futures
import csv
import gzip
import io
import json
import os
import pathlib
import re
import subprocess
import time
import zipfile

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
import libreoffice
from holdfast.v1 import ledger_pb2 as api
from import_case import USAGE, FeedCase
from libreoffice import FRAGILE_SKUS, Cell
from uploads import Upload, request_line

from cluster import new_address

# An import would alter or refuse these, unless it knows that they are meant.
DOUBTFUL_SKUS = ("'=1+1", "'007", " padded ", "12.0", "5.36E+05", "Total", "#N/A", "NULL", 'a<&>"b', "_x0041_", "茶")
SKUS = (*FRAGILE_SKUS, *DOUBTFUL_SKUS)
EXPIRES = f"{time.gmtime().tm_year + 2}-02-27"


class Shop(FeedCase):
    environment = {"TZ": "Asia/Shanghai"}

    def setUp(self):
        super().setUp()
        rows = [{"sku": sku, "on_hand": 30, "item_name": f"={sku}", "barcode": f"00{i}"} for i, sku in enumerate(SKUS)]
        self.load("".join(f"{json.dumps(row)}\n" for row in rows), "--exact-ids")
        self.load(f"sku,lot,expires,on_hand\nMILK,007,{EXPIRES},5\nMILK,1E5,2099-03-31,6\n")
        self.costs = self.directory / "costs.csv"
        self.costs.write_text("sku,unit_cost\n00123,1250.125\n")

    def save(self, command, *options):
        path = self.directory / f"{'-'.join(command.split())}-{len(options)}.xlsx"
        self.holdfast(*command.split(), path, *options)
        return path

    def state(self):
        """All that the exports have, without what depends on the time of a change."""
        lines = [*self.json_lines("export", "stock"), *self.json_lines("export", "items")]
        ignored = ("log_index", "exported", "created_at", "updated_at", "last_index")
        return [{key: value for key, value in line.items() if key not in ignored} for line in lines]


class Files(Shop):
    def test_an_export_restores_every_id_in_another_zone(self):
        paths, before = [self.save("export stock"), self.save("export items")], self.state()
        self.endpoints, self.environment = self.open_cluster(1).endpoints, {"TZ": "America/Lima"}
        for path in paths:
            self.holdfast("import", path)
        self.assertEqual(*([line | {"version": 0} for line in state] for state in (self.state(), before)))

    def test_a_report_replaces_its_last_workbook_but_no_costs(self):
        for command in ("report value", "report movements"):
            path = self.save(command, "--costs", self.costs)
            self.assertEqual(self.save(command, "--costs", self.costs), path)
            self.assertIsNone(zipfile.ZipFile(path).testzip())
        self.assertEqual([path.name for path in self.directory.glob("*.xlsx.*")], [])

    def test_refusals_leave_the_file(self):
        path, fifo = self.directory / "kept.xlsx", self.directory / "device.xlsx"
        path.write_text("before")
        fifo.symlink_to("/dev/null")
        for arguments, message in (
            (("export", "stock", path, "-o", "json"), "cannot contain JSON"),
            (("export", "history", path), "name with .csv"),
            (("export", "stock", f"{path}.gz"), "name with .csv"),
            (("export", "stock", fifo), "not a regular file"),
            (("report", "movements", path, "--since", "1d", "--until", "2d"), "until"),
        ):
            self.assertIn(message, self.holdfast(*arguments, status=USAGE).stderr)
        self.assertEqual(path.read_text(), "before")
        self.assertEqual(sorted(self.directory.glob("*.xlsx*")), [fifo, path])

    def post(self, rows, **request):
        content = request_line(purpose="workbook", **request) + rows
        line, _, file = Upload(self.cluster.leader().client_address, content).send().message().partition(b"\n")
        return [stop["text"] for stop in json.loads(line)["stops"]], file

    def test_the_node_writes_the_rows_that_are_posted(self):
        stops, file = self.post(gzip.compress(b'["sku","on_hand"]\n["536366.0",7]\n'), summary=[["Period", "x"]])
        self.assertEqual(stops, [])
        self.assert_imports(file, {"536366.0": 7})

    def test_the_node_refuses_other_rows(self):
        wide, noise = json.dumps(["a"] * 65).encode(), (f'["{os.urandom(8000).hex()}"]\n' for _ in range(1600))
        for rows, message in (
            (b"", "incomplete"),
            (b'["a"]\n["b"]', "incomplete"),
            (b"[1]\n", "row 1 of the request is invalid"),
            (wide + b"\n", "row 1 of the request is invalid"),
            *((b'["a"]\n%s\n' % row, "row 2 ") for row in (b"[true]", b"[[]]", b'[{"decimal":"<f>"}]', b"{", b"[]")),
            (b'["a"]\n["%s"]\n' % (b"x" * 32768), "32,767 characters"),
            (b'["a"]\n' + b" " * (2 << 20), "limit of 1 MiB"),
            (gzip.compress(b'["a"]\n' + "".join(noise).encode(), 1), "limit of 11 MiB"),
        ):
            stops, file = self.post(rows)
            self.assertIn(message, stops[0])
            self.assertEqual(file, b"")


@libreoffice.required
class InLibreOffice(Shop):
    def test_each_kind_has_the_cells_of_its_csv(self):
        self.holdfast("order", "sell", "o", *(f"{sku}=2" for sku in FRAGILE_SKUS))
        self.holdfast("stock", "adjust", "00123", "-3", "--reason", "LOST")
        self.load("sku,on_hand\n" + "".join(f"{sku},0\n" for sku in FRAGILE_SKUS), "--warehouse", 2)  # stock-outs
        period, costs = ("--since", "1d", "--until", self.moment()), ("--costs", self.costs)
        commands = [
            ("report movements", *period, "--by", "occurred", "--cut-off", "5d", *costs),
            ("report value", *costs),
            ("export stock",),
            ("export items",),
            ("report abc", *period, *costs),
            *((f"report {kind}", *period) for kind in ("best-sellers", "turnover", "abc", "rates")),
            ("report reorder",),
            ("count due",),
        ]
        others = [("report expiring", "--within", "3660d"), ("report accuracy",), ("report movements", "--reasons")]
        books = libreoffice.read(*(self.save(*command) for command in (*commands, *others)))
        for (command, *options), book in zip((*commands, *others), books, strict=True):
            with self.subTest(command, options=options):
                text = self.holdfast(*command.split(), "-", *options).stdout
                heads, *rows = csv.reader(io.StringIO(text))
                self.assertEqual((book.heads, len(book.rows)), (heads, len(rows)))
                self.assertNotIn("formula", book.kinds())
                if (command, *options) in commands:
                    self.assertLessEqual({Cell("text", sku) for sku in FRAGILE_SKUS}, {row["sku"] for row in book.rows})
        movements, value, stock, *_ = books
        self.assertEqual({row["sku"] for row in stock.rows}, {Cell("text", sku) for sku in (*SKUS, "MILK")})
        row = next(row for row in stock.rows if row["lot"].shown == "007")
        self.assertEqual((row["on_hand"], row["expires"]), (("number", "5"), ("date", EXPIRES)))
        first = self.json_lines("export", "stock")[0]["created_at"]
        local = subprocess.check_output(["date", "-d", first, "+%F %T"], env=os.environ | self.environment, text=True)
        self.assertEqual(stock.rows[0]["created_at"], ("date", local.strip()))
        self.assertEqual(books[-3].rows[0]["expires"], ("date", EXPIRES))

        self.assertEqual(value.facts["value"], ("number", "31,253.125"))
        self.assertEqual(value.facts["As of"].kind, "date")
        self.assertRegex(" ".join(value.notes), "cost")
        self.assertEqual([movements.facts[label].kind for label in ("Period start", "Period end")], ["date", "date"])
        self.assertEqual(movements.facts["Time basis"].shown, "time of occurrence")
        self.assertEqual(movements.facts["Cut-off"].shown, "5d")
        self.assertRegex(" ".join(movements.notes), "not final")
        self.assertEqual(movements.facts["closing"], ("number", str(sum(self.levels().values()))))
        self.assertEqual(books[-1].facts["reason"].shown, "LOST")

    def test_an_edited_export_imports_only_the_edits(self):
        paths = [self.save("export stock"), self.save("export items")]
        stock, items = libreoffice.read(*paths)
        self.holdfast("order", "sell", "o", "123=4", "=1+1=1")
        expected = self.state()
        changes = {("00123", "on_hand"): 41, ("DEC-10", "safety_stock"): 2, ("'=1+1", "on_hand"): 7}
        edits = [(*stock.place(*cell), str(value)) for cell, value in changes.items()]
        new_row = [(len(stock.rows) + 1, column, typed) for column, typed in enumerate(("0099", "1", "8"))]
        libreoffice.edit((paths[0], edits + new_row), (paths[1], [(*items.place("1E5", "barcode"), "000777")]))
        for path in paths:
            self.assertIn("LibreOffice", zipfile.ZipFile(path).read("docProps/app.xml").decode())
            self.holdfast("import", path, "--overwrite")
        after = self.state()
        self.assertEqual([line["on_hand"] for line in after if line["sku"] == "0099"], [8])
        differences = {
            (new["sku"], key): value
            for old, new in zip(expected, [line for line in after if line["sku"] != "0099"], strict=True)
            for key, value in new.items()
            if value != old.get(key) and key not in ("available", "version")
        }
        self.assertEqual(differences, changes | {("1E5", "barcode"): "000777"})
        untouched = [line for line in expected if line["sku"] not in ("00123", "DEC-10", "'=1+1", "1E5")]
        self.assertEqual([line for line in untouched if line not in after], [])


class LargeLedger(grpc.GenericRpcHandler):
    """Serves pages of 1,000 stock levels or items. A real ledger of this size takes minutes to load."""

    def __init__(self, pages):
        self.pages = pages
        self.stock = api.ListStockResponse(log_index=9)
        self.items = api.SearchItemsResponse(log_index=9)
        for i in range(1000):
            stock = self.stock.stocks.add(sku=f"SKU-PAGE-{i:03}", warehouse=1, on_hand=i, available=i, version=1)
            stock.created_at.seconds = stock.updated_at.seconds = 1_790_000_000 + i
            self.items.items.add(sku=stock.sku)

    def answer(self, method, request):
        if method not in ("ListStock", "SearchItems"):
            return b""
        page = int(getattr(api, f"{method}Request").FromString(request).page_token or 0)
        reply = self.stock if method == "ListStock" else self.items
        reply.next_page_token = str(page + 1) if page + 1 < self.pages else ""
        return reply.SerializeToString().replace(b"PAGE", b"%04d" % page)

    def service(self, details):
        return grpc.unary_unary_rpc_method_handler(lambda body, _: self.answer(details.method.split("/")[-1], body))


class Large(harness.TestCase):
    def export(self, kind, pages):
        """Returns the exit status, the messages and the peak memory in bytes."""
        address, self.path = new_address(), harness.WORK.new("large") / "large.xlsx"
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [LargeLedger(pages)])
        server.add_insecure_port(address)
        server.start()
        self.addCleanup(server.stop, 0)
        command = [harness.HOLDFAST, "export", kind, self.path, "--endpoints", address]
        with harness.spawn(command, stderr=subprocess.PIPE, text=True) as export:
            # getrusage would include the memory of this process, from which that one was forked.
            status, peak = pathlib.Path(f"/proc/{export.pid}/status"), 0
            while found := re.search(r"VmHWM:\s+(\d+) kB", status.read_text()):
                peak = int(found[1]) << 10
                time.sleep(0.01)
            messages = export.stderr.read()
        return export.returncode, messages, peak

    def test_a_million_rows_need_little_memory(self):
        status, messages, memory = self.export("stock", 1000)
        self.assertEqual(status, 0, messages)
        self.assertIn("too large to be edited and imported again", messages)
        print(f"{memory >> 20} MiB of memory for a workbook of {self.path.stat().st_size >> 20} MiB")
        with zipfile.ZipFile(self.path).open("xl/worksheets/sheet1.xml") as sheet:
            tail = b""
            while block := sheet.read(1 << 24):  # checks the CRC at the end
                tail = (tail + block)[-2000:]
        self.assertRegex(tail, rb'<c r="A1000001"[^>]*><is><t[^>]*>SKU-0999-999<')
        if not harness.SANITIZED:
            self.assertLess(memory, 100 << 20)

    def test_a_smaller_export_has_no_warning(self):
        self.assertEqual(self.export("stock", 3)[:2], (0, ""))

    def test_more_rows_than_a_sheet_has_are_refused(self):
        status, messages, _ = self.export("items", 1049)
        self.assertEqual(status, USAGE)
        self.assertRegex(messages, r"1,048,576 rows; .* \.csv")
        self.assertEqual(list(self.path.parent.iterdir()), [])


if __name__ == "__main__":
    harness.main()
