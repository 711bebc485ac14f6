#!/usr/bin/python3
"""Bare machines get the packages, and found a cluster by the commands of docs/operating/install.md, as they stand there.

There are three for the nodes and one for the operator, each a fresh Debian with a network card of its own, and real ssh between them. What is not
real is systemctl: no systemd runs there (tests/packages/systemctl). Then the package is removed, purged, installed again, and upgraded.

    ./dev package --try [RELEASE [--earlier DIR]]

--earlier: packages of an earlier commit for the same release, from which one machine is upgraded.
"""

import argparse
import pathlib
import re
import sys
import time

import machines
from machines import Failed, Machine, Network

SOURCES = pathlib.Path(__file__).resolve().parents[2]
NODES = ("10.0.0.1", "10.0.0.2", "10.0.0.3")
OPERATOR = "10.0.0.9"


def parse():
    parser = argparse.ArgumentParser(prog="./dev package --try", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("release", choices=("12", "13"))
    parser.add_argument("--earlier", type=pathlib.Path)
    return parser.parse_args()


def commands(heading):
    """The commands that stand below a heading of the manual, in order."""
    manual = (SOURCES / "docs" / "operating" / "install.md").read_text()
    section = re.split(r"^#+ ", manual.partition(f" {heading}\n")[2], maxsplit=1, flags=re.MULTILINE)[0]
    return "".join(re.findall(r"(?s)```sh\n(.*?)```", section)).splitlines()


def say(text):
    print(f"== {text}", flush=True)


def expect(is_so, what):
    if not is_so:
        raise Failed(what)


def bring_packages(machine, directory, release):
    """As if a person had copied them there."""
    for package in directory.glob(f"*+deb{release}_*.deb"):
        (machine.root / "root" / package.name).write_bytes(package.read_bytes())


class Site:
    def __init__(self, options):
        self.options = options
        self.build = options.build.resolve()
        self.bare = self.build / "machines" / options.release
        self.network = Network()
        self.machines = []

    def machine(self, name, of=None):
        made = Machine(self.build / "machines" / f"{self.options.release}-{name}", of or self.bare)
        self.machines.append(made)
        return made

    def reachable(self):
        """What every machine that somebody looks after has besides: ssh. It is kept for the next run."""
        root = self.build / "machines" / f"{self.options.release}-reachable"
        if not root.exists():
            machine = self.machine("new")
            machine.do("apt-get -qq update && apt-get -qq install openssh-server curl >/dev/null")
            machine.stop()
            machine.root.rename(root)
        return root

    def install(self):
        """The packages, by apt alone."""
        for_node, for_operator = commands("Packages")
        made = []
        for name, command in (("node", for_node), ("operator", for_operator)):
            machine = self.machine(name, self.reachable())
            bring_packages(machine, self.build / "packages", self.options.release)
            began = time.monotonic()
            machine.do(command.replace("apt install", "apt-get -qq install"))
            say(f"{command}: {time.monotonic() - began:.0f} s")
            made.append(machine)
        return made

    def connect(self, node, operator):
        """The operator may log in as root on three machines like this one."""
        operator.do("mkdir -p -m 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519")
        operator.do("printf 'StrictHostKeyChecking accept-new\\nLogLevel ERROR\\n' >.ssh/config")
        node.do("mkdir -p -m 700 .ssh /run/sshd")
        (node.root / "root/.ssh/authorized_keys").write_bytes((operator.root / "root/.ssh/id_ed25519.pub").read_bytes())
        systemctl = node.root / "usr/local/sbin/systemctl"
        systemctl.write_bytes((SOURCES / "tests/packages/systemctl").read_bytes())
        systemctl.chmod(0o755)
        node.stop()
        nodes = [self.machine(f"node-{number}", node.root) for number, _ in enumerate(NODES, 1)]
        for number, (machine, address) in enumerate(zip(nodes, NODES, strict=True), 1):
            machine.plug_in(self.network, f"node-{number}", address)
            machine.do("/usr/sbin/sshd -o UsePAM=no")
        operator.plug_in(self.network, "operator", OPERATOR)
        return nodes

    def end(self):
        for machine in self.machines:
            machine.end()


def found(operator):
    """The manual's commands, one after the other in one shell."""
    lines = commands("Bootstrapping a cluster")
    began = time.monotonic()
    told = operator.do("\n".join(lines))
    say(f"{len(lines)} commands, {time.monotonic() - began:.1f} s:")
    print(told)
    for line in lines[1:-2]:
        expect(line in told, f"`{lines[0]}` does not print what the manual says comes next: {line}")
    return re.search(r"\bhf_\S+", told)[0]


def check_cluster(operator, token):
    def holdfast(words, status=0, **environment):
        done = operator.run(f". ./cluster/env; {words}", **environment)
        expect(done.returncode == status, f"{words}: exit status {done.returncode}, not {status}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    status = holdfast("holdfast cluster status")
    expect(status.count("VOTER") == 3 and status.count("LEADER") == 1, f"that is no whole cluster:\n{status}")
    holdfast("holdfast stock set TEAPOT 10")
    as_shop = f"unset HOLDFAST_TOKEN_FILE; export HOLDFAST_TOKEN={token};"
    holdfast(f"{as_shop} holdfast order reserve order-1 TEAPOT=2")
    expect("stock" in holdfast(f"{as_shop} holdfast stock set TEAPOT 99", status=3), "a refusal names the role that is missing")
    holdfast("unset HOLDFAST_TOKEN_FILE; holdfast stock get TEAPOT", status=3)
    for number, address in enumerate(NODES, 1):
        holdfast(f"curl -fsS --cacert cluster/ca.crt https://{address}:7070/health")
        expect(operator.run(f"curl -fsS http://{address}:7070/health").returncode != 0, f"node {number} serves without TLS")
    say("roles and TLS hold")


def check_unit(node):
    """What systemd itself has to say of the units, where it is there to be asked."""
    if node.run("command -v systemd-analyze").returncode == 0:
        said = node.do("systemd-analyze verify --man=no /lib/systemd/system/holdfastd.service")
        expect("holdfastd" not in said, said)
        say("systemd-analyze finds nothing wrong with the unit")


def check_removal(node, operator):
    """A node whose package was removed, and purged, goes on with its data once it is installed again."""
    node.do("systemctl stop holdfastd; apt-get -qq remove holdfastd")
    expect(node.run("command -v holdfastd").returncode != 0, "removed, and still there")
    node.do("test -s /etc/holdfast/node.key && test -s /var/lib/holdfast/manifest")
    said = node.do("apt-get -qq purge holdfastd")
    for directory in ("/etc/holdfast", "/var/lib/holdfast"):
        expect(f"{directory} was not removed: " in said, f"who purges is not told that {directory} stays:\n{said}")
    say("after a purge:")
    print("".join(line for line in said.splitlines(keepends=True) if " was not removed: " in line))
    # apt's own lists are there; the network to the archive is not, nor is it needed.
    node.do(commands("Packages")[0].replace("apt install", "apt-get -qq install"))
    node.do("systemctl enable --now holdfastd")
    deadline = time.monotonic() + 120
    while operator.do(". ./cluster/env; holdfast cluster status 2>&1").count("VOTER  FOLLOWER") != 2:
        expect(time.monotonic() < deadline, "the node does not come back")
        time.sleep(0.5)
    operator.do(". ./cluster/env; holdfast cluster verify")
    say("installed again, it goes on with its data")


def check_upgrade(machine, options):
    """From an earlier package whose settings somebody has changed: nothing is asked, and they stay."""
    bring_packages(machine, options.earlier, options.release)
    machine.do("apt-get -qq update; apt-get -qq install ./holdfastd_*.deb")
    version = machine.do("dpkg-query -W holdfastd")
    machine.do("echo 'id = 7' >/etc/holdfast/node.conf; rm *.deb")
    bring_packages(machine, options.build / "packages", options.release)
    machine.do("apt-get -qq install --reinstall ./holdfastd_*.deb")
    expect(machine.do("cat /etc/holdfast/node.conf") == "id = 7\n", "an upgrade has changed the settings")
    expect(machine.do("stat -c %G /etc/holdfast") == "holdfast\n", "a node can't read what is copied to /etc/holdfast")
    say(f"upgraded from {version.strip()}: the settings are as they were")


def main():
    options = parse()
    machines.enter()
    site = Site(options)
    try:
        if options.earlier is not None:
            check_upgrade(site.machine("upgraded"), options)
        node, operator = site.install()
        check_unit(node)
        nodes = site.connect(node, operator)
        check_cluster(operator, found(operator))
        check_removal(nodes[2], operator)
    except Failed as failure:
        print(f"failed: {failure}", file=sys.stderr)
        return 1
    finally:
        site.end()
    say("all is well")
    return 0


if __name__ == "__main__":
    sys.exit(main())
