"""A single node with access control, administered through the command line."""

import hashlib
import re
import secrets
import urllib.request

from harness import WORK, holdfast, seconds, wait_until


class SecuredNode:
    def __init__(self, case):
        self.directory = WORK.new("secured")
        self.admin = secrets.token_urlsafe(32)
        admin_file = self.directory / "admin.token"
        admin_file.touch(0o600)
        admin_file.write_text(self.admin)
        self.audit_log = self.directory / "audit"
        flags = ("--access", "on", "--admin-token", admin_file, "--audit-log", self.audit_log)
        cluster = case.new_cluster(1, flags=flags)
        cluster.nodes[0].token = self.admin
        cluster.start()
        self.address = cluster.endpoints

    def run(self, *words):
        done = holdfast(*words, endpoints=self.address, environment={"HOLDFAST_TOKEN": self.admin})
        assert done.returncode == 0, done
        return done.stdout

    def add_token(self, user, role, *options):
        self.run("user", "set", user, role)
        return self.run("user", "token", "add", user, *options).strip()

    def revoke(self, user, token):
        self.run("user", "token", "remove", user, hashlib.sha256(token.encode()).hexdigest()[:8])

    def metrics(self, address=None):
        """Returns the page of the node, or of a gateway at `address`."""
        headers = {"Authorization": f"Bearer {self.admin}"}
        request = urllib.request.Request(f"http://{address or self.address}/metrics", headers=headers)
        with urllib.request.urlopen(request, timeout=seconds(30)) as response:
            return response.read().decode()

    def denied_calls(self, address=None):
        """Returns the counters that are not 0. The others must exist too, or Prometheus misses their first rise."""
        pattern = r'(?m)^holdfast_calls_denied_total\{kind="(\w+)",status="(\w+)"\} (\d+)$'
        samples = re.findall(pattern, self.metrics(address))
        assert len(samples) == 4, samples
        return {f"{kind} {status}": int(count) for kind, status, count in samples if count != "0"}

    def wait_for_streams(self, count):
        wait_until(lambda: f"\nholdfast_streams {count}\n" in self.metrics(), f"{count} open streams", 60)

    def wait_for_denied_watches(self, count):
        wait_until(lambda: self.audit_log.read_text().count("Ledger/Watch") >= count, f"{count} denied watches", 60)
