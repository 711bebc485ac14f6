#!/usr/bin/python3
"""Installs the language packages that the gate's tests need, and compiles and type-checks the client packages.

The results are stored in the cache of tests/interop/tools.py under a hash of their sources. The tests call the same
functions to find them. Nothing here needs the C build, so the two can run at the same time.
"""

import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "console"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))
import browser
import medusa_package
import user
from medusa_package import run

import tools

HERE = pathlib.Path(__file__).resolve().parent
CLIENTS = tools.SOURCES / "client"
PROTO = tools.SOURCES / "proto"
COMMON_INPUTS = [HERE / "prepare.py", PROTO]
PARALLEL_STEPS = 3  # part of each step's time is spent waiting for a registry
JAVA_OPTIONS = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")  # halves the CPU time of a short run
# The package's build and runtime dependencies, mypy, and the imports of the pytest plugin and the example.
PYTHON_PACKAGES = (
    "grpcio==1.86.1",
    "grpcio-tools==1.86.1",
    "protobuf==7.37.1",
    "setuptools==84.2.1",
    "mypy==2.5.0",
    "types-protobuf==7.37.0.20261227",
    "types-grpcio==1.86.1.20261226",
    "pytest==9.2.0",
    "flask==3.1.3",
)


def generated_go_code(directory):
    """Returns the generated files without protoc's version, which differs between Debian releases."""
    files = directory.glob("holdfastv1/*.go")
    return {file.name: re.sub(r"(?m)^// (\t|- )protoc +v.*$", "", file.read_text()) for file in files}


def go_client():
    """Returns a directory with `driver`, `shop` and `unit-tests`. Fails if the generated code is out of date."""
    tools.require("go", "protoc")
    package = CLIENTS / "go"

    def build(place):
        tools.go_modules(package)
        plugin = tools.go_program("protoc-gen-go-grpc")
        environment = {**os.environ, **tools.GO_ENVIRONMENT, "GOPROXY": "off"}
        environment["GOFLAGS"] += " -buildvcs=false -ldflags=-w -mod=readonly"
        environment["PATH"] = f"{plugin.parent}:{environment['PATH']}"
        run(package / "generate", place, directory=package, env=environment)
        if generated_go_code(place) != generated_go_code(package):
            raise RuntimeError("client/go/holdfastv1 does not match ledger.proto. Run client/go/generate.")
        run("go", "build", "-o", place, "./internal/driver", "./examples/shop", directory=package, env=environment)
        run("go", "test", "-c", "-vet=off", "-o", place / "unit-tests", directory=package, env=environment)

    toolchain = run("go", "env", "GOVERSION", "GOFLAGS", directory=HERE)
    return tools.compiled("go-client", [*COMMON_INPUTS, package], build, toolchain)


def build_java_client(place, env=None):
    """Compiles the package and its driver with -Xlint:all -Werror, and writes their class path to `classpath`."""
    shutil.copytree(PROTO, place / "proto")
    copy = shutil.copytree(CLIENTS / "java", place / "client" / "java", ignore=shutil.ignore_patterns("target"))
    maven = ("mvn", "--batch-mode", "--quiet", f"-Dmaven.repo.local={tools.MAVEN_REPOSITORY}")
    # The build already uses the exec plugin. The dependency plugin would be a large additional download.
    print_classpath = ("exec:exec", "-Dexec.executable=echo", "-Dexec.args=%classpath", "-Dexec.classpathScope=test")
    with tools.locked(tools.MAVEN_REPOSITORY):
        run(*maven, "test-compile", directory=copy, env=env)
        run(*maven, *print_classpath, f"-Dexec.outputFile={place / 'classpath'}", directory=copy, env=env)


def java_client():
    """Returns the class path of the package and its driver."""
    tools.require("mvn", "javac")
    inputs = [*COMMON_INPUTS, CLIENTS / "java" / "pom.xml", CLIENTS / "java" / "src"]
    toolchain = str(pathlib.Path(shutil.which("javac")).resolve())
    place = tools.compiled("java-client", inputs, build_java_client, toolchain)
    return (place / "classpath").read_text().strip()


def node_client():
    """Returns a directory with the driver, node.mjs, in which the compiled package is installed."""
    client = medusa_package.built_client()
    programs = [HERE / "drivers" / "node.mjs", HERE / "node_types.mts"]

    def build(place):
        (place / "node_modules" / "@holdfast").mkdir(parents=True)
        (place / "node_modules" / "@holdfast" / "client").symlink_to(client)
        for program in programs:
            shutil.copy(program, place)
        options = (
            "--strict",
            "--noEmit",
            "--declaration",
            "--skipLibCheck",
            "--module",
            "node20",
            "--target",
            "es2025",
        )
        options += ("--lib", "es2025", "--types", "node", "--typeRoots", client / "node_modules" / "@types")
        run(client / "node_modules" / ".bin" / "tsc", *options, "node_types.mts", directory=place)

    return tools.compiled("node-driver", [*COMMON_INPUTS, *programs], build, str(client))


def python_client():
    """Returns the command of an interpreter that has the package. The package and its examples must pass mypy."""
    python = tools.python_with(*PYTHON_PACKAGES)
    package = CLIENTS / "python"
    examples = [package / "examples/checkout.py", *sorted(package.glob("examples/shop/*.py"))]

    def build(place):
        ignored = shutil.ignore_patterns("build", "dist", "*.egg-info")
        copy = shutil.copytree(package, place / "sources", ignore=ignored)
        site = place / "site"
        offline = ("--no-index", "--disable-pip-version-check", "--no-deps", "--no-build-isolation")
        run(python, "-m", "pip", "install", "--quiet", *offline, "--target", site, copy, directory=place)
        options = ("--config-file", package / "pyproject.toml", "--cache-dir", os.devnull)
        run(python, "-m", "mypy", *options, "holdfast", *examples, directory=site)

    inputs = [*COMMON_INPUTS, package / "src", package / "setup.py", package / "pyproject.toml", *examples]
    place = tools.compiled("python-client", inputs, build, str(python))
    return ["env", f"PYTHONPATH={place / 'site'}", python, "-B"]


# The longest steps come first. The console's type check uses the TypeScript compiler of the Node.js client.
STEPS = {
    "Go client": go_client,
    "Java client": java_client,
    "Python client": python_client,
    "Node.js client": node_client,
    "Medusa module": medusa_package.built_module,
    "OpenAPI validator": lambda: tools.python_with(tools.OPENAPI_VALIDATOR),
    "Playwright": browser.install,
    "axe-core": user.axe_source,
}


def run_step(name):
    started = time.monotonic()
    try:
        STEPS[name]()
    except (RuntimeError, OSError, subprocess.SubprocessError, tools.Missing) as error:
        print(f"cannot prepare {name}: {error}", file=sys.stderr, flush=True)
        return False
    print(f"prepared {name} in {time.monotonic() - started:.1f} s", flush=True)
    return True


def main():
    with concurrent.futures.ThreadPoolExecutor(PARALLEL_STEPS) as pool:
        results = list(pool.map(run_step, STEPS))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
