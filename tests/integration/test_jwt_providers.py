#!/usr/bin/python3
"""JWK sets and tokens in the shapes that Keycloak, Entra ID, Auth0 and Kubernetes publish."""

import base64
import json
import secrets
import subprocess
import time
import uuid

import harness  # isort: skip  (first: it finds grpcio and the stubs)
import grpc
from cryptography.hazmat.primitives import hashes, hmac, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, padding, rsa, utils
from harness import WORK, holdfast, seconds

from cluster import Stubs, history_of, set_stock

RSA_KEY = rsa.generate_private_key(65537, 2048)
CURVES = {"256": ("P-256", ec.SECP256R1()), "384": ("P-384", ec.SECP384R1()), "512": ("P-521", ec.SECP521R1())}


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def encode_number(number, size=None):
    return encode(number.to_bytes(size or (number.bit_length() + 7) // 8, "big"))


class Key:
    """A signing key. `jwk` has its public members and `kid`; providers differ in what they add."""

    def __init__(self, algorithm):
        self.algorithm = "EdDSA" if algorithm.startswith("Ed") else algorithm
        self.jwk = {"kid": secrets.token_urlsafe(20)}
        if algorithm.startswith("Ed"):
            self.key = (ed448.Ed448PrivateKey if algorithm == "Ed448" else ed25519.Ed25519PrivateKey).generate()
            raw = self.key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)
            self.jwk |= {"kty": "OKP", "crv": algorithm, "x": encode(raw)}
        elif algorithm.startswith("ES"):
            name, curve = CURVES[algorithm[2:]]
            self.key, self.size = ec.generate_private_key(curve), (curve.key_size + 7) // 8
            point = self.key.public_key().public_numbers()
            self.jwk |= {"kty": "EC", "crv": name, "x": encode_number(point.x, self.size)}
            self.jwk["y"] = encode_number(point.y, self.size)
        elif algorithm.startswith("HS"):
            self.key = secrets.token_bytes(64)
            self.jwk |= {"kty": "oct", "k": encode(self.key)}
        else:
            self.key = RSA_KEY
            self.jwk |= {"kty": "RSA", "n": encode_number(RSA_KEY.public_key().public_numbers().n), "e": "AQAB"}

    def published(self):
        return self.jwk | {"use": "sig", "alg": self.algorithm}

    def sign(self, algorithm, text):
        if algorithm == "EdDSA":
            return self.key.sign(text)
        digest = getattr(hashes, f"SHA{algorithm[2:]}")()
        if algorithm.startswith("HS"):
            mac = hmac.HMAC(self.key, digest)
            mac.update(text)
            return mac.finalize()
        if algorithm.startswith("ES"):
            numbers = utils.decode_dss_signature(self.key.sign(text, ec.ECDSA(digest)))
            return b"".join(number.to_bytes(self.size, "big") for number in numbers)
        pss = padding.PSS(padding.MGF1(digest), digest.digest_size)
        return self.key.sign(text, pss if algorithm.startswith("PS") else padding.PKCS1v15(), digest)

    def token(self, claims, algorithm=None, **more_header):
        algorithm = algorithm or self.algorithm
        now = int(time.time())
        header = {"alg": algorithm, "typ": "JWT", "kid": self.jwk["kid"]} | more_header
        parts = (header, {"iat": now, "exp": now + 3600} | claims)
        texts = (json.dumps(part, separators=(",", ":"), ensure_ascii=False) for part in parts)
        text = ".".join(encode(each.encode()) for each in texts)
        return f"{text}.{encode(self.sign(algorithm, text.encode()))}"


class Providers(harness.TestCase):
    def start(self, keys, *options, user="stock-keepers"):
        """Starts a node that trusts these keys, and gives one user the role stock."""
        directory = WORK.new("jwt")
        admin = secrets.token_urlsafe(32)
        (directory / "admin").touch(0o600)
        (directory / "admin").write_text(admin)
        (directory / "keys").write_text(json.dumps({"keys": keys}))
        flags = ("--access", "on", "--admin-token", directory / "admin", "--jwt-keys", directory / "keys", *options)
        cluster = self.new_cluster(1, flags=flags)
        self.node = cluster.nodes[0]
        self.node.token = admin
        cluster.start()
        result = holdfast(
            "user", "set", user, "stock", endpoints=cluster.endpoints, environment={"HOLDFAST_TOKEN": admin}
        )
        self.assertEqual(result.returncode, 0, result)

    def write(self, token):
        """Returns the actor that the history records for a command with this token, or the status of its refusal."""
        stubs = Stubs(self.node.client_address, token=token)
        self.addCleanup(stubs.close)
        sku = secrets.token_hex(8)
        try:
            stubs.ledger.SetStock(set_stock(sku, 1), timeout=seconds(10))
        except grpc.RpcError as error:
            return error.code().name
        return history_of(self.node.stubs, sku)[0].actor

    def assert_warns(self, words):
        messages = [entry["message"] for entry in self.node.log_events("access")]
        self.assertTrue(any(words in message for message in messages), messages)

    def test_an_audience_that_is_not_configured_is_refused(self):
        key = Key("RS256")
        self.start([key.published()], user="ann")
        self.assertEqual(self.write(key.token({"sub": "ann", "aud": "wiki"})), "UNAUTHENTICATED")
        self.assertEqual(self.write(key.token({"sub": "ann", "aud": ["wiki", "mail"]})), "UNAUTHENTICATED")
        self.assertEqual(self.write(key.token({"sub": "ann"})), "ann")
        self.assert_warns("--jwt-audience is not set")

    def test_an_issuer_that_is_not_configured_is_refused(self):
        key = Key("RS256")
        self.start([key.published()], user="ann")
        self.assertEqual(self.write(key.token({"sub": "ann", "iss": "another-tenant"})), "UNAUTHENTICATED")
        self.assertEqual(self.write(key.token({"sub": "ann"})), "ann")
        self.assert_warns("--jwt-issuer is not set")

    def test_the_audience_check_can_be_turned_off(self):
        key = Key("RS256")
        self.start([key.published()], "--jwt-any-audience", "on", user="ann")
        self.assertEqual(self.write(key.token({"sub": "ann", "aud": "wiki"})), "ann")
        self.assert_warns("--jwt-any-audience is on")
        both = [*map(str, self.node.command()), "--jwt-audience", "holdfast"]
        result = subprocess.run(both, capture_output=True, text=True, timeout=seconds(20), check=False)
        self.assertIn("conflicts with", result.stderr)

    def test_every_algorithm(self):
        names = [family + bits for family in ("RS", "PS", "ES", "HS") for bits in CURVES] + ["Ed25519", "Ed448"]
        keys = [Key(name) for name in names]
        self.start([key.published() for key in keys], user="ann")
        for key in keys:
            token = key.token({"sub": "ann"})
            self.assertEqual(self.write(token), "ann", key.algorithm)
            forged = key.token({"sub": "eve"}).rsplit(".", 1)[0] + "." + token.rsplit(".", 1)[1]
            self.assertEqual(self.write(forged), "UNAUTHENTICATED", key.algorithm)

    def test_keycloak(self):
        key, pss, encryption = Key("RS256"), Key("PS256"), Key("RS256")
        unknown = {"kid": "k1", "kty": "EC", "alg": "ES256K", "use": "sig", "crv": "secp256k1", "x": "AQ", "y": "AQ"}
        keys = [encryption.jwk | {"use": "enc", "alg": "RSA-OAEP"}, unknown, pss.published(), key.published()]
        claims = {
            "iss": "https://login.shop.example/realms/shop",
            "aud": ["holdfast", "account"],
            "sub": str(uuid.uuid4()),
            "typ": "Bearer",
            "azp": "back-office",
            "preferred_username": "ann",
            "realm_access": {"roles": ["offline_access", "default-roles-shop", "stock-keepers"]},
            "resource_access": {"account": {"roles": ["manage-account", "view-profile"]}},
        }
        options = ("--jwt-issuer", claims["iss"], "--jwt-audience", "holdfast")
        self.start(keys, *options)
        self.assert_warns("skipped 1 of the signing keys, starting with keys[1]")
        self.assertEqual(self.write(key.token(claims)), claims["sub"])
        self.assertEqual(self.write(pss.token(claims)), claims["sub"])
        self.assertEqual(self.write(encryption.token(claims)), "UNAUTHENTICATED")
        without_subject = {name: value for name, value in claims.items() if name != "sub"}
        self.assertEqual(self.write(key.token(without_subject)), "UNAUTHENTICATED", "the client lacks the sub mapper")

        role_claims = ("--jwt-role-claims", "groups, resource_access.holdfast.roles")
        self.start(keys, *options, *role_claims, "--jwt-user-claim", "preferred_username")
        self.assertEqual(self.write(key.token(claims)), "PERMISSION_DENIED")
        claims["resource_access"]["holdfast"] = {"roles": ["stock-keepers"]}
        self.assertEqual(self.write(key.token(claims)), "ann")

    def test_entra_id(self):
        key, tenant, application = Key("RS256"), uuid.uuid4(), str(uuid.uuid4())
        issuer = f"https://login.microsoftonline.com/{tenant}/v2.0"
        published = key.jwk | {"use": "sig", "x5t": key.jwk["kid"], "x5c": ["MIIC"], "issuer": issuer}
        self.start(
            [Key("RS256").jwk | {"use": "sig"}, published], "--jwt-issuer", issuer, "--jwt-audience", application
        )
        claims = {
            "aud": application,
            "iss": issuer,
            "nbf": int(time.time()),
            "sub": secrets.token_urlsafe(32),
            "tid": str(tenant),
            "ver": "2.0",
            "roles": [*(f"Reports.Read.{number}" for number in range(150)), "stock-keepers"],
        }
        self.assertEqual(self.write(key.token(claims)), claims["sub"])
        self.assertEqual(self.write(key.token(claims, "PS256")), "UNAUTHENTICATED", "a key has one algorithm")
        other_tenant = {"iss": issuer.replace(str(tenant), str(uuid.uuid4()))}
        self.assertEqual(self.write(key.token(claims | other_tenant)), "UNAUTHENTICATED")

    def test_entra_id_version_1_with_groups(self):
        """A new application gets these tokens by default. They list up to 200 groups, and beyond that none."""
        key, tenant, audience = Key("RS256"), uuid.uuid4(), f"api://{uuid.uuid4()}"
        groups = [str(uuid.uuid4()) for _ in range(200)]
        claims = {
            "aud": audience,
            "iss": f"https://sts.windows.net/{tenant}/",
            "nbf": int(time.time()),
            "aio": base64.b64encode(secrets.token_bytes(96)).decode(),
            "amr": ["pwd", "mfa"],
            "appid": str(uuid.uuid4()),
            "name": "Zoë Müller",
            "oid": str(uuid.uuid4()),
            "rh": secrets.token_urlsafe(42),
            "scp": "user_impersonation",
            "sub": secrets.token_urlsafe(32),
            "tid": str(tenant),
            "upn": "zoe@shop.example",
            "ver": "1.0",
        }
        options = ("--jwt-issuer", claims["iss"], "--jwt-audience", audience, "--jwt-user-claim", "oid")
        self.start([key.jwk | {"use": "sig"}], *options, "--jwt-role-claims", "groups", user=groups[0])

        def write(more):
            return self.write(key.token(claims | more, x5t=key.jwk["kid"]))

        self.assertEqual(write({"groups": groups[:120]}), claims["oid"])
        self.assertEqual(write({"groups": groups}), "UNAUTHENTICATED", "the token exceeds the size limit")
        source = {"endpoint": f"https://graph.invalid/{tenant}/users/{claims['oid']}/getMemberObjects"}
        overage = {"_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": source}}
        self.assertEqual(write(overage), "PERMISSION_DENIED")

    def test_auth0(self):
        key, audience, roles = Key("RS256"), "https://stock.shop.example/", "https://shop.example/roles"
        self.start([key.published()], "--jwt-audience", audience, "--jwt-role-claims", f"permissions,{roles}")
        claims = {"sub": "auth0|64f1c2d9a8b34e57", "aud": [audience, "https://shop.eu.auth0.com/userinfo"]}
        self.assertEqual(self.write(key.token(claims | {"permissions": []})), "PERMISSION_DENIED")
        self.assertEqual(self.write(key.token(claims | {"permissions": ["stock-keepers"]})), claims["sub"])
        self.assertEqual(self.write(key.token(claims | {roles: ["stock-keepers"]})), claims["sub"])
        machine = {"sub": f"{secrets.token_hex(16)}@clients", "aud": audience, "permissions": ["stock-keepers"]}
        self.assertEqual(self.write(key.token(machine, typ="at+jwt")), machine["sub"], "the profile of RFC 9068")

    def test_kubernetes(self):
        key, issuer = Key("ES256"), "https://kubernetes.default.svc.cluster.local"
        claims = {
            "aud": ["holdfast"],
            "iss": issuer,
            "kubernetes.io": {"namespace": "shop", "serviceaccount": {"name": "orders", "uid": str(uuid.uuid4())}},
            "sub": "system:serviceaccount:shop:orders",
        }
        options = ("--jwt-issuer", issuer, "--jwt-audience", "holdfast")
        self.start([key.published()], *options, user=claims["sub"])
        self.assertEqual(self.write(key.token(claims)), claims["sub"])
        self.assertEqual(self.write(key.token(claims | {"aud": [issuer]})), "UNAUTHENTICATED")
        role_claims = ("--jwt-role-claims", "kubernetes.io.namespace")
        self.start([key.published()], *options, *role_claims, user="shop")
        self.assertEqual(self.write(key.token(claims)), claims["sub"])


if __name__ == "__main__":
    harness.main()
