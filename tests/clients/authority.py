"""TLS setups for the fake nodes, with certificates from `holdfast cert`."""

import dataclasses
import functools
import pathlib
import tempfile

import grpc
from harness import holdfast

from cluster import HOST

ADDRESSES = (HOST, "::1")
_DIRECTORY = tempfile.TemporaryDirectory(prefix="holdfast-authority-")  # removed at exit


@dataclasses.dataclass(frozen=True)
class Tls:
    ca_file: str  # the authority that the client trusts
    credentials: grpc.ServerCredentials  # the certificate that the nodes present


def issue(*hosts):
    """Creates an authority, and a node certificate for these hosts."""
    directory = pathlib.Path(tempfile.mkdtemp(dir=_DIRECTORY.name))
    for words in (["ca"], ["node", *hosts]):
        done = holdfast("cert", *words, "--dir", directory)
        assert done.returncode == 0, done
    pair = [(directory / f"{hosts[0]}.{suffix}").read_bytes() for suffix in ("key", "crt")]
    return Tls(str(directory / "ca.crt"), grpc.ssl_server_credentials([pair]))


@functools.cache
def trusted():
    return issue(*ADDRESSES)


def without_the_address():
    """The certificate has "localhost", which Node.js checks if it is given no host."""
    return issue("localhost", "127.0.0.2", "::2")


def from_another_authority():
    return Tls(trusted().ca_file, issue(*ADDRESSES).credentials)
