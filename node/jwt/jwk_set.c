/*
 * jwk_set.c - converts JSON Web Keys to OpenSSL keys, and verifies signatures with them. RFC 7518
 * defines the key parameters and the algorithms.
 */
#include "jwk_set.h"

#include <assert.h>
#include <jansson.h>
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <stdlib.h>

#include "base64.h"
#include "tls/secret.h"

/* The minimum comes from RFC 7518, section 3.3. The maximum limits the cost of verifying a
 * token. */
#define MIN_RSA_BITS 2048
#define MAX_RSA_BITS 8192

/* Size of a coordinate on P-521, the largest supported curve. */
#define MAX_COORDINATE_BYTES ((size_t)66)

struct jwk {
    const struct algorithm *algorithm;
    char *id;             /* `kid`; NULL if the key has none */
    struct buffer secret; /* for HMAC */
    EVP_PKEY *key;        /* for all other algorithms */
};

struct algorithm {
    const char *name;
    const char *type;              /* kty */
    const char *curve;             /* crv; NULL if the key type has no curve */
    const EVP_MD *(*digest)(void); /* NULL for EdDSA, whose digest is built in */
    bool (*parse)(const json_t *json, struct jwk *key, struct error *error);
    bool (*verify)(const struct jwk *key, struct bytes text, struct bytes signature);
    size_t bytes; /* size of an EC coordinate, or minimum size of an HMAC secret */
};

struct jwk_set {
    struct jwk keys[LIMIT_JWK_KEYS];
    size_t count;
    size_t skipped;             /* number of signing keys that cannot be used */
    struct error first_skipped; /* why the first of them was skipped */
};

/* ---- key parameters ---- */

/* Decodes the base64url member `name` and appends it to `out`. */
static bool decode_member(const json_t *json, const char *name, struct buffer *out,
                          struct error *error)
{
    const json_t *value = json_object_get(json, name);
    struct bytes text = bytes_of_string(json_string_value(value));
    return (text.len > 0 && base64_decode(out, text) && out->len > 0) ||
           error_set(error, "%s is missing or is not valid base64url", name);
}

static bool parse_bignum(const json_t *json, const char *name, BIGNUM **out, struct error *error)
{
    struct buffer bytes = {0};
    bool ok = decode_member(json, name, &bytes, error);
    if (ok && bytes.len * 8 > MAX_RSA_BITS) {
        ok = error_set(error, "%s has more than %d bits", name, MAX_RSA_BITS);
    }
    *out = ok ? BN_bin2bn(bytes.data, (int)bytes.len, NULL) : NULL;
    buffer_free(&bytes);
    return ok;
}

/* ---- key types ---- */

static bool parse_secret(const json_t *json, struct jwk *key, struct error *error)
{
    return decode_member(json, "k", &key->secret, error) &&
           (key->secret.len >= key->algorithm->bytes ||
            error_set(error, "k has %zu bytes; %s needs at least %zu", key->secret.len,
                      key->algorithm->name, key->algorithm->bytes));
}

/* Builds a public key of the OpenSSL type `kind`. Returns NULL if the parameters are invalid. */
static EVP_PKEY *make_key(const char *kind, OSSL_PARAM_BLD *parts)
{
    EVP_PKEY *key = NULL;
    OSSL_PARAM *params = OSSL_PARAM_BLD_to_param(parts);
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, kind, NULL);
    if (params == NULL || context == NULL || EVP_PKEY_fromdata_init(context) != 1 ||
        EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, params) != 1) {
        key = NULL;
    }
    EVP_PKEY_CTX_free(context);
    OSSL_PARAM_free(params);
    ERR_clear_error();
    return key;
}

static bool parse_rsa(const json_t *json, struct jwk *key, struct error *error)
{
    BIGNUM *modulus = NULL;
    BIGNUM *exponent = NULL;
    OSSL_PARAM_BLD *parts = OSSL_PARAM_BLD_new();
    bool ok = parse_bignum(json, "n", &modulus, error) && parse_bignum(json, "e", &exponent, error);
    if (ok && BN_num_bits(modulus) < MIN_RSA_BITS) {
        ok = error_set(error, "n has %d bits; RSA keys need at least %d", BN_num_bits(modulus),
                       MIN_RSA_BITS);
    }
    if (ok) {
        OSSL_PARAM_BLD_push_BN(parts, OSSL_PKEY_PARAM_RSA_N, modulus);
        OSSL_PARAM_BLD_push_BN(parts, OSSL_PKEY_PARAM_RSA_E, exponent);
        key->key = make_key("RSA", parts);
        ok = key->key != NULL || error_set(error, "n and e are not a valid RSA key");
    }
    OSSL_PARAM_BLD_free(parts);
    BN_free(modulus);
    BN_free(exponent);
    return ok;
}

/* Decodes an EC coordinate, and restores the leading zeros that some providers omit. */
static bool parse_coordinate(const json_t *json, const char *name,
                             const struct algorithm *algorithm, uint8_t *out, struct error *error)
{
    struct buffer bytes = {0};
    bool ok = decode_member(json, name, &bytes, error);
    if (ok && bytes.len > algorithm->bytes) {
        ok = error_set(error, "%s is too long for %s", name, algorithm->curve);
    }
    for (size_t i = 0; ok && i < algorithm->bytes; i++) {
        size_t zeros = algorithm->bytes - bytes.len;
        out[i] = i < zeros ? 0 : bytes.data[i - zeros];
    }
    buffer_free(&bytes);
    return ok;
}

static bool parse_ec(const json_t *json, struct jwk *key, struct error *error)
{
    const struct algorithm *algorithm = key->algorithm;
    uint8_t point[1 + 2 * MAX_COORDINATE_BYTES] = {4}; /* 4 marks an uncompressed point */
    if (!parse_coordinate(json, "x", algorithm, point + 1, error) ||
        !parse_coordinate(json, "y", algorithm, point + 1 + algorithm->bytes, error)) {
        return false;
    }
    OSSL_PARAM_BLD *parts = OSSL_PARAM_BLD_new();
    OSSL_PARAM_BLD_push_utf8_string(parts, OSSL_PKEY_PARAM_GROUP_NAME, algorithm->curve, 0);
    OSSL_PARAM_BLD_push_octet_string(parts, OSSL_PKEY_PARAM_PUB_KEY, point,
                                     1 + 2 * algorithm->bytes);
    key->key = make_key("EC", parts);
    OSSL_PARAM_BLD_free(parts);
    return key->key != NULL || error_set(error, "x and y are not a point on %s", algorithm->curve);
}

/* Reads an Ed25519 or Ed448 key (RFC 8037). */
static bool parse_edwards(const json_t *json, struct jwk *key, struct error *error)
{
    const char *curve = key->algorithm->curve;
    struct buffer x = {0};
    bool ok = decode_member(json, "x", &x, error);
    if (ok) {
        key->key = EVP_PKEY_new_raw_public_key_ex(NULL, curve, NULL, x.data, x.len);
        ok = key->key != NULL || error_set(error, "x is not an %s key", curve);
        ERR_clear_error();
    }
    buffer_free(&x);
    return ok;
}

/* ---- signatures ---- */

static bool verify_hmac(const struct jwk *key, struct bytes text, struct bytes signature)
{
    uint8_t expected[EVP_MAX_MD_SIZE];
    unsigned len = 0;
    return HMAC(key->algorithm->digest(), key->secret.data, (int)key->secret.len, text.data,
                text.len, expected, &len) != NULL &&
           secret_equal(bytes_of(expected, len), signature);
}

/* Selects PSS padding with a salt as long as the digest (RFC 7518, section 3.5). */
static bool use_pss(EVP_PKEY_CTX *context)
{
    return EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) == 1 &&
           EVP_PKEY_CTX_set_rsa_pss_saltlen(context, RSA_PSS_SALTLEN_DIGEST) == 1;
}

static bool verify_signature(const struct jwk *key, bool is_pss, struct bytes text,
                             struct bytes signature)
{
    const EVP_MD *digest = key->algorithm->digest != NULL ? key->algorithm->digest() : NULL;
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    EVP_PKEY_CTX *parameters = NULL;
    bool ok = context != NULL &&
              EVP_DigestVerifyInit(context, &parameters, digest, NULL, key->key) == 1 &&
              (!is_pss || use_pss(parameters)) &&
              EVP_DigestVerify(context, signature.data, signature.len, text.data, text.len) == 1;
    EVP_MD_CTX_free(context);
    ERR_clear_error();
    return ok;
}

static bool verify_plain(const struct jwk *key, struct bytes text, struct bytes signature)
{
    return verify_signature(key, false, text, signature);
}

static bool verify_pss(const struct jwk *key, struct bytes text, struct bytes signature)
{
    return verify_signature(key, true, text, signature);
}

/* Verifies an ECDSA signature. A JWT concatenates R and S (RFC 7518, section 3.4), whereas OpenSSL
 * expects DER. */
static bool verify_ecdsa(const struct jwk *key, struct bytes text, struct bytes signature)
{
    size_t half = key->algorithm->bytes;
    if (signature.len != 2 * half) {
        return false;
    }
    ECDSA_SIG *numbers = ECDSA_SIG_new();
    uint8_t *der = NULL;
    ECDSA_SIG_set0(numbers, BN_bin2bn(signature.data, (int)half, NULL),
                   BN_bin2bn(signature.data + half, (int)half, NULL));
    int len = i2d_ECDSA_SIG(numbers, &der);
    bool ok = len > 0 && verify_plain(key, text, bytes_of(der, (size_t)len));
    OPENSSL_free(der);
    ECDSA_SIG_free(numbers);
    return ok;
}

/* A public key without `alg` gets the first row that fits its kty and crv. */
static const struct algorithm algorithms[] = {
    {"HS256", "oct", NULL, EVP_sha256, parse_secret, verify_hmac, 32},
    {"HS384", "oct", NULL, EVP_sha384, parse_secret, verify_hmac, 48},
    {"HS512", "oct", NULL, EVP_sha512, parse_secret, verify_hmac, 64},
    {"RS256", "RSA", NULL, EVP_sha256, parse_rsa, verify_plain, 0},
    {"RS384", "RSA", NULL, EVP_sha384, parse_rsa, verify_plain, 0},
    {"RS512", "RSA", NULL, EVP_sha512, parse_rsa, verify_plain, 0},
    {"PS256", "RSA", NULL, EVP_sha256, parse_rsa, verify_pss, 0},
    {"PS384", "RSA", NULL, EVP_sha384, parse_rsa, verify_pss, 0},
    {"PS512", "RSA", NULL, EVP_sha512, parse_rsa, verify_pss, 0},
    {"ES256", "EC", "P-256", EVP_sha256, parse_ec, verify_ecdsa, 32},
    {"ES384", "EC", "P-384", EVP_sha384, parse_ec, verify_ecdsa, 48},
    {"ES512", "EC", "P-521", EVP_sha512, parse_ec, verify_ecdsa, MAX_COORDINATE_BYTES},
    {"EdDSA", "OKP", "Ed25519", NULL, parse_edwards, verify_plain, 0},
    {"EdDSA", "OKP", "Ed448", NULL, parse_edwards, verify_plain, 0},
};

bool jwk_verify(const struct jwk *key, struct bytes text, struct bytes signature)
{
    return key->algorithm->verify(key, text, signature);
}

/* ---- the set ---- */

static bool has_text(const json_t *object, const char *name, const char *expected)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text != NULL && strcmp(text, expected) == 0;
}

/* Returns the key's algorithm. Returns NULL and sets `error` if no supported algorithm fits. */
static const struct algorithm *algorithm_of(const json_t *key, struct error *error)
{
    bool is_named = json_object_get(key, "alg") != NULL;
    if (!is_named && has_text(key, "kty", "oct")) {
        error_set(error, "a shared secret needs an alg: HS256, HS384 or HS512");
        return NULL;
    }
    /* This error applies if no row fits. The loop may replace it with a more specific one. */
    error_set(error, is_named ? "its alg is not supported" : "its kty or crv is not supported");
    for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
        const struct algorithm *row = &algorithms[i];
        if (is_named && !has_text(key, "alg", row->name)) {
            continue;
        }
        if (has_text(key, "kty", row->type) &&
            (row->curve == NULL || has_text(key, "crv", row->curve))) {
            return row;
        }
        if (is_named) {
            error_set(error, "alg %s needs kty %s%s%s", row->name, row->type,
                      row->curve != NULL ? " and crv " : "", row->curve != NULL ? row->curve : "");
        }
    }
    return NULL;
}

static void free_key(struct jwk *key)
{
    secret_free(&key->secret);
    EVP_PKEY_free(key->key);
    free(key->id);
}

static bool parse_key(const json_t *json, struct jwk *key, struct error *error)
{
    const char *id = json_string_value(json_object_get(json, "kid"));
    key->algorithm = algorithm_of(json, error);
    key->id = id != NULL ? memory_strdup(id) : NULL;
    return key->algorithm != NULL && key->algorithm->parse(json, key, error);
}

/* Returns true unless the key's optional `key_ops` or `use` reserves it for another purpose. */
static bool is_for_signatures(const json_t *key)
{
    const json_t *operations = json_object_get(key, "key_ops");
    bool may_verify = !json_is_array(operations);
    for (size_t i = 0; i < json_array_size(operations); i++) {
        const char *name = json_string_value(json_array_get(operations, i));
        may_verify |= name != NULL && (strcmp(name, "verify") == 0 || strcmp(name, "sign") == 0);
    }
    const char *use = json_string_value(json_object_get(key, "use"));
    return may_verify && (use == NULL || strcmp(use, "sig") == 0);
}

/* Checks that the key added last is distinguishable from the others. If two keys had the same id
 * and algorithm, it would be ambiguous which one verifies a token. */
static bool check_id(const struct jwk_set *set, struct error *error)
{
    const struct jwk *added = &set->keys[set->count - 1];
    for (size_t i = 0; i + 1 < set->count; i++) {
        const struct jwk *other = &set->keys[i];
        if (other->id == NULL || added->id == NULL) {
            return error_set(error, "each key needs a kid if the set has several keys");
        }
        if (strcmp(other->id, added->id) == 0 &&
            strcmp(other->algorithm->name, added->algorithm->name) == 0) {
            return error_set(error, "duplicate kid");
        }
    }
    return true;
}

/* Adds a key to the set. An unusable key is skipped, and the others stay usable (RFC 7517, section
 * 5). */
static bool add_key(struct jwk_set *set, const json_t *json, size_t key_index, struct error *error)
{
    struct jwk key = {0};
    struct error why;
    if (!parse_key(json, &key, &why)) {
        free_key(&key);
        if (set->skipped++ == 0) {
            error_set(&set->first_skipped, "keys[%zu]: %s", key_index, why.text);
        }
        return true;
    }
    if (set->count == LIMIT_JWK_KEYS) {
        free_key(&key);
        return error_set(error, "it has more than %d keys", LIMIT_JWK_KEYS);
    }
    set->keys[set->count++] = key;
    return check_id(set, error) || error_wrap(error, "keys[%zu]", key_index);
}

static bool parse_keys(const json_t *root, struct jwk_set *set, struct error *error)
{
    const json_t *keys = json_object_get(root, "keys");
    if (!json_is_array(keys)) {
        return error_set(error, "not a JWK set: expected an object with a `keys` array (RFC 7517)");
    }
    for (size_t i = 0; i < json_array_size(keys); i++) {
        const json_t *json = json_array_get(keys, i);
        if (is_for_signatures(json) && !add_key(set, json, i, error)) {
            return false;
        }
    }
    return set->count > 0 || error_set(error, "no usable signing key%s%s",
                                       set->skipped > 0 ? ": " : "", set->first_skipped.text);
}

struct jwk_set *jwk_set_read(struct bytes text, struct error *error)
{
    json_error_t why;
    if (text.len > LIMIT_JWK_SET_BYTES) {
        error_set(error, "the file is larger than %u bytes", LIMIT_JWK_SET_BYTES);
        return NULL;
    }
    json_t *root = json_loadb((const char *)text.data, text.len, JSON_REJECT_DUPLICATES, &why);
    if (root == NULL) {
        error_set(error, "invalid JSON on line %d: %s", why.line, why.text);
        return NULL;
    }
    struct jwk_set *set = memory_zalloc(sizeof *set);
    bool ok = parse_keys(root, set, error);
    json_decref(root);
    if (!ok) {
        jwk_set_free(set);
        return NULL;
    }
    return set;
}

void jwk_set_free(struct jwk_set *set)
{
    if (set == NULL) {
        return;
    }
    for (size_t i = 0; i < set->count; i++) {
        free_key(&set->keys[i]);
    }
    free(set);
}

size_t jwk_set_count(const struct jwk_set *set)
{
    return set->count;
}

size_t jwk_set_skipped(const struct jwk_set *set, const char **first_reason)
{
    *first_reason = set->first_skipped.text;
    return set->skipped;
}

const struct jwk *jwk_set_find(const struct jwk_set *set, const char *id, const char *algorithm)
{
    for (size_t i = 0; i < set->count; i++) {
        const struct jwk *key = &set->keys[i];
        /* Match by id. If the token or the key has no id, the key matches only if it is the only
         * key in the set. */
        bool both_have_ids = id != NULL && key->id != NULL;
        bool is_named = both_have_ids ? strcmp(key->id, id) == 0 : set->count == 1;
        if (is_named && strcmp(key->algorithm->name, algorithm) == 0) {
            return key;
        }
    }
    return NULL;
}
