#!/usr/bin/python3
"""The Python package (client/python) as others get it: built, installed outside the sources, held to the cases that every client passes, and selling
orders on a real cluster whose leader is killed, as the service is itself. What it needs from PyPI is fetched as tests/interop/tools.py says."""

import os
import pathlib
import re
import shutil
import subprocess
import sys

CASES = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(CASES.parent / "integration"))
import harness  # noqa: E402 - first: it finds grpcio and the stubs
import prepare  # noqa: E402
import programs  # noqa: E402
import released  # noqa: E402
import shelf_cases  # noqa: E402
import skips  # noqa: E402
from certificates import Certificates  # noqa: E402
from harness import HOLDFASTD, SOURCES, WORK, seconds  # noqa: E402

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

PACKAGE = SOURCES / "client" / "python"
DRIVER = CASES / "drivers" / "python_client.py"
MADE = shutil.ignore_patterns("build", "dist", "*.egg-info")
NEEDED = [*prepare.PYTHON_PACKAGES, "ruff==0.17.9", "opentelemetry-instrumentation-grpc==0.67b2", "opentelemetry-sdk==1.46.2"]


def run(*command, status=0, **options):
    done = subprocess.run([*map(str, command)], capture_output=True, text=True, timeout=seconds(300), check=False, **options)
    assert done.returncode == status, f"{command} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


class PythonPackage(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.python = tools.python_with(*NEEDED)
        # A copy, so that nothing is written beside the sources: it has the .proto files in the place of the link to them, as a source distribution has.
        copy = shutil.copytree(PACKAGE, WORK.new("package") / "python", ignore=MADE)
        cls.environment = cls.install(copy)
        cls.with_package = ["env", f"PYTHONPATH={cls.environment['PYTHONPATH']}", cls.python]
        cls.example = copy / "examples" / "checkout.py"

    @classmethod
    def install(cls, source):
        """The environment of a program that has the package from there."""
        place = WORK.new("installed")
        alone = ("--no-index", "--disable-pip-version-check", "--no-deps", "--no-build-isolation")
        run(cls.python, "-m", "pip", "install", "--quiet", *alone, "--target", place, source, cwd=place)
        return {**os.environ, "PYTHONPATH": str(place)}

    def test_its_own_tests(self):
        command = [self.python, PACKAGE / "tests" / "test_client.py", "--verbose"]
        done = subprocess.run(command, env=self.environment, capture_output=True, text=True, timeout=seconds(300), check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        skips.relay_unittest(done.stderr)

    def pytest(self, *files, **options):
        output = run(self.python, "-m", "pytest", "--quiet", "-p", "no:cacheprovider", *files, **options)
        self.assertRegex(output.splitlines()[-1], r"^\d+ passed(, \d+ warnings?)? in ")

    def test_its_pytest_tests(self):
        """Of the helpers, of tracing and of the example."""
        files = ("tests/test_helpers.py", "tests/test_tracing.py", "examples/test_checkout.py")
        self.pytest(*files, cwd=self.example.parents[1], env={**self.environment, "HOLDFASTD": str(HOLDFASTD)})

    def run_fixture_sample(self, environment):
        """The README's test, outside the checkout. The node comes from a stand-in for the wheel holdfast-server."""
        directory = WORK.new("shop")
        (directory / "test_shop.py").write_text(programs.fixture_sample(PACKAGE / "README.md"))
        (directory / "holdfast_server.py").write_text(f"def program(name):\n    return '{HOLDFASTD.parent}/' + name\n")
        self.pytest(cwd=directory, env={name: value for name, value in environment.items() if name != "HOLDFASTD"})

    def test_cases_with_threads(self):
        programs.hold_to_cases(self, *self.with_package, DRIVER)

    def test_cases_with_asyncio(self):
        programs.hold_to_cases(self, *self.with_package, DRIVER, "--asyncio")

    def test_with_opentelemetry(self):
        """Its instrumentation replaces gRPC's call objects: a stream becomes a plain generator."""
        run(self.python, PACKAGE / "tests" / "test_client.py", "Watching", env={**self.environment, "WITH_OPENTELEMETRY": "1"})
        for style in ([], ["--asyncio"]):
            programs.hold_to_cases(self, "--only", "Watching", *self.with_package, DRIVER, "--opentelemetry", *style)

    def test_shelf(self):
        shelf_cases.run(self, *self.with_package, DRIVER)

    def test_leader_is_killed(self):
        programs.survive_the_leader(self, *self.with_package, DRIVER)

    def test_stays_in_its_cluster(self):
        programs.stay_in_the_cluster(self, *self.with_package, DRIVER)

    def test_types_and_style(self):
        """What is right passes mypy --strict, and what is wrong does not; the package's own code is checked, too."""
        place = pathlib.Path(self.environment["PYTHONPATH"])
        wrong = place / "wrong.py"
        wrong.write_text("import holdfast\nholdfast.Client().reserve(order='order')\nholdfast.Client().set_stock(sku=1, on_hand=1)\n")
        wrong.write_text(wrong.read_text() + "holdfast.Client().deduct_all(lines=[])\nnext(holdfast.Client().list_stock_iter()).order_id\n")
        # mypy says nothing about an installed package unless it is named.
        mypy = [self.python, "-m", "mypy", "--config-file", PACKAGE / "pyproject.toml", "--cache-dir", os.devnull]
        released_example = shutil.copy(released.sources() / "client/python/examples/checkout.py", place / "released_checkout.py")
        told = run(*mypy, place / "holdfast", self.example, released_example, wrong, status=1, cwd=place)
        self.assertEqual(re.findall(r"^(\S+): error", told, re.MULTILINE), [f"wrong.py:{line}" for line in (2, 3, 4, 5)], told)
        run(self.python, "-m", "ruff", "check", "--no-cache", PACKAGE)
        run(self.python, "-m", "ruff", "format", "--no-cache", "--check", PACKAGE)

    def test_from_git(self):
        """By the address of a repository, as the README has it; and with the project's version."""
        repository = WORK.new("repository")
        shutil.copytree(PACKAGE, repository / "client" / "python", symlinks=True, ignore=MADE)
        shutil.copytree(SOURCES / "proto", repository / "proto")
        programs.commit_all(repository)
        environment = self.install(f"git+file://{repository}#subdirectory=client/python")
        version = run(self.python, "-c", "import holdfast, importlib.metadata as m; print(m.version('holdfast'))", env=environment).strip()
        self.assertEqual(version, re.search(r"version: '([^']+)'", (SOURCES / "meson.build").read_text())[1])
        self.run_fixture_sample(environment)

    def test_tls(self):
        """A node that asks for TLS and for a certificate gets both."""
        certificates = Certificates()
        cluster = self.new_cluster(1)
        cluster.nodes[0].environment = certificates.node("require")
        cluster.nodes[0].credentials = certificates.credentials
        cluster.start()
        program = "import holdfast, sys; print(holdfast.Client(sys.argv[1], timeout=20, tls=holdfast.Tls(*sys.argv[2:])).set_stock(sku='A', on_hand=1).message)"
        files = [certificates.path(name) for name in ("ca.crt", "orders.crt", "orders.key")]
        self.assertIn("done", run(self.python, "-c", program, cluster.endpoints, *files, env=self.environment))

    def test_checkout(self):
        programs.run_checkout(self, *self.with_package, self.example)

    def test_released_programs(self):
        """The example of the previous release, unchanged, with today's package."""
        package = released.sources() / "client" / "python"
        programs.run_checkout(self, *self.with_package, package / "examples" / "checkout.py")

    def test_first_order(self):
        """The README's first program, as it stands there but for the addresses."""
        (code,) = re.findall(r"^```python\n(from datetime import UTC\n.*?)^```", (PACKAGE / "README.md").read_text(), re.DOTALL | re.MULTILINE)
        self.assertRegex(run(*self.with_package, "-c", programs.first_order(self, code)), "^held until 20")


if __name__ == "__main__":
    harness.main()
