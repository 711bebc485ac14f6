"""Writes the OpenAPI document of the gateway, from its .proto files and its tables of HTTP routes.

usage: gateway_openapi.py VERSION OUT DESCRIPTOR_SET C_FILE...
"""

import json
import pathlib
import re
import sys

import descriptors
from google.protobuf.descriptor_pb2 import MethodDescriptorProto
from schemas import INTEGERS, OTHERS, SECURITY, SECURITY_SCHEMES, WELL_KNOWN, Field, Schema

ABOUT = "Every gRPC method accepts JSON at `POST /SERVICE/METHOD`. Some also have a REST path."
FIRST_STEPS = [f"inventory.InventoryService.{name}" for name in ("SetInv", "Lock", "Sell", "InvDetail")]
ROUTE = re.compile(r'\{"([A-Z]+)",\s*"(/[^"]*)",\s*"(/[^"]*)"\}')
ERROR: Schema = {
    "description": "An error has a `code` and a `message`. If the response has a `success` field, a refusal may instead be that response with status 409.",
    "content": {"application/json": {"schema": {"type": "object", "properties": {"message": {"type": "string"}}}}},
}
# The methods whose handlers set status 201.
CREATING = {"shelf.Inventory.Create"}
IDEMPOTENCY_KEY: Schema = {
    "name": "idempotency-key",
    "in": "header",
    "description": "Makes a change safe to retry: a duplicate with the same key is ignored for 24 hours. Reads ignore it.",
    "schema": {"type": "string"},
}


def message_schema(api: descriptors.Api, type_name: str, is_rest: bool) -> Schema:
    # Names without a package keep their leading dot in `api`.
    name = type_name if type_name in api.messages else type_name.removeprefix(".")
    if name in WELL_KNOWN:
        return WELL_KNOWN[name]
    properties = {}
    for field in api.messages[name].field:
        if field.type_name:
            schema = message_schema(api, field.type_name, is_rest)
        else:
            schema = OTHERS.get(field.type) or {"type": "integer", "format": INTEGERS[field.type][0]}
        if field.label == Field.LABEL_REPEATED:
            schema = {"type": "array", "items": schema}
        about = api.words.get(f"{name}.{field.name}", "")
        properties[field.name if is_rest else field.json_name] = schema | {"description": about}
    return {"type": "object", "properties": properties}


def example(schema: Schema) -> object:
    """Returns a request with the first two fields, which say what it is about, and its quantity and order."""
    if schema["type"] == "array":
        return [example(schema["items"])]
    if schema["type"] != "object":
        return 1 if schema["type"] == "integer" else "1"
    fields = enumerate(schema["properties"].items())
    return {key: example(value) for at, (key, value) in fields if at < 2 or key.startswith(("order", "quantity"))}


def operation(
    api: descriptors.Api, service: str, method: MethodDescriptorProto, verb: str = "POST", rest_path: str = ""
) -> Schema:
    about = api.words[f"{service}.{method.name}"]
    request = message_schema(api, method.input_type, bool(rest_path))
    reply = {"application/json": {"schema": message_schema(api, method.output_type, bool(rest_path))}}
    fields = request["properties"]
    parameters = [
        {"name": key, "in": "path", "required": True, "schema": fields.pop(key)}
        for key in re.findall(r"\{(\w+)\}", rest_path)
    ]
    status, outcome = ("201", "Created.") if f"{service}.{method.name}" in CREATING else ("200", "Success.")
    result: Schema = {
        "tags": [service.lstrip(".")],
        "operationId": verb + rest_path if rest_path else f"{service}.{method.name}".lstrip("."),
        "summary": about.split(". ")[0].rstrip("."),
        "description": about,
        "parameters": parameters,
        "responses": {
            status: {"description": outcome, "content": reply},
            "default": {"$ref": "#/components/responses/Error"},
        },
    }
    if verb == "GET":
        parameters += [{"name": key, "in": "query", "schema": schema} for key, schema in fields.items()]
    else:
        parameters.append(IDEMPOTENCY_KEY)
        # Generators put an optional body after the header, which would shift the arguments of existing callers.
        content = {"application/json": {"schema": request, "example": example(request)}}
        result["requestBody"] = {"required": True, "content": content}
    return result


def main() -> None:
    version, out, described, *sources = sys.argv[1:]
    api = descriptors.read(pathlib.Path(described).read_bytes(), json_names=False)
    methods = {
        f"/{name.lstrip('.')}/{method.name}": (name, method)
        for name, service in api.services.items()
        for method in service.method
    }
    paths = {path: {"post": operation(api, *method)} for path, method in methods.items()}
    for source in sources:
        for verb, path, target in ROUTE.findall(pathlib.Path(source).read_text(encoding="utf-8")):
            paths.setdefault(path, {})[verb.lower()] = operation(api, *methods[target], verb, path)
    document = {
        "openapi": "3.1.0",
        "info": {"title": "Holdfast gateway", "version": version, "description": ABOUT, "x-first-steps": FIRST_STEPS},
        "tags": [{"name": name.lstrip("."), "description": api.words[name]} for name in api.services],
        "paths": paths,
        "security": SECURITY,
        "components": {"responses": {"Error": ERROR}, "securitySchemes": SECURITY_SCHEMES},
    }
    pathlib.Path(out).write_text(json.dumps(document, separators=(",", ":")) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
