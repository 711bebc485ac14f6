"""Commands keep being answered while a firewall blocks the leader's client port."""

import sys

import chaos

SCENARIO = ("--workload", "orders", "--seed", "1", "--time", "30s", "--nodes", "3", "--clients", "10", "--rate", "200")


def main():
    chaos.skip_unless_possible()
    store = chaos.fresh_store("client-port")
    status, output = chaos.run(store, *SCENARIO, "--nemesis", "client-port", timeout=300)
    print(output)
    if status != 0:
        return status
    logs = "".join(log.read_text() for log in store.rglob("n[0-9]*.log"))
    return 0 if "no other voter could reach its client port" in logs else "no leader stepped down"


if __name__ == "__main__":
    sys.exit(main())
