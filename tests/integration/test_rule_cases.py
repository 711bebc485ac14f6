#!/usr/bin/python3
"""The cases of rule_cases.py give the same verdicts and the same stock through every interface."""

import json

import harness
import rule_cases
from google.protobuf import json_format
from holdfast.v1 import ledger_pb2
from import_case import DONE, REFUSED

from cluster import verdict_name

COMMANDS = {
    "SetStock": "stock set",
    "AdjustStock": "stock adjust",
    "RetireSku": "stock retire",
    "PutLot": "lot put",
    "BlockLot": "lot block",
    "Reserve": "order reserve",
    "DeductNow": "order sell",
    "Deduct": "order deduct",
    "Release": "order release",
    "Cancel": "order cancel",
    "ReturnOrder": "order return",
    "ShipTransfer": "transfer ship",
    "ReceiveTransfer": "transfer receive",
    "CancelTransfer": "transfer cancel",
}
OPERANDS = ("sku", "order_id", "transfer_id", "lot", "on_hand", "change")
OPTIONS = {"to_warehouse": "to", "reuse_id": "yes"}


def arguments_of(step):
    arguments = COMMANDS[step.method].split()
    request = rule_cases.complete_request(step)
    arguments += [request.pop(name) for name in OPERANDS if name in request]
    for line in request.pop("lines", ()):
        arguments.append("{sku}={quantity}".format(**line) + (f"@{line['warehouse']}" if "warehouse" in line else ""))
    for lot in request.pop("lots", ()):
        arguments += ["--lot", "=".join(map(str, lot.values()))]
    for name, value in request.items():
        arguments += ["--" + OPTIONS.get(name, name).replace("_", "-"), *([] if value is True else [value])]
    return arguments + (["--expires", "none"] if step.method == "PutLot" else [])


class Interfaces(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        (cls.node,) = cls.open_class_cluster(1).nodes
        cls.address = cls.node.client_address

    def check(self, prefix, send):
        cases = rule_cases.cases(prefix)
        for case in cases:
            with self.subTest(case.sku):
                steps = [*case.given, *case.steps]
                self.assertEqual([send(step) for step in steps], [step.verdict for step in steps])
                self.assertEqual(rule_cases.levels_of(self.address, case.sku), case.levels)
        print(f"{prefix}: {len(cases)} cases, {sum(len(case.given) + len(case.steps) for case in cases)} calls")

    def test_grpc(self):
        def send(step):
            request = getattr(ledger_pb2, f"{step.method}Request")()
            json_format.ParseDict(rule_cases.complete_request(step), request)
            call = getattr(self.node.stubs.ledger, step.method)
            return verdict_name(call(request, timeout=harness.seconds(30)).verdict)

        self.check("grpc-", send)

    def test_plain_json(self):
        self.check("json-", lambda step: rule_cases.send_json(self.address, step))

    def run_command(self, *arguments, text=""):
        run = harness.holdfast(*arguments, "-o", "json", endpoints=self.address, input=text)
        verdict = json.loads(run.stdout)["verdict"] if run.stdout else run.stderr
        self.assertEqual(run.returncode, DONE if verdict == "OK" else REFUSED, (arguments, text, run.stderr))
        return verdict

    def test_the_command_line(self):
        self.check("cli-", lambda step: self.run_command(*arguments_of(step)))

    def test_a_batch_file(self):
        def send(step):
            words = list(map(str, arguments_of(step)))
            del words[words.index("--request-id") : words.index("--request-id") + 2]
            return self.run_command("batch", "-", text=json.dumps(words))

        self.check("batch-", send)


if __name__ == "__main__":
    harness.main()
