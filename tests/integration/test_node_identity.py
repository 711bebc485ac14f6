#!/usr/bin/python3
"""Which certificates count as a node's, with every node on a host of its own and certificates as other CAs issue them."""

import re
import secrets
import shlex
import signal
import socket
import ssl
import urllib.request

import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
import pki
from certificates import Certificates
from harness import WORK, holdfast, seconds, wait_until
from holdfast.v1 import ledger_pb2
from holdfast.v1.ledger_pb2 import Grant

from cluster import HOST, Node, Stubs, set_stock

AS_WEB_SHOP = (("holdfast-forwarded", "192.0.2.1"), ("holdfast-caller", "web-shop"))
NOT_A_MEMBER = "is not the host of a known member"


def host_of(number):
    """Returns a further loopback address of this test program."""
    return ".".join(["127", str(number), *HOST.split(".")[2:]])


def logged(node, event, words):
    return any(words in str(entry) for entry in node.log_events(event))


def connect(address):
    host, port = address.split(":")
    return socket.create_connection((host, int(port)), seconds(10))


class IdentityCase(harness.TestCase):
    """Nodes have certificates of an intermediate CA, and trust its root."""

    def setUp(self):
        self.root = pki.Authority("Shop Root")
        self.issuer = pki.Authority("Shop Issuing CA", self.root)
        self.admin = secrets.token_urlsafe(32)
        self.admin_file = WORK.new("admin") / "token"
        self.admin_file.touch(0o600)
        self.admin_file.write_text(self.admin)

    def issue(self, host):
        return self.issuer.vault("holdfast.shop.example", host)

    def tls_of(self, host):
        """Returns the environment of a node on this host."""
        own = self.issue(host)
        return {
            "HOLDFAST_TLS_CA": str(self.root.path),
            "HOLDFAST_NODE_CERT": str(own.chain_path),
            "HOLDFAST_NODE_KEY": str(own.key_path),
        }

    def trusted(self):
        return self.root.path

    def place(self, node, host):
        node.close_stubs()
        node.client_address = f"{host}:{node.client_address.split(':')[1]}"
        node.peer_address = f"{host}:{node.peer_address.split(':')[1]}"
        node.environment = self.tls_of(host)
        node.credentials = grpc.ssl_channel_credentials(self.trusted().read_bytes())
        node.token = self.admin

    def prepare(self, size):
        flags = ("--tls", "require", "--access", "on", "--admin-token", self.admin_file)
        cluster = self.cluster = self.new_cluster(size, election_timeout_ms=1000, flags=flags)
        for node in cluster.nodes:
            self.place(node, host_of(node.id))
        members = ",".join(f"{node.id}={node.peer_address}" for node in cluster.nodes)
        for node in cluster.nodes:
            node.told = ["--id", node.id, "--initial-cluster", members]
        return cluster

    def start(self, size):
        self.prepare(size).start()
        self.add_users()
        return self.cluster

    def add_users(self):
        for name, role in (("web-shop", Grant.STOCK), ("reporter", Grant.READ)):
            request = ledger_pb2.SetUserRequest(user=name, grants=[Grant(role=role)], request_id=name)
            self.cluster.leader().stubs.ledger.SetUser(request, timeout=seconds(10))

    def run_verb(self, *words):
        environment = {"HOLDFAST_TLS_CA": str(self.trusted()), "HOLDFAST_TOKEN": self.admin}
        endpoints = ",".join(node.client_address for node in self.cluster.nodes if node.running)
        result = holdfast(*words, endpoints=endpoints, environment=environment)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def ledger(self, node, credentials):
        stubs = Stubs(node.client_address, credentials)
        self.addCleanup(stubs.close)
        return stubs.ledger

    def write(self, ledger, metadata=()):
        """Returns the status of a command that needs the role stock."""
        try:
            ledger.SetStock(set_stock("tea", 1, secrets.token_hex(8)), metadata=metadata, timeout=seconds(10))
        except grpc.RpcError as error:
            return error.code().name
        return "OK"

    def add(self, node_id):
        """Adds a node, and returns it, not yet started, with the options that `cluster add` printed."""
        node = Node(self.cluster, node_id, self.cluster.directory)
        self.cluster.others.append(node)
        self.place(node, host_of(node_id))
        cluster_id = self.cluster.leader().status(5).cluster_id
        node.told = ["--id", node_id, "--cluster-id", cluster_id, "--peer-address", node.peer_address]
        printed = self.run_verb("cluster", "add", node_id, node.peer_address)
        return node, shlex.split("".join(re.findall(r"--node-hosts \S+", printed)))

    def join(self, node_id):
        node, hosts = self.add(node_id)
        node.told += hosts
        node.start()
        self.run_verb("cluster", "promote", node_id)
        self.cluster.is_member(node)
        return node

    def move(self, node, host):
        self.assertEqual(node.terminate(), 0)
        self.place(node, host)
        node.told = ["--peer-address", node.peer_address]
        node.start()

    def impersonate(self, first, member):
        """Claims a member's id from another host, with a certificate for that host. Returns whether it is admitted."""
        member.start()
        wait_until(lambda: (status := member.status()) and status.last_index, "its directory is not initialized")
        self.move(member, host_of(9))
        first.start()
        wait_until(
            lambda: member.log_events("peer-connected") or logged(member, "peer-disconnected", NOT_A_MEMBER),
            "the process is neither admitted nor refused",
            20,
        )
        return bool(member.log_events("peer-connected"))


class Members(IdentityCase):
    def test_a_client_with_both_usages_cannot_name_another_user(self):
        cluster = self.start(3)
        reporter = self.issuer.vault("reporter").credentials(self.root)
        web_shop = self.issuer.vault("web-shop").credentials(self.root)
        for node in cluster.nodes:
            self.assertNotEqual(self.write(self.ledger(node, reporter), AS_WEB_SHOP), "OK")
            self.assertEqual(self.write(self.ledger(node, reporter)), "PERMISSION_DENIED")
            self.assertEqual(self.write(self.ledger(node, web_shop)), "OK", "followers still forward identities")
        self.assertEqual(self.write(self.ledger(cluster.leader(), reporter), AS_WEB_SHOP), "UNAUTHENTICATED")

    def test_a_client_with_both_usages_is_refused_on_the_peer_port(self):
        first, second = self.prepare(2).nodes
        self.assertFalse(self.impersonate(first, second))
        wait_until(lambda: logged(first, "turned-away", NOT_A_MEMBER), "the refusal is not logged")
        self.assertTrue(second.running, "the refusal is temporary")

    def test_a_removed_node_loses_its_open_connections(self):
        cluster = self.start(3)
        removed = cluster.followers()[0]
        ledger = self.ledger(cluster.leader(), self.issue(host_of(removed.id)).credentials(self.root))
        self.assertEqual(self.write(ledger, AS_WEB_SHOP), "OK")
        self.run_verb("cluster", "remove", removed.id)
        cluster.is_no_member(removed)
        wait_until(lambda: self.write(ledger, AS_WEB_SHOP) == "UNAUTHENTICATED", "it still counts as a node")
        wait_until(lambda: removed.log_events("removed"), "it is not told of its removal")

    def test_a_joining_node_needs_the_hosts_of_the_members(self):
        self.start(1)
        node, hosts = self.add(2)
        node.start()
        wait_until(lambda: logged(node, "turned-away", NOT_A_MEMBER), "it accepts a certificate that it cannot know")
        self.assertEqual(node.terminate(), 0)
        node.told += hosts
        node.start()
        self.cluster.wait_caught_up(node)

    def test_a_node_that_missed_a_change_accepts_the_new_leader(self):
        cluster = self.start(3)
        cluster.wait_equal_digests()
        absent = cluster.followers()[0]
        self.assertEqual(absent.terminate(), 0)
        new = self.join(4)
        cluster.wait_settled()  # it needs the votes of both other running nodes
        self.run_verb("cluster", "transfer-leader", new.id)
        absent.start()
        cluster.wait_caught_up(absent)
        self.assertIs(cluster.leader(), new)

    def test_a_moved_node_is_admitted_by_node_hosts(self):
        cluster = self.prepare(3)
        config = cluster.directory / "node.conf"
        config.touch()
        cluster.flags += ("--config", config)
        cluster.start()
        self.add_users()
        moved, other = cluster.followers()
        self.move(moved, host_of(9))
        wait_until(lambda: logged(moved, "peer-disconnected", NOT_A_MEMBER), "an unlisted host is admitted")
        config.write_text(f"node-hosts = *.shop.invalid, {host_of(9)}\n")
        for node in (cluster.leader(), other):
            node.process.send_signal(signal.SIGHUP)
        cluster.wait_ready()
        self.assertEqual(self.write(self.ledger(moved, self.issuer.vault("web-shop").credentials(self.root))), "OK")

    def test_a_pattern_matches_one_label(self):
        cluster = self.prepare(1)
        cluster.flags += ("--node-hosts", "*.holdfast.svc")
        cluster.start()
        self.add_users()
        for host, status in (
            ("holdfast-0.holdfast.svc", "OK"),
            ("*.holdfast.svc", "OK"),
            ("holdfast.svc", "UNAUTHENTICATED"),
            ("a.b.holdfast.svc", "UNAUTHENTICATED"),
            ("a.not-holdfast.svc", "UNAUTHENTICATED"),
        ):
            ledger = self.ledger(cluster.leader(), self.issuer.cert_manager(host).credentials(self.root))
            self.assertEqual(self.write(ledger, AS_WEB_SHOP), status, host)


class OwnCertificates(IdentityCase):
    """Those of `holdfast cert node`, with which joining and moving need no option."""

    def setUp(self):
        super().setUp()
        self.files = Certificates()

    def tls_of(self, host):
        self.files.make("node", host, "--overwrite")
        return {
            "HOLDFAST_TLS_CA": self.files.path("ca.crt"),
            "HOLDFAST_NODE_CERT": self.files.path(f"{host}.crt"),
            "HOLDFAST_NODE_KEY": self.files.path(f"{host}.key"),
        }

    def trusted(self):
        return self.files.directory / "ca.crt"

    def test_a_node_joins_and_moves(self):
        cluster = self.start(2)
        node, hosts = self.add(3)
        self.assertEqual(hosts, [])
        node.start()
        self.run_verb("cluster", "promote", node.id)
        cluster.is_member(node)
        self.move(node, host_of(9))
        cluster.wait_ready()
        self.run_verb("user", "set", "orders", "stock")
        self.assertEqual(self.write(self.ledger(node, self.files.credentials)), "OK")

    def test_one_for_another_host_cannot_name_a_user(self):
        cluster = self.start(1)
        self.files.make("node", "spare")
        spare = grpc.ssl_channel_credentials(*map(self.files.read, ("ca.crt", "spare.key", "spare.crt")))
        self.assertEqual(self.write(self.ledger(cluster.leader(), spare), AS_WEB_SHOP), "UNAUTHENTICATED")

    def test_node_hosts_ends_the_exception_for_moves(self):
        first, second = self.prepare(2).nodes
        first.environment["HOLDFAST_NODE_HOSTS"] = host_of(1)
        self.assertFalse(self.impersonate(first, second))


class SeparateAuthorities(IdentityCase):
    def issue(self, host):
        return self.issuer.cert_manager(host)

    def tls_of(self, host):
        return super().tls_of(host) | {"HOLDFAST_TLS_CA": str(self.issuer.path)}

    def test_an_intermediate_ca_is_trusted_alone(self):
        cluster = self.start(2)
        follower = cluster.followers()[0]
        own = self.issuer.vault("web-shop").credentials(self.root)
        sibling = pki.Authority("Other Issuing CA", self.root).vault("web-shop").credentials(self.root)
        self.assertEqual(self.write(self.ledger(follower, own)), "OK")
        self.assertEqual(self.write(self.ledger(follower, sibling)), "UNAVAILABLE")
        environment = {"HOLDFAST_TLS_CA": str(self.issuer.path), "HOLDFAST_TOKEN": self.admin}
        result = holdfast("stock", "get", "tea", endpoints=cluster.endpoints, environment=environment)
        self.assertEqual(result.returncode, 0, result)

    def test_clients_have_a_ca_of_their_own(self):
        clients = pki.Authority("Client CA", self.root)
        cluster = self.prepare(2)
        cluster.flags += ("--client-ca", clients.path)
        cluster.start()
        self.add_users()
        leader, follower = cluster.leader(), cluster.followers()[0]
        on_a_members_host = clients.vault("reporter", host_of(1), host_of(2))
        of_the_nodes_ca = self.issuer.vault("web-shop")
        self.assertEqual(self.write(self.ledger(follower, clients.vault("web-shop").credentials(self.root))), "OK")
        self.assertEqual(self.write(self.ledger(leader, of_the_nodes_ca.credentials(self.root))), "UNAUTHENTICATED")
        ledger = self.ledger(leader, on_a_members_host.credentials(self.root))
        self.assertEqual(self.write(ledger, AS_WEB_SHOP), "UNAUTHENTICATED")
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            self.assertEqual(self.statuses_with_resumption(leader, on_a_members_host, version), [200, 200])
            self.assertEqual(self.statuses_with_resumption(leader, of_the_nodes_ca, version), [401, 401])

    def test_the_client_ca_cannot_issue_a_nodes_below_a_common_root(self):
        clients = pki.Authority("Client CA", self.root)
        cluster = self.prepare(2)
        first, second = cluster.nodes
        for node in cluster.nodes:
            node.environment["HOLDFAST_TLS_CA"] = str(self.root.path)
        first.environment["HOLDFAST_CLIENT_CA"] = str(clients.path)
        of_the_nodes_ca = second.environment
        other = clients.vault("reporter", host_of(2))
        second.environment = of_the_nodes_ca | {
            "HOLDFAST_NODE_CERT": str(other.chain_path),
            "HOLDFAST_NODE_KEY": str(other.key_path),
        }
        first.start()
        second.start()
        wait_until(
            lambda: second.log_events("peer-connected") or logged(first, "turned-away", "signed by the client CA"),
            "the process is neither admitted nor refused",
            20,
        )
        self.assertFalse(second.log_events("peer-connected"))
        self.assertEqual(second.terminate(), 0)
        second.environment = of_the_nodes_ca
        second.start()
        cluster.wait_ready()

    def statuses_with_resumption(self, node, certificate, version):
        """Returns the HTTP status of a read over a new TLS session, and over the same session resumed."""
        context = ssl.create_default_context(cafile=self.root.path)
        context.load_cert_chain(certificate.chain_path, certificate.key_path)
        context.maximum_version = version
        host, session, statuses = host_of(node.id), None, []
        for _ in range(2):
            with context.wrap_socket(connect(node.client_address), server_hostname=host, session=session) as tls:
                tls.sendall(f"GET /metrics HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
                statuses.append(int(tls.recv(4096).split()[1]))
                self.assertEqual(tls.session_reused, session is not None)
                session = tls.session
        return statuses

    def test_the_client_port_has_a_certificate_of_its_own(self):
        public = pki.Authority("Public CA")
        cluster = self.prepare(2)
        for node in cluster.nodes:
            own = public.cert_manager(host_of(node.id), usages=[pki.SERVER])
            node.environment |= {"HOLDFAST_SERVER_CERT": str(own.chain_path), "HOLDFAST_SERVER_KEY": str(own.key_path)}
            node.credentials = grpc.ssl_channel_credentials(public.pem)
        first = cluster.nodes[0]
        first.start()
        self.assertNotEqual(first.wait_exit(), 0)
        self.assertIn("set --server-ca on every node", first.log_path.read_text())
        cluster.flags += ("--server-ca", public.path)
        cluster.start()
        self.add_users()
        for node in cluster.nodes:
            self.assertEqual(self.write(self.ledger(node, self.issuer.vault("web-shop").credentials(public))), "OK")
        ledger = self.ledger(cluster.leader(), public.vault("web-shop", host_of(1)).credentials(public))
        self.assertEqual(self.write(ledger, AS_WEB_SHOP), "UNAVAILABLE")


class Expiry(IdentityCase):
    def expiries(self, node):
        """Returns the times in the node's metrics, as {(start or expiry, option): Unix time}."""
        context = ssl.create_default_context(cafile=self.root.path)
        request = urllib.request.Request(f"https://{node.client_address}/metrics")
        request.add_header("Authorization", f"Bearer {self.admin}")
        with urllib.request.urlopen(request, context=context, timeout=seconds(10)) as answer:
            pattern = r'holdfast_certificate_(\w+)_timestamp_seconds\{certificate="(.*)"\} (.*)'
            return {(what, option): float(at) for what, option, at in re.findall(pattern, answer.read().decode())}

    def test_the_metrics_follow_the_files(self):
        clients = pki.Authority("Client CA", days=100)
        short_lived = pki.Authority("Short-lived Issuing CA", self.root, days=5)
        server = short_lived.cert_manager(host_of(1), usages=[pki.SERVER], days=90)
        own = self.issue(host_of(1))
        cluster = self.prepare(1)
        cluster.flags += ("--client-ca", clients.path, "--node-cert", own.chain_path, "--node-key", own.key_path)
        cluster.flags += ("--server-cert", server.chain_path, "--server-key", server.key_path)
        cluster.start()
        first_to_expire = {"node-cert": own, "tls-ca": self.root, "server-cert": short_lived, "client-ca": clients}
        expected = {("expiry", option): each.expires.timestamp() for option, each in first_to_expire.items()}
        expected |= {("start", option): each.starts.timestamp() for option, each in first_to_expire.items()}
        node = cluster.nodes[0]
        self.assertEqual(self.expiries(node), expected)
        renewed = self.issuer.vault("holdfast.shop.example", host_of(1), days=60)
        renewed.key_path.replace(own.key_path)
        renewed.chain_path.replace(own.chain_path)
        wait_until(lambda: self.expiries(node)["expiry", "node-cert"] == renewed.expires.timestamp(), "no renewal", 20)

    def test_prepared_certificates_expire_a_month_apart(self):
        directory = WORK.new("prepared") / "cluster"
        result = holdfast("cluster", "prepare", "--dir", directory, *map(host_of, (1, 2, 3)))
        self.assertEqual(result.returncode, 0, result)
        expiries = [pki.expiry_of(directory / f"node-{number}" / "node.crt") for number in (1, 2, 3)]
        self.assertEqual([(expiry - expiries[0]).days for expiry in expiries], [0, 30, 60])


if __name__ == "__main__":
    harness.main()
