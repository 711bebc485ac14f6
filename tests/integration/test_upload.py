#!/usr/bin/python3
"""The console's upload: the node has a child process read the file, and neither a file nor a child can harm it.

What the readers make of each kind of file is in tests/console/test_files.py.
"""

import gzip
import io
import os
import pathlib
import select
import shutil
import time
import zipfile
from typing import Any

import harness
import test_mode
from harness import WORK, seconds, wait_until
from holdfast.v1.ledger_pb2 import Grant, RemoveUserRequest
from load import Load
from test_access import AccessCase
from uploads import Upload, UploadError, read_table

from cluster import Cluster

MIB = 1 << 20
HEADER = b"sku,on_hand\n"

# Stands in for `holdfast --read-table`. It records its process id, and then executes its input.
SCRIPTED_READER = """#!/usr/bin/python3 -I
import json, os, pathlib, resource, signal, sys, time
pathlib.Path(__file__).with_name(f"started-{os.getpid()}").touch()
exec(sys.stdin.read())
"""
HANG = b"signal.pause()"


def install_with_scripted_reader() -> pathlib.Path:
    """Returns a copy of holdfastd that finds the scripted reader beside it."""
    directory: pathlib.Path = WORK.new("programs")
    (directory / "holdfast").write_text(SCRIPTED_READER)
    (directory / "holdfast").chmod(0o755)
    return pathlib.Path(shutil.copy(harness.HOLDFASTD, directory))


def started_readers(program: pathlib.Path) -> set[int]:
    return {int(path.name.removeprefix("started-")) for path in program.parent.glob("started-*")}


def exists(pid: int) -> bool:
    """A zombie exists too."""
    return pathlib.Path(f"/proc/{pid}").exists()


def workbook(rows: str, strings: bytes = b"") -> bytes:
    main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
    office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    relationships = (
        '<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">{}</Relationships>'
    )
    link = '<Relationship Id="{0}" Type="' + office + '/{0}" Target="{1}"/>'
    parts = {
        "_rels/.rels": relationships.format(link.format("officeDocument", "xl/workbook.xml")),
        "xl/workbook.xml": f'<workbook xmlns="{main}" xmlns:r="{office}"><sheets>'
        '<sheet name="Stock" sheetId="1" r:id="worksheet"/></sheets></workbook>',
        "xl/_rels/workbook.xml.rels": relationships.format(
            link.format("worksheet", "worksheets/sheet1.xml") + link.format("sharedStrings", "sharedStrings.xml")
        ),
        "xl/worksheets/sheet1.xml": f'<worksheet xmlns="{main}"><sheetData>{rows}</sheetData></worksheet>',
        "xl/sharedStrings.xml": f'<sst xmlns="{main}">'.encode() + strings + b"</sst>",
    }
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, text in parts.items():
            archive.writestr(name, text)
    return content.getvalue()


def row_of(*texts: str) -> str:
    return "<row>" + "".join(f'<c t="inlineStr"><is><t>{text}</t></is></c>' for text in texts) + "</row>"


def many_rows(count: int) -> bytes:
    return HEADER + b"".join(b"S%d,1\n" % number for number in range(count))


class Files(harness.TestCase):
    """With the real reader, while orders continue."""

    def setUp(self) -> None:
        self.cluster = self.open_cluster(1)
        self.address = self.cluster.nodes[0].client_address

    def refusal(self, content: bytes, **request: object) -> str:
        """Returns the message, whether the node or the reader has refused the file."""
        try:
            reading = read_table(self.address, content, **request)
        except UploadError as error:
            self.assertEqual(error.code, "invalid_argument", error)
            return str(error)
        self.assertNotIn("levels", reading)
        return str(reading["stops"][0]["text"])

    def test_the_request_supplies_options_warehouses_and_the_time_zone(self) -> None:
        reading = read_table(
            self.address,
            "编号甲;warehouse;on_hand;as_of\n茶杯;北仓;12;2020-01-02 08:00\n".encode("gbk"),
            options={"encoding": "gbk", "map": "sku=编号甲"},
            warehouses=[{"warehouse": 7, "name": "北仓"}],
            zones=["Nowhere/Unknown", "+08:00"],
        )
        level = {"line": 2, "sku": "茶杯", "warehouse": 7, "onHand": 12, "policy": {}}
        self.assertEqual(reading["levels"], [{**level, "asOf": "2020-01-02T00:00:00.000Z"}])

    def test_a_negative_net_figure_is_kept(self) -> None:
        content, options = HEADER + b"MUG,-2\n", {"as-of": "now", "net-of": "confirmed"}
        self.assertEqual(read_table(self.address, content, options=options)["levels"][0]["onHand"], -2)

    def test_a_workbook_is_read(self) -> None:
        reading = read_table(self.address, workbook(row_of("sku", "on_hand") + row_of("MUG", "12")))
        self.assertEqual([(level["sku"], level["onHand"]) for level in reading["levels"]], [("MUG", 12)])

    def test_no_option_names_a_file_or_a_server(self) -> None:
        own_file = WORK.new("upload") / "holds.csv"
        own_file.write_text("order,sku,quantity\nA,MUG,1\n")
        for option, value in (("held", own_file), ("token-file", own_file), ("endpoints", self.address)):
            self.assertRegex(self.refusal(HEADER, options={option: str(value)}), f"unknown option.*{option}")

    def test_an_invalid_request_is_a_stop(self) -> None:
        for changes, problem in (
            ({"protocol": 1}, "different releases"),
            ({"purpose": "other"}, "purpose"),
            ({"options": {"map": 1}}, "neither text nor true"),
            ({"options": {"zone": "Nowhere"}}, "unknown time zone"),
            ({"options": {"net-of": "other"}}, "--net-of must be"),
            ({"warehouses": [{"warehouse": 0, "name": "A"}]}, "valid number"),
        ):
            self.assertIn(problem, self.refusal(HEADER, **changes))
        self.assertIn("not valid JSON", Upload(self.address, HEADER).send().result()["stops"][0]["text"])

    def test_the_largest_file_is_read(self) -> None:
        rows = b"".join(b"S%d,1,%s\n" % (number, b"x" * 2080) for number in range(10000))
        self.assertAlmostEqual(len(rows) / MIB, 20, delta=0.1)
        self.assertEqual(len(read_table(self.address, b"sku,on_hand,remark\n" + rows)["levels"]), 10000)

    def check_refusals_while_orders_continue(self, *cases: tuple[bytes, str]) -> None:
        node = self.cluster.nodes[0]
        load = Load(self.cluster, clients=1)
        self.addCleanup(load.stop)
        for content, problem in cases:
            with self.subTest(problem):
                before = node.resident_bytes()
                self.assertRegex(self.refusal(content), problem)
                load.wait_more(3)
                if not harness.SANITIZED:
                    self.assertLess(node.resident_bytes() - before, 64 * MIB)
        load.stop()
        load.check(self)

    def test_a_file_over_a_limit_is_refused(self) -> None:
        self.check_refusals_while_orders_continue(
            (HEADER + b" " * (22 * MIB), "limit of 20 MiB"),
            (many_rows(10001), "more than 10,000 rows"),
            (gzip.compress(HEADER + b"x" * MIB, 1), "line 2"),
            (b"sku,on_hand" + b",x" * 1023 + b"\nMUG,1\n", "1024"),
        )

    @test_mode.timing
    def test_a_file_that_expands_is_refused_before_the_time_limit(self) -> None:
        long_strings = (b"<si><t>" + b"x" * 30000 + b"</t></si>") * 8000
        long_skus = HEADER + b"".join(b"%0250d,1\n" % number for number in range(400000))
        cases = [
            (workbook(row_of("sku", "on_hand"), long_strings), "MiB"),
            (gzip.compress(long_skus, 1), "MiB of memory"),
        ]
        if harness.SANITIZED:  # such a build has no limit on memory, so only the limit on rows is left
            cases = [(gzip.compress(many_rows(100000), 1), "more than 10,000 rows")]
        self.check_refusals_while_orders_continue(*cases)


class Children(harness.TestCase):
    """With a reader that misbehaves."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.program = install_with_scripted_reader()
        cls.cluster = Cluster(1, program=cls.program)
        cls.addClassCleanup(cls.cluster.stop)
        cls.node = cls.cluster.nodes[0]
        cls.node.environment = {"HOLDFAST_TOKEN": "secret", "AWS_SECRET_ACCESS_KEY": "secret"}
        cls.cluster.start()

    def tearDown(self) -> None:
        wait_until(lambda: not any(map(exists, started_readers(self.program))), "every reader has been reaped")
        wait_until(lambda: self.accepted(2) == 2, "both slots are free again")

    def accepted(self, count: int) -> int:
        """Returns how many of these simultaneous uploads the node takes."""
        uploads = [Upload(self.node.client_address, b"print(1)") for _ in range(count)]
        total = 0
        for upload in reversed(uploads):
            try:
                total += upload.send().result()
            except UploadError as error:
                self.assertEqual(error.code, "resource_exhausted")
        return total

    def execute(self, script: bytes, headers: dict[str, str] | None = None) -> Any:
        return Upload(self.node.client_address, script, headers).send().result()

    def start_hanging(self, headers: dict[str, str] | None = None) -> Upload:
        before = started_readers(self.program)
        upload = Upload(self.node.client_address, HANG, headers).send()
        self.addCleanup(upload.connection.close)
        wait_until(lambda: started_readers(self.program) - before, "the reader has started")
        return upload

    def test_the_child_inherits_nothing_and_has_limits(self) -> None:
        script = """print(json.dumps({
            "descriptors": [fd for fd in range(1024) if os.path.exists(f"/proc/self/fd/{fd}")],
            "variables": [entry.split("=")[0] for entry in open("/proc/self/environ").read().split("\\0") if entry],
            "limits": [resource.getrlimit(getattr(resource, f"RLIMIT_{name}"))[0] for name in ("AS", "CPU", "CORE")],
            "directory": os.getcwd(), "niceness": os.nice(0), "arguments": sys.argv[1:]}))"""
        child = self.execute(script.encode())
        self.assertEqual(child["descriptors"], [0, 1, 2])
        self.assertLessEqual(set(child["variables"]), {"LD_LIBRARY_PATH", "TZDIR", "ASAN_OPTIONS", "UBSAN_OPTIONS"})
        self.assertEqual(child["limits"], [-1 if harness.SANITIZED else 192 * MIB, 10, 0])
        self.assertEqual((child["directory"], child["arguments"]), ("/", ["--read-table"]))
        self.assertEqual(child["niceness"], min(os.nice(0) + 5, 19))

    def test_a_crash_is_reported_and_logged(self) -> None:
        with self.assertRaisesRegex(UploadError, "internal: the file reader crashed with signal 11"):
            self.execute(b"print('{', flush=True); os.write(2, b'last \\xff words'); os.kill(os.getpid(), 11)")
        self.assertRegex(self.node.log_events("table-reader")[-1]["stderr"], "last .* words")
        with self.assertRaisesRegex(UploadError, "failed with exit status 3"):
            self.execute(b"sys.exit(3)")

    def test_exhausted_memory_is_reported_as_a_limit(self) -> None:
        with self.assertRaisesRegex(UploadError, "invalid_argument: the file exceeds the limit of 192 MiB"):
            self.execute(b"os.write(2, b'out of memory: 8 bytes could not be allocated'); os.abort()")

    def test_endless_output_is_cut_off(self) -> None:
        with self.assertRaisesRegex(UploadError, "limit of 12 MiB"):
            self.execute(b"while True: os.write(1, b'x' * 65536); os.write(2, b'y' * 65536)")

    def test_hanging_children_are_limited_in_number_and_end_with_their_calls(self) -> None:
        load = Load(self.cluster, clients=1)
        self.addCleanup(load.stop)
        uploads = [self.start_hanging(), self.start_hanging()]
        with self.assertRaisesRegex(UploadError, "resource_exhausted: this node is already reading 2 files"):
            Upload(self.node.client_address, HANG).result()
        load.wait_more(3)
        for upload in uploads:
            upload.connection.close()
        load.stop()
        load.check(self)

    def test_an_abandoned_upload_frees_its_slot(self) -> None:
        uploads = [Upload(self.node.client_address, HANG) for _ in range(2)]
        wait_until(lambda: self.accepted(1) == 0, "both slots are taken")
        for upload in uploads:
            upload.connection.send(upload.body[:-1])
            upload.connection.close()

    def test_stopping_the_node_kills_the_child(self) -> None:
        self.start_hanging()
        self.node.process.terminate()
        wait_until(lambda: self.node.log_events("draining"), "the node drains")
        self.assertEqual(self.node.terminate(), 0)  # the second signal ends the wait for calls
        self.node.start()
        self.cluster.wait_ready()

    def test_a_missing_reader_is_reported(self) -> None:
        reader = self.program.with_name("holdfast")
        moved = reader.rename(reader.with_name("moved"))
        with self.assertRaisesRegex(UploadError, "the program holdfast is missing"):
            self.execute(b"print(1)")
        packaged = self.program.parent.parent / "libexec/holdfastd/holdfast"  # as in the Debian package
        packaged.parent.mkdir(parents=True)
        moved.rename(packaged)
        self.assertEqual(self.execute(b"print(1)"), 1)
        packaged.rename(reader)

    @test_mode.timing
    def test_time_is_limited(self) -> None:
        begun = time.monotonic()
        hanging = self.start_hanging()
        # The limit of 10 s is lowered, because a busy machine may not grant that much before the other limit.
        with self.assertRaisesRegex(UploadError, "limit of 10 s of processor time"):
            self.execute(b"resource.setrlimit(resource.RLIMIT_CPU, (1, 2))\nwhile True: pass")
        with self.assertRaisesRegex(UploadError, "not read within the limit of 30 s"):
            hanging.result()
        self.assertLess(time.monotonic() - begun, 30 + seconds(5))

    @test_mode.timing
    def test_a_slow_upload_is_ended(self) -> None:
        begun = time.monotonic()
        upload = Upload(self.node.client_address, HANG * 100)
        for byte in upload.body:  # often enough that the connection does not count as stalled
            upload.connection.send(bytes([byte]))
            if select.select([upload.connection.sock], [], [], 1)[0]:
                break
        with self.assertRaisesRegex(UploadError, "did not arrive within 120 s"):
            upload.result()
        self.assertLess(time.monotonic() - begun, 120 + seconds(5))


class Roles(AccessCase):
    size = 1

    @classmethod
    def prepare(cls, node: Any) -> None:
        cls.program = node.program = install_with_scripted_reader()

    def upload(self, name: str, grant: Grant | None, script: bytes = b"print(json.dumps('read'))") -> Upload:
        headers = {}
        if grant is not None:
            self.set_user(name, grant)
            headers["Authorization"] = f"Bearer {self.add_token(name)}"
        return Upload(self.cluster.nodes[0].client_address, script, headers)

    def test_only_the_roles_read_and_stock_may_upload(self) -> None:
        for name, grant, code in (
            ("nobody", None, "unauthenticated"),
            ("seller", Grant(role=Grant.SELL), "permission_denied"),
        ):
            with self.assertRaisesRegex(UploadError, code):
                self.upload(name, grant).result()  # the answer comes before any content is sent
        self.assertEqual(started_readers(self.program), set())
        self.assertEqual(self.upload("keeper", Grant(role=Grant.STOCK, warehouse=2)).send().result(), "read")
        self.assertEqual(self.upload("reader", Grant(role=Grant.READ, warehouse=2)).send().result(), "read")
        # Readers cannot take the slot that an import needs.
        before = started_readers(self.program)
        self.addCleanup(self.upload("slow", Grant(role=Grant.READ), HANG).send().connection.close)
        wait_until(lambda: started_readers(self.program) - before, "the reader has started")
        with self.assertRaisesRegex(UploadError, "resource_exhausted: this node is already reading 1 file"):
            self.upload("second", Grant(role=Grant.READ)).result()
        self.assertEqual(self.upload("importer", Grant(role=Grant.STOCK)).send().result(), "read")

    def test_the_refusal_explains_that_anonymous_does_not_count(self) -> None:
        self.set_user("anonymous", Grant(role=Grant.READ))
        remove = RemoveUserRequest(user="anonymous", request_id="remove-anonymous")
        self.addCleanup(self.cluster.leader().stubs.ledger.RemoveUser, remove, timeout=seconds(10))
        message = "permission_denied: .* stock, or read that does not come from the user anonymous, but 'shop' has"
        with self.assertRaisesRegex(UploadError, message):
            self.upload("shop", Grant(role=Grant.AVAILABILITY)).result()


if __name__ == "__main__":
    harness.main()
