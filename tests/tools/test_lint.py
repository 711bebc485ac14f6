"""tools/lint/lint.py finds a mistake in a new file of each language, and fails when a check cannot run."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SOURCES = pathlib.Path(__file__).resolve().parents[2]
# The interpreter itself, because a launcher such as pyenv's needs the PATH that one test empties.
PYTHON = subprocess.check_output(["python3.15", "-c", "import sys; print(sys.executable)"], text=True).strip()
MISTAKES = {
    "tests/new.c": (
        "#include <stdlib.h>\nint f(char *s){return atoi(s);}\n",
        ["clang-format", "clang-tidy"],
    ),
    "tests/new-script": ("#!/bin/sh\nif true;then\n rm $1\nfi\n", ["shfmt", "shellcheck"]),
    "tests/new.py": ("print( missing )\n", ["ruff-format", "ruff"]),
    "source.py": ("def untyped(value):\n    return value\n", ["mypy"]),
    "new.mjs": ("let  unused = missing\n", ["prettier", "eslint"]),
    "new.go": ('package main\nimport "fmt"\nfunc main() { fmt.Printf("%d", "text") }\n', ["gofmt", "go-vet"]),
    "New.java": ("import java.util.*;\nclass New {int  Count;}\n", ["google-java-format", "checkstyle"]),
}


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in [".clang-format", ".clang-tidy", "ruff.toml", "tests/.clang-tidy"]:
            self.write(name, (SOURCES / name).read_text())
        self.write("tools/lint/exempt.txt", "")
        self.write("go.mod", "module sample\n\ngo 1.27\n")
        self.write("build/build.ninja", "build generated: phony\n")
        command = {"directory": str(self.root), "file": "tests/new.c", "command": "cc -c tests/new.c"}
        self.write("build/compile_commands.json", json.dumps([command]))

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def lint(self, *arguments, **variables):
        """Returns the exit code and the names of the checks that failed."""
        environment = os.environ | {"HOLDFAST_BUILD": "build"} | variables
        command = [PYTHON, "-B", SOURCES / "tools/lint/lint.py", *arguments]
        run = subprocess.run(command, cwd=self.root, env=environment, stdout=subprocess.PIPE, text=True, check=False)
        self.output = run.stdout
        return run.returncode, [line.split()[0] for line in run.stdout.splitlines() if line.endswith("  FAILED")]

    def test_each_check_finds_its_mistake_in_a_new_file(self):
        for name, (text, checks) in MISTAKES.items():
            with self.subTest(name):
                self.write(name, text)
                self.assertEqual(self.lint(name), (1, checks), self.output)
                self.assertNotRegex(self.output, "cannot install|Run ./dev deps")

    def test_format_rewrites_a_file_so_that_it_passes(self):
        self.write("tests/new.py", "def untyped( value ):\n  return value\n")
        self.assertEqual(self.lint("--format", "tests/new.py"), (0, []))
        self.assertEqual(self.lint("tests/new.py"), (0, []))

    def test_an_exempt_file_passes_and_a_stale_exemption_fails(self):
        self.write("tools/lint/exempt.txt", "old.py\n")
        self.write("old.py", "print( missing )\n")
        self.assertEqual(self.lint("old.py"), (0, []))
        (self.root / "old.py").unlink()
        self.assertEqual(self.lint("go.mod"), (1, []))

    def test_a_missing_tool_fails(self):
        self.write("good.sh", "#!/bin/sh\ntrue\n")
        self.assertEqual(self.lint("good.sh"), (0, []))
        (self.root / "bin").mkdir()
        (self.root / "bin/shfmt").symlink_to(shutil.which("shfmt"))
        self.assertEqual(self.lint("good.sh", PATH=str(self.root / "bin")), (1, ["shellcheck"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
