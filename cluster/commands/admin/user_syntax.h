/*
 * user_syntax.h - parses and formats the command-line syntax of a user's grants and rate limits.
 *
 * The grant "stock@2:TEA" gives the role `stock` in warehouse 2, for SKUs that begin with TEA.
 * Everything after the first colon is the SKU prefix, even if it contains ':' or '@'. The grant
 * "sell/app" gives the role `sell` for the orders of the sales channel `app`.
 */
#ifndef CLUSTER_USER_SYNTAX_H
#define CLUSTER_USER_SYNTAX_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"

/* A token's id consists of this many leading digits of its hash. */
#define TOKEN_SHOWN_DIGITS 8

/* Parses a grant. Modifies `word` in place: grant->sku_prefix, `*warehouse` and `*channel` point
 * into it. Each of the three is NULL if the grant omits that part. */
[[nodiscard]] bool parse_grant(char *word, hf_grant *grant, const char **warehouse,
                               const char **channel, struct error *error);
/* Appends a list such as "sell, stock@2:TEA", or "none" if there are no grants. `channels` is NULL,
 * or holds the sales channel of each grant, like hf_request.grant_channels. */
void append_grants(struct buffer *out, const hf_grant *grants, const char *const *channels,
                   size_t count);

/* Parses rate limits such as "100/s burst=200 at-once=20, Reserve 50/s". Commas separate the
 * limits. A limit that begins with a method name applies to that method, and any other limit to all
 * calls. Each node enforces the limits separately. Modifies `text` in place: the method names point
 * into it. */
[[nodiscard]] bool parse_limits(char *text, hf_call_limit limits[LIMIT_CALL_LIMITS], size_t *count,
                                struct error *error);
void append_limits(struct buffer *out, const hf_call_limit *limits, size_t count);

#endif
