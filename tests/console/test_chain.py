#!/usr/bin/python3
"""One store of 500 gets right answers, and its open console costs the node little."""

import collections
import uuid

from shop_case import ShopCase, harness, ledger_pb2

STORES = range(1, 501)
STORE = 250
ADMIN = ledger_pb2.Grant(role=ledger_pb2.Grant.ADMIN)
KEEPER = ledger_pb2.Grant(role=ledger_pb2.Grant.STOCK, warehouse=STORE)
OVERVIEW = f"#/overview?warehouse={STORE}"
LISTS = ("ListOrders", "ListTransfers", "ListLots", "ListLotStock", "ListUnverifiedStock")


class Chain(ShopCase):
    def open_chain(self, grant, skus=1):
        rows = "".join(f"A{sku:02},{store},9000\n" for sku in range(skus) for store in STORES)
        done = harness.holdfast(
            "import",
            "-",
            endpoints=self.cluster.endpoints,
            environment={"HOLDFAST_TOKEN": self.admin},
            input="sku,warehouse,on_hand\n" + rows,
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.execute("putItem", ({"sku": f"A{sku:02}", "name": f"Milk {sku}"} for sku in range(skus)))
        user = self.open_shop(grant)
        user.visit("#/nodes", "leader")
        self.calls = collections.defaultdict(list)
        user.page.tab.on("request", lambda sent: self.calls[sent.url.rpartition("/")[2]].append(sent.post_data_json))
        self.addCleanup(lambda: self.assertEqual(user.page.complaints, []))
        return user

    def execute(self, kind, requests):
        commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
        for first in range(0, len(commands), 500):
            reply = self.call("Execute", commands=commands[first : first + 500])
            self.assertEqual({result.verdict for result in reply.results}, {ledger_pb2.OK})

    def confirm_orders(self, prefix, count, *stores):
        lines = [{"sku": "A00", "warehouse": store, "quantity": 1} for store in stores]
        self.execute("reserve", ({"orderId": f"{prefix}{i}", "lines": lines, "confirm": True} for i in range(count)))

    def expect_deliveries(self, prefix, count, store):
        delivery = {"toWarehouse": store, "fromOutside": True, "lines": [{"sku": "A00", "quantity": 1}]}
        self.execute("shipTransfer", ({"transferId": f"{prefix}{i}", **delivery} for i in range(count)))

    def await_reports(self, count):
        for _ in range(count):
            self.user.page.tab.wait_for_event("response", lambda reply: reply.url.endswith("/GetReport"))

    def set_visibility(self, state):
        self.user.page.run(
            f"Object.defineProperty(document, 'visibilityState', {{value: {state!r}, configurable: true}});"
            "document.dispatchEvent(new Event('visibilitychange'))"
        )

    def leave_for_a_minute(self):
        """A hidden page starts no refresh. One that spanned the skipped minute would count as slow, and rest."""
        self.set_visibility("hidden")
        self.user.page.settled(
            "{ const now = performance.now.bind(performance); performance.now = () => now() + 60000 }"
        )
        self.set_visibility("visible")

    def test_the_overview_finds_the_work_of_its_store(self):
        user = self.open_chain(ADMIN)
        self.confirm_orders("other", 101, 1)
        self.expect_deliveries("other", 1001, 1)
        user.visit(OVERVIEW, "No confirmed orders are waiting")
        user.sees("No deliveries or transfers are in transit")
        self.confirm_orders("own", 20, STORE)
        user.sees("Orders to ship 20", timeout=30)
        self.expect_deliveries("own", 3, STORE)
        user.visit(OVERVIEW, "Open deliveries 3")
        self.inspect("store-overview")
        user.press("Orders to ship")
        user.sees("own19")
        self.assertNotIn("other", user.page.text("main"))
        user.page.locate("main select[name=warehouse]").select_option("1")
        user.sees("other0")

    def test_a_partial_overview_links_to_the_lists_of_its_store(self):
        user = self.open_chain(ADMIN)
        for part in range(10):
            self.confirm_orders(f"other{part}-", 50, *range(1, 100))
        self.expect_deliveries("other", 5001, 1)
        self.confirm_orders("own-order", 1, STORE)
        self.expect_deliveries("own-delivery", 1, STORE)
        for page, row in (("orders", "own-order0"), ("transfers", "own-delivery0")):
            user.visit(OVERVIEW, "Open deliveries ? not all were checked Orders to ship ?")
            self.assertNotRegex(user.page.text("main"), "No confirmed|No deliveries|none overdue")
            self.inspect("partial-overview")
            user.page.click(f"main .empty a[href^='#/{page}']")
            user.sees(row)
            self.assertNotIn("other", user.page.text("main"))

    def test_costly_lists_are_reread_after_a_minute_or_an_own_change(self):
        user = self.open_chain(ADMIN)
        self.confirm_orders("other", 50, *range(1, 100))
        self.expect_deliveries("other", 1001, 1)
        user.page.tab.route("**/GetReport", lambda route: route.abort(), times=2)
        user.visit(OVERVIEW, "Net units sold 0")
        user.page.complaints.clear()
        self.confirm_orders("own", 1, STORE)
        self.await_reports(2)
        self.assertEqual([len(self.calls[method]) for method in LISTS], [2, 2, 1, 1, 1])
        self.assertIn("expiresBefore", self.calls["ListLotStock"][0])
        self.leave_for_a_minute()
        user.sees("Orders to ship 1", timeout=30)
        self.confirm_orders("later", 1, STORE)
        user.press("Expect delivery")
        user.fill(id="mine")
        user.scan("A00")
        self.apply("Expect", "mine")
        user.sees("Orders to ship 2", timeout=20)

    def test_a_short_list_is_polled_and_a_long_search_is_not(self):
        user = self.open_chain(ADMIN)
        user.visit(OVERVIEW, "No deliveries")
        self.expect_deliveries("own", 1, STORE)
        user.sees("Open deliveries 1", timeout=30)
        user.visit("#/nodes", "leader")
        self.expect_deliveries("other", 2001, 1)
        self.calls.clear()
        user.visit(f"#/transfers?warehouse={STORE}", "own0")
        for _ in range(2):  # the menu's badge is read after news, as the page would be
            user.page.tab.wait_for_event("request", lambda sent: sent.url.endswith("/ListWaitingAdjustments"))
        self.assertEqual(len(self.calls["ListTransfers"]), 3)

    def test_a_recalled_lot_without_a_date_is_reported(self):
        user = self.open_chain(KEEPER)
        for first, end in ((0, 1), (1, 22)):
            lots = [{"lot": f"L{i}", "quantity": 2} for i in range(first, end)]
            self.command("AdjustStock", sku="A00", warehouse=STORE, change=2 * len(lots), reason="T", lots=lots)
            self.execute("blockLot", ({"sku": "A00", "lot": lot["lot"], "reason": "T"} for lot in lots))
            user.visit(OVERVIEW, f"{2 * end} units recalled")

    def test_figures_from_a_part_of_the_history_say_so(self):
        user = self.open_chain(ADMIN)
        level = {"sku": "A00", "warehouse": STORE}
        mark = level | {"condition": "INSPECTION", "reason": "RECALL_CHECK", "force": True}
        self.expect_deliveries("own", 1, STORE)
        self.command("AdjustStock", **level, change=2, reason="T", lots=[{"lot": "L1"}])
        self.command("MarkStock", **mark, quantity=3)
        lines = [{"sku": "A00", "quantity": 1}]
        self.command(
            "ShipTransfer",
            transferId="long",
            toWarehouse=STORE,
            fromOutside=True,
            lines=[{"sku": "A00", "quantity": 2}],
        )
        self.command("ReceiveTransfer", transferId="long", lines=lines, condition="DAMAGED")
        source = level | {"warehouse": STORE + 1}
        self.command("AdjustStock", **source, change=10001, reason="T")
        self.execute("transfer", [{"lines": [source | {"quantity": 1}], "toWarehouse": STORE}] * 10001)
        user.visit("#/transfer/long", "More units of A00 may have arrived damaged")
        user.visit("#/lot/A00/L1", "Up to 3 units of A00 may be in quarantine: only the newest 10,000 changes")
        self.command("MarkStock", **mark, quantity=2)
        user.visit("#/lot/A00/L1", "at least 2 units are in quarantine")
        user.sees("Up to 5 units")

        # The older history cannot change the following figures.
        self.command("MarkStock", **mark | {"fromCondition": "INSPECTION", "condition": "SELLABLE"}, quantity=5)
        self.command("MarkStock", **mark, quantity=4)
        user.visit("#/lot/A00/L1", ": 4 units are in quarantine")
        self.assertNotIn("were checked", user.page.text("main"))
        self.command("ReceiveTransfer", transferId="own0", condition="DAMAGED")
        user.visit("#/transfer/own0", "Of which damaged")
        self.assertNotIn("were checked", user.page.text("main"))

    def test_the_feed_has_the_warehouses_of_the_open_tabs(self):
        user = self.open_chain(ADMIN)
        page = user.page
        page.run("""import('/console/session.js').then(({ownName}) => {
            window.channel = new BroadcastChannel(ownName('holdfast'));
            channel.onmessage = ({data}) => window.seen?.push(...data.rows);
        })""")

        def watches(*expected):
            def is_watched():
                page.run("window.seen = []; 0")
                change = {"sku": "A00", "change": 1, "reason": uuid.uuid4().hex}
                self.execute("adjustStock", (change | {"warehouse": store} for store in (1, 2, STORE)))
                page.tab.wait_for_timeout(1000)
                return (
                    tuple(row["warehouse"] for row in page.run("seen") if row["reason"] == change["reason"]) == expected
                )

            harness.wait_until(is_watched, f"the feed has the warehouses {expected}", timeout=60)

        user.visit(OVERVIEW, "Net units sold")
        watches(STORE)
        other = page.tab.context.new_page()
        other.goto(page.tab.url.replace(f"={STORE}", "=2"))
        watches(2, STORE)
        other.close()
        watches(STORE)
        user.visit(f"#/orders?warehouse={STORE}", "No open orders")
        watches(STORE)
        user.visit("#/changes", "A00")
        watches(1, 2, STORE)

    def test_the_search_and_the_totals_of_the_whole_chain(self):
        user = self.open_chain(ADMIN, skus=30)
        user.visit("#/search?q=milk", "A00 Milk 0 500 warehouses 4,500,000")
        user.sees("A29 Milk 29 not totalled")
        self.inspect("chain-search")
        user.press("Total all SKUs")
        user.sees("A29 Milk 29 500 warehouses 4,500,000")
        self.execute(
            "setStock", ({"sku": f"é{i}", "warehouse": at, "onHand": 1} for i in range(13) for at in STORES[:70])
        )
        user.visit("#/search?q=é", "é9 70 warehouses")
        self.assertEqual(user.page.run("document.querySelectorAll('main tbody tr').length"), 13)
        self.assertNotIn("Only the first", user.page.text("main"))
        user.visit("#/warehouses", "Hamburg")
        self.calls.clear()
        user.press("Calculate totals")
        user.sees("Totals include 15,912 stock levels")
        user.sees("Warehouse 100 100 yes 30 270,000")
        self.assertEqual(len(self.calls["GetReport"]), 1)

    def test_the_search_of_a_scoped_user(self):
        user = self.open_chain(KEEPER, skus=30)
        self.confirm_orders("web-milk", 1, STORE)
        user.visit("#/search?q=milk", f"A29 Milk 29 Warehouse {STORE} 9,000")
        user.sees("web-milk0")
        self.assertEqual(len(self.calls["ListHistory"]), 1)

    def test_a_scoped_user_finds_skus_that_fill_several_pages(self):
        user = self.open_chain(ledger_pb2.Grant(role=ledger_pb2.Grant.READ, sku_prefix="47"))
        self.execute(
            "setStock", ({"sku": f"47-{i}", "warehouse": at, "onHand": 1} for i in range(13) for at in STORES[:70])
        )
        user.visit("#/search?q=47-", "47-9 70 warehouses")
        self.assertEqual(user.page.run("document.querySelectorAll('main tbody tr').length"), 13)

    def test_the_search_stops_in_the_history_of_other_stores(self):
        grant = ledger_pb2.Grant(role=ledger_pb2.Grant.READ, sku_prefix="47")
        user = self.open_chain(grant, skus=20)
        user.visit("#/search?q=4711", "No match so far")
        self.assertEqual(len(self.calls["ListHistory"]), 3)


if __name__ == "__main__":
    harness.main()
