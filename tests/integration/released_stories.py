"""Work that is begun at ledger version 4 and finished at the newest, with the previous release's command line.

A story has two scripts. In both, `$` stands for a name that is unique to the story. A line is one of:

    stock set $ 10 [=> VERDICT]          a command; the verdict defaults to OK
    feed 7 OPTIONS -> NAME [=> OUTCOME]  imports a feed with one row, and stores its import id as NAME
    undo NAME [=> OUTCOME]               undoes it; the outcome is one of UNDO_OUTCOMES
    now -> NAME                          stores the current time
    waiting -> NAME...                   expects so many pending adjustments, and stores their numbers
    expect[@WAREHOUSE] FIELD=N...        checks the stock level; the omitted QUANTITIES must be 0

Approvals are on, and largest_adjustment is LIMIT.
"""

import dataclasses
import json
import subprocess
from collections.abc import Callable

import harness  # isort: skip  (first: it finds grpcio and the stubs)
from holdfast.v1 import ledger_pb2

from cluster import Client, get_stock

LIMIT = 100
QUANTITIES = ("on_hand", "shortfall", "reserved", "confirmed", "damaged", "inspection", "incoming")
UNDO_OUTCOMES = ("OK", "NAMED", "AWAITS_APPROVAL")  # NAMED: the undo warns about the stock level

Run = Callable[..., subprocess.CompletedProcess[str]]


@dataclasses.dataclass(frozen=True)
class Story:
    name: str
    before: str
    after: str


OVERSOLD = """
    stock set $ 5 --as-of 5h
    order sell $-o $=5
    feed 2 --as-of 30m -> FEED
    expect shortfall=3
"""
# At version 4, a delivery that is booked on time does not repay a shortfall.
OVERSOLD_AND_RESTOCKED = f"""{OVERSOLD}
    stock adjust $ +4 --reason RECEIVE
    expect on_hand=4 shortfall=3
"""

COUNTS = (
    Story(
        "count",
        """
        stock set $ 50 --as-of 5h
        count open $-c $
        count submit $-c $=47 --actor tom
        order sell $-o $=2
        """,
        """
        order sell $-p $=3
        count post $-c --actor tom
        expect on_hand=42
        """,
    ),
    Story(
        "count-of-two-shelves",
        """
        stock set $ 100
        count open $-c $
        count submit $-c $=120 --actor tom
        """,
        """
        count submit $-c $=130 --add --actor ann
        count post $-c --actor tom => NOT_APPROVED
        count post $-c --actor ann => NOT_APPROVED
        count post $-c --actor mia
        expect on_hand=250
        """,
    ),
    Story(
        "count-beside-shortfall",
        f"""{OVERSOLD_AND_RESTOCKED}
        count open $-c $
        count submit $-c $=6 --actor tom
        """,
        """
        stock adjust $ +2 --reason RECEIVE
        count post $-c --actor tom
        expect on_hand=8
        """,
    ),
)

PENDING = (
    Story(
        "pending-set",
        """
        stock set $ 100
        stock set $ 400 --actor tom => AWAITS_APPROVAL
        order sell $-o $=5
        """,
        """
        order sell $-p $=5
        waiting -> SET
        stock approve SET --actor tom => NOT_APPROVED
        stock approve SET --actor mia
        expect on_hand=390
        """,
    ),
    Story(
        "pending-adjustments",
        """
        stock set $ 100
        stock adjust $ +100 --reason RECEIVE
        stock adjust $ -150 --reason DAMAGE --actor tom => AWAITS_APPROVAL
        stock adjust $ +900 --reason RECEIVE --actor tom => AWAITS_APPROVAL
        """,
        """
        order sell $-o $=10
        waiting -> LOSS TYPO
        stock approve LOSS --actor mia
        stock reject TYPO --actor mia
        expect on_hand=40
        """,
    ),
    Story(
        "pending-delivery-repays",
        f"""{OVERSOLD}
        stock adjust $ +200 --reason RECEIVE --actor tom => AWAITS_APPROVAL
        """,
        """
        waiting -> DELIVERY
        stock approve DELIVERY --actor mia
        expect on_hand=197
        """,
    ),
    Story(
        "pending-feed",
        """
        stock set $ 100 --as-of 5h
        feed 400 --as-of 30m -> FEED => AWAITS_APPROVAL
        order sell $-o $=7 --occurred-at 1h
        """,
        """
        order sell $-p $=3 --occurred-at 10m
        waiting -> ROW
        stock approve ROW --actor mia
        expect on_hand=397
        undo FEED => AWAITS_APPROVAL
        waiting -> UNDO
        stock approve UNDO --actor mia
        expect on_hand=90
        """,
    ),
    Story(
        "pending-net-feed",
        """
        stock set $ 100 --as-of 5h
        order reserve $-o $=3 --confirm
        order reserve $-p $=2 --confirm
        stock mark $ 4 --as damaged
        now -> EARLIER
        feed 400 --as-of now --net-of confirmed,unsellable -> FEED => AWAITS_APPROVAL
        order deduct $-o --occurred-at EARLIER
        """,
        """
        waiting -> ROW
        stock approve ROW --actor mia
        expect on_hand=406 reserved=2 confirmed=2 damaged=4
        """,
    ),
    Story(
        "pending-set-beside-shortfall",
        f"""{OVERSOLD_AND_RESTOCKED}
        stock set $ 300 --actor tom => AWAITS_APPROVAL
        """,
        """
        stock adjust $ +5 --reason RECEIVE
        waiting -> SET
        stock approve SET --actor mia
        expect on_hand=305
        """,
    ),
    Story(
        "pending-feeds-replaced",
        """
        stock set $ 100 --as-of 5h
        feed 400 --as-of 30m -> FIRST => AWAITS_APPROVAL
        feed 410 --as-of 20m -> SECOND => AWAITS_APPROVAL
        """,
        """
        waiting -> OLDEST OLDER
        feed 420 --as-of 10m -> THIRD => AWAITS_APPROVAL
        waiting -> NEWEST
        stock approve OLDER --actor mia => COUNT_STALE
        stock approve NEWEST --actor mia
        expect on_hand=420
        """,
    ),
    Story(
        "pending-feed-undone",
        """
        stock set $ 100 --as-of 5h
        feed 5000 --as-of 30m -> FEED => AWAITS_APPROVAL
        """,
        """
        waiting -> ROW
        undo FEED
        stock approve ROW --actor mia => ADJUSTMENT_NOT_FOUND
        expect on_hand=100
        """,
    ),
)

SHORTFALLS = (
    Story(
        "shortfall",
        OVERSOLD,
        """
        stock adjust $ +1 --reason RECEIVE
        expect shortfall=2
        order cancel $-o
        expect on_hand=3
        """,
    ),
    Story(
        "shortfall-beside-units",
        OVERSOLD_AND_RESTOCKED,
        """
        order sell $-p $=1
        expect on_hand=3 shortfall=3
        stock adjust $ +2 --reason RECEIVE
        expect on_hand=3 shortfall=1
        order return $-o $=5
        expect on_hand=7
        """,
    ),
    Story("shortfall-undone", OVERSOLD_AND_RESTOCKED, "undo FEED \n expect on_hand=4"),
    Story(
        "shortfall-before-an-import",
        f"""{OVERSOLD_AND_RESTOCKED}
        feed 50 --as-of now -> WRONG
        expect on_hand=50
        """,
        "undo WRONG \n expect on_hand=1",
    ),
    Story(
        "shortfall-repaid-and-undone",
        f"""{OVERSOLD}
        stock adjust $ +2 --reason RECEIVE --occurred-at 10m
        expect shortfall=1
        """,
        """
        stock adjust $ +6 --reason RECEIVE
        expect on_hand=5
        undo FEED
        expect on_hand=8
        """,
    ),
)

MARKS = (
    Story(
        "marks",
        """
        stock set $ 10 --as-of 5h
        stock mark $ 4 --as damaged
        stock mark $ 2 --as inspection
        """,
        """
        feed 11 --as-of now -> FEED
        expect on_hand=11 damaged=4 inspection=2
        stock mark $ 2 --from inspection --as sellable
        stock mark $ 3 --from damaged --discard
        expect on_hand=8 damaged=1
        """,
    ),
    Story(
        "marks-removed-by-a-feed",
        """
        stock set $ 10 --as-of 5h
        stock mark $ 8 --as inspection --occurred-at 3h
        feed 3 --as-of 10m -> FEED
        expect on_hand=3 inspection=3
        """,
        "undo FEED \n expect on_hand=10 inspection=8",
    ),
)

ORDERS = (
    Story(
        "net-feed",
        """
        stock set $ 20 --as-of 5h
        order reserve $-shipped $=3 --confirm
        order reserve $-cancelled $=2 --confirm
        order reserve $-open $=1 --confirm
        now -> EARLIER
        feed 13 --as-of now --net-of confirmed -> FEED
        expect on_hand=19 reserved=6 confirmed=6
        """,
        """
        order deduct $-shipped --occurred-at EARLIER
        expect on_hand=16 reserved=3 confirmed=3
        order cancel $-cancelled --occurred-at EARLIER
        expect on_hand=14 reserved=1 confirmed=1
        feed 12 --as-of now --net-of confirmed -> NEXT
        expect on_hand=13 reserved=1 confirmed=1
        order deduct $-open
        expect on_hand=12
        """,
    ),
    Story(
        "late-net-feed",
        """
        stock set $ 20 --as-of 5h
        order reserve $-o $=3 --confirm
        now -> EARLIER
        order deduct $-o
        order reserve $-p $=2 --confirm
        """,
        """
        feed 15 --as-of EARLIER --net-of confirmed -> FEED
        expect on_hand=15 reserved=2 confirmed=2
        """,
    ),
    Story(
        "returns",
        """
        stock set $ 10 --as-of 1h
        order sell $-o $=5
        """,
        """
        order return $-o $=1 --as damaged
        order return $-o $=1 --to 2
        expect on_hand=6 damaged=1
        expect@2 on_hand=1
        """,
    ),
    # An order of version 4 does not record when its units left, so its return keeps the stated time.
    Story(
        "return-dated-before-its-sale",
        "stock set $ 10 --as-of 1h \n order sell $-o $=5",
        "order return $-o $=5 --occurred-at 2h \n expect on_hand=5",
    ),
    Story(
        "return-of-an-offset-sale",
        """
        stock set $ 0 --as-of 3h
        stock set $ 45 --as-of 1h
        order sell $-o $=5 --occurred-at 2h
        """,
        "order return $-o $=5 \n expect on_hand=50",
    ),
)

TRANSFERS = (
    Story(
        "transfer",
        """
        stock set $ 20 --as-of 5h
        transfer ship $-t $=10 --to 2
        transfer receive $-t $=4
        expect@2 on_hand=4 incoming=6
        """,
        """
        transfer receive $-t $=3 --as damaged
        transfer cancel $-t
        expect on_hand=13
        expect@2 on_hand=7 damaged=3
        """,
    ),
    Story(
        "delivery",
        f"""{OVERSOLD}
        transfer ship $-t $=150 --to 1 --from-outside
        """,
        "transfer receive $-t \n expect on_hand=147",
    ),
    Story(
        "lost-transfer",
        """
        stock set $ 100
        stock adjust $ +100 --reason RECEIVE
        transfer ship $-t $=150 --to 2
        """,
        """
        transfer cancel $-t --lost --actor tom => AWAITS_APPROVAL
        expect@2 incoming=150
        waiting -> LOSS
        stock approve LOSS --actor mia
        expect on_hand=50
        expect@2
        """,
    ),
)

IMPORTS = (
    Story(
        "import",
        """
        stock set $ 10 --as-of 5h
        feed 90 --as-of 1h -> FEED
        order sell $-o $=1
        order sell $-p $=2 --occurred-at 2h
        expect on_hand=89
        """,
        """
        order sell $-q $=3 --occurred-at 2h
        undo FEED
        expect on_hand=4
        """,
    ),
    Story(
        "imports-of-both-versions",
        """
        stock set $ 10 --as-of 5h
        feed 90 --as-of 2h -> FIRST
        """,
        """
        feed 70 --as-of 1h -> SECOND
        undo FIRST => NAMED
        undo SECOND
        expect on_hand=10
        """,
    ),
    Story(
        "repeated-feed",
        """
        stock set $ 10 --as-of 5h
        feed 90 --as-of 4h -> FIRST
        feed 90 --as-of 3h -> SECOND
        """,
        """
        feed 90 --as-of 2h -> THIRD
        undo THIRD
        undo SECOND
        undo FIRST
        expect on_hand=10
        """,
    ),
    # Version 4 has removed the record of the second feed, so the undo can only name the stock level.
    Story(
        "feed-repeated-at-version-4",
        """
        stock set $ 10 --as-of 5h
        feed 90 --as-of 4h -> FIRST
        feed 90 --as-of 3h -> SECOND
        feed 90 --as-of 2h -> THIRD
        """,
        """
        undo THIRD
        undo SECOND
        undo FIRST => NAMED
        expect on_hand=90
        """,
    ),
    Story(
        "net-feed-undone",
        """
        stock set $ 20 --as-of 5h
        order reserve $-o $=3 --confirm
        order reserve $-p $=2 --confirm
        now -> EARLIER
        feed 13 --as-of now --net-of confirmed -> RIGHT
        feed 90 --as-of now -> WRONG
        order deduct $-o --occurred-at EARLIER
        """,
        """
        order deduct $-p --occurred-at EARLIER
        undo WRONG
        expect on_hand=13
        """,
    ),
    Story(
        "import-that-orders-hold",
        """
        stock set $ 1 --as-of 5h
        feed 90 --as-of 1h -> FEED
        order reserve $-o $=6 --confirm
        """,
        "undo FEED => NAMED \n expect on_hand=1 reserved=6 confirmed=6",
    ),
)

STORIES = (*COUNTS, *PENDING, *SHORTFALLS, *MARKS, *ORDERS, *TRANSFERS, *IMPORTS)


class Player:
    """Runs the two scripts of one story. `run` executes the released command line."""

    def __init__(self, case: harness.TestCase, run: Run, ledger: Client, story: Story, prefix: str) -> None:
        self.case = case
        self.run = run
        self.ledger = ledger
        self.story = story
        self.sku = f"{prefix}-{story.name}"
        self.names: dict[str, str] = {}
        self.stock_before = ledger_pb2.Stock()

    def begin(self) -> None:
        self.play(self.story.before)
        self.stock_before = self.stock(1)

    def finish(self) -> None:
        self.case.assertEqual(self.stock(1), self.stock_before, "the upgrade has changed the stock level")
        self.play(self.story.after)

    def stock(self, warehouse: int) -> ledger_pb2.Stock:
        return self.ledger.call("GetStock", get_stock(self.sku, warehouse)).stock

    def play(self, script: str) -> None:
        for line in filter(None, map(str.strip, script.splitlines())):
            step, _, outcome = line.partition(" => ")
            command, _, stored = step.partition(" -> ")
            words = [self.names.get(word, word) for word in command.replace("$", self.sku).split()]
            try:
                values = self.execute(words, outcome or "OK")
                self.case.assertEqual(len(values), len(stored.split()), values)
            except AssertionError as error:
                raise AssertionError(f"{self.sku}: {line}: {error}") from error
            self.names.update(zip(stored.split(), values, strict=True))

    def execute(self, words: list[str], outcome: str) -> list[str]:
        """Executes one line, and returns the values that it stores."""
        if words[0] == "now":
            return [harness.instant()]
        if words[0] == "waiting":
            pending = map(json.loads, self.run("stock", "waiting", "-o", "json").stdout.splitlines())
            return [str(each["adjustment"]) for each in pending if each["sku"] == self.sku]
        if words[0] == "feed":
            return [self.feed(words[1], words[2:], outcome)]
        if words[0] == "undo":
            self.undo(words[1], outcome)
        elif words[0].startswith("expect"):
            self.expect(int(words[0].partition("@")[2] or 1), words[1:])
        else:
            done = self.run(*words, "-o", "json")
            self.case.assertIn(f'"verdict":"{outcome}"', done.stdout.replace(" ", ""), done.stderr)
            self.case.assertEqual(done.returncode == 0, outcome == "OK", done)
        return []

    def feed(self, on_hand: str, options: list[str], outcome: str) -> str:
        path = harness.WORK.new("feed") / "feed.csv"
        path.write_text(f"sku,on_hand\n{self.sku},{on_hand}\n")
        options = [harness.instant() if word == "now" else word for word in options]
        done = self.run("import", path, *options, "-o", "json")
        self.case.assertEqual(done.returncode == 0, outcome == "OK", done)
        return str(json.loads(done.stdout.splitlines()[-1])["import_id"])

    def undo(self, import_id: str, outcome: str) -> None:
        assert outcome in UNDO_OUTCOMES
        done = self.run("undo", import_id, "--actor", "tom")
        if outcome == "OK":
            self.case.assertEqual(done.returncode, 0, done)
            self.case.assertNotIn(self.sku, done.stderr)
        elif outcome == "NAMED":
            self.case.assertIn(self.sku, done.stderr)
        else:
            self.case.assertIn("approv", done.stdout + done.stderr)
            self.case.assertNotEqual(done.returncode, 0, done)

    def expect(self, warehouse: int, fields: list[str]) -> None:
        expected = {name: int(value) for name, _, value in (field.partition("=") for field in fields)}
        stock = self.stock(warehouse)
        self.case.assertEqual(stock.sku, self.sku)
        self.case.assertEqual({name: getattr(stock, name) for name in QUANTITIES if getattr(stock, name)}, expected)
