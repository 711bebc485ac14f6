"""Admin requests of Kafka's protocol that Debian's confluent-kafka is too old for."""

import hashlib
import os
import socket
import struct

import gateways  # noqa: F401 - first: it finds the integration tests' modules

# isort: split
from harness import seconds

DELETE_RECORDS, CREATE_ACLS, DELETE_GROUPS, ALTER_SCRAM_CREDENTIALS = 21, 30, 42, 51
TOPIC, GROUP = 2, 3
READ, WRITE, CREATE, DESCRIBE = 3, 4, 5, 8
LITERAL, PREFIXED = 3, 4
ALLOW = 3
SCRAM_MECHANISMS = {"sha256": 1, "sha512": 2}
SCRAM_ITERATIONS = 4096


def _string(text):
    return struct.pack(">h", len(text)) + text.encode()


def _compact(data):
    assert len(data) < 127
    return bytes([len(data) + 1]) + data


def _ask(address, api, version, body):
    """Returns the reply after its correlation id."""
    host, port = address.split(":")
    request = struct.pack(">hhi", api, version, 0) + _string("tests") + body
    with socket.create_connection((host, int(port)), seconds(20)) as connection, connection.makefile("rb") as reply:
        connection.sendall(struct.pack(">i", len(request)) + request)
        return reply.read(struct.unpack(">i", reply.read(4))[0])[4:]


def allow(address, user, kind, name, *operations):
    """A name that ends with * is a prefix."""
    resource = bytes([kind]) + _string(name.rstrip("*")) + bytes([PREFIXED if name.endswith("*") else LITERAL])
    for operation in operations:
        acl = resource + _string(f"User:{user}") + _string("*") + bytes([operation, ALLOW])
        reply = _ask(address, CREATE_ACLS, 1, struct.pack(">i", 1) + acl)
        assert struct.unpack_from(">4xih", reply) == (1, 0), reply


def delete_records(address, topic, partitions):
    """Moves the start of each partition's log to its end, as retention does."""
    for partition in range(partitions):
        body = struct.pack(">i", 1) + _string(topic) + struct.pack(">iiqi", 1, partition, -1, 20_000)
        reply = _ask(address, DELETE_RECORDS, 1, body)
        assert reply.endswith(b"\0\0"), reply


def delete_group(address, group):
    reply = _ask(address, DELETE_GROUPS, 1, struct.pack(">i", 1) + _string(group))
    assert reply.endswith(b"\0\0"), reply


def add_scram_user(address, user, password, digest):
    salt = os.urandom(16)
    salted = hashlib.pbkdf2_hmac(digest, password.encode(), salt, SCRAM_ITERATIONS)
    name = _compact(user.encode())
    credential = name + struct.pack(">bi", SCRAM_MECHANISMS[digest], SCRAM_ITERATIONS)
    credential += _compact(salt) + _compact(salted)
    # No header tags, no deletions, one upsertion without tags, no tags.
    reply = _ask(address, ALTER_SCRAM_CREDENTIALS, 0, b"\0\1\2" + credential + b"\0\0")
    assert reply[5:].startswith(b"\2" + name + b"\0\0"), reply
