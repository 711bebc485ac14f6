"""Redis: one server that syncs its log before it answers. A reserve is a script; the load comes from redis-benchmark.

A checkout is the functions of go_load/checkout.lua, called by go_load: redis-benchmark cannot send two calls for the same order.
"""

import csv
import pathlib

from conda_forge import programs_of
from generator import run_generator
from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Checkout, Figures, Form, Load, Peer
from workplace import Workplace

# KEYS: the stock, the order. ARGV: how many.
RESERVE = """
local available = tonumber(redis.call('GET', KEYS[1]))
local wanted = tonumber(ARGV[1])
if not available then return redis.error_reply('UNKNOWN_SKU') end
if available < wanted then return redis.error_reply('INSUFFICIENT_STOCK') end
if not redis.call('SET', KEYS[2], KEYS[1] .. '=' .. wanted, 'NX', 'EX', 1800) then return redis.error_reply('ORDER_EXISTS') end
return redis.call('DECRBY', KEYS[1], wanted)
"""

# redis-benchmark puts a number of twelve digits below SKUS here, each time another one.
NUMBER = "__rand_int__"
STOCK_UNITS = 10**12
SET_CATALOGUE = f"""
for sku = 1, tonumber(ARGV[1]) do
    redis.call('HSET', string.format('stock:bench-%07d', sku), 'on_hand', '{STOCK_UNITS}', 'available', '{STOCK_UNITS}')
end
return 'done'
"""


class Redis(Peer):
    name = "Redis"
    setup = "one server; appendonly yes, appendfsync always"

    def __init__(self, go_load: pathlib.Path | None) -> None:
        self._go_load = go_load
        self._go_options: list[object] = []
        self.programs = programs_of("redis-server", "redis-server", "redis-benchmark", "redis-cli")
        self._server, self._benchmarker, self._cli = self.programs

    def _serve(self, number: int, *words: object) -> None:
        """Starts a server. The primary has the number 0."""
        place = self._place
        directory = place.directory / f"data-{number}"
        directory.mkdir()
        options = {
            "bind": "127.0.0.1", "port": place.port + number, "dir": directory, "appendonly": "yes", "appendfsync": "always", "save": "",
            "repl-diskless-sync-delay": 0,
        }  # fmt: skip
        place.serve([self._server, *(word for name, value in options.items() for word in (f"--{name}", value)), *words])

    def _start(self, place: Workplace) -> None:
        self._place = place
        self._runs = 0
        self._serve(0)
        place.wait_until(lambda: "Ready to accept connections" in (place.directory / "server-1.log").read_text())

    def _start_shop(self, place: Workplace, skus: int) -> None:
        """Starts the servers with the catalogue that go_load expects."""
        self._start(place)
        place.run([self._cli, "-e", "-p", place.port, "EVAL", SET_CATALOGUE, 0, skus])

    def _go_command(self, clients: int, skus: int) -> list[object]:
        return [self._go_load, "--redis", f"127.0.0.1:{self._place.port}", "--clients", clients, "--skus", skus, *self._go_options]

    def open(self, place: Workplace, clients: int) -> None:
        self._start(place)
        self._script = place.run([self._cli, "-p", place.port, "SCRIPT", "LOAD", RESERVE]).strip()
        stocks = "".join(f"SET stock:{number:012} {STOCK_UNITS}\n" for number in range(SKUS))
        place.run([self._cli, "-p", place.port, "--pipe"], stocks)

    def _benchmark(self, options: list[object], stock: str, reads: bool, calls: int) -> Figures:
        """An order that is refused ends it with an error."""
        self._runs += 1
        # Two runs may draw the same numbers, for their seeds are the second and the process id.
        # Of three numbers, two orders of a run had the same once in twenty runs.
        order = f"order:{self._runs}-" + 4 * NUMBER
        command = ["GET", stock] if reads else ["EVALSHA", self._script, "2", stock, order, "1"]
        port = self._place.port
        printed, cpu = self._place.measure([self._benchmarker, "-h", "127.0.0.1", "-p", port, "-r", SKUS, "--csv", "-n", calls, *options, *command])
        row = next(csv.DictReader(line for line in printed.splitlines() if line.startswith('"')))
        return Figures(float(row["rps"]), float(row["p50_latency_ms"]), float(row["p99_latency_ms"]), cpu * 1e6 / calls)

    def bear(self, load: Load) -> dict[str, Figures]:
        stock = "stock:" + ("0" * 12 if load.form is Form.HOT else NUMBER)
        reads = load.form is Form.READS
        callers = {Form.ONE: 1, Form.BATCHES: BATCH_CALLERS}.get(load.form, load.clients)
        # What a connection sends at once is answered one by one, as a batch is.
        options: list[object] = ["-c", callers, "-P", BATCH_ORDERS if load.form is Form.BATCHES else 1]
        # It counts calls and not seconds: two short runs tell how many it takes.
        few = 100 * callers
        speed = self._benchmark(options, stock, reads, few).per_second
        speed = self._benchmark(options, stock, reads, max(few, int(speed / 2))).per_second
        return {self.name: self._benchmark(options, stock, reads, int(speed * load.seconds))}

    def check_out(self, place: Workplace, load: Checkout) -> dict[str, Figures]:
        if self._go_load is None:
            return {}
        self._start_shop(place, load.skus)
        command = self._go_command(load.clients, load.skus)
        command += ["--ttl", f"{load.ttl_seconds}s", "--retention", f"{load.retention_seconds}s"]
        run_generator(place, command, load.warm_up_seconds)
        return {self.name: run_generator(place, command, load.seconds)}
