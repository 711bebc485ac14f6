/*
 * import_policy.h - the policy columns of an imported stock file: the low-stock threshold, the
 * safety stock and the backorder limit.
 */
#ifndef CLUSTER_IMPORT_POLICY_H
#define CLUSTER_IMPORT_POLICY_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"

/* A member is -1 if the file does not specify it. That setting of the stock level then stays
 * unchanged. */
struct import_policy {
    int64_t low_stock_threshold;
    int64_t safety_stock;
    int64_t backorder_limit;
};
#define IMPORT_POLICY_NONE ((struct import_policy){-1, -1, -1})

struct import_policy import_policy_of(const hf_stock *stock, const hf_stock_details *details);

/* Returns true if the policy specifies any value, including 0. */
bool import_policy_is_specified(struct import_policy policy);
/* Returns true if any value is above 0. A new stock level starts with all values at 0. */
bool import_policy_is_nonzero(struct import_policy policy);
/* Returns true if `present` has every value that `wanted` specifies. */
bool import_policy_is_met(struct import_policy wanted, struct import_policy present);

/* Appends a description of `policy`. `wanted` only selects the members to describe: those that are
 * -1 in `wanted` are omitted. Example: "low_stock_threshold 5 and safety_stock 2". */
void import_policy_append(struct buffer *out, struct import_policy wanted,
                          struct import_policy policy);

/* Copies the specified values into a SetPolicy request. */
void import_policy_fill(struct import_policy policy, hf_request *request);

#endif
