/*
 * stock_rollback.c - RollbackStock of inventory.StockService, which returns an order's items to
 * stock. Without an idempotency key, each SKU of an order can be returned only once. If the caller
 * sends keys, a SKU can be returned once per key.
 *
 * The handler closes the order, reads how much of it was sold, and then returns each item under a
 * separate request id.
 *
 * It is possible that nothing was sold, because there was not enough stock or because the order's
 * DeductStock call is still in flight. The rollback then succeeds without changing stock. Closing
 * the order ensures that a late DeductStock is refused.
 *
 * If any item exceeds the quantity sold, no item is returned to stock.
 */
#include <stdlib.h>
#include <string.h>

#include "base/derived_id.h"
#include "batch_failure.h"
#include "shop_values.h"
#include "stock_service.h"

struct rollback {
    struct job *job;
    const char *order_id;
    const char *key; /* the caller's idempotency key, or NULL */
    hf_line *lines;  /* one for each SKU */
    size_t count;
    hf_failed_line *failed;
    size_t failed_count;
    bool is_id_reused; /* a SKU was already returned with another quantity */
};

/* ---- parsing the request ---- */

static int compare_lines(const void *a, const void *b)
{
    const hf_line *one = a;
    const hf_line *other = b;
    return strcmp(one->sku, other->sku);
}

/* Validates the items, and merges them into one line per SKU, sorted by SKU. On error, fails the
 * job and returns false. */
static bool parse_items(struct rollback *rollback, const Inventory__OrderStockRequest *in)
{
    rollback->order_id = in->order_id;
    rollback->lines = job_alloc(rollback->job, in->n_items * sizeof(hf_line));
    rollback->failed = job_alloc(rollback->job, in->n_items * sizeof(hf_failed_line));
    for (size_t i = 0; i < in->n_items; i++) {
        const Inventory__StockItem *item = in->items[i];
        if (item->sku_id <= 0 || item->quantity <= 0) {
            job_fail(rollback->job, RPC_INVALID_ARGUMENT,
                     "items[%zu]: sku_id and quantity must be at least 1", i);
            return false;
        }
        /* This API uses only warehouse 1, the default warehouse. */
        rollback->lines[i] = (hf_line){shop_sku(rollback->job, item->sku_id), 1, item->quantity};
    }
    if (in->n_items == 0) {
        job_fail(rollback->job, RPC_INVALID_ARGUMENT,
                 "items is empty. List the items to roll back");
        return false;
    }
    qsort(rollback->lines, in->n_items, sizeof(hf_line), compare_lines);
    for (size_t i = 0; i < in->n_items; i++) {
        hf_line *last = rollback->count > 0 ? &rollback->lines[rollback->count - 1] : NULL;
        if (last != NULL && strcmp(last->sku, rollback->lines[i].sku) == 0) {
            last->quantity += rollback->lines[i].quantity;
        } else {
            rollback->lines[rollback->count++] = rollback->lines[i];
        }
    }
    return true;
}

/* ---- reading the order ---- */

static int compare_order_lines(const void *key, const void *element)
{
    const hf_line *line = key;
    const hf_order_line *other = element;
    int order = strcmp(line->sku, other->sku);
    return order != 0 ? order : (int)line->warehouse - (int)other->warehouse;
}

static void record_failed_line(struct rollback *rollback, const hf_line *line, int64_t sold,
                               hf_verdict reason)
{
    rollback->failed[rollback->failed_count++] =
        (hf_failed_line){line->sku, line->warehouse, line->quantity, sold, reason};
}

/* Closes the order, so that a DeductStock still in flight is refused, and then reads the order. On
 * error, fails the job and returns NULL. */
static hf_order *close_and_read_order(struct rollback *rollback)
{
    struct job *job = rollback->job;
    hf_command release = {.kind = HF_RELEASE, .order_id = rollback->order_id};
    hf_result *closed;
    /* A refusal by the ledger is ignored, because it means that there is nothing to release. Only a
     * client error, which is negative, fails the job. */
    if (hf_call(job_client(job), &release, job_options(job), &closed) < 0) {
        job_refuse_result(job, closed);
        hf_free(closed);
        return NULL;
    }
    hf_free(closed);
    hf_order *order;
    hf_verdict verdict =
        hf_get_order(job_client(job), rollback->order_id, job_options(job), &order);
    if (verdict == HF_OK) {
        return order;
    }
    job_refuse(job, verdict, order->message);
    hf_free(order);
    return NULL;
}

/* ---- returning the items ---- */

/* Builds the command that returns one line. Its request id is a hash of the order, the SKU and the
 * idempotency key, if any, so the ledger recognizes a retry. */
static hf_request return_request(struct rollback *rollback, const hf_line *line)
{
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    const char *item = rollback->key != NULL
                           ? job_text(rollback->job, "%s\n%s", line->sku, rollback->key)
                           : line->sku;
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(rollback->order_id), bytes_of_string(item));
    request.command.order_id = rollback->order_id;
    request.command.lines = line;
    request.command.line_count = 1;
    request.command.request_id =
        job_text(rollback->job, DERIVED_ID_ROLLBACK "%s", derived_id_digits(hash).text);
    /* A node keeps this id for only a day if it is undated, as suits an id from content. */
    request.command.requested_at_ms = rollback->key != NULL ? 0 : HF_UNDATED;
    return request;
}

/* Sends a return command for each line, and records the lines that the ledger refuses. If
 * lines[i] is refused, sold[i] is reported as its quantity sold, or 0 if `sold` is NULL. Does
 * nothing if the rollback already has a failed line. If the commands cannot be executed, fails
 * the job and returns false. */
static bool return_lines(struct rollback *rollback, const hf_line *lines, const int64_t *sold,
                         size_t count)
{
    struct job *job = rollback->job;
    hf_request *requests = job_alloc(job, count * sizeof *requests);
    hf_results *results;
    if (count == 0 || rollback->failed_count > 0) {
        return true;
    }
    for (size_t i = 0; i < count; i++) {
        requests[i] = return_request(rollback, &lines[i]);
        if (!job_apply_occurred_at(job, &requests[i])) {
            return false;
        }
    }
    hf_verdict verdict =
        hf_execute_requests(job_client(job), requests, count, job_options(job), &results);
    job_log_warnings(job, results);
    /* A positive verdict comes from the ledger, and a negative one is a client error. */
    for (size_t i = 0; i < results->count && verdict > 0; i++) {
        hf_verdict line_verdict = results->items[i].verdict;
        /* An idempotency mismatch means that the SKU was already returned with a different
         * quantity. */
        if (line_verdict != HF_OK) {
            hf_verdict reason =
                line_verdict == HF_IDEMPOTENCY_MISMATCH ? HF_ORDER_RETURNED : line_verdict;
            int64_t line_sold = sold != NULL && reason == line_verdict ? sold[i] : 0;
            rollback->is_id_reused = rollback->is_id_reused || reason != line_verdict;
            record_failed_line(rollback, &lines[i], line_sold, reason);
        }
    }
    if (verdict < 0) {
        job_refuse(job, verdict, batch_failure_message(results));
    }
    hf_free(results);
    return verdict >= 0;
}

/* Puts back in stock the lines that were not returned before, unless one of them exceeds the
 * quantity sold. If the commands cannot be executed, fails the job and returns false. */
static bool return_outstanding_lines(struct rollback *rollback, const hf_order *order)
{
    /* A line that exceeds the quantity sold is normally an error. With an idempotency key,
     * however, it may be a retry of a return that has already reduced that quantity. Only the
     * ledger can tell, so such lines are sent first. The ledger answers a retry with HF_OK and
     * refuses any other excessive line. It changes no stock in either case. */
    hf_line *possible_retries =
        job_alloc(rollback->job, rollback->count * sizeof *possible_retries);
    int64_t *possible_retry_sold =
        job_alloc(rollback->job, rollback->count * sizeof *possible_retry_sold);
    size_t possible_retry_count = 0;
    size_t outstanding_count = 0;
    for (size_t i = 0; i < rollback->count; i++) {
        const hf_line line = rollback->lines[i];
        const hf_order_line *order_line = bsearch(&line, order->lines, order->line_count,
                                                  sizeof *order->lines, compare_order_lines);
        /* `sold` counts only the units that have not been returned yet. */
        int64_t sold = order_line != NULL ? order_line->deducted - order_line->returned : 0;
        bool may_be_retry = order_line != NULL && order_line->returned >= line.quantity;
        /* Skip a line if none of its units were sold. If the call has no idempotency key, also skip
         * a line of which exactly these units were returned, or all of them. */
        bool was_never_sold = order_line != NULL && order_line->deducted == 0;
        bool has_nothing_to_return =
            order_line != NULL && (sold == 0 || order_line->returned == line.quantity);
        bool is_skipped = rollback->key != NULL ? was_never_sold : has_nothing_to_return;
        if (is_skipped) {
            continue;
        }
        /* A second rollback of a SKU without a key is refused, so it is sent first too. */
        bool may_be_second =
            rollback->key == NULL && order_line != NULL && order_line->returned > 0;
        if (line.quantity <= sold && !may_be_second) {
            rollback->lines[outstanding_count++] = line;
        } else if (line.quantity <= sold || may_be_retry) {
            possible_retry_sold[possible_retry_count] = sold;
            possible_retries[possible_retry_count++] = line;
        } else {
            record_failed_line(rollback, &line, sold, HF_QUANTITY_EXCEEDS_OPEN);
        }
    }
    return return_lines(rollback, possible_retries, possible_retry_sold, possible_retry_count) &&
           return_lines(rollback, rollback->lines, NULL, outstanding_count);
}

void stock_rollback(struct job *job, const void *input)
{
    struct rollback rollback = {.job = job, .key = job_key(job)};
    if (!parse_items(&rollback, input)) {
        return;
    }
    hf_order *order = close_and_read_order(&rollback);
    if (order == NULL) {
        return;
    }
    /* If the order has no lines, nothing was deducted. */
    if (order->line_count == 0 || return_outstanding_lines(&rollback, order)) {
        hf_verdict verdict = rollback.failed_count > 0 ? rollback.failed[0].reason : HF_OK;
        const char *message = rollback.is_id_reused
                                  ? "a SKU was already rolled back with another quantity. To roll "
                                    "it back in parts, give each part its own idempotency-key"
                                  : NULL;
        stock_reply(job, verdict, message, rollback.failed, rollback.failed_count);
    }
    hf_free(order);
}
