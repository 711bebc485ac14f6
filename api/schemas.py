"""The schema of each message as JSON has it: what the node reads in requests, and what it writes in replies."""

import enum
from collections.abc import Iterable, Mapping
from typing import Any

from descriptors import Api
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto

Schema = dict[str, Any]
Field = FieldDescriptorProto

MOST_IN_DOUBLE = 2**53 - 1  # a larger number is written as a string: JavaScript, and who reads as it does, would round it


class Side(enum.Enum):
    REQUEST = enum.auto()  # strict: an unknown key is refused
    REPLY = enum.auto()  # each key is there, and later releases add some


WELL_KNOWN: Mapping[str, Schema] = {
    "google.protobuf.Timestamp": {"type": "string", "format": "date-time", "examples": ["2026-12-23T10:00:00.123456Z"]},
    "google.protobuf.Duration": {"type": "string", "pattern": r"^-?[0-9]+(\.[0-9]{1,9})?s$", "examples": ["1800s"]},
}

# OpenAPI defines no unsigned formats, and generators read an unknown format as int32.
INTEGERS: Mapping[int, tuple[str, int]] = {
    Field.TYPE_INT32: ("int32", 2**31 - 1),
    Field.TYPE_UINT32: ("int64", 2**32 - 1),
    Field.TYPE_INT64: ("int64", MOST_IN_DOUBLE),
    Field.TYPE_SINT64: ("int64", MOST_IN_DOUBLE),
    Field.TYPE_UINT64: ("int64", MOST_IN_DOUBLE),
}

OTHERS: Mapping[int, Schema] = {
    Field.TYPE_DOUBLE: {"type": "number", "format": "double"},
    Field.TYPE_BOOL: {"type": "boolean"},
    Field.TYPE_STRING: {"type": "string"},
    Field.TYPE_BYTES: {"type": "string", "contentEncoding": "base64"},
}

# The one number in requests that may be below 0.
SIGNED = "change"

# Quantities are 2^53-1 at most. Sums of them may be more.
SUMS = {"StockSum", "StockPlace", "KindSum", "ReportRow", "ReportDay", "ReportClass", "ReorderAdvice", "CountAccuracy",
        "MovementSummary", "ReasonUnits"}
# Generators cannot read a type that is an integer or a string, so only the description mentions strings.
LARGE_SUMS = "A sum above 2^53-1 is returned as a decimal string, which a generated client may be unable to read."

# The empty requirement makes the token optional, because access control may be off.
SECURITY: list[Schema] = [{"bearer": []}, {}]
SECURITY_SCHEMES: Schema = {"bearer": {"type": "http", "scheme": "bearer", "description": "A user's token or a JWT, if access control is on."}}

# Fields that mean the same in every message: those without a comment have that of the message which speaks for all.
SAID_ONCE: Mapping[Side, Mapping[str, Iterable[str]]] = {
    Side.REQUEST: {
        "holdfast.v1.SetStockRequest": ("warehouse", "request_id", "requested_at", "actor", "reason", "remark", "trace_id", "resent"),
        "holdfast.v1.GetStockRequest": ("min_log_index", "max_age"),
        "holdfast.v1.ListStockRequest": ("page_token",),
    },
    Side.REPLY: {
        "holdfast.v1.GetStockResponse": ("log_index", "age"),
        "holdfast.v1.ListStockResponse": ("next_page_token",),
    },
}


def short(name: str) -> str:
    """holdfast.v1.Order.State -> OrderState"""
    return "".join(part for part in name.split(".") if part[:1].isupper())


class Schemas:
    """The components of the document: each message and enum that somebody has asked for."""

    def __init__(self, api: Api, needed: Mapping[str, set[str]], never_empty: Mapping[str, set[str]]) -> None:
        """needed: fields that a message can't do without, by its short name, or by the field that it stands in: "ReserveRequest.lines".
        never_empty: lists that may be absent, but not empty, by the message's short name."""
        self.api = api
        self.needed = needed
        self.never_empty = never_empty
        self.components: dict[str, Schema] = {}
        self._made: dict[str, str] = {}  # component -> what it was made of
        self._said = {side: {field: api.words[f"{message}.{field}"] for message, fields in said.items() for field in fields} for side, said in SAID_ONCE.items()}

    def reference(self, name: str, side: Side) -> Schema:
        """To a message or an enum, by its full name."""
        if name in WELL_KNOWN:
            return dict(WELL_KNOWN[name])
        component = short(name)
        if name in self.api.messages and side is Side.REQUEST and not component.endswith("Request"):
            component += "Input"  # replies may have it, too, and more loosely
        if component not in self._made:
            self._made[component] = name
            self.components[component] = {}  # its place, among those that it names
            self.components[component] = self._message(name, side) if name in self.api.messages else self._enum(name)
        elif self._made[component] != name:
            raise ValueError(f"{name} and {self._made[component]} would both be {component}")
        return {"$ref": f"#/components/schemas/{component}"}

    def get(self, schema: Schema) -> Schema:
        """What a reference refers to; any other schema is itself."""
        return self.components[schema["$ref"].rsplit("/", 1)[1]] if "$ref" in schema else schema

    def _required(self, name: str, place: str = "") -> list[str]:
        """The keys that a request's message can't do without, anywhere or in this place."""
        needed = self.needed.get(place or short(name), set())
        return [field.json_name for field in self.api.messages[name].field if field.name in needed]

    def _message(self, name: str, side: Side) -> Schema:
        message = self.api.messages[name]
        schema: Schema = {"type": "object", "properties": {field.json_name: self._field(name, field, side) for field in message.field}}
        about = [self.api.words.get(name), LARGE_SUMS if short(name) in SUMS else None]
        if any(about):
            schema = {"description": " ".join(filter(None, about)), **schema}
        required = self._required(name) if side is Side.REQUEST else [field.json_name for field in message.field if not may_be_absent(field)]
        if required:
            schema["required"] = required
        if side is Side.REQUEST:
            schema["additionalProperties"] = False
            for key in {*required, *self.never_empty.get(short(name), ())}:  # an empty text or list is as good as none
                schema["properties"][key] |= {"string": {"minLength": 1}, "array": {"minItems": 1}}.get(schema["properties"][key].get("type"), {})
        if _is_choice(message):
            schema |= {"minProperties": 1, "maxProperties": 1}
        return schema

    def _enum(self, name: str) -> Schema:
        values = [value.name for value in self.api.enums[name].value]
        about = [self.api.words.get(name, "")]
        about += [f"- `{value}`: {self.api.words[f'{name}.{value}']}" for value in values if f"{name}.{value}" in self.api.words]
        text = "\n".join(about).strip()
        return ({"description": text} if text else {}) | {"type": "string", "enum": values}

    def _field(self, message: str, field: Field, side: Side) -> Schema:
        schema = self._value(message, field, side)
        if field.label == Field.LABEL_REPEATED:
            schema = {"type": "array", "items": schema}
        about = self.api.words.get(f"{message}.{field.name}") or self._said[side].get(field.name)
        return ({"description": about} if about else {}) | schema

    def _value(self, message: str, field: Field, side: Side) -> Schema:
        if field.type_name:
            name = field.type_name.removeprefix(".")
            place = f"{short(message)}.{field.name}"
            required = self._required(name, place) if side is Side.REQUEST and place in self.needed else []
            return self.reference(name, side) | ({"required": required} if required else {})
        if field.type in OTHERS:
            return dict(OTHERS[field.type])
        form, most = INTEGERS[field.type]
        if side is Side.REQUEST:
            return {"type": "integer", "format": form, "minimum": -most if field.name == SIGNED else 0, "maximum": most}
        return {"type": "integer", "format": form}


def may_be_absent(field: Field) -> bool:
    """In a reply, which has every key that can be 0, empty or false."""
    return field.HasField("oneof_index") or (field.type == Field.TYPE_MESSAGE and field.label != Field.LABEL_REPEATED)


def _is_choice(message: DescriptorProto) -> bool:
    """Does it consist of one oneof with several members?"""
    return len(message.field) > 1 and len(message.oneof_decl) == 1 and all(field.HasField("oneof_index") for field in message.field)
