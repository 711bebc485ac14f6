"""The API's methods: their descriptors, joined with their entries in proto/methods.toml and checked against them."""

import json
import pathlib
import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from descriptors import Api
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, MethodDescriptorProto, MethodOptions

TABLE = pathlib.Path(__file__).resolve().parents[1] / "proto/methods.toml"
SERVICES = {"Ledger": "holdfast.v1.Ledger", "Cluster": "holdfast.v1.Cluster", "Health": "grpc.health.v1.Health"}
UNLISTED = {"Health.Watch"}  # only load balancers call it, and they speak gRPC
ROLES = {"availability", "read", "sell", "stock", "backup", "admin", "any", "status", "none"}
COMMON_COMMAND_FIELDS = ("request_id", "requested_at", "actor", "reason", "remark", "trace_id", "resent")

KEYS = {"role", "required", "example"}
COMMAND_KEYS = KEYS | {"scope", "fields", "unlogged", "identity", "explicit", "not_empty"}
READ_KEYS = KEYS | {"scope", "fields", "narrow", "since", "check", "slow"}


def snake_case(name: str) -> str:
    """ListCountLines -> list_count_lines"""
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", name).lower()


@dataclass(frozen=True)
class Method:
    """The head of methods.toml describes the members that come from it."""

    service: str
    descriptor: MethodDescriptorProto
    request: DescriptorProto
    command: int  # its field number in the message Command; 0 if it is not a command
    role: str
    scope: str
    narrow: str
    required: list[str]
    fields: dict[int, list[str]]
    since: int
    identity: str
    explicit: list[str]
    not_empty: list[str]
    check: bool
    slow: bool
    example: dict[str, Any]

    @property
    def name(self) -> str:
        return str(self.descriptor.name)

    @property
    def c_name(self) -> str:
        return snake_case(self.name)

    @property
    def path(self) -> str:
        return f"/{SERVICES[self.service]}/{self.name}"

    @property
    def is_read(self) -> bool:
        """Whether it reads the ledger, once or as a stream."""
        has_no_effects = self.descriptor.options.idempotency_level == MethodOptions.NO_SIDE_EFFECTS
        return self.service == "Ledger" and bool(has_no_effects)

    @property
    def is_query(self) -> bool:
        """Whether it is a read that node/query answers."""
        return self.is_read and self.field("consistency") is not None

    def field(self, name: str) -> FieldDescriptorProto | None:
        return next((field for field in self.request.field if field.name == name), None)


def _method(api: Api, service: str, descriptor: MethodDescriptorProto, entry: dict[str, Any]) -> Method:
    commands = {member.type_name: member.number for member in api.messages["holdfast.v1.Command"].field}
    return Method(
        service=service,
        descriptor=descriptor,
        request=api.messages[descriptor.input_type[1:]],
        command=commands.get(descriptor.input_type, 0),
        role=entry.get("role", ""),
        scope=entry.get("scope", "all"),
        narrow=entry.get("narrow", ""),
        required=entry.get("required", "").split(),
        fields=dict(sorted((int(version), names.split()) for version, names in entry.get("fields", {}).items())),
        since=entry.get("since", 1),
        identity=entry.get("identity", "request"),
        explicit=entry.get("explicit", "").split(),
        not_empty=entry.get("not_empty", "").split(),
        check=entry.get("check", False),
        slow=entry.get("slow", False),
        example=json.loads(entry.get("example", "{}")),
    )


def _has_field(api: Api, message: DescriptorProto | None, path: str) -> bool:
    """`path` is a field's name, or the names of nested fields joined by dots."""
    name, _, rest = path.partition(".")
    field = next((field for field in message.field if field.name == name), None) if message else None
    return field is not None and (not rest or _has_field(api, api.messages.get(field.type_name[1:]), rest))


def _problems(api: Api, method: Method, entry: dict[str, Any]) -> Iterator[str]:
    keys = COMMAND_KEYS if method.command else READ_KEYS if method.is_read else KEYS
    for key in sorted(entry.keys() - keys):
        yield f"the key {key} does not apply to this method"
    if method.role not in ROLES or (method.role == "none") != (method.service == "Health"):
        yield "role must be availability, read, sell, stock, backup or admin"
    if method.required and not method.example:
        yield "an example is missing"
    if method.slow and (method.fields or method.since > 1):
        yield "a slow read cannot depend on the ledger version"
    versioned = [name for names in method.fields.values() for name in names] + entry.get("unlogged", "").split()
    for name in (*method.required, *versioned, *method.explicit, *method.not_empty):
        if not _has_field(api, method.request, name):
            yield f"{method.request.name} has no field {name}"
    for field in method.request.field if method.command else ():
        if field.name not in COMMON_COMMAND_FIELDS and versioned.count(field.name) != 1:
            yield f"list {field.name} once in `fields`, under the ledger version that introduces it"
    if method.descriptor.output_type == ".holdfast.v1.CommandResult" and not method.command:
        yield f"{method.request.name} is not a member of the message Command"


@dataclass(frozen=True)
class CommandField:
    """An entry of [Fields]."""

    number: int
    type: str
    descriptor: FieldDescriptorProto


def command_fields(methods: list[Method]) -> Iterator[CommandField]:
    for name, entry in tomllib.loads(TABLE.read_text(encoding="utf-8"))["Fields"].items():
        found = [field for method in methods if method.command and (field := method.field(name))]
        if len({(field.type, field.type_name, field.HasField("oneof_index")) for field in found}) != 1:
            raise SystemExit(f"{TABLE}: [Fields]: {name} must be a field of commands, with the same type in all")
        yield CommandField(entry["number"], entry["type"], found[0])


def load(api: Api, table_file: pathlib.Path = TABLE) -> list[Method]:
    """Returns the methods in the order of the .proto files. Exits with every disagreement if there is one."""
    table = tomllib.loads(table_file.read_text(encoding="utf-8"))
    del table["Fields"]
    entries = {f"{service}.{name}": entry for service, each in table.items() for name, entry in each.items()}
    methods, problems = [], []
    for service, full_name in SERVICES.items():
        for descriptor in api.services[full_name].method:
            key = f"{service}.{descriptor.name}"
            if key in entries:
                entry = entries.pop(key)
                methods.append(_method(api, service, descriptor, entry))
                problems += [f"[{key}]: {problem}" for problem in _problems(api, methods[-1], entry)]
            elif key not in UNLISTED:
                problems.append(f"[{key}] is missing; every method needs an entry")
    problems += [f"[{key}]: the .proto files have no such method" for key in entries]
    if problems:
        raise SystemExit("\n".join(f"{table_file}: {problem}" for problem in problems))
    return methods
