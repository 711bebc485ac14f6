"""A TCP proxy with an unlimited buffer, which a test can slow down or block like a firewall."""

import contextlib
import queue
import socket
import threading
import time

from cluster import new_address

CHUNK_BYTES = 16384


def _split(address):
    host, _, port = address.rpartition(":")
    return host, int(port)


def _start(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


class Link:
    def __init__(self, target):
        self.target = target
        self.address = new_address()
        self.bytes_per_second = None  # of each connection, toward the target
        self.bytes_per_second_back = None
        self.delay = 0  # in seconds, toward the target
        self.sent_bytes = 0  # toward the target, including those that are still buffered
        self.forget_traffic()
        self._forgotten = set()
        self._is_rejecting = False
        self._is_open = threading.Event()
        self._is_open.set()
        self._sockets = set()
        self._listener = socket.create_server(_split(self.address))
        _start(self._accept)

    def forget_traffic(self):
        self.traffic_back = []  # the time and the size of each chunk that was delivered from the target
        self.max_queued_back = 0  # the most bytes of one connection that waited for bytes_per_second_back

    def drop(self):
        """Nothing passes, and nobody is told."""
        self._is_open.clear()

    def forget_connections(self):
        """Nothing passes on the open connections, as after the restart of a firewall. New connections work."""
        self._forgotten |= self._sockets

    def reject(self):
        """All connections are closed at once, including new ones."""
        self._is_rejecting = True
        for each in self._sockets.copy():
            with contextlib.suppress(OSError):  # it has just been closed
                each.shutdown(socket.SHUT_RDWR)

    def open(self):
        self._is_rejecting = False
        self._is_open.set()

    def close(self):
        self.reject()
        self._is_open.set()
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):  # the listener was closed
            while True:
                _start(self._serve, self._listener.accept()[0])

    def _serve(self, near):
        with near, contextlib.suppress(OSError):
            self._sockets.add(near)
            self._is_open.wait()
            if not self._is_rejecting:
                with socket.create_connection(_split(self.target)) as far:
                    back = _start(self._carry, far, near, False)
                    self._carry(near, far, True)
                    back.join()
        self._sockets.discard(near)

    def _carry(self, source, sink, is_forward):
        chunks = queue.SimpleQueue()
        reader = _start(self._read, source, chunks, is_forward)
        due = 0
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for earliest, data in iter(chunks.get, None):
                self._is_open.wait()
                rate = self.bytes_per_second if is_forward else self.bytes_per_second_back
                due = max(due, earliest) + (len(data) / rate if rate else 0)
                if rate and not is_forward:
                    self.max_queued_back = max(self.max_queued_back, (due - earliest) * rate)
                if (pause := due - time.monotonic()) > 0:
                    time.sleep(pause)
                if self._forgotten.isdisjoint((source, sink)):
                    sink.sendall(data)
                    if not is_forward:
                        self.traffic_back.append((time.monotonic(), len(data)))
            sink.shutdown(socket.SHUT_WR)
        reader.join()

    def _read(self, source, chunks, is_forward):
        with contextlib.suppress(OSError):
            while data := source.recv(CHUNK_BYTES):
                if is_forward:
                    self.sent_bytes += len(data)
                chunks.put((time.monotonic() + (self.delay if is_forward else 0), data))
        chunks.put(None)


def link_peer_ports(cluster, nodes):
    """Call it before the cluster starts. The peers reach each of these nodes through a link. Returns the links."""
    links = {node: Link(node.peer_address) for node in nodes}
    members = ",".join(f"{n.id}={links[n].address if n in links else n.peer_address}" for n in cluster.nodes)
    for node in cluster.nodes:
        node.told = ["--id", node.id, "--initial-cluster", members]
    for node, link in links.items():
        node.told += ["--peer-address", node.peer_address, "--advertise-peer", link.address]
    return list(links.values())


def firewall_client_ports(test, cluster):
    """Call it before the cluster starts. Each node advertises a link to its client port. Returns them by node."""
    links = {node: Link(node.client_address) for node in cluster.nodes}
    for node, link in links.items():
        test.addCleanup(link.close)
        node.told += ["--advertise-client", link.address]
    return links
