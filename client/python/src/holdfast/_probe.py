"""Verifies the address in a leader hint, for both clients. No I/O: `steps` yields requests and is sent their results.

The probe is a health check without credentials: the wrong node refuses it, and the right one confirms its cluster.
Older nodes neither send an identity with the hint nor confirm one, so their Status is read.
"""

import re
from collections.abc import Generator
from dataclasses import dataclass

import grpc

from holdfast._places import Probe, Report, guard
from holdfast._rules import End

TIMEOUT = 3.0  # seconds, for each step
_HEALTH = "/grpc.health.v1.Health/Check"
_STATUS = "/holdfast.v1.Cluster/Status"


@dataclass(frozen=True)
class Question:
    """A request with an empty body. The `reply` of its End is the body of the answer."""

    address: str
    path: str
    metadata: list[tuple[str, str]]
    needs_token: bool


def steps(probe: Probe) -> Generator[Question, End, None]:
    """Sets `probe.is_verified` if the target is reachable and is the hinted node."""
    if not probe.target.given and not probe.identity:
        probe.identity = yield from _cluster_of(probe.source.address)
        if not probe.identity:
            return
    health = yield Question(probe.target.address, _HEALTH, guard(probe.identity, probe.retired), needs_token=False)
    if health.code is not grpc.StatusCode.OK:
        return
    if probe.target.given:
        probe.is_verified = True
        return
    cluster = Report.of(health.metadata).cluster or (yield from _cluster_of(probe.target.address))
    probe.is_verified = bool(cluster) and probe.identity.startswith(cluster)


def _cluster_of(address: str) -> Generator[Question, End, str]:
    status = yield Question(address, _STATUS, [], needs_token=True)
    # The nodes that need this write the cluster id first: field 1, 16 digits.
    found = re.match(rb"\x0a\x10([0-9a-f]{16})", status.reply or b"")
    return found[1].decode() if found else ""
