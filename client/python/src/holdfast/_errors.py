"""Exceptions for calls that get no verdict. The type indicates whether the command may have been executed."""

from typing import Any


class Error(Exception):
    """Base class. Except for VerdictError, it means that the call ended without a verdict."""


class NotExecuted(Error):
    """The command was not executed and can be retried."""


class Unreachable(NotExecuted):
    """No node accepted the command, or answered the read, before the deadline."""


class Overloaded(NotExecuted):
    """The cluster is overloaded."""


class OutcomeUnknown(Error):
    """The command may have been executed.

    `request` is the message as it was sent, with its id and time. Pass it to the same method, now or after a restart,
    to get the result. It is executed only once.
    """

    def __init__(self, message: str, request: Any) -> None:
        super().__init__(message, request)
        self.request = request

    def __str__(self) -> str:
        return str(self.args[0])


class Invalid(Error, ValueError):
    """The request is invalid and was not executed. Retrying does not help."""


class Denied(Error):
    """Not executed: the client lacks a valid token or a required role."""


class Unsupported(Error):
    """Not executed: the node does not support this call."""


class Refused(Error):
    """Not executed: the cluster's current state does not allow it. The message has the reason."""


class OutOfRange(Error):
    """A watch cannot resume without a gap. Start a new one and reconcile your data."""


class Closed(Error):
    """The client was closed before a reply arrived.

    `request` is set, as in OutcomeUnknown, if the command may have been executed. Otherwise it is None.
    """

    def __init__(self, message: str, request: Any | None = None) -> None:
        super().__init__(message, request)
        self.request = request
        self.may_have_been_executed = request is not None

    def __str__(self) -> str:
        return str(self.args[0])


class Cancelled(Error):
    """The cause of the CancelledError that ends a cancelled AsyncClient call. Has the same fields as Closed."""

    def __init__(self, message: str, request: Any | None = None) -> None:
        super().__init__(message, request)
        self.request = request
        self.may_have_been_executed = request is not None

    def __str__(self) -> str:
        return str(self.args[0])

    @staticmethod
    def of(error: BaseException | None) -> Cancelled | None:
        """Extracts the cause from a CancelledError or asyncio TimeoutError. Returns None if no call was in flight."""
        while error is not None and not isinstance(error, Cancelled):
            error = error.__cause__
        return error
