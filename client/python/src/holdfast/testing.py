"""A throwaway Holdfast node for tests. With pytest, use the fixture `holdfast_client` instead.

with holdfast.testing.Node() as node, holdfast.Client(node.address) as ledger:
    ledger.set_stock(sku="TEAPOT", on_hand=3)
"""

import importlib.util
import os
import selectors
import shutil
import subprocess

__all__ = ["Node", "NodeError"]

_START_SECONDS = 60


class NodeError(RuntimeError):
    """The node's program was not found, or did not start."""


def _find_program() -> str:
    if configured := os.environ.get("HOLDFASTD"):
        return configured
    if importlib.util.find_spec("holdfast_server") is not None:
        return str(importlib.import_module("holdfast_server").program("holdfastd"))
    if found := shutil.which("holdfastd"):
        return found
    raise NodeError("cannot find holdfastd. Install the holdfast-server wheel, put holdfastd on the PATH, or set HOLDFASTD to its path")


class Node:
    """An empty single-node cluster on a free port. It serves when the constructor returns, and ends with this process at the latest.

    options: additional arguments for holdfastd, such as "--log-level", "info". The node logs to this process's standard error.

    program: the path of holdfastd. By default it is $HOLDFASTD, the one in the package holdfast-server, or the one on the PATH.
    """

    def __init__(self, *options: str, program: str | os.PathLike[str] | None = None) -> None:
        path = _find_program() if program is None else os.fspath(program)
        try:
            # The node exits when its standard input ends.
            self._process = subprocess.Popen([path, "--ephemeral", *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        except OSError as error:
            raise NodeError(f"cannot run {path}: {error.strerror}") from error
        try:
            self.address = self._read_address(path)
        except BaseException:
            self.stop()
            raise

    def _read_address(self, path: str) -> str:
        assert self._process.stdout is not None
        with selectors.DefaultSelector() as selector:
            selector.register(self._process.stdout, selectors.EVENT_READ)
            if not selector.select(_START_SECONDS):
                raise NodeError(f"{path} was not ready within {_START_SECONDS} s")
        line: str = self._process.stdout.readline()
        if not line:
            raise NodeError(f"{path} exited with status {self._process.wait()} before it was ready; its standard error has the reason")
        return line.strip()

    def stop(self) -> None:
        """Stops the node and removes its data. Stopping it again has no effect."""
        with self._process:  # closes the pipes and waits
            self._process.terminate()  # a forked process may hold the pipe open

    def __enter__(self) -> Node:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
