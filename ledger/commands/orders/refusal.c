/*
 * refusal.c - RESERVE_FAILED: an order that can't have its goods leaves a row in the history, for
 * who wants to know what could not be sold. Only with the setting reserve_failed_events: else a
 * refusal leaves nothing.
 *
 * One row for a command, whatever its size: of the first line that lacked stock, with the numbers
 * that the answer has. So a refusal writes less than the order would have. It is kept under its
 * request id, too (repetition.c): a repetition gets the same answer, and leaves no second row.
 *
 * What can fail: the store.
 */
#include "commands/orders/refusal.h"

#include "commands/batch.h"
#include "commands/stock/posting.h"

/* NULL: there is nothing to tell. */
static const struct ledger_failed_line *line_to_tell(const struct ledger *ledger,
                                                     const struct ledger_command *command,
                                                     const struct ledger_result *result)
{
    bool is_order = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW;
    if (ledger->state.settings.reserve_failed_events == 0 || !is_order || result->replayed) {
        return NULL;
    }
    for (uint32_t i = 0; i < result->failed_line_count; i++) {
        if (result->failed_lines[i].reason == LEDGER_INSUFFICIENT_STOCK) {
            return &result->failed_lines[i];
        }
    }
    return NULL;
}

bool ledger_refusal_is_told(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result)
{
    return result->failed_line_count != 0 && line_to_tell(ledger, command, result) != NULL;
}

void ledger_tell_refusal(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result)
{
    if (ledger->state.settings.reserve_failed_events == 0) {
        return;
    }
    const struct ledger_command judged = ledger_judged_command(ledger, command, result);
    const struct ledger_failed_line *line = line_to_tell(ledger, &judged, result);
    if (line == NULL) {
        return;
    }
    struct stock_slot *stock = ledger_load_stock(ledger, STOCK_KEY_OF(line));
    if (stock->found) { /* a stock level that the batch created was undone with it */
        ledger_record_refusal(ledger, stock, &judged, line);
    }
}
