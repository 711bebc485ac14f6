/*
 * order.c - operations that the order commands share: loading, releasing, closing and saving an
 * order, reporting it in a result, and matching its lines with those of a command.
 *
 * An order is ACTIVE exactly while it has open units, which are held or backordered units. Once it
 * has none, it is closed, and its state shows whether the last open units were deducted, released
 * or expired. An ACTIVE order has an expiry row, and a closed order has a purge row. These rows are
 * index entries, sorted by the time at which the order expires or is purged.
 *
 * These functions fail only on a storage error, or if an order holds units of a stock level that
 * does not exist. No command can create such an order.
 */
#include "commands/orders/order.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/codec.h"
#include "base/phrases.h"
#include "commands/admin/ledger_time.h"
#include "commands/admin/settings.h"
#include "commands/allocation/purchase_limits.h"
#include "commands/command_lines.h"
#include "commands/guard.h"
#include "commands/lots/order_lots.h"
#include "commands/orders/other_warehouses.h"
#include "commands/stock/movement.h"
#include "records/purge_row.h"
#include "records/store_access.h"

static void read_order(struct ledger *ledger, const struct ledger_key *key,
                       struct order_slot *order)
{
    struct order_record *record = &order->record;
    struct bytes value;
    order->found = ledger_get_copy(ledger, key, &value, &order->hash) &&
                   stored_order_decode(&ledger->times, value, record, &ledger->decoded_order_lines,
                                       &ledger->error);
    if (!order->found) {
        *record = (struct order_record){0};
        return;
    }
    order->lines = record_cache_allocate(&ledger->cache, record->line_count * sizeof *order->lines);
    for (uint32_t i = 0; i < record->line_count; i++) {
        order->lines[i] = record->lines[i];
        if (order->lines[i].lots.len != 0 || order->lines[i].departure.has_unlisted_lots != 0) {
            ledger_begin_guard(ledger);
        }
    }
    record->lines = order->lines;
}

struct order_slot *ledger_load_order(struct ledger *ledger, struct bytes id)
{
    struct ledger_key key;
    struct cache_entry entry =
        record_cache_entry(&ledger->cache, ledger_key_order(&key, id), sizeof(struct order_slot));
    struct order_slot *order = entry.slot;
    if (entry.is_new) {
        order->id = ledger_key_bytes(entry.key);
        order->record_key = entry.key;
        order->sub = ledger->state.sub;
        read_order(ledger, &key, order);
    }
    ledger_touch(ledger, order->record.line_count);
    return order;
}

/* ---- change times ---- */

/* Adds a time to the order's change times, a sorted set that a history search uses to find the
 * order's history rows. Only the earliest LIMIT_ORDER_TIMES are kept, so any omitted time is later
 * than all stored ones. */
static void add_change_time(struct ledger *ledger, struct order_slot *order, int64_t ledger_ms)
{
    int64_t time_ms = time_to_stored(&ledger->times, ledger_ms);
    int64_t times[LIMIT_ORDER_TIMES + 1];
    uint32_t count = 0;
    struct reader stored_times = reader_of(order->record.changed);
    bool is_inserted = false;
    while (reader_left(&stored_times) > 0) {
        int64_t next_ms = read_i64(&stored_times);
        if (!is_inserted && next_ms >= time_ms) {
            is_inserted = true;
            if (next_ms > time_ms) {
                times[count++] = time_ms;
            }
        }
        times[count++] = next_ms;
    }
    if (!is_inserted) {
        times[count++] = time_ms;
    }
    struct buffer *encoded = ledger_encode_buffer(ledger);
    for (uint32_t i = 0; i < count && i < LIMIT_ORDER_TIMES; i++) {
        write_i64(encoded, times[i]);
    }
    order->record.changed = record_cache_copy(&ledger->cache, buffer_bytes(encoded));
}

/* Returns true if `time_ms` must be added to the order's change times. The creation and closing
 * times are not added, because they have their own fields. Nor is a time before the creation, which
 * belongs to an earlier order with the same id. `order` is the encoded record, whose lines are not
 * decoded. */
static bool needs_change_time(const struct ledger *ledger, struct bytes order, int64_t time_ms)
{
    int64_t created_ms;
    int64_t closed_ms;
    order_record_read_times(order, &created_ms, &closed_ms);
    return time_ms > time_from_stored(&ledger->times, created_ms) &&
           time_ms != time_from_stored(&ledger->times, closed_ms);
}

void ledger_note_order_time(struct ledger *ledger, struct bytes id, int64_t time_ms)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_order(&key, id);
    if (!ledger_get(ledger, &key, &value) || !needs_change_time(ledger, value, time_ms)) {
        return;
    }
    struct order_slot *order = ledger_load_order(ledger, id);
    struct bytes before = order->record.changed;
    add_change_time(ledger, order, time_ms);
    if (order->found && !bytes_equal(before, order->record.changed)) {
        ledger_save_order(ledger, order);
    }
}

/* ---- saving, closing ---- */

static void remove_purge_row(struct ledger *ledger, const struct order_slot *order)
{
    struct ledger_key row;
    struct bytes value;
    ledger_key_purge(&row, order->record.purge_ms, LEDGER_KIND_ORDER, order->id);
    if (!ledger_has(ledger, FEATURE_PURGE_SUMMARIES)) {
        ledger_remove_row(ledger, &row);
    } else if (ledger_get(ledger, &row, &value)) {
        ledger_remove(ledger, &row, ledger_record_hash(&row, value));
    } else {
        ledger_inconsistent(ledger, "closed order %.*s has no purge row", (int)order->id.len,
                            (const char *)order->id.data);
    }
}

/* Writes the order's record and returns its size in bytes. */
static uint32_t store_order(struct ledger *ledger, struct order_slot *order)
{
    /* If history rows were written since the order was loaded (state.sub has advanced), add the
     * current time to the order's change times. The creation and closing times need not be added,
     * because a history search always checks them. */
    int64_t now_ms = ledger_now_ms(ledger);
    if (now_ms != order->record.created_ms && now_ms != order->record.closed_ms &&
        ledger->state.sub != order->sub && !order->record.tombstone &&
        ledger_has(ledger, FEATURE_ORDER_TIMES)) {
        add_change_time(ledger, order, now_ms);
    }
    if (ledger->guard.is_active) {
        ledger_fit_order_lots(ledger, order);
    }
    struct buffer *value = ledger_encode_buffer(ledger);
    assert(order->record.lines == order->lines && order->record.state != ORDER_STATE_NONE);
    stored_order_encode(&ledger->times, value, &order->record);
    ledger_put(ledger, order->record_key, order->found ? &order->hash : NULL, buffer_bytes(value),
               &order->hash);
    order->found = true;
    return (uint32_t)value->len;
}

/* Encodes the value of the order's purge row: the hash and the size of the order's record. */
static struct bytes summary_of(struct ledger *ledger, const struct order_slot *order,
                               uint32_t bytes)
{
    struct buffer *value = ledger_encode_buffer(ledger);
    order_summary_encode(value, (struct order_summary){order->hash, bytes});
    return buffer_bytes(value);
}

void ledger_save_order(struct ledger *ledger, struct order_slot *order)
{
    uint32_t bytes = store_order(ledger, order);
    if (order->record.purge_ms != 0 && ledger_has(ledger, FEATURE_PURGE_SUMMARIES)) {
        struct ledger_key row;
        ledger_key_purge(&row, order->record.purge_ms, LEDGER_KIND_ORDER, order->id);
        ledger_overwrite(ledger, &row, summary_of(ledger, order, bytes));
    }
}

void ledger_save_closed_order(struct ledger *ledger, struct order_slot *order)
{
    assert(order->record.state != ORDER_ACTIVE);
    uint32_t bytes = store_order(ledger, order);
    struct bytes row = ledger_has(ledger, FEATURE_PURGE_SUMMARIES)
                           ? summary_of(ledger, order, bytes)
                           : bytes_of(ledger_row_mark, sizeof ledger_row_mark);
    ledger_schedule_purge_with(ledger, LEDGER_KIND_ORDER, order->id, order->record.purge_ms, row);
}

void ledger_leave_tombstone(struct ledger *ledger, struct order_slot *order,
                            const struct ledger_command *command)
{
    assert(!order->found);
    order->record = (struct order_record){
        .state = ORDER_RELEASED,
        .tombstone = true,
        .replaced_by = order->record.replaced_by,
        .created_ms = ledger_now_ms(ledger),
        .closed_ms = ledger_now_ms(ledger),
        .purge_ms = ledger_request_purge_ms(ledger, command),
        .actor = command->actor,
        .reason = command->reason,
    };
    ledger_save_closed_order(ledger, order);
}

void ledger_release_open_units(struct ledger *ledger, struct order_slot *order,
                               const struct ledger_command *command,
                               const struct line_set *changed_next)
{
    assert(order->found);
    uint32_t at = 0;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        struct order_line *line = &order->lines[i];
        int64_t open = order_line_open(line);
        if (open == 0) {
            continue;
        }
        const struct summed_line *next =
            changed_next != NULL ? ledger_wanted_line(changed_next, &at, line) : NULL;
        const struct line_change change = {
            .op = command != NULL ? HISTORY_RELEASE : HISTORY_EXPIRE,
            .command = command,
            .released = command != NULL ? open : 0,
            .expired = command != NULL ? 0 : open,
            .backordered = -line->backordered,
            /* Keep the stock level's `confirmed` from being reduced twice. If a backdated sale
             * replaces this order, both this release and the sale (deduct_now.c) subtract the sold
             * units from it. This delta cancels the release's subtraction. */
            .confirmed = next != NULL ? next->confirmed : 0,
            .more_follows = next != NULL && next->quantity > 0,
        };
        ledger_change_line(ledger, order, line, &change);
        assert(order_line_open(line) == 0);
    }
}

/* Prevents the units released so far from being reacquired. With `reacquire`, a late payment takes
 * back units that the order has freed. Released units qualify only if their Release closed the
 * order. */
static void clear_reacquirable_releases(struct order_slot *order)
{
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        order->lines[i].released_last = 0;
    }
}

/* Returns the time for the expiry row of an ACTIVE order that was confirmed at `confirmed_ms`. A
 * confirmed order never expires, so ORDER_CONFIRMED_ROWS_MS moves its row into the far future.
 * There, the rows are sorted by confirmation time. */
static int64_t confirmed_row_ms(const struct ledger *ledger, int64_t confirmed_ms)
{
    return ORDER_CONFIRMED_ROWS_MS + time_to_stored(&ledger->times, confirmed_ms);
}

/* Keeps ledger->first_confirmed_ms a lower bound on the confirmation times of ACTIVE orders. Call
 * it when a confirmed order's expiry row is added or removed. `row_ms` is the time in that row's
 * key. If this order may be the oldest confirmed one, first_confirmed_changed is set, so that the
 * exact minimum is looked up later. */
static void update_first_confirmed(struct ledger *ledger, int64_t row_ms)
{
    int64_t confirmed_ms = row_ms - ORDER_CONFIRMED_ROWS_MS;
    if (confirmed_ms <= ledger->first_confirmed_ms) {
        ledger->first_confirmed_ms = confirmed_ms;
        ledger->first_confirmed_changed = true;
    }
}

void ledger_open_order(struct ledger *ledger, struct order_slot *order, int64_t expires_hold_ms)
{
    struct order_record *record = &order->record;
    struct ledger_key row;
    assert(record->state != ORDER_ACTIVE && record->replaced_by.len == 0);
    if (order->found) {
        remove_purge_row(ledger, order);
        add_change_time(ledger, order, record->closed_ms);
        record->closed_ms = 0;
        record->released_ms = 0;
        record->purge_ms = 0;
        record->expires_ms = 0;
    }
    if (record->confirmed_ms != 0) {
        expires_hold_ms = confirmed_row_ms(ledger, record->confirmed_ms);
        update_first_confirmed(ledger, expires_hold_ms);
    } else if (expires_hold_ms < ledger->first_expiry_hold_ms) {
        ledger->first_expiry_hold_ms = expires_hold_ms;
    }
    record->state = ORDER_ACTIVE;
    record->expires_hold_ms = expires_hold_ms;
    ledger_key_expiry(&row, expires_hold_ms, order->id);
    ledger_put_row(ledger, &row);
}

void ledger_confirm_order(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    struct order_slot *order = context->order;
    assert(order->record.confirmed_ms == 0 && context->confirmed_ms != 0);
    order->record.confirmed_ms = context->confirmed_ms;
    ledger_extend_order(ledger, order, confirmed_row_ms(ledger, context->confirmed_ms));
    update_first_confirmed(ledger, order->record.expires_hold_ms);
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        struct order_line *line = &order->lines[i];
        const struct line_change change = {
            .op = HISTORY_CONFIRM, .command = context->command, .confirmed = order_line_held(line)};
        if (change.confirmed > 0) {
            ledger_change_line(ledger, order, line, &change);
        }
    }
}

static void close_order(struct ledger *ledger, struct order_slot *order,
                        enum order_state closed_state)
{
    struct order_record *record = &order->record;
    assert(closed_state == ORDER_DEDUCTED || closed_state == ORDER_RELEASED ||
           closed_state == ORDER_EXPIRED);
    if (record->state == ORDER_ACTIVE &&
        (closed_state != ORDER_RELEASED || !ledger_has(ledger, FEATURE_REACQUIRE_RELEASED))) {
        clear_reacquirable_releases(order);
    }
    /* Remove the order's current index row. The order may already be closed, and then has a purge
     * row. That happens when a late Deduct reacquires its units. */
    if (record->state == ORDER_ACTIVE) {
        struct ledger_key row;
        ledger_key_expiry(&row, record->expires_hold_ms, order->id);
        ledger_remove_row(ledger, &row);
    } else {
        remove_purge_row(ledger, order);
    }
    if (record->state == ORDER_ACTIVE && record->confirmed_ms != 0) {
        update_first_confirmed(ledger, record->expires_hold_ms);
    }
    if (record->state == ORDER_ACTIVE && ledger_has(ledger, FEATURE_FIXED_EXPIRY)) {
        record->expires_ms = ledger_reported_expiry_ms(ledger, record);
        record->expires_hold_ms = 0;
    }
    if (record->closed_ms != 0 && ledger_has(ledger, FEATURE_ORDER_TIMES)) {
        add_change_time(ledger, order, record->closed_ms); /* closed_ms is overwritten below */
    }
    assert(order->found && !ledger_order_has_units(record, order_line_open));
    record->state = closed_state;
    record->closed_ms = ledger_now_ms(ledger);
    record->purge_ms = ledger_order_purge_ms(ledger, record->created_ms);
    ledger_save_closed_order(ledger, order);
}

void ledger_settle_order(struct ledger *ledger, struct order_slot *order,
                         enum order_state closed_state)
{
    if (ledger_order_has_units(&order->record, order_line_open)) {
        clear_reacquirable_releases(order);
        ledger_save_order(ledger, order);
    } else {
        close_order(ledger, order, closed_state);
    }
}

void ledger_settle_released_order(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    struct order_record *order = &context->order->record;
    if (order->confirmed_ms != 0 && ledger_is_backdated(ledger, context->command) &&
        ledger_has(ledger, FEATURE_SIGNED_STOCK) &&
        !ledger_order_has_units(order, order_line_open)) {
        order->released_ms = context->command->occurred_at_ms;
    }
    ledger_settle_order(ledger, context->order, ORDER_RELEASED);
}

void ledger_extend_order(struct ledger *ledger, struct order_slot *order, int64_t expires_hold_ms)
{
    assert(order->record.state == ORDER_ACTIVE && expires_hold_ms > order->record.expires_hold_ms);
    struct ledger_key row;
    ledger_key_expiry(&row, order->record.expires_hold_ms, order->id);
    ledger_remove_row(ledger, &row);
    order->record.expires_hold_ms = expires_hold_ms;
    ledger_key_expiry(&row, expires_hold_ms, order->id);
    ledger_put_row(ledger, &row);
}

enum ledger_verdict ledger_check_hold_age(const struct order_context *context, int64_t ttl_ms)
{
    struct ledger *ledger = context->ledger;
    assert(context->order->found);
    int64_t age_ms = ledger_elapsed_ms(ledger, context->order->record.created_ms) + ttl_ms;
    return age_ms > ledger->state.settings.longest_hold
               ? ledger_exceeds_setting(ledger, context->result, LEDGER_SETTING_longest_hold)
               : LEDGER_OK;
}

/* ---- replies ---- */

enum order_state ledger_reported_state(const struct ledger *ledger,
                                       const struct order_record *order)
{
    return ledger_has(ledger, FEATURE_ORDER_OUTCOME) ? order_outcome(order) : order->state;
}

/* expires_hold_ms is in "hold time", a clock that stops during outages. Adding the total outage
 * time (credits_ms) converts it to ledger time.
 *
 * An order that was closed under ledger version 1 cannot be converted exactly, because the total at
 * the time of its closing was not stored. Its hold time is therefore returned unchanged. That value
 * is a lower bound of the true expiry, and does not change between reads. */
int64_t ledger_reported_expiry_ms(const struct ledger *ledger, const struct order_record *order)
{
    if (order->confirmed_ms != 0) {
        return ORDER_NEVER_EXPIRES_MS;
    }
    if (order->closed_ms == 0 || (!ledger_has(ledger, FEATURE_FIXED_EXPIRY) && !order->tombstone)) {
        return order->expires_hold_ms + ledger->clock.credits_ms;
    }
    return order->expires_ms != 0 ? order->expires_ms : order->expires_hold_ms;
}

/* Fills `list` with the lines for which `units` is positive, and returns their number. */
static uint32_t list_units(const struct order_record *order, line_units units,
                           struct ledger_command_lines *list)
{
    uint32_t count = 0;
    list->items = array_grow(list->items, &list->capacity, order->line_count, sizeof *list->items);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (units(line) > 0) {
            list->items[count++] = (struct ledger_line){line->sku, line->warehouse, units(line)};
        }
    }
    return count;
}

void ledger_report_hold(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    struct ledger_result *result = context->result;
    const struct order_record *order = &context->order->record;
    result->order_state = ledger_reported_state(ledger, order);
    if (order->state == ORDER_ACTIVE) {
        result->expires_at_ms = ledger_reported_expiry_ms(ledger, order);
    }
    bool lists_lines =
        ledger_command_has_sources(context->command) || context->command->fill != LEDGER_FILL_ALL;
    if (lists_lines && result->verdict == LEDGER_OK) {
        result->placed_line_count = list_units(order, order_line_kept, &ledger->placed);
        result->placed_lines = ledger->placed.items;
    }
    if (context->command->purchase_limits.len != 0 && result->verdict == LEDGER_OK) {
        ledger_report_ended_limits(ledger, context->command, result);
    }
    bool may_keep_backorders = context->command->kind == LEDGER_CONFIRM ||
                               (context->command->mode == LEDGER_RESERVE_SET_LINES &&
                                ledger_has(ledger, FEATURE_EDITS_KEEP_BACKORDERS));
    if ((context->command->allow_backorder || may_keep_backorders) &&
        result->verdict == LEDGER_OK) {
        result->backordered_line_count =
            list_units(order, order_line_backordered, &ledger->waiting);
        result->backordered_lines = ledger->waiting.items;
    }
}

static enum ledger_verdict closed_verdict(enum order_state closed_state)
{
    switch (closed_state) {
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

enum ledger_verdict ledger_closed_verdict(const struct order_context *context)
{
    const struct order_record *order = &context->order->record;
    enum order_state outcome = order_outcome(order);
    if (order->replaced_by.len != 0) {
        snprintf(context->ledger->message, sizeof context->ledger->message,
                 "the order " PHRASE_ORDER_REPLACED " order %.*s; use that order instead",
                 (int)order->replaced_by.len, (const char *)order->replaced_by.data);
        context->result->message = context->ledger->message;
    } else if (outcome == ORDER_DEDUCTED && order->state != ORDER_DEDUCTED) {
        context->result->message =
            order->state == ORDER_EXPIRED
                ? "part of the order was sold, and the hold on the rest has expired"
                : "part of the order was sold, and the rest was released";
    }
    return closed_verdict(outcome == ORDER_RETURNED ? outcome : order->state);
}

/* ---- matching order lines with command lines ---- */

struct order_line *ledger_order_line(struct order_slot *order, uint32_t *at,
                                     const struct summed_line *line)
{
    while (*at < order->record.line_count) {
        struct order_line *candidate = &order->lines[*at];
        int compared = stock_compare(STOCK_KEY_OF(candidate), STOCK_KEY_OF(line));
        if (compared >= 0) {
            return compared == 0 ? candidate : NULL;
        }
        ++*at;
    }
    return NULL;
}

const struct summed_line *ledger_wanted_line(const struct line_set *lines, uint32_t *at,
                                             const struct order_line *line)
{
    static const struct summed_line empty_line;
    while (*at < lines->count) {
        const struct summed_line *candidate = &lines->items[*at];
        int compared = stock_compare(STOCK_KEY_OF(candidate), STOCK_KEY_OF(line));
        if (compared >= 0) {
            return compared == 0 ? candidate : &empty_line;
        }
        ++*at;
    }
    return &empty_line;
}

bool ledger_order_has_units(const struct order_record *order, line_units units)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (units(&order->lines[i]) > 0) {
            return true;
        }
    }
    return false;
}

void ledger_select_units(struct order_context *context, line_units units)
{
    struct line_set *lines = ledger_command_lines(context->ledger, context->command);
    uint32_t at = 0;
    const struct summed_line *first_short = NULL;
    context->lines = lines;
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        line->selected = ledger_order_line(context->order, &at, line);
        int64_t maximum = line->selected == NULL ? 0 : units(line->selected);
        if (line->quantity > maximum) {
            line->reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
            line->available = maximum;
            first_short =
                first_short == NULL || line->first < first_short->first ? line : first_short;
        }
    }
    if (first_short != NULL) {
        ledger_explain_other_warehouses(context, first_short, units);
    }
    if (lines->count == 0) {
        ledger_select_all_units(context, units);
    }
}

void ledger_select_all_units(struct order_context *context, line_units units)
{
    const struct order_record *order = &context->order->record;
    struct line_set *lines = &context->ledger->lines;
    context->lines = lines;
    line_set_start(lines, order->line_count);
    for (uint32_t i = 0; i < order->line_count; i++) {
        struct order_line *line = &context->order->lines[i];
        int64_t quantity = units(line);
        if (quantity > 0) {
            line_set_add(lines, line->sku, line->warehouse, quantity);
            lines->items[lines->count - 1].selected = line;
        }
    }
}
