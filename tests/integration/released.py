#!/usr/bin/python3
"""The sources and programs of the previous release, from the repository's history.

Each program is built when it is first needed, into a directory that all build directories share: build/deps/released,
or the one named by HOLDFAST_RELEASED. A test is skipped if the history lacks the release. Run as a program, this file
builds them ahead of the tests.
"""

import argparse
import contextlib
import fcntl
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

import harness

PREVIOUS = "88517a2c0fba03fc6dcc6e180584de6be3e6eaba"
VERSION = "0.9.0"
LEDGER_VERSION = 7

CACHE = pathlib.Path(os.environ.get("HOLDFAST_RELEASED") or harness.SOURCES / "build" / "deps" / "released").resolve()
DIRECTORY = CACHE / PREVIOUS[:7]
SOURCES = DIRECTORY / "sources"
BUILD = DIRECTORY / "build"
GATE_TARGETS = ("node/holdfastd", "cluster/holdfast", "tests/model/ledger-transcript")
FULL_TARGETS = ("gateway/holdfast-gateway", "client/order", "tests/clients/libholdfast-driver", "tests/integration/stubs.stamp")
JOBS = len(os.sched_getaffinity(0))
# Time without a leader postpones the expiry of a hold, and message texts are no interface.
STORED_VARIES = re.compile("^(expires_at|message)$")


def _git(*arguments, **options):
    # The checkout may be another user's, as in a container: git would not look at it then.
    command = ["git", "-c", f"safe.directory={harness.SOURCES}", "-C", str(harness.SOURCES), *arguments]
    return subprocess.run(command, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, check=False, **options)


def _missing():
    """Why the release can't be had from here, and what to do; None if it can."""
    if shutil.which("git") is None:
        return "git is missing, which has the sources of the previous release: apt-get install git"
    if _git("rev-parse", "--git-dir", stdout=subprocess.DEVNULL).returncode != 0:
        return f"{harness.SOURCES} is no git repository, and has no sources of the previous release: run this test in a clone"
    if _git("cat-file", "-e", f"{PREVIOUS}^{{commit}}").returncode != 0:
        return f"the history here does not reach back to release {PREVIOUS[:7]}: git fetch --unshallow"
    return None


def _run(*command):
    """Runs a step of the build, which ends when this process does."""
    done = subprocess.run(
        ["setpriv", "--pdeathsig", "TERM", "--", *map(str, command)],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        check=False,
    )
    if done.returncode != 0:
        sys.exit(f"{done.stdout}\nthe released program can't be built: {command[0]} ended with {done.returncode}")


def _raft_prefix():
    """Where this build has libraft from: an option of both."""
    options = json.loads((harness.BUILD / "meson-info" / "intro-buildoptions.json").read_text())
    return next(option["value"] for option in options if option["name"] == "raft_prefix")


@contextlib.contextmanager
def _locked():
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    with (DIRECTORY / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _unpack():
    """All of its sources, or nothing."""
    if missing := _missing():
        raise unittest.SkipTest(missing)
    partial = DIRECTORY / "sources.partial"
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    archive = DIRECTORY / "sources.tar"
    told = _git("archive", "--output", archive, PREVIOUS)
    if told.returncode != 0:
        sys.exit(f"git archive {PREVIOUS}: {told.stderr.decode(errors='replace')}")
    _run("tar", "-xf", archive, "-C", partial)
    archive.unlink()
    partial.rename(SOURCES)


def sources():
    """Returns the directory with the release's sources. Builds nothing."""
    if not SOURCES.exists():
        with _locked():
            if not SOURCES.exists():
                _unpack()
    return SOURCES


def _build(*targets):
    """One process builds, and the others wait for it. Meson uses ccache if it is installed."""
    stamps = [DIRECTORY / f"{target.replace('/', '-')}.built" for target in targets]
    if all(stamp.exists() for stamp in stamps):
        return
    sources()
    with _locked():
        if not all((BUILD / each).exists() for each in ("build.ninja", "meson-info/meson-info.json")):  # the second is meson's last
            shutil.rmtree(BUILD, ignore_errors=True)
            # Later compilers warn of more. Nobody debugs it or measures it: so it needs neither debug information nor optimization.
            options = (f"-Draft_prefix={_raft_prefix()}", "-Dwerror=false", "-Ddebug=false", "-Doptimization=0")
            _run("meson", "setup", BUILD, SOURCES, *options)
        _run("ninja", "-C", BUILD, "-j", JOBS, *targets)
        for stamp in stamps:
            stamp.touch()


def built(target):
    """Returns the path of one of the release's build targets."""
    # This fails even if the target exists, so that the gate's result does not depend on an earlier full run.
    if os.environ.get("HOLDFAST_PREPARED") == "1" and target not in GATE_TARGETS:
        raise RuntimeError(
            f"a test of the gate asks for {target} of the previous release, but the gate builds only "
            f"{', '.join(GATE_TARGETS)}. Use those, or move the test to the suite 'full'."
        )
    _build(target)
    return BUILD / target


def holdfastd():
    return built("node/holdfastd")


def holdfast():
    return built("cluster/holdfast")


def gateway():
    return built("gateway/holdfast-gateway")


def transcript():
    return built("tests/model/ledger-transcript")


def stored_parts(line):
    """An answer without the log's index as of when it was given; a line of history has one of its own."""
    answer = json.loads(line)
    if "op" not in answer:
        answer.pop("log_index", None)
    return answer


def difference(was, now, varies, name=""):
    """What a program that reads JSON misses, or finds changed, in what is answered now: in words, or None. New fields are none of it; of fields whose
    names `varies` finds only the type must be the same."""
    if isinstance(was, dict) and isinstance(now, dict):
        gone = [key for key in was if key not in now]
        if gone:
            return f"{name}: {', '.join(gone)} missing"
        found = (difference(value, now[key], varies, key) for key, value in was.items())
    elif isinstance(was, list) and isinstance(now, list):
        if len(was) != len(now):
            return f"{name}: {len(now)} entries, and there were {len(was)}"
        found = (difference(*pair, varies, name) for pair in zip(was, now))
    else:
        same_type = type(was) is type(now) or {type(was), type(now)} <= {int, float}
        return None if was == now or (same_type and varies.search(name)) else f"{name}: {now!r}, and it was {was!r}"
    return next(filter(None, found), None)


def prepare(gate: bool) -> None:
    """Builds what the tests of the gate, or of the full suite, ask for."""
    _build(*GATE_TARGETS, *(() if gate else FULL_TARGETS))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gate", action="store_true", help="build only what the gate needs")
    try:
        prepare(parser.parse_args().gate)
    except unittest.SkipTest as missing:
        print(f"The tests of the previous release will be skipped: {missing}")
