"""The gate builds the programs of only the previous release, and its tests cannot ask for others."""

import os
import unittest
from unittest import mock

import released

OLDER = [commit for commit in released.LEDGER_VERSIONS if commit != released.PREVIOUS]


class Gate(unittest.TestCase):
    def prepared(self, gate):
        """Returns the arguments with which each function that builds was called."""
        with mock.patch.multiple(
            released, find=mock.DEFAULT, gateway_of=mock.DEFAULT, transcript_of=mock.DEFAULT
        ) as builders:
            released.prepare(gate)
        return {name: {call.args[0] for call in builder.call_args_list} for name, builder in builders.items()}

    def test_the_gate_builds_only_the_previous_release(self):
        full = self.prepared(gate=False)
        self.assertEqual(full["find"], set(released.LEDGER_VERSIONS))
        self.assertEqual(full["transcript_of"], full["find"] - {released.FIRST})
        expected = {"find": {released.PREVIOUS}, "gateway_of": set(), "transcript_of": {released.PREVIOUS}}
        self.assertEqual(self.prepared(gate=True), expected)

    @mock.patch.dict(os.environ, HOLDFAST_PREPARED="1")
    def test_a_gate_test_cannot_ask_for_other_programs(self):
        for commit in OLDER:
            with self.assertRaisesRegex(RuntimeError, f"programs of release {commit[:7]}.*suite 'full'"):
                released.find(commit)
            with self.assertRaisesRegex(RuntimeError, f"ledger of release {commit[:7]}.*suite 'full'"):
                released.transcript_of(commit)
        with self.assertRaisesRegex(RuntimeError, "gateway of release.*suite 'full'"):
            released.gateway_of(released.Release(released.PREVIOUS))


if __name__ == "__main__":
    unittest.main(verbosity=2, buffer=True)
