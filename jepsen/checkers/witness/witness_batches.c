/*
 * witness_batches.c - which refusals of an atomic Execute can't be judged from outside.
 *
 * Its commands are judged one after the other, each as if those before it were done. After a
 * refusal nothing of that is left. So a command that was refused, and that names an order or a
 * stock which one before it has changed, was refused by a state that nobody ever sees.
 */
#include "witness.h"

static bool names_order(const struct operation *command, uint32_t order)
{
    return order != NAME_NONE && (command->order == order || command->other == order);
}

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

/* Lines of a transfer that comes to its end say where it came from, and not where it goes. */
static bool tells_its_stocks(const struct operation *command)
{
    return command->asked_count > 0 && command->other == NAME_NONE &&
           command->function != FUNCTION_RECEIVE_TRANSFER;
}

/* May the one have changed what the other is judged by? */
static bool may_matter(const struct history *history, const struct operation *before,
                       const struct operation *command)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    if (!tells_its_stocks(before) || names_order(before, command->order) ||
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

/* The parts of a batch stand next to each other. */
void witness_batches(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *command = &history->operations.items[sorted[i]];
        if (command->batch == NAME_NONE || command->verdict == HF_OK ||
            command->verdict == HF_BATCH_REFUSED) {
            continue;
        }
        for (uint32_t k = i; k > 0; k--) {
            const struct operation *before = &history->operations.items[sorted[k - 1]];
            if (before->batch != command->batch || before->log_index != command->log_index) {
                break;
            }
            witness->entangled[sorted[i]] |= may_matter(history, before, command);
        }
    }
}
