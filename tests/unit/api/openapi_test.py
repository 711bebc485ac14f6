"""The OpenAPI document that the build makes: whole, valid, and true of the .proto files.

usage: openapi_test.py openapi.json descriptors.binpb GATEWAY_OPENAPI_JSON
"""

import json
import pathlib
import subprocess
import sys
import unittest

from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TESTS / "interop"), str(TESTS / "lib")]
import skips  # noqa: E402
import tools  # noqa: E402

try:
    import jsonschema
except ImportError:
    skips.skip_program("python3-jsonschema is not installed")

DOCUMENT = GATEWAY = POOL = SERVICES = None


def objects(value):
    """Each object in a document, itself included."""
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from objects(inner)


def look_up(reference):
    at = DOCUMENT
    for name in reference.removeprefix("#/").split("/"):
        at = at[name]
    return at


def validator(schema):
    """Of a schema that refers to the document's components."""
    return jsonschema.Draft202012Validator(schema | {"components": DOCUMENT["components"]})


def operations():
    for path, item in DOCUMENT["paths"].items():
        for verb, operation in item.items():
            yield f"{verb} {path}", operation


def method(path):
    service, _, name = path.strip("/").partition("/")
    return POOL.FindServiceByName(service).FindMethodByName(name)


def message(descriptor, content):
    """Read as protobuf's own library reads JSON: an unknown key, or a value of a wrong type, raises."""
    return json_format.ParseDict(content, message_factory.MessageFactory(POOL).GetPrototype(descriptor)())


class OpenApi(unittest.TestCase):
    def test_every_method_is_there(self):
        methods = {f"/{service}/{method.name}" for service, file in SERVICES.items() for method in file.method}
        left_out = {path for path in methods if path.startswith("/grpc.reflection.")} | {"/grpc.health.v1.Health/Watch"}
        self.assertEqual(set(DOCUMENT["paths"]), methods - left_out)

    def test_references_resolve(self):
        for each in objects(DOCUMENT):
            if "$ref" in each:
                self.assertIsInstance(look_up(each["$ref"]), dict, each["$ref"])

    def test_schemas_are_json_schema(self):
        for name, schema in DOCUMENT["components"]["schemas"].items():
            with self.subTest(name):
                jsonschema.Draft202012Validator.check_schema(schema)

    def test_operations_have_names_of_their_own(self):
        names = [operation["operationId"] for _, operation in operations()]
        self.assertEqual(len(set(names)), len(names))

    def test_everything_has_words(self):
        for name, operation in operations():
            with self.subTest(name):
                self.assertRegex(operation["summary"], r"^\w.*[\w?]$|\.\.\.$")
                self.assertIn(operation["summary"].rstrip("?"), operation["description"])

    def test_examples_are_requests(self):
        for path, item in DOCUMENT["paths"].items():
            with self.subTest(path):
                body = item["post"]["requestBody"]["content"]["application/json"]
                validator(body["schema"]).validate(body["example"])
                message(method(path).input_type, body["example"])

    def test_requests_are_strict(self):
        schema = DOCUMENT["paths"]["/holdfast.v1.Ledger/Reserve"]["post"]["requestBody"]["content"]["application/json"]["schema"]
        good = {"orderId": "o", "lines": [{"sku": "A", "quantity": 1}]}
        validator(schema).validate(good)
        for wrong in (
            {},
            good | {"orderId": ""},
            good | {"lines": []},
            good | {"lines": [{"sku": "A"}]},
            good | {"lines": [{"quantity": 1}]},
            good | {"lines": [{"sku": "A", "quantity": "1"}]},
            good | {"lines": [{"sku": "A", "quantity": 1, "price": 1}]},
            good | {"lines": [{"sku": "A", "quantity": -1}]},
            good | {"order_id": "o"},
            good | {"mode": "SOME"},
            good | {"ttl": 1800},
            good | {"sources": [-1]},
        ):
            with self.subTest(wrong):
                self.assertFalse(validator(schema).is_valid(wrong))

    def test_a_list_that_means_all_is_not_empty(self):
        schema = DOCUMENT["paths"]["/holdfast.v1.Ledger/Release"]["post"]["requestBody"]["content"]["application/json"]["schema"]
        self.assertTrue(validator(schema).is_valid({"orderId": "o"}))
        self.assertFalse(validator(schema).is_valid({"orderId": "o", "lines": []}))

    def test_a_command_is_one_of_many(self):
        schema = {"$ref": "#/components/schemas/CommandInput"}
        self.assertTrue(validator(schema).is_valid({"deduct": {"orderId": "o"}}))
        self.assertFalse(validator(schema).is_valid({}))
        self.assertFalse(validator(schema).is_valid({"deduct": {"orderId": "o"}, "release": {"orderId": "o"}}))

    def test_refusals_have_their_status(self):
        responses = DOCUMENT["paths"]["/holdfast.v1.Ledger/SetStock"]["post"]["responses"]
        self.assertIn("BELOW_RESERVED", responses["409"]["description"])
        self.assertIn("REQUEST_EXPIRED", responses["410"]["description"])
        self.assertNotIn("INSUFFICIENT_STOCK", responses["409"]["description"])
        self.assertNotIn("404", responses)
        self.assertEqual(look_up(responses["default"]["$ref"])["content"]["application/json"]["schema"]["$ref"], "#/components/schemas/Error")
        read = DOCUMENT["paths"]["/holdfast.v1.Ledger/GetStock"]["get"]["responses"]
        self.assertIn("SKU_NOT_FOUND", read["404"]["description"])
        self.assertIn("503", DOCUMENT["paths"]["/grpc.health.v1.Health/Check"]["get"]["responses"])

    def test_reads_have_queries(self):
        gets = {path for path, item in DOCUMENT["paths"].items() if "get" in item}
        self.assertIn("/holdfast.v1.Ledger/ListStock", gets)
        self.assertNotIn("/holdfast.v1.Ledger/SetStock", gets)
        for path in gets:
            with self.subTest(path):
                names = [parameter["name"] for parameter in DOCUMENT["paths"][path]["get"]["parameters"]]
                self.assertEqual(names, [field.json_name for field in method(path).input_type.fields])

    def test_document_is_openapi(self):
        python = tools.python_with(tools.OPENAPI_VALIDATOR)
        program = "import json, sys, openapi_spec_validator as v; v.validate(json.load(sys.stdin))"
        for document in (DOCUMENT, GATEWAY):
            done = subprocess.run([python, "-c", program], input=json.dumps(document), capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stderr)


class ForGenerators(unittest.TestCase):
    def test_a_bearer_token_is_optional(self):
        for document in (DOCUMENT, GATEWAY):
            self.assertCountEqual(document["security"], [{"bearer": []}, {}])
            scheme = document["components"]["securitySchemes"]["bearer"]
            self.assertEqual((scheme["type"], scheme["scheme"]), ("http", "bearer"))

    def test_each_value_has_one_type_and_integers_have_a_standard_format(self):
        for each in objects([DOCUMENT, GATEWAY]):
            self.assertNotIsInstance(each.get("type"), list, each)
            if each.get("type") == "integer":
                self.assertIn(each["format"], ("int32", "int64"), each)

    def test_unsigned_numbers_and_sums_have_64_bits(self):
        schemas = DOCUMENT["components"]["schemas"]
        for name, key in (("CommandResult", "logIndex"), ("Stock", "warehouse"), ("StockSum", "onHand")):
            self.assertEqual(schemas[name]["properties"][key]["format"], "int64", key)
        for name in ("StockSum", "StockPlace", "KindSum", "ReportRow", "ReportDay", "ReportClass", "ReorderAdvice", "CountAccuracy",
                     "MovementSummary", "ReasonUnits"):
            self.assertIn("above 2^53-1 is returned as a decimal string", schemas[name]["description"])

    def test_status_200_of_a_batch_is_not_called_a_success(self):
        for name in ("Execute", "BatchGetStock", "SumStock"):
            self.assertIn("Check each verdict", DOCUMENT["paths"][f"/holdfast.v1.Ledger/{name}"]["post"]["responses"]["200"]["description"])

    def test_the_gateway_declares_status_201(self):
        created = {path for path, item in GATEWAY["paths"].items() if "201" in item.get("post", {}).get("responses", ())}
        self.assertEqual(created, {"/inventory", "/shelf.Inventory/Create"})

    def test_only_the_gateway_declares_the_idempotency_key(self):
        for path, item in GATEWAY["paths"].items():
            for verb, operation in item.items():
                headers = [each["name"] for each in operation["parameters"] if each["in"] == "header"]
                self.assertEqual(headers, [] if verb == "get" else ["idempotency-key"], path)
        self.assertNotIn("header", [each.get("in") for each in objects(DOCUMENT)])


if __name__ == "__main__":
    GATEWAY = json.loads(pathlib.Path(sys.argv.pop(3)).read_text(encoding="utf-8"))
    described = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(sys.argv.pop(2)).read_bytes())
    DOCUMENT = json.loads(pathlib.Path(sys.argv.pop(1)).read_text(encoding="utf-8"))
    POOL = descriptor_pool.DescriptorPool()
    for file in described.file:
        POOL.Add(file)
    SERVICES = {f"{file.package}.{service.name}": service for file in described.file for service in file.service}
    skips.main()
