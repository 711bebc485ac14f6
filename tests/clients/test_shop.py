#!/usr/bin/python3
"""The example shop (client/go/examples/shop) runs a whole sale, while it crashes and the cluster loses its leader.

The test acts as the customers, the payment provider and the warehouse, through the shop's pages and its webhook.
"""

import collections
import concurrent.futures
import http.client
import json
import pathlib
import re
import subprocess
import sys
import threading
import urllib.error
import urllib.parse
import urllib.request
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
import prepare
from harness import seconds, wait_until
from holdfast.v1 import ledger_pb2 as pb

from cluster import Client, get_order, line, new_address, release

INITIAL_STOCK = {"RUNNER": 25, "SOCKS": 100, "LACES": 1}
BROWSER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Shop:
    """The process, and its pages. A page is returned as the texts of its elements by id, and its HTTP status."""

    def __init__(self, cluster):
        self.program = prepare.go_client() / "shop"
        self.cluster = cluster
        self.address = new_address()
        self.data = cluster.directory / "shop-data"
        self.process = None

    def restart(self, *flags, endpoints=None):
        self.kill()
        command = [self.program, "-listen", self.address, "-data", self.data, "-hold", "1h", *flags]
        environment = {"HOLDFAST_ENDPOINTS": endpoints or self.cluster.endpoints}
        self.process = harness.spawn(command, stdout=subprocess.PIPE, text=True, env=environment)
        with self.process.stdout as output:
            assert output.readline() == f"listening on http://{self.address}\n"

    def kill(self):
        process = self.process  # another thread may restart the shop as soon as it has died
        if process is not None:
            process.kill()
            process.wait()

    def try_request(self, path, body=None):
        """Sends a POST if there is a body. Returns None if the shop is unavailable."""
        data = None if body is None else body.encode()
        try:
            with BROWSER.open(f"http://{self.address}{path}", data, seconds(60)) as response:
                return {"http": response.status, **dict(re.findall(r' id="(\w+)">([^<]*)<', response.read().decode()))}
        except urllib.error.HTTPError as error:
            with error:
                return None if error.code == 503 else {"http": error.code}
        except (OSError, http.client.HTTPException):
            return None

    def request(self, path, body=None):
        return wait_until(lambda: self.try_request(path, body), f"no answer to {path}", 60, 0.05)

    def status(self, order):
        return self.request(f"/order?id={order}")["status"]


class WholeSale(harness.TestCase):
    def setUp(self):
        self.cluster = self.open_cluster(3)
        self.ledger = Client(self.cluster.endpoints.split(","), attempt_timeout=5)
        self.addCleanup(self.ledger.close)
        self.shop = Shop(self.cluster)
        self.addCleanup(self.shop.kill)
        self.shop.restart()
        self.carts = {}  # by order
        self.payments = {}  # the order of each payment that the provider has taken
        self.parcels = set()

    # ---- requests, as a path and a body ----

    def checkout(self, order, customer=None, **cart):
        self.carts[order] = cart
        return f"/order?id={order}", urllib.parse.urlencode({"customer": customer or order, **cart})

    def payment(self, order, payment=None):
        payment = payment or f"pay-{order}"
        self.payments[payment] = order
        return "/webhooks/payment", json.dumps({"order_id": order, "payment_id": payment})

    def cancellation(self, order):
        return f"/order/cancel?id={order}", ""

    # ---- actions ----

    def send_twice(self, order, request, status):
        for _ in range(2):
            self.assertEqual(self.shop.request(*request)["http"], 200)
            self.assertEqual(self.shop.status(order), status, order)

    def buy(self, order, customer=None, problem="", **cart):
        """The cart page must predict the checkout."""
        path, form = self.checkout(order, customer, **cart)
        self.assertEqual(self.shop.request(f"/cart?{form}")["problem"], problem)
        self.send_twice(order, (path, form), "refused" if problem else "unpaid")
        self.assertEqual(self.shop.request(path)["problem"], problem)

    def pay(self, order, status="ready to ship"):
        self.send_twice(order, self.payment(order), status)

    def cancel(self, order, status):
        self.send_twice(order, self.cancellation(order), status)

    def try_to_ship(self, order):
        answer = self.shop.request(f"/order/ship?id={order}", "")["http"]
        self.assertIn(answer, (200, 409))
        if answer == 200:
            self.assertNotIn(order, self.parcels)
            self.parcels.add(order)

    def call(self, method, request):
        request.request_id = uuid.uuid4().hex
        self.assertEqual(self.ledger.call(method, request).verdict, pb.OK)

    def lines_of(self, order, sku):
        lines = self.ledger.call("GetOrder", get_order(order)).order.lines
        return [pb.Line(sku=sku, warehouse=each.warehouse, quantity=each.reserved) for each in lines if each.sku == sku]

    def state(self, order):
        return self.ledger.call("GetOrder", get_order(order)).order.state

    def crash(self, moment, method, request):
        """Kills the shop "before" or "after" the ledger executes its call, by means of a proxy."""
        killed = threading.Event()

        def intercept(command, _context):
            if moment == "after":
                self.ledger.call(method, command)
            self.shop.kill()
            killed.set()
            return b""

        handler = grpc.unary_unary_rpc_method_handler(intercept, getattr(pb, f"{method}Request").FromString)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            proxy = grpc.server(pool, [grpc.method_handlers_generic_handler("holdfast.v1.Ledger", {method: handler})])
            address = new_address()
            proxy.add_insecure_port(address)
            proxy.start()
            try:
                self.shop.restart(endpoints=address)
                self.assertIsNone(self.shop.try_request(*request))
                self.assertTrue(killed.wait(seconds(30)))
            finally:
                proxy.stop(None).wait()

    def recover(self, order, status):
        """The shop must complete the order's step although nobody repeats the request."""
        self.shop.restart()
        wait_until(lambda: not self.shop.status(order).endswith("ing"), f"{order} is not resumed", 60)
        self.assertEqual(self.shop.status(order), status)

    def assert_page(self, **expected):
        """Every number on the listing page is what Reserve grants."""
        self.cluster.wait_equal_digests()  # the page may come from a follower
        page = self.shop.request("/")
        terms = {"pool": "shop", "channel": "sale" if page["phase"] == "open" else "web", "fill": pb.FILL_UNITS}
        for sku in INITIAL_STOCK:
            probe = uuid.uuid4().hex
            request = pb.ReserveRequest(order_id=probe, request_id=probe, lines=[line(sku, 1000)], **terms)
            granted = sum(each.quantity for each in self.ledger.call("Reserve", request).placed_lines)
            self.call("Release", release(probe))
            self.assertEqual(page[sku], str(granted or "sold out"), sku)
            self.assertEqual(granted, expected.get(sku, granted), sku)

    # ---- the sale ----

    def before_the_sale(self):
        self.assert_page(RUNNER=5, SOCKS=100, LACES=1)
        self.buy("greedy", RUNNER=6, problem="only 5 RUNNER left")
        self.buy("both-warehouses", SOCKS=101, problem="only 100 SOCKS left")
        self.buy("early", RUNNER=1, SOCKS=70)
        self.pay("early")
        self.try_to_ship("early")
        self.pay("early", "shipped")
        self.send_twice("early", self.payment("early", "second-payment"), "shipped")
        self.assertEqual(self.shop.request(*self.cancellation("early"))["http"], 409)
        for path, body, status in (
            ("/order?id=bad", "customer=ann&SOCKS=-1", 400),
            ("/order?id=bad", "customer=ann", 400),
            ("/order?id=a/b", "customer=ann&SOCKS=1", 400),
            ("/webhooks/payment", '{"order_id": "early"}', 400),
            ("/webhooks/payment", '{"order_id": "bad", "payment_id": "1"}', 404),
        ):
            self.assertEqual(self.shop.request(path, body)["http"], status, (path, body))
        self.assert_page(RUNNER=4, SOCKS=30)

    def open_the_sale(self):
        self.shop.request("/sale/open", "")
        self.assert_page(RUNNER=20)
        self.buy("ann-1", "ann", RUNNER=2, SOCKS=3)
        self.shop.restart()
        self.buy("ann-2", "ann", RUNNER=1, problem="your limit allows 0 more RUNNER")
        self.cancel("ann-1", "cancelled")
        self.pay("ann-1", "refunded")
        self.buy("ann-3", "ann", RUNNER=2)
        self.assert_page(RUNNER=18, SOCKS=30)

    def crash_between_all_steps(self):
        for moment in ("before", "after"):
            order = f"crash-{moment}"
            self.crash(moment, "Reserve", self.checkout(order, RUNNER=1))
            self.recover(order, "unpaid")
            self.crash(moment, "Deduct", self.payment(order))
            self.recover(order, "ready to ship")
            self.pay(order)
            self.assert_page(RUNNER=17)
            self.crash(moment, "Cancel", self.cancellation(order))
            self.recover(order, "refunded")
            self.pay(order, "refunded")
            self.assert_page(RUNNER=18)

        # The refund fails, and the shop crashes before it tries again.
        obstacle = self.shop.data / "refunds" / "pay-greedy"
        obstacle.mkdir()
        self.assertIsNone(self.shop.try_request(*self.payment("greedy")))
        self.shop.kill()
        obstacle.rmdir()
        self.recover("greedy", "refunded")

    def change_paid_orders_in_the_console(self):
        self.buy("withdrawn", LACES=1)
        self.pay("withdrawn")
        self.call("Cancel", pb.CancelRequest(order_id="withdrawn"))
        self.try_to_ship("withdrawn")
        self.assertEqual(self.shop.status("withdrawn"), "refunded")

        self.buy("reduced", RUNNER=2)
        self.pay("reduced")
        self.call("ReturnOrder", pb.ReturnOrderRequest(order_id="reduced", lines=[line("RUNNER", 1)]))
        self.try_to_ship("reduced")
        self.assertEqual(self.shop.status("reduced"), "in review")
        self.cancel("reduced", "refunded")

    def cancel_the_last_unit_during_a_crash(self):
        self.buy("first-buyer", LACES=1)
        self.crash("after", "Deduct", self.payment("first-buyer"))
        self.call("Cancel", pb.CancelRequest(order_id="first-buyer"))
        self.shop.restart()
        self.buy("second-buyer", LACES=1)
        self.pay("second-buyer")
        self.pay("first-buyer", "refunded")
        self.assert_page(LACES=0)

    def let_holds_expire(self):
        self.shop.restart("-hold", "1s")
        for order, customer in {"late": "bob", "over-limit": "bob", "too-late": "eve"}.items():
            self.shop.request(*self.checkout(order, customer, RUNNER=2))
            wait_until(lambda order=order: self.state(order) == pb.Order.EXPIRED, f"{order} does not expire", 60, 0.05)
        self.shop.restart()
        self.pay("late")
        self.pay("over-limit", "refunded")
        self.assert_page(RUNNER=16)

    def sell_out(self):
        """Twelve customers try three times each. The leader and the shop are killed while others are ordering."""
        leader = self.cluster.leader()
        faults = {8: leader.kill, 17: self.shop.restart}

        def attempt(number):
            order, customer = f"rush-{number}", f"customer-{number // 3}"
            if self.shop.request(*self.checkout(order, customer, RUNNER=1))["status"] == "refused":
                return None
            self.pay(order)
            return customer

        pool = concurrent.futures.ThreadPoolExecutor(6)
        self.addCleanup(pool.shutdown, cancel_futures=True)
        attempts = []
        for number in range(36):
            attempts.append(pool.submit(attempt, number))
            if number in faults:
                attempts[number - 5].result()
                faults[number]()
        pairs = collections.Counter(filter(None, (each.result() for each in attempts)))
        self.assertEqual((pairs.total(), max(pairs.values())), (16, 2))
        self.assert_page(RUNNER=0)
        self.buy("sold-out", RUNNER=1, problem="only 0 RUNNER left")
        self.pay("too-late", "refunded")
        leader.start()
        self.cluster.wait_ready()

        self.cancel("late", "refunded")
        self.pay("too-late", "refunded")
        self.assert_page(RUNNER=2)
        self.buy("ann-4", "ann", RUNNER=3, problem="your limit allows 0 more RUNNER")

    def after_the_sale(self):
        self.crash("after", "RemoveQuota", ("/sale/close", ""))
        self.shop.restart()
        self.assertEqual(self.shop.request("/sale/open", "")["http"], 409)
        self.assertEqual(self.shop.request("/sale/close", "")["phase"], "closed")
        self.assert_page(RUNNER=6)
        self.pay("ann-3")
        self.buy("ann-5", "ann", RUNNER=6)
        self.pay("ann-5")
        self.assert_page(RUNNER=0)

    def review_an_order(self):
        self.buy("by-lot", SOCKS=1)
        for warehouse in (1, 2):
            self.call("SetPolicy", pb.SetPolicyRequest(sku="SOCKS", warehouse=warehouse, lots_required=True))
        self.pay("by-lot", "in review")
        self.assertEqual(self.approve("by-lot"), 409)  # it is not sold
        self.try_to_ship("by-lot")
        self.cancel("by-lot", "refunded")

    def give_up_a_confirmed_order(self):
        self.buy("by-phone", SOCKS=1)
        self.call("Confirm", pb.ConfirmRequest(order_id="by-phone"))
        self.send_twice("by-phone", ("/order/give-up?id=by-phone", ""), "in review")
        self.assertEqual(self.state("by-phone"), pb.Order.ACTIVE)
        self.pay("by-phone", "in review")
        self.assertEqual(self.state("by-phone"), pb.Order.ACTIVE)
        self.cancel("by-phone", "refunded")

        self.buy("revived", SOCKS=1)
        self.send_twice("revived", ("/order/give-up?id=revived", ""), "cancelled")
        self.call("Deduct", pb.DeductRequest(order_id="revived", reacquire=True))
        self.pay("revived", "in review")
        self.cancel("revived", "refunded")

    def check_the_books(self):
        """After every webhook is delivered again, each payment has either a parcel or a refund, and no unit is lost."""
        for payment, order in list(self.payments.items()):
            self.assertEqual(self.shop.request(*self.payment(order, payment))["http"], 200)
        for order in self.carts:
            self.try_to_ship(order)
            self.assertEqual(order in self.parcels, self.state(order) == pb.Order.DEDUCTED, order)
        refunds = [path.name for path in (self.shop.data / "refunds").iterdir()]
        self.assertCountEqual(self.payments, refunds + [f"pay-{order}" for order in self.parcels])

        shipped = sum((collections.Counter(self.carts[order]) for order in self.parcels), collections.Counter())
        self.assertEqual(shipped, {"RUNNER": 25, "SOCKS": 70, "LACES": 1})
        for each in self.ledger.call("SumStock", pb.SumStockRequest(skus=list(INITIAL_STOCK))).sums:
            self.assertEqual((each.on_hand, each.reserved), (INITIAL_STOCK[each.sku] - shipped[each.sku], 0))

    def approve(self, order):
        return self.shop.request(f"/order/approve?id={order}", "")["http"]

    def test_the_rest_ships_after_a_dropped_line(self):
        self.buy("set", SOCKS=2, LACES=1)
        self.pay("set")
        self.assertEqual(self.approve("set"), 409)
        self.call("ReturnOrder", pb.ReturnOrderRequest(order_id="set", lines=self.lines_of("set", "LACES")))
        self.try_to_ship("set")
        self.assertEqual((self.shop.status("set"), self.approve("set")), ("in review", 200))

        # The parcel leaves although the refund fails.
        refund = self.shop.data / "differences" / "pay-set"
        refund.mkdir()
        self.try_to_ship("set")
        self.assertEqual(self.parcels, {"set"})
        self.shop.kill()
        refund.rmdir()
        self.shop.restart()
        wait_until(refund.exists, "the difference is refunded")
        self.assertEqual(json.loads(refund.read_text()), {"LACES": 1})
        self.assertEqual(list((self.shop.data / "refunds").iterdir()), [])

        self.buy("enlarged", SOCKS=1)
        self.call("Reserve", pb.ReserveRequest(order_id="enlarged", lines=[line("SOCKS", 2)], mode="SET_LINES"))
        self.pay("enlarged")
        self.try_to_ship("enlarged")
        self.assertEqual((self.approve("enlarged"), self.shop.status("enlarged")), (409, "in review"))

    def test_a_cancellation_keeps_the_part_that_staff_have_shipped(self):
        self.buy("part", SOCKS=2, LACES=1)
        self.call("Confirm", pb.ConfirmRequest(order_id="part"))
        self.call("Deduct", pb.DeductRequest(order_id="part", lines=self.lines_of("part", "LACES")))
        self.cancel("part", "in review")
        self.assertEqual(self.state("part"), pb.Order.DEDUCTED)
        self.call("ReturnOrder", pb.ReturnOrderRequest(order_id="part", all=True))
        self.cancel("part", "cancelled")

    def test_whole_sale(self):
        self.before_the_sale()
        self.open_the_sale()
        self.crash_between_all_steps()
        self.change_paid_orders_in_the_console()
        self.cancel_the_last_unit_during_a_crash()
        self.let_holds_expire()
        self.sell_out()
        self.after_the_sale()
        self.give_up_a_confirmed_order()
        self.review_an_order()
        self.check_the_books()


if __name__ == "__main__":
    harness.main()
