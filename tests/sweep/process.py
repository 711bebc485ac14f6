"""A node of a sweep, called over HTTP."""

import http.client
import json
import os
import re
import subprocess

import harness

import cluster

PROGRAM = harness.BUILD / "tests/sweep/holdfastd-sweep"
# Times, log indexes and digests differ between two runs of the same operation.
VARYING = re.compile(
    r'"(?:\w*Index|logPosition|\w*[dD]igest|age|position|nextPageToken|sub)": ?(?:"[^"]*"|\d+),?'
    r'|"\d{4}-\d\d-\d\dT[\d:.]+Z"'
)


class ReportedError(Exception):
    """The product reported a failure instead of an answer."""


class Node:
    def __init__(self, disk, node_id):
        self.id = node_id
        self.data = disk.path / f"node-{node_id}"
        self.log = disk.path.with_suffix(f".node-{node_id}.log")
        self.address = cluster.new_address()
        self.peer_address = cluster.new_address()
        self.environment = {**os.environ, **disk.environment, "HOLDFAST_MEMORY": "256MiB", "UV_THREADPOOL_SIZE": "8"}
        self._audit_request = disk.path.with_suffix(f".node-{node_id}.audit")
        self.environment["SWEEP_AUDIT_REQUEST"] = str(self._audit_request)
        self.flags = []
        self.process = None
        self.statuses = []  # of the processes that ended by themselves
        self._connection = None
        self._log_offset = 0

    def start(self):
        command = [PROGRAM, "--data", self.data, "--client-address", self.address, *self.flags]
        command += ["--log-segment-bytes", "64KiB", "--scrub-rate", "1GiB", "--disk-reserve", "0"]
        self._audit_request.unlink(missing_ok=True)
        with self.log.open("ab") as log:
            self.skip_log()
            self.process = harness.spawn(command, stdout=log, stderr=log, env=self.environment)

    def run(self, *command):
        """Runs a program on the node's disk, and returns its output."""
        done = subprocess.run(
            [*map(str, command)],
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=harness.seconds(20),
            check=False,
        )
        with self.log.open("a") as log:
            log.write(done.stderr)
        if done.returncode != 0:
            self.statuses.append(done.returncode)
            raise ReportedError(done.stderr)
        return done.stdout

    def skip_log(self):
        self._log_offset = self.log.stat().st_size

    def recent_log(self):
        """Returns what was logged since the last start or skip_log."""
        return self.log.read_bytes()[self._log_offset :].decode(errors="replace")

    def check_running(self):
        if self.process is None or self.process.poll() is not None:
            raise ReportedError(f"node {self.id} has ended")

    def stop(self, cleanly=False):
        self._disconnect()
        if self.process is None:
            return
        if self.process.poll() is None and not cleanly:
            self.process.kill()
            self.process.wait()
        else:
            self.process.terminate()
            self.statuses.append(self.process.wait(harness.seconds(20)))
        self.process = None

    def wait_until(self, condition, what):
        """The condition may call the node before it listens."""

        def is_met():
            self.check_running()
            try:
                return condition()
            except ReportedError as error:
                if not isinstance(error.__cause__, ConnectionRefusedError):
                    raise
                return False

        return harness.wait_until(is_met, f"node {self.id}: {what}", 10)

    def wait_serving(self):
        self.wait_until(lambda: self.request("GET", "/health").status == http.HTTPStatus.OK, "it serves")

    def _disconnect(self):
        if self._connection is not None:
            self._connection.close()
            self._connection = None

    def request(self, verb, path, body=None, read=http.client.HTTPResponse.read):
        """Returns the response, with what `read` returned for it in `content`."""
        self._connection = self._connection or http.client.HTTPConnection(self.address, timeout=harness.seconds(10))
        try:
            self._connection.request(verb, path, body, {"Content-Type": "application/json"})
            response = self._connection.getresponse()
            response.content = read(response)
        except (ConnectionError, http.client.HTTPException) as error:
            self._disconnect()
            raise ReportedError(error) from error
        if not response.isclosed():
            self._disconnect()
        return response

    def text(self, method, **fields):
        content = self.request("POST", f"/holdfast.v1.{method}", json.dumps(fields)).content.decode()
        if content.startswith('{"code"'):
            raise ReportedError(content)
        return content

    def call(self, method, **fields):
        return json.loads(self.text(method, **fields))

    def read(self, method, **fields):
        """Returns all pages of a read, without the fields that vary."""
        pages = [self.text(f"Ledger/{method}", **fields)]
        while token := re.search(r'"nextPageToken": ?"([^"]+)"', pages[-1]):
            pages.append(self.text(f"Ledger/{method}", **fields, page_token=token[1]))
        return VARYING.sub("", "".join(pages))

    def execute(self, commands):
        return self.call("Ledger/Execute", commands=commands)["results"]

    def watch(self, count):
        """Returns the oldest changes of the change feed."""

        def read(response):
            changes = []
            while len(changes) < count:
                line = response.readline().decode()
                if not line.endswith("\n") or line.startswith(('{"code"', '{"error"')):
                    raise http.client.HTTPException(line)
                if '"change":' in line:
                    changes.append(VARYING.sub("", line))
            return "".join(changes)

        return self.request("POST", "/holdfast.v1.Ledger/Watch", '{"from_oldest": true}', read).content

    def flush(self):
        self.call("Cluster/TakeSnapshot")

    def audit(self):
        """Runs the scrubber's audit, and returns what it says about the digest."""
        offset = self.log.stat().st_size

        def outcome():
            log = self.log.read_bytes()[offset:].decode(errors="replace")
            if audited := re.search(r'"event":"audited".*"digest":"(\w+)"', log):
                return audited
            # A node with damaged files does not audit.
            damages = [each for each in self.call("Cluster/Status").get("damage", []) if each["kind"] == "state"]
            if damages or '"event":"scrub"' in log:
                raise ReportedError(damages or log)
            return None

        self._audit_request.touch()
        return self.wait_until(outcome, "its audit has ended")[1]

    def metric(self, name):
        return float(re.search(rf"^{name} (\S+)", self.request("GET", "/metrics").content.decode(), re.MULTILINE)[1])

    def describe(self):
        """Returns the end of the log and the status, which shows where a node that logs nothing is stuck."""
        log = self.log.read_text(errors="replace")[-2500:]
        self._disconnect()  # a call that timed out still occupies the connection
        try:
            status = "stopped by the sweep" if self.process is None else self.text("Cluster/Status")
        except (ReportedError, TimeoutError) as error:
            status = f"no answer: {error}"
        return f"{log}status of node {self.id}: {status}\n"

    def wait_repaired(self, kind):
        """After a failed read, a log segment is damaged until it is trimmed, and a state until it is replaced."""

        def is_repaired():
            return all(damage["kind"] != kind for damage in self.call("Cluster/Status").get("damage", []))

        self.wait_until(is_repaired, f"its {kind} is repaired")

    def wait_compacted(self):
        self.wait_until(lambda: self.metric("holdfast_state_compaction_pending_bytes") == 0, "compaction has ended")

    def wait_idle(self):
        """Waits for compaction and for the first scrape's count of stock levels, whose reads would mix with a trace."""
        self.wait_compacted()
        self.wait_until(
            lambda: b"\nholdfast_stock_levels{" in self.request("GET", "/metrics").content, "the count has ended"
        )
