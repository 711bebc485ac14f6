#!/usr/bin/python3
"""Runs a playground from the release tarball on bare Debian 12 and 13, and places an order. Needs root and debootstrap.

    ./dev release tarball && tests/packages/bare.py build

test_release.py does the same in a root directory that has only glibc and a shell.
"""

import argparse
import contextlib
import json
import pathlib
import subprocess
import tempfile

SOURCES = pathlib.Path(__file__).resolve().parents[2]
TIMEOUT = "5m"  # it only ends a command that hangs
ENVIRONMENT = ("PATH=/usr/local/bin:/usr/bin:/bin", "HOLDFAST_ENDPOINTS=127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072")
ENTER = """
    ip link set lo up
    mount -t proc proc "$0/proc"
    for device in null urandom; do touch "$0/dev/$device" && mount --bind "/dev/$device" "$0/dev/$device"; done
    exec "$@"
"""


class System:
    """A root directory in which the tarball is installed as the manual describes."""

    def __init__(self, root, tarball):
        self.root = root
        self.process = None
        for name in ("dev", "proc", "tmp", "usr/local"):
            (root / name).mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-C", root / "usr/local", "--strip-components=1", "-xf", tarball], check=True)

    def chroot(self, *arguments):
        return ["env", "-i", *ENVIRONMENT, "/usr/sbin/chroot", self.root, "holdfast", *arguments]

    @contextlib.contextmanager
    def playground(self, *options):
        """It has a network of its own, and all its processes end with it."""
        unshare = ["unshare", "--net", "--mount", "--propagation", "private", "--pid", "--fork", "--kill-child"]
        command = ["setpriv", "--pdeathsig", "KILL", *unshare, "sh", "-euc", ENTER, self.root]
        command += self.chroot("playground", "--dir", "/tmp/playground", *options)
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as self.process:
            try:
                assert any(line.startswith("ready: ") for line in self.process.stdout), "the playground did not start"
                yield
            finally:
                self.process.kill()

    def holdfast(self, *arguments, timeout=TIMEOUT):
        namespaces = [f"--net=/proc/{self.process.pid}/ns/net", f"--mount=/proc/{self.process.pid}/ns/mnt"]
        namespaces.append(f"--pid=/proc/{self.process.pid}/ns/pid_for_children")
        command = ["nsenter", *namespaces, *self.chroot(*arguments, "--timeout", timeout)]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def take_an_order(self, *options):
        for words in (
            "stock set TEAPOT 10",
            "order reserve order-1 TEAPOT=2",
            "order deduct order-1",
            "stock get TEAPOT",
        ):
            done = self.holdfast(*words.split(), "-o", "json", *options)
            assert done.returncode == 0, done
        assert json.loads(done.stdout)["stock"]["on_hand"] == 8, done.stdout


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    build = parser.parse_args().build.resolve()
    (tarball,) = build.glob("release/holdfast-*-linux-*.tar.gz")
    for release in ("12", "13"):
        bare = build / "machines" / release
        subprocess.run([SOURCES / "packaging/machine", bare, release], check=True)
        with tempfile.TemporaryDirectory() as directory:
            root = pathlib.Path(directory, "root")
            subprocess.run(["cp", "-a", bare, root], check=True)
            system = System(root, tarball)
            with system.playground("--gateway"):
                system.take_an_order()
            print(f"Debian {(root / 'etc/debian_version').read_text().strip()}: the playground took an order")


if __name__ == "__main__":
    main()
