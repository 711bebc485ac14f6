#!/usr/bin/python3
"""The Helm chart. Its pods run as chart.py describes; on_apiserver.py checks it against Kubernetes itself."""

import json
import re
import subprocess

import chart  # first: it finds the other modules
import containers
import harness
import yaml
from harness import SOURCES, WORK, wait_until

MANUAL = (SOURCES / "docs/operating/kubernetes.md").read_text()
SECURED = {"tls": {"secret": "holdfast-tls"}, "access": {"adminTokenSecret": "holdfast-admin"}}
GATEWAY = {"enabled": True, "tokenSecret": "gateway-token", "tlsSecret": "gateway-tls"}
ARCHIVE = {"enabled": True, "tokenSecret": "archive-token", "destination": "/archive/shop", "claimName": "archive"}
EVERYTHING = SECURED | {"gateway": GATEWAY, "archive": ARCHIVE}
STATEFUL = ("StatefulSet", "holdfast")


def create_secrets(namespace):
    """With the manual's commands. Returns the path of the CA certificate."""
    (commands,) = re.findall(r"```sh\n(holdfast cert ca\n.*?)```", MANUAL, re.DOTALL)
    commands += "holdfast cert gateway holdfast-gateway.shop"
    directory = WORK.new("operator")
    subprocess.run(
        ["bash", "-euc", commands], cwd=directory, env={"PATH": containers.PATH}, stdout=subprocess.DEVNULL, check=True
    )

    def read(name):
        return (directory / name).read_text()

    def pair(host):
        return {"tls.crt": read(f"certs/{host}.crt"), "tls.key": read(f"certs/{host}.key")}

    namespace.secrets["holdfast-tls"] = pair("holdfast") | {"ca.crt": read("certs/ca.crt")}
    namespace.secrets["gateway-tls"] = pair("holdfast-gateway.shop")
    namespace.secrets["holdfast-admin"] = {"token": read("admin.token")}
    return directory / "certs/ca.crt"


class Rendering(harness.TestCase):
    def test_the_plain_manifest_is_the_chart_with_the_secrets_of_the_manual(self):
        manifest = chart.by_name((SOURCES / "packaging/kubernetes/holdfast.yaml").read_text())
        self.assertEqual(manifest, chart.render("holdfast", SECURED), "run packaging/kubernetes/render")

    def test_the_values_of_the_manual_are_accepted(self):
        values = yaml.safe_load(re.search(r"(?s)```yaml\n(image:.*?)```", MANUAL)[1])
        self.assertEqual({name: values[name] for name in SECURED}, SECURED)
        self.assertIn(STATEFUL, chart.render("holdfast", values, base={}))

    def test_tls_and_access_each_need_a_secret_or_a_statement(self):
        tls, access = {"tls": SECURED["tls"]}, {"access": SECURED["access"]}
        for values, message in (
            ({}, "Set access.adminTokenSecret and tls.secret;.* set access.disabled=true and tls.disabled=true"),
            (tls, r"Set access.adminTokenSecret;.* set access.disabled=true\."),
            (access, r"Set tls.secret;.* set tls.disabled=true\."),
            ({"tls": {"disabled": True}}, "Set access.adminTokenSecret;"),
            ({"archive": ARCHIVE, "restore": {"enabled": True}}, "Set access.adminTokenSecret and tls.secret;"),
            (access | {"tls": {"secret": "s", "disabled": True}}, "tls.secret is set, and tls.disabled"),
            (tls | {"access": {"adminTokenSecret": "s", "disabled": True}}, "is set, and access.disabled"),
        ):
            with self.subTest(values), self.assertRaisesRegex(ValueError, message):
                chart.render("holdfast", values, base={})

    def test_what_is_disabled_is_stated_once_to_the_programs(self):
        stated = {"options": {"tls": "off", "access": "off"}, "gateway": GATEWAY | {"options": {"access": "off"}}}
        for values in ({"gateway": GATEWAY}, stated):
            objects = chart.render("holdfast", values)
            pods = [objects[key]["spec"]["template"]["spec"] for key in (STATEFUL, ("Deployment", "holdfast-gateway"))]
            off = [each["name"] for pod in pods for each in pod["containers"][0]["env"] if each.get("value") == "off"]
            self.assertCountEqual(off, ["HOLDFAST_TLS", "HOLDFAST_ACCESS", "HOLDFAST_GATEWAY_ACCESS"])

    def test_a_gateway_that_takes_tokens_needs_a_certificate_or_a_statement(self):
        def tls_of(values, **gateway):
            objects = chart.render("holdfast", values | {"gateway": GATEWAY | {"tlsSecret": ""} | gateway})
            (container,) = objects["Deployment", "holdfast-gateway"]["spec"]["template"]["spec"]["containers"]
            return [each["value"] for each in container["env"] if each["name"] == "HOLDFAST_GATEWAY_TLS"]

        for values, options in ((SECURED, {}), ({"tls": SECURED["tls"]}, {"access": "on"})):
            with self.assertRaisesRegex(ValueError, 'Set gateway.tlsSecret;.* gateway.options.tls to "off"'):
                tls_of(values, options=options)
        with self.assertRaisesRegex(ValueError, "boolean"):  # what YAML makes of an unquoted off
            tls_of(SECURED, options={"tls": False})
        self.assertEqual(tls_of(SECURED, tlsSecret="gateway-tls"), ["require"])
        self.assertEqual(tls_of(SECURED, options={"tls": "off"}), ["off"])
        self.assertEqual(tls_of({"access": SECURED["access"]}), ["off"])
        self.assertEqual(tls_of({"tls": SECURED["tls"]}), [])

    def test_bad_values_are_refused(self):
        for values, message in (
            ({"replicas": 0}, "replicas"),
            ({"options": {"client-cert": "require"}}, 'holdfastd has no option "client-cert"'),
            ({"gateway": GATEWAY | {"options": {"adress": ""}}}, 'holdfast-gateway has no option "adress"'),
            ({"options": {"client-certs": "require"}}, "probe has no certificate"),
            ({"gateway": GATEWAY | {"options": {"client-ca": "ca.crt"}}}, "probe has no certificate"),
            ({"gateway": GATEWAY | {"autoscaling": {"enabled": True, "maxReplicas": 1}}}, "below gateway.replicas"),
            (
                {"gateway": GATEWAY | {"autoscaling": {"enabled": True}, "resources": {"requests": None}}},
                "requests.cpu",
            ),
            ({"tls": {"enabled": True}}, "enabled"),
            (SECURED | {"gateway": GATEWAY | {"tokenSecret": ""}}, "gateway.tokenSecret is not set"),
            ({"gateway": GATEWAY | {"options": {"tls": "off"}}}, "gateway.options.tls is off. Remove one"),
            (SECURED | {"archive": ARCHIVE | {"tokenSecret": ""}}, "archive.tokenSecret is not set"),
            ({"archive": ARCHIVE | {"claimName": ""}}, "set archive.claimName"),
            ({"archive": ARCHIVE | {"destination": "/tmp/shop"}}, "archive.destination is"),
            ({"restore": {"enabled": True}}, "restore.from is"),
        ):
            with self.subTest(values), self.assertRaisesRegex(ValueError, message):
                chart.render("holdfast", values)

    def test_either_the_chart_or_the_autoscaler_sets_the_number_of_gateways(self):
        for enabled in (False, True):
            objects = chart.render("holdfast", {"gateway": GATEWAY | {"autoscaling": {"enabled": enabled}}})
            self.assertEqual(("HorizontalPodAutoscaler", "holdfast-gateway") in objects, enabled)
            self.assertEqual("replicas" in objects["Deployment", "holdfast-gateway"]["spec"], not enabled)

    def test_pods_behind_a_service_keep_serving_until_it_drops_them(self):
        objects = chart.render("holdfast", EVERYTHING)
        for key in (STATEFUL, ("Deployment", "holdfast-gateway")):
            (container,) = objects[key]["spec"]["template"]["spec"]["containers"]
            self.assertEqual(container["lifecycle"]["preStop"]["exec"]["command"], ["sleep", "5"])

    def test_services_select_only_their_own_pods(self):
        objects = chart.render("stock", EVERYTHING | {"zoneSpreading": "required"}, hooks=True)
        objects = chart.render("stock", EVERYTHING | {"restore": {"enabled": True}}, hooks=True) | objects
        pods = {name: each["spec"]["template"] for (_, name), each in objects.items() if "template" in each["spec"]}
        for (kind, name), service in objects.items():
            if kind == "Service":
                selected = [
                    key for key, pod in pods.items() if pod["metadata"]["labels"] == service["spec"]["selector"]
                ]
                self.assertEqual(selected, [name.removesuffix("-nodes")])
        for name in ("stock", "stock-gateway"):
            (spread,) = pods[name]["spec"]["topologySpreadConstraints"]
            self.assertEqual(spread["whenUnsatisfiable"], "DoNotSchedule")
            self.assertEqual(spread["labelSelector"]["matchLabels"], pods[name]["metadata"]["labels"])

    def test_only_nodes_get_the_node_key_and_the_admin_token(self):
        objects = chart.render("holdfast", EVERYTHING)
        for name in ("holdfast-gateway", "holdfast-archive"):
            volumes = objects["Deployment", name]["spec"]["template"]["spec"]["volumes"]
            secrets = {each["secret"]["secretName"]: each["secret"] for each in volumes if "secret" in each}
            self.assertNotIn("holdfast-admin", secrets)
            self.assertEqual([item["key"] for item in secrets["holdfast-tls"]["items"]], ["ca.crt"])

    def test_options_become_variables(self):
        options = {"snapshot-log-entries": 1000000, "trace-sample": 0.5, "host-names": "stock.example.com"}
        (container,) = chart.render("holdfast", {"options": options})[STATEFUL]["spec"]["template"]["spec"][
            "containers"
        ]
        variables = {each["name"]: each.get("value") for each in container["env"]}
        self.assertEqual(len(variables), len(container["env"]))
        self.assertEqual(variables["HOLDFAST_SNAPSHOT_LOG_ENTRIES"], "1000000")
        self.assertEqual(variables["HOLDFAST_TRACE_SAMPLE"], "0.5")
        self.assertRegex(variables["HOLDFAST_HOST_NAMES"], r"^holdfast\.\$\(NAMESPACE\), .*, stock\.example\.com$")


class PodsCase(harness.TestCase):
    def setUp(self):
        self.shop = chart.Namespace("shop")
        self.addCleanup(self.shop.close)
        self.ca = create_secrets(self.shop)

    def start_nodes(self, objects):
        stateful = objects[STATEFUL]
        return [self.shop.start_node(stateful, number) for number in range(stateful["spec"]["replicas"])]

    def install(self, objects):
        nodes = self.start_nodes(objects)
        for node in nodes:
            self.shop.wait_for_probe(node.name, 503)
        nodes[0].holdfast("cluster", "init")
        for node in nodes:
            self.shop.wait_for_probe(node.name)
        nodes[0].holdfast("stock", "set", "TEAPOT", 10)
        return nodes[0]

    def create_token(self, node, user, *roles):
        node.holdfast("user", "set", user, *roles)
        self.shop.secrets[f"{user}-token"] = {"token": node.holdfast("user", "token", "add", user)}
        token = self.shop.secrets[f"{user}-token"]["token"].strip()
        # The node behind the Service may be a follower that has not applied the token yet.
        request = ("https://holdfast.shop:7070/metrics", "--cacert", self.ca, "--oauth2-bearer", token)
        wait_until(lambda: node.answer(*request) in (200, 403), f"{node.name} does not know the token of {user}")
        return token

    def add_member(self, node, number):
        host = self.shop.host(f"holdfast-{number}.holdfast-nodes")
        self.shop.wait_for_probe(f"holdfast-{number}", 503)
        node.holdfast("cluster", "add", number + 1, f"{host}:7071", "--node", f"{host}:7070")
        node.holdfast("cluster", "promote", number + 1)
        self.shop.wait_for_probe(f"holdfast-{number}")

    def on_hand(self, pod, *options):
        return json.loads(pod.holdfast("stock", "get", "TEAPOT", "-o", "json", *options))["stock"]["on_hand"]


class Pods(PodsCase):
    def test_a_secured_cluster_serves_through_a_gateway_and_scales(self):
        objects = chart.render("holdfast", SECURED | {"gateway": GATEWAY})
        first = self.install(objects)
        token = self.create_token(first, "gateway", "sell", "stock")
        gateway = self.shop.start_deployment(objects["Deployment", "holdfast-gateway"])
        self.shop.wait_for_probe(gateway.name)
        trusting = ("--cacert", self.ca)
        authorized = (*trusting, "--oauth2-bearer", token)
        for address in ("holdfast.shop:7070", "holdfast-gateway.shop:7060"):
            self.assertNotEqual(gateway.curl(f"http://{address}/health")[0], 200)
            self.assertEqual(gateway.answer(f"https://{address}/metrics", *trusting), 401)
            self.assertEqual(gateway.answer(f"https://{address}/health", *trusting), 200)
        url = "https://holdfast-gateway.shop:7060/inventory/reserve"
        self.assertEqual(gateway.answer(url, *authorized, *containers.RESERVE_TWO_TEAPOTS), 200)
        first.holdfast("order", "deduct", "order-1")

        # The StatefulSet starts the new pod first, and restarts the others when it is ready.
        larger = chart.render("holdfast", SECURED | {"replicas": 4})[STATEFUL]
        fourth = self.shop.start_node(larger, 3)
        self.add_member(first, 3)
        self.shop.wait_for_probe(self.shop.start_node(larger, 2).name)
        self.assertEqual(self.on_hand(fourth, "--endpoints", f"{self.shop.host('holdfast-3.holdfast-nodes')}:7070"), 8)

    def test_an_archive_is_restored_to_a_point(self):
        self.shop.create_claim("archive")
        values = SECURED | {"archive": ARCHIVE}
        objects = chart.render("holdfast", values)
        first = self.install(objects)
        self.create_token(first, "archive", "backup")
        archiver = self.shop.start_deployment(objects["Deployment", "holdfast-archive"])
        self.shop.wait_for_probe(archiver.name, probe="livenessProbe")

        def set_and_archive(quantity):
            index = json.loads(first.holdfast("stock", "set", "TEAPOT", quantity, "-o", "json"))["log_index"]

            def is_durable():
                metrics = archiver.curl("http://holdfast-archive.shop:7075/metrics")[1]
                found = re.search(r"^holdfast_archive_durable_index (\d+)", metrics, re.MULTILINE)
                return found and int(found[1]) >= index

            wait_until(is_durable, f"entry {index} is not archived; see {archiver.log}", 60, 0.2)
            return index

        set_and_archive(9)  # the base backup is complete, so the next entry is a restorable point
        point = set_and_archive(7)
        set_and_archive(0)
        read_only_root = ("sh", "-c", 'mount -t tmpfs -o ro tmpfs /var/tmp && exec "$@"', "sh")
        check = archiver.run(*read_only_root, "holdfast", "archive", "check", self.shop.claims["archive"] / "shop")
        self.assertEqual(check.returncode, 0, check)

        # The site is lost, except for the archive and the Secrets.
        self.shop.close()
        lost, self.shop = self.shop, chart.Namespace("shop")
        self.addCleanup(self.shop.close)
        self.shop.secrets, self.shop.claims = lost.secrets, {"archive": lost.claims["archive"]}

        restoring = chart.render("holdfast", values | {"restore": {"enabled": True, "until": point}})
        self.assertNotIn(STATEFUL, restoring)
        self.assertNotIn(("Deployment", "holdfast-archive"), restoring)
        (claim,) = (name for kind, name in restoring if kind == "PersistentVolumeClaim")
        self.shop.create_claim(claim)
        job = restoring["Job", "holdfast-restore-1"]
        status, output = self.shop.run_job(job)
        self.assertEqual(status, 0, output)
        self.assertNotEqual(self.shop.run_job(job)[0], 0, "a second attempt must not overwrite the volume")

        first, _, third = self.start_nodes(objects)
        self.shop.wait_for_probe(first.name)
        self.add_member(first, 1)
        self.add_member(first, 2)
        self.assertEqual(self.on_hand(third), 7)
        archiver = self.shop.start_deployment(objects["Deployment", "holdfast-archive"])
        self.assertGreater(set_and_archive(6), 10**12)


if __name__ == "__main__":
    containers.main(chart.helm)
