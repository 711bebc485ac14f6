/*
 * check_rows.c - the ledger's own record of what it did, against what it told its clients: every
 * change that the history of a stock shows was asked for by somebody, and every acknowledged one is
 * shown, once, at the place that its answer named.
 *
 * Of each stock the last linearizable reading of its history counts. What nobody knows explains
 * changes of its own order, or of its own stock; expiries are left to the witness.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/order_table.h"
#include "linearizability/stock_table.h"
#include "log_order.h"

struct rows {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    const uint32_t *sorted; /* the answered operations by key */
    uint32_t sorted_count;
    struct stock_facts *stocks;
    bool *unsure; /* stock -> a command on itself has an unknown outcome or was sent twice */
    int64_t compared;
};

static const struct operation *operation_at(const struct rows *rows, uint32_t at)
{
    return &rows->history->operations.items[at];
}

static const struct history_row *rows_of(const struct rows *rows, const struct operation *reading)
{
    return &rows->history->rows.items[reading->answered];
}

/* What it does to a stock, as the history has it; Extend does nothing, and transfers do one thing
 * at either end. */
static uint32_t op_of(const struct operation *command)
{
    static const uint32_t ops[FUNCTION_COUNT] = {
        [FUNCTION_SET_STOCK] = HF_OP_SET,
        [FUNCTION_ADJUST_STOCK] = HF_OP_ADJUST,
        [FUNCTION_RESERVE] = HF_OP_RESERVE,
        [FUNCTION_DEDUCT] = HF_OP_DEDUCT,
        [FUNCTION_RELEASE] = HF_OP_RELEASE,
        [FUNCTION_DEDUCT_NOW] = HF_OP_DEDUCT,
        [FUNCTION_CANCEL] = HF_OP_RELEASE,
        [FUNCTION_RETURN_ORDER] = HF_OP_RETURN,
        [FUNCTION_TRANSFER] = HF_OP_TRANSFER_OUT,
        [FUNCTION_SHIP_TRANSFER] = HF_OP_TRANSFER_OUT,
        [FUNCTION_RECEIVE_TRANSFER] = HF_OP_TRANSFER_IN,
        [FUNCTION_CANCEL_TRANSFER] = HF_OP_TRANSFER_IN,
        [FUNCTION_POST_COUNT] = HF_OP_COUNT,
        [FUNCTION_SET_POLICY] = HF_OP_POLICY,
        [FUNCTION_RETIRE_SKU] = HF_OP_RETIRE,
    };
    return ops[command->function];
}

/* Some do two things: a final Deduct and an edit give the rest back, and what a Cancel finds sold
 * returns. */
static bool may_do(const struct operation *command, uint32_t op)
{
    bool gives_back =
        (command->function == FUNCTION_DEDUCT && command->final) || command->set_lines;
    return op_of(command) == op || (op == HF_OP_RELEASE && gives_back) ||
           (op == HF_OP_RETURN && command->function == FUNCTION_CANCEL) ||
           (op == HF_OP_REVIVE && command->function == FUNCTION_SET_STOCK) ||
           (op == HF_OP_CREATE && command->function == FUNCTION_SHIP_TRANSFER) ||
           (op == HF_OP_BACKORDER && command->allow_backorder) ||
           (op == HF_OP_TRANSFER_IN && op_of(command) == HF_OP_TRANSFER_OUT);
}

/* A release of the order that it replaces, a hold of the one that has again what came back. */
static bool may_do_to_other(const struct operation *command, uint32_t op)
{
    return op == (command->function == FUNCTION_RETURN_ORDER ? HF_OP_RESERVE : HF_OP_RELEASE);
}

static bool names_stock(const struct history *history, const struct operation *command,
                        uint32_t stock)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    for (uint32_t i = 0; i < count; i++) {
        if (history->lines.items[command->asked + i].stock == stock) {
            return true;
        }
    }
    return false;
}

/* Has the command made this row of the stock's history? */
static bool may_have_made(const struct rows *rows, const struct operation *command,
                          const struct history_row *row, uint32_t stock)
{
    if (row->order == NAME_NONE) {
        return command->order == NAME_NONE && may_do(command, row->op) &&
               names_stock(rows->history, command, stock);
    }
    return (command->order == row->order && may_do(command, row->op)) ||
           (command->other == row->order && may_do_to_other(command, row->op));
}

static bool is_done(const struct operation *operation)
{
    return operation_is_command(operation) && operation->outcome == OUTCOME_OK &&
           !operation->replayed;
}

/* ---- each row was asked for ---- */

/* The first answered operation at this log index or after it. */
static uint32_t first_at(const struct rows *rows, uint64_t log_index)
{
    uint32_t low = 0;
    uint32_t high = rows->sorted_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (operation_at(rows, rows->sorted[middle])->log_index < log_index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool was_answered(const struct rows *rows, const struct history_row *row, uint32_t stock)
{
    for (uint32_t i = first_at(rows, row->log_index); i < rows->sorted_count; i++) {
        const struct operation *command = operation_at(rows, rows->sorted[i]);
        if (command->log_index != row->log_index) {
            break;
        }
        if (is_done(command) && may_have_made(rows, command, row, stock)) {
            return true;
        }
    }
    return false;
}

/* The ledger does it by itself, or only says how things stand. */
static bool needs_nobody(const struct history_row *row)
{
    return row->op == HF_OP_EXPIRE || row->op == HF_OP_COVER ||
           (row->op >= HF_OP_LOW_STOCK && row->op <= HF_OP_MADE_GOOD);
}

static void check_row(struct rows *rows, uint32_t reading, const struct history_row *row,
                      uint32_t stock)
{
    if (needs_nobody(row) || was_answered(rows, row, stock)) {
        return;
    }
    if (row->order != NAME_NONE ? rows->orders[row->order].unsure : rows->unsure[stock]) {
        return;
    }
    check_invalid(rows->check,
                  CHECK_NAMES(reading, row->order != NAME_NONE ? rows->orders[row->order].reserve
                                                               : NAME_NONE),
                  "the history has a %s at %" PRIu64 "/%" PRIu32 " that nobody was told of",
                  event_history_op_name((hf_history_op)row->op), row->log_index, row->sub);
}

static void check_reading(struct rows *rows, uint32_t stock)
{
    uint32_t reading = rows->stocks[stock].reading;
    const struct operation *read = operation_at(rows, reading);
    const struct history_row *all = rows_of(rows, read);
    for (uint32_t i = 0; i < read->answered_count; i++) {
        if (i > 0 && (all[i].log_index < all[i - 1].log_index ||
                      (all[i].log_index == all[i - 1].log_index && all[i].sub <= all[i - 1].sub))) {
            check_invalid(rows->check, CHECK_NAMES(reading),
                          "the history's rows at %" PRIu64 "/%" PRIu32 " are not in order",
                          all[i].log_index, all[i].sub);
        }
        check_row(rows, reading, &all[i], stock);
        rows->compared++;
    }
}

/* ---- each acknowledged change is shown ---- */

/* How often the reading shows it, with these changes. */
static uint32_t count_shown(const struct rows *rows, const struct operation *read,
                            const struct operation *command, uint32_t op, int64_t on_hand,
                            int64_t held)
{
    const struct history_row *all = rows_of(rows, read);
    uint32_t low = 0;
    uint32_t high = read->answered_count;
    uint32_t shown = 0;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (all[middle].log_index < command->log_index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < read->answered_count && all[low].log_index == command->log_index; low++) {
        shown += all[low].op == op && all[low].on_hand_change == on_hand &&
                 all[low].reserved_change == held &&
                 (command->order == NAME_NONE || all[low].order == command->order);
    }
    return shown;
}

static void check_shown(struct rows *rows, uint32_t at, uint32_t stock, uint32_t op,
                        int64_t on_hand, int64_t held)
{
    const struct operation *command = operation_at(rows, at);
    uint32_t reading = rows->stocks[stock].reading;
    if (reading == NAME_NONE || command->log_index > operation_at(rows, reading)->log_index) {
        return;
    }
    uint32_t shown = count_shown(rows, operation_at(rows, reading), command, op, on_hand, held);
    bool once = command->order != NAME_NONE; /* two adjustments of one entry may be alike */
    if (shown == 0 || (once && shown > 1)) {
        check_invalid(rows->check, CHECK_NAMES(at, reading),
                      shown == 0 ? "acknowledged, but the history of the stock does not have it"
                                 : "the history of the stock has it %" PRIu32 " times",
                      shown);
    }
}

/* Of orders of which everything is known. */
static void check_order_command(struct rows *rows, uint32_t at)
{
    const struct operation *command = operation_at(rows, at);
    const struct order_facts *facts = &rows->orders[command->order];
    if (facts->unsure || facts->partial || facts->granted == NAME_NONE ||
        command->function == FUNCTION_EXTEND ||
        (function_makes_order((enum event_function)command->function) && at != facts->granted)) {
        return;
    }
    const struct operation *reserve = operation_at(rows, facts->granted);
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        uint32_t stock = rows->history->lines.items[reserve->asked + i].stock;
        int64_t units = reserve_units(rows->history, facts->granted, stock);
        check_shown(rows, at, stock, op_of(command), op_of(command) == HF_OP_DEDUCT ? -units : 0,
                    command->function == FUNCTION_RESERVE      ? units
                    : command->function == FUNCTION_DEDUCT_NOW ? 0
                                                               : -units);
    }
}

/* What leaves, and what comes at once. */
static void check_transfer(struct rows *rows, uint32_t at)
{
    const struct history *history = rows->history;
    const struct operation *transfer = operation_at(rows, at);
    for (uint32_t i = 0; transfer->places > 0 && i < transfer->asked_count; i++) {
        const struct history_line *line = &history->lines.items[transfer->asked + i];
        if (!transfer->from_outside) {
            check_shown(rows, at, line->stock, HF_OP_TRANSFER_OUT, -line->quantity, 0);
        }
        if (transfer->function == FUNCTION_TRANSFER) {
            check_shown(rows, at, operation_stock_at(history, transfer, 0, i), HF_OP_TRANSFER_IN,
                        line->quantity, 0);
        }
    }
}

static void check_command(struct rows *rows, uint32_t at)
{
    const struct operation *command = operation_at(rows, at);
    if (!is_done(command)) {
        return;
    }
    if (function_is_transfer((enum event_function)command->function)) {
        check_transfer(rows, at);
    } else if (command->order != NAME_NONE) {
        check_order_command(rows, at);
    } else if (command->function == FUNCTION_ADJUST_STOCK) {
        check_shown(rows, at, operation_stock(rows->history, command), HF_OP_ADJUST,
                    operation_quantity(rows->history, command), 0);
    } /* a SetStock to what is there already changes nothing */
}

/* ---- */

static void mark_unsure(struct rows *rows, const struct operation *command)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    for (uint32_t i = 0; i < count; i++) {
        rows->unsure[rows->history->lines.items[command->asked + i].stock] = true;
    }
}

static void find_unsure(struct rows *rows)
{
    for (uint32_t i = 0; i < rows->history->operations.count; i++) {
        const struct operation *operation = operation_at(rows, i);
        if (operation_is_hidden(operation) && operation->order == NAME_NONE) {
            mark_unsure(rows, operation);
        }
    }
}

void check_rows(struct check *check, const struct history *history,
                const struct check_options *options)
{
    uint32_t stocks = history_stock_count(history);
    struct rows rows = {.check = check,
                        .history = history,
                        .orders = order_table(history, options),
                        .stocks = stock_table(history),
                        .unsure = memory_zalloc((stocks + 1u) * sizeof(bool))};
    uint32_t *sorted = log_order(history, &rows.sorted_count);
    rows.sorted = sorted;
    find_unsure(&rows);
    for (uint32_t stock = 0; stock < stocks; stock++) {
        if (rows.stocks[stock].reading != NAME_NONE) {
            check_looked(check);
            check_reading(&rows, stock);
        }
    }
    for (uint32_t i = 0; i < rows.sorted_count; i++) {
        check_command(&rows, sorted[i]);
    }
    check_add_fact(check, "rows", rows.compared);
    free(sorted);
    free(rows.orders);
    free(rows.stocks);
    free(rows.unsure);
}
