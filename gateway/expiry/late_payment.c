/* late_payment.c - see late_payment.h. */
#include "expiry/late_payment.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/hash.h"
#include "base/limits.h"
#include "daemon/log.h"

#define REASON            "LATE_PAYMENT" /* the reason that the history records */
#define REQUEST_ID_PREFIX "late-payment-"
#define SECOND_ID_SUFFIX  "-event"
#define REQUEST_ID_BYTES  64
/* The window ends this long before the ledger forgets the request id of a late payment. It is the
 * error that the ledger allows a client's clock. */
#define RETENTION_MARGIN_MS INT64_C(3600000)

static _Atomic uint64_t reacquired_count;
static _Atomic uint64_t lost_count;
static _Atomic uint64_t cancelled_sale_count;

bool late_payment_has_expired_units(const hf_order *order)
{
    for (size_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].expired > 0) {
            return true;
        }
    }
    return false;
}

bool late_payment_is_expired(const hf_order *order)
{
    /* An order of which a part was sold before the expiry is DEDUCTED. */
    return order->verdict == HF_OK &&
           (order->state == HF_STATE_EXPIRED || order->state == HF_STATE_DEDUCTED) &&
           *hf_order_message(order)->replaced_by == '\0' && late_payment_has_expired_units(order);
}

bool late_payment_limit_window(hf_client *client, const hf_call_options *options,
                               int64_t *window_ms, struct error *error)
{
    hf_settings *settings;
    bool ok = hf_get_settings(client, options, &settings) == HF_OK ||
              error_set(error, "%s", settings->message);
    for (size_t i = 0; ok && i < settings->count; i++) {
        int64_t longest_ms = settings->items[i].value - RETENTION_MARGIN_MS;
        if (strcmp(settings->items[i].name, "request_retention") == 0 && longest_ms < *window_ms) {
            *window_ms = longest_ms;
        }
    }
    hf_free(settings);
    return ok;
}

static void make_request_id(const hf_order *order, const char *suffix, char id[REQUEST_ID_BYTES])
{
    /* The creation time distinguishes orders that reuse an id. */
    char created[32];
    snprintf(created, sizeof created, "%" PRId64, order->created_at_ms);
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(order->order_id), bytes_of_string(created));
    snprintf(id, REQUEST_ID_BYTES, REQUEST_ID_PREFIX "%016" PRIx64 "%016" PRIx64 "%s", hash.high,
             hash.low, suffix);
}

static hf_verdict send_confirm(hf_client *client, const hf_call_options *options,
                               const hf_order *order, const char *id_suffix,
                               int64_t requested_at_ms, struct error *why)
{
    char request_id[REQUEST_ID_BYTES];
    make_request_id(order, id_suffix, request_id);
    hf_request request = HF_REQUEST(HF_CONFIRM);
    request.command.order_id = order->order_id;
    request.command.reacquire = true;
    request.command.reason = REASON;
    request.command.request_id = request_id;
    request.command.requested_at_ms = requested_at_ms;
    hf_result *result;
    hf_verdict verdict = hf_call_request(client, &request, options, &result);
    if (verdict == HF_OK && !result->replayed) {
        reacquired_count++;
        log_warning("paid order reacquired", LOG_TEXT("order", order->order_id),
                    LOG_TEXT("message", "its hold had expired, and its units were still free"));
    }
    error_set(why, "%s: %s", hf_verdict_name(verdict), result->message);
    hf_free(result);
    return verdict;
}

hf_verdict late_payment_reacquire(hf_client *client, const hf_call_options *options,
                                  const hf_order *order, bool has_payment_event, struct error *why)
{
    hf_verdict verdict = send_confirm(client, options, order, "", HF_UNDATED, why);
    if (verdict == HF_REQUEST_EXPIRED && has_payment_event) {
        return send_confirm(client, options, order, SECOND_ID_SUFFIX, HF_UNDATED, why);
    }
    return verdict;
}

hf_verdict late_payment_decline(hf_client *client, const hf_call_options *options,
                                const hf_order *order, struct error *why)
{
    return send_confirm(client, options, order, "", OUTDATED_REQUEST_MS, why);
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

static bool is_sale_or_expiry(const hf_history_row *row)
{
    return is_sale(row) || row->op == HF_OP_EXPIRE;
}

/* Sets *is_found if the first row that `matches` accepts has the operation `op`. */
static hf_verdict find_row(hf_client *client, const hf_call_options *options,
                           const hf_history_filter *filter,
                           bool (*matches)(const hf_history_row *row), hf_history_op op,
                           bool *is_found)
{
    hf_history *page = NULL;
    hf_verdict verdict = HF_OK;
    bool has_more = true;
    *is_found = false;
    while (has_more) {
        hf_history *previous = page;
        const char *token = previous != NULL ? previous->next_page_token : NULL;
        verdict = hf_find_history(client, filter, LIMIT_PAGE_ROWS, token, options, &page);
        hf_free(previous);
        has_more = verdict == HF_OK && *page->next_page_token != '\0';
        for (size_t i = 0; i < page->count; i++) {
            if (matches(&page->rows[i])) {
                *is_found = page->rows[i].op == op;
                has_more = false;
                break;
            }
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
    return find_row(client, options, &filter, late_payment_is_reacquisition, HF_OP_RESERVE,
                    is_reacquired);
}

hf_verdict late_payment_may_be_reacquired(hf_client *client, const hf_call_options *options,
                                          const hf_order *order, bool *may_be)
{
    hf_verdict verdict = late_payment_was_reacquired(client, options, order, may_be);
    if (verdict != HF_OK || *may_be) {
        return verdict;
    }
    /* This read comes second, so that it also sees a purge during the search. */
    const hf_history_filter filter = since_confirmation(order);
    hf_history *page;
    verdict = hf_find_history(client, &filter, 1, nullptr, options, &page);
    *may_be = page->incomplete_until_ms != 0;
    hf_free(page);
    return verdict;
}

hf_verdict late_payment_was_sold(hf_client *client, const hf_call_options *options,
                                 const hf_order *order, bool *is_sold)
{
    const hf_history_filter filter = since_confirmation(order);
    return find_row(client, options, &filter, is_sale, HF_OP_DEDUCT, is_sold);
}

hf_verdict late_payment_was_sold_late(hf_client *client, const hf_call_options *options,
                                      const hf_order *order, bool *is_sold)
{
    if (order->state != HF_STATE_DEDUCTED) {
        *is_sold = false;
        return HF_OK;
    }
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.order_id = order->order_id;
    filter.newest_first = true;
    return find_row(client, options, &filter, is_sale_or_expiry, HF_OP_DEDUCT, is_sold);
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

void late_payment_report_declined(const char *order_id)
{
    lost_count++;
    log_error("paid order left expired", LOG_TEXT("order", order_id),
              LOG_TEXT("message",
                       "the order is paid but has no units, because its payment call was "
                       "refused or the order service let its hold expire. Check first whether the "
                       "shop has refunded or served it"));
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
