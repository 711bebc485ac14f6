"""Runs the samples of one or more pages in order, in the current directory, against one new playground.

test_samples.py starts this in a private network, so the samples run unchanged with their default ports. Shell blocks
share one shell, and Python blocks one namespace. Every command must succeed. A trailing comment states other results:

    command    # => TEXT                    the output contains TEXT, as whole words
    command    # => TEXT (exit status N)    ... and the command exits with N
    command    # exit status N
    print(x)  # => TEXT                     in Python: it prints exactly TEXT

Of a `console` block, the lines that begin with `$ ` are run; the output that it shows is only an example.

The samples get no help that a reader does not get: nothing waits or retries between commands. Pages other than the
README assume its first steps, so they start with the README's own `export` and `holdfast playground` lines.
"""

import fcntl
import os
import pathlib
import re
import shlex
import socket
import struct
import subprocess
import sys

import mistakes
import pages

SIOCSIFFLAGS, SIOCSIFADDR, SIOCSIFNETMASK, IFF_UP = 0x8914, 0x8916, 0x891C, 1
README = pages.SOURCES / "README.md"
EXPECTATION = re.compile(r"^(\S.*?) +# (?:=> (.+?)(?: \(exit status (\d)\))?|exit status (\d))$", re.MULTILINE)
# The manual's system directories are placed below the test's own, and the test's user stands in for the service's.
SYSTEM_PATHS = re.compile(r"(?<= )(?=/(?:archive|backup|etc/holdfast|var/lib/holdfast)\b)")
SERVICE_USER = re.compile(r"(?<=-o )holdfast\b|(?<=chown -R )holdfast:")
PRELUDE = """
set -e -o pipefail
trap 'echo "failed with status $?: $BASH_COMMAND"' ERR
expect() {
    local output status=0
    output=$(eval "$3" 2>&1) || status=$?
    echo "$output"
    [ "$status" = "$1" ] || { echo "exit status $status, expected $1: $3"; exit 1; }
    [ -z "$2" ] || grep -qwF -- "$2" <<<"$output" || { echo "the output lacks '$2': $3"; exit 1; }
}
"""


def raise_loopback():
    """Also gives it the address of the manual's first node, at which a restore listens."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
        for request, address in ((SIOCSIFADDR, "10.0.0.1"), (SIOCSIFNETMASK, "255.255.255.255")):
            fcntl.ioctl(
                any_socket, request, struct.pack("16sH2x4s16x", b"lo:1", socket.AF_INET, socket.inet_aton(address))
            )


class Shell:
    def __init__(self):
        self.log = pathlib.Path(".shell.log")
        reader, self.done = os.pipe()
        self.replies = os.fdopen(reader)
        self.process = subprocess.Popen(
            ["bash"],
            stdin=subprocess.PIPE,
            stdout=self.log.open("a"),
            stderr=subprocess.STDOUT,
            pass_fds=[self.done],
            text=True,
        )
        os.close(self.done)
        self.process.stdin.write(PRELUDE)

    def run(self, commands):
        def check(match):
            return f"expect {match[3] or match[4] or 0} {shlex.quote(match[2] or '')} {shlex.quote(match[1])}"

        commands = SERVICE_USER.sub("$UID", SYSTEM_PATHS.sub("$HOME", commands))
        pathlib.Path(".block.sh").write_text(EXPECTATION.sub(check, commands))
        # The EXIT trap reports a failure: background jobs keep the pipe open after the shell has gone.
        self.process.stdin.write(f"trap 'echo >&{self.done}' EXIT; . ~/.block.sh </dev/null; echo ok >&{self.done}\n")
        self.process.stdin.flush()
        if self.replies.readline() != "ok\n":
            raise AssertionError(self.log.read_text())
        warnings = mistakes.warnings_in(self.log.read_text(errors="replace"))
        assert not warnings, f"a sample looks like a mistake: {warnings}"


def run_python(code, names):
    """Runs a block, and checks that each line with an expectation printed it."""
    expected, printed = [], []

    def record(match):
        expected.append(match[3])
        return f"{match[1]}_record({match[2]})"

    names["_record"] = lambda *values: printed.append(" ".join(map(str, values)))
    code = re.sub(r"^( *)print\((.*)\)  # => (.*)$", record, code, flags=re.MULTILINE)
    assert "# =>" not in code, "an expectation must follow a print() on the same line"
    exec(code, names)
    assert printed == expected, f"printed {printed}, expected {expected}"


def commands_of(page):
    return "".join(block.text for block in pages.blocks(page.read_text()) if block.is_run)


def first_steps(page):
    """The README's lines that a reader has run before this page. A page may start a playground of its own."""
    beginnings = ("export ",) if "holdfast playground" in commands_of(page) else ("export ", "holdfast playground ")
    return "\n".join(line for line in commands_of(README).splitlines() if line.startswith(beginnings))


def main():
    """Takes the pages as its arguments. When this process ends, the kernel ends the others in its namespace."""
    if os.getpid() != 1:
        sys.exit("run this through test_samples.py, which isolates the samples")
    sequence = [pathlib.Path(argument) for argument in sys.argv[1:]]
    raise_loopback()
    shell = Shell()
    if sequence[0] != README:
        shell.run(first_steps(sequence[0]))
    programs = {}  # the Python namespace of each page
    for page in sequence:
        earlier = pages.continued_page(page)
        if earlier is not None and earlier not in programs:
            run_blocks(earlier, shell, programs.setdefault(earlier, {}))
        run_blocks(page, shell, programs.setdefault(page, programs.get(earlier, {})))


def run_blocks(page, shell, names):
    for block in pages.blocks(page.read_text()):
        print(f"{page}:{block.line}", flush=True)
        if block.mark == "file":
            pathlib.Path(block.argument).write_text(block.text)
        elif block.is_run and block.language == "python":
            run_python(block.text, names)
        elif block.is_run and block.language == "console":
            shell.run("\n".join(re.findall(r"^\$ (.*)", block.text, re.MULTILINE)))
        elif block.is_run:
            shell.run(block.text)
