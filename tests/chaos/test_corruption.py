"""A short run in which state files are corrupted and nodes are killed. It must be valid and include a repair."""

import sys

import chaos


def main():
    chaos.skip_unless_possible()
    store = chaos.fresh_store("corruption")
    words = ("--workload", "mixed", "--nemesis", "corrupt-state", "--time", "20s", "--nodes", "3", "--rate", chaos.RATE)
    status, output = chaos.run(store, *words, timeout=200)
    print(output)
    if status == 0 and not any('"event":"damage"' in log.read_text() for log in store.rglob("n[0-9]*.log")):
        sys.exit("no node reported damage")
    return status


if __name__ == "__main__":
    sys.exit(main())
