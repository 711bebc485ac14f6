/*
 * token.h - tokens by which users are known: "hf_" and 32 random bytes in base64url (RFC 4648,
 * section 5). Only their SHA-256 is ever kept: whoever reads it can't show the token.
 */
#ifndef TLS_TOKEN_H
#define TLS_TOKEN_H

#include "base/bytes.h"

/* What tokens consist of, ours and others' (RFC 6750, section 2.1). */
#define TOKEN_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/="

#define TOKEN_TEXT_BYTES      47 /* with the closing NUL */
#define TOKEN_HASH_TEXT_BYTES 65 /* the same */

/* A new one, to be wiped once it has been shown. */
void token_make(char token[TOKEN_TEXT_BYTES]);
/* SHA-256 in hexadecimal, in lower case, as the ledger has it; of any text. */
void token_hash(struct bytes token, char hash[TOKEN_HASH_TEXT_BYTES]);

/* Does it have the form of what token_make makes, or the three parts of a JWT? */
bool token_is_well_formed(const char *token);

#endif
