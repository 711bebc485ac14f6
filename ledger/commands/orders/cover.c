/*
 * cover.c - goods have come, and those who wait for them get them: the oldest first, as much of
 * each as there is. What they are given is reserved from then on, as if it had been there when they
 * asked.
 *
 * Units become free in many ways: they arrive, are given back, expire, return, are kept back no
 * more. So none of these has to think of it: whenever a stock is written that has units for those
 * who wait, it gets a row, and loses it when it has none any more. The end of each entry looks at
 * these stocks. `available` leaves out what others wait for: meanwhile nobody can overtake them.
 *
 * Who has waited longest of all gets whatever he is first for, in one go. So an order is read and
 * written once for many lines, however many others wait for the same goods.
 *
 * Bounded, by what an entry may touch. What is left is due at once, so the leader proposes the next
 * entry. And no search begins in front of what was removed, which a database passes record by
 * record: the stocks of this entry are in memory, of those that earlier ones have left the first is
 * known, and a stock knows since when somebody waits for it.
 *
 * What can fail: the store; a row or a place that contradicts the records (never, by the invariants
 * here and in backorder.c).
 */
#include "machine.h"

#include "base/planted.h"

/* What it costs, in lines that are touched. For one that is given something all places are looked
 * through that the entry has changed. Sixteen are read and written with their order. */
enum { GIVEN_LINE_COST = 4, ORDER_LINES_FOR_ONE = 16 };

/* Instead of a place among ledger->lines. */
#define NONE UINT32_MAX

/* ---- the rows ---- */

void ledger_note_to_cover(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                          struct stock_slot *slot)
{
    struct ledger_key row;
    ledger_key_to_cover(&row, sku, warehouse);
    struct ledger_key *from = &ledger->to_cover_from;
    slot->to_cover = stock_is_to_cover(&slot->record);
    if (!slot->to_cover) {
        (ledger_remove_row)(ledger, &row);
        return;
    }
    ledger->has_to_cover = true;
    write_bytes16(&ledger->to_cover, ledger_key_bytes(&row));
    if (from->len != 0 && bytes_compare(ledger_key_bytes(&row), ledger_key_bytes(from)) < 0) {
        *from = row;
    }
    (ledger_put_row)(ledger, &row);
}

/* The keys of the first rows, each with its length. */
struct stock_rows {
    struct buffer *keys;
    uint32_t count;
    uint32_t most;
};

static bool copy_row(void *context, struct bytes key, struct bytes value)
{
    struct stock_rows *rows = context;
    (void)value;
    write_bytes16(rows->keys, key);
    return ++rows->count < rows->most;
}

/* Into ledger->to_cover. */
static bool find_rows(struct ledger *ledger, struct bytes from, uint32_t most, struct error *error)
{
    struct stock_rows rows = {.keys = &ledger->to_cover, .most = most};
    buffer_clear(rows.keys);
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_TO_COVER, from,
                                   bytes_of(NULL, 0), copy_row, &rows, error);
}

/* Into ledger->lines, by SKU and warehouse; they view the keys. */
static bool read_rows(struct ledger *ledger, struct error *error)
{
    struct ledger_command_lines *room = &ledger->command_lines;
    struct reader keys = reader_of(buffer_bytes(&ledger->to_cover));
    uint32_t count = 0;
    while (reader_left(&keys) > 0) {
        room->items = array_grow(room->items, &room->capacity, count + 1, sizeof *room->items);
        struct ledger_line *line = &room->items[count++];
        line->quantity = 0;
        if (!ledger_key_read_stock(read_bytes16(&keys), &line->sku, &line->warehouse)) {
            return ledger_contradiction(error, "invalid backorder allocation key");
        }
    }
    line_set_sum(&ledger->lines, room->items, count);
    return true;
}

/* For the next entry; the first row that is left is that of this one of ledger->lines. */
static void leave_rows(struct ledger *ledger, uint32_t first)
{
    ledger->has_to_cover = first < ledger->lines.count;
    ledger->to_cover_from.len = 0;
    if (ledger->has_to_cover) {
        const struct summed_line *line = &ledger->lines.items[first];
        ledger_key_to_cover(&ledger->to_cover_from, line->sku, line->warehouse);
    }
    buffer_clear(&ledger->to_cover);
}

bool ledger_load_to_cover(struct ledger *ledger, struct error *error)
{
    if (!find_rows(ledger, bytes_of(NULL, 0), 1, error) || !read_rows(ledger, error)) {
        return false;
    }
    leave_rows(ledger, 0);
    return true;
}

/* The first stocks that have units for those who wait, into ledger->lines and ->stocks. Of what was
 * noted meanwhile some may have none any more. */
static bool find_stocks(struct ledger *ledger, uint32_t most, struct error *error)
{
    struct line_set *lines = &ledger->lines;
    struct stock_slots *stocks = &ledger->stocks;
    const struct ledger_key from = ledger->to_cover_from;
    uint32_t kept = 0;
    if ((from.len != 0 && !find_rows(ledger, ledger_key_bytes(&from), most, error)) ||
        !read_rows(ledger, error)) {
        return false;
    }
    for (uint32_t i = 0; i < lines->count && kept < most; i++) {
        const struct summed_line line = lines->items[i];
        stocks->items =
            array_grow(stocks->items, &stocks->capacity, kept + 1, sizeof *stocks->items);
        if (!ledger_load_stock(ledger, line.sku, line.warehouse, &stocks->items[kept], error)) {
            return false;
        }
        if (stocks->items[kept].to_cover) {
            lines->items[kept++] = line;
        }
    }
    lines->count = kept;
    return true;
}

/* ---- who is first ---- */

static struct ledger_position first_of(const struct stock_slot *stock)
{
    return (struct ledger_position){stock->record.waits_index, stock->record.waits_sub};
}

struct first_place {
    struct ledger_position at;
    bool found;
};

static bool take_first(void *context, struct bytes key, struct bytes value)
{
    struct first_place *first = context;
    struct bytes sku;
    uint32_t warehouse;
    (void)value;
    first->found = ledger_key_read_history(key, &sku, &warehouse, &first->at.index, &first->at.sub);
    return false;
}

/* The stock knows a place before which nobody waits. From now on that is the first one's. */
static bool find_first(struct ledger *ledger, uint32_t i, struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct stock_slot *stock = &ledger->stocks.items[i];
    struct first_place first = {.at = first_of(stock)};
    if (stock->knows_first) {
        return true;
    }
    struct ledger_key from;
    ledger_key_waiting(&from, line->sku, line->warehouse, first.at.index, first.at.sub);
    struct ledger_key to;
    ledger_key_waiting(&to, line->sku, line->warehouse, UINT64_MAX, 0);
    if (!ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_BACKORDER,
                                 ledger_key_bytes(&from), ledger_key_bytes(&to), take_first, &first,
                                 error)) {
        return false;
    }
    stock->knows_first = true;
    stock->record.waits_index = first.at.index;
    stock->record.waits_sub = first.at.sub;
    return first.found ||
           ledger_contradiction(error,
                                "%.*s is marked for backorder allocation but has no backorders",
                                (int)line->sku.len, (const char *)line->sku.data);
}

static bool is_older(const struct ledger *ledger, uint32_t i, uint32_t than)
{
    const struct stock_slot *stocks = ledger->stocks.items;
    return than == NONE || ledger_position_is_before(first_of(&stocks[i]), first_of(&stocks[than]));
}

/* The stock for which somebody waits longest, of those that have units; NONE: none has. */
static bool find_oldest(struct ledger *ledger, uint32_t *oldest, struct error *error)
{
    *oldest = NONE;
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        /* What it knows may be too old, and never too young. */
        if (!ledger->stocks.items[i].to_cover || !is_older(ledger, i, *oldest)) {
            continue;
        }
        if (!find_first(ledger, i, error)) {
            return false;
        }
        if (is_older(ledger, i, *oldest)) {
            *oldest = i;
        }
    }
    return true;
}

/* ---- giving ---- */

struct covering {
    struct buffer order_id;
    uint32_t given;  /* lines */
    uint32_t worked; /* in all, as lines that are touched */
};

/* Who is first for the stock, into ledger->order. */
static bool load_first(struct ledger *ledger, struct covering *covering, uint32_t i,
                       struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct ledger_position at = first_of(&ledger->stocks.items[i]);
    struct ledger_key place;
    ledger_key_waiting(&place, line->sku, line->warehouse, at.index, at.sub);
    struct bytes value;
    struct bytes order_id;
    bool found;
    if (!ledger_load(ledger, &place, &value, &found, error)) {
        return false;
    }
    if (!found || !ledger_read_waiting(value, &order_id)) {
        return ledger_contradiction(error, "a backorder queue entry has no order id");
    }
    buffer_clear(&covering->order_id);
    buffer_append_bytes(&covering->order_id, order_id);
    return ledger_load_order(ledger, buffer_bytes(&covering->order_id), error);
}

/* Among those that have units. */
static uint32_t find_stock(const struct line_set *lines, const struct order_line *line)
{
    uint32_t low = 0;
    uint32_t high = lines->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct summed_line *here = &lines->items[middle];
        int order = stock_compare(here->sku, here->warehouse, line->sku, line->warehouse);
        if (order == 0) {
            return middle;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return NONE;
}

/* The line gets its units, if there are some and nobody has waited for them longer. */
static bool cover_line(struct ledger *ledger, struct covering *covering, struct order_line *line,
                       struct error *error)
{
    struct bytes order_id = buffer_bytes(&covering->order_id);
    uint32_t i = line->backordered > 0 ? find_stock(&ledger->lines, line) : NONE;
    struct stock_slot *stock = i != NONE ? &ledger->stocks.items[i] : NULL;
    if (stock == NULL || !stock->to_cover) {
        return true;
    }
    if (!find_first(ledger, i, error)) {
        return false;
    }
    struct ledger_position first = first_of(stock);
    if (line->waits_index != first.index || line->waits_sub != first.sub) {
        return true;
    }
    covering->given++;
    covering->worked += GIVEN_LINE_COST;
    int64_t units =
        PLANTED(BACKORDER_TAKES_HELD) ? stock->record.on_hand : stock_free(&stock->record);
    units = units < line->backordered ? units : line->backordered;
    struct stock_change change = {
        .op = HISTORY_COVER, .reserved = units, .order_id = order_id, .backordered = -units};
    stock->knows_first = units < line->backordered;
    return ledger_touch(ledger, GIVEN_LINE_COST, error) &&
           ledger_change_stock(ledger, line->sku, line->warehouse, stock, &change, error) &&
           ledger_wait_less(ledger, order_id, line, units, error);
}

static bool cover_order(struct ledger *ledger, struct covering *covering, uint32_t oldest,
                        struct error *error)
{
    uint32_t given_before = covering->given;
    if (!load_first(ledger, covering, oldest, error)) {
        return false;
    }
    struct bytes order_id = buffer_bytes(&covering->order_id);
    uint32_t count = ledger->order.record.line_count;
    covering->worked += count / ORDER_LINES_FOR_ONE;
    for (uint32_t i = 0; i < count; i++) {
        if (!cover_line(ledger, covering, &ledger->order.lines.items[i], error)) {
            return false;
        }
        if (covering->given > given_before && covering->worked >= ledger->entry_lines) {
            break;
        }
    }
    if (covering->given == given_before) {
        return ledger_contradiction(
            error, "order %.*s is in the backorder queue but has no backordered units",
            (int)order_id.len, (const char *)order_id.data);
    }
    return ledger_save_order(ledger, order_id, error);
}

bool ledger_cover(struct ledger *ledger, struct error *error)
{
    struct covering covering = {.worked = 0};
    uint32_t oldest = 0;
    /* Each of them is given something, so no more are come to; one more tells that there are. */
    bool good = find_stocks(ledger, ledger->entry_lines / GIVEN_LINE_COST + 2, error);
    while (good && covering.worked < ledger->entry_lines) {
        good = find_oldest(ledger, &oldest, error);
        if (!good || oldest == NONE) {
            break;
        }
        good = cover_order(ledger, &covering, oldest, error);
    }
    uint32_t left = 0;
    while (left < ledger->lines.count && !ledger->stocks.items[left].to_cover) {
        left++;
    }
    leave_rows(ledger, left);
    buffer_free(&covering.order_id);
    return good;
}
