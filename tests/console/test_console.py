#!/usr/bin/python3
"""The console in Chromium, as people use it: with a mouse, with keys, on a phone, while nodes fail and others change the same stock."""

import http.server
import json
import pathlib
import random
import sys
import threading
import urllib.parse
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import browser
import harness
from cluster import adjust_stock, execute, get_stock, history_of, ledger_pb2, reserve, set_stock
from harness import seconds
from texts import TEXTS, hidden_in

if browser.PROGRAM is None:
    harness.skip_program("Chromium is missing: apt-get install chromium, or name it in HOLDFAST_CHROMIUM")

PAGES = ("overview", "search", "import", "stocks", "orders", "changes", "transfers", "counts", "warehouses", "nodes", "settings", "approvals")
# What people call their goods, and what a careless page would make of it.
NAMES = (
    "<img src=x onerror=document.title='owned'>",
    "a/b?c=d#e&f%20g",
    "=1+1",
    "\u05de\u05d2\u05df \u05d7\u05dd",
    "\U0001f9d1\u200d\U0001f373 apron",
    " blank at both ends ",
    "x" * 255,
)
PHONE = {"width": 360, "height": 740}


def stock_address(sku):
    return f"#/stock/{urllib.parse.quote(sku, safe='')}"


def shown(sku):
    """Blanks at an end are seen."""
    return sku if sku == sku.strip() else f'"{sku}"'


class Console(harness.TestCase):
    """A single node, so that no election interrupts a test, and a browser."""

    @classmethod
    def setUpClass(cls):
        cls.browser = browser.Browser()
        cls.addClassCleanup(cls.browser.close)
        cls.cluster = cls.open_class_cluster(1)
        cls.node = cls.cluster.leader()

    def call(self, method, request):
        return getattr(self.node.stubs.ledger, method)(request, timeout=seconds(5))

    def set(self, sku, on_hand, **fields):
        self.call("SetStock", set_stock(sku, on_hand, request_id=str(uuid.uuid4()), **fields))

    def on_hand(self, sku):
        return self.call("GetStock", get_stock(sku)).stock.on_hand

    def open(self, path="#/stocks", **options):
        """A page that has read what it shows, and must not complain until the test ends."""
        page = self.browser.open(f"http://{self.node.client_address}/{path}", **options)
        self.addCleanup(page.close)
        self.addCleanup(lambda: self.assertEqual(page.complaints, []))
        page.wait("document.querySelector('main h1')")
        return page

    def open_stock(self, sku, **options):
        page = self.open(stock_address(sku), **options)
        page.wait_text("Available", ".sum")
        return page


class Pages(Console):
    def visit(self, page, address, title):
        page.run(f"void (location.hash = {json.dumps(address)})")
        page.wait(f"document.title.startsWith({json.dumps(title)})")

    def test_no_page_is_wider_than_a_phone(self):
        for name in NAMES:
            self.set(name, 5)
        self.call("Reserve", reserve("order/1", *((name, 1) for name in NAMES)))
        page = self.open(**PHONE)
        addresses = {f"#/{name}": name.capitalize() for name in PAGES} | {"#/stocks": "Inventory", "#/order/order%2F1": "Order order/1"}
        for address, title in (addresses | {stock_address(name): shown(name) for name in NAMES}).items():
            with self.subTest(address):
                self.visit(page, address, title)
                self.assertLessEqual(page.settled("document.documentElement.scrollWidth"), PHONE["width"])

    def test_what_people_have_written_stays_text(self):
        page = self.open()
        for name in NAMES:
            remark = f"<b>{name[:100]}</b>"
            self.set(name, 7, remark=remark, actor="<i>Ann</i>")
            self.visit(page, stock_address(name), shown(name))
            page.wait(f"document.querySelector('main').textContent.includes({json.dumps(remark)})")
            self.assertEqual(page.run("document.querySelectorAll('main img, main b, main i').length"), 0)
        # The browser itself would refuse it.
        self.assertEqual(page.run("(() => { try { document.body.innerHTML = '<b>x</b>' } catch (error) { return error.name } })()"), "TypeError")
        page.complaints.clear()

    def test_nothing_unseen_is_shown_as_it_is(self):
        self.call("Execute", execute(*(set_stock(text, 9, str(uuid.uuid4()), remark=text, actor=text) for text in TEXTS)))
        self.call("Execute", execute(*(reserve(text, (text, 1), remark=text) for text in TEXTS)))
        page = self.open()
        for address, title in (("#/changes", "Changes"), ("#/stocks", "Inventory"), ("#/orders", "Orders"), (stock_address("\x1b[2J\x1b]0;owned\x07"), "\\u001b[2J")):
            self.visit(page, address, title)
            page.wait("document.querySelectorAll('main tbody tr').length > 0")
            shown_text = page.text("main")
            self.assertEqual(set(hidden_in(shown_text)) - {"\n", "\t"}, set())
            self.assertEqual(page.run("document.querySelectorAll('main script').length"), 0)

    def test_a_table_is_saved_as_export_does_it(self):
        """So that a spreadsheet runs nothing, and an import reads the same again."""
        pieces = ("=", "+", "-", "@", "'", " ", ",", ";", "\t", "|", "0", "12.0", '"', "a", "\u00e9", "#N/A", "5E+05", "\n", "\r", "\u2212", "\uff1d", "sum", "\u00a0")
        dice = random.Random(7)
        skus = {"".join(dice.choices(pieces, k=dice.randint(1, 4))) for _ in range(1000)} | set(TEXTS)
        self.call("Execute", execute(*(set_stock(sku, 1, str(uuid.uuid4()), warehouse=9) for sku in skus)))
        file = harness.WORK.new("console") / "stock.csv"
        self.assertEqual(harness.holdfast("export", "stock", file, endpoints=self.cluster.endpoints).returncode, 0)
        exported = file.read_bytes().decode()
        page = self.open()
        cells = page.run(f"import('/console/csv.js').then(({{cell}}) => {json.dumps(sorted(skus))}.map(cell))")
        self.assertEqual([cell for cell in cells if f"\n{cell},9,1," not in exported], [])
        self.assertEqual(page.run("import('/console/csv.js').then(({sheet}) => sheet(['sku', 'n'], [['=1+1', -5], ['a', undefined]]))"), "sku,n\r\n'=1+1,-5\r\na,\r\n")

    def test_a_long_list_is_saved_whole(self):
        skus = [f"long-{number:04d}" for number in range(250)]
        self.call("Execute", execute(*(set_stock(sku, 1, str(uuid.uuid4()), warehouse=8) for sku in skus)))
        page = self.open("#/stocks?warehouse=8")
        page.wait("document.querySelectorAll('main tbody tr').length === 100")
        page.run("{ const real = URL.createObjectURL; URL.createObjectURL = (blob) => { blob.text().then((text) => (window.saved = text)); return real(blob) } }; 0")
        page.click("button", "Export")
        page.click("button", "For programs")
        lines = page.wait("window.saved").removeprefix("\ufeff").splitlines()
        self.assertEqual([line.split(",")[0] for line in lines], ["sku", *skus])
        self.assertEqual(lines[0], "sku,warehouse,available,on_hand,reserved,kept_back,coming,backordered,low_from,state,confirmed,damaged,inspection,in_quotas,exported")
        page.click(".pager a", "Next page")
        page.wait("document.querySelector('main tbody').textContent.includes('long-0100')")
        page.wait_text("Export", "header.page")

    def test_totals_of_many_stock_levels_come_from_the_node(self):
        node = self.open_cluster(1).leader()

        def add(warehouse, count):
            levels = (set_stock(f"total-{number:05d}", 2, f"{warehouse}-{number}", warehouse=warehouse) for number in range(count))
            node.stubs.ledger.Execute(execute(*levels), timeout=seconds(30))

        page = self.browser.open(f"http://{node.client_address}/#/warehouses")
        self.addCleanup(page.close)
        cells = "[...document.querySelectorAll('main td[data-head=\"On hand\"]')].map((cell) => cell.textContent)"
        add(1, 3)
        page.click("main button", "Calculate totals")
        page.wait_text("Totals include 3 stock levels.", "main")
        self.assertEqual(page.run(cells), ["6"])
        add(2, 6000)
        add(3, 6000)
        page.run("{ const real = fetch; window.lists = 0; window.fetch = (url, options) => ((lists += url.endsWith('/ListStock')), real(url, options)) }; 0")
        page.click("main button", "Calculate totals")
        page.wait_text("Totals include 12,003 stock levels.", "main")
        self.assertEqual(page.run(cells), ["6", "12,000", "12,000"])
        self.assertEqual(page.run("lists"), 10)

    def test_a_sku_is_found_in_the_other_case(self):
        self.set("CASE-1", 3)
        page = self.open("#/stocks")
        page.press("f")
        page.write("case-")
        page.wait_text("Showing CASE-.", "main")
        page.wait("document.querySelector('main tbody')?.textContent.includes('CASE-1')")

    def test_the_history_hides_its_empty_columns(self):
        self.set("after-1", 3)
        page = self.open("#/stock/after-1")
        page.wait("document.querySelector('main table[aria-label^=History] tbody tr')")
        heads = page.run("[...document.querySelectorAll('main table[aria-label^=History] th')].filter((head) => !head.hidden).map((head) => head.textContent)")
        self.assertEqual(heads, ["Time", "Activity", "On hand change", "On hand after", "Available"])

    def test_keys(self):
        self.set("keys-1", 3)
        self.set("keys-2", 4)
        page = self.open()
        page.press("/")
        page.write("keys-")
        page.wait_text("Results for “keys-”", "main")
        self.assertEqual(page.run("document.querySelectorAll('main tbody tr').length"), 2)
        self.assertIn("#/search?q=keys-", page.run("location.href"))
        page.press("Enter")
        page.wait("document.activeElement.textContent === 'keys-1'")
        page.press("j")
        page.wait("document.activeElement.textContent === 'keys-2'")
        page.press("Enter")
        page.wait_text("keys-2", "h1")
        page.wait_text("Adjust", "main header")
        page.press("?")
        page.wait_text("Adjust", "dialog")
        page.press("Escape")
        page.press("2")
        page.wait_text("Orders", "h1")
        page.run("history.back()")
        page.wait_text("keys-2", "h1")

    def test_a_scanned_sku_opens_its_page(self):
        self.set("4006381333931", 3)
        page = self.open("#/orders")
        page.press("/")
        page.write("4006381333931")
        page.press("Enter")
        page.wait_text("4006381333931", "h1")


class Changes(Console):
    def fill(self, page, **fields):
        page.wait("document.querySelector('dialog[open]')")  # a shortcut waits until its key is known not to begin a scan
        for name, value in fields.items():
            page.run(f"document.querySelector('dialog[open] [name={name}]').select()")
            page.write(str(value))

    def test_a_warehouse_is_given_by_its_name(self):
        for number, name in ((21, "North Hall"), (22, "Twin"), (23, "Twin")):
            self.call("PutWarehouse", ledger_pb2.PutWarehouseRequest(warehouse=number, name=name, request_id=str(uuid.uuid4())))
        self.set("BY-NAME", 7, warehouse=21)
        page = self.open("#/stocks?warehouse=north+hall")
        page.wait_text("BY-NAME", "main")
        self.assertEqual(page.run("location.hash"), "#/stocks?warehouse=21")
        page.click("main button", "Add SKU")
        self.fill(page, sku="NEW-BY-NAME", onHand=1, actor="Ann")
        page.wait_text("Twin (23)", "dialog select")
        page.run("document.querySelector('dialog [name=warehouse]').focus()")
        page.press("A")  # for "Another warehouse"
        for name, problem in (("Twin", "matches several warehouses: Twin (22), Twin (23)"), ("North", "No warehouse is named"), ("North Hall", "")):
            self.fill(page, warehouseOther=name)
            page.click("dialog button", "Continue")
            page.wait_text(problem or "NEW-BY-NAME in North Hall", "dialog[open]")
        page = self.open("#/stocks?warehouse=Nowhere")
        page.wait_text("No warehouse is named", "#notices")

    def test_a_stock_is_set_with_a_reason_and_a_name(self):
        self.set("set", 12)
        page = self.open_stock("set")
        page.press("s")
        self.fill(page, onHand=30, reason="COUNT", actor="Ann")
        page.press("Enter")
        page.wait("/12\\s+30/.test(document.querySelector('dialog .changes').innerText)")
        page.press("Enter")
        page.wait_text("30 on hand now", "#notices")
        row = history_of(self.node.stubs, "set")[-1]
        self.assertEqual((row.on_hand_after, row.reason, row.actor), (30, "COUNT", "Ann"))
        page.press("a")
        self.assertEqual(page.wait("document.querySelector('dialog [name=actor]').value"), "Ann")

    def test_who_meets_a_changed_stock_sees_the_new_number(self):
        self.set("met", 12)
        page = self.open_stock("met")
        page.press("s")
        self.fill(page, onHand=30, reason="COUNT", actor="Ann")
        page.press("Enter")
        page.wait_text("Set to 30", "dialog")
        self.call("AdjustStock", adjust_stock("met", -2, "meanwhile"))
        page.press("Enter")
        page.wait_text("booked \u22122 of met", "dialog")
        self.assertEqual(self.on_hand("met"), 10)
        page.wait("/10\\s+30/.test(document.querySelector('dialog .changes').innerText)")
        page.click("dialog [name=isChecked]")
        self.call("Reserve", reserve("met-1", ("met", 1)))
        self.call("Deduct", ledger_pb2.DeductRequest(order_id="met-1"))
        page.click("dialog .preview .first")
        page.wait_text("9 on hand now", "dialog")
        page.press("Enter")
        page.wait("/9\\s+30/.test(document.querySelector('dialog .changes').innerText)")
        page.click("dialog [name=isChecked]")
        page.click("dialog .preview .first")
        page.wait_text("30 on hand now", "#notices")

    def lose_answers(self, page, count):
        """The next answers to AdjustStock don't arrive, though the node has given them. Returns the list of requests."""
        requests = []

        def is_lost(request):
            requests.append(request)
            return len(requests) <= count

        page.lose_replies(["AdjustStock"], is_lost)
        return requests

    def add_five(self, page):
        page.press("a")
        self.fill(page, units=5, reason="RECEIVE", actor="Ann")
        page.press("Enter")
        page.wait_text("Add 5", "dialog")
        page.press("Enter")

    def test_a_change_whose_answer_is_lost_happens_once(self):
        self.set("once", 10)
        page = self.open_stock("once")
        requests = self.lose_answers(page, 1)
        self.add_five(page)
        page.wait_text("15 on hand now", "#notices")
        self.assertEqual(self.on_hand("once"), 15)
        self.assertEqual(requests[1], {**requests[0], "resent": True})
        self.assertNotIn("resent", requests[0])
        page.complaints.clear()  # the browser notes each connection that broke

    def test_a_change_without_an_answer_is_kept_over_a_reload(self):
        self.set("kept", 10)
        page = self.open_stock("kept")
        requests = self.lose_answers(page, 1000)
        self.add_five(page)
        page.wait_text("could not be confirmed", "dialog")
        page.press("Escape")
        page.wait_text("could not be confirmed", "#notices")
        page.tab.unroute_all(behavior="wait")
        page.reload()
        page.wait_text("kept: Add 5", "#notices")
        page.click("#notices button", "Retry")
        page.wait_text("kept: Add 5: done", "#notices")
        self.assertEqual(self.on_hand("kept"), 15)
        self.assertGreater(len(requests), 2)
        page.complaints.clear()

    def test_conditions_and_confirmed_orders_are_shown(self):
        def do(command):
            run = harness.holdfast(*command.split(), endpoints=self.cluster.endpoints)
            self.assertEqual(run.returncode, 0, (command, run.stdout, run.stderr))

        for command in ("stock set SHELF 20", "stock mark SHELF 2 --as damaged", "stock mark SHELF 1 --as inspection", "order reserve paid SHELF=4",
                        "order confirm paid", "stock policy SHELF --safety-stock 3"):
            do(f"{command} --warehouse 31" if "confirm" not in command else command)
        page = self.open(stock_address("SHELF") + "?warehouse=31")
        parts = "[...document.querySelectorAll('.sum div')].map((part) => part.textContent).join(' ')"
        page.wait(f"{parts} === 'On hand20 Damaged−2 In inspection−1 Reserved−4 Safety stock−3 Available=10'")
        for text in ("Confirmed (part of reserved)", "never (confirmed)", "condition changed", "damaged +2", "confirmed +4", "safety stock 0 to 3"):
            page.wait_text(text, "main")
        do("warehouse put 31 --disable")
        page.wait(f"{parts}.endsWith('Warehouse disabled−10 Available=0')")
        page = self.open("#/orders?state=confirmed")
        page.wait_text("paid", "main tbody")
        page.wait_text("confirmed", "main tbody")

    def test_a_closed_transfer_is_shown_and_its_reused_id_is_pointed_out(self):
        def do(*words):
            self.assertEqual(harness.holdfast("transfer", *words, endpoints=self.cluster.endpoints).returncode, 0)

        self.set("TRUCKED", 20)
        do("ship", "truck", "TRUCKED=10", "--to", "32")
        do("receive", "truck", "TRUCKED=8")
        do("cancel", "truck", "--lost")
        page = self.open("#/transfer/truck")
        page.wait_text("10 shipped, 8 received, 2 lost", "main")
        do("ship", "truck", "TRUCKED=1", "--to", "32", "--yes")
        page.wait_text("also used by an earlier transfer", "main")

    def test_an_order_is_released(self):
        self.set("held", 10)
        self.call("Reserve", reserve("held-1", ("held", 4)))
        page = self.open("#/order/held-1")
        page.wait_text("Release", "main header")
        page.press("r")
        self.fill(page, reason="NOT_PAID", actor="Ann")
        page.press("Enter")
        page.wait_text("Release 4 units", "dialog")
        page.press("Enter")
        page.wait_text("was released", "#notices")
        self.assertEqual(self.call("GetStock", get_stock("held")).stock.reserved, 0)

    def test_less_than_orders_hold_is_set_only_by_who_has_read_that(self):
        self.set("short", 10)
        self.call("Reserve", reserve("short-1", ("short", 4)))
        page = self.open_stock("short")
        page.press("s")
        self.fill(page, onHand=3, reason="COUNT", actor="Ann")
        page.press("Enter")
        page.wait_text("overcommitted by 1 unit", "dialog")
        page.press("Enter")
        page.wait_text("overcommitted by 1", "main")

    def test_a_large_change_waits_for_another_person(self):
        def limit(most):
            request = ledger_pb2.ChangeSettingsRequest(largest_adjustment=most, larger_adjustments_wait=most > 0, request_id=str(uuid.uuid4()))
            self.call("ChangeSettings", request)

        self.set("large", 100)
        limit(10)
        self.addCleanup(limit, 0)
        page = self.open_stock("large")
        page.press("s")
        self.fill(page, onHand=40, reason="COUNT", actor="Tom")
        page.press("Enter")
        page.wait_text("Set to 40", "dialog")
        page.press("Enter")
        page.wait_text("another person must approve it", "#notices")
        self.assertEqual(self.on_hand("large"), 100)
        page.wait("!document.querySelector('dialog')")  # it is removed in the next frame
        page.run("document.querySelector('#notices a').click()")  # it may stand in two lines
        page.wait_text("large", "main tbody")
        page.click("main tbody button", "Approve")
        self.fill(page)  # the name is still Tom's
        page.press("Enter")
        page.wait_text("another person must approve it", "dialog")
        self.fill(page, actor="Mia")
        page.press("Enter")
        page.wait("/100\\s+40/.test(document.querySelector('dialog .changes').innerText)")
        page.press("Enter")
        page.wait_text("40 on hand now", "#notices")
        page.wait_text("No pending adjustments", "main")
        row = history_of(self.node.stubs, "large")[-1]
        self.assertEqual((row.on_hand_after, row.actor, row.approved_by), (40, "Tom", "Mia"))

    def test_what_can_be_read_in_two_ways_is_no_number(self):
        self.set("two-ways", 10)
        page = self.open_stock("two-ways")
        page.press("s")
        self.fill(page, onHand="1,000", reason="COUNT", actor="Ann")
        page.press("Enter")
        page.wait_text("is ambiguous", "dialog")


class Live(Console):
    def test_tabs_share_one_stream_and_show_what_others_do(self):
        self.set("live", 10)
        first = self.open_stock("live")
        second = self.open("#/changes", beside=first)
        for page in (first, second):
            page.wait("document.querySelector('#health.good').textContent === 'Connected'")
        self.call("AdjustStock", adjust_stock("live", 7, "live-1", reason="SEEN_AT_ONCE"))
        for page in (first, second):
            page.tab.bring_to_front()  # what nobody sees is not read anew
            page.wait_text("SEEN_AT_ONCE", "main")
            streams = page.run("performance.getEntriesByType('resource').filter((each) => each.name.endsWith('/Watch')).length")
            self.assertEqual(streams, 0, "the shared worker has the stream")

    def test_a_follower_shows_all_members(self):
        cluster = self.open_cluster(3, election_timeout_ms=1000)
        page = self.browser.open(f"http://{cluster.followers()[0].client_address}/#/nodes", **PHONE)
        self.addCleanup(page.close)
        page.wait_text("is the leader", "main")
        page.wait("document.querySelectorAll('main tbody tr').length === 3")
        self.assertLessEqual(page.settled("document.documentElement.scrollWidth"), PHONE["width"])

    def test_a_node_that_is_gone_is_told_and_the_page_goes_on_when_it_is_back(self):
        cluster = self.open_cluster(1)
        node = cluster.leader()
        stubs = node.stubs.ledger
        stubs.SetStock(set_stock("gone", 10), timeout=seconds(5))
        page = self.browser.open(f"http://{node.client_address}/#/stock/gone")
        page.wait_text("Available")
        node.kill()
        page.wait_text("No response since", "#health")
        self.assertIn("10", page.text(".sum"))
        node.start()
        cluster.wait_ready()
        stubs.SetStock(set_stock("gone", 11), timeout=seconds(5))
        page.wait("document.querySelector('.sum').innerText.includes('11')")
        page.close()


class Proxies(Console):
    def failure(self, page, headers):
        """What the console makes of an error in the form of a node's."""
        answer = f"""() => Promise.resolve(new Response('{{"code": "unavailable"}}', {{status: 503, headers: {json.dumps(headers)}}}))"""
        ask = "(calls) => calls.readNow('GetStock', {}).catch((error) => [error.code, error.changedNothing])"
        return page.run(f"window.fetch = {answer}, import('/console/calls.js').then({ask})")

    def test_only_the_node_knows_that_nothing_was_changed(self):
        page = self.open()
        self.assertEqual(self.failure(page, {"holdfast-node": "1"}), ["unavailable", True])
        self.assertEqual(self.failure(page, {}), ["unavailable", False])


class Elsewhere(http.server.BaseHTTPRequestHandler):
    """Any page of the web."""

    def log_message(self, *_):
        pass

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<!doctype html><title>elsewhere</title><body>")


class Strangers(Console):
    def test_a_page_of_another_origin_changes_nothing(self):
        self.set("safe", 10)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Elsewhere)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        page = self.browser.open(f"http://127.0.0.1:{server.server_port}/")
        page.wait("document.title === 'elsewhere'")
        for mode, kind in (("cors", "application/json"), ("no-cors", "text/plain"), ("no-cors", "application/x-www-form-urlencoded")):
            page.run(self.set_to_one(mode, kind))
        self.assertEqual(self.on_hand("safe"), 10)
        page.close()
        # The request is as it should be: the node's own page may send it.
        self.open().run(self.set_to_one("cors", "application/json"))
        self.assertEqual(self.on_hand("safe"), 1)

    def set_to_one(self, mode, kind):
        address = f"http://{self.node.client_address}/holdfast.v1.Ledger/SetStock"
        request = json.dumps({"sku": "safe", "on_hand": 1, "request_id": str(uuid.uuid4())})
        options = {"method": "POST", "mode": mode, "headers": {"Content-Type": kind}, "body": request}
        return f"fetch({json.dumps(address)}, {json.dumps(options)}).catch(() => null).then(() => null)"


if __name__ == "__main__":
    harness.main()
