"""The base class of the movement report's tests. The program's first argument is the driver."""

import datetime
import sys
import unittest

from expected_movements import CAUSES, Level
from shop import DAY, MINUTE, Ledger

HOUR = 60 * MINUTE
START = 1_700_000_000_000
KIND = "REPORT_KIND_MOVEMENTS"
NOTHING = Level().summary(0, 1, by_occurred=False)


def timestamp(ms):
    return (datetime.datetime.fromtimestamp(0, datetime.UTC) + datetime.timedelta(milliseconds=ms)).isoformat()


class Case(unittest.TestCase):
    def setUp(self):
        self.open()

    def open(self, *arguments):
        self.ledger = Ledger(sys.argv[1], *arguments)
        self.addCleanup(self.ledger.close)
        self.version = 3 if arguments else 8

    def upgrade(self, version):
        self.ledger.send(f"raise {version}")
        self.version = version

    def open_at_version_6(self):
        self.open_at_version(6)

    def open_at_version(self, version):
        self.open("released")
        self.upgrade(version)

    def book(self, day, *steps):
        for step in (f"at {START + round(day * DAY)}", *steps):
            self.ledger.send(step)

    def rows(self, since, until, **request):
        """All pages, by (sku, warehouse). Checks the order of the rows, their sums and the totals."""
        request |= {"kind": KIND, "since": timestamp(since), "until": timestamp(until)}
        rows, token = [], ""
        while not rows or token:
            page = self.ledger.report(**request, pageToken=token)
            self.assertNotIn("error", page)
            rows += [((row["sku"], row["warehouse"]), row["movements"]) for row in page["rows"]]
            if not (token := page["nextPageToken"]):
                break
        self.assertEqual([key for key, _ in rows], sorted({key for key, _ in rows}))
        for key, row in rows:
            self.assertEqual(row["opening"] + sum(row[cause] for cause in CAUSES), row["closing"], key)
            self.assertEqual(sum(each["added"] + each["removed"] for each in row["reasons"]), row["adjustments"], key)
        whole = self.ledger.report(**request, totalsOnly=True)
        self.assertEqual((whole["rows"], whole["rowCount"]), ([], len(rows)))
        for figure in ("opening", *CAUSES, "closing", "estimatedLevels", "lostInTransit", "lateAdded", "lateRemoved"):
            self.assertEqual(whole["totals"]["movements"][figure], sum(row[figure] for _, row in rows), figure)
        return dict(rows)

    def row(self, first_day, end_day, **request):
        """The figures of A that are not 0."""
        row = self.rows(START + first_day * DAY, START + end_day * DAY, **request).get(("A", 1), {})
        return {name: value for name, value in row.items() if value and name != "reasons"}

    def closings(self, **request):
        """Of A in three months; ~ marks an estimate."""
        self.book(100)
        rows = (self.row(day, day + 30, **request) for day in (0, 30, 60))
        return " ".join(f"{row.get('closing', 0)}{'~' * row.get('estimatedLevels', 0)}" for row in rows)
