#!/usr/bin/python3
"""Release 76e6148 finds due rows by their time, and today's ledger by the heads of its queues.

In one cluster, both must store the same for sweeps that span many entries and are interrupted.
"""

import json
import time
import uuid

import harness  # first: it finds grpcio and the stubs
import released

# isort: split
from holdfast.v1 import ledger_pb2 as api

from cluster import Client

SKUS = [f"sku-{i:04}" for i in range(3000)]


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
        """At the time `due`, each SKU's quota starts, and its lots, hold and purchase limit end."""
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
                "ttl": {"seconds": due["seconds"] - int(time.time())},
                "purchase_limits": [{"key": sku, "maximum": 1, "until": due}],
            },
        )

    def lot_rows(self, sku, due):
        return self.client.call("ListHistory", api.ListHistoryRequest(sku=sku, warehouse=2, since=due)).rows

    def refuse_batch(self):
        """Removes and restores a quota's row, and touches so many lines that ledger_try gives up."""
        commands = [
            {"remove_quota": {"sku": SKUS[-1], "channel": "app"}},
            {"release": {"order_id": "large"}},
            {"deduct": {"order_id": "unknown"}},
        ]
        request = api.ExecuteRequest(commands=commands, atomic=True, request_id=str(uuid.uuid4()))
        result = self.client.call("Execute", request, timeout=120).results[-1]
        self.assertEqual(result.verdict, api.ORDER_NOT_FOUND)
        return result.log_index

    def test_interrupted_sweeps(self):
        cluster = self.new_cluster(3, election_timeout_ms=5000)
        cluster.nodes[0].program = released.find(released.SIXTH).holdfastd
        cluster.start()
        cluster.wait_newest_version()
        self.client = Client([cluster.leader().client_address], attempt_timeout=60)
        self.addCleanup(self.client.close)
        restarted = next(node for node in cluster.followers() if node is not cluster.nodes[0])
        began = time.time()
        self.schedule([f"rehearsal-{sku}" for sku in SKUS[::10]], {"seconds": int(began) + 3600})
        due = {"seconds": int(time.time() + 20 * (time.time() - began)) + 40}  # twice what the rehearsal predicts
        self.schedule(SKUS, due)
        lines = [{"sku": sku, "quantity": 1} for sku in SKUS[:1500]]
        self.assertEqual(self.execute([{"reserve": {"order_id": "large", "lines": lines, "confirm": True}}]), ["OK"])

        first_row, *_ = harness.wait_until(lambda: self.lot_rows(SKUS[0], due), "the sweeps do not begin", 120)
        refused_index = self.refuse_batch()
        harness.wait_until(lambda: restarted.status(30).applied_index >= refused_index, "a follower is behind")
        self.assertEqual(restarted.terminate(), 0)
        restarted.start()
        last_rows = harness.wait_until(
            lambda: self.refuse_batch() and self.lot_rows(SKUS[-1], due), "the sweep of the lots does not end", 120
        )
        cluster.wait_ready(120)
        self.assertLess(first_row.log_index, refused_index)
        self.assertIn(restarted.log_events("started")[-1]["applied"], range(refused_index, last_rows[-1].log_index))

        cluster.wait_equal_digests(120)
        run = harness.holdfast("cluster", "verify", "-o", "json", endpoints=cluster.endpoints)
        result = json.loads(run.stdout.splitlines()[-1])
        self.assertEqual((result["verdict"], result["nodes"]), ("EQUAL", 3))


if __name__ == "__main__":
    harness.main()
