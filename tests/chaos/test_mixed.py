"""A run with all faults that this machine can do, of several workloads at once, in TLS, from a fresh seed: it must be valid."""

import sys

import chaos


def main(duration):
    chaos.skip_unless_possible()
    words = ("--workload", "mixed", "--time", duration, "--nodes", "3", "--rate", chaos.RATE, "--tls")
    status, output = chaos.run(chaos.fresh_store(f"mixed-{duration}"), *words, timeout=340)
    print(output)
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
