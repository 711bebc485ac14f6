#!/usr/bin/python3
"""A repeated import is applied once, even if the previous release or another user ran it first."""

import secrets
from unittest import mock

import harness
import released
from import_case import FeedCase

CLAMP = ("--sum-duplicates", "--negative-as-zero")
BOLTS = "sku,on_hand,damaged\nBOLT,10,3\nBOLT,-8,\nNUT,-9,\nPIN,5,1\nRIVET,600,\n"


class RepeatedByAnotherUser(FeedCase):
    """The ledger executes another user's request with a known id as a new one if its quantity differs."""

    def setUp(self):
        self.directory = harness.WORK.new("import")
        token = secrets.token_urlsafe(32)
        token_file = self.directory / "token"
        token_file.touch(0o600)
        token_file.write_text(token)
        self.cluster = self.new_cluster(1, flags=("--access", "on", "--admin-token", token_file))
        self.cluster.nodes[0].token = token
        self.cluster.start()
        self.endpoints = self.cluster.endpoints
        self.environment = {"HOLDFAST_TOKEN": token}

    def change_user(self):
        self.holdfast("user", "set", "bea", "admin")
        self.environment = {"HOLDFAST_TOKEN": self.holdfast("user", "token", "add", "bea").stdout.strip()}

    def test_an_import_of_the_previous_release_is_applied_once(self):
        with mock.patch.object(harness, "HOLDFAST", released.holdfast()):
            self.load(BOLTS, *CLAMP, "--overwrite")
        self.holdfast("order", "sell", "order", "PIN=2")
        for _ in range(2):
            self.assertEqual(self.agreed(BOLTS, *CLAMP, "--overwrite"), {"unchanged": 4})
            self.assertEqual(self.levels(), {"BOLT": 2, "NUT": 0, "PIN": 3, "RIVET": 600})
            self.change_user()

    def test_an_import_of_this_release_is_applied_once(self):
        self.load("sku,on_hand\nBOLT,7\n")
        options = (*CLAMP, "--overwrite", "--ignore", "damaged")  # the ledger has no damaged bolts
        self.assertEqual(self.agreed(BOLTS, *options), {"created": 3, "changed": 1})
        self.holdfast("order", "sell", "order", "BOLT=1")
        self.change_user()
        self.assertEqual(self.agreed(BOLTS, *options), {"unchanged": 4})
        self.assertEqual(self.levels()["BOLT"], 1)


if __name__ == "__main__":
    harness.main()
