"""./dev takes its packages from conda-forge if apt cannot provide them, and recovers from what interrupts that.

It runs here on a small project. A fake micromamba fills the environment with this machine's tools.
"""

import fcntl
import hashlib
import http.server
import io
import os
import shutil
import signal
import tarfile
import threading
import unittest

from test_dev import OPTIONS, DevCase

MICROMAMBA = f"""echo conda-forge >>installed
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin"
[ -z "$INTERRUPT" ] || {{ touch "$2/half"; kill -KILL $PPID; exit; }}
ln -s {shutil.which("cc")} {shutil.which("ar")} /usr/bin/python3 "$2/bin"
"""
CONDA = {"HOLDFAST_PACKAGES": "conda"}
UBUNTU = {"UNAVAILABLE": "libraft-dev", "NO_DEBIAN_ARCHIVE": "1"}
WRAP = """[wrap-file]
directory = library-1.0
source_url = http://127.0.0.1:{port}/v1.0.tar.gz
source_filename = library-1.0.tar.gz
source_hash = {hash}
patch_directory = library
"""


class CondaCase(DevCase):
    def setUp(self):
        super().setUp()
        options = OPTIONS + "option('python', type: 'string')\noption('wraps', type: 'boolean', value: false)\n"
        (self.directory / "meson_options.txt").write_text(options)
        self.write_script("bin/micromamba", MICROMAMBA)
        self.write_script("bin/getconf", 'echo "${LIBC:-glibc 2.34}"')
        self.write_script("bin/id", "echo 1000")
        self.write_script("bin/sudo", 'echo sudo >>installed; exec "$@"')
        self.write_script("subprojects/packagefiles/library/meson.build", "project('library')")
        self.write_script("subprojects/library-1.0/meson.build", "project('library')")
        (self.directory / "subprojects/library.wrap").write_text(WRAP.format(port=0, hash=""))

    def provider(self, **variables):
        """Returns the source that a new build directory gets. It must install before it configures, which fails here."""
        self.write_script("bin/meson", "exit 1")
        shutil.rmtree(self.directory / ".conda-forge", ignore_errors=True)
        shutil.rmtree(self.directory / "build", ignore_errors=True)
        output, installed = self.dev("build", 1, **variables)
        self.assertIn("meson setup failed", output)
        if "conda-forge" in installed:
            self.assertEqual(installed, {"conda-forge"}, "it called sudo or apt-get install")
            return "conda"
        self.assertIn("meson", installed)
        return "apt"

    def path_without(self, *names):
        """Returns a PATH that has only what ./dev needs until it configures."""
        for name in "awk basename bash cp dirname flock ln mkdir readlink rm sed touch".split():
            (self.directory / "bin" / name).symlink_to(shutil.which(name))
        for name in names:
            (self.directory / "bin" / name).unlink()
        return str(self.directory / "bin")


class Choice(CondaCase):
    def test_apt_stays_wherever_it_works(self):
        self.assertEqual(self.provider(), "apt")
        self.assertEqual(self.provider(UNAVAILABLE="libraft-dev libllhttp-dev"), "apt")
        self.write_script("packaging/libraft", '[ "$1" != --archives ]')  # no Debian archive, but libraft-dev
        self.assertEqual(self.provider(), "apt")

    def test_conda_if_apt_lacks_a_package(self):
        self.assertEqual(self.provider(**UBUNTU), "conda")
        self.assertEqual(self.provider(UNAVAILABLE="libisal-dev"), "conda")
        self.assertEqual(self.provider(UNAVAILABLE="libllhttp-dev node-llhttp"), "conda")

    def test_conda_without_apt_or_on_request(self):
        self.assertEqual(self.provider(**CONDA), "conda")
        self.assertEqual(self.provider(PATH=self.path_without("apt-get")), "conda")

    def test_missing_lists_are_downloaded_without_root(self):
        listed = (self.directory / "bin/apt-cache").read_text()
        self.write_script("bin/apt-cache", f'[ -n "$APT_CONFIG" ] || [ -s installed ] || exit 0\n{listed}')
        self.assertEqual(self.provider(), "apt")
        self.assertEqual(self.provider(**UBUNTU), "conda")

    def test_the_systems_lists_decide_if_no_archive_answers(self):
        listed = (self.directory / "bin/apt-cache").read_text()
        self.write_script("bin/apt-cache", f'[ -z "$APT_CONFIG" ] || exit 0\n{listed}')
        self.assertEqual(self.provider(**UBUNTU), "conda")

    def test_conda_if_apt_has_no_compiler_that_is_new_enough(self):
        self.assertEqual(self.provider(UNAVAILABLE="clang-22"), "apt")
        self.write_compiler("cc", "-D__GNUC__=15")
        self.assertEqual(self.provider(UNAVAILABLE="clang-22"), "conda")

    def test_a_release_with_conda_is_the_tarball(self):
        self.write_script("bin/ninja", f'[ "$1" = -C ] || exec {shutil.which("ninja")} "$@"')
        self.write_script("packaging/release/make.py", "import sys; print('parts:', sys.argv[3:])")
        self.write_script("packaging/manual/build.py", "import sys; print('generator:', sys.executable)")
        output, _ = self.dev("release", **CONDA)
        self.assertIn("parts: ['tarball', '--manual', 'build/manual']", output)
        self.assertIn("/.conda-forge/generator/bin/python3", output)

    def test_a_build_does_not_install_the_manuals_generator(self):
        self.dev("sim", **CONDA)
        self.assertFalse((self.directory / ".conda-forge/generator").exists())

    def test_help_installs_nothing(self):
        output, installed = self.dev("test --help", **CONDA)
        self.assertIn("Usage: ./dev", output)
        self.assertNotIn("conda-forge", installed)

    def test_mamba_and_conda_serve_too(self):
        path = self.path_without("micromamba")
        output, _ = self.dev("demo", 1, PATH=path, **CONDA)
        self.assertIn("micromamba-installation.html", output)
        for name in ("mamba", "conda"):
            self.write_script(f"bin/{name}", MICROMAMBA)
            self.assertEqual(self.provider(PATH=path, **CONDA), "conda")
            (self.directory / "bin" / name).unlink()

    def test_a_build_directory_keeps_its_source(self):
        for first, then, other in (({}, UBUNTU, "conda"), (CONDA, {}, "apt")):
            self.install_all_except()
            self.dev("sim", **first)
            self.write_script("bin/dpkg-query", "exit 1")
            output, installed = self.dev("sim", 1 if then else 0, **then)
            self.assertNotIn("conda-forge", installed)
            self.assertEqual("lack libraft-dev" in output, bool(then))
            output, installed = self.dev("sim", 1, HOLDFAST_PACKAGES=other)
            self.assertIn("Run ./dev clean", output)
            self.assertEqual(installed, set())
            self.dev("clean")


class Refusals(CondaCase):
    def assert_refused(self, command, reason, **variables):
        with self.subTest(command, **variables):
            output, installed = self.dev(command, 1, **variables)
            self.assertIn(reason, output)
            self.assertEqual(installed, set())

    def test_commands_that_need_debian(self):
        for command in ("deps", "check", "lint", "format", "coverage", "package", "endurance aged"):
            self.assert_refused(command, "needs Debian", **UBUNTU)
        for command in ("test --gate", "test --full", "release tarball server"):
            self.assert_refused(command, "needs Debian", **UBUNTU)

    def test_other_systems(self):
        self.assert_refused("demo", "has glibc 2.31", LIBC="glibc 2.31", **CONDA)
        self.assert_refused("demo", "this is Linux aarch64", PLATFORM="Linux aarch64", **CONDA)
        self.write_script("bin/getconf", "exit 1")
        self.assert_refused("demo", "another C library", **CONDA)

    def test_a_system_without_util_linux(self):
        path = self.path_without("flock")
        self.assert_refused("demo", "flock was not found", PATH=path, **CONDA)
        self.assert_refused("test", "setpriv was not found", PATH=path, **CONDA)

    def test_an_unknown_source(self):
        self.assert_refused("demo", "Set it to apt or conda", HOLDFAST_PACKAGES="dnf")

    def test_a_second_installation_at_the_same_time(self):
        (self.directory / ".conda-forge").mkdir()
        lock = os.open(self.directory / ".conda-forge", os.O_RDONLY)
        self.addCleanup(os.close, lock)
        fcntl.flock(lock, fcntl.LOCK_EX)
        self.assert_refused("demo", "another process is installing", **CONDA)


class Recovery(CondaCase):
    def test_an_interrupted_installation_and_then_a_moved_clone(self):
        self.dev("sim", -signal.SIGKILL, INTERRUPT="1", **CONDA)
        self.assertEqual(self.dev("sim", CFLAGS="-I/of/the/system", **CONDA)[1], {"conda-forge"})
        self.assertFalse((self.directory / ".conda-forge/env/half").exists())
        self.assertNotIn("/of/the/system", (self.directory / "build/build.ninja").read_text())
        output, installed = self.dev("sim")
        self.assertEqual(("configuring" in output, installed), (False, set()))

        old = self.directory
        self.directory = old / "moved"
        files = list(old.iterdir())
        self.directory.mkdir()
        for file in files:
            file.rename(self.directory / file.name)
        self.assertEqual(self.dev("sim")[1], {"conda-forge"})
        self.assertIn(f"{self.directory}/.conda-forge/env/bin/cc", (self.directory / "build/build.ninja").read_text())


class Warnings(CondaCase):
    def test_they_stop_only_builds_with_known_libraries_and_our_own_checks(self):
        project = "project('small', 'c', default_options: 'werror=true')\nexecutable('products', 'small.c')\n"
        (self.directory / "meson.build").write_text(project)
        source = "__attribute__((deprecated)) int old(void) { return 0; }\nint main(void) { return old(); }\n"
        (self.directory / "small.c").write_text(source)
        script = self.directory / "dev"
        script.write_text(script.read_text().replace("/etc/os-release", "./os-release"))
        for system, variables, is_error in (
            ("ID=debian VERSION_ID=12", {}, True),
            ("ID=debian VERSION_ID=13", {}, True),
            ("ID=debian VERSION_ID=12", CONDA, False),
            ("ID=ubuntu VERSION_ID=26.04", {"CI": "true"}, False),
            ("ID=ubuntu VERSION_ID=24.04", CONDA | {"HOLDFAST_WERROR": "1"}, True),
        ):
            with self.subTest(system, **variables):
                self.write_script("os-release", system)
                shutil.rmtree(self.directory / "build", ignore_errors=True)
                output, _ = self.dev("build", int(is_error), **variables)
                self.assertIn("-Werror=deprecated" if is_error else "-Wdeprecated", output)


class Download(CondaCase):
    def test_a_wrong_archive_is_refused_and_the_right_one_is_unpacked(self):
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w:gz") as file:
            file.addfile(tarfile.TarInfo("library-1.0/library.c"))
        replies = [b"a proxy's error page", archive.getvalue()]

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(replies.pop(0))

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        wrap = WRAP.format(port=server.server_port, hash=hashlib.sha256(archive.getvalue()).hexdigest())
        (self.directory / "subprojects/library.wrap").write_text(wrap)
        library = self.directory / "subprojects/library-1.0"
        (library / "meson.build").rename(library / "half")  # as after an interrupted extraction

        output, _ = self.dev("sim", 1, **CONDA)
        self.assertIn(f"as library-1.0.tar.gz in the directory {self.directory}/subprojects/packagecache", output)
        self.dev("sim", **CONDA)
        self.assertLessEqual({"library.c", "meson.build"}, {path.name for path in library.iterdir()})
        self.assertFalse((library / "half").exists())


if __name__ == "__main__":
    unittest.main(verbosity=2)
