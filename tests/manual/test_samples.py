#!/usr/bin/python3
"""Runs the commands and code samples of the manual, with one test for each page. See pages.py and run_page.py."""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

import pages

sys.path.insert(0, str(pages.SOURCES / "tests" / "integration"))

import harness  # noqa: E402

ISOLATED = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
if os.geteuid() != 0:
    ISOLATED.append("--map-root-user")
# A page spends most of its time waiting for the playground's first election, so the next ones are started early.
PAGES_AHEAD = 2
# The only programs on the samples' PATH, so that an unmarked `apt` or `systemctl` fails instead of changing the machine.
PROGRAMS = "as bash cat cc chown curl date grep grpc_python_plugin install jq ld mkdir openssl protoc sed sh sleep which".split()


def prepare(directory):
    """Makes the directory look like a built checkout, and returns the environment for the samples."""
    for name in ("archive", "backup/holdfast", "etc/holdfast", "var/lib", "build", ".programs"):
        (directory / name).mkdir(parents=True)
    for name in ("client", "proto"):
        (directory / name).symlink_to(pages.SOURCES / name)
    for name in ("client", "cluster", "gateway", "node"):
        (directory / "build" / name).symlink_to(harness.BUILD / name)
    for name in PROGRAMS:
        program = shutil.which(name)
        assert program is not None, f"{name} is not installed"
        (directory / ".programs" / name).symlink_to(program)
    # The Python client, with the messages that its build would generate.
    package = shutil.copytree(pages.SOURCES / "client/python/src/holdfast", directory / ".python" / "holdfast")
    shutil.copytree(harness.BUILD / "tests/integration/stubs/holdfast/v1", package / "v1")
    return {"PATH": str(directory / ".programs"), "HOME": str(directory), "USER": "reader", "LC_ALL": "C.UTF-8"}


def start_pages(sequence):
    """Returns the process that runs the pages on one playground, and the file with its output."""
    directory = harness.WORK.new(sequence[-1].stem)
    environment = prepare(directory)
    program = f"import sys; sys.path[:1] = {['.python', str(pathlib.Path(__file__).resolve().parent)]}"
    command = [shutil.which("unshare"), *ISOLATED[1:], sys.executable, "-B", "-c"]
    command += [program + "; import run_page; run_page.main()", *sequence]
    output = directory / ".output"
    with output.open("w") as file:
        process = harness.spawn(
            ["env", "-i", *(f"{name}={value}" for name, value in environment.items()), *command],
            cwd=directory,
            stdout=file,
            stderr=subprocess.STDOUT,
        )
    return process, output


upcoming = []  # the pages whose tests will run, in order, as sequences of one
started = {}


def run_pages(*sequence):
    if sequence in upcoming:
        upcoming.remove(sequence)
    for each in (sequence, *upcoming[:PAGES_AHEAD]):
        if each not in started:
            started[each] = start_pages(each)
    process, output = started.pop(sequence)
    try:
        return process.wait(harness.seconds(30)), output.read_text()
    except subprocess.TimeoutExpired:
        process.kill()
        return process.wait(), output.read_text() + "\ntimed out"


class Samples(harness.TestCase):
    def check(self, *sequence):
        status, output = run_pages(*(pages.SOURCES / page for page in sequence))
        self.assertEqual(
            status, 0, f"\n{output}\nIf a block cannot be run, mark it as tests/manual/pages.py describes."
        )

    def test_the_readme_begins_with_real_output(self):
        shown = pages.blocks((pages.SOURCES / "README.md").read_text())[0].text
        page = harness.WORK.new("page") / "transcript.md"
        transcript = page.with_suffix(".txt")
        commands = [
            f"(echo {shlex.quote(line)}; bash -c {shlex.quote(line[2:])} || [ $? = 1 ]) >>{transcript} 2>&1\n"
            for line in shown.splitlines()
            if line.startswith("$ ")
        ]
        page.write_text(f"```sh\nholdfast stock set TEAPOT 10\n{''.join(commands)}```\n")
        self.check(page)
        times = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d [+-]\d\d:\d\d")
        self.assertEqual(times.sub("TIME", transcript.read_text()), times.sub("TIME", shown))

    def test_the_readme_fails_over_from_whichever_node_leads(self):
        readme = pages.blocks((pages.SOURCES / "README.md").read_text())
        (failover,) = (block.text for block in readme if "kill -9" in block.text)
        for node in (1, 2, 3):
            with self.subTest(leader=node):
                page = harness.WORK.new("page") / "failover.md"
                page.write_text(
                    "```sh\n"
                    "holdfast stock set TEAPOT 10\n"
                    f"holdfast cluster transfer-leader {node}\n"
                    f"old_pid=$(cat playground/node-{node}.pid)\n"
                    f"{failover}"
                    f"echo $leader    # => {node}\n"
                    f"until curl -fs localhost:{7069 + node}/health; do sleep 0.05; done\n"
                    "kill -0 $old_pid    # exit status 1\n"
                    f"holdfast stock get TEAPOT --endpoints 127.0.0.1:{7069 + node} -o json | jq .stock.on_hand    # => 9\n"
                    "```\n"
                )
                self.check(page)

    def test_the_readme_and_then_both_checkouts_on_one_playground(self):
        guides = ("checkout.md", "order-database.md", "deduct-at-dispatch.md")
        self.check("README.md", *(f"docs/guides/{guide}" for guide in guides))

    def test_the_checkout_guide_by_way_of_the_python_client(self):
        self.check("README.md", "client/python/README.md", "docs/guides/checkout.md")

    def test_the_checkouts_start_afresh_without_their_databases(self):
        guides = [f"docs/guides/{guide}.md" for guide in ("checkout", "order-database", "deduct-at-dispatch")]
        removal = harness.WORK.new("page") / "removal.md"
        removal.write_text("```python\nimport os\nos.remove('shop.db')\nos.remove('dispatch.db')\n```\n")
        self.check(*guides, removal, *guides)

    def test_each_checkout_runs_as_a_program_and_can_run_again(self):
        page = harness.WORK.new("page") / "programs.md"
        commands = [
            f"PYTHONPATH=.python {sys.executable} -B client/python/examples/shop/{name}.py    # => dispatch: True\n"
            for name in ("shop", "dispatch_shop")
        ]
        page.write_text(f"```sh\n{''.join(commands * 2)}```\n")
        self.check(page)

    def test_curl_does_not_retry(self):
        """Without a majority, a node answers 503. A retry would print a warning, and wait."""
        page = harness.WORK.new("page") / "retry.md"
        page.write_text(
            "```sh\n"
            "kill -9 $(cat playground/node-[23].pid)\n"
            "while curl -fs localhost:7070/health; do sleep 0.05; done\n"
            "answers=$(curl -si localhost:7070/health | grep -c '^HTTP/1.1 503')\n"
            "echo $answers    # => 1\n"
            "```\n"
        )
        self.check(page)

    def test_a_wrong_sample_fails(self):
        page = harness.WORK.new("page") / "wrong.md"
        for language, sample, message in (
            ("sh", "holdfast stock get NOTHING\necho later", "failed with status 1"),
            ("sh", "holdfast lot list NOTHING", "looks like a mistake"),
            ("sh", "echo 18    # => 8", "the output lacks '8'"),
            ("sh", "echo NO    # => NO (exit status 1)", "exit status 0, expected 1"),
            ("python", "print(1 + 1)  # => 3", "printed ['2'], expected ['3']"),
        ):
            with self.subTest(sample):
                page.write_text(f"```{language}\n{sample}\n```\n")
                status, output = run_pages(page)
                self.assertNotEqual(status, 0)
                self.assertIn(message, output)


def add_test(page):
    def test(self):
        self.check(page)

    name = re.sub(r"\W", "_", str(page.relative_to(pages.SOURCES).with_suffix("")))
    setattr(Samples, f"test_{name}", test)
    return name


if __name__ == "__main__":
    if subprocess.run([*ISOLATED, "true"], capture_output=True, check=False).returncode != 0:
        harness.skip_program("the samples need network and process namespaces, which unshare cannot create here")
    with_samples = [
        page for page in pages.find_pages() if any(block.is_run for block in pages.blocks(page.read_text()))
    ]
    tests = {add_test(page): page for page in with_samples}
    if len(sys.argv) == 1:  # all tests run, in the order of their names
        upcoming += [(tests[name],) for name in sorted(tests)]
    harness.main()
