"""Runs a container's command without a container runtime: the built programs, in a network namespace with its own
/etc/hosts. A volume is a directory, whose path replaces the mount path in the command and the environment."""

import itertools
import pathlib
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))
import harness
from harness import BUILD, WORK, seconds, wait_until
from test_kubernetes import PATH, SUBNET, enter_private_network, ip, make_bridge, raise_loopback
from test_shipped_files import image_environment

HOST_NUMBERS = itertools.count(2)
# Options of curl, for a gateway's /inventory/reserve.
RESERVE_TWO_TEAPOTS = ("--json", '{"product_id": "TEAPOT", "order_id": "order-1", "quantity": 2}')


class Network:
    """The names that its containers can resolve."""

    def __init__(self):
        self.hosts = WORK.new("network") / "hosts"
        self.hosts.write_text("127.0.0.1 localhost\n")

    def publish(self, address, *names):
        with self.hosts.open("a") as hosts:
            hosts.write(f"{address} {' '.join(names)}\n")


class Container:
    def __init__(self, network, name):
        self.network = network
        self.name = name
        self.log = WORK.new(name) / "log"
        self.process = None
        self.command = []
        self.environment = {}
        number = next(HOST_NUMBERS)
        self.address = f"{SUBNET}.{number}"
        self.namespace = f"container{number}"
        ip(
            f"netns add {self.namespace}",
            f"link add {self.namespace} type veth peer name eth0 netns {self.namespace}",
            f"link set {self.namespace} master pods up",
        )
        ip("link set lo up", f"address add {self.address}/24 dev eth0", "link set eth0 up", namespace=self.namespace)

    def inside(self, command):
        script = 'mount --bind "$0" /etc/hosts && exec "$@"'
        return ["ip", "netns", "exec", self.namespace, "sh", "-c", script, self.network.hosts, *map(str, command)]

    def start(self, command, environment, mounts):
        """`mounts` maps each mount path to a directory."""

        def relocate(text):
            for path, directory in mounts.items():
                if found := re.match(rf"(--[\w.]+=)?{path}(?=/|$)", text):
                    return f"{found[1] or ''}{directory}{text[found.end() :]}"
            assert not text.startswith("/"), f"{self.name} has no volume for {text}"
            return text

        # The image's data directory matters only to a container that runs a node.
        defaults = {k: v for k, v in image_environment().items() if k != "HOLDFAST_DATA" or command[0] == "holdfastd"}
        self.command = [command[0], *map(relocate, command[1:])]
        self.environment = {name: relocate(value) for name, value in (defaults | environment).items()}
        # Only the timing and the file sizes differ from the shipped files.
        self.environment |= {
            "PATH": f"{BUILD / 'gateway'}:{PATH}",
            "HOLDFAST_ELECTION_TIMEOUT_MS": str(int(300 * harness.ELECTION_FACTOR * harness.crowding())),
            "HOLDFAST_LOG_SEGMENT_BYTES": "1MiB",
        }
        with self.log.open("ab") as log:
            self.process = harness.spawn(self.inside(self.command), stdout=log, stderr=log, env=self.environment)

    def stop(self):
        if self.process is not None and self.process.poll() is None:
            self.process.terminate()
            self.process.wait(seconds(60))
        assert not self.log.exists() or not harness.crash_lines(self.log), self.log

    def run(self, *command):
        """Runs a command as `kubectl exec` does."""
        options = {"capture_output": True, "text": True, "timeout": seconds(120)}
        return subprocess.run(self.inside(command), env=self.environment, check=False, **options)

    def holdfast(self, *words, status=0):
        done = self.run("holdfast", *words, "--timeout", f"{int(seconds(30))}s")
        assert done.returncode == status, done
        return done.stdout

    def curl(self, url, *options):
        """Returns the HTTP status, which is 0 without an answer, and the body."""
        done = self.run("curl", "--silent", "--max-time", seconds(20), "--write-out", "%{http_code}", *options, url)
        return int(done.stdout[-3:]), done.stdout[:-3]

    def answer(self, url, *options):
        """Returns the HTTP status. Like any client, it repeats a request that an election has kept from being served."""

        def final_status():
            status = self.curl(url, *options)[0]
            return None if status in (0, 503, 504) else status

        return wait_until(final_status, f"{url} is unavailable", 30, pause=0.1)

    def wait_for_status(self, url, status, *options):
        def has_status():
            assert self.process.poll() is None, f"{self.name} has ended:\n{self.log.read_text()}"
            return self.curl(url, "--insecure", *options)[0] == status

        wait_until(has_status, f"{url} does not return {status}; see {self.log}", 30, pause=0.1)


def main(install):
    """Runs the calling program's tests in a private network. That reaches no registry, so `install` is called first."""
    try:
        install()
    except unittest.SkipTest as missing:
        harness.skip_program(str(missing))
    if not enter_private_network():
        harness.skip_program("network namespaces need root, and a kernel that permits them")
    raise_loopback()
    make_bridge()
    harness.main()
