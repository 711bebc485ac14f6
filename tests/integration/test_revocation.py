#!/usr/bin/python3
"""Access can be revoked, but not granted, while the ledger is read-only."""

import json
import secrets

import harness  # first: it finds grpcio and the stubs

# isort: split
from command import DONE, REFUSED, UNREACHED, CommandCase
from harness import WORK


class ReadOnly(CommandCase):
    def test_only_revocations_are_accepted(self) -> None:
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
        run("settings", "read_only=yes")

        run("user", "remove", "kept", token=tokens["removed"]["token"], status=UNREACHED)  # it still needs the role
        run("user", "remove", "removed")
        run("user", "token", "remove", "revoked", tokens["revoked"]["id"])
        run("user", "set", "demoted")
        run("batch", "-", lines="user remove batched\n")
        for refused in (
            ("user", "set", "kept", "admin"),
            ("user", "token", "add", "kept"),
            ("stock", "set", "TEA", "1"),
        ):
            self.assertIn("read-only", run(*refused, status=REFUSED))
        for user, token in tokens.items():
            run("stock", "list", token=token["token"], status=DONE if user == "kept" else UNREACHED)


if __name__ == "__main__":
    harness.main()
