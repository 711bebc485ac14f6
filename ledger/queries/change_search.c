/*
 * change_search.c - searches the changes of all stock levels in log order, by time range or by
 * order id.
 *
 * An order's record stores the times of its creation, its closing and its other changes (order.c).
 * A search by order id examines only the log entries from those milliseconds, so other traffic on
 * the order's SKUs does not slow it down. The record has space for LIMIT_ORDER_TIMES change times.
 * If that list is full, the search also examines everything after the last recorded time.
 *
 * A cursor is a letter that identifies the type of list, followed by the time and the position
 * (struct ledger_position) of a row. A search fails on a storage error or an invalid cursor.
 */
#include "history.h"

#include <stdlib.h>

#include "base/codec.h"
#include "queries/change_batch.h"

enum { CHANGE_CURSOR = 'c' };
/* Loading a row costs as much as reading this many CHANGES records, or skipping this many changes.
 */
enum { RECORDS_PER_ROW = 5, SKIPPED_PER_ROW = 100 };

/* A time range to search: from_ms <= time < to_ms. */
struct span {
    int64_t from_ms;
    int64_t to_ms;
};

struct spans {
    struct span items[LIMIT_ORDER_TIMES + 2]; /* an order's change times, creation and closing */
    uint32_t count;
};

struct change_cursor {
    int64_t time_ms;
    struct ledger_position at;
};

/* The state of the search within one span. */
struct span_search {
    struct history_search *search;
    struct span span;
    bool is_past_span; /* a row outside the span was reached */
};

static void set_cursor(struct buffer *out, const struct history_record *row)
{
    buffer_clear(out);
    write_u8(out, CHANGE_CURSOR);
    write_i64(out, row->time_ms);
    write_u64(out, row->index);
    write_u32(out, row->sub);
}

static bool read_cursor(struct bytes bytes, struct change_cursor *cursor)
{
    struct reader in = reader_of(bytes);
    uint8_t list_type = read_u8(&in);
    cursor->time_ms = read_i64(&in);
    cursor->at.index = read_u64(&in);
    cursor->at.sub = read_u32(&in);
    return reader_finished(&in) && list_type == CHANGE_CURSOR && cursor->time_ms >= 0 &&
           cursor->time_ms <= LIMIT_TIME_MS && cursor->at.sub < UINT32_MAX;
}

/* ---- the times of an order ---- */

static int by_time(const void *a, const void *b)
{
    const struct span *left = a;
    const struct span *right = b;
    return (left->from_ms > right->from_ms) - (left->from_ms < right->from_ms);
}

static void add_time(struct spans *spans, int64_t time_ms)
{
    spans->items[spans->count++] = (struct span){time_ms, time_ms + 1};
}

/* Fills `spans` with the sorted, distinct times at which the order changed. order->changed points
 * into the store's memory, so the store must not have been called since the order was read. */
static void collect_order_times(const struct ledger *ledger, struct spans *spans,
                                const struct order_record *order)
{
    struct reader change_times = reader_of(order->changed);
    int64_t last_ms = 0;
    add_time(spans, order->created_ms);
    while (reader_left(&change_times) > 0) {
        last_ms = time_from_stored(&ledger->times, read_i64(&change_times));
        add_time(spans, last_ms);
    }
    /* spans->count is the number of change times plus one for the creation. If it exceeds
     * LIMIT_ORDER_TIMES, the order has no space to record further change times. */
    bool is_full = spans->count > LIMIT_ORDER_TIMES;
    if (order->closed_ms != 0) {
        add_time(spans, order->closed_ms);
    }
    qsort(spans->items, spans->count, sizeof spans->items[0], by_time);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < spans->count; i++) {
        struct span span = spans->items[i];
        if (kept == 0 || span.from_ms > spans->items[kept - 1].from_ms) {
            spans->items[kept++] = span;
        }
        /* Changes after the last time of a full list were not recorded, so search to the end. */
        if (is_full && span.from_ms == last_ms) {
            spans->items[kept - 1].to_ms = INT64_MAX;
            break;
        }
    }
    spans->count = kept;
}

/* Fills `spans` with the time ranges to search, clipped to the filter's range. Returns false on
 * error. */
static bool collect_spans(struct history_search *search, struct spans *spans)
{
    const struct ledger_history_filter *filter = search->filter;
    struct order_record order;
    bool found = true;
    *spans = (struct spans){.count = 0};
    if (filter->order_id.len == 0) {
        spans->items[spans->count++] = (struct span){0, INT64_MAX};
    } else if (!ledger_get_order(search->ledger, filter->order_id, &order, &found, search->error)) {
        return false;
    } else if (found) {
        collect_order_times(search->ledger, spans, &order);
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < spans->count; i++) {
        struct span span = spans->items[i];
        if (span.from_ms < filter->since_ms) {
            span.from_ms = filter->since_ms;
        }
        if (span.to_ms > filter->until_ms) {
            span.to_ms = filter->until_ms;
        }
        if (span.from_ms < span.to_ms) {
            spans->items[kept++] = span;
        }
    }
    spans->count = kept;
    return true;
}

/* ---- searching one span ---- */

/* Returns false on error. */
static bool examine_batch(struct span_search *in, struct change_batch *batch)
{
    struct history_search *search = in->search;
    uint32_t skipping_cost = batch->records / RECORDS_PER_ROW + batch->skipped / SKIPPED_PER_ROW;
    struct change change;
    struct history_record row;
    while (change_batch_next(batch, &change)) {
        if (!ledger_load_change(search->ledger, &change, &row, search->error)) {
            return false;
        }
        in->is_past_span = row.time_ms < in->span.from_ms || row.time_ms >= in->span.to_ms;
        if (in->is_past_span) {
            return true;
        }
        set_cursor(search->next_cursor, &row);
        if (!ledger_search_examine_row(search, change.level, &row)) {
            return true;
        }
    }
    search->examined += skipping_cost;
    return true;
}

static bool must_stop(const struct history_search *search)
{
    return search->ended || search->examined >= search->max_examined;
}

/* Sets *at to the starting position. The search resumes after the cursor if the cursor is in the
 * span, and otherwise starts at the edge of the span. */
static bool find_start(const struct span_search *in, const struct change_cursor *cursor,
                       struct ledger_position *at)
{
    struct history_search *search = in->search;
    bool back = search->filter->newest_first;
    if (cursor->time_ms >= in->span.from_ms && cursor->time_ms < in->span.to_ms) {
        /* A backward listing excludes its starting position, but a forward one includes it. */
        *at = cursor->at;
        if (!back) {
            at->sub++;
        }
        return true;
    }
    struct time_bounds bounds =
        ledger_time_bounds(search->ledger, back ? in->span.to_ms : in->span.from_ms);
    if (!ledger_narrow_by_changes(search->ledger, &bounds, search->error)) {
        return false;
    }
    *at = (struct ledger_position){bounds.before + 1, 0};
    return true;
}

static bool search_span(struct history_search *search, struct span span,
                        const struct change_cursor *cursor)
{
    struct span_search in = {search, span, false};
    const struct ledger_history_filter *filter = search->filter;
    /* An order's spans are short, and skipping would run far past their ends. */
    struct change_batch batch = {.warehouse = filter->order_id.len == 0 ? filter->warehouse : 0,
                                 .newest_first = filter->newest_first};
    bool ok = find_start(&in, cursor, &batch.at);
    while (ok && !in.is_past_span && !must_stop(search)) {
        ok = change_batch_read(search->ledger, &batch, search->error);
        if (!ok || batch.selected.len == 0) {
            break;
        }
        ok = examine_batch(&in, &batch);
    }
    buffer_free(&batch.selected);
    return ok;
}

/* ---- searching all spans ---- */

bool ledger_search_changes(struct history_search *search, struct bytes cursor)
{
    bool back = search->filter->newest_first;
    struct change_cursor at = {.time_ms = back ? INT64_MAX : -1}; /* before the first result */
    struct spans spans;
    if (cursor.len != 0 && !read_cursor(cursor, &at)) {
        return error_refuse(
            search->error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    if (!collect_spans(search, &spans)) {
        return false;
    }
    for (uint32_t i = 0; i < spans.count && !must_stop(search); i++) {
        struct span span = spans.items[back ? spans.count - 1 - i : i];
        bool already_searched = back ? span.from_ms > at.time_ms : span.to_ms <= at.time_ms;
        if (!already_searched && !search_span(search, span, &at)) {
            return false;
        }
    }
    return true;
}
