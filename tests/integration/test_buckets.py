#!/usr/bin/python3
"""Archives in buckets that are locked, throttled or virtual-hosted, and credentials that rotate. Uses a mock of S3."""

import collections
import datetime
import os
import pathlib
import secrets
import ssl
import subprocess
import time
from collections.abc import Mapping

import harness  # first: it finds grpcio and the stubs

# isort: split
import s3_mock
from archive_faults import Clock
from archives import Archiver, environment_with, read_archive, timelines
from certificates import Certificates
from harness import WORK, seconds, wait_until
from recovery import RecoveryCase, facts_of
from s3_mock import S3Error, S3Mock

from cluster import Cluster, set_stock

SLOW_DOWN = S3Error(503, "SlowDown")


def replace(path: pathlib.Path, text: str) -> None:
    new = path.with_suffix(".new")
    new.write_text(text)
    new.rename(path)


class BucketCase(RecoveryCase):
    def setUp(self) -> None:
        self.mock = self.open_mock()
        self.destination = self.mock.url("shop")

    def open_mock(self, tls: ssl.SSLContext | None = None) -> S3Mock:
        mock = S3Mock(tls)
        self.addCleanup(mock.close)
        return mock

    def start_archiver(self, cluster: Cluster, env: Mapping[str, str], *options: object) -> Archiver:
        archiver = Archiver(cluster.endpoints, self.destination, "--interval", "20ms", *options, env=env)
        self.addCleanup(archiver.stop)
        archiver.start()
        return archiver

    def write(self, cluster: Cluster) -> int:
        return int(cluster.leader().stubs.ledger.SetStock(set_stock(secrets.token_hex(8), 1)).log_index)

    def fill(self, env: Mapping[str, str]) -> int:
        """Archives a base backup and some log after it. Returns the index of the last write."""
        cluster = self.open_cluster(1)
        archiver = self.start_archiver(cluster, env)
        for _ in range(2):
            index = self.write(cluster)
            archiver.wait_durable(index)
        archiver.stop()
        return index

    def assert_restores(self, index: int, env: Mapping[str, str]) -> str:
        """Returns the log of the restore."""
        done = self.restore(self.destination, self.new_cluster(1).nodes[0], environment=dict(env))
        self.assertGreaterEqual(int(facts_of(done.stdout)["log_index"]), index)
        return done.stderr

    def start_restore(self, env: Mapping[str, str]) -> tuple[subprocess.Popen[bytes], pathlib.Path, pathlib.Path]:
        """Returns the process, its output and its data directory."""
        node = self.new_cluster(1).nodes[0]
        command = [node.program, "--restore", self.destination, "--data", node.data, "--id", 1]
        command += ["--peer-address", node.peer_address, "--memory", "1GiB", "--fence-predecessor", "off"]
        with node.log_path.open("wb") as log:
            process = harness.spawn(command, stdout=log, stderr=log, env=environment_with(env))
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process, node.log_path, node.data

    def credentials_file(self) -> tuple[pathlib.Path, dict[str, str]]:
        path = WORK.new("aws") / "credentials"
        path.write_text(self.mock.key.profile())
        return path, self.mock.address | {"AWS_SHARED_CREDENTIALS_FILE": str(path)}


class Services(BucketCase):
    def test_a_bucket_with_object_lock(self) -> None:
        self.mock.has_object_lock = True
        cluster = self.open_cluster(1)
        archiver = self.start_archiver(cluster, self.mock.env, "--base-every", "1s", "--keep", "1s")
        archiver.wait_durable(self.write(cluster))
        wait_until(lambda: self.write(cluster) and self.mock.deleted, "something is pruned", 30, pause=0.2)
        index = self.write(cluster)
        archiver.wait_durable(index)
        archiver.stop()
        self.assertFalse({"InvalidRequest", "BadDigest", "SignatureDoesNotMatch"} & set(self.mock.refusals))
        self.assert_restores(index, self.mock.env)

    def test_a_service_that_requires_virtual_hosts(self) -> None:
        self.mock.requires_virtual_hosts = True
        self.mock.has_conditional_writes = False
        refused = self.expect(read_archive("list", self.destination, env=self.mock.env), 3)
        self.assertIn("set AWS_S3_ADDRESSING_STYLE=virtual", refused.stderr)
        env = self.mock.env | {"AWS_S3_ADDRESSING_STYLE": "virtual"}
        self.assert_restores(self.fill(env), env)

    def test_https_with_a_private_ca(self) -> None:
        files = Certificates()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(files.path("localhost.crt"), files.path("localhost.key"))
        untrusting = self.open_mock(tls).env
        self.assertIn("certificate", self.expect(read_archive("list", self.destination, env=untrusting), 3).stderr)
        env = untrusting | {"AWS_CA_BUNDLE": files.path("ca.crt")}
        self.assert_restores(self.fill(env), env)

    def test_a_listing_has_many_pages(self) -> None:
        """Amazon's continuation tokens contain "+", which libcurl 8.14 to 8.18 would sign as a space."""
        self.fill(self.mock.env)
        for number in range(4 * s3_mock.PAGE_SIZE):  # they sort before the archive's objects, and are ignored
            self.mock.objects[f"shop/timelines/& +{number}"] = (b"", datetime.datetime.now(datetime.UTC))
        targets: list[str] = []
        self.mock.observe = lambda request: targets.append(request.target)
        self.assertEqual(len(timelines(self.destination, self.mock.env)), 1)
        self.assertGreater(sum("%2B" in target for target in targets), 4)
        self.expect(read_archive("check", self.destination, "--no-restore", env=self.mock.env))

    def test_an_object_in_cold_storage_fails_at_once(self) -> None:
        """With a credentials file, a read is otherwise retried after status 403."""
        _, env = self.credentials_file()
        self.fill(env)
        cold = S3Error(403, "InvalidObjectState")
        self.mock.fault = lambda method, name: cold if "/chunks/" in name else None
        restore = self.restore(self.destination, self.new_cluster(1).nodes[0], status=1, environment=env)
        check = self.expect(read_archive("check", self.destination, env=env), 3)
        for run in (restore, check):
            self.assertRegex(run.stderr, r"/chunks/\w+: .* is in cold storage")
            self.assertNotIn("credentials", run.stderr)
        self.assertEqual(self.mock.refusals.count(cold.code), 2)

    def test_a_conflicting_write_and_a_lost_response_are_retried(self) -> None:
        """The write with the lost response has stored the object, so its retry is refused."""
        faults: list[S3Error | str] = [s3_mock.RESET, S3Error(409, "ConditionalRequestConflict")]
        self.mock.fault = lambda method, name: faults.pop() if faults and method == "PUT" and "/log/" in name else None
        self.assert_restores(self.fill(self.mock.env), self.mock.env)
        self.assertLessEqual({"ConditionalRequestConflict", "PreconditionFailed"}, set(self.mock.refusals))

    def test_a_wrong_clock_is_explained(self) -> None:
        clock = Clock()
        clock.set(-3600)
        refused = self.expect(read_archive("list", self.destination, env=self.mock.env | clock.env), 3)
        self.assertRegex(refused.stderr, "RequestTimeTooSkewed.* this machine's clock")

    def test_a_malformed_endpoint(self) -> None:
        env = self.mock.env | {"AWS_ENDPOINT_URL": f"{self.mock.endpoint}:1"}
        self.assertIn("URL is malformed", self.expect(read_archive("list", self.destination, env=env), 3).stderr)

    def test_a_wrong_secret_fails_at_once(self) -> None:
        path, env = self.credentials_file()
        path.write_text(self.mock.key.profile().replace(self.mock.key.secret, "wrong"))
        self.assertIn("check the credentials", self.expect(read_archive("list", self.destination, env=env), 3).stderr)
        self.assertEqual(self.mock.refusals, ["SignatureDoesNotMatch"])

    def test_tests_reach_only_their_own_servers(self) -> None:
        for environment in (os.environ, environment_with({})):
            settings = {name: value for name, value in environment.items() if name.startswith("AWS_")}
            self.assertEqual(settings, {"AWS_ENDPOINT_URL": harness.NO_S3_ENDPOINT})
        # If that endpoint were ignored, the one in the file would apply, which is the mock's.
        path, env = self.credentials_file()
        path.write_text(f"{self.mock.key.profile()}endpoint_url = {env.pop('AWS_ENDPOINT_URL')}\n")
        self.assertIn("invalid endpoint", self.expect(read_archive("list", self.destination, env=env), 2).stderr)
        self.assertEqual(self.mock.refusals, [])


class Retries(BucketCase):
    def test_a_restore_outlasts_throttling_and_broken_connections(self) -> None:
        index = self.fill(self.mock.env)
        faults = {
            "": collections.deque([SLOW_DOWN, s3_mock.TRUNCATE]),
            "chunks": collections.deque([SLOW_DOWN, SLOW_DOWN, s3_mock.RESET, s3_mock.TRUNCATE, SLOW_DOWN]),
            "timelines": collections.deque([S3Error(500, "InternalError"), S3Error(400, "RequestTimeout")]),
        }

        def fault(method: str, name: str) -> S3Error | str | None:
            waiting = faults.get(name.removeprefix("shop/").split("/")[0])
            return waiting.popleft() if waiting else None

        self.mock.fault = fault
        self.assertIn("SlowDown", self.assert_restores(index, self.mock.env))
        self.assertFalse(any(faults.values()), faults)

    def test_a_check_outlasts_throttling(self) -> None:
        self.fill(self.mock.env)
        faults = [SLOW_DOWN] * 4
        self.mock.fault = lambda method, name: faults.pop() if faults and "/chunks/" in name else None
        done = self.expect(read_archive("check", self.destination, "--no-restore", env=self.mock.env))
        self.assertIn("SlowDown; retrying", done.stderr)

    def test_each_attempt_is_signed_again(self) -> None:
        self.fill(self.mock.env)
        times: set[str] = set()
        self.mock.observe = lambda request: times.add(request.headers["X-Amz-Date"])
        self.mock.fault = lambda method, name: SLOW_DOWN if len(times) < 2 else None
        self.expect(read_archive("list", self.destination, env=self.mock.env))

    def test_the_retries_end_at_their_limit_or_at_a_signal(self) -> None:
        self.fill(self.mock.env)
        self.mock.fault = lambda method, name: SLOW_DOWN
        node = self.new_cluster(1).nodes[0]
        done = self.restore(self.destination, node, status=1, environment=self.mock.env | {"AWS_MAX_ATTEMPTS": "3"})
        self.assertIn("HTTP 503 SlowDown", done.stderr.splitlines()[-1])
        self.assertEqual(self.mock.refusals.count("SlowDown"), 3)

        process, log, data = self.start_restore(self.mock.env)
        wait_until(lambda: "SlowDown" in log.read_text(), "the restore reports the failure")
        process.terminate()
        self.assertEqual(process.wait(seconds(10)), 1)
        self.assertFalse(data.exists())


class LongOutage(BucketCase):
    def test_a_restore_outlasts_a_timeout_and_minutes_of_throttling(self) -> None:
        self.fill(self.mock.env)
        stalled: list[float] = []

        def fault(method: str, name: str) -> S3Error | str | None:
            if "/chunks/" not in name:
                return None
            if not stalled:
                stalled.append(time.monotonic())
                return s3_mock.STALL
            return SLOW_DOWN if time.monotonic() < stalled[0] + 180 else None

        self.mock.fault = fault
        process, log, _ = self.start_restore(self.mock.env)
        self.assertEqual(process.wait(180 + seconds(60)), 0, log.read_text())
        self.assertIn("too slow", log.read_text())
        self.assertIn("SlowDown", log.read_text())


class Rotation(BucketCase):
    def test_the_archiver_reads_new_credentials(self) -> None:
        path, env = self.credentials_file()
        cluster = self.open_cluster(1)
        archiver = self.start_archiver(cluster, env)
        archiver.wait_durable(self.write(cluster))

        # Replaced in time, so that nothing fails. Only the key is read again.
        second = self.mock.new_key()
        replace(path, f"{second.profile()}ca_bundle = /none\nregion = none\n")
        self.mock.key.has_expired = True
        archiver.wait_durable(self.write(cluster))
        self.assertNotIn("ExpiredToken", archiver.log())

        # Replaced late, and incomplete at first.
        replace(path, "[default]\naws_access_key_id = incomplete\n")
        del self.mock.keys[second.id]
        index = self.write(cluster)
        archiver.wait_log("InvalidAccessKeyId")
        replace(path, self.mock.new_key().profile())
        archiver.wait_durable(index)

    def test_a_restore_waits_for_new_credentials(self) -> None:
        self.fill(self.mock.env)
        path, env = self.credentials_file()

        def expire(method: str, name: str) -> None:
            self.mock.key.has_expired |= "/chunks/" in name

        self.mock.fault = expire
        process, log, _ = self.start_restore(env)
        wait_until(lambda: "ExpiredToken" in log.read_text(), log.read_text, 30)
        replace(path, self.mock.new_key().profile())
        self.assertEqual(process.wait(seconds(60)), 0, log.read_text())

    def test_the_archiver_reads_a_new_token(self) -> None:
        directory = WORK.new("tokens")
        admin, own = directory / "admin", directory / "archiver"
        admin.touch(0o600)
        admin.write_text(secrets.token_urlsafe(32))
        cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", admin))
        cluster.nodes[0].token = admin.read_text()
        cluster.start()

        def user(*words: str) -> str:
            return self.holdfast(cluster, "user", *words, "--token-file", admin).stdout

        user("set", "first", "backup")
        own.write_text(user("token", "add", "first"))
        archiver = self.start_archiver(cluster, self.mock.env, "--token-file", own)
        archiver.wait_durable(self.write(cluster))

        own.unlink()
        user("remove", "first")
        archiver.wait_log("cannot load a new token")
        archiver.wait_log("needs a token with the backup role")
        index = self.write(cluster)
        user("set", "second", "backup")
        replace(own, user("token", "add", "second"))
        archiver.wait_durable(index)
        self.assertEqual(archiver.log().count("cannot load a new token"), 1)


if __name__ == "__main__":
    harness.main()
