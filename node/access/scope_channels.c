/*
 * scope_channels.c - decides whether a caller's grants for a sales channel apply to an order
 * command.
 *
 * The grants apply if every order that the command names belongs to that channel. A new order
 * belongs to the channel in the command.
 *
 * A command may also name an unknown order without creating it. That order has no channel yet, so a
 * grant for any channel is accepted. This lets a caller release an order whose Reserve may still
 * arrive. Such a release leaves a "tombstone", a placeholder record that has no channel either.
 */
#include "scope.h"

/* What the ledger has under an order id. */
struct named_order {
    bool exists;
    struct bytes channel; /* valid until the next read of the ledger */
};

static enum scope_answer read_order(struct scope_call *call, struct bytes order_id,
                                    struct named_order *named, struct error *error)
{
    struct order_record order;
    struct error why;
    bool found;
    *named = (struct named_order){0};
    if (call->ledger == NULL || !ledger_get_order(call->ledger, order_id, &order, &found, &why)) {
        return scope_unavailable(error);
    }
    *named = (struct named_order){found && !order.tombstone, order.terms.channel};
    return scope_charge_lines(call, order.line_count, error);
}

/* Returns the channel for which the command acts, which is empty if there is none. */
static struct bytes channel_of_command(const struct caller *caller, enum access_need need,
                                       const struct ledger_command *command,
                                       const struct named_order *order)
{
    const struct bytes none = {NULL, 0};
    if (order->exists) {
        return order->channel;
    }
    if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) {
        return command->channel;
    }
    /* The order does not exist, so the command can only leave a tombstone. A grant for any
     * channel allows that. Use the caller's first channel, unless the caller has the permission
     * without a channel. */
    return caller_may_touch_some(caller, need, none, 0) ? none : caller_first_channel(caller, need);
}

enum scope_answer scope_enter_channel(struct scope_call *call, enum access_need need,
                                      const struct ledger_command *command,
                                      struct caller **in_channel, bool *replaces_foreign,
                                      struct error *error)
{
    const struct caller *caller = call->caller;
    struct named_order order;
    *in_channel = NULL;
    *replaces_foreign = false;
    /* No channel grant is needed if the caller has the required permission (`need`) for all stock
     * levels. A command with `force` also requires the permission NEED_RECORD. */
    if (caller_may_all(caller, need) && (!command->force || caller_may_all(caller, NEED_RECORD))) {
        return SCOPE_WITHIN;
    }
    enum scope_answer answer = read_order(call, command->order_id, &order, error);
    if (answer != SCOPE_WITHIN) {
        return answer;
    }
    *in_channel = caller_in_channel(caller, need, channel_of_command(caller, need, command, &order),
                                    command->occurred_at_ms != 0);
    if (*in_channel == NULL || command->replaces.len == 0) {
        return SCOPE_WITHIN;
    }
    /* The replaced order must not belong to another channel. */
    answer = read_order(call, command->replaces, &order, error);
    *replaces_foreign =
        order.exists && !bytes_equal(order.channel, caller_channel_name(&(*in_channel)->channel));
    if (answer != SCOPE_WITHIN || *replaces_foreign) {
        caller_release(*in_channel);
        *in_channel = NULL;
    }
    return answer;
}
