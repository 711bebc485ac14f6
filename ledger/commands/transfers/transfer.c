/*
 * transfer.c - Transfer: moves all lines to another warehouse at once, or none.
 *
 * Each line writes two consecutive history rows, and creates the destination's stock level if there
 * is none. A refusal lists every line whose stock level is missing, has too few units available, or
 * would overflow at the destination.
 */
#include "commands/transfers/transfer.h"

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/stock/observation.h"

enum ledger_verdict ledger_check_departure(struct ledger *ledger,
                                           const struct ledger_command *command,
                                           struct line_set *lines, struct stock_slot *sources,
                                           struct ledger_result *result)
{
    int64_t room = 0;
    ledger_touch(ledger, lines->count); /* the destinations; the sources were counted already */
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        if (line_set_begins_sku(lines, i)) {
            struct stock_slot target;
            ledger_load_stock(ledger, line->sku, ledger_warehouse(command->to_warehouse), &target);
            room = LIMIT_QUANTITY - target.record.on_hand - target.record.incoming;
        }
        if (!command->from_outside) {
            ledger_load_stock(ledger, line->sku, line->warehouse, &sources[i]);
            ledger_judge_free(line, &sources[i], (struct own_units){0});
            ledger_excuse_observed(ledger, command, line, &sources[i]);
        }
        room = line_check_room(line, room);
    }
    return ledger_lines_verdict(ledger, lines, result);
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  const struct line_set *lines, struct stock_slot *sources)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        const struct stock_change leaves = {
            .op = HISTORY_TRANSFER_OUT, .on_hand = -line->quantity, .command = command};
        const struct stock_change arrives = {
            .op = HISTORY_TRANSFER_IN, .on_hand = line->quantity, .command = command};
        struct stock_slot target;
        ledger_change_stock(ledger, line->sku, line->warehouse, &sources[i], &leaves);
        ledger_load_stock(ledger, line->sku, to, &target);
        ledger_change_stock(ledger, line->sku, to, &target, &arrives);
    }
}

void ledger_execute_transfer(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct line_set *lines = ledger_command_lines(ledger, command);
    struct stock_slot *sources = ledger_stock_slots(ledger, lines);
    result->verdict = ledger_check_departure(ledger, command, lines, sources, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command, lines, sources);
    }
}
