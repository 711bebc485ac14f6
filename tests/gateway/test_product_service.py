#!/usr/bin/python3
"""InventoryService, the one without a package, by HTTP paths and by Python's grpcio: each operation, with its answers and its errors."""

import paths  # first: it finds grpcio and the stubs, as gateways.py does
import product_service_pb2 as shop
import product_service_pb2_grpc

import cluster
import harness

API = "/api/v1/inventory"


class Products(paths.TestCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.service = product_service_pb2_grpc.InventoryServiceStub(cls.gateway.channel)

    def new_stock(self, quantity):
        product = f"product-{self.new_product()}"
        self.assertDone(self.call("PUT", f"{API}/{product}", {"quantity": quantity, "operation": "set"}), current_quantity=quantity)
        return product

    def line(self, product, quantity=2, **more):
        return {"product_id": product, "quantity": quantity, "order_id": self.order, **more}

    def test_mark_paid(self):
        product = self.new_stock(10)
        self.call("POST", f"{API}/reserve", self.line(product))
        self.assertDone(self.call("POST", f"{API}/paid", {"order_id": self.order}))
        self.assertEqual(self.ledger.GetStock(cluster.get_stock(product)).stock.confirmed, 2)

    def test_a_stock(self):
        product = self.new_stock(10)
        self.call("POST", f"{API}/reserve", self.line(product, 3))
        status, stock = self.call("GET", f"{API}/{product}")
        self.assertEqual(status, 200)
        self.assertRegex(stock.pop("created_at"), "^20.*Z$")
        self.assertRegex(stock.pop("updated_at"), "^20.*Z$")
        self.assertEqual(
            stock,
            {
                "available": True,
                "current_quantity": 10,
                "reserved_quantity": 3,
                "message": "7 available",
                "product_id": product,
                "total_quantity": 10,
                "available_quantity": 7,
            },
        )
        self.assertDone(self.call("GET", f"{API}/{product}?required_quantity=8"), available=False, message="8 wanted, 7 available")
        self.assertFailed(self.call("GET", f"{API}/nothing"), 404, "not_found", "nothing")
        # Who does not say how many asks whether there is any.
        self.assertDone(self.call("GET", f"{API}/{self.new_stock(0)}"), available=False, message="1 wanted, 0 available")

    def test_updates(self):
        product = self.new_stock(10)
        path = f"{API}/{product}"
        self.assertDone(self.call("PUT", path, {"quantity": 5, "operation": "add"}), success=True, current_quantity=15)
        self.assertDone(self.call("PUT", path, {"quantity": "4", "operation": "subtract"}), current_quantity=11)
        self.assertFailed(self.call("PUT", path, {"quantity": 12, "operation": "subtract"}), 409, "failed_precondition")
        for operation in ("", "multiply"):
            self.assertFailed(self.call("PUT", path, {"quantity": 1, "operation": operation}), 400, "invalid_argument", "set, add or subtract")
        for body in ({"quantity": 0, "operation": "add"}, {"quantity": -1, "operation": "subtract"}, {"quantity": -1, "operation": "set"}):
            self.assertFailed(self.call("PUT", path, body), 400, "invalid_argument")
        # What says nothing of the quantity must not empty the stock.
        for body in ({"operation": "set"}, {"stock": 7, "operation": "set"}, {"quantity": None, "operation": "set"}):
            self.assertFailed(self.call("PUT", path, body), 400, "invalid_argument", "quantity: this field is required")
        self.assertFailed(self.call("PUT", f"{API}/nothing", {"quantity": 1, "operation": "add"}), 404, "not_found")
        self.assertEqual(self.stock_of(product), (11, 0))
        for _ in range(2):
            self.assertDone(self.call("PUT", path, {"quantity": 1, "operation": "add"}, Idempotency_Key=self.order), current_quantity=12)

    def test_an_order_product_by_product(self):
        a, b = self.new_stock(10), self.new_stock(2)
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/reserve", self.line(a, 3)), success=True)
        self.assertDone(self.call("POST", f"{API}/reserve", self.line(b, 2)), success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((10, 3), (2, 2)))
        self.assertFailed(self.call("POST", f"{API}/reserve", self.line(a, 4)), 409, "failed_precondition")
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/release", self.line(b, 2)), success=True)
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/confirm", self.line(a, 3)), success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (2, 0)))

    def test_an_order_number_as_a_key(self):
        """Some use one key for all calls about an order's product: each method takes it for a call of its own."""
        a, b = self.new_stock(10), self.new_stock(10)
        for verb in ("reserve", "confirm"):
            for product in (a, b):
                for _ in range(2):
                    answer = self.call("POST", f"{API}/{verb}", self.line(product, 3), Idempotency_Key=f"{self.order}-{product}")
                    self.assertDone(answer, success=True)
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (7, 0)))

    def test_a_whole_order_is_confirmed(self):
        a, b = self.new_stock(10), self.new_stock(2)
        self.call("POST", f"{API}/reserve", self.line(a, 3))
        self.call("POST", f"{API}/reserve", self.line(b, 2))
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/confirm", {"order_id": self.order}), success=True)
        self.assertFailed(self.call("POST", f"{API}/confirm", {"order_id": self.order, "quantity": 1}), 400, "invalid_argument", "product_id")
        self.assertEqual((self.stock_of(a), self.stock_of(b)), ((7, 0), (0, 0)))

    def test_what_cannot_be_reserved(self):
        product = self.new_stock(1)
        answer = self.call("POST", f"{API}/reserve", self.line(product, 2))
        self.assertFailed(answer, 409, "failed_precondition", f"{product}: 2 wanted, 1 available")
        self.assertFailed(self.call("POST", f"{API}/reserve", self.line("nothing")), 404, "not_found")
        for body in (self.line(product, 0), self.line(product, -1), self.line("", 1), {"product_id": product, "quantity": 1}, {}):
            self.assertFailed(self.call("POST", f"{API}/reserve", body), 400, "invalid_argument")
        for verb in ("release", "confirm"):
            self.assertFailed(self.call("POST", f"{API}/{verb}", self.line(product)), 404, "not_found")
        self.assertFailed(self.call("POST", f"{API}/release", {"order_id": self.order}), 400, "invalid_argument", "product_id")
        self.assertEqual(self.stock_of(product), (1, 0))

    def test_a_refusal_is_not_for_ever(self):
        """What could not be given back or sold once may be there, and reserved, the next time."""
        product = self.new_stock(1)
        path = f"{API}/{product}"
        for _ in range(3):  # an order service that gives back whatever it could not have
            self.assertFailed(self.call("POST", f"{API}/reserve", self.line(product)), 409, "failed_precondition")
            self.assertFailed(self.call("POST", f"{API}/release", self.line(product)), 404, "not_found")
        self.call("PUT", path, {"quantity": 9, "operation": "add"})
        self.assertDone(self.call("POST", f"{API}/reserve", self.line(product)), success=True)
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/release", self.line(product)), success=True)
        self.assertEqual(self.stock_of(product), (10, 0))

        order = {"order_id": self.order + "-2"}
        self.assertDone(self.call("POST", f"{API}/reserve", self.line(product, 4, **order)), success=True)
        self.ledger.SetStock(cluster.set_stock(product, 3, force=True))  # fewer were counted
        for _ in range(2):
            self.assertFailed(self.call("POST", f"{API}/confirm", self.line(product, 4, **order)), 409, "failed_precondition")
        self.call("PUT", path, {"quantity": 5, "operation": "add"})
        for _ in range(2):
            self.assertDone(self.call("POST", f"{API}/confirm", self.line(product, 4, **order)), success=True)
        self.assertEqual(self.stock_of(product), (4, 0))

    def test_a_reservation_ends(self):
        product = self.new_stock(5)
        self.call("POST", f"{API}/reserve", self.line(product, reservation_timeout=1))
        harness.wait_until(lambda: self.stock_of(product) == (5, 0), "the reservation has not expired")
        self.assertFailed(self.call("POST", f"{API}/confirm", self.line(product)), 409, "failed_precondition", "expired")
        self.assertFailed(self.call("POST", f"{API}/reserve", self.line(product)), 409, "failed_precondition")
        self.assertEqual(self.stock_of(product), (5, 0))

    def test_five_minutes_if_nothing_is_said(self):
        self.call("POST", f"{API}/reserve", self.line(self.new_stock(5)))
        order = self.ledger.GetOrder(cluster.get_order(self.order)).order
        self.assertEqual(order.expires_at.seconds - order.created_at.seconds, 300)

    def test_by_curl(self):
        product = self.new_stock(5)
        body = f'{{"product_id":"{product}","quantity":2,"order_id":"{self.order}"}}'
        path = f"{API}/reserve"
        self.assertDone(self.curl("-X", "POST", "-H", "Content-Type: application/json", "-d", body, path), success=True)
        self.assertDone(self.curl(f"{API}/{product}"), reserved_quantity=2)
        # curl's own content type is that of a form, which any page in a browser may send.
        self.assertFailed(self.curl("-d", body, path), 415, "invalid_argument", "curl -H 'Content-Type: application/json'")
        self.assertDone(self.curl("-H", "Content-Type:", "-d", body, path), success=True)
        self.assertEqual(self.curl("/health"), (200, {"status": "SERVING"}))

    def test_awkward_input(self):
        product = self.new_stock(5)
        path = f"{API}/reserve"
        unknown = self.line(product, 1, channel={"name": ["app", {"version": 3}]}, userId=7)
        self.assertDone(self.call("POST", path, unknown), success=True)
        camel = {"productId": product, "quantity": "1", "orderId": 17}
        self.assertDone(self.call("POST", path, camel), success=True)
        self.assertDone(self.call("POST", path, {**camel, "orderId": "17"}), success=True)
        self.assertEqual(self.stock_of(product), (5, 2))
        for body in ("", "[]", "{", "null", '{"quantity": 1.5}', '{"quantity": "many"}', '{"product_id": {}}', '{"quantity": 99999999999}'):
            self.assertFailed(self.call("POST", path, body), 400, "invalid_argument")
        self.assertFailed(self.call("POST", path, b"\xff"), 400, "invalid_argument")
        self.assertFailed(self.call("POST", path, '{"a":' + "[" * 100_000), 400, "invalid_argument", "fewer levels of nesting")
        self.assertFailed(self.call("POST", path, self.line("x" * 300)), 400, "invalid_argument", "255")
        self.assertFailed(self.call("POST", path, self.line(f"{product}\0x")), 400, "invalid_argument")
        self.assertFailed(self.call("GET", f"{API}/{product}%00x"), 400, "invalid_argument")
        self.assertFailed(self.call("POST", path, " " * (5 << 20)), 413, "resource_exhausted", "(maximum: 4194304)")
        self.assertFailed(self.call("DELETE", f"{API}/{product}"), 405, "unimplemented", "GET, HEAD, PUT")
        self.assertEqual(self.headers["Allow"], "GET, HEAD, PUT")
        self.assertFailed(self.call("GET", "/api/v2/inventory"), 404, "unimplemented")
        self.assertFailed(self.call("POST", path, {}, Origin="http://elsewhere.example"), 403, "permission_denied")
        self.assertEqual(self.stock_of(product), (5, 2))

    def test_a_product_with_an_awkward_name(self):
        name = "tea/pot 50% é+"
        path = f"{API}/tea%2Fpot%2050%25%20%C3%A9+"
        self.assertDone(self.call("PUT", path, {"quantity": 3, "operation": "set", "product_id": "other"}), current_quantity=3)
        self.assertDone(self.call("GET", path), product_id=name, total_quantity=3)

    def test_by_a_service_name(self):
        """As containers call each other."""
        product = self.new_stock(3)
        self.assertDone(self.call("GET", f"{API}/{product}", Host="inventory-service:8083"), total_quantity=3)

    def test_history(self):
        product = self.new_stock(10)
        self.call("POST", f"{API}/reserve", self.line(product, 2))
        self.call("POST", f"{API}/release", self.line(product, 2))
        status, answer = self.call("GET", f"{API}/{product}/history?page_size=2")
        self.assertEqual((status, answer["total"], len(answer["history"])), (200, 3, 2))
        told = [(each["operation_type"], each["quantity_change"], each["order_id"]) for each in answer["history"]]
        self.assertEqual(told, [("release", 2, self.order), ("reserve", -2, self.order)])
        self.assertDone(self.call("GET", f"{API}/{product}/history?page=3"), history=[], total=3)
        self.assertFailed(self.call("GET", f"{API}/nothing/history"), 404, "not_found")

    def test_the_history_has_the_metadata_that_the_ledger_stores(self):
        product = self.new_stock(10)
        self.ledger.SetStock(cluster.set_stock(str(product), 7, self.order, metadata='{"ticket":12}'))
        history = self.call("GET", f"{API}/{product}/history")[1]["history"]
        self.assertEqual([each["metadata"] for each in history], ['{"ticket":12}', ""])

    def test_by_grpc(self):
        product = self.new_stock(10)
        stub = self.service
        check = shop.CheckInventoryRequest(product_id=product, required_quantity=11)
        self.assertEqual(
            stub.CheckInventory(check), shop.CheckInventoryResponse(current_quantity=10, message="11 wanted, 10 available")
        )
        self.assertTrue(stub.CheckInventory(shop.CheckInventoryRequest(product_id=product, required_quantity=10)).available)
        self.assertRefused("NOT_FOUND", stub.CheckInventory, shop.CheckInventoryRequest(product_id="nothing"))
        line = self.line(product, 4)
        self.assertTrue(stub.ReserveInventory(shop.ReserveInventoryRequest(**line)).success)
        self.assertRefused("FAILED_PRECONDITION", stub.ReserveInventory, shop.ReserveInventoryRequest(**{**line, "order_id": "x", "quantity": 7}))
        self.assertTrue(stub.ReleaseInventory(shop.ReleaseInventoryRequest(**{**line, "quantity": 1})).success)
        self.assertTrue(stub.ConfirmInventory(shop.ConfirmInventoryRequest(**{**line, "quantity": 3})).success)
        self.assertEqual(stub.UpdateInventory(shop.UpdateInventoryRequest(product_id=product, operation="set")).current_quantity, 0)
        self.assertEqual(stub.GetInventoryHistory(shop.GetInventoryHistoryRequest(product_id=product)).total, 5)

    def test_a_disabled_warehouse_has_nothing_available(self):
        check = shop.CheckInventoryRequest(product_id=self.new_stock(5), required_quantity=1)
        with self.disabled_warehouse():
            self.assertFalse(self.service.CheckInventory(check).available)
        self.assertTrue(self.service.CheckInventory(check).available)

    def test_the_operator_is_warned(self):
        (warning,) = [each for each in self.gateway.log_events("service") if each["name"] == "InventoryService"]
        self.assertIn("expires", warning["message"])


if __name__ == "__main__":
    harness.main()
