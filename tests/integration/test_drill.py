#!/usr/bin/python3
"""A disaster drill: under load, nodes and the archiver are killed at random. Then all nodes are destroyed.

The restored ledger must have every order up to the last index that the archiver reported as durable. At 20 random
indexes, its digest must be the one that a node of the old cluster reported there. The long form is:

    HOLDFAST_DRILL_FAULTS=60 tests/integration/test_drill.py

test_drill_s3.py does the same with a bucket. HOLDFAST_DRILL_SEED repeats a sequence of faults.
"""

import contextlib
import itertools
import os
import random
import re
import shutil
import threading

import harness  # first: it finds grpcio and the stubs

# isort: split
import grpc
import test_mode
from archives import Archiver, S3Server, timelines
from harness import WORK, seconds, wait_until
from holdfast.v1 import cluster_pb2
from recovery import RecoveryCase, Shop, facts_of

from cluster import Cluster, Stubs

FAULTS = int(os.environ.get("HOLDFAST_DRILL_FAULTS", "3"))
SEED = int(os.environ.get("HOLDFAST_DRILL_SEED", test_mode.seed(1)))
COMPARED = 20


class Digests:
    """Records the digests that the nodes report, which do not pass through the archive."""

    def __init__(self, cluster: Cluster) -> None:
        self.by_index: dict[int, str] = {}
        self._stubs = [Stubs(node.client_address) for node in cluster.nodes]
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        for stubs in itertools.cycle(self._stubs):
            if self._stop.wait(0.02):
                return
            with contextlib.suppress(grpc.RpcError):  # the node is down
                status = stubs.cluster.Status(cluster_pb2.StatusRequest(), timeout=seconds(1))
                if not status.HasField("fetching"):
                    self.by_index[status.applied_index] = status.digest

    def between(self, first: int, last: int) -> list[int]:
        return sorted(index for index in list(self.by_index) if first <= index <= last)

    def stop(self) -> None:
        self._stop.set()
        self._thread.join()
        for stubs in self._stubs:
            stubs.close()


def count_errors(archiver: Archiver) -> float:
    return sum(map(float, re.findall(r"(?m)^holdfast_archive_errors_total\S* (\S+)$", archiver.metrics())))


class Drill(RecoveryCase):
    def drill(self, destination: object, server: S3Server | None = None) -> None:
        print(f"seed {SEED}", flush=True)
        chance = random.Random(SEED)
        environment = server.env if server else {}
        cluster = self.open_cluster(3)
        shop = Shop(cluster)
        self.addCleanup(shop.stop)
        digests = Digests(cluster)
        self.addCleanup(digests.stop)
        archiver = Archiver(cluster.endpoints, destination, "--base-every", "5s", env=environment)
        self.addCleanup(archiver.stop)
        archiver.start()
        archiver.wait_durable(shop.wait_more(1)[0].log_index)

        victims = {"leader": cluster.leader, "node": lambda: chance.choice(cluster.nodes), "archiver": lambda: archiver}
        if server:
            victims["server"] = lambda: server
        # Each kind of fault occurs at least once.
        kinds = [*victims, *chance.choices(list(victims), k=max(0, FAULTS - len(victims)))]
        chance.shuffle(kinds)
        for kind in kinds:
            victim = victims[kind]()
            errors = count_errors(archiver)
            victim.kill()
            last = shop.wait_more(chance.randrange(20, 200))[-1]
            if victim is server:
                wait_until(lambda errors=errors: count_errors(archiver) > errors, "the outage goes unnoticed", 60, 0.1)
                self.assertLess(archiver.durable_index(), last.log_index)
            victim.start()
            cluster.wait_ready(60)
            shop.wait_more(chance.randrange(1, 100))
        archiver.wait_durable(shop.wait_more(1)[0].log_index)

        def comparable() -> list[int]:
            (timeline,) = timelines(destination, environment)
            spans = [(each["first_index"], each["last_index"]) for each in timeline["ranges"]]
            return [index for first, last in spans for index in digests.between(first, last)]

        wait_until(lambda: len(comparable()) >= COMPARED, "too few digests", 60, 0.5)

        # The site is lost in the middle of the load.
        shop.wait_more(chance.randrange(1, 100))
        for node in cluster.nodes:
            node.kill()
        archiver.kill()
        shop.stop()
        digests.stop()
        for node in cluster.nodes:
            shutil.rmtree(node.data)
        durable = archiver.durable_index()

        new = self.new_cluster(1)
        end = int(facts_of(self.restore(destination, new.nodes[0], environment=environment).stdout)["log_index"])
        self.assertGreaterEqual(end, durable)
        kept = [sale for sale in shop.sales if sale.log_index <= end]
        self.assertEqual(self.missing_orders(self.start_alone(new), kept), [])
        new.check_sound()
        new.stop()
        for index in chance.sample(comparable(), COMPARED):
            node = self.new_cluster(1).nodes[0]
            facts = facts_of(self.restore(destination, node, "--until", index, environment=environment).stdout)
            self.assertEqual((int(facts["log_index"]), facts["digest"]), (index, digests.by_index[index]))
            shutil.rmtree(node.data)
        lost = shop.sales[-1].acknowledged - max(sale.acknowledged for sale in kept)
        print(f"{len(kinds)} faults; {len(kept)} of {len(shop.sales)} orders restored; the last {lost:.2f} s were lost")


class Directory(Drill):
    def test_the_site_is_lost(self) -> None:
        self.drill(WORK.new("archive"))


if __name__ == "__main__":
    harness.main()
