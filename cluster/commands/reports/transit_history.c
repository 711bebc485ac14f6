/*
 * transit_history.c - see transit_history.h.
 *
 * A transfer's rows are at its two ends, unless units were received in another warehouse. For such
 * lines, one scan of the history serves all. It also returns the rows of unrelated SKUs, which can
 * be millions if a transfer is old. The scan therefore ends once it has cost about as much as a
 * call for each SKU, and the SKUs that it has not reached are read in that way.
 */
#include "transit_history.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/limits.h"
#include "cli/level_reads.h"
#include "cli/pages.h"
#include "files/stock_keys.h"

/* A page of the scan costs about as much as reading this many SKUs singly. */
constexpr size_t SKUS_PER_PAGE = 4;

struct transit_line *transit_history_lines(const struct transit_history *history, size_t *count)
{
    *count = history->lines.len / sizeof(struct transit_line);
    return (void *)history->lines.data;
}

static int64_t until_ms_after(int64_t last_ms)
{
    return last_ms != 0 ? last_ms + 1 : 0;
}

void transit_history_add(struct transit_history *history, const hf_v1_transfer_on_its_way *transfer,
                         uint64_t log_index)
{
    int64_t arrived = 0;
    int64_t not_arrived = 0;
    for (size_t i = 0; i < transfer->progress_count; i++) {
        const hf_v1_transfer_progress *source = transfer->progress[i];
        const struct bytes sku = bytes_of_string(source->sku);
        if (!bytes_begin_with(sku, bytes_of_string(history->sku_prefix))) {
            continue;
        }
        stock_keys_add(&history->ends, sku, source->warehouse);
        not_arrived += source->shipped - source->received - source->cancelled;
        arrived += source->received + source->cancelled;
        /* One SKU can have several sources, whose lines are adjacent. */
        if (i + 1 == transfer->progress_count ||
            strcmp(source->sku, transfer->progress[i + 1]->sku) != 0) {
            const struct transit_line line = {.transfer_id = memory_strdup(transfer->transfer_id),
                                              .sku = memory_strdup(source->sku),
                                              .to_warehouse = transfer->to_warehouse,
                                              .since_ms = transfer->created_at_ms,
                                              .until_ms = until_ms_after(transfer->closed_at_ms),
                                              .not_arrived = not_arrived,
                                              .arrived = arrived,
                                              .log_index = log_index};
            stock_keys_add(&history->ends, sku, transfer->to_warehouse);
            buffer_append(&history->lines, &line, sizeof line);
            not_arrived = 0;
            arrived = 0;
        }
    }
}

/* ---- one row ---- */

static bool is_of_transfer(const hf_v1_history_row *row)
{
    return row->op == HF_OP_TRANSFER_OUT || row->op == HF_OP_TRANSFER_IN || row->op == HF_OP_LOST;
}

static int64_t date_of(const struct transit_history *history, const hf_v1_history_row *row)
{
    if (!history->by_occurred || row->occurred_at_ms == 0) {
        return row->time_ms;
    }
    int64_t earliest_ms = history->cut_off_ms != 0 ? row->time_ms - history->cut_off_ms : 0;
    return row->occurred_at_ms > earliest_ms ? row->occurred_at_ms : earliest_ms;
}

/* Adds a transfer's row of the line's SKU, if it belongs to the line. Such a row has the transfer
 * id in order_id. Ids can be reused, so the booking time must match too. */
static void add_row(const struct transit_history *history, struct transit_line *line,
                    const hf_v1_history_row *row)
{
    bool is_past = date_of(history, row) <= history->at_ms;
    if (strcmp(row->order_id, line->transfer_id) != 0 || row->time_ms < line->since_ms ||
        (line->until_ms != 0 && row->time_ms >= line->until_ms)) {
        return;
    }
    /* A newer arrival is still in not_arrived. */
    bool is_in_arrived = row->op == HF_OP_TRANSFER_IN && row->log_index <= line->log_index;
    line->arrivals_read += is_in_arrived ? row->on_hand_change : 0;
    if (row->op == HF_OP_LOST) {
        line->units -= is_past ? row->requested : 0;
    } else if (!line->counts_backward) {
        line->units -= is_past ? row->on_hand_change : 0;
    } else if (!is_past && is_in_arrived) {
        line->units += row->on_hand_change;
    }
}

/* ---- one scan ---- */

struct line_scan {
    struct transit_history *history;
    struct transit_line **lines; /* sorted by SKU, like the rows */
    size_t count;
    size_t done; /* the scan has passed the SKUs of this many lines */
};

static void scan_row(struct line_scan *scan, const hf_v1_history_row *row)
{
    for (size_t i = scan->done; i < scan->count; i++) {
        int order = strcmp(scan->lines[i]->sku, row->sku);
        if (order < 0) {
            scan->done++;
        } else if (order == 0 && is_of_transfer(row)) {
            add_row(scan->history, scan->lines[i], row);
        } else {
            return;
        }
    }
}

/* Resets the lines, and returns a request for the rows of all of them. */
static hf_v1_list_history_request begin_scan(const struct line_scan *scan, const char *sku_prefix)
{
    hf_v1_list_history_request query = {.size = sizeof query,
                                        .page_size = LIMIT_PAGE_ROWS,
                                        .all_skus = true,
                                        .by_stock_level = true,
                                        .sku_prefix = sku_prefix,
                                        .since_ms = scan->lines[0]->since_ms,
                                        .until_ms = scan->lines[0]->until_ms};
    for (size_t i = 0; i < scan->count; i++) {
        struct transit_line *line = scan->lines[i];
        line->units = line->counts_backward ? line->not_arrived : 0;
        line->arrivals_read = 0;
        if (line->since_ms < query.since_ms) {
            query.since_ms = line->since_ms;
        }
        if (query.until_ms != 0 && (line->until_ms == 0 || line->until_ms > query.until_ms)) {
            query.until_ms = line->until_ms;
        }
    }
    return query;
}

/* Reads up to max_pages pages of the SKUs with this prefix, which must include those of the lines.
 */
static hf_verdict scan_lines(struct line_scan *scan, const char *sku_prefix, size_t max_pages)
{
    struct transit_history *history = scan->history;
    struct cli *cli = history->cli;
    hf_v1_list_history_request query = begin_scan(scan, sku_prefix);
    hf_verdict verdict = HF_OK;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            history->message = memory_strdup(page->message);
            continue;
        }
        for (size_t i = 0; i < page->count; i++) {
            scan_row(scan, page->items[i]);
        }
        if (page->incomplete_until_ms > history->purged_ms) {
            history->purged_ms = page->incomplete_until_ms;
        }
        scan->done = pages.more ? scan->done : scan->count;
        pages.more = scan->done < scan->count && --max_pages > 0;
    }
    return verdict;
}

/* ---- all lines ---- */

static int compare_lines(const void *a, const void *b)
{
    return strcmp((*(struct transit_line *const *)a)->sku, (*(struct transit_line *const *)b)->sku);
}

/* Returns the position after the last line that has the SKU of lines[first]. */
static size_t end_of_sku(struct transit_line *const *lines, size_t count, size_t first)
{
    size_t end = first + 1;
    while (end < count && strcmp(lines[end]->sku, lines[first]->sku) == 0) {
        end++;
    }
    return end;
}

static hf_verdict read_all_warehouses(struct transit_history *history, struct transit_line **lines,
                                      size_t count)
{
    struct line_scan all = {.history = history, .lines = lines, .count = count};
    hf_verdict verdict = HF_OK;
    size_t skus = 0;
    for (size_t i = 0; i < count; i = end_of_sku(lines, count, i)) {
        skus++;
    }
    if (skus >= SKUS_PER_PAGE) {
        verdict = scan_lines(&all, history->sku_prefix, skus / SKUS_PER_PAGE);
    }
    for (size_t i = all.done; i < count && verdict == HF_OK;) {
        struct line_scan one = {
            .history = history, .lines = lines + i, .count = end_of_sku(lines, count, i) - i};
        verdict = scan_lines(&one, lines[i]->sku, SIZE_MAX);
        i += one.count;
    }
    return verdict;
}

static void visit_end(void *scan, uint32_t, const hf_v1_history_row *row)
{
    scan_row(scan, row);
}

static hf_verdict read_ends(struct transit_history *history, struct transit_line **lines,
                            size_t count)
{
    struct line_scan scan = {.history = history, .lines = lines, .count = count};
    const hf_v1_list_history_request range = begin_scan(&scan, nullptr);
    struct level_read read = {.cli = history->cli, .options = &history->cli->reading.options};
    struct id_table skus = {};
    for (size_t i = 0; i < count; i++) {
        id_table_add(&skus, bytes_of_string(lines[i]->sku));
    }
    for (uint32_t i = 0; i < history->ends.count; i++) {
        const hf_stock_key end = stock_keys_at(&history->ends, i);
        uint32_t number;
        if (id_table_find(&skus, bytes_of_string(end.sku), &number)) {
            stock_keys_add(&read.levels, bytes_of_string(end.sku), end.warehouse);
        }
    }
    id_table_free(&skus);
    hf_verdict verdict =
        level_read_history(&read, range.since_ms, range.until_ms, visit_end, &scan);
    if (verdict != HF_OK) {
        history->message = memory_strdup(read.failure.text);
    }
    history->purged_ms = MAX(history->purged_ms, read.incomplete_until_ms);
    level_read_free(&read);
    return verdict;
}

static hf_verdict read_ends_by_age(struct transit_history *history, struct transit_line **lines,
                                   size_t count)
{
    struct transit_line **chosen = (struct transit_line **)memory_alloc(count * sizeof(void *));
    int64_t now_ms = clock_wall_ms();
    hf_verdict verdict = HF_OK;
    for (unsigned group = 0; verdict == HF_OK && group < HISTORY_AGE_GROUPS; group++) {
        size_t size = 0;
        for (size_t i = 0; i < count; i++) {
            if (history_age_group(now_ms, lines[i]->since_ms) == group) {
                chosen[size++] = lines[i];
            }
        }
        verdict = size > 0 ? read_ends(history, chosen, size) : HF_OK;
    }
    free((void *)chosen);
    return verdict;
}

/* Overwrites the array `lines`. */
static hf_verdict read_lines(struct transit_history *history, struct transit_line **lines,
                             size_t count)
{
    if (count == 0) {
        return HF_OK;
    }
    qsort((void *)lines, count, sizeof(void *), compare_lines);
    hf_verdict verdict = read_ends_by_age(history, lines, count);
    size_t lacking = 0;
    for (size_t i = 0; i < count; i++) {
        if (lines[i]->arrivals_read != lines[i]->arrived) {
            lines[lacking++] = lines[i];
        }
    }
    return verdict == HF_OK ? read_all_warehouses(history, lines, lacking) : verdict;
}

/* A scan silently omits the stock levels that the user may not read, and a transfer is visible from
 * either end. ListPastStock requires the same access as the history, and refuses such keys. */
static hf_verdict check_access(struct transit_history *history)
{
    struct cli *cli = history->cli;
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    hf_verdict verdict = HF_OK;
    for (uint32_t next = 0; next < history->ends.count && verdict == HF_OK;) {
        hf_past_stock_list *reply;
        size_t count = 0;
        while (next < history->ends.count && count < LIMIT_PAGE_ROWS) {
            keys[count++] = stock_keys_at(&history->ends, next++);
        }
        verdict =
            CLI_CALL(cli, hf_list_past_stock(cli->client, history->at_ms, keys, count,
                                             LIMIT_PAGE_ROWS, "", &cli->reading.options, &reply));
        if (verdict != HF_OK) {
            history->message = memory_strdup(reply->message);
        }
        hf_free(reply);
    }
    return verdict;
}

/* The rows after at_ms are complete. Otherwise the ledger refuses to list the stock at that time.
 */
static void count_backward(const struct transit_history *history, struct transit_line *line)
{
    line->counts_backward = true;
    line->since_ms = history->at_ms + 1;
}

hf_verdict transit_history_read(struct transit_history *history)
{
    size_t count;
    struct transit_line *lines = transit_history_lines(history, &count);
    hf_verdict verdict = check_access(history);
    if (count == 0 || verdict != HF_OK) {
        return verdict;
    }
    struct transit_line **selected = (struct transit_line **)memory_alloc(count * sizeof(void *));
    for (size_t i = 0; i < count; i++) {
        selected[i] = &lines[i];
    }
    verdict = read_lines(history, selected, count);
    size_t purged = 0;
    for (size_t i = 0; i < count; i++) {
        if (lines[i].since_ms <= history->purged_ms) {
            count_backward(history, &lines[i]);
            selected[purged++] = &lines[i];
        }
    }
    if (verdict == HF_OK) {
        verdict = read_lines(history, selected, purged);
    }
    free((void *)selected);
    return verdict;
}

/* ---- transfers without a record ---- */

/* The oldest transfer with an id that has a record. All later ones with that id have one too. */
struct kept_transfer {
    int64_t created_ms;
    bool has_begun; /* the scan has reached its rows */
};

void transit_history_note_record(struct transit_history *history,
                                 const hf_v1_transfer_on_its_way *transfer)
{
    const struct kept_transfer noted = {.created_ms = transfer->created_at_ms,
                                        .has_begun = transfer->from_outside};
    uint32_t count = history->kept_ids.count;
    uint32_t number = id_table_add(&history->kept_ids, bytes_of_string(transfer->transfer_id));
    struct kept_transfer *kept = (void *)history->kept.data;
    if (number == count) {
        buffer_append(&history->kept, &noted, sizeof noted);
    } else if (noted.created_ms < kept[number].created_ms) {
        kept[number] = noted;
    }
}

/* The rows must come in log order: in the millisecond of a shipment, those before it belong to the
 * previous transfer with that id. */
static bool has_record(struct transit_history *history, const hf_v1_history_row *row)
{
    struct kept_transfer *kept = (void *)history->kept.data;
    uint32_t number;
    if (kept == nullptr ||
        !id_table_find(&history->kept_ids, bytes_of_string(row->order_id), &number) ||
        row->time_ms < kept[number].created_ms) {
        return false;
    }
    kept[number].has_begun |=
        row->time_ms > kept[number].created_ms || row->op == HF_OP_TRANSFER_OUT;
    return kept[number].has_begun;
}

/* For each SKU, the units that left transit after at_ms, less those that entered it. A transfer
 * without a record is closed, so these are the units that it had in transit at at_ms. */
struct balances {
    struct id_table skus;
    struct buffer units; /* an int64_t for each SKU */
};

static void add_unexplained_row(struct transit_history *history, struct balances *balances,
                                const hf_v1_history_row *row)
{
    const struct bytes sku = bytes_of_string(row->sku);
    bool is_immediate = row->other_warehouse != 0;
    if (!is_of_transfer(row) || is_immediate || row->from_outside || has_record(history, row) ||
        date_of(history, row) <= history->at_ms ||
        !bytes_begin_with(sku, bytes_of_string(history->sku_prefix))) {
        return;
    }
    int64_t units = row->op == HF_OP_LOST ? row->requested : row->on_hand_change;
    uint32_t count = balances->skus.count;
    uint32_t number = id_table_add(&balances->skus, sku);
    if (number == count) {
        buffer_append(&balances->units, &units, sizeof units);
    } else {
        int64_t *sums = (void *)balances->units.data;
        sums[number] += units;
    }
}

hf_verdict transit_history_find_missing(struct transit_history *history, uint64_t log_index,
                                        bool *is_missing)
{
    struct cli *cli = history->cli;
    hf_v1_list_history_request query = {.size = sizeof query,
                                        .page_size = LIMIT_PAGE_ROWS,
                                        .all_skus = true,
                                        .since_ms = history->at_ms + 1};
    struct balances balances = {};
    hf_verdict verdict = HF_OK;
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            history->message = memory_strdup(page->message);
            continue;
        }
        for (size_t i = 0; i < page->count; i++) {
            if (page->items[i]->log_index <= log_index) {
                add_unexplained_row(history, &balances, page->items[i]);
            } else {
                pages.more = false;
            }
        }
    }
    const int64_t *sums = (const void *)balances.units.data;
    *is_missing = false;
    for (size_t i = 0; i < balances.units.len / sizeof *sums; i++) {
        *is_missing |= sums[i] != 0;
    }
    id_table_free(&balances.skus);
    buffer_free(&balances.units);
    return verdict;
}

void transit_history_free(struct transit_history *history)
{
    size_t count;
    struct transit_line *lines = transit_history_lines(history, &count);
    for (size_t i = 0; i < count; i++) {
        free(lines[i].transfer_id);
        free(lines[i].sku);
    }
    buffer_free(&history->lines);
    id_table_free(&history->ends);
    id_table_free(&history->kept_ids);
    buffer_free(&history->kept);
    free(history->message);
}
