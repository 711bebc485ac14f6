#!/usr/bin/python3
"""The gRPC project's interop client, written in Go, against a server of ours. usage: test_grpc_interop.py INTEROP_SERVER

Left out are its cases of credentials, load balancing and compression, for there is none of that here.
"""

import subprocess
import sys
import unittest

import tools

sys.path.insert(0, str(tools.SOURCES / "tests" / "lib"))
import skips  # noqa: E402

PATIENCE = 120  # seconds
CASES = (
    "cancel_after_begin",
    "cancel_after_first_response",
    "channel_soak",
    "client_streaming",
    "custom_metadata",
    "empty_stream",
    "empty_unary",
    "large_unary",
    "ping_pong",
    "rpc_soak",
    "server_streaming",
    "special_status_message",
    "status_code_and_message",
    "timeout_on_sleeping_server",
    "unimplemented_method",
    "unimplemented_service",
)


class GrpcInterop(unittest.TestCase):
    def test_all(self):
        with subprocess.Popen([SERVER, "grpc"], stdout=subprocess.PIPE, text=True) as server:
            port = server.stdout.readline().strip()
            for case in CASES:
                with self.subTest(case):
                    command = [CLIENT, "-server_host=127.0.0.1", f"-server_port={port}", f"-test_case={case}"]
                    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
                    self.assertEqual(done.returncode, 0, done.stderr)
            server.terminate()
            self.assertEqual(server.wait(PATIENCE), 0)


if __name__ == "__main__":
    try:
        CLIENT = tools.go_program("grpc-interop-client")
    except tools.Missing as missing:
        skips.skip_program(missing)
    SERVER = sys.argv.pop(1)
    skips.main()
