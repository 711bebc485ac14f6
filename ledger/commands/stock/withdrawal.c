/*
 * withdrawal.c - computes how to withdraw (undo) an import's report of one stock level's quantity.
 *
 * Terms:
 * - An observation is a report of the units on hand, such as a stocktake or a row of a stock feed.
 *   The "basis" is the observation on which on_hand is currently based.
 * - A correction is the change that makes on_hand agree with an observation.
 * - A movement is units arriving or leaving. It is "late" if it occurred before it was booked.
 * - An observation "offsets" a movement that occurred before it but is booked after it. The
 *   reported quantity already includes the movement, so a correction cancels the movement out.
 * - The "dated" history rows are those that have occurred_ms set (past.h). They include corrections
 *   and late movements.
 * - A level record (struct imported_level) stores what an import did to one stock level. Its member
 *   `before` describes the observations before the import. Its member `from` is the position that
 *   the history had reached then.
 *
 * Only dated rows need to be recomputed, because other rows have the same effect with and without
 * the import. The undo subtracts all dated rows since `from`, and restores the previous
 * observation. It then applies the movements among those rows again.
 */
#include "commands/stock/withdrawal.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/lots/lot_observations.h"
#include "commands/stock/cutoffs.h"
#include "commands/stock/limits.h"

/* ---- the chain of undone imports ---- */

static bool is_undone(struct ledger *ledger, int64_t tag)
{
    struct import_slot import;
    if (tag == 0) {
        return false;
    }
    ledger_load_import(ledger, tag, &import);
    return import.record.is_undone;
}

bool ledger_load_undone(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                        int64_t flag, struct imported_level *imported)
{
    if (!is_undone(ledger, tag)) {
        return false;
    }
    *imported = ledger_load_imported(ledger, tag, level).record;
    return (imported->flags & flag) != 0;
}

/* Reconstructs the level record of the previous import, which was removed when `imported` was
 * written. */
static struct imported_level removed_record_of(const struct imported_level *imported)
{
    assert((imported->flags & IMPORTED_REPLACED_RECORD) != 0);
    return (struct imported_level){.flags = IMPORTED_STOCK,
                                   .from = imported->replaced.from,
                                   .before = imported->replaced.before};
}

/* Loads the level record of the import that preceded `imported`. Returns true only if that
 * preceding import has been undone. */
static bool load_preceding_undone(struct ledger *ledger, const struct stock_slot *level,
                                  const struct imported_level *imported,
                                  struct imported_level *preceding)
{
    if ((imported->flags & IMPORTED_REPLACED_RECORD) != 0) {
        *preceding = removed_record_of(imported);
        return is_undone(ledger, imported->before.import);
    }
    return ledger_load_undone(ledger, imported->before.import, level, IMPORTED_STOCK, preceding) &&
           !row_is_before(imported->from, preceding->from);
}

/* Moves withdrawal->oldest back to the oldest observation that must be withdrawn. Preceding imports
 * that are already undone must be withdrawn along with this one.
 *
 * A feed row that made no correction may no longer have a level record. The search skips such rows.
 * Returns the time of the newest skipped row, or 0. */
static int64_t find_oldest(struct ledger *ledger, const struct stock_slot *level,
                           struct withdrawal *withdrawal)
{
    struct imported_level *oldest = &withdrawal->oldest;
    struct imported_level preceding;
    int64_t skipped_ms = larger(level->record.observed.skipped_ms, oldest->before.skipped_ms);
    withdrawal->retires = (oldest->flags & IMPORTED_REVIVAL) != 0;
    for (int depth = 0;
         depth < MAX_UNDO_CHAIN && load_preceding_undone(ledger, level, oldest, &preceding);
         depth++) {
        *oldest = preceding;
        withdrawal->retires = withdrawal->retires || (preceding.flags & IMPORTED_REVIVAL) != 0;
        skipped_ms = larger(skipped_ms, preceding.before.skipped_ms);
    }
    return skipped_ms;
}

void ledger_restore_removed_record(struct ledger *ledger, const struct stock_slot *level,
                                   const struct withdrawal *withdrawal)
{
    int64_t tag = withdrawal->oldest.before.import;
    struct import_slot import;
    if ((withdrawal->oldest.flags & IMPORTED_REPLACED_RECORD) == 0) {
        return;
    }
    ledger_load_import(ledger, tag, &import);
    if (!import.found || import.record.is_undone) {
        return;
    }
    const struct imported_level removed = removed_record_of(&withdrawal->oldest);
    struct imported_level_slot slot = ledger_load_imported(ledger, tag, level);
    if ((slot.record.flags & IMPORTED_STOCK) == 0) {
        slot.record.flags |= IMPORTED_STOCK;
        slot.record.from = removed.from;
        slot.record.before = removed.before;
        if (ledger_has(ledger, FEATURE_REPORT_TIMES)) {
            slot.record.observed_ms = withdrawal->oldest.before.basis_ms;
        }
        ledger_save_imported(ledger, tag, level, &slot);
    }
}

/* ---- applying the late movements again ---- */

struct dated_rows {
    struct stock_quantities sum;
    struct movement *movements; /* the newest first */
    uint32_t count;
    uint32_t capacity;
    int64_t restored_basis_ms;
    int64_t withdrawn_basis_ms;
    int64_t oldest_withdrawn_ms; /* ignores observations that neither have a row nor offset one */
    /* The log index at which the undo was submitted for approval, or 0 if it has no approval. */
    uint64_t approved_undo_index;
    /* The next two members are sums of late movements that occurred after restored_basis_ms, but no
     * later than withdrawn_basis_ms. The import offset these movements, so the undo makes them take
     * effect. `returned` is the number of units that orders returned. */
    int64_t returned;
    /* Transfers in minus transfers out, booked since the undo was submitted for approval. */
    int64_t transferred_since_request;
};

static void sum_offset_movement(struct dated_rows *rows, const struct history_record *row)
{
    bool is_transfer = row->op == HISTORY_TRANSFER_IN || row->op == HISTORY_TRANSFER_OUT;
    if (row->op == HISTORY_RETURN) {
        rows->returned += history_change(row).on_hand;
    } else if (is_transfer && rows->approved_undo_index != 0 &&
               row->index >= rows->approved_undo_index) {
        rows->transferred_since_request += history_change(row).on_hand;
    }
}

static bool collect_dated_row(void *context, const struct history_record *row)
{
    struct dated_rows *rows = context;
    rows->sum = quantities_add(rows->sum, history_change(row));
    if (row->occurred_ms > rows->restored_basis_ms &&
        row->occurred_ms <= rows->withdrawn_basis_ms && row->occurred_ms < row->time_ms) {
        sum_offset_movement(rows, row);
    }
    if (row->op == HISTORY_SET) {
        rows->oldest_withdrawn_ms = smaller(rows->oldest_withdrawn_ms, row->occurred_ms);
    } else if (!history_op_is_correction(row->op) &&
               row->details.previous_basis_ms > rows->restored_basis_ms) {
        rows->oldest_withdrawn_ms =
            smaller(rows->oldest_withdrawn_ms, row->details.previous_basis_ms);
    }
    if (!history_op_is_correction(row->op)) {
        rows->movements =
            array_grow(rows->movements, &rows->capacity, rows->count + 1, sizeof *rows->movements);
        rows->movements[rows->count++] =
            (struct movement){.change = history_change(row),
                              .time_ms = row->occurred_ms,
                              .is_late = row->occurred_ms < row->time_ms,
                              .is_approved = row->approved_by.len != 0,
                              .confirmed_ms = row->confirmed_ms};
    }
    return quantities_are_within_expected(rows->sum);
}

static bool is_within_bounds(const struct signed_stock *stock)
{
    bool is_within = is_within_expected(stock->quantity);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        is_within = is_within && is_within_expected(stock->marks[i]);
    }
    return is_within;
}

/* Returns whether the undo would create or destroy too many units. For example, suppose that the
 * import offset both a sale and its return. Neither changed the quantity, so neither counted
 * against a limit (limits.h). If the undo makes only the return take effect, it creates units. The
 * two ends of a transfer can create or destroy units in the same way.
 *
 * An approval of the undo covers the transfers that were booked before the undo was requested. The
 * approval never covers returns, because even users without the role `stock` can book a return. */
static bool exceeds_allowance(const struct ledger *ledger, const struct dated_rows *rows,
                              int64_t quantity)
{
    if (!ledger_limits_effects(ledger)) {
        return rows->returned > larger(quantity - rows->returned, LIMIT_SMALLEST_ALLOWANCE);
    }
    int64_t limit = ledger->state.settings.largest_adjustment;
    return rows->returned > limit || llabs(rows->transferred_since_request) > limit;
}

/* Computes *stock without the import: takes back all dated rows since oldest->from, and applies the
 * movements among them again. Lowers *earliest_ms to the time of the earliest such movement, and
 * sets withdrawal->report_ms. */
static enum ledger_verdict replay(struct ledger *ledger, const struct import_slot *import,
                                  const struct stock_slot *level, struct withdrawal *withdrawal,
                                  struct signed_stock *stock, int64_t *earliest_ms)
{
    const struct imported_level *oldest = &withdrawal->oldest;
    struct dated_rows rows = {.restored_basis_ms =
                                  larger(oldest->before.basis_ms, oldest->before.time_ms),
                              .withdrawn_basis_ms = stock_basis_ms(&level->record),
                              .oldest_withdrawn_ms = stock_basis_ms(&level->record),
                              .approved_undo_index = import->record.approved_undo_index};
    const char *refusal = ledger_visit_dated(ledger, level, oldest->from, collect_dated_row, &rows);
    *stock = signed_stock_from(quantities_subtract(stock_quantities_of(&level->record), rows.sum),
                               &oldest->before, oldest->before.time_ms);
    uint32_t remaining = rows.count;
    while (refusal == NULL && remaining > 0 && is_within_bounds(stock)) {
        (void)signed_stock_move(stock, &rows.movements[--remaining]);
        *earliest_ms = smaller(*earliest_ms, rows.movements[remaining].time_ms);
    }
    free(rows.movements);
    withdrawal->report_ms = ledger_has(ledger, FEATURE_REPORT_TIMES) ? rows.oldest_withdrawn_ms : 0;
    if (refusal != NULL) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    if (remaining != 0 || llabs(stock->quantity) > LIMIT_QUANTITY) {
        return LEDGER_OVERFLOW;
    }
    return exceeds_allowance(ledger, &rows, stock->quantity) ? LEDGER_LIMIT_EXCEEDED : LEDGER_OK;
}

/* Fills in `withdrawal`, whose member `oldest` is already set. `skipped_ms` is the result of
 * find_oldest. */
static void plan_complete_undo(struct ledger *ledger, const struct import_slot *import,
                               struct stock_slot *level, int64_t skipped_ms,
                               struct withdrawal *withdrawal)
{
    const struct stock_record *record = &level->record;
    struct stock_quantities after = stock_quantities_of(record);
    struct signed_stock stock;
    int64_t earliest_ms = INT64_MAX;
    withdrawal->verdict = replay(ledger, import, level, withdrawal, &stock, &earliest_ms);
    if (withdrawal->verdict != LEDGER_OK) {
        return;
    }
    (void)signed_stock_assume_marks(&stock, stock.observed.net_of);
    signed_stock_cap(&stock, 0, ledger_now_ms(ledger), &after);
    withdrawal->change = quantities_subtract(after, stock_quantities_of(record));
    withdrawal->signed_change = stock.quantity - signed_stock_of(record).quantity;
    withdrawal->observed = stock.observed;

    struct stock_observed *observed = &withdrawal->observed;
    observed->stale_ms = larger(observed->stale_ms, record->observed.stale_ms);
    observed->skipped_ms = skipped_ms;
    if (record->has_lots != 0) {
        ledger_plan_lot_withdrawal(ledger, level, withdrawal);
    }
    /* The rest of this function detects the cases in which the result may be inexact.
     *
     * The feed rows that find_oldest skipped cannot be applied again. They agreed with the recorded
     * quantity, so losing them matters only if the undo changes the stock level. */
    bool changes_level = withdrawal->signed_change != 0 || withdrawal_corrects(withdrawal);
    bool skips_feed_rows =
        changes_level && skipped_ms > larger(observed->time_ms, observed->basis_ms);
    /* The restored observation may itself come from this import, or from an undone one. For
     * example, this import may have set the quantity twice, with another import in between. */
    bool is_still_imported =
        observed->import == record->observed.import || is_undone(ledger, observed->import);
    /* The restored state may include a feed row whose import is unknown, and so might be undone.
     * This happens if a stocktake is booked after the row but dated before it: newest_ms keeps the
     * row's time, but `import` is cleared. From ledger version 5 on, stale_ms records this case.
     * The test here is for data from version 4. */
    const struct stock_observed *before = &withdrawal->oldest.before;
    bool has_unknown_row = before->import == 0 && before->newest_ms != 0;
    /* The result may lack a feed row with 0 units. The ledger adds such a row when a late movement
     * reaches a level that has no observation and that a complete feed omitted (cutoffs.h). If the
     * import was the level's first observation, it prevented that row. The undo does not add the
     * row. */
    bool lacks_cutoff_row = larger(before->time_ms, before->newest_ms) == NEVER_OBSERVED_MS &&
                            ledger_find_cutoff(ledger, level, earliest_ms, import->tag) != NULL;
    withdrawal->is_incomplete = withdrawal->is_incomplete ||
                                observed->stale_ms >= observed->time_ms || skips_feed_rows ||
                                is_still_imported || has_unknown_row || lacks_cutoff_row;
}

/* The rule of ledger version 4, before FEATURE_COMPLETE_UNDO. */
static void legacy_plan(struct ledger *ledger, const struct stock_slot *level,
                        struct withdrawal *withdrawal)
{
    const struct stock_record *stock = &level->record;
    const struct stock_observed *before = &withdrawal->oldest.before;
    const struct dated_range range = {.from = withdrawal->oldest.from,
                                      .time_ms = before->basis_ms != 0 ? before->basis_ms
                                                                       : before->time_ms,
                                      .approved_ms = before->time_ms,
                                      .net_of = before->net_of};
    struct dated_sums sums;
    if (ledger_sum_dated(ledger, level, range, &sums) != NULL) {
        withdrawal->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return;
    }
    const struct observation restored = {.difference = -sums.corrections.on_hand - sums.movements};
    if (observation_overflows(&restored, stock)) {
        withdrawal->verdict = LEDGER_OVERFLOW;
        return;
    }
    struct stock_quantities *change = &withdrawal->change;
    change->on_hand = observation_correction(&restored, stock);
#define X(name, unused) change->name = larger(-sums.corrections.name, 0);
    STOCK_MARKS(X, )
#undef X
    legacy_fit_marks(stock, change);
    withdrawal->verdict = LEDGER_OK;
    withdrawal->observed = *before;
    if (change->on_hand != restored.difference) {
        withdrawal->observed.shortfall = change->on_hand - restored.difference;
        withdrawal->observed.shortfall_ms = ledger_now_ms(ledger);
    }
}

struct withdrawal ledger_plan_withdrawal(struct ledger *ledger, const struct import_slot *import,
                                         struct stock_slot *level,
                                         const struct imported_level *imported)
{
    assert((imported->flags & IMPORTED_STOCK) != 0);
    if (level->record.observed.import != import->tag) {
        return (struct withdrawal){.verdict = LEDGER_COUNT_STALE};
    }
    struct withdrawal withdrawal = {.oldest = *imported};
    int64_t skipped_ms = find_oldest(ledger, level, &withdrawal);
    if (ledger_has(ledger, FEATURE_COMPLETE_UNDO)) {
        plan_complete_undo(ledger, import, level, skipped_ms, &withdrawal);
    } else {
        legacy_plan(ledger, level, &withdrawal);
    }
    return withdrawal.verdict == LEDGER_OK ? withdrawal
                                           : (struct withdrawal){.verdict = withdrawal.verdict};
}
