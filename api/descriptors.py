"""A descriptor set of protoc's, as the rest reads it: messages, enums and services by their full names, and what the .proto files say of each."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any, Union

from google.protobuf.descriptor_pb2 import DescriptorProto, EnumDescriptorProto, FileDescriptorProto, FileDescriptorSet, ServiceDescriptorProto

Described = Union[DescriptorProto, EnumDescriptorProto, ServiceDescriptorProto]
Path = tuple[int, ...]  # where the source info has a thing: numbers of fields and places in them


@dataclass
class Api:
    """Full names are without the dot that protoc puts before them."""

    messages: dict[str, DescriptorProto] = field(default_factory=dict)
    enums: dict[str, EnumDescriptorProto] = field(default_factory=dict)
    services: dict[str, ServiceDescriptorProto] = field(default_factory=dict)
    words: dict[str, str] = field(default_factory=dict)  # of members, too: "holdfast.v1.Line.sku"


def read(data: bytes, json_names: bool = True) -> Api:
    api = Api()
    for file in FileDescriptorSet.FromString(data).file:
        names = dict(_things(api, file))
        by_itself: list[str] = []
        for location in file.source_code_info.location:
            by_itself += map(_prose, location.leading_detached_comments)
            name = names.get(tuple(location.path))
            text = _prose(location.leading_comments + location.trailing_comments)
            if name is not None and text:
                api.words[name] = text
        # The head of a file speaks of its service, and so does what stands in it by itself.
        for service in file.service:
            name = f"{file.package}.{service.name}"
            api.words[name] = "\n\n".join(filter(None, [api.words.get(name), *by_itself]))
    if json_names:
        _write_names_as_json(api)
    return api


def _things(api: Api, file: FileDescriptorProto) -> Iterator[tuple[Path, str]]:
    """Notes what the file has, and tells where its source info speaks of each."""
    for i, service in enumerate(file.service):
        name = f"{file.package}.{service.name}"
        api.services[name] = service
        yield (FileDescriptorProto.SYNTAX_FIELD_NUMBER,), name
        yield from _members((FileDescriptorProto.SERVICE_FIELD_NUMBER, i), ServiceDescriptorProto.METHOD_FIELD_NUMBER, name, service.method)
    for i, message in enumerate(file.message_type):
        yield from _message(api, (FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER, i), f"{file.package}.{message.name}", message)
    for i, enum in enumerate(file.enum_type):
        yield from _enum(api, (FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER, i), f"{file.package}.{enum.name}", enum)


def _message(api: Api, path: Path, name: str, message: DescriptorProto) -> Iterator[tuple[Path, str]]:
    api.messages[name] = message
    yield path, name
    yield from _members(path, DescriptorProto.FIELD_FIELD_NUMBER, name, message.field)
    for i, nested in enumerate(message.nested_type):
        yield from _message(api, (*path, DescriptorProto.NESTED_TYPE_FIELD_NUMBER, i), f"{name}.{nested.name}", nested)
    for i, enum in enumerate(message.enum_type):
        yield from _enum(api, (*path, DescriptorProto.ENUM_TYPE_FIELD_NUMBER, i), f"{name}.{enum.name}", enum)


def _enum(api: Api, path: Path, name: str, enum: EnumDescriptorProto) -> Iterator[tuple[Path, str]]:
    api.enums[name] = enum
    yield path, name
    yield from _members(path, EnumDescriptorProto.VALUE_FIELD_NUMBER, name, enum.value)


def _members(path: Path, number: int, name: str, members: Iterable[Any]) -> Iterator[tuple[Path, str]]:
    for i, member in enumerate(members):
        yield (*path, number, i), f"{name}.{member.name}"


def _prose(comment: str) -> str:
    """A comment without its line breaks; those of paragraphs and lists stay."""
    lines: list[str] = []
    for line in comment.splitlines():
        text = line.strip()
        if lines and lines[-1] and text and not text.startswith("- "):
            lines[-1] += " " + text
        else:
            lines.append(text)
    return "\n".join(lines).strip()


def _write_names_as_json(api: Api) -> None:
    """Who reads JSON looks for onHand, not on_hand."""
    names = {member.name: member.json_name for message in api.messages.values() for member in message.field}
    for thing, text in api.words.items():
        api.words[thing] = re.sub(r"\b[a-z]+(?:_[a-z0-9]+)+\b", lambda word: names.get(word.group(), word.group()), text)
