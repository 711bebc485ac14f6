#!/usr/bin/python3
"""A backup that is restored on every machine, as other databases teach, starts one cluster."""

import re
import shutil
import socket

import harness  # first: it finds grpcio and the stubs

# isort: split

import released
from harness import WORK, wait_until
from recovery import NO_FENCE, run
from test_fencing import REPLACE, FencingCase, status
from test_node_identity import IdentityCase

from cluster import new_address


class SiblingCase(FencingCase):
    """`cluster` has lost all its disks. Its nodes have their usual configuration, with `join`."""

    def lose(self, cluster):
        self.cluster = cluster
        self.verb("stock", "set", "MUG", 1)
        self.backup = WORK.new("backups") / "copy"
        self.verb("backup", self.backup)
        cluster.stop()
        for node in cluster.nodes:
            node.data.rename(f"{node.data}-lost")
            node.told = ["--peer-address", node.peer_address, "--join", cluster.endpoints]
        self.nodes = cluster.nodes

    def environment(self):
        return {}

    def attempt(self, *words, node=None):
        endpoints = node.client_address if node else self.cluster.endpoints
        return harness.holdfast(*words, endpoints=endpoints, environment=self.environment())

    def verb(self, *words, node=None):
        return self.expect(self.attempt(*words, node=node))

    def restore_on(self, nodes, *options):
        for node in nodes:
            shutil.rmtree(node.data, ignore_errors=True)
            node.id = 1
            self.restore(self.backup, node, *(options or REPLACE))

    def start_and_decide(self, nodes):
        """Starts the nodes at once, and returns those that serve."""
        for node in nodes:
            node.log_path.write_text("")
            node.start()
        for node in nodes:
            wait_until(lambda node=node: node.log_events("yielded") or node.serving(), node.log_path.read_text, 60)
        return [node for node in nodes if node.serving()]

    def start_empty(self, node):
        node.start()
        wait_until(lambda: node.log_events("waiting"), "the empty node does not wait", 30)

    def follow_advice(self, node, node_id):
        """Follows the message of a node that has yielded."""
        command = re.search(r"`holdfast (.*)`", node.log_events("yielded")[-1]["message"])[1]
        self.assertEqual(node.terminate(), 0)
        shutil.rmtree(node.data)
        self.start_empty(node)
        self.verb(*command.replace("PEER_ADDRESS", node.peer_address).replace(" ID ", f" {node_id} ").split())
        self.verb("cluster", "promote", node_id)
        node.id = node_id

    def assert_sells_once_and_the_others_join(self, winner):
        others = [node for node in self.nodes if node is not winner]
        named = f"cluster {status(winner).cluster_id} at {winner.client_address}"
        for node in others:
            wait_until(lambda node=node: named in node.log_events("yielded")[-1]["message"], "no winner is named", 30)
            for words in (("order", "sell", "order-2", "MUG=1"), ("stock", "get", "MUG", "--stale")):
                refused = self.expect(self.attempt(*words, "--timeout", "500ms", node=node), 3)
                self.assertIn(named, refused.stderr)
        self.verb("order", "sell", "order-1", "MUG=1")
        for node_id, node in enumerate(others, 2):
            self.follow_advice(node, node_id)
        self.cluster.wait_settled()
        self.assertIn("EQUAL: 3 nodes", self.verb("cluster", "verify").stdout)
        self.assertFalse(any(status(node).fenced or node.log_events("split-brain") for node in self.nodes))

    def check_in_turn(self):
        self.restore_on(self.nodes)
        self.assertEqual([self.start_and_decide([node]) for node in self.nodes], [self.nodes[:1], [], []])
        self.assert_sells_once_and_the_others_join(self.nodes[0])

    def check_at_once(self):
        self.restore_on(self.nodes)
        (winner,) = self.start_and_decide(self.nodes)
        self.assert_sells_once_and_the_others_join(winner)


class Siblings(SiblingCase):
    def setUp(self):
        self.lose(self.open_cluster(3))

    def silent_address(self):
        address = new_address()
        host, _, port = address.rpartition(":")
        self.enterContext(socket.create_server((host, int(port))))
        return address

    def test_in_turn(self):
        self.check_in_turn()

    def test_at_once(self):
        self.check_at_once()

    def test_many_simultaneous_starts(self):
        self.restore_on(self.nodes, *NO_FENCE)
        for _ in range(20):
            self.assertEqual(len(self.start_and_decide(self.nodes)), 1)
            for node in self.nodes:
                node.kill()

    def test_the_lowest_id_wins_while_all_wait_for_a_silent_address(self):
        self.restore_on(self.nodes)
        silent = self.silent_address()
        for node in self.nodes:
            node.told[-1] += f",{silent}"
        (winner,) = self.start_and_decide(self.nodes)
        self.assertIs(winner, min(self.nodes, key=lambda node: node.log_events("started")[0]["cluster"]))
        self.assertEqual([event["address"] for event in winner.log_events("join-unchecked")], [silent])

    def test_a_checking_node_stops_cleanly(self):
        first = self.nodes[0]
        self.restore_on([first])
        first.told[-1] += f",{self.silent_address()}"
        first.log_path.write_text("")
        first.start()
        wait_until(lambda: first.log_events("started"), "the node does not start", 30)
        self.assertIn("is checking", self.attempt("stock", "get", "MUG", "--timeout", "500ms", node=first).stderr)
        self.assertEqual(first.terminate(), 0)

    def test_forced_clusters(self):
        for node in self.nodes:
            force = (node.program, "--data", f"{node.data}-lost", "--force-new-cluster", node.data)
            confirmation = re.search(r"--confirm-data-loss \w+", run(*force).stdout)[0].split()
            self.expect(run(*force, *confirmation))
        self.assertEqual(len(self.start_and_decide(self.nodes)), 1)

    def test_a_yield_lasts_until_a_restart_without_the_sibling(self):
        first, second, _ = self.nodes
        self.restore_on([first, second])
        self.start_and_decide([first])
        self.assertEqual(self.start_and_decide([second]), [])
        second.kill()
        self.assertEqual(self.start_and_decide([second]), [])
        first.kill()
        self.expect(self.attempt("order", "sell", "order-1", "MUG=1", "--timeout", "1s"), 3)
        second.kill()
        self.assertEqual(self.start_and_decide([second]), [second])
        self.assertEqual(self.start_and_decide([first]), [])

    def test_a_cluster_in_service_never_yields(self):
        first, second, _ = self.nodes
        self.restore_on([first, second])
        self.start_and_decide([first])
        self.verb("order", "sell", "order-1", "MUG=1")
        first.kill()
        self.start_and_decide([second])
        self.assertEqual(self.start_and_decide([first]), [first])

    def test_a_node_that_is_added_before_it_is_emptied_still_yields(self):
        first, second, _ = self.nodes
        self.restore_on([first, second])
        self.start_and_decide([first])
        self.verb("cluster", "add", 2, second.peer_address)
        self.assertEqual(self.start_and_decide([second]), [])
        wait_until(lambda: "does not serve" in str(first.log_events("peer-disconnected")), "no refusal", 30)
        self.assertFalse(status(first).fenced or status(first).split_brain)

    def test_a_later_restore_replaces_a_restarted_sibling_at_its_standbys_address(self):
        first, second, _ = self.nodes
        self.restore_on([first])
        self.start_and_decide([first])
        second.id = 2
        self.start_empty(second)
        self.verb("cluster", "add", 2, second.peer_address, "--node", second.client_address)
        self.verb("order", "sell", "order-1", "MUG=1", node=first)
        wait_until(second.serving, "the standby does not join", 30)
        for node in (second, first):
            self.assertEqual(node.terminate(), 0)
        self.assertEqual(self.start_and_decide([first]), [first])
        self.restore_on([second])
        self.assertEqual(self.start_and_decide([second]), [second])
        self.wait_fenced([first])

    def test_restores_that_were_given_the_same_peer_address(self):
        first, second, third = self.nodes
        for node in self.nodes:
            place = ("--data", node.data, "--id", 1, "--peer-address", first.peer_address)
            self.expect(run(node.program, "--restore", self.backup, *place, *REPLACE))
        self.assertEqual([self.start_and_decide([node]) for node in (first, second)], [[first], []])
        self.follow_advice(second, 2)
        first.kill()  # only the second answers, and it lists that address
        self.assertEqual(self.start_and_decide([third]), [])

    def test_a_restore_of_the_first_restore(self):
        """As from an archive that has followed the first. Either may start first."""
        first, second, third = self.nodes
        self.restore_on([first])
        self.start_and_decide([first])
        self.backup = self.backup.with_name("later")
        self.verb("backup", self.backup)
        self.restore_on([second])
        self.assertEqual(self.start_and_decide([second]), [])
        self.restore_on([third], *NO_FENCE)
        self.assertEqual(self.start_and_decide([third]), [third], "a drill runs beside its predecessor")
        for node in self.nodes:
            node.kill()
        self.assertEqual([self.start_and_decide([node]) for node in (second, first)], [[second], []])

    def test_restores_that_share_only_an_earlier_ancestor(self):
        """Each machine has recovered twice. The clusters in between are gone."""
        first, second, _ = self.nodes
        original = self.backup
        for node in (first, second):
            self.backup = original
            self.restore_on([node])
            self.start_and_decide([node])
            self.backup = original.with_name(f"later-{self.nodes.index(node)}")
            self.verb("backup", self.backup, node=node)
            node.kill()
            self.restore_on([node])
        for order in ((first, second), (second, first)):
            self.assertEqual([self.start_and_decide([node]) for node in order], [[order[0]], []])
            for node in order:
                node.kill()
        for node in (first, second):  # both are still checking when they meet
            node.told[-1] += f",{self.silent_address()}"
        self.assertEqual(len(self.start_and_decide([first, second])), 1)

    def check_yields_after_unfence(self, successor, fenced):
        self.assertEqual(self.start_and_decide([successor]), [successor])
        self.wait_fenced(fenced)
        successor.kill()
        self.attempt("cluster", "unfence", node=fenced[0])  # it may also report the member that is down
        self.assertFalse(any(status(node).fenced for node in fenced))
        self.assertEqual(self.start_and_decide([successor]), [])
        self.verb("stock", "get", "MUG", node=fenced[0])

        # The lifted fence does not keep another restore from replacing that cluster.
        successor.kill()
        self.restore_on([successor])
        self.assertEqual(self.start_and_decide([successor]), [successor])
        self.wait_fenced(fenced)

    def test_a_restore_yields_to_the_earlier_one_whose_fence_was_lifted(self):
        first, others = self.grow_first_restore()
        self.restore_on([first])
        self.check_yields_after_unfence(first, others)

    def test_a_restore_yields_to_the_original_cluster_whose_fence_was_lifted(self):
        first, *others = self.nodes
        self.restore_on([first])
        for node in others:
            node.data = node.data.with_name(f"{node.data.name}-lost")
            node.start()
        self.check_yields_after_unfence(first, others)

    def grow_first_restore(self, *options):
        first, *others = self.nodes
        self.restore_on([first], *REPLACE, *options)
        self.start_and_decide([first])
        for node_id, node in enumerate(others, 2):
            node.id = node_id
            self.start_empty(node)
            self.verb("cluster", "add", node_id, node.peer_address, "--node", node.client_address)
            self.verb("cluster", "promote", node_id)
        self.verb("order", "sell", "order-1", "MUG=1")
        self.cluster.wait_settled()
        self.assertEqual(first.terminate(), 0)
        return first, others

    def test_a_repeated_restore_replaces_the_first(self):
        first, others = self.grow_first_restore()
        self.restore_on([first], *REPLACE)
        self.assertEqual(self.start_and_decide([first]), [first])
        self.wait_fenced(others)
        self.verb("order", "sell", "order-2", "MUG=1", node=first)

        # A fenced sibling does not count, even for a restore that would not replace it.
        first.kill()
        self.restore_on([first], *NO_FENCE)
        self.assertEqual(self.start_and_decide([first]), [first])

    def test_a_repeated_restore_with_the_same_start_index_replaces_the_first(self):
        above = ("--above-index", 8 * 10**13)
        first, others = self.grow_first_restore(*above)
        self.restore_on([first], *REPLACE, *above)
        self.assertEqual(self.start_and_decide([first]), [first])
        self.wait_fenced(others)

    def test_a_restore_that_cannot_fence_the_sibling_yields_at_a_members_address(self):
        first = self.nodes[0]
        self.restore_on([first], "--above-index", 8 * 10**13)  # a higher start index does not make it the later one
        earlier = first.data.rename(f"{first.data}-earlier")
        self.grow_first_restore()
        self.restore_on([first], *NO_FENCE)
        self.assertEqual(self.start_and_decide([first]), [])
        first.kill()
        first.data = earlier
        self.assertEqual(self.start_and_decide([first]), [])

    def test_a_rehearsal_neither_yields_nor_makes_a_node_yield(self):
        first, second, third = self.nodes
        self.restore_on([second])
        self.restore_on([first, third], "--rehearsal", "on")
        for node in self.nodes:
            self.assertEqual(self.start_and_decide([node]), [node])

    def test_the_manuals_restore_with_two_machines_gone(self):
        """One machine refuses connections, and the other does not answer. Both return with their data."""
        first, *others = self.nodes
        host, _, port = others[0].client_address.rpartition(":")
        place = ("--data", first.data, "--id", 1, "--peer-address", first.peer_address)
        self.expect(run(first.program, "--restore", self.backup, *place))
        with socket.create_server((host, int(port))):
            self.assertEqual(self.start_and_decide([first]), [first])
        self.verb("order", "sell", "order-1", "MUG=1", node=first)
        for node in others:
            node.data = node.data.with_name(f"{node.data.name}-lost")
            node.start()
        self.wait_fenced(others)


class SiblingsBeforeTheRaise(SiblingCase):
    def test_a_node_yields_to_the_previous_release(self):
        self.lose(self.open_cluster(3, ledger_version=released.LEDGER_VERSION))
        first, second, _ = self.nodes
        self.restore_on([first, second])
        first.program = released.holdfastd()
        self.assertEqual([self.start_and_decide([node]) for node in (first, second)], [[first], []])


class SiblingsWithTlsAndAccess(IdentityCase, SiblingCase):
    def setUp(self):
        super().setUp()
        self.lose(self.start(3))

    def environment(self):
        return {"HOLDFAST_TLS_CA": str(self.trusted()), "HOLDFAST_TOKEN": self.admin}

    def test_in_turn(self):
        self.check_in_turn()

    def test_at_once(self):
        self.check_at_once()

    def test_a_stranger_learns_no_cluster_id(self):
        first, second, _ = self.nodes
        self.restore_on([first, second])
        self.start_and_decide([first])
        self.start_and_decide([second])
        environment = {"HOLDFAST_TLS_CA": str(self.trusted())}
        refused = harness.holdfast("stock", "get", "MUG", endpoints=second.client_address, environment=environment)
        self.assertIn("authentication", refused.stderr)
        self.assertNotIn(status(first).cluster_id, refused.stderr)


if __name__ == "__main__":
    harness.main()
