/*
 * witness_orders.c - replays one order or transfer, and checks its responses against the model.
 *
 * A "world" is one possible past of the order. It consists of the order's state, the indeterminate
 * operations that have been executed, and the order's effects on stock levels so far. An operation
 * is "indeterminate" if it may have been executed at an unknown log position
 * (operation_is_indeterminate).
 *
 * The replay starts with a single world, in which the order does not exist, and processes the
 * responses in the order of their log positions, which are called "keys". Before each response, it
 * adds a world for every indeterminate operation or expiry that may have happened by then. It then
 * discards the worlds that would have produced a different response. If none remains, the history
 * is invalid. At the end, an effect is certain only if all remaining worlds have it.
 *
 * A command's "second order" is the order in its `other` field. That is either the order that it
 * replaces, or the new order that holds its returned units. Such a command is replayed once for
 * each of its two orders.
 *
 * An order without indeterminate operations or possible expiries has one world throughout. If the
 * limit ORDER_WORLDS forces a world to be dropped, the verdict is unknown.
 */
#include <stdlib.h>

#include "linearizability/order_worlds.h"

static const struct operation *operation_at(const struct orders *orders, uint32_t at)
{
    return &orders->history->operations.items[at];
}

/* Returns an arbitrary operation of the order, for use in a report. */
static uint32_t any_operation(const struct orders *orders)
{
    return orders->indeterminate_count > 0 ? orders->indeterminate[0] : orders->answers[0];
}

/* Returns the bit that stands for the command's request id in world.done and world.refused. Returns
 * 0 if the request id is not tracked. */
static uint64_t request_bit(struct orders *orders, const struct operation *command)
{
    if (!command_needs_request(command) || command->request == NAME_NONE) {
        return 0;
    }
    for (uint32_t i = 0; i < orders->request_count; i++) {
        if (orders->requests[i] == command->request) {
            return UINT64_C(1) << i;
        }
    }
    if (orders->request_count == ORDER_INDETERMINATE) {
        orders->dropped = true;
        return 0;
    }
    orders->requests[orders->request_count] = command->request;
    return UINT64_C(1) << orders->request_count++;
}

/* Updates the expiry times for a newly granted command that creates or extends a hold. The hold
 * lasts at least as long as the requested TTL. */
static void set_expiry(const struct orders *orders, struct world *world,
                       const struct operation *reserve)
{
    const struct check_options *options = orders->witness->options;
    int64_t ttl_ms = reserve->number != 0 ? reserve->number : options->default_ttl_ms;
    bool holds = reserve->function == FUNCTION_RESERVE || reserve->function == FUNCTION_EXTEND ||
                 reserve->function == FUNCTION_RETURN_ORDER;
    /* The default TTL applies only if no expiry time is set yet. expires_ns is the earliest time
     * at which the hold can expire, allowing for a ledger clock that runs ahead. due_ns is the
     * best estimate of that time. */
    if (holds && (world->expires_ns == 0 || reserve->number != 0)) {
        int64_t expires_ns =
            reserve->invoked_ns + (ttl_ms - options->expiry_slack_ms) * INT64_C(1000000);
        int64_t due_ns = orders->witness->stamps_ns[reserve - orders->history->operations.items] +
                         ttl_ms * INT64_C(1000000);
        if (expires_ns < 1) {
            expires_ns = 1; /* 0 means that no expiry time is set */
        }
        if (expires_ns > world->expires_ns) {
            world->expires_ns = expires_ns;
        }
        if (due_ns > world->due_ns) {
            world->due_ns = due_ns;
        }
    }
}

/* ---- applying a command to the current order ---- */

/* Returns whether units of the order may be missing from stock because of backorders or counts. */
static bool may_lack_stock(const struct orders *orders, const struct order_state *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (!stock_is_determined_by_commands(&orders->witness->stocks[order->lines[i].stock])) {
            return true;
        }
    }
    return false;
}

/* Applies the command to `order`, and stores the model's answer and effects. Returns false if
 * the model's limits are exceeded, which is not a refusal. answer->on_stock means that the
 * command may also be refused for lack of stock. */
static bool apply(const struct orders *orders, struct order_state *order,
                  const struct operation *command, uint32_t choice, struct order_answer *answer,
                  struct order_effects *effects)
{
    if (orders_is_second_order(orders, command)) {
        return order_apply_other(order, orders->history, command, answer, effects);
    }
    if (function_is_transfer((enum event_function)command->function)) {
        return transfer_apply(order, orders->history, command, answer, effects);
    }
    bool fits = order_apply_choice(order, orders->history, command, choice, answer, effects);
    answer->on_stock |= command->function == FUNCTION_DEDUCT && may_lack_stock(orders, order);
    return fits;
}

/* Returns whether the verdict is independent of the order's state. */
static bool is_independent_of_order(int verdict)
{
    return verdict == HF_IDEMPOTENCY_MISMATCH || verdict == HF_REQUEST_EXPIRED ||
           verdict == HF_LIMIT_EXCEEDED || verdict == HF_OVERFLOW ||
           verdict == HF_WAREHOUSE_NOT_FOUND || verdict == HF_MALFORMED_COMMAND;
}

/* Returns whether the command's second order can explain the refusal. An order with sold units
 * cannot be replaced, and an existing order cannot hold returned units. The replay of the second
 * order checks such a refusal. */
static bool is_refused_for_other(const struct operation *command)
{
    return command->other != NAME_NONE &&
           command->verdict ==
               (command->function == FUNCTION_RETURN_ORDER ? HF_ALREADY_EXISTS : HF_ORDER_DEDUCTED);
}

/* Returns whether the command's refusal is consistent with the model's answer `expected`. `state`
 * is the order's state before the command. A refusal for lack of stock is consistent whenever the
 * answer depends on stock. */
static bool refusal_matches(const struct operation *command, const struct order_answer *expected,
                            uint8_t state)
{
    if (is_refused_for_other(command) && expected->verdict == HF_OK) {
        return command->state == HF_STATE_NONE || command->state == state;
    }
    if (orders_is_stock_refusal(command->verdict)) {
        return expected->on_stock && (command->state == HF_STATE_NONE || command->state == state);
    }
    return command->verdict == expected->verdict && command->verdict != HF_OK &&
           (command->state == HF_STATE_NONE || command->state == expected->state) &&
           order_answer_matches_existed(expected, command);
}

/* ---- indeterminate operations and expiries ---- */

/* Adds the worlds in which the indeterminate operation `candidate` was executed between the keys
 * `before` and `key`. `choice` selects its source warehouses. */
static void try_choice(struct orders *orders, const struct world *world, uint32_t candidate,
                       uint32_t choice, uint64_t before, uint64_t key)
{
    struct world tried;
    struct order_answer answer;
    struct order_effects effects;
    uint32_t at = orders->indeterminate[candidate];
    const struct operation *command = operation_at(orders, at);
    /* The operation can have taken effect only after this key. */
    uint64_t floor = orders->witness->floors[at];
    uint64_t request = request_bit(orders, command);
    order_world_copy(&tried, world);
    tried.used |= UINT64_C(1) << candidate;
    if (!apply(orders, &tried.order, command, choice, &answer, &effects)) {
        orders->dropped = true;
        return;
    }
    /* The command may have been granted. That needs a new world only if it changes the order or
     * uses up a request id. */
    if (answer.verdict == HF_OK && (!answer.replayed || answer.is_first || request != 0)) {
        struct world granted;
        order_world_copy(&granted, &tried);
        granted.done |= request;
        set_expiry(orders, &granted, command);
        orders_add_effects(orders, &granted, &effects, at, before > floor ? before : floor, key,
                           false);
        orders_add_world(orders, &granted);
    }
    /* The command may also have been refused: by the order, for lack of stock, with its batch, or
     * because of its second order. A refusal leaves a trace only if it uses up a request id. */
    if (request != 0 && (answer.verdict != HF_OK || answer.on_stock ||
                         command->batch != NAME_NONE || command->other != NAME_NONE)) {
        order_world_copy(&tried, world);
        tried.used |= UINT64_C(1) << candidate;
        tried.refused |= request;
        orders_add_world(orders, &tried);
    }
}

/* Tries the indeterminate operation `candidate` with every choice of sources. It is skipped in
 * these cases, listed as they appear in the condition below:
 * - The world has already executed it (world->used), or stored its refusal (world->kept).
 * - It was invoked too late to precede `key`.
 * - Its request id is used up.
 * - It has a response that precedes `key`.
 * - It was refused, and the current order is only its second order. */
static void try_indeterminate(struct orders *orders, const struct world *world, uint32_t candidate,
                              uint64_t before, uint64_t key)
{
    uint32_t at = orders->indeterminate[candidate];
    const struct operation *command = operation_at(orders, at);
    if (((world->used | world->kept) >> candidate & 1) != 0 ||
        (key != KEY_NEVER && orders->witness->floors[at] >= key) ||
        ((world->done | world->refused) & request_bit(orders, command)) != 0 ||
        (operation_answered(command) &&
         (key > key_of(command) ||
          (command->verdict != HF_OK && orders_is_second_order(orders, command))))) {
        return;
    }
    uint32_t choices = order_source_choices(command);
    /* 0 means that there are too many choices to try. */
    orders->dropped |= choices == 0;
    for (uint32_t choice = 0; choice < choices; choice++) {
        try_choice(orders, world, candidate, choice, before, key);
    }
}

/* Adds a world in which an earlier attempt of the call was refused and its response was lost. The
 * final attempt replays that refusal, so no attempt in between can be granted. */
static void try_refusal(struct orders *orders, const struct world *world, uint32_t candidate,
                        uint64_t key)
{
    struct world tried;
    struct order_answer answer;
    struct order_effects effects;
    uint32_t at = orders->indeterminate[candidate];
    const struct operation *command = operation_at(orders, at);
    if (!command_replays_refusal(command) || orders_is_second_order(orders, command) ||
        (world->kept >> candidate & 1) != 0 || orders->witness->floors[at] >= key ||
        key > key_of(command)) {
        return;
    }
    order_world_copy(&tried, world);
    if (!apply(orders, &tried.order, command, 0, &answer, &effects)) {
        orders->dropped = true;
        return;
    }
    if (refusal_matches(command, &answer, order_reported_state(&world->order))) {
        order_world_copy(&tried, world);
        tried.kept |= UINT64_C(1) << candidate;
        orders_add_world(orders, &tried);
    }
}

static void try_expiry(struct orders *orders, const struct world *world, uint64_t before,
                       uint64_t key)
{
    struct world tried;
    struct order_effects effects;
    if (world->order.state != HF_STATE_ACTIVE) {
        return;
    }
    uint64_t floor = witness_key_at_time(orders->witness, world->expires_ns);
    if (floor == KEY_NEVER || floor >= key) {
        return;
    }
    order_world_copy(&tried, world);
    order_expire(&tried.order, &effects);
    orders_add_effects(orders, &tried, &effects, any_operation(orders),
                       before > floor ? before : floor, key, true);
    orders_add_world(orders, &tried);
}

/* Adds a world for everything that may have happened between the keys `before` and `key`. The loop
 * also expands the worlds that it adds. */
static void expand_worlds(struct orders *orders, uint64_t before, uint64_t key)
{
    for (uint32_t i = 0; i < orders->count; i++) {
        struct world world;
        order_world_copy(&world, &orders->worlds[i]);
        for (uint32_t candidate = 0; candidate < orders->indeterminate_count; candidate++) {
            try_indeterminate(orders, &world, candidate, before, key);
            try_refusal(orders, &world, candidate, key);
        }
        try_expiry(orders, &world, before, key);
    }
}

/* ---- responses ---- */

/* Returns whether the operation `at` is in `bits`, which has one bit for each of the order's
 * indeterminate operations. */
static bool is_among(const struct orders *orders, uint64_t bits, uint32_t at)
{
    for (uint32_t candidate = 0; candidate < orders->indeterminate_count; candidate++) {
        if (orders->indeterminate[candidate] == at) {
            return (bits >> candidate & 1) != 0;
        }
    }
    return false;
}

/* Stores the new order state and the effects of a newly granted command in the world. */
static void record_granted(struct orders *orders, struct world *world, uint32_t at,
                           const struct order_state *order, const struct order_effects *effects)
{
    uint64_t key = key_of(operation_at(orders, at));
    order_copy(&world->order, order);
    set_expiry(orders, world, operation_at(orders, at));
    orders_add_effects(orders, world, effects, at, key, key, false);
}

/* Works like accepts_command, for a command that names the order being replayed as its second
 * order. Only the effect on this second order is checked. A refusal other than HF_ALREADY_EXISTS is
 * checked in the replay of the command's own order. */
static bool accepts_as_second_order(struct orders *orders, struct world *world, uint32_t at,
                                    struct order_answer *expected)
{
    const struct operation *command = operation_at(orders, at);
    struct order_effects effects;
    struct order_state order;
    *expected = (struct order_answer){.verdict = 0};
    if (command->replayed || orders->witness->uncheckable[at] ||
        (command->verdict != HF_OK && command->verdict != HF_ALREADY_EXISTS)) {
        return true;
    }
    order_copy(&order, &world->order);
    if (!apply(orders, &order, command, 0, expected, &effects)) {
        orders->dropped = true;
        return false;
    }
    expected->state = order_reported_state(&world->order);
    if (command->verdict != expected->verdict || is_among(orders, world->used, at)) {
        return false;
    }
    if (expected->verdict == HF_OK) {
        record_granted(orders, world, at, &order, &effects);
    }
    return true;
}

/* Applies the command to the world. Returns whether the model reproduces its response, and stores
 * the model's answer in `expected`. */
static bool accepts_command(struct orders *orders, struct world *world, uint32_t at,
                            struct order_answer *expected)
{
    const struct operation *command = operation_at(orders, at);
    struct order_effects effects;
    uint64_t request = request_bit(orders, command);
    uint8_t state = order_reported_state(&world->order);
    *expected = (struct order_answer){.verdict = 0};
    if (is_independent_of_order(command->verdict)) {
        return true;
    }
    if (command_replays_refusal(command)) {
        return is_among(orders, world->kept, at);
    }
    /* The request id is already used, so the response must replay the earlier outcome: OK if it
     * was granted, and any refusal otherwise. */
    if (((world->done | world->refused) & request) != 0) {
        expected->verdict = (world->done & request) != 0 ? HF_OK : 0;
        expected->replayed = true;
        return command->replayed && (command->verdict == HF_OK) == ((world->done & request) != 0);
    }
    /* A refusal within a batch cannot be compared with the model, but it uses up the request id. */
    if (command->verdict == HF_BATCH_REFUSED || orders->witness->uncheckable[at]) {
        world->refused |= request;
        return !command->replayed;
    }
    struct order_state order;
    order_copy(&order, &world->order);
    if (!apply(orders, &order, command, 0, expected, &effects)) {
        orders->dropped = true;
        return false;
    }
    if (!order_answer_matches_replayed(expected, command)) {
        return false;
    }
    if (command->verdict != HF_OK) {
        world->refused |= request;
        return refusal_matches(command, expected, state);
    }
    if (expected->verdict != HF_OK ||
        (command->state != HF_STATE_NONE && command->state != expected->state) ||
        !order_answer_matches_existed(expected, command)) {
        return false;
    }
    world->done |= request;
    if (!expected->replayed || expected->is_first) {
        record_granted(orders, world, at, &order, &effects);
    }
    return true;
}

static bool accepts(struct orders *orders, struct world *world, uint32_t at,
                    struct order_answer *expected)
{
    const struct operation *operation = operation_at(orders, at);
    if (operation->function == FUNCTION_READ_ORDER) {
        *expected = (struct order_answer){.state = order_reported_state(&world->order)};
        return order_matches(&world->order, orders->history, operation);
    }
    if (orders_is_second_order(orders, operation)) {
        return accepts_as_second_order(orders, world, at, expected);
    }
    return accepts_command(orders, world, at, expected);
}

/* Reports that no world agrees with the response orders->answers[position]. `expected` is the
 * answer that the first world expected. */
static void report_mismatch(struct orders *orders, uint32_t position,
                            const struct order_answer *expected)
{
    struct check *check = orders->witness->check;
    uint32_t at = orders->answers[position];
    uint32_t before = position > 0 ? orders->answers[position - 1] : NAME_NONE;
    const struct operation *operation = operation_at(orders, at);
    if (orders->dropped) {
        check_unknown(check, CHECK_NAMES(at), "the order has too many possible pasts to check");
    } else if (operation->function == FUNCTION_READ_ORDER) {
        check_invalid(check, CHECK_NAMES(at, before),
                      "the order does not match the log before this read (%s, or other units; the "
                      "model has %s)",
                      operation->verdict == HF_OK ? event_state_name(operation->state)
                                                  : "not found",
                      event_state_name(expected->state));
    } else if (expected->replayed != operation->replayed) {
        check_invalid(check, CHECK_NAMES(at, before),
                      expected->replayed
                          ? "executed twice: the command had already been applied to the order"
                          : "reported as replayed, but no earlier command matches");
    } else {
        check_invalid(check, CHECK_NAMES(at, before),
                      "the verdict is %s, state %s; by the log before it, it must be %s, state %s",
                      event_verdict_name(operation->verdict), event_state_name(operation->state),
                      event_verdict_name(expected->verdict), event_state_name(expected->state));
    }
}

/* Returns whether `expired` is the world `active` plus an expiry just before `key`. */
static bool is_expired_version_of(const struct orders *orders, const struct world *expired,
                                  const struct world *active, uint64_t key)
{
    /* Effects form a linked list, newest first. Skip those of the expiry. The rest must be the
     * list of `active`. */
    uint32_t at = expired->effects;
    while (at != NO_NODE && at != active->effects && orders->nodes.items[at].effect.expiry &&
           orders->nodes.items[at].effect.until == key) {
        at = orders->nodes.items[at].next;
    }
    return expired->order.state == HF_STATE_EXPIRED && active->order.state == HF_STATE_ACTIVE &&
           at == active->effects;
}

/*
 * Returns whether the world orders->next[candidate] is redundant after a Deduct with `reacquire`.
 *
 * Such a Deduct leaves the same order and the same stock levels whether the hold was still active
 * or had just expired. If two worlds differed only in that expiry, the one with the active hold is
 * redundant. It must be removed, because an effect is certain only if all worlds have it. The two
 * worlds record the deduction as different effects, so neither effect would be certain. The replay
 * of the stock levels would then accept a history with no deduction at all.
 */
static bool is_redundant_world(const struct orders *orders, const uint32_t *origins, uint32_t kept,
                               uint32_t candidate, uint32_t at)
{
    const struct operation *command = operation_at(orders, at);
    const struct world *world = &orders->next[candidate];
    if (command->function != FUNCTION_DEDUCT || !command->reacquire || command->replayed ||
        command->verdict != HF_OK) {
        return false;
    }
    for (uint32_t i = 0; i < kept; i++) {
        const struct world *other = &orders->next[i];
        /* `origins` maps each of the `kept` worlds in orders->next to the world that it was before
         * the Deduct. Look for a world that had just expired, and that is now equal to this one. */
        if (is_expired_version_of(orders, &orders->worlds[origins[i]],
                                  &orders->worlds[origins[candidate]], key_of(command)) &&
            other->used == world->used && other->kept == world->kept &&
            other->done == world->done && other->refused == world->refused &&
            order_states_equal(&other->order, &world->order)) {
            return true;
        }
    }
    return false;
}

static bool replay_answers(struct orders *orders)
{
    uint32_t origins[ORDER_WORLDS]; /* index in orders->worlds of each entry of orders->next */
    bool redundant[ORDER_WORLDS];
    uint64_t before = 0;
    for (uint32_t position = 0; position < orders->answer_count; position++) {
        uint32_t at = orders->answers[position];
        uint64_t key = key_of(operation_at(orders, at));
        struct order_answer expected;
        struct order_answer first = {0};
        uint32_t kept = 0;
        /* Nothing can happen between two reads that have the same key. */
        if (key != before) {
            expand_worlds(orders, before, key);
        }
        for (uint32_t i = 0; i < orders->count; i++) {
            order_world_copy(&orders->next[kept], &orders->worlds[i]);
            if (accepts(orders, &orders->next[kept], at, &expected)) {
                origins[kept++] = i;
            }
            if (i == 0) {
                first = expected;
            }
        }
        if (kept == 0) {
            report_mismatch(orders, position, &first);
            return false;
        }
        for (uint32_t i = 0; i < kept; i++) {
            redundant[i] = is_redundant_world(orders, origins, kept, i, at);
        }
        orders->count = 0;
        for (uint32_t i = 0; i < kept; i++) {
            if (!redundant[i]) {
                orders_add_world(orders, &orders->next[i]);
            }
        }
        orders_add_facts(orders, at);
        before = key;
    }
    expand_worlds(orders, before, KEY_NEVER);
    return true;
}

void orders_replay(struct orders *orders)
{
    orders->count = 1;
    orders->worlds[0] = (struct world){.effects = NO_NODE};
    orders->nodes.count = 0;
    orders->request_count = 0;
    orders->dropped = false;
    if (orders->indeterminate_count > ORDER_INDETERMINATE) {
        check_unknown(orders->witness->check, CHECK_NAMES(orders->indeterminate[0]),
                      "an order with %u operations of unknown outcome",
                      orders->indeterminate_count);
        orders->witness->broken = true;
        return;
    }
    if (!replay_answers(orders)) {
        orders->witness->broken = true;
        return;
    }
    if (orders->dropped) {
        orders->witness->broken = true;
        check_unknown(orders->witness->check, CHECK_NAMES(any_operation(orders)),
                      "the order has too many possible pasts to check");
    }
    orders_merge_effects(orders);
}
