"""An HTTP checkout service, with Flask. It keeps no state of its own, and every request is safe to repeat.

It does not authorize shipping, because a repeated payment is OK too. A shop stores the first answer to each order's
payment, and checks the order before dispatch, as docs/guides/order-database.md shows.

pip install flask
HOLDFAST_ENDPOINTS=127.0.0.1:7070 PORT=8080 python checkout.py
curl -X PUT localhost:8080/orders/order-1 --json '{"lines": [{"sku": "TEAPOT", "quantity": 2}]}'
curl -X POST localhost:8080/orders/order-1/pay
"""

import datetime
import os
from typing import Any

import flask
from flask.typing import ResponseReturnValue
from holdfast.v1.ledger_pb2 import Order
from werkzeug.serving import make_server

import holdfast
from holdfast import Verdict

OK = {"verdict": "OK"}
UNITS_GONE = (Verdict.INSUFFICIENT_STOCK, Verdict.LIMIT_EXCEEDED, Verdict.SKU_NOT_FOUND, Verdict.WAREHOUSE_DISABLED)


def field(name: str, kind: type) -> Any:
    """Returns a required field of the request's JSON body."""
    body = flask.request.get_json()
    value = body.get(name) if isinstance(body, dict) else None
    if not isinstance(value, kind) or not value:
        flask.abort(400, f"{name} is missing, empty or not of type {kind.__name__}")
    return value


def sell(ledger: holdfast.Client, order_id: str) -> str:
    """Sells a paid order, even if its hold has ended. Returns "sold", "refund" or "review"."""
    # The request id makes a refusal final for one day. After that, a repeat could sell a refunded order.
    result = ledger.deduct_all(order_id=order_id, reacquire=True, request_id=f"payment:{order_id}")
    # A replayed result can have an old order_state, so read the order.
    state = ledger.get_order(order_id=order_id).raise_for_verdict().order.state
    if result.ok and state == Order.DEDUCTED:
        return "sold"
    if result.ok and state == Order.RETURNED:  # sold, and cancelled since
        return "refund"
    if result.verdict in UNITS_GONE and state in (Order.EXPIRED, Order.RELEASED):
        return "refund"
    return "review"


def restock(ledger: holdfast.Client, event_id: str, order_id: str, lines: list[dict[str, Any]]) -> None:
    """Returns the refunded lines to stock once, however often and however late the event is delivered."""
    ledger.return_order_lines(order_id=order_id, lines=lines, request_id=f"refund:{event_id}").raise_for_verdict()


def create_app(ledger: holdfast.Client) -> flask.Flask:
    app = flask.Flask(__name__)

    @app.get("/stock/<sku>")
    def stock(sku: str) -> ResponseReturnValue:
        # Without the check, an unknown SKU would look sold out.
        return {"sku": sku, "available": ledger.get_stock(sku=sku).raise_for_verdict().stock.available}

    @app.put("/orders/<order_id>")
    def hold(order_id: str) -> ResponseReturnValue:
        ledger.reserve(order_id=order_id, lines=field("lines", list), ttl=datetime.timedelta(minutes=15)).raise_for_verdict()
        return OK

    @app.post("/orders/<order_id>/pay")
    def pay(order_id: str) -> ResponseReturnValue:
        outcome = sell(ledger, order_id)
        return OK if outcome == "sold" else ({"action": outcome}, 409)

    @app.post("/orders/<order_id>/cancel")
    def cancel(order_id: str) -> ResponseReturnValue:
        ledger.release_all(order_id=order_id, unless_confirmed=True).raise_for_verdict()
        return OK

    @app.post("/webhooks/refund")
    def refund() -> ResponseReturnValue:
        # A real service verifies the provider's signature first.
        event = flask.request.get_json()
        metadata = event.get("metadata") if isinstance(event, dict) else None
        if isinstance(metadata, dict) and metadata.get("restock") == "no":
            return OK  # the shop made this refund for units that are already back in stock
        restock(ledger, field("id", str), field("order_id", str), field("lines", list))
        return OK

    @app.errorhandler(holdfast.VerdictError)
    def refused(error: holdfast.VerdictError) -> ResponseReturnValue:
        return {"verdict": error.verdict_name}, 404 if error.verdict_name.endswith("_NOT_FOUND") else 409

    @app.errorhandler(holdfast.Error)
    def failed(error: holdfast.Error) -> ResponseReturnValue:
        # After a 503 the caller repeats its request, which is safe even if the outcome is unknown.
        return {"error": str(error)}, 400 if isinstance(error, holdfast.Invalid) else 503

    return app


if __name__ == "__main__":
    with holdfast.Client(os.environ.get("HOLDFAST_ENDPOINTS", "127.0.0.1:7070")) as client:
        # In production, run create_app under a WSGI server such as gunicorn.
        server = make_server("127.0.0.1", int(os.environ.get("PORT", "8080")), create_app(client), threaded=True)
        print(f"listening on http://127.0.0.1:{server.server_port}", flush=True)
        server.serve_forever()
