#!/usr/bin/python3
"""The Connect project's conformance suite: Connect and gRPC, over HTTP/1.1 and HTTP/2, in JSON and protobuf, as its own clients speak them.

usage: test_conformance.py INTEROP_SERVER
"""

import pathlib
import re
import subprocess
import sys
import tempfile

import tools

sys.path.insert(0, str(tools.SOURCES / "tests" / "lib"))
import skips  # noqa: E402

# What is not there: TLS, compression, gRPC in JSON, and gRPC-Web.
FEATURES = """
features:
  versions: [HTTP_VERSION_1, HTTP_VERSION_2]
  protocols: [PROTOCOL_CONNECT, PROTOCOL_GRPC]
  codecs: [CODEC_PROTO, CODEC_JSON]
  compressions: [COMPRESSION_IDENTITY]
  supportsTls: false
  supportsHalfDuplexBidiOverHttp1: true
exclude_cases:
  - {protocol: PROTOCOL_GRPC, codec: CODEC_JSON}
"""

# A request in a form that nobody takes gets a 405 or 415, as the suite wants it, and beside that an error object that says what is wrong. The suite
# expects a bare status, which Connect's clients take for `unknown`.
TOLD_IN_WORDS = (
    "Connect Unexpected Requests/**/unexpected-codec",
    "Connect Unexpected Requests/**/unexpected-verb",
    "Unexpected Requests/**/Protocol:PROTOCOL_CONNECT/**/unexpected-content-type",
)
# The same in answer to gRPC: its client looks at the status alone, and the suite may find that the object was not read to its end.
MAYBE_NOT_READ = (
    "Unexpected Requests/**/Protocol:PROTOCOL_GRPC/**/unexpected-content-type",
    "gRPC Unexpected Requests/**/unexpected-verb",
)


def compile_types(protos, directory):
    """A shared object with protobuf-c's code for the suite's messages. Debian 12's protoc-gen-c does not know `optional`, which is a oneof."""
    for source in protos.rglob("*.proto"):
        target = directory / source.relative_to(protos)
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(re.sub(r"optional (\w+) (\w+) = (\d+);", r"oneof _\2 { \1 \2 = \3; }", source.read_text()))
    files = ["connectrpc/conformance/v1/service.proto", "connectrpc/conformance/v1/config.proto", "google/protobuf/any.proto"]
    subprocess.run(["protoc", f"-I{directory}", "-I/usr/include", f"--c_out={directory}", *files], check=True)
    types = directory / "types.so"
    sources = [path.with_suffix(".pb-c.c") for path in map(directory.joinpath, files)]
    subprocess.run(["cc", "-shared", "-fPIC", "-w", f"-I{directory}", "-o", types, *sources, "-lprotobuf-c"], check=True)
    return types


def main(server):
    try:
        suite, protos = tools.go_program("connectconformance"), tools.conformance_protos()
    except tools.Missing as missing:
        skips.skip_program(missing)
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        (directory / "features.yaml").write_text(FEATURES)
        known = [f"--known-failing={pattern}" for pattern in TOLD_IN_WORDS] + [f"--known-flaky={pattern}" for pattern in MAYBE_NOT_READ]
        command = [suite, "--mode=server", f"--conf={directory}/features.yaml", *known, "--", server, "conformance", compile_types(protos, directory)]
        return subprocess.run(command, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
