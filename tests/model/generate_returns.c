/*
 * generate_returns.c - a shop whose orders ship in parts, and are cancelled and returned, and whose
 * SKUs are retired while their units still move. It passes ledger versions 1, 6 and 7 on the way.
 * The other generators seldom retire a SKU everywhere, or repeat a return after days.
 */
#include "generator.h"

enum { WAREHOUSES = 5, ROUNDS_PER_SKU = 24 };

static const int64_t day_ms = 86400000;

static void add(struct generator *g, struct sequence *sequence, struct ledger_command command)
{
    sequence_entry_add(generator_next_entry(g, sequence), command_pool_add(g->pool, &command));
}

/* Draws a command on the SKU of `line`, on its order, or on its transfer. */
static struct ledger_command draw_step(struct generator *g, const struct ledger_line *line)
{
    uint32_t other = 2 + below(g, WAREHOUSES - 1);
    struct ledger_command command = {.order_id = line->sku};
    switch (below(g, 14)) {
    case 10:
    case 11:
        return (struct ledger_command){.kind = LEDGER_SET_STOCK,
                                       .sku = line->sku,
                                       .warehouse = chance(g, 400) ? 1 : other,
                                       .quantity = below(g, 9),
                                       .as_of_ms = chance(g, 500) ? g->time_ms : 0,
                                       .import_id = chance(g, 600) ? line->sku : (struct bytes){0}};
    case 12:
        return (struct ledger_command){.kind = LEDGER_SHIP_TRANSFER,
                                       .lines = line,
                                       .line_count = 1,
                                       .to_warehouse = chance(g, 700) ? 2 : other,
                                       .from_outside = true};
    case 13:
        return chance(g, 300)
                   ? (struct ledger_command){.kind = LEDGER_UNDO_IMPORT, .import_id = line->sku}
                   : (struct ledger_command){.kind = LEDGER_RECEIVE_TRANSFER};
    case 0:
    case 1:
        return (struct ledger_command){
            .kind = LEDGER_RETIRE_SKU, .sku = line->sku, .warehouse = chance(g, 600) ? 1 : other};
    case 2:
        return (struct ledger_command){.kind =
                                           chance(g, 500) ? LEDGER_TRANSFER : LEDGER_SHIP_TRANSFER,
                                       .lines = line,
                                       .line_count = 1,
                                       .to_warehouse = other,
                                       .force = chance(g, 700)};
    case 3:
        return (struct ledger_command){
            .kind = LEDGER_RECEIVE_TRANSFER, .has_destination = true, .destination = other};
    case 4:
        command.kind = LEDGER_CANCEL;
        return command;
    case 5:
    case 6:
    case 7:
        command.kind = LEDGER_DEDUCT;
        command.force = chance(g, 500);
        break;
    default:
        command.kind = LEDGER_RETURN_ORDER;
        command.has_destination = chance(g, 800);
        command.destination = command.has_destination ? other : 0;
        command.lasting_id = chance(g, 700);
    }
    if (chance(g, 750)) {
        command.lines = line;
        command.line_count = 1;
    }
    return command;
}

static void trade_one_sku(struct generator *g, struct sequence *sequence, uint32_t number)
{
    const struct ledger_line unit = {command_pool_text(g->pool, generator_text(g, "sku", number)),
                                     1, 1};
    const struct ledger_line ordered = {unit.sku, 1, 4};
    add(g, sequence,
        (struct ledger_command){
            .kind = LEDGER_SET_STOCK, .request_id = unit.sku, .sku = unit.sku, .quantity = 9});
    add(g, sequence,
        (struct ledger_command){.kind = LEDGER_RESERVE,
                                .order_id = unit.sku,
                                .lines = &ordered,
                                .line_count = 1,
                                .confirm = chance(g, 700)});
    for (uint32_t round = 0; round < ROUNDS_PER_SKU; round++) {
        struct ledger_command command = draw_step(g, &unit);
        command.request_id = generator_text(g, "step", (number * ROUNDS_PER_SKU) + round);
        if (command.kind == LEDGER_SHIP_TRANSFER || command.kind == LEDGER_RECEIVE_TRANSFER) {
            command.transfer_id = unit.sku;
        }
        add(g, sequence, command);
        if (command.kind == LEDGER_RETURN_ORDER && chance(g, 300)) {
            g->time_ms += (chance(g, 900) ? 3 : 91) * day_ms;
            add(g, sequence, command);
        }
    }
}

void generator_make_returns(struct generator *g, struct sequence *sequence, uint32_t commands)
{
    g->shape = (struct shape){.step_ms = 1000, .reopen_chance = 50};
    for (uint32_t number = 0; sequence->count < commands / 2; number++) {
        if (number == 1 || number == 6 || number == 14) {
            uint16_t version = number == 1 ? 6 : number == 6 ? 7 : LEDGER_VERSION;
            add(g, sequence,
                (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = version});
        }
        trade_one_sku(g, sequence, number);
    }
}
