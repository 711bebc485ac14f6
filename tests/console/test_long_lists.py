#!/usr/bin/python3
"""A list with more rows than its cap shows the right row or a warning on the first screen, and a short list no warning."""

import collections
import csv
import re
import uuid

from shop_case import HAMBURG, ShopCase, browser, harness, ledger_pb2

ADMIN = ledger_pb2.Grant(role=ledger_pb2.Grant.ADMIN)
CAP = 10_000
POT = [{"sku": "POT", "quantity": 1}]
WARNING = browser.find("main .table > .caution")
SKIP_A_MINUTE = "{ const now = performance.now.bind(performance); performance.now = () => now() + 60000 }; 0"
FILTER = "main .finder:not([name])"


class LongCase(ShopCase):
    def open_console(self, grant=ADMIN):
        user = self.open_shop(grant)
        self.command("SetStock", sku="POT", warehouse=HAMBURG, onHand=10**6)
        user.visit("#/nodes", "leader")
        self.calls = collections.defaultdict(list)
        user.page.tab.on("request", lambda sent: self.calls[sent.url.rpartition("/")[2]].append(sent))
        self.addCleanup(lambda: self.assertEqual(user.page.complaints, []))
        return user

    def execute(self, kind, requests, verdict=ledger_pb2.OK):
        commands = [{kind: {"requestId": str(uuid.uuid4()), **request}} for request in requests]
        for first in range(0, len(commands), 500):
            reply = self.call("Execute", commands=commands[first : first + 500])
            self.assertEqual({result.verdict for result in reply.results}, {verdict})

    def sell(self, *orders):
        harness.instant()
        self.execute("deductNow", ({"orderId": order, "lines": POT} for order in orders))

    def reserve(self, *orders):
        harness.instant()
        self.execute("reserve", ({"orderId": order, "lines": POT, "confirm": True} for order in orders))

    def requests(self, method):
        return [sent.post_data_json for sent in self.calls[method]]

    def sort(self, head, within="main"):
        self.user.page.click(f"{within} th button", head)

    def first_rows_are(self, *ids):
        cells = "[...document.querySelectorAll('main tbody tr')].map((row) => row.querySelector('a').innerText)"
        self.user.page.wait(f"{cells}.slice(0, {len(ids)}).join() === {','.join(ids)!r}")

    def warns(self, *texts):
        """The warning is above the rows, and on the screen together with their heads."""
        for text in texts:
            self.user.sees(text, "main .table > .caution")
        table = f"{WARNING}.nextElementSibling"
        gap = f"{table}.getBoundingClientRect().top - {WARNING}.getBoundingClientRect().top"
        self.assertTrue(self.user.page.run(f"{table}.hidden || ({gap} > 0 && {gap} < 100)"))

    def warns_on_the_first_screen(self, *texts):
        self.warns(*texts)
        self.assertLess(
            self.user.page.run(f"{WARNING}.getBoundingClientRect().bottom + scrollY"), self.screen["height"]
        )

    def does_not_warn(self):
        self.assertIsNone(self.user.page.settled(f"{WARNING}?.innerText"))

    def export(self, kind):
        with self.user.export(kind).open(encoding="utf-8-sig") as file:
            return list(csv.reader(file))


class Orders(LongCase):
    def test_the_latest_orders_come_first_whatever_their_ids(self):
        user = self.open_console()
        self.reserve(*(f"open-{i}" for i in range(99)))
        self.sell(*(f"m{i:05}" for i in range(30_000)))
        self.sell("z-sold")
        self.reserve("y-open")
        self.sell("a-sold")
        user.visit("#/orders?state=any", "a-sold")
        self.first_rows_are("a-sold", "y-open", "z-sold", "m29999")
        self.does_not_warn()
        self.inspect("all-orders")
        first_screen = self.calls["ListOrders"][:2]
        self.assertEqual([sent.post_data_json.get("recentlyClosed") for sent in first_screen], [None, True])
        self.assertEqual({request["pageToken"] for request in self.requests("ListOrders")}, {""})
        self.assertLess(sum(len(sent.response().body()) for sent in first_screen), 200_000)
        user.press("Next page")
        self.first_rows_are("m29901")
        self.assertNotIn("open-", user.page.text("main"))
        for address in ("#/orders?state=DEDUCTED", "#/orders?state=DEDUCTED&sku=POT&warehouse=1"):
            user.visit(address, "a-sold")
            self.first_rows_are("a-sold", "z-sold")

        user.visit("#/orders?state=any", "a-sold")
        held = []
        user.page.tab.route("**/ListOrders", lambda route: held.append(route))  # noqa: PLW0108
        user.type(FILTER, "z-s")
        self.first_rows_are("z-sold")  # before more rows are read
        self.warns("the 100 most recently closed")
        user.page.tab.unroute("**/ListOrders")

        user.visit("#/orders?state=any&find=z-s", "z-sold")
        self.warns_on_the_first_screen("the open orders and the 10,000 most recently closed", "Export", "Search")

        user.visit("#/orders?state=any", "a-sold")
        user.page.settled("0")
        self.calls.clear()
        head, *rows = self.export("For programs")
        self.assertEqual(head, ["order", "state", "what", "holds", "backordered", "sold", "held_for", "made", "who"])
        self.assertEqual([row[0] for row in rows[:3]], ["a-sold", "y-open", "z-sold"])
        self.assertEqual(len({row[0] for row in rows}), 30_102)
        pages = [request for request in self.requests("ListOrders") if request["pageToken"]]
        self.assertEqual({(each["state"], each.get("recentlyClosed")) for each in pages}, {("STATE_UNSPECIFIED", None)})

    def test_the_overview_of_a_small_shop_is_current(self):
        user = self.open_console()
        self.reserve("first")
        self.reserve(*(f"paid-{i}" for i in range(108)))
        user.visit("#/overview", "Orders to ship 100+")
        user.sees("first", "main .thirds")
        self.command("Deduct", orderId="first")
        user.page.wait("!document.querySelector('main .thirds').innerText.includes('first')", timeout=30)
        self.assertNotIn("Updated", user.page.text("main"))

    def test_a_list_that_rests_for_a_minute_shows_its_age(self):
        user = self.open_console()
        self.reserve(*(f"other-{i}" for i in range(4100)))
        for address in ("#/overview?warehouse=2", "#/orders?warehouse=2"):
            user.visit(address, "Updated ")
            user.page.wait(r"/Updated [2-9] s ago/.test(document.querySelector('main').innerText)")


class EveryList(LongCase):
    def fill(self, count):
        """Gives each list this many rows."""
        numbers = [f"{i:05}" for i in range(count)]
        lots = [{"lot": "L1", "quantity": 440, "expires": "2090-01-01"}]
        self.execute("setStock", ({"sku": f"S{i}", "onHand": 0} for i in numbers))
        self.execute("adjustStock", ({"sku": f"S{i}", "change": 440, "reason": "T", "lots": lots} for i in numbers))
        self.execute("putItem", ({"sku": f"S{i}", "name": f"Bluebell mug {i}"} for i in numbers))
        self.execute("setStock", ({"sku": "ZZ", "warehouse": at, "onHand": at - 1} for at in (1, 2)))
        self.command("PutItem", sku="ZZ", name="Zebra lantern")
        for kind in ("sold", "returned", "released", "open"):
            (self.sell if kind in ("sold", "returned") else self.reserve)(*(f"{kind}-{i}" for i in numbers))
        self.execute("returnOrder", ({"orderId": f"returned-{i}", "all": True} for i in numbers))
        self.execute("release", ({"orderId": f"released-{i}"} for i in numbers))
        delivery = {"toWarehouse": HAMBURG, "fromOutside": True, "lines": POT}
        for kind in ("closed", "open"):
            self.execute("shipTransfer", ({"transferId": f"{kind}-{i}", **delivery} for i in numbers))
        self.execute("receiveTransfer", ({"transferId": f"closed-{i}"} for i in numbers))
        self.command("OpenCount", countId="all", warehouse=HAMBURG)
        self.command("Reserve", orderId="edited", lines=[{"sku": "POT", "quantity": count}], confirm=True)
        self.execute("deduct", [{"orderId": "edited", "lines": POT}] * min(count, 1001))

    def sorted_lists(self):
        """Opens each list and sorts it. Yields after that."""
        for address, row, head in (
            ("stocks", "S00000", "Available"),
            ("orders", "open-0", None),
            ("orders?state=confirmed", "open-0", "Order"),
            ("orders?state=DEDUCTED", "sold-", "Created"),
            ("orders?state=RELEASED", "released-", "Created"),
            ("orders?state=RETURNED", "returned-", None),
            ("orders?state=any", "open-0", "Created"),
            ("transfers", "open-0", "Created"),
            ("transfers?state=closed", "closed-0", "Created"),
            ("changes", "edited", "SKU"),
            ("lots", "S00000", "SKU"),
            ("lots?show=all", "S00000", "SKU"),
            ("count/all?which=TO_COUNT", "S00000", "On hand now"),
            ("reports/abc", "S00000", "SKU"),
            ("order/edited", "History", None),
        ):
            with self.subTest(address):
                self.user.visit(f"#/{address}", row)
                if head:
                    self.sort(head)
                yield address

    def test_short_lists_have_no_warning(self):
        self.open_console()
        self.fill(3)
        for _ in self.sorted_lists():
            self.does_not_warn()
        for address, row in (("counts", "all"), ("approvals", "No pending"), ("transfers?sku=POT", "open-0")):
            self.user.visit(f"#/{address}", row)
            self.does_not_warn()

    def test_long_lists_warn_above_their_rows(self):
        user = self.open_console()
        self.fill(CAP + 1)
        for address in self.sorted_lists():
            if address == "order/edited":
                self.warns_on_the_first_screen("the latest 1,000 changes", "holdfast order history")
            elif address == "reports/abc":
                self.warns("Sorting and filtering cover only the first 1,000 of 10,0", "Export")
            else:
                self.warns_on_the_first_screen("Sorting and filtering cover only", "10,000", "Export")
        user.visit("#/transfers?sku=POT&warehouse=2", "No match so far")
        self.warns_on_the_first_screen("holdfast export transfers")
        user.visit("#/orders?state=any", "open-0")
        self.warns_on_the_first_screen("the 10,000 open orders that expire first")
        for address in ("#/overview", "#/stock/POT"):
            user.visit(address, "open-0")
            self.does_not_warn()
            self.sort("Order")
            self.warns("View all")

        user.visit("#/stocks", "S00000")
        self.does_not_warn()
        user.type(FILTER, "zebra lan")
        user.sees("ZZ Zebra lantern Hamburg")
        user.sees("ZZ Zebra lantern Munich")
        self.warns_on_the_first_screen("2 later rows found by name", "Low stock")
        self.inspect("filtered-inventory")
        user.select("warehouse", "Hamburg", "main")
        user.page.wait("document.querySelectorAll('main tbody tr').length === 1")
        user.type(FILTER, "ebell 00007")  # the rows that were read also match inside words
        self.first_rows_are("S00007")
        user.type(FILTER, "mug 10000")
        self.first_rows_are("S10000")

    def test_open_counts_come_first(self):
        user = self.open_console()

        def add_cancelled(numbers):
            for first in range(0, len(numbers), 50):
                ids = [{"countId": f"c{i:05}"} for i in numbers[first : first + 50]]
                self.execute("openCount", (each | {"lines": [{"sku": "POT"}]} for each in ids))
                self.execute("cancelCount", ids)

        add_cancelled(range(2000))
        self.command("OpenCount", countId="z-open", warehouse=HAMBURG)
        user.visit("#/counts", "z-open")
        self.first_rows_are("z-open", "c00000")
        self.does_not_warn()
        self.assertEqual([row[0] for row in self.export("For programs")[-2:]], ["c01999", "z-open"])
        add_cancelled(range(2000, CAP))
        user.visit("#/counts", "c00000")
        self.warns_on_the_first_screen("open counts may be missing", "Export")

    def test_approvals(self):
        user = self.open_console()
        self.command("ChangeSettings", largestAdjustment=1, largerAdjustmentsWait=True)
        self.execute("adjustStock", [{"sku": "POT", "change": 5, "reason": "T"}] * 1000, ledger_pb2.AWAITS_APPROVAL)
        user.visit("#/approvals", "Show more (800 left)")
        self.does_not_warn()

        def with_more(route):
            """The ledger keeps no more than the page reads, so only a changed reply can show this."""
            route.fulfill(json=route.fetch().json() | {"nextPageToken": "00"})

        user.page.tab.route("**/ListWaitingAdjustments", with_more)
        user.visit("#/approvals", "Show more")
        self.warns_on_the_first_screen("This table has only the first 1,000 rows", "holdfast stock waiting")
        user.page.tab.unroute_all(behavior="ignoreErrors")


class LongReports(LongCase):
    def hold_reports(self):
        """Returns the calls, which get no reply until the test gives one."""
        held = []
        self.user.page.tab.route("**/GetReport", lambda route: held.append(route))  # noqa: PLW0108
        return held

    def await_call(self, held, count):
        harness.wait_until(lambda: self.user.page.run("true") and len(held) == count, "no report is requested", 60)

    def test_a_report_shows_its_time_and_finishes_or_is_cancelled(self):
        user = self.open_console()
        held = self.hold_reports()
        user.visit("#/reports?days=365", "Calculating…")
        self.await_call(held, 1)
        self.assertEqual(int(held[0].request.headers["connect-timeout-ms"]), 5 * 900_000)  # see prelude.js
        user.page.run(SKIP_A_MINUTE)
        user.sees("Calculating… 1 min")
        held[0].continue_()
        user.sees("All rows")
        for count, address in enumerate(("#/reports?days=90", "#/overview?days=90"), 2):
            user.visit(address, "Calculating…")
            self.await_call(held, count)
            with user.page.tab.expect_event("requestfailed", lambda sent: sent.url.endswith("/GetReport")):
                user.visit("#/nodes", "leader")

    def test_typing_a_filter_does_not_start_a_scan_for_each_key(self):
        user = self.open_console()
        user.visit("#/reports", "All rows")
        held = self.hold_reports()
        user.page.run("""async () => {
          const field = document.querySelector('main [name=sku]');
          for (const key of 'TEAPOT-RED') {
            field.value += key;
            field.dispatchEvent(new Event('input', {bubbles: true}));
            await new Promise((done) => setTimeout(done, 30));
          }
        }""")
        self.assertLess(len(held), 5)

    def test_a_timeout_ends_with_advice(self):
        user = self.open_console()
        held = self.hold_reports()
        deadline = {"json": {"code": "deadline_exceeded"}, "headers": {"holdfast-node": "1"}}
        for address, reply in (
            ("#/overview?days=365", deadline),
            ("#/reports?days=365", deadline),
            ("#/reports?days=90", {"body": "Gateway Time-out"}),
        ):
            held.clear()
            user.visit(address, "Calculating…")
            self.await_call(held, 1)
            user.page.run(SKIP_A_MINUTE)
            held[0].fulfill(status=504, **reply)
            user.sees("Choose a shorter period")
            user.page.run(SKIP_A_MINUTE)
            for _ in range(2):  # a retry would come before the second one
                user.page.tab.wait_for_event("request", lambda sent: sent.url.endswith("/ListWaitingAdjustments"))
            self.assertEqual(len(held), 1)
        user.press("Try again")
        self.await_call(held, 2)
        held[1].continue_()
        user.sees("All rows")
        user.page.complaints[:] = [each for each in user.page.complaints if "status of 504" not in each]

    def test_the_overview_stays_current_during_a_long_scan(self):
        user = self.open_console()
        user.visit("#/nodes", "leader")
        held = self.hold_reports()
        user.visit("#/overview?days=365", "Calculating…")
        self.await_call(held, 1)
        for _ in range(2):  # the first one may belong to the first refresh
            user.page.tab.wait_for_event("request", lambda sent: sent.url.endswith("/ListTransfers"))
        self.assertEqual(len(held), 1)
        held[0].continue_()
        user.page.tab.unroute_all(behavior="ignoreErrors")
        user.sees("Figures from")

    def test_a_slow_failure_of_a_poll_keeps_the_sales_figures(self):
        user = self.open_console()
        user.visit("#/overview", "Figures from")
        held = self.hold_reports()
        self.await_call(held, 1)
        user.page.run(SKIP_A_MINUTE)
        held[0].fulfill(status=504, body="Gateway Time-out")
        user.sees("HTTP status 504")
        user.sees("Figures from")
        user.page.run(SKIP_A_MINUTE)
        self.await_call(held, 2)
        user.page.tab.unroute_all(behavior="ignoreErrors")
        user.page.complaints[:] = [each for each in user.page.complaints if "status of 504" not in each]


class Start(harness.TestCase):
    def setUp(self):
        self.url = f"http://{self.open_cluster(1).leader().client_address}/"
        chromium = browser.Browser()
        self.addCleanup(chromium.close)
        self.page = browser.Page(chromium.chromium.new_context().new_page())

    def test_an_old_browser_is_named_as_the_cause(self):
        self.page.tab.add_init_script("delete AbortSignal.any")
        calls = []
        self.page.tab.on("request", lambda sent: "holdfast.v1" in sent.url and calls.append(sent.url))
        for _ in range(2):
            self.page.tab.goto(self.url)
            self.assertRegex(self.page.text("main"), r"^This browser is too old .* later version\.$")
            self.page.tab.route("**/words.js", lambda route: route.fulfill(body="}", content_type="text/javascript"))
        self.assertEqual(calls, [])

    def test_the_advice_about_proxies_waits_15_seconds(self):
        self.page.tab.route(re.compile("main.js"), lambda route: route.abort())
        self.page.tab.goto(self.url)
        opacities = self.page.run("""(() => {
          const hint = document.querySelector('#unloaded');
          const [animation] = hint.getAnimations();
          return [14900, 15000].map((ms) => ((animation.currentTime = ms), getComputedStyle(hint).opacity));
        })()""")
        self.assertEqual(opacities, ["0", "1"])


if __name__ == "__main__":
    harness.main()
