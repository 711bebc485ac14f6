"""Selects the tests of the quick suite, of the gate and of each part of the full suite."""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
QUICK_TESTS = "tests/quick.txt"
THREAD_TESTS = "tests/threads/tests.txt"


class PlanError(Exception):
    """The tests that the plan names do not match those of the build."""


@dataclass(frozen=True)
class Test:
    name: str
    suites: frozenset[str]
    targets: tuple[str, ...] = ()  # what ninja must build for it


@dataclass(frozen=True)
class Build:
    directory: Path
    configure: str = ""  # the ./dev command that sets the directory up, unless ./dev test has done so

    def tests(self) -> list[Test]:
        targets, tests = (
            json.loads((self.directory / f"meson-info/intro-{kind}.json").read_text()) for kind in ("targets", "tests")
        )
        files = {
            target["id"]: [os.path.relpath(file, self.directory.resolve()) for file in target["filename"]]
            for target in targets
        }
        return [
            Test(
                test["name"],
                frozenset(suite.partition(":")[2] for suite in test["suite"]),
                tuple(file for target in test["depends"] for file in files[target]),
            )
            for test in tests
        ]


PLAIN = Build(Path(os.environ.get("HOLDFAST_BUILD", "build")))
ASAN = Build(Path(os.environ.get("HOLDFAST_BUILD_SANITIZE", "build-sanitize")), "configure-sanitize")
TSAN = Build(Path(os.environ.get("HOLDFAST_BUILD_THREAD", "build-thread")), "configure-thread")


@dataclass(frozen=True)
class Part:
    build: Build
    suites: tuple[str, ...] = ()
    targets: tuple[str, ...] = ()  # built besides those of its tests
    steps: Mapping[str, Sequence[str]] = field(default_factory=dict)  # commands that run before its tests
    process_tests_per_core: int = 4  # most tests of real processes wait for elections, timers and disks


def releases(build: Build, *options: str) -> dict[str, list[str]]:
    """Returns the step that builds the previous release. It needs the Python stubs of the given build."""
    command = ["/usr/bin/python3", "-B", "tests/integration/released.py", *options]
    return {"previous release": ["env", f"HOLDFAST_BUILD={build.directory}", *command]}


# A test belongs to the first part of its build that lists one of its suites. "*" matches every test.
PARTS = {
    "lint": Part(PLAIN, targets=("all",), steps={"lint": ["./dev", "lint"]}),
    "simulation": Part(PLAIN, ("sim", "model"), steps={"gcc and clang": ["./dev", "compare-compilers"]}),
    "chaos": Part(PLAIN, ("chaos",)),
    "clients": Part(PLAIN, ("clients",), steps=releases(PLAIN)),
    # Each test first installs and compiles, which would disturb the timers of the others.
    "runtimes": Part(PLAIN, ("runtimes",), process_tests_per_core=1),
    # A browser keeps a core busy, and a console page that loads slowly also refreshes less often.
    "console": Part(PLAIN, ("console",), steps=releases(PLAIN), process_tests_per_core=1),
    "gateway": Part(PLAIN, ("gateway",), steps=releases(PLAIN)),
    "conformance": Part(PLAIN, ("interop",)),
    "releases": Part(PLAIN, ("releases", "packages"), steps=releases(PLAIN)),
    "sweep": Part(PLAIN, ("sweep",)),
    "integration": Part(PLAIN, ("integration",)),
    "unit": Part(PLAIN, ("*",)),
    "asan-services": Part(ASAN, ("gateway", "chaos", "interop", "servers", "releases"), steps=releases(ASAN)),
    "asan-integration": Part(ASAN, ("integration",)),
    "asan-unit": Part(ASAN, ("*",)),
    "tsan": Part(TSAN),
}


def gate(plain: Sequence[Test], sanitized: Sequence[Test]) -> tuple[list[Test], list[Test]]:
    """Returns the gate's tests in the plain build and in the sanitized build. No test runs in both."""
    under_asan = [test for test in sanitized if "asan" in test.suites and "full" not in test.suites]
    names = {test.name for test in under_asan}
    return [test for test in plain if "full" not in test.suites and test.name not in names], under_asan


def split_browsers(tests: Sequence[Test]) -> tuple[list[Test], list[Test]]:
    """Returns the tests that start a browser, and the others."""
    browsers = [test for test in tests if {"console", "integration"} <= test.suites]
    return browsers, [test for test in tests if test not in browsers]


def listed_in(file: str, tests: Sequence[Test]) -> list[Test]:
    names = {line for line in (SOURCES / file).read_text().splitlines() if line and not line.startswith("#")}
    if unknown := names - {test.name for test in tests}:
        raise PlanError(f"{file} lists tests that do not exist: {', '.join(sorted(unknown))}")
    return [test for test in tests if test.name in names]


def quick(plain: Sequence[Test]) -> list[Test]:
    """Returns the tests of the quick suite, which must all be in the gate."""
    tests = listed_in(QUICK_TESTS, plain)
    if outside := [test.name for test in tests if "full" in test.suites]:
        raise PlanError(f"{QUICK_TESTS} lists tests that are not in the gate: {', '.join(outside)}")
    return tests


def without_quick(tests: Sequence[Test], plain: Sequence[Test]) -> list[Test]:
    """Returns the given tests that are not in the quick suite."""
    done = set(quick(plain))
    return [test for test in tests if test not in done]


def part(name: str, tests: Sequence[Test]) -> list[Test]:
    """Returns the tests of one part, given all tests of its build."""
    build = PARTS[name].build
    if build == TSAN:
        return listed_in(THREAD_TESTS, tests)

    def part_of(test: Test) -> str:
        suites = test.suites | {"*"}
        return next(key for key, each in PARTS.items() if each.build == build and suites.intersection(each.suites))

    return [test for test in tests if part_of(test) == name and "left-to-sanitizers" not in test.suites]
