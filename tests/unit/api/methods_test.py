"""The method table is refused, with the reason, whenever it disagrees with the .proto files.

usage: methods_test.py DESCRIPTOR_SET
"""

import pathlib
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "api"))

import descriptors  # noqa: E402
import methods  # noqa: E402

DESCRIBED = pathlib.Path(sys.argv.pop(1)).read_bytes()


class Table(unittest.TestCase):
    def setUp(self):
        self.api = descriptors.read(DESCRIBED)

    def problems(self, old="", new=""):
        text = methods.TABLE.read_text(encoding="utf-8")
        self.assertIn(old, text)
        with tempfile.TemporaryDirectory() as directory, self.assertRaises(SystemExit) as stop:
            table = pathlib.Path(directory) / "methods.toml"
            table.write_text(text.replace(old, new, 1), encoding="utf-8")
            methods.load(self.api, table)
        return str(stop.exception)

    def test_the_table_agrees_with_the_proto_files(self):
        by_name = {method.name: method for method in methods.load(self.api)}
        self.assertEqual((by_name["Reserve"].command, by_name["Reserve"].role), (3, "sell"))
        self.assertTrue(by_name["GetStock"].is_query)
        self.assertFalse(by_name["Watch"].is_query)

    def test_a_method_and_its_entry_need_each_other(self):
        problems = self.problems("[Ledger.Extend]", "[Ledger.Prolong]")
        self.assertIn("[Ledger.Extend] is missing", problems)
        self.assertIn("[Ledger.Prolong]: the .proto files have no such method", problems)

    def test_a_new_field_of_a_command_needs_a_ledger_version(self):
        self.api.messages["holdfast.v1.ExtendRequest"].field.add(name="forever", number=99)
        self.assertIn("[Ledger.Extend]: list forever once in `fields`", self.problems())

    def test_a_misspelled_field_or_key_is_refused(self):
        self.assertIn("has no field lines.amount", self.problems("lines.quantity", "lines.amount"))
        self.assertIn("has no field skew", self.problems('required = "sku"', 'required = "skew"'))
        self.assertIn("the key scop does not apply", self.problems('scope = "stock"', 'scop = "stock"'))

    def test_a_method_needs_a_role(self):
        for role in ("", 'role = "none"', 'role = "boss"'):
            self.assertIn("role must be", self.problems('role = "sell"', role))


if __name__ == "__main__":
    unittest.main()
