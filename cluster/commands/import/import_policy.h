/*
 * import_policy.h - the columns of a stock list that say how a stock is sold: from how many
 * available units on it is low, how many are kept back, and how many are sold before they are
 * there.
 */
#ifndef CLUSTER_IMPORT_POLICY_H
#define CLUSTER_IMPORT_POLICY_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "cli/verb.h"

/* -1: not named, and stays as it is. */
struct import_policy {
    int64_t low_stock_threshold;
    int64_t safety_stock;
    int64_t backorder_limit;
};
#define IMPORT_POLICY_NONE ((struct import_policy){-1, -1, -1})

struct import_policy import_policy_of(const hf_stock *stock, const hf_stock_details *details);

/* Does it say anything? */
bool import_policy_is_named(struct import_policy policy);
/* Does it say anything to a new stock, which has 0 of each? */
bool import_policy_is_set(struct import_policy policy);
/* Is all that `wanted` names so already? */
bool import_policy_is_met(struct import_policy wanted, struct import_policy present);

/* "low_stock_threshold 5 and safety_stock 2": the values of `policy`, where `wanted` names one. */
void import_policy_append(struct buffer *out, struct import_policy wanted,
                          struct import_policy policy);

/* Of a SetPolicy, all but the stock. */
void import_policy_fill(struct import_policy policy, hf_request *request);

/* The highest ledger version that an endpoint reports, because one that lags may not know it yet.
 * No more are asked once it is `enough`. 0: none answered. Policies came with version 2. */
#define IMPORT_POLICY_VERSION 2
unsigned import_ledger_version(struct verb *verb, unsigned enough);

#endif
