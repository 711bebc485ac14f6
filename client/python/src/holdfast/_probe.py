"""Verifies the address in a leader hint, for both clients.

The probe is a health check without credentials: the wrong node refuses it, and the right one confirms its cluster.
"""

import grpc

from holdfast._places import Probe, Report
from holdfast._rules import End

TIMEOUT = 3.0  # seconds
HEALTH = "/grpc.health.v1.Health/Check"


def verifies(probe: Probe, health: End) -> bool:
    """Whether the result of the health check shows that the target is reachable and is the hinted node."""
    cluster = Report.of(health.metadata).cluster
    return health.code is grpc.StatusCode.OK and (probe.target.given or (bool(cluster) and probe.identity.startswith(cluster)))
