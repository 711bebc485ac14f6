"""The verbs `holdfast cluster ...` over a stand-in for the client library: which nodes are asked, what is told of them, and what changes members.

usage: cluster_verbs_test.py PROGRAM [unittest argument]...
"""
import contextlib
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import unittest

from terminal import run_on_terminal

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "lib"))
import test_mode  # noqa: E402

PROGRAM = sys.argv.pop(1)
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "STAND_IN_"))}


def holdfast(*args, **env):
    return subprocess.run([PROGRAM, *args], env=CLEAN | env, capture_output=True, timeout=60, check=False, stdin=subprocess.DEVNULL)


def lines_of(result):
    return [json.loads(line) for line in result.stdout.decode().splitlines()]


class Cluster(unittest.TestCase):
    def run_on(self, verb, *ports, form="json", **environment):
        endpoints = ",".join(f"127.0.0.1:{port}" for port in ports)
        return holdfast("cluster", verb, "--endpoints", endpoints, "-o", form, **environment)

    def verify(self, *ports, leader="", form="json"):
        """With members at these ports, of which any endpoint tells; without a leader, they can't agree on an index."""
        environment = {"STAND_IN_MEMBERS": ",".join(map(str, ports))}
        if leader:
            environment["STAND_IN_LEADER"] = str(leader)
        return self.run_on("verify", 2, 3, form=form, **environment)

    def test_unreachable(self):
        result = holdfast("stock", "set", "x", "1", "--endpoints", "127.0.0.1:2")
        self.assertEqual((result.returncode, result.stdout), (3, b""))
        self.assertEqual(result.stderr.decode(), "holdfast stock set: cannot reach any node at 127.0.0.1:2: connection refused; "
                                                 "is a cluster running? Resume a stopped playground by repeating its command "
                                                 "with the same --dir, or start an empty one with: holdfast playground\n")

        # Somebody is there, so it is no use to start another cluster.
        result = holdfast("stock", "set", "x", "1", "--endpoints", "127.0.0.1:2,127.0.0.1:3")
        self.assertEqual(result.returncode, 3)
        self.assertNotIn(b"playground", result.stderr)
        self.assertIn(b"see: holdfast cluster status", result.stderr)
        result = holdfast("stock", "set", "x", "1", "--endpoints", "127.0.0.1:1", STAND_IN_MEMBERS="1,2,4")
        self.assertEqual(result.stderr.decode(), "holdfast stock set: the cluster is unavailable; nothing was changed. "
                                                 "No quorum: 1 of 3 voters reachable, 2 needed; see: holdfast cluster status\n")

    @test_mode.timing
    def test_verify(self):
        environment = {"STAND_IN_SLOW": "1500", "STAND_IN_MEMBERS": "1,3,17", "STAND_IN_LEADER": "1"}
        status, shown = run_on_terminal([PROGRAM, "cluster", "verify", "--endpoints", "127.0.0.1:1", "--timeout", "1m"], CLEAN | environment)
        self.assertEqual(status, 0)
        self.assertRegex(shown, r"\r1 s: \d of 3 nodes verified\x1b\[K")
        self.assertEqual(holdfast("cluster", "verify", "--endpoints", "127.0.0.1:1", **environment).stderr, b"")

    def test_status_asks_each(self):
        result = self.run_on("status", 1, 2, 3)
        self.assertEqual(result.returncode, 0)
        lines = lines_of(result)
        self.assertEqual([line["endpoint"] for line in lines], ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"])
        self.assertEqual((lines[0]["state"], lines[0]["members"][0]["role"]), ("LEADER", "VOTER"))
        self.assertEqual(lines[1]["error"], "connection refused")
        result = self.run_on("status", 9, form="table")
        self.assertIn(b"ALARM: node 1: they differ", result.stderr)
        self.assertIn(b"warning: node 1: history past its retention period is kept until it is exported", result.stderr)
        result = self.run_on("status", 2, 4)
        self.assertEqual(result.returncode, 3)
        self.assertIn(b"holdfast playground", result.stderr)

    def test_status_advises_no_new_cluster_while_one_has_a_leader(self):
        environment = {"STAND_IN_CUT_OFF": "1", "STAND_IN_MEMBERS": "1,3,17", "STAND_IN_LEADER": "1"}
        shown = holdfast("cluster", "status", "--endpoints", "127.0.0.1:1,127.0.0.1:3", "-o", "table", **environment)
        self.assertIn(b"check this node's network", shown.stderr)
        self.assertNotIn(b"--force-new-cluster", shown.stderr)

    def test_equal_nodes(self):
        result = self.verify(1, 3, 17, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]), (0, {"verdict": "EQUAL", "log_index": 76, "nodes": 3, "wrong": [], "unchecked": []}))
        self.assertEqual([(line["node_id"], line["applied_index"]) for line in lines_of(result)[:-1]], [(1, 76), (2, 76), (3, 76)])
        result = self.verify(1, leader=1, form="table")
        self.assertEqual(result.returncode, 0)
        self.assertIn(b"EQUAL: 1 node at log index 76: 1 consistent, 0 failed, 0 not checked\n", result.stdout)

    def test_a_node_that_differs_is_named(self):
        result = self.verify(1, 3, 5, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]["wrong"], lines_of(result)[-1]["verdict"]), (1, [3], "WRONG"))
        self.assertIn(b"node 3 (127.0.0.1:5): differs: at log index 76 its records", result.stderr)
        self.assertIn(b"have digest bb, but the records of the majority (0, 0, 0) have digest aa", result.stderr)
        # Of two, nobody knows which one is right; a node that is not reached changes nothing of it.
        result = self.verify(1, 5, 2, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]["wrong"], lines_of(result)[-1]["unchecked"]), (1, [1, 2], [3]))
        self.assertEqual(result.stderr.count(b"the records of another node"), 2)

    def test_a_node_that_is_wrong_by_itself_is_named(self):
        result = self.verify(1, 7, 3, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]["wrong"]), (1, [2]))
        self.assertEqual(lines_of(result)[1]["violations"], ["on_hand of \"x\" is -1"])
        self.assertIn(b"node 2 (127.0.0.1:7): violation: on_hand of", result.stderr)
        result = self.verify(1, 15, 3, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]["wrong"]), (1, [2]))
        self.assertIn(b"its stored digest is cc, but its records hash to aa", result.stderr)

    def test_nodes_that_are_not_reached_are_listed(self):
        for ports in ((1, 3, 2), (1, 3, 0)):
            result = self.verify(*ports, leader=1)
            self.assertEqual((result.returncode, lines_of(result)[-1]["unchecked"], lines_of(result)[-1]["verdict"]), (3, [3], "INCOMPLETE"))
            self.assertIn("error", lines_of(result)[2])
            self.assertIn(b"node 3 (", result.stderr)
        # The members are the nodes that a member names: an endpoint that is none of them is told of, and makes nothing incomplete.
        result = self.run_on("verify", 2, 9, 3, STAND_IN_MEMBERS="1,3,17", STAND_IN_LEADER="1")
        self.assertEqual((result.returncode, [line["endpoint"] for line in lines_of(result)[:-1]]), (0, ["127.0.0.1:1", "127.0.0.1:3", "127.0.0.1:17"]))
        self.assertIn(b"127.0.0.1:2: connection refused", result.stderr)
        result = self.run_on("verify", 2, 4)
        self.assertEqual((result.returncode, result.stdout), (3, b""))
        self.assertIn(b"holdfast playground", result.stderr)

    def test_a_node_that_has_passed_the_index_is_asked_again(self):
        result = self.verify(1, 3, 13, leader=1)
        self.assertEqual((result.returncode, lines_of(result)[-1]["log_index"]), (0, 140))

    def test_without_a_leader_what_can_be_compared_is(self):
        result = self.verify(1, 3, 5)
        self.assertEqual((result.returncode, lines_of(result)[-1]["wrong"]), (1, [3]))
        self.assertIn(b"no leader is known", result.stderr)
        result = self.verify(1, 3, 11)
        self.assertEqual((result.returncode, lines_of(result)[-1]["unchecked"]), (3, [3]))

    def test_snapshot_asks_each(self):
        result = self.run_on("snapshot", 1, 3)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual([(line["node_id"], line["snapshot_index"]) for line in lines_of(result)], [(1, 4711), (3, 4711)])
        result = self.run_on("snapshot", 1, 2)
        self.assertEqual(result.returncode, 3)
        self.assertIn(b"127.0.0.1:2: another node fetches", result.stderr)
        self.assertEqual(lines_of(result)[0]["snapshot_index"], 4711)
        result = self.run_on("snapshot", 1, form="table")
        self.assertEqual(result.returncode, 0)
        self.assertIn(b"4711", result.stdout)

    def test_nodes_that_refuse_are_no_reason_to_start_others(self):
        with contextlib.ExitStack() as stack:
            port = 1
            while port % 2 == 1:  # the stand-in has no answer at even ones
                port = stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
            for verb in ("status", "verify"):
                result = self.run_on(verb, port)
                self.assertEqual(result.returncode, 3)
                self.assertIn(b"the nodes may require --tls-ca, --tls-cert and --tls-key, or --token-file", result.stderr)
                self.assertNotIn(b"playground", result.stderr)

    def test_status_finds_the_members(self):
        """Of one that is given: the others, by the addresses that it tells; who has none is told of."""
        result = self.run_on("status", 102, form="table")
        self.assertEqual(result.returncode, 0)
        headline, _, *rows = result.stdout.decode().splitlines()
        self.assertEqual(headline, "Node 1 is the leader; commands are accepted. Version 0.")
        rows = [line.split() for line in rows]
        self.assertEqual([row[:3] for row in rows], [
            ["1", "VOTER", "LEADER"], ["2", "VOTER", "FOLLOWER"], ["3", "VOTER", "UNREACHABLE"], ["4", "STANDBY", "FOLLOWER"]])
        self.assertEqual([row[-1] for row in rows], ["127.0.0.1:101", "127.0.0.1:102", "unknown", "127.0.0.1:104"])
        self.assertIn("6,000", rows[3])  # what it lags behind
        self.assertLessEqual(max(map(len, result.stdout.splitlines())), 80)
        wide = holdfast("cluster", "status", "--wide", "--endpoints", "127.0.0.1:102").stdout.decode().splitlines()
        self.assertEqual(re.split("  +", wide[1]), ["NODE", "ROLE", "STATE", "TERM", "COMMIT", "APPLIED", "LAG", "LOG", "LOG SIZE", "DISK FREE",
                                                    "LAST CONTACT", "VERSION", "CLUSTER", "ADDRESS"])
        self.assertIn(b"cannot query node 3", result.stderr)
        lines = lines_of(self.run_on("status", 102))
        self.assertEqual([line["endpoint"] for line in lines], ["127.0.0.1:102", "127.0.0.1:101", "", "127.0.0.1:104"])
        self.assertEqual((lines[2]["node_id"], "error" in lines[2]), (3, True))
        # Who is given and is no member has a line too.
        result = self.run_on("status", 102, 106, 2, form="table")
        self.assertEqual(result.stdout.count(b"NON-MEMBER"), 1, result.stdout)
        self.assertEqual(result.stdout.splitlines()[-1].split()[:3], [b"?", b"-", b"UNREACHABLE"])

    def test_status_says_what_stands_still(self):
        members = {"STAND_IN_MEMBERS": "1,2,4"}
        result = self.run_on("status", 1, form="table", **members)
        self.assertEqual(result.stdout.decode().splitlines()[0], "No quorum: 1 of 3 voters reachable, 2 needed. Version 0.")
        self.assertIn(b"node 2 (127.0.0.1:2): connection refused\n", result.stderr)
        status = self.run_on("status", 1, form="table", STAND_IN_MEMBERS="2")
        self.assertEqual(status.stdout.decode().splitlines()[0], "No quorum: 0 of 1 voter reachable, 1 needed. Version 0.")
        members = {"STAND_IN_MEMBERS": "1,3,4"}
        self.assertIn(b"No leader: writes are unavailable", self.run_on("status", 1, form="table", **members).stdout)
        self.assertIn(b"Node 1 is the leader; commands are accepted.", self.run_on("status", 3, form="table", STAND_IN_LEADER="1", **members).stdout)

    def test_status_ignores_the_leader_of_a_voter_that_has_lost_entries(self):
        environment = {"STAND_IN_MEMBERS": "3,2,4", "STAND_IN_FOLLOWS": "2"}
        result = self.run_on("status", 3, form="table", **environment)
        self.assertIn(b"Node 2 is reported as the leader", result.stdout)
        result = self.run_on("status", 3, form="table", STAND_IN_CUT_OFF="1", **environment)
        self.assertIn(b"No quorum: 1 of 3 voters reachable", result.stdout)

    def test_who_is_no_member_knows_no_cluster(self):
        """It would take the others for silent, and nothing that is compared for equal."""
        for outsider, word in (("removed", b"ode 1 was removed from the cluster; query a current member instead"),
                               ("waits", b"ode 1 is waiting to be added to its cluster; query a current member instead")):
            environment = {"STAND_IN_MEMBERS": "1,2,4", "STAND_IN_OUTSIDER": outsider}
            status = self.run_on("status", 1, form="table", **environment)
            self.assertEqual(status.returncode, 0)
            self.assertIn(word, status.stdout.splitlines()[0])
            self.assertIn(b"NON-MEMBER", status.stdout.splitlines()[2])
            # Those that were members with it need not be any more.
            self.assertEqual((len(status.stdout.splitlines()), status.stderr), (3, b""))
            verify = self.run_on("verify", 1, form="table", **environment)
            self.assertEqual((verify.returncode, verify.stdout), (3, b""))
            self.assertIn(word, verify.stderr)
            result = holdfast("stock", "set", "x", "1", "--endpoints", "127.0.0.1:1", **environment)
            self.assertEqual(result.returncode, 3)
            self.assertIn(word, result.stderr)

    def test_status_warns_of_an_even_number_of_voters(self):
        for members, words in (("1,3", b"has 2 voters and stops if either fails"), ("1,3,4,17", b"has 4 voters")):
            self.assertIn(words, self.run_on("status", 1, form="table", STAND_IN_MEMBERS=members).stderr)
        self.assertNotIn(b"voters", self.run_on("status", 102, form="table").stderr)  # three, and a standby

    def test_status_suggests_the_upgrade(self):
        """When the leader has heard from every member that it knows a newer version."""
        word = (
            b"all members support ledger version 2 (current: 1). Raising it cannot be undone. "
            b"Upgrade the gateways, the archiver and the backup machine first, then run: holdfast cluster upgrade --to 2\n"
        )
        members = {"STAND_IN_MEMBERS": "1,3,17"}
        self.assertIn(word, self.run_on("status", 3, form="table", STAND_IN_LEADER="1", STAND_IN_READY="1", **members).stderr)
        self.assertNotIn(word, self.run_on("status", 3, form="table", STAND_IN_LEADER="1", **members).stderr)
        self.assertNotIn(word, self.run_on("status", 3, form="table", STAND_IN_READY="1", **members).stderr)

    def test_digests_that_were_not_compared(self):
        """"digests_agree": false would say that they differ."""
        status = lines_of(self.run_on("status", 1))[0]
        self.assertEqual((status["digest_compared_index"], status["digests_agree"]), (0, None))

    def members(self, *arguments, ports=(101, 102), **environment):
        endpoints = ",".join(f"127.0.0.1:{port}" for port in ports)
        return holdfast("cluster", *arguments, "--endpoints", endpoints, **environment)

    def test_add(self):
        result = self.members("add", "5", "10.0.0.5:7080")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn(b"node 5 is a member: STANDBY", result.stdout)
        self.assertIn(b"holdfastd --id 5 --data DIR --cluster-id 00000000000000c1 --peer-address 10.0.0.5:7080 --client-address HOST:PORT --access on\n",
                      result.stdout)
        self.assertIn(b"already", self.members("add", "2", "h:2").stdout)
        self.assertEqual(self.members("add", "2", "h:9").returncode, 1)
        result = self.members("add", "8", "h:8")
        self.assertEqual(result.returncode, 4)
        self.assertIn(b"same command again", result.stderr)
        answer = lines_of(self.members("add", "5", "h:5", "-o", "json"))[0]
        self.assertEqual((answer["log_index"], answer["unchanged"], answer["cluster_id"], len(answer["members"])), (10001, False, "00000000000000c1", 5))
        for arguments in (["5"], ["0", "h:5"], ["4294967296", "h:5"], ["x", "h:5"], ["5", "h:5", "h:6"]):
            self.assertEqual(self.members("add", *arguments).returncode, 2, arguments)

    def test_promote_waits(self):
        self.assertEqual(self.members("promote", "4", "--no-wait").returncode, 1)
        result = self.members("promote", "4", "--timeout", "20s")
        self.assertEqual((result.returncode, result.stderr), (0, b""), result)
        self.assertIn(b"node 4 is a voter (voters: 4)", result.stdout)
        result = self.members("promote", "4", "--timeout", "500ms", STAND_IN_STUCK="1")
        self.assertEqual(result.returncode, 1)
        self.assertIn(b"is still 6,000 entries behind", result.stderr)
        result = self.members("promote", "4", "--timeout", "20s", STAND_IN_REFUSALS="2")
        self.assertEqual((result.returncode, result.stderr), (0, b""), result)
        self.assertIn(b"already", self.members("promote", "2").stdout)
        self.assertEqual(self.members("promote", "9").returncode, 1)
        result = self.members("promote", "4", "--timeout", "500ms", ports=(102,), STAND_IN_STUCK="1")
        self.assertEqual(result.returncode, 1)  # the leader was found from another node

    @test_mode.timing
    def test_promote_reports_the_last_refusal(self):
        result = self.members("promote", "4", "--timeout", "2s", STAND_IN_REFUSALS="1000")
        self.assertEqual(result.returncode, 1)
        self.assertIn(b"has not registered", result.stderr)

    @test_mode.timing
    def test_promote_waits_until_the_log_is_applied(self):
        result = self.members("promote", "4", "--timeout", "2s", STAND_IN_UNAPPLIED="1")
        self.assertEqual(result.returncode, 1, result)
        self.assertIn(b"is still 6,000 entries behind", result.stderr)

    def test_promote_asks_a_silent_standby_again(self):
        result = self.members("promote", "4", "--timeout", "60s", STAND_IN_REMOTE="4")
        self.assertEqual(result.returncode, 1, result)
        self.assertIn(b"is a remote standby", result.stderr)
        result = self.members("promote", "4", "--timeout", "60s", STAND_IN_REMOTE="1000")
        self.assertEqual(result.returncode, 0, result)

    def test_remove(self):
        result = self.members("remove", "2")
        self.assertEqual((result.returncode, result.stderr), (0, b""))
        self.assertIn(b"2 voters are left", result.stdout)
        result = self.members("remove", "1")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn(b"transferred leadership from node 1 to node 2", result.stderr)
        self.assertIn(b"is not a member", self.members("remove", "9").stdout)

    def test_transfer_leader(self):
        answer = lines_of(self.members("transfer-leader", "-o", "json"))[0]
        self.assertEqual(answer, {"leader_id": 2, "term": 4, "leader_client_address": "", "unchanged": False})
        self.assertIn(b"node 3 is the leader (term 4)", self.members("transfer-leader", "3").stdout)
        self.assertIn(b"is already the leader", self.members("transfer-leader", "1").stdout)
        self.assertEqual(self.members("transfer-leader", "4").returncode, 1)

    def test_transfer_leader_prefers_a_healthy_voter_at_the_same_index(self):
        for condition, port, successor in (("healthy", 17, 2), ("silent", 2, 3), ("stalled", 19, 3)):
            with self.subTest(condition):
                result = self.run_on("transfer-leader", 1, STAND_IN_MEMBERS=f"1,{port},3", STAND_IN_LEADER="1")
                self.assertEqual((lines_of(result)[0]["leader_id"], result.stderr), (successor, b""))

    def test_a_transfer_through_a_tunnel_succeeds_with_a_warning(self):
        for command in (["transfer-leader"], ["remove", "1"]):
            result = self.members(*command, ports=[1], STAND_IN_MEMBERS="1,2,4", STAND_IN_LEADER="1")
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertIn(b"warning: node 2 was chosen as the next leader, but is unreachable", result.stderr)

    def test_upgrade(self):
        self.assertEqual(lines_of(self.members("upgrade", "-o", "json")), [{"ledger_version": 3, "unchanged": False, "log_index": 99}])
        self.assertRegex(self.members("upgrade", "--to", "1").stdout.decode(), r"LEDGER VERSION  CHANGED  INDEX\n +1  no +99\n")
        result = self.members("upgrade", "--to", "4")
        self.assertEqual((result.returncode, result.stdout), (1, b""))
        self.assertIn(b"node 2 knows 3", result.stderr)
        self.assertEqual(self.members("upgrade", "--to", "0").returncode, 2)


if __name__ == "__main__":
    unittest.main()
