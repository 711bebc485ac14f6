#!/usr/bin/python3
"""The Kubernetes manifest. This test plays the kubelet: each pod runs the manifest's command and environment in a
network namespace of its own, and resolves names as a pod in its Kubernetes namespace does. Everything stays inside a
private network that the test creates."""

import http.client
import itertools
import json
import os
import re
import shutil
import ssl
import subprocess
import sys

import harness
from harness import BUILD, SOURCES, WORK, seconds, wait_until

DOMAIN = "svc.cluster.local"
SUBNET = "10.244.0"
PATH = f"{BUILD / 'node'}:{BUILD / 'cluster'}:{os.environ['PATH']}:/usr/sbin"
HOST_NUMBERS = itertools.count(2)


def enter_private_network():
    """Restarts this program in new network and mount namespaces. Returns False if that is not permitted."""
    if os.environ.get("HOLDFAST_PRIVATE_NETWORK") == "1":
        return True
    unshare = ["unshare", "--net", "--mount", "--propagation", "private", "--"]
    if os.geteuid() != 0 or subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        return False
    os.environ["HOLDFAST_PRIVATE_NETWORK"] = "1"
    os.execvp(unshare[0], [*unshare, sys.executable, *sys.argv])


def ip(*commands, namespace=None):
    where = ["-netns", namespace] if namespace else []
    subprocess.run(["ip", *where, "-batch", "-"], input="\n".join(commands), text=True, check=True, env={"PATH": PATH})


def raise_loopback():
    ip("link set lo up")


def make_bridge():
    os.makedirs("/run/netns", exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run/netns"], check=True)
    ip("link add pods type bridge", f"address add {SUBNET}.1/24 dev pods", "link set pods up")


def load_manifest():
    import yaml

    text = (SOURCES / "packaging/kubernetes/holdfast.yaml").read_text()
    return {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text)}


def create_secrets(namespaces):
    """Returns a directory with the manifest's two Secrets, made with the manual's commands. The namespaces share
    them, so that only the names keep their clusters apart."""
    manual = (SOURCES / "docs/operating/kubernetes.md").read_text()
    (commands,) = re.findall(r"```sh\n(holdfast cert ca\n.*?)```", manual, re.DOTALL)
    commands = commands.replace(".shop", f".{{{','.join(namespaces)}}}").replace("{0..8}", "{0..2}")
    commands += "mkdir tls admin; mv admin.token admin/token; mv certs/ca.crt tls\n"
    commands += "for kind in crt key; do mv certs/holdfast.$kind tls/tls.$kind; done"
    directory = WORK.new("secrets")
    subprocess.run(["bash", "-euc", commands], cwd=directory, env={"PATH": PATH}, capture_output=True, check=True)
    return directory


class Pod:
    def __init__(self, installation, number):
        self.installation = installation
        self.name = f"holdfast-{number}"
        self.host = f"{self.name}.holdfast-nodes.{installation.namespace}.{DOMAIN}"
        self.volume = installation.directory / self.name
        self.volume.mkdir()
        self.log = installation.directory / f"{self.name}.log"
        self.process = None
        host_number = next(HOST_NUMBERS)
        self.address = f"{SUBNET}.{host_number}"
        self.network = f"pod{host_number}"
        ip(
            f"netns add {self.network}",
            f"link add {self.network} type veth peer name eth0 netns {self.network}",
            f"link set {self.network} master pods up",
        )
        ip("link set lo up", f"address add {self.address}/24 dev eth0", "link set eth0 up", namespace=self.network)

    def environment(self):
        """As the kubelet makes it: $(NAME) refers to an earlier variable."""
        container = self.installation.container
        fields = {"metadata.name": self.name, "metadata.namespace": self.installation.namespace}
        variables = {}
        for each in container["env"]:
            value = each["value"] if "value" in each else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
            variables[each["name"]] = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], value)
        mount = container["volumeMounts"][0]["mountPath"]
        assert variables["HOLDFAST_DATA"].startswith(f"{mount}/")
        variables["HOLDFAST_DATA"] = variables["HOLDFAST_DATA"].replace(mount, str(self.volume))
        variables = {
            name: value.replace("/etc/holdfast", str(self.installation.secrets)) for name, value in variables.items()
        }
        # Only the timing and the file sizes differ from the manifest.
        timeout_ms = int(300 * harness.ELECTION_FACTOR * harness.crowding())
        tuning = {"HOLDFAST_ELECTION_TIMEOUT_MS": str(timeout_ms), "HOLDFAST_LOG_SEGMENT_BYTES": "1MiB"}
        return {"PATH": PATH, "HOSTNAME": self.name, **tuning, **variables}

    def inside(self, command):
        script = 'mount --bind "$0" /etc/hosts && exec "$@"'
        return ["ip", "netns", "exec", self.network, "sh", "-c", script, self.installation.hosts, *command]

    def start(self):
        with self.log.open("ab") as log:
            command = self.inside(self.installation.container["command"])
            self.process = harness.spawn(command, stdout=log, stderr=log, env=self.environment())

    def kill(self):
        assert self.process.poll() is None, f"{self.name} has ended by itself; see {self.log}"
        self.process.kill()
        self.process.wait()

    def lose_volume(self):
        shutil.rmtree(self.volume)
        self.volume.mkdir()

    def holdfast(self, *words, status=0):
        """kubectl exec POD -- holdfast WORDS"""
        command = self.inside(["holdfast", *map(str, words)])
        done = subprocess.run(
            command, env=self.environment(), capture_output=True, text=True, timeout=seconds(90), check=False
        )
        assert done.returncode == status, done
        return done.stdout + done.stderr

    def get(self, path, host=None, has_token=True):
        """The HTTP status, or None if nothing listens."""
        connection = http.client.HTTPConnection(self.address, 7070, timeout=seconds(5))
        if self.installation.container["readinessProbe"]["httpGet"]["scheme"] == "HTTPS":
            context = ssl.create_default_context(cafile=self.installation.secrets / "tls/ca.crt")
            context.check_hostname = False
            connection = http.client.HTTPSConnection(self.address, 7070, timeout=seconds(5), context=context)
        headers = {"Host": host} if host else {}
        if has_token:
            headers["Authorization"] = f"Bearer {(self.installation.secrets / 'admin/token').read_text().strip()}"
        try:
            connection.request("GET", path, headers=headers)
            return connection.getresponse().status
        except OSError:
            return None
        finally:
            connection.close()

    def probe(self):
        return self.get(self.installation.container["readinessProbe"]["httpGet"]["path"], has_token=False)

    def wait_for_probe(self, status):
        wait_until(lambda: self.probe() == status, f"the probe of {self.name} is not {status}; see {self.log}", 30)

    def events(self):
        return [json.loads(line)["event"] for line in self.log.read_text().splitlines()]


class Installation:
    """The manifest, applied in one Kubernetes namespace."""

    def __init__(self, namespace, secrets):
        self.secrets = secrets
        stateful = load_manifest()["StatefulSet", "holdfast"]["spec"]
        self.namespace = namespace
        self.container = stateful["template"]["spec"]["containers"][0]
        self.directory = WORK.new(namespace)
        self.hosts = self.directory / "hosts"
        self.pods = [Pod(self, number) for number in range(stateful["replicas"])]
        self.publish_names(self)

    def publish_names(self, *installations):
        """A name without a namespace leads into this one, as the search path of a pod does."""
        lines = ["127.0.0.1 localhost"]
        lines += [f"{pod.address} {pod.host}" for each in installations for pod in each.pods]
        lines += [f"{pod.address} {pod.name}.holdfast-nodes" for pod in self.pods]
        self.hosts.write_text("\n".join(lines) + "\n")

    def stop(self):
        for pod in self.pods:
            if pod.process is not None and pod.process.poll() is None:
                pod.kill()
            assert not pod.log.exists() or not harness.crash_lines(pod.log), pod.log

    def statuses(self):
        lines = self.pods[0].holdfast("cluster", "status", "-o", "json").splitlines()
        return [json.loads(line) for line in lines if line.startswith("{")]


class Manifest(harness.TestCase):
    def setUp(self):
        self.secrets = create_secrets(("shop", "production", "staging"))

    def apply(self, namespace):
        installation = Installation(namespace, self.secrets)
        self.addCleanup(installation.stop)
        return installation

    def install(self, namespace="shop"):
        installation = self.apply(namespace)
        for pod in installation.pods:
            pod.start()
        for pod in installation.pods:
            pod.wait_for_probe(503)
        installation.pods[0].holdfast("cluster", "init")
        for pod in installation.pods:
            pod.wait_for_probe(200)
        installation.pods[0].holdfast("stock", "set", "TEAPOT", 4711)
        return installation

    def assert_has_stock(self, pod, quantity=4711):
        told = pod.holdfast("stock", "get", "TEAPOT", "-o", "json", "--endpoints", f"{pod.host}:7070")
        self.assertRegex(told, rf'"on_hand": ?{quantity}\b')

    def restart_empty(self, pods):
        for pod in pods:
            pod.kill()
        for pod in pods:
            pod.lose_volume()
            pod.log.write_text("")
            pod.start()
        for pod in pods:
            pod.wait_for_probe(503)

    def assert_never_served(self, pods):
        for pod in pods:
            self.assertEqual(pod.probe(), 503)
            self.assertEqual(pod.get("/holdfast.v1.Ledger/GetStock?sku=TEAPOT"), 503)
            self.assertEqual(list(pod.volume.iterdir()), [])
            self.assertIn("waiting", pod.events())
            self.assertFalse({"started", "serving"} & set(pod.events()))

    def test_the_objects_fit_together(self):
        objects = load_manifest()
        stateful = objects["StatefulSet", "holdfast"]["spec"]
        service = objects["Service", stateful["serviceName"]]["spec"]
        pod = stateful["template"]["spec"]
        container = pod["containers"][0]
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        self.assertEqual(service["selector"], stateful["template"]["metadata"]["labels"])
        self.assertEqual({port["name"]: port["port"] for port in service["ports"]}, ports)
        self.assertTrue(service["publishNotReadyAddresses"], "cluster init must reach pods that are not ready")
        self.assertEqual(container["imagePullPolicy"], "IfNotPresent")
        (spread,) = pod["topologySpreadConstraints"]
        self.assertEqual(spread["topologyKey"], "topology.kubernetes.io/zone")
        self.assertEqual(spread["labelSelector"]["matchLabels"], service["selector"])

    def test_one_then_two_then_three_lost_volumes(self):
        installation = self.install()
        first, second, third = installation.pods
        self.assertEqual(first.get("/holdfast.v1.Ledger/GetStock?sku=TEAPOT", has_token=False), 401)

        self.restart_empty([third])
        self.assert_has_stock(first)
        self.assert_never_served([third])
        third.holdfast("cluster", "replace", 3)
        third.wait_for_probe(200)
        self.assert_has_stock(third)
        self.assertEqual(sorted(status["node_id"] for status in installation.statuses()), [1, 2, 4])
        self.assertEqual(first.holdfast("cluster", "status").count("VOTER"), 3)

        self.restart_empty([first, second])
        third.wait_for_probe(503)
        self.assertIn("already initialized", first.holdfast("cluster", "init", status=1))
        self.assertIn("no leader", first.holdfast("cluster", "replace", 1, "--timeout", "2s", status=3))
        self.assert_never_served([first, second])

        self.restart_empty([third])
        first.holdfast("stock", "get", "TEAPOT", "--timeout", "2s", status=3)
        self.assert_never_served(installation.pods)

    def test_a_client_stays_in_the_namespace_that_it_was_given(self):
        production, staging = self.install("production"), self.install("staging")
        staging.publish_names(staging, production)
        statuses = production.statuses()
        self.assertNotEqual(statuses[0]["cluster_id"], staging.statuses()[0]["cluster_id"])
        hosts = {f"{pod.host}:7070" for pod in production.pods}
        self.assertEqual({member["client_address"] for member in statuses[0]["members"]}, hosts)

        # Membership changes are not forwarded, so this one follows a leader hint.
        follower = next(status for status in statuses if status["state"] != "LEADER")
        client = staging.pods[0]
        client.holdfast("cluster", "add", 9, f"{SUBNET}.1:7071", "--endpoints", follower["endpoint"])
        client.holdfast("stock", "set", "TEAPOT", 5, "--endpoints", follower["endpoint"])
        self.assert_has_stock(production.pods[0], 5)  # so that pod has also received the new member
        self.assertEqual([len(each.statuses()[0]["members"]) for each in (production, staging)], [4, 3])
        self.assert_has_stock(client)

        pod = production.pods[0]
        read = "/holdfast.v1.Ledger/GetStock?sku=TEAPOT"
        for name in ("holdfast", "holdfast.production", f"holdfast.production.{DOMAIN}", pod.host):
            self.assertEqual(pod.get(read, f"{name}:7070"), 200, name)
        self.assertEqual(pod.get(read, "holdfast.example.com:7070"), 403)

    def test_volumes_of_the_former_manifest_are_kept(self):
        installation = self.apply("upgraded")
        # The former manifest was open, so its users render the chart with tls.disabled and access.disabled.
        off = [{"name": name, "value": "off"} for name in ("HOLDFAST_TLS", "HOLDFAST_ACCESS")]
        kept = [each for each in installation.container["env"] if not re.search("TLS|NODE_|ACCESS|TOKEN", each["name"])]
        probe = {"httpGet": {"path": "/health", "scheme": "HTTP"}}
        present = installation.container | {"env": kept + off, "readinessProbe": probe}
        founders = ",".join(f"{number + 1}=holdfast-{number}.holdfast-nodes:7071" for number in range(3))
        former = {
            "HOLDFAST_DATA": "/var/lib/holdfast/data",
            "HOLDFAST_CLIENT_ADDRESS": "0.0.0.0:7070",
            "HOLDFAST_PEER_ADDRESS": "0.0.0.0:7071",
            "HOLDFAST_INITIAL_CLUSTER": founders,
        }
        script = 'exec holdfastd --id $((${HOSTNAME##*-} + 1)) --advertise-client "$HOSTNAME.holdfast-nodes:7070"'
        installation.container = present | {
            "command": ["sh", "-c", script],
            "env": [{"name": name, "value": value} for name, value in former.items()] + off,
        }
        for pod in installation.pods:
            pod.start()
        for pod in installation.pods:
            pod.wait_for_probe(200)
        installation.pods[0].holdfast("stock", "set", "TEAPOT", 4711)

        installation.container = present
        for pod in reversed(installation.pods):
            pod.kill()
            pod.start()
            pod.wait_for_probe(200)
        lost = installation.pods[1]
        self.restart_empty([lost])
        lost.holdfast("cluster", "replace", 2)
        self.assert_has_stock(lost)


if __name__ == "__main__":
    if not enter_private_network():
        harness.skip_program("network namespaces need root, and a kernel that permits them")
    raise_loopback()
    make_bridge()
    harness.main()
