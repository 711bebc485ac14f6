"""Client for Holdfast, a replicated stock ledger.

    import holdfast

    with holdfast.Client("10.0.0.1:7070,10.0.0.2:7070,10.0.0.3:7070") as ledger:
        result = ledger.reserve(order_id="order-17", lines=[{"sku": "TEAPOT", "quantity": 1}])
        if result.ok: ...

Each ledger call is a method that takes the request's fields as keyword arguments. Refusals are returned as verdicts:
check `ok`, or call `raise_for_verdict()`. The type of an exception indicates whether the command may have been executed.
For asyncio, use AsyncClient.
"""

from holdfast._asyncio import AsyncClient, AsyncWatch
from holdfast._channel import Tls
from holdfast._errors import (
    Cancelled,
    Closed,
    Denied,
    Error,
    Invalid,
    NotExecuted,
    OutcomeUnknown,
    OutOfRange,
    Overloaded,
    Refused,
    Unreachable,
    Unsupported,
)
from holdfast._sync import Client, Watch
from holdfast._verdicts import VerdictError, verdict_name
from holdfast.v1.ledger_pb2 import Verdict

__all__ = [
    "AsyncClient",
    "AsyncWatch",
    "Cancelled",
    "Client",
    "Closed",
    "Denied",
    "Error",
    "Invalid",
    "NotExecuted",
    "OutOfRange",
    "OutcomeUnknown",
    "Overloaded",
    "Refused",
    "Tls",
    "Unreachable",
    "Unsupported",
    "Verdict",
    "VerdictError",
    "Watch",
    "verdict_name",
]
