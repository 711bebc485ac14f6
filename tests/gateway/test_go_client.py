#!/usr/bin/python3
"""A shop's tests of its stock service, in Go (go/), with the code that gRPC's own generator makes: they call a gateway beside three nodes, and kill
it. What they need from Go's registry is fetched as tests/interop/tools.py says."""

import os
import pathlib
import shutil
import subprocess
import sys
import time

import gateways  # first: it finds grpcio and the stubs
from harness import SOURCES, WORK, seconds

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

PROGRAM = pathlib.Path(__file__).resolve().with_name("go")
PACKAGES = {"inventory": SOURCES / "gateway" / "proto" / "inventory_service.proto", "order": PROGRAM / "order.proto"}


def build():
    """The module with its generated packages, outside the sources, and the compiled tests."""
    plugins = [tools.go_program(name) for name in ("protoc-gen-go", "protoc-gen-go-grpc")]
    tools.go_modules(PROGRAM)
    directory = shutil.copytree(PROGRAM, WORK.new("go") / "shop")
    for package, proto in PACKAGES.items():
        (directory / package).mkdir()
        command = ["protoc", f"-I{proto.parent}", *(f"--plugin={plugin}" for plugin in plugins)]
        for kind in ("go", "go-grpc"):
            command += [f"--{kind}_out={directory / package}", f"--{kind}_opt=paths=source_relative", f"--{kind}_opt=M{proto.name}=shop/{package}"]
        subprocess.run([*command, proto.name], check=True)
    program = directory / "shop.test"
    environment = {**os.environ, **tools.GO_ENVIRONMENT, "GOPROXY": "off"}
    run = subprocess.run(["go", "test", "-c", "-o", program], cwd=directory, env=environment, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stderr
    return program


class GoClient(gateways.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.program = build()
        cls.cluster = cls.open_class_cluster(3)
        cls.gateway = cls.open_gateway(cls.cluster)

    def test_all(self):
        may_die = [self.gateway, self.cluster.leader()]
        directory = WORK.new("processes")

        def tell():
            (directory / "new").write_text(" ".join(str(each.process.pid) for each in may_die))
            (directory / "new").rename(directory / "ids")

        tell()
        environment = {**os.environ, "HOLDFAST_GATEWAY": self.gateway.address, "HOLDFAST_PROCESSES": str(directory / "ids")}
        with (directory / "output").open("w+") as output:
            run = subprocess.Popen([self.program, "-test.v", "-test.timeout", f"{seconds(120):.0f}s"], env=environment, stdout=output, stderr=output)
            while run.poll() is None:
                for each in may_die:
                    if each.process.poll() is not None:
                        each.start()
                        tell()
                time.sleep(0.01)
            output.seek(0)
            text = output.read()
        self.assertEqual(run.returncode, 0, text)
        self.assertEqual(text.count("--- PASS"), text.count("=== RUN"), text)
        print(text, file=sys.stderr)


if __name__ == "__main__":
    gateways.harness.main()
