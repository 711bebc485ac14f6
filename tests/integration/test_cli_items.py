#!/usr/bin/python3
"""`holdfast item put|get|search`, and through it the generated calls of the C client."""

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, USAGE, ClusterCase


class Items(ClusterCase):
    def found(self, *arguments):
        return [item["sku"] for item in self.json_lines("item", "search", *arguments)]

    def test_put_get_and_remove(self):
        self.holdfast("item", "put", "POT", "--name", "Iron kettle", "--barcode", "4006381333931")
        self.holdfast("item", "put", "POT", "--name", "Gußeiserner Kessel")
        item = self.json_line("item", "get", "POT")["item"]
        self.assertEqual((item["sku"], item["name"], item["barcode"]), ("POT", "Gußeiserner Kessel", "4006381333931"))
        self.assertRegex(self.holdfast("item", "get", "POT").stdout, r"POT +4006381333931 +Gußeiserner Kessel")
        self.assertEqual(self.found("kess"), ["POT"])
        self.assertEqual(self.found("--barcode", "4006381333931"), ["POT"])
        self.assertEqual(self.found("kettle"), [])

        self.holdfast("item", "put", "POT", "--name", "", "--barcode", "")
        self.assertEqual(self.json_line("item", "get", "POT", status=REFUSED)["verdict"], "SKU_NOT_FOUND")
        self.assertIn("holdfast item put", self.holdfast("item", "get", "POT", status=REFUSED).stderr)

    def test_a_search_follows_all_pages(self):
        skus = [f"MUG-{number:04}" for number in range(1100)]
        self.holdfast("batch", "-", input="".join(f"item put {sku} --name 'Blue mug'\n" for sku in skus))
        self.assertEqual(self.found("MUG", "blue"), skus)
        self.assertEqual(self.found("--sku-prefix", "MUG-10"), skus[1000:])
        self.holdfast("cluster", "verify")

    def test_invalid_input(self):
        self.assertIn("--name or --barcode", self.holdfast("item", "put", "POT", status=USAGE).stderr)
        self.assertIn("no letters or digits", self.holdfast("item", "search", "?", status=USAGE).stderr)
        self.assertIn("255", self.holdfast("item", "search", "a" * 256, status=USAGE).stderr)


if __name__ == "__main__":
    harness.main()
