"""The end-to-end cases of the Medusa module (integrations/medusa/e2e), in a shop that is installed as the guide says.

usage: HOLDFASTD=PROGRAM HOLDFAST=PROGRAM [MEDUSA_VERSION=VERSION] test_medusa_shop.py

The default version is the newest supported one.
"""

import os
import pathlib
import sys
import tempfile
import unittest

import medusa_package

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lib"))
import skips


class Shop(unittest.TestCase):
    def test_cases(self):
        if not any(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")):
            self.skipTest("postgres is not installed")
        work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="holdfast-medusa-")))
        work.chmod(0o755)  # PostgreSQL may run as another user
        for package in (medusa_package.built_client(), medusa_package.built_module()):
            medusa_package.run("npm", "pack", "--ignore-scripts", "--pack-destination", work, directory=package)

        programs = [str(pathlib.Path(os.environ[name]).resolve().parent) for name in ("HOLDFASTD", "HOLDFAST")]
        environment = {**os.environ, "PATH": os.pathsep.join([*programs, os.environ["PATH"]])}
        options = ["--install", work, "--mode", "holdfast", "--mode", "holdfast-shipment"]
        if version := os.environ.get("MEDUSA_VERSION"):
            options += ["--medusa", version]
        script = medusa_package.PACKAGE / "e2e" / "run.mjs"
        output = medusa_package.run("node", script, work, *options, directory=work, env=environment)
        print(output)
        self.assertRegex(output, r"(?m)^== holdfast-shipment\nok ")


if __name__ == "__main__":
    skips.main()
