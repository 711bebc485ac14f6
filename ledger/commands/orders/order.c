/*
 * order.c - what happens to an order whatever the command: loading, giving back what is open,
 * closing, saving; how it is shown in answers; and the refusal that names lines.
 *
 * Invariants: an order has an expiry row exactly while a line is open, and a purge row exactly
 * while it is closed; the state is ACTIVE exactly while a line is open, else the act that closed
 * the last unit. What can fail: the store, or an order that holds units of a stock that is not
 * there, which no command can cause.
 */
#include "machine.h"

#include <assert.h>

#include "base/codec.h"

bool ledger_load_order(struct ledger *ledger, struct bytes order_id, struct error *error)
{
    struct order_slot *order = &ledger->order;
    struct ledger_key key;
    ledger_key_order(&key, order_id);
    struct bytes value;
    order->record = (struct order_record){0};
    order->sub = ledger->sub;
    if (!ledger_load(ledger, &key, &value, &order->found, error)) {
        return false;
    }
    if (!order->found) {
        return true;
    }
    /* The view ends at the next call of the store, and the order is worked on beyond. */
    buffer_clear(&order->bytes);
    buffer_append_bytes(&order->bytes, value);
    value = buffer_bytes(&order->bytes);
    order->hash = ledger_record_hash(&key, value);
    return order_record_decode(value, &order->record, &order->lines, error) &&
           ledger_touch(ledger, order->record.line_count, error);
}

/* ---- when it has changed ---- */

/* Keeps the times sorted, each once, and the first of them if they are too many: then all that are
 * left out lie after the last one. */
static void note_time(struct order_slot *order, int64_t time_ms)
{
    int64_t times[LIMIT_ORDER_TIMES + 1];
    uint32_t count = 0;
    struct reader noted = reader_of(order->record.changed);
    bool is_placed = false;
    while (reader_left(&noted) > 0) {
        int64_t next_ms = read_i64(&noted);
        if (!is_placed && next_ms >= time_ms) {
            is_placed = true;
            if (next_ms > time_ms) {
                times[count++] = time_ms;
            }
        }
        times[count++] = next_ms;
    }
    if (!is_placed) {
        times[count++] = time_ms;
    }
    buffer_clear(&order->changed);
    for (uint32_t i = 0; i < count && i < LIMIT_ORDER_TIMES; i++) {
        write_i64(&order->changed, times[i]);
    }
    order->record.changed = buffer_bytes(&order->changed);
}

/* Rows of the time when it was made, or closed, are found without a note; and where no unit has
 * moved there is none. */
static void note_change(struct ledger *ledger)
{
    struct order_slot *order = &ledger->order;
    int64_t now_ms = ledger_now_ms(ledger);
    if (now_ms != order->record.closed_ms && ledger->sub != order->sub &&
        ledger_version(ledger) >= 2) {
        note_time(order, now_ms);
    }
}

/* Would nothing else tell that it has changed then? Times of an order before this one of the same
 * id are not its own. Most are told by the record's beginning, and no line is read. */
static bool must_note(struct bytes order, int64_t time_ms)
{
    int64_t created_ms;
    int64_t closed_ms;
    order_record_read_times(order, &created_ms, &closed_ms);
    return time_ms > created_ms && time_ms != closed_ms;
}

bool ledger_note_order_time(struct ledger *ledger, struct bytes order_id, int64_t time_ms,
                            struct error *error)
{
    struct order_slot *order = &ledger->order;
    struct ledger_key key;
    ledger_key_order(&key, order_id);
    struct bytes value;
    bool found;
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (!found || !must_note(value, time_ms)) {
        return true;
    }
    if (!ledger_load_order(ledger, order_id, error)) {
        return false;
    }
    struct bytes before = order->record.changed;
    note_time(order, time_ms);
    return bytes_equal(before, order->record.changed) || ledger_save_order(ledger, order_id, error);
}

/* ---- saving, closing ---- */

bool ledger_save_order(struct ledger *ledger, struct bytes order_id, struct error *error)
{
    struct order_slot *order = &ledger->order;
    if (order->record.created_ms != ledger_now_ms(ledger)) {
        note_change(ledger);
    }
    struct ledger_key key;
    ledger_key_order(&key, order_id);
    struct buffer *value = ledger_value(ledger);
    order->record.lines = order->lines.items;
    order_record_encode(value, &order->record);
    const struct hash128 *before = order->found ? &order->hash : NULL;
    return ledger_put(ledger, &key, before, buffer_bytes(value), &order->hash, error);
}

bool ledger_give_back_open(struct ledger *ledger, struct bytes order_id, enum history_op op,
                           const struct ledger_command *command, bool more_comes,
                           struct error *error)
{
    assert(op == HISTORY_RELEASE || op == HISTORY_EXPIRE);
    struct order_slot *order = &ledger->order;
    uint32_t at = 0;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        struct order_line *line = &order->lines.items[i];
        int64_t open = order_line_open(line);
        if (open == 0) {
            continue;
        }
        struct stock_slot stock;
        struct stock_change change = {
            .op = op,
            .reserved = -order_line_held(line),
            .order_id = order_id,
            .command = command,
            .backordered = -line->backordered,
            .more_comes = more_comes && ledger_wanted_line(ledger, &at, line)->quantity > 0};
        if (!ledger_load_stock(ledger, line->sku, line->warehouse, &stock, error) ||
            !ledger_change_stock(ledger, line->sku, line->warehouse, &stock, &change, error) ||
            !ledger_wait_less(ledger, order_id, line, line->backordered, error)) {
            return false;
        }
        if (op == HISTORY_RELEASE) {
            line->released += open;
            line->released_last = open;
        } else {
            line->expired += open;
        }
    }
    return true;
}

static bool has_open_line(const struct order_slot *order)
{
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        if (order_line_open(&order->lines.items[i]) > 0) {
            return true;
        }
    }
    return false;
}

/* A late payment can have back what a Release gave back, if that has closed the order. */
static void forget_releases(struct order_slot *order)
{
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        order->lines.items[i].released_last = 0;
    }
}

static bool close_order(struct ledger *ledger, struct bytes order_id, enum order_state act,
                        struct error *error)
{
    struct order_record *record = &ledger->order.record;
    if (record->state == ORDER_ACTIVE && (act != ORDER_RELEASED || ledger_version(ledger) < 2)) {
        forget_releases(&ledger->order);
    }
    /* An order that is closed already closes again when expired units are reacquired. */
    struct ledger_key row;
    if (record->state == ORDER_ACTIVE) {
        ledger_key_expiry(&row, record->expires_hold_ms, order_id);
    } else {
        ledger_key_purge(&row, record->purge_ms, LEDGER_KIND_ORDER, order_id);
    }
    if (!ledger_remove_row(ledger, &row, error)) {
        return false;
    }
    if (record->state == ORDER_ACTIVE && ledger_version(ledger) >= 2) {
        record->expires_ms = record->expires_hold_ms + ledger->clock.credits_ms;
        record->expires_hold_ms = 0;
    }
    if (record->closed_ms != 0 && ledger_version(ledger) >= 2) {
        note_time(&ledger->order, record->closed_ms); /* which is about to be forgotten */
    }
    record->state = act;
    record->closed_ms = ledger_now_ms(ledger);
    record->purge_ms = record->closed_ms + ledger->settings.order_retention;
    return ledger_schedule_purge(ledger, LEDGER_KIND_ORDER, order_id, record->purge_ms, error);
}

bool ledger_settle_order(struct ledger *ledger, struct bytes order_id, enum order_state act,
                         struct error *error)
{
    if (has_open_line(&ledger->order)) {
        forget_releases(&ledger->order);
    } else if (!close_order(ledger, order_id, act, error)) {
        return false;
    }
    return ledger_save_order(ledger, order_id, error);
}

bool ledger_prolong_order(struct ledger *ledger, struct bytes order_id, int64_t expires_hold_ms,
                          struct error *error)
{
    struct order_record *record = &ledger->order.record;
    struct ledger_key before;
    ledger_key_expiry(&before, record->expires_hold_ms, order_id);
    struct ledger_key after;
    ledger_key_expiry(&after, expires_hold_ms, order_id);
    record->expires_hold_ms = expires_hold_ms;
    return ledger_remove_row(ledger, &before, error) && ledger_put_row(ledger, &after, error);
}

bool ledger_may_be_held(const struct ledger *ledger, const struct order_record *order,
                        int64_t ttl_ms)
{
    return ledger_now_ms(ledger) + ttl_ms <= order->created_ms + ledger->settings.longest_hold;
}

/* ---- in answers ---- */

enum order_state ledger_shown_state(const struct ledger *ledger, const struct order_record *order)
{
    return ledger_version(ledger) < 2 ? order->state : order_outcome(order);
}

/* What was closed under version 1 has its end in hold time only, and credits of then are not known
 * any more: what is left is the earliest that it can have been, which stands still as well. */
int64_t ledger_shown_expiry_ms(const struct ledger *ledger, const struct order_record *order)
{
    if (order->closed_ms == 0 || (ledger_version(ledger) < 2 && !order->tombstone)) {
        return order->expires_hold_ms + ledger->clock.credits_ms;
    }
    return order->expires_ms != 0 ? order->expires_ms : order->expires_hold_ms;
}

static void show_places(struct ledger *ledger, struct ledger_result *result)
{
    const struct order_record *order = &ledger->order.record;
    struct ledger_command_lines *room = &ledger->placed;
    room->items = array_grow(room->items, &room->capacity, order->line_count, sizeof *room->items);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        int64_t units = order_line_open(line) + line->deducted - line->returned;
        if (units > 0) {
            room->items[result->placed_line_count++] =
                (struct ledger_line){line->sku, line->warehouse, units};
        }
    }
    result->placed_lines = room->items;
}

void ledger_show_hold(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result)
{
    const struct order_record *order = &ledger->order.record;
    result->order_state = ledger_shown_state(ledger, order);
    if (order->state == ORDER_ACTIVE) {
        result->expires_at_ms = ledger_shown_expiry_ms(ledger, order);
    }
    if (command->sources.count != 0 && result->verdict == LEDGER_OK) {
        show_places(ledger, result);
    }
    if (command->allow_backorder && result->verdict == LEDGER_OK) {
        ledger_show_waiting(ledger, result);
    }
}

static enum ledger_verdict closed_verdict(enum order_state act)
{
    switch (act) {
    case ORDER_DEDUCTED:
        return LEDGER_ORDER_DEDUCTED;
    case ORDER_RELEASED:
        return LEDGER_ORDER_RELEASED;
    case ORDER_EXPIRED:
        return LEDGER_ORDER_EXPIRED;
    case ORDER_RETURNED:
        return LEDGER_ORDER_RETURNED;
    case ORDER_ACTIVE:
    case ORDER_STATE_NONE:
        break;
    }
    assert(false && "the order is not closed");
    return LEDGER_VERDICT_UNSPECIFIED;
}

void ledger_refuse_closed(const struct ledger *ledger, struct ledger_result *result)
{
    const struct order_record *order = &ledger->order.record;
    enum order_state outcome = order_outcome(order);
    result->verdict = closed_verdict(outcome == ORDER_RETURNED ? outcome : order->state);
    if (outcome == ORDER_DEDUCTED && order->state != ORDER_DEDUCTED) {
        result->words = order->state == ORDER_EXPIRED
                            ? "part of the order was sold, and the hold on the rest has expired"
                            : "part of the order was sold, and the rest was released";
    }
}

/* ---- its lines, and those of a command ---- */

struct order_line *ledger_order_line(struct order_slot *order, uint32_t *at,
                                     const struct summed_line *line)
{
    while (*at < order->record.line_count) {
        struct order_line *here = &order->lines.items[*at];
        int compared = stock_compare(here->sku, here->warehouse, line->sku, line->warehouse);
        if (compared >= 0) {
            return compared == 0 ? here : NULL;
        }
        ++*at;
    }
    return NULL;
}

void ledger_sum_lines(struct ledger *ledger, const struct ledger_command *command, line_units units)
{
    const struct order_record *order = &ledger->order.record;
    struct line_set *lines = &ledger->lines;
    if (command->line_count > 0) {
        line_set_sum(lines, command->lines, command->line_count);
        return;
    }
    line_set_start(lines, order->line_count);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (units(line) > 0) {
            line_set_add(lines, line->sku, line->warehouse, units(line));
        }
    }
}

bool ledger_order_has_units(struct ledger *ledger, uint32_t *at, struct summed_line *line,
                            line_units units)
{
    const struct order_line *of = ledger_order_line(&ledger->order, at, line);
    int64_t most = of == NULL ? 0 : units(of);
    if (line->quantity <= most) {
        return true;
    }
    line->reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
    line->available = most;
    return false;
}
