/*
 * witness_orders.c - an order, or a transfer, against the rules of its life.
 *
 * What an order has been through is a world: its state, which of the operations without a known
 * place have been used, and the effects so far. It begins as never seen. At each answer, in the
 * order of keys, the worlds grow by everything hidden that may have come before it, and those in
 * which the answer would have been another die. None left: invalid. What the worlds at the end have
 * in common is sure; what only some have is not.
 *
 * An order that nobody was unsure about has one world from beginning to end. Worlds are bounded
 * (ORDER_WORLDS); an order that dies after some were left out is unknown.
 */
#include <stdlib.h>

#include "linearizability/order_worlds.h"

static const struct operation *operation_at(const struct orders *orders, uint32_t at)
{
    return &orders->history->operations.items[at];
}

/* One to name in a reason. */
static uint32_t any_operation(const struct orders *orders)
{
    return orders->hidden_count > 0 ? orders->hidden[0] : orders->answers[0];
}

/* The bit of the command's request id; 0: it needs none. */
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
    if (orders->request_count == ORDER_HIDDEN) {
        orders->dropped = true;
        return 0;
    }
    orders->requests[orders->request_count] = command->request;
    return UINT64_C(1) << orders->request_count++;
}

/* A Reserve or an Extend that is granted for the first time: the hold lasts at least as long as it
 * asks for. */
static void set_expiry(const struct orders *orders, struct world *world,
                       const struct operation *reserve)
{
    const struct check_options *options = orders->witness->options;
    int64_t ttl_ms = reserve->number != 0 ? reserve->number : options->default_ttl_ms;
    bool holds = reserve->function == FUNCTION_RESERVE || reserve->function == FUNCTION_EXTEND ||
                 reserve->function == FUNCTION_RETURN_ORDER;
    if (holds && (world->expires_ns == 0 || reserve->number != 0)) {
        int64_t expires_ns =
            reserve->invoked_ns + (ttl_ms - options->expiry_slack_ms) * INT64_C(1000000);
        int64_t due_ns = orders->witness->stamps_ns[reserve - orders->history->operations.items] +
                         ttl_ms * INT64_C(1000000);
        expires_ns = expires_ns < 1 ? 1 : expires_ns;
        world->expires_ns = expires_ns > world->expires_ns ? expires_ns : world->expires_ns;
        world->due_ns = due_ns > world->due_ns ? due_ns : world->due_ns;
    }
}

/* ---- what a command makes of the order at hand ---- */

/* Units of it may not be there, though it has them. */
static bool may_lack(const struct orders *orders, const struct order_state *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (!stock_is_told_by_commands(&orders->witness->stocks[order->lines[i].stock])) {
            return true;
        }
    }
    return false;
}

static bool apply(const struct orders *orders, struct order_state *order,
                  const struct operation *command, uint32_t way, struct order_answer *answer,
                  struct order_effects *effects)
{
    if (orders_name_beside(orders, command)) {
        return order_apply_other(order, orders->history, command, answer, effects);
    }
    if (function_is_transfer((enum event_function)command->function)) {
        return transfer_apply(order, orders->history, command, answer, effects);
    }
    bool fits = order_apply_way(order, orders->history, command, way, answer, effects);
    answer->on_stock |= command->function == FUNCTION_DEDUCT && may_lack(orders, order);
    return fits;
}

/* Verdicts that don't come from the order. */
static bool is_beside_order(int verdict)
{
    return verdict == HF_IDEMPOTENCY_MISMATCH || verdict == HF_REQUEST_EXPIRED ||
           verdict == HF_LIMIT_EXCEEDED || verdict == HF_OVERFLOW ||
           verdict == HF_WAREHOUSE_NOT_FOUND || verdict == HF_MALFORMED_COMMAND;
}

/* The other order that it names is why: one that was sold can't be replaced, one that is there
 * can't hold anything again. That order's life says whether it is so. */
static bool is_refused_for_other(const struct operation *command)
{
    return command->other != NAME_NONE &&
           command->verdict ==
               (command->function == FUNCTION_RETURN_ORDER ? HF_ALREADY_EXISTS : HF_ORDER_DEDUCTED);
}

/* Is it refused in these words, if its order was in this state and stocks did not suffice? */
static bool is_refused_so(const struct operation *command, const struct order_answer *said,
                          uint8_t state)
{
    if (is_refused_for_other(command) && said->verdict == HF_OK) {
        return command->state == HF_STATE_NONE || command->state == state;
    }
    if (orders_is_on_stock(command->verdict)) {
        return said->on_stock && (command->state == HF_STATE_NONE || command->state == state);
    }
    return command->verdict == said->verdict && command->verdict != HF_OK &&
           (command->state == HF_STATE_NONE || command->state == said->state) &&
           order_answer_existed(said, command);
}

/* ---- what is hidden ---- */

/* One of the ways in which it may have been executed. */
static void try_way(struct orders *orders, const struct world *world, uint32_t which, uint32_t way,
                    uint64_t before, uint64_t key)
{
    struct world tried;
    struct order_answer answer;
    struct order_effects effects;
    uint32_t at = orders->hidden[which];
    const struct operation *command = operation_at(orders, at);
    uint64_t floor = orders->witness->floors[at];
    uint64_t request = request_bit(orders, command);
    order_world_copy(&tried, world);
    tried.used |= UINT64_C(1) << which;
    if (!apply(orders, &tried.order, command, way, &answer, &effects)) {
        orders->dropped = true;
        return;
    }
    if (answer.verdict == HF_OK && (!answer.replayed || answer.is_first || request != 0)) {
        struct world granted;
        order_world_copy(&granted, &tried);
        granted.done |= request;
        set_expiry(orders, &granted, command);
        orders_add_effects(orders, &granted, &effects, at, before > floor ? before : floor, key,
                           false);
        orders_add_world(orders, &granted);
    }
    if (request != 0 && (answer.verdict != HF_OK || answer.on_stock ||
                         command->batch != NAME_NONE || command->other != NAME_NONE)) {
        order_world_copy(&tried, world);
        tried.used |= UINT64_C(1) << which;
        tried.refused |= request;
        orders_add_world(orders, &tried);
    }
}

static void try_hidden(struct orders *orders, const struct world *world, uint32_t which,
                       uint64_t before, uint64_t key)
{
    uint32_t at = orders->hidden[which];
    const struct operation *command = operation_at(orders, at);
    if (((world->used | world->kept) >> which & 1) != 0 ||
        (key != KEY_NEVER && orders->witness->floors[at] >= key) ||
        ((world->done | world->refused) & request_bit(orders, command)) != 0 ||
        (operation_answered(command) &&
         (key > key_of(command) ||
          (command->verdict != HF_OK && orders_name_beside(orders, command))))) {
        return;
    }
    uint32_t ways = order_ways(command);
    orders->dropped |= ways == 0;
    for (uint32_t way = 0; way < ways; way++) {
        try_way(orders, world, which, way, before, key);
    }
}

/* An attempt is refused, and nobody hears of it; the last one is told the same. Nothing is granted
 * to the call after that. */
static void try_refusal(struct orders *orders, const struct world *world, uint32_t which,
                        uint64_t key)
{
    struct world tried;
    struct order_answer answer;
    struct order_effects effects;
    uint32_t at = orders->hidden[which];
    const struct operation *command = operation_at(orders, at);
    if (!command_repeats_refusal(command) || orders_name_beside(orders, command) ||
        (world->kept >> which & 1) != 0 || orders->witness->floors[at] >= key ||
        key > key_of(command)) {
        return;
    }
    order_world_copy(&tried, world);
    if (!apply(orders, &tried.order, command, 0, &answer, &effects)) {
        orders->dropped = true;
        return;
    }
    if (is_refused_so(command, &answer, order_shown_state(&world->order))) {
        order_world_copy(&tried, world);
        tried.kept |= UINT64_C(1) << which;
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
    uint64_t floor = witness_reached(orders->witness, world->expires_ns);
    if (floor == KEY_NEVER || floor >= key) {
        return;
    }
    order_world_copy(&tried, world);
    order_expire(&tried.order, &effects);
    orders_add_effects(orders, &tried, &effects, any_operation(orders),
                       before > floor ? before : floor, key, true);
    orders_add_world(orders, &tried);
}

/* All that may have come after `before` and before `key`. Worlds that are added are looked at in
 * their turn. */
static void grow(struct orders *orders, uint64_t before, uint64_t key)
{
    for (uint32_t i = 0; i < orders->count; i++) {
        struct world world;
        order_world_copy(&world, &orders->worlds[i]);
        for (uint32_t which = 0; which < orders->hidden_count; which++) {
            try_hidden(orders, &world, which, before, key);
            try_refusal(orders, &world, which, key);
        }
        try_expiry(orders, &world, before, key);
    }
}

/* ---- what was answered ---- */

/* Is the operation, an attempt of which is hidden, among these? */
static bool is_among(const struct orders *orders, uint64_t these, uint32_t at)
{
    for (uint32_t which = 0; which < orders->hidden_count; which++) {
        if (orders->hidden[which] == at) {
            return (these >> which & 1) != 0;
        }
    }
    return false;
}

/* What is granted for the first time changes the order, and stocks. */
static void take_granted(struct orders *orders, struct world *world, uint32_t at,
                         const struct order_state *order, const struct order_effects *effects)
{
    uint64_t key = key_of(operation_at(orders, at));
    order_copy(&world->order, order);
    set_expiry(orders, world, operation_at(orders, at));
    orders_add_effects(orders, world, effects, at, key, key, false);
}

/* The same of a command that names this order beside its own. Only what it does here counts; what
 * else it was refused for is told by its own. */
static bool takes_beside(struct orders *orders, struct world *world, uint32_t at,
                         struct order_answer *said)
{
    const struct operation *command = operation_at(orders, at);
    struct order_effects effects;
    struct order_state order;
    *said = (struct order_answer){.verdict = 0};
    if (command->replayed || orders->witness->entangled[at] ||
        (command->verdict != HF_OK && command->verdict != HF_ALREADY_EXISTS)) {
        return true;
    }
    order_copy(&order, &world->order);
    if (!apply(orders, &order, command, 0, said, &effects)) {
        orders->dropped = true;
        return false;
    }
    said->state = order_shown_state(&world->order);
    if (command->verdict != said->verdict || is_among(orders, world->used, at)) {
        return false;
    }
    if (said->verdict == HF_OK) {
        take_granted(orders, world, at, &order, &effects);
    }
    return true;
}

/* Would the model have given this answer? `said` is what it says instead. */
static bool takes_command(struct orders *orders, struct world *world, uint32_t at,
                          struct order_answer *said)
{
    const struct operation *command = operation_at(orders, at);
    struct order_effects effects;
    uint64_t request = request_bit(orders, command);
    uint8_t state = order_shown_state(&world->order);
    *said = (struct order_answer){.verdict = 0};
    if (is_beside_order(command->verdict)) {
        return true;
    }
    if (command_repeats_refusal(command)) {
        return is_among(orders, world->kept, at);
    }
    if (((world->done | world->refused) & request) != 0) {
        said->verdict = (world->done & request) != 0 ? HF_OK : 0;
        said->replayed = true;
        return command->replayed && (command->verdict == HF_OK) == ((world->done & request) != 0);
    }
    if (command->verdict == HF_BATCH_REFUSED || orders->witness->entangled[at]) {
        world->refused |= request;
        return !command->replayed;
    }
    struct order_state order;
    order_copy(&order, &world->order);
    if (!apply(orders, &order, command, 0, said, &effects)) {
        orders->dropped = true;
        return false;
    }
    if (!order_answer_repeats(said, command)) {
        return false;
    }
    if (command->verdict != HF_OK) {
        world->refused |= request;
        return is_refused_so(command, said, state);
    }
    if (said->verdict != HF_OK ||
        (command->state != HF_STATE_NONE && command->state != said->state) ||
        !order_answer_existed(said, command)) {
        return false;
    }
    world->done |= request;
    if (!said->replayed || said->is_first) {
        take_granted(orders, world, at, &order, &effects);
    }
    return true;
}

static bool takes(struct orders *orders, struct world *world, uint32_t at,
                  struct order_answer *said)
{
    const struct operation *operation = operation_at(orders, at);
    if (operation->function == FUNCTION_READ_ORDER) {
        *said = (struct order_answer){.state = order_shown_state(&world->order)};
        return order_matches(&world->order, orders->history, operation);
    }
    return (orders_name_beside(orders, operation) ? takes_beside : takes_command)(orders, world, at,
                                                                                  said);
}

/* The first world, before all others died, tells what is expected. */
static void complain(struct orders *orders, uint32_t place, const struct order_answer *said)
{
    struct check *check = orders->witness->check;
    uint32_t at = orders->answers[place];
    uint32_t before = place > 0 ? orders->answers[place - 1] : NAME_NONE;
    const struct operation *operation = operation_at(orders, at);
    if (orders->dropped) {
        check_unknown(check, CHECK_NAMES(at), "an order with too much that nobody knows");
    } else if (operation->function == FUNCTION_READ_ORDER) {
        check_invalid(check, CHECK_NAMES(at, before),
                      "the order is not as the log before this read makes it (%s, or other units; "
                      "the model has %s)",
                      operation->verdict == HF_OK ? event_state_name(operation->state)
                                                  : "not found",
                      event_state_name(said->state));
    } else if (said->replayed != operation->replayed) {
        check_invalid(check, CHECK_NAMES(at, before),
                      said->replayed ? "done a second time: the order had done this already"
                                     : "called a repetition, but nothing before it did this");
    } else {
        check_invalid(check, CHECK_NAMES(at, before),
                      "the verdict is %s, state %s; by the log before it, it must be %s, state %s",
                      event_verdict_name(operation->verdict), event_state_name(operation->state),
                      event_verdict_name(said->verdict), event_state_name(said->state));
    }
}

/* Is `expired` the active world `active`, but for an expiry in front of this key? */
static bool is_expired_of(const struct orders *orders, const struct world *expired,
                          const struct world *active, uint64_t key)
{
    uint32_t at = expired->effects;
    while (at != NO_NODE && at != active->effects && orders->nodes.items[at].effect.expiry &&
           orders->nodes.items[at].effect.until == key) {
        at = orders->nodes.items[at].next;
    }
    return expired->order.state == HF_STATE_EXPIRED && active->order.state == HF_STATE_ACTIVE &&
           at == active->effects;
}

/* A Deduct that reacquires does the same to all stocks, and leaves the same order, whether a hold
 * ended or not, if it ended at the last moment. So of two worlds after it, orders->next[], that
 * were the same before but for that, the one whose hold went on says nothing of its own. Together
 * they would leave open which deduction there was, and so, whether there was any. */
static bool is_said_by_other(const struct orders *orders, const uint32_t *befores, uint32_t kept,
                             uint32_t which, uint32_t at)
{
    const struct operation *command = operation_at(orders, at);
    const struct world *world = &orders->next[which];
    if (command->function != FUNCTION_DEDUCT || !command->reacquire || command->replayed ||
        command->verdict != HF_OK) {
        return false;
    }
    for (uint32_t i = 0; i < kept; i++) {
        const struct world *other = &orders->next[i];
        if (is_expired_of(orders, &orders->worlds[befores[i]], &orders->worlds[befores[which]],
                          key_of(command)) &&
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
    uint32_t befores[ORDER_WORLDS]; /* of orders->next: the world that it was */
    bool said_by_other[ORDER_WORLDS];
    uint64_t before = 0;
    for (uint32_t place = 0; place < orders->answer_count; place++) {
        uint32_t at = orders->answers[place];
        uint64_t key = key_of(operation_at(orders, at));
        struct order_answer said;
        struct order_answer first = {0};
        uint32_t kept = 0;
        if (key != before) {
            grow(orders, before, key);
        }
        for (uint32_t i = 0; i < orders->count; i++) {
            order_world_copy(&orders->next[kept], &orders->worlds[i]);
            if (takes(orders, &orders->next[kept], at, &said)) {
                befores[kept++] = i;
            }
            first = i == 0 ? said : first;
        }
        if (kept == 0) {
            complain(orders, place, &first);
            return false;
        }
        for (uint32_t i = 0; i < kept; i++) {
            said_by_other[i] = is_said_by_other(orders, befores, kept, i, at);
        }
        orders->count = 0;
        for (uint32_t i = 0; i < kept; i++) {
            if (!said_by_other[i]) {
                orders_add_world(orders, &orders->next[i]);
            }
        }
        orders_add_facts(orders, at);
        before = key;
    }
    grow(orders, before, KEY_NEVER);
    return true;
}

void orders_replay(struct orders *orders)
{
    orders->count = 1;
    orders->worlds[0] = (struct world){.effects = NO_NODE};
    orders->nodes.count = 0;
    orders->request_count = 0;
    orders->dropped = false;
    if (orders->hidden_count > ORDER_HIDDEN) {
        check_unknown(orders->witness->check, CHECK_NAMES(orders->hidden[0]),
                      "an order with %u operations of unknown outcome", orders->hidden_count);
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
                      "an order with too much that nobody knows");
    }
    orders_tell_effects(orders);
}
