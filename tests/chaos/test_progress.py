"""Commands keep being answered while a disk stalls or a node runs twice, and a leader that never resigns is caught."""

import re
import sys

import chaos

SCENARIO = ("--workload", "orders", "--seed", "1", "--time", "60s", "--nodes", "3", "--clients", "10", "--rate", "200")


def main():
    chaos.skip_unless_possible()
    store = chaos.fresh_store("progress")
    status, output = chaos.run(store, *SCENARIO, "--nemesis", "disk-stall,clone", timeout=300)
    print(output)
    if status != 0:
        return status
    logs = "".join(log.read_text() for log in store.rglob("n[0-9]*.log"))
    for expected in ('"event":"resigned"', "runs twice"):
        if expected not in logs:
            sys.exit(f"no node logged {expected}")
    _, output = chaos.run(store, *SCENARIO, "--nemesis", "disk-stall", "--planted", "stalled-leads-on", timeout=300)
    print(output)
    return 0 if re.search(r"(?m)^recovery +invalid", output) else "the planted bug was not caught"


if __name__ == "__main__":
    sys.exit(main())
