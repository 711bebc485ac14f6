#!/usr/bin/python3
"""`holdfast archive` with a real S3 server."""

import json
import secrets

import harness  # first: it finds grpcio and the stubs

# isort: split
from archives import Archiver, S3Server, read_archive, timelines
from harness import WORK, wait_until

from cluster import set_stock

OBJECTS_PER_PAGE = 1000


class Bucket(harness.TestCase):
    server: S3Server

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = S3Server(WORK.new("s3"))
        cls.addClassCleanup(cls.server.kill)
        cls.server.start()

    def test_an_outage_only_delays_the_archive(self) -> None:
        server = self.server
        cluster = self.open_cluster(1)
        ledger = cluster.leader().stubs.ledger
        destination = server.url("sites/a")
        credentials = WORK.new("aws") / "credentials"
        credentials.write_text(
            f"[default]\r\naws_access_key_id={server.env['AWS_ACCESS_KEY_ID']}\r\n"
            f"aws_secret_access_key = {server.env['AWS_SECRET_ACCESS_KEY']}\r\n"
        )
        env = {"AWS_SHARED_CREDENTIALS_FILE": str(credentials), "AWS_ENDPOINT_URL": server.endpoint}
        archiver = Archiver(cluster.endpoints, destination, "--interval", "20ms", env=env)
        self.addCleanup(archiver.stop)
        archiver.start()

        def write() -> int:
            return int(ledger.SetStock(set_stock(secrets.token_hex(8), 1, secrets.token_hex(8))).log_index)

        archiver.wait_durable(write())
        server.kill()
        index = write()
        archiver.wait_log(f"cannot reach {destination}")
        self.assertLess(archiver.durable_index(), index)
        self.assertEqual(read_archive("check", destination, env=env).returncode, 3)
        server.start()
        archiver.wait_durable(index, 60)
        archiver.stop()

        # Objects with other names are ignored. These push the timeline to the second page of a listing.
        server.fill(f"sites/a/timelines/0-[1-{OBJECTS_PER_PAGE}]")
        (timeline,) = timelines(destination, env)
        self.assertEqual(len(timeline["ranges"]), 1)
        run = read_archive("check", destination, "-o", "json", "--scratch", WORK.new("scratch"), env=env)
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assertGreaterEqual(json.loads(run.stdout)["log_index"], index)

    def test_old_base_backups_are_pruned(self) -> None:
        cluster = self.open_cluster(1)
        destination = self.server.url("pruned")
        options = ("--interval", "20ms", "--base-every", "1s", "--keep", "1s")
        archiver = Archiver(cluster.endpoints, destination, *options, env=self.server.env)
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(1)
        index = cluster.leader().stubs.ledger.SetStock(set_stock("sku", 1, "request")).log_index
        wait_until(
            lambda: timelines(destination, self.server.env)[0]["base_backups"][0]["log_index"] >= index,
            "the first base backup is pruned",
            30,
            pause=0.5,
        )
        archiver.stop()
        run = read_archive("check", destination, "--no-restore", env=self.server.env)
        self.assertEqual(run.returncode, 0, run.stderr)

    def test_mistakes_are_explained(self) -> None:
        server = self.server
        self.assertEqual(server.request("PUT", "cut/holdfast-archive", b"Holdfast"), 200)
        for destination, variables, status, message in (
            (server.url("x"), {"AWS_SECRET_ACCESS_KEY": "wrong"}, 3, "check the credentials"),
            ("s3://nonexistent/x", {}, 3, "create the bucket first"),
            (server.url("empty"), {}, 2, "is not a Holdfast archive"),
            (server.url("cut"), {}, 2, "is not a Holdfast archive"),
        ):
            run = read_archive("list", destination, env={**server.env, **variables})
            self.assertEqual(run.returncode, status, run.stderr)
            self.assertIn(message, run.stderr)

        # The damaged marker exists, so the conditional write is refused, and the object is replaced.
        archiver = Archiver(self.open_cluster(1).endpoints, server.url("cut"), "--interval", "20ms", env=server.env)
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(1)


if __name__ == "__main__":
    harness.main()
