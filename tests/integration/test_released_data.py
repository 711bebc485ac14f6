#!/usr/bin/python3
"""What the previous release stored opens whole: each stock, order, line of history and kept request is as that release answered it."""

import subprocess

import harness  # first: it finds grpcio and the stubs
import released
from cluster import adjust_stock, deduct, execute, get_order, release, reserve, set_stock, verdict_name
from harness import HOLDFAST, HOLDFASTD, seconds, wait_until
from holdfast.v1.ledger_pb2 import Order

SKUS = [*(f"SKU-{number}" for number in range(1, 8)), "tée/ ß 茶壶", "  spaced  ", "00017", "SKU-1@2"]
ORDERS = ["active", "paid", "released", "expired", "half", "grown", "elsewhere", "tombstone", "refused", "bestellung/ä ö 1"]


def fill(cluster):
    """One of each thing that a ledger can hold."""
    ledger = cluster.leader().stubs.ledger

    def give(method, request, verdict="OK"):
        answer = getattr(ledger, method)(request, timeout=seconds(10))
        assert verdict_name(answer.verdict) == verdict, answer

    for number, sku in enumerate(SKUS):
        give("SetStock", set_stock(sku, 20 + number, actor="ann", reason="STOCKTAKE", remark="é", trace_id="t-1"))
    give("SetStock", set_stock("SKU-1", 50, "set-2", warehouse=2))
    give("AdjustStock", adjust_stock("SKU-1", 5, "adjust", "RECEIVE"))
    give("AdjustStock", adjust_stock("SKU-2", -3000, "adjust-refused", "DAMAGE"), "INSUFFICIENT_STOCK")
    for order in ORDERS[:6]:
        give("Reserve", reserve(order, ("SKU-1", 2), ("SKU-2", 1), ("tée/ ß 茶壶", 1), ttl={"seconds": 1} if order == "expired" else None))
    wait_until(lambda: ledger.GetOrder(get_order("expired")).order.state == Order.EXPIRED, "a hold does not end", 30, 0.1)
    give("Deduct", deduct("paid", actor="bob"))
    give("Release", release("released", reason="CANCELLED"))
    give("Deduct", deduct("half", ("SKU-1", 1), request_id="half"))
    # A snapshot, and a log after it.
    taken = harness.holdfast("cluster", "snapshot", endpoints=cluster.endpoints)
    assert taken.returncode == 0, taken.stderr
    give("Reserve", reserve("grown", ("SKU-3", 1), mode="ADD_LINES", request_id="grown"))
    give("Reserve", reserve("elsewhere", ("SKU-1", 4, 2)))
    give("Release", release("tombstone"))
    give("Reserve", reserve("refused", ("SKU-1", 1000)), "INSUFFICIENT_STOCK")
    give("Reserve", reserve("bestellung/ä ö 1", ("  spaced  ", 1), ("00017", 2)))
    answer = ledger.Execute(execute(*(reserve(f"batch-{number}", ("SKU-4", 1)) for number in range(100))))
    assert [verdict_name(each.verdict) for each in answer.results].count("OK") == 23, answer


# All that a reader could ask of it. The last two repeat requests: what was answered once is answered again.
QUESTIONS = (
    ("stock", "list"),
    *(("order", "get", order) for order in (*ORDERS, "batch-0", "batch-99")),
    *(("stock", "history", sku) for sku in SKUS),
    ("stock", "history", "SKU-1", "--warehouse", 2),
    ("stock", "adjust", "SKU-1", 5, "--reason", "RECEIVE", "--request-id", "adjust"),
    ("stock", "adjust", "SKU-2", -3000, "--reason", "DAMAGE", "--request-id", "adjust-refused"),
)


def ask(program, endpoints):
    answers = []
    for question in QUESTIONS:
        command = [str(each) for each in (program, *question, "--endpoints", endpoints, "-o", "json")]
        told = subprocess.run(command, capture_output=True, text=True, timeout=seconds(60), check=False)
        assert told.returncode in (0, 1), told.stderr
        answers.append([released.stored_parts(line) for line in told.stdout.splitlines()])
    return answers


class ReleasedData(harness.TestCase):
    ledger_version = None  # the newest that it knows

    def assertSameAnswers(self, was, now):
        self.assertIsNone(released.difference(was, now, released.STORED_VARIES))

    def test_after_a_kill(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000, program=released.holdfastd(), ledger_version=self.ledger_version)
        fill(cluster)
        answers = ask(released.holdfast(), cluster.endpoints)
        self.assertTrue(all(answers))
        for node in cluster.nodes:
            node.kill()
        for node in cluster.nodes:
            node.program = HOLDFASTD
            node.start()
        cluster.wait_ready(60)
        self.assertSameAnswers(answers, ask(released.holdfast(), cluster.endpoints))
        self.assertSameAnswers(answers, ask(HOLDFAST, cluster.endpoints))
        cluster.check_sound()

        def raised():
            return harness.holdfast("cluster", "upgrade", endpoints=cluster.endpoints).returncode == 0

        wait_until(raised, "the ledger is not raised to today's version", 60, 0.1)
        self.assertSameAnswers(answers, ask(HOLDFAST, cluster.endpoints))
        cluster.check_sound()


class AtVersion1(ReleasedData):
    ledger_version = 1


class AtVersion3(ReleasedData):
    ledger_version = 3


if __name__ == "__main__":
    harness.main()
