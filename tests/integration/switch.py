"""A TCP address whose new connections go wherever a test says, like a name that resolves differently for each caller."""

import contextlib
import socket
import threading

from cluster import new_address


def _split(address):
    host, _, port = address.rpartition(":")
    return host, int(port)


class Switch:
    def __init__(self, target):
        self.target = target  # of new connections; established ones stay
        self.address = new_address()
        self.connections = 0
        self._listener = socket.create_server(_split(self.address))
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):  # it was closed
            while True:
                near, _ = self._listener.accept()
                self.connections += 1
                threading.Thread(target=self._serve, args=[near, self.target], daemon=True).start()

    def _serve(self, near, target):
        with near, contextlib.suppress(OSError), socket.create_connection(_split(target)) as far:
            back = threading.Thread(target=self._carry, args=[far, near], daemon=True)
            back.start()
            self._carry(near, far)
            back.join()

    @staticmethod
    def _carry(source, sink):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)


def advertise_switches(test, cluster):
    """Before the cluster starts: each node advertises a switch that leads to it. Returns them by node."""
    switches = {node: Switch(node.client_address) for node in cluster.nodes}
    for node, switch in switches.items():
        test.addCleanup(switch.close)
        node.told += ["--advertise-client", switch.address]
    return switches
