"""Redis: one server that syncs its log before it answers. A reserve is a script; the load comes from redis-benchmark."""

import csv

from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Figures, Form, Load, Peer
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


class Redis(Peer):
    name = "Redis"
    setup = "one server; appendonly yes, appendfsync always"
    install = "apt-get install redis-server"
    programs = ["redis-server", "redis-benchmark", "redis-cli"]

    def open(self, place: Workplace, clients: int) -> None:
        self._place = place
        self._runs = 0
        options = {"bind": "127.0.0.1", "port": place.port, "dir": place.directory, "appendonly": "yes", "appendfsync": "always", "save": ""}
        place.serve(["redis-server", *(word for name, value in options.items() for word in (f"--{name}", value))])
        place.wait_until(lambda: "Ready to accept connections" in (place.directory / "server-1.log").read_text())
        self._script = place.run(["redis-cli", "-p", place.port, "SCRIPT", "LOAD", RESERVE]).strip()
        stocks = "".join(f"SET stock:{number:012} {STOCK_UNITS}\n" for number in range(SKUS))
        place.run(["redis-cli", "-p", place.port, "--pipe"], stocks)

    def _benchmark(self, options: list[object], stock: str, reads: bool, calls: int) -> Figures:
        """An order that is refused ends it with an error."""
        self._runs += 1
        # Two runs may draw the same numbers, for their seeds are the second and the process id.
        # Of three numbers, two orders of a run had the same once in twenty runs.
        order = f"order:{self._runs}-" + 4 * NUMBER
        command = ["GET", stock] if reads else ["EVALSHA", self._script, "2", stock, order, "1"]
        port = self._place.port
        printed = self._place.run(["redis-benchmark", "-h", "127.0.0.1", "-p", port, "-r", SKUS, "--csv", "-n", calls, *options, *command])
        row = next(csv.DictReader(line for line in printed.splitlines() if line.startswith('"')))
        return Figures(float(row["rps"]), float(row["p50_latency_ms"]), float(row["p99_latency_ms"]))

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
