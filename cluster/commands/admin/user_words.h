/*
 * user_words.h - what users may do, in words: "stock@2:TEA" is the role stock, in warehouse 2, for
 * SKUs that begin with TEA. What follows the colon is the prefix, whatever stands in it.
 */
#ifndef CLUSTER_USER_WORDS_H
#define CLUSTER_USER_WORDS_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* Of a token's hash, as which people know it. */
#define TOKEN_SHOWN_DIGITS 8

/* Cuts the word, into which the prefix and *warehouse (NULL: all) are views. */
bool parse_grant(char *word, hf_grant *grant, const char **warehouse, struct error *error);
/* "sell, stock@2:TEA"; "none" */
void append_grants(struct buffer *out, const hf_grant *grants, size_t count);

/* "100/s burst=200 at-once=20, Reserve 50/s": how much one may ask of a node, in all and by method.
 * Cuts the text, into which the names of methods are views. */
bool parse_limits(char *text, hf_call_limit limits[LIMIT_CALL_LIMITS], size_t *count,
                  struct error *error);
void append_limits(struct buffer *out, const hf_call_limit *limits, size_t count);

#endif
