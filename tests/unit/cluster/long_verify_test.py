"""`holdfast cluster verify` outlasts the deadline of a call, and keeps its findings. The nodes are scripted.

usage: long_verify_test.py PROGRAM [unittest argument]...
"""

import json
import os
import subprocess
import sys
import unittest

PROGRAM = sys.argv.pop(1)
CLEAN = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST_", "STAND_IN_"))}
# The ports select a behavior in stand_in_cluster.c.
SOUND, ALSO_SOUND, DIFFERS, VIOLATES, PASSED = 1, 3, 5, 7, 13
FIRST_INDEX = 76


def verify(ports, *options, **script):
    """Returns the last line of the output."""
    members = {"STAND_IN_MEMBERS": ",".join(map(str, ports)), "STAND_IN_LEADER": str(SOUND)}
    command = [PROGRAM, "cluster", "verify", "--endpoints", f"127.0.0.1:{SOUND}", "-o", "json", *options]
    done = subprocess.run(command, env=CLEAN | members | script, capture_output=True, timeout=100, check=False)
    return json.loads(done.stdout.splitlines()[-1])


class LongVerify(unittest.TestCase):
    def test_it_asks_again_at_the_same_index(self):
        result = verify([SOUND, ALSO_SOUND], STAND_IN_LONG_VERIFY="2")
        self.assertEqual((result["verdict"], result["log_index"]), ("EQUAL", FIRST_INDEX))

    def test_a_given_timeout_is_the_limit(self):
        result = verify([SOUND, ALSO_SOUND], "--timeout", "10m", STAND_IN_LONG_VERIFY="1")
        self.assertEqual((result["verdict"], result["unchecked"]), ("INCOMPLETE", [1, 2]))

    def test_a_given_timeout_may_span_several_calls(self) -> None:
        for timeouts, verdict in (("1", "EQUAL"), ("2", "INCOMPLETE")):
            result = verify([SOUND, ALSO_SOUND], "--timeout", "15m", STAND_IN_LONG_VERIFY=timeouts)
            self.assertEqual(result["verdict"], verdict)

    def test_a_reset_connection_is_retried_only_if_the_node_is_still_verifying(self):
        for files, verdict in (("5", "EQUAL"), ("0", "INCOMPLETE")):
            result = verify([SOUND, ALSO_SOUND], STAND_IN_RESET=files)
            self.assertEqual((result["verdict"], result["log_index"]), (verdict, FIRST_INDEX))

    def test_a_node_that_has_stopped_responding_is_given_up(self):
        result = verify([SOUND, ALSO_SOUND, 2], STAND_IN_LONG_VERIFY="1")
        self.assertEqual((result["verdict"], result["unchecked"]), ("INCOMPLETE", [3]))

    def test_findings_are_not_replaced_by_a_retry(self):
        for port in (VIOLATES, DIFFERS):
            with self.subTest(port=port):
                result = verify([SOUND, ALSO_SOUND, port, PASSED])
                self.assertEqual((result["wrong"], result["unchecked"]), ([3], [4]))
                self.assertEqual(result["log_index"], FIRST_INDEX)


if __name__ == "__main__":
    unittest.main()
