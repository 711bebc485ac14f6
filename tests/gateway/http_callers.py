"""Callers over HTTP/1.1, and the three routes on which they reach a leader that a test can hold or slow."""

import contextlib
import datetime
import http.client
import json
import socket

import gateways  # first: it finds grpcio and the stubs

# isort: split
import harness
from test_flash_sale_load import SLOW_LEADER, metric

from cluster import get_order, get_stock, set_stock, verdict_name

LEDGER = "/holdfast.v1.Ledger/"


def now():
    return datetime.datetime.now(datetime.UTC).isoformat()


def request(path, body, headers=None):
    text = body if isinstance(body, str) else json.dumps(body)
    fields = {"Host": "localhost", "Content-Type": "application/json", "Content-Length": len(text), **(headers or {})}
    head = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
    return f"POST {path} HTTP/1.1\r\n{head}\r\n{text}".encode()


def status_of(connection):
    with contextlib.closing(http.client.HTTPResponse(connection)) as response:
        response.begin()
        response.read()
        return response.status


class NodeAPI:
    """Requests for one unit of a product. A report is about something that has already happened."""

    @staticmethod
    def order(order, sku, **fields):
        return {"order_id": order, "lines": [{"sku": sku, "quantity": 1}], **fields}

    def reserve(self, order, sku, headers=None):
        return request(LEDGER + "Reserve", self.order(order, sku), headers)

    def sell(self, order, sku):
        return request(LEDGER + "DeductNow", self.order(order, sku))

    def set(self, sku, units):
        return request(LEDGER + "SetStock", {"sku": sku, "on_hand": units, "request_id": f"set-{units}"})

    def pay(self, order):
        return request(LEDGER + "Deduct", {"order_id": order})

    def paid_orders(self, name, sku):
        return [request(LEDGER + "Reserve", self.order(f"{name}-{i}", sku, confirm=True)) for i in range(3)]

    def release(self, order):
        return request(LEDGER + "Release", {"order_id": order})

    def report_count(self, sku, units):
        return request(LEDGER + "SetStock", {"sku": sku, "on_hand": units, "as_of": now(), "request_id": "count"})

    def report_orders(self, name, sku):
        """Returns requests for the orders NAME-0, NAME-1 and so on."""
        escaped = json.dumps(self.order(f"{name}-3", sku, force=True)).replace("force", r"\u0066orce")
        batch = [
            {"reserve": self.order(f"{name}-other", sku)},
            {"deduct_now": self.order(f"{name}-4", sku, force=True)},
        ]
        return [
            request(LEDGER + "DeductNow", self.order(f"{name}-0", sku, occurredAt=now())),
            request(LEDGER + "DeductNow", self.order(f"{name}-1", sku, force=True)),
            request(LEDGER + "Reserve", self.order(f"{name}-2", sku, confirm=True, force=True)),
            request(LEDGER + "DeductNow", escaped),
            request(LEDGER + "Execute", {"commands": batch}),
        ]


class GatewayAPI:
    def reserve(self, order, sku, headers=None):
        return request("/inventory/reserve", {"order_id": order, "product_id": sku, "quantity": 1}, headers)

    def sell(self, order, sku, headers=None):
        return request("/Inventory/Sell", {"orderSn": order, "goodsInfo": [{"goodsId": int(sku), "num": 1}]}, headers)

    def set(self, sku, units, headers=None):
        return request("/Inventory/SetInv", {"goodsId": int(sku), "num": units}, headers)

    def pay(self, order):
        return request("/inventory.InventoryService/ConfirmInventoryReduce", {"lock_key": order})

    def paid_orders(self, name, sku):
        return []  # a gateway cannot reserve and confirm in one call

    def release(self, order):
        return request("/inventory/release", {"order_id": order})

    def report_count(self, sku, units):
        return self.set(sku, units, {"occurred-at": now()})

    def report_orders(self, name, sku):
        return [self.sell(f"{name}-0", sku, {"occurred-at": now()})]


class TestCase(harness.TestCase):
    """`route` is "leader", "follower" or "gateway"."""

    route = "leader"

    def open_route(self, size, line_us=0, election_timeout_ms=1000):
        self.hold = harness.WORK.new("leader") / "hold"
        self.cluster = self.new_cluster(size, program=SLOW_LEADER, election_timeout_ms=election_timeout_ms)
        for node in self.cluster.nodes:
            node.environment |= {"SLOW_LEADER_HOLD_FILE": str(self.hold), "SLOW_LEADER_LINE_US": str(line_us)}
        self.cluster.start()
        self.addCleanup(self.hold.unlink, missing_ok=True)
        self.leader = self.cluster.leader()
        self.api = GatewayAPI() if self.route == "gateway" else NodeAPI()
        if self.route == "gateway":
            others = [node.client_address for node in self.cluster.followers()]
            self.front = gateways.Gateway(",".join([self.leader.client_address, *others]))
            self.addCleanup(self.front.stop)
            self.front.start()
            self.front.wait_ready()
            self.address = self.front.address
        else:
            self.front = self.leader if self.route == "leader" else self.cluster.followers()[0]
            self.address = self.front.client_address

    def send(self, data):
        host, port = self.address.split(":")
        connection = self.enterContext(socket.create_connection((host, port), harness.seconds(30)))
        connection.sendall(data)
        return connection

    def call(self, data):
        return status_of(self.send(data))

    def wait_for_metric(self, name, value, address=None):
        harness.wait_until(lambda: metric(address or self.address, name) == value, f"{name} is {value}", 20)

    @property
    def ledger(self):
        return self.cluster.leader().stubs.ledger

    def set_stock(self, sku, units):
        self.assertEqual(verdict_name(self.ledger.SetStock(set_stock(sku, units)).verdict), "OK")

    def stock_of(self, sku):
        stock = self.ledger.GetStock(get_stock(sku)).stock
        return stock.on_hand, stock.reserved

    def exists(self, order):
        return self.ledger.GetOrder(get_order(order)).HasField("order")
