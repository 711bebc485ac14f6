#!/usr/bin/python3
"""No program prints a token or a key that was given in place of the name of its file."""

import os
import re
import subprocess

import harness  # first: it finds grpcio and the stubs

# isort: split
from certificates import Certificates
from harness import BUILD, HOLDFAST, HOLDFASTD, WORK, seconds

from cluster import new_address

GATEWAY = BUILD / "gateway" / "holdfast-gateway"
MARK = "Zq7xK2mW"
SECRETS = (
    f"hf_{MARK}{'a' * 35}",
    f"/k{MARK}/{'b' * 24}+{'c' * 8}=",  # from `openssl rand -base64 32`
    f"eyJhbGciOiJFUzI1NiJ9.{MARK}.{'d' * 86}",
    f"-----BEGIN PRIVATE KEY-----\n{MARK}/{'e' * 55}\n-----END PRIVATE KEY-----",
    MARK,
)
OUTPUTS = {"log-file", "audit-log"}  # any name is valid for a file that is to be created
HIDDEN = r"value hidden|set \(hidden\)"


class Options(harness.TestCase):
    def setUp(self) -> None:
        self.files = Certificates()
        self.directory = WORK.new("run")

    def output_of(self, *command: object, env: dict[str, str] | None = None) -> str:
        """Runs a program that is expected to end by itself."""
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")}
        done = subprocess.run(
            list(map(str, command)),
            cwd=self.directory,
            env=inherited | (env or {}),
            capture_output=True,
            text=True,
            timeout=seconds(20),
            check=False,
        )
        return done.stdout + done.stderr

    def assert_hidden(self, output: str) -> None:
        self.assertNotIn(MARK, output)
        self.assertRegex(output, HIDDEN)

    def sweep(self, program: object, options: dict[str, object], *words: str, minimum: int) -> None:
        """Gives each secret to each option that the help lists with a FILE, beside the valid `options`."""
        names = set(re.findall(r"--([a-z-]+) FILE", self.output_of(program, *words, "--help"))) - OUTPUTS
        self.assertGreaterEqual(len(names), minimum, names)
        for name in sorted(names | ({"client-tokens"} & set(options))):
            for secret in SECRETS:
                with self.subTest(name=name, secret=secret):
                    flags = (f"--{key}={value}" for key, value in (options | {name: secret}).items())
                    self.assert_hidden(self.output_of(program, *words, *flags))

    def node_options(self) -> dict[str, object]:
        return {"data": "data", "id": 1, "client-address": new_address(), "initial-cluster": f"1={new_address()}"}

    def test_a_node(self) -> None:
        (self.directory / "admin").write_text("x" * 32)
        tls = {
            name.removeprefix("HOLDFAST_").lower().replace("_", "-"): value
            for name, value in self.files.node("require").items()
        }
        server = {"server-cert": self.files.path("localhost.crt"), "server-key": self.files.path("localhost.key")}
        options = self.node_options() | tls | server | {"access": "on", "admin-token": "admin"}
        self.sweep(HOLDFASTD, options, "--check-config", minimum=10)

    def test_a_node_that_starts_with_the_token_in_any_source(self) -> None:
        flags = [f"--{key}={value}" for key, value in self.node_options().items()]
        config = self.directory / "node.conf"
        config.write_text(f"admin-token = {SECRETS[0]}\n")
        self.assert_hidden(self.output_of(HOLDFASTD, *flags, "--access=on", "--config", config))
        self.assert_hidden(self.output_of(HOLDFASTD, *flags, "--access=on", env={"HOLDFAST_ADMIN_TOKEN": SECRETS[1]}))
        # Without access control the option is unused, but it is printed.
        self.assert_hidden(self.output_of(HOLDFASTD, *flags, "--access=off", "--config", config, "--check-config"))
        config.write_text(f'admin-token = "{SECRETS[0]}\n')
        self.assertRegex(self.output_of(HOLDFASTD, *flags, "--config", config), "unterminated quote in the file name")
        for text in (f"node-key = {SECRETS[3]}", *SECRETS[:2]):
            config.write_text(text)
            output = self.output_of(HOLDFASTD, *flags, "--config", config)
            self.assertNotIn(MARK, output)
            self.assertIn("may be a token or a key", output)

    def test_a_gateway(self) -> None:
        path = self.files.path
        options: dict[str, object] = {
            "address": new_address(),
            "endpoints": new_address(),
            "broker-url": f"amqps://{new_address()}",
            "expiry-check-url": f"https://{new_address()}/holds",
            "tls": "require",
            "access": "on",
            "client-tokens": self.directory,
        }
        for prefix in ("server", "tls", "broker"):
            options |= {f"{prefix}-cert": path("localhost.crt"), f"{prefix}-key": path("localhost.key")}
        options |= {"client-ca": path("ca.crt"), "tls-ca": path("ca.crt")}
        self.sweep(GATEWAY, options, "--check-config", minimum=12)

    def test_the_command(self) -> None:
        path = self.files.path
        options = {"tls-ca": path("ca.crt"), "tls-cert": path("orders.crt"), "tls-key": path("orders.key")}
        endpoints = f"--endpoints={new_address()}"
        for secret in SECRETS:
            for name in (*options, "token-file"):
                with self.subTest(name=name, secret=secret):
                    flags = (f"--{key}={value}" for key, value in (options | {name: secret}).items())
                    self.assert_hidden(self.output_of(HOLDFAST, "user", "list", endpoints, *flags))
            self.assert_hidden(self.output_of(HOLDFAST, "user", "list", endpoints, env={"HOLDFAST_TOKEN_FILE": secret}))
            env = {"AWS_SHARED_CREDENTIALS_FILE": secret}
            self.assert_hidden(self.output_of(HOLDFAST, "archive", "list", "s3://bucket/shop", env=env))
        self.assertIn(
            "unknown option --bearer\n", self.output_of(HOLDFAST, "user", "list", endpoints, f"--bearer={MARK}")
        )

    def test_a_mistyped_path_is_shown(self) -> None:
        for path in (f"{self.directory}/missing/token", "missing/admin.token", "/nowhere"):
            output = self.output_of(HOLDFAST, "user", "list", f"--endpoints={new_address()}", "--token-file", path)
            self.assertIn(f"{path}: No such file", output)


if __name__ == "__main__":
    harness.main()
