/*
 * shop_history.c - reads page N of a SKU's history, for shop APIs that use page numbers. The
 * ledger's own pages are reached only by token. This module therefore counts the matching changes,
 * then scans from the newest change to the requested page. The cost grows with the page number, so
 * pages beyond LIMIT_SHOP_HISTORY_ROWS rows are refused.
 */
#include "shop_history.h"

#include <assert.h>

#include "base/limits.h"

#define MAX_LOG_INDEX ((uint64_t)INT64_MAX / HISTORY_IDS_PER_LOG_ENTRY - 1)

/*
 * Returns false for history rows that change neither on_hand nor reserved: alerts, order
 * confirmations and changes of condition, such as to damaged (HF_OP_MARK). HF_OP_LOW_STOCK and all
 * higher values are alerts or other notices that change no quantity.
 */
static bool is_change(hf_history_op op)
{
    return op != HF_OP_CONFIRM && op != HF_OP_MARK && op < HF_OP_LOW_STOCK;
}

enum shop_change shop_change_of(const hf_history_row *row, int64_t *units)
{
    int64_t locked = row->reserved_change;
    *units = row->on_hand_change;
    if (row->on_hand_change > 0) {
        return SHOP_ADD;
    }
    if (row->on_hand_change < 0) {
        return SHOP_REDUCE;
    }
    if (locked == 0) {
        return SHOP_ADD; /* a row that changes nothing counts as adding 0 units */
    }
    *units = -locked;
    return locked > 0 ? SHOP_LOCK : SHOP_UNLOCK;
}

const char *shop_change_remark(const hf_history_row *row)
{
    return row->op == HF_OP_CORRECTION && *row->remark == '\0' ? "correction" : row->remark;
}

int64_t shop_change_id(const hf_history_row *row)
{
    assert(row->log_index <= MAX_LOG_INDEX);
    return (int64_t)row->log_index * HISTORY_IDS_PER_LOG_ENTRY + row->sub;
}

static bool count_changes(struct job *job, const hf_history_filter *filter, int64_t *total)
{
    hf_history_filter sum_filter = *filter;
    hf_history_sums *sums;
    sum_filter.newest_first = false;
    hf_verdict verdict =
        hf_sum_history(job_client(job), &sum_filter, 0, NULL, job_options(job), &sums);
    *total = 0;
    for (size_t i = 0; verdict == HF_OK && i < sums->count; i++) {
        for (size_t k = 0; k < sums->items[i].kind_count; k++) {
            const hf_kind_sum *kind = &sums->items[i].kinds[k];
            if (is_change(kind->op)) {
                *total += (int64_t)kind->count;
            }
        }
    }
    if (verdict != HF_OK) {
        job_refuse(job, verdict, sums->message);
    }
    hf_free(sums);
    return verdict == HF_OK;
}

/* Appends rows from `ledger_page` until the history has `wanted` rows. First skips *skip changes,
 * and decrements *skip accordingly. Returns true if any row was appended. */
static bool append_rows(struct shop_history *history, const hf_history *ledger_page, size_t *skip,
                        size_t wanted)
{
    bool appended = false;
    for (size_t i = 0; i < ledger_page->count && history->count < wanted; i++) {
        if (!is_change(ledger_page->rows[i].op)) {
            continue;
        }
        if (*skip > 0) {
            (*skip)--;
            continue;
        }
        history->messages[history->count] = hf_history_message_at(ledger_page, i);
        history->rows[history->count++] = &ledger_page->rows[i];
        appended = true;
    }
    return appended;
}

static bool scan_to_page(struct job *job, const hf_history_filter *filter, size_t skip,
                         size_t wanted, struct shop_history *history)
{
    const char *token = "";
    hf_verdict verdict = HF_OK;
    while (verdict == HF_OK && history->count < wanted && token != NULL) {
        hf_history *ledger_page;
        verdict = hf_find_history(job_client(job), filter, LIMIT_PAGE_ROWS, token, job_options(job),
                                  &ledger_page);
        bool appended = verdict == HF_OK && append_rows(history, ledger_page, &skip, wanted);
        const char *next = verdict == HF_OK ? ledger_page->next_page_token : "";
        token = *next != '\0' ? job_text(job, "%s", next) : NULL;
        if (verdict != HF_OK) {
            job_refuse(job, verdict, ledger_page->message);
        }
        /* The appended rows point into the ledger page, so `history` must keep it. */
        if (appended) {
            history->ledger_pages[history->ledger_page_count++] = ledger_page;
        } else {
            hf_free(ledger_page);
        }
    }
    return verdict == HF_OK;
}

/* Recoveries lead to such a log index only from a source near or above LIMIT_ABOVE_INDEX. */
static bool check_ids_fit(struct job *job, const struct shop_history *history)
{
    for (size_t i = 0; i < history->count; i++) {
        if (history->rows[i]->log_index > MAX_LOG_INDEX) {
            job_fail(job, RPC_FAILED_PRECONDITION,
                     "the id of the change at log index %llu does not fit in 64 bits. Read the "
                     "history from a node, with Ledger/ListHistory",
                     (unsigned long long)history->rows[i]->log_index);
            return false;
        }
    }
    return true;
}

bool shop_history_read(struct job *job, const struct shop_history_query *query,
                       struct shop_history *history)
{
    int64_t page = query->page > 0 ? query->page : 1;
    int64_t size = shop_page_size(query->page_size);
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.sku = query->sku;
    filter.since_ms = query->since_ms;
    filter.until_ms = query->until_ms;
    filter.newest_first = true;
    *history = (struct shop_history){0};
    if (page * size > LIMIT_SHOP_HISTORY_ROWS) {
        job_fail(job, RPC_INVALID_ARGUMENT,
                 "page %lld is beyond the most recent %d changes. Request a shorter time range",
                 (long long)page, LIMIT_SHOP_HISTORY_ROWS);
        return false;
    }
    if (count_changes(job, &filter, &history->total) &&
        scan_to_page(job, &filter, (size_t)((page - 1) * size), (size_t)size, history) &&
        check_ids_fit(job, history)) {
        return true;
    }
    shop_history_free(history);
    return false;
}

void shop_history_free(struct shop_history *history)
{
    for (size_t i = 0; i < history->ledger_page_count; i++) {
        hf_free(history->ledger_pages[i]);
    }
    history->ledger_page_count = 0;
}
