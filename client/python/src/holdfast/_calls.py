"""A method for each call of the ledger. They follow from ledger.proto, as their types do, which are made when the package is built (_calls.pyi)."""

from holdfast._methods import METHODS
from holdfast._rules import check_timeout


def _add(name, summary, make_request, begin, described):
    def call(self, request=None, /, *, timeout=None, **fields):
        check_timeout(timeout)
        return getattr(self, begin)(described, make_request(request, fields), timeout)

    names = ", ".join(field.name for field in described.request.DESCRIPTOR.fields)
    call.__name__ = name
    call.__doc__ = f"{summary} (see ledger.proto). Takes one {described.request.__name__}, or these keyword arguments: {names}."
    setattr(Calls, name, call)


class Calls:
    """Each client implements _begin and _iterate."""


for _each in METHODS:
    _add(_each.python_name, f"Calls {_each.name}", _each.message, "_begin", _each)
    if _each.selects_lines:
        _add(f"{_each.python_name}_all", f"Calls {_each.name} for all lines", _each.message_for_all, "_begin", _each)
        _add(f"{_each.python_name}_lines", f"Calls {_each.name} for one or more lines", _each.message_for_lines, "_begin", _each)
    if _each.items:
        _add(f"{_each.python_name}_iter", f"Iterates over the {_each.items} of all pages of {_each.name}", _each.message, "_iterate", _each)


class AsyncCalls(Calls):
    """The same, of a client whose _begin is to be awaited."""
