"""Redis with two replicas, which comes closest to Holdfast's guarantee.

Each write is followed by WAITAOF 1 1 on its connection, which returns once the primary and one replica have synced it.
redis-benchmark cannot send that, so all loads come from go_load, and a reserve writes its history as in a checkout.
go_load/redis.go explains why a WAIT precedes it.

The guarantee is still weaker. Other clients see a write before it is replicated, so there are no linearizable reads to
measure, and a failover that promotes the other replica can lose an acknowledged write.
"""

import pathlib

from generator import run_generator
from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Figures, Form, Load
from redis import Redis
from workplace import Workplace

REPLICAS = 2


class ReplicatedRedis(Redis):
    name = "Redis, two replicas"
    setup = "three servers; appendfsync always; WAITAOF for the primary and one replica; the load comes from Go"
    install = "install Go, which builds go_load"

    def __init__(self, go_load: pathlib.Path | None) -> None:
        super().__init__(go_load)
        self._go_options = ["--synced-replicas", 1]

    def is_installed(self) -> bool:
        return self._go_load is not None

    def _start_shop(self, place: Workplace, skus: int) -> None:
        super()._start_shop(place, skus)
        for number in range(1, REPLICAS + 1):
            self._serve(number, "--replicaof", "127.0.0.1", place.port)
        probe = f"INCR probes\nWAITAOF 1 {REPLICAS} 1000\n"
        place.wait_until(lambda: place.run([self._cli, "-p", place.port], probe).split()[1:] == ["1", str(REPLICAS)])

    def open(self, place: Workplace, clients: int) -> None:
        self._start_shop(place, SKUS)

    def bear(self, load: Load) -> dict[str, Figures]:
        if load.form is Form.READS:
            return {}
        callers = {Form.ONE: 1, Form.BATCHES: BATCH_CALLERS}.get(load.form, load.clients)
        command = self._go_command(callers, 1 if load.form is Form.HOT else SKUS)
        command += ["--workload", "reserve", "--ttl", "30m"]
        command += ["--batch", BATCH_ORDERS if load.form is Form.BATCHES else 1]
        return {self.name: run_generator(self._place, command, load.seconds)}
