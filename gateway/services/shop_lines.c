/* shop_lines.c - reserves, deducts and releases single lines of an order. */
#include "shop_lines.h"

#include <string.h>

#include "shop_orders.h"

void shop_line_reserve(struct job *job, const struct shop_line *line, int64_t ttl_ms,
                       job_answer answer)
{
    const hf_line ledger_line = {.sku = line->sku, .quantity = line->quantity};
    hf_request request = HF_REQUEST(HF_RESERVE);
    request.command.order_id = line->order_id;
    request.command.lines = &ledger_line;
    request.command.line_count = 1;
    request.command.ttl_ms = ttl_ms;
    request.command.add_lines = true;
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, answer);
}

bool shop_line_is_reserved(struct job *job, const hf_result *result)
{
    hf_verdict verdict = shop_order_verdict(result, HF_STATE_ACTIVE);
    /* shop_order_verdict returns a different verdict than the ledger if the command succeeded but
     * the order is no longer active. */
    if (verdict != result->verdict) {
        job_refuse(job, verdict, hf_verdict_text(verdict));
    } else if (verdict != HF_OK) {
        job_refuse_result(job, result);
    }
    return verdict == HF_OK;
}

bool shop_line_check(struct job *job, const struct shop_line *line)
{
    if (line->sku[0] != '\0' || line->quantity == 0) {
        return true;
    }
    job_fail(job, RPC_INVALID_ARGUMENT,
             "product_id is missing, but quantity is %lld. For the whole order, omit both",
             (long long)line->quantity);
    return false;
}

/* ---- deduct or release ---- */

/* The maximum number of request ids that shop_line_close tries. The ledger remembers a refusal for
 * a day, and replays it for the same request id. A later call may be valid nevertheless, because
 * the line may have been reserved or its stock corrected in the meantime. shop_line_close therefore
 * retries a replayed refusal under a new request id. */
#define MAX_ATTEMPTS 16

/* A refusal is any verdict of the ledger except HF_OK. Negative values are errors of the client
 * library. */
static bool is_replayed_refusal(const hf_result *result)
{
    return result->verdict > 0 && result->verdict != HF_OK && result->replayed;
}

/* `refusals` is the number of replayed refusals so far; each value gives a different request id. */
static hf_request with_request_id(struct job *job, hf_request request, bool is_rest, int refusals)
{
    const char *operation = request.command.kind == HF_DEDUCT ? "deduct" : "release";
    if (is_rest) {
        operation = job_text(job, "%s-rest", operation);
    }
    if (refusals > 0) {
        operation = job_text(job, "%s-%d", operation, refusals);
    }
    job_set_request_id(job, &request.command, request.command.line_count > 0 ? operation : NULL);
    return request;
}

static hf_result *send_close(struct job *job, hf_request request)
{
    hf_result *result;
    hf_verdict verdict = hf_call_request(job_client(job), &request, job_options(job), &result);
    (void)verdict; /* it is also in the result */
    return result;
}

bool shop_line_close(struct job *job, hf_command_kind kind, const struct shop_line *line)
{
    /* A retry needs a new request id. The gateway can choose one only if the call is for a single
     * line and the caller gave no idempotency key. */
    bool may_retry = line->sku[0] != '\0' && job_key(job) == NULL;
    const hf_line ledger_line = {.sku = line->sku, .quantity = line->quantity};
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = line->order_id;
    /* An empty SKU means the whole order, so the command then has no lines. */
    if (line->sku[0] != '\0') {
        request.command.lines = &ledger_line;
        request.command.line_count = 1;
    }
    if (!job_apply_occurred_at(job, &request)) {
        return false;
    }
    hf_result *result = NULL;
    hf_result resolved;
    int attempts = 0;
    do {
        do {
            hf_free(result);
            result = send_close(job, with_request_id(job, request, line->is_rest, attempts++));
        } while (may_retry && attempts < MAX_ATTEMPTS && is_replayed_refusal(result));
        request = with_request_id(job, request, line->is_rest, attempts);
        resolved = job_resolve(job, &request, result);
    } while (may_retry && attempts < MAX_ATTEMPTS && resolved.verdict == HF_UNREACHABLE &&
             resolved.replayed);
    if (resolved.verdict != HF_OK) {
        job_refuse_result(job, &resolved);
    }
    hf_free(result);
    return resolved.verdict == HF_OK;
}

/* ---- finding the quantity ---- */

/* Returns the order's line for the SKU in warehouse 1, the default warehouse, or NULL. */
static const hf_order_line *find_line(const hf_order *order, const char *sku)
{
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        if (strcmp(line->sku, sku) == 0 && line->warehouse == 1) {
            return line;
        }
    }
    return NULL;
}

/* Returns true if the line was already deducted or released, so that the call is a retry. For a
 * deduction, none of the line's units may have expired or been returned. For a release, none may
 * have been sold. */
static bool is_already_closed(hf_command_kind kind, const hf_order_line *line)
{
    if (line->open != 0) {
        return false;
    }
    if (kind == HF_DEDUCT) {
        return line->deducted > 0 && line->expired == 0 && line->returned == 0;
    }
    return line->deducted == 0;
}

/* A deduction also asks for expired units, because a late check may reacquire them meanwhile. */
static int64_t remaining_units(hf_command_kind kind, const hf_order_line *line)
{
    return line->open + (kind == HF_DEDUCT ? line->expired : 0);
}

/* Returns the quantity to deduct or release:
 * - If the line has remaining units, returns their number.
 * - If the call is a retry, returns 0.
 * - Otherwise returns the quantity that was first reserved, so that the ledger refuses the
 *   command with the right reason. */
static int64_t quantity_to_close(hf_command_kind kind, const hf_order_line *line)
{
    if (remaining_units(kind, line) > 0) {
        return remaining_units(kind, line);
    }
    return is_already_closed(kind, line) ? 0 : line->reserved;
}

bool shop_line_find_quantity(struct job *job, hf_command_kind kind, struct shop_line *line)
{
    hf_order *order;
    hf_verdict verdict = hf_get_order(job_client(job), line->order_id, job_options(job), &order);
    const hf_order_line *order_line = verdict == HF_OK ? find_line(order, line->sku) : NULL;
    if (verdict != HF_OK) {
        job_refuse(job, verdict, order->message);
    } else if (order_line == NULL) {
        job_fail(job, RPC_NOT_FOUND, "order %s has no line for product %s", line->order_id,
                 line->sku);
    } else {
        line->quantity = quantity_to_close(kind, order_line);
        int64_t closed = kind == HF_DEDUCT ? order_line->deducted : order_line->released;
        line->is_rest = remaining_units(kind, order_line) > 0 && closed >= line->quantity;
    }
    bool found = order_line != NULL;
    hf_free(order);
    return found;
}
