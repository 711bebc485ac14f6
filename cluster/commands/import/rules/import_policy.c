/*
 * import_policy.c - compares, prints and sends the stock policies of an import. A negative member
 * of struct import_policy means that the imported file does not specify that value.
 */
#include "import_policy.h"

#include <inttypes.h>

struct import_policy import_policy_of(const hf_stock *stock, const hf_stock_details *details)
{
    return (struct import_policy){stock->low_stock_threshold, details->safety_stock,
                                  details->backorder_limit};
}

bool import_policy_is_specified(struct import_policy policy)
{
    return policy.low_stock_threshold >= 0 || policy.safety_stock >= 0 ||
           policy.backorder_limit >= 0;
}

bool import_policy_is_nonzero(struct import_policy policy)
{
    return policy.low_stock_threshold > 0 || policy.safety_stock > 0 || policy.backorder_limit > 0;
}

bool import_policy_is_met(struct import_policy wanted, struct import_policy present)
{
    return (wanted.low_stock_threshold < 0 ||
            wanted.low_stock_threshold == present.low_stock_threshold) &&
           (wanted.safety_stock < 0 || wanted.safety_stock == present.safety_stock) &&
           (wanted.backorder_limit < 0 || wanted.backorder_limit == present.backorder_limit);
}

void import_policy_append(struct buffer *out, struct import_policy wanted,
                          struct import_policy policy)
{
    const struct {
        const char *name;
        int64_t wanted;
        int64_t value;
    } parts[] = {
        {"low_stock_threshold", wanted.low_stock_threshold, policy.low_stock_threshold},
        {"safety_stock", wanted.safety_stock, policy.safety_stock},
        {"backorder_limit", wanted.backorder_limit, policy.backorder_limit},
    };
    const char *separator = "";
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i].wanted >= 0) {
            buffer_printf(out, "%s%s %" PRId64, separator, parts[i].name, parts[i].value);
            separator = " and ";
        }
    }
}

void import_policy_fill(struct import_policy policy, hf_request *request)
{
    request->has_low_stock_threshold = policy.low_stock_threshold >= 0;
    request->low_stock_threshold =
        request->has_low_stock_threshold ? policy.low_stock_threshold : 0;
    request->has_safety_stock = policy.safety_stock >= 0;
    request->safety_stock = request->has_safety_stock ? policy.safety_stock : 0;
    request->has_backorder_limit = policy.backorder_limit >= 0;
    request->backorder_limit = request->has_backorder_limit ? policy.backorder_limit : 0;
}
