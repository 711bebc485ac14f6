#!/usr/bin/python3
"""The Compose file: Docker Compose resolves it, and its services run as containers.py describes. Grafana is not run."""

import json
import pathlib
import subprocess
import urllib.parse

import containers  # first: it finds the other modules
import harness
import prometheus
import yaml
from harness import SOURCES, WORK, wait_until

import tools

COMPOSE = SOURCES / "packaging/compose/compose.yaml"
NODES = ("node-1", "node-2", "node-3")


def load_services():
    command = [tools.conda_program("docker-compose"), "--file", COMPOSE, "config", "--format", "json"]
    return json.loads(subprocess.check_output(command, env={}))["services"]


def bound_files(service):
    """Returns {path in the container: source file}."""
    return {each["target"]: pathlib.Path(each["source"]) for each in service["volumes"] if each["type"] == "bind"}


class Compose(harness.TestCase):
    def start(self, network, name, service, command, mounts):
        container = containers.Container(network, name)
        self.addCleanup(container.stop)
        network.publish(container.address, name)
        container.start(command, service.get("environment", {}), mounts)
        return container

    def start_prometheus(self, network, service):
        """With the default command of its image, but scraping every second."""
        directory = WORK.new("etc")
        for target, source in bound_files(service).items():
            copy = directory / pathlib.Path(target).relative_to("/etc/prometheus")
            copy.write_text(source.read_text().replace("_interval: 15s", "_interval: 1s"))
        command = [prometheus.program("prometheus"), "--config.file=/etc/prometheus/prometheus.yml"]
        command.append("--storage.tsdb.path=/prometheus")
        mounts = {"/etc/prometheus": directory, "/prometheus": WORK.new("metrics")}
        return self.start(network, "prometheus", service, command, mounts)

    def test_the_services_take_an_order_and_are_monitored(self):
        services, network, running = load_services(), containers.Network(), {}
        for name in (*NODES, "gateway"):
            service = services[name]
            mounts = {each["target"]: WORK.new(each["source"]) for each in service.get("volumes", [])}
            running[name] = self.start(network, name, service, service.get("command") or ["holdfastd"], mounts)
        monitor = self.start_prometheus(network, services["prometheus"])
        urls = {name: f"http://{name}:{services[name]['ports'][0]['target']}" for name in running}

        for name in NODES:
            running[name].wait_for_status(f"{urls[name]}/health", 503)
        running["node-1"].holdfast("cluster", "init")
        for name, container in running.items():
            container.wait_for_status(f"{urls[name]}/health", 200)
        running["node-2"].holdfast("stock", "set", "TEAPOT", 10)
        url = f"{urls['gateway']}/inventory/reserve"
        self.assertEqual(monitor.answer(url, *containers.RESERVE_TWO_TEAPOTS), 200)
        running["node-3"].holdfast("order", "deduct", "order-1")
        self.assertEqual(
            json.loads(running["node-1"].holdfast("stock", "get", "TEAPOT", "-o", "json"))["stock"]["on_hand"], 8
        )

        (source,) = yaml.safe_load((COMPOSE.parent / "grafana/datasource.yml").read_text())["datasources"]

        def scraped():
            status, body = monitor.curl(f"{source['url']}/api/v1/query?query={urllib.parse.quote('up == 1')}")
            results = json.loads(body)["data"]["result"] if status == 200 else []
            return {f"http://{each['metric']['instance']}" for each in results}

        wait_until(lambda: scraped() == set(urls.values()), lambda: f"Prometheus scrapes only {scraped()}", 60, 0.5)
        self.assertIn("HoldfastOverloaded", monitor.curl(f"{source['url']}/api/v1/rules")[1])

    def test_ports_are_published_only_on_loopback(self):
        ports = [port for service in load_services().values() for port in service["ports"]]
        self.assertEqual({port["host_ip"] for port in ports}, {"127.0.0.1"})
        self.assertEqual(len({port["published"] for port in ports}), len(ports))

    def test_grafana_is_given_the_dashboard(self):
        grafana = load_services()["grafana"]
        files = bound_files(grafana)
        self.assertEqual([file for file in files.values() if not file.is_file()], [])
        (provider,) = yaml.safe_load((COMPOSE.parent / "grafana/dashboards.yml").read_text())["providers"]
        home = grafana["environment"]["GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH"]
        self.assertEqual(files[home], SOURCES / "packaging/monitoring/dashboard.json")
        self.assertEqual(str(pathlib.Path(home).parent), provider["options"]["path"])


if __name__ == "__main__":
    containers.main(lambda: (tools.conda_program("docker-compose"), prometheus.program("prometheus")))
