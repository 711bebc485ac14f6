"""Where a peer runs: a directory, ports, and processes, all of which are gone when it ends.

Servers are in sessions of their own, so that Ctrl-C reaches this program alone, which then ends them in order. If it is killed they are told to
end, too.
"""

import contextlib
import os
import pathlib
import resource
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

START_SECONDS = 60
STOP_SECONDS = 30
TOLD_LINES = 5
PORTS = 10
ENDING = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)

Answer = TypeVar("Answer")


class Failure(Exception):
    """What a peer could not do, in words for people."""


@contextlib.contextmanager
def undisturbed() -> Iterator[None]:
    """A signal that ends this program waits until it knows all that it has to clean up."""
    came: list[int] = []
    handlers = {number: signal.signal(number, lambda number, _: came.append(number)) for number in ENDING}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        if came:
            signal.raise_signal(came[0])


def free_ports(first: int) -> int:
    """The first of PORTS that nobody has, from this one on."""
    for port in range(first, 65536 - PORTS, PORTS):
        with contextlib.suppress(OSError):
            for each in range(port, port + PORTS):
                socket.create_server(("127.0.0.1", each)).close()
            return port
    raise Failure(f"there are no {PORTS} free ports in a row from {first} on")


def family_cpu_seconds(parents: set[int]) -> float:
    """The processor time of these processes and their descendants, including those that have ended."""
    stats = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):  # it has ended meanwhile
            stats[int(pid)] = pathlib.Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
    family, found = set(), parents & set(stats)
    while found:
        family |= found
        found = {pid for pid, fields in stats.items() if int(fields[1]) in found}
    seconds = sum(int(ticks) for pid in family for ticks in stats[pid][13:15]) / os.sysconf("SC_CLK_TCK")
    for pid in family:
        with contextlib.suppress(OSError):  # it has ended meanwhile
            seconds += time.clock_gettime(~pid << 3 | 2)  # the id that clock_getcpuclockid(3) returns; finer than ticks
    return seconds


class Workplace:
    def __init__(self, directory: pathlib.Path, first_port: int) -> None:
        self.directory = directory
        self.port = free_ports(first_port)
        self._servers: list[tuple[subprocess.Popen[bytes], signal.Signals, pathlib.Path]] = []
        directory.mkdir()
        # A server that refuses to run as root has to come as far as its own directory.
        directory.chmod(0o755)
        # Without the caller's settings, which are for servers of his own.
        settings = ("HOLDFAST_", "ETCD", "REDISCLI_", "PG")
        self._environment = {name: value for name, value in os.environ.items() if not name.startswith(settings)} | {"LC_ALL": "C"}

    def serve(self, command: Sequence[object], stop: signal.Signals = signal.SIGTERM, privileges: Sequence[str] = ()) -> None:
        """Starts a server, whose words go into a file. `stop` asks it to end; `privileges` are options of setpriv."""
        log = self.directory / f"server-{len(self._servers) + 1}.log"
        words = ["setpriv", "--pdeathsig", stop.name.removeprefix("SIG"), *privileges, *map(str, command)]
        with log.open("wb") as output, undisturbed():
            process = subprocess.Popen(
                words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=self.directory, env=self._environment, start_new_session=True
            )
            self._servers.append((process, stop, log))

    def wait_until(self, ask: Callable[[], Answer]) -> Answer:
        """Asks until the servers are ready, which is an answer that is true. One that has ended, or takes too long, is told with its last words."""
        deadline = time.monotonic() + START_SECONDS
        while not (answer := ask()):
            ended = [log for process, _, log in self._servers if process.poll() is not None]
            if ended or time.monotonic() > deadline:
                log = ended[0] if ended else self._servers[0][2]
                words = "\n".join(log.read_text(errors="replace").splitlines()[-TOLD_LINES:])
                raise Failure(f"{'a server ended' if ended else f'not ready after {START_SECONDS} s'}; it said last:\n{words}")
            time.sleep(0.05)
        return answer

    def run(self, command: Sequence[object], text: str | None = None) -> str:
        """What a program that is done soon has printed."""
        words = [str(word) for word in command]
        result = subprocess.run(words, input=text, capture_output=True, text=True, check=False, cwd=self.directory, env=self._environment)
        if result.returncode != 0:
            told = "\n".join((result.stderr.strip() or result.stdout.strip()).splitlines()[-TOLD_LINES:])
            raise Failure(f"{pathlib.Path(words[0]).name} ended with {result.returncode}: {told}")
        return result.stdout

    def measure(self, command: Sequence[object]) -> tuple[str, float]:
        """What a load generator has printed, and the processor seconds that it and the servers have used meanwhile."""
        before = self.cpu_seconds()
        printed = self.run(command)
        return printed, self.cpu_seconds() - before

    def cpu_seconds(self) -> float:
        children = resource.getrusage(resource.RUSAGE_CHILDREN)
        return children.ru_utime + children.ru_stime + family_cpu_seconds({process.pid for process, _, _ in self._servers})

    def check_running(self) -> None:
        for process, _, log in self._servers:
            if process.poll() is not None:
                raise Failure(f"a server ended during the load; its last output:\n{log.read_text(errors='replace')[-1000:]}")

    def close(self) -> None:
        with undisturbed():
            self._end_servers()
            shutil.rmtree(self.directory)

    def _end_servers(self) -> None:
        for process, stop, _ in self._servers:
            process.send_signal(stop)
        for process, _, _ in self._servers:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(STOP_SECONDS)
            if process.poll() is None:
                process.kill()
                process.wait()
