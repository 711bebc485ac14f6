#!/usr/bin/python3
"""shelf.Inventory, a shop's inventory under /inventory, by Python's http.client and curl: each operation, with its answers and its errors."""

import paths  # first: it finds grpcio and the stubs, as gateways.py does

import cluster
import harness
from holdfast.v1 import ledger_pb2


class Shelf(paths.TestCase):
    def new_stock(self, units, **more):
        product = f"shelf-{self.new_product()}"
        answer = self.call("POST", "/inventory", {"product_id": product, "initial_stock": units, **more})
        self.assertDone(answer, 201, product_id=product, total_stock=units, available_stock=units)
        return product

    def line(self, product, quantity=2, **more):
        return {"product_id": product, "quantity": quantity, "order_id": self.order, **more}

    def post(self, operation, body=None):
        return self.call("POST", f"/inventory/{operation}", body)

    def test_create_and_get(self):
        product = self.new_stock(10, low_stock_threshold=3)
        status, stock = self.call("GET", f"/inventory/product/{product}")
        self.assertRegex(stock.pop("created_at"), "^20.*Z$")
        self.assertRegex(stock.pop("updated_at"), "^20.*Z$")
        self.assertGreater(stock.pop("version"), 0)
        expected = {"product_id": product, "available_stock": 10, "reserved_stock": 0, "total_stock": 10, "low_stock_threshold": 3}
        self.assertEqual((status, stock), (200, expected))
        again = {"product_id": product, "initial_stock": 99, "low_stock_threshold": 99}
        self.assertFailed(self.call("POST", "/inventory", again), 409, "already_exists")
        self.assertDone(self.call("GET", f"/inventory/product/{product}"), total_stock=10, low_stock_threshold=3)
        self.assertFailed(self.call("GET", "/inventory/product/nothing"), 404, "not_found", "nothing")
        for body in ({}, {"product_id": ""}, {"product_id": "x", "initial_stock": -1}, {"product_id": "x", "low_stock_threshold": -1}):
            self.assertFailed(self.call("POST", "/inventory", body), 400, "invalid_argument")
        self.assertFailed(self.call("GET", "/inventory/product/x"), 404, "not_found")
        self.new_stock(0)

    def test_create_again_with_a_key(self):
        body = {"product_id": f"shelf-{self.new_product()}", "initial_stock": 4}
        for _ in range(2):
            self.assertDone(self.call("POST", "/inventory", body, Idempotency_Key=self.order), 201, total_stock=4)

    def test_a_paid_order_is_held_until_it_is_shipped(self):
        product = self.new_stock(10)
        self.assertFailed(self.post("paid", {"order_id": self.order}), 404, "not_found")
        self.assertDone(self.post("reserve", self.line(product)))
        for _ in range(2):
            self.assertDone(self.post("paid", {"order_id": self.order}))
        self.assertEqual(self.ledger.GetStock(cluster.get_stock(product)).stock.confirmed, 2)
        self.assertDone(self.post("deduct", {"order_id": self.order}))
        self.assertDone(self.post("paid", {"order_id": self.order}))
        self.assertEqual(self.stock_of(product), (8, 0))

    def test_logs_leave_damaged_units_out(self):
        product = self.new_stock(10)
        self.ledger.MarkStock(ledger_pb2.MarkStockRequest(sku=product, quantity=3, condition=ledger_pb2.DAMAGED, request_id=self.order))
        self.assertDone(self.post("reserve", self.line(product)))
        logs = self.call("GET", f"/inventory/logs/{product}")[1]["logs"]
        self.assertEqual([(log["available_before"], log["available_after"]) for log in logs], [(7, 5), (0, 10)])

    def test_late_reports(self):
        product = self.new_stock(10)
        self.assertDone(self.post("reserve", self.line(product)))
        shipped, observed = harness.instant(), harness.instant()
        self.assertDone(self.post("restock", {"product_id": product, "quantity": 5}))
        self.assertDone(self.call("POST", "/inventory/adjust", {"product_id": product, "new_stock": 8}, Occurred_At=observed), total_stock=13)
        self.assertDone(self.call("POST", "/inventory/deduct", {"order_id": self.order}, Occurred_At=shipped))
        self.assertEqual(self.stock_of(product), (13, 0))
        self.assertFailed(self.call("POST", "/inventory/restock", {"product_id": product, "quantity": 5}, Occurred_At="noon"), 400, "invalid_argument", "RFC 3339")
        self.assertFailed(self.call("POST", "/inventory/reserve", self.line(product), Occurred_At=shipped), 400, "invalid_argument", "occurred-at")

    def test_a_late_release_takes_back_what_a_net_figure_added(self):
        product = self.new_stock(10)
        self.assertDone(self.post("reserve", self.line(product)))
        self.assertDone(self.post("paid", {"order_id": self.order}))
        released = harness.instant()
        self.ledger.SetStock(ledger_pb2.SetStockRequest(sku=product, on_hand=10, net_of_confirmed=True, request_id=self.order))
        self.assertEqual(self.stock_of(product), (12, 2))
        self.assertDone(self.call("POST", "/inventory/release", {"order_id": self.order}, Occurred_At=released))
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_logs_show_corrections_around_a_forced_sale_and_its_repayment(self):
        product = self.new_stock(1)
        self.ledger.DeductNow(ledger_pb2.DeductNowRequest(order_id=self.order, lines=[ledger_pb2.Line(sku=product, quantity=3)], force=True))
        self.assertDone(self.post("restock", {"product_id": product, "quantity": 5}), total_stock=3)
        logs = self.call("GET", f"/inventory/logs/{product}")[1]["logs"]
        rows = [(log["operation"], log["quantity"], log["reason"]) for log in reversed(logs[:-1])]
        self.assertEqual(rows, [("adjust", 2, "correction"), ("deduct", 3, ""), ("restock", 5, "RECEIVE"), ("adjust", -2, "correction")])

    def test_checks(self):
        a, b = self.new_stock(5), self.new_stock(0)
        self.assertDone(self.call("GET", f"/inventory/check/{a}"), product_id=a, available=True, available_stock=5)
        self.assertDone(self.call("GET", f"/inventory/check/{a}?quantity=6"), available=False)
        self.assertDone(self.call("GET", f"/inventory/check/{b}"), available=False)
        self.assertFailed(self.call("GET", "/inventory/check/nothing"), 404, "not_found")
        status, answer = self.post("check/batch", {"items": [{"product_id": a, "quantity": 5}, {"product_id": b}], "product_ids": [a, "nothing"]})
        self.assertEqual((status, answer["all_available"]), (200, False))
        self.assertEqual([each["available"] for each in answer["items"]], [True, False, True, False])
        self.assertDone(self.post("check/batch", {"product_ids": [a]}), all_available=True)
        self.assertFailed(self.post("check/batch", {}), 400, "invalid_argument")

    def test_a_disabled_warehouse_has_nothing_available(self):
        product = self.new_stock(5)
        with self.disabled_warehouse():
            self.assertDone(self.call("GET", f"/inventory/check/{product}"), available=False, available_stock=0)
            self.assertDone(self.post("check/batch", {"product_ids": [product]}), all_available=False)
            self.assertDone(self.call("GET", f"/inventory/product/{product}"), total_stock=5, available_stock=0)
        self.assertDone(self.call("GET", f"/inventory/check/{product}"), available=True, available_stock=5)

    def test_logs_agree_with_the_stock_level(self):
        product = self.new_stock(5)
        self.ledger.SetPolicy(ledger_pb2.SetPolicyRequest(sku=product, safety_stock=3, request_id=self.order))
        self.post("restock", {"product_id": product, "quantity": 1})
        self.assertDone(self.call("GET", f"/inventory/product/{product}"), available_stock=3)
        newest = self.call("GET", f"/inventory/logs/{product}")[1]["logs"][0]
        self.assertEqual((newest["available_before"], newest["available_after"]), (2, 3))

    def test_a_batch_check_adds_up_the_items_of_a_product(self):
        a, b = self.new_stock(2), self.new_stock(1)
        for quantities, enough in (((1, 1), True), ((1, 2), False), ((0, 0, 0), False), ((2**63 - 1,) * 2, False)):
            items = [{"product_id": a, "quantity": quantity} for quantity in quantities]
            items.insert(1, {"product_id": b})
            status, answer = self.post("check/batch", {"items": items})
            self.assertEqual((status, answer["all_available"]), (200, enough), quantities)
            expected = [enough or item["product_id"] == b for item in items]
            self.assertEqual([each["available"] for each in answer["items"]], expected)

    def test_lists(self):
        products = [self.new_stock(10, low_stock_threshold=10 if i % 2 else 0) for i in range(5)]
        everything = self.call("GET", "/inventory?page_size=100")[1]
        self.assertEqual(everything["total"], len(everything["items"]))
        ids = [each["product_id"] for each in everything["items"]]
        self.assertEqual(ids, sorted(ids))
        self.assertLessEqual(set(products), set(ids))
        self.assertDone(self.call("GET", "/inventory?page=2&page_size=2"), items=everything["items"][2:4], total=len(ids), page=2, page_size=2)
        self.assertDone(self.call("GET", "/inventory?limit=2&offset=2"), items=everything["items"][2:4], page=2, page_size=2)
        self.assertDone(self.call("GET", "/inventory/?page=&_=17"), items=everything["items"][:20], page=1, page_size=20)
        self.assertDone(self.call("GET", "/inventory?page=1000"), items=[], total=len(ids))
        self.assertFailed(self.call("GET", "/inventory?page=100000"), 400, "invalid_argument", "100000")
        self.assertFailed(self.call("GET", "/inventory?limit=2&offset=3"), 400, "invalid_argument", "multiple")
        self.assertFailed(self.call("GET", "/inventory?page=first"), 400, "invalid_argument", "page: expected an integer")
        low = {each["product_id"] for each in self.call("GET", "/inventory/low-stock?limit=100")[1]["items"]}
        self.assertEqual(low & set(products), set(products[1::2]))

    def test_changes(self):
        product = self.new_stock(10)
        self.assertDone(self.post("restock", {"product_id": product, "quantity": 5, "reason": "delivery", "operator": "ann"}), total_stock=15)
        self.assertDone(self.post("adjust", {"product_id": product, "quantity": -3, "reason": "broken"}), total_stock=12)
        self.assertDone(self.post("adjust", {"product_id": product, "new_stock": 20}), total_stock=20)
        self.assertFailed(self.post("adjust", {"product_id": product, "quantity": -21}), 409, "failed_precondition")
        self.assertFailed(self.post("adjust", {"product_id": product, "stock": 7}), 400, "invalid_argument", "new_stock")
        self.assertFailed(self.post("adjust", {"product_id": product, "quantity": 0}), 400, "invalid_argument")
        self.assertFailed(self.post("adjust", {"product_id": product, "quantity": 1, "new_stock": 1}), 400, "invalid_argument")
        for quantity in (0, -1):
            self.assertFailed(self.post("restock", {"product_id": product, "quantity": quantity}), 400, "invalid_argument", "must be at least 1")
        self.assertFailed(self.post("restock", {"product_id": "nothing", "quantity": 1}), 404, "not_found")
        self.assertEqual(self.stock_of(product), (20, 0))

    def test_a_large_change_waits_for_a_second_person(self):
        product = self.new_stock(10)
        limits = cluster.ledger_pb2.ChangeSettingsRequest
        self.ledger.ChangeSettings(limits(largest_adjustment=50, larger_adjustments_wait=True, request_id="limits"))
        self.addCleanup(self.ledger.ChangeSettings, limits(largest_adjustment=0, larger_adjustments_wait=False, request_id="no-limits"))
        self.assertFailed(self.post("restock", {"product_id": product, "quantity": 60, "operator": "ann"}), 409, "failed_precondition", "second person")
        self.assertFailed(self.post("adjust", {"product_id": product, "new_stock": 90}), 409, "failed_precondition", "second person")
        waiting = self.ledger.ListWaitingAdjustments(cluster.ledger_pb2.ListWaitingAdjustmentsRequest()).adjustments
        self.assertEqual([(each.sku, each.change, each.actor) for each in waiting], [(product, 60, "ann"), (product, 80, "gateway")])
        self.assertEqual(self.stock_of(product), (10, 0))

    def test_threshold(self):
        product = self.new_stock(10)
        path = f"/inventory/{product}/threshold"
        self.assertDone(self.call("PUT", path, {"threshold": 4}), low_stock_threshold=4)
        self.assertDone(self.call("PUT", path, {"low_stock_threshold": 0}), low_stock_threshold=0)
        self.assertFailed(self.call("PUT", path, {"limit": 4}), 400, "invalid_argument", "threshold")
        self.assertFailed(self.call("PUT", path, {"threshold": -4}), 400, "invalid_argument")
        self.assertFailed(self.call("PUT", "/inventory/nothing/threshold", {"threshold": 4}), 404, "not_found")
        self.assertFailed(self.call("POST", path, {"threshold": 4}), 405, "unimplemented", "PUT")

    def test_an_order_from_reservation_to_sale(self):
        a, b = self.new_stock(10), self.new_stock(2)
        for _ in range(2):
            self.assertDone(self.post("reserve", self.line(a, 3)), success=True, order_id=self.order, product_id=a, quantity=3)
        self.assertDone(self.post("reserve", self.line(b, 2)), success=True)
        self.assertDone(self.call("GET", f"/inventory/product/{a}"), available_stock=7, reserved_stock=3, total_stock=10)
        for _ in range(2):
            self.assertDone(self.post("deduct", self.line(a, 3)), success=True)
        # How many, the reservation knows.
        for _ in range(2):
            self.assertDone(self.post("deduct", {"product_id": b, "order_id": self.order}), success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (0, 0)))
        self.assertFailed(self.post("release", {"product_id": a, "order_id": self.order}), 409, "failed_precondition")
        self.assertEqual(self.stock_of(a), (7, 0))

    def test_an_order_is_off(self):
        a, b, c = self.new_stock(10), self.new_stock(2), self.new_stock(1)
        for product in (a, b, c):
            self.post("reserve", self.line(product, 1))
        for _ in range(2):
            self.assertDone(self.post("release", {"product_id": a, "order_id": self.order}), success=True)
        for _ in range(2):
            self.assertDone(self.post("release", {"order_id": self.order}), success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b), self.stock_of(c)), ((10, 0), (2, 0), (1, 0)))
        self.assertFailed(self.post("deduct", {"order_id": self.order}), 409, "failed_precondition")
        self.assertEqual(self.stock_of(b), (2, 0))

    def test_the_rest_of_a_product(self):
        """Without a quantity a call means what is left, and means the same when it comes again."""
        a, b, c = self.new_stock(10), self.new_stock(10), self.new_stock(10)
        for product in (a, b, c):
            self.post("reserve", self.line(product, 5))
        self.post("release", self.line(a, 2))
        self.post("deduct", self.line(b, 2))
        for product in (a, b):
            for _ in range(2):
                self.assertDone(self.post("deduct", {"product_id": product, "order_id": self.order}), success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (5, 0)))
        # A part is sold, so that not all has been given back.
        self.assertFailed(self.post("release", {"product_id": a, "order_id": self.order}), 409, "failed_precondition")
        self.post("release", self.line(c, 2))
        for _ in range(2):
            self.assertDone(self.post("release", {"product_id": c, "order_id": self.order}), success=True)
        self.assertFailed(self.post("deduct", {"product_id": c, "order_id": self.order}), 409, "failed_precondition")
        self.assertEqual(self.stock_of(c), (10, 0))

    def test_a_quantity_of_nothing(self):
        """A product under a key that nobody knows must not become the whole order."""
        product = self.new_stock(5)
        self.post("reserve", self.line(product, 3))
        for verb in ("release", "deduct"):
            body = {"sku": product, "quantity": 1, "order_id": self.order}
            self.assertFailed(self.post(verb, body), 400, "invalid_argument", "product_id is missing")
        self.assertEqual(self.stock_of(product), (5, 3))

    def test_what_cannot_be_reserved(self):
        product = self.new_stock(1)
        self.assertFailed(self.post("reserve", self.line(product, 2)), 409, "failed_precondition", "2 wanted, 1 available")
        self.assertFailed(self.post("reserve", self.line("nothing")), 404, "not_found")
        endless, backwards = (self.line(product, 1, timeout_seconds=seconds) for seconds in (2**61, -1))
        for body in (self.line(product, 0), self.line(product, -1), {"product_id": product, "quantity": 1}, None, endless, backwards):
            self.assertFailed(self.post("reserve", body), 400, "invalid_argument")
        for verb in ("release", "deduct"):
            self.assertFailed(self.post(verb, {"product_id": product, "order_id": self.order}), 404, "not_found")
            self.assertFailed(self.post(verb, {"product_id": product}), 400, "invalid_argument")
        self.assertFailed(self.post("reserve", {"sku": product, "quantity": 1, "order_id": self.order}), 400, "invalid_argument", "the product id is missing")
        self.post("reserve", self.line(product, 1))
        self.assertFailed(self.post("reserve", self.line(product, 2)), 409, "failed_precondition", f"different lines: {product}: 2 wanted, 1 in the order")
        self.assertFailed(self.post("deduct", {"product_id": "other", "order_id": self.order}), 404, "not_found", "other")
        self.assertEqual(self.stock_of(product), (1, 1))

    def test_half_an_hour_if_nothing_is_said(self):
        self.post("reserve", self.line(self.new_stock(5)))
        order = self.ledger.GetOrder(cluster.get_order(self.order)).order
        self.assertEqual(order.expires_at.seconds - order.created_at.seconds, 1800)

    def test_nothing_has_to_be_cleaned(self):
        a, b = self.new_stock(5), self.new_stock(5)
        before = self.post("cleanup-expired")[1]["expired_count"]
        for product in (a, b):
            self.post("reserve", self.line(product, timeout_seconds=1))
        harness.wait_until(lambda: self.stock_of(a) == self.stock_of(b) == (5, 0), "a reservation has not expired")
        self.assertDone(self.post("cleanup-expired", {}), expired_count=before + 2)
        self.assertFailed(self.post("deduct", {"product_id": a, "order_id": self.order}), 409, "failed_precondition", "expired")
        log = self.call("GET", f"/inventory/logs/{a}")[1]["logs"][0]
        self.assertEqual((log["operation"], log["reason"]), ("release", "expired"))

    def test_logs(self):
        product = self.new_stock(10)
        self.post("restock", {"product_id": product, "quantity": 5, "reason": "delivery", "operator": "ann"})
        self.post("reserve", self.line(product, 3))
        self.post("deduct", self.line(product, 2))
        self.post("release", self.line(product, 1))
        self.post("adjust", {"product_id": product, "quantity": -1, "reason": "broken"})
        status, answer = self.call("GET", f"/inventory/logs/{product}")
        self.assertEqual((status, answer["total"], answer["page"], answer["page_size"]), (200, 6, 1, 20))
        keys = ("operation", "quantity", "available_before", "available_after", "reserved_before", "reserved_after", "order_id", "reason")
        self.assertEqual(
            [tuple(each[key] for key in keys) for each in answer["logs"][:5]],
            [
                ("adjust", -1, 13, 12, 0, 0, "", "broken"),
                ("release", 1, 12, 13, 1, 0, self.order, ""),
                ("deduct", 2, 12, 12, 3, 1, self.order, ""),
                ("reserve", 3, 15, 12, 0, 3, self.order, ""),
                ("restock", 5, 10, 15, 0, 0, "", "delivery"),
            ],
        )
        self.assertEqual(answer["logs"][4]["operator"], "ann")
        self.assertDone(self.call("GET", f"/inventory/logs/{product}?limit=2&offset=2"), logs=answer["logs"][2:4], page=2)
        self.assertFailed(self.call("GET", "/inventory/logs/nothing"), 404, "not_found")

    def test_by_curl(self):
        product = self.new_stock(5)
        body = f'{{"product_id":"{product}","quantity":2,"order_id":"{self.order}"}}'
        self.assertDone(self.curl("-H", "Content-Type: application/json", "-d", body, "/inventory/reserve"), success=True)
        self.assertDone(self.curl(f"/inventory/check/{product}?quantity=4"), available=False)
        self.assertDone(self.curl("-X", "POST", "/inventory/cleanup-expired"))
        self.assertDone(self.curl("--http2-prior-knowledge", f"/inventory/product/{product}"), reserved_stock=2)


if __name__ == "__main__":
    harness.main()
