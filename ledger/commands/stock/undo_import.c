/*
 * undo_import.c - UndoImport: withdraws an import's observations, pending adjustments and policies.
 *
 * Terms:
 * - An observation is a report of the units on hand at a given time, such as a SetStock.
 * - A correction is the change that an observation, or its undo, makes to the recorded quantity.
 * - A feed row is an observation from a stock feed. It is refused as stale if the stock level has a
 *   newer observation.
 * - A level record (struct imported_level) stores what the import did to one stock level.
 *
 * Each stock level becomes what it would be without the import. Later movements stay in effect
 * (withdrawal.h). The result lists the stock levels that cannot be restored, for example because
 * they have a newer observation. It also lists the stock levels that are left overcommitted.
 *
 * One command handles one page of stock levels, and stores the cursor for the next page in the
 * import's record. A dry run rolls back all its changes, including that cursor, so the client must
 * pass the cursor instead. If the undo exceeds a limit (limits.h), one approval covers all pages.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/lots/lot_observations.h"
#include "commands/lots/lot_sweep.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/feed_times.h"
#include "commands/stock/limits.h"
#include "commands/stock/withdrawal.h"
#include "records/store_access.h"

struct undo {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct import_slot import;
    uint32_t withdrawn; /* number of withdrawn pending adjustments */
};

/* ---- one stock level ---- */

/* Restores each policy that still has the value that this import set. The restored value may come
 * from an earlier import that has been undone too. In that case, the inner loop goes further
 * back. */
static void restore_policies(struct undo *undo, struct stock_slot *level,
                             const struct imported_level *imported)
{
    struct stock_record *stock = &level->record;
    for (int i = 0; i < STOCK_POLICIES; i++) {
        struct imported_level earlier = *imported;
        bool restores = (imported->flags & IMPORTED_POLICY << i) != 0 &&
                        stock->policy_import[i] == undo->import.tag;
        for (int depth = 0; restores && depth <= MAX_UNDO_CHAIN; depth++) {
            *stock_policy(stock, i) = earlier.policies[i];
            stock->policy_import[i] = earlier.policy_import[i];
            restores = ledger_load_undone(undo->ledger, earlier.policy_import[i], level,
                                          IMPORTED_POLICY << i, &earlier);
        }
    }
}

/* Writes one history row if the policies changed, and another if the SKU was retired again.
 * `more_follows` means that the caller will write a further row for this stock level. */
static void save_edits(struct undo *undo, struct stock_slot *level,
                       const struct stock_record *before, bool more_follows)
{
    struct stock_record *stock = &level->record;
    bool retires = stock->retired != before->retired;
    assert(stock->retired || !before->retired); /* an undo never revives a SKU */
    stock->retired = before->retired;
    if (!stock_has_same_policies(stock, before)) {
        ledger_record_edit(undo->ledger, level, before, undo->command, more_follows || retires);
    }
    if (retires) {
        const struct stock_record active = *stock;
        stock->retired = true;
        ledger_record_edit(undo->ledger, level, &active, undo->command, more_follows);
    }
}

/* Checks the withdrawal against the setting largest_adjustment, unless the undo has been
 * approved. */
static void count_against_limit(const struct undo *undo, const struct stock_slot *level,
                                const struct withdrawal *withdrawal)
{
    if (undo->import.record.approved_undo_index == 0) {
        limits_count_adjustment(
            undo->ledger, undo->command, level->key,
            larger_magnitude(withdrawal->signed_change, withdrawal->largest_lot_change));
    }
}

static void restore_observation(struct undo *undo, struct stock_slot *level,
                                const struct withdrawal *withdrawal)
{
    struct stock_record *stock = &level->record;
    count_against_limit(undo, level, withdrawal);
    ledger_restore_removed_record(undo->ledger, level, withdrawal);
    if (stock->has_lots != 0) {
        ledger_withdraw_lots(undo->ledger, level, withdrawal);
    }
    stock->observed = withdrawal->observed;
    stock->retired = stock->retired || withdrawal->retires;
    /* The import's observation set the allowance that limits backdated movements (limits.h). That
     * observation was wrong. Clear the difference that it found, and cap the quantity that it
     * reported at the restored on_hand. */
    if (withdrawal->signed_change != 0) {
        limits_use_explanation(stock, llabs(stock->allowance.unexplained));
        stock->allowance.observed =
            smaller(stock->allowance.observed, stock->on_hand + withdrawal->change.on_hand);
    }
}

/* Keeps the import's feed row from making other feed rows stale, although its quantity cannot be
 * undone. This is needed if another observation corrected the stock level, and was booked after the
 * row but dated before it. newest_ms then still holds the row's time. */
static void withdraw_feed_time(struct stock_observed *observed,
                               const struct imported_level *imported)
{
    if (observed->newest_ms != 0 && observed->newest_ms <= imported->as_of_ms) {
        int64_t newest_ms = larger(observed->basis_ms, imported->before.newest_ms);
        observed->newest_ms = newest_ms > observed->time_ms ? newest_ms : 0;
    }
}

/* Reports a change of on_hand in the result. An undo uses placed_lines for this list. */
static void list_correction(struct undo *undo, struct stock_key level, int64_t change)
{
    struct ledger_command_lines *lines = &undo->ledger->placed;
    struct ledger_result *result = undo->result;
    lines->items = array_grow(lines->items, &lines->capacity, result->placed_line_count + 1,
                              sizeof *lines->items);
    lines->items[result->placed_line_count++] =
        (struct ledger_line){level.sku, level.warehouse, change};
    result->placed_lines = lines->items;
}

/* Returns whether a feed row that made no correction may still affect the stock level. Such a row
 * has two effects:
 * - A movement that is backdated to before the row does not change on_hand.
 * - Older feed rows are refused as stale.
 *
 * Both effects end once on_hand is based on a newer observation (stock_basis_ms). The row may also
 * have reported lots, or units that are damaged or in inspection (`marks`). Those quantities can
 * remain in force until a later observation reports them. Before ledger version 8, such a later
 * report of marks is mistaken for the row's. */
static bool may_still_matter(const struct ledger *ledger, const struct stock_record *stock,
                             const struct imported_level *imported)
{
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t stated_ms = stock->observed.marks[i].stated_ms;
        bool is_restated =
            ledger_has(ledger, FEATURE_REPORT_TIMES) && stated_ms > imported_feed_ms(imported);
        if (stated_ms != imported->before.marks[i].stated_ms && !is_restated) {
            return true;
        }
    }
    int64_t lots_ms = stock->observed.lots_ms;
    return stock_basis_ms(stock) <= imported->as_of_ms ||
           (lots_ms != imported->before.lots_ms && lots_ms <= imported->as_of_ms);
}

/* Counts the stock level in the totals, and lists it in the result if it needs attention. `key`
 * must outlive the record cache. */
static void report_level(struct undo *undo, struct stock_key key, const struct stock_record *stock,
                         const struct imported_level *imported, const struct withdrawal *withdrawal)
{
    struct undo_totals *totals = &undo->import.record.undo;
    bool corrects = withdrawal_corrects(withdrawal);
    bool still_matters = ledger_has(undo->ledger, FEATURE_COMPLETE_UNDO) &&
                         may_still_matter(undo->ledger, stock, imported);
    bool has_failed = withdrawal->verdict != LEDGER_OK &&
                      ((imported->flags & IMPORTED_CHANGE) != 0 || still_matters);
    if (has_failed || withdrawal->is_incomplete) {
        ledger_add_failed_line(
            undo->ledger, undo->result,
            (struct ledger_failed_line){key.sku, key.warehouse, larger(imported->quantity, 0),
                                        stock->on_hand,
                                        has_failed ? withdrawal->verdict : LEDGER_COUNT_STALE});
        totals->skipped++;
    } else if (corrects || !imported_is_unchanged_feed_row(imported)) {
        totals->restored++;
    }
    if (!ledger_has(undo->ledger, FEATURE_COMPLETE_UNDO)) {
        return;
    }
    if (corrects && stock_overcommitted(stock) > 0 && !withdrawal->is_incomplete) {
        ledger_add_failed_line(undo->ledger, undo->result,
                               (struct ledger_failed_line){key.sku, key.warehouse, stock->reserved,
                                                           stock_sellable(stock),
                                                           LEDGER_INSUFFICIENT_STOCK});
    }
    if (withdrawal->change.on_hand != 0) {
        list_correction(undo, key, withdrawal->change.on_hand);
    }
}

/* Returns whether the undo would restore a backorder limit on a stock level that now has quotas. A
 * stock level cannot have both (allocation/quota_commands.c). */
static bool restores_backorders_under_quotas(struct undo *undo, const struct stock_slot *level,
                                             const struct imported_level *imported)
{
    if (level->record.quota_count == 0) {
        return false;
    }
    struct stock_slot trial = *level;
    restore_policies(undo, &trial, imported);
    return trial.record.backorder_limit != 0;
}

static void report_quota_conflict(struct undo *undo, struct stock_key key,
                                  const struct stock_record *stock,
                                  const struct imported_level *imported)
{
    ledger_add_failed_line(undo->ledger, undo->result,
                           (struct ledger_failed_line){key.sku, key.warehouse,
                                                       larger(imported->quantity, 0),
                                                       stock->on_hand, LEDGER_LIMIT_EXCEEDED});
    undo->import.record.undo.skipped++;
}

static void undo_level(struct undo *undo, struct bytes key, struct bytes value)
{
    struct ledger *ledger = undo->ledger;
    struct stock_key level_key;
    int64_t tag;
    ledger_touch(ledger, 2);
    struct stock_slot *level = ledger_key_read_imported(key, &tag, &level_key)
                                   ? ledger_load_stock(ledger, level_key)
                                   : NULL;
    if (level == NULL || !level->found) {
        ledger_inconsistent(ledger, "an import names a stock level that does not exist");
        return;
    }
    const struct stock_record before = level->record;
    struct imported_level imported;
    if (!stored_imported_decode(&ledger->times, value, &imported, &ledger->error)) {
        return;
    }
    if (restores_backorders_under_quotas(undo, level, &imported)) {
        report_quota_conflict(undo, level_key, &before, &imported);
        return;
    }
    struct withdrawal withdrawal = {.verdict = LEDGER_OK};
    if ((imported.flags & IMPORTED_STOCK) != 0) {
        withdrawal = ledger_plan_withdrawal(ledger, &undo->import, level, &imported);
        if (withdrawal.verdict == LEDGER_OK) {
            restore_observation(undo, level, &withdrawal);
        } else if (ledger_has(ledger, FEATURE_COMPLETE_UNDO)) {
            withdraw_feed_time(&level->record.observed, &imported);
        }
    } else if ((imported.flags & IMPORTED_CHANGE) != 0) {
        /* The import's SetStock was only pending, so there is no quantity to restore. But it may
         * have replaced another pending SetStock, which the undo cannot bring back. */
        withdrawal.is_incomplete = before.observed.stale_ms >= stock_observed_ms(&before);
    }
    struct signed_details details = ledger_signed_details(
        ledger, &level->record, before.observed.shortfall, stock_basis_ms(&level->record));
    if (ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        details.basis_terms = observed_net_terms(&level->record.observed);
    }
    /* Reports by occurrence need a row even if the undo changes only the past. */
    bool is_superseded = withdrawal.verdict == LEDGER_COUNT_STALE;
    bool is_withdrawn = (imported.flags & IMPORTED_STOCK) != 0 &&
                        (withdrawal.verdict == LEDGER_OK || is_superseded);
    int64_t feed_ms = is_withdrawn ? ledger_release_feed_time(ledger, tag, level, &imported) : 0;
    details.withdrawn_ms = is_superseded && feed_ms < details.previous_basis_ms ? feed_ms : 0;
    bool has_row = (imported.flags & IMPORTED_CORRECTION) != 0;
    bool withdraws_named_time = is_superseded ? details.withdrawn_ms != 0 : feed_ms != 0;
    bool corrects_past = is_withdrawn && (has_row || withdraws_named_time);
    if (corrects_past && is_superseded) {
        details.basis_ms = details.previous_basis_ms;
        int64_t previous_feed_ms = larger(imported.before.basis_ms, imported.before.skipped_ms);
        withdrawal.report_ms = larger(imported.before.time_ms, has_row ? 0 : previous_feed_ms);
    }
    bool corrects =
        withdrawal_corrects(&withdrawal) || details_change_shortfall(&details) || corrects_past;
    restore_policies(undo, level, &imported);
    save_edits(undo, level, &before, corrects);
    if (withdrawal.change.on_hand != 0) {
        /* Make earlier counts stale. Otherwise a count that was opened before ledger version 4
         * would apply the same difference again. */
        ledger_note_counted(ledger, level, true);
    }
    if (corrects) {
        ledger_note_undo_row(ledger, tag, level);
        ledger_post(ledger, &(struct posting){.stock = level,
                                              .op = HISTORY_CORRECTION,
                                              .change = withdrawal.change,
                                              .lots = withdrawal.lot_changes,
                                              .details = &details,
                                              .report_ms = withdrawal.report_ms,
                                              .command = undo->command,
                                              .occurred_ms = ledger_now_ms(ledger)});
    } else {
        ledger_save_stock_bookkeeping(ledger, level);
    }
    if (!corrects && level->record.has_lots != 0) {
        /* Update the lots, which ledger_post would otherwise have done. They can change even
         * without a correction: the undo may have removed damaged or inspection units in excess of
         * on_hand. */
        ledger_refresh_lots(ledger, level, undo->command);
    }
    report_level(undo, level_key, &level->record, &imported, &withdrawal);
}

/* ---- one command ---- */

/* Lets an undo that needs approval wait before it has changed anything. To do so, checks the
 * import's largest correction against the setting largest_adjustment now, even if that correction
 * is on a later page. */
static void check_largest_change(const struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    struct stock_key key;
    if (!ledger_limits_effects(ledger) ||
        !ledger_key_read_stock(undo->import.record.largest_level, &key)) {
        return;
    }
    struct stock_slot *level = ledger_load_stock(ledger, key);
    const struct imported_level imported =
        ledger_load_imported(ledger, undo->import.tag, level).record;
    if ((imported.flags & IMPORTED_STOCK) != 0) {
        const struct withdrawal withdrawal =
            ledger_plan_withdrawal(ledger, &undo->import, level, &imported);
        count_against_limit(undo, level, &withdrawal);
    }
}

/* Undoes the next page of stock levels. Returns the key of the first level record that remains,
 * which is empty if there is none. It points into ledger->due, as the result's lines do. */
static struct bytes undo_page(struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    struct buffer *records = &ledger->due;
    uint32_t touched_before = ledger->touched;
    buffer_clear(records);
    ledger_list_imported(ledger, &undo->import, LIMIT_UNDONE_LEVELS + 1, records);
    struct reader in = reader_of(buffer_bytes(records));
    for (uint32_t i = 0; i < LIMIT_UNDONE_LEVELS && reader_left(&in) > 0 &&
                         undo->result->failed_line_count < LIMIT_STORED_FAILED_LINES &&
                         ledger->touched - touched_before < LIMIT_ENTRY_LINES;
         i++) {
        struct bytes key = read_bytes16(&in);
        undo_level(undo, key, read_bytes32(&in));
    }
    return reader_left(&in) == 0 ? bytes_of(NULL, 0) : read_bytes16(&in);
}

/* Undoes one page, and saves the progress in the import's record. Returns the key from
 * undo_page. */
static struct bytes apply(struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    struct import_record *import = &undo->import.record;
    /* An import has no record if it consists only of adjustments that have been pending since
     * ledger version 4. */
    if (!undo->import.found) {
        ledger_begin_import(ledger, undo->import.tag);
        ledger_load_import(ledger, undo->import.tag, &undo->import);
    }
    assert(!import->is_purging);
    if (undo->command->approved_by.len != 0) {
        import->approved_undo_index =
            (uint64_t)ledger_load_adjustment(ledger, undo->command->adjustment)->record.from.index;
    }
    bool is_first_page = !import->is_undone && undo->command->sku.len == 0;
    if (is_first_page && ledger_has(ledger, FEATURE_COMPLETE_UNDO)) {
        check_largest_change(undo);
        undo->withdrawn = ledger_withdraw_pending(ledger, undo->command->import_id, false);
    }
    import->is_undone = true;
    struct bytes next = undo_page(undo);
    import->undo.done = next.len == 0;
    import_set_next(&undo->import, next);
    ledger_save_import(ledger, &undo->import);
    return next;
}

static void dry_run(struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    struct ledger_key cursor;
    struct stock_key next;
    int64_t tag;
    undo->import.record.undo = (struct undo_totals){0}; /* the caller adds up the pages */
    if (undo->command->sku.len != 0) {
        ledger_key_imported(&cursor, undo->import.tag, command_stock_key(undo->command));
        import_set_next(&undo->import, ledger_key_bytes(&cursor));
    }
    ledger->excess.kind = EXCESS_NONE;
    ledger_set_savepoint(ledger);
    struct bytes next_key = apply(undo);
    ledger_roll_back(ledger);
    if (next_key.len != 0 && ledger_key_read_imported(next_key, &tag, &next)) {
        undo->result->stock_sku = next.sku;
        undo->result->stock_warehouse = next.warehouse;
    }
}

/* Sets the result's message if pending adjustments are withdrawn, or if a dry run finds that the
 * undo needs approval. */
static void set_undo_message(const struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    bool is_dry_run = undo->command->dry_run;
    struct buffer text = {0};
    if (undo->result->message != NULL) {
        buffer_printf(&text, "; %s", undo->result->message);
    }
    if (undo->withdrawn != 0) {
        buffer_printf(&text, "; pending adjustments that %s withdrawn: %" PRIu32,
                      is_dry_run ? "would be" : "were", undo->withdrawn);
    }
    if (is_dry_run && ledger->excess.kind != EXCESS_NONE) {
        buffer_printf(&text, "; the undo exceeds the setting largest_adjustment, and would wait "
                             "for approval");
    }
    if (text.len != 0) {
        /* Skip the leading "; ". */
        snprintf(ledger->message, sizeof ledger->message, "%.*s", (int)text.len - 2,
                 (const char *)text.data + 2);
        undo->result->message = ledger->message;
    }
    buffer_free(&text);
}

static bool can_be_undone(struct undo *undo)
{
    if (undo->import.found) {
        return !undo->import.record.is_purging;
    }
    return ledger_has(undo->ledger, FEATURE_COMPLETE_UNDO) &&
           ledger_withdraw_pending(undo->ledger, undo->command->import_id, true) != 0;
}

void ledger_execute_undo_import(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    struct undo undo = {.ledger = ledger, .command = command, .result = result};
    ledger_load_import(ledger, import_tag(command->import_id), &undo.import);
    const struct import_record *import = &undo.import.record;
    ledger->guard.lots_left = INT64_MAX; /* the size of a page bounds an undo */
    result->verdict = can_be_undone(&undo) ? LEDGER_OK : LEDGER_IMPORT_NOT_FOUND;
    if (ledger_should_apply(ledger, result) && !import->undo.done) {
        if (command->dry_run) {
            dry_run(&undo);
        } else {
            (void)apply(&undo);
        }
        set_undo_message(&undo);
    } else if (result->verdict == LEDGER_OK && command->dry_run) {
        undo.import.record.undo = (struct undo_totals){.done = true};
        result->message = "the import has already been undone";
    }
    result->has_undo = result->verdict == LEDGER_OK;
    result->undo = import->undo;
}
