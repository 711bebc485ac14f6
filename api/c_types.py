"""How the messages of ledger.proto appear in C, and which structs the released header already has."""

import pathlib
import re
from collections.abc import Iterator
from dataclasses import dataclass

from descriptors import Api
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field
from methods import COMMON_COMMAND_FIELDS, Method, snake_case

HEADERS = pathlib.Path(__file__).resolve().parents[1] / "client/include/holdfast"
PACKAGE = "holdfast.v1."
LAST_HAND_WRITTEN_VERSION = 3  # the members of hf_request up to this ledger version are not generated

SCALARS: dict[int, str] = {
    Field.TYPE_BOOL: "bool",
    Field.TYPE_DOUBLE: "double",
    Field.TYPE_INT32: "int32_t",
    Field.TYPE_INT64: "int64_t",
    Field.TYPE_UINT32: "uint32_t",
    Field.TYPE_UINT64: "uint64_t",
    Field.TYPE_STRING: "const char *",
}
TIMES = {".google.protobuf.Timestamp": "timestamp", ".google.protobuf.Duration": "duration"}
RELEASED_ENUMS = {
    "Verdict": "hf_verdict",
    "Order.State": "hf_order_state",
    "Count.State": "hf_count_state",
    "Grant.Role": "hf_grant_role",
    "HistoryRow.Op": "hf_history_op",
    "Setting.Kind": "hf_setting_kind",
    "ListCountLinesRequest.Which": "hf_count_lines",
}
# Requests hold plain arrays of these hand-written structs, which therefore cannot grow.
INPUTS = {
    "Line": "hf_line",
    "LotKey": "hf_lot_key",
    "NamedLot": "hf_named_lot",
    "PurchaseLimit": "hf_purchase_limit",
    "StockKey": "hf_stock_key",
}
# The element types of the lists that encode_command.c can write.
REQUEST_LISTS = {"uint32_t", "hf_named_lot", "hf_purchase_limit"}
# Every response begins with these, as the released ones do.
RESPONSE_HEAD = {
    "verdict": "hf_verdict",
    "message": "const char *",
    "attempts": "uint32_t",
    "log_index": "uint64_t",
    "age_ms": "int64_t",
}


def all_headers() -> str:
    """The text of all public headers."""
    return "".join(path.read_text(encoding="utf-8") for path in sorted(HEADERS.glob("*.h")))


def short(type_name: str) -> str:
    """.holdfast.v1.User.Token -> User.Token"""
    return type_name.lstrip(".").removeprefix(PACKAGE)


def c_name(name: str) -> str:
    """User.Token -> user_token"""
    return snake_case(short(name).replace(".", ""))


def protobuf_c_type(name: str) -> str:
    return "Holdfast__V1__" + short(name).replace(".", "__")


def declare(c_type: str, name: str) -> str:
    return c_type + name if c_type.endswith("*") else f"{c_type} {name}"


def struct_members(header: str, struct: str) -> dict[str, str]:
    """The members of a struct in a header's text, with their types, in order; empty if there is no such struct."""
    body = re.search(rf"typedef struct {struct} \{{(.*?)\}} {struct};", header, re.DOTALL)
    code = re.sub(r"/\*.*?\*/", "", body[1], flags=re.DOTALL) if body else ""
    return {name: c_type.strip() for c_type, name in re.findall(r"([^;]*?)(\w+);", code)}


@dataclass(frozen=True)
class Member:
    """A field of a message, as a member of a C struct."""

    field: Field
    name: str
    comment: str
    is_input: bool

    @property
    def is_list(self) -> bool:
        return bool(self.field.label == Field.LABEL_REPEATED)

    @property
    def is_text(self) -> bool:
        return bool(self.field.type == Field.TYPE_STRING)

    @property
    def is_optional(self) -> bool:
        return bool(self.field.HasField("oneof_index"))

    @property
    def time(self) -> str:
        """ "timestamp" or "duration" if it is one, otherwise empty."""
        return TIMES.get(self.field.type_name, "")

    @property
    def message(self) -> str:
        """The message that it holds, other than a time; otherwise empty."""
        return short(self.field.type_name) if self.field.type == Field.TYPE_MESSAGE and not self.time else ""

    @property
    def count(self) -> str:
        return "count" if self.name == "items" else f"{self.name}_count"

    @property
    def has_flag(self) -> bool:
        """Whether has_<name> says if it is set. An optional string is NULL instead."""
        return self.is_optional and not self.is_text and not self.message

    @property
    def element_type(self) -> str:
        if self.message:
            return INPUTS[self.message] if self.is_input else f"const hf_v1_{c_name(self.message)} *"
        if self.field.type == Field.TYPE_ENUM:
            return RELEASED_ENUMS.get(short(self.field.type_name), f"hf_v1_{c_name(self.field.type_name)}")
        if self.field.name == "page_size":
            return "uint32_t"
        return "int64_t" if self.time else SCALARS[self.field.type]

    def declarations(self) -> Iterator[tuple[str, str, str]]:
        """(name, type, comment) of each C member that it takes."""
        element = self.element_type
        if self.is_list:
            yield self.count, "size_t", ""
            yield self.name, element + "const *" if element.endswith("*") else f"const {element} *", self.comment
            return
        if self.has_flag:
            yield f"has_{self.name}", "bool", ""
        yield self.name, element, self.comment


class Messages:
    """The messages that the C client has generated structs for."""

    def __init__(self, api: Api, methods: list[Method]) -> None:
        self.api = api
        self.commands = [method for method in methods if method.command]
        self.queries = [method for method in methods if method.is_query]
        self.responses = [short(method.descriptor.output_type) for method in self.queries]
        self.replies: list[str] = []  # each after the messages that it holds
        for name in ("CommandResult", "WatchEvent", *self.responses):
            self._add_reply(name)

    def _add_reply(self, name: str) -> None:
        if name not in self.replies:
            for member in self.members(name):
                if member.message:
                    self._add_reply(member.message)
            self.replies.append(name)

    def members(self, name: str) -> list[Member]:
        fields = self.api.messages[PACKAGE + name].field
        is_page = any(field.name == "next_page_token" for field in fields)
        rows = next(field for field in fields if field.label == Field.LABEL_REPEATED) if is_page else None
        return [
            Member(
                field,
                "items" if field == rows else field.name + ("_ms" if field.type_name in TIMES else ""),
                self.api.words.get(f"{PACKAGE}{name}.{field.name}", ""),
                name.endswith("Request"),
            )
            for field in fields
        ]

    def query_members(self, method: Method) -> list[Member]:
        """Without those that hf_call_options has. The request of GetReport was released with max_age_ms."""
        members = self.members(method.request.name)
        options = {"consistency", "min_log_index"} | (set() if method.name == "GetReport" else {"max_age_ms"})
        return [member for member in members if member.name not in options]

    def request_members(self) -> dict[str, tuple[Member, list[str]]]:
        """The generated members of hf_request, and the commands that take each."""
        known = {*COMMON_COMMAND_FIELDS, "quantity"}
        for method in self.commands:
            known.update(*(names for version, names in method.fields.items() if version <= LAST_HAND_WRITTEN_VERSION))
        found: dict[str, tuple[Member, list[str]]] = {}
        for method in (method for method in self.commands if method.name != "ChangeSettings"):
            for member in self.members(method.request.name):
                if member.field.name not in known:
                    first, commands = found.setdefault(member.field.name, (member, []))
                    commands.append(method.name)
                    can_hold = member.element_type in REQUEST_LISTS if member.is_list else not member.message
                    if not can_hold or first.element_type != member.element_type:
                        raise SystemExit(f"{method.request.name}.{member.field.name}: hf_request cannot hold this type")
        return found

    def enums(self) -> list[str]:
        """Those that the released header does not have."""
        members = [member for name in self.replies for member in self.members(name)]
        members += [member for method in self.queries for member in self.query_members(method)]
        members += [member for member, _ in self.request_members().values()]
        names = {short(member.field.type_name) for member in members if member.field.type == Field.TYPE_ENUM}
        return sorted(names - RELEASED_ENUMS.keys())
