/*
 * transfer.c - Transfer: moves the lines to another warehouse immediately. Either all lines move,
 * or none does.
 *
 * Each line writes two consecutive history rows, and creates the destination's stock level if there
 * is none. A refusal lists every line whose stock level is missing, has too few units available, or
 * would overflow at the destination.
 *
 * The "departure" is the half of a transfer that takes the units from the source. The "arrival" is
 * the half that adds them to the destination.
 */
#include "commands/transfers/transfer.h"

#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/lots/named_lots.h"
#include "commands/stock/arrival.h"
#include "commands/stock/departure.h"
#include "commands/stock/movement.h"
#include "commands/stock/retirement.h"

static void check_source(struct ledger *ledger, const struct ledger_command *command,
                         struct summed_line *line)
{
    /* A transfer of unsellable units needs enough units in that condition. The enum values after
     * SELLABLE are DAMAGED and INSPECTION. */
    if (command->from_condition > LEDGER_SELLABLE) {
        ledger_check_line_available(line,
                                    condition_units(&line->stock->record, command->from_condition));
        return;
    }
    /* Use the same availability check as for an order. A transfer holds no units of its own. */
    ledger_check_line_replacing(line, (struct own_units){0});
    line->is_subject_to_quotas = line->stock->record.quota_count != 0;
    /* A line that lacks available units may still pass in two cases:
     * - The command names blocked or nearly expired lots that have the units.
     * - The transfer is backdated, and a later count or SetStock already reflects it. */
    ledger_allow_named_units(ledger, line);
    ledger_allow_observed_departure(ledger, command, line);
}

enum ledger_verdict ledger_check_departure(struct ledger *ledger,
                                           const struct ledger_command *command,
                                           struct line_set *lines, struct ledger_result *result)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    int64_t headroom = 0;
    /* Count the destination stock levels against the log entry's work limit. The sources are
     * already counted. */
    ledger_touch(ledger, lines->count);
    if (!command->from_outside) {
        ledger_load_stocks(ledger, lines);
        for (uint32_t i = 0; i < lines->count; i++) {
            check_source(ledger, command, &lines->items[i]);
        }
        ledger_force_lines(command, lines, false);
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        /* `headroom` is the number of units that the destination can still take without exceeding
         * LIMIT_QUANTITY. All lines of a SKU go to the same stock level, so they share it. */
        if (line_set_begins_sku(lines, i)) {
            const struct stock_record *target =
                &ledger_load_stock(ledger, (struct stock_key){line->sku, to})->record;
            headroom = LIMIT_QUANTITY - target->on_hand - target->incoming;
        }
        headroom = line_check_capacity(line, headroom);
    }
    return ledger_lines_verdict(ledger, lines, result);
}

struct departure ledger_post_departure(struct ledger *ledger, const struct ledger_command *command,
                                       const struct summed_line *line, struct bytes *lots)
{
    struct departure departure = {0};
    struct posting posting = {.stock = line->stock,
                              .op = HISTORY_TRANSFER_OUT,
                              .change.on_hand = -line->quantity,
                              .document = command->transfer_id,
                              .line_lots = lots,
                              .command = command};
    assert(line->reason == LEDGER_VERDICT_UNSPECIFIED);
    condition_add_units(&posting.change, command->from_condition, -line->quantity);
    if (ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        departure.first_ms = ledger_movement_ms(ledger, command, &line->stock->record);
        departure.last_ms = departure.first_ms;
        posting.departure = &departure;
    }
    ledger_post(ledger, &posting);
    departure_end(&departure, line->quantity);
    return departure;
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  const struct line_set *lines)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        assert(line->warehouse != to);
        legacy_inherit_retirement(ledger, command, STOCK_KEY_OF(line), to);
        struct bytes lots = {NULL, 0};
        struct departure departure = ledger_post_departure(ledger, command, line, &lots);
        const struct posting posting = {
            .stock = ledger_load_stock(ledger, (struct stock_key){line->sku, to}),
            .op = HISTORY_TRANSFER_IN,
            .line_lots = &lots,
            .change.on_hand = line->quantity,
            .command = command};
        ledger_post_arrival(ledger, (struct arrival){.posting = posting,
                                                     .condition = command->from_condition,
                                                     .departure = &departure,
                                                     .source = STOCK_KEY_OF(line),
                                                     .away = line->quantity});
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
