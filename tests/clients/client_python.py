#!/usr/bin/python3
"""Runs a test that imports the Python client, which needs a later Python than Debian's.

usage: client_python.py PROGRAM [ARGUMENT...]
"""

import os
import sys

import prepare

import tools

if __name__ == "__main__":
    python = tools.python_with(*prepare.PYTHON_PACKAGES)
    os.execv(python, [python, *sys.argv[1:]])
