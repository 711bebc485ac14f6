"""Tells the gate from the full test run, and chooses seeds (docs/internals/testing.md)."""

import os
import sys

FULL = os.environ.get("HOLDFAST_TEST_FULL") == "1"


def timing(case):
    """Marks a unittest case whose subject is elapsed time. Only the full run includes it."""
    return case if FULL else None


def seed(default):
    """Returns HOLDFAST_TEST_SEED and prints it if it is set, and otherwise the fixed default."""
    text = os.environ.get("HOLDFAST_TEST_SEED")
    if not text:
        return default
    if not (text.isascii() and text.isdigit() and int(text) < 2**31):
        sys.exit(f"HOLDFAST_TEST_SEED is {text!r}; expected a decimal number below 2^31")
    print(f"# HOLDFAST_TEST_SEED={text}", flush=True)
    return int(text)
