#!/usr/bin/python3
"""The systemd units, the sample node.conf and the Containerfile, checked against the programs that they run."""

import os
import pathlib
import re
import shlex
import signal
import subprocess

import harness
from harness import BUILD, HOLDFASTD, SOURCES, WORK, seconds

OFF = ("--access", "off", "--tls", "off")
UNITS = ("holdfastd", "holdfast-gateway")
CONTAINERFILE = (SOURCES / "packaging/container/Containerfile").read_text()


def unit(name):
    """{section: {key: value}}"""
    parts = re.split(r"^\[(\w+)\]$", (SOURCES / f"packaging/systemd/{name}.service.in").read_text(), flags=re.MULTILINE)
    return {
        section: dict(re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE))
        for section, text in zip(parts[1::2], parts[2::2], strict=True)
    }


def image_environment():
    (line,) = re.findall(r"^ENV (.*)$", CONTAINERFILE, re.MULTILINE)
    return dict(word.split("=") for word in line.split())


def run(*command, environment=None):
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=seconds(20), check=False)


def prepared_node():
    """Returns a directory with the files that `cluster prepare` makes for a node."""
    directory = WORK.new("prepared") / "cluster"
    done = harness.holdfast("cluster", "prepare", "--dir", directory, "10.0.0.1", "10.0.0.2", "10.0.0.3")
    assert done.returncode == 0, done
    return str(directory / "node-1")


class Units(harness.TestCase):
    def test_a_failed_start_is_retried_without_a_limit(self):
        for name in UNITS:
            settings = unit(name)
            self.assertEqual(settings["Unit"].get("StartLimitIntervalSec"), "0", name)
            self.assertEqual(settings["Service"]["Restart"], "on-failure", name)
            self.assertGreaterEqual(int(settings["Service"]["RestartSec"]), 1, name)

    def test_a_missing_address_is_retried_and_an_invalid_option_is_not(self):
        final = int(unit("holdfastd")["Service"]["RestartPreventExitStatus"])
        node = (HOLDFASTD, "--data", WORK.new("unit") / "data", "--join", "127.0.0.1:7070")
        missing = run(*node, "--client-address", "192.0.2.1:7070", "--peer-address", "192.0.2.1:7071", *OFF)
        self.assertIn("192.0.2.1", missing.stderr)
        self.assertNotIn(missing.returncode, (0, final), missing)
        self.assertEqual(run(*node, "--speed", "9").returncode, final)

    def test_reload_needs_only_a_shell(self):
        for name in UNITS:
            service = harness.spawn(["sleep", "600"], preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL))
            self.addCleanup(service.kill)
            command = shlex.split(unit(name)["Service"]["ExecReload"].replace("${MAINPID}", str(service.pid)))
            self.assertEqual(command[0], "/bin/sh")
            self.assertEqual(run(*command, environment={"PATH": os.devnull}).returncode, 0)
            self.assertEqual(service.wait(seconds(10)), -signal.SIGHUP)

    def test_the_sample_configuration_is_complete(self):
        directory = WORK.new("sample")
        text = re.sub(r"^#(?=\w)", "", (SOURCES / "packaging/debian/node.conf").read_text(), flags=re.MULTILINE)
        text = text.replace("/etc/holdfast", prepared_node())
        file = directory / "node.conf"
        file.write_text(text.replace("10.0.0.", "127.0.0.").replace("/var/lib/holdfast", str(directory / "data")))
        done = run(HOLDFASTD, "--config", file, "--check-config")
        self.assertEqual(done.returncode, 0, done)
        self.assertRegex(done.stdout, r"(?m)^join = ")


class Image(harness.TestCase):
    def test_the_documented_command_runs_a_secured_node(self):
        text = (SOURCES / "docs/operating/containers.md").read_text()
        (command,) = re.findall(r"(?s)docker run [^`]* (holdfastd --config [^`]*)```", text)
        etc = pathlib.Path(prepared_node())
        file = etc / "node.conf"
        file.write_text(file.read_text().replace("/etc/holdfast", str(etc)))
        environment = image_environment() | {"HOLDFAST_DATA": str(WORK.new("volume") / "data")}
        arguments = command.replace("/etc/holdfast", str(etc)).split()[1:]
        done = run(HOLDFASTD, *arguments, "--check-config", environment=environment)
        self.assertEqual(done.returncode, 0, done)
        self.assertRegex(done.stdout, r"(?ms)^tls = require .*^access = on ")

    def test_it_admits_nobody_by_default(self):
        environment = image_environment() | {"HOLDFAST_DATA": str(WORK.new("volume") / "data")}
        node = ("--advertise-client", "10.0.0.1:7070", "--peer-address", "127.0.0.1:7071", "--join", "10.0.0.1:7070")
        for command in ((HOLDFASTD, *node), (BUILD / "gateway/holdfast-gateway",)):
            done = run(*command, "--check-config", environment=environment)
            self.assertEqual((done.returncode, "Set `access = on`" in done.stderr), (2, True), done)

    def test_the_gateway_listens_on_every_address(self):
        done = run(BUILD / "gateway/holdfast-gateway", "--check-config", *OFF, environment=image_environment())
        self.assertRegex(done.stdout, r"(?m)^address = 0\.0\.0\.0:7060\b", done)

    def test_it_takes_only_the_tarball_of_its_architecture(self):
        (command,) = re.findall(r"^RUN (mv .*)$", CONTAINERFILE.replace("\\\n", ""), re.MULTILINE)
        own, other = f"holdfast-0.4.0-linux-{os.uname().machine}", "holdfast-0.4.0-linux-riscv64"
        older = own.replace("0.4.0", "0.3.0")
        for names, taken in (([own, other], [own]), ([other], []), ([own, older], [])):
            directory = WORK.new("unpacked")
            for name in names:
                (directory / name / name).mkdir(parents=True)
            done = subprocess.run(["sh", "-c", command], cwd=directory, capture_output=True, text=True, check=False)
            self.assertEqual([path.name for path in directory.glob("holdfast/*")], taken)
            self.assertEqual((done.returncode, "exactly one" in done.stderr), (0, False) if taken else (1, True))

    def test_it_has_ca_certificates(self):
        self.assertRegex(CONTAINERFILE.rpartition("\nFROM ")[2], r"apt-get install .*\bca-certificates\b")


if __name__ == "__main__":
    harness.main()
