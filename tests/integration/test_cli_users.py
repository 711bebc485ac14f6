#!/usr/bin/python3
"""The holdfast command and who may do what: users, what is granted to them, and tokens, which nobody but the user ever sees."""

import contextlib
import hashlib
import re
from pathlib import Path

import harness  # first: it finds grpcio and the stubs
from command import REFUSED, USAGE, ClusterCase


class Users(ClusterCase):
    def user(self, name):
        return next((each for each in self.json_lines("user", "list") if each["user"] == name), None)

    def test_lines_of_a_batch_share_nothing(self):
        lines = "user set batch-a sell --limits 'Reserve 5/s'\nuser set batch-b read --limits 7/s\nuser set batch-c\n"
        self.holdfast("batch", "-", input=lines)
        limits = [[(each["method"], each["per_second"]) for each in self.user(f"batch-{name}")["limits"]] for name in "abc"]
        self.assertEqual(limits, [[("Reserve", 5)], [("", 7)], []])

    def test_users(self):
        self.assertEqual(self.holdfast("user", "set", "shop", "sell", "stock@2:TEA:x@3", "--remark", "web").stdout, "OK, shop has roles: sell, stock@2:TEA:x@3\n")
        shop = self.user("shop")
        self.assertEqual(shop["grants"], [{"role": "SELL", "sku_prefix": "", "warehouse": 0}, {"role": "STOCK", "sku_prefix": "TEA:x@3", "warehouse": 2}])
        self.assertEqual((shop["remark"], shop["tokens"]), ("web", []))
        self.assertRegex(self.holdfast("user", "list").stdout, r"USER +ROLES .*\n(.*\n)*shop +sell, stock@2:TEA:x@3 +web\n")
        self.assertResult(self.json_line("user", "set", "shop", "read"), "OK")
        self.assertEqual(self.user("shop")["grants"], [{"role": "READ", "sku_prefix": "", "warehouse": 0}])
        self.assertIn("shop has roles: none", self.holdfast("user", "set", "shop").stdout)
        self.assertResult(self.json_line("user", "remove", "shop"), "OK")
        self.assertResult(self.json_line("user", "remove", "shop", status=REFUSED), "USER_NOT_FOUND")
        self.assertIsNone(self.user("shop"))

    def test_wrong_words(self):
        for grant, said in (("sel", "did you mean sell?"), ("boss", "read, sell, record, stock, backup or admin"), ("sell:", "has an empty SKU prefix"), ("sell@0", "the warehouse"),
                            ("admin:x", "omit sku_prefix and warehouse"), ("sell:" + "x" * 256, "longer than 255 bytes")):
            self.assertIn(said, self.holdfast("user", "set", "wrong", grant, status=USAGE).stderr)
        self.holdfast("user", "set", "wrong", *["sell"] * 17, status=USAGE)
        self.assertIsNone(self.user("wrong"))
        self.assertIn('did you mean "user token add"?', self.holdfast("user", "token", status=USAGE).stderr)
        self.holdfast("user", "token", "remove", "wrong", "hf_0", status=USAGE)

    def test_tokens(self):
        self.assertIn("holdfast user set", self.holdfast("user", "token", "add", "till", status=REFUSED).stdout)
        self.holdfast("user", "set", "till", "sell")
        added = self.holdfast("user", "token", "add", "till", "--ttl", "90d")
        token = added.stdout.removesuffix("\n")
        self.assertRegex(token, r"^hf_[A-Za-z0-9_-]{43}$")
        token_id = hashlib.sha256(token.encode()).hexdigest()[:8]
        self.assertIn(f"its id is {token_id}", added.stderr)
        (known,) = self.user("till")["tokens"]
        self.assertEqual((known["id"], "expires_at" in known), (token_id, True))
        self.assertRegex(self.holdfast("user", "list").stdout, rf"till +sell +{token_id} until \d{{4}}-")
        other = self.json_line("user", "token", "add", "till")
        self.assertEqual((other["verdict"], other["id"]), ("OK", hashlib.sha256(other["token"].encode()).hexdigest()[:8]))
        # What is on the nodes' disks and in their logs names neither.
        files = {}
        for path in filter(Path.is_file, Path(self.cluster.directory).rglob("*")):
            with contextlib.suppress(FileNotFoundError):  # a running node has renamed its temporary file
                files[path] = path.read_bytes()
        self.assertTrue(any(token_id.encode() in content for content in files.values()))
        for path, content in files.items():
            self.assertIsNone(re.search(rb"hf_[A-Za-z0-9_-]{43}", content), path)
        self.holdfast("user", "token", "add", "till", "--request-id", "x", status=USAGE)
        self.assertResult(self.json_line("user", "token", "remove", "till", token_id), "OK")
        self.assertResult(self.json_line("user", "token", "remove", "till", token_id, status=REFUSED), "USER_NOT_FOUND")
        self.assertEqual([each["id"] for each in self.user("till")["tokens"]], [other["id"]])
        for _ in range(3):
            self.holdfast("user", "token", "add", "till")
        self.assertIn("maximum number of tokens", self.holdfast("user", "token", "add", "till", status=REFUSED).stdout)

    def test_batch(self):
        script = "user set batch-1 sell stock:TEA\nuser set batch-2 read@1\nuser remove batch-1\n"
        self.holdfast("batch", "-", input=script)
        self.assertIsNone(self.user("batch-1"))
        self.assertEqual(self.user("batch-2")["grants"], [{"role": "READ", "sku_prefix": "", "warehouse": 1}])
        self.holdfast("batch", "-", input="user token add batch-2\n", status=USAGE)


if __name__ == "__main__":
    harness.main()
