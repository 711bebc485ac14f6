/*
 * sealed_token.h - encrypts the page tokens of scoped callers.
 *
 * A page can end at a record that the caller may not read, and its token (page_token.h) then
 * contains that record's key. A sealed token is "s" and the padded, encrypted cursor in
 * hexadecimal. The letter distinguishes it from a plain token.
 *
 * Ownership: results are allocated in the arena, which must have enough space.
 */
#ifndef NODE_SEALED_TOKEN_H
#define NODE_SEALED_TOKEN_H

#include "access/page_keys.h"
#include "requests/decode_arena.h"

bool sealed_token_has_format(const char *token);
char *sealed_token_make(struct arena *arena, const struct page_keys *keys, const char *token);
/* Returns the token that was sealed, or NULL with ERROR_ARGUMENT. `keys` may be NULL. */
char *sealed_token_open(struct arena *arena, const struct page_keys *keys, const char *sealed,
                        struct error *error);

#endif
