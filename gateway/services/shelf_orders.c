/*
 * shelf_orders.c - the order methods of the service shelf.Inventory. Its clients reserve each
 * product of an order in a separate call.
 */
#include <time.h>

#include "base/limits.h"
#include "shelf_service.h"
#include "shop_lines.h"
#include "shop_orders.h"

#define DEFAULT_TIMEOUT_SECONDS 1800

static void on_reserved(struct job *job, const hf_results *results)
{
    const Shelf__ReserveRequest *in = job_input(job);
    const hf_result *result = &results->items[0];
    Google__Protobuf__Timestamp expires_at;
    Shelf__ReserveResponse out = SHELF__RESERVE_RESPONSE__INIT;
    if (shop_line_is_reserved(job, result)) {
        out.success = true;
        out.order_id = in->order_id;
        out.product_id = in->product_id;
        out.quantity = in->quantity;
        out.expires_at = shop_time(&expires_at, result->expires_at_ms);
        job_reply(job, &out);
    }
}

void shelf_reserve(struct job *job, const void *input)
{
    const Shelf__ReserveRequest *in = input;
    const struct shop_line line = {
        .order_id = in->order_id, .sku = in->product_id, .quantity = in->quantity};
    int64_t seconds = in->timeout_seconds != 0 ? in->timeout_seconds : DEFAULT_TIMEOUT_SECONDS;
    shop_line_reserve(job, &line, shop_ms(seconds), on_reserved);
}

static void reply_closed(struct job *job)
{
    const Shelf__CloseRequest *in = job_input(job);
    Shelf__CloseResponse out = SHELF__CLOSE_RESPONSE__INIT;
    out.success = true;
    out.order_id = in->order_id;
    out.product_id = in->product_id;
    job_reply(job, &out);
}

/* Ends the reservation that the request names. `kind` is HF_RELEASE to free the units, or HF_DEDUCT
 * to sell them. */
static void close_line(struct job *job, hf_command_kind kind)
{
    const Shelf__CloseRequest *in = job_input(job);
    struct shop_line line = {
        .order_id = in->order_id, .sku = in->product_id, .quantity = in->quantity};
    /* If the request names a product but no quantity, it applies to all units of that product that
     * the order still holds. */
    bool is_whole_line = in->product_id[0] != '\0' && in->quantity == 0;
    if (!shop_line_check(job, &line) ||
        (is_whole_line && !shop_line_find_quantity(job, kind, &line))) {
        return;
    }
    bool is_already_closed = is_whole_line && line.quantity == 0;
    if (is_already_closed || shop_line_close(job, kind, &line)) {
        reply_closed(job);
    }
}

void shelf_release(struct job *job, const void *)
{
    close_line(job, HF_RELEASE);
}

void shelf_deduct(struct job *job, const void *)
{
    close_line(job, HF_DEDUCT);
}

void shelf_mark_paid(struct job *job, const void *input)
{
    const Shelf__MarkPaidRequest *in = input;
    shop_mark_paid(job, in->order_id);
}

/* ---- expired holds ---- */

/* Increments *count for each row in this page of history that records an expired reservation. Sets
 * *since_ms to the time of the page's last row, which is its oldest. */
static void count_expired(const hf_history *page, int64_t *count, int64_t *since_ms)
{
    for (size_t i = 0; i < page->count; i++) {
        if (page->rows[i].op == HF_OP_EXPIRE) {
            (*count)++;
        }
        *since_ms = page->rows[i].time_ms;
    }
}

/* Reports how many reservations expired recently. There is nothing to clean up, because the ledger
 * expires holds itself. To stay fast, the scan reads at most SHOP_EXPIRED_PARTS pages of history,
 * newest first. `since` in the reply is the start of the period covered. */
void shelf_cleanup_expired(struct job *job, const void *)
{
    Shelf__CleanupExpiredResponse out = SHELF__CLEANUP_EXPIRED_RESPONSE__INIT;
    Google__Protobuf__Timestamp since;
    hf_history_filter filter = HF_HISTORY_FILTER;
    hf_verdict verdict = HF_OK;
    const char *token = "";
    int64_t since_ms = 0;
    filter.since_ms = (int64_t)time(NULL) * 1000 - SHOP_EXPIRED_LATELY_MS;
    filter.newest_first = true;
    for (int pages = 0; verdict == HF_OK && token != NULL && pages < SHOP_EXPIRED_PARTS; pages++) {
        hf_history *page;
        verdict = hf_find_history(job_client(job), &filter, LIMIT_PAGE_ROWS, token,
                                  job_options(job), &page);
        if (verdict == HF_OK) {
            count_expired(page, &out.expired_count, &since_ms);
            token =
                *page->next_page_token != '\0' ? job_text(job, "%s", page->next_page_token) : NULL;
        } else {
            job_refuse(job, verdict, page->message);
        }
        hf_free(page);
    }
    if (verdict == HF_OK) {
        /* A scan that reached the last page covers the whole period. Otherwise it covers only the
         * time since the oldest row that it read. */
        out.since = shop_time(&since, token == NULL ? filter.since_ms : since_ms);
        job_reply(job, &out);
    }
}
