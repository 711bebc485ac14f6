/*
 * order.h - the context that the order commands share, and functions to load, close and save an
 * order and to report it in a result.
 *
 * A unit is "open" while it is held or backordered. Parameters that end in _hold_ms are in hold
 * time, a clock that stops during outages. Ledger time, in contrast, includes the outages.
 */
#ifndef LEDGER_COMMANDS_ORDERS_ORDER_H
#define LEDGER_COMMANDS_ORDERS_ORDER_H

#include "commands/orders/order_line.h"
#include "commands/stock/stock.h"

struct order_context {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct order_slot *order;
    struct order_slot *replaced; /* NULL if the command replaces no order */
    struct order_terms terms;    /* the channel and purchase limits after the command */
    struct line_set *lines;      /* the units that the command acts on */
    /* The confirmation time that the order will have after the command, or 0 if the order stays
     * unconfirmed (ledger_confirmation_ms). */
    int64_t confirmed_ms;
};

/* ---- loading and saving ---- */

/* Returns the order's slot in the record cache. For an unknown order, the slot's `found` is
 * false. */
struct order_slot *ledger_load_order(struct ledger *ledger, struct bytes id);

static inline struct order_context ledger_order_context(struct ledger *ledger,
                                                        const struct ledger_command *command,
                                                        struct ledger_result *result)
{
    return (struct order_context){.ledger = ledger,
                                  .command = command,
                                  .result = result,
                                  .order = ledger_load_order(ledger, command->order_id)};
}

void ledger_save_order(struct ledger *ledger, struct order_slot *order);
/* Saves an order that has just been closed, and schedules its purge. */
void ledger_save_closed_order(struct ledger *ledger, struct order_slot *order);
/* Saves the order. If it has no open (held or backordered) units left, closes it first with the
 * state `closed_state`. */
void ledger_settle_order(struct ledger *ledger, struct order_slot *order,
                         enum order_state closed_state);
/* Like ledger_settle_order, after a Release or Cancel. If a backdated command closes a confirmed
 * order, also stores the command's time in released_ms. */
void ledger_settle_released_order(const struct order_context *context);
/* Saves a tombstone: a released order under an id that was unknown. If the Reserve for that id
 * arrives later, it holds nothing. */
void ledger_leave_tombstone(struct ledger *ledger, struct order_slot *order,
                            const struct ledger_command *command);
/* Adds time_ms to the order's change times, which change_search.c uses to find the order's history
 * rows. Does nothing if the order does not exist. */
void ledger_note_order_time(struct ledger *ledger, struct bytes id, int64_t time_ms);

/* ---- changes; the caller saves the order ---- */

/* Releases all open units, or expires them if `command` is NULL. `changed_next` lists the stock
 * levels that the caller is about to change again, or is NULL. Their stock alerts are evaluated
 * only after that second change. */
void ledger_release_open_units(struct ledger *ledger, struct order_slot *order,
                               const struct ledger_command *command,
                               const struct line_set *changed_next);
/* Makes a new or closed order ACTIVE. It expires at `expires_hold_ms` unless it is confirmed. */
void ledger_open_order(struct ledger *ledger, struct order_slot *order, int64_t expires_hold_ms);
/* Confirms an ACTIVE order, with the units that it holds. */
void ledger_confirm_order(const struct order_context *context);
/* Moves the expiry of an ACTIVE order to a later time. */
void ledger_extend_order(struct ledger *ledger, struct order_slot *order, int64_t expires_hold_ms);

/* ---- checks ---- */

/* Refuses a hold of `ttl_ms` from now if the order's total age would exceed the setting
 * longest_hold. */
enum ledger_verdict ledger_check_hold_age(const struct order_context *context, int64_t ttl_ms);
/* Returns the refusal for a command on a closed order. This is ORDER_RETURNED if all sold units
 * were returned. Otherwise it is ORDER_DEDUCTED, ORDER_RELEASED or ORDER_EXPIRED, depending on how
 * the order was closed. */
enum ledger_verdict ledger_closed_verdict(const struct order_context *context);
/* Returns how many units of a stock level the order can ship. An unconfirmed order cannot ship the
 * units that confirmed orders hold. */
static inline int64_t ledger_shippable(const struct order_slot *order,
                                       const struct stock_record *stock)
{
    return stock_sellable(stock) - (order->record.confirmed_ms != 0 ? 0 : stock->confirmed);
}

/* ---- lines ---- */

/* The next two functions search a sorted list of lines, starting at index *at, and advance *at. Set
 * *at to 0, and then look up the lines in ascending order. */
/* Returns the order's line for the same stock level, or NULL. */
struct order_line *ledger_order_line(struct order_slot *order, uint32_t *at,
                                     const struct summed_line *line);
/* Returns the command's line for the same stock level, or a line with quantity 0. */
const struct summed_line *ledger_wanted_line(const struct line_set *lines, uint32_t *at,
                                             const struct order_line *line);

/* A callback that returns the units of a line that a command can act on, such as the open or the
 * sold units. */
typedef int64_t (*line_units)(const struct order_line *line);
bool ledger_order_has_units(const struct order_record *order, line_units units);
/* Sets context->lines to the command's lines. A line gets the refusal reason QUANTITY_EXCEEDS_OPEN
 * if its quantity exceeds units() of the matching order line. If the command has no lines, calls
 * ledger_select_all_units. */
void ledger_select_units(struct order_context *context, line_units units);
/* Sets context->lines to the order's lines, each with the quantity units(line), and omits those
 * with quantity 0. Ignores the command's lines. */
void ledger_select_all_units(struct order_context *context, line_units units);

/* ---- replies ---- */

/* These two functions return an order's state and expiry as replies report them. The expiry is in
 * ledger time, and is 0 for a tombstone.
 *
 * Ledger version 1 differs in two ways:
 * - The state shows only how the last open units were closed. For example, a partly sold order is
 *   reported as released if its remaining units were released.
 * - Each outage postpones the reported expiry, even if the order is already closed. */
enum order_state ledger_reported_state(const struct ledger *ledger,
                                       const struct order_record *order);
int64_t ledger_reported_expiry_ms(const struct ledger *ledger, const struct order_record *order);
/* Stores the order's state and expiry in the result. On success, also stores:
 * - the order's lines with their warehouses, if the command has `sources`, `pool` or `fill`
 * - the backordered lines, if the command can create or keep backorders */
void ledger_report_hold(const struct order_context *context);

#endif
