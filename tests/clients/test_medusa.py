"""The unit tests of the Medusa module, against a real node. integrations/medusa/e2e tests it with Medusa itself.

usage: HOLDFASTD=PROGRAM test_medusa.py
"""

import pathlib
import sys
import unittest

import medusa_package

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lib"))
import skips


class Module(unittest.TestCase):
    def test_its_own_tests(self):
        directory = medusa_package.built_module()
        # Optimizing PGlite's WebAssembly would take longer than the tests.
        output = medusa_package.run(
            "node", "--liftoff-only", "--test-reporter=tap", "test/index.mjs", directory=directory
        )
        self.assertRegex(output, r"(?m)^# pass [1-9]")
        skips.relay_tap(output)


if __name__ == "__main__":
    skips.main()
