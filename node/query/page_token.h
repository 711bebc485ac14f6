/*
 * page_token.h - where a list goes on: the ledger's cursor in hexadecimal. It is opaque to callers,
 * printable, and what it says is checked by the ledger.
 *
 * Ownership: what is decoded or encoded stands in the arena, which must have room.
 */
#ifndef NODE_PAGE_TOKEN_H
#define NODE_PAGE_TOKEN_H

#include "base/bytes.h"
#include "base/error.h"
#include "requests/decode_arena.h"

/* Can it be one of ours? */
bool page_token_check(const char *token, struct error *error);
/* Of one that has passed. */
struct bytes page_token_decode(struct arena *arena, const char *token);
char *page_token_encode(struct arena *arena, struct bytes cursor);

#endif
