"""What a gateway does with a message broker, whichever it is: the shop's events become commands, and what comes of them, and every other change, is
published. test_queues.py, test_rabbitmq4.py, test_kafka.py and test_rocketmq.py run these cases, each with a broker that it has started.

A broker gives places, each as good as a broker of its own: `url`, `options` for the gateway, and `open_shop(*keys)`.
"""

import json
import re
import time
import unittest
import urllib.request
import uuid

import gateways  # first: it finds grpcio and the stubs
import harness
import inventory_service_pb2 as stocks
import inventory_service_pb2_grpc
from broker_install import Missing
from cluster import adjust_stock, get_stock, set_stock
from harness import wait_until
from holdfast.v1 import ledger_pb2


def by_id(heard):
    """Answers about several orders may come in any order."""
    return sorted(heard, key=lambda each: each[1]["id"])


def start_broker(kind):
    """For setUpModule."""
    try:
        QueueCase.broker = kind()
    except Missing as why:
        harness.skip_program(why)
    unittest.addModuleCleanup(QueueCase.broker.stop)
    QueueCase.broker.start()
    QueueCase.broker.wait_ready()


def read_metrics(gateway):
    with urllib.request.urlopen(f"http://{gateway.address}/metrics", timeout=harness.seconds(5)) as answer:
        lines = [line.rsplit(" ", 1) for line in answer.read().decode().splitlines() if not line.startswith("#")]
    return {name: float(value) for name, value in lines}


class QueueCase(gateways.TestCase):
    """Each test has a broker for itself, as far as it can see."""

    broker = None  # the program's own

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)
        cls.ledger = cls.cluster.leader().stubs.ledger

    def setUp(self):
        self.place = self.broker.new_place()

    def open_shop(self, *keys):
        shop = self.place.open_shop(*keys)
        self.addCleanup(shop.close)
        return shop

    def new_gateway(self, *options):
        """Not started yet."""
        gateway = gateways.listening(self.cluster.endpoints, self.place.url, *self.place.options, *options)
        self.addCleanup(gateway.stop)
        return gateway

    def start_gateway(self, *options):
        gateway = self.new_gateway(*options)
        gateway.start()
        for event in ("ready for events", "publishing changes"):
            wait_until(lambda event=event: gateway.log_events(event), f"not {event}: see {gateway.log_path}", 20)
        return gateway

    def new_stock(self, on_hand):
        product = self.new_product()
        self.ledger.SetStock(set_stock(str(product), on_hand))
        return product

    def wait_for_failure(self, gateway):
        """Returns the reason that the gateway logs."""
        return wait_until(lambda: gateway.log_events("waiting for the broker"), f"no failure in {gateway.log_path}", 30)[0]["message"]

    def wait_for_advice(self, gateway, *words):
        """Waits until the gateway logs a reason with all these words, even if another came first."""

        def is_logged():
            return any(all(word in line["message"] for word in words) for line in gateway.log_events("waiting for the broker"))

        wait_until(is_logged, f"no failure with {words} in {gateway.log_path}", 60)

    def wait_for_metrics(self, gateway, **values):
        """The names are those after holdfast_gateway_."""
        expected = {f"holdfast_gateway_{name}": value for name, value in values.items()}
        gateway.wait_ready()
        wait_until(lambda: expected.items() <= read_metrics(gateway).items(), f"the metrics lack {expected}: see {gateway.log_path}", 30)

    def wait_for_stock(self, product, *expected):
        wait_until(lambda: self.stock_of(product) == expected, lambda: f"{expected} of {product}: {self.stock_of(product)}")


class Events(QueueCase):
    def test_orders(self):
        product, other = self.new_stock(10), self.new_stock(5)
        self.start_gateway()
        shop = self.open_shop("*")
        lines = [{"sku_id": str(product), "quantity": 3}, {"sku_id": str(other), "quantity": 1}]
        shop.send("OrderCreated", {"order_id": "o-1", "items": lines})
        [(key, told)] = shop.hear()
        self.assertEqual(key, "StockDeducted")
        self.assertEqual(told["event"], "StockDeducted")
        self.assertEqual(told["data"]["order_id"], "o-1")
        self.assertEqual([(line["sku"], line["quantity"]) for line in told["data"]["lines"]], [(str(product), 3), (str(other), 1)])
        self.assertEqual((self.stock_of(product), self.stock_of(other)), ((7, 0), (4, 0)))

        shop.send("OrderCreated", {"order_id": "o-2", "items": [{"sku_id": product, "quantity": 8}, {"sku_id": other, "quantity": 1}]})
        [(key, told)] = shop.hear()
        self.assertEqual(key, "StockDeductFailed")
        self.assertEqual(told["data"]["reason"], "INSUFFICIENT_STOCK")
        [line] = told["data"]["lines"]
        self.assertEqual((line["sku"], line["quantity"], line["available"]), (str(product), 8, 7))
        self.assertEqual(self.stock_of(other), (4, 0))

        shop.send("OrderCanceled", {"order_id": "o-1", "items": lines})
        self.assertEqual([key for key, _ in shop.hear()], ["StockReleased"])
        self.assertEqual((self.stock_of(product), self.stock_of(other)), ((10, 0), (5, 0)))
        shop.send("OrderClosed", {"order_id": "o-1"})  # it was off already
        self.assertEqual([key for key, _ in shop.hear()], ["StockReleased"])
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_metrics(self):
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("*")
        shop.send("OrderCreated", {"order_id": "counted", "items": [{"sku_id": product, "quantity": 2}]})
        shop.send("OrderCreated", {"order_id": "no items"})
        shop.hear()
        self.ledger.AdjustStock(adjust_stock(str(product), 1, "counted"))
        inventory_service_pb2_grpc.InventoryServiceStub(gateway.channel).InvDetail(stocks.GoodsInvInfo(goodsId=product))

        def figures():
            return read_metrics(gateway)

        expected = {
            "holdfast_gateway_cluster_answers": 1,
            "holdfast_gateway_broker_connected": 1,
            "holdfast_gateway_consuming": 1,
            "holdfast_gateway_publishing": 1,
            "holdfast_gateway_last_gap_timestamp_seconds": 0,
            "holdfast_gateway_events_total": 2,
            "holdfast_gateway_unreadable_events_total": 1,
            "holdfast_gateway_published_changes_total": 2,
        }
        wait_until(lambda: expected.items() <= figures().items(), lambda: f"{figures()} should have {expected}")
        self.assertEqual(figures()['holdfast_call_duration_seconds_count{method="inventory.InventoryService/InvDetail",status="OK"}'], 1)
        manual = (harness.SOURCES / "docs" / "reference" / "metrics.md").read_text()
        self.assertEqual(set(re.findall(r"holdfast_gateway_(?!expiry_)[a-z_]+", manual)), {re.sub("{.*", "", name) for name in figures() if "_gateway_" in name})

    def test_a_cancellation_may_overtake(self):
        product = self.new_stock(10)
        self.start_gateway()
        shop = self.open_shop("*")
        shop.send("OrderCanceled", {"order_id": "overtaken"})
        shop.send("OrderCreated", {"order_id": "overtaken", "items": [{"sku_id": product, "quantity": 1}]})
        self.assertEqual([key for key, _ in shop.hear(2)], ["StockReleased", "StockDeductFailed"])
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_holds(self):
        product, other = self.new_stock(50), self.new_stock(50)
        self.start_gateway()
        shop = self.open_shop("*")
        for number, each in enumerate((product, other)):
            shop.send("inventory_lock", {"ProductID": each, "Quantity": 10, "OrderID": "held", "EventID": f"lock-{number}"})
        self.assertEqual([key for key, _ in shop.hear(2)], ["StockReserved"] * 2)
        self.assertEqual((self.stock_of(product), self.stock_of(other)), ((50, 10), (50, 10)))
        shop.send("inventory_release", {"ProductID": product, "Quantity": 4, "OrderID": "held", "EventID": "release-1"})
        shop.send("inventory_release", {"ProductID": product, "Quantity": 4, "OrderID": "held", "EventID": "release-2"})
        shop.send("inventory_release", {"ProductID": product, "Quantity": 4, "OrderID": "held", "EventID": "release-2"})
        self.assertEqual([key for key, _ in shop.hear(3)], ["StockReleased"] * 3)
        self.assertEqual(self.stock_of(product), (50, 2))
        shop.send("order_timeout", {"order_sn": "held"})
        self.assertEqual([key for key, _ in shop.hear()], ["StockReleased"])
        self.assertEqual((self.stock_of(product), self.stock_of(other)), ((50, 0), (50, 0)))

    def test_a_sold_order_is_not_given_back(self):
        product = self.new_stock(10)
        self.start_gateway()
        shop = self.open_shop("*")
        shop.send("OrderCreated", {"order_id": "sold", "items": [{"sku_id": product, "quantity": 2}]})
        shop.send("order_reback", {"OrderSn": "sold"})
        shop.send("OrderClosed", {"order_id": "another"})
        self.assertEqual({told["data"]["order_id"] for _, told in shop.hear(2)}, {"sold", "another"})
        self.assertEqual(self.stock_of(product), (8, 0))

    def test_twice(self):
        """The first answer counts, a refusal too, though goods have come since."""
        product = self.new_stock(5)
        self.start_gateway()
        shop = self.open_shop("*")
        granted = {"order_id": "granted", "items": [{"sku_id": product, "quantity": 3}]}
        refused = {"order_id": "refused", "items": [{"sku_id": product, "quantity": 3}]}
        first = []
        for event in (granted, refused):  # one after the other: Kafka and RocketMQ keep no order between two orders
            shop.send("OrderCreated", event)
            first += shop.hear()
        self.assertEqual([key for key, _ in first], ["StockDeducted", "StockDeductFailed"])
        self.ledger.SetStock(set_stock(str(product), 100))
        for event in (granted, refused):
            shop.send("OrderCreated", event)
        again = by_id(shop.hear(2))
        self.assertEqual([(key, told["id"]) for key, told in again], [(key, told["id"]) for key, told in first])
        self.assertEqual(self.stock_of(product), (100, 0))

    def test_envelopes(self):
        product = self.new_stock(10)
        gateway = self.start_gateway("--publish-format", "cloudevents")
        shop = self.open_shop("*")
        order = {"orderNo": 17, "order_items": [{"goodsId": product, "num": 1}]}
        shop.send("OrderCreated", {"event": "OrderCreated", "data": order})
        order["orderNo"] = 18
        cloud_event = {"specversion": "1.0", "id": "e-1", "source": "/orders", "type": "OrderCreated", "data": order}
        shop.send("OrderClosed", cloud_event)  # what the event says of itself counts
        for number, (key, told) in zip(("17", "18"), by_id(shop.hear(2))):
            self.assertEqual(key, "StockDeducted")
            self.assertEqual((told["specversion"], told["type"], told["subject"]), ("1.0", "StockDeducted", number))
            self.assertEqual(told["data"]["order_id"], number)
        self.assertEqual(self.stock_of(product), (8, 0))
        self.assertNotIn(self.place.password, gateway.log_path.read_text())

    def test_unreadable(self):
        """What can't be read stands aside, with the reason; the rest is done."""
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("*")
        line = {"sku_id": product, "quantity": 1}
        wrong = [
            ("{", "JSON"),
            ({"items": [line]}, "order_id"),
            ({"order_id": "w", "items": []}, "items has 0 lines"),
            ({"order_id": "w", "items": [{"sku_id": product}]}, "quantity"),
            ({"order_id": "w", "items": [{"sku_id": product, "quantity": -1}]}, "-1"),
            ({"order_id": "w", "items": [{"sku_id": "x" * 256, "quantity": 1}]}, "sku"),
            ({"event": "OrderMisspelt", "order_id": "w", "items": [line]}, None),
        ]
        for body, _ in wrong:
            shop.send("OrderCreated", body, headers={"shop": "one"}, message_id="m")
        shop.send("OrderCreated", {"order_id": "right", "items": [line]})
        self.assertEqual({told["data"]["order_id"] for _, told in shop.hear(2)}, {"w", "right"})  # the key told what was misspelt
        self.assertEqual(self.stock_of(product), (8, 0))
        reasons = {(body if isinstance(body, str) else json.dumps(body)).encode(): reason for body, reason in wrong[:-1]}
        while reasons:  # in no order: Kafka has none between its partitions
            buried, told, headers, own_id = wait_until(shop.take_unreadable, lambda: f"not put aside: {reasons}")
            self.assertIn(reasons.pop(buried), told)
            self.assertEqual((headers["shop"], own_id), ("one", "m"))
        self.assertIsNone(shop.take_unreadable())
        wait_until(lambda: sum(told["count"] for told in gateway.log_events("events can't be read")) == len(wrong) - 1, "the log does not count them")

    def test_events_of_a_warehouse_system(self):
        rows = harness.WORK.new("rows") / "events.conf"
        actions = ("hold-paid", "confirm", "deduct", "return as=inspection", "set net-of=confirmed", "adjust", "mark as=damaged")
        rows.write_text("".join(f"{name} = {action}\n" for name, action in zip(("Bought", "Paid", "Shipped", "Returned", "Level", "Moved", "Broken"), actions)))
        product = self.new_stock(20)
        self.start_gateway("--events", rows)
        shop = self.open_shop("*")

        def send(name, result, *stock, **data):
            """Sends the event twice: the duplicate changes nothing."""
            for _ in range(2):
                shop.send(name, {"sku": product, **data})
                [(key, told)] = shop.hear()
                self.assertEqual((key, self.stock_of(product)), (result, stock), told)
            return told["data"]

        send("Bought", "StockConfirmed", 20, 2, order_id="bought", quantity=2)
        send("inventory_lock", "StockReserved", 20, 5, order_id="cart", quantity=3)
        send("Paid", "StockConfirmed", 20, 5, order_id="cart")
        dropped, observed = harness.instant(), harness.instant()
        send("Shipped", "StockDeducted", 17, 2, order_id="cart")
        self.assertRegex(send("Level", "StockSet", 16, 2, quantity=14, as_of=observed)["import_id"], r"^Level:\d+$")
        self.assertEqual(send("Level", "StockSetFailed", 16, 2, quantity=15, as_of=dropped)["reason"], "COUNT_STALE")
        send("Moved", "StockAdjusted", 16, 2, quantity=-1, occurred_at=dropped, event_id="fall")
        send("Moved", "StockAdjusted", 20, 2, quantity=4, event_id="delivery")
        send("Returned", "StockReturned", 21, 2, order_id="cart", quantity=1, event_id="parcel")
        send("Broken", "StockMarked", 21, 2, quantity=2, event_id="crack")
        stock = self.ledger.GetStock(get_stock(str(product))).stock
        self.assertEqual((stock.confirmed, stock.inspection, stock.damaged), (2, 1, 2))

    def test_inventory_events(self):
        """As a shop tests its own stock service."""
        inventory = inventory_service_pb2_grpc.InventoryServiceStub(self.start_gateway().channel)
        producer = self.open_shop()
        product, initial, quantity = self.new_product(), 50, 10
        inventory.SetStock(stocks.SetStockRequest(product_id=product, count=initial))

        def wait_for(total, available, locked):
            def found():
                stock = inventory.GetStock(stocks.GetStockRequest(product_id=product))
                return (stock.total, stock.available, stock.locked)

            wait_until(lambda: found() == (total, available, locked), found)

        for name, expected in (("inventory_lock", (initial, initial - quantity, quantity)), ("inventory_release", (initial, initial, 0))):
            event = {"ProductID": product, "Quantity": quantity, "OrderID": "test-order-123", "EventID": str(uuid.uuid4())}
            producer.send(name, event)
            wait_for(*expected)


class Faults(QueueCase):
    told_losses = (1,)

    def test_killed_before_it_acknowledges(self):
        """The ledger has done it, and nobody was told: the next gateway tells it."""
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("*")
        node = self.cluster.leader()
        node.pause()
        self.addCleanup(self.broker.resume)
        shop.send("OrderCreated", {"order_id": "killed", "items": [{"sku_id": product, "quantity": 3}]})
        wait_until(lambda: gateway.log_events("events wait for the cluster"), "it does not wait", 20)
        self.broker.pause()
        node.resume()
        self.wait_for_stock(product, 7, 0)
        gateway.kill()
        self.broker.resume()
        self.start_gateway()
        [(key, told)] = shop.hear()
        self.assertEqual((key, told["id"]), ("StockDeducted", "OrderCreated:killed"))
        shop.send("OrderCreated", {"order_id": "next", "items": [{"sku_id": product, "quantity": 1}]})
        while (told := shop.hear()[0][1])["data"]["order_id"] != "next":
            self.assertEqual(told["id"], "OrderCreated:killed")  # the first one may have said it after all
        self.assertEqual(self.stock_of(product), (6, 0))

    def test_a_failed_return_stays_failed_if_its_acknowledgement_is_lost(self):
        product = self.new_stock(10)
        path = harness.WORK.new("events") / "events.conf"
        path.write_text("Refund = return\n")
        options = ("--events", path, "--events-wait", "3s", "--log-operations", "on")
        gateway = self.start_gateway(*options)
        shop = self.open_shop("*")
        order = f"refunded-{product}"

        def refund(event_id):
            shop.send("Refund", {"order_id": order, "event_id": event_id, "sku_id": product, "quantity": 1})

        def wait_until_booked(event_id):
            while (told := shop.hear()[0][1])["id"] != f"Refund:{order}:{event_id}":
                self.assertEqual(told["id"], f"Refund:{order}:first:ORDER_NOT_FOUND")
            self.assertEqual(told["event"], "StockReturned")

        refund("first")
        self.wait_for_metrics(gateway, waiting_events=1)
        self.broker.pause()
        try:
            wait_until(lambda: "ORDER_NOT_FOUND" in gateway.log_path.read_text(), "the return does not fail", 60)
            gateway.kill()
        finally:
            self.broker.resume()
        self.ledger.DeductNow(ledger_pb2.DeductNowRequest(order_id=order, lines=[{"sku": str(product), "quantity": 5}]))
        refund("second")
        self.start_gateway(*options)
        wait_until_booked("second")
        self.assertEqual(self.stock_of(product), (6, 0))
        refund("first")  # unlike the broker, the shop can repeat the event
        wait_until_booked("first")
        self.assertEqual(self.stock_of(product), (7, 0))

    def test_stopped_while_the_broker_hangs(self):
        """It ends in order, and what it could not finish is done after its next start."""
        product = self.new_stock(10)
        gateway = self.start_gateway()
        shop = self.open_shop("change.#")
        self.broker.pause()
        try:
            self.ledger.AdjustStock(adjust_stock(str(product), 1, "hangs"))
            gateway.stop()
        finally:
            self.broker.resume()
        self.start_gateway()
        self.assertEqual([told["data"]["on_hand_after"] for _, told in shop.hear()], [11])

    def test_restarted_broker(self):
        product = self.new_stock(0)
        gateway = self.start_gateway()
        self.open_shop("*", "change.#").close()
        self.broker.end()
        for number in range(1, 6):  # nobody hears of it yet
            self.ledger.AdjustStock(adjust_stock(str(product), 1, f"away-{number}"))
        wait_until(lambda: gateway.log_events("waiting for the broker"), "it has not seen it")
        self.wait_for_metrics(gateway, consuming=0, publishing=0)
        self.broker.start()
        self.broker.wait_ready()
        shop = self.open_shop("*", "change.#")
        heard = [(told["data"]["op"], told["data"]["on_hand_after"]) for _, told in shop.hear(6)]
        self.assertEqual(heard, [("ADJUST", 1), ("BACK_IN_STOCK", 1), *(("ADJUST", units) for units in range(2, 6))])
        wait_until(lambda: gateway.log_events("broker is back"), "it does not say that the broker is back")
        shop.send("OrderCreated", {"order_id": "after", "items": [{"sku_id": product, "quantity": 2}]})
        self.assertEqual(sorted(key for key, _ in shop.hear(2)), ["StockDeducted", f"change.DEDUCT.{product}"])
        for event in ("waiting for the broker", "broker is back"):
            self.assertIn(len(gateway.log_events(event)), self.told_losses)


class Changes(QueueCase):
    def publisher(self, several):
        """The one that began last."""
        return max(several, key=lambda each: max((event["time"] for event in each.log_events("publishing changes")), default=""))

    def test_tells_what_is_available(self):
        product = str(self.new_product())
        self.ledger.PutWarehouse(ledger_pb2.PutWarehouseRequest(warehouse=7, name="Annex", request_id="open"))
        self.ledger.SetStock(set_stock(product, 2, warehouse=7))
        self.start_gateway()
        shop = self.open_shop("change.#", "warehouse.#")
        self.ledger.MarkStock(ledger_pb2.MarkStockRequest(sku=product, warehouse=7, quantity=2, condition=ledger_pb2.DAMAGED, request_id="mark"))
        self.ledger.PutWarehouse(ledger_pb2.PutWarehouseRequest(warehouse=7, enabled=False, request_id="close"))
        heard = {}
        while not {f"change.SOLD_OUT.{product}", "warehouse.WAREHOUSE_DISABLED.7"} <= heard.keys():
            heard.update(shop.hear())
        mark = heard[f"change.MARK.{product}"]["data"]
        self.assertEqual((mark["available_before"], mark["available_after"], mark["damaged_after"]), (2, 0, 2))
        self.assertEqual(heard["warehouse.WAREHOUSE_DISABLED.7"]["event"], "WarehouseChanged")

    def test_one_works_whoever_dies(self):
        """Orders come in and changes go out while gateways are killed: each order is sold once, and every change is told in order."""
        kills, each = 4, 40
        products = [self.new_stock(kills * each) for _ in range(5)]
        several = [self.start_gateway(), self.new_gateway()]
        several[1].start()
        shop = self.open_shop("*", "change.#")
        for number in range(kills * each):
            for product in products:
                shop.send("OrderCreated", {"order_id": f"{product}-{number}", "items": [{"sku_id": product, "quantity": 1}]})
            if number % each == each // 2:
                publisher = self.publisher(several)
                publisher.kill()
                wait_until(lambda dead=publisher: self.publisher(several) is not dead, "nobody goes on", 20)
                publisher.start()
        levels, answers, last = {str(product): [] for product in products}, set(), {}
        while len(answers) < kills * each * len(products) or any(len(of_one) < kills * each for of_one in levels.values()):
            [(key, event)] = shop.hear()
            data = event["data"]
            if event["event"] != "StockChanged":
                self.assertEqual(key, "StockDeducted")
                answers.add(event["id"])
                continue
            if key == f"change.SOLD_OUT.{data['sku']}":
                self.assertEqual(data["on_hand_after"], 0)
                continue
            self.assertEqual(key, f"change.DEDUCT.{data['sku']}")
            place = (data["log_index"], data["sub"])
            if place > last.get(data["sku"], (0, 0)):  # else it was told before
                levels[data["sku"]].append(data["on_hand_after"])
                last[data["sku"]] = place
        for of_one in levels.values():
            self.assertEqual(of_one, list(reversed(range(kills * each))))
        self.assertEqual(sum(len(gateway.log_events("publishing changes")) for gateway in several), kills + 1)


class LostPosition(QueueCase):
    """For places with delete_position()."""

    def test_is_reported_as_a_gap(self):
        product = self.new_stock(10)
        first = self.start_gateway()
        shop = self.open_shop("change.#")
        self.ledger.AdjustStock(adjust_stock(str(product), 1, "published"))
        shop.hear()
        first.stop()
        self.assertEqual(first.log_events("changes are missing"), [])
        self.place.delete_position()
        self.ledger.AdjustStock(adjust_stock(str(product), 1, "missed"))
        began = int(time.time())
        notices = self.open_shop("feed.GAP")
        second = self.start_gateway()
        [(_, notice)] = notices.hear()
        self.assertIn("lost the change feed position", notice["data"]["message"])
        [gap] = second.log_events("changes are missing")
        self.assertIn("lost the change feed position", gap["message"])
        self.assertGreaterEqual(read_metrics(second)["holdfast_gateway_last_gap_timestamp_seconds"], began)
        while shop.hear()[0][1]["data"]["on_hand_after"] != 12:  # the ledger still has it
            pass
        second.stop()
        self.assertEqual(self.start_gateway().log_events("changes are missing"), [])
