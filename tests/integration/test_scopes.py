#!/usr/bin/python3
"""Limits, force and scopes for users of a real node."""

import time
import typing

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from google.protobuf.timestamp_pb2 import Timestamp
from holdfast.v1 import ledger_pb2 as api
from test_access import AccessCase, new_id

from cluster import Stubs

OK, WAITS = api.OK, api.AWAITS_APPROVAL


def ago(hours: float) -> Timestamp:
    return Timestamp(seconds=int(time.time() - hours * 3600))


class User:
    """Calls a method by name. Commands get a request id."""

    def __init__(self, stubs: Stubs) -> None:
        self.ledger = stubs.ledger

    def __call__(self, method: str, **fields: object) -> typing.Any:
        request = getattr(api, method + "Request")(**fields)
        if "request_id" in request.DESCRIPTOR.fields_by_name and fields.get("atomic", True):
            request.request_id = request.request_id or new_id()
        return getattr(self.ledger, method)(request, timeout=harness.seconds(10))


class Scopes(AccessCase):
    """Each test has a SKU of its own, with 600 units in warehouses 1 and 2 that were observed an hour ago."""

    size = 1

    def setUp(self) -> None:
        super().setUp()
        self.root = User(self.cluster.leader().stubs)
        self.sku = new_id()
        self.set_approvals(on=False)
        for warehouse in (1, 2):
            self.root("SetStock", sku=self.sku, warehouse=warehouse, on_hand=600, as_of=ago(1))
        self.set_approvals(on=True)

    def set_approvals(self, *, on: bool) -> None:
        result = self.root("ChangeSettings", largest_adjustment=100 if on else 0, larger_adjustments_wait=on)
        self.assertEqual(result.verdict, OK)

    def user(self, *roles: str, sku_prefix: str = "") -> User:
        name = new_id()
        scoped = (role.partition("@") for role in roles)
        self.set_user(
            name,
            *({"role": role.upper(), "warehouse": int(at or 0), "sku_prefix": sku_prefix} for role, _, at in scoped),
        )
        stubs = Stubs(self.cluster.leader().client_address, token=self.add_token(name))
        self.addCleanup(stubs.close)
        return User(stubs)

    def lines(self, quantity: int, warehouse: int = 1) -> list[dict[str, object]]:
        return [{"sku": self.sku, "warehouse": warehouse, "quantity": quantity}]

    def stock(self, warehouse: int = 1) -> typing.Any:
        return self.root("GetStock", sku=self.sku, warehouse=warehouse).stock

    def sell(self, user: User, quantity: int, warehouse: int = 1, **fields: object) -> str:
        order_id = new_id()
        result = user("DeductNow", order_id=order_id, lines=self.lines(quantity, warehouse), **fields)
        self.assertEqual(result.verdict, OK, result)
        return order_id

    def waiting(self, user: User) -> list[typing.Any]:
        return [row for row in user("ListWaitingAdjustments").adjustments if row.sku == self.sku]

    def assert_denied(self, user: User, method: str, **fields: object) -> str:
        with self.assertRaises(grpc.RpcError) as refused:
            user(method, **fields)
        self.assertEqual(refused.exception.code(), grpc.StatusCode.PERMISSION_DENIED, refused.exception)
        return str(refused.exception.details())

    # ---- reports ----

    def test_a_page_token_gives_no_access_to_the_rows_that_the_node_keeps(self) -> None:
        request = {"kind": "REPORT_KIND_STOCK", "sku_prefix": self.sku, "max_rows": 1}
        first = self.root("GetReport", **request)
        request["page_token"] = first.next_page_token
        clerk = self.user("read@1")
        self.assert_denied(clerk, "GetReport", **request)
        own = clerk("GetReport", **request, warehouse=1)
        self.assertEqual((list(own.rows), own.totals.on_hand), ([], 600))
        self.assertGreater(own.log_index, first.log_index)
        second = self.root("GetReport", **request)
        self.assertEqual(([row.warehouse for row in second.rows], second.log_index), ([2], first.log_index))

    def test_the_movement_report_has_only_the_stock_levels_of_the_scope(self) -> None:
        self.root("SetStock", sku=self.sku + "-more", on_hand=1)
        self.root("AdjustStock", sku=self.sku, warehouse=2, change=-1, reason="THEFT")
        request = {"kind": "REPORT_KIND_MOVEMENTS", "sku_prefix": self.sku}
        token = self.root("GetReport", **request, max_rows=1).next_page_token
        clerk = self.user("read@1", sku_prefix=self.sku)
        for fields in ({}, {"warehouse": 2}, {"warehouse": 1, "sku_prefix": ""}):
            for more in ({}, {"page_token": token}, {"totals_only": True}):
                self.assert_denied(clerk, "GetReport", **request | fields | more)
        self.assert_denied(self.user("availability"), "GetReport", **request)
        rest = clerk("GetReport", **request, warehouse=1, page_token=token).rows
        self.assertEqual([(row.sku, row.warehouse) for row in rest], [(self.sku + "-more", 1)])
        totals = clerk("GetReport", **request, warehouse=1, totals_only=True).totals.movements
        self.assertEqual((totals.closing, list(totals.reasons)), (601, []))

    def test_a_summary_stays_within_the_scope_and_is_refreshed(self) -> None:
        request = {
            "kind": "REPORT_KIND_OVERVIEW",
            "sku_prefix": self.sku,
            "consistency": "STALE",
            "max_age": {"seconds": 3600},
        }
        self.assertEqual(self.root("GetReport", **request).totals.on_hand, 1200)
        clerk = self.user("read@1")
        self.assert_denied(clerk, "GetReport", **request)
        self.assertEqual(clerk("GetReport", **request, warehouse=1).totals.on_hand, 600)
        self.sell(self.root, 5)
        self.assertEqual(self.root("GetReport", **request).totals.on_hand, 1200)
        harness.wait_until(lambda: self.root("GetReport", **request).totals.on_hand == 1195, "no refresh", 60)

    # ---- limits ----

    def test_a_cancelled_late_sale_adds_at_most_the_allowance(self) -> None:
        till = self.user("sell")
        till("Cancel", order_id=self.sell(till, 1_000_000, occurred_at=ago(2)))
        self.assertEqual(self.stock().on_hand, 700)
        self.set_approvals(on=False)
        till("Cancel", order_id=self.sell(till, 1_000_000, 2, occurred_at=ago(2)))
        self.assertEqual(self.stock(2).on_hand, 1200)
        trusted = self.user("sell", "stock@2")
        trusted("Cancel", order_id=self.sell(trusted, 5000, 2, occurred_at=ago(2)))
        self.assertEqual(self.stock(2).on_hand, 6200)

    def test_repeated_late_sales_in_batches_gain_nothing(self) -> None:
        self.set_approvals(on=False)
        till = self.user("sell", "stock@2")
        for atomic in (True, False, True):
            order = {"order_id": new_id()}
            commands = [
                {"reserve": {**order, "lines": self.lines(self.stock().on_hand)}},
                {"deduct": {**order, "occurred_at": ago(2)}},
                {"cancel": order if atomic else {**order, "request_id": new_id()}},
            ]
            results = till("Execute", commands=commands, atomic=atomic).results
            self.assertEqual([result.verdict for result in results], [OK] * 3)
            self.assertEqual(self.stock().on_hand, 1200)

    def test_transfers_wait_for_approval(self) -> None:
        keeper = self.user("stock@2")
        late, lost = new_id(), new_id()
        keeper("ShipTransfer", transfer_id=late, lines=self.lines(100_000, 2), to_warehouse=1, occurred_at=ago(2))
        self.assertEqual(keeper("CancelTransfer", transfer_id=late).verdict, WAITS)
        self.assertEqual(self.stock(2).on_hand, 600)
        keeper("ShipTransfer", transfer_id=lost, lines=self.lines(600, 2), to_warehouse=1)
        self.assertEqual(keeper("CancelTransfer", transfer_id=lost, lost=True).verdict, WAITS)
        rows = [(row.command, row.transfer_id, row.change) for row in self.waiting(keeper)]
        self.assertEqual(rows, [("cancel_transfer", late, 100_000), ("cancel_transfer", lost, -600)])

    def test_a_sale_cannot_be_made_to_vanish(self) -> None:
        till = self.user("sell")
        order_id = self.sell(till, 600)
        self.assertEqual(till("ReturnOrder", order_id=order_id, all=True, discard=True).verdict, api.LIMIT_EXCEEDED)
        self.assertEqual(till("Cancel", order_id=order_id, occurred_at=ago(2)).verdict, OK)
        self.assertEqual(self.stock().on_hand, 600)

    def test_a_late_damaged_return_marks_at_most_the_allowance(self) -> None:
        till = self.user("sell")
        order_id = self.sell(till, 600, occurred_at=ago(3))
        result = till("ReturnOrder", order_id=order_id, all=True, condition=api.DAMAGED, occurred_at=ago(2))
        self.assertEqual((result.verdict, self.stock().damaged), (OK, 100))

    def test_an_undo_withdraws_the_pending_rows_of_its_import(self) -> None:
        keeper, other = self.user("stock@1"), self.user("stock@1")
        feed = {"import_id": new_id()}
        number = keeper("SetStock", sku=self.sku, on_hand=5000, as_of=ago(0.5), **feed).adjustment
        self.assertEqual(
            [(row.command, row.import_id) for row in self.waiting(other)], [("set_stock", feed["import_id"])]
        )
        self.assertEqual(keeper("CompleteImport", as_of=ago(0.5), sku_prefix=self.sku, **feed).verdict, OK)
        self.assert_denied(keeper, "CompleteImport", as_of=ago(0.5), warehouse=2, **feed)
        self.assert_denied(self.user("stock@2"), "UndoImport", dry_run=True, **feed)

        self.root("ChangeSettings", read_only=True)
        try:
            self.assertIn("would be withdrawn", keeper("UndoImport", dry_run=True, **feed).message)
        finally:
            self.root("ChangeSettings", read_only=False)
        self.assertEqual(keeper("UndoImport", **feed).verdict, OK)
        self.assertEqual(other("ApproveAdjustment", adjustment=number).verdict, api.ADJUSTMENT_NOT_FOUND)
        self.assertEqual(self.stock().on_hand, 600)

    # ---- force ----

    def test_force_needs_the_role_record(self) -> None:
        sale = {"order_id": new_id(), "lines": self.lines(700), "force": True}
        till = self.user("sell", "record@2")
        self.assertIn("record or stock", self.assert_denied(till, "DeductNow", **sale))
        for atomic in (True, False):
            self.assert_denied(till, "Execute", commands=[{"deduct_now": sale}], atomic=atomic)
        recorder = self.user("record")
        self.assert_denied(recorder, "DeductNow", **{**sale, "lines": self.lines(1, 77)})
        self.assertEqual(recorder("DeductNow", **sale).verdict, OK)
        self.assertEqual(self.stock().shortfall, 100)
        rows = recorder("ListHistory", sku=self.sku).rows
        self.assertEqual([row.forced for row in rows if row.op in (row.SET, row.DEDUCT)], [False, True])

    # ---- scopes ----

    def test_a_return_to_another_warehouse(self) -> None:
        till = self.user("sell")
        order_id = self.sell(till, 600)
        self.assertIn(
            "77 is unknown", self.assert_denied(till, "ReturnOrder", order_id=order_id, all=True, destination=77)
        )
        self.assert_denied(self.user("sell@2"), "ReturnOrder", order_id=order_id, all=True, destination=2)
        self.assertEqual(
            self.user("read", "sell@2")("ReturnOrder", order_id=order_id, all=True, destination=2).verdict, OK
        )
        self.assertEqual(self.stock(2).on_hand, 1200)

    def test_an_edit_needs_the_whole_order_but_a_deduction_does_not(self) -> None:
        owner, other = self.user("sell@1"), self.user("sell@2")
        order = {"order_id": new_id()}
        edit = {**order, "lines": self.lines(1, 2), "mode": "ADD_LINES"}
        owner("Reserve", lines=self.lines(1), **order)
        self.assert_denied(other, "Reserve", **edit)
        self.assertEqual(owner("GetOrder", **order).verdict, OK)
        self.assertEqual(self.root("Reserve", **edit).verdict, OK)
        self.assert_denied(other, "Deduct", **order)
        self.assertEqual(other("Deduct", lines=self.lines(1, 2), **order).verdict, OK)

    def test_approvals_within_a_scope(self) -> None:
        first, second = (
            self.root("AdjustStock", sku=self.sku, warehouse=warehouse, change=500, reason="FOUND").adjustment
            for warehouse in (1, 2)
        )
        third = self.root("AdjustStock", sku=self.sku, warehouse=2, change=-500, reason="LOST").adjustment
        keeper = self.user("stock@2")
        self.assertEqual([row.adjustment for row in self.waiting(keeper)], [second, third])
        self.assert_denied(keeper, "ApproveAdjustment", adjustment=first)
        self.assert_denied(keeper, "RejectAdjustment", adjustment=first)
        self.assertEqual(keeper("RejectAdjustment", adjustment=third).verdict, OK)
        request_id = new_id()
        for is_retry in (False, True):
            result = keeper("ApproveAdjustment", adjustment=second, request_id=request_id)
            self.assertEqual((result.verdict, result.replayed), (OK, is_retry))
        self.assertEqual(self.stock(2).on_hand, 1100)

    def test_the_destination_sees_a_receipt_that_waits_for_its_effect_on_the_source(self) -> None:
        transfer = {"transfer_id": new_id()}
        self.root("ShipTransfer", lines=self.lines(500), to_warehouse=2, **transfer)
        number = self.user("stock@2")("ReceiveTransfer", discard=True, **transfer).adjustment
        approver = self.user("stock@2")
        self.assertEqual(
            [(row.adjustment, row.warehouse, row.on_hand) for row in self.waiting(approver)], [(number, 1, 0)]
        )
        self.assertEqual(self.waiting(self.user("stock@3")), [])
        self.assertEqual(approver("ApproveAdjustment", adjustment=number).verdict, OK)

    def test_lists_within_a_scope(self) -> None:
        ids = {warehouse: new_id() for warehouse in (1, 2)}
        for warehouse, name in ids.items():
            self.root("Reserve", order_id=name, lines=self.lines(1, warehouse), confirm=True)
            self.root("MarkStock", sku=self.sku, warehouse=warehouse, quantity=1, condition=api.DAMAGED)
            shipment = {"lines": self.lines(1, warehouse), "to_warehouse": 3, "from_condition": api.DAMAGED}
            self.root("ShipTransfer", transfer_id=name, **shipment)
            self.root("OpenCount", count_id=name, warehouse=warehouse, lines=[{"sku": self.sku}])
        self.root("Reserve", order_id=new_id(), lines=self.lines(1, 1) + self.lines(1, 2), confirm=True)
        for sku in (self.sku, "other"):
            self.root("PutItem", sku=sku, name="Teapot")
        till = self.user("sell@2", sku_prefix=self.sku)
        self.assertEqual([row.order_id for row in till("ListOrders", confirmed_only=True).orders], [ids[2]])
        transfers = till("ListTransfers").transfers
        self.assertEqual([(row.transfer_id, row.condition) for row in transfers], [(ids[2], api.DAMAGED)])
        self.assertEqual([row.count_id for row in till("ListCounts").counts], [ids[2]])
        self.assertEqual([row.sku for row in till("SearchItems", query="tea").items], [self.sku])
        for rows in (
            till("ListStock").stocks,
            till("SearchSkus", terms=[self.sku.swapcase()]).keys,
            till("ListHistory", all_skus=True).rows,
            till("SumHistory").stocks,
            till("ListPastStock", at=ago(-0.001)).stocks,
        ):
            self.assertEqual({(row.sku, row.warehouse) for row in rows}, {(self.sku, 2)})
        self.assert_denied(till, "ListStock", warehouse=1)
        settings = {row.name for row in till("GetSettings").settings}
        self.assertLessEqual({"keep_missing_marks", "larger_deliveries_wait"}, settings)

    def test_a_stock_list_with_names_from_a_user_of_one_warehouse(self) -> None:
        """Names apply to all warehouses, so this user may not set them. The stock is imported all the same."""
        name, sku = new_id(), new_id()
        self.set_user(name, {"role": "STOCK", "warehouse": 2})
        run = harness.holdfast(
            "import",
            "-",
            endpoints=self.cluster.endpoints,
            environment={"HOLDFAST_TOKEN": self.add_token(name)},
            input=f"sku,warehouse,name,qty\n{sku},2,Mug,12\n",
        )
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertIn("the name or barcode of 1 SKU is not imported, because this user lacks", run.stderr)
        self.assertEqual(self.root("GetStock", sku=sku, warehouse=2).stock.on_hand, 12)


if __name__ == "__main__":
    harness.main()
