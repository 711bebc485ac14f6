#!/usr/bin/python3
"""The client package for Java (client/java): its own tests, the cases that every client passes, and programs that use it as its README says. What it
needs from Maven's registry is fetched as tests/interop/tools.py says."""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
import harness  # first: it finds grpcio and the stubs  # noqa: E402
import batching  # noqa: E402
import programs  # noqa: E402
import released  # noqa: E402
import shelf_cases  # noqa: E402
import skips  # noqa: E402
from harness import HOLDFASTD, SOURCES, WORK  # noqa: E402

sys.path.insert(0, str(SOURCES / "tests" / "interop"))
import tools  # noqa: E402

PACKAGE = SOURCES / "client" / "java"
CLASSPATH = ("dependency:build-classpath", "-Dmdep.outputFile=target/classpath")
# For programs that run for some seconds: half of the processor time.
JAVA = ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")

package = None  # a copy of the sources, in which it was built


def build(project, goal):
    command = ["mvn", "--batch-mode", "--file", project, f"-Dmaven.repo.local={tools.MAVEN_REPOSITORY}"]
    command += [f"-DargLine={' '.join(JAVA[1:])}", goal, *CLASSPATH]
    environment = {**os.environ, "MAVEN_OPTS": " ".join(JAVA[1:]), "HOLDFASTD": str(HOLDFASTD)}
    built = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert built.returncode == 0, built.stdout + built.stderr


def setUpModule():
    """Builds and tests the package, and installs it in the tests' Maven repository. No other run may replace it there until this one ends."""
    global package
    tools.require("mvn", "javac")
    lock = contextlib.ExitStack()
    lock.enter_context(tools.locked(tools.MAVEN_REPOSITORY))
    unittest.addModuleCleanup(lock.close)
    root = WORK.new("sources")
    package = root / "client" / "java"
    shutil.copytree(PACKAGE, package, ignore=shutil.ignore_patterns("target"))
    shutil.copytree(SOURCES / "proto", root / "proto")
    build(package, "install")
    skips.relay_junit(package / "target" / "surefire-reports")


class Package(harness.TestCase):
    def test_version(self):
        """It is the project's, wherever it stands."""
        (version,) = re.findall(r"^  version: '(.*)'", (SOURCES / "meson.build").read_text(), re.MULTILINE)
        for file in ("pom.xml", "README.md", "examples/checkout/pom.xml"):
            found = re.findall(r"<artifactId>holdfast-client</artifactId>\s*<version>(.*)</version>", (PACKAGE / file).read_text())
            self.assertEqual(found, [version], file)

    def driver(self):
        classpath = f"{package}/target/test-classes:{package}/target/classes:{(package / 'target' / 'classpath').read_text()}"
        return [*JAVA, "-cp", classpath, "holdfast.cases.Driver"]

    def test_cases(self):
        programs.hold_to_cases(self, *self.driver())

    def test_shelf(self):
        shelf_cases.run(self, *self.driver())

    def test_batches_on_every_release(self):
        batching.run(self, *self.driver())

    def test_leader_is_killed(self):
        programs.survive_the_leader(self, *self.driver())

    def test_stays_in_its_cluster(self):
        programs.stay_in_the_cluster(self, *self.driver())


class Program(harness.TestCase):
    """What a user does: programs outside the checkout, with the installed package."""

    @classmethod
    def setUpClass(cls):
        example = PACKAGE / "examples" / "checkout"
        cls.project = WORK.new("programs") / "checkout"
        shutil.copytree(example, cls.project, ignore=shutil.ignore_patterns("target"))
        (cls.project / "src/test/java/TeapotTest.java").write_text(programs.fixture_sample(PACKAGE / "README.md"))
        build(cls.project, "test")
        cls.java = [*JAVA, "-cp", f"{cls.project}/target/classes:{(cls.project / 'target' / 'classpath').read_text()}"]

    def test_readme_fragments_compile(self):
        retry, listing, watch, secured = programs.fragments(PACKAGE / "README.md")
        source = self.project / "Fragments.java"
        source.write_text(f"""import holdfast.client.*; import holdfast.v1.*; import java.nio.file.Path;
            public class Fragments {{
                void process(HistoryRow change, String position) {{}}
                void retry(HoldfastClient ledger, ReserveRequest request, CommandResult result) {{ {retry} }}
                void list(HoldfastClient ledger) {{ {listing} }}
                void watch(HoldfastClient ledger, String position) {{ {watch} }}
                void secured() {{ {secured} }}
                public static void main(String[] arguments) {{}}
            }}""")
        done = subprocess.run([*self.java, source], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_first_order(self):
        """The README's first program, as it stands there but for the addresses."""
        (code,) = re.findall(r"^```java\n(import holdfast.*?)^```", (PACKAGE / "README.md").read_text(), re.DOTALL | re.MULTILINE)
        code = programs.first_order(self, code)
        source = self.project / "First.java"
        source.write_text(code)
        done = subprocess.run([*self.java, source], capture_output=True, text=True, check=False)
        self.assertEqual((done.stdout, done.returncode), ("OK done\n", 0), done.stderr)

    def test_fixture(self):
        """The tests of the README and of the example ran when the project was built."""
        for name in ("TeapotTest", "ShopTest"):
            report = (self.project / "target" / "surefire-reports" / f"{name}.txt").read_text()
            self.assertIn("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0", report)

    def test_checkout(self):
        programs.run_checkout(self, *self.java, "Checkout")

    def test_released_programs(self):
        """The example and the README's program of the previous release, unchanged, with today's package."""
        old = released.sources() / "client" / "java"
        classes = WORK.new("released")
        (code,) = re.findall(r"^```java\n(import holdfast.*?)^```", (old / "README.md").read_text(), re.DOTALL | re.MULTILINE)
        (classes / "First.java").write_text(code)
        sources = [classes / "First.java", *old.glob("examples/checkout/src/main/java/*.java")]
        classpath = (self.project / "target" / "classpath").read_text()
        subprocess.run(["javac", *(f"-J{each}" for each in JAVA[1:]), "-proc:none", "-cp", classpath, "-d", classes, *sources], check=True)
        programs.run_checkout(self, *JAVA, "-cp", f"{classes}:{classpath}", "Checkout")


if __name__ == "__main__":
    harness.main()
