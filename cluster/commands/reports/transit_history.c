/*
 * transit_history.c - see transit_history.h.
 *
 * One scan of the history serves all legs. It also returns the rows of unrelated stock levels,
 * which can be millions if a transfer is old. The scan therefore ends once it has cost about as
 * much as a call for each leg, and the legs that it has not reached are read in that way.
 */
#include "transit_history.h"

#include <stdlib.h>

#include "base/limits.h"
#include "cli/pages.h"
#include "files/stock_keys.h"

enum { LEGS_PER_PAGE = 8 }; /* a page of the scan costs about as much as this many small calls */

struct transit_leg *transit_history_legs(const struct transit_history *history, size_t *count)
{
    *count = history->legs.len / sizeof(struct transit_leg);
    return (void *)history->legs.data;
}

static int64_t until_ms_after(int64_t last_ms)
{
    return last_ms != 0 ? last_ms + 1 : 0;
}

static void add_leg(struct transit_history *history, struct transit_leg leg,
                    const char *transfer_id, const char *sku)
{
    leg.transfer_id = memory_strdup(transfer_id);
    leg.sku = memory_strdup(sku);
    buffer_append(&history->legs, &leg, sizeof leg);
}

void transit_history_add(struct transit_history *history, const hf_v1_transfer_on_its_way *transfer,
                         uint64_t log_index)
{
    /* With by_occurred, a change that occurred by at_ms may have been booked as late as the
     * transfer's closing time. That time is 0 for an open transfer. */
    int64_t last_ms = history->by_occurred ? transfer->closed_at_ms : history->at_ms;
    const struct transit_leg destination = {.warehouse = transfer->to_warehouse,
                                            .is_destination = true,
                                            .since_ms = transfer->created_at_ms,
                                            .until_ms = until_ms_after(last_ms),
                                            .closed_ms = transfer->closed_at_ms,
                                            .log_index = log_index};
    for (size_t i = 0; i < transfer->progress_count; i++) {
        const hf_v1_transfer_progress *line = transfer->progress[i];
        if (!bytes_begin_with(bytes_of_string(line->sku), bytes_of_string(history->sku_prefix))) {
            continue;
        }
        struct transit_leg source = destination;
        source.warehouse = line->warehouse;
        source.is_destination = false;
        source.not_arrived = line->shipped - line->received - line->cancelled;
        add_leg(history, source, transfer->transfer_id, line->sku);
        /* One SKU can have several sources, whose lines are adjacent. */
        if (i + 1 == transfer->progress_count ||
            strcmp(line->sku, transfer->progress[i + 1]->sku) != 0) {
            add_leg(history, destination, transfer->transfer_id, line->sku);
        }
    }
}

static void reset_units(struct transit_leg *leg)
{
    leg->units = leg->counts_backward ? leg->not_arrived : 0;
}

static void note_purged(struct transit_history *history, const hf_v1_list_history_response *page)
{
    if (page->incomplete_until_ms > history->purged_ms) {
        history->purged_ms = page->incomplete_until_ms;
    }
}

static hf_stock_key level_of(const struct transit_leg *leg)
{
    return (hf_stock_key){leg->sku, leg->warehouse};
}

static bool is_of_transfer(const hf_v1_history_row *row)
{
    return row->op == HF_OP_TRANSFER_OUT || row->op == HF_OP_TRANSFER_IN;
}

/* Adds a row of the leg's stock level, if it is a movement of the leg's transfer. Such a
 * row has the transfer id in order_id. Ids can be reused, so the booking time must match too. */
static void add_row(const struct transit_history *history, struct transit_leg *leg,
                    const hf_v1_history_row *row)
{
    bool is_backdated = history->by_occurred && row->occurred_at_ms != 0;
    int64_t time_ms = is_backdated ? row->occurred_at_ms : row->time_ms;
    if (!is_of_transfer(row) || strcmp(row->order_id, leg->transfer_id) != 0 ||
        row->time_ms < leg->since_ms || (leg->until_ms != 0 && row->time_ms >= leg->until_ms)) {
        return;
    }
    if (!leg->counts_backward) {
        leg->units -= time_ms <= history->at_ms ? row->on_hand_change : 0;
    } else if (time_ms > history->at_ms && row->op == HF_OP_TRANSFER_IN &&
               row->log_index <= leg->log_index) { /* a newer arrival is still in not_arrived */
        leg->units += row->on_hand_change;
    }
}

/* ---- all legs in one scan ---- */

struct leg_scan {
    struct transit_history *history;
    struct transit_leg **legs; /* sorted by stock level, like the rows */
    size_t count;
    size_t done; /* the scan has passed the stock levels of this many legs */
};

static int compare_legs(const void *a, const void *b)
{
    return stock_keys_compare(level_of(*(struct transit_leg *const *)a),
                              level_of(*(struct transit_leg *const *)b));
}

/* The scan silently omits the stock levels that the user may not read, and a transfer is visible
 * from either end. ListPastStock requires the same access as the history, and refuses such keys. */
static bool may_read_all(const struct leg_scan *scan)
{
    struct cli *cli = scan->history->cli;
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    hf_verdict verdict = HF_OK;
    for (size_t next = 0; next < scan->count && verdict == HF_OK;) {
        hf_past_stock_list *reply;
        size_t count = 0;
        for (; next < scan->count && count < LIMIT_PAGE_ROWS; next++) {
            hf_stock_key level = level_of(scan->legs[next]);
            if (count == 0 || stock_keys_compare(keys[count - 1], level) != 0) {
                keys[count++] = level;
            }
        }
        verdict =
            CLI_CALL(cli, hf_list_past_stock(cli->client, scan->history->at_ms, keys, count,
                                             LIMIT_PAGE_ROWS, "", &cli->reading.options, &reply));
        hf_free(reply);
    }
    return verdict == HF_OK;
}

static void scan_row(struct leg_scan *scan, const hf_v1_history_row *row)
{
    const hf_stock_key level = {row->sku, row->warehouse};
    for (size_t i = scan->done; i < scan->count; i++) {
        int order = stock_keys_compare(level_of(scan->legs[i]), level);
        if (order < 0) {
            scan->done++;
        } else if (order == 0 && is_of_transfer(row)) {
            add_row(scan->history, scan->legs[i], row);
        } else {
            return;
        }
    }
}

static hf_v1_list_history_request scan_request(const struct leg_scan *scan)
{
    hf_v1_list_history_request query = {.size = sizeof query,
                                        .page_size = LIMIT_PAGE_ROWS,
                                        .all_skus = true,
                                        .by_stock_level = true,
                                        .sku_prefix = scan->history->sku_prefix,
                                        .since_ms = scan->legs[0]->since_ms,
                                        .until_ms = scan->legs[0]->until_ms};
    for (size_t i = 1; i < scan->count; i++) {
        const struct transit_leg *leg = scan->legs[i];
        if (leg->since_ms < query.since_ms) {
            query.since_ms = leg->since_ms;
        }
        if (query.until_ms != 0 && (leg->until_ms == 0 || leg->until_ms > query.until_ms)) {
            query.until_ms = leg->until_ms;
        }
    }
    return query;
}

/* A failure only ends the scan. The calls for the remaining legs report it if it persists. */
static void scan_legs(struct leg_scan *scan)
{
    struct cli *cli = scan->history->cli;
    size_t pages_left = scan->count / LEGS_PER_PAGE;
    if (pages_left == 0 || !may_read_all(scan)) {
        return;
    }
    hf_v1_list_history_request query = scan_request(scan);
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            scan_row(scan, page->items[i]);
        }
        if (is_read) {
            note_purged(scan->history, page);
        }
        if (is_read && !pages.more) {
            scan->done = scan->count;
        }
        pages.more = pages.more && scan->done < scan->count && --pages_left > 0;
    }
}

/* ---- one leg ---- */

static hf_verdict read_leg(struct transit_history *history, struct transit_leg *leg)
{
    struct cli *cli = history->cli;
    hf_v1_list_history_request query = {.size = sizeof query,
                                        .sku = leg->sku,
                                        .warehouse = leg->warehouse,
                                        .page_size = LIMIT_PAGE_ROWS,
                                        .since_ms = leg->since_ms,
                                        .until_ms = leg->until_ms};
    hf_verdict verdict = HF_OK;
    reset_units(leg); /* the scan may have ended within this stock level */
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            add_row(history, leg, page->items[i]);
        }
        if (is_read) {
            note_purged(history, page);
        } else if (verdict < 0) {
            history->message = memory_strdup(page->message);
        }
    }
    return verdict < 0 ? verdict : HF_OK; /* a stock level that does not exist has no rows */
}

/* ---- all legs ---- */

static hf_verdict read_legs(struct transit_history *history, struct transit_leg **legs,
                            size_t count)
{
    struct leg_scan scan = {.history = history, .legs = legs, .count = count};
    hf_verdict verdict = HF_OK;
    qsort((void *)legs, count, sizeof(void *), compare_legs);
    scan_legs(&scan);
    for (size_t i = scan.done; i < count && verdict == HF_OK; i++) {
        verdict = read_leg(history, legs[i]);
    }
    return verdict;
}

/* The rows after at_ms are complete. Otherwise the ledger refuses to list the stock at that time.
 */
static void count_backward(const struct transit_history *history, struct transit_leg *leg)
{
    leg->counts_backward = true;
    leg->since_ms = history->at_ms + 1;
    leg->until_ms = until_ms_after(leg->closed_ms);
    reset_units(leg);
}

hf_verdict transit_history_read(struct transit_history *history)
{
    size_t count;
    struct transit_leg *legs = transit_history_legs(history, &count);
    if (count == 0) {
        return HF_OK;
    }
    struct transit_leg **selected = (struct transit_leg **)memory_alloc(count * sizeof(void *));
    for (size_t i = 0; i < count; i++) {
        selected[i] = &legs[i];
    }
    hf_verdict verdict = read_legs(history, selected, count);
    size_t purged = 0;
    for (size_t i = 0; i < count; i++) {
        if (legs[i].since_ms <= history->purged_ms) {
            count_backward(history, &legs[i]);
            selected[purged++] = &legs[i];
        }
    }
    if (verdict == HF_OK) {
        verdict = read_legs(history, selected, purged);
    }
    free((void *)selected);
    return verdict;
}

void transit_history_free(struct transit_history *history)
{
    size_t count;
    struct transit_leg *legs = transit_history_legs(history, &count);
    for (size_t i = 0; i < count; i++) {
        free(legs[i].transfer_id);
        free(legs[i].sku);
    }
    buffer_free(&history->legs);
    free(history->message);
}
