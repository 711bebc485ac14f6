/*
 * jwt.h - validates JSON Web Tokens (RFC 7519) from an external identity provider.
 *
 * This module does no I/O and reads no clock. Threads: one at a time.
 */
#ifndef NODE_JWT_H
#define NODE_JWT_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* Maximum number of roles in one token, summed over all its role claims. */
#define LIMIT_JWT_ROLES 1024

#define JWT_DEFAULT_USER_CLAIM  "sub"
#define JWT_DEFAULT_ROLE_CLAIMS "roles,realm_access.roles"

/* Tolerance for clock skew. A token is accepted this long before its `nbf` and after its `exp`. */
#define JWT_MARGIN_S 60

struct jwk_set;

/* The requirements that every token must meet. */
struct jwt_rules {
    const char *issuer; /* required `iss`; if NULL, a token that has `iss` is refused */
    /* A value that `aud` must contain. If NULL, a token that has `aud` is refused, unless
     * any_audience is set. */
    const char *audience;
    bool any_audience;
    /* Claim paths, or NULL for the defaults. A dot in a path either selects a member of a nested
     * object or is part of a key. */
    const char *user_claim;
    const char *role_claims; /* separated by commas */
};

struct jwt_claims {
    char subject[LIMIT_ID_BYTES + 1];   /* the user name, from the user claim */
    char role_names[LIMIT_TOKEN_BYTES]; /* NUL-terminated names; see jwt_role */
    size_t role_bytes;                  /* bytes used in role_names */
    uint32_t role_offsets[LIMIT_JWT_ROLES];
    size_t role_count;
    int64_t expires_s; /* expiry as Unix time, including JWT_MARGIN_S */
};

static inline const char *jwt_role(const struct jwt_claims *claims, size_t i)
{
    return claims->role_names + claims->role_offsets[i];
}

enum jwt_outcome {
    JWT_VALID,
    JWT_UNVERIFIED, /* malformed or not signed by a known key; the client must not learn why */
    JWT_REFUSED, /* correctly signed, but its claims are invalid; the client may learn the reason */
};

/* Verifies the token's signature with `keys`, checks the token against `rules`, and fills in
 * `claims`. now_s is the current Unix time. Sets `error` unless the result is JWT_VALID. */
enum jwt_outcome jwt_read(const struct jwk_set *keys, const struct jwt_rules *rules,
                          struct bytes token, int64_t now_s, struct jwt_claims *claims,
                          struct error *error);

/* Returns true if the token has the form of a JWT: three parts separated by dots. */
bool jwt_has_format(struct bytes token);

#endif
