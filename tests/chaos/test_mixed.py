"""A run with all faults that this machine can do, of the given workload, in TLS, from a fresh seed: it must be valid."""

import sys

import chaos


def main(workload, duration):
    chaos.skip_unless_possible()
    words = ("--workload", workload, "--time", duration, "--nodes", "3", "--rate", chaos.RATE, "--tls")
    status, output = chaos.run(chaos.fresh_store(f"{workload}-{duration}"), *words, timeout=340)
    print(output)
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
