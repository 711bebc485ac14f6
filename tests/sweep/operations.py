"""The operations of a sweep. Each step returns an answer, or raises ReportedError. A step may be repeated."""

import dataclasses
import functools
import json
import re
import shutil
import typing

import harness
import shop
from disk import Disk
from process import PROGRAM, Node, ReportedError

REPORTS = ("BEST_SELLERS", "TURNOVER", "ABC", "REORDER", "ACCURACY", "RATES", "OVERVIEW", "STOCK")
NEW_ORDERS = 1000  # the first number of the orders that operations add


class Site:
    """The nodes of a sweep on their disk. Node 2 runs only once it has been added to the cluster."""

    def __init__(self):
        directory = harness.WORK.new("site")
        self.disk = Disk(directory)
        self.node = Node(self.disk, 1)
        self.joiner = Node(self.disk, 2)
        self.nodes = [self.node]
        self.backup = self.disk.path / "backup"
        self.shop = shop.Shop(self.node, directory)
        self.joiner.flags = ["--id", 2, "--cluster-id", self.shop.cluster_id]
        self.joiner.flags += ["--peer-address", self.joiner.peer_address]
        # The leader repeats its offer of a snapshot after some election timeouts.
        self.node.flags = ["--election-timeout-ms", 50]

    def reset(self, hours_later):
        for node in (self.node, self.joiner):
            node.stop()
            node.statuses.clear()
            node.log.write_text("")
            node.environment["SWEEP_HOURS_LATER"] = str(hours_later)
        self.nodes = [self.node]
        shutil.rmtree(self.disk.path)
        self.disk.path.mkdir()

    def restart(self, cleanly=False):
        for node in reversed(self.nodes):
            node.stop(cleanly)
        for node in self.nodes:
            node.start()
        self.node.wait_serving()

    def recover(self):
        """Restarts the nodes, even during a log repair. A verification then clears any false report of damage."""
        self.restart()
        self.node.wait_repaired("log")
        self.node.call("Cluster/Verify")
        self.node.skip_log()
        if self.joiner in self.nodes:
            # At its start, a node logs stored damage again, and then replaces its state.
            self.joiner.wait_repaired("state")
            self.joiner.skip_log()

    def wait_ready(self):
        """Returns the newest member, once it has a state."""
        if self.joiner not in self.nodes:
            return self.node

        def has_state():
            self.node.check_running()
            for node in self.nodes:
                if warning := re.search(r'.*"level":"warning".*"event":"(snapshot|damage)".*', node.recent_log()):
                    raise ReportedError(warning[0])
            return self.joiner.call("Cluster/Status")["appliedIndex"] >= goal

        goal = self.node.call("Cluster/Status")["commitIndex"]
        self.joiner.wait_until(has_state, "it has caught up")
        return self.joiner


# ---- preparations, which no fault affects ----


def copy_data(site):
    shutil.copytree(site.shop.data, site.node.data)


def copy_backup(site):
    shutil.copytree(site.shop.backup, site.backup)


def run_node(site):
    copy_data(site)
    site.restart()
    site.node.wait_idle()


# ---- steps ----


def start(site):
    site.restart()


def read(method, **fields):
    return lambda site: site.node.read(method, **fields)


def report(kind):
    return lambda site: site.node.read("GetReport", kind=f"REPORT_KIND_{kind}", until=site.shop.until)


def commands(batch):
    """A repeated command returns only its verdict again. The comparison of the states covers the rest."""
    return lambda site: [result["verdict"] for result in site.node.execute(batch)]


def retry_all(site):
    results = site.node.execute([shop.reserve(number) for number in range(site.shop.order_count)])
    return [(result["verdict"], result.get("replayed")) for result in results]


def get_orders(site):
    numbers = range(0, site.shop.order_count + 5, 5)
    return [site.node.read("GetOrder", order_id=shop.order_id(number)) for number in numbers]


def await_expiry(site):
    def has_expired():
        orders = site.node.call("Ledger/ListOrders", state="EXPIRED", page_size=1000).get("orders", [])
        return len(orders) == len(range(1, site.shop.order_count, 4))

    site.node.wait_until(has_expired, "the short holds have expired")


def flush(site):
    site.node.flush()


def await_compaction(site):
    site.node.wait_compacted()


def verify(site):
    node = site.wait_ready()
    findings = node.call("Cluster/Verify")
    if any(str(node.data) in violation for violation in findings["violations"]):
        raise ReportedError(findings)
    is_consistent = findings.pop("digest") == findings.pop("recomputedDigest")
    del findings["appliedIndex"]
    return json.dumps({**findings, "isConsistent": is_consistent})


def audit(site):
    return site.wait_ready().audit()


def back_up(site):
    shutil.rmtree(site.backup, ignore_errors=True)
    site.node.run(harness.HOLDFAST, "backup", site.backup, "--endpoints", site.node.address, "--holdfastd", PROGRAM)


def check_backup(site):
    summary = site.node.run(PROGRAM, "--check-backup", site.backup)
    return re.findall(r"^(?:stocks|orders|history_rows) .*", summary, re.MULTILINE)


def restore(site):
    site.shop.restore(site.node, site.backup)


def join(site):
    if site.joiner not in site.nodes:
        site.nodes.append(site.joiner)
        site.joiner.start()
        site.joiner.wait_until(lambda: site.joiner.call("Cluster/Status"), "it answers")


def add_joiner(site):
    site.node.call("Cluster/AddServer", node_id=2, peer_address=site.joiner.peer_address)
    site.wait_ready()


def list_all(method, site):
    return site.wait_ready().read(method, page_size=1000, consistency="STALE")


def sell(first, count):
    return commands([command for number in range(first, first + count) for command in shop.sale(number)])


# Some faults only show after a write, a flush and a restart.
STATE = (verify, audit, functools.partial(list_all, "ListStock"), functools.partial(list_all, "ListOrders"))
AFTERMATH = (
    retry_all,
    sell(2 * NEW_ORDERS, 1),
    lambda site: site.wait_ready().flush(),
    lambda site: site.restart(cleanly=True),
    *STATE,
)


@dataclasses.dataclass(frozen=True)
class Operation:
    steps: tuple[typing.Callable, ...]
    prepare: tuple[typing.Callable, ...] = (run_node,)
    aftermath: tuple[typing.Callable, ...] = AFTERMATH  # further steps, in which no call fails
    calls: str = ""  # only calls that contain this pattern fail
    beyond: str = ""  # the calls of that operation are left to it
    hours_later: int = 0


OPERATIONS = {
    "start": Operation((start,), prepare=(copy_data,)),
    "point_reads": Operation(
        (
            get_orders,
            read("BatchGetStock", keys=[{"sku": sku} for sku in shop.LOT_SKUS[::9] + shop.PLAIN_SKUS]),
            retry_all,
            commands([shop.set_stock(sku, "first") for sku in shop.LOT_SKUS[::40]]),
        )
    ),
    "lists": Operation(
        (
            read("ListStock", page_size=200),
            read("ListOrders", page_size=100),
            read("ListOrders", state="ACTIVE", page_size=100),
            read("ListOrders", recently_closed=True, page_size=100),
            read("ListHistory", sku=shop.PLAIN_SKUS[1]),
            read("ListHistory", sku=shop.PLAIN_SKUS[4], newest_first=True),
            read("ListHistory", all_skus=True, newest_first=True, page_size=1000),
        )
    ),
    "reports": Operation(tuple(map(report, REPORTS))),
    "expiry": Operation((start, await_expiry), prepare=(copy_data,), beyond="start", hours_later=12),
    "stock_feed": Operation((commands([shop.set_stock(sku, "second") for sku in shop.LOT_SKUS]),)),
    "change_feed": Operation((lambda site: site.node.watch(len(shop.LOT_SKUS) + site.shop.order_count),)),
    "flush": Operation((sell(NEW_ORDERS, 2), flush)),
    "compaction": Operation(
        (flush, await_compaction), prepare=(run_node, sell(NEW_ORDERS, 100)), calls=" node-1/state"
    ),
    "snapshot_send": Operation((add_joiner,), prepare=(run_node, join), calls=" node-1"),
    "snapshot_install": Operation((add_joiner,), prepare=(run_node, join), calls=" node-2"),
    # Only the check reads the finished copy, and that needs no node.
    "backup": Operation((back_up,), aftermath=(check_backup, *AFTERMATH), calls=r"^(?!read backup)"),
    "backup_check": Operation((check_backup,), prepare=(copy_backup,), aftermath=()),
    "restore": Operation((restore,), prepare=(copy_backup,)),
    "verify": Operation((verify,)),
    "audit": Operation((audit,)),
}
