/*
 * shop_reback.c - see shop_reback.h.
 *
 * A part is first released and, if that is refused, returned. Neither command depends on the
 * order's state, and the ledger stores both verdicts. A retry therefore takes the same steps, even
 * if the order was paid in between.
 */
#include "shop_reback.h"

#include <stdlib.h>

#include "base/derived_id.h"
#include "failure_log.h"
#include "shop_values.h"

void shop_goods_add(struct job *job, struct listed_lines *goods, int32_t product, int32_t quantity,
                    int32_t warehouse)
{
    if (product != 0 || quantity != 0) { /* an empty entry lists nothing */
        goods->items[goods->count++] =
            (hf_line){shop_sku(job, product), (uint32_t)warehouse, quantity};
    }
}

/* Returns NULL if it has failed the job. */
static const hf_result *send_part(struct job *job, hf_command_kind kind, const char *order_id,
                                  struct listed_lines part)
{
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = order_id;
    request.command.lines = part.items;
    request.command.line_count = part.count;
    job_set_part_request_id(job, &request.command,
                            kind == HF_RELEASE ? "reback-held" : DERIVED_ID_REBACK_OPERATION);
    const hf_results *results = job_execute(job, &request);
    return results != NULL ? &results->items[0] : NULL;
}

/* A refusal does not count if the listed units were already released or returned in another way. */
static void reply_to_refusal(struct job *job, const char *order_id, struct listed_lines part,
                             const hf_result *refusal)
{
    hf_order *order;
    hf_verdict read = hf_get_order(job_client(job), order_id, job_options(job), &order);
    if (read != HF_OK) {
        job_refuse(job, read, order->message);
    } else if (!listed_lines_overlap(part, order, units_held_or_sold)) {
        job_reply_empty(job);
    } else {
        failure_log(job_method_name(job), &(hf_command){.order_id = order_id}, refusal);
        job_refuse_result(job, refusal);
    }
    hf_free(order);
}

static bool is_refusal(const hf_result *result)
{
    return result != NULL && result->verdict > 0 && result->verdict != HF_OK;
}

static void undo_part(struct job *job, const struct reback *reback, struct listed_lines part)
{
    const hf_result *result = send_part(job, HF_RELEASE, reback->order_id, part);
    /* A mismatch, as from another occurred-at, hides whether the first attempt has released it. */
    if (reback->returns_sold && is_refusal(result) && result->verdict != HF_IDEMPOTENCY_MISMATCH) {
        result = send_part(job, HF_RETURN_ORDER, reback->order_id, part);
    }
    if (is_refusal(result)) {
        reply_to_refusal(job, reback->order_id, part, result);
    } else if (result != NULL && result->verdict == HF_OK) {
        job_reply_empty(job);
    } else if (result != NULL) {
        job_refuse_result(job, result);
    }
}

static void report_listing(struct job *job, const struct reback *reback, const char *message)
{
    const hf_line *first = reback->goods.items;
    listed_lines_report(job_method_name(job), reback->order_id,
                        &(hf_failed_line){.sku = first->sku, .requested = first->quantity},
                        message);
}

/* `is_released` means that this call has already released the whole order. */
static void undo_listed(struct job *job, const struct reback *reback, const hf_order *order,
                        bool is_released)
{
    bool is_whole;
    struct listed_lines part = listed_lines_select(reback->goods, order, &is_whole);
    if (is_whole) {
        reback->undo_order(job);
    } else if (is_released) {
        report_listing(job, reback,
                       "the call arrived together with its order, so all of it was released. A "
                       "payment of the order will be refused");
        job_reply_empty(job);
    } else if (part.count > 0) {
        undo_part(job, reback, part);
    } else {
        report_listing(job, reback,
                       "the order has none of the listed goods, so nothing was changed");
        job_reply_empty(job);
    }
    free(part.items);
}

/* Closes an order that did not exist when it was read. Unlike Cancel, this command is refused if
 * the order has been sold or paid since. Returns NULL if it has failed the job. */
static const hf_result *close_unpaid(struct job *job, const char *order_id)
{
    hf_request request = HF_REQUEST(HF_RELEASE);
    request.command.order_id = order_id;
    request.unless_confirmed = true;
    const hf_results *results = job_execute(job, &request);
    if (results != NULL && results->items[0].verdict < 0) {
        job_refuse_result(job, &results->items[0]);
        return NULL;
    }
    return results != NULL ? &results->items[0] : NULL;
}

/* The call has overtaken its order, which may arrive at any moment. */
static void undo_unknown(struct job *job, const struct reback *reback)
{
    const hf_result *closed = close_unpaid(job, reback->order_id);
    if (closed == NULL) {
        return;
    }
    if (closed->verdict == HF_OK && !closed->existed) {
        reback->undo_order(job);
        return;
    }
    hf_order *order;
    hf_verdict read = hf_get_order(job_client(job), reback->order_id, job_options(job), &order);
    if (read == HF_OK) {
        undo_listed(job, reback, order, closed->verdict == HF_OK && !closed->replayed);
    } else if (read > 0 && closed->verdict != HF_OK) { /* it was refused for another reason */
        job_refuse_result(job, closed);
    } else {
        job_refuse(job, read, order->message);
    }
    hf_free(order);
}

void shop_reback(struct job *job, const struct reback *reback)
{
    for (size_t i = 0; i < reback->goods.count; i++) {
        if (reback->goods.items[i].quantity < 0) {
            job_fail(job, RPC_INVALID_ARGUMENT,
                     "num is %lld. List the number of units to put back in stock",
                     (long long)reback->goods.items[i].quantity);
            return;
        }
    }
    if (reback->goods.count == 0) {
        reback->undo_order(job);
        return;
    }
    hf_order *order;
    hf_verdict read = hf_get_order(job_client(job), reback->order_id, job_options(job), &order);
    if (read < 0) {
        job_refuse(job, read, order->message);
    } else if (read == HF_OK) {
        undo_listed(job, reback, order, false);
    } else {
        undo_unknown(job, reback);
    }
    hf_free(order);
}
