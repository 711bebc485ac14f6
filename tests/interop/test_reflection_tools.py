#!/usr/bin/python3
"""What people use to look at a gRPC server knows nothing of ours: grpcurl, and the reflection client of gRPC's own Python library."""

import json
import pathlib
import subprocess
import sys

import tools

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import harness  # noqa: E402  first: it finds grpcio
import grpc  # noqa: E402
from google.protobuf import descriptor_pool  # noqa: E402

from harness import seconds  # noqa: E402


class ReflectionTools(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.open_class_cluster(1).leader()

    def test_grpcurl(self):
        program = tools.conda_program("grpcurl")

        def ask(*arguments, data=None):
            options = ["-plaintext"] + (["-d", json.dumps(data)] if data is not None else [])
            done = subprocess.run([program, *options, self.node.client_address, *arguments], capture_output=True, text=True, timeout=seconds(60), check=False)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        self.assertIn("holdfast.v1.Ledger", ask("list").splitlines())
        self.assertIn("holdfast.v1.Ledger.Reserve", ask("list", "holdfast.v1.Ledger").splitlines())
        self.assertIn("string order_id = 1;", ask("describe", "holdfast.v1.ReserveRequest"))
        reply = json.loads(ask("holdfast.v1.Ledger/SetStock", data={"sku": "TEAPOT", "on_hand": 10, "request_id": "r1"}))
        self.assertEqual((reply["verdict"], reply["stock"]["onHand"]), ("OK", "10"))

    def test_grpcio_reflection(self):
        tools.python_package("grpcio-reflection", grpc.__version__)
        from grpc_reflection.v1alpha.proto_reflection_descriptor_database import ProtoReflectionDescriptorDatabase

        with grpc.insecure_channel(self.node.client_address) as channel:
            database = ProtoReflectionDescriptorDatabase(channel)
            self.assertIn("holdfast.v1.Ledger", database.get_services())
            pool = descriptor_pool.DescriptorPool(database)
            method = pool.FindServiceByName("holdfast.v1.Ledger").FindMethodByName("GetStock")
            self.assertEqual(method.input_type.full_name, "holdfast.v1.GetStockRequest")
            with self.assertRaises(KeyError):
                pool.FindMessageTypeByName("holdfast.v1.NoSuchMessage")


if __name__ == "__main__":
    harness.main()
