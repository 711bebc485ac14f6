/*
 * undo_import.c - UndoImport: withdraws an import's observations and policies.
 *
 * Each stock level becomes what it would be without the import, including all movements since. A
 * stock level that was observed again is left alone and listed in the result. One command handles a
 * bounded number of stock levels, and the import's record stores the cursor for the next command.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/stock/imports.h"

/* Suppose that import B overwrote the values of import A, and A is undone first. Undoing B must
 * then withdraw the values of A as well. This constant limits the length of such a chain. */
enum { MAX_UNDO_CHAIN = 16 };

struct undo {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct import_slot import;
};

/* Loads the level record of the import with this tag. Returns true if that import was undone and
 * the record has `flag`. */
static bool load_undone(struct ledger *ledger, int64_t tag, struct stock_slot *level, int64_t flag,
                        struct imported_level *imported)
{
    struct import_slot import;
    if (tag == 0) {
        return false;
    }
    ledger_load_import(ledger, tag, &import);
    if (!import.record.is_undone) {
        return false;
    }
    *imported = ledger_load_imported(ledger, tag, level).record;
    return (imported->flags & flag) != 0;
}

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
            restores = load_undone(undo->ledger, earlier.policy_import[i], level,
                                   IMPORTED_POLICY << i, &earlier);
        }
    }
}

/* Computes the correction that withdraws the import's observation, and restores the stock level's
 * `observed` state. Changes nothing unless it returns LEDGER_OK. */
static enum ledger_verdict withdraw(struct undo *undo, struct imported_level imported,
                                    struct posting *correction)
{
    struct stock_slot *level = correction->stock;
    struct stock_record *stock = &level->record;
    struct imported_level earlier;
    struct dated_sums sums;
    assert((imported.flags & IMPORTED_STOCK) != 0 && quantities_are_zero(correction->change));
    if (stock->observed.import != undo->import.tag) {
        return LEDGER_COUNT_STALE;
    }
    for (int depth = 0;
         depth < MAX_UNDO_CHAIN &&
         load_undone(undo->ledger, imported.before.import, level, IMPORTED_STOCK, &earlier) &&
         !row_is_before(imported.from, earlier.from);
         depth++) {
        earlier.flags |= imported.flags & IMPORTED_REVIVAL;
        imported = earlier;
    }
    const struct stock_observed *before = &imported.before;
    const struct dated_range range = {.from = imported.from,
                                      .time_ms = before->basis_ms != 0 ? before->basis_ms
                                                                       : before->time_ms,
                                      .approved_ms = before->time_ms,
                                      .net_of = before->net_of};
    if (ledger_sum_dated(undo->ledger, level, range, &sums) != NULL) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    const struct observation restored = {.difference = -sums.corrections.on_hand - sums.movements};
    if (observation_overflows(&restored, stock)) {
        return LEDGER_OVERFLOW;
    }
    correction->change.on_hand = observation_correction(&restored, stock);
#define X(name, unused) correction->change.name = larger(-sums.corrections.name, 0);
    STOCK_MARKS(X, )
#undef X
    correction_fit_marks(correction);
    stock->observed = *before;
    if (correction->change.on_hand != restored.difference) {
        stock->observed.shortfall = correction->change.on_hand - restored.difference;
        stock->observed.shortfall_ms = ledger_now_ms(undo->ledger);
    }
    stock->retired = stock->retired || (imported.flags & IMPORTED_REVIVAL) != 0;
    return LEDGER_OK;
}

/* Writes one history row if the policies changed, and another if the SKU was retired again. */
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
    struct posting correction = {.stock = level,
                                 .op = HISTORY_CORRECTION,
                                 .command = undo->command,
                                 .occurred_ms = ledger_now_ms(ledger)};
    enum ledger_verdict verdict =
        (imported.flags & IMPORTED_STOCK) != 0 ? withdraw(undo, imported, &correction) : LEDGER_OK;
    bool corrects = !quantities_are_zero(correction.change);
    restore_policies(undo, level, &imported);
    save_edits(undo, level, &before, corrects);
    if (correction.change.on_hand != 0) {
        /* Make earlier counts stale. Otherwise a count that was opened before ledger version 4
         * would apply the same difference again. */

        ledger_note_counted(ledger, level, true);
    }
    if (corrects) {
        ledger_post(ledger, &correction);
    } else {
        ledger_save_stock_bookkeeping(ledger, level);
    }
    /* A feed row that changed nothing is not worth reporting. */
    if (verdict != LEDGER_OK && (imported.flags & IMPORTED_CHANGE) != 0) {
        ledger_add_failed_line(ledger, undo->result,
                               (struct ledger_failed_line){level_key.sku, level_key.warehouse,
                                                           imported.quantity, level->record.on_hand,
                                                           verdict});
        undo->import.record.undo.skipped++;
    } else if (corrects || imported.flags != IMPORTED_STOCK) {
        undo->import.record.undo.restored++;
    }
}

static void apply(struct undo *undo)
{
    struct ledger *ledger = undo->ledger;
    struct buffer *records = &ledger->due; /* the result's lines point into this buffer */
    uint32_t touched_before = ledger->touched;
    assert(undo->import.found && !undo->import.record.is_purging);
    buffer_clear(records);
    ledger_list_imported(ledger, &undo->import, LIMIT_UNDONE_LEVELS + 1, records);
    undo->import.record.is_undone = true;
    struct reader in = reader_of(buffer_bytes(records));
    for (uint32_t i = 0; i < LIMIT_UNDONE_LEVELS && reader_left(&in) > 0 &&
                         undo->result->failed_line_count < LIMIT_STORED_FAILED_LINES &&
                         ledger->touched - touched_before < LIMIT_ENTRY_LINES;
         i++) {
        struct bytes key = read_bytes16(&in);
        undo_level(undo, key, read_bytes32(&in));
    }
    undo->import.record.undo.done = reader_left(&in) == 0;
    import_set_next(&undo->import,
                    undo->import.record.undo.done ? bytes_of(NULL, 0) : read_bytes16(&in));
    ledger_save_import(ledger, &undo->import);
}

void ledger_execute_undo_import(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    struct undo undo = {.ledger = ledger, .command = command, .result = result};
    ledger_load_import(ledger, import_tag(command->import_id), &undo.import);
    const struct import_record *import = &undo.import.record;
    result->verdict =
        undo.import.found && !import->is_purging ? LEDGER_OK : LEDGER_IMPORT_NOT_FOUND;
    if (ledger_should_apply(ledger, result) && !import->undo.done) {
        apply(&undo);
    }
    result->has_undo = result->verdict == LEDGER_OK;
    result->undo = import->undo;
}
