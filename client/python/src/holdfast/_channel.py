"""What both clients say to grpc: its options, TLS, who calls, and how its answers are read."""

import pathlib
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

import grpc
from google.protobuf.message import DecodeError

from holdfast._errors import Denied
from holdfast._methods import Method
from holdfast._rules import End

OPTIONS = [
    ("grpc.enable_retries", 0),  # the client does it, and says so
    ("grpc.enable_http_proxy", 0),
    ("grpc.keepalive_time_ms", 10_000),  # a machine that is gone closes no connection: ask it
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),  # newer releases go by this one, and else wait for a minute
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.initial_reconnect_backoff_ms", 100),  # a node that is back is found soon
    ("grpc.max_reconnect_backoff_ms", 1_000),
    ("grpc.max_receive_message_length", 16 << 20),  # as much as nodes send
]

CLOSED = "the client was closed before a reply arrived"

type Token = str | Callable[[], str] | None


@dataclass(frozen=True)
class Tls:
    """Files in PEM, read when the client is opened. Nodes must show a certificate that has the host of their address."""

    ca_file: str | None = None  # whose certificates nodes must have; None: of those that grpc trusts
    certificate_file: str | None = None  # who this client is, for nodes that ask
    key_file: str | None = None

    def credentials(self) -> Any:
        return grpc.ssl_channel_credentials(_read(self.ca_file), _read(self.key_file), _read(self.certificate_file))


def _read(name: str | None) -> bytes | None:
    return None if name is None else pathlib.Path(name).read_bytes()


class Caller:
    """Who calls: a token, a function that gives one, or a file that is read anew for each attempt."""

    def __init__(self, token: Token, token_file: str | None) -> None:
        if token is not None and token_file is not None:
            raise ValueError("token and token_file are mutually exclusive")
        self._token = token if token_file is None else lambda: pathlib.Path(token_file).read_text().strip()

    def metadata(self) -> list[tuple[str, str]]:
        """Raises Denied where no token is to be had. The token itself is in no message."""
        try:
            token = self._token() if callable(self._token) else self._token
        except Exception as error:  # the program's own code
            raise Denied(f"cannot get the token: {error}") from error
        if token is None:
            return []
        if not isinstance(token, str) or not re.fullmatch("[!-~]{1,8192}", token):
            raise Denied("invalid token: it must be 1 to 8192 ASCII characters without spaces")
        return [("authorization", f"Bearer {token}")]


def read_answer(method: Method, body: bytes, metadata: Iterable[Any]) -> End:
    try:
        reply = method.reply.FromString(body)
    except DecodeError as error:
        return End(words=f"cannot parse the reply: {error}")
    return End(reply, metadata=_texts(metadata))


def read_bytes(body: bytes, metadata: Iterable[Any]) -> End:
    return End(body, metadata=_texts(metadata))


def read_event(method: Method, body: bytes) -> Any:
    """The event, or the End of a stream that has sent none. To go on from no position would leave a gap."""
    read = read_answer(method, body, ())
    if read.reply is None:
        return read
    return read.reply if read.reply.position else End(words="invalid event: it has no position")


def read_failure(error: Any) -> End:
    metadata = [*(error.initial_metadata() or ()), *(error.trailing_metadata() or ())]
    return End(code=error.code(), words=error.details() or "", metadata=_texts(metadata))


def _texts(metadata: Iterable[Any] | None) -> dict[str, str]:
    return {key: value for key, value in metadata or () if isinstance(value, str)}
