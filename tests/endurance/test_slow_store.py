#!/usr/bin/python3
"""Gives up every read of proto/methods.toml at many points, and expires holds on a cold disk."""

import aged
import aged_reads
from aged_shop import Shop, lines_of
from cloud_disk import MAX_TURN_READS, CloudDisk, slow_work, wait_until_idle
from cloud_shop import TIMEOUT_S, CloudShop, add_user, read, secure, with_decrypted_token
from probed_node import HOUR, api, command

# isort: split
import grpc
import harness

from cluster import Stubs

NEVER = 2**62
# These reads are never given up: they read one or two records, prefetch, always run on a view, or are streams.
STAY = {
    *("GetItem", "GetOrder", "GetSettings", "GetTransfer", "GetWarehouse", "Identify"),
    *("GetStock", "BatchGetStock", "ListPastStock", "SumHistory", "Watch"),
}


def lengthen_lists(probed, shop):
    lines = lines_of(shop.skus[:1])
    for number in range(10, 50):
        name = f"extra-{number}"
        probed.execute(
            [
                command("put_warehouse", warehouse=number, name=name),
                command("put_pool", pool=name, warehouses=[number]),
                command("ship_transfer", transfer_id=name, to_warehouse=number, lines=lines),
                *(command("set_stock", sku=sku, warehouse=number, on_hand=1) for sku in shop.skus[:40]),
                command("open_count", count_id=name, warehouse=number, lines=lines_of(shop.skus[:40], 0)),
                command("set_user", user=name, grants=[{"role": "READ"}]),
            ]
        )


def outcome(node, ledger, method, fields):
    """Returns the reply or the refusal, without the fields that follow the node's progress."""
    request = getattr(api, aged_reads.METHODS[method].input_type.name)(**fields)
    try:
        reply = getattr(ledger, method)(request, timeout=TIMEOUT_S)
        reply = next(reply) if method == "Watch" else reply
    except grpc.RpcError as error:
        if error.code() != grpc.StatusCode.PERMISSION_DENIED:
            raise
        return error.details()
    for name in {"log_index", "age"} & set(reply.DESCRIPTOR.fields_by_name):
        reply.ClearField(name)
    reply = with_decrypted_token(node, reply)
    if fields.get("recently_closed") and reply.next_page_token:
        # After the list's letter, the cursor has 8 bytes that follow ledger time (closed_orders.h).
        assert reply.next_page_token.startswith(b"c".hex()), reply.next_page_token
        reply.next_page_token = reply.next_page_token[18:]
    return reply


class SlowStore(harness.TestCase):
    def compare(self, node, disk, ledger, method, fields):
        disk.blocks_at_sample = NEVER
        disk.samples = 0
        expected = outcome(node, ledger, method, fields)
        samples = disk.samples
        for point in sorted({*range(2, min(samples + 3, 16)), *range(16, samples, samples // 11 + 1)}):
            disk.samples = 0
            disk.blocks_at_sample = point
            self.assertEqual(outcome(node, ledger, method, fields), expected, f"given up at sample {point}")

    def check_closed_orders(self, disk, ledger):
        """With every page given up, the list still equals the sorted full list."""

        def orders(**fields):
            found, token = [], ""
            while True:
                disk.samples = 0
                page = read("ListOrders", page_token=token, **fields)(ledger)
                found += page.orders
                if not (token := page.next_page_token):
                    return found

        disk.blocks_at_sample = 3
        closed = orders(recently_closed=True)
        expected = [order for order in orders() if order.state != api.Order.ACTIVE]
        self.assertGreater(len(expected), 100)
        self.assertEqual(sorted(closed, key=lambda order: order.order_id), expected)
        times = [order.closed_at.ToMilliseconds() for order in closed if order.lines]
        self.assertEqual(times, sorted(times, reverse=True))

    def test_every_read_gives_the_same_reply(self):
        with aged.new_node(days_ago=2) as probed:
            shop = Shop(probed, daily_orders=400)
            shop.open()
            shop.run_day()
            shop.run_day()
            lengthen_lists(probed, shop)
            probed.write_entries(20)
            probed.stop()
            secure(probed.cluster)
            disk = CloudDisk.attach(probed.node)
            probed.start()
            scoped = Stubs(probed.node.client_address, token=add_user(probed.cluster, "some", "read:sku", "read:fresh"))
            self.addCleanup(scoped.close)
            requests = aged_reads.requests_of(shop)
            self.assertEqual({name.split()[0] for name in requests}, aged_reads.all_reads())
            requests["GetReport"]["max_age"] = {"seconds": 600}  # only a cached report is answered on the event loop
            requests["CheckStock of quotas and lots"] = {
                "lines": lines_of(shop.promoted + shop.fresh),
                "channel": "app",
            }
            requests["GetCount of some SKUs"] = {"count_id": "extra-10"}
            moved = set()
            for name, fields in requests.items():
                with self.subTest(name):
                    method = name.split()[0]
                    before = slow_work(probed.node, "read")
                    for ledger in (probed.node.stubs.ledger, scoped.ledger):
                        self.compare(probed.node, disk, ledger, method, fields)
                    if slow_work(probed.node, "read") > before:
                        moved.add(method)
            self.assertLessEqual(aged_reads.all_reads() - moved, STAY)
            for ledger in (probed.node.stubs.ledger, scoped.ledger):
                self.check_closed_orders(disk, ledger)
            add_user(probed.cluster, "later", "read")  # the ledger still applies entries
            probed.cluster.check_sound()

    def test_holds_expire_after_a_reboot(self):
        with aged.new_node(days_ago=0) as probed:
            node = probed.node
            probed.stop()
            secure(probed.cluster)
            probed.start()
            shop = CloudShop(levels=20_000, orders=4000, id_bytes=40)
            shop.fill(probed.cluster)
            shop.hold(node.stubs.ledger, HOUR)
            probed.stop()
            disk = CloudDisk.attach(node)
            probed.start()
            wait_until_idle(node)
            disk.evict()
            probed.advance(2 * HOUR)
            holds = read("ListOrders", state="ACTIVE", expires_before={"seconds": probed.now()}, page_size=1)
            harness.wait_until(lambda: not holds(node.stubs.ledger).orders, "the holds do not expire", 60)
            self.assertLess(disk.longest_turn_reads, MAX_TURN_READS)
            self.assertGreater(slow_work(node, "entry"), 0)
            disk.warm()
            probed.cluster.check_sound()


if __name__ == "__main__":
    harness.main()
