#!/usr/bin/python3
"""The client package for Go (client/go): its own tests, the cases that every client passes, and programs that use it as its README says. What it needs
from Go's registry is fetched as tests/interop/tools.py says. With GOFLAGS=-race in the environment the race detector looks at all of it: that is for who
changes the package, for it compiles all of gRPC anew, once.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs  # noqa: E402
import batching  # noqa: E402
import programs  # noqa: E402
import released  # noqa: E402
import shelf_cases  # noqa: E402
import skips  # noqa: E402
from harness import HOLDFASTD, SOURCES, WORK, seconds  # noqa: E402

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

PACKAGE = SOURCES / "client" / "go"
README = (PACKAGE / "README.md").read_text()
FLAGS = tools.GO_ENVIRONMENT["GOFLAGS"] + " -buildvcs=false -ldflags=-w"
ENVIRONMENT = {**os.environ, **tools.GO_ENVIRONMENT, "GOFLAGS": f"{FLAGS} -mod=readonly", "GOPROXY": "off", "HOLDFASTD": str(HOLDFASTD)}


def go(*arguments, directory=PACKAGE, **environment):
    run = subprocess.run(["go", *arguments], cwd=directory, env={**ENVIRONMENT, **environment}, capture_output=True, text=True, check=False)
    assert run.returncode == 0, f"go {' '.join(map(str, arguments))}: {run.stdout}{run.stderr}"
    return run.stdout


def setUpModule():
    tools.go_modules(PACKAGE)


class Package(harness.TestCase):
    def test_its_own_tests(self):
        skips.relay_go(go("test", "-v", "-vet=off", "-count=1", "-timeout", f"{seconds(60):.0f}s", "./..."))

    def test_tracing(self):
        module = pathlib.Path(__file__).resolve().with_name("go_tracing")
        tools.go_modules(module)
        skips.relay_go(go("test", "-v", "-vet=off", "-count=1", ".", directory=module))

    def test_style(self):
        go("vet", "./...")
        gofmt = pathlib.Path(go("env", "GOROOT").strip()) / "bin" / "gofmt"
        self.assertEqual(subprocess.run([gofmt, "-l", PACKAGE], capture_output=True, text=True, check=True).stdout, "", "gofmt would change these")

    def test_generated_code_is_current(self):
        tools.require("protoc")
        plugin = tools.go_program("protoc-gen-go-grpc")
        made = WORK.new("generated")
        path = f"{plugin.parent}:{os.environ['PATH']}"
        subprocess.run([PACKAGE / "generate", made], env={**ENVIRONMENT, "PATH": path}, check=True)

        def but_for_protoc(directory):
            """Debian's releases have different ones, which make the same code."""
            return {each.name: re.sub(r"(?m)^// (\t|- )protoc +v.*$", "", each.read_text()) for each in directory.glob("holdfastv1/*.go")}

        self.assertTrue(but_for_protoc(made) == but_for_protoc(PACKAGE), "ledger.proto has changed: run client/go/generate")


class Driver(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.driver = WORK.new("driver") / "driver"
        go("build", "-o", cls.driver, "./internal/driver")

    def test_cases(self):
        programs.hold_to_cases(self, self.driver)

    def test_shelf(self):
        shelf_cases.run(self, self.driver)

    def test_batches_on_every_release(self):
        batching.run(self, self.driver)

    def test_leader_is_killed(self):
        programs.survive_the_leader(self, self.driver)

    def test_stays_in_its_cluster(self):
        programs.stay_in_the_cluster(self, self.driver)


class Program(harness.TestCase):
    """What a user does: a program outside the checkout, which gets the package from a repository at the address in the README."""

    @classmethod
    def setUpClass(cls):
        cls.environment = publish(WORK.new("repositories"))
        cls.addClassCleanup(forget, "git.example.com")

    def module(self, *sources):
        directory = WORK.new("program")
        needs = re.findall(r"^(require .*|replace .* => git\.example\.com/.*)$", README, re.MULTILINE)
        self.assertEqual(len(needs), 2, "the lines for go.mod in the README")
        (directory / "go.mod").write_text("\n".join(["module shop", "go 1.27", *needs, ""]))
        for name, text in sources:
            (directory / name).write_text(text)
        shutil.copy(PACKAGE / "go.sum", directory)  # what the checksum database would say, which nobody asks here
        return directory

    def build(self, *sources):
        directory = self.module(*sources)
        go("build", "-mod=mod", "-o", "program", directory=directory, **self.environment)
        return directory / "program"

    def test_readme_fragments_compile(self):
        retry, listing, watch, secured = programs.fragments(PACKAGE / "README.md")
        code = f"""package main
            import ("context"; "errors"; "fmt"; holdfast "holdfast/client/go"; "holdfast/client/go/holdfastv1")
            var ctx context.Context
            var position, addresses string
            func process(*holdfastv1.HistoryRow, string) {{}}
            func retry(client *holdfast.Client) (result *holdfastv1.CommandResult, err error) {{\n{retry}return }}
            func list(client *holdfast.Client) error {{\n{listing}}}
            func watch(client *holdfast.Client) error {{\n{watch}}}
            func secured() error {{\n{secured}client.Close(); return err }}
            func main() {{}}"""
        self.assertTrue(self.build(("main.go", code)).exists())

    def test_first_order(self):
        """The README's first program, as it stands there but for the addresses."""
        (code,) = re.findall(r"^```go\n(package main\n.*?)^```", README, re.DOTALL | re.MULTILINE)
        code = programs.first_order(self, code)
        run = subprocess.run([self.build(("main.go", code))], capture_output=True, text=True, check=False)
        self.assertEqual((run.stdout, run.returncode), ("OK done\n", 0), run.stderr)

    def test_fixture(self):
        """The README's test, with holdfastd on the PATH."""
        directory = self.module(("shop_test.go", programs.fixture_sample(PACKAGE / "README.md")))
        path = f"{HOLDFASTD.parent}:{os.environ['PATH']}"
        output = go("test", "-v", "-vet=off", "-count=1", directory=directory, **self.environment, HOLDFASTD="", PATH=path)
        self.assertIn("--- PASS: TestTheLastTeapotIsSoldOnce", output)

    def test_checkout(self):
        programs.run_checkout(self, self.build(("main.go", (PACKAGE / "examples" / "checkout" / "main.go").read_text())))

    def test_released_programs(self):
        """The example and the README's program of the previous release, unchanged, with today's package."""
        package = released.sources() / "client" / "go"
        (code,) = re.findall(r"^```go\n(package main\n.*?)^```", (package / "README.md").read_text(), re.DOTALL | re.MULTILINE)
        self.assertTrue(self.build(("main.go", code)).exists())
        programs.run_checkout(self, self.build(("main.go", (package / "examples" / "checkout" / "main.go").read_text())))


def publish(directory):
    """A repository with the package as it is here. Returns the environment in which git finds it at the README's address, and nothing elsewhere."""
    repository = directory / "shop" / "holdfast"
    shutil.copytree(PACKAGE, repository / "client" / "go")
    settings = directory / "settings"
    settings.write_text(
        f'''[url "file://{directory}/"]
  insteadOf = https://git.example.com/
[protocol]
  allow = never
[protocol "file"]
  allow = always
'''
    )
    environment = {"GIT_CONFIG_GLOBAL": str(settings), "GIT_CONFIG_NOSYSTEM": "1"}
    programs.commit_all(repository)
    return {**environment, "GOPRIVATE": "git.example.com", "GOFLAGS": f"{FLAGS} -mod=mod"}


def forget(host):
    """Go keeps each version of a module that it has seen."""
    cache = pathlib.Path(go("env", "GOMODCACHE").strip())
    for directory in (cache, cache / "cache" / "download"):
        shutil.rmtree(directory / host, ignore_errors=True)


if __name__ == "__main__":
    harness.main()
