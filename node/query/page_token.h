/*
 * page_token.h - page tokens. A token is the ledger's cursor in hexadecimal, and is opaque to
 * clients. This module checks only the syntax, and the ledger validates the cursor.
 *
 * Ownership: results are allocated in the arena, which must have enough space.
 */
#ifndef NODE_PAGE_TOKEN_H
#define NODE_PAGE_TOKEN_H

#include "base/bytes.h"
#include "base/error.h"
#include "requests/decode_arena.h"

/* Returns true if the token is well-formed. */
[[nodiscard]] bool page_token_check(const char *token, struct error *error);
/* Decodes a token that has passed page_token_check. */
struct bytes page_token_decode(struct arena *arena, const char *token);
char *page_token_encode(struct arena *arena, struct bytes cursor);

#endif
