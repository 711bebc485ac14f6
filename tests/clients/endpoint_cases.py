"""The cases of host names that do not resolve, and of TLS to an IP address. run_cases.py runs them.

They provoke the real errors of each language's gRPC library, whose wording changes between releases.
"""

import socket
import types

import authority
from case import ADJUST, Case
from harness import wait_until
from nodes import UNAVAILABLE, node_says

MISSPELLED = types.SimpleNamespace(address="stock-1.invalid:7070")


class Names(Case):
    def test_misspelled_name(self):
        """If the only endpoint's name does not resolve, nothing was executed."""
        self.open(MISSPELLED)
        self.adjust_in_vain("notExecuted")

    def test_misspelled_name_beside_a_node(self):
        """An endpoint whose name does not resolve leaves no doubt: another node's refusal is reported as it is."""
        self.open(MISSPELLED, self.one)
        self.one.next(UNAVAILABLE, node_says("INVALID_ARGUMENT"))  # after the first, the client tries the name
        outcome = self.adjust()
        self.assertEqual(outcome.outcome, "invalid", outcome)
        self.assert_one_request([False, False])


class TlsOverIpv4(Case):
    def setUp(self):
        """Each case starts its nodes itself, with the certificate that it tests."""

    def connect(self, tls):
        self.tls = tls
        super().setUp()
        self.open(self.one)

    def assert_refused(self):
        """A client that connects again has given up its earlier handshakes."""
        call = self.begin("AdjustStock", ADJUST, timeout_ms=400000)
        wait_until(lambda: self.one.connections >= 3 or call.has_ended(), "three handshakes", timeout=60)
        self.close()
        self.assertEqual((call.outcome().outcome, self.attempts()), ("closed", []), call.outcome())

    def test_trusted(self):
        """The client connects to an IP address that the node's certificate contains."""
        self.connect(authority.trusted())
        self.assert_answer(self.adjust())

    def test_certificate_without_the_address(self):
        """The client refuses a certificate that lacks the node's IP address."""
        self.connect(authority.without_the_address())
        self.assert_refused()

    def test_another_authority(self):
        """The client refuses a certificate from an authority that it does not trust."""
        self.connect(authority.from_another_authority())
        self.assert_refused()


class TlsOverIpv6(TlsOverIpv4):
    is_ipv6 = True

    def setUp(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError as error:
            self.skipTest(f"this machine has no IPv6 loopback address: {error}")

    def promise(self):
        return f"Over IPv6: {super().promise()}"
