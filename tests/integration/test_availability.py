#!/usr/bin/python3
"""`available` is the same in every reply, and Watch has an event for each change of it."""

import itertools
import random
from collections.abc import Iterator
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import ClusterCase
from holdfast.v1 import ledger_pb2 as pb

Row = pb.HistoryRow
SKUS = ("A", "B")
WAREHOUSES = (1, 2, 3)
MORE_THAN_ANY = 1_000_000


def events_of(stream: Any) -> Iterator[Any]:
    """Skips heartbeats."""
    return (event for event in stream if event.HasField("change") or event.HasField("warehouse_change"))


class Cache:
    """What a shop's search index would keep. It knows no rule of the ledger."""

    def __init__(self) -> None:
        self.if_enabled: dict[tuple[str, int], int] = {}
        self.disabled: set[int] = set()
        self.in_stock: dict[tuple[str, int], bool] = {}  # from SOLD_OUT and BACK_IN_STOCK alone, once it is known
        self.ops: set[int] = set()

    def available(self, key: tuple[str, int]) -> int:
        return 0 if key[1] in self.disabled else self.if_enabled.get(key, 0)

    def take(self, event: Any) -> None:
        if event.HasField("warehouse_change"):
            (self.disabled.remove if event.warehouse_change.enabled else self.disabled.add)(event.warehouse)
            self.in_stock.update({key: self.available(key) > 0 for key in self.in_stock if key[1] == event.warehouse})
            return
        key, change = (event.sku, event.warehouse), event.change
        assert change.available_before == self.available(key), event
        self.if_enabled[key] = change.available_if_enabled
        assert change.available_after == self.available(key), event
        if change.op in {Row.SOLD_OUT, Row.BACK_IN_STOCK}:
            assert self.in_stock[key] == (change.op == Row.SOLD_OUT), event
            self.in_stock[key] = not self.in_stock[key]
        self.in_stock.setdefault(key, change.available_after > 0)
        self.ops.add(change.op)


def random_command(rng: random.Random, number: int) -> tuple[str, Any]:
    level = {"sku": rng.choice(SKUS), "warehouse": rng.choice(WAREHOUSES)}
    lines = [pb.Line(**level, quantity=rng.randint(1, 4))]
    new, old = f"id-{number}", f"id-{rng.randrange(max(0, number - 25), number + 1)}"
    other = level["warehouse"] % len(WAREHOUSES) + 1
    arrival = rng.choice([{}, {"condition": pb.DAMAGED}, {"discard": True}, {"destination": other}])
    mark = rng.choice(
        [
            {"condition": rng.choice([pb.DAMAGED, pb.INSPECTION]), "force": rng.random() < 0.3},
            {"from_condition": pb.INSPECTION, "condition": pb.SELLABLE},
            {"from_condition": pb.DAMAGED, "discard": True},
        ]
    )
    policy = {"safety_stock": rng.randint(0, 2), "backorder_limit": 4, "low_stock_threshold": rng.randint(0, 2)}
    method, fields = rng.choice(
        [
            *[("SetStock", {**level, "on_hand": rng.randint(0, 12), "force": True, "reactivate": number % 4 != 0})] * 3,
            ("AdjustStock", {**level, "change": rng.choice([-2, 3]), "reason": "TEST"}),
            ("SetPolicy", {**level, **policy}),
            ("RetireSku", level),
            *[("MarkStock", {**level, "quantity": 1, **mark})] * 2,
            ("PutWarehouse", {"warehouse": level["warehouse"], "enabled": rng.random() < 0.7}),
            *[("Reserve", {"order_id": new, "lines": lines, "allow_backorder": rng.random() < 0.3})] * 3,
            *[("DeductNow", {"order_id": new, "lines": lines, "replaces": old if old != new else ""})] * 3,
            *[(rng.choice(["Deduct", "Release", "Cancel", "Confirm"]), {"order_id": old})] * 4,
            *[("ReturnOrder", {"order_id": old, "all": True, **arrival})] * 4,
            ("Transfer", {"lines": lines, "to_warehouse": other}),
            *[("ShipTransfer", {"transfer_id": "truck", "lines": lines, "to_warehouse": other})] * 2,
            ("ReceiveTransfer", {"transfer_id": "truck", **arrival}),
            ("CancelTransfer", {"transfer_id": "truck", "lost": rng.random() < 0.5}),
        ]
    )
    return method, getattr(pb, f"{method}Request")(request_id=f"request-{number}", **fields)


class Availability(ClusterCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.open_class_cluster(1)

    def setUp(self) -> None:
        self.ledger = self.cluster.leader().stubs.ledger

    def watch(self, **request: Any) -> Any:
        stream = self.ledger.Watch(pb.WatchRequest(**request), timeout=harness.seconds(60))
        self.addCleanup(stream.cancel)
        return stream

    def now(self) -> str:
        return str(next(self.watch()).position)

    def checked(self, sku: str, warehouse: int) -> int:
        request = pb.CheckStockRequest(lines=[pb.Line(sku=sku, warehouse=warehouse, quantity=MORE_THAN_ANY)])
        return int(self.ledger.CheckStock(request).failed_lines[0].available)

    def test_a_cache_that_follows_watch_equals_check_stock(self) -> None:
        rng, cache = random.Random(1), Cache()
        events = events_of(self.watch(position=self.now(), skus=[*SKUS, "end"]))
        for number in range(1200):
            method, request = random_command(rng, number)
            getattr(self.ledger, method)(request)
            if number % 10 != 9:
                continue
            self.ledger.SetStock(pb.SetStockRequest(sku="end", warehouse=9, on_hand=number, request_id=f"end-{number}"))
            for event in itertools.takewhile(lambda event: event.sku != "end", events):
                cache.take(event)
            listed = self.ledger.ListStock(pb.ListStockRequest(retired_too=True)).stocks
            levels = {(stock.sku, stock.warehouse): stock.available for stock in listed}
            for key in itertools.product(SKUS, WAREHOUSES):
                available = self.checked(*key)
                found = (cache.available(key), levels.get(key, 0), cache.in_stock.get(key, False))
                self.assertEqual(found, (available, available, available > 0), f"{key} after {number} commands")
        wanted = "POLICY RETIRE REVIVE MARK WRITE_OFF LOST RETURN COVER SOLD_OUT BACK_IN_STOCK"
        self.assertLessEqual(set(wanted.split()), {Row.Op.Name(op) for op in cache.ops})

    def test_nothing_is_available_in_a_disabled_warehouse(self) -> None:
        where = ("--warehouse", "7")
        self.holdfast("stock", "set", "off", "5", *where)
        position = self.now()
        self.holdfast("warehouse", "put", "7", "--disable", "--actor", "ann")
        adjust = ("stock", "adjust", "off", "+1", "--reason", "RECEIVE", "--request-id", "off-1", *where)
        stocks = [
            self.json_line(*adjust)["stock"],
            self.json_line(*adjust)["stock"],
            self.json_line("stock", "get", "off", *where)["stock"],
            self.json_line("stock", "list", *where),
        ]
        self.assertEqual([(stock["available"], stock["available_if_enabled"]) for stock in stocks], [(0, 6)] * 4)
        self.assertEqual(self.checked("off", 7), 0)
        self.assertEqual(self.ledger.SumStock(pb.SumStockRequest(skus=["off"])).sums[0].places[0].stock.available, 0)
        self.assertIn("warehouse disabled", self.holdfast("stock", "get", "off", *where).stdout)
        self.assertEqual(self.json_lines("stock", "history", "off", *where)[-1]["available_after"], 0)

        lines = self.json_lines("watch", "another-sku", "--from", position, "--exit-after", "1")
        (event,) = (line for line in lines if "warehouse_change" in line)
        change = event["warehouse_change"]
        self.assertEqual((event["warehouse"], change["enabled"], change["actor"]), (7, False, "ann"))
        self.assertRegex(self.holdfast("watch", "--from", position, "--exit-after", "1").stdout, r"DISABLED +7 ")

        self.holdfast("stock", "set", "on", "5", "--warehouse", "8")
        for request in ({"warehouses": [8]}, {"ops": [Row.SET]}):
            self.assertEqual(next(events_of(self.watch(position=position, **request))).sku, "on", request)

    def test_a_policy_and_a_retirement_are_events(self) -> None:
        self.holdfast("stock", "set", "L", "10", "--warehouse", "6")
        position = self.now()
        self.holdfast("stock", "policy", "L", "--safety-stock", "4", "--warehouse", "6")
        self.holdfast("stock", "retire", "L", "--warehouse", "6")
        lines = self.json_lines("watch", "L", "--from", position, "--exit-after", "3")
        changes = [line["change"] for line in lines if "change" in line]
        self.assertEqual(
            [(change["op"], change["available_before"], change["available_after"]) for change in changes],
            [("POLICY", 10, 6), ("RETIRE", 6, 0), ("SOLD_OUT", 0, 0)],
        )
        self.assertEqual((changes[0]["safety_stock_before"], changes[0]["safety_stock"]), (0, 4))
        self.assertIn("safety stock 0 to 4", self.holdfast("stock", "history", "L", "--warehouse", "6").stdout)

    def test_a_consumer_resumes_between_a_change_and_its_crossing(self) -> None:
        position = self.now()
        for number, on_hand in enumerate((1, 0, 2, 3)):
            self.ledger.SetStock(pb.SetStockRequest(sku="X", warehouse=5, on_hand=on_hand, request_id=f"x-{number}"))
        crossings = self.watch(position=position, ops=[Row.SOLD_OUT, Row.BACK_IN_STOCK])
        self.assertEqual([event.change.available for event in itertools.islice(events_of(crossings), 2)], [0, 2])
        ops = []
        for _ in range(6):
            event = next(events_of(self.watch(position=position)))
            ops.append(Row.Op.Name(event.change.op))
            position = event.position
        self.assertEqual(ops, ["SET", "SET", "SOLD_OUT", "SET", "BACK_IN_STOCK", "SET"])


if __name__ == "__main__":
    harness.main()
