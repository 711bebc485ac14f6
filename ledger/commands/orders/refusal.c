/*
 * refusal.c - RESERVE_FAILED history rows, which show demand that could not be met. They are
 * written only if the setting reserve_failed_events is on.
 *
 * A refused command writes one row, for the first line that lacked stock, with the requested and
 * available quantities from the result. With only one row, a refusal writes less data than a
 * successful order would. The refusal is also stored under its request id (idempotency.c), so a
 * retry gets the same result and writes no second row. These functions fail only on a storage
 * error.
 */
#include "commands/orders/refusal.h"

#include "commands/batch_member.h"
#include "commands/stock/posting.h"

/* Returns the failed line to record in the history, or NULL if there is none. */
static const struct ledger_failed_line *line_to_record(const struct ledger *ledger,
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

bool ledger_should_record_refusal(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct ledger_result *result)
{
    return result->failed_line_count != 0 && line_to_record(ledger, command, result) != NULL;
}

void ledger_record_order_refusal(struct ledger *ledger, const struct ledger_command *command,
                                 const struct ledger_result *result)
{
    if (ledger->state.settings.reserve_failed_events == 0) {
        return;
    }
    /* If `command` is a batch, `subject` is the refused command within it. */
    const struct ledger_command subject = ledger_command_of_result(ledger, command, result);
    const struct ledger_failed_line *line = line_to_record(ledger, &subject, result);
    if (line == NULL) {
        return;
    }
    struct stock_slot *stock = ledger_load_stock(ledger, STOCK_KEY_OF(line));
    /* The stock level no longer exists if a refused batch created it and was then rolled back. */
    if (stock->found) {
        ledger_record_refusal(ledger, stock, &subject, line);
    }
}
