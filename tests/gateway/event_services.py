"""Order services that know only a message broker: they publish events, and hear what became of them. And who follows the published changes.

An event that got no answer is published again, and some are published twice though they had one. At the end `Events.check` holds what was heard
against the ledger; what was sold is for order_services.py to check, as with every order.
"""

import collections
import threading
import time

import gateways  # first: it finds the integration tests' modules
from cluster import history_of
from harness import WORK, seconds, slowed, wait_until
from holdfast.v1 import ledger_pb2
from order_services import PRODUCTS, Refused, Service

ANSWER_SECONDS = 5  # after that the event is published again
WORKING = 100  # answers since a broker was started: it does what it is for
SERVING = 30  # answers since a gateway was killed: another one has its events
REMEMBERED_SECONDS = 5  # after that a broker that is killed knows its queues
LACKING = {("OrderCreated", "StockDeductFailed"), ("inventory_lock", "StockReserveFailed")}
ROWS = "OrderPaid = deduct\n"  # besides the events that a gateway knows


class Answers:
    """What became of each event. One that is told again is the same."""

    def __init__(self):
        self.told = {}  # id -> name
        self.repeated = 0
        self._news = threading.Condition()

    def take(self, event):
        with self._news:
            self.repeated += event["id"] in self.told
            first = self.told.setdefault(event["id"], event["event"])
            was_cancelled_since = (event["data"]["cause"], event["data"].get("reason")) == ("OrderCreated", "ORDER_RETURNED")
            assert first == event["event"] or was_cancelled_since, f"{event} came after {first}"
            self._news.notify_all()

    def wait(self, event_id, timeout):
        """None if nothing comes."""
        with self._news:
            return self._news.wait_for(lambda: self.told.get(event_id), timeout)


class Changes:
    """The published changes of each SKU, without those that came again."""

    def __init__(self):
        self.of_sku = collections.defaultdict(list)
        self.repeated = 0

    def take(self, event):
        data = event["data"]
        seen = self.of_sku[data["sku"]]
        change = (
            *(data["log_index"], data["sub"], data["op"]),
            *(data["on_hand_change"], data["on_hand_after"], data["reserved_change"], data["reserved_after"]),
            data.get("order_id", ""),
        )
        if seen and change[:2] <= seen[-1][:2]:
            self.repeated += 1
        else:
            seen.append(change)

    def check(self, stubs):
        """They are the ledger's own history: none is missing, and each is in its place. Returns how many there are."""
        for sku in map(str, PRODUCTS):
            history = [
                (
                    *(row.log_index, row.sub, ledger_pb2.HistoryRow.Op.Name(row.op)),
                    *(row.on_hand_change, row.on_hand_after, row.reserved_change, row.reserved_after),
                    row.order_id,
                )
                for row in history_of(stubs, sku)
            ]
            seen = self.of_sku[sku]
            wait_until(lambda seen=seen, last=history[-1]: seen and seen[-1][:2] >= last[:2], f"the last changes of {sku} do not come", 60)
            for place, (found, expected) in enumerate(zip(seen, history)):
                assert found == expected, f"change {place} of {sku}: {found} was published instead of {expected}"
            assert len(seen) == len(history), f"{sku}: {len(seen)} changes were published, and there are {len(history)}"
        return sum(map(len, self.of_sku.values()))


class Publisher:
    """One service's connection. One per thread."""

    def __init__(self, place, answers):
        self.place = place
        self.answers = answers
        self.shop = None
        self.retries = 0

    def publish(self, name, event):
        """Until the broker confirms it. What was on its way when a connection was lost may arrive twice."""
        deadline = time.monotonic() + seconds(120)
        while True:
            try:
                self.shop = self.shop or self.place.open_shop()
                self.shop.send(name, event)
                return
            except self.place.lost:
                if time.monotonic() > deadline:
                    raise
            self.close()
            self.retries += 1
            time.sleep(0.5)

    def ask(self, name, event, event_id):
        """Until there is an answer."""
        deadline = time.monotonic() + seconds(120)
        self.publish(name, event)
        while (answer := self.answers.wait(event_id, slowed(ANSWER_SECONDS))) is None:
            assert time.monotonic() < deadline, f"{event_id} got no answer"
            self.publish(name, event)
            self.retries += 1
        return answer

    def close(self):
        if self.shop is not None:
            self.shop.close()
        self.shop = None


class EventService(Service):
    """As a service that calls, with events. Goods come in elsewhere."""

    def kinds(self):
        return {self.create: 5, self.lock_and_pay: 4, self.lose_patience: 1}

    def receive(self, delivery):
        pass

    def tell(self, name, expected, order, event_id="", **fields):
        """Publishes an event, and hears what became of it. Only goods may be lacking."""
        event = {"OrderID": order, "EventID": event_id, **fields}
        told = ":".join(filter(None, (name, order, event_id)))
        if self.chance.random() < 0.1:
            self.caller.publish(name, event)
        answer = self.caller.ask(name, event, told)
        if self.chance.random() < 0.05:
            self.caller.publish(name, event)  # late, when the order may have gone on
        if answer != expected:
            assert (name, answer) in LACKING, f"{told}: {answer}"
            raise Refused(answer)

    def create(self, order, lines):
        self.tell("OrderCreated", "StockDeducted", order, items=items_of(lines))
        if self.chance.random() < 0.7:
            return "events: created", lines
        self.tell("OrderCanceled", "StockReleased", order)
        return "events: created, cancelled", {}

    def lock_and_pay(self, order, lines):
        """Each product by an event of its own. Some are given back one by one."""
        try:
            for product, quantity in lines.items():
                self.tell("inventory_lock", "StockReserved", order, f"lock-{product}", ProductID=product, Quantity=quantity)
        except Refused:
            self.tell("OrderCanceled", "StockReleased", order)
            raise
        end = self.chance.choices(["paid", "cancelled", "timed out"], [6, 2, 2])[0]
        if end == "cancelled":
            self.tell("OrderCanceled", "StockReleased", order)
        elif end == "timed out":
            self.tell("order_timeout", "StockReleased", order)
        else:
            product, quantity = self.chance.choice(sorted(lines.items()))
            if quantity > 1 and self.chance.random() < 0.3:
                self.tell("inventory_release", "StockReleased", order, "less", ProductID=product, Quantity=1)
                lines = {**lines, product: quantity - 1}
            self.tell("OrderPaid", "StockDeducted", order)
        return f"events: {end}", lines if end == "paid" else {}

    def lose_patience(self, order, lines):
        """Cancels what may be on its way, or has not even left."""
        created = {"OrderID": order, "items": items_of(lines)}
        if self.chance.random() < 0.5:
            self.caller.publish("OrderCreated", created)
        self.tell("OrderCanceled", "StockReleased", order)
        self.caller.ask("OrderCreated", created, f"OrderCreated:{order}")
        return "events: given up", {}


def items_of(lines):
    return [{"sku_id": product, "quantity": quantity} for product, quantity in lines.items()]


class Events:
    """Gateways that listen to a broker, and who talks to them through it."""

    def __init__(self, opened):
        self.broker = opened
        self.place = opened.new_place()
        self.rows = WORK.new("rows") / "events.conf"
        self.rows.write_text(ROWS)
        self.answers, self.changes = Answers(), Changes()
        self.listeners = []
        self.failures = []
        self._told_before = self._told_by_the_dead = 0

    def new_gateway(self, endpoints):
        return gateways.listening(endpoints, self.place.url, *self.place.options, "--events", self.rows)

    def listen(self, several):
        """When one of the gateways publishes: nothing that happens from now on is missed."""
        for event in ("ready for events", "publishing changes"):
            wait_until(lambda event=event: any(each.log_events(event) for each in several), f"no gateway is {event}", 20)
        self.listeners = [
            self.place.listen("answers", "*", self.answers.take, self.failures),
            self.place.listen("changes", "change.#", self.changes.take, self.failures),
        ]
        time.sleep(REMEMBERED_SECONDS)

    def services(self, count, first, seed):
        return [EventService(Publisher(self.place, self.answers), number, seed) for number in range(first, first + count)]

    @property
    def works(self):
        """The broker takes some seconds to start: killed before it has done anything, it never would."""
        return len(self.answers.told) > self._told_before + WORKING

    @property
    def are_taken(self):
        """Kafka takes six seconds to miss a gateway: were one killed more often than that, hardly an event would ever be under way."""
        return len(self.answers.told) > self._told_by_the_dead + SERVING

    def gateway_has_died(self):
        self._told_by_the_dead = len(self.answers.told)

    def kill(self):
        self._told_before = len(self.answers.told)
        self.broker.kill()

    def start(self):
        self.broker.start()

    def wait_quiet(self):
        """Events are done in order, at least those that went the same way: when the last ones have their answers, nothing is under way."""
        last = Publisher(self.place, self.answers)
        for number in range(self.place.ways):
            last.ask("OrderCanceled", {"OrderID": f"last-{number}"}, f"OrderCanceled:last-{number}")
        last.close()

    def check(self, cluster):
        """Every change was published, and no event was unreadable. Returns figures."""
        assert not self.failures, self.failures
        published = self.changes.check(cluster.leader().stubs)
        for listener in self.listeners:
            listener.stop()
        assert not self.failures, self.failures
        shop = self.place.open_shop()
        unreadable = shop.take_unreadable()
        assert unreadable is None, unreadable
        shop.close()
        repeated = {"answers": self.answers.repeated, "changes": self.changes.repeated}
        return {"answers": len(self.answers.told), "changes": published, "heard_again": repeated}
