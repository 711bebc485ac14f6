"""A folder of product code fits on a screen. Split a larger one by topic."""

import collections
import pathlib
import subprocess
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
MAXIMUM_FILES = 42


class Folders(unittest.TestCase):
    def test_no_folder_of_product_code_is_crowded(self):
        listed = subprocess.check_output(["git", "ls-files", "--", ":!tests", ":!docs"], cwd=SOURCES, text=True)
        sizes = collections.Counter(str(pathlib.PurePath(path).parent) for path in listed.splitlines())
        self.assertIn("ledger", sizes)
        self.assertEqual({folder: size for folder, size in sizes.items() if size > MAXIMUM_FILES}, {})


if __name__ == "__main__":
    unittest.main(verbosity=2)
