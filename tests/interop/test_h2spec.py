#!/usr/bin/python3
"""h2spec against a node's port: what HTTP/2 asks of a server that is spoken to wrongly."""

import pathlib
import re
import subprocess
import sys

import tools

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "integration"))
import harness  # noqa: E402

PATIENCE = 20  # seconds for each answer: nothing that is asked for takes that long on a machine that is not busy

# Cases that are not run, and why. The first fails for good, and the others are ignored on purpose, or by nghttp2.
CLOSED = "frames on a stream that is closed are ignored, for they may have been under way when it was"
PRIORITIES = "priorities are ignored unread, as SETTINGS_NO_RFC7540_PRIORITIES says"
ANSWERED = "a POST without a content type is answered by its headers, whatever comes after them"
LEFT = {
    "http2/3.5/2": "what is no HTTP/2 is answered in HTTP/1.1, and the connection ends",
    "http2/5.1/8": CLOSED,
    "http2/5.1/9": CLOSED,
    "http2/5.1/11": CLOSED,
    "http2/5.1/12": CLOSED,
    "http2/5.1.1/2": CLOSED,
    "http2/5.3.1/2": PRIORITIES,
    "http2/6.1/2": ANSWERED,
    "http2/6.1/3": ANSWERED,
    "http2/6.3/1": PRIORITIES,
    "http2/8.1/1": ANSWERED,
    "http2/8.1.2.1/3": ANSWERED,
    "http2/8.1.2.6/1": ANSWERED,
    "http2/8.1.2.6/2": ANSWERED,
}

# Most faults are to be found while a stream is open: so it is one that does not end. These want an answer that does.
OPEN = "/grpc.health.v1.Health/Watch"
WHOLE = "/"
ON_WHOLE = ("generic/", "hpack/", "http2/5.1/13", "http2/6.5.3/", "http2/6.9.1/1", "http2/6.9.2/")


def all_cases(h2spec):
    """Each as it is named on the command line: suite, section and number."""
    suites = {"Generic": "generic", "Hypertext": "http2", "HPACK:": "hpack"}
    suite = section = None
    for line in subprocess.run([h2spec, "--dryrun"], capture_output=True, text=True, check=True).stdout.splitlines():
        if line.split(" ")[0] in suites:
            suite = suites[line.split(" ")[0]]
        elif found := re.match(r" *([\d.]+)\. ", line):
            section = found[1]
        elif found := re.match(r" *(\d+): ", line):
            yield f"{suite}/{section}/{found[1]}"


class H2spec(harness.TestCase):
    def check(self, path, cases):
        host, port = self.node.client_address.split(":")
        command = [H2SPEC, f"--host={host}", f"--port={port}", f"--path={path}", f"--timeout={PATIENCE}", *cases]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn(f"{len(cases)} tests, {len(cases)} passed", done.stdout)

    def test_all(self):
        cases = list(all_cases(H2SPEC))
        self.assertGreater(len(cases), 100)
        self.assertLessEqual(set(LEFT), set(cases))
        run = [case for case in cases if case not in LEFT]
        self.node = self.open_cluster(1).leader()
        self.check(WHOLE, [case for case in run if case.startswith(ON_WHOLE)])
        self.check(OPEN, [case for case in run if not case.startswith(ON_WHOLE)])


if __name__ == "__main__":
    try:
        H2SPEC = tools.go_program("h2spec")
    except tools.Missing as missing:
        harness.skip_program(missing)
    harness.main()
