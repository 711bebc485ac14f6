"""A ledger that is small enough to read, for fake nodes: stocks, orders, and Holdfast's rules about what is asked again.

One request id is one request. Whoever sends it again gets the first answer; with other contents it is IDEMPOTENCY_MISMATCH. Grants are kept always,
and so is what becomes of a stock's commands. The refusal of a command on an order is kept only if that attempt says `resent`: this is how the real
ledger does it (docs/internals/decisions.md, 12), so a client that forgets the word sees an earlier attempt granted after all.
"""

import threading

from google.protobuf import json_format
from holdfast.v1 import ledger_pb2 as pb


class Unknown(Exception):
    """A method that this ledger does not have."""


class Malformed(Exception):
    """What a node refuses as INVALID_ARGUMENT."""


class Ledger:
    def __init__(self, **stocks):
        self.changed = threading.Condition()
        self.stocks = dict(stocks)  # by SKU: units that nobody holds
        self.orders = {}  # by id: {SKU: quantity}, while they are held
        self.events = []
        self._answers = {}  # by request id: the request, and its answer
        self._index = 0

    def happen(self, count):
        """So many units of A come, one by one."""
        with self.changed:
            for _ in range(count):
                self._index += 1
                self.stocks["A"] += 1
                self._tell(pb.HistoryRow.ADJUST, "A", 1)
            self.changed.notify_all()

    def read(self, method, request):
        if method == "GetAvailability":
            with self.changed:
                return pb.GetAvailabilityResponse(available=[self.stocks.get(sku, 0) for sku in request.skus], log_index=self._index)
        if method != "GetStock":
            raise Unknown(method)
        with self.changed:
            if request.sku not in self.stocks:
                return pb.GetStockResponse(verdict=pb.SKU_NOT_FOUND, log_index=self._index)
            stock = pb.Stock(sku=request.sku, warehouse=1, on_hand=self.stocks[request.sku], available=self.stocks[request.sku])
            return pb.GetStockResponse(verdict=pb.OK, stock=stock, log_index=self._index)

    def execute(self, method, request):
        """The answer to a command, which is an Execute or another one."""
        if method == "Execute":
            return pb.ExecuteResponse(results=self._execute_each(request))
        rule = {"SetStock": self._set, "AdjustStock": self._adjust, "Reserve": self._reserve, "Deduct": self._end, "Release": self._end}.get(method)
        if rule is None:
            raise Unknown(method)
        with self.changed:
            return self._once(method, request, rule)

    def _execute_each(self, batch):
        """One by one, atomic or not: cases with an atomic one have no command in it that is refused."""
        results = []
        for number, command in enumerate(batch.commands):
            kind = command.WhichOneof("command")
            one = type(getattr(command, kind))()
            one.CopyFrom(getattr(command, kind))
            if bool(batch.request_id) != batch.atomic or bool(one.request_id) == batch.atomic:
                raise Malformed("an atomic Execute has one request_id, and any other one for each command")
            one.resent |= batch.resent
            if batch.atomic:
                one.request_id = f"{batch.request_id}/{number}"
                one.requested_at.CopyFrom(batch.requested_at)
            results.append(self.execute("".join(part.capitalize() for part in kind.split("_")), one))
        return results

    def _once(self, method, request, rule):
        resent = request.resent
        same = type(request)()
        same.CopyFrom(request)
        same.ClearField("resent")
        if not request.request_id or not request.HasField("requested_at"):
            raise Malformed("a command without request_id or requested_at")
        if request.request_id in self._answers:
            first, answer = self._answers[request.request_id]
            if first != same:
                return pb.CommandResult(verdict=pb.IDEMPOTENCY_MISMATCH, message=f"the first was {json_format.MessageToJson(first)}")
            again = pb.CommandResult()
            again.CopyFrom(answer)
            again.replayed = True
            return again
        self._index += 1
        result = pb.CommandResult(verdict=rule(request), log_index=self._index)
        result.message = pb.Verdict.Name(result.verdict)
        if result.verdict == pb.OK or resent or method.endswith("Stock"):
            self._answers[request.request_id] = (same, result)
        self.changed.notify_all()
        return result

    def _tell(self, op, sku, change):
        after = self.stocks[sku]
        row = pb.HistoryRow(log_index=self._index, op=op, on_hand_change=change, on_hand_before=after - change, on_hand_after=after)
        self.events.append(pb.WatchEvent(position=f"at-{len(self.events) + 1}", sku=sku, warehouse=1, change=row))

    def _set(self, request):
        change = request.on_hand - self.stocks.get(request.sku, 0)
        self.stocks[request.sku] = request.on_hand
        self._tell(pb.HistoryRow.SET, request.sku, change)
        return pb.OK

    def _adjust(self, request):
        if request.sku not in self.stocks:
            return pb.SKU_NOT_FOUND
        self.stocks[request.sku] += request.change
        self._tell(pb.HistoryRow.ADJUST, request.sku, request.change)
        return pb.OK

    def _reserve(self, request):
        lines = {line.sku: line.quantity for line in request.lines}
        if request.order_id in self.orders:
            return pb.OK if self.orders[request.order_id] == lines else pb.ORDER_CONFLICT
        if any(self.stocks.get(sku, 0) < quantity for sku, quantity in lines.items()):
            return pb.INSUFFICIENT_STOCK
        for sku, quantity in lines.items():
            self.stocks[sku] -= quantity
        self.orders[request.order_id] = lines
        return pb.OK

    def _end(self, request):
        lines = self.orders.pop(request.order_id, None)
        if lines is None:
            return pb.ORDER_NOT_FOUND
        if isinstance(request, pb.ReleaseRequest):
            for sku, quantity in lines.items():
                self.stocks[sku] += quantity
        return pb.OK
