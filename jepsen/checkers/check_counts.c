/*
 * check_counts.c - stocktaking while goods are sold: a stock is corrected by what was counted less
 * what it had when it was counted, so that sales in between are kept. What another count has
 * corrected since is not corrected again. A stock that was set since, or in a strict count has
 * changed at all, is not posted.
 *
 * What a stock had at any time is told by its history, which check_record.c holds against all that
 * was read. A submission of unknown outcome may have any place after what was complete when it was
 * sent; what counts for a posting is the last one before it.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/said_table.h"
#include "linearizability/stock_table.h"

/* What somebody has counted of one stock. */
struct shelf {
    uint32_t stock;
    uint32_t count; /* its name */
    int64_t quantity;
    const struct said *said;
};

/* An answer to who posts it. */
struct posting {
    uint32_t count;
    uint32_t operation;
};

struct counts {
    struct check *check;
    const struct history *history;
    struct said *said;
    bool *strict;          /* by the count's name */
    uint32_t *requests;    /* likewise: to post it, that may have been granted */
    struct shelf *shelves; /* by stock, then count */
    uint32_t shelf_count;
    struct posting *postings; /* by count */
    uint32_t posting_count;
    /* of the stock at hand */
    bool counted_twice; /* by more than one count */
    uint32_t reading;
    const struct history_row *rows;
    uint32_t row_count;
    int64_t *on_hand; /* before each row, and after the last */
    int64_t posted;
    int64_t refused;
};

static const struct operation *operation_at(const struct counts *counts, uint32_t at)
{
    return &counts->history->operations.items[at];
}

/* ---- what was counted ---- */

static int by_stock(const void *left, const void *right)
{
    const struct shelf *a = left;
    const struct shelf *b = right;
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    if (a->count != b->count) {
        return a->count < b->count ? -1 : 1;
    }
    return a->said->until < b->said->until ? -1 : a->said->until > b->said->until;
}

static void add_shelves(struct counts *counts, const struct said *said)
{
    const struct operation *submit = operation_at(counts, said->first);
    for (uint32_t i = 0; i < submit->asked_count; i++) {
        const struct history_line *line = &counts->history->lines.items[submit->asked + i];
        counts->shelves[counts->shelf_count++] =
            (struct shelf){line->stock, submit->order, line->quantity, said};
    }
}

static void find_shelves(struct counts *counts)
{
    const struct history *history = counts->history;
    counts->shelves = memory_alloc((history->lines.count + 1u) * sizeof *counts->shelves);
    for (uint32_t request = 0; request < history->texts.count; request++) {
        const struct said *said = &counts->said[request];
        if (!said_may_be_done(history, said)) {
            continue;
        }
        const struct operation *command = operation_at(counts, said->first);
        if (command->function == FUNCTION_SUBMIT_COUNT) {
            add_shelves(counts, said);
        } else if (command->function == FUNCTION_OPEN_COUNT) {
            counts->strict[command->order] |= command->strict;
        } else if (command->function == FUNCTION_POST_COUNT) {
            counts->requests[command->order]++;
        }
    }
    qsort(counts->shelves, counts->shelf_count, sizeof *counts->shelves, by_stock);
}

static int by_count(const void *left, const void *right)
{
    const struct posting *a = left;
    const struct posting *b = right;
    if (a->count != b->count) {
        return a->count < b->count ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

static void find_postings(struct counts *counts)
{
    const struct history *history = counts->history;
    counts->postings = memory_alloc((history->operations.count + 1u) * sizeof *counts->postings);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *post = operation_at(counts, i);
        if (post->function == FUNCTION_POST_COUNT && operation_answered(post) && !post->replayed) {
            counts->postings[counts->posting_count++] = (struct posting){post->order, i};
        }
    }
    qsort(counts->postings, counts->posting_count, sizeof *counts->postings, by_count);
}

/* ---- what the stock had ---- */

/* The first row of this log index or a later one. */
static uint32_t row_at(const struct counts *counts, uint64_t log_index)
{
    uint32_t low = 0;
    uint32_t high = counts->row_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (counts->rows[middle].log_index < log_index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* The entries in which it may have been counted, for a posting at `until`. */
static void window_of(const struct said *said, uint64_t until, uint64_t *first, uint64_t *last)
{
    uint64_t end = said->until < key_of_index(until) ? said->until : key_of_index(until);
    *first = (said->from + 1) >> 32;
    *last = end >> 32;
}

/* Rows first .. end - 1: was it corrected there; or, if `any`, changed at all? */
static bool has_changed(const struct counts *counts, uint32_t first, uint32_t end, bool any)
{
    for (uint32_t i = first; i < end; i++) {
        bool corrects = counts->rows[i].op == HF_OP_SET || counts->rows[i].op == HF_OP_COUNT;
        if (counts->rows[i].on_hand_change != 0 && (any || corrects)) {
            return true;
        }
    }
    return false;
}

/* ---- postings ---- */

/* By how much counts have corrected it in rows first .. end - 1. */
static int64_t counted_in(const struct counts *counts, uint32_t first, uint32_t end)
{
    int64_t units = 0;
    for (uint32_t i = first; i < end; i++) {
        units += counts->rows[i].op == HF_OP_COUNT ? counts->rows[i].on_hand_change : 0;
    }
    return units;
}

/* Does the difference come from this shelf? The posting is in this entry, before row `at`, and
 * leaves `after`. */
static bool comes_from(const struct counts *counts, const struct shelf *shelf, uint64_t log_index,
                       uint32_t at, int64_t after)
{
    uint64_t first;
    uint64_t last;
    window_of(shelf->said, log_index, &first, &last);
    uint32_t since = row_at(counts, last + 1);
    for (uint32_t i = since; i < row_at(counts, log_index); i++) {
        if (counts->rows[i].on_hand_change != 0 &&
            (counts->strict[shelf->count] || counts->rows[i].op == HF_OP_SET)) {
            return false;
        }
    }
    for (uint32_t i = row_at(counts, first); i <= since; i++) {
        int64_t moved = counts->on_hand[at] - counts->on_hand[i] - counted_in(counts, i, at);
        if (after == (shelf->quantity + moved > 0 ? shelf->quantity + moved : 0)) {
            return true;
        }
    }
    return false;
}

/* The shelves first .. end - 1 are of one stock and count, which was posted in this entry. */
static bool is_explained(const struct counts *counts, uint32_t first, uint32_t end,
                         uint64_t log_index, uint32_t at, int64_t after)
{
    uint64_t since = 0;
    for (uint32_t i = first; i < end; i++) {
        since = said_since(since, counts->shelves[i].said, key_of_index(log_index - 1));
    }
    for (uint32_t i = first; i < end; i++) {
        if (said_may_count(counts->shelves[i].said, since, key_of_index(log_index)) &&
            comes_from(counts, &counts->shelves[i], log_index, at, after)) {
            return true;
        }
    }
    return false;
}

static void complain(struct counts *counts, uint32_t first, uint32_t at, const char *what)
{
    const struct shelf *shelf = &counts->shelves[first];
    struct bytes sku = history_sku(counts->history, shelf->stock);
    struct bytes name = names_text(&counts->history->texts, shelf->count);
    check_invalid(counts->check, CHECK_NAMES(shelf->said->first, at, counts->reading),
                  "%.*s, counted by %.*s: %s", (int)sku.len, (const char *)sku.data, (int)name.len,
                  (const char *)name.data, what);
}

/* What its history shows of the count. True: something. */
static bool judge_rows(struct counts *counts, uint32_t first, uint32_t end)
{
    bool shown = false;
    for (uint32_t i = 0; i < counts->row_count; i++) {
        const struct history_row *row = &counts->rows[i];
        if (row->op != HF_OP_COUNT || row->order != counts->shelves[first].count) {
            continue;
        }
        shown = true;
        counts->posted++;
        if (!is_explained(counts, first, end, row->log_index, i, counts->on_hand[i + 1])) {
            complain(counts, first, NAME_NONE,
                     counts->strict[row->order]
                         ? "not corrected by what was counted less what it had then, or it has "
                           "changed since, and the count is strict"
                         : "not corrected by what was counted less what it had then, or somebody "
                           "else has corrected it since");
        }
    }
    return shown;
}

static bool names_stock(const struct counts *counts, const struct operation *post, uint32_t stock)
{
    bool named = post->asked_count == 0;
    for (uint32_t i = 0; i < post->asked_count; i++) {
        named |= counts->history->lines.items[post->asked + i].stock == stock;
    }
    return named;
}

/* Posted, and nothing was changed: there was nothing to correct. */
static void judge_silence(struct counts *counts, uint32_t first, uint32_t end, uint32_t at)
{
    const struct operation *post = operation_at(counts, at);
    uint32_t to = row_at(counts, post->log_index + 1);
    if (counts->shelves[first].said->until >= key_of(post)) {
        return; /* it was counted later, perhaps */
    }
    counts->posted++;
    for (uint32_t i = row_at(counts, post->log_index); i <= to; i++) {
        if (is_explained(counts, first, end, post->log_index, i, counts->on_hand[i])) {
            return;
        }
    }
    complain(counts, first, at, "posted, and the difference is not in its history");
}

/* May another count have found it later, and have been posted? That leaves no row if it agreed. */
static bool may_be_overtaken(const struct counts *counts, uint32_t own,
                             const struct operation *post)
{
    const struct shelf *shelf = &counts->shelves[own];
    uint32_t i = own;
    while (i > 0 && counts->shelves[i - 1].stock == shelf->stock) {
        i--;
    }
    for (; i < counts->shelf_count && counts->shelves[i].stock == shelf->stock; i++) {
        const struct shelf *other = &counts->shelves[i];
        if (other->count != shelf->count && counts->requests[other->count] > 0 &&
            other->said->until > shelf->said->from && other->said->from < key_of(post)) {
            return true;
        }
    }
    return false;
}

/* Another count may have corrected it by nothing, which no row tells. */
static bool has_reason(const struct counts *counts, uint32_t first, uint32_t end,
                       const struct operation *post)
{
    bool any = counts->strict[post->order] || counts->counted_twice;
    for (uint32_t i = first; i < end; i++) {
        uint64_t from;
        uint64_t last;
        window_of(counts->shelves[i].said, post->log_index, &from, &last);
        if (has_changed(counts, row_at(counts, from), row_at(counts, post->log_index + 1), any) ||
            may_be_overtaken(counts, i, post)) {
            return true;
        }
    }
    return false;
}

static bool is_stale_there(const struct counts *counts, const struct operation *post,
                           uint32_t stock)
{
    for (uint32_t i = 0; i < post->answered_count; i++) {
        const struct history_failed_line *line = &counts->history->failed.items[post->answered + i];
        if (line->stock == stock && line->reason == HF_COUNT_STALE) {
            return true;
        }
    }
    return false;
}

static void judge_posting(struct counts *counts, uint32_t first, uint32_t end, uint32_t at,
                          bool shown)
{
    const struct operation *post = operation_at(counts, at);
    uint32_t stock = counts->shelves[first].stock;
    if (post->log_index > operation_at(counts, counts->reading)->log_index) {
        return;
    }
    if (post->verdict == HF_OK && !shown && counts->requests[post->order] == 1 &&
        names_stock(counts, post, stock)) {
        judge_silence(counts, first, end, at);
    } else if (is_stale_there(counts, post, stock)) {
        counts->refused++;
        if (!has_reason(counts, first, end, post)) {
            complain(counts, first, at, "refused as stale, and nothing has changed since");
        }
    }
}

/* One count of the stock at hand. */
static void judge_count(struct counts *counts, uint32_t first, uint32_t end)
{
    uint32_t name = counts->shelves[first].count;
    bool shown = judge_rows(counts, first, end);
    uint32_t low = 0;
    uint32_t high = counts->posting_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (counts->postings[middle].count < name) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < counts->posting_count && counts->postings[low].count == name; low++) {
        judge_posting(counts, first, end, counts->postings[low].operation, shown);
    }
}

/* ---- one stock after the other ---- */

static void load_rows(struct counts *counts, uint32_t reading)
{
    const struct operation *read = operation_at(counts, reading);
    int64_t on_hand = 0;
    counts->reading = reading;
    counts->rows = &counts->history->rows.items[read->answered];
    counts->row_count = read->answered_count;
    for (uint32_t i = 0; i < counts->row_count; i++) {
        counts->on_hand[i] = on_hand;
        on_hand += counts->rows[i].on_hand_change;
    }
    counts->on_hand[counts->row_count] = on_hand;
}

/* The first shelf that is of another stock; or, with `same_count`, of another count. */
static uint32_t end_of(const struct counts *counts, uint32_t first, bool same_count)
{
    const struct shelf *shelves = counts->shelves;
    uint32_t end = first;
    while (end < counts->shelf_count && shelves[end].stock == shelves[first].stock &&
           (!same_count || shelves[end].count == shelves[first].count)) {
        end++;
    }
    return end;
}

void check_counts(struct check *check, const struct history *history,
                  const struct check_options *options)
{
    size_t texts = history->texts.count + 1u;
    struct stock_facts *stocks = stock_table(history);
    struct counts counts = {.check = check,
                            .history = history,
                            .said = said_table(history),
                            .strict = memory_zalloc(texts * sizeof(bool)),
                            .requests = memory_zalloc(texts * sizeof(uint32_t)),
                            .on_hand = memory_alloc((history->rows.count + 1u) * sizeof(int64_t))};
    (void)options;
    find_shelves(&counts);
    find_postings(&counts);
    for (uint32_t first = 0; first < counts.shelf_count;) {
        uint32_t stock_end = end_of(&counts, first, false);
        uint32_t reading = stocks[counts.shelves[first].stock].reading;
        counts.counted_twice = end_of(&counts, first, true) < stock_end;
        if (reading == NAME_NONE) {
            first = stock_end;
            continue;
        }
        check_looked(check);
        load_rows(&counts, reading);
        while (first < stock_end) {
            uint32_t end = end_of(&counts, first, true);
            judge_count(&counts, first, end);
            first = end;
        }
    }
    check_add_fact(check, "posted", counts.posted);
    check_add_fact(check, "refused-as-stale", counts.refused);
    free(stocks);
    free(counts.said);
    free(counts.strict);
    free(counts.requests);
    free(counts.shelves);
    free(counts.postings);
    free(counts.on_hand);
}
