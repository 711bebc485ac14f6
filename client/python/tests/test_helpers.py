"""Verdict checks, explicit forms, iterators and the fixture, on a real node. Run with pytest."""

import asyncio
import datetime
import os
import pathlib
import pickle
import socket
import subprocess
import sys
import time
from typing import Any

import pytest
from holdfast.v1 import ledger_pb2 as pb

import holdfast
from holdfast import Client
from holdfast._methods import METHODS
from holdfast._pages import Pages
from holdfast.testing import Node, NodeError

PATIENCE = 60  # seconds: for what hangs

NAIVE = datetime.datetime(2027, 1, 5, 9, 30)


def lines(quantity: int, sku: str = "TEAPOT") -> list[dict[str, Any]]:
    return [{"sku": sku, "quantity": quantity}]


@pytest.fixture
def ledger(holdfast_client: Client) -> Client:
    assert holdfast_client.set_stock(sku="TEAPOT", on_hand=10).ok
    return holdfast_client


def refusal(reply: Any) -> holdfast.VerdictError:
    assert not reply.ok
    with pytest.raises(holdfast.VerdictError) as raised:
        reply.raise_for_verdict()
    assert raised.value.reply is reply
    assert raised.value.verdict_name == reply.verdict_name
    return raised.value


def test_success(ledger: Client) -> None:
    for reply in (ledger.get_stock(sku="TEAPOT"), ledger.list_stock(), ledger.check_stock(lines=lines(1)), ledger.sum_stock(skus=["TEAPOT"])):
        assert (reply.ok, reply.verdict_name) == (True, "OK")
        assert reply.raise_for_verdict() is reply


def test_refusals(ledger: Client) -> None:
    error = refusal(ledger.reserve(order_id="order", lines=lines(11)))
    assert (error.verdict, [line.available for line in error.failed_lines]) == (pb.INSUFFICIENT_STOCK, [10])
    assert str(error) == f"INSUFFICIENT_STOCK: {error.reply.message}"
    assert str(pickle.loads(pickle.dumps(error))) == str(error)
    assert refusal(ledger.check_stock(lines=lines(11))).verdict == pb.INSUFFICIENT_STOCK
    assert refusal(ledger.get_order(order_id="unknown")).verdict == pb.ORDER_NOT_FOUND


def test_an_unknown_sku_is_refused_in_every_read(ledger: Client) -> None:
    batch = ledger.batch_get_stock(keys=[{"sku": "TEAPOT"}, {"sku": "MUG"}])
    assert [each.ok for each in batch.stocks] == [True, False]
    for reply in (ledger.get_stock(sku="MUG"), batch, ledger.sum_stock(skus=["TEAPOT", "MUG"]), ledger.list_history(sku="MUG")):
        assert str(refusal(reply)) == "SKU_NOT_FOUND"


def test_a_batch_reports_the_cause(ledger: Client) -> None:
    commands = [{"reserve": {"order_id": f"order-{quantity}", "lines": lines(quantity)}} for quantity in (1, 11)]
    reply = ledger.execute(commands=commands, atomic=True)
    assert reply.results[0].verdict_name == "BATCH_REFUSED"
    assert refusal(reply).verdict_name == "INSUFFICIENT_STOCK"


def test_an_empty_or_newer_verdict_is_no_success() -> None:
    assert refusal(pb.CommandResult()).verdict_name == "VERDICT_UNSPECIFIED"
    assert refusal(pb.CommandResult.FromString(b"\x08\x63")).verdict_name == "VERDICT_99"


def test_explicit_forms(ledger: Client) -> None:
    def stock() -> tuple[int, int]:
        level = ledger.get_stock(sku="TEAPOT").stock
        return level.on_hand, level.reserved

    assert ledger.reserve(order_id="order", lines=lines(6)).ok
    assert ledger.release_lines(order_id="order", lines=iter(lines(1))).ok
    assert ledger.deduct_lines(pb.DeductRequest(order_id="order", lines=lines(1))).ok
    assert stock() == (9, 4)
    assert ledger.deduct_all(order_id="order").ok
    assert ledger.return_order_lines(order_id="order", lines=lines(1)).ok
    assert stock() == (6, 0)
    with pytest.raises(holdfast.Invalid, match="set `all`"):
        ledger.return_order(order_id="order", lines=None)
    assert ledger.return_order_all(order_id="order").ok
    assert stock() == (10, 0)


@pytest.mark.parametrize("name", ["Deduct", "Release", "ReturnOrder", "ReceiveTransfer", "OpenCount", "PostCount"])
def test_explicit_forms_refuse_the_other_meaning(name: str) -> None:
    (method,) = (each for each in METHODS if each.name == name)
    client = Client()
    client.close()  # whatever is not refused raises Closed
    some, every = (getattr(client, f"{method.python_name}_{form}") for form in ("lines", "all"))
    for call in (some, lambda: some(lines=None), lambda: some(lines=[]), lambda: some(lines=iter([])), lambda: some(method.request())):
        with pytest.raises(holdfast.Invalid, match="lines is missing or empty"):
            call()
    for call in (lambda: every(lines=lines(1)), lambda: every(lines=[]), lambda: every(method.request(lines=lines(1)))):
        with pytest.raises(holdfast.Invalid, match="takes no lines"):
            call()


@pytest.mark.parametrize(
    ("call", "fields", "message"),
    [
        ("reserve", {"order_id": 17}, "reserve: order_id must be a str, not int 17"),
        ("deduct_all", {"order_id": "o", "requested_at": 1700000000}, "requested_at must be a datetime (convert a Unix time"),
        ("extend", {"ttl": 900}, "ttl must be a timedelta"),
        ("extend", {"ttl": datetime.datetime.now(datetime.UTC)}, "ttl must be a timedelta"),
        ("deduct_now", {"occurred_at": NAIVE}, "occurred_at has no time zone"),
        ("deduct_lines", {"lines": lines(1), "requested_at": NAIVE}, "requested_at has no time zone"),
        ("list_history_iter", {"since": NAIVE}, "since has no time zone"),
        ("reserve", {"purchase_limits": [{"until": NAIVE}]}, "until has no time zone"),
        ("execute", {"commands": [{"adjust_stock": {"lots": [{"expires_at": NAIVE}]}}]}, "expires_at has no time zone"),
        ("reserve", {"lines": iter([*lines(1), {"sku": "MUG", "quantity": "2"}])}, "lines[1].quantity must be an int"),
        ("reserve", {"lines": [{"sku": "MUG", "qty": 2}]}, "unknown field lines[0].qty; Line has the fields sku,"),
        ("reserve", {"lines": {"sku": "MUG"}}, "lines must be a list, not dict"),
        ("release_lines", {"lines": ["MUG"]}, "lines[0] must be a dict or a Line message"),
        ("submit_count", {"lines": 5}, "lines must be a list, not int 5"),
        ("get_stock", {"warehouse": -1}, "warehouse must be an int from 0"),
        ("list_stock_iter", {"consistency": "stale"}, "consistency must be one of "),
        ("execute", {"commands": {"reserve": {}}}, "commands must be a list"),
        ("execute", {"commands": [{"release": {}}, {"reserve": {"lines": iter([{"sku": 7}])}}]}, "commands[1].reserve.lines[0].sku must be a str"),
    ],
)
def test_a_wrong_value_is_named(call: str, fields: dict[str, Any], message: str) -> None:
    with Client() as client, pytest.raises(holdfast.Invalid) as raised:
        getattr(client, call)(**fields)
    assert message in str(raised.value)


def test_every_field_of_every_call_is_named() -> None:
    for method in METHODS:
        required = {"SetStock": {"on_hand": 1}, "PutQuota": {"quantity": 1}}.get(method.name, {})
        for field in method.request.DESCRIPTOR.fields:
            with pytest.raises(holdfast.Invalid, match=f"^{method.python_name}: {field.name} must be "):
                method.message(None, {**required, field.name: object()})


def test_a_wrong_timeout_is_named() -> None:
    timeout: Any = datetime.timedelta(seconds=5)
    with Client() as plain, Client(timeout=timeout) as wrong:
        for call in (lambda: plain.list_stock(timeout=timeout), lambda: plain.watch(timeout=timeout), wrong.list_stock):
            with pytest.raises(TypeError, match="timeout must be a number of seconds"):
                call()


def test_a_purchase_limit_takes_a_datetime(holdfast_client: Client) -> None:
    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1)
    holdfast_client.set_stock(sku="LIMITED", on_hand=5).raise_for_verdict()
    limits = [{"key": "ann", "maximum": 1, "until": until}]
    result = holdfast_client.reserve(order_id="limited", lines=[{"sku": "LIMITED", "quantity": 2}], purchase_limits=limits)
    assert (result.verdict, result.failed_lines[0].available) == (pb.LIMIT_EXCEEDED, 1)


def test_a_lot_takes_a_datetime(holdfast_client: Client) -> None:
    end = datetime.datetime(2099, 3, 31, 22, tzinfo=datetime.UTC)
    lots = [{"lot": "L1", "quantity": 5, "expires": "2099-03-31", "expires_at": end}]
    holdfast_client.set_stock(sku="MILK", on_hand=5, lots=lots).raise_for_verdict()
    assert [row.expires_at.seconds for row in holdfast_client.list_lot_stock_iter(sku="MILK")] == [end.timestamp()]


def test_iterators(holdfast_node: Node, holdfast_client: Client) -> None:
    skus = [f"SKU-{number}" for number in range(7)]
    holdfast_client.execute(commands=[{"set_stock": {"sku": sku, "on_hand": 1}} for sku in skus]).raise_for_verdict()
    request = pb.ListStockRequest(page_size=3, consistency=pb.STALE)
    assert [stock.sku for stock in holdfast_client.list_stock_iter(request)] == skus
    assert request.page_token == ""
    with pytest.raises(holdfast.VerdictError, match="SKU_NOT_FOUND"):
        list(holdfast_client.list_history_iter(sku="MUG"))

    async def with_asyncio() -> list[str]:
        async with holdfast.AsyncClient(holdfast_node.address) as client:
            assert (await client.release_all(order_id="unknown")).verdict
            return [stock.sku async for stock in client.list_stock_iter(page_size=2)]

    assert asyncio.run(with_asyncio()) == skus


def test_an_empty_page_is_not_the_end() -> None:
    (method,) = (each for each in METHODS if each.name == "ListStock")
    pages = Pages(method, pb.ListStockRequest(consistency=pb.STALE))
    assert list(pages.take(pb.ListStockResponse(next_page_token="more", log_index=7))) == []
    assert pages.request == pb.ListStockRequest(consistency=pb.STALE, page_token="more", min_log_index=7)


def test_every_paginated_read_can_be_iterated() -> None:
    paginated = [method for method in METHODS if method.items]
    assert len(paginated) >= 12
    for method in paginated:
        assert hasattr(Client, f"{method.python_name}_iter")
        pages = Pages(method, method.request(**({"consistency": pb.STALE} if hasattr(method.request, "CONSISTENCY_FIELD_NUMBER") else {})))
        assert list(pages.take(method.reply(**({"verdict": pb.OK} if hasattr(method.reply, "VERDICT_FIELD_NUMBER") else {})))) == []
        assert pages.request is None


def test_stop_removes_the_data(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    with Node() as node:
        assert list(tmp_path.iterdir())
        host, _, port = node.address.partition(":")
        socket.create_connection((host, int(port))).close()
    assert not list(tmp_path.iterdir())
    node.stop()


def test_the_node_ends_when_the_test_process_is_killed(tmp_path: pathlib.Path) -> None:
    program = "import holdfast.testing, sys; node = holdfast.testing.Node(); print(flush=True); sys.stdin.read()"
    environment = {**os.environ, "TMPDIR": str(tmp_path)}
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment) as process:
        assert process.stdout is not None and process.stdout.readline()
        assert list(tmp_path.iterdir())
        process.kill()
    deadline = time.monotonic() + PATIENCE
    while list(tmp_path.iterdir()):
        assert time.monotonic() < deadline
        time.sleep(0.01)


def test_a_node_that_does_not_start(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(NodeError, match="exited with status 2"):
        Node("--no-such-option")
    with pytest.raises(NodeError, match=r"cannot run .*missing"):
        Node(program=tmp_path / "missing")
    monkeypatch.delenv("HOLDFASTD", raising=False)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setitem(sys.modules, "holdfast_server", None)
    with pytest.raises(NodeError, match="cannot find holdfastd"):
        Node()
