"""Uploads a file to a node as the console does: a Connect client stream over HTTP/1.1."""

import http.client
import json
import struct
from typing import Any

from harness import seconds

PATH = "/holdfast.console.Tables/ReadTable"
PART_BYTES = 256 << 10
PREFIX = struct.Struct(">BI")
END_OF_STREAM = 2


class UploadError(Exception):
    def __init__(self, code: str, message: str) -> None:
        super().__init__(f"{code}: {message}")
        self.code = code


def request_line(**changes: object) -> bytes:
    request = {"protocol": 2, "name": "stock.csv", "purpose": "import", "options": {}, "zones": ["UTC"]}
    return json.dumps({**request, "warehouses": [], **changes}).encode() + b"\n"


def body_of(content: bytes) -> bytes:
    parts = (content[start : start + PART_BYTES] for start in range(0, len(content), PART_BYTES))
    return b"".join(PREFIX.pack(0, len(part)) + part for part in parts)


class Upload:
    """Sends the headers at once, and the content in send()."""

    def __init__(self, address: str, content: bytes, headers: dict[str, str] | None = None) -> None:
        self.body = body_of(content)
        self.connection = http.client.HTTPConnection(address, timeout=seconds(60))
        self.connection.putrequest("POST", PATH)
        usual = {"Content-Type": "application/connect+proto", "Content-Length": str(len(self.body))}
        for name, value in {**usual, **(headers or {})}.items():
            self.connection.putheader(name, value)
        self.connection.endheaders()

    def send(self) -> "Upload":
        self.connection.send(self.body)
        return self

    def result(self) -> Any:
        return json.loads(self.message())

    def message(self) -> bytes:
        """Returns the reply's message, or raises the error that ends the stream."""
        try:
            body = self.connection.getresponse().read()
        finally:
            self.connection.close()
        reply = b"null"
        while body:
            flags, length = PREFIX.unpack_from(body)
            message = body[PREFIX.size : PREFIX.size + length]
            body = body[PREFIX.size + length :]
            if flags != END_OF_STREAM:
                reply = message
            elif error := json.loads(message).get("error"):
                raise UploadError(error["code"], error["message"])
        return reply


def read_table(address: str, content: bytes, **request: object) -> Any:
    return Upload(address, request_line(**request) + content).send().result()
