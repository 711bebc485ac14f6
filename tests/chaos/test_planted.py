#!/usr/bin/python3
"""test_planted.py [--only BUG,...] [--beside N] [--seed S]: bugs planted into real nodes turn the checkers red that are meant for them.

For each bug below a short run on nodes that have it (holdfastd-planted): it must be invalid, by one of the checkers named. A bug that shows itself
by chance only is looked for in several runs, seed after seed. That such runs are valid without a bug is what the other runs show. TAP, one test a
bug, with the checkers that were red and the time that it took. Runs live in namespaces of their own, so they go side by side.

Of the simulator's list these are the ones that make sense on real processes: what the client library makes good by asking again (unknown-as-failed)
is the simulator's alone.
"""

import argparse
import concurrent.futures
import dataclasses
import re
import subprocess
import sys
import time

import chaos

RUN_SECONDS = 150  # no run takes as long; one that does has failed


@dataclasses.dataclass
class Planted:
    """What is run, and which checkers may catch it."""

    workload: str
    nemesis: str
    seconds: int
    checkers: tuple
    clients: int = 10
    rate: int = 400
    runs: int = 1  # until it is caught


CAUGHT = {
    # A leader that is cut off goes on acknowledging, and nobody ever hears of it.
    "ack-before-quorum": Planted("orders", "partition-leader", 15, ("witness", "acknowledged")),
    # Old values, from whoever is asked; from a leader that is none any more; before what was asked for.
    "stale-read": Planted("queries", "partition-leader", 12, ("stale", "witness"), runs=3),
    "read-unconfirmed": Planted("orders", "pause-leader", 15, ("stale", "witness"), clients=12, runs=3),
    "min-index-ignored": Planted("queries", "kill-one", 10, ("stale",)),
    # Done twice.
    "no-deduplication": Planted("idempotency", "none", 8, ("acknowledged", "witness")),
    "hold-leak-on-replay": Planted("idempotency", "none", 8, ("conservation", "oversell", "witness")),
    # What the default workload adds to its orders: duplicates in one entry and after a restart, short holds, reads from a joining member.
    "duplicate-in-entry": Planted("retail", "none", 10, ("acknowledged", "witness"), runs=2),
    "restart-purges-requests": Planted("retail", "power-cut-all", 20, ("acknowledged", "witness"), runs=3),
    "credit-in-seconds": Planted("retail", "kill-leader", 35, ("expiry",), runs=3),
    "standby-reads-locally": Planted("retail", "member-grow", 12, ("stale", "witness"), runs=3),
    # Half an order. The nodes stop within a second, when they find their state inconsistent, so only a few reads can show it.
    "skipped-line": Planted("torn", "none", 8, ("witness", "conservation"), runs=5),
    # Orders that are edited, sold at once, called off and held for longer, all in words only.
    "edit-gives-nothing-back": Planted("checkout", "none", 8, ("witness",)),
    "sale-stays-on-hand": Planted("checkout", "none", 8, ("witness", "rows")),
    "cancel-keeps-sale": Planted("checkout", "none", 8, ("witness", "acknowledged")),
    "extend-forgotten": Planted("checkout", "none", 15, ("witness",)),
    # Replicas that go by their own clocks: whoever compares their states sees it, the run or they themselves, who stop.
    "local-clock-expiry": Planted("expiry", "clock-jump", 15, ("digests", "logs")),
    # The power goes, and what was acknowledged goes with it; or a node finds that its state is ahead of its log, and does not start.
    "log-not-synced": Planted("orders", "power-cut-all", 15, ("acknowledged", "witness", "recovery")),
    # A digest that does not fit the records.
    "digest-keeps-replaced": Planted("orders", "none", 8, ("digests",)),
    # Half of a batch; units out of nowhere; what comes late, and what was sold already.
    "batch-not-undone": Planted("batches", "none", 5, ("witness", "rows")),
    "transfer-stays-on-its-way": Planted("transfers", "none", 5, ("witness", "transfers")),
    "late-attempt-counts": Planted("undone", "none", 5, ("witness",)),
    "sold-and-replaced": Planted("fulfilment", "none", 5, ("witness",)),
    # An order is refused, and granted when an earlier attempt arrives. It needs many who try: few of them are late, refused, and lucky;
    # the fewer, the slower the machine is.
    "resent-forgotten": Planted("flash", "links-late", 25, ("witness",), clients=40, rate=600, runs=5),
}


def verdicts(output):
    """{checker: verdict} of a run's summary."""
    return dict(re.findall(r"^([a-z]+) +(valid|invalid|unknown|skipped)\b", output, re.MULTILINE))


def run(bug, planted, seed, store):
    """(checkers that were red, what the run said)"""
    try:
        status, said = chaos.run(
            store, "--planted", bug, "--workload", planted.workload, "--nemesis", planted.nemesis, "--time", f"{planted.seconds}s",
            "--nodes", "3", "--clients", str(planted.clients), "--rate", str(planted.rate), "--seed", str(seed), timeout=RUN_SECONDS,
        )  # fmt: skip
    except subprocess.TimeoutExpired as error:
        return (), f"{error}"
    red = tuple(name for name, verdict in verdicts(said).items() if verdict == "invalid")
    return red if status == 1 else (), said


def hunt(bug, planted, seed, store):
    """(checkers that were red in the last run, seconds, what all runs said)"""
    begun = time.monotonic()
    said = []
    for number in range(planted.runs):
        red, words = run(bug, planted, seed + number, store)
        said.append(words)
        if set(red) & set(planted.checkers):
            break
    return red, time.monotonic() - begun, "\n".join(said)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", help="these bugs, separated by commas")
    parser.add_argument("--beside", type=int, default=3, help="so many runs side by side")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    chaos.skip_unless_possible()
    chosen = arguments.only.split(",") if arguments.only else list(CAUGHT)
    store = chaos.fresh_store("planted")
    print(f"1..{len(chosen)}", flush=True)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(arguments.beside) as pool:
        runs = [pool.submit(hunt, bug, CAUGHT[bug], arguments.seed, store) for bug in chosen]
        for number, (bug, future) in enumerate(zip(chosen, runs), 1):
            red, seconds, said = future.result()
            meant = [name for name in red if name in CAUGHT[bug].checkers]
            failed += not meant
            print(f"{'ok' if meant else 'not ok'} {number} - {bug}: {', '.join(red) or 'nothing'} in {seconds:.0f} s", flush=True)
            if not meant:
                print("\n".join(f"# {line}" for line in said.splitlines()), flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
