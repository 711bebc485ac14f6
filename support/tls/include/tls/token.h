/*
 * token.h - authentication tokens for users. A token is "hf_" followed by 32 random bytes in
 * base64url (RFC 4648, section 5). Only its SHA-256 hash is stored, so the stored data does not
 * reveal the token.
 */
#ifndef TLS_TOKEN_H
#define TLS_TOKEN_H

#include "base/bytes.h"

/* The characters that are valid in any bearer token (RFC 6750, section 2.1). */
#define TOKEN_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/="

#define TOKEN_TEXT_BYTES      47 /* including the terminating NUL */
#define TOKEN_HASH_TEXT_BYTES 65 /* including the terminating NUL */

/* Generates a token. The caller should wipe it after displaying it. */
void token_make(char token[TOKEN_TEXT_BYTES]);
/* Computes the SHA-256 of any text in lowercase hexadecimal, the form that the ledger stores. */
void token_hash(struct bytes token, char hash[TOKEN_HASH_TEXT_BYTES]);

/* Returns true if the token looks like one from token_make, or has the three parts of a JWT. */
bool token_is_well_formed(const char *token);

#endif
