/*
 * explicit.h - calls that guard against forgotten fields, and helpers for checking verdicts.
 * Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 *
 * A member of hf_command that the program forgets to set is zero, and zero can be dangerous. If
 * `line_count` is zero, most commands apply to all lines. If `quantity` is zero, SetStock sets the
 * stock level to 0. The calls below take these values as arguments, so they cannot be forgotten:
 *
 *     hf_request refund = HF_REQUEST(HF_RETURN_ORDER);
 *     refund.command.order_id = "order-17";
 *     hf_verdict verdict = hf_call_lines(client, &refund, lines, line_count, NULL, NULL);
 */
#ifndef HOLDFAST_EXPLICIT_H
#define HOLDFAST_EXPLICIT_H

#include "holdfast.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Returns whether the verdict is HF_OK. Use this instead of `if (verdict)`, which is always true
 * because every verdict is nonzero. */
HF_API HF_MUST_CHECK bool hf_ok(hf_verdict verdict);

/* These functions return HF_OK only if the read succeeded and every item was found. Otherwise they
 * return the first failure. Use them after hf_get_stocks and hf_sum_stock, which return HF_OK even
 * if a SKU is unknown, and report its quantities as 0. */
HF_API HF_MUST_CHECK hf_verdict hf_stock_list_verdict(const hf_stock_list *list);
HF_API HF_MUST_CHECK hf_verdict hf_stock_sums_verdict(const hf_stock_sums *sums);

/* Like hf_call_request, but applies the command to the given lines. The command must be HF_DEDUCT,
 * HF_RELEASE, HF_RETURN_ORDER, HF_RECEIVE_TRANSFER, HF_OPEN_COUNT or HF_POST_COUNT. Returns
 * HF_INVALID_ARGUMENT if `lines` is empty, or if the request has lines of its own. */
HF_API HF_MUST_CHECK hf_verdict hf_call_lines(hf_client *client, const hf_request *request,
                                              const hf_line *lines, size_t line_count,
                                              const hf_call_options *options, hf_result **out);

/* Like hf_call_lines, but applies the command to all lines. Returns HF_INVALID_ARGUMENT if the
 * request has lines. */
HF_API HF_MUST_CHECK hf_verdict hf_call_all(hf_client *client, const hf_request *request,
                                            const hf_call_options *options, hf_result **out);

/* Like hf_call_request for HF_SET_STOCK, with this quantity. Returns HF_INVALID_ARGUMENT if the
 * request has a quantity of its own. hf_set_stock is shorter if you need no other fields. */
HF_API HF_MUST_CHECK hf_verdict hf_set_on_hand(hf_client *client, const hf_request *request,
                                               int64_t on_hand, const hf_call_options *options,
                                               hf_result **out);

#ifdef __cplusplus
}
#endif

#endif
