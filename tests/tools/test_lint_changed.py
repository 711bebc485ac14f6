"""tools/lint/lint.py --changed checks each file that a change can affect, and no other."""

import contextlib
import io
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tools/lint"))
import lint

FILES = {
    "tools/lint/exempt.txt": "old.py\n",
    "old.py": "",
    "base/include/base/bytes.h": "",
    "ledger/store.h": '#include "base/bytes.h"\n',
    "ledger/store.c": '#include "store.h"\n',
    "tests/test_store.c": '#include "../ledger/store.h"\n',
    "ledger/other.c": '#include "other/bytes.h"\n',
    "proto/v1/ledger.proto": "",
    "node/reply.c": '#include "v1/ledger.pb-c.h"\n',
    "api/facts.py": "",
    "api/openapi.py": "from facts import VERDICTS\n",
    "shop/probe.py": "",
    "shop/sync.py": "from shop import calls, probe\n",
    "shop/loop.py": "from . import (\n    probe,\n)\n",
    "tests/changes": "#!/bin/sh\n",
    "dev": "#!/bin/sh\n. tests/changes\n",
    "ruff.toml": "",
}


def git(*arguments):
    identity = ["-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false"]
    return subprocess.run(["git", *identity, *arguments], capture_output=True, text=True, check=True).stdout.strip()


def write(name, text="\n"):
    path = pathlib.Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        file.write(text)


class Changed(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        for name, text in FILES.items():
            write(name, text)
        git("init")
        self.baseline = self.commit()

    def commit(self):
        git("add", ".")
        git("commit", "--message", "change")
        return git("rev-parse", "HEAD")

    def checked(self):
        return set(lint.changed_files(self.baseline))

    def test_no_change_checks_nothing(self):
        self.assertEqual(self.checked(), set())

    def test_committed_modified_and_untracked_files_are_checked(self):
        write("committed.c")
        self.commit()
        write("ledger/other.c")
        write("untracked.go")
        self.assertEqual(self.checked(), {"committed.c", "ledger/other.c", "untracked.go"})

    def test_direct_and_indirect_includers_are_checked(self):
        for changed, includers in {
            "base/include/base/bytes.h": {"ledger/store.h", "ledger/store.c", "tests/test_store.c"},
            "proto/v1/ledger.proto": {"node/reply.c"},
            "api/facts.py": {"api/openapi.py"},
            "shop/probe.py": {"shop/sync.py", "shop/loop.py"},
            "tests/changes": {"dev"},
        }.items():
            with self.subTest(changed):
                write(changed)
                self.assertEqual(self.checked(), {changed, *includers})
            self.baseline = self.commit()

    def test_the_includers_of_a_deleted_file_are_checked(self):
        pathlib.Path("api/facts.py").unlink()
        self.assertEqual(self.checked(), {"api/openapi.py"})

    def test_a_file_that_loses_its_exemption_is_checked(self):
        pathlib.Path("tools/lint/exempt.txt").write_text("")
        self.assertEqual(self.checked(), {"old.py", "tools/lint/exempt.txt"})

    def test_changed_linter_settings_check_everything(self):
        write("ruff.toml")
        self.assertEqual(self.checked(), set(FILES))
        self.assertIn("ruff.toml has changed", self.output.getvalue())

    def test_a_missing_baseline_checks_everything(self):
        self.baseline = "1" * 40
        self.assertEqual(self.checked(), set(FILES))
        self.assertIn("is not in this clone", self.output.getvalue())


if __name__ == "__main__":
    unittest.main(verbosity=2)
