"""Runs the samples of one page in order, in the current directory, against a new playground.

test_samples.py starts this in a private network, so the samples run unchanged with their default ports. Shell blocks
share one shell, and Python blocks one namespace. Every command must succeed. A trailing comment states other results:

    command    # => TEXT                    the output contains TEXT, as whole words
    command    # => TEXT (exit status N)    ... and the command exits with N
    command    # exit status N
    print(x)  # => TEXT                     in Python: it prints exactly TEXT

Of a `console` block, the lines that begin with `$ ` are run; the output that it shows is only an example.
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
import time

import pages

SIOCSIFFLAGS, IFF_UP = 0x8914, 1
ENDPOINTS = "127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072"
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
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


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
        if "holdfast playground" in commands:
            while not re.search(r"^ready: ", self.log.read_text(), re.MULTILINE):
                self.run("kill -0 $!")
                time.sleep(0.05)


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


def main():
    """Takes the page as its argument. When this process ends, the kernel ends the others in its namespace."""
    if os.getpid() != 1:
        sys.exit("run this through test_samples.py, which isolates the samples")
    page = pathlib.Path(sys.argv[1])
    blocks = pages.blocks(page.read_text())
    raise_loopback()
    shell, names = Shell(), {}
    shell.run('export PATH="$PWD/build/cluster:$PWD/build/gateway:$PWD/build/node:$PATH"')
    if page != pages.SOURCES / "README.md":  # which tells the reader to do this
        shell.run(f"export HOLDFAST_ENDPOINTS={ENDPOINTS}")
    if not any(block.is_run and "holdfast playground" in block.text for block in blocks):
        shell.run("holdfast playground --dir playground &")
    for block in blocks:
        print(f"{page}:{block.line}", flush=True)
        if block.mark == "setup":
            shell.run(block.argument)
        if block.mark == "file":
            pathlib.Path(block.argument).write_text(block.text)
        elif block.is_run and block.language == "python":
            run_python(block.text, names)
        elif block.is_run and block.language == "console":
            shell.run("\n".join(re.findall(r"^\$ (.*)", block.text, re.MULTILINE)))
        elif block.is_run:
            shell.run(block.text)
