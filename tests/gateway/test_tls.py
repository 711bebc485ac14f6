#!/usr/bin/python3
"""TLS where a shop's services connect, and what all ports of nodes and gateways agree to in TLS, as openssl's client finds it: TLS 1.2 and 1.3, with
good ciphers, without renegotiation and compression.
"""

import ssl
import subprocess
import urllib.error
import urllib.request

import gateways  # first: it finds the integration tests' modules
import cluster
import grpc
import harness
from certificates import Certificates
from cluster import HOST
from harness import seconds, wait_until

AGREED = "Cipher is "
NOTHING = "Cipher is (NONE)"


class Tls(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.certificates = Certificates()
        cls.nodes = cluster.Cluster(1, election_timeout_ms=1000)
        cls.addClassCleanup(cls.nodes.stop)
        for node in cls.nodes.nodes:
            node.environment = cls.certificates.node("accept")
        cls.nodes.start()
        cls.gateway = cls.open_gateway("accept")

    @classmethod
    def open_gateway(cls, step, *options):
        gateway = gateways.Gateway(cls.nodes.endpoints, *cls.certificates.gateway(step), *options)
        if step == "require":
            gateway.channel.close()
            gateway.channel = grpc.secure_channel(gateway.address, cls.certificates.credentials)
        gateway.start()
        cls.addClassCleanup(gateway.stop)
        gateway.wait_ready()
        return gateway

    def ports(self):
        [node] = self.nodes.nodes
        return {"clients": node.client_address, "nodes": node.peer_address, "gateway": self.gateway.address}

    def shake_hands(self, address, *options, said=""):
        """What openssl's client prints of a connection."""
        certificates = self.certificates
        own = ["-cert", certificates.path(f"{HOST}.crt"), "-key", certificates.path(f"{HOST}.key")]
        command = ["openssl", "s_client", "-connect", address, "-CAfile", certificates.path("ca.crt"), *own, *options]
        run = subprocess.run(command, input=said, capture_output=True, text=True, timeout=seconds(20), check=False)
        return run.stdout + run.stderr

    def test_versions_and_ciphers(self):
        taken = [
            ["-tls1_3"],
            ["-tls1_2"],
            ["-tls1_2", "-cipher", "ECDHE-ECDSA-AES128-GCM-SHA256"],
        ]
        # Without the client's own scruples (SECLEVEL), so that it is the server which refuses.
        refused = [
            ["-tls1", "-cipher", "ALL:@SECLEVEL=0"],
            ["-tls1_1", "-cipher", "ALL:@SECLEVEL=0"],
            ["-tls1_2", "-cipher", "aNULL:eNULL:@SECLEVEL=0"],  # nobody is known, or nothing is secret
            ["-tls1_2", "-cipher", "kRSA:DHE:PSK:SRP:@SECLEVEL=0"],  # what is kept can be read later, or the groups are old
            ["-tls1_2", "-cipher", "ALL:!AESGCM:!CHACHA20:@SECLEVEL=0"],  # CBC, and whatever else is old
        ]
        for port, address in self.ports().items():
            for options in taken:
                with self.subTest(port=port, options=options):
                    shown = self.shake_hands(address, *options)
                    self.assertIn(AGREED, shown)
                    self.assertNotIn(NOTHING, shown)
                    self.assertIn("Verify return code: 0", shown)
            for options in refused:
                with self.subTest(port=port, options=options):
                    shown = self.shake_hands(address, *options)
                    self.assertIn(NOTHING, shown)
                    self.assertIn("alert", shown)  # said by the server, and not by the client to itself

    def test_no_renegotiation_and_no_compression(self):
        for port, address in self.ports().items():
            with self.subTest(port=port):
                shown = self.shake_hands(address, "-tls1_2", "-comp", said="R\n")
                self.assertIn("Compression: NONE", shown)
                self.assertIn("Secure Renegotiation IS supported", shown)  # nobody else can do it in the client's name
                self.assertIn("RENEGOTIATING", shown)
                self.assertIn("no renegotiation", shown)

    def test_only_nodes_reach_the_port_of_the_nodes(self):
        [node] = self.nodes.nodes
        without = subprocess.run(
            ["openssl", "s_client", "-connect", node.peer_address, "-tls1_2"], input="", capture_output=True, text=True, timeout=seconds(20), check=False
        )
        self.assertIn("alert", without.stderr)

        def reasons():
            return [event["reason"] for event in node.log_events("turned-away")]

        wait_until(lambda: any("the peer sent no certificate" in reason for reason in reasons()), lambda: f"nobody is told: {reasons()}")

    def get(self, url):
        context = ssl.create_default_context(cafile=self.certificates.path("ca.crt"))
        context.load_cert_chain(self.certificates.path("orders.crt"), self.certificates.path("orders.key"))
        with urllib.request.urlopen(url, timeout=seconds(10), context=context if url.startswith("https") else None) as answer:
            return answer.status

    def test_a_shop_comes_to_the_gateway(self):
        """In plain and in TLS as long as it accepts both, then in TLS alone, and with a certificate if it asks for one."""
        for scheme in ("http", "https"):
            self.assertEqual(self.get(f"{scheme}://{self.gateway.address}/health"), 200)
        strict = self.open_gateway("require", "--client-ca", self.certificates.path("ca.crt"))
        self.assertEqual(self.get(f"https://{strict.address}/health"), 200)
        with self.assertRaises(urllib.error.HTTPError) as plain:
            self.get(f"http://{strict.address}/health")
        with plain.exception as answer:
            self.assertIn(b"this port requires TLS", answer.read())
        unknown = ssl.create_default_context(cafile=self.certificates.path("ca.crt"))
        with self.assertRaises(OSError):
            urllib.request.urlopen(f"https://{strict.address}/health", timeout=seconds(10), context=unknown)

    def test_new_certificates_are_taken(self):
        self.certificates.make("gateway", "localhost", HOST, "--overwrite")
        wait_until(lambda: self.gateway.log_events("certificate"), "new files are not taken", 20)
        self.assertIn("reloaded the TLS files", self.gateway.log_events("certificate")[-1]["message"])
        self.assertIn(self.certificates.read("localhost.crt").decode().strip(), self.shake_hands(self.gateway.address))

    def test_a_nodes_certificate_is_not_for_gateways(self):
        own = self.gateway.log_events("certificate")
        self.assertFalse([event for event in own if "node's" in event["message"]])
        files = ["--server-cert", self.certificates.path(f"{HOST}.crt"), "--server-key", self.certificates.path(f"{HOST}.key")]
        for authority, warnings in (("ca.crt", 1), (None, 0)):  # where it is no CA of the cluster's, nodes would not believe it
            options = ["--tls-ca", self.certificates.path(authority)] if authority else []
            other = gateways.Gateway(self.nodes.endpoints, "--tls", "accept", *files, *options)
            other.start()
            self.addCleanup(other.stop)
            wait_until(lambda other=other: other.log_events("started"), "it does not start")
            told = [event["message"] for event in other.log_events("certificate")]
            self.assertEqual(len(told), warnings, told)
            self.assertTrue(all("holdfast cert gateway" in message for message in told), told)


class Options(harness.TestCase):
    def test_wrong(self):
        for options, word in (
            (["--tls", "dial"], "invalid value 'dial'. Use off, accept or require"),
            (["--tls", "require"], "holdfast cert gateway"),
            (["--client-ca", "ca.crt"], "--client-ca requires --tls"),
            (["--broker-ca", "ca.crt"], "--broker-ca requires --broker-url amqps"),
            (["--tls", "accept", "--server-cert", "none.crt", "--server-key", "none.key"], "none.crt: No such file"),
        ):
            command = [gateways.PROGRAM, "--address", cluster.new_address(), "--endpoints", cluster.new_address(), *options]
            run = subprocess.run(command, capture_output=True, text=True, timeout=seconds(10), check=False)
            self.assertNotEqual(run.returncode, 0, options)
            self.assertIn(word, run.stderr)


if __name__ == "__main__":
    harness.main()
