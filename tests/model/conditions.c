/*
 * conditions.c - damaged units and units in inspection: marking them, writing them off, and
 * receiving them.
 */
#include "base/limits.h"
#include "lots.h"
#include "state.h"

bool conditions_are_used(const struct ledger_command *command)
{
    return command->kind == LEDGER_MARK_STOCK || command->condition != 0 || command->discard ||
           command->has_destination || command->lost;
}

bool conditions_form_is_good(const struct ledger_command *command)
{
    enum ledger_condition from = command->from_condition;
    enum ledger_condition to = command->condition;
    bool is_marked = to == LEDGER_DAMAGED || to == LEDGER_INSPECTION;
    if (from > LEDGER_INSPECTION || to > LEDGER_INSPECTION || (command->discard && to != 0)) {
        return false;
    }
    if ((command->from_outside && from != 0) ||
        (command->expected_at_ms != 0 && from > LEDGER_SELLABLE)) {
        return false;
    }
    if (command->kind != LEDGER_MARK_STOCK) {
        return command->hold_again.len == 0 ||
               !(is_marked || command->discard || command->has_destination);
    }
    return command->quantity >= 1 && command->quantity <= LIMIT_QUANTITY &&
           (command->discard || to != 0) && (from != 0 || is_marked) && from != to;
}

bool conditions_same(const struct ledger_command *a, const struct ledger_command *b)
{
    return a->from_condition == b->from_condition && a->condition == b->condition &&
           a->discard == b->discard && a->lost == b->lost &&
           a->has_destination == b->has_destination && a->destination == b->destination &&
           (a->kind != LEDGER_MARK_STOCK || a->quantity == b->quantity);
}

int64_t conditions_unmarked(const struct stock_record *now)
{
    return now->on_hand - now->damaged - now->inspection;
}

int64_t conditions_sellable(const struct stock_record *now)
{
    return greater(conditions_unmarked(now) - now->blocked, 0);
}

int64_t conditions_holdable(const struct stock_record *now)
{
    return conditions_unmarked(now) - now->blocked - now->short_dated;
}

uint32_t conditions_destination(const struct ledger_command *command, uint32_t otherwise)
{
    return command->has_destination ? ledger_warehouse(command->destination) : otherwise;
}

void conditions_send(struct model *model, const struct ledger_command *command,
                     const struct want *want, struct departure *departure, struct bytes *lots)
{
    const struct moved by = {
        .on_hand = -want->quantity,
        .damaged = command->from_condition == LEDGER_DAMAGED ? -want->quantity : 0,
        .inspection = command->from_condition == LEDGER_INSPECTION ? -want->quantity : 0,
        .line_lots = lots,
    };
    arrivals_depart(model,
                    (struct booking){want->sku, want->warehouse, HISTORY_TRANSFER_OUT, by,
                                     command->transfer_id, command},
                    departure, 0, want->quantity);
}

static void write_mark(struct model *model, const struct ledger_command *command, struct moved by)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    struct stock_record now = state_record(model, command->sku, warehouse);
    if (command->discard) {
        limits_count_size(model, command, command->sku, warehouse, by.on_hand);
    }
    if (command->discard && now.observed.restorable_marks != 0) {
        now.observed.restorable_marks = 0;
        state_note_quietly(model, state_stock(model, command->sku, warehouse), &now);
    }
    state_move(model, command->sku, warehouse, command->discard ? HISTORY_WRITE_OFF : HISTORY_MARK,
               by, (struct bytes){0}, command);
}

static enum ledger_verdict mark(struct model *model, const struct ledger_command *command)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    const struct stock_record record = state_record(model, command->sku, warehouse);
    const struct stock_record *now = &record;
    /* The units may have arrived with a delivery that is not reported yet. */
    bool needs_no_units =
        model_version(model) >= 5 && command->force && command->occurred_at_ms != 0;
    if (now->version == 0 && !needs_no_units) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (command->discard && adjustments_is_too_large(model, command->quantity) &&
        !limits_need_approval(model) && command->approved_by.len == 0) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (needs_no_units && command->discard &&
        now->observed.shortfall + command->quantity > LIMIT_QUANTITY) {
        return LEDGER_OVERFLOW;
    }
    /* By condition; the first pile is the waste bin. */
    int64_t piles[] = {0, conditions_sellable(now), now->damaged, now->inspection};
    enum ledger_condition from =
        command->from_condition != 0 ? command->from_condition : LEDGER_SELLABLE;
    int64_t blocked = from == LEDGER_SELLABLE
                          ? lots_named_blocked(model, level_of_command(command), command->quantity)
                          : 0;
    piles[from] -= command->quantity - blocked;
    piles[command->condition] += command->quantity;
    bool is_gone =
        command->discard && from == LEDGER_SELLABLE &&
        observations_saw_leave(model, command, command->sku, warehouse, command->quantity);
    int64_t unshown = 0;
    if (from != LEDGER_SELLABLE) {
        const struct mark_state *state =
            &now->observed.marks[from == LEDGER_DAMAGED ? DAMAGED : INSPECTION];
        bool is_earlier =
            command->occurred_at_ms != 0 && command->occurred_at_ms <= now->observed.assumed_ms;
        unshown =
            (command->discard ? 0 : state->hidden) - (is_earlier ? lesser(state->assumed, 0) : 0);
    }
    if (piles[from] + unshown < 0 && !is_gone && !needs_no_units) {
        return LEDGER_INSUFFICIENT_STOCK;
    }
    if (from == LEDGER_SELLABLE && piles[from] < now->reserved && blocked < command->quantity &&
        !command->force && !is_gone) {
        return LEDGER_BELOW_RESERVED;
    }
    struct moved by = {.on_hand = -piles[0],
                       .damaged = piles[LEDGER_DAMAGED] - now->damaged,
                       .inspection = piles[LEDGER_INSPECTION] - now->inspection};
    write_mark(model, command, by);
    return LEDGER_OK;
}

void conditions_mark(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    result->verdict = mark(model, command);
    rules_show_stock(model, command, result);
}
