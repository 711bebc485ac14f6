"""The data that each release left on disk (tests/fixtures/released) opens whole, and gives that release's answers.

It is exported at its own ledger version. Raised to version 7, it takes an import and serves a gateway.
"""

import collections
import json
import os
import re
import subprocess
import sys
import urllib.request

import harness  # first: it finds grpcio and the stubs
import released
from archive_faults import CLOCK_OFFSET
from archives import Archiver, read_archive, timelines
from harness import HOLDFAST, HOLDFASTD, HOLDFASTD_NEXT, SOURCES, seconds
from stored import PORT, StoredCase

from cluster import Stubs, set_stock

sys.path.insert(0, str(SOURCES / "tests" / "gateway"))
from gateways import Gateway

FIXTURES = SOURCES / "tests" / "fixtures" / "released"

# Answers that were wrong, and their corrections.
CORRECTED = {
    # Nothing is available in a disabled warehouse.
    "71cdb36": {
        '"warehouse":3,"on_hand":5,"reserved":0,"available":5,': '"warehouse":3,"on_hand":5,"reserved":0,"available":0,',
    },
}
# From ledger version 5 on, an outage of over a minute postpones the expiry of a pending adjustment.
POSTPONED = re.compile("^ends_at$")
NOT_POSTPONING = ("124d93f", "71cdb36", "5a1dc35")
SCRUBBING = {"HOLDFAST_SCRUB_INTERVAL": "200ms", "HOLDFAST_SCRUB_RATE": "1GiB"}


def releases_with(name):
    return {path.parent.name for path in FIXTURES.glob(f"*/{name}.tar.xz")}


class StoredData(StoredCase):
    def assert_audits_find_nothing(self, endpoints):
        def metric(endpoint, name):
            with urllib.request.urlopen(f"http://{endpoint}/metrics", timeout=seconds(10)) as page:
                return int(re.search(rf"^holdfast_digest_{name} (\d+)$", page.read().decode(), re.MULTILINE)[1])

        for endpoint in endpoints.split(","):
            harness.wait_until(lambda each=endpoint: metric(each, "audits_total") > 0, "no audit ends", 60, 0.05)
            self.assertEqual(metric(endpoint, "mismatches_total"), 0)

    def assert_same_answers(self, fixture, endpoints):
        environment = {**os.environ, "PATH": f"{HOLDFAST.parent}:{os.environ['PATH']}", "HOLDFAST_ENDPOINTS": endpoints}
        command = ["bash", fixture / "answers.sh"]
        run = subprocess.run(
            command, env=environment, capture_output=True, text=True, timeout=seconds(120), check=False
        )
        answers = (fixture / "answers.json").read_text()
        for wrong, right in CORRECTED.get(fixture.name, {}).items():
            answers = answers.replace(wrong, right)
        expected = answers.splitlines()
        found = run.stdout.splitlines()
        self.assertEqual(len(found), len(expected), run.stderr)
        for was, now in zip(expected, found, strict=True):
            stored = released.stored_parts(was)
            varies = (
                POSTPONED if fixture.name not in NOT_POSTPONING and "asked_at" in stored else released.STORED_VARIES
            )
            difference = released.difference(stored, json.loads(now), varies)
            self.assertIsNone(difference, f"\nwas: {was}\nnow: {now}")
        self.assert_audits_find_nothing(endpoints)
        self.rows(endpoints, "cluster verify")
        self.assert_exports(endpoints)

    def rows(self, endpoints, command, content="", environment=None):
        run = harness.holdfast(
            *command.split(), "-o", "json", endpoints=endpoints, input=content, environment=environment
        )
        self.assertEqual(run.returncode, 0, run)
        return [json.loads(line) for line in run.stdout.splitlines()]

    def assert_exports(self, endpoints):
        exported = collections.Counter()
        for row in self.rows(endpoints, "export stock"):
            exported[row["sku"], row["warehouse"]] += row["on_hand"] or 0
        listed = {(row["sku"], row["warehouse"]): row["on_hand"] for row in self.rows(endpoints, "stock list")}
        self.assertEqual({key: exported[key] for key in listed}, listed)
        for kind in ("stock", "history", "orders"):
            self.assertTrue(self.rows(endpoints, f"export {kind}"), kind)

    def assert_sells_after_the_raise(self, release, endpoints):
        harness.wait_until(
            lambda: harness.holdfast("cluster", "upgrade", "--to", 7, endpoints=endpoints).returncode == 0,
            "the members do not report their versions",
            30,
        )
        # The ledger refuses a request from a clock that is far ahead of its own.
        clock = self.clock_of(FIXTURES / release)
        clock |= {"LD_PRELOAD": str(CLOCK_OFFSET), "ASAN_OPTIONS": "verify_asan_link_order=0"}
        self.rows(endpoints, "import -", "sku,on_hand\nIMPORTED,3\n", clock)
        gateway = Gateway(endpoints)
        gateway.command = ["env", *map("=".join, clock.items()), *gateway.command]
        gateway.start()
        self.addCleanup(gateway.stop)
        gateway.wait_ready()
        sale = json.dumps({"product_id": "IMPORTED", "order_id": "through-a-gateway", "quantity": 2}).encode()
        for step in ("reserve", "deduct"):
            url = f"http://{gateway.address}/inventory/{step}"
            request = urllib.request.Request(url, sale, {"Content-Type": "application/json"})
            urllib.request.urlopen(request, timeout=seconds(30)).close()
        stock = self.rows(endpoints, "stock get IMPORTED")[0]["stock"]
        self.assertEqual((stock["on_hand"], stock["reserved"]), (1, 0))
        self.rows(endpoints, "cluster verify")

    def open_playground(self, release):
        fixture = FIXTURES / release
        directory = self.unpack(fixture / "playground.tar.xz")
        self.reserve_port()
        playground = harness.spawn(
            [HOLDFAST, "playground", "--dir", directory / "pg", "--port", PORT, "--holdfastd", HOLDFASTD_NEXT],
            stdout=subprocess.PIPE,
            text=True,
            env={**os.environ, **self.clock_of(fixture), **SCRUBBING, "HOLDFAST_ELECTION_TIMEOUT_MS": "3000"},
        )
        self.addCleanup(playground.communicate)
        self.addCleanup(playground.terminate)
        line = playground.stdout.readline()
        self.assertRegex(line, r"^ready: ")
        self.assert_same_answers(fixture, line.split()[1])
        return line.split()[1]

    def check_playground(self, release):
        self.assert_sells_after_the_raise(release, self.open_playground(release))

    def test_every_release_has_a_fixture(self):
        """Each has a playground. Backups came with the second release, and archives with the third."""
        commits = re.findall(r"^\|.* ([0-9a-f]{7}) \|$", (SOURCES / "CHANGELOG.md").read_text(), re.MULTILINE)
        self.assertEqual(commits[0], released.PREVIOUS[:7])
        for name, expected in (("playground", commits), ("backup", commits[:-1]), ("archive", commits[:-2])):
            self.assertCountEqual(releases_with(name), expected, name)

    def check_restore(self, fixture, backup):
        cluster = self.new_cluster(1, program=HOLDFASTD_NEXT)
        (node,) = cluster.nodes
        place = ["--data", node.data, "--id", str(node.id), "--peer-address", node.peer_address]
        place += ["--fence-predecessor", "off"]
        run = subprocess.run([HOLDFASTD, "--restore", backup, *place], capture_output=True, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        node.told = []
        node.environment = {**self.clock_of(fixture), **SCRUBBING}
        node.start()
        cluster.wait_ready()
        self.assert_same_answers(fixture, cluster.endpoints)
        return cluster

    def check_backup(self, release):
        fixture = FIXTURES / release
        self.check_restore(fixture, self.unpack(fixture / "backup.tar.xz") / "backup")

    def continue_archive(self, archive, endpoints):
        """Returns the timelines. The archive's last point must be a new command's."""
        archiver = Archiver(endpoints, archive, "--interval", "20ms", "--keep", "30d")
        self.addCleanup(archiver.stop)
        archiver.start()
        stubs = Stubs(endpoints.split(",")[0])
        self.addCleanup(stubs.close)
        index = stubs.ledger.SetStock(set_stock("NEW", 1), timeout=seconds(30)).log_index
        archiver.wait_durable(index)
        archiver.stop()
        check = read_archive("check", archive, "-o", "json", "--holdfastd", HOLDFASTD_NEXT)
        self.assertEqual(check.returncode, 0, check.stderr)
        self.assertGreaterEqual(json.loads(check.stdout)["log_index"], index)
        return timelines(archive)

    def check_second_timeline(self, release):
        fixture = FIXTURES / release
        archive = self.unpack(fixture / "archive.tar.xz") / "archive"
        (stored,) = timelines(archive)
        first, second = self.continue_archive(archive, self.check_restore(fixture, archive).endpoints)
        self.assertEqual((first, second["predecessor"]), (stored, stored["timeline"]))

    def check_continued_timeline(self, release):
        archive = self.unpack(FIXTURES / release / "archive.tar.xz") / "archive"
        (stored,) = timelines(archive)
        endpoints = self.open_playground(release)
        (continued,) = self.continue_archive(archive, endpoints)
        self.assertEqual([each["first_index"] for each in continued["ranges"]], [stored["ranges"][0]["first_index"]])
        self.assert_sells_after_the_raise(release, endpoints)


def add_tests(name, check, releases):
    for release in releases:
        setattr(StoredData, name.format(release), lambda self, release=release: check(self, release))


ARCHIVED = releases_with("archive")
add_tests("test_playground_of_{}", StoredData.check_playground, releases_with("playground") - ARCHIVED)
add_tests("test_playground_of_{}_continues_its_archive", StoredData.check_continued_timeline, ARCHIVED)
add_tests("test_backup_of_{}", StoredData.check_backup, releases_with("backup"))
add_tests("test_archive_of_{}_is_restored_and_gets_a_second_timeline", StoredData.check_second_timeline, ARCHIVED)


if __name__ == "__main__":
    harness.main()
