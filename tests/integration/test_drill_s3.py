#!/usr/bin/python3
"""The drill of test_drill.py against a real S3 server, which is killed too."""

import harness  # first: it finds grpcio and the stubs

# isort: split

from archives import S3Server
from harness import WORK
from test_drill import Drill


class Bucket(Drill):
    def test_the_site_is_lost(self) -> None:
        server = S3Server(WORK.new("s3"))
        self.addCleanup(server.kill)
        server.start()
        self.drill(server.url("drill"), server)


if __name__ == "__main__":
    harness.main()
