"""The gate builds only some programs of the previous release, and its tests cannot ask for others."""

import os
import unittest
from unittest import mock

import released


class Gate(unittest.TestCase):
    def test_the_gate_builds_only_its_own_targets(self):
        with mock.patch.object(released, "_build") as build:
            released.prepare(gate=True)
        build.assert_called_once_with(*released.GATE_TARGETS)

    @mock.patch.dict(os.environ, HOLDFAST_PREPARED="1")
    def test_a_gate_test_cannot_ask_for_other_programs(self):
        for target in released.FULL_TARGETS:
            with self.assertRaisesRegex(RuntimeError, f"asks for {target} .*suite 'full'"):
                released.built(target)


if __name__ == "__main__":
    unittest.main(verbosity=2, buffer=True)
