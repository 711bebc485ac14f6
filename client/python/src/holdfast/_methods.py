"""The ledger's calls, as ledger.proto describes them: what is a command, what its identity stands in, and what must not be left out."""

import datetime
import re
from collections.abc import Iterable, Mapping
from typing import Any

from google.protobuf import descriptor_pb2, duration_pb2, timestamp_pb2

from holdfast import _errors as errors
from holdfast._fields import REJECTIONS, find_problem
from holdfast.v1 import ledger_pb2 as pb

# Numbers of which 0 is allowed and destroys something, and lists of which none means all there is: who has forgotten the one, or found nothing for
# the other, would empty a stock or release a whole order.
_NEEDED = {"set_stock": "on_hand", "put_quota": "quantity"}
_LINES_OR_ABSENT = ("release", "deduct", "return_order", "receive_transfer", "open_count", "post_count")


class Method:
    def __init__(self, described: Any) -> None:
        self.name: str = described.name
        self.python_name = re.sub(r"(?<!^)(?=[A-Z])", "_", self.name).lower()
        self.path = f"/{described.containing_service.full_name}/{self.name}"
        self.request = getattr(pb, described.input_type.name)
        self.reply = getattr(pb, described.output_type.name)
        self.is_read = described.GetOptions().idempotency_level == descriptor_pb2.MethodOptions.NO_SIDE_EFFECTS
        self.is_stream = described.output_type is pb.WatchEvent.DESCRIPTOR
        self.selects_lines = self.python_name in _LINES_OR_ABSENT
        self.items = _items_field(described)

    def message(self, request: Any | None, fields: Mapping[str, Any]) -> Any:
        """The request, given as one or by its fields."""
        if request is not None:
            if fields or not isinstance(request, self.request):
                raise errors.Invalid(f"{self.python_name}: pass one {self.request.__name__}, or its fields as keyword arguments")
            return request
        try:
            fields = {name: _as_message(name, value) for name, value in fields.items()}  # an iterator can be read only once
            fields = _checked(self.python_name, fields)
            return self.request(**fields)
        except errors.Invalid:
            raise
        except REJECTIONS as error:
            raise errors.Invalid(f"{self.python_name}: {find_problem(self.request, fields) or error}") from None

    def message_for_all(self, request: Any | None, fields: Mapping[str, Any]) -> Any:
        if fields.get("lines") is not None or getattr(request, "lines", None):
            raise errors.Invalid(f"{self.python_name}_all takes no lines. To select lines, use {self.python_name}_lines.")
        message = self.message(request, fields)
        if self.request is not pb.ReturnOrderRequest:
            return message
        whole = pb.ReturnOrderRequest()
        whole.CopyFrom(message)  # the caller's request stays unchanged
        whole.all = True
        return whole

    def message_for_lines(self, request: Any | None, fields: Mapping[str, Any]) -> Any:
        fields = {name: _as_message(name, value) for name, value in fields.items()}
        if not fields.get("lines") and not getattr(request, "lines", None):
            raise errors.Invalid(f"{self.python_name}_lines: lines is missing or empty. To select all lines, use {self.python_name}_all.")
        return self.message(request, fields)

    def identified(self, request: Any) -> Iterable[Any]:
        """The messages that need an identity: the command, each of a batch, or an atomic batch as one."""
        if self.name != "Execute" or request.atomic:
            return [request]
        return [getattr(command, command.WhichOneof("command")) for command in request.commands if command.WhichOneof("command")]

    def is_stale(self, request: Any) -> bool:
        """Any node can answer as well."""
        return self.is_read and (getattr(request, "consistency", pb.LINEARIZABLE) == pb.STALE or self.is_bounded(request))

    def is_bounded(self, request: Any) -> bool:
        """Whether max_age bounds the read. In a STALE report it limits only the reuse of a result."""
        if "max_age" not in request.DESCRIPTOR.fields_by_name or not request.HasField("max_age"):
            return False
        return self.name != "GetReport" or bool(request.consistency != pb.STALE)

    def has_verdict(self, request: Any, reply: Any) -> bool:
        """What a node has answered says so; another message, or none, does not."""
        if reply is None:
            return False
        if isinstance(reply, pb.ExecuteResponse):
            return len(reply.results) == len(request.commands) and all(result.verdict for result in reply.results)
        return "verdict" not in reply.DESCRIPTOR.fields_by_name or reply.verdict != pb.VERDICT_UNSPECIFIED


def _items_field(described: Any) -> str:
    """The list in the reply of a paginated read, or "" for any other method."""
    if "page_token" not in described.input_type.fields_by_name:
        return ""
    reply = descriptor_pb2.DescriptorProto()
    described.output_type.CopyToProto(reply)
    return next((field.name for field in reply.field if field.label == field.LABEL_REPEATED), "")


def _checked(kind: str, given: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of a call, or of a command in a batch, as protobuf takes them. Only here can what is absent be told from 0."""
    fields = {name: _as_message(name, value) for name, value in given.items()}
    lines = fields.get("lines")
    if isinstance(fields.get("skus"), (str, Mapping)):  # protobuf would take each letter or key for a SKU
        raise errors.Invalid(f"{kind}: skus must be a list, such as ['TEAPOT']")
    if kind in _NEEDED:
        _require_quantity(fields.get(_NEEDED[kind]), f"{kind}: {_NEEDED[kind]} is required")
    for mark in ("damaged", "inspection") if kind == "set_stock" else ():
        if isinstance(fields.get(mark), bool):  # 0 would put the marked units back on sale
            raise errors.Invalid(f"{kind}: {mark} must be an int, not {fields[mark]}")
    if kind in _LINES_OR_ABSENT and lines is not None and not lines:
        raise errors.Invalid(f"{kind}: lines is empty. To select all lines, omit it, or use return_order_all for a return.")
    if kind == "submit_count":
        _require_quantities(lines, f"{kind}: every line requires a quantity")
    for name in ("purchase_limits", "lots"):
        if isinstance(fields.get(name), list):
            fields[name] = [_with_times(part) for part in fields[name]]
    if kind in ("set_stock", "submit_count"):
        _require_quantities(fields.get("lots"), f"{kind}: every lot requires a quantity")
    if kind == "execute":
        if isinstance(fields.get("commands"), (str, Mapping)) and fields["commands"]:
            raise errors.Invalid(f"{kind}: commands must be a list, such as [{{'reserve': {{...}}}}]")
        fields["commands"] = [_checked_command(command) for command in fields.get("commands") or ()]
    return fields


def _require_quantity(value: Any, requirement: str) -> None:
    """Some releases of protobuf would read a bool as 0 or 1. All of them reject a string."""
    if value is None:
        raise errors.Invalid(requirement)
    if isinstance(value, bool):
        raise errors.Invalid(f"{requirement}; it must be an int, not {value}")


def _require_quantities(parts: Any, requirement: str) -> None:
    for part in parts or ():
        if isinstance(part, Mapping):
            _require_quantity(part.get("quantity"), requirement)


def _checked_command(command: Any) -> Any:
    if not isinstance(command, Mapping):
        return command
    return {kind: _checked(kind, fields) if isinstance(fields, Mapping) else fields for kind, fields in command.items()}


def _with_times(part: Any) -> Any:
    """Converts the times in a nested message that is given as a dict."""
    return {name: _as_message(name, value) for name, value in part.items()} if isinstance(part, dict) else part


def _as_message(name: str, value: Any) -> Any:
    """Times as Python has them, for every release of protobuf; lists that can be looked at twice."""
    if isinstance(value, datetime.datetime):
        if value.utcoffset() is None:
            raise errors.Invalid(
                f"{name} has no time zone. Use datetime.now(timezone.utc), or call replace(tzinfo=timezone.utc) on a time in UTC, "
                "or astimezone() on a local time."
            )
        moment = timestamp_pb2.Timestamp()
        moment.FromDatetime(value.astimezone(datetime.UTC).replace(tzinfo=None))
        return moment
    if isinstance(value, datetime.timedelta):
        duration = duration_pb2.Duration()
        duration.FromTimedelta(value)
        return duration
    return value if isinstance(value, (str, bytes, Mapping)) or not isinstance(value, Iterable) else list(value)


METHODS = [Method(described) for described in pb.DESCRIPTOR.services_by_name["Ledger"].methods]
