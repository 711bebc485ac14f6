#!/usr/bin/python3
"""The manual's samples of --force-new-cluster, on a data directory that is a mount point."""

import os

import harness  # first: it finds grpcio and the stubs

# isort: split
import recovery
from harness import SOURCES, seconds
from mounts import Ext4, enter_private_mounts
from recovery import RecoveryCase, pages

from cluster import get_stock, set_stock

PRIVATE_MOUNTS = enter_private_mounts()


class MountPoint(RecoveryCase):
    def paste(self, page, node, cluster_id):
        """Runs the page's sample as an interactive shell would, which does not stop at an error."""
        blocks = pages.blocks((SOURCES / "docs/operating" / page).read_text())
        (commands,) = [block.text for block in blocks if "--confirm-data-loss 3f2a" in block.text]
        for example, value in (
            ("runuser -u holdfast -- ", ""),
            ("/var/lib/holdfast", node.data),
            ("10.9.0.1:7071", node.peer_address),
            ("3f2a9c0d11aa22bb", cluster_id),
        ):
            commands = commands.replace(example, str(value))
        path = f"{harness.HOLDFASTD.parent}:{os.environ['PATH']}"
        return recovery.run("bash", "-c", commands, environment={"PATH": path})

    def check_sample(self, page):
        if not PRIVATE_MOUNTS:
            self.skipTest("mounting needs root and a mount namespace")
        cluster = self.new_cluster(1, flags=("--disk-reserve", 0, "--log-segment-bytes", 1 << 20))
        (node,) = cluster.nodes
        volume = Ext4(node.data, 512)
        self.addCleanup(volume.remove)
        self.addCleanup(cluster.stop)  # cleanups run in reverse order
        cluster.start()
        cluster.leader().stubs.ledger.SetStock(set_stock("TEA", 7), timeout=seconds(10))
        old_id = node.status(5).cluster_id
        self.assertEqual(node.terminate(), 0)

        self.expect(self.paste(page, node, "0123456789abcdef"), 1)
        self.assertEqual(list(cluster.directory.glob("*-old*")), [])
        self.assertTrue((node.data / "manifest").exists())

        self.expect(self.paste(page, node, old_id))
        (old,) = cluster.directory.glob("*-old*")
        self.assertTrue((old / "manifest").exists())
        self.assertTrue((node.data / "lost+found").exists())
        self.start_alone(cluster)
        self.assertEqual(cluster.leader().status(5).predecessor_cluster_id, old_id)
        self.assertEqual(node.stubs.ledger.GetStock(get_stock("TEA"), timeout=seconds(10)).stock.on_hand, 7)

    def test_quorum_loss(self):
        self.check_sample("disaster-recovery.md")

    def test_new_addresses(self):
        self.check_sample("membership.md")


if __name__ == "__main__":
    harness.main()
