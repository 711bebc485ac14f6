/*
 * jwt.h - tokens that somebody else has signed (RFC 7519), for instance a company's login.
 *
 * Pure: the time is handed in. Threads: one at a time.
 */
#ifndef NODE_JWT_H
#define NODE_JWT_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* Roles of one token, in all its role claims. */
#define LIMIT_JWT_ROLES 1024

#define JWT_DEFAULT_USER_CLAIM  "sub"
#define JWT_DEFAULT_ROLE_CLAIMS "roles,realm_access.roles"

/* Clocks differ: a token is taken so long before it begins and after it ends. */
#define JWT_MARGIN_S 60

struct jwk_set;

/* What every token must say. */
struct jwt_rules {
    const char *issuer;   /* iss; NULL: any */
    const char *audience; /* among aud; NULL: the token must have no aud, unless: */
    bool any_audience;
    /* A dot in a claim's name descends into an object, or is part of a key. NULL: the default. */
    const char *user_claim;
    const char *role_claims; /* separated by commas */
};

struct jwt_claims {
    char subject[LIMIT_ID_BYTES + 1];
    char role_names[LIMIT_TOKEN_BYTES]; /* each ends with a NUL; see jwt_role */
    size_t role_bytes;
    uint32_t role_offsets[LIMIT_JWT_ROLES];
    size_t role_count;
    int64_t end_s; /* the margin included */
};

static inline const char *jwt_role(const struct jwt_claims *claims, size_t i)
{
    return claims->role_names + claims->role_offsets[i];
}

enum jwt_outcome {
    JWT_GOOD,
    JWT_STRANGE, /* nobody whom we know has signed it: its sender is to hear no more than that */
    JWT_REFUSED, /* signed, and not good here, or not now: its sender may hear why */
};

enum jwt_outcome jwt_read(const struct jwk_set *keys, const struct jwt_rules *rules,
                          struct bytes token, int64_t now_s, struct jwt_claims *claims,
                          struct error *error);

/* Does it look like one: three parts with dots between? */
bool jwt_is_one(struct bytes token);

#endif
