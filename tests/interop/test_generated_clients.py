#!/usr/bin/python3
"""Clients that OpenAPI Generator makes with the HTTP guide's command, from today's documents and the previous release's."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

import tools

sys.path[:0] = [str(tools.SOURCES / "tests" / name) for name in ("gateway", "manual")]
import gateways  # noqa: E402  first: it finds the integration tests' modules

# isort: split
import harness  # noqa: E402
import pages  # noqa: E402
import released  # noqa: E402

PROGRAMS = pathlib.Path(__file__).resolve().parent / "generated_clients"
GUIDE = (tools.SOURCES / "docs/guides/grpc-and-http.md").read_text()
(COMMANDS,) = (block.text for block in pages.blocks(GUIDE) if "openapi-generator-cli" in block.text)
DOWNLOAD, GENERATE = COMMANDS.split("\n", 1)
QUICK_START = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
NODE_ID = 4_000_000_000  # a uint64 that does not fit into an int32
CHECKOUT = {"sale": "OK", "refusal": "INSUFFICIENT_STOCK", "total": 5_000_000_007, "node": NODE_ID}


class ClientCase(harness.TestCase):
    def setUp(self):
        self.directory = harness.WORK.new("generated")
        self.token = ""

    def run_program(self, *command):
        environment = {**os.environ, "HOLDFAST_TOKEN": self.token}
        done = subprocess.run(command, cwd=self.directory, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-5000:] + done.stderr[-5000:])
        return done.stdout

    def start_node(self, *flags):
        cluster = self.new_cluster(1, flags=flags)
        (node,) = cluster.nodes
        node.id, node.token = NODE_ID, self.token or None
        node.told = ["--id", NODE_ID, "--initial-cluster", f"{NODE_ID}={node.peer_address}"]
        cluster.start()
        return cluster.endpoints

    def start_gateway(self, endpoints, *options):
        gateway = gateways.Gateway(endpoints, *options)
        gateway.start()
        self.addCleanup(gateway.stop)
        gateway.wait_ready()
        return gateway.address

    def generate(self, language):
        tools.require("java")
        program = f'java {" ".join(QUICK_START)} -jar "{tools.maven_jar(tools.OPENAPI_GENERATOR)}"'
        command = GENERATE.replace("openapi-generator-cli", program).replace("-g php", f"-g {language}")
        self.run_program("sh", "-c", command)

    def php(self, name, address, *arguments):
        tools.require("php")
        self.generate("php")
        return json.loads(self.run_program("php", PROGRAMS / name, f"http://{address}", self.token, *arguments))

    def java(self, address):
        tools.require("javac")
        self.generate("java")
        client = self.directory / "holdfast-client"
        class_path = f"classes:{tools.maven_libraries(client / 'pom.xml')}/*"
        options = (*(f"-J{each}" for each in QUICK_START), "-encoding", "UTF-8", "-cp", class_path, "-d", "classes")
        self.run_program("javac", *options, *client.glob("src/main/**/*.java"), PROGRAMS / "Checkout.java")
        return json.loads(self.run_program("java", "-cp", class_path, "Checkout", f"http://{address}", self.token))


class Secured(ClientCase):
    def setUp(self):
        super().setUp()
        self.token = "a-token-of-the-administrator-for-this-test"
        self.token_file = self.directory / "token"
        self.token_file.touch(0o600)
        self.token_file.write_text(self.token)
        self.node = self.start_node("--access", "on", "--admin-token", self.token_file)

    def download(self, address):
        self.run_program("sh", "-c", DOWNLOAD.replace("localhost:7070", address))

    def test_php(self):
        self.download(self.node)
        self.assertEqual(self.php("checkout.php", self.node), CHECKOUT | {"left": 7})

    def test_java(self):
        self.download(self.node)
        self.assertEqual(self.java(self.node), CHECKOUT | {"index": 5_000_000_000})

    def test_php_through_a_gateway(self):
        gateway = self.start_gateway(self.node, "--access", "on", "--token-file", self.token_file)
        self.download(gateway)
        read = self.php("gateway.php", gateway, "delivery-1")
        self.assertEqual(read, {"status": 201, "created": 5_000_000_010, "total": 5_000_000_107})


class Open(ClientCase):
    def test_php_without_a_token(self):
        node = self.start_node()
        self.run_program("sh", "-c", DOWNLOAD.replace("localhost:7070", node))
        self.assertEqual(self.php("checkout.php", node), CHECKOUT | {"left": 7})


class OfPreviousRelease(ClientCase):
    def setUp(self):
        super().setUp()
        self.node = self.start_node()

    def test_php(self):
        shutil.copy(released.holdfastd().parents[1] / "api/openapi.json", self.directory)
        self.assertEqual(self.php("checkout.php", self.node), CHECKOUT | {"left": 7})

    def test_java(self):
        shutil.copy(released.holdfastd().parents[1] / "api/openapi.json", self.directory)
        self.assertEqual(self.java(self.node), CHECKOUT | {"index": 5_000_000_000})

    def test_php_through_a_gateway(self):
        shutil.copy(released.gateway().with_name("openapi.json"), self.directory)
        read = self.php("gateway.php", self.start_gateway(self.node))
        self.assertEqual((read["status"], read["total"]), (201, 5_000_000_207))


if __name__ == "__main__":
    harness.main()
