#!/usr/bin/python3
"""Runs the manual's fixture tests of each client library outside the checkout, with only the release files.

usage: check_release.py DIRECTORY [python|node|c|go|java]...

DIRECTORY is what `./dev release` wrote. The package managers fetch the clients' dependencies from their registries.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

SOURCES = pathlib.Path(__file__).resolve().parents[2]
SAMPLE = re.compile(
    r"^<!-- (?:run by: tests/clients/check_release.py|file: test_shop.c) -->\n```\w+\n(.*?)^```", re.S | re.M
)


def run(*command: object, **variables: str) -> str:
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("HOLDFAST", "PYTHON"))}
    words = [str(word) for word in command]
    done = subprocess.run(words, env=environment | variables, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}{' '.join(words)} exited with status {done.returncode}")
    return done.stdout


def only(release: pathlib.Path, pattern: str) -> pathlib.Path:
    found = list(release.glob(pattern))
    if len(found) != 1:
        sys.exit(f"expected one {pattern} in {release}, but found {len(found)}")
    return found[0]


def save_sample(page: str, name: str) -> None:
    (code,) = SAMPLE.findall((SOURCES / page).read_text())
    pathlib.Path(name).write_text(code)


def check_python(release: pathlib.Path) -> None:
    run("python3.15", "-m", "venv", "venv")
    run("venv/bin/pip", "install", only(release, "holdfast-*.whl"))
    run("venv/bin/pip", "install", "pytest", only(release, "holdfast_server-*.whl"))
    save_sample("client/python/README.md", "test_shop.py")
    print(run("venv/bin/pytest", "--quiet"))


def check_node(release: pathlib.Path) -> None:
    pathlib.Path("package.json").write_text('{"private": true}')
    run("npm", "install", only(release, "holdfast-client-*.tgz"))
    run("npm", "install", "--save-dev", only(release, "holdfast-server-*.tgz"))
    save_sample("client/node/README.md", "shop.test.mjs")
    print(run("node", "--test", "shop.test.mjs"))


def install_tarball(release: pathlib.Path) -> pathlib.Path:
    prefix = pathlib.Path("prefix").resolve()
    prefix.mkdir()
    run("tar", "-C", prefix, "--strip-components=1", "-xf", only(release, "holdfast-*-linux-*.tar.*"))
    return prefix


def check_c(release: pathlib.Path) -> None:
    prefix = install_tarball(release)
    save_sample("docs/guides/c-client.md", "test_shop.c")
    flags = run("pkg-config", "--cflags", "--libs", "holdfast", PKG_CONFIG_PATH=f"{prefix}/lib/pkgconfig")
    run("cc", "test_shop.c", *flags.split(), "-o", "test_shop")
    print(run("./test_shop", PATH=f"{prefix}/bin", LD_LIBRARY_PATH=f"{prefix}/lib"))


def check_go(release: pathlib.Path) -> None:
    path = f"{install_tarball(release)}/bin:{os.environ['PATH']}"
    os.mkdir("shop")
    os.chdir("shop")
    run("tar", "-xf", only(release, "holdfast-go-*.tar.gz"))
    directives = re.findall(r"^```text\n(require .*?)^```", (SOURCES / "client/go/README.md").read_text(), re.S | re.M)
    pathlib.Path("go.mod").write_text(f"module shop\ngo 1.27\n{directives[0]}")
    save_sample("client/go/README.md", "shop_test.go")
    run("go", "mod", "tidy")
    print(run("go", "test", "-v", "-count=1", PATH=path))


def check_java(release: pathlib.Path) -> None:
    path = f"{install_tarball(release)}/bin:{os.environ['PATH']}"
    maven = ["mvn", "--batch-mode", f"-Dmaven.repo.local={pathlib.Path('repository').resolve()}"]
    pom = only(release, "holdfast-client-*.pom")
    run(*maven, "install:install-file", f"-Dfile={pom.with_suffix('.jar')}", f"-DpomFile={pom}")
    shutil.copy(SOURCES / "client/java/examples/checkout/pom.xml", ".")
    os.makedirs("src/test/java")
    save_sample("client/java/README.md", "src/test/java/TeapotTest.java")
    run(*maven, "test", "-DfailIfNoTests", PATH=path)
    print(pathlib.Path("target/surefire-reports/TeapotTest.txt").read_text())


CHECKS = {"python": check_python, "node": check_node, "c": check_c, "go": check_go, "java": check_java}


def main() -> None:
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(CHECKS):
        sys.exit(__doc__)
    if installed := shutil.which("holdfastd"):
        sys.exit(f"{installed} is on the PATH, and could hide a broken package; remove its directory from the PATH")
    release = pathlib.Path(sys.argv[1]).resolve()
    for language in sys.argv[2:] or CHECKS:
        with tempfile.TemporaryDirectory(prefix="holdfast-check-release-") as directory:
            os.chdir(directory)
            CHECKS[language](release)
        print(f"{language}: ok")


if __name__ == "__main__":
    main()
