"""A ledger whose records are scattered over its files, and the calls that read many of them. No call is retried."""

import hashlib
import itertools
import random
import secrets
import time

from aged_shop import lines_of
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from probed_node import api, command

# isort: split
import harness

TIMEOUT_S = 120
BATCH_ORDERS = 400
NOTE_HEADER_BYTES = 28
USERS = ("admin", "scoped")


def secure(cluster):
    """Turns on access control for the nodes' next start."""
    path = cluster.directory / "admin.token"
    path.touch(0o600)
    path.write_text(secrets.token_urlsafe(32))
    cluster.flags += ("--access", "on", "--admin-token", path)
    for node in cluster.nodes:
        node.close_stubs()
        node.token = path.read_text()


def as_admin(cluster, *words):
    environment = {"HOLDFAST_TOKEN": cluster.nodes[0].token}
    run = harness.holdfast(*words, endpoints=cluster.endpoints, environment=environment, timeout=3600)
    assert run.returncode == 0, run
    return run.stdout.strip()


def add_user(cluster, name, *roles):
    """Returns the user's token."""
    as_admin(cluster, "user", "set", name, *roles)
    return as_admin(cluster, "user", "token", "add", name)


def send(ledger, commands, batch=1000):
    commands = iter(commands)
    while part := list(itertools.islice(commands, batch)):
        results = ledger.Execute(api.ExecuteRequest(commands=part), timeout=TIMEOUT_S).results
        assert [result.verdict for result in results] == [api.OK] * len(part), results[:3]


def read(method, **fields):
    request = getattr(api, method + "Request")(**fields)
    return lambda ledger: getattr(ledger, method)(request, timeout=TIMEOUT_S)


def with_decrypted_token(node, reply):
    """A scoped user's page token has a random nonce, so replies are compared by the cursor inside it."""
    token = getattr(reply, "next_page_token", "")
    if token.startswith("s"):
        key = (node.data / "page-key").read_bytes()[NOTE_HEADER_BYTES:][:32]
        sealed = bytes.fromhex(token[1:])
        reply.next_page_token = AESGCM(key).decrypt(sealed[:12], sealed[12:], None).hex()
    return reply


def watch(events, **fields):
    def call(ledger):
        stream = ledger.Watch(api.WatchRequest(sku_prefix="SKU", **fields), timeout=TIMEOUT_S)
        received = list(
            itertools.islice((event for event in stream if event.sku or event.HasField("expiring")), events)
        )
        stream.cancel()
        return received

    return call


class CloudShop:
    def __init__(self, levels, orders, id_bytes):
        """Long ids give a small ledger many blocks."""
        self.id_bytes = id_bytes
        self.skus = [self.new_id("SKU", number) for number in range(levels)]
        self.orders = [self.new_id("order", number) for number in range(orders)]
        self.open_orders = iter(self.orders)
        self.random = random.Random(1)

    def new_id(self, prefix, number):
        return f"{prefix}-{hashlib.shake_128(str(number).encode()).hexdigest(self.id_bytes // 2)}"

    def some_skus(self, count):
        return self.random.sample(self.skus, count)

    def fill(self, cluster):
        ledger = cluster.leader().stubs.ledger
        self.tokens = {"admin": cluster.nodes[0].token, "scoped": add_user(cluster, "scoped", "sell:SKU", "stock:SKU")}
        send(ledger, (command("set_stock", sku=sku, on_hand=1000) for sku in sorted(self.skus)))
        time.sleep(1)  # so that `since` excludes those rows
        self.since = {"seconds": int(time.time())}
        counted = self.some_skus(400)
        send(ledger, [command("open_count", count_id="old", lines=lines_of(counted, 0))])
        send(ledger, [command("submit_count", count_id="old", lines=lines_of(counted, 999))])
        (self.position,) = (event.position for event in itertools.islice(ledger.Watch(api.WatchRequest()), 1))
        orders = (
            command("reserve", order_id=order, lines=lines_of(self.some_skus(3)), confirm=True) for order in self.orders
        )
        sold = (self.new_id("order", f"sold-{number}") for number in range(1000))
        sales = (command("deduct_now", order_id=order, lines=lines_of(self.some_skus(1))) for order in sold)
        send(ledger, itertools.chain(sales, orders), BATCH_ORDERS)
        self.until = {"seconds": int(time.time()) + 1}

    def hold(self, ledger, ttl_s):
        """Places 600 holds, and returns their order ids."""
        ids = [self.new_id("order", f"cart-{number}") for number in range(600)]
        ttl = {"seconds": ttl_s}
        send(ledger, (command("reserve", order_id=each, lines=lines_of(self.some_skus(3)), ttl=ttl) for each in ids))
        return ids

    def reads(self):
        """Returns functions of a Ledger stub, by name."""
        history = {"all_skus": True, "newest_first": True, "until": self.until}
        return {
            "changes of a warehouse": read("ListHistory", warehouse=1, page_size=1000, **history),
            "changes of an actor": read("ListHistory", actor="nobody", **history),
            "history since a time": read("ListHistory", all_skus=True, since=self.since, page_size=1000),
            "open orders of a SKU": read("ListOrders", state="ACTIVE", sku=self.skus[0]),
            "recently closed orders": read("ListOrders", recently_closed=True, page_size=1000),
            "check of 500 lines": read("CheckStock", lines=lines_of(self.some_skus(500))),
            "sum of 450 SKUs": read("SumStock", skus=self.some_skus(450)),
            "400 lines of a count": read("ListCountLines", count_id="old", page_size=1000),
            "history of an order": read("ListHistory", order_id=self.orders[-1]),
        }

    def old_watch(self):
        return watch(600, position=self.position)

    def deducts(self, count):
        return [command("deduct", order_id=order) for order in itertools.islice(self.open_orders, count)]

    def writes(self, name):
        """Returns the commands of one Execute each, by name. Their new documents have this name."""
        counted = self.some_skus(400)
        return {
            "240 Deducts": self.deducts(240),
            "order of 900 lines": [command("reserve", order_id=name, lines=lines_of(self.some_skus(900)))],
            "transfer of 400 lines": [
                command("ship_transfer", transfer_id=name, to_warehouse=2, lines=lines_of(self.some_skus(400)))
            ],
            "count of 400 lines": [command("open_count", count_id=name, lines=lines_of(counted, 0))],
            "450 SetStock": [command("set_stock", sku=sku, on_hand=2000) for sku in self.some_skus(450)],
            "1,000 Deducts": self.deducts(1000),
        }
