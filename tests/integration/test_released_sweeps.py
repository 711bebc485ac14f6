#!/usr/bin/python3
"""The previous release and this build store the same for sweeps that span many entries and are interrupted.

The test starts the sweeps by moving the clocks ahead, and lets them advance in steps until it has interrupted them.
"""

import json
import os
import time
import uuid

import harness  # first: it finds grpcio and the stubs
import released

# isort: split
from archive_faults import Clock
from holdfast.v1 import cluster_pb2
from holdfast.v1 import ledger_pb2 as api

from cluster import Client

SKUS = [f"sku-{i:04}" for i in range(3000)]
HOUR = 3600


def freeze(node):
    node.pause()
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)


def step_until(leader, follower, condition, what):
    """Runs the leader and its frozen follower alternately, until the condition holds for the follower's status.

    The leader writes the next entry of a sweep only after it has applied the last one. If the third node is frozen too,
    each step therefore adds at most one such entry, however long it takes.
    """

    def step():
        freeze(leader)
        follower.resume()
        status = follower.status(30)
        freeze(follower)
        leader.resume()
        leader.status(30)
        return condition(status)

    harness.wait_until(step, what, 120)


class MixedCluster(harness.TestCase):
    def execute(self, commands, **options):
        reply = self.client.call("Execute", api.ExecuteRequest(commands=commands, **options), timeout=120)
        return [api.Verdict.Name(result.verdict) for result in reply.results]

    def for_each_sku(self, skus, kind, fields_of):
        for first in range(0, len(skus), 200):
            commands = [
                {kind: {"request_id": str(uuid.uuid4()), **fields_of(sku)}} for sku in skus[first : first + 200]
            ]
            self.assertEqual(set(self.execute(commands)), {"OK"})

    def schedule(self, skus, due):
        """At the time `due`, each SKU's quota starts, and its lots and purchase limit end."""
        self.for_each_sku(skus, "set_stock", lambda sku: {"sku": sku, "on_hand": 100})
        date = time.strftime("%Y-%m-%d", time.gmtime(due["seconds"] - 1))
        # Several lots in each stock level spread their sweep over 60 entries.
        lots = [{"lot": lot, "quantity": 1, "expires": date, "expires_at": due} for lot in "abcdefgh"]
        delivery = {"warehouse": 2, "on_hand": 8, "lots": lots}  # the other sweeps would refresh lots in warehouse 1
        self.for_each_sku(skus, "set_stock", lambda sku: {"sku": sku, **delivery})
        self.for_each_sku(
            skus, "put_quota", lambda sku: {"sku": sku, "channel": "app", "quantity": 2, "starts_at": due}
        )
        self.for_each_sku(
            skus,
            "reserve",
            lambda sku: {
                "order_id": sku,
                "lines": [{"sku": sku, "quantity": 1}],
                "ttl": {"seconds": HOUR},
                "purchase_limits": [{"key": sku, "maximum": 1, "until": due}],
            },
        )

    def add_due_holds(self, leader, follower):
        """A jump of the clocks extends holds, so these become due in real time, while the follower is frozen."""
        commands = [
            {"reserve": {"order_id": f"due-{sku}", "lines": [{"sku": sku, "quantity": 1}], "ttl": {"seconds": 1}}}
            for sku in SKUS
        ]
        reply = leader.stubs.ledger.Execute.future(api.ExecuteRequest(commands=commands))
        step_until(leader, follower, lambda _: reply.done(), "the holds are placed")
        self.assertEqual({result.verdict for result in reply.result().results}, {api.OK})
        time.sleep(1.2)  # at least their TTL; without entries, the leader reports no later time to wait for

    def lot_rows(self, node, sku, due):
        request = api.ListHistoryRequest(sku=sku, warehouse=2, since=due, consistency=api.STALE)
        return node.stubs.ledger.ListHistory(request, timeout=120).rows

    def failing_batch(self):
        """Removes and restores a quota's row, and touches so many lines that ledger_try gives up."""
        commands = [
            {"remove_quota": {"sku": SKUS[-1], "channel": "app"}},
            {"release": {"order_id": "large"}},
            {"deduct": {"order_id": "unknown"}},
        ]
        return api.ExecuteRequest(commands=commands, atomic=True, request_id=str(uuid.uuid4()))

    def refused_index(self, reply):
        result = reply.results[-1]
        self.assertEqual(result.verdict, api.ORDER_NOT_FOUND)
        return result.log_index

    def test_interrupted_sweeps(self):
        # The harness may raise the election timeout tenfold. Heartbeats carry the commit index, so they must stay
        # more frequent than the leader's idle entries, or the followers never reach its index.
        cluster = self.new_cluster(3, election_timeout_ms=5000, flags=("--heartbeat-ms", 1250))
        cluster.nodes[0].program = released.holdfastd()
        clock = Clock()
        for node in cluster.nodes:
            node.environment = clock.env
        cluster.start()
        cluster.wait_newest_version()
        self.client = Client([node.client_address for node in cluster.nodes], attempt_timeout=60)
        self.addCleanup(self.client.close)
        due = {"seconds": int(time.time()) + HOUR}
        self.schedule(SKUS, due)
        lines = [{"sku": sku, "quantity": 1} for sku in SKUS[:1500]]
        self.assertEqual(self.execute([{"reserve": {"order_id": "large", "lines": lines, "confirm": True}}]), ["OK"])

        clock.set(2 * HOUR)  # ledger time follows only when the jump is confirmed
        leader = cluster.leader()
        harness.wait_until(
            lambda: "ahead of ledger time" in leader.status(30).clock_warning, "the jump is noticed", 120
        )
        third, restarted = cluster.followers()  # the released node is the first, so it is never restarted
        cluster.wait_caught_up(restarted, 120)
        freeze(third)
        freeze(restarted)
        self.add_due_holds(leader, restarted)
        jump = leader.stubs.cluster.ConfirmTime.future(cluster_pb2.ConfirmTimeRequest())
        step_until(leader, restarted, lambda _: self.lot_rows(leader, SKUS[0], due), "the sweeps begin")
        jump.result(120)
        batch = leader.stubs.ledger.Execute.future(self.failing_batch())
        step_until(leader, restarted, lambda _: batch.done(), "the batch is refused")
        refused_index = self.refused_index(batch.result())
        step_until(leader, restarted, lambda status: status.applied_index >= refused_index, "the follower applies it")
        freeze(leader)
        restarted.resume()
        self.assertEqual(restarted.terminate(), 0)
        restarted.start()
        leader.resume()
        third.resume()

        def interrupt_again():
            self.refused_index(self.client.call("Execute", self.failing_batch(), timeout=120))
            return self.lot_rows(leader, SKUS[-1], due)

        last_rows = harness.wait_until(interrupt_again, "the sweep of the lots ends", 120)
        cluster.wait_ready(120)
        self.assertLess(self.lot_rows(leader, SKUS[0], due)[0].log_index, refused_index)
        self.assertIn(restarted.log_events("started")[-1]["applied"], range(refused_index, last_rows[-1].log_index))
        order = api.GetOrderRequest(order_id=f"due-{SKUS[-1]}")
        harness.wait_until(
            lambda: self.client.call("GetOrder", order).order.state == api.Order.EXPIRED, "the last hold expires", 120
        )

        cluster.wait_equal_digests(120)
        run = harness.holdfast("cluster", "verify", "-o", "json", endpoints=cluster.endpoints)
        result = json.loads(run.stdout.splitlines()[-1])
        self.assertEqual((result["verdict"], result["nodes"]), ("EQUAL", 3))


if __name__ == "__main__":
    harness.main()
