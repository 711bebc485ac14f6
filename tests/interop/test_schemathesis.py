#!/usr/bin/python3
"""Schemathesis sends valid and invalid requests to a node and a gateway. No reply is a 500 or outside the schema."""

import json
import re
import subprocess
import sys
import urllib.request

import tools

sys.path.insert(0, str(tools.SOURCES / "tests" / "gateway"))
import gateways  # noqa: E402  first: it finds the integration tests' modules

# isort: split
import harness  # noqa: E402
import test_mode  # noqa: E402

SEED = test_mode.seed(1)
EXAMPLES = 10  # for each operation
# Watch never ends. The other methods of Cluster change or stop the cluster, and AddServer would dial random addresses.
NODE_PATHS = r"^/(holdfast\.v1\.Ledger/(?!Watch$)|holdfast\.v1\.Cluster/Status$|grpc\.health\.)"
# A read waits until its min_log_index is reached. A deadline ends that with status 504.
# A max_age of a few milliseconds gets status 503.
CONFIGURATION = """
headers = { Connect-Timeout-Ms = "2000" }
checks.not_a_server_error.expected-statuses = ["2xx", "4xx", "503", "504"]
"""


def document_of(address):
    """Returns the served document, changed so that large sums may be strings, and valid reads do not wait."""
    with urllib.request.urlopen(f"http://{address}/openapi.json", timeout=harness.seconds(30)) as response:
        document = json.load(response)
    for schema in document["components"].get("schemas", {}).values():
        if "A sum above 2^53-1" in schema.get("description", ""):
            for field in schema["properties"].values():
                if field.get("type") == "integer":
                    field |= {"type": ["integer", "string"], "pattern": "^-?[0-9]{16,19}$"}
        if "minLogIndex" in schema.get("properties", {}):
            schema["properties"]["minLogIndex"]["maximum"] = 1
    for item in document["paths"].values():
        for parameter in item.get("get", {}).get("parameters", ()):
            if parameter["name"] == "minLogIndex":
                parameter["schema"]["maximum"] = 1
    return document


class Generated(gateways.TestCase):
    def check(self, address, paths, minimum):
        directory = harness.WORK.new("schemathesis")
        (directory / "openapi.json").write_text(json.dumps(document_of(address)))
        (directory / "schemathesis.toml").write_text(CONFIGURATION)
        command = [
            tools.python_with(tools.SCHEMATHESIS).with_name("schemathesis"),
            *(
                "run",
                "openapi.json",
                "--url",
                f"http://{address}",
                "--include-path-regex",
                paths,
                "--max-redirects",
                "0",
            ),
            *(
                "--checks",
                "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
            ),
            *("--phases", "examples,fuzzing", "--max-examples", str(EXAMPLES), "--seed", str(SEED), "--no-shrink"),
            *("--generation-database", "none", "--suppress-health-check", "all", "--no-color"),
            *("--request-timeout", str(harness.seconds(60))),
        ]
        done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        generated = int(re.search(r"(\d+) generated", done.stdout)[1])
        print(f"# {generated} requests", flush=True)
        self.assertGreater(generated, minimum, done.stdout)
        harness.wait_until(self.gateway.serving, "the gateway and its cluster still serve")

    def test_gateway(self):
        self.check(self.gateway.address, "^/", 500)

    def test_node(self):
        self.check(self.cluster.endpoints, NODE_PATHS, 500)


if __name__ == "__main__":
    harness.main()
