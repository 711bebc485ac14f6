#!/usr/bin/python3
"""Writes the functions that print replies as the JSON of `holdfast -o json`.

usage: cli_json.py DESCRIPTOR_SET OUT.h OUT.c

Each message gets render_NAME, which writes an object, and render_NAME_fields, which writes its members alone. Keys are
the names in the .proto file. Every field is written, except for unset times, messages and oneof members, and as
listed below.
"""

import pathlib
import sys
from collections.abc import Iterable, Iterator

import descriptors
import methods
from c_types import PACKAGE, Member, Messages, all_headers, c_name, short, struct_members
from google.protobuf.descriptor_pb2 import FieldDescriptorProto as Field

# In these messages, the fields from this number on apply only to some kinds, and are omitted if they are 0 or empty.
SPARSE_FROM = {"CommandResult": 11, "HistoryRow": 20, "WatchEvent": 2}

ALERT = "value->op == HF_OP_LOW_STOCK || value->op == HF_OP_RECOVERED"
POLICY = "value->op == HF_OP_POLICY"
PROMISE = ("arriving", "overdue", "undated", "promisable")
# These fields are omitted if they are 0 or empty, unless the C condition holds.
OMITTED_UNLESS = {
    "HistoryRow.available": f"{ALERT} || value->op == HF_OP_RESERVE_FAILED",
    "CheckStockResponse.placed_lines": "false",
    "CheckStockResponse.ended_limits": "false",
    "CheckStockResponse.shortages": "false",
    "GetAvailabilityResponse.backorderable": "false",
    "Grant.channel": "false",
    "Order.channel": "false",
    "Order.purchase_limits": "false",
    "Order.replaced_by": "false",
    "HistoryRow.low_stock_threshold": f"{ALERT} || {POLICY}",
    "HistoryRow.safety_stock": f"{ALERT} || {POLICY}",
    "HistoryRow.available_if_enabled": "value->has_available_after",
    "HistoryRow.backorder_limit": POLICY,
    **{f"HistoryRow.{name}_before": POLICY for name in ("low_stock_threshold", "safety_stock", "backorder_limit")},
    "OrderLine.lots": "false",
    "CountedLine.by_lot": "false",
    "CountedLine.lots": "value->by_lot",
    "CountedLine.lot_differences": "value->by_lot",
    "TransferProgress.lots": "false",
    "WaitingAdjustment.lots": "false",
    **{f"LotUnits.{name}": "false" for name in ("sku", "warehouse", "pinned", "arrived", "marked")},
    **{f"Stock.{name}": "value->has_lots" for name in ("blocked", "short_dated", "unassigned")},
    **{f"Stock.{name}": "false" for name in ("has_lots", "min_shelf_life", "shipping_window", "lots_required")},
    "OrderLine.backorder_index": "false",
    "OrderLine.backorder_sub": "value->backordered > 0",
    **{
        f"StatusResponse.{name}": "false"
        for name in ("predecessor_cluster_id", "branch_index", "timeline_start_index", "remote")
    },
    "TransferOnItsWay.condition": "false",
    "TransferOnItsWay.lines": "false",
    "TransferOnItsWay.progress": "false",
    **{f"StockSum.{name}": "render_options.promise" for name in PROMISE},
    **{f"StockPlace.{name}": "render_options.promise" for name in (*PROMISE, "arrivals")},
}

# Structs of the C headers that are printed as render_hf_NAME: their message, and its fields that render.c adds.
RELEASED: dict[str, tuple[str, tuple[str, ...]]] = {
    "count": ("Count", ("totals",)),
    "count_totals": ("CountTotals", ()),
    "damage": ("Damage", ()),
    "fence": ("LiftFenceResponse", ()),
    "fetching": ("Fetching", ()),
    "leadership": ("TransferLeadershipResponse", ()),
    "member": ("Member", ("clock_offset_ms",)),
    "membership": ("ChangeMembersResponse", ("members",)),
    "past_stock": ("PastStock", ()),
    "setting": ("Setting", ()),
    "snapshot": ("TakeSnapshotResponse", ()),
    "status": ("StatusResponse", ("members", "fetching", "digests_agree", "damage")),
    "time_confirmation": ("ConfirmTimeResponse", ()),
    "upgrade": ("RaiseLedgerVersionResponse", ()),
    "verification": ("VerifyResponse", ("violations",)),
}

WRITERS: dict[int, str] = {
    Field.TYPE_BOOL: "json_put_bool(json, {})",
    Field.TYPE_DOUBLE: "json_put_decimal(json, {}, 3)",
    Field.TYPE_INT32: "json_put_int(json, {})",
    Field.TYPE_INT64: "json_put_int(json, {})",
    Field.TYPE_STRING: "json_put_string(json, {})",
    Field.TYPE_UINT32: "json_put_uint(json, {})",
    Field.TYPE_UINT64: "json_put_uint(json, {})",
}


def write_value(member: Member, value: str) -> str:
    if member.message:
        return f"render_{c_name(member.message)}(json, {value});"
    if member.time:
        return f"json_put_{member.time}(json, {value});"
    if member.field.type == Field.TYPE_ENUM:
        return f"json_put_string(json, {c_name(member.field.type_name)}_name((int){value}));"
    return WRITERS[member.field.type].format(value) + ";"


def condition(message: str, member: Member) -> str:
    """When the member is written; empty if always."""
    value = f"value->{member.name}"
    if member.field.name == "age":
        return "render_options.age"
    if member.has_flag:
        return f"value->has_{member.name}"
    if not member.is_list and (member.message or member.is_optional or member.time == "timestamp"):
        return value
    unless = OMITTED_UNLESS.get(f"{message}.{member.field.name}")
    if unless is None and member.field.number < SPARSE_FROM.get(message, sys.maxsize):
        return ""
    is_set = f"value->{member.count}" if member.is_list else f"{value} && *{value}" if member.is_text else value
    return f"({is_set}) || ({unless})" if unless else is_set


def write_member(message: str, member: Member) -> str:
    value = f"value->{member.name}"
    code = write_value(member, value)
    if member.is_list:
        each = f"for (size_t i = 0; i < value->{member.count}; i++) {write_value(member, value + '[i]')}"
        code = f"json_array_begin(json); {each} json_array_end(json);"
    code = f'json_key(json, "{member.field.name}"); {code}'
    when = condition(message, member)
    return f"    if ({when}) {{ {code} }}" if when else f"    {code}"


def functions(name: str, struct: str, message: str, members: Iterable[Member]) -> Iterator[tuple[str, list[str]]]:
    """Signatures with their bodies."""
    parameters = f"(struct json *json, const {struct} *value)"
    yield f"void render_{name}_fields{parameters}", [write_member(message, member) for member in members]
    body = ["    json_object_begin(json);", f"    render_{name}_fields(json, value);", "    json_object_end(json);"]
    yield f"void render_{name}{parameters}", body


def enum_function(api: descriptors.Api, name: str) -> str:
    cases = "".join(f'    case {value.number}: return "{value.name}";\n' for value in api.enums[PACKAGE + name].value)
    body = f'    switch (value) {{\n{cases}    default: return "UNRECOGNISED";\n    }}'
    return f"static const char *{c_name(name)}_name(int value)\n{{\n{body}\n}}"


def main() -> None:
    descriptor_set, header, source = map(pathlib.Path, sys.argv[1:])
    api = descriptors.read(descriptor_set.read_bytes(), json_names=False)
    messages = Messages(api, methods.load(api))
    printed = [(c_name(name), f"hf_v1_{c_name(name)}", name, messages.members(name)) for name in messages.replies]
    released = all_headers()
    for struct, (name, by_hand) in RELEASED.items():
        known = struct_members(released, f"hf_{struct}")
        members = [each for each in messages.members(name) if each.name in known and each.name not in by_hand]
        printed.append((f"hf_{struct}", f"hf_{struct}", name, members))
    fields = [member.field for *_, members in printed for member in members]
    enums = sorted({short(field.type_name) for field in fields if field.type == Field.TYPE_ENUM})
    written = [function for each in printed for function in functions(*each)]

    note = "/* Generated by api/cli_json.py from the .proto files. */"
    declarations = [f"{signature};" for signature, _ in written]
    includes = ["#include <holdfast/holdfast.h>", "#include <holdfast/messages.h>", '#include "output/json.h"']
    header.write_text("\n".join([note, "#pragma once", *includes, *declarations, ""]), encoding="utf-8")
    definitions = ["\n".join([signature, "{", *body, "}"]) for signature, body in written]
    parts = [note, '#include "output/render.h"', *(enum_function(api, name) for name in enums), *definitions]
    source.write_text("\n\n".join(parts) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
