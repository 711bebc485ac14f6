#!/usr/bin/python3
"""Clients from the Connect project's own generator call a node: connect_client.mjs, with its packages from npm."""

import pathlib
import shutil
import subprocess
import sys

import harness  # first: it finds grpcio and the stubs
from harness import SOURCES, WORK, seconds

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

CLIENT = pathlib.Path(__file__).resolve().with_name("connect_client.mjs")
PACKAGES = ("@bufbuild/protobuf@2.17.0", "@bufbuild/protoc-gen-es@2.17.0", "@connectrpc/connect@2.4.2", "@connectrpc/connect-node@2.4.2")


def install():
    """The client, beside the packages and the generated code that it needs."""
    tools.require("protoc")
    directory = WORK.new("connect")
    (directory / "node_modules").symlink_to(tools.npm_with(*PACKAGES))
    generator = directory / "node_modules" / ".bin" / "protoc-gen-es"
    command = ["protoc", f"-I{SOURCES / 'proto'}", f"--plugin={generator}", f"--es_out={directory}", "--es_opt=target=js,import_extension=js"]
    subprocess.run([*command, "holdfast/v1/ledger.proto", "holdfast/v1/cluster.proto"], cwd=directory, check=True)
    (directory / "holdfast" / "package.json").write_text('{"type": "module"}')
    return shutil.copy(CLIENT, directory)


class Connect(harness.TestCase):
    def test_generated_clients(self):
        client = install()
        node = self.open_cluster(1).leader()
        run = subprocess.run(["node", client, f"http://{node.client_address}"], capture_output=True, text=True, timeout=seconds(60), check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertEqual(len(run.stdout.splitlines()), 9, run.stdout)


if __name__ == "__main__":
    harness.main()
