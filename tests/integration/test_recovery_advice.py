#!/usr/bin/python3
"""An operator who does what `cluster status` advises loses only orders whose node and log range it has named."""

import os
import random
import re
import shutil

import harness  # first: it finds grpcio and the stubs

# isort: split
import test_mode
from harness import seconds, wait_until
from recovery import run
from test_duplicate_node import copy_of
from test_log_loss import LogLossCase, status_of
from test_reverted_directory import own_sequence, stored_sequence

from cluster import Client, get_order, reserve, set_stock, verdict_name

FATES = ("reverted", "reverted", "cloned", "wiped", "stopped", "killed")
ACCEPT = re.compile(r"repair: node (\d): .* restart this node with (--accept-log-loss) (\d+)")
FORCE = re.compile(r"--force-new-cluster NEWDIR(.*?) on node (\d)")


class AdviceCase(LogLossCase):
    def take_orders(self, prefix, count):
        """Records each order's log index, and the nodes that have it."""
        nodes = self.running()
        client = Client([node.client_address for node in nodes], attempt_timeout=10)
        self.addCleanup(client.close)
        client.call("SetStock", set_stock(prefix, count))
        for order in (f"{prefix}-{number}" for number in range(count)):
            result = client.call("Reserve", reserve(order, (prefix, 1)))
            self.assertEqual(verdict_name(result.verdict), "OK")
            self.orders[order] = (result.log_index, {node.id for node in nodes})
        self.cluster.wait_equal_digests()

    def running(self):
        return [node for node in self.cluster.nodes if node.running]

    def prepare(self):
        """Copies all directories, and takes 20 more orders. Every node then knows a later mark of the others."""
        cluster = self.cluster = self.open_cluster(3, election_timeout_ms=1000, flags=("--log-segment-bytes", "1MiB"))
        self.orders, self.advice = {}, ""
        self.take_orders("early", 2)
        cluster.stop()
        for node in cluster.nodes:
            shutil.copytree(node.data, node.data.with_suffix(".copy"))
        cluster.start()
        self.take_orders("later", 20)
        pairs = [(a, b, own_sequence(b.data.with_suffix(".copy"))) for a in cluster.nodes for b in cluster.nodes]
        wait_until(lambda: all(a is b or stored_sequence(a, b) > old for a, b, old in pairs), "no later marks", 60)

    def strike(self, fates):
        for node, fate in zip(self.cluster.nodes, fates, strict=True):
            if fate == "stopped":
                self.assertEqual(node.terminate(), 0)
            else:
                node.kill()
            if fate in ("wiped", "reverted"):
                shutil.rmtree(node.data)
                for order, (_, holders) in self.orders.items():
                    if fate == "wiped" or order.startswith("later"):
                        holders.remove(node.id)
            if fate == "reverted":
                node.data.with_suffix(".copy").rename(node.data)

    def start_survivors(self, fates, reverted_first):
        nodes = {node: fate for node, fate in zip(self.cluster.nodes, fates, strict=True) if fate != "wiped"}
        for node in sorted(nodes, key=lambda node: (nodes[node] == "reverted") != reverted_first):
            node.start()
            status_of(node)
            if [nodes[each] for each in self.running()] == ["reverted", "reverted"]:
                self.take_orders("branch", 2)
        for node in (node for node in nodes if nodes[node] == "cloned" and len(nodes) > 1):
            self.start_and_stop_a_copy(node)

    def start_and_stop_a_copy(self, node):
        ids = {each.id for each in self.running()}
        wait_until(lambda: ids <= {m.node_id for m in status_of(node).members if m.connected}, "no connections", 30)
        copy = copy_of(self.cluster, node)
        node.resume()
        copy.start()
        wait_until(lambda: f"node {node.id} runs twice" in self.status(), "the copy is not reported", 30, 0.2)
        copy.process.kill()
        copy.wait_exit()

    def status(self):
        endpoints = ",".join(node.client_address for node in self.running())
        return harness.holdfast("cluster", "status", endpoints=endpoints).stderr

    def restart(self, node, *options):
        self.assertEqual(node.terminate(), 0)
        node.told += options
        node.start()

    def force(self, node, options):
        target = node.data.with_name("forced")
        options = [*options, "--confirm-data-loss", status_of(node).cluster_id]
        self.cluster.stop()
        done = run(node.program, "--data", node.data, "--force-new-cluster", target, *options)
        self.assertEqual(done.returncode, 0, done)
        node.data, node.told, self.cluster.nodes = target, [], [node]
        node.start()

    def follow_advice(self):
        """Returns the orders that a surviving directory had, and that are now lost."""

        def step():
            if all(node.serving() for node in self.running()):
                return True
            # Every node's part of the advice is needed, and they finish a moment apart.
            is_agreed = all(FORCE.search(status_of(node).repair) for node in self.running())
            shown = self.status()
            if found := ACCEPT.search(shown):
                self.restart(self.cluster.nodes[int(found[1]) - 1], found[2], found[3])
            elif is_agreed and (found := FORCE.search(shown)):
                self.advice = shown
                self.force(self.cluster.nodes[int(found[2]) - 1], found[1].split())
            return False

        wait_until(step, self.status, 30, 0.2)
        self.take_orders("afterwards", 1)
        ledger = self.cluster.leader().stubs.ledger
        ranges = re.findall(rf"Node (\d) has entries (\d+) to (\d+), which node {self.running()[0].id} ", self.advice)
        lost = []
        for order, (index, holders) in self.orders.items():
            if holders and verdict_name(ledger.GetOrder(get_order(order), timeout=seconds(30)).verdict) != "OK":
                named = {int(node) for node, first, last in ranges if int(first) <= index <= int(last)}
                self.assertLessEqual(holders, named, f"{order} at {index} was lost without notice: {self.advice}")
                lost.append(order)
        return lost


class TwoReverted(AdviceCase):
    def revert_two(self, fate, reverted_first):
        self.prepare()
        self.strike((fate, "reverted", "reverted"))
        self.start_survivors((fate, "reverted", "reverted"), reverted_first)

    def accept_the_loss_on(self, *nodes):
        """A node moves to the term after its loss."""
        wait_until(lambda: all(node.log_events("recovery") for node in nodes), self.status, 30)
        for node, term in [(node, status_of(node).term) for node in nodes]:
            self.restart(node, "--accept-log-loss", term - 1)

    def assert_recovered_from_the_intact_node(self, fate):
        self.revert_two(fate, reverted_first=True)
        intact, second, _ = self.cluster.nodes
        self.accept_the_loss_on(second)
        wait_until(lambda: "--accept-log-loss is refused" in status_of(second).repair, self.status, 30)
        self.assertEqual(self.follow_advice(), ["branch-0", "branch-1"])
        self.assertRegex(self.advice, r"Node 1 has entries \d+ to \d+, which node 2 lacks")
        self.assertIn("keep their directories", intact.log_path.read_text())

    def test_the_intact_node_was_stopped(self):
        self.assert_recovered_from_the_intact_node("stopped")

    def test_the_intact_node_was_killed(self):
        self.assert_recovered_from_the_intact_node("killed")

    def test_two_nodes_that_accept_their_loss_do_not_elect_each_other(self):
        self.revert_two("killed", reverted_first=False)
        intact, *reverted = self.cluster.nodes
        self.accept_the_loss_on(*reverted)
        self.assertEqual(self.follow_advice(), [])
        self.assertEqual(len(self.running()), 3)
        self.assertIs(self.cluster.leader(), intact)


class Drill(AdviceCase):
    def test_random_fates(self):
        draw = random.Random(test_mode.seed(1))
        for _ in range(int(os.environ.get("HOLDFAST_ADVICE_ROUNDS", "6"))):
            fates, reverted_first = draw.choices(FATES, k=3), draw.random() < 0.5
            if set(fates) == {"wiped"}:
                continue
            print(fates, f"reverted first: {reverted_first}", flush=True)
            self.prepare()
            self.strike(fates)
            self.start_survivors(fates, reverted_first)
            self.follow_advice()
            self.cluster.stop()


if __name__ == "__main__":
    harness.main()
