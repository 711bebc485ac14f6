#!/usr/bin/python3
"""What scripts and programs rely on in the previous release is still there: verbs, options, exit statuses and JSON of the commands, the names, numbers
and layouts of the C library. Each is taken from that release's own programs and header, and looked for in today's."""

import json
import re
import subprocess

import harness  # first: it finds grpcio and the stubs
import released
from harness import BUILD, HOLDFAST, HOLDFASTD, SOURCES, WORK, seconds, wait_until

NOBODY = ("--endpoints", "127.0.0.1:1", "--timeout", "200ms")
ORDERS = "time,invoice,stock_code,quantity\n2010-12-01 08:26,536365,85123A,6\n2010-12-01 08:27,536365,71053,2\n2010-12-02 09:00,C536379,85123A,-1\n"
# Each verb as scripts use it, refusals and wrong usage too.
LEDGER_STEPS = (
    ("stock", "set", "TEAPOT", 10, "--reason", "RECEIVE", "--actor", "ann", "--remark", "first", "--trace-id", "t-1"),
    ("stock", "set", "TEAPOT", 10, "--expected-version", 0),
    ("stock", "set", "MUG", 4, "--warehouse", 2),
    ("stock", "adjust", "TEAPOT", 5, "--reason", "RECEIVE", "--request-id", "r-1"),
    ("stock", "adjust", "TEAPOT", 5, "--reason", "RECEIVE", "--request-id", "r-1"),
    ("stock", "adjust", "TEAPOT", 5),
    ("stock", "get", "TEAPOT", "NONE"),
    ("stock", "list"),
    ("stock", "check", "TEAPOT=2", "MUG=4@2"),
    ("stock", "check", "TEAPOT=200"),
    ("order", "reserve", "o-1", "TEAPOT=3", "MUG=2@2"),
    ("order", "reserve", "o-1", "TEAPOT=3", "MUG=2@2"),
    ("order", "reserve", "o-2", "TEAPOT=99", "NONE=1"),
    ("order", "reserve", "o-3", "TEAPOT=1", "--ttl", "1h"),
    ("order", "deduct", "o-1", "TEAPOT=1"),
    ("order", "get", "o-1"),
    ("order", "deduct", "o-1"),
    ("order", "release", "o-1"),
    ("order", "release", "o-3"),
    ("order", "release", "o-never-seen"),
    ("order", "get", "o-none"),
    ("stock", "history", "TEAPOT"),
    ("stock", "history", "NONE"),
    ("stock", "get", "TEAPOT", "--stale"),
    ("stock", "get"),
    ("stock", "get", "TEAPOT", "--no-such-option"),
    ("stock", "get", "TEAPOT", *NOBODY),
    ("order", "reserve", "o-4", "TEAPOT=1", *NOBODY),
)
CLUSTER_STEPS = (
    ("cluster", "status"),
    ("cluster", "verify"),
    ("cluster", "snapshot"),
    ("cluster", "upgrade"),
    ("cluster", "upgrade", "--to", 999),
    ("cluster", "add", 9, "127.0.0.1:2"),
    ("cluster", "promote", 9, "--no-wait"),
    ("cluster", "remove", 9),
    ("cluster", "transfer-leader"),
    ("cluster", "status", *NOBODY),
    ("bench", "--duration", "100ms", "--clients", 2),
)
# What is another one each time, of what is told about stocks and orders.
VARIES = re.compile(r"(^|_)(at|time|age|index|request_id|attempts|message|error)$")
ALL_VARIES = re.compile("")


def run_steps(program, cluster, orders):
    """What each step answered: (step, exit status, the JSON lines)."""
    wait_until(
        lambda: all(each.HasField("clock") for node in cluster.nodes for each in node.status(5).members), "the nodes have not told of themselves", 30
    )
    answers = []
    for step in (*LEDGER_STEPS, *CLUSTER_STEPS, ("replay", orders, "--stock", 100)):
        if "--stale" in step:  # any node may answer it
            cluster.wait_equal_digests()
        endpoints = () if "--endpoints" in step else ("--endpoints", cluster.endpoints)
        run = subprocess.run([str(each) for each in (program, *step, *endpoints, "-o", "json")], capture_output=True, text=True, timeout=seconds(60), check=False)
        assert program != HOLDFAST or "warning:" not in run.stderr, f"{step}: {run.stderr}"
        answers.append((step, run.returncode, [json.loads(line) for line in run.stdout.splitlines()]))
    return answers


class Commands(harness.TestCase):
    def help_of(self, program, *words):
        return subprocess.run([program, *words, "--help"], capture_output=True, text=True, check=True).stdout

    def options_in(self, text):
        """Name -> whether a value follows it."""
        found = re.findall(r"^ +(?:-\w, )?(--[a-z-]+)( \S+)?", text, re.MULTILINE)
        self.assertTrue(found, text)
        return {name: bool(value) for name, value in found}

    def assertOptionsKept(self, was, now):
        self.assertEqual(self.options_in(was), {name: value for name, value in self.options_in(now).items() if name in self.options_in(was)})

    def test_options_of_the_node(self):
        self.assertOptionsKept(self.help_of(released.holdfastd()), self.help_of(HOLDFASTD))

    def test_verbs_and_their_options(self):
        verbs = re.findall(r"^  ([a-z-]+(?: [a-z-]+){0,2})  ", self.help_of(released.holdfast()), re.MULTILINE)
        self.assertGreater(len(verbs), 20)
        programs = (released.holdfast(), HOLDFAST)
        common = {each: subprocess.check_output([each, "help", "options"], text=True) for each in programs}
        for verb in verbs:
            with self.subTest(verb):
                self.assertOptionsKept(*(self.help_of(each, *verb.split()) + common[each] for each in programs))

    def test_answers(self):
        """The same commands, by that release's program and by today's, to its nodes and to today's."""
        orders = WORK.new("orders") / "orders.csv"
        orders.write_text(ORDERS)
        expected = None
        for program, node in ((released.holdfast(), released.holdfastd()), (HOLDFAST, released.holdfastd()), (released.holdfast(), HOLDFASTD), (HOLDFAST, HOLDFASTD)):
            cluster = self.open_cluster(3, election_timeout_ms=1000, program=node)
            answers = run_steps(program, cluster, orders)
            expected = expected or answers
            for (step, status, lines), (_, status_now, lines_now) in zip(expected, answers):
                with self.subTest(" ".join(map(str, step)), program=str(program), node=str(node)):
                    self.assertEqual(status_now, status, lines_now)
                    self.assertIsNone(released.difference(lines, lines_now, VARIES if step in LEDGER_STEPS else ALL_VARIES), lines_now)
            cluster.stop()


# Structs that the library alone makes, one at a time: they may have grown at their end. All others are made by programs, or stand in arrays.
MAY_GROW = {
    "hf_results", "hf_stock_list", "hf_availability", "hf_history", "hf_fetching", "hf_status", "hf_verification", "hf_snapshot",
    "hf_membership", "hf_leadership", "hf_upgrade",
    "hf_stock_details", "hf_stock_place", "hf_stock_sum", "hf_stock_sums", "hf_warehouse_list", "hf_adjustment_list", "hf_settings", "hf_user_list",
    "hf_transfer_list", "hf_count_list", "hf_counted_list", "hf_order_list", "hf_event", "hf_backup", "hf_backup_part",
    "hf_history_sums", "hf_past_stock_list", "hf_incremental_backup",
    "hf_v1_command_result", "hf_v1_history_row", "hf_v1_waiting_adjustment", "hf_v1_transfer_on_its_way", "hf_log",
    "hf_v1_get_report_response", "hf_v1_report_row", "hf_v1_reorder_advice", "hf_v1_stock", "hf_v1_order", "hf_v1_warehouse", "hf_v1_grant",
    "hf_v1_order_line", "hf_v1_transfer_progress", "hf_v1_counted_line", "hf_v1_check_stock_response",
    "hf_v1_get_availability_response", "hf_v1_count", "hf_v1_movement_summary",
}  # fmt: skip
# The name of a function pointer, or of any other member.
MEMBER = re.compile(r"\(\*(\w+)\)\([^;]*;|(\w+)(?:\[[^]]*\])*;")


class Library(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.include = released.sources() / "client" / "include"
        cls.header = subprocess.run(
            ["cc", "-E", "-P", cls.include / "holdfast" / "holdfast.h"], capture_output=True, text=True, check=True
        ).stdout

    def names_in(self, library):
        told = subprocess.run(["nm", "-D", "--defined-only", "--with-symbol-versions", library], capture_output=True, text=True, check=True).stdout
        return {line.split()[-1] for line in told.splitlines() if " hf_" in line}

    def test_every_function_is_there(self):
        was = self.names_in(released.built("client/order").with_name("libholdfast.so.0"))
        self.assertGreater(len(was), 30)
        self.assertEqual(was - self.names_in(BUILD / "client" / "libholdfast.so.0"), set())

    def figures(self):
        """C expressions for all that a compiled program has taken from the header: layouts, and the numbers of enums."""
        structs = re.findall(r"typedef struct (hf_\w+) \{(.*?)\} \1;", self.header, re.DOTALL)
        enums = re.findall(r"typedef enum hf_\w+ \{(.*?)\}", self.header, re.DOTALL)
        self.assertGreater(len(structs), 20)
        self.assertGreater(len(enums), 5)
        for name, body in structs:
            for field in re.findall(r"(\w+);", body):
                yield f"offsetof({name}, {field})"
                yield f"sizeof((({name} *)0)->{field})"
            if name not in MAY_GROW and not re.match(r"\s*\w+ size;", body):  # a struct that begins with its size may grow, too
                yield f"sizeof({name})"
        for body in enums:
            yield from re.findall(r"\bHF_\w+", body)

    def measured(self, include):
        directory = WORK.new("layout")
        rows = "".join(f'    printf("%s %lld\\n", "{each}", (long long)({each}));\n' for each in self.figures())
        (directory / "layout.c").write_text(f"#include <holdfast/holdfast.h>\n#include <stdio.h>\n\nint main(void)\n{{\n{rows}}}\n")
        subprocess.run(["cc", "-I", include, "layout.c", "-o", "layout"], cwd=directory, check=True)
        return subprocess.run([directory / "layout"], capture_output=True, text=True, check=True).stdout.splitlines()

    def test_layouts_and_numbers_are_the_same(self):
        self.assertEqual(self.measured(self.include), self.measured(SOURCES / "client" / "include"))

    def members_in(self, include):
        """Returns the source that includes all headers, and the names of each struct's members."""
        source = "".join(f"#include <holdfast/{path.name}>\n" for path in sorted((include / "holdfast").glob("*.h")))
        text = subprocess.run(["cc", "-E", "-P", "-I", include, "-"], input=source, capture_output=True, text=True, check=True).stdout
        structs = re.findall(r"^(?:typedef )?struct (hf_\w+) \{(.*?)^\}", text, re.DOTALL | re.MULTILINE)
        return source, {name: ["".join(each) for each in MEMBER.findall(body)] for name, body in structs}

    def evaluate(self, include, source, expressions):
        directory = WORK.new("padding")
        rows = "".join(f'    printf("%zu\\n", {each});\n' for each in expressions)
        (directory / "padding.c").write_text(f"{source}#include <stdio.h>\n\nint main(void)\n{{\n{rows}}}\n")
        subprocess.run(["cc", "-I", include, "padding.c", "-o", "padding"], cwd=directory, check=True)
        return [int(each) for each in subprocess.run([directory / "padding"], capture_output=True, text=True, check=True).stdout.split()]

    def test_no_new_member_lies_in_released_padding(self):
        """A released program may leave padding uninitialized, so the library must not read a member from it."""
        include = SOURCES / "client" / "include"
        old_source, old = self.members_in(self.include)
        source, new = self.members_in(include)
        self.assertGreater(len(old), 20)
        added = [(name, member) for name in sorted(old.keys() - MAY_GROW) for member in new[name] if member not in old[name]]
        sizes = self.evaluate(self.include, old_source, [f"sizeof(struct {name})" for name, _ in added])
        offsets = self.evaluate(include, source, [f"offsetof(struct {name}, {member})" for name, member in added])
        self.assertEqual([each for each, size, offset in zip(added, sizes, offsets, strict=True) if offset < size], [])

    def test_sources_compile_with_today_s_header(self):
        """Those that use all of it: that release's example, and its `holdfast` command."""
        sources = released.sources()
        files = [sources / "client" / "examples" / "order.c", *sorted((sources / "cluster").rglob("*.c"))]
        self.assertGreater(len(files), 20)
        flags = ["-std=c17", "-D_GNU_SOURCE", '-DHOLDFAST_VERSION="0"', "-Wall", "-Werror", "-fsyntax-only"]
        includes = [SOURCES / "client" / "include", sources / "cluster", released.holdfast().parent]
        includes += [each for each in (*sources.glob("*/include"), *sources.glob("support/*/include")) if each.parent.name != "client"]
        run = subprocess.run(["cc", *flags, *(f"-I{each}" for each in includes), *files], capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)


if __name__ == "__main__":
    harness.main()
