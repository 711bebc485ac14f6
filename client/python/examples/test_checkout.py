"""Tests checkout.py against a real node. Run it with `pytest`; the fixture `holdfast_client` comes with the package."""

from checkout import create_app

import holdfast


def test_a_repeated_refund_restocks_once(holdfast_client: holdfast.Client) -> None:
    holdfast_client.set_stock(sku="TEAPOT", on_hand=10).raise_for_verdict()
    shop = create_app(holdfast_client).test_client()
    assert shop.put("/orders/order-1", json={"lines": [{"sku": "TEAPOT", "quantity": 3}]}).status_code == 200
    assert shop.post("/orders/order-1/pay").status_code == 200

    event = {"id": "evt_1", "order_id": "order-1", "lines": [{"sku": "TEAPOT", "quantity": 1}]}
    for _ in range(2):
        assert shop.post("/webhooks/refund", json=event).status_code == 200

    assert shop.get("/stock/TEAPOT").json == {"sku": "TEAPOT", "available": 8}


def test_an_unknown_sku_is_not_sold_out(holdfast_client: holdfast.Client) -> None:
    assert create_app(holdfast_client).test_client().get("/stock/TEAPOT").status_code == 404
