#!/usr/bin/python3
"""`cluster status` never advises a node that lacks an acknowledged order which a reachable node has. If it names none,
the manual says how to choose."""

import os
import random
import re
import shutil
import struct
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split
import test_mode
from harness import seconds, wait_until
from recovery import PAGE, pages, run
from test_duplicate_node import copy_of
from test_log_loss import BATCH_LENGTH_OFFSET, LogLossCase, marked_index, status_of
from test_reverted_directory import own_sequence, stored_sequence
from test_snapshots import FLAGS as SNAPSHOT_FLAGS
from test_snapshots import write_until_trimmed

from cluster import Client, execute, get_order, new_address, reserve, set_stock, verdict_name

FATES = ("reverted", "reverted", "reverted", "lost tail", "lost tail", "cloned", "wiped", "stopped", "killed")
ACCEPT = re.compile(r"repair: node (\d): .* restart this node with (--accept-log-loss) (\d+)")
FORCE = re.compile(r"--force-new-cluster NEWDIR(.*?) on node (\d)")
NAMED = re.compile(r"Node (\d) has (?:all entries|all client commands|the latest log) of the reachable nodes")
BRANCH = re.compile(r"Node (\d) has entries \d+ to (\d+), [^(]*\(last term: (\d+), client commands: (\w+)\)")
UNREACHABLE = re.compile(r"Node (\d) is unreachable and may have later writes: bring it back first")
UNRANKED = "the logs are not ranked"


def stored(order):
    """An order id as a log entry has it."""
    return struct.pack("<H", len(order)) + order.encode()


def last_segment(node):
    return max((node.data / "log").glob("*.log"))


class AdviceCase(LogLossCase):
    def take_orders(self, prefix, count, at_once=False):
        """Records each order's log index, and the nodes that have it."""
        nodes = self.running()
        client = Client([node.client_address for node in nodes], attempt_timeout=10)
        self.addCleanup(client.close)
        client.call("SetStock", set_stock(prefix, count))
        requests = [reserve(f"{prefix}-{number}", (prefix, 1)) for number in range(count)]
        if at_once:
            results = client.call("Execute", execute(*requests)).results
        else:
            results = [client.call("Reserve", request) for request in requests]
        for request, result in zip(requests, results, strict=True):
            self.assertEqual(verdict_name(result.verdict), "OK")
            self.orders[request.order_id] = (result.log_index, {node.id for node in nodes})
        self.cluster.wait_equal_digests()

    def take_branch_orders(self):
        self.take_orders("branch", 2)

    def verify(self):
        """Writes empty entries. The exit status is 3 if a member is down."""
        self.cluster.wait_ready(60)
        done = harness.holdfast("cluster", "verify", endpoints=self.endpoints())
        self.assertEqual(done.returncode, 0 if len(self.running()) == 3 else 3, done)

    def idle(self, beyond=0):
        """Waits for an entry after this index. The leader writes an empty one every ten seconds while holds are open."""
        self.cluster.wait_ready(60)
        leader = self.cluster.leader()
        beyond = max(beyond, status_of(leader).last_index)
        wait_until(lambda: status_of(leader).last_index > beyond, "no entries while idle", 300, 0.2)

    def endpoints(self):
        return ",".join(node.client_address for node in self.running())

    def open(self, flags=("--log-segment-bytes", "1MiB")):
        self.cluster = self.open_cluster(3, election_timeout_ms=1000, flags=flags)
        self.orders, self.advice = {}, ""
        self.take_orders("early", 2)
        self.assertEqual(harness.holdfast("stock", "set", "spare", 4, endpoints=self.endpoints()).returncode, 0)
        self.cluster.wait_equal_digests()
        return self.cluster

    def running(self):
        return [node for node in self.cluster.nodes if node.running]

    def prepare(self, at_once=False):
        """Copies all directories, and takes 20 more orders. Every node then knows a later mark of the others."""
        cluster = self.open()
        # No copy may have an entry that is later overwritten, which would be a branch. So the leader stops last, and
        # the next election needs its vote.
        leader, (first, second) = cluster.leader(), cluster.followers()
        for node in (first, second, leader):
            node.close_stubs()
            self.assertEqual(node.terminate(), 0)
            shutil.copytree(node.data, node.data.with_suffix(".copy"))
        for nodes in ([leader, second], [first]):
            for node in nodes:
                node.start()
            cluster.wait_ready()
        self.take_orders("later", 20, at_once)
        pairs = [(a, b, own_sequence(b.data.with_suffix(".copy"))) for a in cluster.nodes for b in cluster.nodes]
        wait_until(lambda: all(a is b or stored_sequence(a, b) > old for a, b, old in pairs), "no later marks", 60)

    def wait_marked(self, node):
        last = status_of(node).last_index
        wait_until(lambda: marked_index(node) >= last, "the mark does not follow the log", 30)

    def depose_the_leader(self):
        """The leader appends four orders alone, and stays down. The others then acknowledge two."""
        leader, followers = self.cluster.leader(), self.cluster.followers()
        orders = [f"unanswered-{number}" for number in range(4)]
        for node in followers:
            node.kill()
        call = leader.stubs.ledger.Execute.future(execute(*(reserve(order, ("spare", 1)) for order in orders)))
        wait_until(lambda: stored(orders[-1]) in last_segment(leader).read_bytes(), "the leader appends nothing", 30)
        self.wait_marked(leader)
        leader.kill()
        self.assertIsNotNone(call.exception(seconds(30)))
        for node in followers:
            node.start()
        self.take_orders("paid", 2)
        return leader

    def lose_tail(self, node):
        """Zeroes the log from the batch with its last acknowledged order."""
        order = max((index, order) for order, (index, holders) in self.orders.items() if node.id in holders)[1]
        content = last_segment(node).read_bytes()
        position, begin = content.index(stored(order)), 0
        while (end := begin + struct.unpack_from("<I", content, begin + BATCH_LENGTH_OFFSET)[0]) <= position:
            begin = end
        with last_segment(node).open("r+b") as file:
            file.seek(begin)
            file.write(bytes(len(content) - begin))
        for order, (_, holders) in self.orders.items():
            if stored(order) in content[begin:]:
                holders.remove(node.id)

    def strike(self, fates):
        for node in self.running():
            self.wait_marked(node)
        for node, fate in zip(self.cluster.nodes, fates, strict=True):
            if node.running and fate == "stopped":
                self.assertEqual(node.terminate(), 0)
            elif node.running:
                node.kill()
            if fate == "lost tail":
                self.lose_tail(node)
            if fate in ("wiped", "reverted"):
                shutil.rmtree(node.data)
                for order, (_, holders) in self.orders.items():
                    if fate == "wiped" or not order.startswith("early"):
                        holders.discard(node.id)
            if fate == "reverted":
                node.data.with_suffix(".copy").rename(node.data)

    def start_survivors(self, fates, reverted_first=False, on_the_copies=None):
        """Calls `on_the_copies` if two reverted nodes run alone, and so form a cluster."""
        nodes = {node: fate for node, fate in zip(self.cluster.nodes, fates, strict=True) if fate != "wiped"}
        for node in sorted(nodes, key=lambda node: (nodes[node] == "reverted") != reverted_first):
            node.start()
            status_of(node)
            if [nodes[each] for each in self.running()] == ["reverted", "reverted"]:
                on_the_copies()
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
        return harness.holdfast("cluster", "status", endpoints=self.endpoints()).stderr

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

    def choose_by_the_manual(self):
        """Follows "Choosing a directory" in disaster-recovery.md."""
        branches = BRANCH.findall(self.advice)
        if "older copy" in self.advice:
            chosen = max(branches, key=lambda branch: int(branch[3]))
        else:
            chosen = max(branches, key=lambda branch: (int(branch[2]), int(branch[1])))
        return self.cluster.nodes[int(chosen[0]) - 1]

    def assert_manual_quotes_the_advice(self, beginning):
        """Compares a sample of the recovery page, apart from its numbers, paths, line breaks and omissions."""
        (sample,) = (block.text for block in pages.blocks(PAGE.read_text()) if block.text.startswith(beginning))
        parts = [re.escape(" ".join(part.split())) for part in sample.split("...")]
        pattern = re.sub(r"\d+", r"\\d+", ".*".join(parts)).replace("/var/lib/holdfast", ".*")
        self.assertRegex(" ".join(self.advice.split()), pattern)

    def awaited_nodes(self, advice):
        """Returns the ids of running nodes that the advice says to bring back first, such as one that is starting."""
        return {node.id for node in self.running()} & set(map(int, UNREACHABLE.findall(advice)))

    def assert_named_nodes_lack_nothing(self, shown):
        for advice in shown.splitlines():
            reachable = {node.id for node in self.running()} - self.awaited_nodes(advice)
            for named in map(int, NAMED.findall(advice)):
                lacking = [order for order, (_, has) in self.orders.items() if has & reachable and named not in has]
                self.assertEqual(lacking, [], shown)

    def follow_advice(self):
        """Returns the orders that a surviving directory had, and that are now lost."""

        def step():
            if all(node.serving() for node in self.running()):
                return True
            # Every node's part of the advice is needed, and they finish a moment apart.
            is_agreed = all("--force-new-cluster" in status_of(node).repair for node in self.running())
            shown = self.status()
            self.assert_named_nodes_lack_nothing(shown)
            if self.awaited_nodes(shown):
                return False
            if found := ACCEPT.search(shown):
                self.advice = shown
                self.restart(self.cluster.nodes[int(found[1]) - 1], found[2], found[3])
            elif is_agreed and (found := FORCE.search(shown)):
                self.advice = shown
                self.force(self.cluster.nodes[int(found[2]) - 1], found[1].split())
            elif is_agreed and UNRANKED in shown:
                self.advice = shown
                node = self.choose_by_the_manual()
                self.force(node, ["--accept-damage", "on"] if status_of(node).damage else [])
            return False

        wait_until(step, self.status, 60, 0.2)
        self.take_orders("afterwards", 1)
        ranges = re.findall(rf"Node (\d) has entries (\d+) to (\d+), which node {self.running()[0].id} ", self.advice)
        lost = [order for order, (_, holders) in self.orders.items() if holders and not self.exists(order)]
        for order in lost:
            index, holders = self.orders[order]
            named = {int(node) for node, first, last in ranges if int(first) <= index <= int(last)}
            self.assertLessEqual(holders, named, f"{order} at {index} was lost without notice: {self.advice}")
        return lost

    def exists(self, order):
        reply = self.cluster.leader().stubs.ledger.GetOrder(get_order(order), timeout=seconds(30))
        return verdict_name(reply.verdict) == "OK"

    def list_lost_orders(self, directory, cluster_id):
        """Runs the sample in disks.md, and returns the ids of the orders that it prints."""
        page = (harness.SOURCES / "docs" / "operating" / "disks.md").read_text()
        (script,) = (block.text for block in pages.blocks(page) if "other.csv" in block.text)
        for example, value in {
            "/var/lib/other": directory,
            "3f2a9c0d11aa22bb": cluster_id,
            "127.0.0.1:7170": new_address(),
            "127.0.0.1:7171": new_address(),
        }.items():
            self.assertIn(example, script)
            script = script.replace(example, str(value))
        work = harness.WORK.new("listing")
        end_jobs = "trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT"
        # The scratch cluster must ignore the settings for a secured one. This test's cluster must not get them.
        secured = "export HOLDFAST_TLS_CA=absent.crt HOLDFAST_TOKEN_FILE=absent.token"
        self.assertTrue(script.startswith("(\n"), script)
        script = script.replace("(", f"({end_jobs}; {secured}", 1)
        environment = {
            **os.environ,
            "PATH": f"{harness.HOLDFAST.parent}:{harness.HOLDFASTD.parent}:{os.environ['PATH']}",
            "HOLDFAST_ENDPOINTS": self.endpoints(),
            "HOLDFAST_MEMORY": "1GiB",
        }
        done = subprocess.run(
            ["bash", "-e", "-c", script],
            cwd=work,
            env=environment,
            capture_output=True,
            text=True,
            timeout=seconds(120),
            check=False,
        )
        self.assertEqual(done.returncode, 0, done)
        return set(re.findall(r"^([\w-]+)(?:,[\w-]+){9}$", done.stdout, re.MULTILINE))


class TwoReverted(AdviceCase):
    def revert_two(self, fate, reverted_first):
        self.prepare()
        self.strike((fate, "reverted", "reverted"))
        self.start_survivors((fate, "reverted", "reverted"), reverted_first, self.take_branch_orders)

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
        self.assertNotRegex(self.advice, NAMED)
        self.assertRegex(self.advice, r"Node 1 has entries \d+ to \d+, which node 2 lacks .{14,16} client commands: 21")
        self.assertRegex(self.advice, r"Node 2 has entries \d+ to \d+, which node 1 lacks .{14,16} client commands: 3")
        self.assert_manual_quotes_the_advice("ALARM")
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
        wait_until(lambda: not any(status_of(node).damage for node in reverted), self.status, 30)
        self.assertEqual([node.log_events("repaired") for node in reverted], [[], []])

    def stop_the_longest_log_after_the_others_accept(self):
        self.revert_two("lost tail", reverted_first=False)
        longest, *reverted = self.cluster.nodes
        self.accept_the_loss_on(*reverted)
        wait_until(lambda: self.status().count("votes only for") == 2, self.status, 30, 0.2)
        self.assertEqual(longest.terminate(), 0)
        wait_until(lambda: self.status().count("waits for node 1") == 2, self.status, 30, 0.2)

    def test_the_node_with_all_entries_can_be_restarted_last(self):
        self.stop_the_longest_log_after_the_others_accept()
        self.cluster.nodes[0].start()
        self.assertEqual(self.follow_advice(), [])
        self.assertEqual(len(self.running()), 3)

    def test_another_restart_gives_up_a_node_that_does_not_return(self):
        self.stop_the_longest_log_after_the_others_accept()
        for node in self.running():
            self.restart(node)
        self.cluster.wait_ready(60)
        self.assertEqual([self.exists(order) for order in ("early-0", "later-0")], [True, False])

    def assert_empty_entries_do_not_outweigh_orders(self, on_the_copies):
        fates = ("killed", "reverted", "reverted")
        self.prepare(at_once=True)
        self.strike(fates)
        self.start_survivors(fates, reverted_first=True, on_the_copies=on_the_copies)
        self.assertEqual(self.follow_advice(), [])
        self.assertEqual(NAMED.findall(self.advice), ["1"] * 3)
        branches = {int(node): (int(last), commands) for node, last, _, commands in BRANCH.findall(self.advice)}
        self.assertEqual([branches[node][1] for node in (1, 2, 3)], ["21", "0", "0"])
        self.assertGreater(branches[2][0], branches[1][0])

    def test_the_entries_of_a_verification_do_not_outweigh_orders(self):
        self.assert_empty_entries_do_not_outweigh_orders(self.verify)

    def test_the_entries_of_idle_time_do_not_outweigh_orders(self):
        self.assert_empty_entries_do_not_outweigh_orders(lambda: self.idle(beyond=marked_index(self.cluster.nodes[0])))


class LostTail(AdviceCase):
    def test_a_deposed_leaders_longer_log_is_not_named(self):
        cluster = self.open()
        deposed = self.depose_the_leader()
        survivor, lost = self.running()
        cluster_id = status_of(survivor).cluster_id
        fates = [{deposed: "killed", survivor: "lost tail", lost: "wiped"}[node] for node in cluster.nodes]
        self.strike(fates)
        self.start_survivors(fates)
        self.assertEqual(self.follow_advice(), [])
        self.assertNotRegex(self.advice, NAMED)
        branches = {int(node): (int(term), commands) for node, _, term, commands in BRANCH.findall(self.advice)}
        self.assertEqual((branches[deposed.id][1], branches[survivor.id][1]), ("4", "2"))
        self.assertGreater(branches[survivor.id][0], branches[deposed.id][0])
        self.assert_manual_quotes_the_advice("DAMAGE")
        self.assertEqual(self.running(), [survivor])
        self.assertEqual([self.exists(order) for order in ("paid-0", "unanswered-0")], [True, False])
        self.assertEqual(self.list_lost_orders(deposed.data, cluster_id), {f"unanswered-{each}" for each in range(4)})

    def test_a_deposed_leader_logs_what_it_discards_and_raises_no_alarm(self):
        cluster = self.open()
        deposed = self.depose_the_leader()
        deposed.start()
        cluster.wait_settled(60)
        cluster.check_sound()
        (discarded,) = deposed.log_events("discarded")
        self.assertIn("(client commands: 4), which the leader does not have", discarded["message"])
        self.assertNotIn("ALARM", self.status())

    def test_entries_that_a_snapshot_replaces_are_logged(self):
        cluster = self.open(SNAPSHOT_FLAGS)
        deposed = self.depose_the_leader()
        write_until_trimmed(cluster, status_of(cluster.leader()).last_index)
        deposed.start()
        cluster.wait_settled(60)
        cluster.check_sound()
        (superseded,) = deposed.log_events("superseded")
        self.assertIn("snapshot, which may or may not contain them", superseded["message"])
        self.assertEqual((superseded["level"], deposed.log_events("discarded")), ("info", []))


class Drill(AdviceCase):
    def test_random_fates(self):
        draw = random.Random(test_mode.seed(1))
        for _ in range(int(os.environ.get("HOLDFAST_ADVICE_ROUNDS", "6"))):
            fates, reverted_first = draw.choices(FATES, k=3), draw.random() < 0.5
            before = draw.sample((self.verify, self.idle, self.depose_the_leader), draw.randrange(3))
            on_the_copies = draw.choice((self.take_branch_orders, self.verify, self.idle))
            if set(fates) == {"wiped"}:
                continue
            print([each.__name__ for each in before], fates, f"{reverted_first=}", on_the_copies.__name__, flush=True)
            self.prepare()
            for event in before:
                event()
            self.strike(fates)
            self.start_survivors(fates, reverted_first, on_the_copies)
            lost = self.follow_advice()
            print(
                f"  named: {set(NAMED.findall(self.advice))}, unranked: {UNRANKED in self.advice}, {lost=}", flush=True
            )
            if UNRANKED not in self.advice or "older copy" not in self.advice:
                self.assertEqual(lost, [], self.advice)
            self.cluster.stop()


if __name__ == "__main__":
    harness.main()
