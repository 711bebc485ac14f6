#!/usr/bin/python3
"""The runbook for a cluster whose addresses have all changed, with the commands of the manual."""

import os
import re

import harness  # first: it finds grpcio and the stubs

# isort: split
import recovery
from harness import SOURCES, seconds, wait_until
from recovery import RecoveryCase, Run, pages

from cluster import Node, get_stock, new_address, set_stock

PAGE = SOURCES / "docs/operating/membership.md"
HEADING = "## When all addresses change at once\n"


class Runbook(RecoveryCase):
    def step(self, number: int, values: dict[str, object], status: int = 0, endpoints: str = "") -> Run:
        commands = pages.blocks(PAGE.read_text().split(HEADING)[1])[number].text
        values = values | {"runuser -u holdfast -- ": ""}
        commands = re.sub("|".join(map(re.escape, values)), lambda match: str(values[match[0]]), commands)
        self.assertNotRegex(commands, r" (/var/lib|10\.9\.)", "an example value is left")
        path = f"{harness.HOLDFAST.parent}:{harness.HOLDFASTD.parent}:{os.environ['PATH']}"
        environment = {"PATH": path, "HOLDFAST_ENDPOINTS": endpoints}
        return self.expect(recovery.run("bash", "-e", "-c", commands, environment=environment), status)

    def last_entry(self, node: Node) -> tuple[int, int]:
        found = re.search(
            r"last log entry (\d+) of term (\d+)", self.step(0, {"/var/lib/holdfast": node.data}, 1).stdout
        )
        assert found is not None
        return int(found[2]), int(found[1])

    def test_no_write_is_lost_and_the_cluster_can_restart(self) -> None:
        cluster = self.open_cluster(3)
        leader = cluster.leader()
        old_id = leader.status().cluster_id
        behind = cluster.followers()[0]
        behind.kill()
        self.holdfast(cluster, "stock", "set", "TEA", 7)
        for node in cluster.nodes:
            if node.running:
                node.kill()
            node.close_stubs()
            node.client_address, node.peer_address = new_address(), new_address()
        for node in cluster.nodes:
            node.told = ["--peer-address", node.peer_address, "--join", cluster.endpoints]

        chosen = max(cluster.nodes, key=self.last_entry)
        self.assertIsNot(chosen, behind)
        self.step(
            1, {"/var/lib/holdfast": chosen.data, "10.9.0.1:7071": chosen.peer_address, "3f2a9c0d11aa22bb": old_id}
        )
        others = [node for node in cluster.nodes if node is not chosen]
        addresses: dict[str, object] = {}
        for number, node in enumerate(others, 2):
            node.data.rename(f"{node.data}-old")
            node.id = number + 2
            addresses |= {f"10.9.0.{number}:7070": node.client_address, f"10.9.0.{number}:7071": node.peer_address}
        for node in cluster.nodes:
            node.start()
        wait_until(
            lambda: chosen.serving() and all(node.log_events("waiting") for node in others), cluster.describe, 30
        )
        self.step(2, addresses, endpoints=cluster.endpoints)

        for node in cluster.nodes:
            node.kill()
        cluster.start()
        members = {member.peer_address for member in cluster.leader().status().members}
        self.assertEqual(members, {node.peer_address for node in cluster.nodes})
        chosen.kill()
        ledger = cluster.leader().stubs.ledger
        self.assertEqual(ledger.GetStock(get_stock("TEA"), timeout=seconds(10)).stock.on_hand, 7)
        ledger.SetStock(set_stock("TEA", 8), timeout=seconds(10))


if __name__ == "__main__":
    harness.main()
