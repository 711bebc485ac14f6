"""Installs each client package on the newest runtime that conda-forge has, with the newest release of its libraries.

Nothing is pinned or reused, because the purpose is to notice what a new release breaks. Each function installs into an
empty directory outside the checkout, prints the versions, and returns the command of the package's driver.
"""

import json
import os
import pathlib
import shutil
import sys

import medusa_package
import prepare
from medusa_package import run

import tools


def report(*versions):
    print("\nNOTE:", ", ".join(version.strip() for version in versions), file=sys.stderr, flush=True)


def install_runtime(place, package):
    """Returns the runtime's directory of programs, and an environment in which they come first."""
    programs = tools.conda_environment(place / "runtime", package)
    return programs, {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"}


def node(place):
    """The package's own tests are installed too, in `place / "test"`."""
    programs, environment = install_runtime(place, "nodejs")
    client = medusa_package.built_client()
    tarball = run("npm", "pack", "--silent", "--ignore-scripts", "--pack-destination", place, directory=client).strip()
    (place / "package.json").write_text('{"private": true}')
    options = ("--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier", "--engine-strict")
    run("npm", "install", *options, place / tarball, directory=place, env=environment)
    shutil.copytree(client / "test", place / "test")
    (place / "dist").symlink_to("node_modules/@holdfast/client/dist")
    libraries = [
        f"{name} {json.loads((place / 'node_modules' / name / 'package.json').read_text())['version']}"
        for name in ("@grpc/grpc-js", "@bufbuild/protobuf")
    ]
    report(f"Node.js {run(programs / 'node', '--version', directory=place)}", *libraries)
    return [programs / "node", shutil.copy(prepare.HERE / "drivers" / "node.mjs", place)]


def bun(place):
    """Uses the package as the gate has installed it."""
    programs, _ = install_runtime(place, "bun")
    report(f"Bun {run(programs / 'bun', '--version', directory=place)}")
    return [programs / "bun", "--no-install", prepare.node_client() / "node.mjs"]


def python(place):
    programs, _ = install_runtime(place, "python")
    interpreter = programs / "python"
    ignored = shutil.ignore_patterns("build", "dist", "*.egg-info")
    sources = shutil.copytree(prepare.CLIENTS / "python", place / "sources", ignore=ignored)
    run(interpreter, "-m", "pip", "install", "--quiet", sources, directory=place)
    installed = run(interpreter, "-m", "pip", "list", "--format=freeze", directory=place).split()
    libraries = [each.replace("==", " ") for each in installed if each.startswith(("grpcio==", "protobuf=="))]
    report(run(interpreter, "--version", directory=place), *libraries)
    return [interpreter, shutil.copy(prepare.HERE / "drivers" / "python_client.py", place)]


def java(place):
    """The JDK also compiles the package. Its libraries are those of pom.xml, as in a user's project."""
    tools.require("mvn")
    programs, environment = install_runtime(place, "openjdk")
    home = (programs / "javac").resolve().parents[1]
    prepare.build_java_client(place, env={**environment, "JAVA_HOME": str(home)})
    classpath = (place / "classpath").read_text().strip()
    jars = [pathlib.Path(each).stem for each in classpath.split(":")]
    libraries = [jar for jar in jars if jar.startswith(("grpc-api-", "protobuf-java-")) and "-util-" not in jar]
    report(run(programs / "java", "--version", directory=place).splitlines()[0], *libraries)
    return [programs / "java", *prepare.JAVA_OPTIONS, "-cp", classpath, "holdfast.cases.Driver"]


def go(place):
    """Uses the Go on PATH, because conda-forge's may be older than the module requires."""
    tools.require("go")
    environment = {**os.environ, **tools.GO_ENVIRONMENT}
    sources = shutil.copytree(prepare.CLIENTS / "go", place / "sources")

    def command(*arguments):
        return run("go", *arguments, directory=sources, env=environment)

    modules = ("google.golang.org/grpc", "google.golang.org/protobuf")
    command("get", *(f"{module}@latest" for module in modules))
    command("build", "-mod=mod", "-buildvcs=false", "-trimpath", "-o", place, "./internal/driver")
    report(command("env", "GOVERSION"), *command("list", "-m", *modules).splitlines())
    return [place / "driver"]
