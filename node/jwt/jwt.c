/*
 * jwt.c - header, payload and signature, in base64url with dots between (RFC 7515, section 7.1).
 * Nothing of the payload is read before the signature is known to be good.
 *
 * What can fail is the token: see enum jwt_outcome.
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
    struct bytes signed_text; /* the first two */
};

/* False: there are not three. */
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

bool jwt_is_one(struct bytes token)
{
    struct parts parts;
    return split(token, &parts);
}

/* NULL: it is no object. */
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

static bool is_signed(const struct jwk_set *keys, const struct parts *parts, struct error *error)
{
    json_t *header = read_part(parts->header);
    const char *algorithm = json_string_value(json_object_get(header, "alg"));
    const char *id = json_string_value(json_object_get(header, "kid"));
    struct buffer signature = {0};
    bool good = false;
    if (algorithm == NULL) {
        error_set(error, "its header is none");
    } else if (json_object_get(header, "crit") != NULL) {
        error_set(error, "its header has `crit`, and nothing critical is known here");
    } else {
        const struct jwk *key = jwk_set_find(keys, id, algorithm);
        good = key != NULL && base64_decode(&signature, parts->signature) &&
               jwk_verify(key, parts->signed_text, buffer_bytes(&signature));
        if (!good) {
            error_set(error, key == NULL ? "no key has its kid and alg" : "its signature is wrong");
        }
    }
    buffer_free(&signature);
    json_decref(header);
    return good;
}

/* ---- what it says ---- */

static bool take_name(const json_t *from, char *out, const char *what, struct error *error)
{
    struct bytes name = bytes_of(json_string_value(from), json_string_length(from));
    if (name.len == 0 || name.len > LIMIT_ID_BYTES || !bytes_is_text(name)) {
        return error_set(error, "its %s is no text of 1 to %d bytes", what, LIMIT_ID_BYTES);
    }
    memcpy(out, name.data, name.len);
    out[name.len] = '\0';
    return true;
}

/* One text, or a list of them. */
static bool take_roles(const json_t *from, struct jwt_claims *claims, struct error *error)
{
    size_t count = json_is_array(from) ? json_array_size(from) : from != NULL;
    if (count > LIMIT_JWT_ROLES) {
        return error_set(error, "it has more than %d roles", LIMIT_JWT_ROLES);
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *role = json_is_array(from) ? json_array_get(from, i) : from;
        if (!take_name(role, claims->roles[i], "`roles`", error)) {
            return false;
        }
    }
    claims->role_count = count;
    return true;
}

/* Seconds since 1970, which may have a fraction (RFC 7519, section 2). False: it is no number of
 * our times. */
static bool take_time(const json_t *from, int64_t *out)
{
    double seconds = json_number_value(from);
    *out = json_is_number(from) && fabs(seconds) < LIMIT_TIME_MS / 1000.0 ? (int64_t)seconds : 0;
    return *out > 0;
}

static bool check_times(const json_t *payload, int64_t now_s, struct jwt_claims *claims,
                        struct error *error)
{
    const json_t *begin = json_object_get(payload, "nbf");
    int64_t begin_s = 0;
    if (!take_time(json_object_get(payload, "exp"), &claims->end_s)) {
        return error_set(error, "it has no end (exp)");
    }
    claims->end_s += JWT_MARGIN_S;
    if (now_s >= claims->end_s) {
        return error_set(error, "it has expired %" PRId64 " s ago: get a new one",
                         now_s - claims->end_s + JWT_MARGIN_S);
    }
    if (begin != NULL && !take_time(begin, &begin_s)) {
        return error_set(error, "its begin (nbf) is no time");
    }
    return begin_s <= now_s + JWT_MARGIN_S || error_set(error, "it is not good yet (nbf)");
}

/* One text, or a list that has it. */
static bool names(const json_t *from, const char *wanted)
{
    if (!json_is_array(from)) {
        return json_is_string(from) && strcmp(json_string_value(from), wanted) == 0;
    }
    for (size_t i = 0; i < json_array_size(from); i++) {
        const char *name = json_string_value(json_array_get(from, i));
        if (name != NULL && strcmp(name, wanted) == 0) {
            return true;
        }
    }
    return false;
}

static bool check_purpose(const json_t *payload, const struct jwt_rules *rules, struct error *error)
{
    if (rules->issuer != NULL && !names(json_object_get(payload, "iss"), rules->issuer)) {
        return error_set(error, "it is of another issuer (iss)");
    }
    const json_t *audience = json_object_get(payload, "aud");
    if (rules->audience != NULL) {
        return names(audience, rules->audience) ||
               error_set(error, "it is for somebody else (aud)");
    }
    /* RFC 7519, section 4.1.3. */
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
        error_set(error, "it is no JWT of at most %d bytes", LIMIT_TOKEN_BYTES);
        return JWT_STRANGE;
    }
    if (!is_signed(keys, &parts, error)) {
        return JWT_STRANGE;
    }
    json_t *payload = read_part(parts.payload);
    bool good = payload != NULL || error_set(error, "what it says is no JSON object");
    good = good && check_times(payload, now_s, claims, error) &&
           check_purpose(payload, rules, error) &&
           take_name(json_object_get(payload, "sub"), claims->subject, "subject (sub)", error) &&
           take_roles(json_object_get(payload, "roles"), claims, error);
    json_decref(payload);
    return good ? JWT_GOOD : JWT_REFUSED;
}
