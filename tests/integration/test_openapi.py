#!/usr/bin/python3
"""The OpenAPI document against the node that serves it: each example is a request that the node takes, each answer is as the document says, and
what it calls needed is needed. And the page to try the API."""

import contextlib
import copy
import http.client
import json
import re
import urllib.parse

import harness  # first: it finds grpcio and the stubs

try:
    import jsonschema
except ImportError:
    harness.skip_program("Python's jsonschema is missing: apt-get install python3-jsonschema")

from harness import seconds

FIRST_STEPS = ("SetStock", "Reserve", "Deduct", "GetStock")  # that a newcomer takes
# Needed in some requests only: unless another key is there; or because the example's goods would go to where they are.
SOMETIMES_NEEDED = {("ReturnOrder", "lines"), ("ListHistory", "sku"), ("Transfer", "toWarehouse"), ("ShipTransfer", "toWarehouse"), ("MarkStock", "condition")}


def places(schema, value, path=()):
    """Each key within a request: (where it is, whether the schema needs it)."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield (*path, key), key in schema.required or len(value) <= schema.least
            yield from places(schema.of(key), inner, (*path, key))
    elif isinstance(value, list):
        for number, inner in enumerate(value):
            yield from places(schema.items(), inner, (*path, number))


class Schema:
    """One with what it refers to, as far as `places` asks."""

    def __init__(self, document, schema):
        self.document = document
        self.parts = [schema]
        if "$ref" in schema:
            self.parts.append(document["components"]["schemas"][schema["$ref"].rsplit("/", 1)[1]])
        self.required = {key for part in self.parts for key in part.get("required", ())}
        self.least = max(part.get("minProperties", 0) for part in self.parts)

    def of(self, key):
        return Schema(self.document, next(part["properties"][key] for part in self.parts if "properties" in part))

    def items(self):
        return Schema(self.document, next(part["items"] for part in self.parts if "items" in part))


def without(value, path):
    value = copy.deepcopy(value)
    at = value
    for step in path[:-1]:
        at = at[step]
    del at[path[-1]]
    return value


def query_of(parameters, request):
    """As the document says that each field is written."""
    text = lambda value: value if isinstance(value, str) else json.dumps(value)
    pairs = []
    for parameter in parameters:
        value = request.get(parameter["name"])
        many = isinstance(value, list) and "schema" in parameter
        pairs += [(parameter["name"], text(each)) for each in (value if many else [value]) if value is not None]
    return urllib.parse.urlencode(pairs)


class Served(harness.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.open_class_cluster(1)
        cls.node = cls.cluster.leader()
        cls.document = json.loads(cls.ask("GET", "/openapi.json")[2])
        # The node writes no key that the document does not have.
        cls.strict = copy.deepcopy(cls.document["components"])
        for schema in cls.strict["schemas"].values():
            if "properties" in schema:
                schema["additionalProperties"] = False

    @classmethod
    def ask(cls, verb, path, body=None):
        host, port = cls.node.client_address.rsplit(":", 1)
        connection = http.client.HTTPConnection(host, int(port), timeout=seconds(20))
        try:
            connection.request(verb, path, None if body is None else json.dumps(body), {} if body is None else {"Content-Type": "application/json"})
            response = connection.getresponse()
            if response.getheader("Content-Type") == "application/x-ndjson":
                return response.status, response.getheader("Content-Type"), response.readline().decode()
            return response.status, response.getheader("Content-Type"), response.read().decode()
        finally:
            connection.close()

    def operations(self):
        """(name, path, verb, operation, example), in the order of the .proto files."""
        for path, item in self.document["paths"].items():
            example = item["post"]["requestBody"]["content"]["application/json"]["example"]
            for verb, operation in item.items():
                yield item["post"]["operationId"], path, verb, operation, example

    def call(self, path, verb, operation, example):
        """The status and the answer, which fits its schema."""
        if verb == "get":
            status, kind, text = self.ask("GET", f"{path}?{query_of(operation['parameters'], example)}")
        else:
            status, kind, text = self.ask("POST", path, example)
        response = operation["responses"].get(str(status), self.document["components"]["responses"]["Error"])
        schema = response["content"][kind]["schema"]
        answer = json.loads(text)
        jsonschema.Draft202012Validator(schema | {"components": self.strict}).validate(answer)
        return status, answer


class Document(Served):
    def test_examples(self):
        for name, path, verb, operation, example in self.operations():
            with self.subTest(f"{verb} {name}"):
                status, answer = self.call(path, verb, operation, example)
                self.assertNotEqual(answer.get("code"), "invalid_argument", answer)
                if name in FIRST_STEPS:
                    self.assertEqual(status, 200, answer)

    def test_what_is_needed(self):
        for name, path, verb, operation, example in self.operations():
            if verb != "post":
                continue
            schema = Schema(self.document, operation["requestBody"]["content"]["application/json"]["schema"])
            for place, needed in places(schema, example):
                if (name, place[-1]) in SOMETIMES_NEEDED:
                    continue
                with self.subTest(f"{name} without {'.'.join(map(str, place))}"):
                    _, answer = self.call(path, verb, operation, without(example, place))
                    self.assertEqual(answer.get("code") == "invalid_argument", needed, answer)

    def test_which_lists_may_be_empty(self):
        for name, path, verb, operation, example in self.operations():
            if verb != "post":
                continue
            schema = operation["requestBody"]["content"]["application/json"]["schema"]
            request = self.document["components"]["schemas"][schema["$ref"].rsplit("/", 1)[1]]
            for key, value in request["properties"].items():
                if value.get("type") != "array":
                    continue
                with self.subTest(f"{name} with {key}: []"):
                    _, answer = self.call(path, verb, operation, example | {key: []})
                    self.assertEqual(answer.get("code") == "invalid_argument", "minItems" in value, answer)

    def test_only_reads_have_a_query(self):
        for path, item in self.document["paths"].items():
            if "get" not in item:
                with self.subTest(path):
                    self.assertEqual(self.ask("GET", path)[0], 405)


class Guide(Served):
    """The limits that docs/guides/grpc-and-http.md describes."""

    def post(self, method, body, **headers):
        headers = {"Content-Type": "application/json"} | {name.replace("_", "-"): value for name, value in headers.items()}
        with contextlib.closing(http.client.HTTPConnection(self.node.client_address, timeout=seconds(20))) as connection:
            connection.request("POST", f"/holdfast.v1.Ledger/{method}", json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.load(response)

    def on_hand(self, sku):
        return self.post("GetStock", {"sku": sku})[1]["stock"]["onHand"]

    def test_only_plain_json_has_the_guards(self):
        self.post("SetStock", {"sku": "MUG", "onHand": 5, "requestId": "set"})
        self.post("Reserve", {"orderId": "mugs", "lines": [{"sku": "MUG", "quantity": 2}]})
        for method, body, before, after in (
            ("Deduct", {"orderId": "mugs", "lines": []}, 5, 3),
            ("SetStock", {"sku": "MUG", "requestId": "empty"}, 3, 0),
        ):
            self.assertEqual((self.post(method, body)[0], self.on_hand("MUG")), (400, before))
            self.assertEqual((self.post(method, body, Connect_Protocol_Version="1")[0], self.on_hand("MUG")), (200, after))

    def test_a_node_ignores_the_idempotency_key_header(self):
        for on_hand in (1, 2):
            self.post("SetStock", {"sku": "JUG", "onHand": on_hand, "requestId": f"jug-{on_hand}"}, Idempotency_Key="same")
            self.assertEqual(self.on_hand("JUG"), on_hand)

    def test_a_refused_atomic_batch_has_the_status_of_its_verdict(self):
        status, reply = self.post("Execute", {"atomic": True, "requestId": "batch", "commands": [{"deduct": {"orderId": "unknown"}}]})
        self.assertEqual((status, reply["results"][0]["verdict"]), (404, "ORDER_NOT_FOUND"))


class Page(Served):
    def test_a_trailing_slash_is_named(self):
        status, _, body = self.ask("GET", "/api/")
        self.assertEqual(status, 404)
        self.assertIn("/api/: the path ends with a slash", body)
        self.assertNotIn("gateway", body)

    def test_is_served_whole(self):
        status, kind, page = self.ask("GET", "/api")
        self.assertEqual((status, kind), (200, "text/html; charset=utf-8"))
        loads = re.findall(r'<(?:link|script) [^>]*(?:href|src)="([^"]+)"', page)
        self.assertEqual(len(loads), 3)
        for path in loads:
            with self.subTest(path):
                status, kind, _ = self.ask("GET", path)
                self.assertEqual(status, 200)
                self.assertIn(kind, ("text/css; charset=utf-8", "text/javascript; charset=utf-8", "image/svg+xml"))


if __name__ == "__main__":
    harness.main()
