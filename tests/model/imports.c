/*
 * imports.c - what imports have done, and undoing it. The model undoes a stock level by booking its
 * movements again from where the import began, where the ledger subtracts corrections.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

int64_t imports_tag(const struct ledger_command *command)
{
    return command->import_id.len != 0 ? (int64_t)(hash128_of(command->import_id).low / 2 | 1) : 0;
}

struct import *imports_find(const struct model *model, int64_t tag)
{
    for (uint32_t i = 0; i < model->imports.count; i++) {
        if (model->imports.items[i].tag == tag) {
            return &model->imports.items[i];
        }
    }
    return NULL;
}

static bool is_undone(const struct model *model, int64_t tag)
{
    const struct import *import = imports_find(model, tag);
    return import != NULL && import->is_undone;
}

bool imports_is_undone(const struct model *model, const struct ledger_command *command)
{
    return is_undone(model, imports_tag(command));
}

struct imported *imports_find_level(const struct model *model, int64_t tag, struct bytes sku,
                                    uint32_t warehouse)
{
    for (uint32_t i = 0; i < model->imported.count; i++) {
        struct imported *level = &model->imported.items[i];
        if (level->tag == tag && level->warehouse == warehouse && bytes_equal(level->sku, sku)) {
            return level;
        }
    }
    return NULL;
}

struct import *imports_begin(struct model *model, int64_t tag)
{
    if (imports_find(model, tag) == NULL) {
        int64_t purge_ms = model->retention_ms + model->settings.order_retention;
        *array_add(&model->imports) = (struct import){.tag = tag, .purge_ms = purge_ms};
        model->no_trimming_before_ms = lesser(purge_ms, model->no_trimming_before_ms);
    }
    return imports_find(model, tag);
}

/* They are kept in the order of SKU and warehouse. */
struct imported_level *imports_make_level(struct model *model, int64_t tag, struct bytes sku,
                                          uint32_t warehouse)
{
    const struct imported level = {
        .tag = tag, .sku = state_text(model, sku), .warehouse = warehouse};
    struct imported *at = imports_find_level(model, tag, sku, warehouse);
    imports_begin(model, tag);
    if (at == NULL) {
        for (at = array_add(&model->imported);
             at != model->imported.items &&
             state_compare_keys(at[-1].sku, at[-1].warehouse, level.sku, level.warehouse) > 0;
             at--) {
            *at = at[-1];
        }
        *at = level;
    }
    return &at->did;
}

static struct imported_level *make_level(struct model *model, const struct ledger_command *command)
{
    return imports_make_level(model, imports_tag(command), command->sku,
                              ledger_warehouse(command->warehouse));
}

static void remove_level(struct model *model, struct imported *level)
{
    model->imported.count--;
    memmove(level, level + 1,
            (size_t)(model->imported.items + model->imported.count - level) * sizeof *level);
}

/* What purging it counts as: its own record, and one for each stock level. */
uint64_t imports_bytes(const struct model *model, int64_t tag)
{
    uint64_t records = 1;
    for (uint32_t i = 0; i < model->imported.count; i++) {
        records += model->imported.items[i].tag == tag;
    }
    return records * IMPORTED_LEVEL_BYTES;
}

void imports_purge(struct model *model, int64_t tag)
{
    struct import *import = imports_find(model, tag);
    *import = model->imports.items[--model->imports.count];
    for (uint32_t i = model->imported.count; i > 0; i--) {
        if (model->imported.items[i - 1].tag == tag) {
            remove_level(model, &model->imported.items[i - 1]);
        }
    }
}

/* ---- an import's commands ---- */

bool imports_has_row(const struct model *model, const struct ledger_command *command)
{
    const struct imported *level = imports_find_level(model, imports_tag(command), command->sku,
                                                      ledger_warehouse(command->warehouse));
    int64_t rewound_ms = model->sent->as_of_ms;
    if (model->rewinds.count != 0) { /* the row may precede the last rewind */
        const struct leap last = model->rewinds.items[model->rewinds.count - 1];
        if (rewound_ms >= last.kept_before_ms) {
            rewound_ms = greater(rewound_ms - (last.to_ms - last.from_ms), last.from_ms);
        }
    }
    return level != NULL &&
           (level->did.as_of_ms == model->sent->as_of_ms || level->did.as_of_ms == rewound_ms) &&
           level->did.quantity == command->quantity;
}

/* The record after a forgotten feed row keeps the state before the first of a run of them. */
static void inherit(struct imported_level *did, const struct imported_level *forgotten)
{
    const struct stock_observed *before = &forgotten->before;
    did->flags |= IMPORTED_REPLACED_RECORD;
    if ((forgotten->flags & IMPORTED_REPLACED_RECORD) != 0) {
        did->replaced = forgotten->replaced;
        did->replaced.before.skipped_ms = before->basis_ms;
    } else {
        did->replaced.from = forgotten->from;
        did->replaced.before = *before;
    }
}

static bool is_unchanged_feed_row(const struct imported_level *did)
{
    int64_t ignored = IMPORTED_REPLACED_RECORD | IMPORTED_NAMED | IMPORTED_CONFIRMED;
    return (did->flags | ignored) == (IMPORTED_STOCK | ignored);
}

static int64_t feed_ms(const struct imported_level *did)
{
    return did->observed_ms != 0 ? did->observed_ms : did->as_of_ms;
}

static bool repeats_time(const struct imported_level *did)
{
    return feed_ms(did) == greater(did->before.time_ms, did->before.basis_ms);
}

void imports_note_next(struct model *model, struct bytes sku, uint32_t warehouse,
                       const struct stock_record *now, const struct sighting *sighting,
                       bool changes)
{
    struct imported *previous = imports_find_level(model, now->observed.import, sku, warehouse);
    if (model_version(model) < 8 || previous == nullptr || previous->tag == sighting->import ||
        (previous->did.flags & IMPORTED_STOCK) == 0) {
        return;
    }
    if (sighting->time_ms == stock_basis_ms(now)) {
        previous->did.flags |= IMPORTED_CONFIRMED;
    }
    if ((previous->did.flags & IMPORTED_CHANGE) == 0 && (changes || now->observed.basis_ms == 0)) {
        previous->did.flags |= IMPORTED_NAMED;
    }
}

static bool was_stated_since(const struct stock_record *now, const struct imported_level *did,
                             int mark)
{
    return now->observed.marks[mark].stated_ms != did->before.marks[mark].stated_ms;
}

void imports_note_stock(struct model *model, const struct ledger_command *command,
                        const struct sighting *sighting, bool changes, bool revives)
{
    const struct stock *stock =
        state_stock(model, command->sku, ledger_warehouse(command->warehouse));
    const struct stock_record now =
        stock != NULL ? *state_stock_now(stock)
                      : (struct stock_record){.observed.time_ms = NEVER_OBSERVED_MS};
    struct imported *previous = imports_find_level(model, now.observed.import, command->sku,
                                                   ledger_warehouse(command->warehouse));
    struct imported_level forgotten = {0};
    if (previous != NULL && previous->tag != sighting->import &&
        is_unchanged_feed_row(&previous->did) && now.observed.basis_ms != 0 &&
        (command->has_damaged || !was_stated_since(&now, &previous->did, DAMAGED)) &&
        (command->has_inspection || !was_stated_since(&now, &previous->did, INSPECTION)) &&
        (sighting->is_by_lot || now.observed.lots_ms == previous->did.before.lots_ms) &&
        sighting->time_ms > stock_newest_observed_ms(&now)) {
        forgotten = previous->did;
        if (model_version(model) < 8 ||
            !(changes || (forgotten.flags & IMPORTED_NAMED) != 0 || repeats_time(&forgotten))) {
            remove_level(model, previous);
        } else { /* reports need its undo */
            struct imported_level next = {};
            inherit(&next, &forgotten);
            previous->did.flags &= ~IMPORTED_REPLACED_RECORD;
            previous->did.from = next.replaced.from;
            previous->did.before = next.replaced.before;
        }
    }
    struct imported_level *did = make_level(model, command);
    if ((did->flags & IMPORTED_STOCK) == 0 || now.observed.import != sighting->import) {
        did->flags &= ~(IMPORTED_REVIVAL | IMPORTED_REPLACED_RECORD | IMPORTED_CONFIRMED);
        did->from = observations_here(model);
        did->before = now.observed;
        did->before.time_ms = stock_observed_ms(&now);
    }
    if (forgotten.flags != 0 && model_version(model) >= 5) {
        inherit(did, &forgotten);
    }
    did->flags |= IMPORTED_STOCK |
                  (changes || stock == NULL || !sighting->is_feed ? IMPORTED_CHANGE : 0) |
                  (revives ? IMPORTED_REVIVAL | IMPORTED_CHANGE : 0);
    did->as_of_ms = model->sent->as_of_ms;
    bool has_other_time = sighting->is_feed && sighting->time_ms != did->as_of_ms;
    did->observed_ms = model_version(model) >= 8 && has_other_time ? sighting->time_ms : 0;
    did->quantity = command->quantity;
}

void imports_note_correction(struct model *model, const struct ledger_command *command)
{
    make_level(model, command)->flags |= model_version(model) >= 8 ? IMPORTED_CORRECTION : 0;
}

void imports_note_size(struct model *model, const struct ledger_command *command, int64_t change)
{
    struct import *import = imports_find(model, imports_tag(command));
    int64_t size = within_limit(llabs(change));
    if (size > import->largest.quantity) {
        import->largest = (struct want){state_text(model, command->sku),
                                        ledger_warehouse(command->warehouse), size, 0};
    }
}

void imports_note_pending(struct model *model, const struct ledger_command *command)
{
    if (command->import_id.len == 0) {
        return;
    }
    imports_begin(model, imports_tag(command));
    if (state_stock(model, command->sku, ledger_warehouse(command->warehouse)) != NULL) {
        struct imported_level *did = make_level(model, command);
        did->flags |= IMPORTED_CHANGE;
        did->quantity = (did->flags & IMPORTED_STOCK) != 0 ? did->quantity : command->quantity;
    }
}

/* Returns how many imports in a row have set the policy's current value, up to the limit. Returns
 * the limit if the value does not go back to an import that is still known. */
static int imports_with_value(const struct model *model, const struct ledger_command *command,
                              struct stock_record stock, int policy)
{
    int64_t value = *stock_policy(&stock, policy);
    int64_t tag = stock.policy_import[policy];
    int count = 0;
    for (int64_t earlier = value; earlier == value && count < LIMIT_POLICY_IMPORTS; count++) {
        const struct imported *level =
            imports_find_level(model, tag, command->sku, ledger_warehouse(command->warehouse));
        if (level == NULL || (level->did.flags & IMPORTED_POLICY << policy) == 0) {
            return LIMIT_POLICY_IMPORTS;
        }
        earlier = level->did.policies[policy];
        tag = level->did.policy_import[policy];
    }
    return count;
}

void imports_note_policies(struct model *model, const struct ledger_command *command,
                           struct stock_record before, struct stock_record *wanted)
{
    const bool is_named[] = {command->has_low_stock_threshold, command->has_safety_stock,
                             command->has_backorder_limit};
    int64_t tag = imports_tag(command);
    for (int i = 0; i < STOCK_POLICIES; i++) {
        const struct imported *level =
            imports_find_level(model, tag, command->sku, ledger_warehouse(command->warehouse));
        bool is_own = level != NULL && before.policy_import[i] == tag &&
                      (level->did.flags & IMPORTED_POLICY << i) != 0;
        if (!is_named[i] || is_own) {
            continue;
        }
        bool can_be_undone = *stock_policy(wanted, i) != *stock_policy(&before, i) ||
                             (model_version(model) >= 5 &&
                              imports_with_value(model, command, before, i) < LIMIT_POLICY_IMPORTS);
        wanted->policy_import[i] = can_be_undone ? tag : 0;
        if (wanted->policy_import[i] != 0) {
            struct imported_level *did = make_level(model, command);
            did->flags |= IMPORTED_POLICY << i;
            did->policies[i] = *stock_policy(&before, i);
            did->policy_import[i] = before.policy_import[i];
        }
    }
}

/* ---- undo ---- */

/* What the import with this tag did there, if it is undone too. */
static const struct imported_level *
undone_below(const struct model *model, const struct stock *stock, int64_t tag, int64_t flag)
{
    const struct imported *level = imports_find_level(model, tag, stock->sku, stock->warehouse);
    return level != NULL && is_undone(model, tag) && (level->did.flags & flag) != 0 ? &level->did
                                                                                    : NULL;
}

/* The stock level as it would be with only the movements from there on. */
static struct moved replay(const struct stock *stock, const struct imported_level *did)
{
    const struct stock_record *now = state_stock_now(stock);
    struct moved level = {
        .on_hand = now->on_hand, .damaged = now->damaged, .inspection = now->inspection};
    bool has_begun = false;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op == 0 || !observations_is_from(row, did->from)) {
            continue;
        }
        if (!has_begun) {
            level = (struct moved){.on_hand = row->on_hand_before,
                                   .damaged = row->damaged_before,
                                   .inspection = row->inspection_before};
            has_begun = true;
        }
        int64_t seen_ms = row->approved_by.len == 0 && did->before.basis_ms != 0
                              ? did->before.basis_ms
                              : did->before.time_ms;
        if (!observations_corrects(row)) {
            level.on_hand += row->on_hand_after - row->on_hand_before;
            level.on_hand -= row->occurred_ms != 0 && row->occurred_ms <= seen_ms
                                 ? observations_seen_change(row, did->before.net_of)
                                 : 0;
            level.damaged += row->damaged_after - row->damaged_before;
            level.inspection += row->inspection_after - row->inspection_before;
        }
    }
    return level;
}

/* The rule of version 4. undo.c has the later one. */
static enum ledger_verdict withdraw(struct model *model, const struct stock *stock,
                                    const struct imported *level, struct stock_record *wanted,
                                    struct moved *by)
{
    const struct imported_level *did = &level->did;
    bool had_revived = (did->flags & IMPORTED_REVIVAL) != 0;
    if (wanted->observed.import != level->tag) {
        return LEDGER_COUNT_STALE;
    }
    for (int depth = 0; depth < 16; depth++) {
        const struct imported_level *below =
            undone_below(model, stock, did->before.import, IMPORTED_STOCK);
        if (below == NULL || below->from.index > did->from.index ||
            (below->from.index == did->from.index && below->from.sub > did->from.sub)) {
            break;
        }
        did = below;
        had_revived = had_revived || (did->flags & IMPORTED_REVIVAL) != 0;
    }
    if (!observations_look_back(stock, did->from, &model->worked_lines)) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    struct moved would_be = replay(stock, did);
    if (would_be.on_hand > LIMIT_QUANTITY || wanted->on_hand - would_be.on_hand > LIMIT_QUANTITY) {
        return LEDGER_OVERFLOW;
    }
    wanted->observed = did->before;
    if (would_be.on_hand < 0) {
        wanted->observed.shortfall = -would_be.on_hand;
        wanted->observed.shortfall_ms = model->time_ms;
        would_be.on_hand = 0;
    }
    wanted->retired = wanted->retired || had_revived;
    int64_t inspection =
        would_be.inspection > wanted->inspection ? would_be.inspection : wanted->inspection;
    int64_t damaged = would_be.damaged > wanted->damaged ? would_be.damaged : wanted->damaged;
    inspection = inspection < would_be.on_hand ? inspection : would_be.on_hand;
    damaged = damaged < would_be.on_hand - inspection ? damaged : would_be.on_hand - inspection;
    by->on_hand = would_be.on_hand - wanted->on_hand;
    by->damaged = damaged - wanted->damaged;
    by->inspection = inspection - wanted->inspection;
    return LEDGER_OK;
}

static void restore_policies(const struct model *model, const struct stock *stock,
                             const struct imported *level, struct stock_record *wanted)
{
    for (int i = 0; i < STOCK_POLICIES; i++) {
        const struct imported_level *did =
            wanted->policy_import[i] == level->tag && (level->did.flags & IMPORTED_POLICY << i) != 0
                ? &level->did
                : NULL;
        for (int depth = 0; did != NULL && depth <= 16; depth++) {
            *stock_policy(wanted, i) = did->policies[i];
            wanted->policy_import[i] = did->policy_import[i];
            did = undone_below(model, stock, did->policy_import[i], IMPORTED_POLICY << i);
        }
    }
}

static struct withdrawn withdraw_level(struct model *model, const struct ledger_command *command,
                                       const struct imported *level)
{
    const struct stock *stock = state_stock(model, level->sku, level->warehouse);
    struct withdrawn withdrawn = {.verdict = LEDGER_OK, .stock = *state_stock_now(stock)};
    if ((level->did.flags & IMPORTED_STOCK) == 0) { /* it may have replaced a pending one */
        withdrawn.is_incomplete =
            (level->did.flags & IMPORTED_CHANGE) != 0 &&
            withdrawn.stock.observed.stale_ms >= stock_observed_ms(&withdrawn.stock);
    } else if (model_version(model) < 5) {
        withdrawn.verdict = withdraw(model, stock, level, &withdrawn.stock, &withdrawn.by);
    } else {
        withdrawn = undo_plan(model, level);
        limits_count_size(model, command, level->sku, level->warehouse, withdrawn.size);
        if (withdrawn.verdict == LEDGER_OK) {
            lots_undo(model, LEVEL_OF(level), &withdrawn);
        }
        undo_restore_feed_row(model, level, &withdrawn.oldest);
        /* A feed row that cannot be withdrawn at least stops making older feed rows stale. */
        struct stock_observed *observed = &withdrawn.stock.observed;
        if (withdrawn.verdict != LEDGER_OK && observed->newest_ms > observed->time_ms &&
            observed->newest_ms <= level->did.as_of_ms) {
            observed->newest_ms = greater(observed->basis_ms, level->did.before.newest_ms);
            observed->newest_ms *= observed->newest_ms > observed->time_ms;
        }
    }
    return withdrawn;
}

/* Returns the time that a row names and that the undo leaves without an observation, or 0. */
static int64_t release_time(struct model *model, const struct imported *level)
{
    const struct imported_level *did = &level->did;
    int64_t time_ms = feed_ms(did);
    int64_t named = did->flags & IMPORTED_NAMED;
    if (model_version(model) < 8 || time_ms == 0 ||
        (did->flags & (IMPORTED_STOCK | IMPORTED_CONFIRMED)) != IMPORTED_STOCK) {
        return 0;
    }
    for (int depth = 0; repeats_time(did); depth++) {
        struct imported *twin =
            imports_find_level(model, did->before.import, level->sku, level->warehouse);
        if (depth == 16 || twin == nullptr || twin->tag == level->tag ||
            (twin->did.flags & IMPORTED_STOCK) == 0 || feed_ms(&twin->did) != time_ms) {
            return 0;
        }
        if (!is_undone(model, twin->tag)) {
            twin->did.flags = (twin->did.flags | named) & ~IMPORTED_CONFIRMED;
            return 0;
        }
        did = &twin->did;
        named |= did->flags & IMPORTED_NAMED;
    }
    return named != 0 ? time_ms : 0;
}

/* The row of an undo names the time of the observation that remains. */
static void name_remaining(struct model *model, const struct imported *level, int64_t tag)
{
    struct imported *remaining = imports_find_level(model, tag, level->sku, level->warehouse);
    if (model_version(model) >= 8 && remaining != nullptr && tag != level->tag &&
        (remaining->did.flags & (IMPORTED_STOCK | IMPORTED_CHANGE)) == IMPORTED_STOCK) {
        remaining->did.flags |= IMPORTED_NAMED;
    }
}

static bool has_stated_mark(const struct model *model, const struct stock_record *now,
                            const struct imported_level *did, int mark)
{
    return was_stated_since(now, did, mark) &&
           (model_version(model) < 8 || now->observed.marks[mark].stated_ms <= feed_ms(did));
}

static void report_level(struct model *model, const struct imported *level,
                         const struct withdrawn *withdrawn, struct undo_totals *totals)
{
    const struct stock_record now = state_record(model, level->sku, level->warehouse);
    bool corrects = balance_has_row(withdrawn->by);
    bool has_stated_lots = now.observed.lots_ms != level->did.before.lots_ms &&
                           now.observed.lots_ms <= level->did.as_of_ms;
    bool still_counts = model_version(model) >= 5 &&
                        (stock_basis_ms(&now) <= level->did.as_of_ms || has_stated_lots ||
                         has_stated_mark(model, &now, &level->did, DAMAGED) ||
                         has_stated_mark(model, &now, &level->did, INSPECTION));
    bool has_failed = withdrawn->verdict != LEDGER_OK &&
                      (still_counts || (level->did.flags & IMPORTED_CHANGE) != 0);
    if (has_failed || withdrawn->is_incomplete) {
        *array_add(&model->failed) = (struct ledger_failed_line){
            level->sku, level->warehouse, greater(level->did.quantity, 0), now.on_hand,
            has_failed ? withdrawn->verdict : LEDGER_COUNT_STALE};
        totals->skipped++;
    } else {
        totals->restored += corrects || !is_unchanged_feed_row(&level->did);
    }
    if (model_version(model) < 5) {
        return;
    }
    if (corrects && !withdrawn->is_incomplete && conditions_sellable(&now) < now.reserved) {
        *array_add(&model->failed) =
            (struct ledger_failed_line){level->sku, level->warehouse, now.reserved,
                                        conditions_sellable(&now), LEDGER_INSUFFICIENT_STOCK};
    }
    if (withdrawn->by.on_hand != 0) {
        *array_add(&model->placed) =
            (struct ledger_line){level->sku, level->warehouse, withdrawn->by.on_hand};
    }
}

static void undo_level(struct model *model, const struct ledger_command *command,
                       const struct imported *level, struct undo_totals *totals)
{
    struct stock *stock = state_stock(model, level->sku, level->warehouse);
    const struct stock_record before = *state_stock_now(stock);
    struct stock_record restored = before;
    restore_policies(model, stock, level, &restored);
    model->worked_lines += 2;
    if (restored.backorder_limit > 0 && before.quota_count > 0) {
        *array_add(&model->failed) = (struct ledger_failed_line){
            level->sku, level->warehouse, greater(level->did.quantity, 0), before.on_hand,
            LEDGER_LIMIT_EXCEEDED};
        totals->skipped++;
        return;
    }
    const struct withdrawn withdrawn = withdraw_level(model, command, level);
    struct stock_record wanted = withdrawn.stock;
    struct moved by = withdrawn.by;
    by.occurred_ms = model->time_ms;
    by.details = (struct signed_details){.is_stored = true,
                                         .shortfall_before = before.observed.shortfall,
                                         .shortfall_after = wanted.observed.shortfall,
                                         .previous_basis_ms = stock_basis_ms(&wanted),
                                         .last_count_ms = wanted.observed.last_count_ms,
                                         .basis_terms = sightings_terms(model, &wanted.observed)};
    bool had_corrected = (level->did.flags & IMPORTED_CORRECTION) != 0;
    bool is_stale = withdrawn.verdict == LEDGER_COUNT_STALE;
    int64_t released_ms =
        is_stale || withdrawn.verdict == LEDGER_OK ? release_time(model, level) : 0;
    by.details.withdrawn_ms = is_stale && released_ms < stock_basis_ms(&wanted) ? released_ms : 0;
    if (is_stale && (had_corrected || by.details.withdrawn_ms != 0)) {
        by.details.basis_ms = stock_basis_ms(&wanted);
        const struct stock_observed *earlier = &level->did.before;
        by.report_ms = greater(earlier->time_ms,
                               had_corrected ? 0 : greater(earlier->basis_ms, earlier->skipped_ms));
    }
    bool corrects = ((had_corrected || released_ms != 0) && withdrawn.verdict == LEDGER_OK) ||
                    by.details.basis_ms != 0 || balance_has_row(by) ||
                    (model_version(model) >= 7 && details_change_shortfall(&by.details));
    bool retires = wanted.retired != before.retired;
    restore_policies(model, stock, level, &wanted);
    wanted.retired = before.retired;
    if (stock_has_same_policies(&wanted, &before)) {
        state_note_quietly(model, stock, &wanted);
    } else {
        state_edit_stock(model, stock, &wanted, command, corrects || retires);
    }
    if (retires) {
        wanted.retired = true;
        state_edit_stock(model, stock, &wanted, command, corrects);
    }
    if (by.on_hand != 0) { /* it overtakes the lines of a count of the old kind */
        struct stock_record now = *state_stock_now(stock);
        now.counted_ms = model->time_ms;
        now.counted_version = now.version + 1;
        state_note_quietly(model, stock, &now);
    }
    if (corrects) {
        name_remaining(model, level, wanted.observed.import);
        state_move(model, level->sku, level->warehouse, HISTORY_CORRECTION, by, (struct bytes){0},
                   command);
    } else {
        state_tell_alarm(model, stock, (struct bytes){0}, command);
        lots_refresh(model, LEVEL_OF(stock), command);
    }
    report_level(model, level, &withdrawn, totals);
}

void imports_show(const struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    const struct import *import = imports_find(model, imports_tag(command));
    if (command->kind == LEDGER_UNDO_IMPORT) {
        result->has_undo = result->verdict == LEDGER_OK;
        result->undo = import != NULL ? import->undo : (struct undo_totals){0};
    } else if (import != NULL && import->is_undone) {
        result->verdict = LEDGER_IMPORT_UNDONE;
    }
}

/* What the first command of an undo does before it turns to the stock levels. */
static void begin_undo(struct model *model, const struct ledger_command *command,
                       const struct import *import)
{
    const struct imported *level =
        imports_find_level(model, import->tag, import->largest.sku, import->largest.warehouse);
    if (limits_need_approval(model) && level != NULL && (level->did.flags & IMPORTED_STOCK) != 0) {
        limits_count_size(model, command, level->sku, level->warehouse,
                          undo_plan(model, level).size);
    }
    adjustments_withdraw(model, command->import_id);
}

/* The generator's imports are small enough for one command; the unit tests have larger ones. A dry
 * run does the same, and limits_judge takes it back. */
void imports_undo(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    struct import *import = imports_find(model, imports_tag(command));
    bool has_version_5 = model_version(model) >= 5;
    if (import == NULL && has_version_5 && adjustments_has_import(model, command->import_id)) {
        import = imports_begin(model, imports_tag(command));
    }
    model->placed.count = 0;
    if (import != NULL && !import->is_undone) {
        if (has_version_5 && command->sku.len == 0) {
            begin_undo(model, command, import);
        }
        uint32_t count = model->imported.count;
        struct imported *levels = memory_copy(model->imported.items, count * sizeof *levels);
        for (uint32_t i = 0; i < count; i++) {
            if (levels[i].tag == import->tag &&
                state_compare_keys(levels[i].sku, levels[i].warehouse, command->sku,
                                   ledger_warehouse(command->warehouse)) >= 0) {
                undo_level(model, command, &levels[i], &import->undo);
            }
        }
        free(levels);
        import->is_undone = true;
        import->undo.done = true;
    } else if (import != NULL && command->dry_run) {
        import->undo = (struct undo_totals){.done = true};
    }
    result->verdict = import != NULL ? LEDGER_OK : LEDGER_IMPORT_NOT_FOUND;
    result->placed_lines = model->placed.items;
    result->placed_line_count = model->placed.count;
    imports_show(model, command, result);
}
