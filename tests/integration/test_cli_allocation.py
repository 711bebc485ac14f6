#!/usr/bin/python3
"""The holdfast command with quotas, purchase limits, partial orders, pools and metadata."""

import csv
import datetime
import io
import json
import shlex
from typing import Any

import harness  # first: it finds grpcio and the stubs
from command import DONE, REFUSED, USAGE, CommandCase

NEXT_YEAR = datetime.datetime.now(datetime.UTC).year + 1
UNTIL = f"--limit-until {NEXT_YEAR}-06-01T18:00Z"


class Ledger:
    """A cluster of one node, and the command line that talks to it."""

    def __init__(self, case: CommandCase) -> None:
        self.case = case
        self.endpoints = case.open_cluster(1, election_timeout_ms=100).endpoints

    def run(self, command: str, status: int = DONE, text: str = "") -> str:
        """Returns standard output and standard error, with runs of spaces collapsed."""
        run = self.case.run_holdfast(*shlex.split(command), status=status, endpoints=self.endpoints, input=text)
        return "\n".join(" ".join(line.split()) for line in (run.stdout + run.stderr).splitlines())

    def batch(self, *commands: str) -> None:
        self.run("batch -", text="\n".join(commands))

    def output(self, command: str) -> str:
        return str(self.case.run_holdfast(*shlex.split(command), endpoints=self.endpoints).stdout)

    def read(self, command: str) -> list[Any]:
        return [json.loads(line) for line in self.output(f"{command} -o json").splitlines()]

    def terms(self) -> dict[str, Any]:
        orders = self.read("order list")
        return {each["order_id"]: (each.get("channel"), each.get("purchase_limits", [])) for each in orders}


class Allocation(CommandCase):
    def setUp(self) -> None:
        self.ledger = Ledger(self)

    def test_quotas(self) -> None:
        run = self.ledger.run
        run("stock set A 80")
        self.assertIn("A 1 80 0 30 1 50 in quotas", run("quota put A app --quantity 50 --cap"))
        self.assertIn(f"from {NEXT_YEAR}-06-01 00:00:00", run(f"quota put A vip --quantity 9 --from {NEXT_YEAR}-06-01"))
        run("stock check A=31", REFUSED)
        for command in ("order sell x A=31", "order sell x A=51 --channel app", "stock transfer A=31 --to 2"):
            refusal = run(command, REFUSED)
            self.assertIn("holdfast quota list", refusal)
            self.assertNotIn("--force", refusal)
        run("stock set B 1")
        self.assertIn("--force", run("order sell x A=1 B=2", REFUSED))
        run("stock check A=50 --channel app")
        run("order reserve o A=40 --channel app")
        self.assertIn("channel app", run("order get o"))
        self.assertNotIn("--add-lines", run("order reserve o A=40 --channel vip", REFUSED))
        self.assertIn("A 1 app 0 50 40 10 10", run("quota list A"))
        self.assertEqual([quota["active"] for quota in self.ledger.read("quota list --channel vip")], [False])
        self.assertIn("quota removed", run("quota remove A app"))
        self.assertIn("had no quota", run("quota remove A app"))
        self.assertIn("50 for channel app, available 80 to 30", run("stock history A"))
        self.assertIn("--quantity is required", run("quota put A app", USAGE))
        self.assertIn("is not after --from", run("quota put A app --quantity 1 --from 2h --until 1h", USAGE))

    def test_a_key_may_cap_skus_that_the_order_lacks(self) -> None:
        run = self.ledger.run
        run("stock set S 10")
        self.assertNotIn("none of these", run(f"order reserve a S=1 --limit k=5:M --limit k=5:S {UNTIL}"))
        self.assertIn("SKU M, which is in none", run(f"order reserve b S=1 --limit other=5:M --limit k=5:S {UNTIL}"))

    def test_purchase_limits(self) -> None:
        run = self.ledger.run
        limits = f"--limit a2V5===2:B=1:x --limit all=5 {UNTIL}"
        self.ledger.batch(
            "stock set A 9",
            "stock set B=1:x 9",
            f"order reserve first A=1 B=1:x=2 {limits}",
            f"order reserve other A=1 --limit other=1 {UNTIL}",
            "order reserve plain A=1",
        )
        self.assertIn(f"limit a2V5==: at most 2 of B=1:x until {NEXT_YEAR}-06-01T18:00:00.000Z", run("order get first"))
        keys = {order: [limit["key"] for limit in terms[1]] for order, terms in self.ledger.terms().items()}
        self.assertEqual(keys, {"first": ["a2V5==", "all"], "other": ["other"], "plain": []})
        self.assertIn("B=1:x 1 1 0 LIMIT_EXCEEDED", run(f"order sell second B=1:x=1 {limits}", REFUSED))
        self.assertIn("A 1 3 2 LIMIT_EXCEEDED", run(f"order sell second A=3 --limit all=5 {UNTIL}", REFUSED))
        self.assertIn("in none of these lines", run(f"order sell third A=1 --limit k=1:typo {UNTIL}"))
        for relative in ("2h", "tomorrow", "18:00", "now"):
            self.assertIn("new counter", run(f"order sell x A=1 --limit k=1 --limit-until {relative}", USAGE))
        self.assertIn("requires --limit-until", run("order sell x A=1 --limit k=1", USAGE))
        self.assertIn("KEY=MAX", run(f"order sell x A=1 --limit k=two {UNTIL}", USAGE))
        self.assertIn("more than 64 times", run(f"order sell x A=1 {'--limit k=1 ' * 65} {UNTIL}", USAGE))

    def test_partial_orders_and_pools(self) -> None:
        run = self.ledger.run
        self.ledger.batch(
            "warehouse put 1 --position 53.55,9.99",
            "warehouse put 2 --position -33.87,151.21 --name Sydney",
            "pool put both 1,2",
            "pool put third 3",
            *(f"stock set A 5 --warehouse {warehouse}" for warehouse in (1, 2, 3)),
            "stock set B 1",
        )
        self.assertIn("both 1, 2\nthird 3", run("pool list"))
        self.assertIn("-33.87,151.21", run("warehouse list Sydney"))
        self.assertIn("A 2 1", run("stock check A=1 --pool both --near -37.8,145"))
        self.assertIn("A 2 1", run("order sell near A=1 --pool both --near -37.8,145"))
        self.assertIn("A all 9 0 9", run("stock sum A --pool both"))
        self.assertIn("A all 14 0 14", run("stock sum A"))
        self.assertTrue(run("order reserve lines A=1 B=2 --fill lines").endswith("DROPPED\nB 2 0 2"))
        self.assertTrue(run("order reserve units A=6 A=4 B=1 --fill units --pool both").endswith("DROPPED\nA 10 8 2"))
        self.assertIn("all units were granted", run("order sell whole A=1@3 --fill units"))
        self.assertIn("in a batch", run("batch -", USAGE, "order sell x A=1 --fill units"))
        self.assertIn("--near requires", run("order sell x A=1 --near 1,1", USAGE))
        self.assertIn("more than 256", run(f"pool put big {','.join(map(str, range(1, 258)))}", USAGE))
        self.assertIn("pool removed", run("pool remove both"))
        self.assertIn("pool put", run("order sell x A=1 --pool both", REFUSED))

    def test_metadata_and_unusual_changes_in_the_history(self) -> None:
        run = self.ledger.run
        run("settings unusual_units=10 unusual_percent=20")
        self.ledger.batch("stock set A 100", "quota put A app --quantity 1")
        run("""stock adjust A -50 --reason DAMAGE --metadata '{"till": 7}'""")
        self.assertIn("JSON object", run("stock adjust A -1 --reason DAMAGE --metadata 7", USAGE))
        self.assertRegex(run("stock history A"), r'UNUSUAL .*change of -50, DAMAGE, \{"till": 7\}')
        self.assertIn("change of -50", run("watch --from-oldest --op unusual --exit-after 1"))
        self.assertIn("1 for channel app", run("watch --from-oldest --op quota --exit-after 1"))
        rows = list(csv.reader(io.StringIO(self.ledger.output("export history"))))
        self.assertEqual(
            [[row[4], *row[-3:-1]] for row in rows],
            [
                ["op", "metadata", "channel"],
                ["SET", "", ""],
                ["QUOTA", "", "app"],
                ["ADJUST", '{"till": 7}', ""],
                ["UNUSUAL", '{"till": 7}', ""],
            ],
        )

    def test_a_batch_keeps_the_channels_of_each_user(self) -> None:
        self.ledger.batch("user set first sell/app", "user set second sell/web")
        channels = [user["grants"][0]["channel"] for user in self.ledger.read("user list")]
        self.assertEqual(channels, ["app", "web"])

    def test_a_quota_moves_to_a_new_cluster_as_the_manual_describes(self) -> None:
        source, target = self.ledger, Ledger(self)
        source.batch(
            "stock set A 10",
            "quota put A app --quantity 7 --cap",
            "order sell sold A=2 --channel app",
            "order reserve held A=5 --channel app",
            "order reserve public A=3",
        )
        target.run("import -", text=source.output("export stock"))
        target.run("quota put A app --quantity 0")
        target.run("import -", text=source.output("export orders"))
        old, new = source.read("quota list")[0], target.read("quota list")[0]
        quantity = int(old["quantity"]) - int(old["used"]) + int(new["used"])
        target.run(f"quota put A app --quantity {quantity} --cap")
        for ledger in (source, target):
            ledger.run("stock check A=1 --channel app", REFUSED)
            ledger.run("order release held")
            ledger.run("stock check A=1", REFUSED)
            ledger.run("stock check A=5 --channel app")

    def test_exports_keep_channels_limits_and_positions(self) -> None:
        source = self.ledger
        source.batch(
            "warehouse put 2 --position -33.87,151.21",
            "stock set A 9",
            "stock set B 9",
            f"""order reserve both A=1 B=1 --channel ' =app' --limit '"k",1=3' --limit b=1:B {UNTIL}""",
            "order reserve channel A=1 --channel 007",
            "order reserve plain A=1",
            "stock policy B --safety-stock 9",  # the import has to lift this obstacle
        )
        for option in ("", "--json"):
            target = Ledger(self)
            for kind in ("warehouses", "stock", "orders", "orders"):
                target.run("import -", text=source.output(f"export {kind} {option}"))
            self.assertEqual(target.terms(), source.terms())
            self.assertEqual(target.read("warehouse list 2")[0]["position"], "-33.87,151.21")
        target.run(f"""order sell more A=2 --limit '"k",1=3' {UNTIL}""", REFUSED)

        orders = source.output("export orders")
        self.assertIn("different channel", target.run("import -", REFUSED, orders.replace("007", "web")))
        self.assertIn("first row", target.run("import -", USAGE, orders.replace("=app", "=web", 1)))
        self.assertIn("list of limits", target.run("import -", USAGE, orders.replace("maximum", "most")))
        ended = orders.replace("both", "later").replace(f"{NEXT_YEAR}-06-01", "2020-06-01").replace(",B,", ",A,")
        target.run("import -", text=ended)
        self.assertEqual(target.terms()["later"], (" =app", []))
        self.assertIn("latitude", target.run("import -", USAGE, 'warehouse,enabled,position\n5,1,\n6,1,"91,0"\n'))
        target.run("warehouse list 5", REFUSED)


if __name__ == "__main__":
    harness.main()
