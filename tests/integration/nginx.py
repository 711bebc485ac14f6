"""Runs nginx for one test."""

import os
import shutil
import socket

import harness

PROGRAM = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
CONFIGURATION = """
daemon off;
master_process off;
pid nginx.pid;
error_log error.log;
events {{}}
http {{
    access_log off;
    {temporary_paths}
    {http}
}}
"""


def require():
    if PROGRAM is None:
        harness.skip_program("nginx is missing: apt-get install nginx")


def _is_listening(address):
    host, _, port = address.rpartition(":")
    with socket.socket() as probe:
        return probe.connect_ex((host, int(port))) == 0


def start(test, http, *addresses):
    """Starts nginx with this content of the http block, and waits for the addresses. Returns its directory."""
    directory = harness.WORK.new("nginx")
    log = directory / "error.log"
    log.touch()
    paths = " ".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (directory / "nginx.conf").write_text(CONFIGURATION.format(temporary_paths=paths, http=http))
    process = harness.spawn([PROGRAM, "-p", directory, "-c", "nginx.conf", "-e", log])
    test.enterContext(process)
    test.addCleanup(process.kill)
    harness.wait_until(lambda: all(map(_is_listening, addresses)), log.read_text)
    return directory
