#!/usr/bin/python3
"""Runs the samples under "Try it" in docs/guides/brokers.md, each on a real broker. Only the addresses are replaced."""

import shlex
import shutil
import subprocess
import sys

import gateways  # noqa: F401 - first: it finds the integration tests' modules

# isort: split
import harness
import kafka
import rabbitmq
import rocketmq
from broker_install import Missing, install

MANUAL_TESTS = harness.SOURCES / "tests" / "manual"
sys.path.insert(0, str(MANUAL_TESTS))

import pages  # noqa: E402
import test_samples  # noqa: E402

GUIDE = (harness.SOURCES / "docs/guides/brokers.md").read_text()
RABBITMQ_URL = "amqp://guest:guest@localhost:5672"


def setUpModule():
    """The playground uses its default ports, so it needs a private network. The downloads must come before that."""
    try:
        rabbitmq.unpack(3)
        kafka.unpack()
        install("rocketmq", rocketmq.JARS)
        rocketmq.enter_own_network()
    except Missing as why:
        harness.skip_program(why)


def sample(heading):
    block = pages.blocks(GUIDE.split(f"# {heading}\n")[1])[0]
    return f"```{block.language}\n{block.text}```\n"


class Samples(harness.TestCase):
    def setUp(self):
        self.directory = harness.WORK.new("samples")
        self.environment = test_samples.prepare(self.directory)

    def start(self, broker):
        self.addCleanup(broker.stop)
        broker.start()
        broker.wait_ready()
        return broker

    def check(self, heading, url, address, real_address):
        self.assertIn(f"`{url}`", GUIDE)
        text = sample("Try it").replace(RABBITMQ_URL, url) + sample(heading)
        text += '```sh\nholdfast stock get 421 -o json    # => "on_hand":8\n```\n'
        page = self.directory / "page.md"
        page.write_text(text.replace(address, real_address))
        program = f"import sys; sys.path[0] = {str(MANUAL_TESTS)!r}; import run_page; run_page.main()"
        command = [shutil.which("unshare"), "--pid", "--fork", "--kill-child", "--mount-proc"]
        done = subprocess.run(
            [*command, sys.executable, "-B", "-c", program, page],
            cwd=self.directory,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=harness.seconds(90),
            check=False,
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_rabbitmq(self):
        broker = self.start(rabbitmq.Broker(vhosts=1))
        self.check("Try RabbitMQ", RABBITMQ_URL, RABBITMQ_URL, broker.new_place().url)

    def test_kafka(self):
        broker = self.start(kafka.Broker())
        self.check("Try Kafka", "kafka://localhost:9092", "localhost:9092", broker.admin_address)

    def test_rocketmq(self):
        broker = self.start(rocketmq.Broker())
        java = [shutil.which("java"), *broker.mqadmin()[1:]]
        mqadmin = self.directory / ".programs" / "mqadmin"
        mqadmin.write_text(f'#!/bin/sh\nexec {shlex.join(java)} "$@"\n')
        mqadmin.chmod(0o755)
        self.check("Try RocketMQ", "rocketmq://localhost:9876", "localhost:9876", broker.names)


if __name__ == "__main__":
    harness.main()
