#!/usr/bin/python3
"""The methods of all services as JSON, by their own names: what HTTP adds to what gRPC says."""

import json
import subprocess

import paths  # first: it finds grpcio and the stubs, as gateways.py does

import harness
from test_access import ask_http


class JsonCalls(paths.TestCase):
    def post(self, method, **request):
        return self.call("POST", f"/inventory.{method}", request)

    def new_stock(self, stock):
        product = self.new_product()
        self.assertDone(self.post("InventoryService/SetInventory", product_id=product, stock=stock), stock=stock)
        return product

    def test_a_refusal_has_a_status(self):
        product = self.new_stock(2)
        items = [{"product_id": product, "quantity": 3}]
        self.assertDone(self.post("InventoryService/LockInventory", lock_key=self.order, items=items), 409, success=False)
        items[0]["quantity"] = 2
        self.assertDone(self.post("InventoryService/LockInventory", lock_key=self.order, items=items), 200, success=True)
        items = [{"sku_id": product, "quantity": 1}]
        self.assertDone(self.post("StockService/DeductStock", order_id=self.order + "-2", items=items), 409, success=False)

    def test_a_refusal_without_a_success_field_has_status_400(self):
        order = {"orderSn": self.order, "goodsInfo": [{"goodsId": self.new_stock(2), "num": 3}]}
        self.assertFailed(self.call("POST", "/Inventory/Sell", order), 400, "failed_precondition")

    def test_the_api_page_has_every_method_and_path(self):
        calls = map(json.loads, subprocess.check_output([harness.BUILD / "tests/gateway/list-calls"]).splitlines())
        document = self.call("GET", "/openapi.json")[1]
        described = {(verb.upper(), path) for path, item in document["paths"].items() for verb in item}
        self.assertEqual(described, {(each.get("verb", "POST"), each.get("path", each["method"])) for each in calls})
        for name in document["info"]["x-first-steps"]:
            path = "/" + "/".join(name.rsplit(".", 1))
            self.assertDone(self.call("POST", path, document["paths"][path]["post"]["requestBody"]["content"]["application/json"]["example"]))
        for path in ("/api", "/swagger/index.html", "/api/page.js"):
            self.assertIn("/openapi.json", ask_http(self.gateway.address, path, None)[2])

    def test_a_stock_is_not_emptied_by_a_misspelt_key(self):
        product = self.new_stock(2)
        self.assertFailed(self.post("InventoryService/SetInventory", product_id=product), 400, "invalid_argument", "stock: this field is required")
        self.assertFailed(self.post("InventoryService/SetStock", product_id=product), 400, "invalid_argument", "count: this field is required")
        self.assertEqual(self.stock_of(product), (2, 0))

    def test_a_stock_is_not_emptied_by_null(self):
        for service in ("/Inventory", "/inventory.InventoryService"):
            for headers in ({}, {"Connect_Protocol_Version": "1"}):
                with self.subTest(service=service, headers=headers):
                    product = self.new_stock(10)
                    null = {"goodsId": product, "num": None}
                    answer = self.call("POST", f"{service}/SetInv", null, **headers)
                    self.assertFailed(answer, 400, "invalid_argument", "num: must not be null")
                    # A read takes the same message, and does not use num.
                    self.assertDone(self.call("POST", f"{service}/InvDetail", null, **headers), num=10)
                    self.assertDone(self.call("POST", f"{service}/SetInv", {"goodsId": product}, **headers))
                    self.assertEqual(self.stock_of(product), (0, 0))

    def test_connect_may_omit_a_quantity_but_not_send_null(self):
        for method, field in (("SetInventory", "stock"), ("SetStock", "count")):
            product = self.new_stock(10)
            path = f"/inventory.InventoryService/{method}"
            answer = self.call("POST", path, {"product_id": product, field: None}, Connect_Protocol_Version="1")
            self.assertFailed(answer, 400, "invalid_argument", field)
            self.assertEqual(self.stock_of(product), (10, 0))
            self.assertDone(self.call("POST", path, {"product_id": product}, Connect_Protocol_Version="1"))
            self.assertEqual(self.stock_of(product), (0, 0))

    def test_a_warehouse_is_not_disabled_by_null(self):
        status, created = self.post("InventoryService/CreateWarehouse", name="North", status=None)
        self.assertEqual((status, created["status"]), (200, 1))
        answer = self.post("InventoryService/UpdateWarehouse", id=created["id"], name="North", status=None)
        self.assertFailed(answer, 400, "invalid_argument", "status: must not be null")
        self.assertDone(self.post("InventoryService/UpdateWarehouse", id=created["id"], name="N", phone=None, status=1))


if __name__ == "__main__":
    harness.main()
