/*
 * jwk_set.h - a JWK set (RFC 7517), which holds the keys that verify JWT signatures.
 *
 * Each key is bound to one algorithm, so that a token cannot choose the algorithm. The key's `alg`
 * names the algorithm. A key without `alg` gets the default for the key's type.
 *
 * Ownership: the set owns its keys. Threads: one at a time. This module does no I/O.
 */
#ifndef NODE_JWK_SET_H
#define NODE_JWK_SET_H

#include "base/bytes.h"
#include "base/error.h"

#define LIMIT_JWK_SET_BYTES (256u << 10)
#define LIMIT_JWK_KEYS      64

struct jwk_set;

/* Parses a JWK set, and ignores its encryption keys. Returns NULL and sets `error` if the set is
 * invalid. The error identifies a key by its index, counted from 0. */
struct jwk_set *jwk_set_read(struct bytes text, struct error *error);
void jwk_set_free(struct jwk_set *set); /* accepts NULL */
size_t jwk_set_count(const struct jwk_set *set);
/* Returns how many signing keys were skipped as unsupported or invalid, and sets *first_reason to
 * the reason for skipping the first one. */
size_t jwk_set_skipped(const struct jwk_set *set, const char **first_reason);

/* ---- for jwt.c ---- */

struct jwk;

/* Finds the key for a token's `kid` and `alg`. If the token or a key has no `kid`, that key can
 * match only if it is the only key in the set. Returns NULL if no key matches. */
const struct jwk *jwk_set_find(const struct jwk_set *set, const char *id, const char *algorithm);
/* Returns true if `signature` is a valid signature of `text`. */
bool jwk_verify(const struct jwk *key, struct bytes text, struct bytes signature);

#endif
