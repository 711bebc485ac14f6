"""The features, in the order in which they run, each with Holdfast's command and PostgreSQL's.

A command is a line for the shell. Its variables are those of `Shop.variables` and `System.variables`.
"""

from typing import NamedTuple


class Work(NamedTuple):
    """A command. If its output does not show the result, `check` prints it afterwards, and is not measured."""

    command: str
    check: str = ""


class Feature(NamedTuple):
    """Both outputs must have the same number of rows, and the same sum of `field`, if there is one."""

    name: str
    holdfast: Work
    postgresql: Work
    field: str = ""
    changes: bool = False  # runs only once, and also if only a later feature is selected
    is_empty: bool = False


def psql(query: str, file: str = "") -> str:
    """Returns the command for a query of writes.sql or reads.sql, which may copy from an input file."""
    command = f"psql -X --quiet --csv --single-transaction -v ON_ERROR_STOP=1 -v complete=off -f {query}"
    return f"{command} <$inputs/{file}" if file else command


def read(name: str, command: str, field: str = "", query: str = "", file: str = "") -> Feature:
    """Returns a feature that changes nothing. By default, its query has the feature's name."""
    return Feature(name, Work(f"holdfast {command}"), Work(psql(query or name, file)), field)


def write(name: str, command: str, field: str, query: str = "", file: str = "") -> Feature:
    """Returns a feature that changes the ledger."""
    return read(name, f"{command} -o json", field, query, file)._replace(changes=True)


def load(name: str, file: str, options: str, field: str, query: str = "") -> Feature:
    """Returns an import, or its dry run."""
    feature = write(name, f"import $inputs/{file} {options}", field, query, file.replace(".xlsx", ".csv"))
    return feature._replace(changes="--dry-run" not in options)


def calls(name: str, program: str) -> Feature:
    """Returns a feature whose program makes single calls, and prints only its own processor time."""
    ours, theirs = (Work(f"${program}_{system} $port $inputs/calls.csv") for system in ("holdfast", "postgresql"))
    return Feature(name, ours, theirs, "answers")


FEED = "--as-of now"
DRY_FEED = "--as-of now --dry-run"
COSTS = "--costs $inputs/costs.csv"
PAST = "-v at=$after_feed_all"
WRITES = (
    load("import-warehouses", "warehouses.csv", "--overwrite", "created"),
    load("import-dry", "stock.csv", "--dry-run", "created"),
    load("import-workbook-dry", "stock.xlsx", "--dry-run", "created", "import-dry"),
    load("import", "stock.csv", "", "created"),
    load("feed-nightly-dry", "nightly.csv", DRY_FEED, "changed", "feed-dry"),
    load("feed-nightly", "nightly.csv", FEED, "changed", "feed"),
    load("feed-all", "all.csv", FEED, "changed", "feed"),
    read("undo-dry", "undo $import_id --dry-run -o json", "change"),
    write("undo", "undo $import_id", "change"),
    load("feed-complete", "complete.csv", f"{FEED} --complete", "zeroed", "feed -v complete=on"),
    Feature(
        "count-open",
        Work("for n in 2 3; do holdfast count open store-$$n --warehouse $$n; done", "holdfast count list -o json"),
        Work(psql("count-open")),
        "warehouse",
        changes=True,
    ),
    load("import-items", "items.csv", "", "created"),
    load("import-holds", "holds.csv", "--ttl 12h", "held"),
    load("import-transfers", "transfers.csv", "", "created"),
    load("import-lots", "lots.csv", "", "created", "lots -v result=created"),
    load("feed-lots-dry", "lot-feed.csv", DRY_FEED, "changed", "lots-dry"),
    load("feed-lots", "lot-feed.csv", FEED, "changed", "lots -v result=changed"),
    write("replay", "replay $inputs/sales.csv --stock 1000 --overwrite --batch 100", "orders", file="sales.csv"),
    write(
        "count-submit",
        "count submit store-2 --file $inputs/count.csv --counted-at now",
        "submitted",
        file="count.csv",
    ),
    write("count-submit-timed", "count submit store-3 --file $inputs/timed.csv", "submitted", file="timed.csv"),
    read("count-show", "count show store-3 -o json", "difference"),
    Feature(
        "count-post",
        Work("holdfast count post store-2 --incomplete --actor ann", "holdfast count show store-2 -o json"),
        Work(psql("count-post")),
        "posted",
        changes=True,
    ),
)
READS = (
    read("stock-list", "stock list -o json", "on_hand"),
    read("stock-list-low", "stock list --low -o json", "warehouse"),
    read("stock-list-past", "stock list --at $after_feed_all -o json", "on_hand", f"stock-list-past {PAST}"),
    read("stock-movements", "stock movements -o json", "on_hand_change"),
    read("history-actor", "stock history --actor ann -o json", "on_hand_change", "history-actor -v actor=ann"),
    read("history-no-match", "stock history --actor bob", query="history-actor -v actor=bob")._replace(is_empty=True),
    read("watch", "watch --from-oldest --exit-after $levels -o json", "on_hand_change", "watch -v events=$levels"),
    read("order-list", "order list -o json", "reserved"),
    read("lot-list", "lot list -o json", "quantity"),
    read("transfer-list", "transfer list -o json"),
    read("item-search", "item search red tea -o json"),
    read("export-stock", "export stock", "on_hand"),
    Feature("export-workbook", Work("holdfast export stock out.xlsx", "cat out.xlsx"), Work(psql("export-stock"))),
    read("export-history", "export history", "on_hand_change"),
    read("export-orders", "export orders --all", "deducted"),
    read("export-items", "export items"),
    read("export-transfers", "export transfers", "in_transit"),
    read("report-best-sellers", "report best-sellers -", "net_sold"),
    read("report-turnover", "report turnover -", "net_sold"),
    read("report-abc", "report abc -", "net_sold"),
    read("report-reorder", "report reorder -", "available"),
    read("report-accuracy", "report accuracy -", "exact_lines"),
    read("report-rates", "report rates -", "ended_hold_units"),
    read("report-movements", "report movements -", "closing"),
    read("report-value", f"report value - {COSTS}", "on_hand", file="costs.csv"),
    read(
        "report-value-past",
        f"report value - {COSTS} --at $after_feed_all",
        "on_hand",
        f"value-past {PAST}",
        "costs.csv",
    ),
    read("report-expiring", "report expiring -", "quantity"),
    read("count-due", "count due - --every-c 90d --limit 50"),
    calls("call-python", "python"),
    calls("call-node", "node"),
)
BACKUPS = (
    Feature(
        "backup",
        Work("holdfast backup backup -o json"),
        Work("pg_basebackup -D backup --checkpoint fast && pg_verifybackup -q backup", psql("history-rows")),
        "history_rows",
        changes=True,
    ),
    Feature(
        "restore",
        Work("holdfastd --restore backup --data restored --id 1 --peer-address $spare_address --rehearsal on"),
        Work("cp -r backup restored && sync -f restored && pg_verifybackup -q restored", psql("history-rows")),
        "history_rows",
        changes=True,
    ),
)
FEATURES = (*WRITES, *READS, *BACKUPS)
