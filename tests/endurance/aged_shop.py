"""The daily business of the shop that aged.py simulates."""

import random

from probed_node import DAY, HOUR, api, command, dated_lot

# isort: split
from harness import wait_until

STORES = (1, 2, 3, 4)
UNITS = 900
OPEN_HOURS = 20
HISTORY_DAYS = 14


def lines_of(skus, quantity=1, warehouse=0):
    return [{"sku": sku, "quantity": quantity, "warehouse": warehouse} for sku in skus]


class Shop:
    def __init__(self, node, daily_orders):
        """The assortment is proportional to the orders: 17,000 a day have 10,000 SKUs."""
        self.node = node
        self.hourly_orders = -(-daily_orders // OPEN_HOURS)
        self.skus = [f"sku-{i:05}" for i in range(daily_orders * 10 // 17)]
        self.counted = self.skus[: len(self.skus) // 10]
        self.promoted = self.skus[-len(self.skus) // 2 :]
        self.fresh = [f"fresh-{i:04}" for i in range(len(self.skus) // 20)]
        self.scarce = [f"scarce-{i:04}" for i in range(len(self.skus) // 50)]
        self.disputed = [f"disputed-{i:02}" for i in range(50)]
        self.random = random.Random(1)
        self.day = 0
        self.midnight = 0  # at the end of the day
        self.orders = 0
        self.paid = []
        self.pending = []

    def do(self, cause, commands, verdict=api.OK):
        with self.node.measuring(cause):
            return self.node.execute(commands, verdict)

    def open(self):
        settings = {"order_retention": {"seconds": 7 * DAY}, "history_retention": {"seconds": HISTORY_DAYS * DAY}}
        self.do(
            "set-up",
            [
                *(command("put_warehouse", warehouse=store, name=f"Store {store}") for store in STORES),
                command("put_pool", pool="stores", warehouses=STORES),
                *(command("set_stock", sku=sku, on_hand=UNITS) for sku in self.skus + self.disputed),
                *(command("put_item", sku=sku, name=f"Mug {sku}") for sku in self.skus),
                *(command("set_stock", sku=sku, on_hand=0) for sku in self.scarce),
                *(command("set_policy", sku=sku, backorder_limit=100) for sku in self.scarce),
                command("reserve", order_id="0-undispatched", lines=lines_of(self.skus[:1]), confirm=True),
                command("change_settings", largest_adjustment=1000, larger_adjustments_wait=True, **settings),
            ],
        )

    def run_day(self):
        """Ends in the last hour, with open carts, an open count and transfers in transit."""
        self.day += 1
        self.midnight = self.node.now() + DAY + HOUR // 2
        chores = {
            0: self.close_documents,
            1: self.flush,
            2: self.feed,
            5: self.deliver_lots,
            7: self.decide_adjustments,
            8: self.ship_transfers,
            9: self.plan_campaign,
            10: self.take_backorders,
            12: self.place_large_order,
            15: self.count,
        }
        for hour in range(OPEN_HOURS):
            with self.node.measuring("sweeps at midnight" if hour == 0 else "sweeps"):
                self.node.advance(HOUR)
                self.node.write_entries(2)
            self.check_out()
            rows = (command("set_stock", sku=sku, on_hand=self.day * 5000, actor="erp") for sku in self.disputed)
            if hour <= 7:
                self.pending = self.do("feed that awaits approval", rows, api.AWAITS_APPROVAL)
            else:  # the first SKU's figure was approved
                self.do("feed that awaits approval", list(rows)[1:], api.AWAITS_APPROVAL)
            if hour in chores:
                chores[hour]()

    def check_out(self):
        """Of ten carts, eight are paid and dispatched an hour later, one is released and one expires."""
        numbers = range(self.orders, self.orders + self.hourly_orders)
        self.orders = numbers.stop
        commands = [command("deduct", order_id=order) for order in self.paid]
        self.paid = []
        for number in numbers:
            order = f"{number:09}"
            terms = {}
            if number % 7 == 0:
                limit = {"key": f"customer-{number}", "maximum": 3, "until": {"seconds": self.midnight}}
                terms = {"channel": "app", "purchase_limits": [limit]}
            lines = lines_of(self.random.sample(self.skus, 3))
            commands.append(command("reserve", order_id=order, lines=lines, **terms))
            if number % 10 == 0:
                commands.append(command("release", order_id=order))
            elif number % 10 > 1:
                commands.append(command("confirm", order_id=order))
                self.paid.append(order)
        self.do("checkouts", commands)

    def flush(self):
        """Compaction is due within four hours. The shop rests until it has ended, because these hours take no time."""
        with self.node.measuring("nightly flush"):
            self.node.flush()
            self.node.advance((24 - OPEN_HOURS) * HOUR)
            wait_until(lambda: self.node.metric("holdfast_state_level0_bytes") == 0, "level 0 is not compacted", 120)

    def feed(self):
        observed = {"as_of": {"seconds": self.node.now() - 600}, "import_id": f"feed-{self.day}"}
        self.do("nightly feed", (command("set_stock", sku=sku, on_hand=UNITS, **observed) for sku in self.skus))

    def deliver_lots(self):
        """Yesterday's expired lot is replaced. Half of the stock levels then sell out, without a scan."""
        lots = {"on_hand": 10, "lots": [dated_lot(f"day-{self.day}", 10, self.midnight)], "by_lot": True}
        self.do("lots", (command("set_stock", sku=sku, warehouse=at, **lots) for sku in self.fresh for at in STORES))
        for store in STORES:
            lines = lines_of(self.fresh, 10 if store % 2 else 4, store)
            self.do("lots", [command("deduct_now", order_id=f"fresh-{self.day}-{store}", lines=lines)])

    def decide_adjustments(self):
        first, second, *_ = (result.adjustment for result in self.pending)
        self.do("approvals", [command("approve_adjustment", adjustment=first, actor="manager")])
        self.do("approvals", [command("reject_adjustment", adjustment=second, actor="manager")])

    def ship_transfers(self):
        expected = {"to_warehouse": 2, "expected_at": {"seconds": self.midnight}}
        transfers = {f"transfer-{self.day}-{i}": lines_of(self.counted[i::10]) for i in range(10)}
        self.do(
            "transfers",
            (command("ship_transfer", transfer_id=name, lines=lines, **expected) for name, lines in transfers.items()),
        )

    def plan_campaign(self):
        if self.day % 7 == 1:
            period = {"starts_at": {"seconds": self.midnight}, "ends_at": {"seconds": self.midnight + 2 * DAY}}
            quotas = (command("put_quota", sku=sku, channel="app", quantity=50, **period) for sku in self.promoted)
            self.do("campaign", quotas)

    def take_backorders(self):
        orders = {f"backorder-{self.day}-{sku}": lines_of([sku]) for sku in self.scarce}
        self.do(
            "backorders",
            (command("reserve", order_id=order, lines=lines, allow_backorder=True) for order, lines in orders.items()),
        )
        self.do("backorders", (command("adjust_stock", sku=sku, change=1, reason="DELIVERY") for sku in self.scarce))
        self.do("backorders", (command("deduct", order_id=order) for order in orders))

    def place_large_order(self):
        order = f"wholesale-{self.day}"
        self.do("large order", [command("reserve", order_id=order, lines=lines_of(self.skus[:1100]))])
        self.do("large order", [command("deduct", order_id=order)])

    def count(self):
        count_id = f"count-{self.day}"
        self.do("count", [command("open_count", count_id=count_id)])
        self.do("count", [command("submit_count", count_id=count_id, lines=lines_of(self.counted, UNITS - 100))])

    def report_till_sales(self):
        """Each line of the open count gets 90 later sales with `occurred_at`."""
        sale = {"lines": lines_of(self.counted), "occurred_at": {"seconds": self.node.now() - 60}}
        for receipt in range(90):
            self.do("till sales", [command("deduct_now", order_id=f"till-{self.day}-{receipt}", **sale)])

    def close_documents(self):
        if yesterday := self.day - 1:
            receipts = (command("receive_transfer", transfer_id=f"transfer-{yesterday}-{i}") for i in range(10))
            self.do("transfers", receipts)
            count = api.GetCountRequest(count_id=f"count-{yesterday}")
            while self.node.client.call("GetCount", count).count.state == api.Count.OPEN:
                self.do("count", [command("post_count", count_id=count.count_id)])

    def purge_history(self):
        """Shortens the retention to a day, until the older rows are gone."""
        oldest = api.ListHistoryRequest(all_skus=True, page_size=1)
        limit = self.node.now() - DAY - 2 * HOUR
        with self.node.measuring("shortened history retention"):
            self.node.execute([command("change_settings", history_retention={"seconds": DAY})])
            while self.node.client.call("ListHistory", oldest).rows[0].time.seconds < limit:
                self.node.write_entries(20)
            self.node.execute([command("change_settings", history_retention={"seconds": HISTORY_DAYS * DAY})])
