/*
 * reserve.h - the steps of Reserve that other commands share.
 */
#ifndef LEDGER_COMMANDS_ORDERS_RESERVE_H
#define LEDGER_COMMANDS_ORDERS_RESERVE_H

#include "commands/stock/stock.h"

/* Has ledger->order exactly as much of each of ledger->lines, where it has the line, and if they
 * are the `whole` order nothing else? Lines of which it has less get a reason. What it waits for
 * counts only if the command allows that. */
bool ledger_order_has_lines(struct ledger *ledger, const struct ledger_command *command,
                            bool whole);
/* Of ledger->lines, those that ledger->order has are dropped. */
void ledger_drop_known_lines(struct ledger *ledger);
/* The same, and lines of which there is not enough get a reason, unless they may wait for the rest.
 */
bool ledger_judge_stocks(struct ledger *ledger, bool may_wait, struct error *error);
/* Holds ledger->lines, whose stocks are loaded, for ledger->order, which is new or has none of
 * them; with a later end if the command names one. */
bool ledger_hold(struct ledger *ledger, struct bytes order_id, const struct ledger_command *command,
                 struct error *error);
/* Adds ledger->lines to those of ledger->order, which has none of them. */
void ledger_merge_lines(struct ledger *ledger);
/* Is the hold of ledger->order to last longer than it does? */
bool ledger_is_prolonged(const struct ledger *ledger, const struct ledger_command *command);
/* Holds ledger->lines, whose stocks are in ledger->stocks, for an order that is not known yet,
 * which takes the place of ledger->order. That they are available is the caller's to see to. */
bool ledger_hold_anew(struct ledger *ledger, struct bytes order_id,
                      const struct ledger_command *command, struct error *error);

/* ledger->order, which is ACTIVE, holds ledger->lines and nothing else afterwards. */
/* What the order's line is to become, or a line of no units: ledger->lines are walked together with
 * the order's, *at begins at 0. */
const struct summed_line *ledger_wanted_line(const struct ledger *ledger, uint32_t *at,
                                             const struct order_line *line);
bool ledger_set_lines(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result, struct error *error);

/* Loads it, into ledger->replaced; nothing if the command names none. */
bool ledger_load_replaced(struct ledger *ledger, const struct ledger_command *command,
                          struct error *error);
/* Is there something to do about it? */
bool ledger_has_replaced(const struct ledger *ledger, const struct ledger_command *command);
/* True: it can't be replaced, and the result tells. */
bool ledger_refuse_replaced(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);
/* Units of the line that are its own, and that become free. *at as in ledger_order_line. */
struct own_units ledger_freed_units(struct ledger *ledger, uint32_t *at,
                                    const struct summed_line *line);
/* What it holds is free from now on, and the stocks of ledger->lines are loaded anew. more_comes:
 * the command changes each of these once more. */
bool ledger_take_place(struct ledger *ledger, const struct ledger_command *command, bool more_comes,
                       struct error *error);

/* The command with a warehouse for each of its lines: the very same if it names no sources, else
 * one that is made in `room`; NULL if the store failed. Leaves its lines, summed, in ledger->lines,
 * where they stand already. */
const struct ledger_command *ledger_place_lines(struct ledger *ledger,
                                                const struct ledger_command *command,
                                                struct ledger_command *room, struct error *error);

#endif
