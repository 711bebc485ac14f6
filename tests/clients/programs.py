"""What is asked of the programs of every language: of its driver, and of its example, on a real cluster."""

import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import time
import unittest

import checkout
import harness
from cluster import Client, get_stock, set_stock
from driver import USERS_ENVIRONMENT, Driver
from harness import WORK, seconds, slowed, wait_until
from stalls import Stalls
from switch import advertise_switches

KILLS = int(os.environ.get("HOLDFAST_LEADER_KILLS", "1"))  # more of them, for a figure
LONGEST_PAUSE = 0.5  # between two attempts, where an election takes long


def hold_to_cases(test, *driver):
    done = subprocess.run([sys.executable, pathlib.Path(__file__).with_name("run_cases.py"), *driver], capture_output=True, text=True, check=False)
    print(f"\n{done.stdout}{done.stderr}", file=sys.stderr)
    test.assertEqual(done.returncode, 0, "the client fails the cases above")


def commit_all(directory):
    """Makes it a repository. The same files give the same commit, so what was compiled from it before is found again."""
    if shutil.which("git") is None:
        raise unittest.SkipTest("git is missing: apt-get install git")
    environment = {**os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    for who in ("AUTHOR", "COMMITTER"):
        environment |= {f"GIT_{who}_NAME": "test", f"GIT_{who}_EMAIL": "test@localhost", f"GIT_{who}_DATE": "2026-01-01T00:00:00Z"}
    for command in (["init", "--quiet", "--initial-branch=main"], ["add", "."], ["commit", "--quiet", "--message=package"]):
        subprocess.run(["git", *command], cwd=directory, env=environment, check=True)


def first_order(test, code):
    """A README's first program, as it stands there but for the addresses: those of a cluster that has teapots."""
    cluster = test.open_cluster(3)
    stock_up(cluster, "TEAPOT", 10)
    for number, node in enumerate(cluster.nodes):
        code = code.replace(f"127.0.0.1:707{number}", node.client_address)
    return code


def fragments(readme):
    """The code blocks of a README that are marked for compilation."""
    return re.findall(r"^<!-- compiled by: .*? -->\n```\w+\n(.*?)^```", readme.read_text(), re.DOTALL | re.MULTILINE)


def fixture_sample(page):
    """The test that a page shows for its language's fixture."""
    (code,) = re.findall(r"^<!-- run by: tests/clients/check_release.py -->\n```\w+\n(.*?)^```", page.read_text(), re.DOTALL | re.MULTILINE)
    return code


def ask(cluster, method, request):
    """Whichever node leads by then."""
    client = Client([cluster.leader().client_address, *(node.client_address for node in cluster.followers())])
    try:
        return client.call(method, request)
    finally:
        client.close()


def stock_up(cluster, sku, on_hand):
    ask(cluster, "SetStock", set_stock(sku, on_hand))


def stay_in_the_cluster(test, *command):
    """For the client, but not for production's nodes, the leader's advertised address leads to staging. All orders land in production."""
    staging = test.open_cluster(1)
    production = test.new_cluster(3, election_timeout_ms=3000)  # the leader must not change
    switches = advertise_switches(test, production)
    production.start()
    leader, follower = production.leader(), production.followers()[0]
    stock_up(staging, "A", 0)
    follower.stubs.ledger.SetStock(set_stock("A", 0), timeout=seconds(10))  # it connects to the leader
    switch = switches[leader]
    switch.target = staging.nodes[0].client_address
    connections = switch.connections
    driver = Driver(command)
    test.addCleanup(driver.close)
    test.assertEqual(driver.ask(open={"endpoints": follower.client_address}).outcome().outcome, "ok")
    orders = []

    def order():
        request = {"sku": "A", "change": "1", "reason": "RESTOCK"}
        orders.append(driver.ask(call="AdjustStock", request=request, timeoutMs=30000).outcome(within=40))
        test.assertEqual((orders[-1].result or {}).get("verdict"), "OK", orders[-1])

    wait_until(lambda: order() or switch.connections > connections, "the client connects to the hinted address")
    for _ in range(40):
        order()
    on_hand = [ask(cluster, "GetStock", get_stock("A")).stock.on_hand for cluster in (production, staging)]
    test.assertEqual(on_hand, [len(orders), 0])

    # With the right node at that address, a client follows the hint, and no longer needs the follower.
    test.assertEqual(driver.ask(close=True).outcome().outcome, "ok")
    switch.target = leader.client_address
    test.assertEqual(driver.ask(open={"endpoints": follower.client_address}).outcome().outcome, "ok")
    connections = switch.connections
    wait_until(lambda: order() or switch.connections > connections, "the client connects to the leader")
    follower.kill()
    order()


def survive_the_leader(test, *command):
    """kill -9 of the leader costs a driver's calls no error, and no more time than the election and one pause. test_failover.py bounds the election."""
    cluster = test.open_cluster(3)
    stock_up(cluster, "A", 0)
    stalls = Stalls(cluster.directory)
    test.addCleanup(stalls.stop)
    driver = Driver(command)
    test.addCleanup(driver.close)
    test.assertEqual(driver.ask(open={"endpoints": cluster.endpoints}).outcome().outcome, "ok")
    calls, waits, elections = [], [], []

    def begin():
        calls.append(driver.ask(call="AdjustStock", request={"sku": "A", "change": "1", "reason": "RECEIVE"}, timeoutMs=int(seconds(10) * 1000)))
        return calls[-1]

    def answered(call):
        outcome = call.outcome()
        test.assertEqual((outcome.outcome, (outcome.result or {}).get("verdict")), ("answer", "OK"), outcome)
        return call.ended_at

    for _ in range(KILLS):
        for _ in range(3):  # it has found the leader
            answered(begin())
        leader = cluster.leader()
        stalls.begin()
        killed_at = time.monotonic()
        under_way = begin()
        leader.kill()
        after = begin()
        ask(cluster, "GetStock", get_stock("A"))
        elections.append(time.monotonic() - killed_at)
        waits.append(max(answered(under_way), answered(after)) - killed_at)
        test.assertLess(waits[-1], elections[-1] + LONGEST_PAUSE + slowed(0.5) * harness.crowding() + stalls.allowance)
        leader.start()
        cluster.wait_ready()
    print(f"\nkills of the leader: {KILLS}, with an election timeout of {cluster.election_timeout_ms} ms", file=sys.stderr)
    for what, times in (("the client waited", waits), ("the cluster served after", elections)):
        print(f"  {what} {statistics.median(times):.2f} s in the median, {max(times):.2f} s at most", file=sys.stderr)
    test.assertEqual(ask(cluster, "GetStock", get_stock("A")).stock.on_hand, len(calls))
    test.assertEqual(driver.ask(close=True).outcome().outcome, "ok")


def run_checkout(test, *command):
    """Runs a language's example, the HTTP checkout service, through the cases of checkout.py."""
    checkout.run(test, command)
