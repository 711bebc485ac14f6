#!/usr/bin/python3
"""What the holdfast command prints for people: a shop's ordinary day in tables that fit 80 columns, and leave out nothing that matters."""

import harness

COLUMNS = 80
UNTIL = r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d \+\d\d:\d\d"


class Tables(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        """Two warehouses, and ids of 12 characters."""
        cls.cluster = cls.open_class_cluster(1)
        cls.holdfast("cluster", "upgrade")  # a new cluster does so by itself, in a moment
        for line in (
            "stock set TEAPOT-BLUE 120", "stock set MUG-WHITE-03 1500", "stock set MUG-WHITE-03 300 --warehouse 2", "stock set LAMP-OAK-001 5",
            "stock policy LAMP-OAK-001 --backorder-limit 50 --low-stock 4",
            "order reserve WEB-2026-118 TEAPOT-BLUE=2 MUG-WHITE-03=6", "order deduct WEB-2026-118",
            "order reserve WEB-2026-119 LAMP-OAK-001=9 --allow-backorder",
            "stock adjust TEAPOT-BLUE +5 --reason RECEIVE", "stock adjust TEAPOT-BLUE -3 --reason DAMAGE --remark broken",
            "transfer ship DHL-44810022 MUG-WHITE-03=20 --to 2 --expected 3d", "stock transfer MUG-WHITE-03=20 --to 2 --reason REPLENISH",
            "transfer ship PO-471100012 LAMP-OAK-001=20 --to 1 --from-outside --expected 1d",
            "warehouse put 2 --name Outlet --address Elbstrasse --contact ann@example.com --kind STORE",
            "count open autumn-2026 --reason yearly", "count submit autumn-2026 LAMP-OAK-001=4 TEAPOT-BLUE=120",
        ):  # fmt: skip
            cls.holdfast(*line.split())

    @classmethod
    def holdfast(cls, *arguments, columns=COLUMNS):
        run = harness.holdfast(*arguments, endpoints=cls.cluster.endpoints, environment={"USER": "ann", "COLUMNS": str(columns)})
        if run.returncode != 0:
            raise AssertionError(f"holdfast {' '.join(arguments)}: {run.stdout} {run.stderr}")
        return run.stdout

    def assertShows(self, command, *rows):
        """These rows, whatever stands between them; blanks count as one."""
        shown = [" ".join(line.split()) for line in self.holdfast(*command.split()).splitlines()]
        for row in rows:
            self.assertIn(row, shown)

    def test_they_fit_80_columns(self):
        for command in (
            "stock list", "stock get LAMP-OAK-001 --all-warehouses", "stock promise LAMP-OAK-001 --by 2d", "stock history", "stock history LAMP-OAK-001",
            "stock movements", "stock list --at now", "order list", "order list --state any", "order get WEB-2026-119", "order history WEB-2026-118",
            "transfer list", "transfer list DHL-44810022", "warehouse list", "count list", "count show autumn-2026", "count show autumn-2026 --to-count",
            "settings", "cluster status", "cluster verify", "cluster snapshot", "watch --from-oldest --exit-after 15",
        ):  # fmt: skip
            with self.subTest(command):
                for line in self.holdfast(*command.split()).splitlines():
                    self.assertLessEqual(len(line), COLUMNS, line)

    def test_rows_that_are_wide_are_one_line(self):
        narrow = self.holdfast("settings").splitlines()
        wide = self.holdfast("settings", "--wide").splitlines()
        self.assertLess(len(wide), len(narrow))
        self.assertEqual(len(wide), 1 + self.holdfast("settings", "-o", "json").count("\n"))

    def test_rows_in_a_pipe_are_one_line(self):
        """For grep; COLUMNS=0 is as if there was none."""
        self.assertEqual(len(self.holdfast("settings", columns=0).splitlines()), len(self.holdfast("settings", "--wide").splitlines()))

    def test_changes_have_signs(self):
        self.assertShows("stock movements", "TEAPOT-BLUE 1 ADJUST 2 +5 -3", "TEAPOT-BLUE 1 RESERVE 1 +2", "TEAPOT-BLUE 1 DEDUCT 1 -2 -2", "MUG-WHITE-03 2 TRANSFER_IN 1 +20")
        changes = [line.split(None, 2)[2] for line in self.holdfast("stock", "history", "TEAPOT-BLUE").splitlines()[1:]]
        self.assertEqual([" ".join(change.split()) for change in changes],
                         ["SET +120 120 0", "RESERVE 120 +2 2 WEB-2026-118", "DEDUCT -2 118 -2 0 WEB-2026-118", "ADJUST +5 123 0 RECEIVE", "ADJUST -3 120 0 DAMAGE, broken"])
        self.assertRegex(self.holdfast("stock", "history", "LAMP-OAK-001"), r"BACKORDER +5 +5  WEB-2026-119,\n +backordered 4\n")

    def test_stocks_of_one_warehouse(self):
        for command in ("stock list --warehouse 2", "stock list --warehouse 2 --at now"):
            rows = self.holdfast(*command.split()).splitlines()[1:]
            self.assertEqual([row.split()[:3] for row in rows], [["MUG-WHITE-03", "2", "320"]])
        self.assertEqual(self.holdfast("stock", "list", "--warehouse", "2", "-o", "json").count("\n"), 1)

    def test_what_there_is_to_count(self):
        self.assertEqual(self.holdfast("count", "open", "shelf-1", "LAMP-OAK-001", "TEAPOT-BLUE"), "OK, SKUs to count: 2\n")
        self.assertEqual(self.holdfast("count", "open", "all-of-2", "--warehouse", "2"), "OK, SKUs to count: 1\n")
        self.assertEqual(self.holdfast("count", "open", "all-of-9", "--warehouse", "9"), "OK, SKUs to count: 0\n")

    def test_what_is_promised_already(self):
        self.assertShows("stock promise LAMP-OAK-001 --by 2d", "SKU WAREHOUSE AVAILABLE NOW ARRIVING PROMISED PROMISABLE",
                         "LAMP-OAK-001 1 0 20 4 16", "LAMP-OAK-001 all 0 20 4 16")
        self.assertNotIn(" PROMISED  ", self.holdfast("stock", "promise", "TEAPOT-BLUE", "--by", "2d"))

    def test_how_long_an_order_waits(self):
        """For what is not there no longer than it is held, which is half an hour where nobody says otherwise."""
        self.holdfast("stock", "set", "COMES-LATER", "1")
        self.holdfast("stock", "policy", "COMES-LATER", "--backorder-limit", "9")
        self.assertRegex(self.holdfast("order", "reserve", "WEB-2026-200", "COMES-LATER=1", "--allow-backorder"), f"^OK, the order is ACTIVE, held until {UNTIL}\n$")
        self.assertRegex(self.holdfast("order", "reserve", "WEB-2026-201", "COMES-LATER=2", "--allow-backorder").splitlines()[0],
                         f"^OK, the order is ACTIVE, held until {UNTIL}; if the backorder may arrive later, run: holdfast order extend WEB-2026-201 --ttl TIME$")
        self.assertRegex(self.holdfast("order", "reserve", "WEB-2026-202", "COMES-LATER=2", "--allow-backorder", "--ttl", "20d").splitlines()[0],
                         f"^OK, the order is ACTIVE, held until {UNTIL}$")
        self.assertNotIn("\nwaits", self.holdfast("order", "get", "WEB-2026-200"))
        self.assertIn("\npending   2 backordered units; to wait longer, use order extend --ttl\n", self.holdfast("order", "get", "WEB-2026-201"))


if __name__ == "__main__":
    harness.main()
