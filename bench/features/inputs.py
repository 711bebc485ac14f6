"""The input files of a chain of ten stores. Their rows depend only on the number of stock levels, and on the clock."""

import re
import time
from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

import workbooks

Row = tuple[str | int, ...]
STORES = range(1, 11)
LEVELS_STEP = 1000  # a smaller ledger would leave some files empty
CLOCK_MARGIN_SECONDS = 0.005  # ledger time is rounded to milliseconds
COLORS = ("red", "green", "blue", "black", "white")
GOODS = ("tea", "mug", "pot", "tray", "spoon", "jar", "bowl")


def timestamp(moment: datetime) -> str:
    """Returns the time in a form that both systems read."""
    return moment.isoformat(timespec="milliseconds")


def sku(number: int) -> str:
    """Returns a SKU. Files list them by number, which is not their sort order."""
    return f"SKU-{number * 2654435761 % 10**8:08}"


def on_hand(number: int, store: int) -> int:
    """Returns the quantity of the first import."""
    return 100 + (number + store) % 97


class Shop:
    """Writes each file when a command first names it."""

    def __init__(self, levels: int, directory: Path) -> None:
        self.levels = levels
        self.skus = levels // len(STORES)
        self.directory = directory
        self.ends: dict[str, datetime] = {}

    def finished(self, feature: str) -> None:
        """Records a time that is after this feature, and before the next."""
        self.ends[feature] = datetime.now(UTC)
        time.sleep(CLOCK_MARGIN_SECONDS)

    def variables(self) -> dict[str, object]:
        """Returns the variables for commands. `after_NAME` is the time at which a feature ended."""
        ends = {f"after_{name.replace('-', '_')}": timestamp(end) for name, end in self.ends.items()}
        return {"levels": self.levels, "skus": self.skus, "inputs": self.directory, **ends}

    def write_inputs(self, command: str) -> None:
        """Writes the missing files that the command reads."""
        for name in re.findall(r"\$inputs/(\S+)", command):
            path = self.directory / name
            if path.exists():
                continue
            header, rows = FILES[path.stem]
            table = [tuple(header.split(",")), *rows(self)]
            if path.suffix == ".xlsx":
                path.write_bytes(workbooks.workbook({"stock": "".join(workbooks.row(*row) for row in table)}))
            else:
                path.write_text("".join(",".join(map(str, row)) + "\n" for row in table))


def stock(shop: Shop, changed_every: int = 0, increase: int = 7) -> Iterator[Row]:
    """Yields every stock level, store by store."""
    for store in STORES:
        for i in range(shop.skus):
            yield sku(i), store, on_hand(i, store) + (increase if changed_every and i % changed_every == 0 else 0)


def complete_feed(shop: Shop) -> Iterator[Row]:
    """Repeats the nightly feed, without 2% of its rows. Those are in the last five stores, which have no orders."""
    return (row for i, row in enumerate(stock(shop, 50)) if i < shop.levels // 2 or i % 25 != 1)


def transfers(shop: Shop) -> Iterator[Row]:
    """Yields deliveries of 50 SKUs each."""
    return ((f"truck-{i // 50}", sku(i), 0, 4, 12, timestamp(shop.ends["import"])) for i in range(shop.skus))


def lots(shop: Shop, increase: int) -> Iterator[Row]:
    """Yields three lots for each of a tenth as many stock levels, of other SKUs."""
    for store in STORES:
        for i in range(shop.skus // 10):
            for lot in range(3):
                expires = date.today() + timedelta(days=10 + 40 * lot + i % 10)
                yield f"FOOD-{i:07}", store, f"L{lot}", str(expires), 20 + lot + increase


def sales(shop: Shop) -> Iterator[Row]:
    """Yields as many order lines as there are stock levels, four for each order. Some SKUs sell more than others."""
    for line in range(shop.levels):
        number = line * 7919 % shop.skus
        yield f"sale-{line // 4}", sku(number), 1 + number % 7


def count(shop: Shop, store: int) -> Iterator[Row]:
    """Yields every SKU of a store. About one in ten differs from the ledger."""
    return ((sku(i), on_hand(i, store) - (i % 10 == 0)) for i in range(shop.skus))


def timed_count(shop: Shop) -> Iterator[Row]:
    """Yields a count whose rows are spread over the time since it was opened."""
    opened = shop.ends["count-open"]
    step = (shop.ends["count-submit"] - opened) / shop.skus
    return ((*row, timestamp(opened + i * step)) for i, row in enumerate(count(shop, 3)))


def costs(shop: Shop) -> Iterator[Row]:
    """Yields a unit cost for every SKU."""
    names = [*map(sku, range(shop.skus)), *(f"FOOD-{i:07}" for i in range(shop.skus // 10))]
    return ((name, f"{1 + i % 90}.25") for i, name in enumerate(names))


STOCK = "sku,warehouse,on_hand"
LOTS = "sku,warehouse,lot,expires,on_hand"
FILES: dict[str, tuple[str, Callable[[Shop], Iterable[Row]]]] = {
    "warehouses": ("warehouse,name,enabled", lambda _: ((store, f"Store {store}", 1) for store in STORES)),
    "stock": (STOCK, stock),
    "nightly": (STOCK, lambda shop: stock(shop, 50)),
    "all": (STOCK, lambda shop: stock(shop, 1, 11)),
    "complete": (STOCK, complete_feed),
    "items": (
        "sku,name,barcode",
        lambda shop: ((sku(i), f"{COLORS[i % 5]} {GOODS[i % 7]} no {i}", f"B{i:09}") for i in range(shop.skus)),
    ),
    "holds": (
        "order,sku,warehouse,quantity",
        lambda shop: ((f"hold-{i // 2}", sku(i % shop.skus), 1 + i // 2 % 5, 1) for i in range(shop.levels // 4)),
    ),
    "transfers": (
        "transfer_id,sku,from_warehouse,to_warehouse,in_transit,created_at",
        transfers,
    ),
    "lots": (LOTS, lambda shop: lots(shop, 0)),
    "lot-feed": (LOTS, lambda shop: lots(shop, 5)),
    "sales": ("invoice,stock_code,quantity", sales),
    "count": ("sku,counted", lambda shop: count(shop, 2)),
    "timed": ("sku,counted,counted_at", timed_count),
    "calls": ("sku", lambda shop: ((sku(i),) for i in range(shop.skus // 2))),
    "costs": ("sku,unit_cost", costs),
}
