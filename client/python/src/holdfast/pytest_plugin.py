"""Fixtures that pytest loads when this package is installed. Each test gets its own empty node."""

from collections.abc import Iterator

import pytest

from holdfast import Client
from holdfast.testing import Node


@pytest.fixture
def holdfast_node() -> Iterator[Node]:
    """A throwaway Holdfast node. Pass its `address` to the code under test."""
    with Node() as node:
        yield node


@pytest.fixture
def holdfast_client(holdfast_node: Node) -> Iterator[Client]:
    """A client that is connected to `holdfast_node`."""
    with Client(holdfast_node.address) as client:
        yield client
