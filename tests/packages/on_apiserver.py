#!/usr/bin/python3
"""Installs the Helm chart on a real Kubernetes control plane, in a private network. Needs root and micromamba.

There is no kubelet: the machines are only objects, and pods are admitted and scheduled but never start. The test
sets their status instead.
"""

import json
import os
import re
import secrets
import shlex
import subprocess
import tempfile

import chart  # first: it finds the other modules
import containers
import harness
import released
from harness import SOURCES, WORK, wait_until
from test_helm import EVERYTHING, MANUAL

import tools

# Most machines are in one zone, so spreading over machines alone would not reach all zones.
ZONES = "aaaaaabc"
CONTROLLERS = (
    "statefulset,deployment,replicaset,job,serviceaccount,persistentvolume-binder,pvc-protection,garbagecollector,"
    "disruption,horizontalpodautoscaling"
)


def programs():
    server = tools.conda_program("kube-apiserver", package="kubernetes-server").parent
    found = {name: server / name for name in ("kube-apiserver", "kube-controller-manager", "kube-scheduler")}
    kubectl = tools.conda_program("kubectl", package="kubernetes-client")
    return found | {"etcd": tools.conda_program("etcd"), "kubectl": kubectl, "helm": chart.helm()}


class ControlPlane(harness.TestCase):
    def setUp(self):
        self.programs = programs()
        self.directory = WORK.new("kubernetes")
        token = secrets.token_hex()
        (self.directory / "tokens").write_text(f"{token},admin,admin,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", self.directory / "accounts.key"], check=True)
        server = {"server": "https://127.0.0.1:6443", "certificate-authority": "certs/apiserver.crt"}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "admin", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin", "namespace": "shop"}}],
            "current-context": "test",
        }
        (self.directory / "config").write_text(json.dumps(config))
        (self.directory / "config").chmod(0o600)
        self.environment = {"HOME": self.directory, "KUBECONFIG": self.directory / "config", "PATH": os.defpath}

        self.start("etcd")
        self.start(
            "kube-apiserver",
            "--etcd-servers=http://127.0.0.1:2379",
            "--bind-address=127.0.0.1",
            f"--advertise-address={containers.SUBNET}.1",
            "--cert-dir=certs",
            "--token-auth-file=tokens",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=accounts.key",
            "--service-account-signing-key-file=accounts.key",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--disable-admission-plugins=TaintNodesByCondition",
        )
        wait_until(lambda: self.attempt("kubectl", "get", "--raw=/readyz").returncode == 0, "the API server", 120, 2)
        common = ("--kubeconfig=config", "--leader-elect=false", "--secure-port=0")
        self.start("kube-controller-manager", *common, f"--controllers={CONTROLLERS}")
        self.start("kube-scheduler", *common)

        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        objects = [{"kind": "Namespace", "metadata": {"name": "shop", "labels": labels}}]
        for number, zone in enumerate(ZONES):
            name = f"machine-{number}"
            metadata = {"name": name, "labels": {"topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name}}
            capacity = {"cpu": "8", "memory": "32Gi", "pods": "20"}
            objects.append({"kind": "Node", "metadata": metadata, "status": {"capacity": capacity}})
            volume = {"capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/none"}}
            volume["storageClassName"] = "fast"
            objects.append({"kind": "PersistentVolume", "metadata": {"name": f"volume-{number}"}, "spec": volume})
        default = {"storageclass.kubernetes.io/is-default-class": "true"}
        expandable = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "allowVolumeExpansion": True}
        objects.append(expandable | {"metadata": {"name": "fast", "annotations": default}, "provisioner": "none"})
        items = [{"apiVersion": "v1"} | each for each in objects]
        self.do("kubectl", "create", "-f", "-", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))

    def start(self, name, *arguments):
        with (self.directory / f"{name}.log").open("wb") as log:
            command = [self.programs[name], *arguments]
            process = harness.spawn(command, cwd=self.directory, env=self.environment, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def attempt(self, name, *arguments, input=""):
        command = [self.programs[name], *arguments]
        return subprocess.run(command, input=input, env=self.environment, capture_output=True, text=True, check=False)

    def do(self, name, *arguments, input=""):
        done = self.attempt(name, *arguments, input=input)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done)
        return done.stdout

    def set_status(self, pod, status):
        self.do("kubectl", "patch", "pod", pod, "--subresource=status", "--patch", json.dumps({"status": status}))

    def with_hook(self, phase, *arguments):
        """Runs Helm, and ends the pod of its hook in this phase. Returns Helm's errors; "" if it has succeeded."""
        ended = {pod["metadata"]["name"] for pod in self.get("pods", "holdfast-check")}
        with tempfile.TemporaryFile("w+") as log:
            process = harness.spawn([self.programs["helm"], *arguments], env=self.environment, stdout=log, stderr=log)

            def has_ended():
                for pod in self.get("pods", "holdfast-check"):
                    if pod["metadata"]["name"] not in ended and "nodeName" in pod["spec"]:
                        ended.add(pod["metadata"]["name"])
                        self.set_status(pod["metadata"]["name"], {"phase": phase})
                return process.poll() is not None

            wait_until(has_ended, f"helm {arguments}", 60, 1)
            log.seek(0)
            return "" if process.returncode == 0 else log.read() or "no message"

    def helm(self, verb, values, refusal=None, hook="Succeeded"):
        (self.directory / "values.json").write_text(json.dumps(chart.OPEN | values))
        errors = self.with_hook(hook, verb, "holdfast", chart.CHART, "--values", self.directory / "values.json")
        if refusal is None:
            self.assertEqual(errors, "")
        else:
            self.assertIn(refusal, errors)

    def get(self, kind, app):
        return json.loads(self.do("kubectl", "get", kind, "-l", f"app={app}", "-o", "json"))["items"]

    def wait_for_pods(self, app, count):
        """Returns them when all are scheduled."""

        def scheduled():
            pods = [pod for pod in self.get("pods", app) if "nodeName" in pod["spec"]]
            return len(pods) == count and pods

        return wait_until(scheduled, lambda: self.do("kubectl", "get", "events"), 60, 1)

    def test_the_life_of_a_release(self):
        manifest = SOURCES / "packaging/kubernetes/holdfast.yaml"
        self.do("kubectl", "apply", "--dry-run=server", "--validate=strict", "-f", manifest)
        (pod,) = re.findall(r"```yaml\n(apiVersion: v1\nkind: Pod\n.*?)```", MANUAL, re.DOTALL)
        wait_until(lambda: self.attempt("kubectl", "get", "sa", "default").returncode == 0, "the account", 60, 1)
        self.do("kubectl", "apply", "--dry-run=server", "--validate=strict", "-f", "-", input=pod)

        archive = EVERYTHING["archive"] | {"destination": "s3://shop/holdfast", "claimName": "", "envSecret": "s3"}
        values = EVERYTHING | {"archive": archive, "zoneSpreading": "required"}
        for each in (chart.OPEN | {"gateway": {"enabled": True}}, EVERYTHING | {"restore": {"enabled": True}}):
            rendered = self.do("helm", "template", "other", chart.CHART, "--values", "-", input=json.dumps(each))
            self.do("kubectl", "apply", "--dry-run=server", "--validate=strict", "-f", "-", input=rendered)

        self.helm("install", values)
        nodes = self.wait_for_pods("holdfast", 3)
        self.assertEqual({ZONES[int(pod["spec"]["nodeName"][-1])] for pod in nodes}, set(ZONES))
        self.wait_for_pods("holdfast-gateway", 2)
        self.wait_for_pods("holdfast-archive", 1)

        # The members keep running while the new pods are not ready.
        self.helm("upgrade", values | {"replicas": 5})
        kept = self.wait_for_pods("holdfast", 5)[:3]
        self.assertEqual([pod["metadata"]["uid"] for pod in kept], [pod["metadata"]["uid"] for pod in nodes])
        self.assertEqual([pod for pod in kept if "deletionTimestamp" in pod["metadata"]], [])

        restoring = values | {"restore": {"enabled": True}}
        self.helm("upgrade", restoring, refusal="data-holdfast-1 exists")
        self.do("helm", "uninstall", "holdfast")
        self.assertEqual(len(self.get("pvc", "holdfast")), 5)
        self.helm("install", restoring, refusal="data-holdfast-1 exists")
        self.attempt("kubectl", "delete", "pods", "--all", "--force")  # as a kubelet would, when they have stopped
        self.do("kubectl", "delete", "pvc", "-l", "app=holdfast")

        self.helm("install", restoring)
        (restore,) = self.wait_for_pods("holdfast-restore", 1)
        self.set_status(restore["metadata"]["name"], {"phase": "Failed"})
        wait = shlex.split(re.search(r"(?m)^kubectl wait .*", MANUAL)[0])
        self.do(*wait, "--timeout=2m")  # the manual's command also ends if the Job fails
        self.assertEqual(self.get("pods", "holdfast"), [])
        (restored,) = self.get("pvc", "holdfast")
        self.helm("upgrade", values)
        first = self.wait_for_pods("holdfast", 3)[0]
        self.assertIn(
            {"claimName": "data-holdfast-0"}, [v.get("persistentVolumeClaim") for v in first["spec"]["volumes"]]
        )
        self.assertEqual(self.get("pvc", "holdfast")[0]["metadata"]["uid"], restored["metadata"]["uid"])

    def run_manual(self, beginning):
        """Runs the kubectl commands of the manual's block that begins so."""
        (commands,) = re.findall(rf"```sh\n({beginning}.*?)(?:helm upgrade|```)", MANUAL, re.DOTALL)
        path = f"{self.programs['kubectl'].parent}:{os.defpath}"
        subprocess.run(["bash", "-euc", commands], env=self.environment | {"PATH": path}, check=True)

    def pod_ids(self):
        return [
            pod["metadata"]["uid"] for pod in self.get("pods", "holdfast") if "deletionTimestamp" not in pod["metadata"]
        ]

    def set_ready(self, *states):
        for number, is_ready in enumerate(states):
            conditions = [{"type": "Ready", "status": str(is_ready)}]
            self.set_status(f"holdfast-{number}", {"phase": "Running", "conditions": conditions})

    def test_a_live_cluster_is_never_stopped_unasked(self):
        values = {"archive": {"enabled": True, "destination": "s3://shop/holdfast"}}
        restoring = chart.OPEN | values | {"restore": {"enabled": True}}
        self.helm("install", restoring)
        self.helm("upgrade", values)
        self.wait_for_pods("holdfast", 3)
        self.set_ready(True, True, True)
        pods = self.pod_ids()

        def stateful():
            return self.get("statefulset", "holdfast")[0]

        generation = stateful()["metadata"]["generation"]
        self.assertIn("holdfast-check", self.with_hook("Failed", "rollback", "holdfast", "1"))
        self.run_manual("kubectl delete secret")
        changed = values | {"options": {"log-level": "debug"}}
        self.helm("upgrade", changed, refusal="holdfast-check", hook="Failed")
        rendered = self.do("helm", "template", "holdfast", chart.CHART, "--values", "-", input=json.dumps(restoring))
        self.assertEqual(self.attempt("kubectl", "apply", "-f", "-", input=rendered).returncode, 0)
        self.assertEqual((stateful()["metadata"]["generation"], self.pod_ids()), (generation, pods))
        self.assertEqual(self.get("deployment", "holdfast-archive")[0]["spec"]["replicas"], 1)

        # With OnDelete, the operator evicts each pod, and the budget refuses while another one is not ready.
        self.set_ready(False, True, True)
        self.helm("upgrade", changed | {"updateStrategy": {"type": "OnDelete"}}, hook="Failed")
        wait_until(lambda: stateful()["status"]["observedGeneration"] > generation, "the controller acts", 30, 1)
        self.assertEqual(self.pod_ids(), pods)

        def allowed():
            return self.do("kubectl", "get", "pdb", "holdfast", "-o", "jsonpath={.status.currentHealthy}")

        def evict():
            eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "holdfast-2"}})
            path = "/api/v1/namespaces/shop/pods/holdfast-2/eviction?dryRun=All"
            return self.attempt("kubectl", "create", "--raw", path, "-f", "-", input=eviction)

        wait_until(lambda: allowed() == "2", "the budget counts two pods", 30, 1)
        self.assertIn("disruption budget", evict().stderr)
        self.set_ready(True, True, True)
        wait_until(lambda: allowed() == "3", "the budget counts three pods", 30, 1)
        self.assertEqual(evict().returncode, 0)

        # With the override, a rolling update stops a second pod.
        self.set_ready(False, True, True)
        self.helm("upgrade", changed | {"upgradeCheck": False}, hook="Failed")
        wait_until(lambda: self.pod_ids() == pods[:2], "the last pod is stopped", 30, 1)

    def test_a_release_of_the_previous_chart_is_upgraded_with_its_values(self):
        directory = released.sources() / "packaging" / "helm"
        values = "tls.disabled=true,access.disabled=true,archive.enabled=true,archive.destination=s3://shop/a"
        self.do("helm", "install", "holdfast", directory, f"--set={values}")
        self.wait_for_pods("holdfast", 3)
        upgrade = ("upgrade", "holdfast", chart.CHART, "--reuse-values")
        self.assertEqual(self.with_hook("Succeeded", *upgrade), "")
        scaled = "--set=gateway.enabled=true,gateway.autoscaling.enabled=true"
        self.assertEqual(self.with_hook("Succeeded", *upgrade, scaled), "")
        self.assertEqual(self.get("hpa", "holdfast-gateway")[0]["spec"]["maxReplicas"], 6)
        self.run_manual("kubectl patch statefulset")
        for strategy in ("OnDelete", "RollingUpdate"):
            self.assertEqual(self.with_hook("Succeeded", *upgrade, f"--set=updateStrategy.type={strategy}"), "")
            self.assertEqual(self.get("statefulset", "holdfast")[0]["spec"]["updateStrategy"]["type"], strategy)

    def test_the_autoscaler_owns_the_number_of_gateways(self):
        """There is no metrics server, so the autoscaler only enforces its bounds."""

        def wait_for_replicas(count):
            wait_until(lambda: self.get("deployment", "holdfast-gateway")[0]["spec"]["replicas"] == count, count, 60, 1)

        gateway = {"enabled": True, "replicas": 3}
        self.helm("install", {"gateway": gateway})
        values = chart.OPEN | {"gateway": gateway | {"autoscaling": {"enabled": True, "maxReplicas": 5}}}
        rendered = self.do("helm", "template", "other", chart.CHART, "--values", "-", input=json.dumps(values))
        self.do("kubectl", "apply", "--dry-run=server", "--validate=strict", "-f", "-", input=rendered)
        self.helm("upgrade", values)
        wait_for_replicas(3)
        self.do("kubectl", "scale", "deployment", "holdfast-gateway", "--replicas=7")
        wait_for_replicas(5)
        self.helm("upgrade", values | {"options": {"log-level": "debug"}})
        self.assertEqual(self.get("deployment", "holdfast-gateway")[0]["spec"]["replicas"], 5)

    def test_the_volumes_grow_as_the_manual_says(self):
        self.helm("install", {})
        self.wait_for_pods("holdfast", 3)
        self.set_ready(True, True, True)
        pods = self.pod_ids()
        larger = {"storage": {"size": "50Gi"}}
        self.helm("upgrade", larger, refusal="Forbidden")
        self.run_manual("for claim in")
        self.helm("upgrade", larger)

        def adopted():
            status = self.get("statefulset", "holdfast")[0]["status"]
            return status.get("updatedReplicas") == 3

        wait_until(adopted, "the new StatefulSet adopts the pods", 30, 1)
        self.assertEqual(self.pod_ids(), pods)
        claims = [*self.get("pvc", "holdfast"), *self.get("statefulset", "holdfast")[0]["spec"]["volumeClaimTemplates"]]
        self.assertEqual([claim["spec"]["resources"]["requests"]["storage"] for claim in claims], ["50Gi"] * 4)


if __name__ == "__main__":
    containers.main(programs)
