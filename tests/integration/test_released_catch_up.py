#!/usr/bin/python3
"""A follower of the previous release catches up over a narrow link within the same bounds as a new one."""

import harness  # first: it finds grpcio and the stubs

# isort: split
import released
from catch_up import CatchUpCase


class Followers(CatchUpCase):
    def test_a_feed_at_20_mbit(self):
        old = released.holdfastd()
        cluster = self.open_cluster(1, program=old)  # keeps a ledger version that both releases support
        leader = cluster.leader()
        self.stop(leader)
        leader.program = harness.HOLDFASTD
        leader.start()
        cluster.wait_ready()
        standbys = [self.add_standby(cluster, 2, old), self.add_standby(cluster, 3)]
        last_indexes = [self.stop(standby) for standby, _ in standbys]
        self.feed(leader, 100_000)
        for (standby, link), after in zip(standbys, last_indexes, strict=True):
            self.check_catch_up(leader, standby, link, after, self.restart(standby, link, 20))


if __name__ == "__main__":
    harness.main()
