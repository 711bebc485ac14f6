/*
 * shop_history.c - reads a page of history by its number. It counts the matching changes, then
 * scans from the newest change to the requested page. The cost grows with the page number, so pages
 * beyond LIMIT_SHOP_HISTORY_ROWS rows are refused.
 */
#include "shop_history.h"

#include "base/limits.h"

#define SUB_PER_ENTRY 100000 /* greater than the number of changes in any log entry */

/* Returns false for history rows that change neither on_hand nor reserved: alerts, order
 * confirmations and changes of condition (marks). */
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
    if (row->on_hand_change < 0 || locked == 0) {
        return row->on_hand_change < 0 ? SHOP_REDUCE : SHOP_ADD;
    }
    *units = -locked;
    return locked > 0 ? SHOP_LOCK : SHOP_UNLOCK;
}

int64_t shop_change_id(const hf_history_row *row)
{
    return (int64_t)row->log_index * SUB_PER_ENTRY + row->sub;
}

static bool count_changes(struct job *job, const hf_history_filter *filter, int64_t *total)
{
    hf_history_filter of_all = *filter;
    hf_history_sums *sums;
    of_all.newest_first = false;
    hf_verdict verdict = hf_sum_history(job_client(job), &of_all, 0, NULL, job_options(job), &sums);
    *total = 0;
    for (size_t i = 0; verdict == HF_OK && i < sums->count; i++) {
        for (size_t k = 0; k < sums->items[i].kind_count; k++) {
            const hf_kind_sum *kind = &sums->items[i].kinds[k];
            *total += is_change(kind->op) ? (int64_t)kind->count : 0;
        }
    }
    if (verdict != HF_OK) {
        job_refuse(job, verdict, sums->message);
    }
    hf_free(sums);
    return verdict == HF_OK;
}

/* Appends rows from `part` until the history has `wanted` rows. First skips *skip changes, and
 * decrements *skip accordingly. Returns true if any row was appended. */
static bool take_rows(struct shop_history *history, const hf_history *part, size_t *skip,
                      size_t wanted)
{
    bool taken = false;
    for (size_t i = 0; i < part->count && history->count < wanted; i++) {
        if (!is_change(part->rows[i].op)) {
            continue;
        }
        if (*skip > 0) {
            (*skip)--;
            continue;
        }
        history->messages[history->count] = hf_history_message_at(part, i);
        history->rows[history->count++] = &part->rows[i];
        taken = true;
    }
    return taken;
}

static bool walk(struct job *job, const hf_history_filter *filter, size_t skip, size_t wanted,
                 struct shop_history *history)
{
    const char *token = "";
    hf_verdict verdict = HF_OK;
    while (verdict == HF_OK && history->count < wanted && token != NULL) {
        hf_history *part;
        verdict = hf_find_history(job_client(job), filter, LIMIT_PAGE_ROWS, token, job_options(job),
                                  &part);
        bool taken = verdict == HF_OK && take_rows(history, part, &skip, wanted);
        const char *next = verdict == HF_OK ? part->next_page_token : "";
        token = *next != '\0' ? job_text(job, "%s", next) : NULL;
        if (verdict != HF_OK) {
            job_refuse(job, verdict, part->message);
        }
        if (taken) {
            history->parts[history->part_count++] = part;
        } else {
            hf_free(part);
        }
    }
    return verdict == HF_OK;
}

bool shop_history_read(struct job *job, const struct shop_history_query *question,
                       struct shop_history *history)
{
    int64_t page = question->page > 0 ? question->page : 1;
    int64_t size = shop_page_size(question->page_size);
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.sku = question->sku;
    filter.since_ms = question->since_ms;
    filter.until_ms = question->until_ms;
    filter.newest_first = true;
    *history = (struct shop_history){0};
    if (page * size > LIMIT_SHOP_HISTORY_ROWS) {
        job_fail(job, RPC_INVALID_ARGUMENT,
                 "page %lld is beyond the most recent %d changes. Request a shorter time range",
                 (long long)page, LIMIT_SHOP_HISTORY_ROWS);
        return false;
    }
    if (count_changes(job, &filter, &history->total) &&
        walk(job, &filter, (size_t)((page - 1) * size), (size_t)size, history)) {
        return true;
    }
    shop_history_free(history);
    return false;
}

void shop_history_free(struct shop_history *history)
{
    for (size_t i = 0; i < history->part_count; i++) {
        hf_free(history->parts[i]);
    }
    history->part_count = 0;
}
