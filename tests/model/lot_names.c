/*
 * lot_names.c - matches the lots that a command names with its lines, and collects its result.
 */
#include <strings.h>

#include "lots.h"

/* ---- the result ---- */

bool lots_is_refused(const struct model *model)
{
    return model->lot_refusal.reason != LEDGER_VERDICT_UNSPECIFIED;
}

void lots_refuse_units(struct model *model, struct level level, int64_t requested,
                       int64_t available, enum ledger_verdict reason)
{
    if (!lots_is_refused(model)) {
        model->lot_refusal = (struct ledger_failed_line){
            state_text(model, level.sku), level.warehouse, requested, available, reason};
    }
}

void lots_refuse(struct model *model, struct level level, enum ledger_verdict reason)
{
    lots_refuse_units(model, level, 0, 0, reason);
}

void lots_limit_list(struct model *model, struct level level, struct bytes list)
{
    if (lots_length(list) > LIMIT_LISTED_LOTS) {
        lots_refuse(model, level, LEDGER_LIMIT_EXCEEDED);
    }
}

void lots_report(struct model *model, struct level level, struct bytes list)
{
    struct lot_units item;
    FOR_EACH_LOT (item, list) {
        item.sku = level.sku;
        item.warehouse = level.warehouse;
        lots_append(model, &model->reported_lots, item);
    }
}

/* ---- lots and lines ---- */

void lots_begin_command(struct model *model, const struct ledger_command *command)
{
    model->named_lots = command->kind != LEDGER_SET_STOCK ? command->lots : NO_LOTS;
    model->served_lines.count = 0;
    model->reported_lots = NO_LOTS;
    model->lot_refusal.reason = LEDGER_VERDICT_UNSPECIFIED;
}

static bool fits(const struct lot_units *named, struct level line)
{
    return (named->sku.len == 0 || bytes_equal(named->sku, line.sku)) &&
           (named->warehouse == 0 || named->warehouse == line.warehouse);
}

static bool has_line(const struct model *model, const struct lot_units *named)
{
    bool found = false;
    for (uint32_t i = 0; i < model->served_lines.count; i++) {
        found = found || fits(named, LEVEL_OF(&model->served_lines.items[i]));
    }
    return found;
}

void lots_end_command(struct model *model, const struct ledger_result *result)
{
    struct lot_units named;
    FOR_EACH_LOT (named, model->named_lots) {
        if (result->verdict == LEDGER_OK && !result->replayed && !has_line(model, &named)) {
            lots_refuse(model, (struct level){0}, LEDGER_LOT_CONFLICT);
        }
    }
}

struct bytes lots_named_for(struct model *model, struct level line)
{
    struct bytes list = NO_LOTS;
    struct lot_units named;
    FOR_EACH_LOT (named, model->named_lots) {
        if (fits(&named, line)) {
            lots_append(model, &list, named);
        }
    }
    return list;
}

/* Returns the units that a lot without a quantity gets, or -1 if the lots do not fit the line. */
static int64_t rest_of_line(const struct model *model, struct level line, int64_t units)
{
    struct lot_units named;
    uint32_t takers = 0;
    FOR_EACH_LOT (named, model->named_lots) {
        if (fits(&named, line)) {
            units -= named.quantity;
            takers += named.quantity == 0;
        }
    }
    return takers > 1 || units < takers ? -1 : units;
}

static struct bytes stem_of(struct bytes name)
{
    while (name.len > 0 && (name.data[0] == ' ' || name.data[0] == '0')) {
        name = bytes_of(name.data + 1, name.len - 1);
    }
    return bytes_trim(name);
}

static bool is_mistyped(const struct model *model, struct bytes sku, struct bytes name)
{
    const struct bytes stem = stem_of(name);
    for (uint32_t i = 0; i < model->lots.count; i++) {
        const struct known_lot *other = &model->lots.items[i];
        if (bytes_equal(other->sku, sku) && !bytes_equal(other->id, name) &&
            (other->record.is_provisional == 0 || lot_is_recalled(&other->record)) &&
            stem_of(other->id).len == stem.len &&
            strncasecmp((const char *)stem_of(other->id).data, (const char *)stem.data, stem.len) ==
                0) {
            return true;
        }
    }
    return !bytes_equal(bytes_trim(name), name);
}

/* Writes the name without separators and leading zeros, as a string. */
static void write_bare_name(struct bytes name, char bare[static LIMIT_LOT_BYTES + 1])
{
    size_t len = 0;
    for (size_t i = 0; i < name.len; i++) {
        char byte = (char)name.data[i];
        if (strchr(len == 0 ? "0 -_./" : " -_./", byte) == nullptr) {
            bare[len++] = byte;
        }
    }
    bare[len] = '\0';
}

static bool resembles_recalled(const struct model *model, struct bytes sku, struct bytes name)
{
    char ours[LIMIT_LOT_BYTES + 1];
    char theirs[LIMIT_LOT_BYTES + 1];
    write_bare_name(name, ours);
    for (uint32_t i = 0; i < model->lots.count; i++) {
        const struct known_lot *other = &model->lots.items[i];
        if (bytes_equal(other->sku, sku) && lot_is_recalled(&other->record)) {
            write_bare_name(other->id, theirs);
            if (strcasecmp(ours, theirs) == 0) {
                return true;
            }
        }
    }
    return false;
}

void lots_check_arriving_names(struct model *model, struct level level, struct bytes arriving)
{
    struct lot_units item;
    FOR_EACH_LOT (item, model_version(model) >= 8 ? arriving : NO_LOTS) {
        for (uint32_t i = 0; i < model->lots.count; i++) {
            const struct known_lot *lot = &model->lots.items[i];
            if (item.quantity > 0 && lot->record.is_provisional != 0 &&
                !lot_is_recalled(&lot->record) && bytes_equal(lot->sku, level.sku) &&
                bytes_equal(lot->id, item.lot) && resembles_recalled(model, level.sku, item.lot)) {
                lots_refuse(model, level, LEDGER_LOT_CONFLICT);
            }
        }
    }
}

void lots_introduce(struct model *model, const struct ledger_command *command, struct shelf *shelf,
                    const struct lot_units *named)
{
    struct lot *lot = lots_on(shelf, named->lot);
    bool finds_units = command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SUBMIT_COUNT ||
                       command->kind == LEDGER_RECEIVE_TRANSFER ||
                       (command->kind == LEDGER_ADJUST_STOCK && command->quantity > 0);
    bool is_first_receipt = finds_units && lot->record.is_provisional != 0;
    bool is_forced_return = command->kind == LEDGER_RETURN_ORDER && command->force;
    bool may_get_date = lot->record.expires == 0 && (lot->record.is_provisional != 0 ||
                                                     (model_version(model) >= 6 && finds_units));
    if (model_version(model) >= 6 &&
        (lot->exists ? is_first_receipt : finds_units || is_forced_return) &&
        (is_mistyped(model, shelf->level.sku, lot->id) ||
         (model_version(model) >= 8 && !lot_is_recalled(&lot->record) &&
          resembles_recalled(model, shelf->level.sku, lot->id)))) {
        lots_refuse(model, shelf->level, LEDGER_LOT_CONFLICT);
    }
    bool has_date = lot->exists && (named->expires == 0 || named->expires == lot->record.expires);
    if (has_date && !is_first_receipt) {
        return;
    }
    if (lot->exists ? !has_date && !may_get_date : !finds_units && !command->force) {
        lots_refuse(model, shelf->level, lot->exists ? LEDGER_LOT_CONFLICT : LEDGER_LOT_NOT_FOUND);
        return;
    }
    if (lot->record.expires == 0) {
        lots_set_date(&lot->record, named->expires, named->expires_ms);
    }
    lot->record.is_provisional = !finds_units && (named->expires == 0 || model_version(model) >= 8);
    lots_set_record(model, shelf, lot->id, lot->record);
}

struct bytes lots_take_named(struct model *model, const struct ledger_command *command,
                             struct level line, struct level level, int64_t units)
{
    const struct bytes named = lots_named_for(model, line);
    int64_t rest = command->kind == LEDGER_SUBMIT_COUNT ? lesser(units - lots_quantity(named), 0)
                                                        : rest_of_line(model, line, units);
    struct shelf shelf = lots_load(model, level, named);
    struct bytes taken = NO_LOTS;
    struct lot_units item;
    FOR_EACH_LOT (item, rest >= 0 ? named : NO_LOTS) {
        int64_t quantity = item.quantity != 0 ? item.quantity : rest;
        lots_add(model, &taken, (struct lot_units){.lot = item.lot, .quantity = quantity});
    }
    lots_limit_list(model, line, taken);
    FOR_EACH_LOT (item, named) {
        if (has_line(model, &item)) {
            lots_refuse(model, line, LEDGER_LOT_CONFLICT);
        }
        lots_introduce(model, command, &shelf, &item);
    }
    if (rest < 0) {
        lots_refuse(model, line, LEDGER_LOT_CONFLICT);
    }
    *array_add(&model->served_lines) = (struct ledger_line){line.sku, line.warehouse, units};
    /* Exchanging one mark for the other does not give a stock level its first lot. */
    bool exchanges_marks = command->kind == LEDGER_MARK_STOCK &&
                           command->from_condition > LEDGER_SELLABLE &&
                           command->condition > LEDGER_SELLABLE;
    if (shelf.stock.has_lots != 0 || !exchanges_marks) {
        lots_store_records(model, &shelf);
    }
    lots_free(&shelf);
    return lots_is_refused(model) ? NO_LOTS : taken;
}

/* ---- units that can leave only by name ---- */

/* Returns the lot's unmarked units that a line of this size names. */
static int64_t named_units(const struct model *model, const struct shelf *shelf,
                           const struct lot *lot, int64_t units)
{
    int64_t rest = rest_of_line(model, shelf->level, units);
    struct lot_units named;
    int64_t sum = 0;
    FOR_EACH_LOT (named, model->named_lots) {
        if (rest >= 0 && fits(&named, shelf->level) && bytes_equal(named.lot, lot->id)) {
            sum += named.quantity != 0 ? named.quantity : rest;
        }
    }
    return lesser(sum, lots_unmarked(lot));
}

int64_t lots_named_blocked(const struct model *model, struct level level, int64_t units)
{
    struct shelf shelf = lots_load(model, level, NO_LOTS);
    int64_t sum = 0;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot *lot = &shelf.lots.items[i];
        sum += lots_is_blocked(&shelf, lot) ? named_units(model, &shelf, lot, units) : 0;
    }
    lots_free(&shelf);
    return lesser(sum, conditions_unmarked(&shelf.stock));
}

enum ledger_verdict lots_allow_named(const struct model *model, const struct want *want,
                                     enum ledger_verdict reason, int64_t available)
{
    if (reason != LEDGER_INSUFFICIENT_STOCK || model->named_lots.len == 0 ||
        want->quantity > quotas_cap(model, want, 0)) {
        return reason;
    }
    struct shelf shelf = lots_load(model, LEVEL_OF(want), NO_LOTS);
    const struct stock_record *now = &shelf.stock;
    int64_t short_dated = 0;
    int64_t spare = conditions_holdable(now) - now->reserved - now->safety_stock -
                    now->backordered - now->quota_remaining;
    /* Short-dated lots that last as long as all named ones can take over their holds. */
    for (uint32_t i = shelf.lots.count; i > 0; i--) {
        const struct lot *lot = &shelf.lots.items[i - 1];
        if (lots_is_short_dated(&shelf, lot)) {
            int64_t named = named_units(model, &shelf, lot, want->quantity);
            spare += short_dated == 0 ? lots_unmarked(lot) - named : 0;
            short_dated += named;
        }
    }
    lots_free(&shelf);
    int64_t others =
        want->quantity - short_dated - lots_named_blocked(model, LEVEL_OF(want), want->quantity);
    return others > available || (short_dated != 0 && others > spare) ? reason : LEDGER_OK;
}
