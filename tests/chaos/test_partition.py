"""A short run with a fixed seed in which the leader is partitioned. It must be valid.

The runner extends it until it has enough operations and a partition that dropped packets, so a busy machine makes it
longer but not inconclusive.
"""

import re
import sys

import chaos


def main():
    chaos.skip_unless_possible()
    store = chaos.fresh_store("partition")
    scenario = ("--workload", "orders", "--nemesis", "partition-leader", "--seed", "1", "--time", "15s")
    status, output = chaos.run(store, *scenario, "--nodes", "3", "--clients", "10", "--rate", "200", timeout=80)
    print(output)
    if status != 0:
        return status
    history = (store / "latest" / "history.edn").read_text()
    if not re.search(r":f :stop-partition-leader.* :packets [1-9]", history):
        sys.exit("no partition dropped a packet")
    return 0


if __name__ == "__main__":
    sys.exit(main())
