"""The ledger's rules that keep shipped, retired and recalled units off sale, as cases that every interface must pass.

test_rule_cases.py runs them through gRPC, plain JSON and the command line. The console's tests use them too.
"""

import dataclasses
import json
import urllib.error
import urllib.request
import uuid
from collections.abc import Sequence
from typing import Any, NamedTuple

import harness


@dataclasses.dataclass(frozen=True)
class Step:
    """A call of the service Ledger. `request` has the names of the .proto fields, and no request id."""

    method: str
    request: dict[str, Any]
    verdict: str = "OK"


class Level(NamedTuple):
    on_hand: int
    available: int
    retired: bool = False


@dataclasses.dataclass(frozen=True)
class Case:
    """`given` may be sent by any means, and `steps` through the interface. `levels` are all those of the SKU."""

    sku: str
    given: Sequence[Step]
    steps: Sequence[Step]
    levels: dict[int, Level]


class Calls:
    """Builds the steps of one case, whose SKU is also the id of its order and of its transfer."""

    def __init__(self, sku: str) -> None:
        self.sku = sku

    def lines(self, quantity: int, warehouse: int = 0) -> list[dict[str, Any]]:
        return [{"sku": self.sku, "quantity": quantity} | ({"warehouse": warehouse} if warehouse else {})]

    def level(self, method: str, warehouse: int = 1, **fields: object) -> Step:
        return Step(method, {"sku": self.sku, "warehouse": warehouse, **fields})

    def set(self, on_hand: int, warehouse: int = 1, **fields: object) -> Step:
        return self.level("SetStock", warehouse, on_hand=on_hand, **fields)

    def add(self, lot: str, change: int) -> Step:
        return self.level("AdjustStock", change=change, reason="RECEIVE", lots=[{"lot": lot}])

    def lot(self, method: str, lot: str) -> Step:
        return Step(method, {"sku": self.sku, "lot": lot})

    def order(self, method: str, quantity: int = 0, warehouse: int = 1, **fields: object) -> Step:
        lines = {"lines": self.lines(quantity, warehouse)} if quantity else {}
        return Step(method, {"order_id": self.sku, **lines, **fields})

    def expect(self, quantity: int, warehouse: int = 1, **fields: object) -> Step:
        delivery = {"transfer_id": self.sku, "to_warehouse": warehouse, "from_outside": True}
        return Step("ShipTransfer", {**delivery, "lines": self.lines(quantity), **fields})

    def transfer(self, method: str) -> Step:
        return Step(method, {"transfer_id": self.sku})


def refused(step: Step, verdict: str) -> Step:
    return dataclasses.replace(step, verdict=verdict)


def cancellations(prefix: str) -> list[Case]:
    cases = []
    for name, sold in (("shipped", 5), ("final", 2), ("released-first", 2), ("shipped-first", 2), ("returned", 0)):
        c = Calls(f"{prefix}cancel-{name}")
        shipment = {
            "final": [c.order("Deduct", 2, final=True)],
            "released-first": [c.order("Release", 3), c.order("Deduct", 2)],
            "shipped-first": [c.order("Deduct", 2), c.order("Release", 3)],
        }.get(name, [c.order("Deduct")])
        steps = [refused(c.order("Cancel"), "ORDER_CONFLICT"), *([] if sold else [c.order("ReturnOrder", all=True)])]
        given = [c.set(10), c.order("Reserve", 5, confirm=True), *shipment]
        cases.append(Case(c.sku, given, steps, {1: Level(10 - sold, 10 - sold)}))
    c = Calls(f"{prefix}cancel-unconfirmed")
    given = [c.set(10), c.order("Reserve", 5), c.order("Deduct")]
    return [*cases, Case(c.sku, given, [c.order("Cancel")], {1: Level(10, 10)})]


def retirements(prefix: str) -> list[Case]:
    def case(name: str, steps: Any, levels: dict[int, Level]) -> Case:  # noqa: ANN401
        c = Calls(f"{prefix}retired-{name}")
        return Case(c.sku, [c.set(10), c.level("RetireSku")], steps(c), {1: Level(10, 0, True)} | levels)

    c = Calls(f"{prefix}retired-in-one")
    return [
        case("set", lambda c: [c.set(12)], {1: Level(12, 0, True)}),
        case("observed", lambda c: [c.set(12, as_of=NOW)], {1: Level(12, 0, True)}),
        case("reactivated", lambda c: [c.set(12, reactivate=True)], {1: Level(12, 12)}),
        case("new-level", lambda c: [c.set(7, 2)], {2: Level(7, 0, True)}),
        case("new-active-level", lambda c: [c.set(7, 2, reactivate=True)], {2: Level(7, 7)}),
        case("delivery", lambda c: [c.expect(7, 2), c.transfer("ReceiveTransfer")], {2: Level(7, 0, True)}),
        case(
            "forced-sale",
            lambda c: [c.order("DeductNow", 1, 2, force=True), c.order("ReturnOrder", all=True), c.set(3, 2)],
            {2: Level(3, 0, True)},
        ),
        Case(
            c.sku,
            [c.set(10), c.set(4, 3), c.level("RetireSku")],
            [c.set(7, 2)],
            {1: Level(10, 0, True), 2: Level(7, 7), 3: Level(4, 4)},
        ),
    ]


def deliveries(prefix: str) -> list[Case]:
    def case(name: str, ending: str, steps: Any, levels: dict[int, Level]) -> Case:  # noqa: ANN401
        c = Calls(f"{prefix}delivery-{name}")
        return Case(c.sku, [c.expect(50), c.transfer(ending)], steps(c, c.transfer("ReceiveTransfer")), levels)

    return [
        case("twice", "ReceiveTransfer", lambda c, _: [refused(c.expect(50), "ALREADY_EXISTS")], {1: Level(50, 50)}),
        case("installment", "ReceiveTransfer", lambda c, end: [c.expect(20, reuse_id=True), end], {1: Level(70, 70)}),
        case(
            "elsewhere", "ReceiveTransfer", lambda c, end: [c.expect(20, 2), end], {1: Level(50, 50), 2: Level(20, 20)}
        ),
        case("cancelled", "CancelTransfer", lambda c, end: [c.expect(50), end], {1: Level(50, 50)}),
    ]


def recalls(prefix: str) -> list[Case]:
    def case(name: str, lots: Sequence[str], step: Any, level: Level) -> Case:  # noqa: ANN401
        c = Calls(f"{prefix}recall-{name}")
        given = [c.set(0), c.add("AB-123", 3), *(c.lot("PutLot", lot) for lot in lots), c.lot("BlockLot", "AB-123")]
        return Case(c.sku, given, [step(c)], {1: level})

    counted = [{"lot": "AB-123", "quantity": 3}, {"lot": "AB.123", "quantity": 4}]
    return [
        case("new-lot", [], lambda c: refused(c.add("AB123", 4), "LOT_CONFLICT"), Level(3, 0)),
        case("counted-lot", [], lambda c: refused(c.set(7, lots=counted), "LOT_CONFLICT"), Level(3, 0)),
        case("existing-lot", ["AB123"], lambda c: c.add("AB123", 4), Level(7, 4)),
        case("other-lot", [], lambda c: c.add("AB124", 4), Level(7, 4)),
    ]


NOW = "now"  # stands for the time at which a step is sent


def cases(prefix: str = "") -> list[Case]:
    """All cases. With different prefixes, several interfaces can share one ledger."""
    return [*cancellations(prefix), *retirements(prefix), *deliveries(prefix), *recalls(prefix)]


def complete_request(step: Step) -> dict[str, Any]:
    """The step's request with a new request id, and with the present time."""
    time = {"as_of": harness.instant()} if step.request.get("as_of") == NOW else {}
    return step.request | time | {"request_id": str(uuid.uuid4())}


def post(address: str, method: str, request: dict[str, Any]) -> dict[str, Any]:
    """Makes a call as plain JSON. The reply to a refusal has an HTTP error status."""
    url = f"http://{address}/holdfast.v1.Ledger/{method}"
    call = urllib.request.Request(url, json.dumps(request).encode(), {"Content-Type": "application/json"})  # noqa: S310
    try:
        with urllib.request.urlopen(call, timeout=harness.seconds(30)) as reply:  # noqa: S310
            return dict(json.load(reply))
    except urllib.error.HTTPError as refusal:
        with refusal:
            return dict(json.load(refusal))


def send_json(address: str, step: Step) -> str:
    """Returns the verdict, or the whole reply if it has none."""
    reply = post(address, step.method, complete_request(step))
    return str(reply.get("verdict", reply))


def levels_of(address: str, sku: str) -> dict[int, Level]:
    (total,) = post(address, "SumStock", {"skus": [sku]})["sums"]
    stocks = [place["stock"] for place in total["places"]]
    return {each["warehouse"]: Level(int(each["onHand"]), int(each["available"]), each["retired"]) for each in stocks}
