"""PostgreSQL: one server that syncs each commit before it answers. A reserve is a function; the load comes from pgbench.

A checkout is the functions of checkout.sql, called over a pool's few connections, while one more connection expires holds and purges.
"""

import os
import pathlib
import pwd
import signal

from conda_forge import programs_of
from peer import BATCH_CALLERS, BATCH_ORDERS, SKUS, Checkout, Figures, Form, Load, Peer
from workplace import Workplace

POOLED = 16  # connections of a pool, as many callers stand behind one: few processors do more with fewer
WARM_UP_SECONDS = 1  # a connection is a process, and slow at first

SCHEMA = f"""
create table stock (sku int primary key, on_hand bigint not null, reserved bigint not null) with (fillfactor = 50);
create table orders (id bigint primary key, sku int not null, quantity int not null, expires_at timestamptz not null);
create function reserve(id bigint, wanted_sku int, quantity int) returns void language plpgsql as $$
begin
    update stock set reserved = reserved + quantity where sku = wanted_sku and on_hand - reserved >= quantity;
    if not found then
        raise exception 'INSUFFICIENT_STOCK';
    end if;
    insert into orders values (id, wanted_sku, quantity, now() + interval '30 minutes');
end $$;
insert into stock select sku, 1000000000000, 0 from generate_series(1, {SKUS}) sku;
vacuum analyze stock;
"""

# Who calls names the order, as everywhere: the load's number, the client's, and one that it counts up.
NEXT_ORDER = f"""
\\set order :order + {BATCH_ORDERS}
\\set id (:load * 1000 + :client_id) * 1000000000 + :order
"""
ONE_ORDER = "select reserve(:id, :sku, 1);\n"
SCRIPTS = {
    Form.MANY: f"{NEXT_ORDER}\\set sku random(1, {SKUS})\n{ONE_ORDER}",
    Form.HOT: f"{NEXT_ORDER}\\set sku 1\n{ONE_ORDER}",
    # In the order of the SKUS, or else two batches would wait for each other.
    Form.BATCHES: f"""{NEXT_ORDER}
select reserve(:id::bigint + number, sku, 1) from
    (select number, 1 + floor(random() * {SKUS})::int as sku from generate_series(1, {BATCH_ORDERS}) number order by sku) as batch;
""",
    Form.READS: f"\\set sku random(1, {SKUS})\nselect on_hand - reserved from stock where sku = :sku;\n",
}

CHECKOUT_SCHEMA = pathlib.Path(__file__).with_name("checkout.sql")
STOCK_READ = """
\\set a random(1, {skus})
select on_hand, reserved from stock where sku = 'bench-' || lpad(:a, 7, '0');
"""
CHECKOUT = """
\\set a random(1, {skus})
\\set b random(1, {skus})
\\set c random(1, {skus})
\\set fate random(0, 99)
select reserve(gen_random_uuid(), array['bench-' || lpad(:a, 7, '0'), 'bench-' || lpad(:b, 7, '0'), 'bench-' || lpad(:c, 7, '0')],
    array[1, 1, 1], '{ttl_seconds} s') as id \\gset
\\if :fate < 80
select close_order(:id, 'deducted');
\\elif :fate < 90
select close_order(:id, 'released');
\\endif
"""


class PostgreSQL(Peer):
    name = "PostgreSQL"
    setup = "one server; fsync and synchronous_commit on, shared_buffers 2 GB, max_wal_size 4 GB"

    def __init__(self, standbys: int = 0) -> None:
        """If there are standbys, one of them must sync each commit too."""
        self._standbys = standbys
        self.programs = programs_of("postgresql", "postgres", "initdb", "psql", "pgbench")
        self._postgres, self._initdb, self._psql, self._pgbench = self.programs

    def start(self, place: Workplace, clients: int) -> None:
        self._place = place
        self._loads = 0
        self._server = ["-h", "127.0.0.1", "-p", place.port, "-U", "postgres"]
        data = place.directory / "data"
        data.mkdir()
        # It refuses to run as root. The user nobody must be able to reach its programs; HOLDFAST_TOOLS moves them.
        privileges = ["--reuid", "nobody", "--regid", str(pwd.getpwnam("nobody").pw_gid), "--clear-groups"] if os.getuid() == 0 else []
        if privileges:
            place.run(["chown", "nobody:", data])
        place.run(["setpriv", *privileges, self._initdb, "-D", data, "-U", "postgres", "--auth", "trust", "--encoding", "UTF8"])
        settings = {
            "listen_addresses": "127.0.0.1", "port": place.port, "unix_socket_directories": "", "max_connections": clients + 10,
            "shared_buffers": "2GB", "max_wal_size": "4GB", "fsync": "on", "synchronous_commit": "on",
        }  # fmt: skip
        words = [word for name, value in settings.items() for word in ("-c", f"{name}={value}")]
        place.serve([self._postgres, "-D", data, *words], signal.SIGQUIT, privileges)
        place.wait_until(lambda: "ready to accept connections" in (place.directory / "server-1.log").read_text())
        self._sql = [self._psql, *self._server, "-X", "-v", "ON_ERROR_STOP=1", "-q", "-d", "postgres"]
        self._privileges, self._settings = privileges, words

    def _start_standbys(self) -> None:
        place = self._place
        for number in range(1, self._standbys + 1):
            data = place.directory / f"standby-{number}"
            # Without a slot, the next backup's checkpoint can remove WAL that this standby has not received yet.
            place.run([
                pathlib.Path(self._psql).with_name("pg_basebackup"), *self._server, "-D", data, "--write-recovery-conf",
                "--checkpoint", "fast", "--create-slot", "--slot", f"standby_{number}",
            ])  # fmt: skip
            if self._privileges:
                place.run(["chown", "-R", "nobody:", data])
            place.serve([self._postgres, "-D", data, *self._settings, "-c", f"port={place.port + number}"], signal.SIGQUIT, self._privileges)
        self.query("alter system set synchronous_standby_names = 'any 1 (*)'; select pg_reload_conf();")
        streaming = "select count(*) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum';"
        place.wait_until(lambda: int(self.query(streaming)) == self._standbys)

    def open(self, place: Workplace, clients: int) -> None:
        self.start(place, clients)
        place.run(self._sql, SCHEMA)

    def query(self, sql: str) -> str:
        """Returns a line for each row, with | between the values."""
        return self._place.run([*self._sql, "--no-align", "--tuples-only"], sql)

    def _benchmark(self, form: Form, clients: int, seconds: int) -> Figures:
        return self._run_script(SCRIPTS[form], BATCH_ORDERS if form is Form.BATCHES else 1, clients, seconds)

    def _run_script(self, text: str, orders: int, clients: int, seconds: int) -> Figures:
        """Each run of the script places so many orders."""
        self._loads += 1
        script = self._place.directory / "script.sql"
        script.write_text(text)
        log = self._place.directory / f"load-{self._loads}"
        _, cpu = self._place.measure([
            self._pgbench, *self._server, "--no-vacuum", "--protocol", "prepared", "--file", script, "--client", clients,
            "--jobs", min(clients, 2), "--time", seconds + WARM_UP_SECONDS, "--define", f"load={self._loads}", "--define", "order=0",
            "--log", "--log-prefix", log, "postgres",
        ])  # fmt: skip
        # A line a call: client, number, microseconds that it took, script, and when it ended, as seconds and microseconds.
        calls = [line.split() for path in log.parent.glob(f"{log.name}.*") for line in path.read_text().splitlines()]
        ended = [(int(call[4]) + int(call[5]) / 1e6, int(call[2]) / 1e3) for call in calls]
        begin = max(ended)[0] - seconds
        took = sorted(took_ms for at, took_ms in ended if at > begin)
        return Figures(len(took) * orders / seconds, took[len(took) // 2], took[len(took) * 99 // 100], cpu * 1e6 / (len(calls) * orders))

    def bear(self, load: Load) -> dict[str, Figures]:
        if load.form is Form.ONE:
            return {self.name: self._benchmark(Form.MANY, 1, load.seconds)}
        if load.form is Form.BATCHES:
            return {self.name: self._benchmark(load.form, BATCH_CALLERS, load.seconds)}
        figures = {self.name: self._benchmark(load.form, load.clients, load.seconds)}
        if load.form is Form.MANY and load.clients > POOLED:
            # Without the time that a caller waits for a connection.
            figures[f"{self.name}, pool of {POOLED}"] = self._benchmark(load.form, POOLED, load.seconds)
        return figures

    def check_out(self, place: Workplace, load: Checkout) -> dict[str, Figures]:
        self.start(place, load.clients)
        place.run([*self._sql, "-v", f"skus={load.skus}", "-f", CHECKOUT_SCHEMA])
        if load.retention_seconds:
            place.run([*self._sql, "-c", "create index on history (at)"])
        if self._standbys:
            self._start_standbys()
        place.serve([*self._sql, "-c", f"call sweep('{load.retention_seconds} s')"])
        self._checkout = (STOCK_READ * load.reads + CHECKOUT).format(skus=load.skus, ttl_seconds=load.ttl_seconds)
        connections = min(load.clients, POOLED)
        self.continue_checkouts(connections, load.warm_up_seconds)
        place.run([*self._sql, "-c", "analyze orders, history"])  # as autovacuum would within a minute
        return {self.name: self.continue_checkouts(connections, load.seconds)}

    def continue_checkouts(self, connections: int, seconds: int) -> Figures:
        """Runs more checkouts on the servers that check_out has started."""
        figures = self._run_script(self._checkout, 1, connections, seconds)
        self._place.check_running()
        return figures
