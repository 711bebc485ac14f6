/*
 * jwt.c - parses and validates a JWT. A token consists of a header, a payload and a signature,
 * encoded in base64url and separated by dots (RFC 7515, section 7.1).
 *
 * The payload is not parsed until the signature has been verified.
 */
#include "jwt.h"

#include <inttypes.h>
#include <jansson.h>
#include <math.h>

#include "base64.h"
#include "jwk_set.h"

struct parts {
    struct bytes header;
    struct bytes payload;
    struct bytes signature;
    struct bytes signed_text; /* the header, the dot and the payload */
};

/* Splits a token at its dots. Returns false unless there are exactly three parts. */
static bool split(struct bytes token, struct parts *parts)
{
    const uint8_t *end = token.data + token.len;
    const uint8_t *first = token.len > 0 ? memchr(token.data, '.', token.len) : NULL;
    const uint8_t *second =
        first != NULL ? memchr(first + 1, '.', (size_t)(end - first - 1)) : NULL;
    if (second == NULL || memchr(second + 1, '.', (size_t)(end - second - 1)) != NULL) {
        return false;
    }
    parts->header = bytes_of(token.data, (size_t)(first - token.data));
    parts->payload = bytes_of(first + 1, (size_t)(second - first - 1));
    parts->signature = bytes_of(second + 1, (size_t)(end - second - 1));
    parts->signed_text = bytes_of(token.data, (size_t)(second - token.data));
    return true;
}

bool jwt_has_format(struct bytes token)
{
    struct parts parts;
    return split(token, &parts);
}

/* Decodes the header or the payload. Returns NULL if it is not a JSON object. */
static json_t *read_part(struct bytes part)
{
    struct buffer text = {0};
    json_t *object = NULL;
    if (base64_decode(&text, part)) {
        object = json_loadb((const char *)text.data, text.len, JSON_REJECT_DUPLICATES, NULL);
    }
    buffer_free(&text);
    if (!json_is_object(object)) {
        json_decref(object);
        return NULL;
    }
    return object;
}

/* ---- the signature ---- */

static bool verify_signature(const struct jwk_set *keys, const struct parts *parts,
                             struct error *error)
{
    json_t *header = read_part(parts->header);
    const char *algorithm = json_string_value(json_object_get(header, "alg"));
    const char *id = json_string_value(json_object_get(header, "kid"));
    struct buffer signature = {0};
    bool ok = false;
    if (algorithm == NULL) {
        error_set(error, "its header is malformed");
    } else if (json_object_get(header, "crit") != NULL) {
        error_set(error, "its header has `crit`, which is not supported");
    } else {
        const struct jwk *key = jwk_set_find(keys, id, algorithm);
        ok = key != NULL && base64_decode(&signature, parts->signature) &&
             jwk_verify(key, parts->signed_text, buffer_bytes(&signature));
        if (!ok) {
            error_set(error,
                      key == NULL ? "no key matches its kid and alg" : "its signature is invalid");
        }
    }
    buffer_free(&signature);
    json_decref(header);
    return ok;
}

/* ---- the claims ---- */

/* Finds a claim by its path. Keys may contain dots themselves, as "https://shop.example/roles" and
 * "kubernetes.io" do, so each dot is tried as a separator in turn. Returns NULL if the claim is
 * absent. */
static const json_t *find_claim(const json_t *object, struct bytes path)
{
    const char *text = (const char *)path.data;
    size_t key_at = 0; /* start of the part of the path that is still to be found in `object` */
    for (size_t i = 0; i < path.len; i++) {
        if (i == key_at) {
            /* First try the whole rest of the path as one key. */
            const json_t *whole = json_object_getn(object, text + i, path.len - i);
            if (whole != NULL) {
                return whole;
            }
        }
        /* At a dot, descend if the text since key_at names a nested object. Otherwise the dot is
         * part of a longer key. */
        const json_t *inner =
            text[i] == '.' ? json_object_getn(object, text + key_at, i - key_at) : NULL;
        if (json_is_object(inner)) {
            object = inner;
            key_at = i + 1;
        }
    }
    return NULL;
}

static struct bytes text_of(const json_t *value)
{
    return bytes_of(json_string_value(value), json_string_length(value));
}

static bool is_name(struct bytes name)
{
    return name.len > 0 && name.len <= LIMIT_ID_BYTES && bytes_is_text(name);
}

static bool read_user(const json_t *payload, const struct jwt_rules *rules,
                      struct jwt_claims *claims, struct error *error)
{
    const char *path = rules->user_claim != NULL ? rules->user_claim : JWT_DEFAULT_USER_CLAIM;
    struct bytes name = text_of(find_claim(payload, bytes_of_string(path)));
    if (!is_name(name)) {
        return error_set(error, "its user claim (%.100s) is not a string of 1 to %d bytes", path,
                         LIMIT_ID_BYTES);
    }
    memcpy(claims->subject, name.data, name.len);
    claims->subject[name.len] = '\0';
    return true;
}

/* Adds a role to the claims. A role grants the rights of the Holdfast user with the same name. A
 * role that is not a valid user name is therefore assumed to belong to another application, and is
 * ignored. */
static bool add_role(struct bytes name, struct jwt_claims *claims, struct error *error)
{
    if (!is_name(name)) {
        return true;
    }
    if (claims->role_count == LIMIT_JWT_ROLES ||
        name.len >= sizeof claims->role_names - claims->role_bytes) {
        return error_set(error, "it has more than %d roles, or more than %d bytes of them",
                         LIMIT_JWT_ROLES, LIMIT_TOKEN_BYTES);
    }
    claims->role_offsets[claims->role_count++] = (uint32_t)claims->role_bytes;
    memcpy(claims->role_names + claims->role_bytes, name.data, name.len);
    claims->role_bytes += name.len;
    claims->role_names[claims->role_bytes++] = '\0';
    return true;
}

/* Adds the roles in one claim, which is a string or an array of strings. */
static bool read_role_claim(const json_t *payload, struct bytes path, struct jwt_claims *claims,
                            struct error *error)
{
    const json_t *claim = find_claim(payload, path);
    size_t count = 0;
    if (json_is_array(claim)) {
        count = json_array_size(claim);
    } else if (claim != NULL && !json_is_null(claim)) {
        count = 1;
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *role = json_is_array(claim) ? json_array_get(claim, i) : claim;
        if (!json_is_string(role)) {
            return error_set(error, "its role claim (%.*s) is not a string or a list of strings",
                             bytes_shown_len(path, 100), (const char *)path.data);
        }
        if (!add_role(text_of(role), claims, error)) {
            return false;
        }
    }
    return true;
}

static bool read_roles(const json_t *payload, const struct jwt_rules *rules,
                       struct jwt_claims *claims, struct error *error)
{
    const char *rest = rules->role_claims != NULL ? rules->role_claims : JWT_DEFAULT_ROLE_CLAIMS;
    while (*rest != '\0') {
        size_t len = strcspn(rest, ",");
        if (!read_role_claim(payload, bytes_trim(bytes_of(rest, len)), claims, error)) {
            return false;
        }
        rest += len;
        if (*rest == ',') {
            rest++;
        }
    }
    return true;
}

/* Reads a time in seconds since 1970, which may have a fraction (RFC 7519, section 2). Returns
 * false if it is not a number or is out of range. */
static bool read_time(const json_t *claim, int64_t *out)
{
    double seconds = json_number_value(claim);
    *out = json_is_number(claim) && fabs(seconds) < LIMIT_TIME_MS / 1000.0 ? (int64_t)seconds : 0;
    return *out > 0;
}

static bool check_times(const json_t *payload, int64_t now_s, struct jwt_claims *claims,
                        struct error *error)
{
    const json_t *not_before = json_object_get(payload, "nbf");
    int64_t not_before_s = 0;
    if (!read_time(json_object_get(payload, "exp"), &claims->expires_s)) {
        return error_set(error, "it has no expiration time (exp)");
    }
    claims->expires_s += JWT_MARGIN_S;
    /* expires_s now includes the margin for clock skew. The message reports the time since `exp`
     * itself. */
    if (now_s >= claims->expires_s) {
        return error_set(error, "it expired %" PRId64 " s ago: get a new one",
                         now_s - claims->expires_s + JWT_MARGIN_S);
    }
    if (not_before != NULL && !read_time(not_before, &not_before_s)) {
        return error_set(error, "its not-before claim (nbf) is not a valid time");
    }
    return not_before_s <= now_s + JWT_MARGIN_S || error_set(error, "it is not valid yet (nbf)");
}

/* Returns true if the claim is the string `wanted`, or an array that contains it. */
static bool claim_contains(const json_t *claim, const char *wanted)
{
    if (!json_is_array(claim)) {
        return json_is_string(claim) && strcmp(json_string_value(claim), wanted) == 0;
    }
    for (size_t i = 0; i < json_array_size(claim); i++) {
        const char *name = json_string_value(json_array_get(claim, i));
        if (name != NULL && strcmp(name, wanted) == 0) {
            return true;
        }
    }
    return false;
}

static bool check_issuer_and_audience(const json_t *payload, const struct jwt_rules *rules,
                                      struct error *error)
{
    const json_t *issuer = json_object_get(payload, "iss");
    /* Some providers sign the tokens of all their tenants with the same keys. */
    if (rules->issuer == NULL && issuer != NULL) {
        return error_set(error, "it names an issuer (iss), and this node has none configured. Set "
                                "--jwt-issuer on the nodes");
    }
    if (rules->issuer != NULL && !claim_contains(issuer, rules->issuer)) {
        return error_set(error, "its issuer (iss) does not match");
    }
    const json_t *audience = json_object_get(payload, "aud");
    if (rules->audience != NULL) {
        return claim_contains(audience, rules->audience) ||
               error_set(error, "its audience (aud) does not match");
    }
    /* RFC 7519, section 4.1.3, requires refusing a token that is meant for another audience. */
    return audience == NULL || rules->any_audience ||
           error_set(error, "it names an audience (aud), and this node has none configured. Set "
                            "--jwt-audience on the nodes");
}

enum jwt_outcome jwt_read(const struct jwk_set *keys, const struct jwt_rules *rules,
                          struct bytes token, int64_t now_s, struct jwt_claims *claims,
                          struct error *error)
{
    struct parts parts;
    *claims = (struct jwt_claims){.role_count = 0};
    if (token.len > LIMIT_TOKEN_BYTES || !split(token, &parts)) {
        error_set(error, "it is not a JWT, or is longer than %d bytes", LIMIT_TOKEN_BYTES);
        return JWT_UNVERIFIED;
    }
    if (!verify_signature(keys, &parts, error)) {
        return JWT_UNVERIFIED;
    }
    json_t *payload = read_part(parts.payload);
    bool ok = payload != NULL || error_set(error, "its payload is not a JSON object");
    ok = ok && check_times(payload, now_s, claims, error) &&
         check_issuer_and_audience(payload, rules, error) &&
         read_user(payload, rules, claims, error) && read_roles(payload, rules, claims, error);
    json_decref(payload);
    return ok ? JWT_VALID : JWT_REFUSED;
}
