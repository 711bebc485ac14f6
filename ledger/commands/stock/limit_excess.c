/*
 * limit_excess.c - sets the result of a command that was rolled back because it exceeds a limit.
 * See limits.h.
 *
 * If approvals are enabled, a stock command then waits for approval. A command on an order is
 * always refused, because approval can take days and an order service cannot wait that long.
 *
 * Units are "unmatched" if a command would add or remove them although no other movement and no
 * observation (a physical count or a SetStock) accounts for them.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "commands/command_lines.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/limits.h"
#include "commands/stock/stock.h"

/* Returns advice on how to resend a command that was refused for too many unmatched units. */
static const char *advice_on_unmatched(const struct ledger_command *command, int64_t change,
                                       bool has_lots)
{
    if (command->kind == LEDGER_RETURN_ORDER && command->lots.len != 0) {
        return "send it without lots or occurred_at, and then count the stock level by lot";
    }
    if (command->occurred_at_ms == 0 && command->condition <= LEDGER_SELLABLE &&
        !command->has_destination && has_lots) {
        return "count the stock level by lot, and send it again without discard";
    }
    /* The limit does not refuse a return for creating units. If a return has a positive excess, the
     * cause must therefore be that it would turn damaged or inspection units into sellable ones. */
    if (command->kind == LEDGER_RETURN_ORDER && command->has_destination && change > 0) {
        return "the sale took units that were not sellable, so return them as damaged or for "
               "inspection";
    }
    return "send it without occurred_at or a condition, and then count the stock level";
}

static void explain_refusal(struct ledger *ledger, const struct ledger_command *command,
                            const struct limit_excess *excess, struct stock_key level)
{
    int64_t units = llabs(excess->change);
    switch (excess->kind) {
    case EXCESS_NONE:
        assert(false);
        break;
    case EXCESS_SIZE:
        snprintf(ledger->message, sizeof ledger->message,
                 "discarding %" PRId64 " units of " STOCK_KEY_FORMAT
                 " exceeds the setting largest_adjustment (%" PRId64
                 "); return them as damaged, and then write them off with MarkStock",
                 units, STOCK_KEY_ARGUMENTS(level), excess->allowed);
        break;
    case EXCESS_UNBLOCKING:
        snprintf(ledger->message, sizeof ledger->message,
                 "unblocking %" PRId64 " units of " STOCK_KEY_FORMAT
                 " needs approval; return them to the warehouse that sold them, whose minimum "
                 "shelf life is longer, and then transfer them",
                 units, STOCK_KEY_ARGUMENTS(level));
        break;
    case EXCESS_UNMATCHED:
        snprintf(ledger->message, sizeof ledger->message,
                 "the command would %s %" PRId64 " units of " STOCK_KEY_FORMAT
                 " that no movement or observation accounts for (%" PRId64 " more are allowed); %s",
                 excess->change > 0 ? "add" : "remove", units, STOCK_KEY_ARGUMENTS(level),
                 excess->allowed,
                 advice_on_unmatched(command, excess->change,
                                     ledger_load_stock(ledger, level)->record.has_lots != 0));
        break;
    case EXCESS_HOLD:
        snprintf(ledger->message, sizeof ledger->message,
                 "only %" PRId64 " of the returned units of " STOCK_KEY_FORMAT
                 " can be held again, because the others would not become sellable; return them "
                 "without hold_again, or set force",
                 excess->allowed, STOCK_KEY_ARGUMENTS(level));
        break;
    }
}

static void refuse(struct ledger *ledger, const struct ledger_command *command,
                   struct stock_key level, struct ledger_result *result)
{
    const struct limit_excess *excess = &ledger->excess;
    result->verdict =
        excess->kind == EXCESS_HOLD ? LEDGER_INSUFFICIENT_STOCK : LEDGER_LIMIT_EXCEEDED;
    explain_refusal(ledger, command, excess, level);
    result->message = ledger->message;
    ledger_add_failed_line(ledger, result,
                           (struct ledger_failed_line){level.sku, level.warehouse,
                                                       llabs(excess->change), excess->allowed,
                                                       result->verdict});
}

void limits_wait_or_refuse(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct stock_key level;
    bool is_valid = ledger_key_read_stock(ledger_key_bytes(&ledger->excess.level), &level);
    assert(is_valid);
    (void)is_valid;
    if (command->order_id.len != 0 || !ledger_limits_effects(ledger)) {
        refuse(ledger, command, level, result);
        return;
    }
    struct stock_slot *slot = ledger_load_stock(ledger, level);
    result->verdict = ledger_check_pending(ledger, command, result);
    if (result->verdict == LEDGER_AWAITS_APPROVAL) {
        ledger_add_pending(ledger, command, slot, ledger->excess.change, result);
    }
    if (command->kind == LEDGER_MARK_STOCK || command->kind == LEDGER_ADJUST_STOCK) {
        ledger_result_stock(result, command, slot);
    }
}
