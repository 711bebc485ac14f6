/*
 * jwk_set.h - the keys by which tokens of others are known: a JWK set, as RFC 7517 has it.
 *
 * Each key is good for one algorithm, so that a token can't choose: the one that it names, or the
 * usual one for its type.
 * Ownership: the set owns its keys. Threads: one at a time. Pure.
 */
#ifndef NODE_JWK_SET_H
#define NODE_JWK_SET_H

#include "base/bytes.h"
#include "base/error.h"

#define LIMIT_JWK_SET_BYTES (256u << 10)
#define LIMIT_JWK_KEYS      64

struct jwk_set;

/* NULL: why it is none, with the key's place, from 0. Keys for encryption are left out. */
struct jwk_set *jwk_set_read(struct bytes text, struct error *error);
void jwk_set_free(struct jwk_set *set); /* NULL is fine */
size_t jwk_set_count(const struct jwk_set *set);
/* Returns how many signing keys were skipped as unsupported or invalid, and why the first was. */
size_t jwk_set_skipped(const struct jwk_set *set, const char **first_reason);

/* ---- for jwt.c ---- */

struct jwk;

/* The one that a token's header names; without an id, the only one. NULL: there is none, or it is
 * for another algorithm. */
const struct jwk *jwk_set_find(const struct jwk_set *set, const char *id, const char *algorithm);
/* Is it this text's signature? */
bool jwk_verify(const struct jwk *key, struct bytes text, struct bytes signature);

#endif
