/* late_payment.c - see late_payment.h. */
#include "expiry/late_payment.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/hash.h"
#include "base/limits.h"
#include "daemon/log.h"

#define REASON            "LATE_PAYMENT" /* the reason that the history records */
#define REQUEST_ID_PREFIX "late-payment-"
#define REQUEST_ID_BYTES  48

static _Atomic uint64_t reacquired_count;
static _Atomic uint64_t lost_count;
static _Atomic uint64_t cancelled_sale_count;

bool late_payment_is_expired(const hf_order *order)
{
    /* An order of which a part was sold before the expiry is DEDUCTED. */
    if (order->verdict != HF_OK ||
        (order->state != HF_STATE_EXPIRED && order->state != HF_STATE_DEDUCTED) ||
        *hf_order_message(order)->replaced_by != '\0') {
        return false;
    }
    for (size_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].expired > 0) {
            return true;
        }
    }
    return false;
}

static void make_request_id(const hf_order *order, char id[REQUEST_ID_BYTES])
{
    /* The creation time distinguishes orders that reuse an id. */
    char created[32];
    snprintf(created, sizeof created, "%" PRId64, order->created_at_ms);
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(order->order_id), bytes_of_string(created));
    snprintf(id, REQUEST_ID_BYTES, REQUEST_ID_PREFIX "%016" PRIx64 "%016" PRIx64, hash.high,
             hash.low);
}

hf_verdict late_payment_reacquire(hf_client *client, const hf_call_options *options,
                                  const hf_order *order, struct error *why)
{
    char request_id[REQUEST_ID_BYTES];
    make_request_id(order, request_id);
    hf_request request = HF_REQUEST(HF_CONFIRM);
    request.command.order_id = order->order_id;
    request.command.reacquire = true;
    request.command.reason = REASON;
    request.command.request_id = request_id;
    request.command.requested_at_ms = HF_UNDATED;
    hf_result *result;
    hf_verdict verdict = hf_call_request(client, &request, options, &result);
    if (verdict == HF_OK && !result->replayed) {
        reacquired_count++;
        log_warning("paid order reacquired", LOG_TEXT("order", order->order_id),
                    LOG_TEXT("message", "its hold had expired, and its units were still free"));
    }
    error_set(why, "%s: %s", hf_verdict_name(verdict), result->message);
    /* HF_REFUSED can also mean a read-only ledger, which is worth waiting for. */
    bool is_unsupported =
        verdict == HF_INVALID_ARGUMENT || verdict == HF_UNSUPPORTED ||
        (verdict == HF_REFUSED && strstr(result->message, "needs ledger version") != NULL);
    hf_free(result);
    return is_unsupported ? HF_ORDER_EXPIRED : verdict;
}

bool late_payment_is_reacquisition(const hf_history_row *row)
{
    return row->op == HF_OP_RESERVE &&
           bytes_begin_with(bytes_of_string(row->request_id), BYTES_LITERAL(REQUEST_ID_PREFIX));
}

static bool is_sale(const hf_history_row *row)
{
    return row->op == HF_OP_DEDUCT;
}

static hf_verdict find_row(hf_client *client, const hf_call_options *options,
                           const hf_history_filter *filter,
                           bool (*matches)(const hf_history_row *row), bool *is_found)
{
    hf_history *page = NULL;
    hf_verdict verdict = HF_OK;
    bool has_more = true;
    *is_found = false;
    while (has_more && !*is_found) {
        hf_history *previous = page;
        const char *token = previous != NULL ? previous->next_page_token : NULL;
        verdict = hf_find_history(client, filter, LIMIT_PAGE_ROWS, token, options, &page);
        hf_free(previous);
        has_more = verdict == HF_OK && *page->next_page_token != '\0';
        for (size_t i = 0; i < page->count; i++) {
            *is_found = *is_found || matches(&page->rows[i]);
        }
    }
    hf_free(page);
    return verdict;
}

static hf_history_filter since_confirmation(const hf_order *order)
{
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.order_id = order->order_id;
    filter.since_ms = hf_order_message(order)->confirmed_at_ms;
    return filter;
}

hf_verdict late_payment_was_reacquired(hf_client *client, const hf_call_options *options,
                                       const hf_order *order, bool *is_reacquired)
{
    hf_history_filter filter = since_confirmation(order);
    if (filter.since_ms == 0) {
        *is_reacquired = false;
        return HF_OK;
    }
    filter.until_ms = filter.since_ms + 1;
    return find_row(client, options, &filter, late_payment_is_reacquisition, is_reacquired);
}

hf_verdict late_payment_was_sold(hf_client *client, const hf_call_options *options,
                                 const hf_order *order, bool *is_sold)
{
    const hf_history_filter filter = since_confirmation(order);
    return find_row(client, options, &filter, is_sale, is_sold);
}

void late_payment_report_cancelled_sale(const char *order_id)
{
    cancelled_sale_count++;
    log_error("cancelled order sold", LOG_TEXT("order", order_id),
              LOG_TEXT("message", "the order service answers release, but the order's reacquired "
                                  "units are sold or cannot be released. Give back those that have "
                                  "not shipped"));
}

void late_payment_report_loss(const char *order_id, const char *reason)
{
    lost_count++;
    log_error(
        "paid order lost", LOG_TEXT("order", order_id), LOG_TEXT("reason", reason),
        LOG_TEXT("message",
                 "the order was paid, but its hold has expired and it has no "
                 "units. Find stock for it, or refund it once the order service answers release"));
}

void late_payment_write_metrics(struct metrics_text *text)
{
    metric_counter(text, "holdfast_gateway_reacquired_orders_total",
                   "Paid orders that got their units again after their hold had expired.",
                   reacquired_count);
    metric_counter(text, "holdfast_gateway_lost_orders_total",
                   "Reports of a paid order that has no units because its hold expired. An order "
                   "can be reported more than once.",
                   lost_count);
    metric_counter(text, "holdfast_gateway_sold_cancelled_orders_total",
                   "Reports of a reacquired order that is sold although the order service has "
                   "cancelled it. An order can be reported more than once.",
                   cancelled_sale_count);
}
