/*
 * posting.c - applies postings, and writes their history rows and alerts. A posting describes one
 * change to the quantities of one stock level.
 *
 * Invariants:
 * - Each quantity is between 0 and LIMIT_QUANTITY, and the damaged and inspection units together do
 *   not exceed on_hand.
 * - Each posting has one history row, and `version` grows exactly when on_hand changes.
 * - After a command's last posting to a stock level, the level's alerts match its quantities.
 *
 * A posting that would break the first invariant is reported as a storage error. Commands validate
 * their postings beforehand. An invalid one can therefore arise only from inconsistent records: an
 * order and its stock level disagree about the reserved units.
 */
#include "commands/stock/posting.h"

#include <assert.h>
#include <inttypes.h>

#include "base/planted.h"
#include "commands/lots/lot_movements.h"
#include "commands/stock/movement.h"
#include "commands/stock/past.h"
#include "commands/stock/retirement.h"
#include "commands/stock/unusual.h"
#include "queries/changes.h"
#include "records/store_access.h"

/* ---- history rows ---- */

static inline bool has_only_quota_units(const struct ledger *ledger,
                                        const struct stock_record *stock)
{
    return stock->quota_remaining != 0 && stock_available_if_enabled(stock) == 0 &&
           stock_available_without_quotas(stock) > 0 && ledger_has(ledger, FEATURE_CHANNEL_HISTORY);
}

/* Fills in the row from the stock level as it is before the posting. The row functions are inline,
 * because they run for every line of every order. */
static inline void begin_row(struct history_record *row, const struct ledger *ledger,
                             const struct posting *posting)
{
    const struct stock_record *stock = &posting->stock->record;
    const struct ledger_command *command = posting->command;
    const struct stock_quantities before = stock_quantities_of(stock);
    *row = (struct history_record){
        .op = posting->op, .time_ms = ledger_now_ms(ledger), .order_id = posting->document};
    history_set_quantities(row, before, quantities_add(before, posting->change));
    if (ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY)) {
        row->has_available = true;
        row->retired = stock->retired;
        row->warehouse_disabled = stock->disabled;
        row->available_before = stock_available_if_enabled(stock);
        row->available_after = row->available_before;
        row->had_only_quota_units = has_only_quota_units(ledger, stock);
    }
    if (posting->channel != NULL && posting->channel->len != 0 &&
        history_op_is_of_order(posting->op) && ledger_has(ledger, FEATURE_CHANNEL_HISTORY)) {
        row->channel = *posting->channel;
    }
    if (stock->has_lots != 0) {
        row->blocked_before = row->blocked_after = stock->blocked;
        row->short_dated_before = row->short_dated_after = stock->short_dated;
    }
    if (posting->op == HISTORY_TRANSFER_IN && ledger_has(ledger, FEATURE_RECEIPT_ORIGIN)) {
        row->origin = posting->from_outside ? ORIGIN_OUTSIDE : ORIGIN_WAREHOUSE;
    }
    if (history_op_is_alarm(posting->op)) {
        row->low_stock_threshold = stock->low_stock_threshold;
        row->safety_stock = stock->safety_stock;
    }
    if (command != NULL) {
        /* Commands that need no request id are identified by their order id. */
        if (ledger_command_needs_request_id(command)) {
            row->request_id = command->request_id;
        }
        row->actor = command->actor;
        row->reason = command->reason;
        row->remark = command->remark;
        row->trace_id = command->trace_id;
        row->approved_by = command->approved_by;
        row->import_id = command->import_id;
        row->metadata = command->metadata;
        row->forced = command->force && ledger_has(ledger, FEATURE_SIGNED_STOCK);
    }
}

/* Completes the row after the stock level has been updated. crossed_zero means that the level has
 * sold out or is back in stock. It is evaluated only in the command's last row for the level.
 * Otherwise, a command that releases units from one order and reserves them for another would
 * briefly report them as back in stock. */
static inline void finish_row(struct history_record *row, const struct posting *posting)
{
    struct stock_slot *slot = posting->stock;
    if (!row->has_available) {
        return;
    }
    slot->record.quota_remaining += slot->quota_change;
    slot->quota_change = 0;
    row->available_after = stock_available_if_enabled(&slot->record);
    if (!posting->more_follows) {
        bool in_stock = row->available_after > 0 && !row->warehouse_disabled;
        row->crossed_zero = slot->found && in_stock != slot->in_stock;
        slot->in_stock = in_stock;
    }
}

static inline void write_row(struct ledger *ledger, struct stock_key level,
                             const struct history_record *row)
{
    struct ledger_key key;
    struct hash128 hash;
    assert(row->op >= HISTORY_SET && row->op < HISTORY_KINDS);
    ledger->state.moves.changes[row->op]++;
    ledger->state.moves.units[row->op] += (uint64_t)history_units(row);
    ledger_key_history(&key, level, ledger->index, ledger->state.sub);
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_history_encode(&ledger->times, value, row);
    ledger_put(ledger, &key, NULL, buffer_bytes(value), &hash);
    ledger_register_change(ledger, level, hash);
}

/* Writes the row, and saves the stock level even if its quantities are unchanged. Saving marks the
 * level as updated. history_walk.c reads only the rows of updated levels, and would otherwise miss
 * this row. */
static inline void save_with_row(struct ledger *ledger, struct stock_slot *slot,
                                 const struct history_record *row)
{
    ledger_save_stock(ledger, slot);
    write_row(ledger, slot->key, row);
}

/* ---- alerts ---- */

static void write_alert(struct ledger *ledger, const struct posting *cause, enum history_op op)
{
    const struct posting alert = {
        .stock = cause->stock, .op = op, .document = cause->document, .command = cause->command};
    struct history_record row;
    assert(history_op_is_alarm(op) || op == HISTORY_UNUSUAL || op == HISTORY_RETIRE);
    begin_row(&row, ledger, &alert);
    row.requested = op == HISTORY_UNUSUAL ? alert.stock->unusual_change : 0;
    finish_row(&row, &alert);
    save_with_row(ledger, alert.stock, &row);
}

static inline void update_alerts(struct ledger *ledger, const struct posting *cause)
{
    struct stock_slot *slot = cause->stock;
    if (cause->more_follows) {
        return;
    }
    if (slot->needs_retire_row) {
        const struct posting retirement = {
            .stock = slot, .op = HISTORY_RETIRE, .command = cause->command};
        write_alert(ledger, &retirement, HISTORY_RETIRE);
        slot->needs_retire_row = false;
    }
    if (slot->unusual_change != 0) {
        write_alert(ledger, cause, HISTORY_UNUSUAL);
        slot->unusual_change = 0;
    }
    if (stock_is_low(&slot->record) != slot->is_low) {
        slot->is_low = !slot->is_low;
        write_alert(ledger, cause, slot->is_low ? HISTORY_LOW_STOCK : HISTORY_RECOVERED);
    }
    if ((stock_overcommitted(&slot->record) > 0) != slot->is_overcommitted) {
        slot->is_overcommitted = !slot->is_overcommitted;
        write_alert(ledger, cause,
                    slot->is_overcommitted ? HISTORY_OVERCOMMITTED : HISTORY_MADE_GOOD);
    }
}

/* ---- postings ---- */

static void report_invalid_posting(struct ledger *ledger, const struct posting *posting)
{
    const struct stock_key level = posting->stock->key;
    const struct stock_record *stock = &posting->stock->record;
    ledger_inconsistent(
        ledger,
        "stock %.*s in warehouse %" PRIu32 " has on_hand %" PRId64 ", reserved %" PRId64
        ", backordered %" PRId64 ", and cannot change by %" PRId64 ", %" PRId64 ", %" PRId64,
        (int)level.sku.len, (const char *)level.sku.data, level.warehouse, stock->on_hand,
        stock->reserved, stock->backordered, posting->change.on_hand, posting->change.reserved,
        posting->change.backordered);
}

/* Saves the stock level's lots, and updates the lot totals in the stock record and in the row. The
 * caller has already changed the quantity of each lot. */
static void update_lots(struct ledger *ledger, const struct posting *posting,
                        struct history_record *row)
{
    struct stock_record *stock = &posting->stock->record;
    if (posting_kind(posting) == POSTING_HOLD && posting->op != HISTORY_LOT &&
        posting->lots.len == 0) {
        return;
    }
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    stock->has_lots = 1;
    ledger_save_lots(ledger, lots);
    level_lots_set_totals(lots, ledger_now_ms(ledger), stock);
    row->lots = posting->lots;
    row->blocked_after = stock->blocked;
    row->short_dated_after = stock->short_dated;
}

/* Adds the row, which is written next, to the chain of dated rows (past.h). */
static inline void date_row(const struct ledger *ledger, struct stock_record *stock,
                            struct history_record *row, int64_t occurred_ms)
{
    row->occurred_ms = occurred_ms;
    row->previous_dated = stock->last_dated;
    stock->last_dated = ledger_next_row(ledger);
}

void ledger_apply_posting(struct ledger *ledger, const struct posting *posting)
{
    struct stock_slot *slot = posting->stock;
    struct stock_record *stock = &slot->record;
    struct history_record row;
    bool is_new = !slot->found;
    if (is_new) {
        stock->retired = ledger_starts_retired(ledger, slot->key.sku, posting->command);
        slot->needs_retire_row = stock->retired;
    }
    begin_row(&row, ledger, posting);
    if (!quantities_are_valid(history_after(&row))) {
        report_invalid_posting(ledger, posting);
        return;
    }
    if (is_new) {
        stock->version = 1;
        stock->created_ms = ledger_now_ms(ledger);
        if (ledger_has(ledger, FEATURE_OBSERVATIONS) && posting->op != HISTORY_SET) {
            stock->observed.time_ms = NEVER_OBSERVED_MS;
        }
    } else if (posting->change.on_hand != 0) {
        stock->version++;
    }
    row.confirmed_ms = posting->confirmed_ms;
    row.report_ms = posting->report_ms;
    if (posting->details != NULL) {
        row.details = *posting->details;
    }
    if (posting->occurred_ms != 0) {
        date_row(ledger, stock, &row, posting->occurred_ms);
    }
    stock_set_quantities(stock, history_after(&row));
    if (posting_has_lots(posting)) {
        update_lots(ledger, posting, &row);
    }
    finish_row(&row, posting);
    save_with_row(ledger, slot, &row);
    if (ledger->state.settings.unusual_units != 0) {
        ledger_note_unusual(ledger, posting, &row, is_new);
    }
    update_alerts(ledger, posting);
}

/* Returns whether the stock level may have to change by something other than posting->change. For
 * example, a sale that is booked late must not lower on_hand if a stocktake already reflects it.
 * movement.c handles such postings. */
static inline bool needs_movement_plan(const struct ledger *ledger, const struct posting *posting)
{
    const struct ledger_command *command = posting->command;
    switch (posting_kind(posting)) {
    case POSTING_MOVEMENT:
        return command->force ||
               (ledger_is_backdated(ledger, command) && !PLANTED(LATE_DELIVERY_ADDED)) ||
               stock_has_hidden_units(&posting->stock->record);
    case POSTING_HOLD:
        /* An observed quantity may exclude the units of confirmed orders, which the ledger then
         * adds back. If a confirmed order's hold changed in the past, the number that was added
         * back may need a correction. */
        return posting->confirmed_ms != 0 && !PLANTED(RELEASE_TIME_IGNORED) &&
               (posting->occurred_ms != 0 ||
                (posting->op == HISTORY_RELEASE && ledger_is_backdated(ledger, command)));
    case POSTING_CORRECTION:
        break;
    }
    return false;
}

void ledger_post(struct ledger *ledger, const struct posting *posting)
{
    assert(posting->stock != NULL);
    assert(history_op_moves_units(posting->op) || posting->op == HISTORY_CREATE);
    /* Testing guard.is_active (commands/guard.h) first is an optimization. The flag is set in every
     * command that involves lots, so most other commands skip the remaining tests. */
    if (ledger->guard.is_active && posting_kind(posting) == POSTING_MOVEMENT &&
        (posting_has_lots(posting) || ledger_names_lots(ledger, posting->stock->key))) {
        ledger_post_with_lots(ledger, posting);
    } else if (!needs_movement_plan(ledger, posting)) {
        ledger_apply_posting(ledger, posting);
    } else if (ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        ledger_post_movement(ledger, posting);
    } else {
        legacy_post_movement(ledger, *posting);
    }
}

/* ---- rows that change no quantity ---- */

void ledger_record_edit(struct ledger *ledger, struct stock_slot *slot,
                        const struct stock_record *before, const struct ledger_command *command,
                        bool more_follows)
{
    const struct stock_record *stock = &slot->record;
    const struct posting edit = {
        .stock = slot,
        .op = stock->retired == before->retired ? HISTORY_POLICY
              : stock->retired                  ? HISTORY_RETIRE
                                                : HISTORY_REVIVE,
        .command = command,
        .more_follows = more_follows,
    };
    struct history_record row;
    assert(slot->found);
    assert(edit.op != HISTORY_POLICY || !stock_has_same_policies(stock, before));
    begin_row(&row, ledger, &edit);
    row.available_before = stock_available_if_enabled(before);
    row.had_only_quota_units = has_only_quota_units(ledger, before);
    if (edit.op == HISTORY_POLICY) {
        row.low_stock_threshold_before = before->low_stock_threshold;
        row.low_stock_threshold = stock->low_stock_threshold;
        row.safety_stock_before = before->safety_stock;
        row.safety_stock = stock->safety_stock;
        row.backorder_limit_before = before->backorder_limit;
        row.backorder_limit = stock->backorder_limit;
    }
    finish_row(&row, &edit);
    ledger_save_stock(ledger, slot);
    if (ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY)) {
        write_row(ledger, slot->key, &row);
    }
    update_alerts(ledger, &edit);
}

void ledger_record_quota(struct ledger *ledger, struct stock_slot *slot,
                         const struct ledger_command *command)
{
    const struct posting edit = {.stock = slot, .op = HISTORY_QUOTA, .command = command};
    struct history_record row;
    assert(slot->found);
    begin_row(&row, ledger, &edit);
    if (command != NULL) {
        row.channel = command->channel;
        row.requested = command->quantity;
    }
    finish_row(&row, &edit);
    save_with_row(ledger, slot, &row);
    update_alerts(ledger, &edit);
}

void ledger_record_lost(struct ledger *ledger, const struct posting *loss, int64_t units,
                        bool were_sellable)
{
    struct stock_slot *slot = loss->stock;
    struct history_record row;
    assert(loss->op == HISTORY_LOST && units > 0);
    begin_row(&row, ledger, loss);
    row.requested = units;
    row.report_ms = loss->report_ms;
    if (ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        row.origin = loss->from_outside ? ORIGIN_OUTSIDE : ORIGIN_WAREHOUSE;
    }
    save_with_row(ledger, slot, &row);
    if (were_sellable && ledger_has(ledger, FEATURE_UNUSUAL_LOSSES) &&
        exceeds_unusual_thresholds(ledger, units, slot->record.on_hand + units)) {
        slot->unusual_change = -units;
        update_alerts(ledger, loss);
    }
}

void ledger_record_blocked_sale(struct ledger *ledger, const struct posting *sale,
                                struct bytes lots)
{
    const struct posting event = {.stock = sale->stock,
                                  .op = HISTORY_BLOCKED_SALE,
                                  .document = sale->document,
                                  .command = sale->command};
    struct history_record row;
    struct lot_units change;
    begin_row(&row, ledger, &event);
    row.lots = lots;
    if (ledger_has(ledger, FEATURE_SAFE_LOTS)) { /* see lots/blocked_sales.c */
        date_row(ledger, &sale->stock->record, &row,
                 smaller(ledger_movement_ms(ledger, sale->command, &sale->stock->record),
                         ledger_now_ms(ledger)));
    }
    for (struct reader in = reader_of(lots); lot_units_next(&in, &change);) {
        row.requested -= change.quantity;
    }
    save_with_row(ledger, sale->stock, &row);
}

void ledger_record_refusal(struct ledger *ledger, struct stock_slot *slot,
                           const struct ledger_command *command,
                           const struct ledger_failed_line *line)
{
    const struct posting refusal = {.stock = slot,
                                    .op = HISTORY_RESERVE_FAILED,
                                    .document = command->order_id,
                                    .command = command};
    struct history_record row;
    assert(slot->found && line->reason == LEDGER_INSUFFICIENT_STOCK);
    begin_row(&row, ledger, &refusal);
    row.requested = line->requested;
    row.available = line->available;
    if (ledger_has(ledger, FEATURE_CHANNEL_HISTORY)) {
        row.channel = command->channel;
    }
    save_with_row(ledger, slot, &row);
}

void ledger_record_rejection(struct ledger *ledger, const struct adjustment_record *adjustment,
                             const struct ledger_command *command)
{
    const struct posting rejection = {.stock = ledger_load_stock(ledger, STOCK_KEY_OF(adjustment)),
                                      .op = HISTORY_REJECTED,
                                      .command = command};
    struct history_record row;
    if (!rejection.stock->found) {
        return;
    }
    begin_row(&row, ledger, &rejection);
    row.requested = adjustment->change;
    row.asked_by = adjustment->actor;
    save_with_row(ledger, rejection.stock, &row);
}

void ledger_record_warehouse(struct ledger *ledger, uint32_t warehouse, bool enabled,
                             const struct ledger_command *command)
{
    struct stock_slot slot = {.key = {WAREHOUSE_SKU, warehouse}, .record.disabled = !enabled};
    const struct posting event = {.stock = &slot,
                                  .op = enabled ? HISTORY_WAREHOUSE_ENABLED
                                                : HISTORY_WAREHOUSE_DISABLED,
                                  .command = command};
    struct history_record row;
    assert(ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY));
    begin_row(&row, ledger, &event);
    write_row(ledger, slot.key, &row);
}
