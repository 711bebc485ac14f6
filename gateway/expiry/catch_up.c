/* catch_up.c - see catch_up.h. */
#include "expiry/catch_up.h"

#include "base/limits.h"
#include "daemon/log.h"
#include "expiry/check.h"
#include "expiry/late_payment.h"

/* The shortest hold is due for 3.75 s (schedule.h), so a longer gap than this can miss it. */
#define GAP_MS 3000

static const hf_call_options call_options = {.timeout_ms = EXPIRY_LEDGER_TIMEOUT_MS};

static void add_gap(struct catch_up *catch_up, uint64_t log_index)
{
    if (!catch_up->has_gap || log_index < catch_up->gap_index) {
        catch_up->gap_index = log_index;
    }
    catch_up->has_gap = true;
}

void catch_up_reset(struct catch_up *catch_up)
{
    add_gap(catch_up, 0);
}

void catch_up_record_scan(struct catch_up *catch_up, int64_t began_ms, int64_t ended_ms,
                          uint64_t log_index)
{
    /* This uses the wall clock, because the monotonic one stops while a machine is suspended. */
    int64_t gap_ms = ended_ms - catch_up->scan_began_ms;
    if (log_index < catch_up->scan_index) { /* the cluster was restored */
        catch_up_reset(catch_up);
    } else if (gap_ms > GAP_MS || gap_ms < 0) {
        add_gap(catch_up, catch_up->scan_index);
    }
    if (catch_up->window_ms != 0 && gap_ms > catch_up->window_ms) {
        log_error("expiry_scan",
                  LOG_TEXT("message", "holds were not checked for longer than the window, so the "
                                      "order service is not asked about the oldest that expired"),
                  LOG_NUMBER("gap_ms", gap_ms));
    }
    catch_up->scan_began_ms = began_ms;
    catch_up->scan_index = log_index;
}

bool catch_up_is_behind(const struct catch_up *catch_up)
{
    return catch_up->options->window_ms != 0 &&
           (catch_up->scan_began_ms == 0 || catch_up->has_gap || catch_up->is_searching);
}

static bool read_window(struct catch_up *catch_up, struct error *error)
{
    int64_t window_ms = (int64_t)catch_up->options->window_ms;
    bool ok = late_payment_limit_window(catch_up->client, &call_options, &window_ms, error);
    if (ok && window_ms < (int64_t)catch_up->options->window_ms &&
        window_ms != catch_up->window_ms) {
        log_warning("options",
                    LOG_TEXT("message", "--expiry-check-window is too long for the setting "
                                        "request_retention, so a shorter window applies"),
                    LOG_NUMBER("window_ms", window_ms));
    }
    catch_up->window_ms = ok ? window_ms : catch_up->window_ms;
    return ok;
}

/* Returns false if the page reaches back to before the gap. */
static bool queue_expired(struct catch_up *catch_up, const hf_history *page)
{
    int64_t now_ms = expiry_now_ms();
    for (size_t i = 0; i < page->count; i++) {
        const hf_history_row *row = &page->rows[i];
        if (row->log_index <= catch_up->search_index) {
            return false;
        }
        /* A reacquired order may lack its second answer, and have expired before the window. */
        bool needs_check = row->op == HF_OP_EXPIRE || late_payment_is_reacquisition(row);
        if (needs_check && late_orders_covers(catch_up->orders, row->order_id)) {
            late_orders_add(catch_up->orders, row->order_id, row->time_ms,
                            (struct expiry_findings){0}, now_ms);
        }
    }
    return true;
}

static bool read_page(struct catch_up *catch_up, struct error *error)
{
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.since_ms = catch_up->since_ms;
    filter.newest_first = true;
    struct buffer *token = &catch_up->page_token;
    hf_history *page;
    hf_verdict verdict =
        hf_find_history(catch_up->client, &filter, LIMIT_PAGE_ROWS,
                        token->len > 0 ? (const char *)token->data : NULL, &call_options, &page);
    if (verdict == HF_OK) {
        catch_up->is_searching = queue_expired(catch_up, page) && *page->next_page_token != '\0';
        buffer_clear(token);
        buffer_append(token, page->next_page_token, strlen(page->next_page_token) + 1);
    } else if (verdict == HF_INVALID_ARGUMENT) { /* the token may be from before a restore */
        catch_up->is_searching = false;
        add_gap(catch_up, catch_up->search_index);
    }
    bool ok = verdict == HF_OK || error_set(error, "%s", page->message);
    hf_free(page);
    return ok;
}

enum catch_up_step catch_up_continue(struct catch_up *catch_up, struct error *error)
{
    if (!catch_up_is_behind(catch_up) ||
        late_orders_count(catch_up->orders) + LIMIT_PAGE_ROWS > LATE_ORDERS_MAX) {
        return CATCH_UP_PAUSE;
    }
    if (!catch_up->is_searching) {
        if (!read_window(catch_up, error)) {
            return CATCH_UP_FAILED;
        }
        catch_up->is_searching = true;
        catch_up->search_index = catch_up->gap_index;
        catch_up->since_ms = expiry_now_ms() - catch_up->window_ms;
        catch_up->has_gap = false;
        buffer_clear(&catch_up->page_token);
    }
    return read_page(catch_up, error) ? CATCH_UP_MORE : CATCH_UP_FAILED;
}

void catch_up_free(struct catch_up *catch_up)
{
    buffer_free(&catch_up->page_token);
}
