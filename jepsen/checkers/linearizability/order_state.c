/*
 * order_state.c - shared helpers of the order model, and comparisons of orders and commands.
 *
 * In struct operation, `asked` is the index of the request's first line, and `answered` is the
 * index of the response's first item.
 */
#include "order_internal.h"

/* ---- lines ---- */

/* Returns true if the command lets the ledger choose the source warehouses, and no response has
 * reported the choice. */
static bool has_unknown_source(const struct operation *command)
{
    return operation_is_sourced(command) && !command->placed;
}

/* Returns the number of ways in which the ledger could have chosen the sources, or 0 if there are
 * too many. command->places is the number of possible source warehouses. Without `split`, one
 * source supplies all lines, so there are `places` choices. With `split`, each line can come from
 * any source, so there are `places` to the power of the number of lines. */
uint32_t order_source_choices(const struct operation *command)
{
    if (!has_unknown_source(command)) {
        return 1;
    }
    uint32_t choices = command->places;
    if (!command->split) {
        return choices;
    }
    for (uint32_t i = 1; i < command->asked_count; i++) {
        choices *= command->places;
        if (choices > ORDER_SOURCE_CHOICES) {
            return 0;
        }
    }
    return choices;
}

static uint32_t stock_of_line(const struct history *history, const struct operation *command,
                              uint32_t line, uint32_t choice)
{
    if (!has_unknown_source(command)) {
        return history->lines.items[command->asked + line].stock;
    }
    if (command->split) { /* `choice` has one digit per line, in base `places` */
        for (uint32_t i = 0; i < line; i++) {
            choice /= command->places;
        }
    }
    return operation_stock_at(history, command, choice % command->places, line);
}

bool order_merge_request_lines(struct order_request_lines *requested, const struct history *history,
                               const struct operation *command, uint32_t choice)
{
    requested->count = 0;
    for (uint32_t i = 0; i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        uint32_t stock = stock_of_line(history, command, i, choice);
        uint32_t at = 0;
        while (at < requested->count && requested->items[at].stock != stock) {
            at++;
        }
        if (at == ORDER_LINES) {
            return false;
        }
        if (at == requested->count) {
            requested->items[requested->count].stock = stock;
            requested->items[requested->count++].quantity = 0;
        }
        requested->items[at].quantity += line->quantity;
    }
    return true;
}

struct order_line_state *order_line(struct order_state *order, uint32_t stock)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].stock == stock) {
            return &order->lines[i];
        }
    }
    return NULL;
}

int64_t order_held_units(const struct order_state *order, uint32_t stock)
{
    const struct order_line_state *line = order_line((struct order_state *)order, stock);
    return line != NULL ? order_open_units(line) : 0;
}

void order_add_effect(struct order_effects *effects, struct order_effect effect)
{
    for (uint32_t i = 0; i < effects->count; i++) {
        struct order_effect *existing = &effects->items[i];
        if (existing->stock == effect.stock) {
            existing->on_hand += effect.on_hand;
            existing->reserved += effect.reserved;
            existing->need += effect.need;
            existing->incoming += effect.incoming;
            return;
        }
    }
    effects->items[effects->count++] = effect;
}

uint8_t order_reported_state(const struct order_state *order)
{
    if (order->state <= HF_STATE_ACTIVE) {
        return order->state; /* the order is not closed */
    }
    int64_t sold = 0;
    int64_t returned = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        sold += order->lines[i].deducted;
        returned += order->lines[i].returned;
    }
    /* A closed order that sold any units is reported as deducted, whichever command closed it. If
     * all those units were returned, it is reported as returned. */
    if (sold == 0) {
        return order->state;
    }
    return sold == returned ? HF_STATE_RETURNED : HF_STATE_DEDUCTED;
}

int order_closed_verdict(const struct order_state *order)
{
    if (order_reported_state(order) == HF_STATE_RETURNED) {
        return HF_ORDER_RETURNED;
    }
    switch (order->state) {
    case HF_STATE_DEDUCTED:
        return HF_ORDER_DEDUCTED;
    case HF_STATE_RELEASED:
        return HF_ORDER_RELEASED;
    default:
        return HF_ORDER_EXPIRED;
    }
}

/* Clears each line's `last`. That member holds the units that a late payment (a Deduct with
 * `reacquire`) can still take after the order was released or expired. */
static void clear_reacquirable(struct order_state *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        order->lines[i].last = 0;
    }
}

/* Closes the order if it holds no more units.
 *
 * A late payment can take back only the units whose release or expiry closed the order. `last` is
 * therefore cleared in two cases: if the order stays open, and if a Deduct closes an active
 * order. */
void order_close_if_empty(struct order_state *order, uint8_t closed_state)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order_open_units(&order->lines[i]) > 0) {
            clear_reacquirable(order);
            return;
        }
    }
    if (order->state == HF_STATE_ACTIVE && closed_state == HF_STATE_DEDUCTED) {
        clear_reacquirable(order);
    }
    order->state = closed_state;
}

void order_release_open(struct order_state *order, bool expired, struct order_effects *effects)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        struct order_line_state *line = &order->lines[i];
        int64_t open = order_open_units(line);
        if (open > 0) {
            if (expired) {
                line->expired += open;
            } else {
                line->released += open;
            }
            line->last = open;
            /* The effect only lowers `reserved`. */
            order_add_effect(effects, (struct order_effect){line->stock, 0, -open, 0, 0});
        }
    }
}

void order_release_and_close(struct order_state *order, bool expired, struct order_effects *effects)
{
    order_release_open(order, expired, effects);
    order_close_if_empty(order, expired ? HF_STATE_EXPIRED : HF_STATE_RELEASED);
}

void order_expire(struct order_state *order, struct order_effects *effects)
{
    effects->count = 0;
    order_release_and_close(order, true, effects);
}

bool order_knows_request(const struct order_state *order, uint32_t request)
{
    for (uint32_t i = 0; i < order->request_count; i++) {
        if (order->requests[i] == request) {
            return true;
        }
    }
    return false;
}

/* ---- comparisons ---- */

bool order_matches(const struct order_state *order, const struct history *history,
                   const struct operation *read)
{
    if (read->verdict != HF_OK) {
        return order->state == HF_STATE_NONE;
    }
    if (order_reported_state(order) != read->state || order->line_count != read->answered_count) {
        return false;
    }
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_order_line *seen = &history->order_lines.items[read->answered + i];
        const struct order_line_state *line = order_line((struct order_state *)order, seen->stock);
        if (line == NULL || line->reserved != seen->reserved || line->deducted != seen->deducted ||
            line->released != seen->released || line->expired != seen->expired ||
            line->returned != seen->returned) {
            return false;
        }
    }
    return true;
}

bool order_states_equal(const struct order_state *a, const struct order_state *b)
{
    if (a->state != b->state || a->tombstone != b->tombstone || a->shipped != b->shipped ||
        a->from_outside != b->from_outside || a->line_count != b->line_count ||
        a->request_count != b->request_count) {
        return false;
    }
    for (uint32_t i = 0; i < a->request_count; i++) {
        if (!order_knows_request(b, a->requests[i])) {
            return false;
        }
    }
    for (uint32_t i = 0; i < a->line_count; i++) {
        const struct order_line_state *one = &a->lines[i];
        const struct order_line_state *other = &b->lines[i];
        if (one->stock != other->stock || one->to != other->to ||
            one->reserved != other->reserved || one->deducted != other->deducted ||
            one->released != other->released || one->expired != other->expired ||
            one->returned != other->returned || one->last != other->last) {
            return false;
        }
    }
    return true;
}

void order_copy(struct order_state *to, const struct order_state *from)
{
    to->state = from->state;
    to->tombstone = from->tombstone;
    to->shipped = from->shipped;
    to->from_outside = from->from_outside;
    to->line_count = from->line_count;
    to->request_count = from->request_count;
    memcpy(to->lines, from->lines, from->line_count * sizeof *from->lines);
    memcpy(to->requests, from->requests, from->request_count * sizeof *from->requests);
}

/* Returns whether two commands request the same lines, ignoring the sources that the ledger
 * chose. */
static bool lines_equal(const struct history *history, const struct operation *a,
                        const struct operation *b)
{
    struct order_request_lines left;
    struct order_request_lines right;
    struct operation one = *a;
    struct operation other = *b;
    /* With `placed` cleared and choice 0, both commands use their first source warehouse. */
    one.placed = other.placed = false;
    if (!order_merge_request_lines(&left, history, &one, 0) ||
        !order_merge_request_lines(&right, history, &other, 0) || left.count != right.count) {
        return false;
    }
    for (uint32_t i = 0; i < left.count; i++) {
        uint32_t at = 0;
        while (at < right.count && right.items[at].stock != left.items[i].stock) {
            at++;
        }
        if (at == right.count || right.items[at].quantity != left.items[i].quantity) {
            return false;
        }
    }
    return true;
}

/* Returns whether two commands list the same source or destination warehouses. */
static bool places_equal(const struct history *history, const struct operation *a,
                         const struct operation *b)
{
    if (a->places != b->places || a->split != b->split || a->from_outside != b->from_outside) {
        return false;
    }
    for (uint32_t i = 0; i < a->places; i++) {
        if (history_warehouse(history, operation_stock_at(history, a, i, 0)) !=
            history_warehouse(history, operation_stock_at(history, b, i, 0))) {
            return false;
        }
    }
    return true;
}

bool commands_equal(const struct history *history, const struct operation *a,
                    const struct operation *b)
{
    /* The meaning of `number` depends on the function. It is the TTL of an Extend, the warehouse
     * of a PutWarehouse, and the new value of a ChangeSettings. These three are compared here.
     * In a stock command it is the expected version, which is compared further down. */
    if (a->function != b->function || a->order != b->order || a->other != b->other ||
        a->final != b->final || a->reacquire != b->reacquire || a->add_lines != b->add_lines ||
        a->set_lines != b->set_lines || a->disabled != b->disabled ||
        a->allow_backorder != b->allow_backorder || a->strict != b->strict ||
        ((a->function == FUNCTION_EXTEND || a->function == FUNCTION_PUT_WAREHOUSE ||
          a->function == FUNCTION_CHANGE_SETTINGS) &&
         a->number != b->number)) {
        return false;
    }
    if (function_is_stock_command((enum event_function)a->function)) {
        return operation_stock(history, a) == operation_stock(history, b) &&
               operation_quantity(history, a) == operation_quantity(history, b) &&
               a->has_expected_version == b->has_expected_version &&
               (!a->has_expected_version || a->number == b->number);
    }
    return places_equal(history, a, b) && lines_equal(history, a, b);
}
