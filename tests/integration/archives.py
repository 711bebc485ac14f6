"""A running `holdfast archive`, and a real S3 server (SeaweedFS) on loopback."""

import fcntl
import itertools
import json
import os
import pathlib
import re
import secrets
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Mapping
from typing import IO, Any

import harness  # first: it finds grpcio and the stubs

# isort: split
from harness import SOURCES, WORK, seconds, wait_until

from cluster import HOST, new_address

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def environment_with(variables: Mapping[str, str]) -> dict[str, str]:
    """This process's environment without its own Holdfast settings. The harness has replaced its AWS settings."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")}
    return {**kept, "no_proxy": "*", **variables}


def read_archive(
    command: str, destination: object, *options: object, env: Mapping[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    """Runs a subcommand of `holdfast archive`."""
    arguments = [str(each) for each in (harness.HOLDFAST, "archive", command, destination, *options)]
    return subprocess.run(
        arguments, capture_output=True, text=True, timeout=seconds(60), env=environment_with(env or {}), check=False
    )


def timelines(destination: object, env: Mapping[str, str] | None = None) -> list[dict[str, Any]]:
    """What `holdfast archive list` prints, oldest first."""
    run = read_archive("list", destination, "-o", "json", env=env)
    assert run.returncode == 0, run.stderr
    return [json.loads(line) for line in run.stdout.splitlines()]


class Archiver:
    """Can be started again after it has ended. Its output accumulates. A new or empty directory is initialized."""

    def __init__(
        self, endpoints: str, destination: object, *options: object, env: Mapping[str, str] | None = None
    ) -> None:
        directory = WORK.new("archiver")
        self.program = harness.HOLDFAST
        self.endpoints = endpoints
        self.destination = destination
        self.options = options
        self.env = dict(env or {})
        self.metrics_address = new_address()
        self.log_path = directory / "stderr"
        self.output_path = directory / "stdout"
        self.process: subprocess.Popen[bytes] | None = None
        if isinstance(destination, pathlib.Path) and not any(destination.glob("*")):
            initialized = read_archive("init", destination)
            assert initialized.returncode == 0, initialized.stderr

    def start(self) -> None:
        assert self.process is None, "the archiver is already running"
        command = [self.program, "archive", self.destination, "--endpoints", self.endpoints, "-o", "json"]
        command += ["--metrics-address", self.metrics_address, *self.options]
        with self.output_path.open("ab") as output, self.log_path.open("ab") as log:
            self.process = harness.spawn(command, stdout=output, stderr=log, env=environment_with(self.env))

    def kill(self) -> None:
        assert self.process is not None and self.process.poll() is None, f"the archiver has ended: {self.log()}"
        self.process.kill()
        self.wait_exit()

    def wait_exit(self) -> int:
        assert self.process is not None
        status = self.process.wait(seconds(30))
        self.process = None
        assert not harness.crash_lines(self.log_path), self.log()
        return status

    def stop(self) -> None:
        """Sends SIGTERM, if it is running, and expects a clean exit."""
        if self.process is not None:
            self.metrics()  # it catches signals by the time it serves
            self.process.terminate()
            status = self.wait_exit()
            assert status == 0, f"the archiver ended with {status}: {self.log()}"

    def log(self) -> str:
        return self.log_path.read_text()

    def wait_log(self, text: str) -> None:
        wait_until(lambda: text in self.log(), lambda: f"the archiver logs {text!r}: {self.log()}", 30)

    def durable_index(self) -> int:
        """The highest index that it has ever reported as durable; 0 if none."""
        lines = self.output_path.read_text().split("\n")[:-1]
        return max((int(json.loads(line)["durable_index"]) for line in lines), default=0)

    def wait_durable(self, index: int, timeout: float = 30) -> None:
        wait_until(
            lambda: self.durable_index() >= index,
            lambda: f"index {index} is durable, not only {self.durable_index()}: {self.log()}",
            timeout,
        )

    def metrics(self) -> str:
        def fetch() -> str:
            assert self.process is not None and self.process.poll() is None, f"the archiver has ended: {self.log()}"
            try:
                with DIRECT.open(f"http://{self.metrics_address}/metrics", timeout=seconds(10)) as response:
                    return str(response.read().decode())
            except OSError:
                return ""

        return str(wait_until(fetch, "the archiver serves its metrics"))

    def metric(self, name: str) -> float:
        """The sample holdfast_archive_NAME, where NAME may end with labels."""
        match = re.search(rf"(?m)^holdfast_archive_{re.escape(name)} (\S+)$", self.metrics())
        assert match, name
        return float(match[1])


class S3Server:
    """Has one bucket, and checks signatures. Keeps its objects when it is killed and started again."""

    BUCKET = "backups"
    PORTS = ("master.port", "volume.port", "filer.port", "s3.port")

    def __init__(self, directory: pathlib.Path) -> None:
        self.program = tools.conda_program("weed", package="seaweedfs")
        self.directory = directory
        self.process: subprocess.Popen[bytes] | None = None
        self._lock, first_port = self._reserve_ports()
        self.ports = dict(zip([*self.PORTS, *(f"{name}.grpc" for name in self.PORTS)], itertools.count(first_port)))
        self.endpoint = f"http://{HOST}:{self.ports['s3.port']}"
        self.env = {
            "AWS_ENDPOINT_URL": self.endpoint,
            "AWS_REGION": "us-east-1",
            "AWS_ACCESS_KEY_ID": "archiver",
            "AWS_SECRET_ACCESS_KEY": secrets.token_hex(16),
            "no_proxy": "*",
        }
        key = {"accessKey": self.env["AWS_ACCESS_KEY_ID"], "secretKey": self.env["AWS_SECRET_ACCESS_KEY"]}
        identity = {"name": "archiver", "credentials": [key], "actions": ["Admin", "Read", "Write", "List"]}
        (directory / "s3.json").write_text(json.dumps({"identities": [identity]}))
        (directory / "data").mkdir()

    @staticmethod
    def _reserve_ports() -> tuple[IO[str], int]:
        """SeaweedFS names Unix sockets after its ports, so an address of our own is not enough."""
        for port in range(21000, 22000, 10):
            lock = (pathlib.Path(tempfile.gettempdir()) / f"holdfast-s3-{port}.lock").open("w")
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                return lock, port
            except BlockingIOError:
                lock.close()
        raise AssertionError("too many S3 servers are running")

    def url(self, prefix: str) -> str:
        return f"s3://{self.BUCKET}/{prefix}"

    def request(self, method: str, key: str = "", body: bytes = b"") -> int:
        """Sends a signed request for the bucket or an object. Returns the status; 0 if there is no answer."""
        return int(self._curl(method, key, body))

    def fill(self, pattern: str) -> None:
        """Creates an empty object for each key of a curl pattern, such as "name-[1-100]"."""
        statuses = self._curl("PUT", pattern, b"").split()
        assert set(statuses) == {b"200"}, statuses

    def _curl(self, method: str, key: str, body: bytes) -> bytes:
        command = ["curl", "--silent", "--noproxy", "*", "--max-time", "10", "--output", os.devnull]
        command += ["--write-out", "%{http_code} ", "--aws-sigv4", "aws:amz:us-east-1:s3", "--request", method]
        command += ["--user", f"{self.env['AWS_ACCESS_KEY_ID']}:{self.env['AWS_SECRET_ACCESS_KEY']}"]
        command += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        command += ["--header", "Content-Type: application/octet-stream", "--data-binary", "@-"] if body else []
        command.append(f"{self.endpoint}/{self.BUCKET}/{key}".rstrip("/"))
        return subprocess.run(command, input=body, capture_output=True, check=False).stdout

    def start(self) -> None:
        """Returns once it stores objects."""
        options = {
            **self.ports,
            "dir": self.directory / "data",
            "ip": HOST,
            "ip.bind": HOST,
            "master.telemetry": "false",
            "master.electionTimeout": "500ms",
            "master.volumeSizeLimitMB": 256,
            "volume.max": 64,
            "volume.minFreeSpace": 0,
            "s3": "true",
            "s3.config": self.directory / "s3.json",
            "s3.port.iceberg": 0,
        }
        command = [self.program, "server", *(f"-{name}={value}" for name, value in options.items())]
        with (self.directory / "log").open("ab") as log:
            self.process = harness.spawn(command, stdout=log, stderr=log, cwd=self.directory, env=environment_with({}))
        what = f"the S3 server starts; see {self.directory}/log"
        wait_until(lambda: self.request("PUT") in (200, 409), what, 60, pause=0.2)
        wait_until(lambda: self.request("PUT", "ready", b"x" * 4096) == 200, what, 60, pause=0.2)

    def kill(self) -> None:
        """Has no effect if it is not running."""
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None
            for port in self.ports.values():
                for socket in pathlib.Path("/tmp").glob(f"seaweedfs-*-{port}.sock"):
                    socket.unlink()
