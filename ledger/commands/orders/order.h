/*
 * order.h - loading, changing, closing and showing an order.
 */
#ifndef LEDGER_COMMANDS_ORDERS_ORDER_H
#define LEDGER_COMMANDS_ORDERS_ORDER_H

#include "state.h"

/* Into ledger->order. */
bool ledger_load_order(struct ledger *ledger, struct bytes order_id, struct error *error);
bool ledger_save_order(struct ledger *ledger, struct bytes order_id, struct error *error);
/* A line of the order, if it is there, has changed then: its rows are found by that
 * (change_search.c).
 */
bool ledger_note_order_time(struct ledger *ledger, struct bytes order_id, int64_t time_ms,
                            struct error *error);
/* Everything still open goes back to stock, as released (HISTORY_RELEASE) or expired. more_comes:
 * the command changes the stocks of ledger->lines once more. */
bool ledger_give_back_open(struct ledger *ledger, struct bytes order_id, enum history_op op,
                           const struct ledger_command *command, bool more_comes,
                           struct error *error);
/* After its lines have changed: if nothing is open any more the order is closed by `act`; then it
 * is saved. */
bool ledger_settle_order(struct ledger *ledger, struct bytes order_id, enum order_state act,
                         struct error *error);
/* The hold of ledger->order, which is ACTIVE, ends later. To be saved. */
bool ledger_prolong_order(struct ledger *ledger, struct bytes order_id, int64_t expires_hold_ms,
                          struct error *error);
/* May the order be held for so long from now on? It has a longest life, from when it was made. */
bool ledger_may_be_held(const struct ledger *ledger, const struct order_record *order,
                        int64_t ttl_ms);
/* What answers tell of an order: what became of it, and when its hold ends or would have ended
 * (ledger time; 0: of a tombstone). Ledger version 1 told the act that closed it, and went on to
 * add credits to the end of what was closed. */
enum order_state ledger_shown_state(const struct ledger *ledger, const struct order_record *order);
int64_t ledger_shown_expiry_ms(const struct ledger *ledger, const struct order_record *order);
/* What a Reserve tells of ledger->order: its state, while it is ACTIVE until when, and if it was
 * left to the ledger where its lines are. */
void ledger_show_hold(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result);
/* Nothing can be done with ledger->order, which is closed. The verdict is the act that closed it,
 * ORDER_DEDUCTED for DEDUCTED and so on; ORDER_RETURNED where all that was sold has come back. */
void ledger_refuse_closed(const struct ledger *ledger, struct ledger_result *result);
/* The order's line for this stock, or NULL. Both lists are sorted and are walked together: *at is
 * where the walk stands, 0 at first. */
struct order_line *ledger_order_line(struct order_slot *order, uint32_t *at,
                                     const struct summed_line *line);
/* What a command can take of a line: its open units, those that expired, those that were sold. */
typedef int64_t (*line_units)(const struct order_line *line);
/* The lines that the command names, summed, into ledger->lines; if it names none, one for all such
 * units that ledger->order has. */
void ledger_sum_lines(struct ledger *ledger, const struct ledger_command *command,
                      line_units units);
/* Has ledger->order so many units for the line? Else the line gets its reason. */
bool ledger_order_has_units(struct ledger *ledger, uint32_t *at, struct summed_line *line,
                            line_units units);

/* An order that was never seen is released before it is reserved: in the place of ledger->order. */
bool ledger_leave_tombstone(struct ledger *ledger, struct bytes order_id,
                            const struct ledger_command *command, struct error *error);

#endif
