"""A shop around a gateway: its callers, its broker (a stand-in) and its order service. Import it after gateways.py."""

import collections
import contextlib
import http.client
import itertools
import json
import signal

import expiry_checks
import gateways
import harness
import rocketmq_stand_in
from archive_faults import Clock
from harness import wait_until
from holdfast.v1 import ledger_pb2
from queue_cases import read_metrics
from test_access import ask_http

import cluster

TOPIC = "shop"
EVENTS = "OrderPaid = deduct\nOrderConfirmed = confirm\n"
CHECKED = "checked-"  # the expiry check asks about these orders, whose holds must last TTL_S
TTL_S = expiry_checks.TTL_S
# For holds that are checked in real time. If the machine stalls, they get a late check instead of an extension.
ON_TIME = ("--expiry-check-extensions", "0")
PAYMENT_CALLS = {  # the path, and the keys of the body
    "reduce": ("/inventory.InventoryService/ConfirmInventoryReduce", ["lock_key"]),
    "keyed sell": ("/inventory.InventoryService/Sell", ["orderSn"]),
    "mark paid": ("/inventory/paid", ["order_id"]),
    "order": ("/inventory/deduct", ["order_id"]),
    "product": ("/inventory/deduct", ["order_id", "product_id"]),
    "line": ("/api/v1/inventory/confirm", ["order_id", "product_id", "quantity"]),
    "keyed line": ("/api/v1/inventory/confirm", ["order_id", "product_id", "quantity"]),
}
numbers = itertools.count(1000)


def new_order(prefix="order-"):
    return f"{prefix}{next(numbers)}"


def pay_by_call(gateway, call, order, product, token=None):
    """Returns "ok", "expired", or None if the call must be retried. A line has two units."""
    path, keys = PAYMENT_CALLS[call]
    body = {key: {"product_id": str(product), "quantity": 2}.get(key, order) for key in keys}
    headers = {"Idempotency-Key": order} if "keyed" in call else {}
    try:
        status, _, text = ask_http(gateway.address, path, token, json.dumps(body).encode(), headers)
    except (OSError, http.client.HTTPException):
        return None
    if status >= 500:
        return None
    assert status == 200 or "expired" in text, (call, status, text)
    return "ok" if status == 200 else "expired"


def wait_for_late_checks(gateway):
    def pending():
        return read_metrics(gateway)["holdfast_gateway_expiry_pending_late_checks"]

    wait_until(lambda: pending() == 0, f"late checks are pending; see {gateway.log_path}", 120, 0.1)


@contextlib.contextmanager
def outage(kind, *affected):
    """The gateways are "down" or "frozen" during the block."""
    for gateway in affected:
        if kind == "down":
            gateway.kill()
        else:
            gateway.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        for gateway in affected:
            if kind == "down":
                gateway.start()
            else:
                gateway.process.send_signal(signal.SIGCONT)
    for gateway in affected:
        gateway.wait_ready()


class Shop:
    def __init__(
        self, case, *options, events=EVENTS, ahead_s=expiry_checks.DUE_S, program=gateways.PROGRAM, endpoints=None
    ):
        self._ahead_s, self._program = ahead_s, program
        self.cluster = case.cluster
        self._endpoints = endpoints or self.cluster.endpoints
        self.ledger = self.cluster.leader().stubs.ledger
        self.ledger.ChangeSettings(
            ledger_pb2.ChangeSettingsRequest(default_ttl={"seconds": TTL_S}, request_id=new_order())
        )
        names = rocketmq_stand_in.Names(1)
        case.addCleanup(names.stop)
        self.broker = names.brokers[0]
        self.broker.make(TOPIC)
        self._results = collections.defaultdict(list)
        self.messages = collections.defaultdict(list)  # by order: the results that `results` has seen, in full
        self._read = collections.Counter()
        self.answers = {}  # by order: an action, or a function that answers the request
        self.service = expiry_checks.OrderService(self._answer)
        case.addCleanup(self.service.stop)
        path = harness.WORK.new("events") / "events.conf"
        path.write_text(events)
        options += ("--events", path, "--events-from", TOPIC, *expiry_checks.TIMES)
        options += ("--expiry-check-url", self.service.url, "--expiry-check-prefix", CHECKED)
        options += () if "--expiry-check-timeout" in options else ("--expiry-check-timeout", "1m")
        self._options = (f"rocketmq://{names.address}", *options)
        self.gateway = self.add_gateway(case)

    def _answer(self, request):
        answer = self.answers.get(request.question["order_id"], "expire")
        return answer(request) if callable(answer) else request.act(answer)

    def add_gateway(self, case):
        gateway = gateways.listening(self._endpoints, *self._options)
        gateway.clock = Clock()
        gateway.clock.set(self._ahead_s)
        gateway.command[gateway.command.index(gateways.PROGRAM)] = self._program
        gateway.command[1:1] = [f"{name}={value}" for name, value in gateway.clock.env.items()]
        case.addCleanup(gateway.stop)
        gateway.start()
        wait_until(lambda: gateway.log_events("ready for events"), f"no broker; see {gateway.log_path}", 60)
        gateway.wait_ready()
        return gateway

    def wait_until_caught_up(self):
        wait_for_late_checks(self.gateway)

    def restart(self):
        with outage("down", self.gateway):
            pass
        self.wait_until_caught_up()

    def logged(self, event, **fields):
        def lines():
            return [line for line in self.gateway.log_events(event) if fields.items() <= line.items()]

        return wait_until(lines, f"no {event} with {fields} in {self.gateway.log_path}", 60)

    def metric(self, name):
        return read_metrics(self.gateway)[f"holdfast_gateway_{name}"]

    def wait_for_metric(self, name, value):
        wait_until(lambda: self.metric(name) == value, lambda: f"{name} is {self.metric(name)}, not {value}", 60)

    def new_product(self, on_hand):
        product = next(numbers)
        self.ledger.SetStock(cluster.set_stock(str(product), on_hand))
        return product

    def stock(self, product, warehouse=1):
        stock = self.ledger.GetStock(cluster.get_stock(str(product), warehouse)).stock
        return stock.on_hand, stock.reserved

    def hold(self, order, product, quantity, seconds):
        """Holds units without a gateway."""
        result = self.ledger.Reserve(cluster.reserve(order, (str(product), quantity), ttl={"seconds": seconds}))
        assert result.verdict == ledger_pb2.OK, result

    def state(self, order):
        found = self.ledger.GetOrder(cluster.get_order(order)).order
        is_confirmed = found.state == ledger_pb2.Order.ACTIVE and found.HasField("confirmed_at")
        return "CONFIRMED" if is_confirmed else ledger_pb2.Order.State.Name(found.state)

    def wait_for_state(self, state, *orders):
        def states():
            return {self.state(order) for order in orders}

        wait_until(
            lambda: states() == {state}, lambda: f"{states()}, not {state}; see {self.gateway.log_path}", 60, 0.1
        )

    def http(self, verb, path, body=None, headers=(), gateway=None):
        """Returns the status and the JSON body."""
        connection = http.client.HTTPConnection((gateway or self.gateway).address, timeout=harness.seconds(30))
        try:
            text = None if body is None else json.dumps(body)
            connection.request(verb, path, text, {"Content-Type": "application/json", **dict(headers)})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read())
        finally:
            connection.close()

    def post(self, path, **body):
        return self.http("POST", path, body)[0]

    def publish(self, name, **fields):
        self.broker.put(TOPIC, {"event": name, **fields})

    def results(self, order, count=0):
        """Waits for `count` results about the order, and returns them all. A failure is given as its reason."""

        def has_arrived():
            with self.broker.lock:
                for queue, messages in self.broker.queues.items():
                    if queue[0] == "holdfast-answers":
                        for result in (json.loads(each.body) for each in messages[self._read[queue] :]):
                            data = result["data"]
                            self._results[data.get("order_id")].append(data.get("reason", result["event"]))
                            self.messages[data.get("order_id")].append(result)
                        self._read[queue] = len(messages)
                return len(self._results[order]) >= count

        wait_until(has_arrived, lambda: f"{order} has only {self._results[order]}; see {self.gateway.log_path}", 60)
        return list(self._results[order])

    def drain(self):
        """Waits until the gateway has executed every event so far that does not wait for its order."""
        marker = new_order("marker-")
        self.publish("OrderClosed", order_id=marker)
        self.results(marker, 1)

    def check(self, order, action):
        """Makes the expiry check ask about the order if it is held and unpaid, and waits for the answer's effect."""

        def is_settled():
            found = self.ledger.GetOrder(cluster.get_order(order)).order
            return found.state != ledger_pb2.Order.ACTIVE or found.HasField("confirmed_at")

        if not is_settled():
            self.answers[order] = action
            # The gateway asks again about a hold whose expiry has moved.
            self.ledger.Extend(ledger_pb2.ExtendRequest(order_id=order, ttl={"seconds": TTL_S + 1}, request_id=order))
            wait_until(is_settled, f"{order} was not checked; see {self.gateway.log_path}", 60, pause=0.1)
