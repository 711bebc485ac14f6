/*
 * stock_rollback.c - items of an order come back, each SKU once.
 *
 *     close the order -> see what is sold of it -> return each item under an identity of its own
 *
 * Nothing may have been deducted, because the order lacked stock, or because its DeductStock is
 * still on its way. Then there is nothing to do, and that is a success; the order is closed, so
 * that what comes late is refused.
 *
 * What can fail: an item is more than was sold. Then nothing comes back.
 */
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "shop_values.h"
#include "stock_service.h"

struct rollback {
    struct job *job;
    const char *order_id;
    hf_line *lines; /* one for each SKU */
    size_t count;
    hf_failed_line *failed;
    size_t failed_count;
};

/* ---- what is asked for ---- */

static int compare_lines(const void *a, const void *b)
{
    const hf_line *one = a;
    const hf_line *other = b;
    return strcmp(one->sku, other->sku);
}

/* False: the job is answered. */
static bool take_items(struct rollback *rollback, const Inventory__OrderStockRequest *in)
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

/* ---- what is sold ---- */

static int compare_order_lines(const void *key, const void *element)
{
    const hf_line *line = key;
    const hf_order_line *other = element;
    int order = strcmp(line->sku, other->sku);
    return order != 0 ? order : (int)line->warehouse - (int)other->warehouse;
}

static void note_failed(struct rollback *rollback, const hf_line *line, int64_t sold,
                        hf_verdict reason)
{
    rollback->failed[rollback->failed_count++] =
        (hf_failed_line){line->sku, line->warehouse, line->quantity, sold, reason};
}

/* Leaves the lines that are still to come back. */
static void judge(struct rollback *rollback, const hf_order *order)
{
    size_t left = 0;
    for (size_t i = 0; i < rollback->count; i++) {
        const hf_line line = rollback->lines[i];
        const hf_order_line *known = bsearch(&line, order->lines, order->line_count,
                                             sizeof *order->lines, compare_order_lines);
        int64_t sold = known != NULL ? known->deducted - known->returned : 0;
        if (known != NULL && (sold == 0 || known->returned >= line.quantity)) {
            continue; /* done before */
        }
        if (line.quantity > sold) {
            note_failed(rollback, &line, sold, HF_QUANTITY_EXCEEDS_OPEN);
        }
        rollback->lines[left++] = line;
    }
    rollback->count = left;
}

/* Closes the order for a DeductStock that is still on its way, then looks at what it has. NULL: the
 * job is answered. */
static hf_order *find_order(struct rollback *rollback)
{
    struct job *job = rollback->job;
    hf_command release = {.kind = HF_RELEASE, .order_id = rollback->order_id};
    hf_result *closed;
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

/* ---- what comes back ---- */

static hf_request return_request(struct rollback *rollback, const hf_line *line)
{
    hf_request request = HF_REQUEST(HF_RETURN_ORDER);
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(rollback->order_id), bytes_of_string(line->sku));
    request.command.order_id = rollback->order_id;
    request.command.lines = line;
    request.command.line_count = 1;
    request.command.request_id =
        job_text(rollback->job, "rollback-%016llx%016llx", (unsigned long long)hash.high,
                 (unsigned long long)hash.low);
    request.command.requested_at_ms = HF_UNDATED;
    return request;
}

static void return_lines(struct rollback *rollback)
{
    struct job *job = rollback->job;
    hf_request *requests = job_alloc(job, rollback->count * sizeof *requests);
    hf_results *results;
    for (size_t i = 0; i < rollback->count; i++) {
        requests[i] = return_request(rollback, &rollback->lines[i]);
    }
    hf_verdict verdict =
        hf_execute_requests(job_client(job), requests, rollback->count, job_options(job), &results);
    for (size_t i = 0; i < results->count && verdict > 0; i++) {
        hf_verdict of_line = results->items[i].verdict;
        if (of_line != HF_OK) { /* the same SKU came back meanwhile, with another quantity */
            note_failed(rollback, &rollback->lines[i], 0,
                        of_line == HF_IDEMPOTENCY_MISMATCH ? HF_ORDER_RETURNED : of_line);
        }
    }
    if (verdict < 0) {
        job_refuse_result(job, &results->items[0]);
    } else {
        stock_reply(job, rollback->failed_count > 0 ? rollback->failed[0].reason : HF_OK,
                    rollback->failed, rollback->failed_count);
    }
    hf_free(results);
}

void stock_rollback(struct job *job, const void *input)
{
    struct rollback rollback = {.job = job};
    if (!take_items(&rollback, input)) {
        return;
    }
    hf_order *order = find_order(&rollback);
    if (order == NULL) {
        return;
    }
    if (order->line_count > 0) {
        judge(&rollback, order);
    } else {
        rollback.count = 0; /* nothing was deducted */
    }
    if (rollback.failed_count > 0) {
        stock_reply(job, rollback.failed[0].reason, rollback.failed, rollback.failed_count);
    } else if (rollback.count == 0) {
        stock_reply(job, HF_OK, NULL, 0);
    } else {
        return_lines(&rollback);
    }
    hf_free(order);
}
