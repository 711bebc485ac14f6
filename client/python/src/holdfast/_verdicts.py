"""Gives every reply `ok`, `verdict_name` and `raise_for_verdict()`. setup.py declares their types."""

from typing import Any

from holdfast._errors import Error
from holdfast.v1 import ledger_pb2 as pb


def verdict_name(verdict: int) -> str:
    """Returns a name such as "INSUFFICIENT_STOCK", or "VERDICT_99" for a verdict that is newer than this package."""
    value = pb.DESCRIPTOR.enum_types_by_name["Verdict"].values_by_number.get(verdict)
    return f"VERDICT_{verdict}" if value is None else str(value.name)


class VerdictError(Error):
    """The ledger refused a command, or did not find what a read asked for. Raised only by `raise_for_verdict()` and the iterators.

    `verdict`, `verdict_name` and `failed_lines` describe the refusal; in a batch, the first one. `reply` is the whole reply.
    """

    def __init__(self, reply: Any) -> None:
        super().__init__(reply)
        self.reply = reply
        self.verdict, cause = _decision(reply)
        self.verdict_name = verdict_name(self.verdict)
        self.failed_lines: list[pb.FailedLine] = list(getattr(cause, "failed_lines", ()))
        self._message: str = getattr(cause, "message", "")

    def __str__(self) -> str:
        return f"{self.verdict_name}: {self._message}" if self._message else self.verdict_name


def _decision(reply: Any) -> tuple[int, Any]:
    """Returns the verdict of the reply as a whole, and the message that has it."""
    if isinstance(reply, pb.CheckStockResponse) and not reply.available:
        return (reply.failed_lines[0].reason if reply.failed_lines else pb.VERDICT_UNSPECIFIED), reply
    if getattr(reply, "verdict", pb.OK) != pb.OK:
        return reply.verdict, reply
    lists = [getattr(reply, field.name) for field in reply.DESCRIPTOR.fields if field.message_type and "verdict" in field.message_type.fields_by_name]
    refused = [member for members in lists if not hasattr(members, "DESCRIPTOR") for member in members if member.verdict != pb.OK]
    if not refused:
        return pb.OK, reply
    cause = min(refused, key=lambda member: member.verdict == pb.BATCH_REFUSED)
    return cause.verdict, cause


def _ok(reply: Any) -> bool:
    """True if the verdict is OK: in a batch, that of every member. For CheckStock, true if the lines are available."""
    return _decision(reply)[0] == pb.OK


def _verdict_name(reply: Any) -> str:
    """The name of the verdict: in a batch, that of the first refusal."""
    return verdict_name(_decision(reply)[0])


def _raise_for_verdict(reply: Any) -> Any:
    """Raises VerdictError unless the reply is `ok`. Returns the reply."""
    if not _ok(reply):
        raise VerdictError(reply)
    return reply


for _name, _described in pb.DESCRIPTOR.message_types_by_name.items():
    if _name.endswith("Response") or "verdict" in _described.fields_by_name:
        _class = getattr(pb, _name)
        _class.ok = property(_ok)
        _class.verdict_name = property(_verdict_name)
        _class.raise_for_verdict = _raise_for_verdict
