"""Renders the Helm chart, and plays the controllers and the kubelet for its objects."""

import json
import re
import subprocess

import containers  # first: it finds the other modules
import yaml
from harness import SOURCES, WORK, seconds

import tools

CHART = SOURCES / "packaging/helm"
OPEN = {"tls": {"disabled": True}, "access": {"disabled": True}}


def helm():
    return tools.conda_program("helm", package="kubernetes-helm")


def by_name(text):
    """Returns the objects of a manifest by (kind, name)."""
    return {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text) if each}


def render(name, values, hooks=False, base=OPEN):
    """Raises ValueError if the chart refuses the values. Sections that they omit come from `base`."""
    command = [helm(), "template", name, CHART, "--values", "-", f"--no-hooks={not hooks}"]
    environment = {"HOME": str(WORK.new("helm"))}
    done = subprocess.run(
        command, input=json.dumps(base | values), env=environment, capture_output=True, text=True, check=False
    )
    if done.returncode != 0:
        raise ValueError(done.stderr)
    return by_name(done.stdout)


def hook(name, values):
    """Returns the Job that runs before an upgrade or a rollback to these values, or None."""
    objects = render(name, values, hooks=True).values()
    return next((each for each in objects if "helm.sh/hook" in each["metadata"].get("annotations", {})), None)


class Namespace:
    def __init__(self, name):
        self.name = name
        self.network = containers.Network()
        self.network.publish("127.0.0.1", "kubernetes.default.svc.cluster.local.")
        self.secrets = {}  # name: {key: text}
        self.claims = {}  # name: directory
        self.pods = {}  # name: container
        self.specs = {}  # name: the specification with which the pod was started

    def close(self):
        for pod in self.pods.values():
            pod.stop()

    def host(self, name):
        return f"{name}.{self.name}.svc.cluster.local"

    def directory(self, volume):
        if "persistentVolumeClaim" in volume:
            return self.claims[volume["persistentVolumeClaim"]["claimName"]]
        directory = WORK.new(volume["name"])
        if "secret" in volume:
            secret = self.secrets[volume["secret"]["secretName"]]
            for item in volume["secret"].get("items") or [{"key": key, "path": key} for key in secret]:
                (directory / item["path"]).write_text(secret[item["key"]])
                (directory / item["path"]).chmod(volume["secret"].get("defaultMode", 0o644))
        return directory

    def start(self, name, spec, hosts=(), claims=()):
        """Starts or restarts a pod. `claims` are volumes in addition to those of `spec`."""
        if name not in self.pods:
            self.pods[name] = containers.Container(self.network, name)
            self.network.publish(self.pods[name].address, name, *hosts)
        self.pods[name].stop()
        self.specs[name] = spec
        (container,) = spec["containers"]
        variables = {}

        def expand(text):
            return re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], text)

        for each in container.get("envFrom", []):
            variables |= self.secrets[each["secretRef"]["name"]]
        fields = {"metadata.name": name, "metadata.namespace": self.name}
        for each in container["env"]:
            value = each["value"] if "value" in each else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
            variables[each["name"]] = expand(value)
        volumes = {volume["name"]: self.directory(volume) for volume in [*(spec.get("volumes") or []), *claims]}
        mounts = {mount["mountPath"]: volumes[mount["name"]] for mount in container.get("volumeMounts") or []}
        self.pods[name].start([expand(word) for word in container["command"]], variables, mounts)
        return self.pods[name]

    def wait_for_probe(self, name, status=200, probe="readinessProbe"):
        (container,) = self.specs[name]["containers"]
        request = container[probe]["httpGet"]
        (port,) = (each["containerPort"] for each in container["ports"] if each["name"] == request["port"])
        pod = self.pods[name]
        url = f"{request.get('scheme', 'HTTP').lower()}://{pod.address}:{port}{request['path']}"
        headers = [word for each in request.get("httpHeaders", []) for word in ("-H", "{name}: {value}".format(**each))]
        pod.wait_for_status(url, status, *headers)

    def create_claim(self, name):
        if name not in self.claims:
            self.claims[name] = WORK.new(name)

    def start_node(self, stateful, number):
        name = f"{stateful['metadata']['name']}-{number}"
        claims = []
        for template in stateful["spec"]["volumeClaimTemplates"]:
            claim = f"{template['metadata']['name']}-{name}"
            self.create_claim(claim)
            claims.append({"name": template["metadata"]["name"], "persistentVolumeClaim": {"claimName": claim}})
        service = self.host(stateful["spec"]["serviceName"])
        hosts = [f"{name}.{service}", f"{service}."]
        if number == 0:  # it stands in for the Service
            hosts.append(f"{stateful['metadata']['name']}.{self.name}")
        return self.start(name, stateful["spec"]["template"]["spec"], hosts, claims)

    def start_deployment(self, deployment):
        """Starts one replica, which has the name of the Service."""
        name = deployment["metadata"]["name"]
        spec, hosts = deployment["spec"]["template"]["spec"], [f"{name}.{self.name}"]
        for container in spec.get("initContainers", []):
            pod = self.start(name, spec | {"containers": [{"env": []} | container]}, hosts)
            assert pod.process.wait(seconds(60)) == 0, pod.log.read_text()
        return self.start(name, spec, hosts)

    def run_job(self, job):
        """Runs its containers in turn, until one fails. Returns the exit status and the output of this run."""
        name, spec = job["metadata"]["name"], job["spec"]["template"]["spec"]
        if name in self.pods:
            self.pods[name].log.write_text("")
        for container in [*spec.get("initContainers", []), *spec["containers"]]:
            # /etc/hosts has no cache to wait for.
            env = [each | {"value": "1"} if each["name"] == "WAIT_SECONDS" else each for each in container["env"]]
            pod = self.start(name, spec | {"containers": [container | {"env": env}]})
            if pod.process.wait(seconds(120)) != 0:
                break
        return pod.process.returncode, pod.log.read_text()
