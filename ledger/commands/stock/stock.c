/*
 * stock.c - reading a stock and changing it. Every change of on_hand or reserved goes through
 * ledger_change_stock, which writes the stock and its history row together.
 *
 * Invariants: 0 <= reserved, on_hand <= LIMIT_QUANTITY after each change that the commands make
 * (they have checked it before), and reserved <= on_hand but for what people say that there is: a
 * count, or a SetStock with `force`, may leave less than orders hold, and no other command makes
 * that more; one history row per change; version grows exactly when on_hand changes; a stock that
 * has units for those who wait has a row that says so. What can fail: the store; or a stock that
 * does not hold what an order says it holds, which no command can cause.
 */
#include "commands/stock/stock.h"

#include <inttypes.h>

#include "commands/admin/warehouse.h"
#include "commands/orders/cover.h"
#include "commands/stock/observation.h"
#include "queries/changes.h"
#include "records/store_access.h"

void ledger_load_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot)
{
    struct ledger_key key;
    ledger_key_stock(&key, sku, warehouse);
    struct bytes value;
    bool disabled = ledger->has_disabled_warehouse && ledger_is_disabled(ledger, warehouse);
    *slot = (struct stock_slot){0};
    slot->found = ledger_get(ledger, &key, &value) &&
                  stored_stock_decode(&ledger->times, value, &slot->record, &ledger->error);
    slot->record.disabled = disabled;
    if (slot->found) {
        slot->hash = ledger_record_hash(&key, value);
        slot->is_low = stock_is_low(&slot->record);
        slot->is_overcommitted = stock_overcommitted(&slot->record) > 0;
        slot->in_stock = stock_available(&slot->record) > 0;
        slot->to_cover = stock_is_to_cover(&slot->record);
    }
}

void ledger_judge_line(struct summed_line *line, const struct stock_slot *stock, int64_t available)
{
    line->available = available > 0 ? available : 0;
    if (!stock->found) {
        line->reason = LEDGER_SKU_NOT_FOUND;
    } else if (line->quantity > available) {
        line->reason = LEDGER_INSUFFICIENT_STOCK;
    }
}

void ledger_judge_free(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own)
{
    struct stock_record without = stock->record;
    without.reserved -= own.held;
    without.backordered -= own.waiting;
    ledger_judge_line(line, stock, stock_available_if_enabled(&without));
    if (stock->record.retired) {
        line->reason = LEDGER_SKU_NOT_FOUND;
    }
}

void ledger_judge_hold(struct summed_line *line, const struct stock_slot *stock,
                       struct own_units own)
{
    if (line->quantity <= own.held) {
        return; /* it has them, whatever the stock has become */
    }
    ledger_judge_free(line, stock, own);
    if (stock->record.disabled && line->reason != LEDGER_SKU_NOT_FOUND) {
        line->available = 0;
        line->reason = LEDGER_WAREHOUSE_DISABLED;
    }
    line->available = line->available > own.held ? line->available : own.held;
}

/* Inline, for an order pays for it with each of its lines. */
static inline void write_history(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                                 const struct history_record *row)
{
    struct ledger_key key;
    ledger->moves.changes[row->op]++;
    ledger->moves.units[row->op] += (uint64_t)history_units(row);
    ledger_key_history(&key, sku, warehouse, ledger->index, ledger->sub);
    struct buffer *value = ledger_value(ledger);
    stored_history_encode(&ledger->times, value, row);
    struct hash128 hash;
    ledger_put(ledger, &key, NULL, buffer_bytes(value), &hash);
    ledger_note_change(ledger, sku, warehouse, hash);
}

void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes)
{
    if (ledger_has(ledger, FEATURE_EXTENDED_STOCK)) {
        slot->record.counted_ms = ledger_now_ms(ledger);
        slot->record.counted_version = slot->record.version + changes;
    }
}

void ledger_save_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot)
{
    slot->record.updated_ms = ledger_now_ms(ledger);
    slot->record.last_index = ledger->index;
    ledger_store_stock(ledger, sku, warehouse, slot);
}

void ledger_store_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        struct stock_slot *slot)
{
    struct ledger_key key;
    ledger_key_stock(&key, sku, warehouse);
    struct buffer *value = ledger_value(ledger);
    stored_stock_encode(&ledger->times, value, &slot->record);
    const struct hash128 *before = slot->found ? &slot->hash : NULL;
    ledger_put(ledger, &key, before, buffer_bytes(value), &slot->hash);
    if (slot->to_cover != stock_is_to_cover(&slot->record)) {
        ledger_note_to_cover(ledger, sku, warehouse, slot);
    }
}

/* Is it as its last alarms say? */
static bool is_told(const struct stock_slot *slot)
{
    return stock_is_low(&slot->record) == slot->is_low &&
           (stock_overcommitted(&slot->record) > 0) == slot->is_overcommitted;
}

/* An alarm is a change that moves nothing. Where there are two, the first one's has the second. */
void ledger_tell_alarm(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                       struct stock_slot *slot, const struct stock_change *change)
{
    struct stock_change alarm = {.order_id = change->order_id, .command = change->command};
    if (is_told(slot)) {
        return;
    }
    if (stock_is_low(&slot->record) != slot->is_low) {
        slot->is_low = !slot->is_low;
        alarm.op = slot->is_low ? HISTORY_LOW_STOCK : HISTORY_RECOVERED;
    } else {
        slot->is_overcommitted = !slot->is_overcommitted;
        alarm.op = slot->is_overcommitted ? HISTORY_OVERCOMMITTED : HISTORY_MADE_GOOD;
    }
    ledger_change_stock(ledger, sku, warehouse, slot, &alarm);
}

static inline void fill_row(struct history_record *row, const struct ledger *ledger,
                            const struct stock_record *stock, const struct stock_change *change)
{
    *row = (struct history_record){
        .op = change->op,
        .on_hand_before = stock->on_hand,
        .on_hand_after = stock->on_hand + change->on_hand,
        .reserved_before = stock->reserved,
        .reserved_after = stock->reserved + change->reserved,
        .time_ms = ledger_now_ms(ledger),
        .order_id = change->order_id,
        .backordered_before = stock->backordered,
        .backordered_after = stock->backordered + change->backordered,
        .confirmed_before = stock->confirmed,
        .confirmed_after = stock->confirmed + change->confirmed,
        .damaged_before = stock->damaged,
        .damaged_after = stock->damaged + change->damaged,
        .inspection_before = stock->inspection,
        .inspection_after = stock->inspection + change->inspection,
    };
    if (ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY)) {
        row->has_available = true;
        row->retired = stock->retired;
        row->warehouse_disabled = stock->disabled;
        row->available_before = stock_available_if_enabled(stock);
        row->available_after = row->available_before;
    }
    if (history_op_is_alarm(change->op)) {
        row->low_stock_threshold = stock->low_stock_threshold;
        row->safety_stock = stock->safety_stock;
    }
    if (change->command != NULL) {
        if (ledger_command_needs_request_id(change->command)) {
            row->request_id = change->command->request_id; /* else the order id tells */
        }
        row->actor = change->command->actor;
        row->reason = change->command->reason;
        row->remark = change->command->remark;
        row->trace_id = change->command->trace_id;
        row->approved_by = change->command->approved_by;
        row->import_id = change->command->import_id;
    }
}

/* If an observation leaves fewer units than are marked, the damaged ones are missing first. */
static void shrink_marks(struct history_record *row)
{
    if (row->inspection_after > row->on_hand_after) {
        row->inspection_after = row->on_hand_after;
    }
    if (row->damaged_after > row->on_hand_after - row->inspection_after) {
        row->damaged_after = row->on_hand_after - row->inspection_after;
    }
}

/* The slot has the new values. Only a command's last row of a stock level can cross zero, so units
 * that pass from one order to another are never reported as back in stock. */
static inline void finish_row(struct history_record *row, struct stock_slot *slot,
                              const struct stock_change *change)
{
    if (!row->has_available) {
        return;
    }
    row->available_after = stock_available_if_enabled(&slot->record);
    if (!change->more_comes) {
        bool in_stock = row->available_after > 0 && !row->warehouse_disabled;
        row->crossed_zero = slot->found && in_stock != slot->in_stock;
        slot->in_stock = in_stock;
    }
}

/* Whether the change is a movement that occurred before now, and has no date yet. */
static inline bool is_late_movement(const struct ledger *ledger, const struct stock_change *change)
{
    const struct ledger_command *command = change->command;
    if (command == NULL || (command->occurred_at_ms | command->pending_since_ms) == 0) {
        return false;
    }
    /* Units that are discarded on arrival never stood on a shelf, so their time does not matter. */
    bool passes_through = command->discard && command->kind != LEDGER_MARK_STOCK;
    return change->occurred_ms == 0 && !passes_through &&
           (change->on_hand | change->damaged | change->inspection) != 0 &&
           (command->pending_since_ms != 0 || command->occurred_at_ms < ledger_now_ms(ledger));
}

void ledger_change_stock(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         struct stock_slot *slot, const struct stock_change *change)
{
    struct stock_record *stock = &slot->record;
    struct history_record row;
    if (is_late_movement(ledger, change)) {
        ledger_book_late_movement(ledger, (struct level){sku, warehouse, slot}, change);
        return;
    }
    fill_row(&row, ledger, stock, change);
    if (change->op == HISTORY_SET || change->op == HISTORY_COUNT) {
        shrink_marks(&row);
    }
    if (row.on_hand_after < 0 || row.on_hand_after > LIMIT_QUANTITY || row.reserved_after < 0 ||
        row.reserved_after > LIMIT_QUANTITY || row.backordered_after < 0 ||
        (row.confirmed_after | row.damaged_after | row.inspection_after) < 0 ||
        row.damaged_after + row.inspection_after > row.on_hand_after) {
        ledger_inconsistent(
            ledger,
            "stock %.*s in warehouse %" PRIu32 " has on_hand %" PRId64 ", reserved %" PRId64
            ", backordered %" PRId64 ", and cannot change by %" PRId64 ", %" PRId64 ", %" PRId64,
            (int)sku.len, (const char *)sku.data, warehouse, stock->on_hand, stock->reserved,
            stock->backordered, change->on_hand, change->reserved, change->backordered);
        return;
    }
    if (!slot->found) {
        stock->version = 1;
        stock->created_ms = ledger_now_ms(ledger);
        if (row.has_available && change->op != HISTORY_SET) {
            stock->observed.time_ms = NEVER_OBSERVED_MS;
        }
    } else if (change->on_hand != 0) {
        stock->version++;
    }
    if (change->occurred_ms != 0) {
        row.occurred_ms = change->occurred_ms;
        row.previous_dated = stock->last_dated;
        stock->last_dated = ledger_next_row(ledger);
    }
    stock->on_hand = row.on_hand_after;
    stock->reserved = row.reserved_after;
    stock->backordered = row.backordered_after;
    stock->confirmed = row.confirmed_after;
    stock->damaged = row.damaged_after;
    stock->inspection = row.inspection_after;
    finish_row(&row, slot, change);
    ledger_save_stock(ledger, sku, warehouse, slot);
    slot->found = true;
    write_history(ledger, sku, warehouse, &row);
    if (!change->more_comes && !is_told(slot)) {
        ledger_tell_alarm(ledger, sku, warehouse, slot, change);
    }
}

/* A row of which no unit moves. The stock is saved, too: who sums up a time passes over those that
 * have not changed since (history_sums.c). */
static void tell(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                 struct stock_slot *slot, const struct history_record *row)
{
    ledger_save_stock(ledger, sku, warehouse, slot);
    write_history(ledger, sku, warehouse, row);
}

void ledger_record_edit(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        struct stock_slot *slot, const struct stock_record *before,
                        const struct stock_change *change)
{
    const struct stock_record *stock = &slot->record;
    const struct stock_change edit = {
        .op = stock->retired == before->retired ? HISTORY_POLICY
              : stock->retired                  ? HISTORY_RETIRE
                                                : HISTORY_REVIVE,
        .command = change->command,
        .more_comes = change->more_comes,
    };
    struct history_record row;
    fill_row(&row, ledger, stock, &edit);
    row.available_before = stock_available_if_enabled(before);
    if (edit.op == HISTORY_POLICY) {
        row.low_stock_threshold_before = before->low_stock_threshold;
        row.low_stock_threshold = stock->low_stock_threshold;
        row.safety_stock_before = before->safety_stock;
        row.safety_stock = stock->safety_stock;
        row.backorder_limit_before = before->backorder_limit;
        row.backorder_limit = stock->backorder_limit;
    }
    finish_row(&row, slot, &edit);
    ledger_save_stock(ledger, sku, warehouse, slot);
    if (row.has_available) {
        write_history(ledger, sku, warehouse, &row);
    }
    if (!edit.more_comes) {
        ledger_tell_alarm(ledger, sku, warehouse, slot, &edit);
    }
}

void ledger_record_lost(struct ledger *ledger, struct bytes sku, uint32_t warehouse, int64_t units,
                        const struct ledger_command *command)
{
    const struct stock_change change = {
        .op = HISTORY_LOST, .order_id = command->transfer_id, .command = command};
    struct stock_slot slot;
    struct history_record row;
    ledger_load_stock(ledger, sku, warehouse, &slot);
    fill_row(&row, ledger, &slot.record, &change);
    row.requested = units;
    tell(ledger, sku, warehouse, &slot, &row);
}

void ledger_record_warehouse(struct ledger *ledger, uint32_t warehouse, bool enabled,
                             const struct ledger_command *command)
{
    const struct stock_change change = {
        .op = enabled ? HISTORY_WAREHOUSE_ENABLED : HISTORY_WAREHOUSE_DISABLED, .command = command};
    struct history_record row;
    fill_row(&row, ledger, &(struct stock_record){.disabled = !enabled}, &change);
    write_history(ledger, WAREHOUSE_SKU, warehouse, &row);
}

void ledger_tell_lacking(struct ledger *ledger, struct stock_slot *slot,
                         const struct ledger_command *command,
                         const struct ledger_failed_line *line)
{
    const struct stock_change change = {
        .op = HISTORY_RESERVE_FAILED, .order_id = command->order_id, .command = command};
    struct history_record row;
    fill_row(&row, ledger, &slot->record, &change);
    row.requested = line->requested;
    row.available = line->available;
    tell(ledger, line->sku, line->warehouse, slot, &row);
}

void ledger_tell_rejected(struct ledger *ledger, struct stock_slot *slot,
                          const struct adjustment_record *adjustment,
                          const struct ledger_command *command)
{
    const struct stock_change change = {.op = HISTORY_REJECTED, .command = command};
    struct history_record row;
    fill_row(&row, ledger, &slot->record, &change);
    row.requested = adjustment->change;
    row.asked_by = adjustment->actor;
    if (slot->found) {
        tell(ledger, adjustment->sku, adjustment->warehouse, slot, &row);
    }
}

void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot)
{
    result->has_stock = slot->found;
    result->stock_sku = command->sku;
    result->stock_warehouse = ledger_warehouse(command->warehouse);
    result->stock = slot->record;
}
