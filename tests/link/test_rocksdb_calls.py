"""The product makes its read options in one place, and never deletes a range: those options ignore range deletions."""

import pathlib
import re
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
# tests/link lets no other folder of the product link RocksDB.
FILES = sorted(path for folder in ("storage", "node") for path in (SOURCES / folder).rglob("*.[ch]"))


def callers(pattern):
    return [str(path.relative_to(SOURCES)) for path in FILES for _ in re.finditer(pattern, path.read_text())]


class RocksdbCalls(unittest.TestCase):
    def test_read_options_have_one_constructor(self):
        self.assertEqual(callers(r"rocksdb_readoptions_create"), ["storage/state/state_options.c"])
        self.assertEqual(callers(r"set_ignore_range_deletions"), ["storage/state/state_options.c"])

    def test_no_range_is_deleted(self):
        self.assertEqual(callers(r"rocksdb_\w*delete_range"), [])

    def test_only_lost_tables_are_deleted(self):
        self.assertEqual(callers(r"rocksdb_delete_file"), ["storage/state/lost_tables.c"])

    def test_iterators_are_destroyed_in_one_place(self):
        """Otherwise a checkpoint can hang."""
        self.assertEqual(callers(r"rocksdb_iter_destroy\("), ["storage/state/file_deletions.c"])


if __name__ == "__main__":
    unittest.main()
