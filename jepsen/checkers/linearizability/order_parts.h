/*
 * order_parts.h - the parts of the rules of an order's life among themselves (order_rules.h):
 * order_rules.c has the commands, order_reserve.c those that may make an order, order_others.c
 * what they do to other orders that they name, order_state.c what they have in common.
 */
#ifndef JEPSEN_ORDER_PARTS_H
#define JEPSEN_ORDER_PARTS_H

#include "order_rules.h"

/* A command's lines, those of one stock summed, in the order of their first. */
struct order_wish {
    uint32_t count;
    struct {
        uint32_t stock;
        int64_t quantity;
    } items[ORDER_LINES];
};
/* `way`: see order_apply_way. False: too many. */
bool order_take_lines(struct order_wish *wish, const struct history *history,
                      const struct operation *command, uint32_t way);

/* NULL: it has none of this stock. */
struct order_line_state *order_line(struct order_state *order, uint32_t stock);
/* Held. */
static inline int64_t order_open_units(const struct order_line_state *line)
{
    return line->reserved - line->deducted - line->released - line->expired;
}
/* What was given back is not the order's any more. */
static inline int64_t order_units_left(const struct order_line_state *line)
{
    return line->reserved - line->released - line->expired - line->returned;
}

/* Of each SKU that the order does not have, what is wished is held. False: more lines than fit. */
bool order_hold_new_lines(struct order_state *order, const struct order_wish *wish,
                          struct order_effects *effects);
/* A command has one effect on a stock, whatever it does there. */
void order_add_effect(struct order_effects *effects, struct order_effect effect);
/* Why a closed order is refused. */
int order_closed_verdict(const struct order_state *order);
/* After `act`, a state: if nothing is open any more, it has closed the order. */
void order_settle(struct order_state *order, uint8_t act);
void order_give_back_open(struct order_state *order, bool expired, struct order_effects *effects);
/* The same, and that is the order's end. */
void order_give_back(struct order_state *order, bool expired, struct order_effects *effects);
/* Was this request granted, and may it come again? */
bool order_knows_request(const struct order_state *order, uint32_t request);

/* False: more lines or requests than fit. */
bool order_reserve(struct order_state *order, const struct order_wish *wish,
                   const struct history *history, const struct operation *command,
                   struct order_answer *answer, struct order_effects *effects);
bool order_deduct_now(struct order_state *order, const struct order_wish *wish,
                      const struct history *history, const struct operation *command,
                      struct order_answer *answer, struct order_effects *effects);

#endif
