"""What the image's build from source relies on. tests/packages/image builds and runs the image."""

import pathlib
import re
import subprocess
import tempfile
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]


def git(*arguments):
    command = ["git", "-c", f"safe.directory={SOURCES}", "-C", SOURCES, *arguments]
    return subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout


class Sources(unittest.TestCase):
    def test_both_files_describe_the_same_image_on_their_debian(self):
        """A build from source gets its RocksDB from the base. The release tarball bundles that of Debian 12."""
        files = [(SOURCES / name).read_text() for name in ("Dockerfile", "packaging/container/Containerfile")]
        self.assertEqual(*(text.rpartition("\nFROM ")[2] for text in files))
        self.assertEqual(
            [re.findall(r"^ARG (.*)", text, re.MULTILINE) for text in files],
            [[f"BASE=docker.io/library/debian:{release}-slim"] for release in (13, 12)],
        )

    def test_the_context_omits_what_git_ignores(self):
        """A build directory of the host would be taken for the container's own."""
        patterns = (SOURCES / ".gitignore").read_text().split()
        expected = {pattern if pattern.startswith("/") else f"**/{pattern}" for pattern in patterns}
        self.assertLessEqual(expected | {"/.git"}, set((SOURCES / ".dockerignore").read_text().splitlines()))

    def test_autocrlf_changes_no_file(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for value in ("true", "false"):
            git("-c", f"core.autocrlf={value}", "checkout-index", "--all", f"--prefix={directory / value}/")
        subprocess.run(["diff", "--recursive", "--brief", "true", "false"], cwd=directory, check=True)

    def test_a_new_fixture_keeps_its_line_endings(self):
        fixture = "tests/fixtures/conf/tabs.conf"
        unchanged = git("hash-object", "--no-filters", fixture)
        self.assertEqual(git("hash-object", "--path=tests/fixtures/new.conf", fixture), unchanged)
        self.assertNotEqual(git("hash-object", "--path=new.conf", fixture), unchanged)


if __name__ == "__main__":
    unittest.main(verbosity=2)
