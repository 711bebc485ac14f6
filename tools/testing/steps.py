"""Runs the steps of a test run within a time limit, counts their results, and prints the summary."""

import contextlib
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

TEST_RESULTS = Path(__file__).resolve().parents[1] / "test_results.py"
SECONDS_TO_STOP = 20


def processor_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def stop(process: subprocess.Popen[bytes]) -> None:
    """Ends a step's process group. Meson and ninja get time to end their children, which have groups of their own."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(SECONDS_TO_STOP)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Steps:
    def __init__(self, limit_seconds: float) -> None:
        self.limit_seconds = limit_seconds
        self.passed = self.failed = self.skipped = 0
        self.rows: list[str] = []
        self.findings: list[str] = []
        self.restart_clock()

    def restart_clock(self) -> None:
        self.deadline = time.monotonic() + self.limit_seconds

    def note(self, text: str) -> None:
        print(text, flush=True)
        self.findings.append(text)

    def fail(self, reason: str) -> None:
        self.failed += 1
        self.findings.append(f"FAILED: {reason}")

    def _execute(self, commands: Mapping[str, Sequence[str]]) -> tuple[list[int], str]:
        """Runs commands at the same time. Returns their exit statuses, and their cost as text."""
        title = " and ".join(commands)
        print(f"\n== {title}", flush=True)
        begun, used = time.monotonic(), processor_seconds()
        processes: list[subprocess.Popen[bytes]] = []
        try:
            for command in commands.values():
                processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True))
            for process in processes:
                process.wait(max(0, self.deadline - time.monotonic()))
        except subprocess.TimeoutExpired:
            self.fail(f"{title}: stopped at the limit of {self.limit_seconds:.0f} s (HOLDFAST_TEST_SECONDS)")
        finally:
            for process in processes:
                stop(process)
        cost = f"{time.monotonic() - begun:5.0f} s, {processor_seconds() - used:5.0f} s of processor time"
        return [process.returncode for process in processes], cost

    def run(self, commands: Mapping[str, Sequence[str]]) -> bool:
        """Runs named commands at the same time, and returns whether all succeeded. Each counts as one test."""
        statuses, cost = self._execute(commands)
        for name, status in zip(commands, statuses, strict=True):
            if status == 0:
                self.passed += 1
            else:
                self.fail(f"{name} (exit status {status}; its output is above)")
        self.rows.append(f"{' and '.join(commands):<36}{'FAILED' if any(statuses) else 'passed':<34}{cost}")
        return not any(statuses)

    def run_meson_tests(self, build: Path, groups: Mapping[str, Sequence[str]]) -> None:
        """Runs groups of built tests at the same time, and counts each test. A group is a title and Meson's arguments."""
        logs = {title: build / "meson-logs" / ("testlog-" + re.sub(r"\W+", "-", title) + ".json") for title in groups}
        for log in logs.values():
            log.unlink(missing_ok=True)
        meson = ["meson", "test", "-C", str(build), "--no-rebuild"]
        statuses, cost = self._execute(
            {title: [*meson, "--logbase", logs[title].stem, *arguments] for title, arguments in groups.items()}
        )
        for title, status in zip(groups, statuses, strict=True):
            self._count(title, logs[title], status, cost)
            cost = "  at the same time"

    def _count(self, title: str, log: Path, status: int, cost: str) -> None:
        passed, failed, skipped = self._read_results(log) if log.exists() else (0, 0, 0)
        self.passed += passed
        self.failed += failed
        self.skipped += skipped
        if passed + failed + skipped == 0:
            self.fail(f"{title}: no test ran")
        elif status != 0 and failed == 0:
            self.fail(f"{title}: Meson ended with status {status} before all tests had run")
        self.rows.append(f"{title:<36}{f'{passed} passed, {failed} failed, {skipped} skipped':<34}{cost}")

    def _read_results(self, log: Path) -> tuple[int, int, int]:
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as findings:
            counts = subprocess.check_output([sys.executable, "-B", TEST_RESULTS, log, findings.name], text=True)
            self.findings += findings.read().splitlines()
        passed, failed, skipped = map(int, counts.split())
        return passed, failed, skipped

    def summarize(self) -> int:
        """Prints the summary, and returns the exit status: 0 only if something ran and nothing failed."""
        print("\n== summary", *self.rows, sep="\n")
        if self.findings:
            print("", *sorted(self.findings), sep="\n")
        print(f"\n{self.passed} passed, {self.failed} failed" + (f", {self.skipped} skipped" if self.skipped else ""))
        return 0 if self.passed > 0 and self.failed == 0 else 1
