#!/usr/bin/python3
"""`holdfast backup`, taken while orders go on, and what a new cluster makes of it: `holdfastd --restore`."""

import json
import os
import shutil
import subprocess
import time

import harness  # first: it finds grpcio and the stubs

import disk_faults
from cluster import deduct, get_order, get_stock, reserve, set_stock, verdict_name
from harness import WORK, holdfast, seconds, wait_until
from holdfast.v1 import ledger_pb2
from load import SKUS, Load

GAP = 10**12  # RESTORED_LOG_GAP
OBEY_FILE_MODES = ("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override") if os.geteuid() == 0 else ()


def holdfastd(*arguments, through=()):
    """Runs a node's program to its end."""
    command = [*through, str(harness.HOLDFASTD), *map(str, arguments)]
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=seconds(60), check=False)


def facts_of(text):
    """What --check-backup and --restore say on stdout."""
    return dict(line.split(None, 1) for line in text.splitlines() if len(line.split(None, 1)) == 2)


class BackupCase(harness.TestCase):
    def setUp(self):
        self.place = WORK.new("backups")

    def back_up(self, cluster, name="copy", *more):
        """The backup's directory, and what was said of it."""
        target = self.place / name
        run = holdfast("backup", target, "-o", "json", *more, endpoints=cluster.endpoints)
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertEqual(run.stderr, "")
        told = json.loads(run.stdout)
        self.assertEqual(told["directory"], str(target))
        self.assertEqual([each.name for each in self.place.iterdir() if each.name.endswith(".part")], [])
        return target, told

    def restore(self, backup, node, status=0):
        """Makes the node's directory, as that of the first one of a new cluster."""
        run = holdfastd("--restore", backup, "--data", node.data, "--id", node.id, "--peer-address", node.peer_address,
                        "--fence-predecessor", "off")
        self.assertEqual(run.returncode, status, run.stdout + run.stderr)
        return run

    def restored_cluster(self, backup, size=1):
        """Runs on the backup: the first node, which others have joined."""
        cluster = self.new_cluster(size)
        first, *others = cluster.nodes
        told = self.restore(backup, first).stdout
        cluster.nodes[1:] = []
        first.told = []
        first.start()
        cluster.wait_ready()
        for node in others:
            cluster_id = first.status(5).cluster_id
            node.told = ["--id", node.id, "--cluster-id", cluster_id, "--peer-address", node.peer_address]
            self.assertEqual(holdfast("cluster", "add", node.id, node.peer_address, endpoints=cluster.endpoints).returncode, 0)
            node.start()
            promoted = holdfast("cluster", "promote", node.id, endpoints=cluster.endpoints)
            self.assertEqual(promoted.returncode, 0, promoted.stderr)
            cluster.nodes.append(node)
        return cluster, told


class WhileOrdersGoOn(BackupCase):
    def test_every_acknowledged_order_is_in_it(self):
        old = self.open_cluster(3)
        load = Load(old)
        self.addCleanup(load.stop)
        load.wait_more(200)
        before = [dict(told) for told in load.told]
        leader = old.leader()
        backup, told = self.back_up(old)
        load.wait_more(50)
        load.stop()
        old.check_sound()
        self.assertNotEqual(told["node_id"], leader.id)  # the leader has enough to do
        self.assertEqual(told["cluster_id"], leader.status(5).cluster_id)

        new, said = self.restored_cluster(backup, 3)
        self.assertIn("have passed since the backup was taken", said)
        self.assertEqual(facts_of(said)["digest"], told["digest"])
        new.check_sound()
        status = new.leader().status(5)
        self.assertNotEqual(status.cluster_id, told["cluster_id"])
        self.assertGreater(status.applied_index, told["log_index"] + GAP)
        ledger = new.leader().stubs.ledger
        for orders in before:
            for order, (sku, quantity, deducted) in orders.items():
                found = ledger.GetOrder(get_order(order)).order
                self.assertEqual([(line.sku, line.reserved) for line in found.lines], [(sku, quantity)], order)
                if deducted:
                    self.assertEqual(found.lines[0].deducted, quantity, order)
        # It is a ledger like any other.
        self.assertEqual(verdict_name(ledger.Reserve(reserve("after", (SKUS[0], 1))).verdict), "OK")
        new.check_sound()

    def test_digest_index_and_requests(self):
        old = self.open_cluster(3)
        ledger = old.leader().stubs.ledger
        first = ledger_pb2.AdjustStockRequest(sku="x", change=5, request_id="once", reason="COUNT")
        first.requested_at.GetCurrentTime()
        ledger.SetStock(set_stock("x", 10))
        self.assertEqual(verdict_name(ledger.AdjustStock(first).verdict), "OK")
        index = old.wait_equal_digests()
        digest = old.nodes[0].status(5).digest
        backup, told = self.back_up(old, "copy", "--node", "1")
        self.assertEqual((told["node_id"], told["log_index"], told["digest"]), (1, index, digest))
        self.assertEqual(told["stocks"], 1)
        checked = holdfastd("--check-backup", backup)
        self.assertEqual(checked.returncode, 0, checked.stdout)
        self.assertEqual({name: facts_of(checked.stdout)[name] for name in ("log_index", "digest", "sound")}, {"log_index": str(index), "digest": digest, "sound": "yes"})

        new, _ = self.restored_cluster(backup)
        again = new.leader().stubs.ledger.AdjustStock(first)
        self.assertTrue(again.replayed)
        self.assertEqual(new.leader().stubs.ledger.GetStock(get_stock("x")).stock.on_hand, 15)

    def test_holds_go_on_with_the_time_they_had(self):
        old = self.open_cluster(1)
        ledger = old.leader().stubs.ledger
        ledger.SetStock(set_stock("x", 10))
        hold = reserve("held", ("x", 3))
        hold.ttl.FromMilliseconds(4000)
        self.assertEqual(verdict_name(ledger.Reserve(hold).verdict), "OK")
        backup, _ = self.back_up(old)
        wait_until(lambda: ledger.GetStock(get_stock("x")).stock.reserved == 0, "the hold does not expire", 15)
        time.sleep(1)
        new, _ = self.restored_cluster(backup)
        ledger = new.leader().stubs.ledger
        self.assertEqual(ledger.GetStock(get_stock("x")).stock.reserved, 3)
        wait_until(lambda: ledger.GetStock(get_stock("x")).stock.reserved == 0, "the hold never expires", 15)
        new.check_sound()


class Formats(BackupCase):
    def test_backups_of_every_release_open(self):
        """backups/format-N.tar.xz, each made by the first release that wrote that format. The first has a ledger of version 1, which a cluster of
        the first release filled."""
        archives = sorted((harness.SOURCES / "tests" / "integration" / "backups").glob("*.tar.xz"))
        digests = {"format-1": "a3f0549d99eaa8de489d4e7cc0899887"}
        self.assertEqual([path.name.removesuffix(".tar.xz") for path in archives], sorted(digests))
        for archive in archives:
            subprocess.run(["tar", "-xf", archive, "-C", self.place], check=True)
            name = archive.name.removesuffix(".tar.xz")
            new, said = self.restored_cluster(self.place / name)
            self.assertEqual(facts_of(said)["digest"], digests[name])
            new.wait_newest_version()
            ledger = new.leader().stubs.ledger
            stock = ledger.GetStock(get_stock("SKU-1")).stock
            self.assertEqual((stock.on_hand, stock.reserved), (14, 3))
            self.assertEqual(verdict_name(ledger.Deduct(deduct("active-10")).verdict), "OK")
            new.check_sound()


class Refusals(BackupCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(3)
        ledger = cls.cluster.leader().stubs.ledger
        for number in range(200):
            ledger.SetStock(set_stock(f"sku-{number}", number))

    def expect_damage(self, backup, words):
        """It is no backup any more, for anybody; and no directory is made of it."""
        checked = holdfastd("--check-backup", backup)
        self.assertEqual(checked.returncode, 1, checked.stdout)
        self.assertIn(words, facts_of(checked.stdout)["sound"])
        node = self.new_cluster(1).nodes[0]
        refused = self.restore(backup, node, status=1)
        self.assertIn(words, json.loads(refused.stderr)["message"])
        self.assertEqual(list(node.data.iterdir()) if node.data.exists() else [], [])

    def test_a_damaged_or_cut_backup(self):
        good, _ = self.back_up(self.cluster)
        table = next((good / "state").glob("*.sst")).name

        def spoiled(name):
            shutil.copytree(good, self.place / name)
            return self.place / name

        flipped = spoiled("flipped")
        content = bytearray((flipped / "state" / table).read_bytes())
        content[len(content) // 2] ^= 1
        (flipped / "state" / table).write_bytes(content)
        self.expect_damage(flipped, f"{table} is damaged")
        cut = spoiled("cut")
        (cut / "state" / table).write_bytes(bytes(content[:-1]))
        self.expect_damage(cut, "shorter")
        missing = spoiled("missing")
        (missing / "state" / table).unlink()
        self.expect_damage(missing, "No such file")
        undescribed = spoiled("undescribed")
        (undescribed / "backup").unlink()
        self.expect_damage(undescribed, "is not a backup, or is incomplete")
        short = spoiled("short")
        (short / "backup").write_bytes((good / "backup").read_bytes()[:-1])
        self.expect_damage(short, "truncated")
        packed = shutil.make_archive(self.place / "packed", "gztar", good)
        self.expect_damage(packed, "packed.tar.gz is a file, but a backup is a directory. Unpack")
        self.assertEqual(holdfastd("--check-backup", good).returncode, 0)  # none of it was written to

    def test_a_write_protected_backup(self):
        backup, told = self.back_up(self.cluster)
        for path in (backup, *backup.rglob("*")):
            mode = path.stat().st_mode
            self.addCleanup(path.chmod, mode)
            path.chmod(mode & ~0o222)
        node = self.new_cluster(1).nodes[0]
        restore = ("--restore", backup, "--data", node.data, "--id", node.id, "--peer-address", node.peer_address)
        for arguments in (("--check-backup", backup), restore):
            run = holdfastd(*arguments, through=OBEY_FILE_MODES)
            self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
            self.assertEqual(facts_of(run.stdout)["digest"], told["digest"])

    def test_the_check_comes_after_what_nodes_have_to_do(self):
        """Where it runs orders may be served, too."""
        (self.place / "held").mkdir()
        description = self.place / "held" / "backup"
        os.mkfifo(description)
        check = harness.spawn([harness.HOLDFASTD, "--check-backup", description.parent], stdout=subprocess.DEVNULL)
        self.addCleanup(check.wait)
        self.addCleanup(check.kill)
        with description.open("wb"):  # it has come to reading
            self.assertEqual(os.getpriority(os.PRIO_PROCESS, check.pid), 10)
        self.assertEqual(check.wait(seconds(10)), 1)

    def test_places_that_are_taken(self):
        good, _ = self.back_up(self.cluster)
        before = sorted(path.name for path in good.rglob("*"))
        taken = holdfast("backup", good, endpoints=self.cluster.endpoints)
        self.assertEqual(taken.returncode, 2)
        self.assertIn("already exists", taken.stderr)
        self.assertEqual(sorted(path.name for path in good.rglob("*")), before)
        node = self.new_cluster(1).nodes[0]
        node.data.mkdir()
        (node.data / "orders.csv").write_text("mine")
        self.assertIn("is not empty (it contains orders.csv)", self.restore(good, node, status=1).stderr)
        self.assertEqual((node.data / "orders.csv").read_text(), "mine")
        running = self.cluster.nodes[0]
        self.assertIn("is not empty", self.restore(good, running, status=1).stderr)

    def test_nobody_there(self):
        nobody = holdfast("backup", self.place / "none", "--timeout", "1s", endpoints="127.0.0.1:1")
        self.assertEqual(nobody.returncode, 3, nobody.stderr)
        unknown = holdfast("backup", self.place / "none", "--node", "77", endpoints=self.cluster.endpoints)
        self.assertEqual(unknown.returncode, 3, unknown.stderr)
        self.assertIn("node 77", unknown.stderr)
        self.assertEqual(list(self.place.iterdir()), [])


    def test_a_full_disk(self):
        faults = WORK.new("faults") / "rules"
        faults.write_text("write .part/ ENOSPC\n")
        environment = {"LD_PRELOAD": str(disk_faults.LIBRARY), "DISK_FAULTS": str(faults), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        full = holdfast("backup", self.place / "full", endpoints=self.cluster.endpoints, environment=environment)
        self.assertEqual(full.returncode, 2, full.stdout + full.stderr)
        self.assertIn("No space left on device", full.stderr)
        self.assertEqual(list(self.place.iterdir()), [])


if __name__ == "__main__":
    harness.main()
