/*
 * generate_signed.c - adds the options of ledger version 5 to a command, and now and then a
 * combination of them that is malformed. See generator.h.
 */
#include "generator.h"

static int64_t steps_before(struct generator *g, int64_t time_ms, uint32_t steps)
{
    return time_ms - (below(g, steps) * g->shape.step_ms);
}

static void add_to_observation(struct generator *g, struct ledger_command *command)
{
    command->net_of_confirmed = command->net_of_confirmed || chance(g, 150);
    command->net_of_backordered = chance(g, 150);
    bool is_net_of_orders = command->net_of_confirmed || command->net_of_backordered;
    if (chance(g, is_net_of_orders ? 500 : 5)) {
        int64_t as_of_ms = command->as_of_ms != 0 ? command->as_of_ms : g->time_ms;
        command->orders_until_ms = steps_before(g, as_of_ms + g->shape.step_ms, 30);
    }
    if (chance(g, is_net_of_orders ? 200 : 5)) {
        command->quantity = -generator_units(g, below(g, 4));
    }
    command->has_damaged = chance(g, 100);
    command->damaged = command->has_damaged ? generator_units(g, below(g, 3)) : 0;
    command->has_inspection = chance(g, 80);
    command->inspection = command->has_inspection ? generator_units(g, below(g, 3)) : 0;
}

static void add_to_undo(struct generator *g, struct ledger_command *command)
{
    command->dry_run = chance(g, 250);
    if (chance(g, command->dry_run ? 300 : 10)) {
        command->sku = generator_sku(below(g, 3));
        command->warehouse = below(g, 3);
    }
}

static void add_to_settings(struct generator *g, struct ledger_command *command)
{
    command->has_keep_missing_marks = chance(g, 400);
    command->settings.keep_missing_marks = chance(g, 700);
    command->has_larger_deliveries_wait = chance(g, 400);
    command->settings.larger_deliveries_wait = chance(g, 700);
}

void generator_add_signed_options(struct generator *g, struct ledger_command *command)
{
    command->lacks_stock_role = chance(g, command->order_id.len != 0 ? 600 : 200);
    switch (command->kind) {
    case LEDGER_SET_STOCK:
        add_to_observation(g, command);
        break;
    case LEDGER_TRANSFER:
    case LEDGER_SHIP_TRANSFER:
        if (chance(g, command->from_outside ? 20 : 250)) {
            command->from_condition = (enum ledger_condition)(1 + below(g, 3));
        }
        command->force = chance(g, 400);
        break;
    case LEDGER_ADJUST_STOCK:
    case LEDGER_MARK_STOCK:
    case LEDGER_DEDUCT:
    case LEDGER_DEDUCT_NOW:
        command->force = chance(g, 350);
        break;
    case LEDGER_RESERVE:
        command->force = chance(g, command->confirm ? 400 : 5);
        break;
    case LEDGER_RETURN_ORDER:
        command->force = chance(g, command->hold_again.len != 0 ? 400 : 5);
        break;
    case LEDGER_UNDO_IMPORT:
        add_to_undo(g, command);
        break;
    case LEDGER_CHANGE_SETTINGS:
        add_to_settings(g, command);
        break;
    default:
        break;
    }
}

void generator_complete_import(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_COMPLETE_IMPORT;
    command->warehouse = below(g, 4);
    command->sku_prefix = chance(g, 300) ? generator_sku(below(g, 3)) : bytes_of(NULL, 0);
}

/* ---- for a command of an ordinary world ---- */

static bool takes_occurred_at(enum ledger_command_kind kind)
{
    const struct ledger_command_row *row = ledger_command_row(kind);
    return (row->fields & LEDGER_FIELD_SET(occurred_at)) != 0;
}

/* Turns some of the SetStocks into the other commands of an import, or into approvals. */
static void join_import(struct generator *g, struct ledger_command *command)
{
    const struct ledger_command other = {.request_id = command->request_id,
                                         .requested_at_ms = command->requested_at_ms,
                                         .actor = command->actor};
    uint32_t what = below(g, 10);
    if (what == 0) {
        *command = other;
        command->kind = LEDGER_APPROVE_ADJUSTMENT;
        command->adjustment = 1 + below(g, 10);
        return;
    }
    if (what == 1) {
        *command = other;
        command->kind = LEDGER_UNDO_IMPORT;
    } else if (what == 2) {
        *command = other;
        generator_complete_import(g, command);
    }
    if (what != 1 && chance(g, 900)) {
        command->as_of_ms = steps_before(g, g->time_ms, 20);
    }
    if (what < 8) {
        command->import_id = generator_text(g, "import", (g->recent_count / 200) + below(g, 3));
    }
}

void generator_report_late(struct generator *g, struct ledger_command *command)
{
    const struct random main_stream = g->random;
    g->random = g->late_random;
    if (chance(g, g->shape.late_chance)) {
        if (command->kind == LEDGER_SET_STOCK) {
            join_import(g, command);
        } else if (takes_occurred_at(command->kind) && chance(g, 700)) {
            command->occurred_at_ms = steps_before(g, g->time_ms, 20);
        }
        generator_add_signed_options(g, command);
    }
    g->late_random = g->random;
    g->random = main_stream;
}
