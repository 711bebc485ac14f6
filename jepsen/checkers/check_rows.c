/*
 * check_rows.c - compares the history rows of each stock level with the clients' requests and
 * responses.
 *
 * Every row must be explained by a command. Every acknowledged change must have exactly one row, at
 * the log index that its response reported.
 *
 * The rows come from the last linearizable read of each stock level's history. Expiries are left to
 * the witness checker (witness.c).
 *
 * If a command's log position is unknown, the command is taken to explain every row with the same
 * order id. If such a command has no order id, it explains every row without an order id in the
 * stock levels that it names.
 *
 * A stock level's history is the ledger's list of its changes. In contrast, struct history is the
 * test's record of all operations. In an operation, `asked` is the index of the request's first
 * line, and `answered` is the index of the response's first item.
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
    const uint32_t *sorted; /* the operations with a response, in log order */
    uint32_t sorted_count;
    struct stock_facts *stocks;
    /* For each stock level: whether a command without an order id may have changed it at an unknown
     * log position (see operation_is_indeterminate). */
    bool *uncertain;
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

/* Returns the main kind of history row (hf_history_op) that the command writes, or 0 if it writes
 * none, like Extend. For an outgoing transfer, this is the row at the source. */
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

/* Returns whether the command can write a row of this kind. Some commands write more than one kind:
 * a final Deduct or an edit releases the remaining units, and a Cancel returns units that were
 * sold. */
static bool may_write_op(const struct operation *command, uint32_t op)
{
    bool releases_rest =
        (command->function == FUNCTION_DEDUCT && command->final) || command->set_lines;
    return op_of(command) == op || (op == HF_OP_RELEASE && releases_rest) ||
           (op == HF_OP_RETURN && command->function == FUNCTION_CANCEL) ||
           (op == HF_OP_REVIVE && command->function == FUNCTION_SET_STOCK) ||
           (op == HF_OP_CREATE && command->function == FUNCTION_SHIP_TRANSFER) ||
           (op == HF_OP_BACKORDER && command->allow_backorder) ||
           (op == HF_OP_TRANSFER_IN && op_of(command) == HF_OP_TRANSFER_OUT);
}

/* Returns whether the command can write a row of this kind for its second order, `command->other`.
 * For a ReturnOrder, that is the new order that holds the returned units, and it gets a reserve
 * row. For other commands, it is the replaced order, and it gets a release row. */
static bool may_write_op_for_other(const struct operation *command, uint32_t op)
{
    return op == (command->function == FUNCTION_RETURN_ORDER ? HF_OP_RESERVE : HF_OP_RELEASE);
}

/* Returns whether the command refers to the stock level, either in a line or as a source or
 * destination. The command has `places` source or destination warehouses. history.lines holds the
 * command's lines, followed by one copy of those lines for each of these warehouses. */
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

/* Returns whether the command can add units to a stock level, and so cause a correction row. A
 * stock count can leave a shortfall, which is the amount by which the quantity is below zero. Units
 * that are added later first repay the shortfall. A correction row subtracts the repaid units from
 * on_hand. check_record.c checks the amount. */
static bool may_repay_shortfall(const struct operation *command)
{
    return may_write_op(command, HF_OP_ADJUST) || may_write_op(command, HF_OP_RETURN) ||
           may_write_op(command, HF_OP_TRANSFER_IN);
}

/* Returns whether the command can have written this row of the stock level's history. */
static bool may_have_written(const struct rows *rows, const struct operation *command,
                             const struct history_row *row, uint32_t stock)
{
    bool may_write = row->op == HF_OP_CORRECTION
                         ? rows->stocks[stock].counted && may_repay_shortfall(command)
                         : may_write_op(command, row->op);
    if (row->order == NAME_NONE) {
        return command->order == NAME_NONE && may_write &&
               names_stock(rows->history, command, stock);
    }
    return (command->order == row->order && may_write) ||
           (command->other == row->order && may_write_op_for_other(command, row->op));
}

static bool was_executed(const struct operation *operation)
{
    return operation_is_command(operation) && operation->outcome == OUTCOME_OK &&
           !operation->replayed;
}

/* ---- every row has a command ---- */

/* Returns the position in rows->sorted of the first operation at or after this log index. */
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

static bool has_acknowledged_command(const struct rows *rows, const struct history_row *row,
                                     uint32_t stock)
{
    for (uint32_t i = first_at(rows, row->log_index); i < rows->sorted_count; i++) {
        const struct operation *command = operation_at(rows, rows->sorted[i]);
        if (command->log_index != row->log_index) {
            break;
        }
        if (was_executed(command) && may_have_written(rows, command, row, stock)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the ledger writes this row without a command. That applies to expiries, filled
 * backorders and status changes such as low stock. */
static bool is_automatic(const struct history_row *row)
{
    return row->op == HF_OP_EXPIRE || row->op == HF_OP_COVER ||
           (row->op >= HF_OP_LOW_STOCK && row->op <= HF_OP_MADE_GOOD);
}

static void check_row(struct rows *rows, uint32_t reading, const struct history_row *row,
                      uint32_t stock)
{
    if (is_automatic(row) || has_acknowledged_command(rows, row, stock)) {
        return;
    }
    bool has_order = row->order != NAME_NONE;
    bool uncertain = has_order ? rows->orders[row->order].uncertain : rows->uncertain[stock];
    if (uncertain) {
        return;
    }
    uint32_t reserve = has_order ? rows->orders[row->order].reserve : NAME_NONE;
    check_invalid(rows->check, CHECK_NAMES(reading, reserve),
                  "the history has a %s at %" PRIu64 "/%" PRIu32
                  " that no acknowledged command explains",
                  event_history_op_name((hf_history_op)row->op), row->log_index, row->sub);
}

static void check_history_read(struct rows *rows, uint32_t stock)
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

/* ---- every acknowledged change has a row ---- */

/* Counts the rows in `read` that are at the command's log index and have the given kind and
 * changes. */
static uint32_t count_matching_rows(const struct rows *rows, const struct operation *read,
                                    const struct operation *command, uint32_t op, int64_t on_hand,
                                    int64_t held)
{
    const struct history_row *all = rows_of(rows, read);
    uint32_t low = 0;
    uint32_t high = read->answered_count;
    uint32_t matches = 0;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (all[middle].log_index < command->log_index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < read->answered_count && all[low].log_index == command->log_index; low++) {
        if (all[low].op == op && all[low].on_hand_change == on_hand &&
            all[low].reserved_change == held &&
            (command->order == NAME_NONE || all[low].order == command->order)) {
            matches++;
        }
    }
    return matches;
}

static void check_row_exists(struct rows *rows, uint32_t at, uint32_t stock, uint32_t op,
                             int64_t on_hand, int64_t held)
{
    const struct operation *command = operation_at(rows, at);
    uint32_t reading = rows->stocks[stock].reading;
    if (reading == NAME_NONE || command->log_index > operation_at(rows, reading)->log_index) {
        return;
    }
    uint32_t matches =
        count_matching_rows(rows, operation_at(rows, reading), command, op, on_hand, held);
    /* A command with an order id must have exactly one row. Without an id, more can match, because
     * one log entry may hold two identical adjustments. */
    bool once = command->order != NAME_NONE;
    if (matches == 0 || (once && matches > 1)) {
        check_invalid(rows->check, CHECK_NAMES(at, reading),
                      matches == 0 ? "acknowledged, but missing from the stock history"
                                   : "the history of the stock has it %" PRIu32 " times",
                      matches);
    }
}

/* Checks the rows of an order command. Skips an order whose state or quantities are uncertain. */
static void check_order_command(struct rows *rows, uint32_t at)
{
    const struct operation *command = operation_at(rows, at);
    const struct order_facts *facts = &rows->orders[command->order];
    /* Skip orders that are not fully known. Also skip commands that write no row: an Extend, and
     * any Reserve or DeductNow other than the one that created the order. */
    if (facts->uncertain || facts->partial || facts->granted == NAME_NONE ||
        command->function == FUNCTION_EXTEND ||
        (function_makes_order((enum event_function)command->function) && at != facts->granted)) {
        return;
    }
    const struct operation *reserve = operation_at(rows, facts->granted);
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        uint32_t stock = rows->history->lines.items[reserve->asked + i].stock;
        int64_t units = units_requested_by(rows->history, facts->granted, stock);
        /* A Reserve holds the units. A Release frees them, and a Deduct frees and removes them. A
         * DeductNow removes them without a hold. */
        int64_t on_hand_change = op_of(command) == HF_OP_DEDUCT ? -units : 0;
        int64_t held_change = -units;
        if (command->function == FUNCTION_RESERVE) {
            held_change = units;
        } else if (command->function == FUNCTION_DEDUCT_NOW) {
            held_change = 0;
        }
        check_row_exists(rows, at, stock, op_of(command), on_hand_change, held_change);
    }
}

/* Checks the rows at the source of a transfer. For an immediate transfer, also checks the rows at
 * the destination. */
static void check_transfer(struct rows *rows, uint32_t at)
{
    const struct history *history = rows->history;
    const struct operation *transfer = operation_at(rows, at);
    if (transfer->places == 0) {
        return; /* the transfer names no destination */
    }
    for (uint32_t i = 0; i < transfer->asked_count; i++) {
        const struct history_line *line = &history->lines.items[transfer->asked + i];
        if (!transfer->from_outside) {
            check_row_exists(rows, at, line->stock, HF_OP_TRANSFER_OUT, -line->quantity, 0);
        }
        if (transfer->function == FUNCTION_TRANSFER) {
            check_row_exists(rows, at, operation_stock_at(history, transfer, 0, i),
                             HF_OP_TRANSFER_IN, line->quantity, 0);
        }
    }
}

static void check_command(struct rows *rows, uint32_t at)
{
    const struct operation *command = operation_at(rows, at);
    if (!was_executed(command)) {
        return;
    }
    if (function_is_transfer((enum event_function)command->function)) {
        check_transfer(rows, at);
    } else if (command->order != NAME_NONE) {
        check_order_command(rows, at);
    } else if (command->function == FUNCTION_ADJUST_STOCK) {
        check_row_exists(rows, at, operation_stock(rows->history, command), HF_OP_ADJUST,
                         operation_quantity(rows->history, command), 0);
    } /* SetStock is not checked, because it writes no row if the quantity is unchanged. */
}

/* ---- entry point ---- */

/* Marks every stock level that the command refers to. See names_stock for the layout of its
 * lines. */
static void mark_uncertain(struct rows *rows, const struct operation *command)
{
    uint32_t count = (command->places + 1u) * command->asked_count;
    for (uint32_t i = 0; i < count; i++) {
        rows->uncertain[rows->history->lines.items[command->asked + i].stock] = true;
    }
}

static void find_uncertain(struct rows *rows)
{
    for (uint32_t i = 0; i < rows->history->operations.count; i++) {
        const struct operation *operation = operation_at(rows, i);
        if (operation_is_indeterminate(operation) && operation->order == NAME_NONE) {
            mark_uncertain(rows, operation);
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
                        .uncertain = memory_zalloc((stocks + 1u) * sizeof(bool))};
    uint32_t *sorted = log_order(history, &rows.sorted_count);
    rows.sorted = sorted;
    find_uncertain(&rows);
    for (uint32_t stock = 0; stock < stocks; stock++) {
        if (rows.stocks[stock].reading != NAME_NONE) {
            check_mark_examined(check);
            check_history_read(&rows, stock);
        }
    }
    for (uint32_t i = 0; i < rows.sorted_count; i++) {
        check_command(&rows, sorted[i]);
    }
    check_add_fact(check, "rows", rows.compared);
    free(sorted);
    free(rows.orders);
    free(rows.stocks);
    free(rows.uncertain);
}
