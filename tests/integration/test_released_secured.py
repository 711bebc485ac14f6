#!/usr/bin/python3
"""A rolling upgrade under load, with TLS and access control on, and with the files that the released `cluster prepare`
and `holdfast cert` made. Clients authenticate by certificate, so followers of each release vouch for them to leaders of
the other."""

import subprocess

import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
import released
from harness import HOLDFASTD, WORK, seconds, wait_until
from load import Load
from test_access import Login
from test_node_identity import AS_WEB_SHOP, host_of

from cluster import Stubs, set_stock


class SecuredUpgrade(harness.TestCase):
    def run_released(self, *words):
        """Runs the released command line, which stays in use throughout."""
        environment = {
            "HOLDFAST_ENDPOINTS": self.cluster.endpoints,
            "HOLDFAST_TLS_CA": str(self.files / "ca.crt"),
            "HOLDFAST_TOKEN_FILE": str(self.files / "admin.token"),
        }
        command = [released.holdfast(), *map(str, words)]
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=seconds(60), check=False
        )

    def must(self, *words):
        result = self.run_released(*words)
        self.assertEqual(result.returncode, 0, result)
        return result.stdout.strip()

    def credentials(self, name):
        names = ("ca.crt", f"{name}.key", f"{name}.crt")
        return grpc.ssl_channel_credentials(*((self.files / each).read_bytes() for each in names))

    def place(self, node, host, stem):
        node.close_stubs()
        node.client_address = f"{host}:{node.client_address.split(':')[1]}"
        node.peer_address = f"{host}:{node.peer_address.split(':')[1]}"
        node.environment = {"HOLDFAST_NODE_CERT": f"{stem}.crt", "HOLDFAST_NODE_KEY": f"{stem}.key"}
        node.credentials = grpc.ssl_channel_credentials((self.files / "ca.crt").read_bytes())
        node.token = (self.files / "admin.token").read_text().strip()

    def start_released_cluster(self):
        """One of its nodes has moved to another host."""
        directory = WORK.new("secured")
        self.files = directory / "cluster"
        self.login = Login(directory / "keys")
        flags = ("--tls", "require", "--tls-ca", self.files / "ca.crt", "--access", "on")
        flags += ("--admin-token", self.files / "admin.token")
        flags += ("--jwt-keys", directory / "keys", "--jwt-audience", "holdfast")
        cluster = self.cluster = self.new_cluster(
            3, election_timeout_ms=1000, flags=flags, program=released.holdfastd()
        )
        self.must("cluster", "prepare", "--dir", self.files, *(host_of(node.id) for node in cluster.nodes))
        for node in cluster.nodes:
            self.place(node, host_of(node.id), self.files / f"node-{node.id}" / "node")
        members = ",".join(f"{node.id}={node.peer_address}" for node in cluster.nodes)
        for node in cluster.nodes:
            node.told = ["--id", node.id, "--initial-cluster", members]
        cluster.start()
        moved = cluster.followers()[0]
        self.must("cert", "node", host_of(9), "--dir", self.files)
        self.assertEqual(moved.terminate(), 0)
        self.place(moved, host_of(9), self.files / host_of(9))
        moved.told = ["--peer-address", moved.peer_address]
        moved.start()
        cluster.wait_ready(60)
        return cluster

    def write(self, node, credentials, token=None, metadata=()):
        stubs = Stubs(node.client_address, credentials, token)
        try:
            stubs.ledger.SetStock(set_stock("probe", 1), metadata=metadata, timeout=seconds(10))
        except grpc.RpcError as error:
            return error.code().name
        finally:
            stubs.close()
        return "OK"

    def test_a_rolling_upgrade_under_load(self):
        cluster = self.start_released_cluster()
        self.must("user", "set", "web-shop", "sell", "stock")
        self.must("cert", "client", "web-shop", "--dir", self.files)
        self.must("cert", "node", "spare", "--dir", self.files)
        tokens = (self.must("user", "token", "add", "web-shop"), self.login.token("web-shop", aud="holdfast"))
        by_certificate, spare = self.credentials("web-shop"), self.credentials("spare")
        load = Load(cluster, credentials=by_certificate)
        self.addCleanup(load.stop)

        def check_every_path():
            load.wait_more(50, 60)
            cluster.wait_settled(60)
            for node in cluster.nodes:
                self.assertEqual(self.write(node, by_certificate), "OK")
                for token in tokens:
                    self.assertEqual(self.write(node, node.credentials, token), "OK")

        for node in [*cluster.followers(), cluster.leader()]:
            self.assertEqual(node.terminate(), 0)
            load.wait_more(25, 60)
            node.program = HOLDFASTD
            node.start()
            cluster.wait_ready(60)
            cluster.wait_caught_up(node, 60)
            check_every_path()
            self.must("cluster", "transfer-leader", node.id)
            check_every_path()

        self.assertEqual({status.ledger_version for status in cluster.statuses()}, {released.LEDGER_VERSION})
        known = cluster.statuses()[0].ledger_version_known
        wait_until(
            lambda: self.run_released("cluster", "upgrade", "--to", known).returncode == 0, "no upgrade", 60, 0.1
        )
        check_every_path()
        load.stop()
        load.check(self)
        self.assertEqual({status.ledger_version for status in cluster.statuses()}, {known})
        self.assertEqual(self.write(cluster.leader(), spare, metadata=AS_WEB_SHOP), "UNAUTHENTICATED")
        cluster.check_sound()


if __name__ == "__main__":
    harness.main()
