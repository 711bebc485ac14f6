"""A mock of S3 on loopback, for what a real server cannot be made to do: throttle, stall, lock objects, expire keys.

It verifies Signature Version 4 and the checksums of every request, independently of libcurl.
"""

import base64
import dataclasses
import datetime
import hashlib
import hmac
import http.server
import re
import secrets
import ssl
import threading
import urllib.parse
from collections.abc import Callable
from xml.sax.saxutils import escape

BUCKET = "backups"
REGION = "eu-test-1"
PAGE_SIZE = 5
AUTHORIZATION = re.compile(r"AWS4-HMAC-SHA256 Credential=([^/]+)/(\S+?), ?SignedHeaders=(\S+?), ?Signature=(\w+)")
# Faults that are not error responses.
STALL = "stall"  # no response, until the mock is closed
RESET = "reset"  # the connection is closed without a response
TRUNCATE = "truncate"  # it is closed in the middle of the body


class S3Error(Exception):
    def __init__(self, status: int, code: str) -> None:
        super().__init__(code)
        self.status = status
        self.code = code


@dataclasses.dataclass
class Key:
    """Temporary credentials."""

    id: str = dataclasses.field(default_factory=lambda: secrets.token_hex(8))
    secret: str = dataclasses.field(default_factory=lambda: secrets.token_urlsafe(24))
    session_token: str = dataclasses.field(default_factory=lambda: secrets.token_urlsafe(64))
    has_expired: bool = False

    def profile(self) -> str:
        return (
            f"[default]\naws_access_key_id = {self.id}\naws_secret_access_key = {self.secret}\n"
            f"aws_session_token = {self.session_token}\n"
        )


def quote(text: str) -> str:
    return urllib.parse.quote(text, safe="")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "S3Mock"

    def log_message(self, *arguments: object) -> None:
        pass

    def serve(self) -> None:
        mock = self.server
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _, query = self.path.partition("?")
        parameters = dict(urllib.parse.parse_qsl(query, keep_blank_values=True))
        fault = None
        try:
            with mock.lock:
                name = self.object_name(path)
                self.authenticate(path, parameters, body)
                fault = mock.fault(self.command, name)
                if isinstance(fault, S3Error):
                    raise fault
                status, content = self.execute(name, parameters, body)
        except S3Error as error:
            mock.refusals.append(error.code)
            status, content = error.status, f"<Error><Code>{error.code}</Code></Error>".encode()
        if fault == STALL:
            mock.closed.wait()
        if fault not in (STALL, RESET):
            self.send_response(status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content[: len(content) // 2] if fault == TRUNCATE else content)
        self.close_connection = isinstance(fault, str)

    do_GET = do_PUT = do_DELETE = serve  # noqa: N815

    def object_name(self, path: str) -> str:
        if self.headers["Host"].startswith(f"{BUCKET}."):
            return path[1:]
        if self.server.requires_virtual_hosts:
            raise S3Error(403, "SecondLevelDomainForbidden")
        if not path.startswith(f"/{BUCKET}/"):
            raise S3Error(404, "NoSuchBucket")
        return path.removeprefix(f"/{BUCKET}/")

    def authenticate(self, path: str, parameters: dict[str, str], body: bytes) -> None:
        found = AUTHORIZATION.fullmatch(self.headers.get("Authorization", ""))
        key = self.server.keys.get(found[1]) if found else None
        if found is None or key is None:
            raise S3Error(403, "InvalidAccessKeyId")
        time = self.headers["X-Amz-Date"]
        scope = f"{time[:8]}/{REGION}/s3/aws4_request"
        signed = sorted(found[3].split(";"))
        required = {name for name in map(str.lower, self.headers) if name.startswith("x-amz-")} | {"host"}
        request = [
            self.command,
            path,
            "&".join(f"{quote(name)}={quote(value)}" for name, value in sorted(parameters.items())),
            "".join(f"{name}:{self.headers[name]}\n" for name in signed),
            ";".join(signed),
            hashlib.sha256(body).hexdigest(),
        ]
        text = "\n".join(["AWS4-HMAC-SHA256", time, scope, hashlib.sha256("\n".join(request).encode()).hexdigest()])
        signature = f"AWS4{key.secret}".encode()
        for part in (*scope.split("/"), text):
            signature = hmac.digest(signature, part.encode(), "sha256")
        if found[2] != scope or found[4] != signature.hex() or not required <= set(signed):
            raise S3Error(403, "SignatureDoesNotMatch")
        if self.headers.get("X-Amz-Security-Token") != key.session_token:
            raise S3Error(400, "InvalidToken")
        if key.has_expired:
            raise S3Error(400, "ExpiredToken")

    def execute(self, name: str, parameters: dict[str, str], body: bytes) -> tuple[int, bytes]:
        objects = self.server.objects
        if self.command == "PUT":
            self.check_write(name, body)
            objects[name] = (body, datetime.datetime.now(datetime.UTC))
            return 200, b""
        if self.command == "DELETE":  # with Object Lock, a delete marker hides the retained version
            self.server.deleted += [name] if objects.pop(name, None) else []
            return 204, b""
        if parameters.get("list-type") == "2":
            return 200, self.listing(parameters["prefix"], parameters.get("continuation-token", ""))
        if name not in objects:
            raise S3Error(404, "NoSuchKey")
        return 200, objects[name][0]

    def check_write(self, name: str, body: bytes) -> None:
        checksum = self.headers.get("Content-MD5")
        if checksum is None and self.server.has_object_lock:
            raise S3Error(400, "InvalidRequest")
        if checksum is not None and base64.b64decode(checksum, validate=True) != hashlib.md5(body).digest():
            raise S3Error(400, "BadDigest")
        if "If-None-Match" in self.headers:
            if not self.server.has_conditional_writes:
                raise S3Error(400, "NotImplemented")
            if name in self.server.objects:
                raise S3Error(412, "PreconditionFailed")

    def listing(self, prefix: str, after: str) -> bytes:
        names = sorted(name for name in self.server.objects if name.startswith(prefix) and name > after)
        text = f"<ListBucketResult><IsTruncated>{str(len(names) > PAGE_SIZE).lower()}</IsTruncated>"
        if len(names) > PAGE_SIZE:
            text += f"<NextContinuationToken>{escape(names[PAGE_SIZE - 1])}</NextContinuationToken>"
        for name in names[:PAGE_SIZE]:
            content, written = self.server.objects[name]
            text += f"<Contents><Key>{escape(name)}</Key><Size>{len(content)}</Size>"
            text += f"<LastModified>{written:%Y-%m-%dT%H:%M:%S}.000Z</LastModified></Contents>"
        return f"{text}</ListBucketResult>".encode()


class S3Mock(http.server.ThreadingHTTPServer):
    """Serves one bucket until it is closed. libcurl resolves every name under `localhost` to loopback by itself."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        if tls is not None:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.endpoint = f"{'https' if tls else 'http'}://localhost:{self.server_address[1]}"
        self.lock = threading.Lock()
        self.closed = threading.Event()
        self.keys: dict[str, Key] = {}
        self.key = self.new_key()
        self.objects: dict[str, tuple[bytes, datetime.datetime]] = {}
        self.deleted: list[str] = []
        self.refusals: list[str] = []  # the code of each error response
        self.has_object_lock = False
        self.has_conditional_writes = True
        self.requires_virtual_hosts = False
        # Takes the method and the object's name ("" for a listing) of each authenticated request.
        self.fault: Callable[[str, str], S3Error | str | None] = lambda method, name: None
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.closed.set()
        self.shutdown()
        self.server_close()

    def new_key(self) -> Key:
        key = Key()
        self.keys[key.id] = key
        return key

    @property
    def address(self) -> dict[str, str]:
        """The variables that lead to it, without credentials."""
        return {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": REGION, "no_proxy": "*"}

    @property
    def env(self) -> dict[str, str]:
        return self.address | {
            "AWS_ACCESS_KEY_ID": self.key.id,
            "AWS_SECRET_ACCESS_KEY": self.key.secret,
            "AWS_SESSION_TOKEN": self.key.session_token,
        }

    def url(self, prefix: str) -> str:
        return f"s3://{BUCKET}/{prefix}"
