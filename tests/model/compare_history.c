/*
 * compare_history.c - what is asked of the past: changes by time, order and actor, sums of them,
 * and stocks as they were. The model looks at all of its rows; the ledger must find the same.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "state.h"

/* ---- finding changes ---- */

struct found_walk {
    const struct named_row *rows;
    size_t count;
    size_t next;
    size_t stop_each; /* the visitor has enough after so many, and the next page goes on */
    struct buffer cursor;
    struct error *error;
    bool same;
};

/* What a row's id names is an order, unless goods were moved without one, or counted; and of what
 * an order has done to a stock, or asked for in vain, nothing has changed the order. */
static bool is_of_order(const struct history_record *row)
{
    bool was_moved = row->op == HISTORY_TRANSFER_OUT || row->op == HISTORY_TRANSFER_IN ||
                     row->op == HISTORY_WRITE_OFF;
    return !was_moved && !observations_corrects(row) && history_op_moves_units(row->op);
}

static bool is_meant(const struct model *model, const struct ledger_history_filter *filter,
                     const struct named_row *named)
{
    const struct history_record *row = named->row;
    if (named->stock == NULL) {
        return false; /* only the change feed has it */
    }
    if (filter->sku.len != 0 && (!bytes_equal(filter->sku, named->stock->sku) ||
                                 filter->warehouse != named->stock->warehouse)) {
        return false;
    }
    if (filter->order_id.len != 0) {
        const struct order_record *order = state_order_now(state_order(model, filter->order_id));
        if (order == NULL || row->time_ms < order->created_ms ||
            !bytes_equal(row->order_id, filter->order_id) || !is_of_order(row)) {
            return false;
        }
    }
    return (filter->actor.len == 0 || bytes_equal(row->actor, filter->actor)) &&
           row->time_ms >= filter->since_ms &&
           (filter->until_ms == 0 || row->time_ms < filter->until_ms);
}

static bool walk_found(void *context, struct bytes sku, uint32_t warehouse,
                       const struct history_record *row, struct bytes cursor)
{
    struct found_walk *walk = context;
    const struct named_row *expected = &walk->rows[walk->next];
    walk->same = walk->next < walk->count && bytes_equal(expected->stock->sku, sku) &&
                 expected->stock->warehouse == warehouse && expected->row->index == row->index &&
                 expected->row->sub == row->sub && expected->row->op == row->op &&
                 expected->row->on_hand_after == row->on_hand_after &&
                 expected->row->reserved_after == row->reserved_after;
    if (!walk->same) {
        error_set(walk->error,
                  "found change %zu of %zu is not expected: index %" PRIu64 ", sub %" PRIu32,
                  walk->next, walk->count, row->index, row->sub);
        return false;
    }
    walk->next++;
    buffer_clear(&walk->cursor);
    buffer_append_bytes(&walk->cursor, cursor);
    return walk->next % walk->stop_each != 0;
}

static void reverse(struct named_row *rows, size_t count)
{
    for (size_t i = 0; i < count / 2; i++) {
        struct named_row row = rows[i];
        rows[i] = rows[count - 1 - i];
        rows[count - 1 - i] = row;
    }
}

static bool walk_pages(struct found_walk *walk, struct ledger *ledger,
                       const struct ledger_history_filter *filter)
{
    struct buffer stopped = {0};
    struct buffer from = {0};
    size_t before;
    bool read;
    do {
        before = walk->next;
        buffer_clear(&from);
        buffer_append_bytes(&from, buffer_bytes(&walk->cursor));
        read = ledger_find_changes(ledger, filter, buffer_bytes(&from), walk_found, walk, &stopped,
                                   walk->error);
        if (stopped.len > 0) {
            buffer_clear(&walk->cursor);
            buffer_append_bytes(&walk->cursor, buffer_bytes(&stopped));
        }
    } while (read && walk->same && (walk->next > before || stopped.len > 0));
    buffer_free(&stopped);
    buffer_free(&from);
    return read;
}

static bool compare_search(const struct model *model, struct ledger *ledger,
                           const struct ledger_history_filter *filter, const struct named_row *all,
                           size_t all_count, struct error *error)
{
    struct named_row *rows = memory_alloc((all_count + 1) * sizeof *rows);
    struct found_walk walk = {.rows = rows, .stop_each = 1 + all_count % 7, .error = error};
    walk.same = true;
    for (size_t i = 0; i < all_count; i++) {
        if (is_meant(model, filter, &all[i])) {
            rows[walk.count++] = all[i];
        }
    }
    if (filter->newest_first) {
        reverse(rows, walk.count);
    }
    bool read = walk_pages(&walk, ledger, filter);
    buffer_free(&walk.cursor);
    free(rows);
    return read && walk.same &&
           (walk.next == walk.count ||
            error_set(error, "%zu changes are found, there are %zu", walk.next, walk.count));
}

static bool compare_both_ways(const struct model *model, struct ledger *ledger,
                              struct ledger_history_filter filter, const struct named_row *all,
                              size_t all_count, struct error *error)
{
    for (int back = 0; back < 2; back++) {
        filter.newest_first = back == 1;
        if (!compare_search(model, ledger, &filter, all, all_count, error)) {
            return error_wrap(error,
                              "changes of stock '%.*s', order '%.*s', by '%.*s', from %" PRId64
                              " to %" PRId64 "%s",
                              (int)filter.sku.len, (const char *)filter.sku.data,
                              (int)filter.order_id.len, (const char *)filter.order_id.data,
                              (int)filter.actor.len, (const char *)filter.actor.data,
                              filter.since_ms, filter.until_ms, back == 1 ? ", newest first" : "");
        }
    }
    return true;
}

/* Of some orders; and of ranges that begin and end at the times of rows. */
static bool compare_orders(const struct model *model, struct ledger *ledger, struct error *error)
{
    size_t count;
    struct named_row *rows = state_order_rows(model, &count);
    bool same = compare_both_ways(model, ledger, (struct ledger_history_filter){.since_ms = 0},
                                  rows, count, error);
    for (uint32_t i = 0; same && i < model->orders.count; i += 1 + model->orders.count / 50) {
        struct ledger_history_filter filter = {.order_id = model->orders.items[i].id};
        same = compare_both_ways(model, ledger, filter, rows, count, error);
    }
    for (size_t i = 0; same && count > 0 && i < 8; i++) {
        const struct history_record *first = rows[count * i / 9].row;
        const struct history_record *last = rows[count * (i + 1) / 9].row;
        struct ledger_history_filter filter = {.since_ms = first->time_ms + (i % 2 == 1),
                                               .until_ms = last->time_ms + (i % 3 == 1)};
        filter.actor = i < 4 ? bytes_of(NULL, 0) : first->actor;
        same = compare_both_ways(model, ledger, filter, rows, count, error);
    }
    free(rows);
    return same;
}

static int by_level(const void *a, const void *b)
{
    const struct named_row *left = a;
    const struct named_row *right = b;
    const int64_t differences[] = {bytes_compare(left->stock->sku, right->stock->sku),
                                   (int64_t)left->stock->warehouse - right->stock->warehouse,
                                   (int64_t)(left->row->index - right->row->index),
                                   (int64_t)left->row->sub - right->row->sub};
    for (size_t i = 0; i < sizeof differences / sizeof *differences; i++) {
        if (differences[i] != 0) {
            return differences[i] < 0 ? -1 : 1;
        }
    }
    return 0;
}

/* Unlike the change feed, this order also has all rows of ledger version 1. */
static bool compare_by_level(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct buffer all = {0};
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[i];
        for (uint32_t k = 0; k < stock->changes.count; k++) {
            const struct named_row named = {.stock = stock, .row = &stock->changes.items[k].row};
            if (named.row->op != 0 && !stock->changes.items[k].is_gone) {
                buffer_append(&all, &named, sizeof named);
            }
        }
    }
    struct named_row *rows = (void *)all.data;
    size_t count = all.len / sizeof *rows;
    struct ledger_history_filter filters[3] = {{.by_level = true}};
    if (count > 0) {
        qsort(rows, count, sizeof *rows, by_level);
        const struct history_record *middle = rows[count / 2].row;
        filters[1] = (struct ledger_history_filter){.by_level = true, .until_ms = middle->time_ms};
        filters[2] = (struct ledger_history_filter){
            .by_level = true, .since_ms = middle->time_ms, .actor = middle->actor};
    }
    bool same = true;
    for (size_t i = 0; same && i < (count > 0 ? 3 : 1); i++) {
        same = compare_search(model, ledger, &filters[i], rows, count, error);
    }
    buffer_free(&all);
    return same || error_wrap(error, "changes by stock level");
}

/* ---- one stock ---- */

struct sums_walk {
    struct ledger_kind_sum kinds[HISTORY_KINDS];
    uint32_t stocks;
};

static bool take_sums(void *context, struct bytes sku, uint32_t warehouse,
                      const struct ledger_kind_sum kinds[HISTORY_KINDS], struct bytes cursor)
{
    struct sums_walk *walk = context;
    (void)sku;
    (void)warehouse;
    (void)cursor;
    memcpy(walk->kinds, kinds, sizeof walk->kinds);
    walk->stocks++;
    return true;
}

/* Units that the row is about: of an order, what it got, was promised or gave up; else what came or
 * went. */
static int64_t units_of(const struct history_record *row)
{
    int64_t change = row->on_hand_after - row->on_hand_before;
    switch (row->op) {
    case HISTORY_RESERVE:
    case HISTORY_COVER:
        return row->reserved_after - row->reserved_before;
    case HISTORY_CONFIRM:
        return row->confirmed_after - row->confirmed_before;
    case HISTORY_BACKORDER:
        return row->backordered_after - row->backordered_before;
    case HISTORY_MARK:
        return (llabs(row->damaged_after - row->damaged_before) +
                llabs(row->inspection_after - row->inspection_before) +
                llabs(row->damaged_after + row->inspection_after - row->damaged_before -
                      row->inspection_before)) /
               2;
    case HISTORY_LOST:
    case HISTORY_BLOCKED_SALE:
    case HISTORY_RESERVE_FAILED:
        return row->requested;
    case HISTORY_REJECTED:
    case HISTORY_UNUSUAL:
        return llabs(row->requested);
    case HISTORY_RELEASE:
    case HISTORY_EXPIRE:
        return row->reserved_before + row->backordered_before - row->reserved_after -
               row->backordered_after;
    default:
        return change < 0 ? -change : change;
    }
}

static void sum_row(struct ledger_kind_sum *sum, const struct history_record *row)
{
    int64_t units = units_of(row);
    sum->smallest = sum->count == 0 || units < sum->smallest ? units : sum->smallest;
    sum->largest = units > sum->largest ? units : sum->largest;
    sum->count++;
    sum->units = units > INT64_MAX - sum->units ? INT64_MAX : sum->units + units;
    sum->on_hand_change += row->on_hand_after - row->on_hand_before;
    sum->reserved_change += row->reserved_after - row->reserved_before;
}

static bool compare_sums(struct ledger *ledger, const struct ledger_history_filter *filter,
                         const struct named_row *rows, size_t count, struct error *error)
{
    struct ledger_kind_sum expected[HISTORY_KINDS] = {{0}};
    struct sums_walk walk = {.stocks = 0};
    struct buffer stopped = {0};
    if (!ledger_sum_changes(ledger, filter, bytes_of(NULL, 0), NULL, take_sums, &walk, &stopped,
                            error)) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        const struct history_record *row = rows[i].row;
        bool is_summed = row->op != HISTORY_POLICY && row->op != HISTORY_RETIRE &&
                         row->op != HISTORY_REVIVE && row->op != HISTORY_CREATE &&
                         row->op != HISTORY_QUOTA && row->op != HISTORY_LOT;
        if (is_summed && row->time_ms >= filter->since_ms && row->time_ms < filter->until_ms) {
            sum_row(&expected[row->op], row);
        }
    }
    for (int i = 0; i < HISTORY_KINDS; i++) {
        if (memcmp(&walk.kinds[i], &expected[i], sizeof expected[i]) != 0) {
            return error_set(error, "the sums of kind %d differ", i);
        }
    }
    return true;
}

static bool take_past(void *context, struct bytes sku, uint32_t warehouse,
                      const struct ledger_past_stock *stock, struct bytes cursor)
{
    (void)sku;
    (void)warehouse;
    (void)cursor;
    *(struct ledger_past_stock *)context = *stock;
    return true;
}

static bool compare_past(struct ledger *ledger, const struct stock *stock, int64_t at_ms,
                         struct error *error)
{
    const struct ledger_line key = {.sku = stock->sku, .warehouse = stock->warehouse};
    struct ledger_past_stock expected = {.found = false};
    struct ledger_past_stock past;
    if (ledger_incomplete_until_ms(ledger, true, at_ms) != 0) {
        return true; /* who asks is told so */
    }
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct stock_record *after = &stock->changes.items[i].after;
        if (after->updated_ms <= at_ms) {
            expected = (struct ledger_past_stock){true, after->on_hand, after->reserved, 0};
        }
        expected.created_ms = after->created_ms;
    }
    if (!ledger_get_past_stocks(ledger, at_ms, &key, 1, take_past, &past, error)) {
        return false;
    }
    return (past.found == expected.found && past.on_hand == expected.on_hand &&
            past.reserved == expected.reserved && past.created_ms == expected.created_ms) ||
           error_set(error,
                     "at %" PRId64 " it had %" PRId64 "/%" PRId64 ", not %" PRId64 "/%" PRId64
                     ", and was made at %" PRId64 ", not %" PRId64,
                     at_ms, expected.on_hand, expected.reserved, past.on_hand, past.reserved,
                     expected.created_ms, past.created_ms);
}

static bool compare_stock(const struct model *model, struct ledger *ledger,
                          const struct stock *stock, struct error *error)
{
    struct ledger_history_filter filter = {.sku = stock->sku, .warehouse = stock->warehouse};
    struct named_row *rows = memory_alloc((stock->changes.count + 1) * sizeof *rows);
    size_t count = 0;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        if (stock->changes.items[i].row.op != 0 && !stock->changes.items[i].is_gone) {
            rows[count++] = (struct named_row){.stock = stock, .row = &stock->changes.items[i].row};
        }
    }
    bool same = compare_both_ways(model, ledger, filter, rows, count, error);
    for (size_t i = 0; same && count > 0 && i < 3; i++) {
        const struct history_record *first = rows[count * i / 4].row;
        const struct history_record *last = rows[count * (i + 1) / 4].row;
        filter.since_ms = first->time_ms + (i == 1);
        filter.until_ms = last->time_ms + (i < 2);
        same = compare_both_ways(model, ledger, filter, rows, count, error) &&
               compare_sums(ledger, &filter, rows, count, error) &&
               compare_past(ledger, stock, first->time_ms, error) &&
               compare_past(ledger, stock, last->time_ms - 1, error);
    }
    free(rows);
    return same || error_wrap(error, "stock %.*s@%" PRIu32, (int)stock->sku.len,
                              (const char *)stock->sku.data, stock->warehouse);
}

bool model_compare_past(const struct model *model, struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        if (!compare_stock(model, ledger, &model->stocks.items[i], error)) {
            return false;
        }
    }
    return compare_orders(model, ledger, error) && compare_by_level(model, ledger, error);
}
