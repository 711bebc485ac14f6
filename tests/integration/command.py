"""What tests of the holdfast command share: its exit statuses, the keys of its JSON, and a case that runs it on a cluster of its own."""

import json
import re

import harness

RESULT_KEYS = {"verdict", "replayed", "message", "log_index", "log_position", "order_state", "existed", "failed_lines"}
STOCK_KEYS = {
    "sku", "warehouse", "on_hand", "reserved", "available", "version",
    "low_stock_threshold", "created_at", "updated_at", "last_index", "safety_stock", "retired", "incoming",
    "overcommitted", "observed_at",
    "backorder_limit", "backordered",
} | {field.name for field in harness.ledger_pb2.Stock.DESCRIPTOR.fields if field.message_type is None}  # fmt: skip
# Only stock levels with lots have these.
STOCK_KEYS -= {"has_lots", "blocked", "short_dated", "unassigned", "lots_required"}
ROW_KEYS = {
    "log_index", "sub", "op", "on_hand_change", "on_hand_before", "on_hand_after", "reserved_change", "reserved_before",
    "reserved_after", "order_id", "request_id", "time", "actor", "reason", "remark", "trace_id", "sku", "warehouse",
    "backordered_change", "backordered_before", "backordered_after", "available_before", "available_after",
    "available_if_enabled",
}  # fmt: skip

DONE, REFUSED, USAGE, UNREACHED, UNKNOWN = range(5)


class CommandCase(harness.TestCase):
    def run_holdfast(self, *arguments, status=DONE, **options):
        run = harness.holdfast(*arguments, **options)
        self.assertEqual(run.returncode, status, f"holdfast {' '.join(map(str, arguments))}: {run.stdout} {run.stderr}")
        if status in (USAGE, UNREACHED, UNKNOWN):
            self.assertTrue(run.stderr, f"holdfast {' '.join(map(str, arguments))} fails without a word")
        self.assertNotIn("\x1b", run.stdout + run.stderr, "colour where there is no terminal")
        return run


class ClusterCase(CommandCase):
    """On one cluster, to which nothing happens."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)

    def holdfast(self, *arguments, status=DONE, **options):
        return self.run_holdfast(*arguments, status=status, endpoints=self.cluster.endpoints, **options)

    def json_lines(self, *arguments, status=DONE):
        out = self.holdfast(*arguments, "-o", "json", status=status).stdout
        lines = out.splitlines()
        for text in lines:
            # Compact: no blank outside of strings.
            self.assertNotRegex(re.sub(r'"(\\.|[^"\\])*"', '""', text), r"\s")
        return [json.loads(text) for text in lines]

    def json_line(self, *arguments, status=DONE):
        lines = self.json_lines(*arguments, status=status)
        self.assertEqual(len(lines), 1, lines)
        return lines[0]

    def assertResult(self, result, verdict, **fields):
        self.assertLessEqual(RESULT_KEYS, set(result))
        self.assertLessEqual(set(result), RESULT_KEYS | {"expires_at", "stock", "request_id", "count", "adjustment", "undo", "correction"})
        self.assertEqual(result["verdict"], verdict, result)
        for name, value in fields.items():
            self.assertEqual(result[name], value, name)
        return result
