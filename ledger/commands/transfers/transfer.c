/*
 * transfer.c - Transfer: moves all lines to another warehouse at once, or none.
 *
 * Each line writes two consecutive history rows, and creates the destination's stock level if there
 * is none. A refusal lists every line whose stock level is missing, has too few units available, or
 * would overflow at the destination.
 */
#include "commands/transfers/transfer.h"

#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/stock/late_movement.h"

enum ledger_verdict ledger_check_departure(struct ledger *ledger,
                                           const struct ledger_command *command,
                                           struct line_set *lines, struct ledger_result *result)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    int64_t headroom = 0;
    /* Count the destinations as work of the entry. The sources are already counted. */
    ledger_touch(ledger, lines->count);
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        if (line_set_begins_sku(lines, i)) {
            const struct stock_record *target =
                &ledger_load_stock(ledger, (struct stock_key){line->sku, to})->record;
            headroom = LIMIT_QUANTITY - target->on_hand - target->incoming;
        }
        if (!command->from_outside) {
            line->stock = ledger_load_stock(ledger, STOCK_KEY_OF(line));
            ledger_check_line_replacing(line, (struct own_units){0});
            ledger_allow_observed_departure(ledger, command, line);
        }
        headroom = line_check_capacity(line, headroom);
    }
    return ledger_lines_verdict(ledger, lines, result);
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  const struct line_set *lines)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        assert(line->reason == LEDGER_VERDICT_UNSPECIFIED && line->warehouse != to);
        const struct posting departure = {.stock = line->stock,
                                          .op = HISTORY_TRANSFER_OUT,
                                          .change.on_hand = -line->quantity,
                                          .command = command};
        const struct posting arrival = {
            .stock = ledger_load_stock(ledger, (struct stock_key){line->sku, to}),
            .op = HISTORY_TRANSFER_IN,
            .change.on_hand = line->quantity,
            .command = command};
        ledger_post(ledger, &departure);
        ledger_post(ledger, &arrival);
    }
}

void ledger_execute_transfer(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct line_set *lines = ledger_command_lines(ledger, command);
    result->verdict = ledger_check_departure(ledger, command, lines, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command, lines);
    }
}
