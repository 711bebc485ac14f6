"""Finds the field that protobuf rejected, because protobuf's own errors do not name it.

This runs only after a request could not be built. It builds each field on its own, so protobuf alone decides what is valid.
"""

import reprlib
from collections.abc import Callable, Mapping
from typing import Any

from google.protobuf.descriptor import FieldDescriptor

# What protobuf raises for an invalid value depends on its release and its implementation.
REJECTIONS = (TypeError, ValueError, AttributeError, OverflowError)

_TIMES = {
    "google.protobuf.Timestamp": "a datetime (convert a Unix time with datetime.fromtimestamp(seconds, timezone.utc))",
    "google.protobuf.Duration": "a timedelta, such as timedelta(minutes=15)",
}
_SCALARS = {
    FieldDescriptor.CPPTYPE_BOOL: "a bool",
    FieldDescriptor.CPPTYPE_INT32: "an int from -2**31 to 2**31-1",
    FieldDescriptor.CPPTYPE_INT64: "an int from -2**63 to 2**63-1",
    FieldDescriptor.CPPTYPE_UINT32: "an int from 0 to 2**32-1",
    FieldDescriptor.CPPTYPE_UINT64: "an int from 0 to 2**64-1",
    FieldDescriptor.CPPTYPE_FLOAT: "a float",
    FieldDescriptor.CPPTYPE_DOUBLE: "a float",
}

# Builds a request that contains only the given value, at the place under examination.
Build = Callable[[Any], object]


def find_problem(message_type: Any, fields: Mapping[str, Any]) -> str | None:
    """Describes the first invalid field, with its path in the request. Returns None if each field is valid on its own."""
    return _in_message(message_type.DESCRIPTOR, fields, "", lambda some: message_type(**some))


def _is_valid(build: Build, value: Any) -> bool:
    try:
        build(value)
    except REJECTIONS:
        return False
    return True


def _within(build: Build, name: str) -> Build:
    return lambda value: build({name: value})


def _in_message(descriptor: Any, fields: Mapping[Any, Any], prefix: str, build: Build) -> str | None:
    for name, value in fields.items():
        field = descriptor.fields_by_name.get(name) if isinstance(name, str) else None
        if field is None:
            return f"unknown field {prefix}{name}; {descriptor.name} has the fields {', '.join(each.name for each in descriptor.fields)}"
        build_field = _within(build, name)
        if not _is_valid(build_field, value):
            describe = _in_list if _is_repeated(field) else _in_value
            return describe(field, value, prefix + name, build_field)
    return None


def _in_list(field: Any, values: Any, path: str, build: Build) -> str:
    def build_element(value: Any) -> object:
        return build([value])

    if isinstance(values, (list, tuple)):
        for index, value in enumerate(values):
            if not _is_valid(build_element, value):
                return _in_value(field, value, f"{path}[{index}]", build_element)
    return f"{path} must be a list, not {_show(values)}"


def _in_value(field: Any, value: Any, path: str, build: Build) -> str:
    if field.message_type is not None and isinstance(value, dict):
        problem = _in_message(field.message_type, value, f"{path}.", build)
        if problem is not None:
            return problem
    return f"{path} must be {_expected(field)}, not {_show(value)}"


def _is_repeated(field: Any) -> bool:
    """Newer releases of protobuf have `is_repeated` instead of `label`."""
    return bool(field.is_repeated if hasattr(field, "is_repeated") else field.label == FieldDescriptor.LABEL_REPEATED)


def _expected(field: Any) -> str:
    if field.message_type is not None:
        return _TIMES.get(field.message_type.full_name, f"a dict or a {field.message_type.name} message")
    if field.enum_type is not None:
        return f"one of {', '.join(value.name for value in field.enum_type.values)}"
    if field.cpp_type == FieldDescriptor.CPPTYPE_STRING:
        return "bytes" if field.type == FieldDescriptor.TYPE_BYTES else "a str"
    return _SCALARS[field.cpp_type]


def _show(value: Any) -> str:
    return "None" if value is None else f"{type(value).__name__} {reprlib.repr(value)}"
