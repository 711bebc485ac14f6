"""Debian's Prometheus and promtool, as processes of a test's own: those of the machine, or the package's files (packaging/prometheus)."""

import functools
import json
import pathlib
import re
import shutil
import subprocess
import urllib.parse
import urllib.request

import cluster
from harness import SOURCES, WORK, seconds, skip_program, spawn, wait_until

MONITORING = SOURCES / "packaging" / "monitoring"
FILES = SOURCES / "build" / "deps" / "prometheus"


@functools.cache
def program(name):
    """Its path. Without any the whole test program is skipped."""
    installed = shutil.which(name)
    if installed is not None:
        return pathlib.Path(installed)
    run = subprocess.run([SOURCES / "packaging" / "prometheus", FILES], capture_output=True, text=True, timeout=seconds(120), check=False)
    if run.returncode != 0:
        skip_program(f"Prometheus can't be had: {run.stderr.strip().splitlines()[-1]}")
    return FILES / "usr" / "bin" / name


def promtool(*arguments, input=""):
    """What it has to say, and its exit status."""
    run = subprocess.run([program("promtool"), *arguments], input=input, capture_output=True, text=True, timeout=seconds(30), check=False)
    return run.stdout + run.stderr, run.returncode


class Prometheus:
    """With the configuration and the alerts that we ship, but in a hurry: it looks each second, and no alert waits."""

    def __init__(self, targets, gateways=(), credentials=()):
        """`credentials` are the files that the sample names. Without them, the targets have neither TLS nor access control."""
        directory = WORK.new("prometheus")
        config = (MONITORING / "prometheus.yml").read_text().replace("15s", "1s")
        config, count = re.subn(r"targets: \[\".*\]", f"targets: {json.dumps(targets)}", config)
        assert count == 1, config
        config = config.replace("targets: []", f"targets: {json.dumps(list(gateways))}")
        for file in credentials:
            shutil.copy(file, directory)
        if not credentials:
            config = re.sub(r"(?m)^ +(scheme|tls_config|authorization): .*\n", "", config)
        (directory / "prometheus.yml").write_text(config)
        rules = (MONITORING / "holdfast.rules.yml").read_text()
        (directory / "holdfast.rules.yml").write_text(re.sub(r"(?m)^ +for: .*\n", "", rules))
        self.address = cluster.new_address()
        self._log = directory / "log"
        with self._log.open("wb") as log:
            self.process = spawn(
                [program("prometheus"), f"--config.file={directory / 'prometheus.yml'}", f"--storage.tsdb.path={directory / 'data'}",
                 f"--web.listen-address={self.address}"],
                stdout=log, stderr=log,
            )  # fmt: skip
        wait_until(lambda: self._answers("/-/ready"), lambda: f"Prometheus is not ready: {self._log.read_text()[-2000:]}", 30)

    def stop(self):
        self.process.terminate()
        self.process.wait(seconds(20))

    def _answers(self, path):
        try:
            with urllib.request.urlopen(f"http://{self.address}{path}", timeout=seconds(5)) as answer:
                return answer.status == 200
        except OSError:
            return False

    def ask(self, path, **query):
        url = f"http://{self.address}/api/v1/{path}?{urllib.parse.urlencode(query)}"
        with urllib.request.urlopen(url, timeout=seconds(10)) as answer:
            return json.load(answer)["data"]

    def query(self, expression):
        """The samples, as (labels, value)."""
        return [(sample["metric"], float(sample["value"][1])) for sample in self.ask("query", query=expression)["result"]]

    def alerts(self):
        """Those that fire: {(name, instance)}; the instance is "" where the alert is the cluster's."""
        found = self.ask("alerts")["alerts"]
        return {(alert["labels"]["alertname"], alert["labels"].get("instance", "")) for alert in found if alert["state"] == "firing"}
