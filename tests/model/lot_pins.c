/*
 * lot_pins.c - holds on particular lots.
 */
#include "lots.h"

static void change_pins(struct model *model, struct order_line *line, struct lot *lot,
                        int64_t change)
{
    if (change != 0) {
        lot->balance.pinned += change;
        lots_store_balance(model, LEVEL_OF(line), lot);
        lots_add(model, &line->lots, (struct lot_units){.lot = lot->id, .pinned = change});
    }
}

static void keep_pins(struct model *model, struct order_line *line, int64_t units)
{
    const struct bytes before = line->lots;
    struct shelf shelf = lots_load(model, LEVEL_OF(line), before);
    struct lot_units item;
    FOR_EACH_LOT (item, before) {
        units -= item.pinned;
        change_pins(model, line, lots_on(&shelf, item.lot), between(-item.pinned, units, 0));
    }
    lots_free(&shelf);
    if (units < 0) {
        line->lots = lots_without_zeros(model, line->lots);
        lots_refresh(model, LEVEL_OF(line), NULL);
    }
}

void lots_fit_pins(struct model *model, struct order_line *line)
{
    if (line->lots.len != 0) {
        keep_pins(model, line, waiting_part(line).held);
    }
}

struct bytes lots_replaced_pins(struct model *model, const struct ledger_command *command)
{
    const struct order_record *cart = state_order_now(state_order(model, command->replaces));
    struct bytes pins = NO_LOTS;
    struct lot_units pin;
    for (uint32_t i = 0; model_version(model) >= 6 && cart != NULL && i < cart->line_count; i++) {
        FOR_EACH_LOT (pin, cart->lines[i].lots) {
            pin.sku = cart->lines[i].sku;
            pin.warehouse = cart->lines[i].warehouse;
            lots_append(model, &pins, pin);
        }
    }
    return pins;
}

void lots_inherit_pins(struct model *model, struct bytes pins, struct order_line *line,
                       int64_t units)
{
    struct lot_units pin;
    FOR_EACH_LOT (pin, line->lots.len == 0 ? pins : NO_LOTS) {
        if (bytes_equal(pin.sku, line->sku) && pin.warehouse == line->warehouse) {
            struct shelf shelf = lots_load(model, LEVEL_OF(line), pins);
            change_pins(model, line, lots_on(&shelf, pin.lot), between(0, units, pin.pinned));
            units -= pin.pinned;
            lots_free(&shelf);
        }
    }
}

void lots_inherit_held_pins(struct model *model, const struct ledger_command *command,
                            struct bytes pins)
{
    uint32_t line_count = state_order_now(state_order(model, command->order_id))->line_count;
    struct order_line *lines = state_change_order(model, command->order_id, line_count)->lines;
    for (uint32_t i = 0; i < line_count; i++) {
        lots_inherit_pins(model, pins, &lines[i], waiting_part(&lines[i]).held);
    }
}

struct pinner {
    struct shelf shelf;
    const struct order_line *line;
    struct bytes before; /* the line's lots before the command */
    int64_t after_date;
};

static int64_t pinnable(const struct pinner *pinner, const struct lot *lot)
{
    int64_t units = lots_unmarked(lot) - lot->balance.pinned;
    bool is_too_early = pinner->after_date != 0 && lot->record.expires <= pinner->after_date;
    if (lots_is_short_dated(&pinner->shelf, lot)) { /* the line may keep what it had */
        units = lesser(units, lots_item(pinner->before, lot->id).pinned -
                                  lots_item(pinner->line->lots, lot->id).pinned);
    }
    return is_too_early || lots_is_blocked(&pinner->shelf, lot) ? 0 : greater(units, 0);
}

static void pin_earliest(struct model *model, const struct pinner *pinner, struct order_line *line,
                         int64_t units)
{
    int64_t missing = units;
    for (uint32_t i = 0; i < pinner->shelf.lots.count; i++) {
        struct lot *lot = &pinner->shelf.lots.items[i];
        int64_t pinned = lesser(missing, pinnable(pinner, lot));
        change_pins(model, line, lot, pinned);
        missing -= pinned;
    }
    if (missing != 0) {
        lots_refuse_units(model, LEVEL_OF(line), units, units - missing, LEDGER_INSUFFICIENT_STOCK);
    }
}

/* Returns whether the line has changed. */
static bool pin_line(struct model *model, const struct ledger_command *command,
                     struct order_line *line)
{
    const struct level level = LEVEL_OF(line);
    struct pinner pinner = {
        .line = line, .before = line->lots, .after_date = lots_read_date(command->expires_after)};
    int64_t held = waiting_part(line).held;
    struct bytes pins = NO_LOTS;
    struct lot_units item;
    keep_pins(model, line, 0);
    const struct bytes named = lots_take_named(model, command, level, level, held);
    pinner.shelf = lots_load(model, level, named);
    FOR_EACH_LOT (item, named) {
        struct lot *lot = lots_on(&pinner.shelf, item.lot);
        if (item.quantity > pinnable(&pinner, lot)) {
            lots_refuse_units(model, level, item.quantity, pinnable(&pinner, lot),
                              lots_is_blocked(&pinner.shelf, lot) ? LEDGER_LOT_BLOCKED
                                                                  : LEDGER_INSUFFICIENT_STOCK);
        }
        change_pins(model, line, lot, item.quantity);
    }
    if (pinner.after_date != 0) {
        pin_earliest(model, &pinner, line, held - lots_quantity(named));
    }
    lots_free(&pinner.shelf);
    lots_limit_list(model, level, line->lots);
    FOR_EACH_LOT (item, line->lots) {
        lots_append(model, &pins, (struct lot_units){.lot = item.lot, .pinned = item.pinned});
    }
    lots_report(model, level, lots_without_zeros(model, pins));
    return !bytes_equal(pinner.before, line->lots);
}

void lots_pin(struct model *model, const struct ledger_command *command,
              struct ledger_result *result)
{
    if (result->verdict != LEDGER_OK || !lots_are_used(command)) {
        return;
    }
    uint32_t line_count = state_order_now(state_order(model, command->order_id))->line_count;
    struct order_version *version = state_change_order(model, command->order_id, line_count);
    bool changes = false;
    wants_take(&model->wants, command->lines, command->line_count);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        bool has_lots = state_record(model, want->sku, want->warehouse).has_lots != 0;
        if (lots_named_for(model, LEVEL_OF(want)).len != 0 ||
            (has_lots && command->expires_after.len != 0)) {
            changes |= pin_line(
                model, command,
                state_order_line(&version->record, version->lines, want->sku, want->warehouse));
        }
    }
    lots_end_command(model, &(struct ledger_result){.verdict = LEDGER_OK}); /* even in a retry */
    if (changes && command->request_id.len != 0 && !requests_in_time(model, command)) {
        lots_refuse(model, (struct level){0}, LEDGER_REQUEST_EXPIRED);
    }
    result->replayed = result->replayed && !changes;
}
