/*
 * check_oversell.c - checks that the ledger never reserves more units than are on hand.
 *
 * There are two checks. First, every stock level in a response must satisfy 0 <= reserved <= on
 * hand. Second, the commands are replayed in log order, and a lower bound on the units held must
 * never exceed an upper bound on the units on hand. The lower bound includes only the open holds of
 * orders whose commands are fully known, so uncertainty cannot cause a false alarm.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/order_table.h"
#include "linearizability/stock_table.h"
#include "log_order.h"

/* The bounds for one stock level during the replay. */
struct tally {
    int64_t max_on_hand;       /* upper bound on units on hand, excluding may_have_received */
    int64_t may_have_received; /* units that may have arrived at an unknown log position */
    int64_t min_held;          /* lower bound on units held */
    uint32_t last_set_event;   /* event number of the last SetStock completion */
    bool uncertain; /* no upper bound is known, as after a transfer or an uncertain SetStock */
    bool reported;  /* a violation has already been reported for this stock level */
};

struct oversell {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    struct stock_facts *stocks;
    struct tally *tallies;
};

/* Returns whether a stock level in a response is valid. `reserved` may exceed on_hand only if the
 * level had a stocktake, which may have found reserved units missing. */
static bool is_reported_stock_valid(const struct oversell *oversell,
                                    const struct history_stock *stock)
{
    return !stock->found || (stock->reserved >= 0 && (stock->reserved <= stock->on_hand ||
                                                      oversell->stocks[stock->stock].counted));
}

static uint64_t check_reported_stocks(const struct oversell *oversell)
{
    const struct history *history = oversell->history;
    uint64_t stocks_checked = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        bool reports_stocks = operation->function == FUNCTION_READ_STOCK ||
                              operation->function == FUNCTION_SET_STOCK ||
                              operation->function == FUNCTION_ADJUST_STOCK;
        if (!reports_stocks) {
            continue;
        }
        for (uint32_t k = 0; k < operation->answered_count; k++) {
            const struct history_stock *stock = &history->stocks.items[operation->answered + k];
            struct bytes sku = history_sku(history, stock->stock);
            stocks_checked++;
            if (!is_reported_stock_valid(oversell, stock)) {
                check_invalid(oversell->check, CHECK_NAMES(i),
                              "%.*s shows %" PRId64 " on hand and %" PRId64 " reserved",
                              (int)sku.len, (const char *)sku.data, stock->on_hand,
                              stock->reserved);
            }
        }
    }
    return stocks_checked;
}

/* ---- replay in log order ---- */

/* Raises the upper bounds for possible returns. Units that were sold before a SetStock are not part
 * of its quantity, but may be returned after it. */
static void account_for_returns(struct oversell *oversell)
{
    const struct history *history = oversell->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *set = &history->operations.items[i];
        if (set->function == FUNCTION_SET_STOCK && set->outcome == OUTCOME_OK) {
            struct tally *tally = &oversell->tallies[operation_stock(history, set)];
            if (set->completed > tally->last_set_event) {
                tally->last_set_event = set->completed;
            }
        }
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *reserve = &history->operations.items[i];
        bool may_be_returned = function_makes_order((enum event_function)reserve->function) &&
                               reserve->outcome != OUTCOME_FAILED &&
                               oversell->orders[reserve->order].returns;
        if (!may_be_returned) {
            continue;
        }
        for (uint32_t k = 0; k < reserve->asked_count; k++) {
            const struct history_line *line = &history->lines.items[reserve->asked + k];
            struct tally *tally = &oversell->tallies[line->stock];
            /* Count the units only if they may have been sold before the last SetStock. That
             * requires the order to have begun before the SetStock completed. */
            tally->may_have_received +=
                reserve->invoked < tally->last_set_event ? line->quantity : 0;
        }
    }
}

/* Excludes both ends of a transfer from the replay, which does not track transferred units. */
static void exclude_transfer(struct oversell *oversell, const struct operation *transfer)
{
    if (transfer->places == 0) {
        return; /* the transfer names no destination */
    }
    for (uint32_t i = 0; i < transfer->asked_count; i++) {
        uint32_t to = operation_stock_at(oversell->history, transfer, 0, i);
        oversell->tallies[to].uncertain = true;
        oversell->tallies[oversell->history->lines.items[transfer->asked + i].stock].uncertain =
            true;
    }
}

/* Accounts for commands whose log position is unknown. Units that they may have added count from
 * the start of the history. */
static void account_for_indeterminate(struct oversell *oversell)
{
    const struct history *history = oversell->history;
    for (uint32_t i = 0; i < history_stock_count(history); i++) {
        oversell->tallies[i].uncertain = !stock_is_determined_by_commands(&oversell->stocks[i]);
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        bool indeterminate = operation->outcome == OUTCOME_UNKNOWN || operation->attempts > 1;
        if (function_is_transfer((enum event_function)operation->function)) {
            exclude_transfer(oversell, operation);
        }
        if (!indeterminate || operation->outcome == OUTCOME_FAILED) {
            continue;
        }
        if (operation->function == FUNCTION_SET_STOCK) {
            oversell->tallies[operation_stock(history, operation)].uncertain = true;
        } else if (operation->function == FUNCTION_ADJUST_STOCK) {
            struct tally *tally = &oversell->tallies[operation_stock(history, operation)];
            /* Count only added units. If the call was retried, replay_stock_command skips them, so
             * they are not counted twice. */
            int64_t quantity = operation_quantity(history, operation);
            tally->may_have_received += quantity > 0 ? quantity : 0;
        }
    }
}

static void check_bound(struct oversell *oversell, uint32_t at, uint32_t stock)
{
    struct tally *tally = &oversell->tallies[stock];
    struct bytes sku = history_sku(oversell->history, stock);
    int64_t upper_bound = tally->max_on_hand + tally->may_have_received;
    if (tally->uncertain || tally->reported || tally->min_held <= upper_bound) {
        return;
    }
    tally->reported = true;
    check_invalid(oversell->check, CHECK_NAMES(at),
                  "%.*s is oversold: %" PRId64 " held, of at most %" PRId64 " on hand",
                  (int)sku.len, (const char *)sku.data, tally->min_held, upper_bound);
}

/* Updates the tallies for the lines of an order. `granted` is the index of the Reserve or DeductNow
 * that created the order. `sign` is 1 to add their units to the units held, and -1 to remove them.
 * It is 0 for a DeductNow, which never holds units. If `sold` is true, the units are also
 * subtracted from the units on hand. */
static void change_held(struct oversell *oversell, uint32_t granted, int64_t sign, bool sold)
{
    const struct history *history = oversell->history;
    const struct operation *reserve = &history->operations.items[granted];
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        const struct history_line *line = &history->lines.items[reserve->asked + i];
        oversell->tallies[line->stock].min_held += sign * line->quantity;
        oversell->tallies[line->stock].max_on_hand -= sold ? line->quantity : 0;
    }
}

static void replay_order_command(struct oversell *oversell, uint32_t at)
{
    const struct history *history = oversell->history;
    const struct operation *command = &history->operations.items[at];
    const struct order_facts *facts = &oversell->orders[command->order];
    bool sells = command->function == FUNCTION_DEDUCT_NOW;
    if (facts->uncertain || facts->partial || facts->granted == NAME_NONE ||
        command->function == FUNCTION_EXTEND) {
        return;
    }
    if (at == facts->granted) {
        change_held(oversell, at, sells ? 0 : 1, sells);
        for (uint32_t i = 0; i < command->asked_count; i++) {
            check_bound(oversell, at, history->lines.items[command->asked + i].stock);
        }
    } else if (!command->replayed && !sells && command->function != FUNCTION_RESERVE) {
        /* A Deduct or a Release ends the hold. */
        change_held(oversell, facts->granted, -1, command->function == FUNCTION_DEDUCT);
    }
}

static void replay_stock_command(struct oversell *oversell, uint32_t at)
{
    const struct history *history = oversell->history;
    const struct operation *command = &history->operations.items[at];
    uint32_t stock = operation_stock(history, command);
    struct tally *tally = &oversell->tallies[stock];
    int64_t quantity = operation_quantity(history, command);
    /* `replayed` marks a duplicate request, which the ledger answered without executing it
     * again. */
    if (command->replayed) {
        return;
    }
    if (command->function == FUNCTION_SET_STOCK) {
        tally->max_on_hand = quantity;
    } else if (command->attempts == 1 || quantity < 0) {
        /* Units that a retried call added are not counted here, because may_have_received already
         * includes them. */
        tally->max_on_hand += quantity;
    }
    check_bound(oversell, at, stock);
}

void check_oversell(struct check *check, const struct history *history,
                    const struct check_options *options)
{
    uint32_t count;
    struct oversell oversell = {
        check, history, order_table(history, options), stock_table(history),
        memory_zalloc((history_stock_count(history) + 1u) * sizeof(struct tally))};
    uint32_t *sorted = log_order(history, &count);
    uint64_t stocks_checked = check_reported_stocks(&oversell);
    uint64_t granted = 0;
    account_for_returns(&oversell);
    account_for_indeterminate(&oversell);
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations.items[sorted[i]];
        if (operation->outcome != OUTCOME_OK || !operation_is_command(operation)) {
            continue;
        }
        if (function_makes_order((enum event_function)operation->function)) {
            granted++;
        }
        if (function_is_order_command((enum event_function)operation->function)) {
            replay_order_command(&oversell, sorted[i]);
        } else if (operation->function == FUNCTION_SET_STOCK ||
                   operation->function == FUNCTION_ADJUST_STOCK) {
            replay_stock_command(&oversell, sorted[i]);
        }
    }
    if (stocks_checked + granted > 0) {
        check_mark_examined(check);
    }
    check_add_fact(check, "stocks-shown", (int64_t)stocks_checked);
    check_add_fact(check, "granted", (int64_t)granted);
    free(sorted);
    free(oversell.orders);
    free(oversell.stocks);
    free(oversell.tallies);
}
