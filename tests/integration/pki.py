"""Certificates in the shapes that other CAs issue by default: Vault's PKI engine and cert-manager."""

import datetime
import ipaddress
import itertools

import harness  # isort: skip  (first: it finds grpcio)
import grpc
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

SERVER = ExtendedKeyUsageOID.SERVER_AUTH
CLIENT = ExtendedKeyUsageOID.CLIENT_AUTH
KEY_USAGES = (
    "digital_signature",
    "content_commitment",
    "key_encipherment",
    "data_encipherment",
    "key_agreement",
    "key_cert_sign",
    "crl_sign",
    "encipher_only",
    "decipher_only",
)

_numbers = itertools.count(1)


def _alternative_name(host):
    try:
        return x509.IPAddress(ipaddress.ip_address(host))
    except ValueError:
        return x509.DNSName(host)


def expiry_of(path):
    certificate = x509.load_pem_x509_certificate(path.read_bytes())
    return getattr(certificate, "not_valid_after_utc", None) or certificate.not_valid_after  # before cryptography 42


class Certificate:
    """A certificate and its key, in files. `path` has no chain, like the `ca.crt` that both tools hand out."""

    def __init__(self, issuer, name, key_usages, hosts=(), usages=(), days=30):
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)] if name else [])
        now = datetime.datetime.now(datetime.UTC).replace(microsecond=0)
        self.starts = now - datetime.timedelta(seconds=30)
        self.expires = now + datetime.timedelta(days=days)
        signer = issuer or self
        builder = (
            x509.CertificateBuilder()
            .subject_name(self.subject)
            .issuer_name(signer.subject)
            .public_key(self.key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(self.starts)
            .not_valid_after(self.expires)
            .add_extension(x509.KeyUsage(**{usage: usage in key_usages for usage in KEY_USAGES}), True)
            .add_extension(x509.BasicConstraints("key_cert_sign" in key_usages, None), True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(self.key.public_key()), False)
            .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.key.public_key()), False)
        )
        if hosts:
            builder = builder.add_extension(x509.SubjectAlternativeName(map(_alternative_name, hosts)), not name)
        if usages:
            builder = builder.add_extension(x509.ExtendedKeyUsage(usages), False)
        self.pem = builder.sign(signer.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
        self.chain = self.pem + issuer.chain if issuer else b""  # without the root
        self.directory = issuer.directory if issuer else harness.WORK.new("pki")
        number = next(_numbers)
        self.path = self.directory / f"{number}.crt"
        self.chain_path = self.directory / f"{number}.chain"
        self.key_path = self.directory / f"{number}.key"
        self.path.write_bytes(self.pem)
        self.chain_path.write_bytes(self.chain)
        self.key_path.touch(0o600)
        self.key_path.write_bytes(
            self.key.private_bytes(
                serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
            )
        )

    def credentials(self, trusted):
        """Returns gRPC credentials that present this certificate and trust the given CA."""
        return grpc.ssl_channel_credentials(trusted.pem, self.key_path.read_bytes(), self.chain)


class Authority(Certificate):
    """A root CA, or an intermediate CA of `issuer`."""

    def __init__(self, name, issuer=None, days=365):
        super().__init__(issuer, name, ("key_cert_sign", "crl_sign"), days=days)

    def vault(self, name, *hosts, days=30):
        """A default Vault role allows both usages, and repeats the common name as a DNS name."""
        key_usages = ("digital_signature", "key_agreement", "key_encipherment")
        return Certificate(self, name, key_usages, (name, *hosts), (SERVER, CLIENT), days)

    def cert_manager(self, *hosts, usages=(SERVER, CLIENT), days=90):
        """A cert-manager Certificate without commonName has an empty subject and critical alternative names."""
        return Certificate(self, None, ("digital_signature", "key_encipherment"), hosts, usages, days)
