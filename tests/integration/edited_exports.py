"""A shop that exports its stock, trades, edits the export and imports it. The console's tests use it too."""

import csv
import dataclasses
import io
import json
import random
from collections.abc import Callable

import harness

# A SKU, a warehouse, and a lot or a policy or "retired". The lot "" has the unassigned units.
Cell = tuple[str, int, str]
Ledger = dict[Cell, int]
POLICIES = {"low_stock_threshold": "--low-stock", "safety_stock": "--safety-stock"}
SKUS = ("00417", "1E5", "=1+1", "A & B=2%", "MUG", "POT", 'Tée, "2"', "Total", "茶壶")
HEADINGS = {
    "on hand": "on_hand",
    "low_from": "low_stock_threshold",
    "low-stock threshold": "low_stock_threshold",
    "kept_back": "safety_stock",
    "safety stock": "safety_stock",
}


@dataclasses.dataclass(frozen=True)
class Edit:
    """The edited file, the ledger after its import, and the lines that the import must list."""

    content: str
    ledger: Ledger
    listed: set[int]


class Shop:
    """Warehouse 1 is named North, and warehouse 2 has no name."""

    def __init__(self, endpoints: str, seed: int, has_lots: bool) -> None:
        self.endpoints = endpoints
        self.draw = random.Random(seed)  # noqa: S311
        self.lots = ("L1", "L2") if has_lots else ()
        self.levels = [(sku, warehouse) for sku in SKUS for warehouse in (1, 2)]
        self.run("warehouse", "put", 1, "--name", "North")
        rows = [
            {"sku": sku, "warehouse": warehouse, "on_hand": self.draw.randint(20, 40)}
            | ({"lot": lot, "expires": "2099-01-31" if lot else ""} if has_lots else {})
            | ({} if lot else dict.fromkeys(POLICIES, self.draw.randint(0, 2)))
            for sku, warehouse in self.levels
            for lot in ("", *self.lots)
        ]
        self.run("import", "-", "--exact-ids", text="".join(json.dumps(row) + "\n" for row in rows))

    def run(self, *arguments: object, text: str = "") -> str:
        run = harness.holdfast(*arguments, endpoints=self.endpoints, input=text)
        assert run.returncode == 0, (arguments, run.stderr)
        return str(run.stdout)

    def ledger(self) -> Ledger:
        """The values that are not 0."""
        cells = {}
        for row in map(json.loads, self.run("export", "stock", "--json").splitlines()):
            if "warehouse" in row:
                values = {row.get("lot", ""): row["on_hand"]} | {
                    name: row[name] for name in (*POLICIES, "retired") if name in row
                }
                cells |= {(row["sku"], row["warehouse"], name): value for name, value in values.items() if value}
        return cells

    def trade(self, steps: int = 24) -> None:
        """Sells, receives, changes policies, and finally retires."""
        for step in range(steps):
            sku, warehouse = self.draw.choice(self.levels)
            level, units = (sku, "--warehouse", warehouse), self.draw.randint(1, 3)
            lot = ("--lot", self.draw.choice([*self.lots, "L3"]), "--expires", "2099-01-31") if self.lots else ()
            commands: list[tuple[object, ...]] = [
                ("order", "sell", f"o{self.draw.getrandbits(40)}", f"{sku}={units}@{warehouse}"),
                ("stock", "adjust", *level, f"+{units}", "--reason", "RECEIVE", *lot),
                ("stock", "policy", *level, self.draw.choice(list(POLICIES.values())), units + 2),
            ]
            self.run(*(self.draw.choice(commands) if step < steps - 3 else ("stock", "retire", *level)))

    def edit(self, export: Callable[[], str], has_time: bool) -> Edit:
        """Exports, trades, and edits at most one quantity of each stock level and some policies."""
        exported = self.ledger()
        header, *rows = csv.reader(io.StringIO(export().removeprefix("\ufeff")))
        self.trade()
        present = self.ledger()
        expected, listed = dict(present), set()
        names = [HEADINGS.get(name.lower(), name.lower()) for name in header]
        edited_lots = {level: self.draw.choice(("", *self.lots)) for level in self.levels}
        for line, row in enumerate(rows, 2):
            cells = dict(zip(names, row, strict=True))
            level = (cells["sku"].removeprefix("'"), int(cells["warehouse"].replace("North", "1")))
            lot = cells.get("lot", "")
            for column in ("on_hand", *POLICIES):
                is_quantity = column == "on_hand"
                if (lot != edited_lots[level] if is_quantity else lot) or self.draw.random() < 0.5:
                    continue
                cell = (*level, lot if is_quantity else column)
                value = self.draw.randint(100, 200) if is_quantity else self.draw.randint(6, 9)
                row[names.index(column)] = str(value)
                has_moved = present.get(cell) != exported.get(cell)
                if has_moved and not has_time:
                    listed.add(line)
                else:
                    expected[cell] = value
        content = io.StringIO()
        csv.writer(content).writerows([header, *rows])
        assert expected != present, "no edit applies"
        assert listed or has_time, "no edit conflicts"
        return Edit(content.getvalue(), expected, listed)
