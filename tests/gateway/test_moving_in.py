#!/usr/bin/python3
"""docs/guides/migrating.md, command by command, with the databases of shops: copied, compared, switched to a gateway, and back.

A database whose programs are not installed is skipped."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import gateways  # first: it finds grpcio and the stubs
import goods_service_pb2 as goods
import goods_service_pb2_grpc
import harness
import inventory_service_pb2 as inventory
import inventory_service_pb2_grpc
import stock_service_pb2 as skus
import stock_service_pb2_grpc

PAGE = harness.SOURCES / "docs" / "guides" / "migrating.md"
PLACES = ["/usr/sbin", *map(str, sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin"), reverse=True))]


def commands(heading):
    """The blocks of commands below a heading, in order."""
    section = PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```(?:sh|sql)\n(.*?)^```", section, re.MULTILINE | re.DOTALL)


def find(program):
    """Its path; skips the test where it is not there."""
    found = shutil.which(program, path=os.pathsep.join([os.environ["PATH"], *PLACES]))
    if found is None:
        raise unittest.SkipTest(f"{program} is not installed")
    return found


class MovingIn(harness.TestCase):
    """A shop with stocks 421 and 422, of which orders 1 and 2 hold some."""

    def setUp(self):
        self.directory = harness.WORK.new("moving-in")
        self.programs = self.directory / "programs"
        self.programs.mkdir()
        self.environment = {**os.environ, "PATH": os.pathsep.join([str(self.programs), str(harness.HOLDFAST.parent), os.environ["PATH"]]), "TZ": "UTC"}

    def start(self):
        cluster = self.open_cluster(1)
        self.environment["HOLDFAST_ENDPOINTS"] = cluster.endpoints
        gateway = gateways.Gateway(cluster.endpoints)
        gateway.start()
        self.addCleanup(gateway.stop)
        gateway.wait_ready()
        return gateway

    def sh(self, text, status=0):
        """What it writes, both ways."""
        run = subprocess.run(
            ["bash", "-e", "-u", "-o", "pipefail", "-c", text], cwd=self.directory, env=self.environment, text=True, capture_output=True, check=False
        )
        self.assertEqual(run.returncode, status, f"{text}\n{run.stdout}{run.stderr}")
        return run.stdout + run.stderr

    def stocks(self):
        """{SKU: (on hand, reserved)}"""
        found = map(json.loads, self.sh("holdfast stock list -o json").splitlines())
        return {stock["sku"]: (stock["on_hand"], stock["reserved"]) for stock in found}

    def program(self, name, command):
        path = self.programs / name
        path.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        path.chmod(0o755)

    def spawn(self, command, ready):
        """A server until the test ends."""
        with (self.directory / "server.log").open("wb") as log:
            process = harness.spawn(command, stdout=log, stderr=log, cwd="/")
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        harness.wait_until(lambda: subprocess.run(ready, capture_output=True, check=False).returncode == 0, (self.directory / "server.log").read_text)

    # ---- the page ----

    def move(self, heading, sell_one):
        """`sell_one` is a command that makes 422 one less in the old table."""
        gateway = self.start()
        service = inventory_service_pb2_grpc.InventoryServiceStub(gateway.channel)
        out, back = commands(heading)
        self.sh(out)
        self.sh(commands("Copy")[0])
        self.assertEqual(self.stocks(), {"421": (10, 0), "422": (5, 0)})

        self.sh(sell_one)
        self.sh(out)
        look, equal = commands("Compare")[0].splitlines()
        self.assertIn("has 5 on hand, and would be set to 4", self.sh(look))
        self.assertEqual(self.stocks()["422"], (5, 0))
        self.sh(equal)
        self.assertEqual(self.stocks()["422"], (4, 0))

        self.sh(out)
        self.sh(commands("Switch")[0])
        self.assertEqual(self.stocks(), {"421": (10, 3), "422": (4, 1)})
        service.ConfirmInventoryReduce(inventory.ConfirmReduceRequest(lock_key="1"))
        service.UnlockInventory(inventory.UnlockInventoryRequest(lock_key="2"))
        self.assertTrue(service.LockInventory(inventory.LockInventoryRequest(lock_key="3", items=[inventory.LockItem(product_id=421, quantity=4)])).success)
        service.SetInventory(inventory.SetInventoryRequest(product_id=423, stock=7))
        self.assertEqual(self.stocks(), {"421": (8, 4), "422": (3, 0), "423": (7, 0)})

        for lot, units in (("L1", 10), ("L2", 5)):
            self.sh(f"holdfast stock adjust 423 +{units} --reason RECEIVE --lot {lot} --expires 2099-01-31")
        self.sh("holdfast lot put 424 L3 --expires 2099-01-31")  # is exported without a stock level

        # What the old tables say then is what the ledger says.
        self.sh(commands("Roll back")[0])
        self.sh(back)
        self.sh(out)
        self.assertEqual(self.told("stock"), {"lines": 3, "unchanged": 3})
        self.assertEqual(self.told("holds"), {"lines": 1, "orders": 1, "unchanged": 1})

    def told(self, name):
        figures = json.loads(self.sh(f"holdfast import {name} --dry-run -o json 2>>notes"))
        return {name: value for name, value in figures.items() if value != 0}

    # ---- databases ----

    def test_mysql(self):
        server, client, install = find("mariadbd"), find("mariadb"), find("mariadb-install-db")
        data, socket = self.directory / "data", self.directory / "socket"
        place = [f"--basedir={pathlib.Path(server).parent.parent}", f"--datadir={data}", "--user=root"]
        subprocess.run([install, "--no-defaults", *place, "--auth-root-authentication-method=normal"], capture_output=True, check=True)
        self.program("mysql", f"{client} --no-defaults --socket={socket} --user=root")
        self.spawn([server, "--no-defaults", *place, f"--socket={socket}", "--skip-networking", "--local-infile=1"], [self.programs / "mysql", "-e", "SELECT 1"])
        self.sh("""mysql <<'END'
            CREATE DATABASE shop;
            USE shop;
            CREATE TABLE inventory (id INT AUTO_INCREMENT PRIMARY KEY, goods INT NOT NULL, stocks INT NOT NULL DEFAULT 0, version INT NOT NULL DEFAULT 0,
                warehouse_id INT NOT NULL DEFAULT 1, lock_stocks INT NOT NULL DEFAULT 0, deleted_at DATETIME(3), UNIQUE (goods, warehouse_id));
            CREATE TABLE stock_sell_detail (id INT AUTO_INCREMENT PRIMARY KEY, order_sn VARCHAR(50) NOT NULL UNIQUE, status INT NOT NULL DEFAULT 1,
                detail JSON, lock_time DATETIME(3), deleted_at DATETIME(3));
            INSERT INTO inventory (goods, stocks, lock_stocks, version) VALUES (421, 10, 3, 8), (422, 5, 1, 9);
            INSERT INTO stock_sell_detail (order_sn, status, detail, lock_time) VALUES
                ('1', 1, '[{"goods_id": 421, "num": 2, "warehouse_id": 1}, {"goods_id": 422, "num": 1, "warehouse_id": 1}]', NOW(3)),
                ('2', 1, '[{"goods_id": 421, "num": 1, "warehouse_id": 1}]', NOW(3)), ('9', 2, '[{"goods_id": 421, "num": 5}]', NOW(3));
END""")
        self.move("MySQL and MariaDB", "mysql shop -e 'UPDATE inventory SET stocks = 4 WHERE goods = 422'")
        statuses = self.sh("mysql -BN shop -e 'SELECT order_sn, status FROM stock_sell_detail ORDER BY 1'")
        self.assertEqual(statuses.split(), ["1", "2", "2", "3", "3", "1", "9", "2"])

    def test_postgresql(self):
        server, client, install = find("postgres"), find("psql"), find("initdb")
        data = self.enterContext(tempfile.TemporaryDirectory(prefix="holdfast-postgresql-"))
        user = []
        if os.geteuid() == 0:  # it does not run as root, and this test's own directory is closed to others
            user = [find("setpriv"), "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
            shutil.chown(data, "nobody", "nogroup")
        subprocess.run([*user, install, "-D", f"{data}/db", "-U", "postgres", "-A", "trust"], cwd="/", capture_output=True, check=True)
        self.program("psql", f"{client} -X -q --host={data} --username=postgres")
        self.spawn([*user, server, "-D", f"{data}/db", "-k", data, "-h", ""], [self.programs / "psql", "-c", "SELECT 1"])
        self.sh("""psql -c 'CREATE DATABASE shop' && psql shop -v ON_ERROR_STOP=1 <<'END'
            CREATE TABLE inventory (id serial PRIMARY KEY, product_id varchar(64) NOT NULL UNIQUE, available_stock int NOT NULL, reserved_stock int NOT NULL,
                version int NOT NULL DEFAULT 1, low_stock_threshold int);
            CREATE TABLE inventory_reservations (id serial PRIMARY KEY, product_id varchar(64) NOT NULL, order_id varchar(64) NOT NULL, quantity int NOT NULL,
                status varchar(16) NOT NULL DEFAULT 'active', expires_at timestamptz NOT NULL, created_at timestamptz DEFAULT now(), UNIQUE (product_id, order_id));
            INSERT INTO inventory (product_id, available_stock, reserved_stock) VALUES ('421', 7, 3), ('422', 4, 1);
            INSERT INTO inventory_reservations (product_id, order_id, quantity, status, expires_at) VALUES ('421', '1', 2, 'active', now() + interval '20 min'),
                ('422', '1', 1, 'active', now() + interval '20 min'), ('421', '2', 1, 'active', now() + interval '20 min'), ('421', '9', 5, 'confirmed', now());
END""")
        self.move("PostgreSQL", "psql shop -c \"UPDATE inventory SET available_stock = 3 WHERE product_id = '422'\"")
        statuses = self.sh("psql shop -At -F ' ' -c 'SELECT order_id, status FROM inventory_reservations ORDER BY order_id, product_id'")
        self.assertEqual(statuses.split(), ["1", "confirmed", "1", "confirmed", "2", "cancelled", "3", "active", "9", "confirmed"])

    def test_sqlite(self):
        find("sqlite3")
        self.sh("""sqlite3 shop.db <<'END'
            CREATE TABLE inventory (product_id VARCHAR(255) PRIMARY KEY, total_quantity INT NOT NULL DEFAULT 0, reserved_quantity INT NOT NULL DEFAULT 0,
                available_quantity INT GENERATED ALWAYS AS (total_quantity - reserved_quantity), updated_at TIMESTAMP DEFAULT CURRENT_TIMESTAMP);
            CREATE TABLE inventory_reservations (id VARCHAR(255) PRIMARY KEY, product_id VARCHAR(255) NOT NULL, order_id VARCHAR(255) NOT NULL,
                quantity INT NOT NULL, expires_at TIMESTAMP NOT NULL, created_at TIMESTAMP DEFAULT CURRENT_TIMESTAMP);
            INSERT INTO inventory (product_id, total_quantity, reserved_quantity) VALUES ('421', 10, 3), ('422', 5, 1);
            INSERT INTO inventory_reservations (id, product_id, order_id, quantity, expires_at) VALUES ('a', '421', '1', 2, datetime('now', '+20 minutes')),
                ('b', '422', '1', 1, datetime('now', '+20 minutes')), ('c', '421', '2', 1, datetime('now', '+20 minutes'));
END""")
        self.move("SQLite", "sqlite3 shop.db 'UPDATE inventory SET total_quantity = 4 WHERE product_id = 422'")

    # ---- services that take the goods at once ----

    def test_orders_that_have_taken_their_goods(self):
        """They come back once, when the order is cancelled through the gateway."""
        find("jq")
        gateway = self.start()
        (self.directory / "stock").write_text("goods,stocks\n421,8\n422,4\n")
        (self.directory / "holds").write_text('order_sn,status,detail\n1,1,"[{""goods_id"": 421, ""num"": 2}, {""goods_id"": 422, ""num"": 1}]"\n')
        self.sh(commands("Switch")[1])
        self.assertEqual(self.stocks(), {"421": (8, 0), "422": (4, 0)})
        for _ in range(2):
            goods_service_pb2_grpc.InventoryStub(gateway.channel).Reback(goods.SellInfo(orderSn="1"))
            self.assertEqual(self.stocks(), {"421": (10, 0), "422": (5, 0)})

    def test_orders_that_a_log_tells(self):
        find("jq")
        find("sqlite3")
        gateway = self.start()
        self.sh("""sqlite3 shop.db <<'END'
            CREATE TABLE inventory_stocks (id INTEGER PRIMARY KEY, sku_id INT UNIQUE, available_stock INT, version INT);
            CREATE TABLE inventory_logs (id INTEGER PRIMARY KEY, sku_id INT, change INT, reason TEXT, ref_id TEXT);
            INSERT INTO inventory_stocks VALUES (1, 421, 7, 2), (2, 422, 5, 3);
            INSERT INTO inventory_logs (sku_id, change, reason, ref_id) VALUES (421, 10, 'manual_adjust', ''), (422, 5, 'manual_adjust', ''),
                (421, -3, 'order_created', '1'), (422, -1, 'order_created', '2'), (422, 1, 'order_canceled', '2');
END""")
        taken, query = commands("Switch")[1:]
        self.sh(f"sqlite3 -csv -header shop.db 'SELECT * FROM inventory_stocks' >stock; sqlite3 -csv -header shop.db <<'END' >holds\n{query};\nEND")
        self.sh(taken)
        self.assertEqual(self.stocks(), {"421": (7, 0), "422": (5, 0)})
        order = skus.OrderStockRequest(order_id="1", items=[skus.StockItem(sku_id=421, quantity=3)])
        self.assertTrue(stock_service_pb2_grpc.StockServiceStub(gateway.channel).RollbackStock(order).success)
        self.assertEqual(self.stocks(), {"421": (10, 0), "422": (5, 0)})


if __name__ == "__main__":
    harness.main()
