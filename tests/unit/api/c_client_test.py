"""What the C client's generator makes of fields that ledger.proto does not have yet.

usage: c_client_test.py DESCRIPTOR_SET
"""

import dataclasses
import pathlib
import sys
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "api"))

import c_client  # noqa: E402
import c_codecs  # noqa: E402
import descriptors  # noqa: E402
import methods  # noqa: E402
from c_types import HEADERS, Messages, struct_members  # noqa: E402
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field  # noqa: E402

DESCRIBED = pathlib.Path(sys.argv.pop(1)).read_bytes()


class Headers(unittest.TestCase):
    def setUp(self):
        self.api = descriptors.read(DESCRIBED, json_names=False)
        self.methods = methods.load(self.api)

    def insert_first(self, message, **field):
        fields = self.api.messages[f"holdfast.v1.{message}"].field
        fields.add(number=99, **field)
        fields.sort(key=lambda each: each.number != 99)

    def members(self, header, struct):
        """Before and after the header is generated again."""
        old = (HEADERS / header).read_text(encoding="utf-8")
        new = c_client.updated(old, Messages(self.api, self.methods))
        return list(struct_members(old, struct).items()), list(struct_members(new, struct).items())

    def test_the_committed_headers_are_current(self):
        self.assertEqual(c_client.stale_headers(Messages(self.api, self.methods)), {})

    def test_a_field_of_a_reply_goes_to_the_end_wherever_the_proto_has_it(self):
        self.insert_first("Stock", name="seen_at", type=Field.TYPE_MESSAGE, type_name=".google.protobuf.Timestamp")
        old, new = self.members("messages.h", "hf_v1_stock")
        self.assertEqual(new, [*old, ("seen_at_ms", "int64_t")])
        self.assertEqual(list(c_client.stale_headers(Messages(self.api, self.methods))), [HEADERS / "messages.h"])

    def test_a_field_of_a_command_goes_to_the_end_of_the_request(self):
        self.insert_first("SetStockRequest", name="shelf", type=Field.TYPE_UINT32, oneof_index=0)
        old, new = self.members("requests.h", "hf_request")
        self.assertEqual(new, [*old, ("has_shelf", "bool"), ("shelf", "uint32_t")])

    def test_a_duration_in_a_oneof_is_encoded_as_a_message_even_if_it_is_zero(self):
        duration = {"type": Field.TYPE_MESSAGE, "type_name": ".google.protobuf.Duration"}
        self.insert_first("SetStockRequest", name="grace", oneof_index=0, **duration)
        members = Messages(self.api, self.methods).request_members().values()
        (member,) = (member for member, _ in members if member.name == "grace_ms")
        self.assertIn("VALUE_OPTIONAL_TIME,", c_codecs.request_row(member))
        self.assertEqual(
            list(c_codecs.encode_member(member, is_required=False)),
            ["if (request->has_grace_ms) put_time(message, 99, request->grace_ms);"],
        )

    def test_a_field_that_another_command_has_shares_its_member(self):
        self.insert_first("CancelRequest", name="force", type=Field.TYPE_BOOL)
        self.methods = [
            dataclasses.replace(each, fields=each.fields | {9: ["force"]}) if each.name == "Cancel" else each
            for each in self.methods
        ]
        old, new = self.members("requests.h", "hf_request")
        self.assertEqual(new, old)

    def test_a_field_that_the_request_cannot_hold_is_refused(self):
        self.insert_first("CancelRequest", name="tags", type=Field.TYPE_STRING, label=Field.LABEL_REPEATED)
        with self.assertRaisesRegex(SystemExit, "CancelRequest.tags: hf_request cannot hold this type"):
            self.members("requests.h", "hf_request")


if __name__ == "__main__":
    unittest.main()
