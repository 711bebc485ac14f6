"""A small order service that handles carts, payments, cancellations and refunds with Holdfast.

    python order_service.py 127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072 orders.journal <<END
    cart order-1 TEAPOT=2 MUG=1
    pay order-1
    refund order-1
    cart order-2 TEAPOT=1
    cancel order-2
    END

Each step is written to a journal, with its request id, before it is sent. After a crash, restart the program with the
same journal: it retries unfinished steps with the same ids, so nothing is executed twice.
"""

import dataclasses
import datetime
import json
import os
import re
import sys
import time
import uuid
from typing import Any, BinaryIO

from holdfast.v1 import ledger_pb2 as pb

import holdfast


@dataclasses.dataclass(frozen=True)
class Step:
    """One request. Every retry uses the same id and time."""

    id: str
    at: float
    words: list[str]


class Journal:
    """Records one line of JSON before a step is sent, and one when it is done."""

    def __init__(self, file: BinaryIO) -> None:
        self.file = file
        file.seek(0)
        text = file.read()
        whole = text[: text.rfind(b"\n") + 1]  # an incomplete last line was never sent
        file.truncate(len(whole))
        lines = [json.loads(line) for line in whole.splitlines()]
        done = {line.get("done") for line in lines}
        self.left = [Step(**line) for line in lines if "id" in line and line["id"] not in done]

    def write(self, line: dict[str, Any]) -> None:
        """Returns once the line is on disk."""
        self.file.write(json.dumps(line).encode() + b"\n")
        self.file.flush()
        os.fsync(self.file.fileno())


def call(ledger: holdfast.Client, step: Step) -> pb.CommandResult:
    verb, order, *cart = step.words
    at = datetime.datetime.fromtimestamp(step.at, datetime.timezone.utc)
    if verb == "pay":
        return ledger.deduct(order_id=order, request_id=step.id, requested_at=at)
    if verb == "cancel":
        return ledger.release(order_id=order, request_id=step.id, requested_at=at)
    if verb == "refund":
        return ledger.return_order(order_id=order, request_id=step.id, requested_at=at)
    lines = [pb.Line(sku=sku, quantity=int(quantity)) for sku, _, quantity in (word.rpartition("=") for word in cart)]
    if not ledger.check_stock(lines=lines).available:  # advisory only: the Reserve decides
        print(f"{order}: stock may be insufficient", file=sys.stderr)
    return ledger.reserve(order_id=order, lines=lines, ttl=datetime.timedelta(minutes=15), request_id=step.id, requested_at=at)


def ask(ledger: holdfast.Client, step: Step) -> str:
    """Retries until the ledger returns a verdict. After an unexpected error the step stays in the journal."""
    while True:
        try:
            result = call(ledger, step)
        except (holdfast.NotExecuted, holdfast.OutcomeUnknown) as error:
            print(f"{error}; retrying", file=sys.stderr)
            continue
        except holdfast.Invalid as error:  # retrying cannot help, and would block later steps
            return f"INVALID, {error}"
        why = "".join(f", {line.sku}: {line.requested} wanted, {line.available} available" for line in result.failed_lines)
        return holdfast.Verdict.Name(result.verdict) + why  # a refusal is a normal result


def finish(ledger: holdfast.Client, journal: Journal, step: Step) -> None:
    print(f"{step.words[0]} {step.words[1]}: {ask(ledger, step)}", flush=True)
    journal.write({"done": step.id})


def main(endpoints: str, path: str) -> None:
    with holdfast.Client(endpoints) as ledger, open(path, "a+b") as file:
        journal = Journal(file)
        for step in journal.left:
            finish(ledger, journal, step)
        for line in sys.stdin:
            words = line.split()
            if re.fullmatch(r"cart \S+( \S+=[1-9][0-9]{0,8})+|(pay|cancel|refund) \S+", " ".join(words)):
                step = Step(uuid.uuid4().hex, time.time(), words)
                journal.write(dataclasses.asdict(step))  # from here on it is executed exactly once
                finish(ledger, journal, step)
            else:
                print(f"{line.strip()}: expected cart ORDER SKU=QUANTITY... or pay|cancel|refund ORDER", file=sys.stderr)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        print("usage: python order_service.py HOST:PORT,HOST:PORT,... JOURNAL", file=sys.stderr)
        sys.exit(2)
    main(*sys.argv[1:])
