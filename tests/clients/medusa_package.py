"""Compiles the Medusa module (integrations/medusa) against this checkout's Node.js client, without Medusa.

As a program, it is the module's type check in ./dev lint.
"""

import pathlib
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))
import tools

PACKAGE = tools.SOURCES / "integrations" / "medusa"
CLIENT = tools.SOURCES / "client" / "node"
CLIENT_INPUTS = [pathlib.Path(__file__).resolve(), tools.SOURCES / "proto", CLIENT / "src", CLIENT / "test"]
CLIENT_INPUTS += [CLIENT / "generate", *CLIENT.glob("*.json")]
WITHOUT_OUTPUT = shutil.ignore_patterns("node_modules", "dist", "generated", "*.tgz")


def run(*command, directory, **options):
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def built_client():
    """Returns the directory of the compiled client. It is cached, because the lint and the test both need it."""
    tools.require("protoc")
    modules = tools.npm_packages(CLIENT)

    def install(place):
        shutil.copytree(tools.SOURCES / "proto", place / "proto")
        client = shutil.copytree(CLIENT, place / "client" / "node", ignore=WITHOUT_OUTPUT)
        (client / "node_modules").symlink_to(modules)
        run("npm", "run", "build", directory=client)

    return tools.compiled("node-client", CLIENT_INPUTS, install) / "client" / "node"


def build(directory):
    """Copies the package into this directory, and compiles it there with strict type checks."""
    shutil.copytree(PACKAGE, directory, ignore=WITHOUT_OUTPUT, dirs_exist_ok=True)
    modules = directory / "node_modules"
    (modules / "@holdfast").mkdir(parents=True)
    (modules / "@holdfast" / "client").symlink_to(built_client())
    for module in tools.npm_packages(PACKAGE).iterdir():
        (modules / module.name).symlink_to(module)
    run(modules / ".bin" / "tsc", directory=directory)


def built_module():
    """Returns the directory of the compiled module, with its tests."""
    inputs = [*CLIENT_INPUTS, PACKAGE / "src", PACKAGE / "test", *PACKAGE.glob("*.json")]
    return tools.compiled("medusa", inputs, build)


if __name__ == "__main__":
    try:
        built_module()
    except (RuntimeError, tools.Missing) as error:
        sys.exit(str(error))
