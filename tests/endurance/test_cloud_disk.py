#!/usr/bin/python3
"""On a cloud disk with a cold cache, no call makes many reads in one iteration of the event loop, and none fails."""

import os
import shutil
from concurrent.futures import ThreadPoolExecutor

from aged_shop import lines_of
from cloud_disk import MAX_TURN_READS, CloudDisk, slow_work, wait_until_idle
from cloud_shop import TIMEOUT_S, USERS, CloudShop, add_user, as_admin, read, secure, send, watch, with_decrypted_token
from probed_node import HOUR, api, command, metric

# isort: split
import grpc
import harness
import released
import test_mode

from cluster import Cluster, Stubs


def without_log_end(events):
    """The position of an expiry notice includes the end of the log, which moves even on an idle node."""
    for event in events:
        if event.HasField("expiring"):
            cluster_id, _index, rest = event.position.split(".", 2)
            event.position = f"{cluster_id}.{rest}"
    return events


class ColdNode(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(1, flags=("--scrub-interval", 0))
        cls.addClassCleanup(cls.cluster.stop)
        (cls.node,) = cls.cluster.nodes
        secure(cls.cluster)
        cls.cluster.start()
        cls.shop = CloudShop(levels=20_000, orders=8000, id_bytes=40)
        cls.shop.fill(cls.cluster)
        cls.shop.hold(cls.node.stubs.ledger, HOUR)
        assert cls.node.terminate() == 0
        cls.original = shutil.copytree(cls.node.data, cls.node.data.with_name("original"))
        cls.disk = CloudDisk.attach(cls.node)

    def setUp(self):
        self.calls = self.enterContext(ThreadPoolExecutor(8))

    def connect(self, token):
        stubs = Stubs(self.node.client_address, token=token)
        self.addCleanup(stubs.close)
        return stubs.ledger

    def reboot(self, user):
        """Starts the original ledger with a cold cache, and returns a stub for the user."""
        self.disk.warm()
        if self.node.process is not None:
            self.assertEqual(self.node.terminate(), 0)
        self.node.close_stubs()
        shutil.rmtree(self.node.data)
        shutil.copytree(self.original, self.node.data)
        self.cluster.start()
        wait_until_idle(self.node)
        self.disk.evict()
        self.shop.open_orders = iter(self.shop.orders)
        return self.connect(self.shop.tokens[user])

    def assert_loop_was_spared(self):
        self.assertGreater(self.disk.reads, MAX_TURN_READS, "the call is too cheap to show anything")
        self.assertLess(self.disk.longest_turn_reads, MAX_TURN_READS)

    def assert_status(self, status, future):
        self.assertEqual(future.exception().code(), status)

    def wait_for_metric(self, name, value):
        harness.wait_until(lambda: metric(self.node.client_address, name, self.node.token) == value, name, 60)

    def test_reads(self):
        for user in USERS:
            for name, call in self.shop.reads().items():
                with self.subTest(name, user=user):
                    ledger = self.reboot(user)
                    cold = call(ledger)
                    self.assert_loop_was_spared()
                    self.disk.warm()
                    self.assertEqual(*(with_decrypted_token(self.node, reply) for reply in (cold, call(ledger))))
                    self.assertEqual(slow_work(self.node, "read"), 1)

    def test_watch(self):
        for user in USERS:
            for call in (self.shop.old_watch(), watch(600, expiring_ahead={"seconds": HOUR})):
                ledger = self.reboot(user)
                cold = call(ledger)
                self.assert_loop_was_spared()
                self.assertLess(self.disk.longest_turn_reads, 20)
                self.assertEqual(len({event.position for event in cold}), 600)
                self.assertEqual(without_log_end(cold), without_log_end(call(ledger)))

    def test_commands(self):
        for user in USERS:
            for name, commands in self.shop.writes("new").items():
                with self.subTest(name, user=user):
                    send(self.reboot(user), commands)
                    self.assert_loop_was_spared()
        self.assertEqual(slow_work(self.node, "permission_check"), 1)
        self.disk.warm()
        self.cluster.check_sound()

    def test_many_small_checks_that_arrive_together(self):
        ledger = self.reboot("scoped")
        read("GetSettings")(ledger)
        self.node.pause()
        requests = [api.DeductRequest(order_id=order) for order in self.shop.orders[:500]]
        calls = [ledger.Deduct.future(request, timeout=TIMEOUT_S) for request in requests]
        self.node.resume()
        self.assertEqual({call.result().verdict for call in calls}, {api.OK})
        self.assert_loop_was_spared()

    def test_permissions_are_checked_while_an_entry_is_in_the_pool(self):
        admin = self.reboot("admin")
        outsider = self.connect(add_user(self.cluster, "outsider", "sell:OTHER"))
        seller = self.connect(add_user(self.cluster, "seller", "sell:SKU"))
        with self.disk.holding_reads():
            batch = self.calls.submit(send, admin, self.shop.deducts(240))
            self.disk.wait_for_held_reads(1)
            last_index = self.node.status().last_index
            sale = self.shop.deducts(1)
            self.assert_status(grpc.StatusCode.PERMISSION_DENIED, self.calls.submit(send, outsider, sale))
            self.assert_status(grpc.StatusCode.UNAUTHENTICATED, self.calls.submit(send, self.connect("wrong"), sale))
            accepted = self.calls.submit(send, seller, sale)
            harness.wait_until(lambda: accepted.done() or self.node.status().last_index > last_index, "no new entry")
            slow = self.calls.submit(send, seller, self.shop.deducts(1000))
            self.wait_for_metric("holdfast_waiting_reads", 1)
        for call in (batch, accepted, slow):
            call.result()
        self.assert_loop_was_spared()

    def test_a_slow_check_is_decided_on_the_current_state(self):
        last_order = self.shop.orders[999]
        outside = [
            command("set_stock", sku="OTHER", on_hand=1),
            command("reserve", order_id=last_order, lines=lines_of(["OTHER"]), mode="SET_LINES", request_id="edit"),
        ]
        for change in (
            lambda: send(self.node.stubs.ledger, outside),
            lambda: as_admin(self.cluster, "user", "set", "scoped", "sell:OTHER"),
        ):
            ledger = self.reboot("scoped")
            with self.disk.holding_reads():
                batch = self.calls.submit(send, ledger, self.shop.deducts(1000))
                self.disk.wait_for_held_reads(1)
                self.disk.warm()
                change()
            self.assert_status(grpc.StatusCode.PERMISSION_DENIED, batch)
            first = read("GetOrder", order_id=self.shop.orders[0])(self.node.stubs.ledger)
            self.assertEqual(first.order.state, api.Order.ACTIVE)

    def test_two_slow_reads_run_and_the_others_wait(self):
        ledger = self.reboot("scoped")
        request = api.ListHistoryRequest(all_skus=True, since=self.shop.since, page_size=1000)
        with self.disk.holding_reads():
            pages = []
            for running in (1, 2):
                pages.append(ledger.ListHistory.future(request, timeout=TIMEOUT_S))
                self.disk.wait_for_held_reads(running)
            pages += [ledger.ListHistory.future(request, timeout=TIMEOUT_S) for _ in range(3)]
            self.wait_for_metric('holdfast_slow_work_total{kind="read"}', 5)
            self.wait_for_metric("holdfast_waiting_reads", 3)
            pages.pop().cancel()
            self.wait_for_metric("holdfast_waiting_reads", 2)
            self.disk.warm()
            send(ledger, self.shop.deducts(1))
        self.assertEqual([len(page.result().rows) for page in pages], [1000] * 4)

    def test_a_node_stops_while_slow_work_runs(self):
        ledger = self.reboot("scoped")
        with self.disk.holding_reads():
            calls = [
                self.calls.submit(send, ledger, self.shop.deducts(1000)),
                self.calls.submit(self.shop.reads()["changes of an actor"], ledger),
            ]
            self.disk.wait_for_held_reads(2)
            drains = len(self.node.log_events("draining"))
            self.node.process.terminate()
            harness.wait_until(lambda: len(self.node.log_events("draining")) > drains, "the node does not drain")
            self.node.process.terminate()
            for call in calls:
                self.assertIsInstance(call.exception(), grpc.RpcError)
        self.assertEqual(self.node.wait_exit(), 0)
        self.assertLess(self.disk.reads, 2 * MAX_TURN_READS, "the work ran to its end")

    @test_mode.timing
    def test_a_busy_processor_makes_nothing_slow(self):
        ledger = self.reboot("scoped")
        self.disk.warm()
        self.disk.samples = 0
        core = {min(os.sched_getaffinity(0))}
        os.sched_setaffinity(self.node.process.pid, core)
        for _ in range(8):
            busy = self.enterContext(harness.spawn(["sh", "-c", "while :; do :; done"]))
            self.addCleanup(busy.kill)
            os.sched_setaffinity(busy.pid, core)
        for name in ("first", "second", "third"):
            for call in self.shop.reads().values():
                call(ledger)
            for commands in self.shop.writes(name).values():
                send(ledger, commands)
        self.assertGreater(self.disk.samples, 0, "no attempt used up its time")
        self.assertEqual(slow_work(self.node), 0)


class MixedCluster(harness.TestCase):
    def test_slow_entries_store_the_same_as_the_previous_release(self):
        cluster = self.new_cluster(3, election_timeout_ms=3000)
        secure(cluster)
        old, cold, _ = cluster.nodes
        old.program = released.holdfastd()
        cluster.start()
        cluster.wait_newest_version()
        shop = CloudShop(levels=10_000, orders=3000, id_bytes=40)
        shop.fill(cluster)
        cluster.wait_equal_digests()
        disk = CloudDisk.attach(cold)
        self.assertEqual(cold.terminate(), 0)
        cold.start()
        cluster.wait_settled()
        wait_until_idle(cold)
        for commands in shop.writes("new").values():
            disk.evict()
            send(cluster.leader().stubs.ledger, commands)
            cluster.wait_equal_digests()
        self.assertGreater(slow_work(cold, "entry"), 0)
        disk.warm()
        cluster.check_sound()


if __name__ == "__main__":
    harness.main()
