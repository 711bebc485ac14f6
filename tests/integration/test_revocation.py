#!/usr/bin/python3
"""Access can be revoked, but not granted, while the ledger is read-only or the disk is low."""

import json
import secrets

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
from command import DONE, REFUSED, UNREACHED, CommandCase
from harness import WORK, seconds, wait_until
from holdfast.v1 import ledger_pb2

from cluster import set_stock


class Revocation(CommandCase):
    def test_only_revocations_are_accepted_while_read_only(self) -> None:
        _, run, tokens = self.start_with_users()
        run("settings", "read_only=yes")
        for refused in (
            ("user", "set", "kept", "admin"),
            ("user", "token", "add", "kept"),
            ("stock", "set", "TEA", "1"),
        ):
            self.assertIn("read-only", run(*refused, status=REFUSED))
        self.revoke(run, tokens)

    def test_only_revocations_are_accepted_below_the_disk_reserve(self) -> None:
        cluster, run, tokens = self.start_with_users()
        (node,) = cluster.nodes
        node.kill()
        node.told += ["--disk-reserve", 1 << 40]
        cluster.start()
        wait_until(lambda: "reserve" in node.status().refuses, "the disk is not low", 30)

        ledger = node.stubs.ledger
        grant = ledger_pb2.SetUserRequest(user="kept", grants=[{"role": "ADMIN"}], request_id="grant")
        mixed = [{"remove_user": {"user": "kept", "request_id": "remove"}}, {"set_stock": set_stock("TEA", 1)}]
        atomic = [{"set_stock": {"sku": "TEA", "on_hand": 1}}]
        for method, request in (
            (ledger.SetStock, set_stock("TEA", 1)),
            (ledger.SetUser, grant),
            (ledger.Execute, ledger_pb2.ExecuteRequest(commands=mixed)),
            (ledger.Execute, ledger_pb2.ExecuteRequest(commands=atomic, atomic=True, request_id="atomic")),
        ):
            with self.assertRaises(grpc.RpcError) as refused:
                method(request, timeout=seconds(30))
            self.assertEqual(refused.exception.code(), grpc.StatusCode.RESOURCE_EXHAUSTED, refused.exception)
            self.assertIn("reserve", refused.exception.details())
        self.revoke(run, tokens)

    def start_with_users(self):
        admin = secrets.token_urlsafe(32)
        admin_file = WORK.new("admin") / "token"
        admin_file.touch(0o600)
        admin_file.write_text(admin)
        cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", admin_file))
        cluster.nodes[0].token = admin
        cluster.start()

        def run(*words: str, token: str = admin, status: int = DONE, lines: str = "") -> str:
            environment = {"HOLDFAST_TOKEN": token}
            done = self.run_holdfast(
                *words, status=status, endpoints=cluster.endpoints, environment=environment, input=lines
            )
            return str(done.stdout + done.stderr)

        tokens = {}
        for user in ("removed", "revoked", "demoted", "batched", "kept"):
            run("user", "set", user, "read")
            tokens[user] = json.loads(run("user", "token", "add", user, "-o", "json").splitlines()[0])
        return cluster, run, tokens

    def revoke(self, run, tokens) -> None:
        run("user", "remove", "kept", token=tokens["removed"]["token"], status=UNREACHED)  # it still needs the role
        run("user", "remove", "removed")
        run("user", "token", "remove", "revoked", tokens["revoked"]["id"])
        run("user", "set", "demoted")
        run("batch", "-", lines="user remove batched\n")
        for user, token in tokens.items():
            run("stock", "list", token=token["token"], status=DONE if user == "kept" else UNREACHED)


if __name__ == "__main__":
    harness.main()
