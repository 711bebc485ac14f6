#!/usr/bin/python3
"""Every restore and forced new cluster starts a timeline, and no reader of the history crosses into it unawares."""

import csv
import hashlib
import json
import pathlib
import re

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from harness import WORK, seconds
from holdfast.v1 import ledger_pb2
from recovery import GAP, RecoveryCase, facts_of, run

from cluster import Cluster

HIGH_INDEX = 90 * GAP  # the highest --above-index, and above what the clock gives


class TimelineCase(RecoveryCase):
    def setUp(self) -> None:
        self.place = WORK.new("timelines")
        self.old = self.open_cluster(1)

    def back_up(self) -> tuple[pathlib.Path, int]:
        backup = self.place / "backup"
        return backup, json.loads(self.holdfast(self.old, "backup", backup, "-o", "json").stdout)["log_index"]


class Indexes(TimelineCase):
    def test_a_restore_reports_its_branch_on_every_member(self) -> None:
        self.holdfast(self.old, "stock", "set", "MUG", 5)
        old = self.old.leader().status(5)
        self.assertEqual((old.branch_index, old.timeline_start_index), (0, 0))
        backup, index = self.back_up()
        new, facts = self.restored(backup)
        second = new.new_node(2)
        self.holdfast(new, "cluster", "add", 2, second.peer_address)
        second.start()
        new.is_member(second)
        new.wait_caught_up(second)
        for status in new.statuses():
            self.assertEqual((status.branch_index, status.timeline_start_index), (index, int(facts["start_index"])))
            self.assertLess(status.timeline_start_index * 100_000, 2**63)  # the gateway's history ids
            self.assertEqual(status.cluster_id, facts["new_timeline"])
        self.assertIn(f'"branch_index":{index},', self.holdfast(new, "cluster", "status", "-o", "json").stdout)
        new.check_sound()

        again = self.restore(backup, self.new_cluster(1).nodes[0], "--above-index", HIGH_INDEX)
        self.assertEqual(int(facts_of(again.stdout)["start_index"]), HIGH_INDEX + GAP)
        self.assertLess((HIGH_INDEX + 2 * GAP) * 100_000, 2**63)
        node = self.new_cluster(1).nodes[0]
        self.assertIn("out of range", self.restore(backup, node, "--above-index", HIGH_INDEX + 1, status=2).stderr)
        self.assertFalse(node.data.exists())

    def test_a_source_above_the_highest_start_index_is_restored(self) -> None:
        backup, later = self.place / "first", self.place / "later"
        self.holdfast(self.old, "backup", backup)
        high, _ = self.restored(backup, "--above-index", HIGH_INDEX)
        self.holdfast(high, "backup", later)
        self.assertGreater(int(self.restored(later)[1]["start_index"]), HIGH_INDEX + 2 * GAP)

    def test_a_forced_cluster_reuses_no_index(self) -> None:
        """Consumers of the broker's feed skip every change whose index is not above the last that they saw."""
        (node,) = self.old.nodes
        for options, highest in (((), None), (("--above-index", HIGH_INDEX), HIGH_INDEX)):
            before = json.loads(self.holdfast(self.old, "stock", "set", "MUG", 5, "-o", "json").stdout)["log_index"]
            old_id = node.status(5).cluster_id
            self.assertEqual(node.terminate(), 0)
            target = self.place / old_id
            force = ("--data", node.data, "--force-new-cluster", target, "--confirm-data-loss", old_id)
            self.assertNotIn("last heard", self.expect(run(harness.HOLDFASTD, *force, *options)).stdout)
            node.data = target
            status = self.start_alone(self.old).leader().status(5)
            self.assertEqual(status.predecessor_cluster_id, old_id)
            self.assertIn(status.branch_index, range(before, before + 1000))
            self.assertGreaterEqual(status.timeline_start_index, (highest or status.branch_index) + GAP)
            after = json.loads(self.holdfast(self.old, "stock", "set", "MUG", 6, "-o", "json").stdout)["log_index"]
            self.assertGreater(after, status.timeline_start_index)
        self.old.check_sound()


class Readers(TimelineCase):
    def changes(self, cluster: Cluster, count: int, **request: object) -> list[ledger_pb2.WatchEvent]:
        stream = cluster.leader().stubs.ledger.Watch(ledger_pb2.WatchRequest(**request), timeout=seconds(30))
        events = (event for event in stream if event.HasField("change"))
        found = [next(events) for _ in range(count)]
        stream.cancel()
        return found

    def refusal(self, cluster: Cluster, position: str) -> str:
        with self.assertRaises(grpc.RpcError) as caught:
            self.changes(cluster, 1, position=position)
        self.assertEqual(caught.exception.code(), grpc.StatusCode.OUT_OF_RANGE)
        return str(caught.exception.details())

    def test_watch_says_whether_changes_were_lost(self) -> None:
        self.holdfast(self.old, "stock", "set", "MUG", 1)
        backup, index = self.back_up()
        self.holdfast(self.old, "stock", "set", "MUG", 2)
        kept, lost = self.changes(self.old, 2, from_oldest=True)
        new, _ = self.restored(backup)
        self.holdfast(new, "stock", "set", "MUG", 3)

        self.assertRegex(self.refusal(new, lost.position), f"restored from it at log index {index}.*reload")
        offered = re.search(
            r"No change before the position was lost.* position (\S+)$", self.refusal(new, kept.position)
        )
        assert offered is not None
        self.assertEqual(self.changes(new, 1, position=offered[1])[0].change.on_hand_after, 3)

    def test_an_export_does_not_continue_lost_changes(self) -> None:
        def export(cluster: Cluster, name: str, after: str = "", status: int = 0) -> str:
            options = ("--after", self.place / after) if after else ()
            return self.holdfast(cluster, "export", "history", self.place / name, *options, status=status).stderr

        self.holdfast(self.old, "stock", "set", "=MUG", 1)
        export(self.old, "kept.csv")
        backup, _ = self.back_up()
        for sku in ("=MUG", "CUP"):  # the second does not exist after the restore
            self.holdfast(self.old, "stock", "set", sku, 2)
            self.assertNotIn("restored", export(self.old, f"lost{sku}.csv", "kept.csv"))
        new, _ = self.restored(backup)
        self.holdfast(new, "stock", "set", "=MUG", 3)

        for lost in ("lost=MUG.csv", "lostCUP.csv"):
            self.assertIn("lost in a restore", export(new, "next.csv", lost, status=1))
            self.assertFalse((self.place / "next.csv").exists())
        self.assertIn("the ledger was restored after", export(new, "next.csv", "kept.csv"))
        rows = csv.DictReader((self.place / "next.csv").read_text(encoding="utf-8-sig").splitlines())
        self.assertEqual([row["on_hand_after"] for row in rows], ["3"])
        self.assertNotIn("restored", export(new, "last.csv", "next.csv"))

        # A second restore of the same backup has the same indexes as the first.
        sibling, _ = self.restored(backup)
        for on_hand in range(4):
            self.holdfast(sibling, "stock", "set", "CUP", on_hand)
        self.assertIn("lost in a restore", export(sibling, "last.csv", "next.csv", status=1))


class Users(TimelineCase):
    def test_tokens_are_listed_and_can_be_dropped(self) -> None:
        self.holdfast(self.old, "user", "set", "ann", "admin")
        self.holdfast(self.old, "user", "set", "shop", "sell", "stock@2:TEA")
        tokens = [self.holdfast(self.old, "user", "token", "add", "ann").stdout.strip() for _ in range(2)]
        ids = [hashlib.sha256(token.encode()).hexdigest()[:8] for token in tokens]
        backup, _ = self.back_up()
        for drop in ("off", "on"):
            new = self.new_cluster(1)
            printed = self.restore(backup, new.nodes[0], "--drop-tokens", drop).stdout
            self.assertIn(f" ann: admin; tokens {' '.join(ids)}\n", printed)
            self.assertIn(" shop: sell, stock in warehouse 2 on TEA*; no tokens\n", printed)
            self.assertEqual("valid again" in printed, drop == "off")
            listed = self.holdfast(self.start_alone(new), "user", "list").stdout
            self.assertIn("ann", listed)
            self.assertEqual([each in listed for each in ids], [drop == "off"] * 2)
            new.check_sound()


class Options(RecoveryCase):
    def test_invalid_ones_change_nothing(self) -> None:
        node = self.new_cluster(1).nodes[0]
        for until in ("0", "yesterday", "2026-11-20", "2026-02-30T00:00Z", "2026-11-20T24:00Z", "2026-11-20T07:35+1"):
            self.assertIn("neither a log index nor a time", self.restore("a", node, "--until", until, status=2).stderr)
        self.assertIn("--timeline", self.restore("a", node, "--timeline", "first", status=2).stderr)
        self.assertIn("must be on or off", self.restore("a", node, "--drop-tokens", "1", status=2).stderr)
        self.assertIn("cannot read", self.restore(node.data.with_name("none"), node, status=1).stderr)
        for option in ("--until", "--timeline", "--drop-tokens", "--above-index"):
            refused = self.expect(run(harness.HOLDFASTD, "--data", node.data, option, 1), 2)
            self.assertIn(f"{option} requires --restore", refused.stderr)
        self.assertFalse(node.data.exists())


if __name__ == "__main__":
    harness.main()
