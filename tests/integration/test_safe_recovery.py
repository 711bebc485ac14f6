#!/usr/bin/python3
"""Recovery with default options: it fences the old cluster but never a healthy one, and revives no access unasked."""

import json
import operator
import re
import shutil
import socket
import urllib.request

import harness  # first: it finds grpcio and the stubs

# isort: split

from archives import Archiver, read_archive, timelines
from harness import WORK, seconds, wait_until
from recovery import NO_FENCE, RecoveryCase, Shop, facts_of, run
from test_fencing import REPLACE, FencingCase, status
from test_node_identity import IdentityCase
from test_reload import GATEWAY
from test_restore import ArchiveCase

from cluster import new_address

PRUNING = ("--base-every", "1s", "--keep", "1s")


def restore_command(source, node, address):
    return [node.program, "--restore", source, "--data", node.data, "--id", node.id, "--peer-address", address]


class DefaultCase(FencingCase):
    def back_up(self, cluster):
        backup = WORK.new("backups") / "copy"
        self.holdfast(cluster, "backup", backup)
        return backup

    def stop_a_follower(self, cluster):
        leader = cluster.leader()
        follower = next(node for node in cluster.nodes if node is not leader)
        self.assertEqual(follower.terminate(), 0)
        return follower

    def cluster_at(self, old):
        """An empty cluster of one, with the id and the peer address of an old node."""
        new = self.new_cluster(1)
        new.nodes[0].id, new.nodes[0].peer_address = old.id, old.peer_address
        return new

    def assert_met_and_unfenced(self, old, event):
        running = [node for node in old.nodes if node.running]
        wait_until(lambda: all(node.log_events(event) for node in running), "the clusters do not meet", 60)
        self.assertFalse(any(status(node).fenced for node in running))
        self.holdfast(old, "stock", "set", "MUG", 9)


class OldMajorityReturns(DefaultCase):
    def cluster_with_one_mug(self):
        old = self.open_cluster(3)
        self.holdfast(old, "stock", "set", "MUG", 1)
        old.wait_settled()
        old.wait_equal_digests()
        return old

    def assert_sells_once(self, old, new):
        self.holdfast(new, "order", "sell", "order-1", "MUG=1")
        for node in old.nodes:
            node.start()
        self.wait_fenced(old.nodes)
        refused = self.holdfast(old, "order", "sell", "order-2", "MUG=1", "--timeout", "1s", status=3)
        self.assertIn("fenced", refused.stderr)

    def test_after_the_manuals_forced_cluster(self):
        old = self.cluster_with_one_mug()
        for node in old.nodes:
            node.kill()
        survivor = old.nodes.pop()
        paths = {"/var/lib/holdfast": survivor.data}
        report = self.manual("Recovering from quorum loss", 0, paths, status=1).stdout
        self.assertNotIn("--fence-predecessor", report)
        cluster_id = re.search(r"--confirm-data-loss (\w+)", report)[1]
        done = self.manual("Recovering from quorum loss", 1, {**paths, "3f2a9c0d11aa22bb": cluster_id})
        self.assertIn("An old node is fenced", done.stdout)
        new = self.cluster_at(survivor)
        new.nodes[0].data = survivor.data
        self.assert_sells_once(old, self.start_alone(new))

    def test_after_the_manuals_restore(self):
        old = self.cluster_with_one_mug()
        archive = WORK.new("archive")
        archiver = Archiver(old.endpoints, archive, "--interval", "20ms")
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(status(old.leader()).applied_index)
        archiver.stop()
        for node in old.nodes:
            node.kill()
        new = self.cluster_at(old.nodes.pop(0))
        (node,) = new.nodes
        values = {"/archive/holdfast": archive, "/var/lib/holdfast": node.data, "10.0.0.1:7071": node.peer_address}
        self.manual("Restoring from an archive", 1, values)
        self.assert_sells_once(old, self.start_alone(new))

    def test_after_a_recovery_at_the_address_that_a_member_has_moved_to(self):
        old = self.cluster_with_one_mug()
        backup = self.back_up(old)
        moved = self.stop_a_follower(old)
        moved.peer_address = new_address()
        moved.told = ["--peer-address", moved.peer_address]
        others = [node for node in old.nodes if node is not moved]

        def connections():
            return [sum(event["peer"] == moved.id for event in node.log_events("peer-connected")) for node in others]

        before = connections()
        moved.start()
        wait_until(lambda: all(map(operator.gt, connections(), before)), "the moved node is not reached", 60)
        moved.kill()
        new = self.cluster_at(moved)
        self.restore(backup, new.nodes[0], *REPLACE)
        self.start_alone(new)
        self.wait_fenced(others)


class SecondRecovery(ArchiveCase, DefaultCase):
    """The first cluster was recovered as the second. The third is recovered at the address of the second's standby."""

    def setUp(self):
        super().setUp()
        self.first = self.open_cluster(1)
        self.first_id = status(self.first.leader()).cluster_id
        self.set_mugs(self.first, 1)
        self.backup = self.back_up(self.first)
        self.start_archiver(self.first).stop()
        self.first.stop()
        self.second, facts = self.restored(self.archive, *REPLACE)
        self.second_id = facts["new_timeline"]
        self.start_archiver(self.second).stop()
        self.third = self.new_cluster(1)
        self.third.nodes[0].peer_address = self.stopped_standby(self.second)

    def restore_third(self, source, *options, clock_ahead=0):
        (node,) = self.third.nodes
        clock = self.third.directory / "clock"
        clock.write_text(f"{clock_ahead * 1000}\n")
        arguments = restore_command(source, node, node.peer_address)[1:]
        environment = {"HOLDFAST_TEST_CLOCK_FILE": str(clock), "HOLDFAST_TEST_SAME_VERSION": "1"}
        return run(harness.HOLDFASTD_NEXT, *arguments, *options, environment=environment)

    def force_third(self):
        (old,), (node,) = self.first.nodes, self.third.nodes
        new = ("--force-new-cluster", node.data, "--peer-address", node.peer_address)
        return run(old.program, "--data", old.data, *new, "--confirm-data-loss", self.first_id)

    def recover(self, create, *arguments, **options):
        """Creates the third cluster while the second is down. Then each finds the other at a member's address."""
        self.second.stop()
        self.expect(create(*arguments, **options))
        self.start_alone(self.third)
        self.holdfast(self.third, "order", "sell", "order-1", "MUG=1")
        (second,), (third,) = self.second.nodes, self.third.nodes
        self.stopped_standby(self.third, second.peer_address)
        second.start()
        for node in (second, third):
            wait_until(lambda node=node: node.log_events("refused-by-peer"), "the clusters do not meet", 60)

    def assert_only_the_third_sells(self):
        self.wait_fenced(self.second.nodes)
        refused = self.holdfast(self.second, "order", "sell", "order-2", "MUG=1", "--timeout", "1s", status=3)
        self.assertIn("fenced", refused.stderr)
        self.holdfast(self.third, "stock", "set", "MUG", 9)
        self.assertEqual(status(self.third.leader()).predecessor_cluster_id, self.first_id)

    def assert_both_only_alert(self):
        for cluster in (self.second, self.third):
            self.assert_met_and_unfenced(cluster, "split-brain")

    def test_a_backup_fences_the_earlier_recovery(self):
        self.recover(self.restore_third, self.backup)
        self.assert_only_the_third_sells()

    def test_an_old_directory_fences_the_earlier_recovery(self):
        self.recover(self.force_third)
        self.assert_only_the_third_sells()

    def test_an_archive_orders_the_recoveries_despite_a_slow_clock(self):
        self.recover(self.restore_third, self.archive, "--timeline", self.first_id, *REPLACE, clock_ahead=-3600)
        self.assert_only_the_third_sells()

    def test_an_abandoned_timeline_fences_the_current_one(self):
        self.second.stop()
        self.expect(read_archive("abandon", self.archive, self.second_id))
        (first,) = self.first.nodes
        first.start()
        self.first.wait_ready()
        self.third.nodes[0].peer_address = self.stopped_standby(self.first)
        self.expect(self.restore_third(self.archive, "--timeline", self.second_id, *REPLACE))
        self.start_alone(self.third)
        self.wait_fenced([first])

    def test_a_fenced_node_at_a_members_address_raises_no_alarm(self):
        self.recover(self.restore_third, self.backup, *REPLACE)
        (second,), (third,) = self.second.nodes, self.third.nodes
        self.wait_fenced([second])
        third.kill()
        refusals, alarms = len(third.log_events("refused-by-peer")), third.log_events("split-brain")
        third.start()
        wait_until(lambda: len(third.log_events("refused-by-peer")) > refusals, "the clusters do not meet", 60)
        self.assertEqual(third.log_events("split-brain"), alarms)

    def test_a_drill_neither_fences_nor_is_fenced_by_the_earlier_recovery(self):
        self.recover(self.restore_third, self.backup, *NO_FENCE)
        self.assert_both_only_alert()

    def test_a_drill_of_an_earlier_timeline_raises_the_alarm(self):
        self.recover(self.restore_third, self.archive, "--timeline", self.first_id, *NO_FENCE)
        self.assert_both_only_alert()

    def test_a_recovery_dated_in_the_future_only_alerts(self):
        self.recover(self.restore_third, self.backup, *REPLACE, clock_ahead=3600)
        self.assert_both_only_alert()

    def test_a_mistaken_recovery_is_refused_while_the_second_runs(self):
        for refused in (self.restore_third(self.backup), self.force_third()):
            self.assertRegex(self.expect(refused, 1).stderr, "is still running.*cluster replace")
        self.assertFalse(self.third.nodes[0].data.exists())
        self.holdfast(self.second, "order", "sell", "order-1", "MUG=1")


class HealthyMajority(DefaultCase):
    def test_a_mistaken_recovery_is_refused_while_the_shop_sells(self):
        old = self.open_cluster(3)
        backup = self.back_up(old)
        cluster_id = status(old.leader()).cluster_id
        stopped = self.stop_a_follower(old)
        shop = Shop(old)
        self.addCleanup(shop.stop)
        (node,) = self.cluster_at(stopped).nodes
        force = ("--data", stopped.data, "--force-new-cluster", node.data, "--confirm-data-loss", cluster_id)
        for command, message in (
            ((node.program, *force), "still accepts connections.*cluster replace"),
            (restore_command(backup, node, stopped.peer_address), "is still running.*cluster replace"),
            (restore_command(backup, node, old.leader().peer_address), "may still be running.*--fence-predecessor"),
        ):
            self.assertRegex(self.expect(run(*command), 1).stderr, message)
            self.assertFalse(node.data.exists())
        shop.wait_more(10)
        self.assertFalse(any(status(each).fenced for each in old.nodes if each.running))

    def test_a_copy_at_a_new_members_address_fences_nothing(self):
        old = self.open_cluster(3)
        copy, _ = self.restored(self.back_up(old), *REPLACE)
        self.holdfast(old, "cluster", "add", 4, copy.nodes[0].peer_address)
        self.assert_met_and_unfenced(old, "split-brain")

    def test_a_copy_at_a_wrongly_advertised_address_fences_nothing(self):
        old = self.open_cluster(3)
        copy, _ = self.restored(self.back_up(old), *REPLACE)
        wrong = self.stop_a_follower(old)
        wrong.told = ["--peer-address", wrong.peer_address, "--advertise-peer", copy.nodes[0].peer_address]
        before = len(wrong.log_events("peer-connected"))
        wrong.start()
        wait_until(
            lambda: len({event["peer"] for event in wrong.log_events("peer-connected")[before:]}) == 2,
            "the node does not advertise its address",
            60,
        )
        wrong.kill()
        self.assert_met_and_unfenced(old, "split-brain")

    def test_a_rehearsal_at_a_members_address_fences_nothing(self):
        old = self.open_cluster(3)
        backup = self.back_up(old)
        new = self.cluster_at(self.stop_a_follower(old))
        (node,) = new.nodes
        done = self.expect(run(*restore_command(backup, node, node.peer_address), "--rehearsal", "on"))
        self.assertIn("will not be fenced", done.stdout)
        self.start_alone(new)
        self.assert_met_and_unfenced(old, "refused-by-peer")

    def test_a_standby_needs_a_choice_and_its_drill_fences_nothing(self):
        old = self.open_cluster(3)
        standby = old.new_node(4)
        standby.start()
        self.holdfast(old, "cluster", "add", 4, standby.peer_address)
        old.wait_caught_up(standby)
        cluster_id = status(standby).cluster_id
        self.assertEqual(standby.terminate(), 0)
        new = self.new_cluster(1)
        force = (standby.program, "--data", standby.data, "--force-new-cluster", new.nodes[0].data)
        self.assertIn("off for a drill", self.expect(run(*force), 1).stdout)
        self.assertIn("not listed as a voter", self.expect(run(*force, "--confirm-data-loss", cluster_id), 1).stderr)
        self.force(standby, new, cluster_id, "--fence-predecessor", "off")
        self.assert_met_and_unfenced(old, "split-brain")

    def test_health_checks_do_not_count_as_nodes(self):
        backup = self.back_up(self.open_cluster(1))
        (node,) = self.new_cluster(1).nodes
        host, _, port = node.peer_address.rpartition(":")
        process = harness.spawn(list(map(str, restore_command(backup, node, node.peer_address))))
        self.addCleanup(process.kill)

        def check(request):
            with socket.socket() as connection:
                return connection.connect_ex((host, int(port))) == 0 and connection.sendall(request) is None

        for request in (b"", b"GET /health HTTP/1.1\r\nHost: node\r\n\r\n"):
            wait_until(lambda request=request: check(request), "the restore does not listen", 30)
        self.assertEqual(process.wait(seconds(60)), 0)
        self.assertTrue((node.data / "replacement").exists())


class CopyAtAnotherAddress(DefaultCase):
    """A copy is recovered with a spare peer port, and started with the configuration of a stopped member."""

    def setUp(self):
        self.old = self.open_cluster(3)
        self.holdfast(self.old, "stock", "set", "MUG", 5)
        self.backup = self.back_up(self.old)
        self.old_id = status(self.old.leader()).cluster_id
        self.stopped = self.stop_a_follower(self.old)
        self.running = [node for node in self.old.nodes if node.running]
        self.new = self.new_cluster(1)
        (self.copy,) = self.new.nodes

    def restore_copy(self, *options):
        self.expect(run(*restore_command(self.backup, self.copy, self.copy.peer_address), *options))

    def configure_as_member(self):
        self.copy.close_stubs()
        self.copy.client_address = self.stopped.client_address
        self.copy.told = ["--peer-address", self.stopped.peer_address, "--join", self.old.endpoints]

    def assert_start_is_refused(self):
        self.configure_as_member()
        self.copy.start()
        self.assertEqual(self.copy.wait_exit(), 1)
        self.assertRegex(
            self.copy.log_events("start")[-1]["message"], "--read-only on.*other client and peer addresses"
        )
        for node in self.running:
            self.assertFalse(status(node).fenced or node.log_events("split-brain"))

    def test_it_starts_only_after_the_cluster_has_stopped(self):
        self.restore_copy()
        shop = Shop(self.old)
        self.addCleanup(shop.stop)
        self.assert_start_is_refused()
        shop.wait_more(10)
        shop.stop()

        for node in self.running:
            node.kill()
        self.new.start()
        for node in self.running:
            node.start()
        self.wait_fenced(self.running)

    def test_a_running_gateway_keeps_selling_from_production(self):
        address, log = new_address(), WORK.new("gateway") / "log"
        endpoints = ",".join(node.client_address for node in (self.stopped, *self.running))
        gateway = harness.spawn([GATEWAY, "--address", address, "--endpoints", endpoints, "--log-file", log])
        self.addCleanup(gateway.wait)
        self.addCleanup(gateway.kill)
        wait_until(lambda: log.exists() and '"started"' in log.read_text(), "the gateway does not start", 30)

        def reserve(order):
            body = json.dumps({"product_id": "MUG", "order_id": order, "quantity": 1}).encode()
            headers = {"Content-Type": "application/json"}
            request = urllib.request.Request(f"http://{address}/inventory/reserve", body, headers)
            urllib.request.urlopen(request, timeout=seconds(30)).close()

        reserve("order-1")
        self.restore_copy()
        self.assert_start_is_refused()
        reserve("order-2")
        stock = json.loads(self.holdfast(self.old, "stock", "get", "MUG", "-o", "json").stdout)["stock"]
        self.assertEqual(stock["available"], 3)

    def test_a_forced_cluster_is_refused(self):
        new = ("--force-new-cluster", self.copy.data, "--peer-address", self.copy.peer_address, *NO_FENCE)
        self.expect(run(self.copy.program, "--data", self.stopped.data, *new, "--confirm-data-loss", self.old_id))
        self.assert_start_is_refused()

    def test_a_copy_that_has_only_been_read_is_refused(self):
        self.restore_copy()
        self.holdfast(self.start_alone(self.new), "stock", "get", "MUG")
        self.new.stop()
        self.assert_start_is_refused()

    def test_a_rehearsal_is_refused_even_after_a_sale(self):
        self.restore_copy("--rehearsal", "on")
        self.holdfast(self.start_alone(self.new), "order", "sell", "order-1", "MUG=1")
        self.new.stop()
        self.assert_start_is_refused()

    def test_a_read_only_copy_is_refused_at_the_address_that_it_was_restored_for(self):
        self.copy.peer_address = self.stopped.peer_address
        refused = self.expect(run(*restore_command(self.backup, self.copy, self.copy.peer_address)), 1)
        self.assertRegex(refused.stderr, "--read-only on.*than production's")
        self.restore_copy("--read-only", "on")
        self.assert_start_is_refused()

    def test_a_confirmed_replacement_fences(self):
        self.restore_copy(*REPLACE)
        self.configure_as_member()
        self.new.start()
        self.wait_fenced(self.running)

    def test_a_cluster_in_service_can_move(self):
        self.restore_copy()
        self.holdfast(self.start_alone(self.new), "order", "sell", "order-1", "MUG=1")
        self.new.stop()
        self.configure_as_member()
        self.new.start()
        self.wait_fenced(self.running)


class HealthyMajorityWithTls(IdentityCase, DefaultCase):
    def test_a_mistaken_restore_is_refused(self):
        old = self.start(3)
        old.wait_settled()
        backup = WORK.new("backups") / "copy"
        self.run_verb("backup", str(backup))
        stopped = self.stop_a_follower(old)
        (node,) = self.cluster_at(stopped).nodes
        refused = self.expect(run(*restore_command(backup, node, stopped.peer_address)), 1)
        self.assertIn("is still running", refused.stderr)


class HostNames(DefaultCase):
    """The programs run without a network, and with a hosts file like Debian's on the machine db1."""

    def setUp(self):
        self.hosts = WORK.new("hosts") / "hosts"
        self.hosts.write_text("127.0.1.1 db1\n")
        script = f'mount --bind {self.hosts} /etc/hosts && exec "$@"'
        isolated = ["unshare", "--map-root-user", "--net", "--mount", "sh", "-c", script, "sh"]
        if run(*isolated, "true").returncode != 0:
            self.skipTest("mounting needs root and a mount namespace")
        self.data = WORK.new("node") / "data"
        self.isolated = isolated
        self.holdfastd = [*isolated, harness.HOLDFASTD, "--data", self.data, "--id", 1]

    def force_command(self):
        """Creates the directory of db1, whose peer is db2, and returns the command that recovers from it."""
        options = "--initial-cluster 1=db1:7071,2=db2:7071 --access off --tls off --memory 1GiB"
        options += " --peer-address 0.0.0.0:7071 --advertise-peer db1:7071"
        options += " --client-address 0.0.0.0:7070 --advertise-client db1:7070"
        log = self.data.with_name("log")
        with log.open("w") as file:
            node = harness.spawn([*map(str, self.holdfastd), *options.split()], stderr=file)
        self.addCleanup(node.kill)
        wait_until(lambda: '"started"' in log.read_text(), log.read_text, 30)
        node.terminate()
        node.wait(seconds(30))

        force = [*self.holdfastd, "--force-new-cluster", self.data.with_name("new")]
        return force + re.search(r"--confirm-data-loss \w+", self.expect(run(*force), 1).stdout)[0].split()

    def test_a_member_whose_name_does_not_resolve_may_be_running(self):
        force = self.force_command()
        self.assertIn("cannot resolve db2:7071", self.expect(run(*force), 1).stderr)
        self.expect(run(*force, "--fence-predecessor", "on"))

    def test_a_member_without_a_route_may_be_running(self):
        force = self.force_command()
        self.hosts.write_text("127.0.1.1 db1\n127.0.1.2 db2\n2001:db8::2 db2\n")
        self.assertRegex(self.expect(run(*force), 1).stderr, "cannot connect to db2:7071.*--fence-predecessor")

        # With the interface up, one of its addresses refuses the connection. The other still has no route.
        if shutil.which("ip") is None:
            self.skipTest("ip is not installed")
        force[len(self.isolated) : len(self.isolated)] = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        self.assertIn("An old node is fenced", self.expect(run(*force)).stdout)

    def test_a_name_on_loopback_is_checked_on_all_addresses(self):
        restore = [*self.holdfastd, "--restore", self.back_up(self.open_cluster(1)), "--peer-address", "db1:7071"]
        if shutil.which("ip") is None:
            self.skipTest("ip is not installed")
        dialer = "while :; do echo hello >/dev/tcp/127.0.0.9/7071; sleep 0.1; done >/dev/null 2>&1"
        script = f'ip link set lo up; {dialer} & "$@"; status=$?; kill $!; exit $status'
        dialed = [*self.isolated, "bash", "-c", script, "bash", *restore[len(self.isolated) :]]
        self.assertIn("has db1:7071 in its member list", self.expect(run(*dialed), 1).stderr)
        self.assertIn("An old node is fenced", self.expect(run(*restore)).stdout)


class RevokedAccess(ArchiveCase):
    def setUp(self):
        super().setUp()
        self.old = self.open_cluster(1)

    def user(self, *words, cluster=None):
        return self.holdfast(cluster or self.old, "user", *words, "-o", "json").stdout

    def add_token(self, name):
        self.user("set", name, "read", "sell")
        return json.loads(self.user("token", "add", name).splitlines()[0])["id"]

    def finish(self, archiver, cluster=None):
        archiver.wait_durable(self.set_mugs(cluster or self.old, 0))
        archiver.stop()

    def attempt(self, *options, status=0):
        node = self.new_cluster(1).nodes[0]
        done = self.restore(self.archive, node, *options, status=status)
        self.assertEqual(node.data.exists(), status == 0)
        return done

    def revoked(self, done):
        return re.findall(r"^revoked +(.*), at ", done.stdout, re.MULTILINE)

    def test_a_restore_before_a_revocation_needs_a_choice(self):
        misused = self.add_token("till")
        for name in ("left", "demoted", "promoted", "batched"):
            self.add_token(name)
        archiver = self.start_archiver(self.old)
        point = self.set_mugs(self.old, 5)
        moment = harness.instant()
        self.user("token", "remove", "till", misused)
        self.user("remove", "left")
        self.user("set", "demoted", "read")
        batch = WORK.new("batch") / "commands"
        batch.write_text("user remove batched\n")
        self.holdfast(self.old, "batch", batch)
        last_revocation = self.set_mugs(self.old, 4)
        # None of these takes anything from the restored users.
        self.user("set", "promoted", "read", "sell", "stock")
        self.user("token", "remove", "till", self.add_token("till"))
        self.add_token("visitor")
        self.user("remove", "visitor")
        self.finish(archiver)

        expected = [f"token {misused} of user till", "user left", "a role of user demoted", "user batched"]
        for until in (point, moment):
            refused = self.attempt("--until", until, status=1)
            self.assertEqual(self.revoked(refused), expected)
            self.assertIn("--drop-tokens on", refused.stderr)
        kept = self.attempt("--until", point, "--drop-tokens", "off")
        self.assertEqual((self.revoked(kept), facts_of(kept.stdout)["tokens"]), (expected, "5"))
        dropped, _ = self.restored(self.archive, "--until", point, "--drop-tokens", "on")
        self.assertNotIn(misused, self.user("list", cluster=dropped))
        self.assertIn(
            misused, self.user("list", cluster=self.restored(self.archive, "--until", point, "--drop-tokens", "off")[0])
        )
        for options in ((), ("--until", last_revocation), ("--until", point, "--rehearsal", "on")):
            done = self.attempt(*options)
            self.assertEqual((self.revoked(done), done.stderr), ([], ""))

    def test_a_revocation_in_a_later_timeline_counts(self):
        token = self.add_token("till")
        old_id = status(self.old.leader()).cluster_id
        self.finish(self.start_archiver(self.old))
        self.old.stop()
        new, facts = self.restored(self.archive)
        archiver = self.start_archiver(new)
        self.user("token", "remove", "till", token, cluster=new)
        self.finish(archiver, new)
        self.assertEqual(self.revoked(self.attempt("--timeline", old_id, status=1)), [f"token {token} of user till"])
        self.expect(read_archive("abandon", self.archive, facts["new_timeline"]))
        self.assertEqual(self.revoked(self.attempt()), [])

    def test_an_unreadable_log_gives_a_warning(self):
        token = self.add_token("till")
        archiver = self.start_archiver(self.old)
        point = self.set_mugs(self.old, 5)
        archiver.wait_durable(point)
        archiver.stop()
        earlier = set(self.archive.glob("timelines/*/log/*"))
        self.user("token", "remove", "till", token)
        self.finish(self.start_archiver(self.old))
        for segment in set(self.archive.glob("timelines/*/log/*")) - earlier:
            segment.write_bytes(b"damaged" * 10)
        self.assertIn("cannot search all the discarded log", self.attempt("--until", point).stderr)

    def test_the_archive_is_pruned_after_a_rotation(self):
        def first_base():
            return timelines(self.archive)[0]["base_backups"][0]["log_index"]

        token = self.add_token("till")
        archiver = self.start_archiver(self.old, *PRUNING)
        for _ in range(3):
            before = first_base()

            def rotate_and_look(before=before):
                nonlocal token
                replaced, token = token, self.add_token("till")
                self.user("token", "remove", "till", replaced)
                return first_base() > before

            wait_until(rotate_and_look, archiver.log, 60)
        self.assertNotIn("failed", archiver.log())


class Indexes(DefaultCase):
    def test_a_second_restore_of_a_backup_has_higher_indexes(self):
        """The second round's backup comes from a cluster that has just been restored."""
        cluster = self.open_cluster(1)
        for _ in range(2):
            backup = self.back_up(cluster)
            cluster, _ = self.restored(backup)
            seen = json.loads(self.holdfast(cluster, "stock", "set", "MUG", 1, "-o", "json").stdout)["log_index"]
            second = self.restore(backup, self.new_cluster(1).nodes[0])
            self.assertIn(int(facts_of(second.stdout)["start_index"]), range(seen + 1, 10**15))


class MissingVolume(RecoveryCase):
    def test_the_archiver_begins_no_archive_in_a_directory(self):
        cluster = self.open_cluster(1)
        mount_point = WORK.new("mount")
        for destination in (mount_point, mount_point / "holdfast"):
            refused = self.holdfast(cluster, "archive", destination, status=1)
            self.assertIn(f"holdfast archive init {destination}", refused.stderr)
            self.assertEqual(list(mount_point.iterdir()), [])

        archive = mount_point / "holdfast"
        self.expect(read_archive("init", archive))
        archiver = Archiver(cluster.endpoints, archive, "--interval", "20ms")
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(1)
        archiver.stop()
        before = timelines(archive)
        self.assertEqual(
            json.loads(self.expect(read_archive("init", archive, "-o", "json")).stdout), {"destination": str(archive)}
        )
        self.assertEqual(timelines(archive), before)

        # An archive that has lost only its marker still heals itself.
        (archive / "holdfast-archive").unlink()
        archiver.start()
        wait_until((archive / "holdfast-archive").exists, archiver.log, 30)
        self.assertIn("is not empty", self.expect(read_archive("init", mount_point), 2).stderr)


if __name__ == "__main__":
    harness.main()
