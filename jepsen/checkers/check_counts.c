/*
 * check_counts.c - checks stock counts that run concurrently with sales.
 *
 * A count has two steps. A submission (SubmitCount) reports the counted quantity, and a posting
 * (PostCount) later corrects the stock level.
 *
 * The correction must be the counted quantity minus the quantity on hand at the time of counting,
 * so that later sales are preserved. For example, if 8 units are counted while 10 are on hand, and
 * 3 are then sold, the posting must leave 5.
 *
 * A difference that another count has corrected in the meantime must not be corrected again. The
 * posting must be refused if the stock level was set after it was counted. In a strict count, any
 * change after counting must cause a refusal.
 *
 * The quantity on hand at each log index comes from the stock level's history rows, which
 * check_record.c verifies against all reads. A posting uses the last submission before it. If a
 * submission has an unknown outcome, only a lower bound on its log position is known: it follows
 * every operation that had completed when it was sent. A log position is called a "key" (see
 * log_order.h).
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/request_table.h"
#include "linearizability/stock_table.h"

/* The quantity that one SubmitCount reported for one stock level. */
struct submission {
    uint32_t stock;
    uint32_t count; /* id of the count, as an index into history.texts */
    int64_t quantity;
    const struct request_span *request_span;
};

/* A PostCount call that got a response other than a replay. */
struct posting {
    uint32_t count;
    uint32_t operation;
};

struct counts {
    struct check *check;
    const struct history *history;
    struct request_span *request_span;
    bool *strict;            /* count id -> whether the count is strict */
    uint32_t *post_requests; /* count id -> number of PostCount requests that may have succeeded */
    struct submission *submissions; /* sorted by stock level, then count */
    uint32_t submission_count;
    struct posting *postings; /* sorted by count */
    uint32_t posting_count;
    /* State of the stock level that is being checked. */
    bool is_in_several_counts; /* it appears in more than one count */
    uint32_t reading;          /* the operation that read its history */
    const struct history_row *rows;
    uint32_t row_count;
    int64_t *on_hand; /* quantity before each row, and after the last row */
    int64_t posted;
    int64_t refused;
};

static const struct operation *operation_at(const struct counts *counts, uint32_t at)
{
    return &counts->history->operations.items[at];
}

/* ---- submissions and postings ---- */

static int by_stock(const void *left, const void *right)
{
    const struct submission *a = left;
    const struct submission *b = right;
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    if (a->count != b->count) {
        return a->count < b->count ? -1 : 1;
    }
    return a->request_span->until < b->request_span->until
               ? -1
               : a->request_span->until > b->request_span->until;
}

static void add_submissions(struct counts *counts, const struct request_span *request_span)
{
    const struct operation *submit = operation_at(counts, request_span->first);
    for (uint32_t i = 0; i < submit->asked_count; i++) {
        const struct history_line *line = &counts->history->lines.items[submit->asked + i];
        counts->submissions[counts->submission_count++] =
            (struct submission){line->stock, submit->order, line->quantity, request_span};
    }
}

static void find_submissions(struct counts *counts)
{
    const struct history *history = counts->history;
    counts->submissions = memory_alloc((history->lines.count + 1u) * sizeof *counts->submissions);
    for (uint32_t request = 0; request < history->texts.count; request++) {
        const struct request_span *request_span = &counts->request_span[request];
        if (!request_may_have_succeeded(history, request_span)) {
            continue;
        }
        const struct operation *command = operation_at(counts, request_span->first);
        if (command->function == FUNCTION_SUBMIT_COUNT) {
            add_submissions(counts, request_span);
        } else if (command->function == FUNCTION_OPEN_COUNT) {
            counts->strict[command->order] |= command->strict;
        } else if (command->function == FUNCTION_POST_COUNT) {
            counts->post_requests[command->order]++;
        }
    }
    qsort(counts->submissions, counts->submission_count, sizeof *counts->submissions, by_stock);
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

/* ---- history of the stock level ---- */

/* Returns the first row at or after this log index. */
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

/* Computes the first and last log index at which a submission may have taken effect, given that the
 * count was posted at log index `until`. */
static void window_of(const struct request_span *request_span, uint64_t until, uint64_t *first,
                      uint64_t *last)
{
    uint64_t end =
        request_span->until < key_of_index(until) ? request_span->until : key_of_index(until);
    /* The upper 32 bits of a key are its log index (log_order.h). The request took effect after the
     * key `from`, so its earliest key is from + 1. */
    *first = (request_span->from + 1) >> 32;
    *last = end >> 32;
}

/* Returns whether a SetStock or a count changed the on-hand quantity in rows `first` to `end` - 1.
 * If `any` is set, every kind of change qualifies. */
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

/* ---- checking postings ---- */

/* Returns the sum of the corrections in rows `first` to `end` - 1. A correction comes from a posted
 * count, or from received units that make up for a shortfall (an earlier removal of more units than
 * were on hand). */
static int64_t sum_corrections(const struct counts *counts, uint32_t first, uint32_t end)
{
    int64_t units = 0;
    for (uint32_t i = first; i < end; i++) {
        const struct history_row *row = &counts->rows[i];
        units += row->op == HF_OP_COUNT || row->op == HF_OP_CORRECTION ? row->on_hand_change : 0;
    }
    return units;
}

/* Returns whether this submission explains a posting that leaves `after` units on hand. The posting
 * is in the entry `log_index`, and `at` is the number of rows that precede it. */
static bool explains_posting(const struct counts *counts, const struct submission *submission,
                             uint64_t log_index, uint32_t at, int64_t after)
{
    uint64_t first;
    uint64_t last;
    window_of(submission->request_span, log_index, &first, &last);
    uint32_t since = row_at(counts, last + 1);
    /* A SetStock after the submission, or any change in a strict count, requires a refusal. */
    for (uint32_t i = since; i < row_at(counts, log_index); i++) {
        if (counts->rows[i].on_hand_change != 0 &&
            (counts->strict[submission->count] || counts->rows[i].op == HF_OP_SET)) {
            return false;
        }
    }
    /* Try each position at which the submission may have taken effect. */
    for (uint32_t i = row_at(counts, first); i <= since; i++) {
        /* The posting must leave the counted quantity plus the units that have moved since the
         * submission. Corrections are not movements. */
        int64_t moved = counts->on_hand[at] - counts->on_hand[i] - sum_corrections(counts, i, at);
        int64_t corrected = submission->quantity + moved;
        int64_t expected = corrected > 0 ? corrected : 0; /* on hand is never negative */
        if (after == expected) {
            return true;
        }
    }
    return false;
}

/* Returns whether any of the submissions `first` to `end` - 1 can be the last one before the
 * posting, and explains it. The submissions all belong to one stock level and count. */
static bool is_explained(const struct counts *counts, uint32_t first, uint32_t end,
                         uint64_t log_index, uint32_t at, int64_t after)
{
    /* Submissions up to the key `since` were certainly replaced by a later one before the
     * posting. */
    uint64_t since = 0;
    for (uint32_t i = first; i < end; i++) {
        since = request_overwrite_cutoff(since, counts->submissions[i].request_span,
                                         key_of_index(log_index - 1));
    }
    for (uint32_t i = first; i < end; i++) {
        if (request_may_be_latest(counts->submissions[i].request_span, since,
                                  key_of_index(log_index)) &&
            explains_posting(counts, &counts->submissions[i], log_index, at, after)) {
            return true;
        }
    }
    return false;
}

static void report_violation(struct counts *counts, uint32_t first, uint32_t at, const char *what)
{
    const struct submission *submission = &counts->submissions[first];
    struct bytes sku = history_sku(counts->history, submission->stock);
    struct bytes count_id = id_table_bytes(&counts->history->texts, submission->count);
    check_invalid(counts->check, CHECK_NAMES(submission->request_span->first, at, counts->reading),
                  "%.*s, counted by %.*s: %s", (int)sku.len, (const char *)sku.data,
                  (int)count_id.len, (const char *)count_id.data, what);
}

/* Checks the history rows that the count wrote. Returns whether there are any. */
static bool check_count_rows(struct counts *counts, uint32_t first, uint32_t end)
{
    bool has_rows = false;
    for (uint32_t i = 0; i < counts->row_count; i++) {
        const struct history_row *row = &counts->rows[i];
        if (row->op != HF_OP_COUNT || row->order != counts->submissions[first].count) {
            continue;
        }
        has_rows = true;
        counts->posted++;
        if (!is_explained(counts, first, end, row->log_index, i, counts->on_hand[i + 1])) {
            report_violation(
                counts, first, NAME_NONE,
                counts->strict[row->order]
                    ? "the correction is not the counted quantity minus the quantity on hand at "
                      "counting, or the count is strict and the stock level has changed since"
                    : "the correction is not the counted quantity minus the quantity on hand at "
                      "counting, or another command has corrected the stock level since");
        }
    }
    return has_rows;
}

/* Returns whether the posting covers the stock level. A posting without lines covers all. */
static bool names_stock(const struct counts *counts, const struct operation *post, uint32_t stock)
{
    bool named = post->asked_count == 0;
    for (uint32_t i = 0; i < post->asked_count; i++) {
        named |= counts->history->lines.items[post->asked + i].stock == stock;
    }
    return named;
}

/* Checks a successful posting that wrote no history row, which is valid only if there was nothing
 * to correct. */
static void check_posting_without_row(struct counts *counts, uint32_t first, uint32_t end,
                                      uint32_t at)
{
    const struct operation *post = operation_at(counts, at);
    uint32_t to = row_at(counts, post->log_index + 1);
    if (counts->submissions[first].request_span->until >= key_of(post)) {
        return; /* the submission may have come after the posting */
    }
    counts->posted++;
    /* Other commands in the same log entry may have written rows, so try each position among
     * them. */
    for (uint32_t i = row_at(counts, post->log_index); i <= to; i++) {
        if (is_explained(counts, first, end, post->log_index, i, counts->on_hand[i])) {
            return;
        }
    }
    report_violation(counts, first, at, "posted, and the difference is not in its history");
}

/* Returns whether another count may have superseded the submission `own`. That count must have
 * counted the same stock level later, and must have been posted. The history rows cannot show this,
 * because a posting writes no row if it finds no difference. */
static bool may_be_superseded(const struct counts *counts, uint32_t own,
                              const struct operation *post)
{
    const struct submission *submission = &counts->submissions[own];
    uint32_t i = own;
    while (i > 0 && counts->submissions[i - 1].stock == submission->stock) {
        i--;
    }
    for (; i < counts->submission_count && counts->submissions[i].stock == submission->stock; i++) {
        const struct submission *other = &counts->submissions[i];
        if (other->count != submission->count && counts->post_requests[other->count] > 0 &&
            other->request_span->until > submission->request_span->from &&
            other->request_span->from < key_of(post)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the ledger may have been right to refuse the posting with HF_COUNT_STALE. The
 * refusal may be justified if the stock level changed after the submission, or if another count was
 * posted without writing a row. */
static bool may_be_stale(const struct counts *counts, uint32_t first, uint32_t end,
                         const struct operation *post)
{
    /* Normally only a SetStock or a count justifies the refusal. Any change does if this count is
     * strict, or if the stock level is in several counts. */
    bool any = counts->strict[post->order] || counts->is_in_several_counts;
    for (uint32_t i = first; i < end; i++) {
        uint64_t from;
        uint64_t last;
        window_of(counts->submissions[i].request_span, post->log_index, &from, &last);
        if (has_changed(counts, row_at(counts, from), row_at(counts, post->log_index + 1), any) ||
            may_be_superseded(counts, i, post)) {
            return true;
        }
    }
    return false;
}

static bool was_refused_as_stale(const struct counts *counts, const struct operation *post,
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

static void check_posting(struct counts *counts, uint32_t first, uint32_t end, uint32_t at,
                          bool has_rows)
{
    const struct operation *post = operation_at(counts, at);
    uint32_t stock = counts->submissions[first].stock;
    /* The history that was read does not reach this posting. */
    if (post->log_index > operation_at(counts, counts->reading)->log_index) {
        return;
    }
    /* A successful posting that wrote no history row is checked only if the count has a single
     * PostCount request. If there are several, another request may have posted this stock level. */
    if (post->verdict == HF_OK && !has_rows && counts->post_requests[post->order] == 1 &&
        names_stock(counts, post, stock)) {
        check_posting_without_row(counts, first, end, at);
    } else if (was_refused_as_stale(counts, post, stock)) {
        counts->refused++;
        if (!may_be_stale(counts, first, end, post)) {
            report_violation(counts, first, at, "refused as stale, and nothing has changed since");
        }
    }
}

/* Checks one count of the current stock level, given its submissions `first` to `end` - 1. */
static void check_one_count(struct counts *counts, uint32_t first, uint32_t end)
{
    uint32_t count_id = counts->submissions[first].count;
    bool has_rows = check_count_rows(counts, first, end);
    /* Find the first posting of this count by binary search. */
    uint32_t low = 0;
    uint32_t high = counts->posting_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (counts->postings[middle].count < count_id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < counts->posting_count && counts->postings[low].count == count_id; low++) {
        check_posting(counts, first, end, counts->postings[low].operation, has_rows);
    }
}

/* ---- iteration over stock levels ---- */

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

/* Returns the index of the first submission after `first` that belongs to another stock level. If
 * `same_count` is set, a submission of another count also ends the range. */
static uint32_t end_of(const struct counts *counts, uint32_t first, bool same_count)
{
    const struct submission *submissions = counts->submissions;
    uint32_t end = first;
    while (end < counts->submission_count && submissions[end].stock == submissions[first].stock &&
           (!same_count || submissions[end].count == submissions[first].count)) {
        end++;
    }
    return end;
}

void check_counts(struct check *check, const struct history *history, const struct check_options *)
{
    size_t texts = history->texts.count + 1u;
    struct stock_facts *stocks = stock_table(history);
    struct counts counts = {.check = check,
                            .history = history,
                            .request_span = request_table(history),
                            .strict = memory_zalloc(texts * sizeof(bool)),
                            .post_requests = memory_zalloc(texts * sizeof(uint32_t)),
                            .on_hand = memory_alloc((history->rows.count + 1u) * sizeof(int64_t))};
    find_submissions(&counts);
    find_postings(&counts);
    for (uint32_t first = 0; first < counts.submission_count;) {
        uint32_t stock_end = end_of(&counts, first, false);
        uint32_t reading = stocks[counts.submissions[first].stock].reading;
        counts.is_in_several_counts = end_of(&counts, first, true) < stock_end;
        if (reading == NAME_NONE) {
            first = stock_end;
            continue;
        }
        check_mark_examined(check);
        load_rows(&counts, reading);
        while (first < stock_end) {
            uint32_t end = end_of(&counts, first, true);
            check_one_count(&counts, first, end);
            first = end;
        }
    }
    check_add_fact(check, "posted", counts.posted);
    check_add_fact(check, "refused-as-stale", counts.refused);
    free(stocks);
    free(counts.request_span);
    free(counts.strict);
    free(counts.post_requests);
    free(counts.submissions);
    free(counts.postings);
    free(counts.on_hand);
}
