"""Makes what follows from ledger.proto while the package is built: the messages, and the types of a method for each call.

The module of messages is what protoc itself writes, less the demand for the newest protobuf: the package is to live beside others.
"""

import pathlib
import re
import tempfile

from setuptools import setup
from setuptools.command.build_py import build_py

HERE = pathlib.Path(__file__).resolve().parent
PROTO = "holdfast/v1/ledger.proto"

MESSAGES = '''"""The messages of ledger.proto. Made when the package was built."""

from google.protobuf import descriptor_pool, duration_pb2, timestamp_pb2
from google.protobuf.internal import builder

DESCRIPTOR = descriptor_pool.Default().AddSerializedFile({file!r})
builder.BuildMessageAndEnumDescriptors(DESCRIPTOR, globals())
builder.BuildTopDescriptorsAndMessages(DESCRIPTOR, "holdfast.v1.ledger_pb2", globals())
'''

CALL = '''
    {define} {name}(self, request: _Optional[{request}] = ..., /, *, timeout: _Optional[float] = ..., {fields}) -> {reply}:
        """{words}"""
'''

# What _verdicts.py adds to each reply.
VERDICTS = """
    @property
    def ok(self) -> bool: ...
    @property
    def verdict_name(self) -> str: ...
    def raise_for_verdict(self) -> {name}: ..."""

# As in _methods.py: these have the forms NAME_all and NAME_lines.
SELECT_LINES = ("Release", "Deduct", "ReturnOrder", "ReceiveTransfer", "OpenCount", "PostCount")


def compile_proto(out):
    """The description of ledger.proto, comments included; its types are left in `out`."""
    from google.protobuf import descriptor_pb2
    from grpc_tools import protoc

    described = out / "described"
    well_known = pathlib.Path(protoc.__file__).with_name("_proto")
    status = protoc.main(
        ["protoc", f"-I{HERE / 'proto'}", f"-I{well_known}", f"--pyi_out={out}", f"--descriptor_set_out={described}", "--include_source_info", PROTO]
    )
    if status != 0:
        raise SystemExit(f"protoc failed on {PROTO} with status {status}")
    return descriptor_pb2.FileDescriptorSet.FromString(described.read_bytes()).file[0]


def write_messages(file):
    """The module, by protoc's own rules: what serves other languages only is left out."""
    plain = type(file)()
    plain.CopyFrom(file)
    plain.ClearField("source_code_info")
    for message in plain.message_type:
        for field in message.field:
            field.ClearField("json_name")
    return MESSAGES.format(file=plain.SerializeToString())


def write_types(file, types):
    """The types of the messages, with the members that each reply gets."""
    for message in file.message_type:
        if message.name.endswith("Response") or any(field.name == "verdict" for field in message.field):
            header = f"\nclass {message.name}(_message.Message):"
            types = types.replace(header, header + VERDICTS.format(name=message.name))
    return types


def forms_of(file, method, fields, is_async):
    """Yields the suffix, keyword, fields, return type and additional description of each of a call's methods."""
    messages = {f".{file.package}.{message.name}": message for message in file.message_type}
    request, reply = messages[method.input_type], messages[method.output_type]
    define, prefix = ("async def", "Async") if is_async else ("def", "")
    if method.server_streaming:
        yield "", "def", fields, f"{prefix}Watch", ""
        return
    yield "", define, fields, reply.name, ""
    if method.name in SELECT_LINES:
        yield "_all", define, re.sub(r"\blines: .*? = \.\.\.(, )?", "", fields), reply.name, " Applies to all lines."
        yield "_lines", define, fields, reply.name, " Requires at least one line."
    lists = [field for field in reply.field if field.label == field.LABEL_REPEATED]
    if lists and any(field.name == "page_token" for field in request.field):
        item = lists[0].type_name.removeprefix(f".{file.package}.")
        yield "_iter", "def", fields, f"_{prefix}Iterator[{item or 'str'}]", " Iterates over all pages; the timeout applies to each."


def write_calls(file, types):
    """The methods of both clients, with the fields of each request as keywords."""
    comments = {tuple(place.path): place.leading_comments for place in file.source_code_info.location}
    keywords = dict(re.findall(r"^class (\w+)\(_message.Message\):.*?^    def __init__\(self, (.*?)\) -> None", types, re.M | re.S))
    imports = re.findall(r"^(?:import|from) .*$", types, re.M)
    imports.append("from collections.abc import AsyncIterator as _AsyncIterator, Iterator as _Iterator")
    text = "\n".join([*imports, "from typing import Any as _Any", "from holdfast._asyncio import AsyncWatch", "from holdfast._sync import Watch"])
    text += "\nfrom holdfast.v1.ledger_pb2 import *\n"
    for kind in ("Calls", "AsyncCalls"):
        text += f"\nclass {kind}:"
        for number, method in enumerate(file.service[0].method):
            request = method.input_type.rpartition(".")[2]
            name = re.sub(r"(?<!^)(?=[A-Z])", "_", method.name).lower()
            words = " ".join(comments[6, 0, 2, number].split()).replace("\\", "\\\\").replace('"', "'")
            typed = keywords[request].replace("_Mapping]", "_Mapping[str, _Any]]")
            for suffix, define, fields, reply, more in forms_of(file, method, typed, kind == "AsyncCalls"):
                text += CALL.format(define=define, name=name + suffix, request=request, fields=fields, reply=reply, words=words + more)
    return text


class Build(build_py):
    def run(self):
        super().run()
        package = pathlib.Path(self.build_lib) / "holdfast"
        with tempfile.TemporaryDirectory() as directory:
            out = pathlib.Path(directory)
            file = compile_proto(out)
            types = (out / PROTO).with_name("ledger_pb2.pyi").read_text()
        (package / "v1").mkdir(parents=True, exist_ok=True)
        (package / "v1" / "__init__.py").touch()
        (package / "v1" / "ledger_pb2.py").write_text(write_messages(file))
        (package / "v1" / "ledger_pb2.pyi").write_text(write_types(file, types))
        (package / "_calls.pyi").write_text(write_calls(file, types))


setup(cmdclass={"build_py": Build})
