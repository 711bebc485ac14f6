"""RocketMQ as processes of a test's own, from Maven Central (packaging/rocketmq), and a shop that talks to it through its makers' own client."""

import base64
import ctypes
import fcntl
import itertools
import json
import os
import queue
import signal
import socket
import struct
import subprocess
import threading

import gateways  # noqa: F401 - first: it finds the integration tests' modules
import cluster
from broker_install import CACHE, Missing, install
from harness import SOURCES, WORK, seconds, spawn, wait_until
from kafka import JAVA, fits, routing_key

JARS = CACHE / "rocketmq"
OPENED = ("java.base/sun.nio.ch", "java.base/java.nio", "java.base/jdk.internal.ref")
# Instead of some dozen files, into which it would write much.
LOGGING = """<configuration>
  <appender name="all" class="org.apache.rocketmq.logging.ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target><encoder><pattern>%d %p %c %m%n%ex{1}</pattern></encoder>
  </appender>
  <logger name="RocketmqPop" level="ERROR"/>
  <root level="WARN"><appender-ref ref="all"/></root>
</configuration>
"""
AT_ONCE = 1000  # events in a batch

CLONE_NEWNET, SIOCSIFFLAGS, IFF_UP = 0x40000000, 0x8914, 1  # <sched.h>, <linux/sockios.h>, <net/if.h>


def enter_own_network():
    """For this process and all that it starts: RocketMQ has a port for copies of its messages, which listens on every address."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNET) != 0:
        raise Missing(f"a network of its own can't be had: {os.strerror(ctypes.get_errno())}; run the test as root")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as loopback:
        fcntl.ioctl(loopback, SIOCSIFFLAGS, struct.pack("16sh22x", b"lo", IFF_UP))


def pack(text):
    return base64.b64encode(text if isinstance(text, bytes) else str(text).encode()).decode()


class Client:
    """The process that sends and reads for all shops. The name server runs in it, too."""

    def __init__(self, java, names, settings, log):
        command = [*java, "-Xms200m", "-Xmx200m", SOURCES / "tests/gateway/RocketShop.java", names, settings, int(1000 * seconds(20))]
        self.process = spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        self.answers = queue.Queue()
        self.heard = {}
        self._lock = threading.Lock()
        threading.Thread(target=self._listen, daemon=True).start()
        self._take_answer()

    def _listen(self):
        for line in self.process.stdout:
            words = line.rstrip("\n").split("\t")
            if words[0] == "message":
                self.heard[words[1]].put(words[2:])
            elif words[0] in ("ready", "done", "failed"):
                self.answers.put(words)

    def _take_answer(self):
        answer = self.answers.get(timeout=seconds(60))
        if answer[0] == "failed":
            raise Lost(answer[1])
        return answer

    def ask(self, *words):
        with self._lock:
            self.process.stdin.write("\t".join(words) + "\n")
            self.process.stdin.flush()
            return self._take_answer()

    def read(self, reader, topic):
        self.heard[reader] = queue.Queue()
        self.ask("read", reader, topic)
        return reader


class Lost(Exception):
    """The broker did not take an event in time: it may have it."""


class Listener:
    """Takes what comes by one of the gateway's topics, in order for each key, whatever happens to the broker."""

    def __init__(self, place, stream, take, failures):
        self.take, self.failures = take, failures
        self.shop = Shop(place)
        self.stream = self.shop.read(f"{place.own}-{stream}")
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        try:
            while not self._stop.is_set():
                message = Shop.take(self.stream, 0.2)
                if message is not None:
                    self.take(json.loads(message[1]))
        except Exception as error:  # noqa: BLE001 - whatever ends a listener is a failure
            self.failures.append(repr(error))

    def stop(self):
        self._stop.set()
        self._thread.join()
        self.shop.close()


class Place:
    """Topics of its own: as good as a broker for itself."""

    password = "no password at all"
    lost = Lost
    ways = 1  # the shop's client puts all of them into one queue

    def __init__(self, broker, number):
        self.client = broker.client
        self.number = number
        self.url = f"rocketmq://{broker.names}"
        self.events, self.own = f"orders-{number}", f"holdfast-{number}"
        self.options = ("--events-from", self.events, "--publish-to", self.own)

    def open_shop(self, *keys):
        return Shop(self, *keys)

    def keep(self, _name, _key):
        """Topics keep everything for who listens later."""

    def listen(self, name, _key, take, failures):
        return Listener(self, name, take, failures)


class Broker:
    def __init__(self, name="shop", beside=None):
        """With `beside`, it shares the name server and the client of that running broker."""
        if beside is None:
            install("rocketmq", JARS)
            enter_own_network()
        self.name = name
        self.directory = WORK.new("rocketmq")
        # A broker takes the port two below its own, too, for those who publish in a hurry: that is the first one here.
        _, self.names, self.address = (cluster.new_address() for _ in range(3))
        self._numbers = itertools.count(1)
        self._log = (self.directory / "log").open("ab")
        self.process = self.client = None
        if beside is not None:
            self.names, self.client = beside.names, beside.client
        (self.directory / "conf").mkdir()
        (self.directory / "logging.xml").write_text(LOGGING)
        host, port = self.address.split(":")
        names_host, names_port = self.names.split(":")
        self._write("names", {"listenPort": names_port, "bindAddress": names_host})
        settings = {
            "brokerName": name,
            "brokerIP1": host,
            "bindAddress": host,
            "listenPort": port,
            "haListenPort": cluster.new_address().split(":")[1],
            "namesrvAddr": self.names,
            "storePathRootDir": self.directory / "store",
            "flushDiskType": "SYNC_FLUSH",
            "mappedFileSizeCommitLog": 64 << 20,
            "mappedFileSizeConsumeQueue": 60000,
            "deleteWhen": ";".join(f"{hour:02}" for hour in range(24)),
            "cleanResourceInterval": 1000,
            "diskMaxUsedSpaceRatio": 98,
            "defaultTopicQueueNums": 4,
            "brokerFastFailureEnable": "false",  # else it refuses what has waited 200 ms for a processor
            "reviveQueueNum": 1,  # a thread for each, for another way of consuming
            # For messages that come later: it takes a third of the broker's time though there are none. Without it, deleteTopic fails.
            "timerWheelEnable": "false" if beside is None else "true",
        }
        self._write("broker", settings)

    def _write(self, name, settings):
        (self.directory / name).write_text("".join(f"{key}={value}\n" for key, value in settings.items()))

    def java(self):
        """Returns the command that runs one of RocketMQ's classes."""
        at = self.directory
        return [*JAVA, f"-Drocketmq.home.dir={at}", f"-Duser.home={at}", f"-Drmq.logback.configurationFile={at}/logging.xml", "-cp", f"{JARS}/*"]

    def start(self):
        """The name server first: a broker that finds none tries again after half a minute."""
        at, java = self.directory, self.java()
        if self.client is None:
            self.client = Client(java, self.names, at / "names", self._log)
        command = [*java, "-Xms400m", "-Xmx400m", "-XX:MaxDirectMemorySize=300m", *(f"--add-opens={module}=ALL-UNNAMED" for module in OPENED)]
        self.process = spawn([*command, "org.apache.rocketmq.broker.BrokerStartup", "-c", at / "broker"], cwd=at, stdout=self._log, stderr=self._log)

    def wait_ready(self):
        wait_until(self.answers, f"RocketMQ does not answer: see {self.directory}/log", 60, pause=0.1)

    def answers(self):
        assert self.process.poll() is None, f"RocketMQ has ended: see {self.directory}/log"
        try:
            self.client.ask("send", "ready", "", "", pack("ready"))
        except Lost:
            return False
        return True

    def admin(self, command, *arguments):
        """Runs a command of mqadmin."""
        self.client.ask("admin", command, "-n", self.names, *map(str, arguments))

    def mqadmin(self):
        """Returns the command that runs mqadmin as a process. Through `admin`, sendMessage works only once."""
        return [*self.java(), "org.apache.rocketmq.tools.command.MQAdminStartup"]

    def has_topic(self, topic):
        """Returns whether the name server lists a writable queue of the topic on this broker."""
        return self.name in self.client.ask("brokers", topic)[1].split(",")

    def new_place(self):
        """The shop's topic is there, with a message that no gateway may take."""
        place = Place(self, next(self._numbers))
        self.client.ask("send", place.events, "OrderCreated", "one", pack("from before the first gateway"))
        return place

    def expire_messages(self):
        """Makes the retention delete every message so far. It takes whole files, and first runs a minute after the start."""
        directory = self.directory / "store/commitlog"
        files = list(directory.iterdir())
        while len(list(directory.iterdir())) < len(files) + 2:  # the newest file is only preallocated
            self.client.ask("batch", "ready", "", pack(b"x" * (3 << 20)))
        for file in files:
            os.utime(file, (0, 0))

    def count_deleted(self, topic):
        return int(self.client.ask("deleted", topic)[1])

    def remove_expired_queues(self, topic):
        """Makes the retention delete every message, and then removes the empty queues, such as those of the topic."""
        self.expire_messages()
        wait_until(lambda: self.count_deleted(topic) > 0, f"the messages of {topic} are not deleted", 120, pause=1)
        self.admin("cleanExpiredCQ", "-b", self.address)
        wait_until(lambda: not list(self.directory.glob(f"store/consumequeue/{topic}/*/*")), f"the queues of {topic} are not removed", 30, pause=0.2)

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
        for process in (self.client and self.client.process, self.process):
            if process is not None:
                process.kill()
                process.wait()
        self._log.close()


class Shop:
    """Publishes events as a shop's services do, and hears what of the gateway's messages fits these keys."""

    _readers = itertools.count(1)

    def __init__(self, place, *keys):
        self.place = place
        self.keys = keys
        self.unreadable = None
        self.readers = []
        self.streams = [self.read(f"{place.own}-{stream}") for stream in ("answers", "changes")] if keys else []

    def read(self, topic):
        def is_there():
            try:
                self.readers.append(self.place.client.read(f"reader-{next(self._readers)}", topic))
            except Lost:
                return False
            return True

        wait_until(is_there, f"there is no topic {topic}", 30, pause=0.2)
        return self.place.client.heard[self.readers[-1]]

    def send(self, key, body, topic=None, message_id=None, headers=()):
        text = body if isinstance(body, (str, bytes)) else json.dumps(body)
        told = {**dict(headers), **({"id": message_id} if message_id else {})}
        self.place.client.ask("send", topic or self.place.events, key, "one", pack(text), *(f"{name}={pack(value)}" for name, value in told.items()))

    def send_all(self, key, events):
        """Quickly: a batch to each queue in turn."""
        for first in range(0, len(events), AT_ONCE):
            bodies = [pack(json.dumps(event)) for event in events[first : first + AT_ONCE]]
            self.place.client.ask("batch", self.place.events, key, *bodies)

    @staticmethod
    def take(stream, timeout):
        """(tag, body, properties), or None."""
        try:
            tag, body, *pairs = stream.get(timeout=timeout)
        except queue.Empty:
            return None
        return tag, base64.b64decode(body), {name: base64.b64decode(value).decode() for name, value in (pair.split("=", 1) for pair in pairs)}

    def hear(self, count=1):
        """The next events of the gateway: [(key, what the message says)], the key as RabbitMQ has it."""
        heard = []

        def taken():
            for stream in self.streams:
                message = self.take(stream, 0.01) if len(heard) < count else None
                if message is not None:
                    tag, body, properties = message
                    event = json.loads(body)
                    assert (event["id"], event.get("event", event.get("type"))) == (properties["id"], tag), event
                    key = routing_key(tag, event["data"])
                    if any(fits(pattern, key) for pattern in self.keys):
                        heard.append((key, event))
            return len(heard) == count

        wait_until(taken, lambda: f"{count} messages came: {heard}", 20)
        return heard

    def take_unreadable(self):
        """(body, reason, properties, id) of the next one that was put aside, or None."""
        self.unreadable = self.unreadable or self.read(f"{self.place.own}-unreadable")
        message = self.take(self.unreadable, 2)
        return message and (message[1], message[2]["x-holdfast-reason"], message[2], message[2].get("id"))

    def close(self):
        while self.readers:
            self.place.client.ask("close", self.readers.pop())
