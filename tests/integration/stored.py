"""Helpers for the tests that open recorded data directories."""

import datetime
import fcntl
import os
import pathlib
import tarfile
import tempfile
import time

import harness
from harness import WORK

PORT = 23000  # the stored clusters have their members' addresses in their logs


class StoredCase(harness.TestCase):
    def unpack(self, archive: pathlib.Path) -> pathlib.Path:
        directory = WORK.new("stored")
        with tarfile.open(archive) as file:
            file.extractall(directory)
        return directory

    def clock_of(self, fixture: pathlib.Path) -> dict[str, str]:
        """Returns the environment that sets a node's clock to a minute after the fixture was written."""
        written = datetime.datetime.fromisoformat((fixture / "clock").read_text().strip() + "+00:00")
        clock = WORK.new("clock") / "offset"
        clock.write_text(str(int((written.timestamp() + 60 - time.time()) * 1000)))
        return {"HOLDFAST_TEST_CLOCK_FILE": str(clock)}

    def reserve_port(self) -> None:
        """Waits for other tests that use these ports: test_playground.py takes the same lock."""
        directory = pathlib.Path(tempfile.gettempdir()) / f"holdfast-ports-{os.getuid()}"
        directory.mkdir(exist_ok=True)
        fcntl.flock(self.enterContext((directory / str(PORT)).open("w")), fcntl.LOCK_EX)
