"""A method for each call of the ledger. They follow from ledger.proto, as their types do, which are made when the package is built (_calls.pyi)."""

from holdfast._methods import METHODS


def _method(described):
    def call(self, request=None, /, *, timeout=None, **fields):
        return self._begin(described, described.message(request, fields), timeout)

    names = ", ".join(field.name for field in described.request.DESCRIPTOR.fields)
    call.__name__ = described.python_name
    call.__doc__ = f"Calls {described.name} (see ledger.proto). Takes one {described.request.__name__}, or these keyword arguments: {names}."
    return call


class Calls:
    """What _begin makes of a call is the client's."""


for _described in METHODS:
    setattr(Calls, _described.python_name, _method(_described))


class AsyncCalls(Calls):
    """The same, of a client whose _begin is to be awaited."""
