#!/usr/bin/python3
"""Runs the nginx configuration of docs/guides/flash-sale.md before a cluster whose leader holds all commands."""

import contextlib
import http.client
import json
import sys

import pages

sys.path.insert(0, str(pages.SOURCES / "tests" / "integration"))

import harness  # noqa: E402 (first: it finds grpcio and the stubs)
import nginx  # noqa: E402
from test_flash_sale_load import SLOW_LEADER, metric  # noqa: E402

from cluster import new_address, reserve, set_stock  # noqa: E402

LIMIT = 50  # instead of the guide's 500, which need more than nginx's default of worker_connections


class Recipe(harness.TestCase):
    def start_nginx(self, cluster):
        blocks = pages.blocks((pages.SOURCES / "docs/guides/flash-sale.md").read_text())
        (recipe,) = (block.text for block in blocks if "limit_conn_zone" in block.text)
        self.address = new_address()
        changes = {f"10.0.0.{node.id}:7070": node.client_address for node in cluster.nodes}
        changes |= {"listen 8080": f"listen {self.address}", "reservations 500": f"reservations {LIMIT}"}
        for printed, local in changes.items():
            self.assertIn(printed, recipe)
            recipe = recipe.replace(printed, local)
        nginx.start(self, recipe, self.address)

    def post(self, method, **body):
        connection = http.client.HTTPConnection(self.address, timeout=harness.seconds(30))
        self.enterContext(contextlib.closing(connection))
        headers = {"Content-Type": "application/json"}
        connection.request("POST", f"/holdfast.v1.Ledger/{method}", json.dumps(body), headers)
        return connection

    def buy(self, order):
        return self.post("Reserve", order_id=order, lines=[{"sku": "CAP", "quantity": 1}])

    def test_only_reserves_beyond_the_limit_are_turned_away(self):
        hold = harness.WORK.new("leader") / "hold"
        cluster = self.new_cluster(3, program=SLOW_LEADER)
        for node in cluster.nodes:
            node.environment["SLOW_LEADER_HOLD_FILE"] = str(hold)
        cluster.start()
        leader = cluster.leader()
        leader.stubs.ledger.SetStock(set_stock("CAP", 1000))
        leader.stubs.ledger.Reserve(reserve("paid", ("CAP", 1)))
        self.start_nginx(cluster)
        hold.touch()

        def wait_for_queue(count):
            harness.wait_until(
                lambda: metric(leader.client_address, "holdfast_waiting_commands") == count, f"{count} commands wait"
            )

        calls = [self.buy(f"order-{i}") for i in range(LIMIT)]
        wait_for_queue(LIMIT)
        self.assertEqual(self.buy("one-more").getresponse().status, 429)
        calls.append(self.post("Deduct", order_id="paid"))
        wait_for_queue(LIMIT + 1)
        hold.unlink()
        self.assertEqual({json.load(call.getresponse())["verdict"] for call in calls}, {"OK"})
        self.assertEqual(self.buy("later").getresponse().status, 200)


if __name__ == "__main__":
    nginx.require()
    harness.main()
