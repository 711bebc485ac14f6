"""Checks the console's JSDoc types with the TypeScript compiler that the Node.js client uses.

usage: check_types.py CONSOLE MESSAGES

MESSAGES is the directory in which the build has generated the types of the API's messages.
"""

import json
import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lib"))
import skips

import tools


def main(console, messages):
    try:
        modules = tools.npm_packages(tools.SOURCES / "client" / "node")
    except tools.Missing as missing:
        skips.skip_program(missing)
    config = {
        "extends": f"{console}/jsconfig.json",
        "include": [console],
        "compilerOptions": {"rootDirs": [console, messages]},
    }
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(config, file)
        file.flush()
        return subprocess.run([modules / ".bin" / "tsc", "--project", file.name], check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
