#!/usr/bin/python3
"""Writes the OpenAPI document of a node's JSON face, made of what the API's sources say of it.

usage: openapi.py SOURCE_ROOT VERSION DESCRIPTOR_SET OUT

A method that lacks a comment ends the build.
"""

import itertools
import json
import pathlib
import re
import sys
import uuid
from collections.abc import Iterator
from typing import Any

import descriptors
import facts
import methods
from google.protobuf.descriptor_pb2 import MethodDescriptorProto, MethodOptions
from schemas import SECURITY, SECURITY_SCHEMES, Schema, Schemas, Side, short

ABOUT = """\
Every gRPC method accepts JSON. `POST` the request as `application/json`. Reads also accept `GET` with query parameters.

- **Keys** are lowerCamelCase; requests may also use the .proto names (`on_hand`). Unknown and duplicate keys are refused. `null` means absent.
- **Lists** that mean "everything" when omitted, such as the lines of a Release, must not be empty: `[]` is refused.
- **Numbers** above 2^53-1 are returned as strings; requests may use either form. Times are RFC 3339. Durations are in seconds: `"1800s"`.
- **Replies** include every key, even if its value is 0, `""`, `false` or `[]`. Only unset objects and oneof fields are omitted.
- **Verdicts** map to HTTP statuses: 200 for OK, others for refusals, all with the same body schema. An atomic Execute has the status of its refused command. Any other batch has status 200, so check each verdict. Other failures return an `Error`.
- **Deadlines** are set with a header: `Connect-Timeout-Ms: 5000`. Without it, a call never times out.
- **Connect**: `Connect-Protocol-Version: 1` selects the Connect protocol, which returns every verdict with status 200.
"""

# The required fields of messages within requests.
NEEDED = {"Line": {"sku"}, "NamedLot": {"lot"}, "StockKey": {"sku"}, "Grant": {"role"}}
# Lines say how many, but for those that only name what is to be counted or posted.
LINES_WITHOUT_QUANTITY = {"OpenCountRequest", "PostCountRequest"}


def connect_code(status: str) -> str:
    """As Connect spells it."""
    return {"CANCELLED": "canceled"}.get(status, status.lower())


def json_body(schema: Schema, **more: Any) -> Schema:
    return {"application/json": {"schema": schema, **more}}


class Document:
    def __init__(self, root: pathlib.Path, version: str, api: descriptors.Api) -> None:
        self.api = api
        self.version = version
        self.methods = {each.path: each for each in methods.load(api)}
        self.verdicts = facts.answers(root / "support/base/include/base/verdicts.h", "VERDICTS")
        api.words |= {f"holdfast.v1.Verdict.{verdict.name}": f"{verdict.words} ({verdict.http})" for verdict in self.verdicts}
        self.statuses = facts.answers(root / "rpc/include/rpc/status.h", "RPC_STATUSES")
        self.cases = facts.verdicts_by_command(root / "ledger/verdict_cases.md")
        self.schemas = Schemas(api, self._needed(), {each.request.name: set(each.not_empty) for each in self.methods.values()})

    def _needed(self) -> dict[str, set[str]]:
        needed = {name: set(fields) for name, fields in NEEDED.items()}
        needed |= {each.request.name: {*each.required, *each.explicit} for each in self.methods.values()}
        for name, message in self.api.messages.items():
            if short(name).endswith("Request") and short(name) not in LINES_WITHOUT_QUANTITY:
                needed |= {f"{short(name)}.{field.name}": {"quantity"} for field in message.field if field.type_name == ".holdfast.v1.Line"}
        for each in self.methods.values():
            for outer, field in (path.split(".") for path in each.explicit if "." in path):
                needed.setdefault(f"{each.request.name}.{outer}", set()).add(field)
        return needed

    def make(self) -> Schema:
        paths = {path: item for service in methods.SERVICES.values() for path, item in self._paths(service)}
        return {
            "openapi": "3.1.0",
            "info": {"title": "Holdfast", "version": self.version, "summary": "A replicated stock ledger", "description": ABOUT},
            "servers": [{"url": "/", "description": "The node that serves this document"}],
            "tags": [{"name": short(service), "description": self.api.words[service]} for service in methods.SERVICES.values()],
            "paths": paths,
            "security": SECURITY,
            "components": {
                "schemas": dict(sorted(self.schemas.components.items())) | {"Error": self._error()},
                "responses": {"Error": self._failure()},
                "securitySchemes": SECURITY_SCHEMES,
            },
        }

    # ---- methods ----

    def _paths(self, service: str) -> Iterator[tuple[str, Schema]]:
        for method in self.api.services[service].method:
            name = f"{service}.{method.name}"
            entry = self.methods.get(f"/{service}/{method.name}")
            if entry is None:
                continue
            if name not in self.api.words:
                raise SystemExit(f"openapi.py: {name} has no comment in its .proto file")
            item = {"post": self._operation(service, method) | {"requestBody": self._body(entry)}}
            if method.options.idempotency_level == MethodOptions.NO_SIDE_EFFECTS:
                query = self._operation(service, method) | {"parameters": list(self._parameters(method))}
                item = {"get": query | {"operationId": f"{method.name}ByQuery"}, **item}
            yield f"/{service}/{method.name}", item

    def _operation(self, service: str, method: MethodDescriptorProto) -> Schema:
        text = self.api.words[f"{service}.{method.name}"]
        summary = text.replace("...", "\0").split(". ")[0].replace("\0", "...").rstrip(".")
        return {"tags": [short(service)], "operationId": method.name, "summary": summary, "description": text, "responses": self._responses(method)}

    def _body(self, method: methods.Method) -> Schema:
        name = method.descriptor.input_type.removeprefix(".")
        schema = self.schemas.reference(name, Side.REQUEST)
        example = method.example
        if method.command and method.identity == "request":
            # Of the call, not of the message: within an atomic Execute the commands have none.
            schema["required"] = ["requestId"]
            example = example | {"requestId": str(uuid.uuid5(uuid.NAMESPACE_URL, name))}
        return {"required": True, "content": json_body(schema, example=example)}

    def _parameters(self, method: MethodDescriptorProto) -> Iterator[Schema]:
        """Texts as they are, numbers in digits, of a list one for each element; only objects are JSON."""
        request = self.schemas.get(self.schemas.reference(method.input_type.removeprefix("."), Side.REQUEST))
        for key, schema in request["properties"].items():
            about = {"description": schema["description"]} if "description" in schema else {}
            value = {name: part for name, part in schema.items() if name != "description"}
            is_object = self.schemas.get(value.get("items", value)).get("type") == "object"
            parameter = {"name": key, "in": "query", "required": key in request.get("required", ())}
            yield parameter | about | ({"content": json_body(value)} if is_object else {"schema": value})

    # ---- answers ----

    def _responses(self, method: MethodDescriptorProto) -> Schema:
        reply = self.schemas.reference(method.output_type.removeprefix("."), Side.REPLY)
        failure = {"default": {"$ref": "#/components/responses/Error"}}
        if method.server_streaming:
            about = "A stream of JSON messages, one per line. The last line is an `Error` that explains why the stream ended."
            return {"200": {"description": about, "content": {"application/x-ndjson": {"schema": reply}}}} | failure
        by_http = {
            str(http): {"description": "\n".join(f"- `{verdict.name}`: {verdict.words}" for verdict in verdicts), "content": json_body(reply)}
            for http, verdicts in itertools.groupby(sorted(self._verdicts(method), key=lambda verdict: verdict.http), lambda verdict: verdict.http)
        }
        if not by_http:
            by_http["200"] = {"description": self._success(method), "content": json_body(reply)}
        if method.name == "Execute":
            by_http = self._execute_responses(reply)
        if method.output_type == ".grpc.health.v1.HealthCheckResponse":
            by_http["503"] = {"description": "The node is not serving.", "content": json_body(reply)}
        return by_http | failure

    def _execute_responses(self, reply: Schema) -> Schema:
        names = set().union(*self.cases.values()) - {"OK", "MALFORMED_COMMAND"}
        refusals = sorted({verdict.http for verdict in self.verdicts if verdict.name in names} - {200})
        about = {200: "The request was processed. Check each verdict: without `atomic`, the status is 200 even if all of them are refusals."}
        about |= dict.fromkeys(refusals, "With `atomic`: a command was refused with a verdict of this status, and nothing was applied.")
        return {str(http): {"description": words, "content": json_body(reply)} for http, words in about.items()}

    def _success(self, method: MethodDescriptorProto) -> str:
        """Describes status 200 of a reply without a verdict of its own. Its items may have one each."""
        fields = self.api.messages[method.output_type.removeprefix(".")].field
        items = [self.api.messages.get(field.type_name.removeprefix(".")) for field in fields if field.label == field.LABEL_REPEATED]
        if any(field.name == "verdict" for item in items if item for field in item.field):
            return "The request was processed. Check each verdict: the status is 200 even if all of them are refusals."
        return "Success."

    def _verdicts(self, method: MethodDescriptorProto) -> list[facts.Answer]:
        """Those that an answer to this method may have: a command's as ledger/verdict_cases.md has them, a read's as its reply's comment names them."""
        reply = method.output_type.removeprefix(".")
        if method.name in self.cases:
            names = self.cases[method.name] | self.cases["Every command"]
        elif any(field.name == "verdict" for field in self.api.messages[reply].field):
            names = set(re.findall(r"\w+", self.api.words[f"{reply}.verdict"]))
            if "OK" not in names:
                raise SystemExit(f"openapi.py: the comment on {reply}.verdict does not name the verdicts that there are")
        else:
            names = set()
        # A malformed command is refused before it gets to the ledger.
        return [verdict for verdict in self.verdicts if verdict.name in names and verdict.name != "MALFORMED_COMMAND"]

    def _failure(self) -> Schema:
        rows = "\n".join(f"- {row.http} `{connect_code(row.name)}`: {row.words}" for row in sorted(self.statuses, key=lambda row: row.http) if row.name != "OK")
        return {"description": rows, "content": json_body({"$ref": "#/components/schemas/Error"})}

    def _error(self) -> Schema:
        codes = [connect_code(row.name) for row in self.statuses if row.name != "OK"]
        about = (
            "A failure other than a verdict. The command may have been executed if the code is `unknown` or `deadline_exceeded`, or if the "
            "`holdfast-node` header is missing (the error came from a proxy). In those cases, retry with the same requestId."
        )
        properties = {"code": {"type": "string", "enum": codes}, "message": {"type": "string", "description": "A human-readable description of the problem and its fix."}}
        return {"description": about, "type": "object", "properties": properties, "required": ["code", "message"]}


def main() -> None:
    if len(sys.argv) != 5:
        raise SystemExit(__doc__)
    root, version, described, out = sys.argv[1:]
    api = descriptors.read(pathlib.Path(described).read_bytes())
    document = Document(pathlib.Path(root), version, api).make()
    pathlib.Path(out).write_text(json.dumps(document, ensure_ascii=False, separators=(",", ":")) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
