/*
 * undo.c - withdraws an import's observation of one stock level, from ledger version 5 on. The
 * model starts where the import began and books the movements again. The ledger starts from today
 * and subtracts.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* The observations that are withdrawn together, because their imports are all undone. */
struct chain {
    struct imported_level oldest;
    bool had_revived;
    int64_t skipped_ms;
};

static struct imported_level removed_record(const struct imported_level *did)
{
    return (struct imported_level){
        .flags = IMPORTED_STOCK, .from = did->replaced.from, .before = did->replaced.before};
}

static bool go_further_back(const struct model *model, const struct stock *stock,
                            struct imported_level *did)
{
    const struct import *import = imports_find(model, did->before.import);
    if (import == NULL || !import->is_undone) {
        return false;
    }
    if ((did->flags & IMPORTED_REPLACED_RECORD) != 0) {
        *did = removed_record(did);
        return true;
    }
    const struct imported *below =
        imports_find_level(model, import->tag, stock->sku, stock->warehouse);
    if (below == NULL || (below->did.flags & IMPORTED_STOCK) == 0 ||
        below->did.from.index > did->from.index ||
        (below->did.from.index == did->from.index && below->did.from.sub > did->from.sub)) {
        return false;
    }
    *did = below->did;
    return true;
}

static struct chain find_chain(const struct model *model, const struct stock *stock,
                               const struct imported_level *did)
{
    struct chain chain = {.oldest = *did,
                          .skipped_ms = state_stock_now(stock)->observed.skipped_ms};
    int depth = 0;
    do {
        chain.had_revived = chain.had_revived || (chain.oldest.flags & IMPORTED_REVIVAL) != 0;
        chain.skipped_ms = greater(chain.skipped_ms, chain.oldest.before.skipped_ms);
    } while (depth++ < 16 && go_further_back(model, stock, &chain.oldest));
    return chain;
}

/* The stock level with only the movements since the import: first those on time, then late ones. */
static struct balance replay(const struct stock *stock, const struct imported_level *did)
{
    struct stock_record then = {0};
    uint32_t first = 0;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct change *change = &stock->changes.items[i];
        if (change->row.op != 0 && !observations_is_from(&change->row, did->from)) {
            then = change->after;
            first = i + 1;
        }
    }
    then.observed = did->before;
    struct balance balance = balance_of(&then);
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->occurred_ms == 0) {
            const struct moved by = observations_change(row);
            balance.quantity += by.on_hand;
            balance.marks[DAMAGED] += by.damaged;
            balance.marks[INSPECTION] += by.inspection;
        }
    }
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->occurred_ms != 0 && !observations_corrects(row)) {
            struct moved by = observations_change(row);
            by.occurred_ms = row->occurred_ms < row->time_ms ? row->occurred_ms : 0;
            by.confirmed_ms = row->confirmed_ms;
            balance_move(&balance, &by, row->approved_by.len != 0);
        }
    }
    return balance;
}

/* The change of on_hand by the late rows of this kind, from the log entry `index` on, that only the
 * withdrawn observations offset. */
static int64_t offset_units(const struct stock *stock, const struct imported_level *did,
                            enum history_op op, uint64_t index)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op == op && row->index >= index && observations_is_from(row, did->from) &&
            row->occurred_ms > greater(did->before.time_ms, did->before.basis_ms) &&
            row->occurred_ms <= lesser(stock_basis_ms(state_stock_now(stock)), row->time_ms - 1)) {
            units += observations_change(row).on_hand;
        }
    }
    return units;
}

/* The time of the oldest withdrawn observation that has a row, or that a movement's row names. */
static int64_t oldest_withdrawn_ms(const struct stock *stock, const struct imported_level *did)
{
    int64_t oldest_ms = stock_basis_ms(state_stock_now(stock));
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->occurred_ms == 0 || !observations_is_from(row, did->from)) {
            continue;
        }
        int64_t named_ms = observations_corrects(row) ? 0 : row->details.previous_basis_ms;
        if (row->op == HISTORY_SET) {
            oldest_ms = lesser(oldest_ms, row->occurred_ms);
        } else if (named_ms > greater(did->before.time_ms, did->before.basis_ms)) {
            oldest_ms = lesser(oldest_ms, named_ms);
        }
    }
    return oldest_ms;
}

/* Returns whether the restored stock level lacks a report that a withdrawn one had displaced, or is
 * still based on a withdrawn import. */
static bool is_incomplete(const struct model *model, int64_t tag,
                          const struct stock_observed *observed, bool changes)
{
    const struct import *import = imports_find(model, observed->import);
    return observed->stale_ms >= observed->time_ms ||
           (changes && observed->skipped_ms > greater(observed->time_ms, observed->basis_ms)) ||
           (import != NULL && (import->is_undone || import->tag == tag));
}

/* Returns whether a complete feed would have offset a movement, had the import not come first. */
static bool lacks_empty_row(struct model *model, const struct stock *stock, int64_t tag,
                            const struct imported_level *did)
{
    int64_t earliest_ms = INT64_MAX;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->occurred_ms != 0 && observations_is_from(row, did->from) &&
            !observations_corrects(row)) {
            earliest_ms = lesser(earliest_ms, row->occurred_ms);
        }
    }
    return greater(did->before.time_ms, did->before.newest_ms) == NEVER_OBSERVED_MS &&
           cutoffs_find(model, stock->sku, stock->warehouse, earliest_ms, tag) != NULL;
}

struct withdrawn undo_plan(struct model *model, const struct imported *level)
{
    const struct stock *stock = state_stock(model, level->sku, level->warehouse);
    const struct stock_record now = *state_stock_now(stock);
    if (now.observed.import != level->tag) {
        return (struct withdrawn){.verdict = LEDGER_COUNT_STALE, .stock = now};
    }
    const struct chain chain = find_chain(model, stock, &level->did);
    if (!observations_look_back(stock, chain.oldest.from, &model->worked_lines)) {
        return (struct withdrawn){.verdict = LEDGER_TIME_OUT_OF_RANGE, .stock = now};
    }
    struct balance balance = replay(stock, &chain.oldest);
    if (llabs(balance.quantity) > LIMIT_QUANTITY) {
        return (struct withdrawn){.verdict = LEDGER_OVERFLOW, .stock = now};
    }
    int64_t returned = offset_units(stock, &chain.oldest, HISTORY_RETURN, 0);
    uint64_t requested = imports_find(model, level->tag)->approved_undo_index;
    int64_t unseen = requested == 0
                         ? 0
                         : offset_units(stock, &chain.oldest, HISTORY_TRANSFER_IN, requested) +
                               offset_units(stock, &chain.oldest, HISTORY_TRANSFER_OUT, requested);
    if (limits_need_approval(model)
            ? greater(returned, llabs(unseen)) > model->settings.largest_adjustment
            : returned > LIMIT_SMALLEST_ALLOWANCE && 2 * returned > balance.quantity) {
        return (struct withdrawn){.verdict = LEDGER_LIMIT_EXCEEDED, .stock = now};
    }
    balance_assume_marks(&balance, balance.observed.net_of);
    const struct moved shown = balance_show(&balance, 0, model->time_ms);
    struct withdrawn result = {.verdict = LEDGER_OK,
                               .stock = now,
                               .by = balance_add(shown, -1, balance_visible(&now)),
                               .signed_change = balance.quantity - balance_of(&now).quantity,
                               .oldest = chain.oldest};
    result.size = result.signed_change;
    result.stock.observed = balance.observed;
    if (now.has_lots != 0) {
        lots_plan_undo(model, stock, &result);
    }
    if (result.verdict != LEDGER_OK) {
        return (struct withdrawn){.verdict = result.verdict, .stock = now};
    }
    result.by.report_ms = oldest_withdrawn_ms(stock, &chain.oldest);
    result.stock.retired = now.retired || chain.had_revived;
    result.stock.observed.stale_ms = greater(balance.observed.stale_ms, now.observed.stale_ms);
    result.stock.observed.skipped_ms = chain.skipped_ms;
    if (result.signed_change != 0) {
        result.stock.allowance = (struct stock_allowance){
            .observed = lesser(now.allowance.observed, shown.on_hand), .used = now.allowance.used};
    }
    /* An older count has followed a feed row, and nobody knows whether that was undone. */
    bool has_unknown_row = chain.oldest.before.import == 0 &&
                           chain.oldest.before.newest_ms > chain.oldest.before.time_ms;
    result.is_incomplete |= lacks_empty_row(model, stock, level->tag, &chain.oldest) ||
                            has_unknown_row ||
                            is_incomplete(model, level->tag, &result.stock.observed,
                                          result.signed_change != 0 || balance_has_row(result.by));
    return result;
}

void undo_restore_feed_row(struct model *model, const struct imported *level,
                           const struct imported_level *oldest)
{
    const struct import *import = imports_find(model, oldest->before.import);
    if ((oldest->flags & IMPORTED_REPLACED_RECORD) == 0 || import == NULL || import->is_undone) {
        return;
    }
    struct imported_level *did =
        imports_make_level(model, import->tag, level->sku, level->warehouse);
    if ((did->flags & IMPORTED_STOCK) == 0) {
        did->flags |= IMPORTED_STOCK;
        did->from = oldest->replaced.from;
        did->before = oldest->replaced.before;
        did->observed_ms = model_version(model) >= 8 ? oldest->before.basis_ms : 0;
    }
}
