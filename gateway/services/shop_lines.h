/*
 * shop_lines.h - helpers for APIs that reserve, sell and release an order with one call per
 * product. In the ledger, those products are lines of a single order.
 *
 * A job is one gateway call in progress. A blocking handler is one that runs in the thread pool
 * (job.h).
 */
#ifndef GATEWAY_SHOP_LINES_H
#define GATEWAY_SHOP_LINES_H

#include "job.h"

struct shop_line {
    const char *order_id;
    const char *sku;
    int64_t quantity;
    /* `quantity` is all that the order still holds, and an earlier call may have closed as many
     * other units. The command then needs a request id of its own. */
    bool is_rest;
};

/* Adds the line to the order's hold, which then lasts at least ttl_ms from now. */
void shop_line_reserve(struct job *job, const struct shop_line *line, int64_t ttl_ms,
                       job_answer answer);
/* Returns true if the reservation succeeded and the order is still active. Otherwise fails the
 * job. */
bool shop_line_is_reserved(struct job *job, const hf_result *result);

/* Fails the job and returns false if the line has a quantity but no SKU. Such a request would
 * otherwise apply to the whole order. */
bool shop_line_check(struct job *job, const struct shop_line *line);

/* Deducts (HF_DEDUCT) or releases (HF_RELEASE) the line, or the whole order if the SKU is empty.
 * An identical call within a day is a repeat (order_repeats.h). For blocking handlers only.
 * On error, fails the job and returns false. */
bool shop_line_close(struct job *job, hf_command_kind kind, const struct shop_line *line);

/* Sets line->quantity to the units of the SKU that the order still holds, for callers that give no
 * quantity. Sets it to 0 if the deduction or release was already done. For blocking handlers only.
 * On error, fails the job and returns false. */
bool shop_line_find_quantity(struct job *job, hf_command_kind kind, struct shop_line *line);

#endif
