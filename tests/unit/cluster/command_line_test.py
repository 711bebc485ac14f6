"""`holdfast` without a cluster: wrong usage is told and exits 2, no answer exits 3 with a short message, and a playground
says what kept it from starting.

usage: command_line_test.py PROGRAM MANUAL_PAGE [unittest argument]...
"""
import itertools
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "lib"))
import skips  # noqa: E402
import test_mode  # noqa: E402

from terminal import run_on_terminal

PROGRAM = None
MANUAL_PAGE = None
SHELL = pathlib.Path(__file__).resolve().parents[3] / "cluster" / "shell"
VERBS = None  # as the program lists them
# What the first release had, and every later one has.
RELEASED_VERBS = ["playground", "stock set", "stock adjust", "stock get", "stock list", "stock check", "stock history", "order reserve",
         "order deduct", "order release", "order return", "order get", "replay", "cluster status", "cluster verify", "cluster add", "cluster promote",
         "cluster remove", "cluster transfer-leader", "cluster snapshot", "cluster upgrade", "bench"]


def environment(**env):
    return {name: value for name, value in os.environ.items() if not name.startswith("HOLDFAST_")} | env


def holdfast(*args, **env):
    return subprocess.run([PROGRAM, *args], env=environment(**env), capture_output=True, timeout=60, check=False,
                          stdin=subprocess.DEVNULL)


def free_ports(count):
    """The first of `count` neighbouring ports that nobody listens on, nor another run of this test soon."""
    for base in range(21000 + os.getpid() % 512 * 16, 32000, 16):
        held = []
        try:
            for port in range(base, base + count):
                held.append(socket.socket())
                held[-1].bind(("127.0.0.1", port))
            return base
        except OSError:
            continue
        finally:
            for each in held:
                each.close()
    raise RuntimeError("no free ports")


class Help(unittest.TestCase):
    def test_every_verb_helps(self):
        for verb in VERBS:
            result = holdfast(*verb.split(), "--help")
            self.assertEqual((result.returncode, result.stderr), (0, b""), verb)
            self.assertIn(f"usage: holdfast {verb}".encode(), result.stdout)
            self.assertIn(b"run: holdfast help options\n", result.stdout)
            self.assertNotIn(b"--leader-hints", result.stdout)
            result = holdfast(*verb.split(), "--version")
            self.assertEqual(result.returncode, 0)
            self.assertRegex(result.stdout, rb"^holdfast \d+\.\d+\.\d+\n$")

    def test_global_options(self):
        for option in (b"--endpoints", b"--timeout", b"--request-id", b"-o, --output table|json", b"--help", b"--version"):
            self.assertIn(option, holdfast("help", "options").stdout)

    def test_released_verbs_stay(self):
        self.assertEqual(set(RELEASED_VERBS) - set(VERBS), set())

    def test_verbs_come_as_a_newcomer_needs_them(self):
        nouns = [noun for noun, _ in itertools.groupby(verb.split()[0] for verb in VERBS)]
        self.assertEqual(len(nouns), len(set(nouns)), "the verbs of one noun stand apart")
        order = ["playground", "stock", "order", "warehouse", "transfer", "watch", "import", "export", "backup", "cluster", "replay", "bench"]
        self.assertEqual([noun for noun in nouns if noun in order], order)

    def test_overview(self):
        for args in (["--help"], ["help"], ["-h"]):
            result = holdfast(*args)
            self.assertEqual(result.returncode, 0)
            for verb in VERBS:
                self.assertIn(verb.split()[-1].encode(), result.stdout)
        result = holdfast("stock", "--help")
        self.assertEqual(result.returncode, 0)
        self.assertIn(b"history", result.stdout)
        self.assertNotIn(b"reserve", result.stdout)
        self.assertEqual(holdfast("--version").stdout.split()[0], b"holdfast")

    def test_help_of_a_verb(self):
        for verb in VERBS:
            result = holdfast("help", *verb.split())
            self.assertEqual((result.returncode, result.stdout), (0, holdfast(*verb.split(), "--help").stdout), verb)
            self.assertLessEqual(max(map(len, result.stdout.decode().splitlines())), 80, verb)
        self.assertEqual(holdfast("help", "stock").stdout, holdfast("stock", "--help").stdout)
        overview = holdfast("help").stdout.decode().partition("The manual: ")[0]  # a path cannot be wrapped
        self.assertLessEqual(max(map(len, overview.splitlines())), 80)
        for unknown, list in (("frobnicate", "help"), ("stock frobnicate", "help stock")):
            words = f'holdfast: unknown command "{unknown}"; to list the commands, run: holdfast {list}\n'
            self.assertEqual(holdfast("help", *unknown.split()).stderr.decode(), words)
            self.assertEqual(holdfast(*unknown.split()).stderr.decode(), words)
        # A default is what the verb begins with, and nobody writes it down besides.
        self.assertRegex(holdfast("help", "bench").stdout, rb"--clients C +Number of independent clients \(default: 64\)")
        self.assertIn("default --timeout is 3s.", " ".join(holdfast("help", "cluster", "status").stdout.decode().split()))

    def test_overview_is_grouped_by_topic(self):
        groups = [group.splitlines() for group in holdfast("help").stdout.decode().split("\n\n")[1:-1]]
        topics = {title: [line[2:].split("  ")[0] for line in lines] for title, *lines in groups}
        self.assertEqual([verb for verbs in topics.values() for verb in verbs], VERBS)
        for title in topics:
            self.assertRegex(title, r"^[A-Z].*:$")
        self.assertEqual(topics["Orders:"], [verb for verb in VERBS if verb.startswith("order ")])
        self.assertIn("backup", topics["Cluster administration:"])

    def test_every_verb_has_examples_with_existing_options(self):
        page = MANUAL_PAGE.read_text(encoding="utf-8").replace("\\-", "-").splitlines()
        for verb in VERBS:
            text = holdfast("help", *verb.split()).stdout.decode()
            examples = text.partition("\nExamples:\n")[2].partition("\n\n")[0].splitlines()
            self.assertTrue(examples, f"{verb} has no example")
            text += holdfast("help", "options").stdout.decode()
            options = {name for pair in re.findall(r"^ {2,6}(?:(-.), )?(--[a-z-]+)", text, re.MULTILINE) for name in pair}
            for example in examples:
                self.assertRegex(example, rf"^  holdfast {verb}( |$)")
                used = {word.partition("=")[0] for word in shlex.split(example) if re.match(r"--?[A-Za-z]", word)}
                self.assertEqual(used - options, set(), example)
                self.assertIn(example.strip(), page)

    def test_did_you_mean(self):
        for words, meant in (("stock lst", "stock list"), ("stokc set", "stock set"), ("reserve o a=1", "order reserve"), ("playgruond", "playground"),
                             ("cluster transfer", "cluster transfer-leader"), ("help stock hist", "stock history"), ("stocks set", "stock set"),
                             ("stok", "stock"), ("help clutser", "cluster"), ("stock export", "export stock"), ("stock import a.csv", "import")):
            result = holdfast(*words.split())
            self.assertEqual((result.returncode, result.stdout), (2, b""), words)
            self.assertRegex(result.stderr.decode(), rf'^holdfast: unknown command "[a-z ]+"; did you mean "{meant}"\?\n$')
        for words in ("cluster rm", "x", "stock frobnicate", "stock"):
            self.assertNotIn(b"did you mean", holdfast(*words.split()).stderr, words)
        for words in ("--stale stock list", "--endpoints", "--endpointsx a:1 stock list"):
            self.assertIn(b"only global options", holdfast(*words.split()).stderr, words)
        for option, meant in (("--endpoint", "endpoints"), ("--json", "output json"), ("--expect", "expected-version"), ("--acotr=x", "actor"), ("--hlep", "help")):
            self.assertIn(f"did you mean --{meant}?".encode(), holdfast("stock", "set", "a", "1", option).stderr)
        for option in ("--zzz", "-x"):
            self.assertNotIn(b"did you mean", holdfast("stock", "set", "a", "1", option).stderr)

    def test_a_full_disk_is_no_success(self):
        with open("/dev/full", "wb") as full:
            for args in (["stock", "set", "--help"], ["--help"], ["--version"]):
                result = subprocess.run([PROGRAM, *args], env=environment(), stdout=full, stderr=subprocess.PIPE, timeout=60,
                                        check=False)
                self.assertEqual(result.returncode, 2, args)
                self.assertIn(b"No space left", result.stderr)


class ManualPage(unittest.TestCase):
    def test_it_has_every_verb_and_option(self):
        page = MANUAL_PAGE.read_text(encoding="utf-8")
        synopsis = page.partition(".Sh SYNOPSIS\n")[2].partition(".Sh DESCRIPTION\n")[0]
        self.assertEqual(re.findall(r"^\.Cm (.*)$", synopsis, re.MULTILINE), VERBS)
        sections = dict(re.findall(r"^\.Ss ([a-z -]*[a-z])(?: .*)?\n((?:(?!\.S[sh] ).*\n)*)", page, re.MULTILINE))
        for verb in VERBS:
            own = {line.split("\t")[0] for line in holdfast("--complete", *verb.split(), "--").stdout.decode().splitlines()}
            told = {f"-{name}" for name in re.findall(r"^\.It .*Fl (-[a-z-]+)", sections[verb], re.MULTILINE)}
            self.assertEqual(own - told, {"--endpoints", "--leader-hints", "--tls-ca", "--tls-cert", "--tls-key", "--token-file", "--request-id", "--output", "--wide", "--help", "--version"}, verb)


class LeadingOptions(unittest.TestCase):
    def test_global_options_mean_the_same_before_the_command(self):
        for options, command, message in (
            ("--timeout soon", "stock list", b"--timeout"),
            ("--timeout=1s -o xml", "user token add ann", b"--output"),
            ("-oxml", "stock get -- -A", b"--output"),
        ):
            name, separator, operands = command.partition(" -- ")
            before = holdfast(*f"{options} {command}".split())
            after = holdfast(*f"{name} {options}{separator}{operands}".split())
            self.assertEqual((before.returncode, before.stderr), (2, after.stderr))
            self.assertIn(message, before.stderr)

    def test_help_ignores_them(self):
        self.assertEqual(holdfast("--endpoints", "a:1", "help", "stock").stdout, holdfast("help", "stock").stdout)


class Completion(unittest.TestCase):
    """What stands behind a tab: the verbs' own tables, through the scripts for bash and zsh."""

    CASES = (
        (["sto"], ["stock"]), (["help", "op"], ["options"]), (["stock", "hi"], ["history"]), (["help", "stock", "hi"], ["history"]), (["stock", "get", "--st"], ["--stale"]),
        (["order", "release", "--un"], ["--unseen", "--unless-confirmed"]), (["bench", "--distribution", ""], ["uniform", "zipf", "hot"]),
        (["stock", "list", "-o", "j"], ["json"]), (["cluster", "verify", "--hel"], ["--help"]), (["stock", "get", ""], []), (["nonsense", ""], []),
        (["stock", "get", "--endpoints", ""], []), (["user", "t"], ["token"]), (["user", "token", ""], ["add", "remove"]),
        (["--endpoints", "a:1", "sto"], ["stock"]), (["-o", "json", "--timeout=1s", "stock", "get", "--st"], ["--stale"]), (["--endpoints", ""], []),
        (["--end"], ["--endpoints"]), (["--endpoints", "a:1", "--ti"], ["--timeout"]), (["-o", "j"], ["json"]),
    )  # fmt: skip

    def test_every_verb_and_option(self):
        for verb in VERBS:
            *noun, name = verb.split()
            self.assertIn(f"{name}\t", holdfast("--complete", *noun, "").stdout.decode())
            offered = {line.split("\t")[0] for line in holdfast("--complete", *verb.split(), "--").stdout.decode().splitlines()}
            shown = set(re.findall(r"^ +(?:-., )?(--[a-z-]+)", (holdfast("help", *verb.split()).stdout + holdfast("help", "options").stdout).decode(), re.MULTILINE))
            self.assertEqual(offered, shown, verb)
        for words in (["replay", ""], ["import", ""], ["export", "stock", ""], ["playground", "--dir", "x"]):
            self.assertEqual(holdfast("--complete", *words).stdout, b":files\n")

    def test_bash(self):
        script = 'source "$1"; program=$2; shift 2; COMP_WORDS=(holdfast "$@"); COMP_CWORD=$#; _holdfast "$program"; printf "%s\\n" "${COMPREPLY[@]}"'
        cases = self.CASES + ((["stock", "list", "--output", "=", "j"], ["json"]), (["bench", "--distribution", "="], ["uniform", "zipf", "hot"]))
        cases += ((["--endpoints", "a", ":", "1,b", ":", "2", "sto"], ["stock"]), (["--endpoints", "=", "[", "::", "1]", ":", "1", "sto"], ["stock"]))
        for words, offered in cases:
            result = subprocess.run(["bash", "-c", script, "bash", SHELL / "holdfast.bash", PROGRAM, *words], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual((result.stderr, result.stdout.split()), ("", offered), words)

    def test_zsh(self):
        if shutil.which("zsh") is None:
            self.skipTest("zsh is not here")
        script = """file=$1; shift; words=("$@"); CURRENT=$#; _files() { print files }; _describe() { print -rl -- ${(P)2%%:*} }; source $file"""
        for words, offered in self.CASES + ((["replay", ""], ["files"]),):
            result = subprocess.run(["zsh", "-fc", script, "zsh", SHELL / "_holdfast", PROGRAM, *words], capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual((result.stderr, result.stdout.split()), ("", offered), words)


class Certificates(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast-certs-"))
        self.addCleanup(shutil.rmtree, self.directory)

    def cert(self, *args, code=0):
        result = holdfast("cert", *args, "--dir", self.directory / "certs")
        self.assertEqual(result.returncode, code, result)
        return (result.stdout or result.stderr).decode()

    def test_a_ca_signs_for_nodes_and_clients(self):
        self.assertIn("create a CA with `holdfast cert ca`", self.cert("node", "10.0.0.1", code=2))
        self.assertRegex(self.cert("ca"), r"ca\.crt and .*ca\.key, valid until 20")
        self.cert("node", "10.0.0.1", "node-1.shop")
        self.cert("gateway", "10.0.0.7", "shop-stock")
        self.cert("client", "orders")
        files = {path.name: path.stat().st_mode & 0o777 for path in (self.directory / "certs").iterdir()}
        made = ("ca", "10.0.0.1", "10.0.0.7", "orders")
        self.assertEqual(files, {f"{name}.crt": 0o644 for name in made} | {f"{name}.key": 0o600 for name in made})

    def test_nothing_is_replaced_unasked(self):
        self.cert("ca")
        before = (self.directory / "certs/ca.key").read_bytes()
        self.assertIn("already contains a CA", self.cert("ca", code=2))
        self.assertIn("belongs to the CA", self.cert("client", "ca", "--overwrite", code=2))
        self.assertEqual((self.directory / "certs/ca.key").read_bytes(), before)
        self.cert("client", "orders")
        before = (self.directory / "certs/orders.crt").read_bytes()
        self.assertIn("--overwrite", self.cert("client", "orders", code=2))
        self.assertEqual((self.directory / "certs/orders.crt").read_bytes(), before)
        self.cert("client", "orders", "--overwrite")
        self.assertNotEqual((self.directory / "certs/orders.crt").read_bytes(), before)

    def test_a_key_without_a_certificate_is_kept(self):
        self.cert("ca")
        key = self.directory / "certs/orders.key"
        key.write_text("existing key")
        self.assertIn("orders.key already exists; to replace it, use --overwrite", self.cert("client", "orders", code=2))
        self.assertEqual(key.read_text(), "existing key")
        self.cert("client", "orders", "--overwrite")
        self.assertIn("PRIVATE KEY", key.read_text())

    def test_names_that_are_none(self):
        self.cert("ca")
        self.assertIn("omit the port", self.cert("node", "10.0.0.1:7070", code=2))
        self.assertIn("is not a valid host name or IP address", self.cert("node", "10.0.0.1", "a/b", code=2))
        self.assertIn("invalid client name", self.cert("client", "../orders", code=2))
        self.assertIn("invalid client name", self.cert("client", "x" * 65, code=2))

    def test_files_are_named_that_a_client_can_not_use(self):
        for args, word in ((["--tls-ca", "/nowhere"], b"/nowhere: No such file"), (["--tls-cert", "/nowhere"], b"require --tls-ca"),
                           (["--tls-ca", "system", "--tls-cert", "x"], b"the key is missing")):
            result = holdfast("stock", "get", "a", *args)
            self.assertEqual(result.returncode, 2)
            self.assertIn(word, result.stderr)


class Founding(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="holdfast founding "))
        self.addCleanup(shutil.rmtree, self.directory)

    def prepare(self, *args, code=0):
        resolver = pathlib.Path(PROGRAM).resolve().parents[1] / "tests/lib/libfixed_names.so"
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"
        result = holdfast("cluster", "prepare", *args, "--dir", self.directory / "new", LD_PRELOAD=str(resolver), ASAN_OPTIONS=sanitizer)
        self.assertEqual(result.returncode, code, result)
        return (result.stdout or result.stderr).decode()

    def settings(self, number):
        lines = (self.directory / f"new/node-{number}/node.conf").read_text().splitlines()
        return dict(line.split(" = ") for line in lines if line and not line.startswith("#"))

    def test_each_node_has_what_it_needs_and_no_more(self):
        self.prepare("10.0.0.1", "stock-2.shop", "2001:db8::3")
        files = {str(path.relative_to(self.directory / "new")): path.stat().st_mode & 0o777 for path in (self.directory / "new").rglob("*") if path.is_file()}
        node = {"node.conf": 0o644, "ca.crt": 0o644, "node.crt": 0o644, "node.key": 0o640, "admin.token": 0o640}
        ours = {"ca.crt": 0o644, "ca.key": 0o600, "admin.token": 0o600, "env": 0o644}
        self.assertEqual(files, ours | {f"node-{number}/{name}": mode for number in (1, 2, 3) for name, mode in node.items()})
        self.assertEqual((self.directory / "new").stat().st_mode & 0o777, 0o700)
        first, second, third = map(self.settings, (1, 2, 3))
        self.assertEqual((first["advertise-client"], first["tls"], first["access"]), ("10.0.0.1:7070", "require", "on"))
        # A machine's own name may lead to itself alone.
        self.assertEqual((second["advertise-client"], second["peer-address"]), ("stock-2.shop:7070", "0.0.0.0:7071"))
        self.assertEqual((third["advertise-client"], third["client-address"]), ("[2001:db8::3]:7070", "[::]:7070"))
        self.assertEqual(second["advertise-peer"], "stock-2.shop:7071")
        self.assertEqual(first["join"], "10.0.0.1:7070,stock-2.shop:7070,[2001:db8::3]:7070")
        self.assertEqual(first["join"], third["join"])
        # With node-hosts, the certificate of a removed node cannot pose as that of a member that has moved.
        self.assertEqual([each["node-hosts"] for each in (first, second, third)], ["10.0.0.1", "stock-2.shop", "2001:db8::3"])
        self.assertFalse({"id", "initial-cluster"} & first.keys())

    def test_only_a_name_without_ipv4_listens_on_ipv6(self):
        wildcards = {"ipv4.test": "0.0.0.0", "ipv6.test": "[::]", "both.test": "0.0.0.0", "unknown.test": "0.0.0.0"}
        self.prepare(*wildcards)
        for number, wildcard in enumerate(wildcards.values(), 1):
            settings = self.settings(number)
            self.assertEqual((settings["client-address"], settings["peer-address"]), (f"{wildcard}:7070", f"{wildcard}:7071"))

    def test_a_shell_takes_what_it_prints_and_writes(self):
        told = self.prepare("10.0.0.1", "2001:db8::3", "--client-port", "80", "--peer-port", "81")
        self.assertIn("/node-2/* root@[2001:db8::3]:/etc/holdfast/ && ssh root@2001:db8::3 systemctl", told)
        stand_ins = 'scp() { ls "$1" >/dev/null; }; ssh() { :; }; holdfast() { echo "$HOLDFAST_ENDPOINTS"; cat "$HOLDFAST_TLS_CA" "$HOLDFAST_TOKEN_FILE"; }\n'
        result = subprocess.run(["sh", "-euc", stand_ins + told], capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        endpoints, *_, token = result.stdout.splitlines()
        self.assertEqual(endpoints, "10.0.0.1:80,[2001:db8::3]:80")
        self.assertEqual(f"{token}\n", (self.directory / "new/node-1/admin.token").read_text())

    def test_what_is_wrong_makes_nothing(self):
        for args, word in ((["10.0.0.1:7070"], "omit the port"), (["0.0.0.0"], "is not a valid host name or IP address"), (["a.shop", "A.shop"], "is listed twice"),
                           (["10.0.0.1", "--peer-port", "7070"], "must differ"), ([f"10.0.0.{i}" for i in range(1, 11)], "10 were given, and the maximum is 9")):
            self.assertIn(word, self.prepare(*args, code=2))
            self.assertFalse((self.directory / "new").exists(), args)
        self.prepare("10.0.0.1")
        before = (self.directory / "new/ca.key").read_bytes()
        self.assertIn("File exists", self.prepare("10.0.0.1", code=2))
        self.assertEqual((self.directory / "new/ca.key").read_bytes(), before)


class Usage(unittest.TestCase):
    def assert_wrong(self, args, word):
        result = holdfast(*args)
        self.assertEqual(result.returncode, 2, (args, result))
        self.assertEqual(result.stdout, b"")
        self.assertIn(word, result.stderr)

    def test_wrong_usage(self):
        for args, word in (
                ([], b"usage: holdfast COMMAND"),
                (["frobnicate"], b"unknown command \"frobnicate\""),
                (["stock"], b"usage: holdfast stock COMMAND [argument]"),
                (["stock", "frobnicate"], b"unknown command \"stock frobnicate\""),
                (["set"], b"unknown command"),
                (["stock", "set"], b"missing arguments: expected SKU N"),
                (["stock", "set", "a"], b"missing arguments: expected SKU N"),
                (["stock", "set", "a", "1", "b"], b"unexpected argument"),
                (["stock", "set", "a", "x"], b"not a whole number\n"),
                (["stock", "set", "a", "1,000"], b"not a whole number; use digits only, without separators\n"),
                (["stock", "set", "a", "-1"], b"holdfast stock adjust a -1 --reason REASON"),
                (["order", "reserve", "o", "a=1", "--warehouse", "-1"], b"--warehouse"),
                (["stock", "set", "a", "9007199254740992"], b"not between"),
                (["stock", "set", "", "1"], b"the SKU is empty"),
                (["stock", "set", "x" * 256, "1"], b"256 bytes long"),
                (["stock", "set", b"\xff", "1"], b"not valid UTF-8"),
                (["stock", "set", "a", "1", "--warehouse", "4294967296"], b"--warehouse"),
                (["stock", "set", "a", "1", "--expected-version", "-1"], b"--expected-version"),
                (["stock", "set", "a", "1", "--request-id", ""], b"--request-id is empty"),
                (["stock", "set", "a", "1", "--request-id", "x" * 256], b"--request-id is 256 bytes long"),
                (["stock", "set", "a", "1", "--request-id", b"\xc0\x80"], b"--request-id is not valid UTF-8"),
                (["stock", "set", "a", "1", "--timeout", "0"], b"--timeout"),
                (["stock", "set", "a", "1", "--timeout", "11m"], b"--timeout"),
                (["stock", "set", "a", "1", "-o", "xml"], b"one of table, json"),
                (["stock", "set", "a", "1", "-x"], b"unknown option -x"),
                (["stock", "adjust", "a", "+5"], b"--reason is required"),
                (["stock", "adjust", "a", "0", "--reason", "R"], b"must not be 0"),
                (["stock", "get"], b"missing arguments: expected SKU..."),
                (["stock", "get", "a", ""], b"the SKU is empty"),
                (["stock", "list", "a"], b"unexpected argument"),
                (["stock", "check", "a"], b"is not of the form"),
                (["stock", "history", "a", "b"], b"unexpected argument"),
                (["order", "reserve", "o"], b"missing arguments"),
                (["order", "reserve", "b3JkZXI="], b'nothing follows "b3JkZXI="'),
                (["order", "reserve", "TEAPOT=1"], b'ORDER is missing before "TEAPOT=1"'),
                (["order", "reserve", "TEAPOT=1@2"], b'ORDER is missing before "TEAPOT=1@2"'),
                (["order", "reserve", "o", "a=0"], b"the quantity"),
                (["order", "reserve", "o", "a=1", "b"], b"is not of the form"),
                (["order", "reserve", "", "a=1"], b"the order id is empty"),
                (["order", "reserve", "o", "a=1", "--ttl", "367d"], b"--ttl"),
                (["order", "reserve", "o", "a=1", "--ttl", "soon"], b"not a duration"),
                (["order", "deduct"], b"missing arguments"),
                (["order", "release", "o", "a=1@1.5"], b"the warehouse"),
                (["order", "release", "o", "a=1@4294967296"], b"the warehouse"),
                (["order", "release", "o", "a=1@2@3"], b"the warehouse"),
                (["order", "get", "o", "p"], b"unexpected argument"),
                (["replay"], b"missing arguments: expected FILE.csv[.gz]"),
                (["replay", "x.csv"], b"--stock is required"),
                (["replay", "/nonexistent.csv", "--stock", "1"], b"/nonexistent.csv: No such file"),
                (["replay", "x.csv", "--stock", "1", "--clients", "0"], b"--clients"),
                (["replay", "x.csv", "--stock", "1", "--batch", "10001"], b"--batch"),
                (["replay", "x.csv", "--stock", "1", "--batch", "10000", "--clients", "16000"], b"--clients times --batch"),
                (["import"], b"missing arguments: expected FILE"),
                (["import", "/nonexistent.csv"], b"/nonexistent.csv: No such file"),
                (["import", "x.csv", "--ttl", "367d"], b"--ttl"),
                (["export", "stock", "a", "b"], b"unexpected argument"),
                (["cluster", "status", "x"], b"unexpected argument"),
                (["bench", "--distribution", "normal"], b"one of uniform, zipf, hot"),
                (["bench", "--clients", "16000", "--inflight", "2"], b"--clients times --inflight"),
                (["bench", "--reads", "101"], b"--reads"),
                (["playground", "--nodes", "2"], b"one of 1, 3"),
                (["playground", "--port", "65535"], b"the highest port is 65535"),
                (["playground", "--holdfastd", "/nonexistent"], b"/nonexistent is not an executable file")):
            with self.subTest(args=args):
                self.assert_wrong(args, word)

    def test_wrong_endpoints(self):
        for endpoints in ("nonsense:port", "127.0.0.1:99999", ",", "127.0.0.1"):
            with self.subTest(endpoints=endpoints):
                self.assertEqual(holdfast("stock", "list", "--endpoints", endpoints, "--timeout", "300ms").returncode, 2)
        for endpoints in ("http://127.0.0.1:7070", "127.0.0.1:7070,https://127.0.0.1:7071/"):
            self.assert_wrong(["stock", "list", "--endpoints", endpoints], b"contains a URL; use HOST:PORT")
        self.assertEqual(holdfast("stock", "list", HOLDFAST_ENDPOINTS=b"\xff").returncode, 2)
        self.assertEqual(holdfast("stock", "list", "--help", HOLDFAST_ENDPOINTS=b"\xff").returncode, 0)


class Batch(unittest.TestCase):
    def batch(self, text):
        """Runs a batch file against a port that refuses connections."""
        with socket.socket() as unused, tempfile.NamedTemporaryFile("w", suffix=".txt") as file:
            unused.bind(("127.0.0.1", 0))
            file.write(text)
            file.flush()
            return holdfast("batch", file.name, "--endpoints", f"127.0.0.1:{unused.getsockname()[1]}", "--timeout", "300ms")

    def test_a_count_without_skus_does_not_crash(self):
        result = self.batch("count open year-end\n")
        self.assertEqual(result.returncode, 3, result.stderr)

    def test_an_error_about_the_whole_batch_names_no_line(self):
        result = self.batch("stock set a 1\n" * 10001)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn(b".txt: 10001 commands given; expected 1 to 10000; nothing was changed", result.stderr)


class NoCluster(unittest.TestCase):
    @test_mode.timing
    def test_nobody_answers(self):
        endpoint = f"127.0.0.1:{free_ports(1)}"
        for args in (["stock", "set", "a", "1"], ["stock", "get", "a"], ["stock", "list"], ["stock", "check", "a=1"],
                     ["stock", "history", "a"], ["order", "reserve", "o", "a=1"], ["order", "get", "o"], ["bench"]):
            with self.subTest(args=args):
                start = time.monotonic()
                result = holdfast(*args, "--timeout", "300ms", HOLDFAST_ENDPOINTS=endpoint)
                self.assertLess(time.monotonic() - start, 30)
                self.assertEqual((result.returncode, result.stdout), (3, b""), result.stderr)
                self.assertIn(endpoint.encode(), result.stderr)
                self.assertIn(b"start an empty one with: holdfast playground", result.stderr)
                self.assertEqual(result.stderr.count(b"\n"), 1)
        for args in (["cluster", "status"], ["cluster", "verify"], ["cluster", "snapshot"]):
            result = holdfast(*args, "--endpoints", endpoint, "--timeout", "300ms")
            self.assertEqual(result.returncode, 3, result.stderr)
            self.assertIn(endpoint.encode(), result.stderr)


    @test_mode.timing
    def test_a_log_hears_what_is_waited_for(self):
        """A script has all the time that it was given, for its cluster may be starting; after a second one line says what is tried."""
        endpoint = f"127.0.0.1:{free_ports(1)}"
        for verb in (["stock", "get", "a"], ["stock", "set", "a", "1"], ["bench"]):
            start = time.monotonic()
            result = holdfast(*verb, "--endpoints", endpoint, "--timeout", "2500ms")
            self.assertGreater(time.monotonic() - start, 2.4)
            self.assertEqual((result.returncode, result.stderr.count(b"\n")), (3, 2), result.stderr)
            self.assertIn(f"cannot reach any node at {endpoint} yet: connection refused; retrying for up to 2500ms\n".encode(), result.stderr)

    @test_mode.timing
    def test_a_person_is_not_kept_waiting(self):
        """Where every endpoint refuses, for three seconds; programs, and who says --timeout, have all the time that they had."""
        endpoint = f"127.0.0.1:{free_ports(1)}"
        start = time.monotonic()
        status, shown = run_on_terminal([PROGRAM, "stock", "get", "a", "--endpoints", endpoint], environment())
        self.assertGreaterEqual(time.monotonic() - start, 3)
        self.assertEqual(status, 3)
        self.assertTrue(shown.startswith(f"\rwaiting to connect to {endpoint}: connection refused\x1b[K"), shown)
        self.assertIn("--timeout 10s", shown)
        shown = run_on_terminal([PROGRAM, "stock", "get", "a", "--endpoints", endpoint, "--timeout", "200ms"], environment())[1]
        self.assertNotIn("waiting to connect", shown)
        shown = run_on_terminal([PROGRAM, "stock", "get", "a", "--endpoints", endpoint, "--timeout", "2500ms"], environment())[1]
        self.assertIn(f"cannot reach any node at {endpoint} yet: connection refused; retrying for up to 2500ms\n", shown)

    @test_mode.timing
    def test_a_cluster_that_is_starting(self):
        port = free_ports(1)
        begin = threading.Timer(0.5, lambda: servers.append(socket.create_server(("127.0.0.1", port))))
        servers = []
        begin.start()
        # Nobody speaks there: but from then on it is the library's turn, which has ten seconds.
        shown = run_on_terminal([PROGRAM, "stock", "get", "a", "--endpoints", f"127.0.0.1:{port}"], environment())[1]
        begin.join()
        servers[0].close()
        self.assertIn("s: waiting for a response from", shown)


class Playground(unittest.TestCase):
    """With programs that stand in for holdfastd and never serve."""

    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)
        self.top = pathlib.Path(self.directory.name)
        self.port = free_ports(6)

    def node_program(self, script):
        path = self.top / "holdfastd"
        path.write_text("#!/bin/sh\n" + script)
        path.chmod(0o755)
        return str(path)

    def test_port_in_use(self):
        with socket.socket() as taken:
            taken.bind(("127.0.0.1", self.port + 3))
            taken.listen()
            result = holdfast("playground", "--holdfastd", self.node_program("exit 0"), "--port", str(self.port))
        self.assertEqual((result.returncode, result.stdout), (2, b""))
        self.assertIn(f"cannot use port {self.port + 3}: Address already in use".encode(), result.stderr)

    def test_a_node_that_dies_at_the_start(self):
        program = self.node_program("echo one; echo 'the data directory is cursed' >&2; exit 7\n")
        result = holdfast("playground", "--holdfastd", program, "--port", str(self.port), TMPDIR=str(self.top))
        self.assertEqual((result.returncode, result.stdout), (1, b""))
        self.assertIn(b"exited with status 7", result.stderr)
        self.assertIn(b"  the data directory is cursed\n", result.stderr)
        self.assertEqual(list(self.top.glob("holdfast-playground-*")), [], "the directory was left behind")

    def test_no_leader_in_time(self):
        program = self.node_program("exec sleep 60\n")
        result = holdfast("playground", "--holdfastd", program, "--port", str(self.port), "--timeout", "1s", "--nodes", "1")
        self.assertEqual((result.returncode, result.stdout), (3, b""))
        self.assertIn(b"no leader is ready", result.stderr)

    def start(self, *args, script="exec sleep 60\n"):
        process = subprocess.Popen([PROGRAM, "playground", "--holdfastd", self.node_program(script), "--dir",
                                    str(self.top / "it's here"), *args],
                                   env=environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE, stdin=subprocess.DEVNULL)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.stderr.close)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def pids(self, count):
        """The nodes' processes, once they all run the program and not the script that starts it."""
        until = time.monotonic() + 30
        while time.monotonic() < until:
            try:
                pids = [int((self.top / "it's here" / f"node-{i + 1}.pid").read_text()) for i in range(count)]
                if all(pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().startswith(b"sleep") for pid in pids):
                    return pids
            except (OSError, ValueError):
                pass
            time.sleep(0.01)
        self.fail("the nodes were not started")

    def assert_gone(self, pids):
        def is_running(pid):
            """An orphan that has exited stays a zombie in a container whose first process does not reap it."""
            try:
                return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
            except (FileNotFoundError, ProcessLookupError):
                return False

        until = time.monotonic() + 30
        while any(is_running(pid) for pid in pids):
            self.assertLess(time.monotonic(), until, "a node outlived its playground")
            time.sleep(0.01)

    def test_a_signal_stops_the_nodes(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            process = self.start("--port", str(self.port))
            pids = self.pids(3)
            process.send_signal(number)
            self.assertEqual(process.wait(30), 0, process.stderr.read())
            self.assert_gone(pids)
        self.assertTrue((self.top / "it's here" / "node-1").is_dir(), "a directory that was asked for stays")

    def test_nodes_die_with_the_playground(self):
        process = self.start("--port", str(self.port))
        pids = self.pids(3)
        process.kill()
        process.wait()
        self.assert_gone(pids)

    def test_the_directory_remembers_its_cluster(self):
        process = self.start("--port", str(self.port), "--nodes", "1")
        self.pids(1)
        process.terminate()
        process.wait(30)
        program = self.node_program("exit 9\n")
        directory = str(self.top / "it's here")
        result = holdfast("playground", "--holdfastd", program, "--dir", directory, "--nodes", "3")
        self.assertEqual(result.returncode, 2)
        self.assertIn(f"--nodes 1 --port {self.port}".encode(), result.stderr)
        result = holdfast("playground", "--holdfastd", program, "--dir", directory)
        self.assertEqual(result.returncode, 1)  # the node of exit status 9
        self.assertIn(b"node 1 exited with status 9", result.stderr)

    def test_the_nodes_get_their_options(self):
        process = self.start("--port", str(self.port), script="printf '%s\\n' \"$@\" >&2\nexec sleep 60\n")
        self.pids(3)
        process.terminate()
        process.wait(30)
        directory = self.top / "it's here"
        base = self.port
        self.assertEqual((directory / "node-2.log").read_text().splitlines(), [
            "--id", "2", "--data", str(directory / "node-2"), "--client-address", f"127.0.0.1:{base + 1}",
            "--peer-address", f"127.0.0.1:{base + 4}", "--initial-cluster",
            f"1=127.0.0.1:{base + 3},2=127.0.0.1:{base + 4},3=127.0.0.1:{base + 5}"])


if __name__ == "__main__":
    PROGRAM = os.path.abspath(sys.argv.pop(1))
    MANUAL_PAGE = pathlib.Path(sys.argv.pop(1))
    VERBS = re.findall(r"^  ([a-z-]+(?: [a-z-]+){0,2})  ", holdfast("help").stdout.decode(), re.MULTILINE)
    skips.main()
