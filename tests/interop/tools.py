"""Installs the third-party packages and programs that tests need: from PyPI, npm, Maven Central, the Go module proxy
and conda-forge.

Everything is installed on first use into one cache that all build directories share: build/deps/tools, or the
directory named by HOLDFAST_TOOLS. A failed installation fails the test. A test is skipped only if the toolchain itself
is missing.

The gate installs everything beforehand with tests/clients/prepare.py, and runs its tests with HOLDFAST_PREPARED=1. A
test that needs anything else then fails instead of installing it.
"""

import contextlib
import fcntl
import hashlib
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
PLACE = pathlib.Path(os.environ.get("HOLDFAST_TOOLS") or SOURCES / "build" / "deps" / "tools").resolve()
INSTALL_SECONDS = 900  # a Go program is compiled with all of its dependencies
PREPARED = os.environ.get("HOLDFAST_PREPARED") == "1"

OPENAPI_VALIDATOR = "openapi-spec-validator==0.9.0"
OPENAPI_GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0"
SCHEMATHESIS = "schemathesis==4.32.5"
CONFORMANCE = "connectrpc.com/conformance@v1.0.7"
GO_PROGRAMS = {
    "connectconformance": "connectrpc.com/conformance/cmd/connectconformance@v1.0.7",
    "grpc-interop-client": "google.golang.org/grpc/interop/client@v1.86.0",
    "protoc-gen-go": "google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12",
    "protoc-gen-go-grpc": "google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2",
    "h2spec": "github.com/summerwind/h2spec/cmd/h2spec@v2.2.1+incompatible",
}
# For every run of `go`. Without -modcacherw the cache is read-only, and the build directory cannot be removed.
GO_ENVIRONMENT = {"GOMODCACHE": str(PLACE / "go-modules"), "GOFLAGS": f"{os.environ.get('GOFLAGS', '')} -modcacherw"}
MAVEN_REPOSITORY = PLACE / "maven"
BUILD_OUTPUT = re.compile(r"/(__pycache__|node_modules|dist|generated|target|[^/]*\.egg-info)/")
DEBIAN_PACKAGES = {"php": "php-cli", "protoc": "protobuf-compiler"}
PYTHON = "python3.15"  # the tests themselves may run on Debian's older Python


class Missing(unittest.SkipTest):
    """A toolchain is not installed."""


class NotPrepared(RuntimeError):
    """A test of the gate needs something that was not installed beforehand."""

    def __init__(self, name):
        super().__init__(
            f"{name} is not installed or is out of date, and HOLDFAST_PREPARED=1 forbids installing it during a test. "
            "Run tests/clients/prepare.py without that variable. If the error remains, add the dependency to that program."
        )


def require(*programs):
    """Skips the test unless these programs are on the PATH."""
    for program in programs:
        if shutil.which(program) is None:
            hint = f": apt-get install {DEBIAN_PACKAGES[program]}" if program in DEBIAN_PACKAGES else ""
            raise Missing(f"{program} is not installed{hint}")


@contextlib.contextmanager
def locked(directory):
    """Gives this process exclusive use of a directory of the cache: tests run in parallel."""
    PLACE.mkdir(parents=True, exist_ok=True)
    with (PLACE / f"{directory.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _run(*command, directory=None, **environment):
    command = [str(word) for word in command]
    environment = {**os.environ, **environment}
    done = subprocess.run(
        command, cwd=directory, env=environment, capture_output=True, text=True, timeout=INSTALL_SECONDS, check=False
    )
    if done.returncode != 0:
        raise RuntimeError(f"cannot install a test dependency: {shlex.join(command)}\n{done.stdout}{done.stderr}")


def cached(name, install):
    """Returns a directory of the cache, after `install(directory)` has filled it. An interrupted one starts again."""
    directory = PLACE / name.replace("/", "_")
    complete = directory / ".complete"
    with locked(directory):
        if not complete.exists():
            if PREPARED:
                raise NotPrepared(directory.name)
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            install(directory)
            complete.touch()
    return directory


def _digest(text):
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def compiled(name, inputs, build, toolchain=""):
    """Like cached(), but builds again if `toolchain` or any file in `inputs`, which are files and directories, has changed."""
    digest = hashlib.sha256(toolchain.encode())
    for file in sorted(file for each in inputs for file in (each.rglob("*") if each.is_dir() else [each]) if file.is_file()):
        path = file.relative_to(SOURCES)
        if not BUILD_OUTPUT.search(str(path)):
            digest.update(f"{path}\0{file.stat().st_size}\0".encode() + file.read_bytes())
    return cached(f"{name}-{digest.hexdigest()[:12]}", build)


def _go_download(*modules, directory=None):
    try:
        _run("go", "mod", "download", *modules, directory=directory, **GO_ENVIRONMENT, **({"GOPROXY": "off"} if PREPARED else {}))
    except RuntimeError as error:
        if PREPARED:
            raise NotPrepared(" ".join(modules) or f"a Go module that {directory} requires") from error
        raise


def go_program(name):
    """Returns the path of one of GO_PROGRAMS."""
    package = GO_PROGRAMS[name]
    require("go")
    directory = cached(package, lambda place: _run("go", "install", package, GOBIN=str(place), **GO_ENVIRONMENT))
    return directory / package.partition("@")[0].rpartition("/")[2]


def go_modules(directory):
    """Downloads the dependencies of the Go module in this directory. GO_ENVIRONMENT makes `go` find them."""
    require("go")
    _go_download(directory=directory)


def conformance_protos():
    """Returns the directory of the conformance suite's .proto files."""
    require("go")
    _go_download(CONFORMANCE)
    return pathlib.Path(GO_ENVIRONMENT["GOMODCACHE"]) / CONFORMANCE / "proto"


def npm_packages(package):
    """Returns the node_modules of the npm package in this directory, with the versions of its lock file."""
    require("node", "npm")

    def install(place):
        for name in ("package.json", "package-lock.json", ".npmrc"):
            shutil.copy(package / name, place)
        _run("npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-update-notifier", directory=place)

    return cached(f"npm-{_digest((package / 'package-lock.json').read_text())}", install) / "node_modules"


def npm_with(*packages):
    """Returns a node_modules that has these packages, each given as NAME@VERSION."""
    require("node", "npm")

    def install(place):
        (place / "package.json").write_text('{"private": true}')
        options = ("--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier")
        _run("npm", "install", *options, *packages, directory=place)

    return cached(f"npm-{_digest(' '.join(packages))}", install) / "node_modules"


def _maven_dependency(goal, *options, directory):
    require("mvn")
    with locked(MAVEN_REPOSITORY):
        plugin = f"org.apache.maven.plugins:maven-dependency-plugin:3.11.0:{goal}"
        _run("mvn", "--batch-mode", "--quiet", f"-Dmaven.repo.local={MAVEN_REPOSITORY}", plugin, *options, directory=directory)


def maven_jar(artifact):
    """Returns the path of one jar, given as GROUP:ARTIFACT:VERSION."""

    def install(place):
        _maven_dependency("copy", f"-Dartifact={artifact}", f"-DoutputDirectory={place}", directory=place)

    return next(cached(artifact.replace(":", "-"), install).glob("*.jar"))


def maven_libraries(pom):
    """Returns a directory with the jars that the project of this pom.xml needs to compile."""

    def install(place):
        shutil.copy(pom, place)
        _maven_dependency("copy-dependencies", "-DincludeScope=compile", f"-DoutputDirectory={place}", directory=place)

    dependencies = re.findall(r"<(?:dependency|properties)>.*?</(?:dependency|properties)>", pom.read_text(), re.DOTALL)
    return cached(f"maven-{_digest(''.join(dependencies))}", install)


def conda_environment(prefix, package):
    """Installs a package from conda-forge into a new directory, and returns the directory of its programs."""
    require("micromamba")
    _run("micromamba", "create", "--yes", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", package)
    return prefix / "bin"


def conda_program(name, package=None):
    """Returns the path of a program: from the PATH, or else from conda-forge."""
    if path := shutil.which(name):
        return pathlib.Path(path)

    def install(place):
        conda_environment(place / "prefix", package or name)

    return cached(f"conda-{name}", install) / "prefix" / "bin" / name


def python_package(name, version):
    """Makes a package importable, without its dependencies."""

    def install(place):
        _run(python_with(base=sys.executable), "-m", "pip", "install", "--quiet", "--no-deps", "--target", place, f"{name}=={version}")

    sys.path.append(str(cached(f"{name}-{version}", install)))


def python_packages(*requirements):
    """Makes these packages and their dependencies importable, in preference to the system's."""
    environment = python_with(*requirements, base=sys.executable).parents[1]
    sys.path.insert(0, str(next(environment.glob("lib/python*/site-packages"))))


def python_with(*requirements, base=PYTHON):
    """Returns the interpreter of a virtual environment that has these packages and their dependencies."""
    require(base)
    version = subprocess.run([base, "-VV"], stdout=subprocess.PIPE, text=True, check=True).stdout

    def install(place):
        _run(base, "-m", "venv", place)
        if requirements:
            _run(place / "bin" / "python", "-m", "pip", "install", "--quiet", *requirements)

    return cached(f"python-{_digest(' '.join([version, *requirements]))}", install) / "bin" / "python"
