"""RabbitMQ as a process of a test's own, and a shop that talks to it through Python's pika.

RabbitMQ 3 comes from Debian (packaging/rabbitmq), RabbitMQ 4 from conda-forge (packaging/rabbitmq4).
"""

import contextlib
import json
import os
import signal
import socket
import threading
import time
import urllib.parse

import gateways  # first: it finds the integration tests' modules
import cluster
from broker_install import CACHE, Missing, install
from certificates import Certificates
from harness import WORK, seconds, slowed, spawn, wait_until

try:
    import pika
except ImportError:
    pika = None

USER, PASSWORD = "shop", "s3cret:/@word"
NODE = "holdfast@localhost"  # told to Erlang, too: else RabbitMQ wants a port that nobody uses on any address
AT_ONCE = 100  # messages that are acknowledged together
VHOSTS = 32  # each test takes one, and has a broker for itself
LIMITED_USER = "limited"  # may read and write, but not configure
# Virtual hosts with quorum queues by default, a consumer timeout of 2 s instead of 30 minutes, and a delivery limit below RabbitMQ 4's 20.
IMPATIENT_VHOSTS = ("impatient0", "impatient1")
IMPATIENT_DELIVERY_LIMIT = 2


def unpack(version):
    """Returns Erlang's directory and the broker's program."""
    if pika is None:
        raise Missing("Python's pika is missing: apt-get install python3-pika")
    if version == 4:
        files = CACHE / "rabbitmq4"
        install("rabbitmq4", files)
        return files / "lib/erlang", files / "lib/rabbitmq/sbin/rabbitmq-server"
    files = CACHE / "rabbitmq"
    install("rabbitmq", files)
    return files / "usr/lib/erlang", next((files / "usr/lib/rabbitmq/lib").glob("rabbitmq_server-*")) / "sbin/rabbitmq-server"


def hold_until_timeout(url, queue):
    """Consumes without acknowledging until the broker closes the channel."""
    shop = Shop(url)
    shop.channel.basic_consume(queue, lambda *_: None)
    wait_until(lambda: shop.connection.process_data_events() or shop.channel.is_closed, "the broker has no consumer timeout", 20)
    shop.close()


class Listener:
    """Takes what comes to a queue of its own, in order, whatever happens to the broker. Some of it comes again."""

    def __init__(self, url, queue, key, take, failures):
        self.url, self.queue, self.take, self.failures = url, queue, take, failures
        Shop(url, key, queue=queue).close()
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        while not self._stop.is_set():
            try:
                self._listen()
            except pika.exceptions.AMQPError:
                time.sleep(0.5)
            except Exception as error:  # noqa: BLE001 - whatever ends a listener is a failure
                self.failures.append(f"{self.queue}: {error!r}")
                return

    def _listen(self):
        shop = Shop(self.url)
        shop.channel.basic_qos(prefetch_count=2 * AT_ONCE)
        last, taken = None, 0
        for method, _, body in shop.channel.consume(self.queue, inactivity_timeout=0.2):
            if method is not None:
                self.take(json.loads(body))
                last, taken = method.delivery_tag, taken + 1
            if taken == AT_ONCE or (method is None and taken > 0):
                shop.channel.basic_ack(last, multiple=True)
                taken = 0
            if self._stop.is_set():
                break
        shop.close()

    def stop(self):
        self._stop.set()
        self._thread.join()


class Place:
    """A vhost: as good as a broker for itself."""

    options = ()
    password = PASSWORD
    lost = pika.exceptions.AMQPError if pika else None
    ways = 1  # all events stand in one queue

    def __init__(self, broker, vhost):
        self.vhost = vhost
        self.url = self._shop_url = broker.url(vhost)

    def open_shop(self, *keys):
        return Shop(self._shop_url, *keys)

    def delete_position(self):
        with contextlib.closing(self.open_shop()) as shop:
            shop.channel.queue_delete("holdfast.position")

    def keep(self, name, key):
        """What is published under this key waits for who listens later."""
        Shop(self.url, key, queue=name).close()

    def listen(self, name, key, take, failures):
        return Listener(self.url, name, key, take, failures)


class Broker:
    def __init__(self, vhosts=VHOSTS, memory="400MB", version=3):
        self._erlang, self._program = unpack(version)
        self._impatient = list(IMPATIENT_VHOSTS if version == 4 else ())
        self._impatient_left = iter(self._impatient)
        self.memory = memory
        self.directory = WORK.new("rabbitmq")
        self.address = cluster.new_address()
        self.tls_address = cluster.new_address()
        self.certificates = Certificates()
        self._names = [f"v{number}" for number in range(vhosts)]
        self._vhosts = iter(self._names)
        self._log = (self.directory / "log").open("ab")
        self.process = None
        # Nodes of Erlang find each other by epmd, on 127.0.0.1 always. It gets its socket from here, so that no port is picked in the hope that it
        # is free.
        with socket.create_server(("127.0.0.1", 0)) as names:
            self._names_port = names.getsockname()[1]
            start = f'exec 3<&{names.fileno()}; LISTEN_FDS=1 LISTEN_PID=$$ exec "$0" -systemd -port {self._names_port}'
            epmd = next(self._erlang.glob("erts-*")) / "bin" / "epmd"
            if version == 3:
                self._epmd = spawn(["bash", "-c", start, epmd], pass_fds=(names.fileno(),), stdout=self._log, stderr=self._log)
        if version == 4:  # conda-forge's epmd cannot take over a socket
            self._epmd = spawn([epmd, "-address", "127.0.0.1", "-port", self._names_port], stdout=self._log, stderr=self._log)
        wait_until(self._epmd_listens, "epmd does not listen")

    def _epmd_listens(self):
        """If it did not, the broker would start one of its own, which outlives the test."""
        assert self._epmd.poll() is None, f"epmd has ended: see {self.directory}/log"
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self._names_port)) == 0

    def _environment(self):
        host, port = self.address.split(":")
        at = self.directory
        permission = {"user": USER, "configure": ".*", "write": ".*", "read": ".*"}
        permissions = (permission, {**permission, "user": LIMITED_USER, "configure": "^$"})
        limits = {"consumer-timeout": int(slowed(2000)), "delivery-limit": IMPATIENT_DELIVERY_LIMIT}
        policy = {"name": "impatient", "pattern": "^(holdfast|control)", "apply-to": "queues", "definition": limits}
        (at / "definitions.json").write_text(
            json.dumps(
                {
                    "users": [{"name": name, "password": PASSWORD, "tags": ""} for name in (USER, LIMITED_USER)],
                    "vhosts": [{"name": name} for name in self._names]
                    + [{"name": name, "metadata": {"default_queue_type": "quorum"}} for name in self._impatient],
                    "permissions": [{**each, "vhost": name} for name in self._names + self._impatient for each in permissions],
                    "policies": [{**policy, "vhost": name} for name in self._impatient],
                }
            )
        )
        settings = {
            "load_definitions": at / "definitions.json",
            "vm_memory_high_watermark.absolute": self.memory,
            "disk_free_limit.absolute": "10MB",
            "raft.wal_max_size_bytes": 32 << 20,  # quorum queues keep that much in memory
            "listeners.ssl.1": self.tls_address,
            "ssl_options.cacertfile": self.certificates.path("ca.crt"),
            "ssl_options.certfile": self.certificates.path(f"{cluster.HOST}.crt"),
            "ssl_options.keyfile": self.certificates.path(f"{cluster.HOST}.key"),
            "ssl_options.verify": "verify_peer",
            "ssl_options.fail_if_no_peer_cert": "true",
        }
        (at / "rabbitmq.conf").write_text("".join(f"{name} = {value}\n" for name, value in settings.items()))
        (at / "plugins").write_text("[].")
        return {
            "PATH": f"{self._erlang}/bin:{os.environ['PATH']}",
            "HOME": str(at),
            "ERL_CRASH_DUMP": f"{at}/erl_crash.dump",
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(self._names_port),
            "RABBITMQ_ALLOW_INPUT": "1",  # one process, that of the broker itself
            "RABBITMQ_CONF_ENV_FILE": f"{at}/none",
            "RABBITMQ_CONFIG_FILE": f"{at}/rabbitmq.conf",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{at}/plugins",
            "RABBITMQ_GENERATED_CONFIG_DIR": f"{at}/generated",
            "RABBITMQ_LOG_BASE": str(at),
            "RABBITMQ_LOGS": "-",
            "RABBITMQ_MNESIA_BASE": f"{at}/data",
            "RABBITMQ_NODENAME": NODE,
            "RABBITMQ_NODE_IP_ADDRESS": host,
            "RABBITMQ_NODE_PORT": port,
            "RABBITMQ_PID_FILE": f"{at}/pid",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": f"+S 2:2 +sbwt none +sbwtdcpu none +sbwtdio none -sname {NODE} -rabbit channel_tick_interval 250"
            " -kernel inet_dist_use_interface {127,0,0,1}",
        }

    def start(self):
        self.process = spawn([self._program, "-noinput"], cwd=self.directory, env=self._environment(), stdout=self._log, stderr=self._log)

    def answers(self, vhost="v0"):
        assert self.process.poll() is None, f"RabbitMQ has ended: see {self.directory}/log"
        try:
            Shop(self.url(vhost)).close()
        except pika.exceptions.AMQPError:
            return False
        return True

    def wait_ready(self):
        wait_until(self.answers, f"RabbitMQ does not answer: see {self.directory}/log", 60, pause=0.1)

    def new_place(self):
        vhost = next(self._vhosts, None)
        assert vhost is not None, "there are more tests than virtual hosts: raise VHOSTS in rabbitmq.py"
        return Place(self, vhost)

    def impatient_place(self):
        return Place(self, next(self._impatient_left))

    def url(self, vhost, tls=False, user=USER):
        scheme, address = ("amqps", self.tls_address) if tls else ("amqp", self.address)
        return f"{scheme}://{user}:{urllib.parse.quote(PASSWORD, safe='')}@{address}/{vhost}"

    def kill(self):
        """SIGKILL: it may forget queues that were made in the last two seconds."""
        self.process.kill()
        self.process.wait()

    def end(self):
        """In order: it forgets nothing."""
        self.process.terminate()
        self.process.wait(seconds(30))

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def stop(self):
        for process in (self.process, self._epmd):
            if process is not None:
                process.kill()
                process.wait()
        self._log.close()


class Shop:
    """Publishes events as a shop's services do, and hears what the gateway publishes under these keys."""

    def __init__(self, url, *keys, exchange="holdfast", queue="heard"):
        self.connection = pika.BlockingConnection(pika.URLParameters(url))
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()
        self.queue = None
        if keys:
            self.channel.exchange_declare(exchange, "topic", durable=True)
            self.queue = self.channel.queue_declare(queue, durable=True).method.queue
            for key in keys:
                self.channel.queue_bind(self.queue, exchange, key)

    def send(self, key, body, exchange="amq.topic", **properties):
        text = body if isinstance(body, (str, bytes)) else json.dumps(body)
        self.channel.basic_publish(exchange, key, text, pika.BasicProperties(delivery_mode=2, **properties), mandatory=True)

    def send_all(self, key, events):
        """Quickly, while no gateway runs."""
        expected = self.waiting("holdfast.events") + len(events)
        channel, properties = self.connection.channel(), pika.BasicProperties(delivery_mode=2)
        for event in events:
            channel.basic_publish("amq.topic", key, json.dumps(event), properties)
        wait_until(lambda: self.waiting("holdfast.events") == expected, "the broker does not have all events", 60, pause=0.1)

    def take(self, queue=None):
        """The next message, as (method, properties, body), or None."""
        method, properties, body = self.channel.basic_get(queue or self.queue, auto_ack=True)
        return (method, properties, body) if method is not None else None

    def hear(self, count=1):
        """The next events of the gateway: [(key, what the message says)]."""
        heard = []

        def taken():
            message = self.take()
            if message is not None:
                method, properties, body = message
                event = json.loads(body)
                assert event["id"] == properties.message_id, event
                heard.append((method.routing_key, event))
            return len(heard) == count

        wait_until(taken, lambda: f"{count} messages came: {heard}", 20)
        return heard

    def take_unreadable(self):
        """(body, reason, headers, id) of the next one that was put aside, or None."""
        taken = self.take("holdfast.unreadable")
        if taken is None:
            return None
        _, properties, body = taken
        return body, properties.headers["x-holdfast-reason"], properties.headers, properties.message_id

    def waiting(self, queue):
        """Messages that nobody has taken yet."""
        return self.channel.queue_declare(queue, passive=True).method.message_count

    def close(self):
        with contextlib.suppress(pika.exceptions.AMQPError):
            if self.connection.is_open:
                self.connection.close()
