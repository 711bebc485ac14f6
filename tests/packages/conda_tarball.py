#!/usr/bin/python3
"""Tests the tarball that tests/packages/bare-root has built: in that root, and together with Debian's build. Needs root.

    ./dev build products tests/integration/stubs.stamp && tests/packages/conda_tarball.py

HOLDFAST_BARE_ROOT names the root (default: build/machines/bare-root).
"""

import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "gateway"))
import gateways  # noqa: F401 - first: it finds the integration tests' modules

# isort: split
import harness
import rabbitmq
import test_released_upgrade as upgrade
from certificates import Certificates
from expiry_checks import OrderService
from harness import WORK, seconds, wait_until
from load import SKUS, Load
from recovery import RecoveryCase
from rocketmq import enter_own_network
from s3_mock import S3Mock

from cluster import get_stock

ROOT = pathlib.Path(os.environ.get("HOLDFAST_BARE_ROOT", harness.BUILD / "machines/bare-root")).resolve()
CLONE = "/home/developer/holdfast"
# $1 is the root, and $2 a directory that appears there as /tmp. Its certs directory replaces the system's CAs. The
# clone is hidden, so that nothing can come from the environment that built the programs.
ENTER = """
    root=$1 shared=$2
    shift 2
    mount --rbind /dev "$root/dev"
    mount --rbind /proc "$root/proc"
    mount -t tmpfs tmpfs "$root/home"
    mount --bind "$shared" "$root/tmp"
    mount --bind "$shared/certs" "$root/etc/pki/tls/certs"
    exec chroot --userspec=1000:1000 --groups=1000 "$root" /usr/bin/env -i -C /tmp "$@"
"""


def unpack(directory):
    (tarball,) = pathlib.Path(f"{ROOT}{CLONE}/build/release").glob("holdfast-*-linux-x86_64.tar.gz")
    directory.mkdir(exist_ok=True)
    subprocess.run(["tar", "-C", directory, "--strip-components=1", "-xf", tarball], check=True)
    return directory


def setUpModule():
    """The playground uses its default ports, so it needs a private network. The download must come before that."""
    rabbitmq.unpack(3)
    enter_own_network()


class Contents(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.tree = unpack(WORK.new("tarball"))

    def test_no_file_has_a_path_of_the_builder(self):
        files = [path for path in self.tree.rglob("*") if path.is_file()]
        self.assertIn(self.tree / "lib/holdfast/libcrypto.so.3", files)
        self.assertEqual([path.name for path in files if b"/home/developer" in path.read_bytes()], [])

    def test_it_needs_glibc_2_34(self):
        self.assertIn("need glibc 2.34 or later", (self.tree / "share/doc/holdfast/README").read_text())

    def test_the_notices_describe_this_build(self):
        text = (self.tree / "share/doc/holdfast/THIRD-PARTY-NOTICES").read_text()
        introduction, *sections = re.split(r"(?m)^={79}\n(\S+).*\n={79}$", text)
        self.assertIn("conda-forge", introduction)
        self.assertNotIn("Debian", introduction)
        licenses = dict(zip(sections[::2], sections[1::2], strict=True))
        expected = {"raft", "llhttp", "rabbitmq-c", "rocksdb", "openssl", "libcurl", "libstdcxx", "xxhash"}
        self.assertLessEqual(expected, licenses.keys())
        self.assertEqual([name for name, terms in licenses.items() if len(terms) < 500], [])


class InTheRoot(harness.TestCase):
    """A playground with TLS, access control and a gateway. The system's CA file has only the test servers' CA."""

    def setUp(self):
        self.shared = WORK.new("shared")
        self.shared.chmod(0o1777)
        unpack(self.shared / "holdfast")
        certificates = Certificates()
        (self.shared / "certs").mkdir()
        (self.shared / "certs/ca-bundle.crt").write_bytes(certificates.read("ca.crt"))
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(certificates.path("localhost.crt"), certificates.path("localhost.key"))
        self.client = {
            "HOLDFAST_ENDPOINTS": "127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072",
            "HOLDFAST_TLS_CA": "playground/certs/ca.crt",
            "HOLDFAST_TOKEN_FILE": "playground/admin.token",
        }

    def command(self, line, variables):
        settings = (f"{name}={value}" for name, value in variables.items())
        enter = ["unshare", "--mount", "--propagation", "private", "sh", "-euc", ENTER, "sh", ROOT, self.shared]
        return [*enter, *settings, "/tmp/holdfast/bin/holdfast", *line.split()]

    def run_holdfast(self, line, variables):
        command = self.command(line, variables)
        return subprocess.run(command, capture_output=True, text=True, timeout=seconds(60), check=False)

    def holdfast(self, line, variables=None):
        done = self.run_holdfast(f"{line} -o json --timeout 2m", self.client | (variables or {}))
        self.assertEqual(done.returncode, 0, done)
        return json.loads(done.stdout.splitlines()[-1])

    def start(self, line, variables, ready):
        """Starts a command, and waits until it has printed `ready`."""
        log = WORK.new("output") / "log"
        with log.open("wb") as output:
            process = harness.spawn(self.command(line, variables), stdout=output, stderr=output)
        self.addCleanup(process.wait, seconds(60))
        self.addCleanup(process.terminate)
        wait_until(lambda: ready(log.read_text()) or process.poll() is not None, log.read_text, 60)
        self.assertIsNone(process.poll(), log.read_text())

    def test_orders_events_the_expiry_check_and_the_archive(self):
        broker = rabbitmq.Broker(vhosts=1)
        self.addCleanup(broker.stop)
        broker.start()
        broker.wait_ready()
        service = OrderService(lambda request: request.act("deduct"), self.tls)
        self.addCleanup(service.stop)
        gateway = {
            "HOLDFAST_GATEWAY_BROKER_URL": broker.url("v0"),
            "HOLDFAST_GATEWAY_EXPIRY_CHECK_URL": service.url,
            "HOLDFAST_GATEWAY_EXPIRY_CHECK_PREFIX": "checked-",
        }
        self.start("playground --dir playground --tls --access --gateway", gateway, lambda text: "ready: " in text)

        self.holdfast("stock set 421 10")
        for missing in ("HOLDFAST_TOKEN_FILE", "HOLDFAST_TLS_CA"):
            variables = {name: value for name, value in self.client.items() if name != missing}
            self.assertNotEqual(self.run_holdfast("stock get 421 --timeout 3s", variables).returncode, 0, missing)

        shop = rabbitmq.Shop(broker.url("v0"), "*")
        self.addCleanup(shop.close)

        def send():
            """The broker returns the event until the gateway has bound its queue."""
            try:
                shop.send("OrderCreated", {"order_id": "o-17", "sku_id": 421, "quantity": 2})
            except rabbitmq.pika.exceptions.UnroutableError:
                return False
            return True

        wait_until(send, "the gateway has no queue", 30, pause=0.2)
        self.assertEqual(shop.hear()[0][1]["event"], "StockDeducted")

        self.holdfast("order reserve checked-1 421=3 --ttl 30s")
        wait_until(lambda: self.holdfast("stock get 421")["stock"]["on_hand"] == 5, "no expiry check", 20, pause=1)
        self.assertIn("checked-1", service.asked())

        bucket = S3Mock(self.tls)
        self.addCleanup(bucket.close)
        self.start(f"archive {bucket.url('shop')} -o json", self.client | bucket.env, lambda text: "durable_" in text)
        self.assertTrue(bucket.endpoint.startswith("https://") and bucket.objects)
        checked = self.run_holdfast(f"archive check {bucket.url('shop')}", bucket.env)
        self.assertEqual(checked.returncode, 0, checked)


class WithDebian(RecoveryCase):
    replace = upgrade.Upgrade.replace
    join = upgrade.Upgrade.join
    environment = upgrade.Upgrade.environment

    def setUp(self):
        self.conda = unpack(WORK.new("tarball")) / "bin/holdfastd"

    def test_snapshots_logs_and_data_directories(self):
        cluster = self.open_cluster(1, election_timeout_ms=3000, flags=upgrade.FLAGS)
        debian = cluster.leader()
        load = Load(cluster, clients=2)
        self.addCleanup(load.stop)
        wait_until(lambda: debian.status(5).log_first_index > 1, "a truncated log", 60)

        # Each new node receives its snapshot from a leader of the other build.
        conda = cluster.new_node(2)
        self.join(cluster, conda, self.conda)
        self.holdfast(cluster, "cluster", "transfer-leader", conda.id)
        self.join(cluster, cluster.new_node(3), harness.HOLDFASTD)
        self.assertIs(cluster.leader(), conda)
        load.wait_more(100, 60)

        # Each build opens a data directory that the other one wrote.
        self.replace(cluster, conda, harness.HOLDFASTD)
        self.replace(cluster, debian, self.conda)
        load.wait_more(100, 60)
        load.stop()
        load.check(self)
        cluster.check_sound()

    def test_backups(self):
        for writer, reader in ((self.conda, harness.HOLDFASTD), (harness.HOLDFASTD, self.conda)):
            with self.subTest(writer=writer):
                old = self.open_cluster(1, program=writer)
                load = Load(old, clients=2)
                self.addCleanup(load.stop)
                load.wait_more(200, 60)
                load.stop()
                backup = WORK.new("backup") / "copy"
                self.holdfast(old, "backup", backup)
                new = self.new_cluster(1, program=reader)
                self.restore(backup, new.nodes[0])
                self.start_alone(new).check_sound()
                for sku in SKUS:
                    before, after = (each.leader().stubs.ledger.GetStock(get_stock(sku)).stock for each in (old, new))
                    self.assertGreater(before.version, 0)
                    self.assertEqual((after.on_hand, after.reserved), (before.on_hand, before.reserved))


if __name__ == "__main__":
    if os.geteuid() != 0 or not shutil.which("unshare") or not (ROOT / ".bare-root").exists():
        sys.exit(f"Run this as root, after tests/packages/bare-root has created {ROOT}.")
    harness.main()
