"""published_playground.py BUNDLE: runs the README's `docker run` with runc, and uses the playground from outside.

BUNDLE is what tests/packages/image has prepared. This program plays the host, in a network namespace of its own. A veth
pair connects it to the container, and socat publishes the ports on its loopback, as Docker's proxy does.
"""

import argparse
import ctypes
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import unittest
import urllib.error
import urllib.request

import machines

SOURCES = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCES / "tests/console"))
import browser  # noqa: E402
from user import User  # noqa: E402

BUNDLE = pathlib.Path(sys.argv.pop(1)).resolve()
RUNC = ("runc", "--root", BUNDLE / "runc")
README = (SOURCES / "README.md").read_text()
CONSOLE = "http://localhost:7070"
HOST_ADDRESS, CONTAINER_ADDRESS = "172.17.0.1", "172.17.0.2"
CLONE_NEWNET = 0x40000000
TIMEOUT_SECONDS = 300


def run(*command, status=0, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False, **options)
    assert done.returncode == status, done
    return done.stdout + done.stderr


def docker_run():
    """Returns the arguments of the README's command. An option that this program does not imitate is an error."""
    parser = argparse.ArgumentParser(prog="docker run")
    parser.add_argument("--rm", action="store_true")
    parser.add_argument("--name")
    parser.add_argument("-p", dest="publish")
    parser.add_argument("image", choices=["holdfast"])
    parser.add_argument("command", nargs=argparse.REMAINDER)
    (line,) = re.findall(r"^docker run (.*)", README, re.MULTILINE)
    return parser.parse_args(shlex.split(line))


def readme_block(word):
    (block,) = (block for block in re.findall(r"```sh\n(.*?)```", README, re.DOTALL) if word in block)
    return block


class Playground(unittest.TestCase):
    def setUp(self):
        self.arguments = docker_run()
        self.config = json.loads((BUNDLE / "config.json").read_text())
        self.assertEqual(ctypes.CDLL(None).unshare(CLONE_NEWNET), 0, "cannot create a network namespace")
        holder = self.own(machines.Network.new_namespace())
        self.namespace = f"/proc/{holder.pid}/ns/net"
        run("ip", "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns", str(holder.pid))
        for enter, address in (((), HOST_ADDRESS), (("nsenter", f"--net={self.namespace}"), CONTAINER_ADDRESS)):
            steps = f"address add {address}/24 dev eth0\nlink set eth0 up\nlink set lo up\n"
            run(*enter, "ip", "-batch", "-", input=steps)
        first, last = re.fullmatch(r"127\.0\.0\.1:(\d+)-(\d+):\1-\2", self.arguments.publish).groups()
        for port in range(int(first), int(last) + 1):
            ends = (f"TCP-LISTEN:{port},bind=127.0.0.1,fork", f"TCP:{CONTAINER_ADDRESS}:{port}")
            self.own(subprocess.Popen(["socat", *ends], stderr=subprocess.DEVNULL))

    def own(self, process):
        self.enterContext(process)
        self.addCleanup(process.terminate)
        return process

    def start(self):
        """Starts the container, and returns what the playground prints until it is ready, by the first word."""
        image = json.loads((BUNDLE / "image.json").read_text())
        directory = image.get("WorkingDir") or "/"
        self.config["process"] |= {"args": self.arguments.command, "cwd": directory, "env": image["Env"]}
        self.config["mounts"].append({"destination": "/tmp", "type": "tmpfs", "source": "tmpfs"})
        next(each for each in self.config["linux"]["namespaces"] if each["type"] == "network")["path"] = self.namespace
        bundle = BUNDLE / "playground"
        bundle.mkdir(exist_ok=True)
        (bundle / "config.json").write_text(json.dumps(self.config))
        command = [*RUNC, "run", "--bundle", bundle, self.arguments.name]
        self.container = self.own(
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        )
        printed = {}
        for line in self.container.stdout:
            name, value = line.strip().split(": ")
            printed[name] = value
            if name == "ready":
                return printed
        self.fail("the playground did not start")

    def on_hand(self, token):
        (line,) = re.findall(r"^curl .*", readme_block("first-1"), re.MULTILINE)
        reply = run(*shlex.split(line), "-H", f"Authorization: Bearer {token}")
        return int(json.loads(reply)["stock"]["onHand"])

    def place_the_first_order(self, printed):
        environment = {
            # The image's own command line can need a newer glibc than this machine has.
            "PATH": str(BUNDLE.parent / "cluster"),
            "HOLDFAST_ENDPOINTS": printed["ready"],
            "HOLDFAST_TOKEN": printed["token"],
        }
        for line in readme_block("first-1").splitlines()[3:]:
            if line.startswith("holdfast "):
                run(*shlex.split(line, comments=True), status=int("exit status 1" in line), env=environment)

    def remove_three_in_the_console(self, token):
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        user = User(chromium.open(CONSOLE), has_pointer=True)
        user.page.wait("document.querySelector('#login') && document.readyState === 'complete'")
        user.type("input[name=token]", token)
        user.page.press("Enter")
        user.page.wait("document.querySelector('nav') && document.querySelector('main h1')")
        user.start("#/stock/TEAPOT", "Adjust")
        user.choose("Remove")
        user.fill(units=3, reason="LOST")
        user.press("Continue", "dialog")
        user.press("Remove 3", "dialog .preview")
        user.page.wait("!document.querySelector('dialog')")

    def test_the_readme(self):
        printed = self.start()
        token = printed["token"]
        (line,) = re.findall(r"^docker (exec .*)", README, re.MULTILINE)
        self.assertIn("DEDUCTED", run(*RUNC, *shlex.split(line)))
        self.assertEqual(self.on_hand(token), 8)
        self.place_the_first_order(printed)
        self.assertEqual(self.on_hand(token), 8)
        self.remove_three_in_the_console(token)
        self.assertEqual(self.on_hand(token), 5)

        shell = (*RUNC, "exec", "-e", f"HOLDFAST_TOKEN={token}", self.arguments.name, "bash", "-ec")
        it_serves = "until holdfast stock get TEAPOT --endpoints 127.0.0.1:$((7069 + leader)); do sleep 0.1; done"
        set_up = "cd /tmp\n" + "".join(re.findall(r"^export .*\n", readme_block("first-1"), re.MULTILINE))
        run(*shell, set_up + readme_block("first-3") + it_serves)
        self.assertEqual(self.on_hand(token), 4)
        run(*shell, set_up + 'kill -9 "$(cat playground/node-1.pid)"; holdfast order sell first-4 TEAPOT=1')

        self.container.send_signal(signal.SIGINT)
        self.assertEqual(self.container.wait(TIMEOUT_SECONDS), 0)

    def test_a_browser_cannot_write_without_access_control(self):
        """This also shows that the requests arrive from outside."""
        self.arguments.command.remove("--access")
        self.arguments.command.append("--no-access")
        self.start()
        headers = {"Content-Type": "application/json", "Origin": CONSOLE}
        request = urllib.request.Request(f"{CONSOLE}/holdfast.v1.Ledger/SetStock", b'{"sku":"A","onHand":1}', headers)
        with self.assertRaises(urllib.error.HTTPError) as refused:
            urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS)
        self.assertIn(b"only from the server's own machine", refused.exception.read())


if __name__ == "__main__":
    browser.install()  # while the package registry is reachable
    os.environ["no_proxy"] = "localhost"
    unittest.main(verbosity=2)
