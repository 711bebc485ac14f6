#!/usr/bin/python3
"""TLS between clients and nodes: a cluster moves from plain connections to TLS while orders come, certificates are replaced under load, and a crowd of
clients comes at once when a leader is killed. HOLDFAST_CROWD says how many, 4,000 at most.
"""

import os
import subprocess

import harness  # first: it finds grpcio and the stubs
from certificates import Certificates
from cluster import HOST
from harness import BUILD, SANITIZED, WORK, holdfast, seconds, wait_until
from load import Load

CROWD = BUILD / "tests" / "integration" / "crowd"
CROWD_CLIENTS = int(os.environ.get("HOLDFAST_CROWD", "100" if SANITIZED else "1000"))
ELECTION_TIMEOUT_MS = 1000


class Tls(harness.TestCase):
    def open_tls_cluster(self, certificates, **options):
        cluster = self.new_cluster(3, **options)
        for node in cluster.nodes:
            node.environment = certificates.node("require")
            node.credentials = certificates.credentials
        cluster.start()
        return cluster

    def take_step(self, cluster, certificates, step):
        """Each node is restarted once, the leader last."""
        for node in [*cluster.followers(), cluster.leader()]:
            self.assertEqual(node.terminate(), 0)
            node.environment = certificates.node(step)
            if step == "require":
                node.close_stubs()
                node.credentials = certificates.credentials
            node.start()
            cluster.wait_ready()

    def test_a_cluster_moves_from_plain_to_tls_under_load(self):
        certificates = Certificates()
        cluster = self.open_cluster(3, election_timeout_ms=ELECTION_TIMEOUT_MS)
        load = Load(cluster, clients=3)
        self.addCleanup(load.stop)
        load.wait_more(50)
        self.take_step(cluster, certificates, "accept")
        load.wait_more(50)
        load.credentials = certificates.credentials  # the clients are told to use TLS, one after the other
        self.take_step(cluster, certificates, "dial")
        load.wait_more(50)
        self.take_step(cluster, certificates, "require")
        load.wait_more(50)
        load.stop()
        load.check(self)
        refused = holdfast("stock", "get", "sku-1", "--timeout", "1s", endpoints=cluster.endpoints)
        self.assertEqual(refused.returncode, 3)
        self.assertIn("this port requires TLS", refused.stderr)
        # By each node, so that followers pass it on to the leader.
        for number, node in enumerate(cluster.nodes):
            taken = holdfast("stock", "set", f"by-{number}", 1, endpoints=node.client_address, environment=certificates.client)
            self.assertEqual(taken.returncode, 0, taken)

    def test_certificates_are_replaced_under_load(self):
        certificates = Certificates()
        certificates.make("node", HOST, "--overwrite", "--days", "10")
        (certificates.directory / f"{HOST}.key").chmod(0o644)
        cluster = self.open_tls_cluster(certificates, election_timeout_ms=ELECTION_TIMEOUT_MS)
        for words in ("this server's certificate expires on", "is world-readable"):
            said = [words in line["message"] for line in cluster.nodes[0].log_events("certificate")]
            self.assertEqual(said.count(True), 1, words)
        load = Load(cluster, clients=3, credentials=certificates.credentials)
        self.addCleanup(load.stop)
        load.wait_more(20)

        def renewals():
            return [sum("reloaded the TLS files" in line["message"] for line in node.log_events("certificate")) for node in cluster.nodes]

        for turn in (1, 2):
            certificates.make("node", HOST, "--overwrite")
            wait_until(lambda: min(renewals()) >= turn, lambda: f"new files are not taken: {renewals()}", 20)
            for address in (cluster.nodes[0].client_address, cluster.nodes[0].peer_address):
                shown = subprocess.run(
                    ["openssl", "s_client", "-connect", address, "-CAfile", certificates.path("ca.crt")],
                    stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=seconds(10), check=False,
                ).stdout  # fmt: skip
                self.assertIn(certificates.read(f"{HOST}.crt").decode().strip(), shown)
            load.wait_more(50)
        # Half of a file is none: the old one holds on, and the log says so.
        key = certificates.directory / f"{HOST}.key"
        whole = key.read_bytes()
        key.write_bytes(whole[:40])
        wait_until(lambda: any("invalid TLS files" in line["message"] for line in cluster.nodes[0].log_events("certificate")), "nobody is told of half a file", 20)
        self.assertEqual(holdfast("stock", "get", "sku-1", endpoints=cluster.endpoints, environment=certificates.client).returncode, 0)
        key.write_bytes(whole)
        load.wait_more(50)
        load.stop()
        load.check(self)
        # Another host's is taken, and everybody will refuse the node.
        certificates.make("node", "elsewhere")
        for end in ("crt", "key"):
            (certificates.directory / f"elsewhere.{end}").replace(certificates.directory / f"{HOST}.{end}")
        wait_until(lambda: any(f"is not valid for {HOST}" in line["message"] for line in cluster.nodes[0].log_events("certificate")), "nobody is told", 20)

    def test_a_crowd_comes_at_once(self):
        certificates = Certificates()
        cluster = self.open_tls_cluster(certificates, election_timeout_ms=ELECTION_TIMEOUT_MS)
        killed = cluster.leader()
        crowd = subprocess.Popen(
            [CROWD, str(CROWD_CLIENTS), certificates.path("ca.crt"), certificates.path("orders.crt"), certificates.path("orders.key")],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
        )  # fmt: skip
        self.addCleanup(crowd.wait)
        self.addCleanup(crowd.stdout.close)
        self.addCleanup(crowd.stdin.close)

        def send_to(node):
            crowd.stdin.write(f"{node.client_address}\n")
            crowd.stdin.flush()

        send_to(killed)
        self.assertEqual(crowd.stdout.readline(), f"all {CROWD_CLIENTS} are answered\n")
        killed.kill()
        leader = cluster.leader()
        term = leader.status().term
        send_to(leader)
        self.assertEqual(crowd.stdout.readline(), f"all {CROWD_CLIENTS} are answered\n")
        after = cluster.leader().status(5)
        self.assertEqual(after.term, term, "there was another election")


if __name__ == "__main__":
    harness.main()
