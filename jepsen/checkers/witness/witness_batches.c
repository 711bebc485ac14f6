/*
 * witness_batches.c - finds out which refusals of a batch (an atomic Execute) cannot be checked.
 *
 * The ledger evaluates the commands of a batch in sequence, so each one sees the effects of those
 * before it. A refusal rolls all of them back. If the refused command names an order or a stock
 * level that an earlier command of the batch changed, the refusal was based on a state that no
 * client can observe.
 */
#include "witness.h"

static bool names_order(const struct operation *command, uint32_t order)
{
    return order != NAME_NONE && (command->order == order || command->other == order);
}

/* Returns whether the command names the stock level. The command's `asked_count` lines begin at
 * index `asked` of history.lines. They are followed by one copy for each source or destination
 * warehouse (`places`). */
static bool names_stock(const struct history *history, const struct operation *command,
                        uint32_t stock)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    for (uint32_t i = 0; i < count; i++) {
        if (history->lines.items[command->asked + i].stock == stock) {
            return true;
        }
    }
    return false;
}

/* Returns whether the command's lines list every stock level that it changes. The list is
 * incomplete in three cases:
 * - The command has no lines.
 * - It also changes a second order (`other`).
 * - It is a ReceiveTransfer, whose lines name the source and not the destination. */
static bool lists_all_stocks(const struct operation *command)
{
    return command->asked_count > 0 && command->other == NAME_NONE &&
           command->function != FUNCTION_RECEIVE_TRANSFER;
}

/* Returns whether the earlier command `before` may have changed state on which the verdict of
 * `command` depends. */
static bool may_matter(const struct history *history, const struct operation *before,
                       const struct operation *command)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    if (!lists_all_stocks(before) || names_order(before, command->order) ||
        names_order(before, command->other)) {
        return true;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (names_stock(history, before, history->lines.items[command->asked + i].stock)) {
            return true;
        }
    }
    return false;
}

/* Flags each such refusal in witness->uncheckable. The commands of one batch are adjacent in
 * `sorted`. */
void witness_batches(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *command = &history->operations.items[sorted[i]];
        /* Look only at the command that caused a batch to be refused. The other commands of that
         * batch have the verdict HF_BATCH_REFUSED. */
        if (command->batch == NAME_NONE || command->verdict == HF_OK ||
            command->verdict == HF_BATCH_REFUSED) {
            continue;
        }
        for (uint32_t k = i; k > 0; k--) {
            const struct operation *before = &history->operations.items[sorted[k - 1]];
            if (before->batch != command->batch || before->log_index != command->log_index) {
                break;
            }
            witness->uncheckable[sorted[i]] |= may_matter(history, before, command);
        }
    }
}
