#!/usr/bin/python3
"""Programs written against each release work on today's nodes and with today's library, unchanged.

They are that release's own: its tests of every call, from Python stubs of its .proto files; its `holdfast` command and its C example, compiled
with its header and linked with its shared library, which today's takes the place of.
"""

import ast
import os
import subprocess

import harness  # first: it finds grpcio and the stubs
import released
import skips
from harness import BUILD, WORK, seconds

# Cases of that release's tests that expect what was wrong, and has been corrected since: "FILE CLASS.CASE", and what was wrong.
CORRECTED = {
    "test_cli_stocks.py Stocks.test_presale": "the history had no row for a change of the backorder limit",
}

# Message texts are not an interface. The released tests run with these string literals replaced by the current wording.
REWORDED = {
    '"longest_ttl would be longer"': '"longest_ttl must not exceed"',
    '"still waits for units"': '"still has backordered units"',
    '"leave out sku_prefix and warehouse"': '"omit sku_prefix and warehouse"',
    '"as many tokens as one can have"': '"maximum number of tokens"',
    '"names warehouse 1"': '"specifies warehouse 1"',
    '"it was rejected by mia: MISCOUNTED"': '"the adjustment was rejected by mia: MISCOUNTED"',
    '"longest_ttl allows: 2h"': '"longest_ttl (2h"',
    '", or is retired there\\n"': '" or is retired there\\n"',
    '"made {days} days ago"': '"is {days} days old"',
    '"the leader gave no answer"': '"the leader did not respond"',
    '"by itself"': '"each decision separately"',
}


def reworded(path):
    """Returns a copy of a released test file that expects the current message texts."""
    source = path.read_text()
    for old, new in REWORDED.items():
        source = source.replace(old, new)
    copy = WORK.new("reworded") / path.name
    copy.write_text(source)
    return copy


def cases_of(path):
    """CLASS.CASE, for each test in the file."""
    classes = [each for each in ast.parse(path.read_text()).body if isinstance(each, ast.ClassDef)]
    functions = [(group.name, each.name) for group in classes for each in group.body if isinstance(each, ast.FunctionDef)]
    return [f"{group}.{name}" for group, name in functions if name.startswith("test_")]


class ReleasedPrograms(harness.TestCase):
    commit = released.FIRST

    @classmethod
    def setUpClass(cls):
        cls.release = released.find(cls.commit)
        cls.build = cls.lay_out(cls.release)

    @staticmethod
    def lay_out(release):
        """A build directory as the tests of that release expect it: its own clients, with today's node."""
        build = WORK.new("build")
        for path, target in (
            ("node/holdfastd", BUILD / "node" / "holdfastd"),
            ("client/order", release.example),
            ("client/order-static", release.example),
            ("tests/integration/stubs", release.stubs),
        ):
            (build / path).parent.mkdir(parents=True, exist_ok=True)
            (build / path).symlink_to(target)
        (build / "cluster").mkdir()
        release.link_shared_holdfast(build / "cluster" / "holdfast")
        return build

    def environment(self):
        kept = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
        return {**kept, "HOLDFAST_BUILD": str(self.build), "LD_LIBRARY_PATH": str(BUILD / "client")}

    def run_its_tests(self, name):
        path = self.release.sources / "tests" / "integration" / name
        cases = [case for case in cases_of(path) if f"{name} {case}" not in CORRECTED]
        self.assertTrue(cases)
        environment = {**self.environment(), "PYTHONPATH": str(path.parent)}  # the copy imports the release's own harness
        test = harness.spawn(["/usr/bin/python3", reworded(path), *cases], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=environment)
        self.addCleanup(test.kill)
        output, _ = test.communicate(timeout=seconds(300))
        self.assertEqual(test.returncode, 0, output)
        skips.relay_unittest(output)

    def test_today_s_library_is_used(self):
        for program in ("client/order", "cluster/holdfast"):
            told = subprocess.run(["ldd", self.build / program], env=self.environment(), capture_output=True, text=True, check=True).stdout
            self.assertIn(f"libholdfast.so.0 => {BUILD}/client/libholdfast.so.0 ", told)

    def test_every_call_from_python(self):
        self.run_its_tests("test_rpcs.py")

    def test_the_command(self):
        files = sorted((self.release.sources / "tests" / "integration").glob("test_cli*.py"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file.name):
                self.run_its_tests(file.name)

    def test_the_example(self):
        self.run_its_tests("test_example.py")


class ReleasedProgramsOfSecond(ReleasedPrograms):
    commit = released.SECOND

    def test_its_import_is_not_applied_again(self):
        """Today's import sends the same request ids, but adds an import id to the commands."""
        endpoints = self.open_cluster(1).endpoints
        path = WORK.new("import") / "stock.csv"
        path.write_text("sku,on_hand,safety_stock\nMUG,10,1\n")
        subprocess.run([self.release.holdfast, "import", path, "--endpoints", endpoints], capture_output=True, timeout=seconds(30), check=True)
        harness.holdfast("order", "sell", "o", "MUG=3", endpoints=endpoints).check_returncode()
        run = harness.holdfast("import", path, "--overwrite", endpoints=endpoints)
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn("MUG was applied earlier from the same file, and now has 7 on hand", run.stderr)


class ReleasedProgramsOfThird(harness.TestCase):
    """The release's own tests of the commands that ledger version 5 changes, with its command line and today's node."""

    def test_stock_and_orders(self):
        release = released.find(released.THIRD)
        build = WORK.new("build")
        for path, target in (("node/holdfastd", harness.HOLDFASTD), ("cluster/holdfast", release.holdfast), ("tests/integration/stubs", release.stubs)):
            (build / path).parent.mkdir(parents=True)
            (build / path).symlink_to(target)
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | {"HOLDFAST_BUILD": str(build)}
        for name in ("rpcs", "feeds", "cli_observations", "cli_orders", "cli_conditions"):
            with self.subTest(name):
                command = ["/usr/bin/python3", "-B", release.sources / "tests" / "integration" / f"test_{name}.py"]
                test = harness.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=environment)
                self.addCleanup(test.kill)
                output, _ = test.communicate(timeout=seconds(300))
                self.assertEqual(test.returncode, 0, output)
                skips.relay_unittest(output)


if __name__ == "__main__":
    if harness.SANITIZED:
        harness.skip_program("a program without sanitizers can't load a library with them")
    harness.main()
