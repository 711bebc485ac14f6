/* executor_lookups.c - see executor_parts.h. */
#include "executor_parts.h"

#include <assert.h>

#include "batch_failure.h"
#include "daemon/log.h"
#include "expiry/late_payment.h"
#include "order_reads.h"
#include "order_scope.h"

/* How long it is remembered whether a SKU has a stock level. Postage is in every payment. */
#define KNOWN_SKU_MS 10000
/* With a scoped token, pages may be empty. */
#define SKU_PAGE_ROWS 16
#define SKU_PAGES     32

const hf_call_options executor_call_options = {.timeout_ms = EVENT_CALL_TIMEOUT_MS};

bool executor_wait_for_cluster(struct executor *executor, const char *why)
{
    if (!executor->logged_outage) {
        log_warning("events wait for the cluster", LOG_TEXT("message", why));
    }
    executor->logged_outage = true;
    worker_pause(executor->worker, BROKER_POLL_MS);
    return !worker_is_stopping(executor->worker);
}

bool executor_may_retry(struct executor *executor, const char *why)
{
    return executor_wait_for_cluster(executor, why) && executor->keep_alive(executor->context);
}

/* ---- orders ---- */

hf_order *executor_read_order(struct executor *executor, const char *order_id)
{
    hf_client *client = executor->worker->client;
    bool ok = true;
    while (ok && executor->keep_alive(executor->context)) {
        hf_order *order;
        hf_verdict verdict = hf_get_order(client, order_id, &executor_call_options, &order);
        if (verdict > 0 || verdict == HF_INVALID_ARGUMENT ||
            (verdict == HF_DENIED &&
             order_is_out_of_scope(client, &executor_call_options, order_id))) {
            return order;
        }
        ok = executor_wait_for_cluster(executor, order->message);
        hf_free(order);
    }
    return NULL;
}

bool executor_read_orders(struct executor *executor, struct delivery *const *deliveries,
                          size_t count)
{
    const char *ids[EVENT_BATCH];
    hf_order *orders[EVENT_BATCH];
    assert(count <= EVENT_BATCH);
    if (count == 0) {
        return true;
    }
    for (size_t i = 0; i < count; i++) {
        ids[i] = deliveries[i]->event.subject;
    }
    orders_read_all(executor->worker->client, &executor_call_options, ids, count, orders);
    bool ok = true;
    for (size_t i = 0; i < count; i++) {
        if (ok && (orders[i] == NULL || orders[i]->verdict < 0)) {
            hf_free(orders[i]);
            orders[i] = executor_read_order(executor, ids[i]);
            ok = orders[i] != NULL;
        }
        delivery_set_order(deliveries[i], orders[i]);
    }
    return ok;
}

bool executor_find_second_attempt(struct executor *executor, const struct delivery *delivery,
                                  bool *is_booked)
{
    const struct stage_id id = delivery_stage_id(delivery, STAGE_ORDER_FOUND);
    hf_client *client = executor->worker->client;
    const char *order_id = delivery->event.subject;
    for (;;) {
        hf_verdict verdict =
            order_find_change(client, &executor_call_options, order_id, id.text, is_booked);
        if (verdict > 0 || (verdict == HF_DENIED &&
                            order_is_out_of_scope(client, &executor_call_options, order_id))) {
            return true;
        }
        if (!executor_may_retry(executor, "cannot read the history of an order")) {
            return false;
        }
    }
}

/* ---- SKUs ---- */

/* A list covers all warehouses in the token's scope. The SKU itself is the first with its prefix.
 */
static hf_verdict list_sku(hf_client *client, const char *sku, bool *is_stocked)
{
    hf_stock_filter filter = HF_STOCK_FILTER;
    hf_stock_list *page = NULL;
    hf_verdict verdict;
    int pages = 0;
    filter.sku_prefix = sku;
    do {
        hf_stock_list *previous = page;
        const char *token = previous != NULL ? previous->next_page_token : NULL;
        verdict =
            hf_find_stock(client, &filter, SKU_PAGE_ROWS, token, &executor_call_options, &page);
        hf_free(previous);
    } while (verdict == HF_OK && page->count == 0 && *page->next_page_token != '\0' &&
             ++pages < SKU_PAGES);
    *is_stocked = page->count > 0 && strcmp(page->items[0].stock.sku, sku) == 0;
    hf_free(page);
    return verdict == HF_DENIED || verdict == HF_INVALID_ARGUMENT ? HF_OK : verdict;
}

bool executor_find_sku(struct executor *executor, const char *sku, bool *is_stocked)
{
    const struct hash128 hash = hash128_of(bytes_of_string(sku));
    struct known_sku *known = &executor->known_skus[hash.low % KNOWN_SKUS];
    if (hash128_equal(known->hash, hash) && worker_now_ms() < known->expires_ms) {
        *is_stocked = known->is_stocked;
        return true;
    }
    if (!executor->keep_alive(executor->context)) {
        return false;
    }
    while (list_sku(executor->worker->client, sku, is_stocked) < 0) {
        if (!executor_may_retry(executor, "cannot read a stock level")) {
            return false;
        }
    }
    *known = (struct known_sku){hash, worker_now_ms() + KNOWN_SKU_MS, *is_stocked};
    return true;
}

/* ---- request ids ---- */

/* The record is the stored refusal of the event's request for an order that does not exist:
 * REQUEST_EXPIRED, unless the wait has failed. If the token works, but its scope does not allow
 * that request, there is no record. */
bool executor_record_wait_end(struct executor *executor, const struct delivery *delivery,
                              bool *has_failed)
{
    hf_client *client = executor->worker->client;
    const struct stage_id id = delivery_wait_id(delivery);
    hf_request request = delivery->event.request;
    request.command.order_id = PROBE_ORDER;
    request.command.request_id = id.text;
    request.command.requested_at_ms = *has_failed ? HF_UNDATED : OUTDATED_REQUEST_MS;
    assert(request.command.line_count > 0); /* or a release would create the order */
    bool is_done = false;
    bool ok = executor->keep_alive(executor->context);
    while (ok && !is_done) {
        hf_results *results;
        hf_verdict verdict =
            hf_execute_requests(client, &request, 1, &executor_call_options, &results);
        is_done = true;
        if (batch_has_verdicts(results)) {
            *has_failed = results->items[0].verdict != HF_REQUEST_EXPIRED;
        } else if (verdict != HF_INVALID_ARGUMENT &&
                   !(verdict == HF_DENIED &&
                     order_try_reading(client, &executor_call_options, PROBE_ORDER) > 0)) {
            is_done = false;
            ok = executor_may_retry(executor, batch_failure_message(results));
        }
        hf_free(results);
    }
    return ok;
}
