#!/usr/bin/python3
"""The manual's webhooks do not change the stock for an event that the shop has already settled."""

import datetime
import re
import subprocess
import sys
from unittest import mock

import pages

sys.path += [str(pages.SOURCES / "tests" / folder) for folder in ("integration", "clients")]

import harness  # noqa: E402 (first: it finds grpcio and the stubs)

# isort: split
import checkout  # noqa: E402
import prepare  # noqa: E402
from google.protobuf import json_format  # noqa: E402
from story_shops import open_shop, pb  # noqa: E402


def sample_payment(paid_at):
    """Returns the Deduct of the HTTP guide, for an event with this time."""
    page = (pages.SOURCES / "docs/guides/grpc-and-http.md").read_text()
    (assignment,) = re.findall(r"^payment=.*?}'$", page, re.MULTILINE | re.DOTALL)
    script = f'paid_at={paid_at:%FT%TZ}; {assignment}; echo "$payment"'
    return json_format.Parse(subprocess.check_output(["sh", "-c", script]), pb.DeductRequest())


class Webhooks(harness.TestCase):
    def setUp(self):
        example = pages.SOURCES / "client/python/examples/checkout.py"
        self.service = checkout.Shop(self, [*prepare.python_client(), example])

    def test_a_refused_payment_that_is_delivered_again_after_days_sells_nothing(self):
        service = self.service
        payment = sample_payment(datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=checkout.LONG_AGO))
        service.stock_up("TEAPOT", 1)
        service.call("Reserve", order_id=payment.order_id, lines=checkout.lines("TEAPOT", 1))
        service.call("Release", order_id=payment.order_id)
        service.call("SetStock", sku="TEAPOT", on_hand=0)

        def deliver():
            return service.ledger.call("Deduct", payment).verdict

        self.assertEqual(deliver(), pb.INSUFFICIENT_STOCK)
        service.call("SetStock", sku="TEAPOT", on_hand=1)
        service.catch_up()
        harness.wait_until(lambda: deliver() != pb.INSUFFICIENT_STOCK, "the refusal is purged", 30)
        self.assertEqual(deliver(), pb.REQUEST_EXPIRED)
        service.expect_stock("TEAPOT", 1)

    def test_the_refund_of_a_dropped_unit_does_not_restock_a_shipped_one(self):
        service = self.service
        service.catch_up()
        service.stock_up("MUG", 3)
        shop = open_shop(self, service.cluster, "Shop")
        shop.send_refund = mock.Mock()
        shop.begin_checkout("mugs", {"MUG": 3})
        shop.on_payment_succeeded("mugs")
        service.call("ReturnOrder", order_id="mugs", lines=checkout.lines("MUG", 1))
        self.assertEqual([shop.dispatch("mugs"), shop.approve("mugs"), shop.dispatch("mugs")], [False, "ship", True])
        shop.resume()
        shop.send_refund.assert_called_once_with("mugs", idempotency_key=mock.ANY, units={"MUG": 1})

        event = checkout.event("own", "mugs", checkout.lines("MUG", 1))
        metadata = sys.modules["shop"].REFUND_METADATA
        service.expect(checkout.OK, "POST", "/webhooks/refund", event | {"metadata": metadata})
        service.expect_stock("MUG", 1)
        service.expect(checkout.OK, "POST", "/webhooks/refund", event | {"id": "by-staff"})
        service.expect_stock("MUG", 2)


if __name__ == "__main__":
    harness.main()
