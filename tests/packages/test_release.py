#!/usr/bin/python3
"""The release files that come from the existing build. The client packages have tests of their own in tests/clients."""

import gzip
import io
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tarfile

import bare
import manual_site

sys.path.insert(0, str(bare.SOURCES / "tests/integration"))
import harness  # noqa: E402
from harness import BUILD, SOURCES, WORK  # noqa: E402

MAKE = [sys.executable, "-B", SOURCES / "packaging/release/make.py", "--unoptimized", BUILD]


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, done
    return done.stdout


def refusal_to_start_unprotected(program):
    """--check-config listens nowhere."""
    addresses = ("--client-address", "0.0.0.0:7070", "--advertise-client", "127.0.0.1:7070")
    addresses += ("--peer-address", "127.0.0.1:7071")
    options = ("--data", WORK.new("data"), *addresses, "--join", "127.0.0.1:7070", "--check-config")
    done = subprocess.run([program, *options], capture_output=True, text=True, check=False)
    assert done.returncode != 0, done
    return done.stderr


def glibc_only():
    """Returns a root directory with glibc's shared libraries, and the shell with which a playground starts nodes."""
    root = WORK.new("root")
    (root / "bin").mkdir()
    shutil.copy("/bin/dash", root / "bin/sh")
    for name in run("dpkg-query", "--listfiles", "libc6").splitlines():
        if re.search(r"\.so\.\d+$", name):
            for path in {name, name.removeprefix("/usr")}:
                (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(name, root / path[1:])
    return root


class Release(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.version = run(SOURCES / "tools/version.py").strip()
        cls.files = WORK.new("output") / "release"
        uncompressed = os.environ | {"HOLDFAST_COMPRESSION_LEVEL": "0", "DPKG_DEB_COMPRESSOR_TYPE": "none"}
        site = WORK.new("manual") / "site"
        run(sys.executable, "-B", SOURCES / "packaging/manual/build.py", site)
        run(*MAKE, cls.files, "tarball", "server", "debian", "go", "containers", "--manual", site, env=uncompressed)
        cls.tarball = cls.file("holdfast-*-linux-*.tar.gz")
        cls.unpacked = WORK.new("unpacked")
        run("tar", "-C", cls.unpacked, "--strip-components=1", "-xf", cls.tarball)

    @classmethod
    def file(cls, pattern):
        (file,) = cls.files.glob(pattern)
        return file

    def assert_programs_run(self, directory):
        """Also checks that they load nothing from this machine except glibc."""
        glibc = {pathlib.Path(name).name for name in run("dpkg-query", "--listfiles", "libc6").splitlines()}
        for name in ("holdfastd", "holdfast"):
            done = subprocess.run(
                [directory / name, "--version"], env={"LD_DEBUG": "libs"}, capture_output=True, text=True, check=True
            )
            self.assertEqual(done.stdout.splitlines()[0], f"{name} {self.version}")
            last_program = re.split(r"calling init: \S*/ld-linux\S+", done.stderr)[-1]  # a launcher may run first
            loaded = re.findall(r"calling init: (\S+)", last_program)
            outside = {pathlib.Path(path).name for path in loaded if "/lib/holdfast/" not in path}
            self.assertIn("libc.so.6", outside)
            self.assertEqual(outside - glibc, set())

    def test_every_file_has_a_checksum(self):
        checked = run("sha256sum", "--check", "SHA256SUMS", cwd=self.files, env={"LC_ALL": "C", "PATH": os.defpath})
        names = sorted(file.name for file in self.files.iterdir() if file.name != "SHA256SUMS")
        self.assertEqual(checked.splitlines(), [f"{name}: OK" for name in names])

    def test_the_tarball_takes_an_order_with_only_glibc(self):
        system = bare.System(glibc_only(), self.tarball)
        with system.playground("--gateway", "--tls"):
            system.take_an_order("--tls-ca", "/tmp/playground/certs/ca.crt")

            read = ("stock", "get", "TEAPOT", "--tls-ca", "system")
            self.assertNotEqual(system.holdfast(*read, timeout="500ms").returncode, 0)
            for name in (
                "usr/lib/ssl/cert.pem",
                "etc/ssl/certs/ca-certificates.crt",
                "etc/pki/tls/certs/ca-bundle.crt",
            ):
                with self.subTest(system_certificates=name):
                    store = system.root / name
                    store.parent.mkdir(parents=True)
                    shutil.copy(system.root / "tmp/playground/certs/ca.crt", store)
                    done = system.holdfast(*read)
                    store.unlink()
                    self.assertEqual(done.returncode, 0, done)

    def test_libraries_that_are_loaded_on_demand_are_bundled(self):
        libraries = self.unpacked / "lib/holdfast"
        self.assertTrue((libraries / "libcurl.so.4").is_file())
        for name in re.findall(r"(\S+) => ", run("ldd", libraries / "libcurl.so.4")):
            self.assertTrue((libraries / name).is_file() or name in run("dpkg-query", "--listfiles", "libc6"), name)

    def test_a_c_program_builds_against_the_tarball(self):
        environment = {"PKG_CONFIG_LIBDIR": str(self.unpacked / "lib/pkgconfig"), "PATH": os.environ["PATH"]}
        flags = run("pkg-config", "--cflags", "--libs", "holdfast", env=environment).split()
        source = "#include <holdfast/holdfast.h>\n#include <stdio.h>\nint main(void) { puts(hf_version()); }\n"
        program = WORK.new("c") / "version"
        run("cc", "-x", "c", "-", "-o", program, *flags, input=source)
        self.assertEqual(run(program, env={}).strip(), self.version)

    def test_the_notices_cover_the_libraries(self):
        text = (self.unpacked / "share/doc/holdfast/THIRD-PARTY-NOTICES").read_text()
        titles = {title.split()[0] for title in re.findall(r"^={79}\n(.+)\n={79}$", text, re.MULTILINE)}
        self.assertLessEqual({"raft", "rocksdb", "openssl", "librdkafka", "xxhash", "curl"}, titles)
        self.assertIn("/usr/share/common-licenses/Apache-2.0", titles)
        self.assertIn("GNU LESSER GENERAL PUBLIC LICENSE", text)

    def test_it_bundles_the_libstdcxx_that_the_build_loads(self):
        used = pathlib.Path(re.search(r"libstdc\+\+\.so\.6 => (\S+)", run("ldd", harness.HOLDFASTD))[1])
        bundled = self.unpacked / "lib/holdfast/libstdc++.so.6"
        self.assertEqual(run("nm", "--dynamic", bundled), run("nm", "--dynamic", used))
        text = (self.unpacked / "share/doc/holdfast/THIRD-PARTY-NOTICES").read_text()
        self.assertIn("GCC RUNTIME LIBRARY EXCEPTION", text)
        is_debians = f"/{used.resolve().name}\n" in run("dpkg-query", "--listfiles", "libstdc++6")
        self.assertEqual(f"\n{used.resolve().name}\n{'=' * 79}\n\nThis library is not Debian's" in text, not is_debians)

    def test_the_tarball_has_a_sample_for_each_environment_file(self):
        units = "".join(unit.read_text() for unit in self.unpacked.glob("lib/systemd/system/*.service"))
        samples = [path.name for path in (self.unpacked / "share/doc/holdfastd/examples").iterdir()]
        self.assertCountEqual(samples, re.findall(r"(?m)^EnvironmentFile=/etc/holdfast/(.+)", units))

    def test_each_installation_cites_its_own_manual(self):
        wheel, package = WORK.new("wheel"), WORK.new("package")
        run(sys.executable, "-m", "zipfile", "-e", self.file("holdfast_server-*.whl"), wheel)
        (wheel / "holdfast_server/bin/holdfastd").chmod(0o755)
        run("dpkg-deb", "--extract", self.file("holdfastd_*.deb"), package)
        for program, directory in (
            (self.unpacked / "bin/holdfastd", self.unpacked / "share/doc/holdfast"),
            (wheel / "holdfast_server/bin/holdfastd", wheel / "holdfast_server/share/doc/holdfast"),
            (package / "usr/bin/holdfastd", package / "usr/share/doc/holdfastd"),
            (harness.HOLDFASTD, SOURCES),
        ):
            with self.subTest(program=program):
                page = (directory / "docs/operating/security.md").resolve()
                self.assertIn(f"(see {page})", refusal_to_start_unprotected(program))
                self.assertEqual(page.read_text(), (SOURCES / "docs/operating/security.md").read_text())
        shutil.rmtree(package / "usr/share/doc")  # as on a system that does not install documentation
        refusal = refusal_to_start_unprotected(package / "usr/bin/holdfastd")
        self.assertIn("(see the manual's docs/operating/security.md)", refusal)

    def test_each_package_with_a_program_has_the_site(self):
        site = self.unpacked / "share/doc/holdfast/html"
        for name in ("holdfast", "holdfastd", "holdfast-gateway"):
            package = WORK.new("package")
            run("dpkg-deb", "--extract", self.file(f"{name}_*.deb"), package)
            run("diff", "--recursive", "--brief", site, package / "usr/share/doc" / name / "html")

    def test_the_help_leads_to_the_site(self):
        index = (self.unpacked / "share/doc/holdfast/html/index.html").resolve()
        self.assertIn(f"\nThe manual: {index}\n", run(self.unpacked / "bin/holdfast", "help"))

    def test_the_site_is_complete(self):
        site = self.unpacked / "share/doc/holdfast/html"
        self.assertEqual(manual_site.broken_links(site), [])
        self.assertIn("ledger/verdict_cases.md", (site / "reference/verdicts.html").read_text())
        self.assertRegex((site / "THIRD-PARTY-NOTICES").read_text(), r"(?m)^sphinx \d")

    def test_the_sites_search_leads_to_the_right_section(self):
        manual_site.check_search(self, self.unpacked / "share/doc/holdfast/html")

    def test_the_changelog_describes_this_release(self):
        self.assertIn(f"\n## {self.version}\n", (self.unpacked / "share/doc/holdfast/CHANGELOG.md").read_text())

    def test_the_oldest_glibc_is_stated(self):
        (glibc,) = re.findall(r"glibc (\S+) or later", (self.unpacked / "share/doc/holdfast/README").read_text())
        self.assertIn(f"-manylinux_{glibc.replace('.', '_')}_", self.file("holdfast_server-*.whl").name)
        if platform.freedesktop_os_release().get("VERSION_ID") == "12":  # the manual's figure is for this build
            self.assertIn(f"glibc {glibc}", (SOURCES / "docs/operating/install.md").read_text())

    def test_the_wheel_installs(self):
        environment = WORK.new("venv")
        run("python3.15", "-m", "venv", environment)
        python = environment / "bin/python"
        run(python, "-m", "pip", "install", "--isolated", "--no-index", self.file("holdfast_server-*.whl"))
        self.assertEqual(run(environment / "bin/holdfast", "--version").strip(), f"holdfast {self.version}")
        path = run(python, "-c", "import holdfast_server; print(holdfast_server.program())").strip()
        self.assert_programs_run(pathlib.Path(path).parent)

    def test_the_npm_package_installs(self):
        project = WORK.new("npm")
        (project / "package.json").write_text('{"private": true}')
        options = ("--offline", "--no-audit", "--no-fund", "--no-update-notifier", "--cache", project / "cache")
        run("npm", "install", *options, self.file("holdfast-server-*.tgz"), cwd=project)
        self.assert_programs_run(project / "node_modules/.bin")
        path = run("node", "-p", "require('@holdfast/server').program()", cwd=project).strip()
        self.assertEqual(pathlib.Path(path), (project / "node_modules/.bin/holdfastd").resolve())

    def test_the_debian_packages_use_system_paths_and_libraries(self):
        for name in ("holdfast", "holdfastd", "holdfast-gateway", "libholdfast0", "libholdfast-dev"):
            self.file(f"{name}_{self.version}+deb*.deb")
        package = self.file("holdfastd_*.deb")
        self.assertIn("librocksdb", run("dpkg-deb", "--field", package, "Depends"))
        content = subprocess.check_output(["dpkg-deb", "--fsys-tarfile", package])
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            names = archive.getnames()
            (unit,) = (name for name in names if name.endswith("/holdfastd.service"))
            self.assertIn(b"ExecStart=/usr/bin/holdfastd ", archive.extractfile(unit).read())
            changelog = gzip.decompress(archive.extractfile("./usr/share/doc/holdfastd/changelog.gz").read())
            self.assertEqual(changelog, (SOURCES / "CHANGELOG.md").read_bytes())
        self.assertIn("./usr/bin/holdfastd", names)
        self.assertIn("./usr/libexec/holdfastd/holdfast", names)
        counts = {pathlib.Path(name).name for name in names if "counts" in name and not name.endswith((".md", ".html"))}
        self.assertEqual(counts, {"holdfast-counts.service", "holdfast-counts.timer", "counts.env"})
        self.assertIn("./usr/share/doc/holdfastd/THIRD-PARTY-NOTICES.gz", names)

    def test_the_container_files_are_complete(self):
        for pattern, expected in (
            ("holdfast-chart-*.tgz", ["holdfast/Chart.yaml", "holdfast/templates/nodes.yaml"]),
            ("holdfast-compose-*.tar.gz", ["compose/compose.yaml", "monitoring/dashboard.json"]),
        ):
            with tarfile.open(self.file(pattern)) as archive:
                names = {name.removeprefix(f"holdfast-compose-{self.version}/") for name in archive.getnames()}
            self.assertLessEqual(set(expected), names)
        (context,) = re.findall(r"^ADD (\S+)", self.file("Containerfile").read_text(), re.MULTILINE)
        self.assertEqual(self.file(context), self.tarball)

    def test_bad_arguments_change_nothing(self):
        directory = WORK.new("other")
        (directory / "mine").touch()
        for arguments, message in (([directory, "go"], "is not a release"), ([self.files, "rust"], "unknown part")):
            before = sorted(arguments[0].iterdir())
            done = subprocess.run([*MAKE, *arguments], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertIn(message, done.stderr)
            self.assertEqual(sorted(arguments[0].iterdir()), before)


class WithoutPrograms(harness.TestCase):
    def test_the_go_client_needs_no_build(self):
        build = WORK.new("build")
        run(SOURCES / "dev", "release", "go", env=os.environ | {"HOLDFAST_BUILD": str(build)})
        self.assertEqual([path.name for path in build.iterdir()], ["release"])
        self.assertEqual(len(list(build.glob("release/holdfast-go-*.tar.gz"))), 1)


if __name__ == "__main__":
    probe = ["unshare", "--net", "--mount", "--pid", "--fork", "true"]
    if os.geteuid() != 0 or subprocess.run(probe, capture_output=True, check=False).returncode != 0:
        harness.skip_program("namespaces need root, and a kernel that permits them")
    harness.main()
