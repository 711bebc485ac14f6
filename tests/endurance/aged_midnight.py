"""Three nodes at their defaults replay a file of orders on the aged ledger, while quotas start and lots expire."""

import contextlib
import http.server
import json
import threading
import time

from endurance import log
from probed_node import DAY, api, command, dated_lot, execute, metric

# isort: split
import harness
from holdfast.v1 import cluster_pb2

from cluster import HOST, Client, new_address

LEAD_S = 5  # from the start of the replay until the records are due


class OrderService(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        body = b'{"action": "expire"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def expiry_check(cluster):
    service = http.server.ThreadingHTTPServer((HOST, 0), OrderService)
    threading.Thread(target=service.serve_forever, daemon=True).start()
    address = new_address()
    options = ["--address", address, "--endpoints", cluster.endpoints]
    options += ["--expiry-check-url", f"http://{HOST}:{service.server_port}/"]
    with (cluster.directory / "gateway.log").open("w") as output:
        gateway = harness.spawn([harness.BUILD / "gateway" / "holdfast-gateway", *options], stderr=output)
    try:
        yield
        assert metric(address, "holdfast_gateway_expiry_scan_failing") == 0
        assert metric(address, "holdfast_gateway_expiry_checks_total") > 0
    finally:
        gateway.terminate()
        gateway.wait()
        service.shutdown()


def holdfast(cluster, *arguments):
    """Returns the last line of the command's output."""
    run = harness.holdfast(*map(str, arguments), "-o", "json", endpoints=cluster.endpoints, timeout=3600)
    assert run.returncode == 0, run
    return json.loads(run.stdout.splitlines()[-1])


def grow_to_three_nodes(probed):
    cluster = probed.cluster
    probed.execute([command("change_settings", largest_adjustment=0, larger_adjustments_wait=False)])
    probed.advance(-probed.probe.offset_s)
    probed.write_entries(1000)
    probed.stop()
    probed.node.environment = {"HOLDFAST_MEMORY": "2GiB"}
    cluster.election_timeout_ms = 300  # the default, which the harness raises on a busy machine
    probed.start()
    for node_id in (2, 3):
        node = cluster.new_node(node_id)
        node.environment = probed.node.environment
        node.start()
        holdfast(cluster, "cluster", "add", node.id, node.peer_address)
        cluster.is_member(node)
        holdfast(cluster, "cluster", "promote", node.id)
    cluster.wait_settled()


def schedule(client, skus, due_s):
    """Gives each SKU a quota that starts at due_s, and a lot that expires then."""
    lots = [dated_lot("midnight", 5, due_s)]
    period = {"starts_at": {"seconds": due_s}, "ends_at": {"seconds": due_s + DAY}}
    execute(client, (command("set_stock", sku=sku, on_hand=10, lots=lots) for sku in skus))
    execute(client, (command("put_quota", sku=sku, channel="app", quantity=2, **period) for sku in skus))


def run(cluster, orders_file, levels):
    client = Client([cluster.leader().client_address], attempt_timeout=60)
    began = time.time()
    schedule(client, [f"rehearsal-{i:06}" for i in range(levels // 10)], int(began) + DAY)
    due_s = int(time.time() + 20 * (time.time() - began)) + 60  # twice what the rehearsal predicts
    skus = [f"campaign-{i:06}" for i in range(levels)]
    schedule(client, skus, due_s)
    for node in cluster.followers():  # the leader has just sent snapshots, so it may refuse to take one
        node.stubs.cluster.TakeSnapshot(cluster_pb2.TakeSnapshotRequest(), timeout=600)
    assert time.time() < due_s - LEAD_S, "the machine slowed down, so the records were due before the replay"
    log(f"{levels} quotas and lots are due in {due_s - time.time():.0f} s")
    with expiry_check(cluster):
        time.sleep(due_s - LEAD_S - time.time())
        term = cluster.leader().status().term
        cart = {"lines": [{"sku": skus[0], "quantity": 1}], "ttl": {"seconds": 20}}
        execute(client, [command("reserve", order_id="abandoned", **cart)])
        replay = holdfast(cluster, "replay", orders_file, "--stock", 1_000_000, "--clients", 4)
        replay_end_s = time.time()

        def last_sweep_s():
            request = api.ListHistoryRequest(sku=skus[-1], since={"seconds": due_s})
            rows = client.call("ListHistory", request).rows
            return len(rows) == 2 and rows[-1].time.seconds  # the quota's row and the lot's

        swept_s = harness.wait_until(last_sweep_s, "the sweeps do not end", 120)
    log(f"replay: {replay}")
    assert replay_end_s > due_s, "the file of orders is too short to last until the records are due"
    assert replay["refused"] == 0, replay
    assert {status.term for status in cluster.statuses()} == {term}, cluster.describe()
    verdict = holdfast(cluster, "cluster", "verify")["verdict"]
    assert verdict == "EQUAL", verdict
    return {"replay": replay, "sweeps_s": swept_s - due_s, "verify": verdict}
