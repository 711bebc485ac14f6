#!/usr/bin/python3
"""Runs the commands and code samples of the manual, with one test for each page. See pages.py and run_page.py."""

import os
import pathlib
import re
import shutil
import subprocess
import sys

import pages

sys.path.insert(0, str(pages.SOURCES / "tests" / "integration"))

import harness  # noqa: E402

ISOLATED = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
if os.geteuid() != 0:
    ISOLATED.append("--map-root-user")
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
    # Like any client, curl repeats a request that a node cannot serve while it has no leader.
    (directory / ".curlrc").write_text("retry = 30\nretry-delay = 1\n")
    # The Python client, with the messages that its build would generate.
    package = shutil.copytree(pages.SOURCES / "client/python/src/holdfast", directory / ".python" / "holdfast")
    shutil.copytree(harness.BUILD / "tests/integration/stubs/holdfast/v1", package / "v1")
    return {"PATH": str(directory / ".programs"), "HOME": str(directory), "USER": "reader", "LC_ALL": "C.UTF-8"}


def run_page(page):
    directory = harness.WORK.new(page.stem)
    environment = prepare(directory)
    program = f"import sys; sys.path[:1] = {['.python', str(pathlib.Path(__file__).resolve().parent)]}"
    command = [shutil.which("unshare"), *ISOLATED[1:], sys.executable, "-B", "-c"]
    command += [program + "; import run_page; run_page.main()", page]
    process = harness.spawn(
        ["env", "-i", *(f"{name}={value}" for name, value in environment.items()), *command],
        cwd=directory,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    try:
        output, _ = process.communicate(timeout=harness.seconds(30))
    except subprocess.TimeoutExpired:
        process.kill()
        output = process.communicate()[0] + "\ntimed out"
    return process.returncode, output


class Samples(harness.TestCase):
    def test_a_wrong_sample_fails(self):
        page = harness.WORK.new("page") / "wrong.md"
        for language, sample, message in (
            ("sh", "holdfast stock get NOTHING\necho later", "failed with status 1"),
            ("sh", "echo 18    # => 8", "the output lacks '8'"),
            ("sh", "echo NO    # => NO (exit status 1)", "exit status 0, expected 1"),
            ("python", "print(1 + 1)  # => 3", "printed ['2'], expected ['3']"),
        ):
            with self.subTest(sample):
                page.write_text(f"```{language}\n{sample}\n```\n")
                status, output = run_page(page)
                self.assertNotEqual(status, 0)
                self.assertIn(message, output)


def add_test(page):
    def test(self):
        status, output = run_page(page)
        self.assertEqual(
            status, 0, f"\n{output}\nIf a block cannot be run, mark it as tests/manual/pages.py describes."
        )

    name = re.sub(r"\W", "_", str(page.relative_to(pages.SOURCES).with_suffix("")))
    setattr(Samples, f"test_{name}", test)


if __name__ == "__main__":
    if subprocess.run([*ISOLATED, "true"], capture_output=True, check=False).returncode != 0:
        harness.skip_program("the samples need network and process namespaces, which unshare cannot create here")
    for each in pages.find_pages():
        if any(block.is_run for block in pages.blocks(each.read_text())):
            add_test(each)
    harness.main()
