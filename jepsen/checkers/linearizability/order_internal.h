/*
 * order_internal.h - internal interface of the order model (see order_rules.h).
 *
 * order_reserve.c implements the commands that can create an order, and order_rules.c the other
 * commands. order_others.c implements a command's effect on a second order. order_state.c has the
 * shared helpers.
 */
#ifndef JEPSEN_ORDER_INTERNAL_H
#define JEPSEN_ORDER_INTERNAL_H

#include "order_rules.h"

/* The lines of a command, merged by stock level, in order of first appearance. */
struct order_request_lines {
    uint32_t count;
    struct {
        uint32_t stock;
        int64_t quantity;
    } items[ORDER_LINES];
};
/*
 * Fills `requested` with the command's lines. The warehouses of the lines are unknown if the ledger
 * picked them and no response reported them. `choice` then selects one of the possible assignments
 * (see order_apply_choice). Returns false if there are more than ORDER_LINES stock levels.
 */
bool order_merge_request_lines(struct order_request_lines *requested, const struct history *history,
                               const struct operation *command, uint32_t choice);

/* Returns the order's line for this stock level, or NULL if it has none. */
struct order_line_state *order_line(struct order_state *order, uint32_t stock);
/* Returns the line's "open" units, which are the units that it currently holds. */
static inline int64_t order_open_units(const struct order_line_state *line)
{
    return line->reserved - line->deducted - line->released - line->expired;
}
/* Returns the units that still belong to the order, whether held or sold. */
static inline int64_t order_units_left(const struct order_line_state *line)
{
    return line->reserved - line->released - line->expired - line->returned;
}

/* Adds a held line for each requested stock level that the order does not have yet. Returns false
 * if the order would exceed ORDER_LINES. */
bool order_hold_new_lines(struct order_state *order, const struct order_request_lines *requested,
                          struct order_effects *effects);
/*
 * Records a command's effect on one stock level, merging it with any existing effect on the same
 * stock level.
 */
void order_add_effect(struct order_effects *effects, struct order_effect effect);
/* Returns the verdict that refuses a command on this closed order. */
int order_closed_verdict(const struct order_state *order);
/*
 * If the order has no open units left, sets its state to `closed_state` (an hf_order_state). Each
 * line's `last` holds the units that a late payment can take back. It is cleared if the order stays
 * open, or if a Deduct closes an active order.
 */
void order_close_if_empty(struct order_state *order, uint8_t closed_state);
/* Gives up all open units of the order. They count as expired if `expired` is true, and otherwise
 * as released. */
void order_release_open(struct order_state *order, bool expired, struct order_effects *effects);
/* Releases or expires all open units, like order_release_open, and then closes the order. */
void order_release_and_close(struct order_state *order, bool expired,
                             struct order_effects *effects);
/* Returns whether the order has recorded this request as granted, so that a retry is a replay. */
bool order_knows_request(const struct order_state *order, uint32_t request);

/* These functions apply a Reserve or a DeductNow. They return false if the order would exceed
 * ORDER_LINES or ORDER_REQUESTS. */
bool order_reserve(struct order_state *order, const struct order_request_lines *requested,
                   const struct history *history, const struct operation *command,
                   struct order_answer *answer, struct order_effects *effects);
bool order_deduct_now(struct order_state *order, const struct order_request_lines *requested,
                      const struct history *history, const struct operation *command,
                      struct order_answer *answer, struct order_effects *effects);

#endif
