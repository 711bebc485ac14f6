"""Every task of the console, with the steps that lead to its preview. `{sku}` and `{tag}` stand for those of the case."""

import dataclasses
import datetime
import json
import pathlib
import re
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

import harness
from team_case import TeamCase
from user import User

CONSOLE = pathlib.Path(__file__).resolve().parents[2] / "console"
Command = tuple[str, dict[str, Any]]

# What happens if a second user confirms the same preview after the first.
ASKS = "it says that the preview is out of date, and changes nothing"
ADDS = "it asks too, and then applies the previewed difference again"
STOPS = "it sets a value or ends a request, so the ledger changes nothing more"
NO_STOCK = "it changes no stock"


@dataclasses.dataclass(frozen=True)
class Task:
    role: str
    second: str
    address: str
    button: str
    given: tuple[Command, ...] = ()
    fields: dict[str, object] = dataclasses.field(default_factory=dict)
    entered: str = ""  # into the scan field
    file: str = ""
    within: str = "main"
    selected: dict[str, str] = dataclasses.field(default_factory=dict)


def lines(quantity: int) -> list[dict[str, object]]:
    return [{"sku": "{sku}", "quantity": quantity}]


def sale(days_ago: int) -> Command:
    occurred = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=days_ago)
    return "DeductNow", {"orderId": f"{{tag}}-{days_ago}", "lines": lines(9), "occurredAt": occurred.isoformat()}


LEVEL, ORDER, TRANSFER = "#/stock/{sku}", "#/order/{tag}", "#/transfer/{tag}"
COUNT, LOT, REASON = "#/count/{tag}", "#/lot/{sku}/L1", {"reason": "CHECKED"}
HELD = ("Reserve", {"orderId": "{tag}", "lines": lines(6)})
CONFIRMED = ("Confirm", {"orderId": "{tag}"})
SHIPPED = ("Deduct", {"orderId": "{tag}", "lines": lines(2)})
RELEASED = ("Release", {"orderId": "{tag}"})
SOLD = ("DeductNow", {"orderId": "{tag}", "lines": lines(6)})
SENT = ("ShipTransfer", {"transferId": "{tag}", "toWarehouse": 2, "lines": lines(6)})
OPENED = ("OpenCount", {"countId": "{tag}", "lines": [{"sku": "{sku}"}]})
COUNTED = ("SubmitCount", {"countId": "{tag}", "lines": lines(28)})
WAITING = ("AdjustStock", {"verdict": "AWAITS_APPROVAL", "sku": "{sku}", "change": 25, "reason": "FOUND"})
IMPORTED = ("SetStock", {"sku": "{sku}", "onHand": 35, "importId": "{tag}"})
QUOTA = ("PutQuota", {"sku": "{sku}", "channel": "app", "quantity": 3})
POOL = ("PutPool", {"pool": "{tag}", "warehouses": [1, 2]})
IN_LOT = ("AdjustStock", {"sku": "{sku}", "change": 8, "reason": "RECEIVE", "lots": [{"lot": "L1"}]})
BLOCKED = ("BlockLot", {"sku": "{sku}", "lot": "L1"})
SALES = (sale(1), sale(8), sale(15))
SHEET = "sku,on_hand\n{sku},33\n"
LAST_POOL = "main [aria-label=Pools] tbody tr:last-child"

# By the name of the function that opens the task. Each starts with 30 units of its SKU in Hamburg.
TASKS = {
    "addSku": Task("stock", STOPS, "#/stocks?sku={tag}", "Add SKU", (), {"sku": "{sku}2", "onHand": 4}),
    "setStock": Task("stock", STOPS, LEVEL, "Set quantity", (), {"onHand": 25, **REASON}),
    "adjustStock": Task("stock", ADDS, LEVEL, "Adjust", (), {"units": 3, **REASON}),
    "markStock": Task("stock", ADDS, LEVEL, "Change condition", (), {"units": 3, **REASON}),
    "moveStock": Task("stock", ADDS, LEVEL, "Move stock"),
    "expectDelivery": Task("stock", STOPS, LEVEL, "Expect delivery", (), {"id": "{tag}"}),
    "receiveTransfer": Task("stock", ASKS, TRANSFER, "Receive", (SENT,), {"arrived0": 2}),
    "cancelTransfer": Task("stock", ASKS, TRANSFER, "Cancel the rest", (SENT,), REASON),
    "openForm": Task("sell", ASKS, "#/orders", "New order", (), {"id": "{tag}"}, entered="{sku}"),
    "confirmOrder": Task("sell", ASKS, ORDER, "Confirm", (HELD,)),
    "extendOrder": Task("sell", ASKS, ORDER, "Extend", (HELD,), {"duration": 5}),
    "shipOrder": Task("sell", ASKS, ORDER, "Ship", (HELD,), {"units0": 2}),
    "recordShipment": Task("record", ASKS, ORDER, "Record shipment", (HELD, RELEASED), {"units0": 2}),
    "returnOrder": Task("sell", ASKS, ORDER, "Take return", (SOLD,), {"units0": 2}),
    "releaseOrder": Task("sell", ASKS, ORDER, "Release", (HELD,), REASON),
    "cancelRest": Task("sell", ASKS, ORDER, "Cancel the rest", (HELD, CONFIRMED, SHIPPED), REASON),
    "cancelOrder": Task("sell", ASKS, ORDER, "Cancel order", (SOLD,), REASON),
    "openCount": Task("stock", NO_STOCK, "#/counts", "Open count", (), {"id": "{tag}"}),
    "submitCount": Task("stock", ASKS, COUNT, "Submit", (OPENED,), entered="{sku}"),
    "submitCountSheet": Task(
        "stock", ASKS, "#/import", "Count sheet", (OPENED,), file="sku,counted,counted_at\n{sku},7,{now}\n"
    ),
    "postCount": Task("stock", ASKS, COUNT, "Review and post", (OPENED, COUNTED)),
    "cancelCount": Task("stock", ASKS, COUNT, "Cancel count", (OPENED,)),
    "approveAdjustment": Task("stock", STOPS, "#/approvals", "Approve", (WAITING,), within="main tbody"),
    "approveMany": Task("stock", STOPS, "#/approvals", "selected", (WAITING,)),
    "rejectAdjustment": Task("stock", STOPS, "#/approvals", "Reject", (WAITING,), REASON),
    "importFile": Task("stock", STOPS, "#/import", "Stock and items", file=SHEET),
    "undoImport": Task("stock", STOPS, "#/import", "Undo by id", (IMPORTED,), {"id": "{tag}"}),
    "writeOffLot": Task("stock", ADDS, LOT, "Write off", (IN_LOT,), {"units": 3, **REASON}),
    "addLot": Task("stock", NO_STOCK, "#/lots", "Add lot", (), {"sku": "{sku}", "lot": "L2"}),
    "blockLot": Task("stock", STOPS, LOT, "Block", (IN_LOT,), REASON),
    "unblockLot": Task("stock", STOPS, LOT, "Unblock", (IN_LOT, BLOCKED), REASON),
    "changeMarks": Task("stock", ASKS, LOT, "Quarantine", (IN_LOT, BLOCKED)),
    "correctDate": Task("stock", NO_STOCK, LOT, "Correct date", (IN_LOT,), {"expires": "2099-01-01"}),
    "countByLot": Task("stock", NO_STOCK, LEVEL, "Count by lot", (IN_LOT,)),
    "editItem": Task("stock", NO_STOCK, LEVEL, "Edit item", (), {"name": "Teapot"}),
    "editPolicy": Task("stock", NO_STOCK, LEVEL, "Edit policy", (), {"safetyStock": 2, **REASON}),
    "editPolicies": Task("stock", NO_STOCK, "#/stocks?sku={sku}", "Edit policies", (), {"safetyStock": 2, **REASON}),
    "editQuota": Task("stock", NO_STOCK, LEVEL, "Add quota", (), {"channel": "app", "quantity": 2}),
    "removeQuota": Task("stock", NO_STOCK, LEVEL, "Remove", (QUOTA,)),
    "editWarehouse": Task("stock", NO_STOCK, "#/warehouses", "Add warehouse", (), {"name": "{tag}"}),
    "editPool": Task("stock", NO_STOCK, "#/warehouses", "Add pool", (), {"pool": "{tag}", "warehouses": "1, 2"}),
    "removePool": Task("stock", NO_STOCK, "#/warehouses", "Remove", (POOL,), within=LAST_POOL),
    "countClass": Task("stock", NO_STOCK, "#/reports/abc?sku={sku}", "Open cycle count", (SOLD,), {"id": "{tag}"}),
    "applySuggestions": Task("stock", NO_STOCK, "#/reports/reorder?sku={sku}", "Apply suggestions", SALES),
}
# It is offered only in an empty ledger, so it has a test of its own.
SAMPLE_DATA = "loadSampleData"


def tasks_in_source() -> set[str]:
    """The functions that open a task."""
    names = set()
    for path in CONSOLE.rglob("*.js"):
        for name, body in re.findall(
            r"(?ms)^(?:export )?(?:async )?(?:function|const|class) (\w+)(.*?)(?=^\w|\Z)", path.read_text()
        ):
            if re.search(r"\bopen(Order)?Task\(", body):
                names.add(name)
    return names - {"openOrderTask"}


class TaskCase(TeamCase):
    channel = ""  # of the orders that a task is given

    def filled(self, value: Any) -> Any:
        text = json.dumps(value).replace("{sku}", self.sku).replace("{tag}", self.tag)
        return json.loads(text.replace("{now}", harness.instant()) if "{now}" in text else text)

    def give(self, task: Task) -> None:
        self.next_case()
        self.stock(30)
        if any(request.get("verdict") == "AWAITS_APPROVAL" for _, request in task.given):
            self.require_approvals()
        for method, request in task.given:
            terms = {"channel": self.channel} if method in ("Reserve", "DeductNow") else {}
            self.command(method, **self.filled(request), **terms)
        self.addCleanup(self.cancel_open_counts)

    def cancel_open_counts(self) -> None:
        """An open count would add a question to later tasks."""
        for count in self.call("ListCounts", pageSize=1000).get("counts", []):
            if count["state"] == "OPEN":
                self.command("CancelCount", countId=count["countId"])

    def is_offered(self, user: User, task: Task) -> bool:
        """Opens the task's page."""
        user.visit(self.filled(task.address), "")
        return any(("Choose a file" if task.file else task.button) in text for text in self.buttons(user))

    def buttons(self, user: User) -> list[str]:
        """Those that the page offers, without the heads of tables."""
        offered = "[...document.querySelectorAll('main button:not(.sort)')].filter((each) => !each.closest('[hidden]'))"
        return list(user.page.settled(f"{offered}.map((each) => each.textContent)"))

    def reach_preview(self, user: User, task: Task) -> None:
        """Starts on the task's page."""
        self.fill_form(user, task)
        if user.page.run("!document.querySelector('dialog form').hidden"):
            user.press("Continue", "dialog")
        user.page.wait("document.querySelector('dialog .preview .first').checkVisibility()")

    def fill_form(self, user: User, task: Task) -> None:
        if task.address == COUNT and task.entered:
            user.enter(self.sku)
            user.quantity(f"Quantity of {self.sku}", 1)
        if task.button == "selected":
            user.tick(f"[aria-label='Select {self.sku}']")
        if task.file:
            path = harness.WORK.new("sheet") / "sheet.csv"
            path.write_text(self.filled(task.file))
            user.choose(task.button, "main")
            user.choose_file("Choose a file", path)
        elif user.page.run(
            f"[...document.querySelectorAll('.dropdown [popover] button')].some((each) => each.textContent === {task.button!r} && !each.hidden)"
        ):
            user.pick(task.button)
        else:
            user.press(task.button, task.within)
        user.page.wait("document.querySelector('dialog[open]')")
        if task.button == "Count sheet":
            user.page.locate("dialog [name=count]").select_option(self.tag)
        for name, value in self.filled(task.fields).items():
            user.page.locate(f"dialog [name={name}]").fill(str(value))
        for name, option in task.selected.items():
            user.select(name, option)
        if task.entered and task.address != COUNT:
            user.enter(self.sku)
        if task.button == "Open count" and user.page.run("document.querySelector('dialog [value=all]').disabled"):
            user.enter(self.sku)
