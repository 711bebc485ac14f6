"""The shops that payment_story.py drives: the manual's two checkouts, and the example shop in Go."""

import collections
import concurrent.futures
import contextlib
import datetime
import functools
import importlib.util
import json
import sys
import types
import urllib.parse
from unittest import mock

import grpc
import harness
import pages
import run_page
import test_shop
from holdfast.v1 import ledger_pb2 as pb
from payment_story import CLOSED, GO_TO_PAYMENT, REFUND, REVIEW, SHIP, SHIPPED, Crash

from cluster import new_address


def import_client():
    """Imports the Python client from its sources, with the build's generated messages."""
    package = pages.SOURCES / "client/python/src/holdfast"
    locations = [str(package), *sys.modules["holdfast"].__path__]
    spec = importlib.util.spec_from_file_location(
        "holdfast", package / "__init__.py", submodule_search_locations=locations
    )
    sys.modules["holdfast"] = module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


holdfast = import_client()


def python_blocks(text):
    return [block.text for block in pages.blocks(text) if block.is_run and block.language == "python"]


def run_samples(test, cluster, blocks):
    """Runs the samples in a new directory, with a client for the cluster, and returns their names."""
    client = test.enterContext(holdfast.Client(cluster.endpoints, timeout=harness.seconds(10)))
    names = {}
    with contextlib.chdir(harness.WORK.new("shop")), mock.patch.object(holdfast, "Client", lambda _: client):
        for block in blocks:
            run_page.run_python(block, names)
    if "db" in names:
        names["db"].execute("PRAGMA synchronous = OFF")
        test.addCleanup(names["db"].close)
    return names


def open_shop(test, cluster, program, edit=None):
    """Returns an instance of the class `program`, with a new database. `edit` replaces a text, to plant a bug."""
    paths = [pages.SOURCES / f"client/python/examples/shop/{name}.py" for name in ("orders", "shop", "dispatch_shop")]
    assert edit is None or sum(path.read_text().count(edit[0]) for path in paths) == 1, edit
    names = {}
    for path in paths:
        source = path.read_text().replace(*edit) if edit else path.read_text()
        module = sys.modules[path.stem] = types.ModuleType(path.stem)
        exec(compile(source, path, "exec"), vars(module))
        names.update(vars(module))
    orders = names["Orders"](harness.WORK.new("shop") / "shop.db")
    orders.write("PRAGMA synchronous = OFF")
    test.addCleanup(orders.db.close)
    return names[program](test.enterContext(holdfast.Client(cluster.endpoints, timeout=harness.seconds(10))), orders)


class InterruptedLedger:
    def __init__(self, story, client):
        self.story, self.client = story, client

    def send(self, method, fields):
        if "order_id" in fields:
            fields = {**fields, "order_id": self.story.ledger_id(fields["order_id"], fields.get("request_id"))}
        return getattr(self.client, method)(**fields)

    def reserve(self, **fields):
        def call(expires):
            return self.send("reserve", {**fields, **({"ttl": datetime.timedelta(milliseconds=1)} if expires else {})})

        return self.story.call_ledger(lambda: self.story.reserve(fields["order_id"], call))

    def list_history_iter(self, **fields):
        return self.story.call_ledger(lambda: list(self.send("list_history_iter", fields)))

    def __getattr__(self, method):
        return lambda **fields: self.story.call_ledger(lambda: self.send(method, fields))


class Guide:
    """A checkout of the manual. The story can interrupt it after each SQL statement, and around each call."""

    name = "guide"
    is_reentrant = True

    def __init__(self, test, cluster, story, program, edit=None):
        self.story, self.alerts = story, set()
        self.deducts_at_dispatch = program == "DispatchShop"
        self.code = code = open_shop(test, cluster, program, edit)
        self.db = code.orders.db
        code.orders.read, code.orders.write = self.interrupted(code.orders.read), self.interrupted(code.orders.write)
        code.ledger = InterruptedLedger(story, code.ledger)
        code.send_refund, code.alert = story.refund, self.alert
        self.begin_checkout, self.cancel, self.give_up = code.begin_checkout, code.cancel, code.give_up

    def interrupted(self, execute):
        def execute_and_interrupt(statement, **values):
            result = execute(statement, **values)
            self.story.interrupt()
            return result

        return execute_and_interrupt

    def alert(self, order, problem):
        if isinstance(problem, Exception):
            raise problem
        self.alerts.add(order)

    def resume(self):
        self.code.resume()
        if self.story.is_calm:
            for order in self.story.carts:
                self.story.require(self.status(order) != REVIEW or order in self.alerts, "a review has no alert", order)

    def is_refunded(self, order):
        return None in self.story.refunds[order].values()

    def partial_refunds(self, order):
        return [units for units in self.story.refunds[order].values() if units is not None]

    def cart(self, order):
        return json.loads(self.db.execute("SELECT cart FROM orders WHERE id = ?", [order]).fetchone()[0])

    def status(self, order):
        row = self.db.execute("SELECT status FROM orders WHERE id = ?", [order]).fetchone()
        return row and row[0]

    def pay(self, order, event):
        self.code.on_payment_succeeded(order)

    def approve(self, order):
        with contextlib.suppress(ValueError):  # the story checks the status that results
            self.code.approve(order)

    def mark_shipped(self, order):
        with contextlib.suppress(ValueError):
            self.code.mark_shipped(order)

    def dispatch(self, order):
        try:
            return self.code.dispatch(order)
        except holdfast.VerdictError:  # the warehouse tries again later
            return False


class GoShop(grpc.GenericRpcHandler):
    """The process calls the ledger through a proxy, which lets the story interrupt it. A crash kills it."""

    name = "go"
    is_reentrant = False  # it locks an order during its calls
    deducts_at_dispatch = False
    STATUSES = types.MappingProxyType(
        {"ready to ship": SHIP, "shipped": SHIPPED, "refunded": REFUND, "in review": REVIEW, "cancelled": CLOSED}
    )

    def __init__(self, test, cluster, story):
        self.story = story
        self.shop = test_shop.Shop(cluster)
        test.addCleanup(self.shop.kill)
        self.shop.restart()  # creates its pool
        self.shop.kill()
        self.proxy_address = new_address()
        self.proxy_errors = []
        proxy = grpc.server(test.enterContext(concurrent.futures.ThreadPoolExecutor(1)), [self])
        proxy.add_insecure_port(self.proxy_address)
        proxy.start()
        test.addCleanup(lambda: proxy.stop(None).wait())

    def service(self, handler_call_details):
        service, _, method = handler_call_details.method.rpartition("/")
        if service != "/holdfast.v1.Ledger":
            return None
        handler = functools.partial(self.forward, method)
        return grpc.unary_unary_rpc_method_handler(handler, getattr(pb, f"{method}Request").FromString)

    def forward(self, method, request, _context):
        def call(expires=False):
            if expires:
                request.ttl.FromMilliseconds(1)
            if order:
                request.order_id = self.story.ledger_id(order, getattr(request, "request_id", None))
            return self.story.ledger.call(method, request)

        order = getattr(request, "order_id", "")
        try:
            reserve = functools.partial(self.story.reserve, order, call)
            return self.story.call_ledger(reserve if method == "Reserve" else call).SerializeToString()
        except (Crash, Exception) as error:
            self.proxy_errors += [] if isinstance(error, Crash) else [error]
            self.shop.kill()
            return b""

    def row(self, order):
        path = self.shop.data / "orders" / order
        return json.loads(path.read_text()) if path.exists() else {"Status": None}

    def is_refunded(self, order):
        return (self.shop.data / "refunds" / f"pay-{order}").exists()

    def partial_refunds(self, order):
        path = self.shop.data / "differences" / f"pay-{order}"
        return [json.loads(path.read_text())] if path.exists() else []

    def cart(self, order):
        row = self.row(order)
        ordered = collections.Counter({each["sku"]: each["quantity"] for each in row["Lines"]})
        return ordered - collections.Counter(row["Dropped"])

    def status(self, order):
        row = self.row(order)
        if row["Status"] in ("shipped", "refunded"):
            assert self.is_refunded(order) == (row["Status"] == "refunded"), row
        return self.STATUSES.get(row["Status"], row["Status"])

    def resume(self):
        """Starts the shop if it has crashed. It resumes its orders in the background, so nothing interrupts that."""
        if self.shop.process.poll() is None:
            return
        was_calm, self.story.is_calm = self.story.is_calm, True
        calls = self.story.calls
        self.shop.restart(endpoints=self.proxy_address)
        harness.wait_until(
            lambda: not any((self.status(order) or "").endswith("ing") for order in self.story.carts), "resumed orders"
        )
        self.story.is_calm, self.story.calls = was_calm, calls

    def request(self, path, body=""):
        self.resume()
        page = self.shop.try_request(path, body)
        assert not self.proxy_errors, self.proxy_errors
        if page is None:
            assert self.shop.process.wait(harness.seconds(10)) < 0, "the shop failed without a crash"
            raise Crash
        assert page["http"] in (200, 409), (path, page)
        return page

    def begin_checkout(self, order, cart):
        page = self.request(f"/order?id={order}", urllib.parse.urlencode({"customer": order, **cart}))
        shown = {each["sku"]: each["quantity"] for each in self.row(order)["Lines"]}
        return GO_TO_PAYMENT if page["status"] == "unpaid" and shown == cart else page["status"]

    def pay(self, order, event):
        body = json.dumps({"id": event, "order_id": order, "payment_id": f"pay-{order}"})
        assert self.request("/webhooks/payment", body)["http"] == 200

    def cancel(self, order):
        self.request(f"/order/cancel?id={order}")

    def give_up(self, order):
        self.request(f"/order/give-up?id={order}")

    def approve(self, order):
        self.request(f"/order/approve?id={order}")

    def dispatch(self, order):
        return self.request(f"/order/ship?id={order}")["http"] == 200
