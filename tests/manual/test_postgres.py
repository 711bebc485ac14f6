#!/usr/bin/python3
"""Runs the checkout on a real PostgreSQL, with the psycopg and Django samples of docs/guides/order-database.md.

In each case, a request fails after `dispatch` has let the parcel leave, and staff then cancel the order.
"""

import importlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import types
import unittest
from unittest import mock

import pages

sys.path += [str(pages.SOURCES / "tests" / folder) for folder in ("integration", "clients")]
sys.path.insert(0, str(pages.SOURCES / "tests" / "interop"))

import harness  # noqa: E402 (first: it finds grpcio and the stubs)

# isort: split
from story_shops import open_shop  # noqa: E402

import tools  # noqa: E402

PACKAGES = ("django==6.1.4", "psycopg[binary]==3.3.11")
BLOCKS = pages.blocks((pages.SOURCES / "docs/guides/order-database.md").read_text())
PSYCOPG_SAMPLE, DJANGO_SAMPLE = (block.text for block in BLOCKS if block.argument == "tests/manual/test_postgres.py")


def start_postgres(case):
    """Returns the directory of the server's socket."""
    installed = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if not installed:
        raise unittest.SkipTest("postgres is not installed")
    programs = installed[-1].parent
    directory = case.enterClassContext(tempfile.TemporaryDirectory(prefix="holdfast-postgresql-"))
    user = []
    if os.geteuid() == 0:  # PostgreSQL refuses to run as root
        user = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig=keep"]
        shutil.chown(directory, "nobody", "nogroup")
    data = ("-D", f"{directory}/db")
    options = ("-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-sync")
    subprocess.run([*user, programs / "initdb", *data, *options], cwd="/", stdout=subprocess.DEVNULL, check=True)
    server = harness.spawn([*user, programs / "postgres", *data, "-k", directory, "-h", ""], cwd="/")
    case.addClassCleanup(server.wait)
    case.addClassCleanup(server.send_signal, signal.SIGINT)
    probe = [programs / "pg_isready", "-q", "-h", directory, "-U", "postgres"]
    harness.wait_until(lambda: subprocess.call(probe) == 0, "PostgreSQL starts", 60)
    return directory


def port(orders, db, write):
    """Moves the sample's `Orders` from SQLite to this connection."""

    def translated(statement):
        return re.sub(r":(\w+)", r"%(\1)s", statement)

    def read(query, **values):
        with db.cursor() as cursor:
            cursor.execute(translated(query), values)
            names = [column.name for column in cursor.description]
            return [sys.modules["orders"].from_row(dict(zip(names, row, strict=True))) for row in cursor.fetchall()]

    orders.read = read
    orders.write = lambda statement, **values: write(orders, translated(statement), **values)
    orders.write("DROP TABLE IF EXISTS orders")
    orders.write(orders.db.execute("SELECT sql FROM sqlite_master WHERE name = 'orders'").fetchone()["sql"])


class Rollbacks(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.host = start_postgres(cls)
        tools.python_packages(*PACKAGES)

    def setUp(self):
        self.shop = open_shop(self, self.open_cluster(1), "Shop")
        self.shop.send_refund = mock.Mock()

    def buy(self):
        self.shop.ledger.set_stock(sku="MUG", on_hand=1).raise_for_verdict()
        self.shop.begin_checkout("mug", {"MUG": 1})
        self.assertEqual(self.shop.on_payment_succeeded("mug"), "ship")

    def cancel(self):
        """Returns the order's status, the number of refunds, and the units on sale."""
        status = self.shop.cancel("mug")
        self.assertEqual(self.shop.orders.unfinished(), [])
        return status, self.shop.send_refund.call_count, self.shop.ledger.get_stock(sku="MUG").stock.available

    def ship_and_roll_back(self, sample):
        names = {"DATABASE_URL": f"host={self.host} user=postgres"}
        exec(sample, names)
        db = self.enterContext(names["db"])
        port(self.shop.orders, db, lambda _, statement, **values: db.execute(statement, values).rowcount == 1)
        self.buy()
        db.commit()
        self.assertTrue(self.shop.dispatch("mug"))
        db.rollback()

    def test_psycopg(self):
        self.ship_and_roll_back(PSYCOPG_SAMPLE)
        self.assertEqual(self.cancel(), ("shipped", 0, 0))

    def test_without_autocommit_a_shipped_order_is_refunded_as_the_guide_warns(self):
        self.ship_and_roll_back(PSYCOPG_SAMPLE.replace(", autocommit=True", ""))
        self.assertEqual(self.cancel(), ("refunded", 1, 1))

    def test_django_with_atomic_requests(self):
        django = importlib.import_module("django")
        browser = importlib.import_module("django.test").Client
        urls = types.ModuleType("urls")
        database = {
            "ENGINE": "django.db.backends.postgresql",
            "HOST": self.host,
            "USER": "postgres",
            "NAME": "postgres",
        }
        django.conf.settings.configure(DATABASES={"default": database | {"ATOMIC_REQUESTS": True}}, ROOT_URLCONF=urls)
        django.setup()
        names = {"__name__": "views", "shop": self.shop}
        exec(DJANGO_SAMPLE, names)
        self.addCleanup(names["connection"].close)
        urls.urlpatterns = [
            django.urls.path("exempt/<order_id>", names["dispatch_view"]),
            django.urls.path("atomic/<order_id>", lambda _, order_id: self.shop.dispatch(order_id)),
        ]
        port(self.shop.orders, names["connection"], names["write"])
        self.buy()

        self.assertRaisesRegex(RuntimeError, "durable", browser().post, "/atomic/mug")
        failure = mock.Mock(side_effect=OSError("the request fails"))
        with mock.patch.dict(names, JsonResponse=failure):
            self.assertRaises(OSError, browser().post, "/exempt/mug")
        failure.assert_called_once_with({"may_leave": True})
        self.assertEqual(browser().post("/exempt/mug").json(), {"may_leave": False})
        self.assertEqual(self.cancel(), ("shipped", 0, 0))


if __name__ == "__main__":
    harness.main()
