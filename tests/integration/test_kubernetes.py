#!/usr/bin/python3
"""The manifest for Kubernetes: what its pods run is a cluster. Each pod's command is started here with its environment and its name, in a network of
this test's own, where the names lead to loopback addresses."""

import fcntl
import os
import socket
import struct
import subprocess
import sys
import urllib.error
import urllib.request

import harness
from harness import BUILD, SOURCES, WORK, holdfast, seconds, wait_until

SIOCGIFFLAGS, SIOCSIFFLAGS, IFF_UP = 0x8913, 0x8914, 1


def enter_private_network():
    """Starts this program anew where no port is taken and /etc/hosts is its own. False: that is not permitted here."""
    if os.environ.get("HOLDFAST_PRIVATE_NETWORK") == "1":
        return True
    unshare = ["unshare", "--net", "--mount", "--propagation", "private", "--"]
    if os.geteuid() != 0 or subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        return False
    os.environ["HOLDFAST_PRIVATE_NETWORK"] = "1"
    os.execvp(unshare[0], [*unshare, sys.executable, *sys.argv])


def raise_loopback():
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as any_socket:
        request = struct.pack("16sH22x", b"lo", 0)
        flags = struct.unpack("16sH22x", fcntl.ioctl(any_socket, SIOCGIFFLAGS, request))[1]
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", flags | IFF_UP))


def answers(url):
    try:
        with urllib.request.urlopen(url, timeout=seconds(5)) as reply:
            return reply.status == 200
    except (urllib.error.URLError, OSError):
        return False


class Manifest(harness.TestCase):
    def setUp(self):
        try:
            import yaml
        except ImportError:
            self.skipTest("python3-yaml is missing")
        text = (SOURCES / "packaging/kubernetes/holdfast.yaml").read_text()
        self.objects = {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text)}
        self.processes = []

    def tearDown(self):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            self.assertEqual(process.wait(seconds(30)), 0)

    def test_three_pods_are_a_cluster(self):
        stateful = self.objects["StatefulSet", "holdfast"]["spec"]
        service = self.objects["Service", stateful["serviceName"]]
        pod = stateful["template"]["spec"]
        container = pod["containers"][0]
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        self.assertEqual(service["spec"]["selector"], stateful["template"]["metadata"]["labels"])
        self.assertEqual({port["name"]: port["port"] for port in service["spec"]["ports"]}, ports)

        directory = WORK.new("kubernetes")
        pods = {f"holdfast-{number}": f"127.0.0.{10 + number}" for number in range(stateful["replicas"])}
        hosts = directory / "hosts"
        hosts.write_text("127.0.0.1 localhost\n" + "".join(f"{address} {name}.{stateful['serviceName']}\n" for name, address in pods.items()))
        subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)

        for name, address in pods.items():
            variables = {each["name"]: each["value"].replace("0.0.0.0", address) for each in container["env"]}
            volume = container["volumeMounts"][0]["mountPath"]
            self.assertTrue(variables["HOLDFAST_DATA"].startswith(volume))
            variables["HOLDFAST_DATA"] = str(directory / name)
            path = f"{BUILD / 'node'}:{os.environ['PATH']}"
            with (directory / f"{name}.log").open("wb") as log:
                self.processes.append(
                    harness.spawn(container["command"], stdout=log, stderr=log, env={"PATH": path, "HOSTNAME": name, **variables})
                )

        ready = container["readinessProbe"]["httpGet"]
        for address in pods.values():
            wait_until(lambda url=f"http://{address}:{ports[ready['port']]}{ready['path']}": answers(url), f"{address} does not get ready")
        told = holdfast("cluster", "status", endpoints=f"holdfast-0.{stateful['serviceName']}:{ports['clients']}")
        for name in pods:
            self.assertIn(f"{name}.{stateful['serviceName']}:{ports['clients']}", told.stdout)


if __name__ == "__main__":
    if not enter_private_network():
        harness.skip_program("a network namespace needs root, and a kernel that permits it")
    raise_loopback()
    harness.main()
