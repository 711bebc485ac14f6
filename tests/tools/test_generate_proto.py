"""One incremental build after a change of a .proto file recompiles the sources that include its header."""

import pathlib
import subprocess
import tempfile
import unittest

GENERATE = pathlib.Path(__file__).resolve().parents[2] / "proto/generate.sh"
# The rules that Meson writes for proto/meson.build.
BUILD = f"""
rule generate
  command = '{GENERATE}' protoc "$$(command -v protoc-gen-c)" . . out shop/v1 order
rule compile
  command = cc -isystem out -MD -MF $out.d -E $in -o $out
  depfile = $out.d
  deps = gcc
build out/order.pb-c.c out/order.pb-c.h: generate shop/v1/order.proto
build user.i: compile user.c || out/order.pb-c.h
"""


class Generate(unittest.TestCase):
    def test_one_build_is_enough(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "shop/v1").mkdir(parents=True)
        (directory / "build.ninja").write_text(BUILD)
        (directory / "user.c").write_text('#include "shop/v1/order.pb-c.h"\n')
        for field in ("first_field", "second_field"):
            message = f'syntax = "proto3"; message Order {{ int32 {field} = 1; }}'
            (directory / "shop/v1/order.proto").write_text(message)
            subprocess.run(["ninja", "--quiet"], cwd=directory, check=True)
            self.assertTrue(field in (directory / "user.i").read_text(), f"the output lacks {field}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
