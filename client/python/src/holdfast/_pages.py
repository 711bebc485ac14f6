"""The position of an iterator in a paginated read, for both clients."""

from typing import Any

from holdfast._methods import Method
from holdfast._verdicts import VerdictError
from holdfast.v1 import ledger_pb2 as pb


class Pages:
    """`request` asks for the next page. It is None after the last one."""

    def __init__(self, method: Method, request: Any) -> None:
        self._method = method
        self.request: Any | None = method.request()
        self.request.CopyFrom(request)

    def take(self, page: Any) -> Any:
        """Returns the page's items, and advances. A page may be empty without being the last."""
        assert self.request is not None
        if getattr(page, "verdict", pb.OK) != pb.OK:
            raise VerdictError(page)
        if self._method.is_stale(self.request):  # another node may serve the next page, and must not be behind this one
            self.request.min_log_index = page.log_index
        self.request.page_token = page.next_page_token
        if not page.next_page_token:
            self.request = None
        return getattr(page, self._method.items)
