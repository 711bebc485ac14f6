#!/usr/bin/python3
"""The libraries' source packages, downloaded by the real apt from a Debian archive in a directory."""

import hashlib
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "packaging/release"))
import library_sources
from common import ReleaseError


def checksum_line(file: pathlib.Path, name: str) -> str:
    return f" {hashlib.sha256(file.read_bytes()).hexdigest()} {file.stat().st_size} {name}\n"


class Sources(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.target = self.root / "sources.tar"
        self.write_archive(self.root / "debian")
        for name in (
            "etc/apt.conf.d",
            "etc/preferences.d",
            "etc/sources.list.d",
            "state/lists/partial",
            "cache",
            "work",
        ):
            (self.root / name).mkdir(parents=True)
        (self.root / "etc/sources.list").write_text(f"deb copy:{self.root}/debian stable main\n")
        places = "".join(f'Dir::{name} "{self.root}/{name.lower()}";\n' for name in ("Etc", "State", "Cache"))
        unsigned = 'Acquire::AllowInsecureRepositories "1"; APT::Get::AllowUnauthenticated "1"; APT::Sandbox::User "";'
        (self.root / "apt.conf").write_text(
            f'{places}APT::Architectures "amd64"; APT::Architecture "amd64"; {unsigned}\n'
        )
        self.enterContext(mock.patch.dict(os.environ, APT_CONFIG=str(self.root / "apt.conf")))
        subprocess.run(["apt-get", "update"], check=True, capture_output=True)

    def write_archive(self, archive: pathlib.Path) -> None:
        suite = archive / "dists/stable"
        for directory in (archive / "pool", suite / "main/source", suite / "main/binary-amd64"):
            directory.mkdir(parents=True)
        index = ""
        for name, version in (("gmp", "2:6.2-1"), ("gmp", "2:6.3-1"), ("unused", "1-1")):
            index += f"Package: {name}\nBinary: lib{name}\nVersion: {version}\nDirectory: pool\nChecksums-Sha256:\n"
            for suffix in ("dsc", "tar.xz"):
                file = archive / "pool" / f"{name}_{version.rpartition(':')[2]}.{suffix}"
                file.write_text(file.name)
                index += checksum_line(file, file.name)
            index += "\n"
        indexes = {"main/source/Sources": index, "main/binary-amd64/Packages": "Package: libgmp\nVersion: 1\n"}
        release = "Origin: Debian\nSuite: stable\nDate: Sat, 10 Jun 2023 00:00:00 UTC\nComponents: main\nSHA256:\n"
        for name, text in indexes.items():
            (suite / name).write_text(text)
            release += checksum_line(suite / name, name)
        (suite / "Release").write_text(release)

    def test_exactly_the_bundled_version_is_included(self) -> None:
        library_sources.write(self.target, ["gmp 2:6.2-1"], self.root / "work")
        with tarfile.open(self.target, "r:") as archive:
            names = [name.removeprefix("sources/") for name in archive.getnames()[1:]]
        self.assertEqual(names, ["README", "gmp_6.2-1.dsc", "gmp_6.2-1.tar.xz"])

    def test_a_missing_version_fails_the_release(self) -> None:
        with self.assertRaisesRegex(ReleaseError, "no longer has the sources of gmp 2:6.1-1, because"):
            library_sources.write(self.target, ["unused 1-1", "gmp 2:6.1-1"], self.root / "work")
        self.assertFalse(self.target.exists())

    def test_a_modified_file_fails_the_release(self) -> None:
        (self.root / "debian/pool/gmp_6.2-1.tar.xz").write_text("gmp_6.2-1.tar.gz")
        # apt 3 does not name the cause for a local file.
        with self.assertRaisesRegex(ReleaseError, r"gmp_6.2-1.tar.xz +(Hash Sum mismatch|Undetermined Error)"):
            library_sources.write(self.target, ["gmp 2:6.2-1"], self.root / "work")
        self.assertFalse(self.target.exists())


if __name__ == "__main__":
    unittest.main()
