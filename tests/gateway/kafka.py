"""Kafka as a process of a test's own, from Maven Central (packaging/kafka), and a shop that talks to it through Debian's confluent-kafka."""

import contextlib
import itertools
import json
import pathlib
import signal
import subprocess
import threading

import gateways  # noqa: F401 - first: it finds the integration tests' modules
import cluster
import kafka_admin
from broker_install import CACHE, Missing, install
from certificates import Certificates
from harness import WORK, seconds, spawn, wait_until

try:
    import confluent_kafka.admin
except ImportError:
    confluent_kafka = None

JARS = CACHE / "kafka4-tools"
USER, PASSWORD = "shop", "s3cret"
LIMITED_USER = "limited"  # may do only what an ACL allows
# Java spends most of a test on its start: it compiles quickly rather than well, and does not check the classes of these jars.
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"]
LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
SCRAM_LOGIN = "org.apache.kafka.common.security.scram.ScramLoginModule required;"


def unpack():
    """Fetched once for all tests."""
    if confluent_kafka is None:
        raise Missing("Python's confluent_kafka is missing: apt-get install python3-confluent-kafka")
    install("kafka", JARS)


class Lost(Exception):
    """The broker did not take an event in time: it may have it."""


class Listener:
    """Takes what comes by one of the gateway's topics from now on, in order for each key, whatever happens to the broker."""

    def __init__(self, place, stream, take, failures):
        self.take, self.failures = take, failures
        self.shop = Shop(place)
        self.consumer = self.shop.read(f"{place.own}.{stream}")
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        try:
            while not self._stop.is_set():
                message = self.consumer.poll(0.2)
                if message is not None and message.error() is None:
                    self.take(json.loads(message.value()))
        except Exception as error:  # noqa: BLE001 - whatever ends a listener is a failure
            self.failures.append(f"{self.shop.place.own}: {error!r}")

    def stop(self):
        self._stop.set()
        self._thread.join()
        self.consumer.close()


class Place:
    """Topics of its own: as good as a broker for itself."""

    password = PASSWORD
    lost = Lost
    ways = 30  # so many orders are in every partition

    def __init__(self, broker, number):
        self.address = broker.address
        self.url = f"kafka://{USER}:{PASSWORD}@{broker.address}"
        self.events, self.own = f"orders-{number}", f"holdfast-{number}"
        self.options = ("--events-from", self.events, "--publish-to", self.own)

    def open_shop(self, *keys):
        return Shop(self, *keys)

    def delete_position(self):
        admin, topic = confluent_kafka.admin.AdminClient(self.settings), f"{self.own}.position"
        admin.delete_topics([topic])[topic].result(seconds(20))
        wait_until(lambda: topic not in admin.list_topics(timeout=seconds(5)).topics, f"{topic} is still there")

    def keep(self, _name, _key):
        """Topics keep everything for who listens later."""

    def listen(self, name, _key, take, failures):
        return Listener(self, name, take, failures)


class Broker:
    def __init__(self):
        unpack()
        self.directory = WORK.new("kafka")
        self.address = cluster.new_address()
        self._numbers = itertools.count(1)
        self._log = (self.directory / "log").open("ab")
        self.process = None
        controller, self.admin_address, self.tls_address = (cluster.new_address() for _ in range(3))
        self.certificates = Certificates()
        pair = (pathlib.Path(self.certificates.path(f"{cluster.HOST}.{kind}")).read_text() for kind in ("key", "crt"))
        (self.directory / "server.pem").write_text("".join(pair))
        listeners = f"SHOP://{self.address},TLS://{self.tls_address},ADMIN://{self.admin_address}"
        settings = {
            "process.roles": "broker,controller",
            "node.id": 1,
            "controller.quorum.voters": f"1@{controller}",
            "controller.listener.names": "CONTROLLER",
            "listeners": f"{listeners},CONTROLLER://{controller}",
            "advertised.listeners": listeners,
            "inter.broker.listener.name": "ADMIN",
            "listener.security.protocol.map": "SHOP:SASL_PLAINTEXT,TLS:SASL_SSL,ADMIN:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "listener.name.shop.sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512",
            "listener.name.shop.plain.sasl.jaas.config": f'{LOGIN} user_{USER}="{PASSWORD}" user_{LIMITED_USER}="{PASSWORD}";',
            "listener.name.shop.scram-sha-512.sasl.jaas.config": SCRAM_LOGIN,
            "listener.name.tls.sasl.enabled.mechanisms": "SCRAM-SHA-256",
            "listener.name.tls.scram-sha-256.sasl.jaas.config": SCRAM_LOGIN,
            "ssl.keystore.type": "PEM",
            "ssl.keystore.location": self.directory / "server.pem",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": f"User:{USER};User:ANONYMOUS",
            "log.dirs": self.directory / "data",
            "num.partitions": 3,
            "log.message.timestamp.after.max.ms": 2**63 - 1,  # the default before Kafka 4
            "offsets.topic.replication.factor": 1,
            "offsets.topic.num.partitions": 1,
            "group.initial.rebalance.delay.ms": 0,
            "log.cleaner.dedupe.buffer.size": 2 << 20,
            "num.network.threads": 1,
            "num.io.threads": 2,
        }
        (self.directory / "settings").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        (self.directory / "data").mkdir()
        (self.directory / "data" / "meta.properties").write_text("version=1\nnode.id=1\ncluster.id=aG9sZGZhc3QtdGVzdHMtMQ\n")

    def start(self):
        command = [*JAVA, "-Xms400m", "-Xmx400m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"]
        command += ["-cp", f"{JARS}/*", "kafka.Kafka", self.directory / "settings"]
        self.process = spawn(command, cwd=self.directory, stdout=self._log, stderr=self._log)

    def settings(self):
        return {
            "bootstrap.servers": self.address,
            "security.protocol": "sasl_plaintext",
            "sasl.mechanism": "PLAIN",
            "sasl.username": USER,
            "sasl.password": PASSWORD,
            "log_level": 0,
        }

    def answers(self):
        assert self.process.poll() is None, f"Kafka has ended: see {self.directory}/log"
        try:
            confluent_kafka.Producer(self.settings()).list_topics(timeout=2)
        except confluent_kafka.KafkaException:
            return False
        return True

    def coordinates_groups(self):
        """The coordinator starts on first use, and refuses requests while it loads. A gateway logs that as a failure."""
        with contextlib.closing(confluent_kafka.Consumer({**self.settings(), "group.id": "ready"})) as consumer:
            try:
                consumer.committed([confluent_kafka.TopicPartition("ready", 0)], timeout=seconds(5))
            except confluent_kafka.KafkaException:
                return False
        return True

    def wait_ready(self):
        wait_until(self.answers, f"Kafka does not answer: see {self.directory}/log", 60, pause=0.1)
        wait_until(self.coordinates_groups, f"Kafka has no group coordinator: see {self.directory}/log", 60, pause=0.1)

    def new_place(self):
        """The shop's topic is there, with a message that no gateway may take."""
        place = Place(self, next(self._numbers))
        place.settings = self.settings()
        Shop(place).send("OrderCreated", "from before the first gateway")
        return place

    def allow(self, kind, name, *operations):
        """Adds ACLs for LIMITED_USER."""
        kafka_admin.allow(self.admin_address, LIMITED_USER, kind, name, *operations)

    def wait_visible(self, topic):
        """Waits until the ACL for this topic, and with it all earlier ones, are in force."""
        client = confluent_kafka.Producer({**self.settings(), "sasl.username": LIMITED_USER})
        wait_until(lambda: topic in client.list_topics(timeout=seconds(5)).topics, f"{topic} is not visible")

    def consumer_groups(self, *arguments):
        """Runs kafka-consumer-groups."""
        command = [*JAVA, "-cp", f"{JARS}/*", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", *arguments]
        done = subprocess.run(command, capture_output=True, text=True, timeout=seconds(120), check=False)
        assert done.returncode == 0 and "Error" not in done.stdout, done

    def kill(self):
        self.process.kill()
        self.process.wait()

    def end(self):
        self.process.terminate()
        self.process.wait(seconds(60))

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def stop(self):
        if self.process is not None:
            self.kill()
        self._log.close()


def fits(pattern, key):
    """As RabbitMQ's bindings: `*` is a word, `#` any number of them."""
    if pattern == "*":
        return "." not in key
    return key.startswith(pattern[:-1]) if pattern.endswith("#") else key == pattern


def routing_key(kind, data):
    """The key under which RabbitMQ would route a message of this type."""
    if kind == "StockChanged":
        return f"change.{data['op']}.{data['sku']}"
    if kind == "ChangeFeedGap":
        return "feed.GAP"
    return f"warehouse.{data['op']}.{data['warehouse']}" if kind == "WarehouseChanged" else kind


class Shop:
    """Publishes events as a shop's services do, and hears what the gateway publishes from now on, or what of it fits these keys."""

    def __init__(self, place, *keys):
        self.place = place
        self.keys = keys
        self.producer = confluent_kafka.Producer({**place.settings, "linger.ms": 0})
        self.consumer = None
        if keys:
            self.consumer = self.read(f"{place.own}.answers", f"{place.own}.changes")

    def read(self, *topics):
        """From their beginning on: no test has heard anything before."""
        consumer = confluent_kafka.Consumer({**self.place.settings, "group.id": f"shop-{id(self)}", "auto.offset.reset": "earliest"})
        partitions = []
        for topic in topics:
            known = wait_until(lambda topic=topic: self._partitions(consumer, topic), f"there is no topic {topic}", 20)
            partitions += [confluent_kafka.TopicPartition(topic, number, confluent_kafka.OFFSET_BEGINNING) for number in known]
        consumer.assign(partitions)
        return consumer

    def _partitions(self, consumer, topic):
        return list(consumer.list_topics(timeout=seconds(5)).topics[topic].partitions) if topic in consumer.list_topics(timeout=seconds(5)).topics else None

    def send(self, key, body, topic=None, message_id=None, headers=()):
        text = body if isinstance(body, (str, bytes)) else json.dumps(body)
        told = {"type": key, **dict(headers), **({"id": message_id} if message_id else {})}
        names = ("order_id", "OrderID", "OrderSn", "order_sn")
        order = next((str(body[name]) for name in names if name in body), "") if isinstance(body, dict) else ""
        self.producer.produce(topic or self.place.events, text, key=order, headers=list(told.items()))
        if self.producer.flush(seconds(20)) != 0:
            self.producer.purge()
            raise Lost(key)

    def send_all(self, key, events):
        """Quickly: they have an order_id."""
        producer = confluent_kafka.Producer({**self.place.settings, "enable.idempotence": True, "queue.buffering.max.messages": len(events)})
        for event in events:
            producer.produce(self.place.events, json.dumps(event), key=event["order_id"], headers=[("type", key)])
        if producer.flush(seconds(120)) != 0:
            raise Lost(key)

    def hear(self, count=1):
        """The next events of the gateway: [(key, what the message says)], the key as RabbitMQ has it."""
        heard = []

        def taken():
            message = self.consumer.poll(0.05)
            if message is not None and message.error() is None:
                event = json.loads(message.value())
                headers = {name: value.decode() for name, value in message.headers()}
                assert (event["id"], event.get("event", event.get("type"))) == (headers["id"], headers["type"]), event
                key = routing_key(headers["type"], event["data"])
                if any(fits(pattern, key) for pattern in self.keys):
                    heard.append((key, event))
            return len(heard) == count

        wait_until(taken, lambda: f"{count} messages came: {heard}", 20)
        return heard

    def take_unreadable(self):
        """(body, reason, headers, id) of the next one that was put aside, or None."""
        if not hasattr(self, "unreadable"):
            self.unreadable = self.read(f"{self.place.own}.unreadable")
        message = self.unreadable.poll(2)
        if message is None:
            return None
        headers = {name: value.decode() for name, value in message.headers()}
        return message.value(), headers["x-holdfast-reason"], headers, headers.get("id")

    def close(self):
        for consumer in (self.consumer, getattr(self, "unreadable", None)):
            if consumer is not None:
                consumer.close()
