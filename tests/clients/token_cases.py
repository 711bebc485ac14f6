"""The cases in which a token is rotated or revoked during a watch. run_cases.py runs them."""

import pathlib

from case import Case
from harness import wait_until
from nodes import UNAVAILABLE, node_says


class TokenRotation(Case):
    def setUp(self):
        super().setUp()
        self.token_file = pathlib.Path(self.nodes.directory) / "token"
        self.token_file.write_text("first\n")
        self.open(self.one, tokenFile=str(self.token_file))

    def read(self):
        self.assert_answer(self.call("GetStock", {"sku": "A"}))

    def deliver_event(self, watch):
        """Returns when the client has a new event: the reply to a read follows it on the same connection."""
        self.ledger.happen(1)
        wait_until(lambda: self.one.events_sent >= len(self.ledger.events) or watch.has_ended(), "an event", timeout=60)
        self.read()

    def replace_token(self, token):
        self.token_file.write_text(f"{token}\n")
        self.read()  # the C driver reloads the file

    def revoke(self, token, status="UNAUTHENTICATED"):
        self.one.watch_denials[f"Bearer {token}"] = node_says(status)

    def streams(self):
        """Returns the token and the position of each attempt to watch."""
        watches = [each for each in self.attempts() if each.method == "Watch"]
        return [(each.metadata["authorization"].removeprefix("Bearer "), each.message.position) for each in watches]

    def assert_positions(self, watch, positions):
        outcome = watch.outcome()
        self.assertEqual(outcome.outcome, "answer", outcome)
        self.assertEqual([event["position"] for event in outcome.events], positions)

    def test_resumes(self):
        """A watch resumes with the current token each time that its token becomes invalid or loses its role."""
        watch = self.watch({"fromOldest": True}, 3)
        for old, new, status in (("first", "second", "UNAUTHENTICATED"), ("second", "third", "PERMISSION_DENIED")):
            self.deliver_event(watch)
            self.replace_token(new)
            self.revoke(old, status)
        self.ledger.happen(1)
        self.assert_positions(watch, ["at-1", "at-2", "at-3"])
        self.assertEqual(self.streams(), [("first", ""), ("second", "at-1"), ("third", "at-2")])

    def test_unavailable_meanwhile(self):
        """A watch that resumes with a new token outlasts an unavailable node."""
        watch = self.watch({"fromOldest": True}, 2)
        self.deliver_event(watch)
        self.replace_token("second")
        self.one.next(UNAVAILABLE, UNAVAILABLE)
        self.revoke("first")
        self.ledger.happen(1)
        self.assert_positions(watch, ["at-1", "at-2"])
        self.assertEqual(self.streams(), [("first", ""), *3 * [("second", "at-1")]])

    def test_no_valid_token(self):
        """Without a valid token, a watch reconnects once and then ends."""
        watch = self.watch({"fromOldest": True}, 2)
        self.deliver_event(watch)
        self.revoke("first")
        self.assertEqual(watch.outcome().outcome, "denied")
        self.assertEqual(self.streams(), [("first", ""), ("first", "at-1")])

    def test_denied_at_the_start(self):
        """A watch that was never served ends at the first denial."""
        self.revoke("first")
        self.assertEqual(self.watch({}, 1).outcome().outcome, "denied")
        self.assertEqual(self.streams(), [("first", "")])
