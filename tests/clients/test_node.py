#!/usr/bin/python3
"""The client package for Node.js (client/node): its own tests, the cases that every client passes, and programs that use it as its README says, each with
the package as `npm pack` makes it. What it needs from npm's registry is fetched as tests/interop/tools.py says."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs  # noqa: E402
import programs  # noqa: E402
import released  # noqa: E402
import shelf_cases  # noqa: E402
import skips  # noqa: E402
from harness import HOLDFASTD, SOURCES, WORK, seconds  # noqa: E402

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

PACKAGE = SOURCES / "client" / "node"
MADE = ("node_modules", "dist", "generated", "*.tgz")
# What the example and the tracing test use.
OTHERS = (
    "express@5.3.0",
    "@opentelemetry/api@1.10.0",
    "@opentelemetry/context-async-hooks@3.2.0",
    "@opentelemetry/core@3.2.0",
    "@opentelemetry/instrumentation-grpc@0.303.0",
    "@opentelemetry/sdk-trace@3.2.0",
)
ESBUILD = "esbuild@0.28.2"

checkout = None  # a copy of the sources, in which the package is built
outside = None  # where a user has installed it


def run(*command, directory, **options):
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, f"{' '.join(map(str, command))}: {done.stdout}{done.stderr}"
    return done.stdout


def setUpModule():
    """Builds the package, and installs it as a user does: from its tarball, for programs outside the checkout."""
    global checkout, outside
    tools.require("protoc")
    modules = tools.npm_packages(PACKAGE)
    root = WORK.new("sources")
    checkout = root / "client" / "node"
    shutil.copytree(PACKAGE, checkout, ignore=shutil.ignore_patterns(*MADE))
    shutil.copytree(SOURCES / "proto", root / "proto")
    (checkout / "node_modules").symlink_to(modules)
    tarball = checkout / run("npm", "pack", "--silent", directory=checkout).split()[-1]
    outside = WORK.new("programs")
    (outside / "package.json").write_text(json.dumps({"private": True}))
    # What it stands on is there already, as in a program that uses gRPC: so nobody asks the registry.
    for path, locked in json.loads((PACKAGE / "package-lock.json").read_text())["packages"].items():
        if path and not locked.get("dev"):
            shutil.copytree(checkout / path, outside / path, dirs_exist_ok=True)
    run("npm", "install", "--offline", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier", tarball, directory=outside)


def program(name, *files):
    """The directory of a program that uses the package."""
    directory = outside / name
    directory.mkdir()
    for file in files:
        shutil.copy(file, directory)
    return directory


def with_others(directory):
    (directory / "node_modules").mkdir()
    for module in tools.npm_with(*OTHERS).iterdir():
        (directory / "node_modules" / module.name).symlink_to(module)
    return directory


def check_types(directory, *files):
    tools_of = checkout / "node_modules"
    options = ("--strict", "--noEmit", "--declaration", "--skipLibCheck", "--module", "node20", "--target", "es2025", "--lib", "es2025")
    options += ("--types", "node", "--typeRoots", tools_of / "@types")
    run(tools_of / ".bin" / "tsc", *options, *files, directory=directory)


class Package(harness.TestCase):
    def test_its_own_tests(self):
        environment = {**os.environ, "HOLDFASTD": str(HOLDFASTD)}
        output = run("npm", "test", "--", "--test-reporter=tap", directory=checkout, timeout=seconds(120), env=environment)
        self.assertRegex(output, r"(?m)^# pass [1-9]")
        skips.relay_tap(output)

    def test_style(self):
        run("npm", "run", "lint", directory=checkout)

    def test_version(self):
        """It is the project's."""
        (version,) = re.findall(r"^  version: '(.*)'", (SOURCES / "meson.build").read_text(), re.MULTILINE)
        self.assertEqual(json.loads((PACKAGE / "package.json").read_text())["version"], version)


class Driver(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.driver = ["node", program("driver", pathlib.Path(__file__).with_name("drivers") / "node.mjs") / "node.mjs"]

    def test_cases(self):
        programs.hold_to_cases(self, *self.driver)

    def test_shelf(self):
        shelf_cases.run(self, *self.driver)

    def test_leader_is_killed(self):
        programs.survive_the_leader(self, *self.driver)

    def test_stays_in_its_cluster(self):
        programs.stay_in_the_cluster(self, *self.driver)


class Program(harness.TestCase):
    def test_first_order(self):
        """The README's first program, as it stands there but for the addresses; in TypeScript, too, with the README's fragments."""
        (code,) = re.findall(r"^```js\n(import \{ Client.*?)^```", (PACKAGE / "README.md").read_text(), re.DOTALL | re.MULTILINE)
        code = programs.first_order(self, code)
        directory = program("first")
        (directory / "order.mjs").write_text(code)
        self.assertEqual(run("node", "order.mjs", directory=directory, timeout=seconds(60)), "OK done\n")
        (directory / "order.mts").write_text(code)
        retry, pages, watch, secured = programs.fragments(PACKAGE / "README.md")
        (directory / "fragments.mts").write_text(f"""import {{ Client }} from "@holdfast/client";
            declare const request: ReserveRequest, position: string, handle: (change: object, position: string) => Promise<void>;
            let result;\n{secured}{retry}{pages}{watch}""")
        (directory / "shop.test.mts").write_text(programs.fixture_sample(PACKAGE / "README.md"))
        shutil.copy(pathlib.Path(__file__).with_name("node_types.mts"), directory)
        check_types(directory, "order.mts", "fragments.mts", "shop.test.mts", "node_types.mts")

    def test_esm_bundle(self):
        """The README's first program as one ESM file. It runs with the README's banner, and crashes without it."""
        readme = (PACKAGE / "README.md").read_text()
        (code,) = re.findall(r"^```js\n(import \{ Client.*?)^```", readme, re.DOTALL | re.MULTILINE)
        (banner,) = re.findall(r'`--banner:js="(.*)"`', readme)
        directory, alone = program("bundled"), WORK.new("bundle")
        (directory / "order.mjs").write_text(programs.first_order(self, code))
        esbuild = [tools.npm_with(ESBUILD) / ".bin" / "esbuild", "order.mjs", "--bundle", "--platform=node", "--format=esm"]
        run(*esbuild, f"--outfile={alone}/with.mjs", f"--banner:js={banner}", directory=directory)
        run(*esbuild, f"--outfile={alone}/without.mjs", directory=directory)
        self.assertEqual(run("node", "with.mjs", directory=alone, timeout=seconds(60)), "OK done\n")
        with self.assertRaisesRegex(AssertionError, "Dynamic require of"):
            run("node", "without.mjs", directory=alone, timeout=seconds(60))

    def test_checkout(self):
        directory = with_others(program("shop", PACKAGE / "examples" / "checkout.mjs"))
        programs.run_checkout(self, "node", directory / "checkout.mjs")

    def test_tracing(self):
        directory = with_others(program("tracing", pathlib.Path(__file__).with_name("node_tracing.mjs")))
        self.assertRegex(run("node", "node_tracing.mjs", directory=directory, timeout=seconds(60)), r"pass 2\b")

    def test_fixture(self):
        """The README's test. The node comes from a stand-in for the package @holdfast/server."""
        directory = program("fixture")
        (directory / "shop.test.mjs").write_text(programs.fixture_sample(PACKAGE / "README.md"))
        server = directory / "node_modules" / "@holdfast" / "server"
        server.mkdir(parents=True)
        (server / "index.js").write_text(f"exports.program = (name) => '{HOLDFASTD.parent}/' + name;")
        environment = {name: value for name, value in os.environ.items() if name != "HOLDFASTD"}
        self.assertRegex(run("node", "shop.test.mjs", directory=directory, timeout=seconds(60), env=environment), r"pass 1\b")

    def test_released_example(self):
        """The example of the previous release, unchanged, with today's package."""
        example = released.sources() / "client" / "node" / "examples" / "checkout.mjs"
        programs.run_checkout(self, "node", with_others(program("released", example)) / "checkout.mjs")


if __name__ == "__main__":
    harness.main()
