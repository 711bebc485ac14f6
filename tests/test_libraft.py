#!/usr/bin/python3
"""test_libraft.py SCRIPT: packaging/libraft finds Debian's archive among a machine's apt sources, whatever their form, by what archives say of
themselves. The machines are made up, and so are the archives: directories of this test, which apt reads without a network."""

import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[0] / "lib"))
import skips  # noqa: E402

SCRIPT = sys.argv.pop(1)


class Machine:
    """Sources, lists and archives below one directory, and the apt.conf that names them."""

    def __init__(self, directory):
        self.directory = directory
        for each in ("sources.list.d", "apt.conf.d", "lists/partial"):
            (directory / each).mkdir(parents=True)
        (directory / "sources.list").touch()
        (directory / "apt.conf").write_text(
            f'Dir::Etc::sourcelist "{directory}/sources.list";\n'
            f'Dir::Etc::sourceparts "{directory}/sources.list.d";\n'
            f'Dir::Etc::parts "{directory}/apt.conf.d";\n'
            f'Dir::State::lists "{directory}/lists";\n'
        )

    def archive(self, path, origin, label="", suite="bookworm"):
        """An archive with one package; its URL."""
        architecture = subprocess.run(["dpkg", "--print-architecture"], check=True, capture_output=True, text=True).stdout.strip()
        dist = self.directory / path / "dists" / suite
        packages = dist / "main" / f"binary-{architecture}" / "Packages"
        packages.parent.mkdir(parents=True)
        content = f"Package: holdfast-test\nVersion: 1\nArchitecture: {architecture}\nFilename: pool/none.deb\nSize: 1\nSHA256: {'0' * 64}\n\n".encode()
        packages.write_bytes(content)
        dist.joinpath("Release").write_text(
            f"Origin: {origin}\nLabel: {label or origin}\nSuite: {suite}\nCodename: {suite}\nArchitectures: {architecture}\nComponents: main\n"
            f"Date: Sat, 01 Jan 2022 00:00:00 UTC\nSHA256:\n {hashlib.sha256(content).hexdigest()} {len(content)} {packages.relative_to(dist)}\n"
        )
        return f"file:{self.directory / path}"

    def line(self, url, suite="bookworm"):
        with (self.directory / "sources.list").open("a") as file:
            file.write(f"deb [trusted=yes] {url} {suite} main\n")

    def paragraph(self, name, url, suites="bookworm"):
        (self.directory / "sources.list.d" / f"{name}.sources").write_text(
            f"Types: deb\nURIs: {url}\nSuites: {suites}\nComponents: main\nTrusted: yes\n"
        )

    def run(self):
        return subprocess.run(
            [SCRIPT, "--archives"], env={**os.environ, "APT_CONFIG": str(self.directory / "apt.conf")}, capture_output=True, text=True, check=False
        )


class Archives(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-apt-"))
        self.addCleanup(shutil.rmtree, directory)
        directory.chmod(0o755)
        self.machine = Machine(directory)

    def found(self):
        run = self.machine.run()
        self.assertEqual(run.returncode, 0, run.stderr)
        return run.stdout.splitlines()

    def test_lines(self):
        url = self.machine.archive("mirror/of/everything", "Debian")
        self.machine.line(url)
        self.assertEqual(self.found(), [url])
        self.assertEqual(list((self.machine.directory / "lists").rglob("*Release")), [], "the machine's own lists were touched")

    def test_paragraphs_and_several_suites(self):
        url = self.machine.archive("debian", "Debian")
        self.machine.archive("debian", "Debian", suite="bookworm-updates")
        self.machine.paragraph("debian", url, "bookworm bookworm-updates")
        self.assertEqual(self.found(), [url])

    def test_a_list_of_mirrors(self):
        mirrors = self.machine.directory / "mirrors.list"
        mirrors.write_text(self.machine.archive("debian", "Debian") + "\n")
        self.machine.paragraph("debian", f"mirror+file:{mirrors}")
        self.assertEqual(self.found(), [f"mirror+file:{mirrors}"])

    def test_others_archives_are_not_asked(self):
        """Whatever they are called, and wherever they stand."""
        self.machine.line(self.machine.archive("acme/debian", "Acme"))
        self.machine.line(self.machine.archive("debian-security", "Debian", "Debian-Security"))
        self.machine.line(self.machine.archive("backports/debian", "Debian", "Debian Backports"))
        first, second = self.machine.archive("one", "Debian"), self.machine.archive("two", "Debian")
        self.machine.line(first)
        self.machine.paragraph("two", second)
        self.assertEqual(self.found(), [first, second])

    def test_none(self):
        self.machine.line(self.machine.archive("debian", "Acme"))
        run = self.machine.run()
        self.assertEqual((run.returncode, run.stdout), (1, ""))
        self.assertIn("none of this machine's apt sources is Debian's main archive", run.stderr)


if __name__ == "__main__":
    if shutil.which("apt-get") is None:
        skips.skip_program("apt-get is not installed")
    skips.main()
