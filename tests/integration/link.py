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
        self._is_rejecting = False
        self._is_open = threading.Event()
        self._is_open.set()
        self._sockets = set()
        self._listener = socket.create_server(_split(self.address))
        _start(self._accept)

    def drop(self):
        """Nothing passes, and nobody is told."""
        self._is_open.clear()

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

    def _carry(self, source, sink, is_limited):
        chunks = queue.SimpleQueue()
        reader = _start(self._read, source, chunks)
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := chunks.get():
                self._is_open.wait()
                if is_limited and (rate := self.bytes_per_second):
                    time.sleep(len(data) / rate)
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)
        reader.join()

    @staticmethod
    def _read(source, chunks):
        with contextlib.suppress(OSError):
            while data := source.recv(CHUNK_BYTES):
                chunks.put(data)
        chunks.put(b"")


def firewall_client_ports(test, cluster):
    """Call it before the cluster starts. Each node advertises a link to its client port. Returns them by node."""
    links = {node: Link(node.client_address) for node in cluster.nodes}
    for node, link in links.items():
        test.addCleanup(link.close)
        node.told += ["--advertise-client", link.address]
    return links
