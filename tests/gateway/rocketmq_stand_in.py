"""A name server and brokers that speak as much of RocketMQ's protocol as a gateway does, in threads of the test's own. Several real brokers would
take a minute of a processor to start, and can't be told to misbehave."""

import collections
import contextlib
import json
import socket
import struct
import threading
import time
import zlib

import gateways  # noqa: F401 - first: it finds the integration tests' modules
import cluster

PULL, GET_OFFSET, SET_OFFSET, MAKE_TOPIC, GET_END, GET_BEGIN, HEARTBEAT, GET_MEMBERS = 11, 14, 15, 17, 30, 31, 34, 38
GET_ROUTE, GET_CLUSTER, SEND_BATCH = 105, 106, 320
NO_PERMISSION, NO_TOPIC, OFFSET_MOVED, NO_OFFSET = 16, 17, 21, 22
AT_ONCE = 32  # messages in the answer to a pull

Message = collections.namedtuple("Message", "body properties flags age_s", defaults=(b"", 0, 0))


def answer(connection, request, code=0, body=b"", **fields):
    header = json.dumps({"code": code, "flag": 1, "opaque": request["opaque"], "extFields": {name: str(value) for name, value in fields.items()}})
    body = body if isinstance(body, bytes) else json.dumps(body).encode()
    with contextlib.suppress(OSError):
        connection.sendall(struct.pack(">II", 4 + len(header) + len(body), len(header)) + header.encode() + body)


class Server:
    """`take` has each request, one at a time among all servers with this lock."""

    def __init__(self, lock):
        self.address = cluster.new_address()
        self.lock = lock
        self.runs = True
        self.connections = set()
        host, port = self.address.split(":")
        self._listener = socket.create_server((host, int(port)))
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        with self._listener, contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(self._listener.accept()[0],), daemon=True).start()

    def _serve(self, connection):
        with self.lock:
            self.connections.add(connection)
        with connection, connection.makefile("rb") as stream:
            with contextlib.suppress(OSError, struct.error):
                while self.runs:
                    whole, head = struct.unpack(">II", stream.read(8))
                    request, body = json.loads(stream.read(head)), stream.read(whole - 4 - head)
                    with self.lock:
                        self.take(connection, request, request["extFields"], body)
            with self.lock:
                self.connections.remove(connection)

    def leave(self):
        """It keeps what it has, for when `runs` is set again."""
        with self.lock:
            self.runs = False
            for connection in self.connections:
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    def stop(self):
        self.leave()
        self._listener.shutdown(socket.SHUT_RDWR)


class Broker(Server):
    def __init__(self, lock, name):
        self.name = name
        self.topics = {}  # name -> what the name server tells of it
        self.queues = collections.defaultdict(list)  # (topic, number) -> messages
        self.begins = collections.Counter()  # (topic, number) -> so many of them are deleted
        self.withheld = collections.Counter()  # (topic, number) -> so many of the newest are not given yet
        self.offsets = {}
        self.members = {}  # connection -> (group, id)
        self.strangers = []  # are told as members of every group
        self.deaf = set()  # connections on which nothing is answered
        self.allows = lambda _topic: True  # the ACL
        self.allows_new_topics = True
        self.is_before_4_9_4 = False
        self.pulls = []  # that wait for a message
        super().__init__(lock)

    def make(self, topic, queues=1, **told):
        self.topics[topic] = {"brokerName": self.name, "perm": 6, "readQueueNums": queues, "writeQueueNums": queues, **told}

    def put(self, topic, event, queue=0, packed=False, tag=None):
        body = json.dumps(event).encode()
        properties = f"TAGS\x01{tag}\x02".encode() if tag else b""
        with self.lock:
            self.queues[topic, queue].append(Message(zlib.compress(body), properties, 1) if packed else Message(body, properties))
            self._answer_pulls()

    def remove_expired_queues(self, *topics):
        """Like the retention followed by `mqadmin cleanExpiredCQ`: the queues begin at 0 again, and the offsets stay."""
        with self.lock:
            for queue in [queue for queue in self.queues if queue[0] in topics]:
                del self.queues[queue], self.begins[queue]
            self._answer_pulls()

    def bodies(self, topic):
        """[(queue, body)]"""
        with self.lock:
            return [(queue, each.body) for (name, queue), messages in self.queues.items() if name == topic for each in messages]

    def _answer_pulls(self):
        waiting, self.pulls = self.pulls, []
        for connection, request, queue, first in waiting:
            if first < self.begins[queue]:
                answer(connection, request, OFFSET_MOVED, nextBeginOffset=self.begins[queue])
                continue
            if first > len(self.queues[queue]):
                answer(connection, request, OFFSET_MOVED, nextBeginOffset=0 if self.is_before_4_9_4 else len(self.queues[queue]))
                continue
            messages = self.queues[queue][first : min(first + AT_ONCE, len(self.queues[queue]) - self.withheld[queue])]
            if not messages:
                self.pulls.append((connection, request, queue, first))
                continue
            stored = b""
            for offset, each in enumerate(messages, first):
                rest = struct.pack(">16xq8xI16xq20xI", offset, each.flags, int((time.time() - each.age_s) * 1000), len(each.body)) + each.body
                rest += struct.pack(">BH", 0, len(each.properties)) + each.properties
                stored += struct.pack(">I", 4 + len(rest)) + rest
            answer(connection, request, body=stored, nextBeginOffset=first + len(messages), maxOffset=len(self.queues[queue]))

    def _store(self, queue, batch):
        while batch:
            size, length = struct.unpack_from(">I12xI", batch)
            self.queues[queue].append(Message(batch[20 : 20 + length], batch[22 + length : size]))
            batch = batch[size:]

    def take(self, connection, request, fields, body):
        code, group = request["code"], fields.get("consumerGroup")
        queue = (fields.get("topic"), int(fields.get("queueId", 0)))
        told = {}
        if connection in self.deaf:
            return
        topics = [fields["topic"]] if "topic" in fields else []
        if code == HEARTBEAT:
            topics = [each["topic"] for consumer in json.loads(body).get("consumerDataSet", ()) for each in consumer["subscriptionDataSet"]]
        if not all(map(self.allows, topics)) or (code == MAKE_TOPIC and not self.allows_new_topics):
            answer(connection, request, NO_PERMISSION)
            return
        if code == PULL:
            self.pulls.append((connection, request, queue, int(fields["queueOffset"])))
        elif code == SEND_BATCH:
            self._store((fields["b"], int(fields["e"])), body)
        elif code == GET_OFFSET:
            # Like a real broker, it answers 0 without a committed offset, unless messages were deleted.
            has_offset = (group, queue) in self.offsets or self.begins[queue] == 0
            told = {"offset": self.offsets.get((group, queue), 0)} if has_offset else {"code": NO_OFFSET}
        elif code == SET_OFFSET:
            self.offsets[group, queue] = int(fields["commitOffset"])
        elif code in (GET_BEGIN, GET_END):
            told = {"offset": self.begins[queue] if code == GET_BEGIN else len(self.queues[queue])}
        elif code == MAKE_TOPIC:
            self.make(fields["topic"], int(fields["writeQueueNums"]))
        elif code == HEARTBEAT:
            beat = json.loads(body)
            self.members.update({connection: (each["groupName"], beat["clientID"]) for each in beat.get("consumerDataSet", ())})
        elif code == GET_MEMBERS:
            ids = [own for each, (of, own) in self.members.items() if of == group and each in self.connections]
            told = {"body": {"consumerIdList": self.strangers + ids}}
        if code != PULL:
            answer(connection, request, **told)
        self._answer_pulls()


class Names(Server):
    """It tells of the brokers that run, in the order of `brokers`."""

    def __init__(self, count):
        lock = threading.RLock()
        self.brokers = [Broker(lock, f"broker-{number}") for number in range(count)]
        self.asked = collections.defaultdict(set)  # by topic: the connections that have asked where it is
        super().__init__(lock)

    def take(self, connection, request, fields, _body):
        running = {each.name: {"brokerName": each.name, "brokerAddrs": {"0": each.address}} for each in self.brokers if each.runs}
        if request["code"] == GET_CLUSTER:
            answer(connection, request, body={"brokerAddrTable": running})
            return
        self.asked[fields["topic"]].add(connection)
        queues = [each.topics[fields["topic"]] for each in self.brokers if each.runs and fields["topic"] in each.topics]
        answer(connection, request, 0 if queues else NO_TOPIC, {"brokerDatas": list(running.values()), "queueDatas": queues})

    def bodies(self, topic):
        """[((broker, queue), body)]"""
        return [((each.name, queue), body) for each in self.brokers for queue, body in each.bodies(topic)]

    def stop(self):
        for each in self.brokers:
            each.stop()
        super().stop()
