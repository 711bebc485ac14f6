/*
 * check_record.c - replays the history rows of each stock level, and checks them against the reads
 * and the ledger's invariants.
 *
 * The rows record every change to a stock level. The rows up to a log index must therefore add up
 * to any read at that index. This applies to the stock level itself, and to the held, backordered
 * and sold units of each order. It follows that no units are created or lost.
 *
 * In addition, the rows must follow these rules:
 * 1. Only a stock count may remove units that orders hold.
 * 2. A correction may only repay a shortfall. A shortfall arises if more units leave than are on
 *    hand: on_hand stays 0, and the excess is owed. When units arrive later, a correction row
 *    subtracts the owed units.
 * 3. Backorders are filled in the order in which they began to wait.
 * 4. A new order must not get units that are needed for waiting backorders.
 *
 * Rules 1 and 2 are not checked for a stock level with late reports (backdated commands).
 * check_shelf.c checks the quantities of those stock levels.
 *
 * If orders hold more units than are on hand, the rows must report the stock level as
 * overcommitted.
 *
 * The rows themselves are not trusted: check_rows.c compares them with the requests and responses.
 * A stock level whose history was never read is not checked.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/stock_table.h"
#include "log_order.h"

/* With at most this many waiting orders, backorders must be filled in the same log entry that makes
 * units available. */
#define MAX_FILLED_PER_ENTRY 100

/* One order's units of the stock level that is being replayed. */
struct holder {
    int64_t sold; /* net of returns */
    int64_t held;
    int64_t waiting; /* backordered units */
    /* The number of the row, counted from 1, with which the order joined the backorder queue. Lower
     * numbers are served first. */
    uint64_t queue_position;
    /* `shrank_at_index` is the log index at which the order's backorder last shrank.
     * `waiting_before` is the number of units that were waiting before then. An order that replaces
     * this one in the same log entry inherits its queue position. */
    uint64_t shrank_at_index;
    int64_t waiting_before;
};

/* A stock level or an order line, as a read returned it. */
struct read_result {
    uint64_t log_index;
    uint32_t stock;
    uint32_t operation;
    uint32_t result; /* index into history.stocks or history.order_lines */
};

/* The state of this checker. */
struct record {
    struct check *check;
    const struct history *history;
    struct read_result *read_results; /* sorted by stock level, then log index */
    uint32_t read_result_count;
    uint32_t *replaced; /* order -> the order whose units it took over, or NAME_NONE */
    /* State of the current stock level after the rows replayed so far. */
    uint32_t stock;
    uint32_t reading; /* the operation that read its history */
    bool has_late_reports;
    bool found;
    int64_t on_hand;
    int64_t reserved;
    int64_t backordered;
    uint64_t log_index;             /* log index of the last row */
    int64_t previous_overcommitted; /* units reserved beyond on_hand before that log entry */
    int64_t repayable;              /* units that the last row added to an empty stock level */
    bool is_overcommitted;          /* as reported by the rows */
    struct holder *holders;         /* indexed by order */
    uint32_t *queue;                /* orders with backordered units, unsorted */
    uint32_t queue_count;
    int64_t compared;
    int64_t covered;
};

static const struct operation *operation_at(const struct record *record, uint32_t at)
{
    return &record->history->operations.items[at];
}

/* Returns the number of units that are reserved but not on hand. */
static int64_t overcommitted_units(const struct record *record)
{
    return record->reserved > record->on_hand ? record->reserved - record->on_hand : 0;
}

/* ---- reads ---- */

static void add_read_results(struct record *record, uint32_t at)
{
    const struct history *history = record->history;
    const struct operation *read = operation_at(record, at);
    bool is_stock_read = read->function == FUNCTION_READ_STOCK;
    for (uint32_t i = 0; i < read->answered_count; i++) {
        uint32_t result = read->answered + i;
        uint32_t stock = is_stock_read ? history->stocks.items[result].stock
                                       : history->order_lines.items[result].stock;
        record->read_results[record->read_result_count++] =
            (struct read_result){read->log_index, stock, at, result};
    }
}

static int by_stock(const void *left, const void *right)
{
    const struct read_result *a = left;
    const struct read_result *b = right;
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    if (a->log_index != b->log_index) {
        return a->log_index < b->log_index ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

static void find_read_results(struct record *record)
{
    const struct history *history = record->history;
    record->read_results =
        memory_alloc(((size_t)history->stocks.count + history->order_lines.count + 1) *
                     sizeof *record->read_results);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(record, i);
        if ((read->function == FUNCTION_READ_STOCK || read->function == FUNCTION_READ_ORDER) &&
            read->outcome == OUTCOME_OK) {
            add_read_results(record, i);
        }
    }
    qsort(record->read_results, record->read_result_count, sizeof *record->read_results, by_stock);
}

static void compare_stock(struct record *record, const struct read_result *read_result)
{
    const struct history_stock *result = &record->history->stocks.items[read_result->result];
    int64_t free_units = result->on_hand - result->reserved - result->safety_stock;
    if (result->found != record->found || result->on_hand != record->on_hand ||
        result->reserved != record->reserved || result->backordered != record->backordered) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation, record->reading),
                      "read with %" PRId64 " on hand, %" PRId64 " held, %" PRId64
                      " backordered; its history adds up to %" PRId64 ", %" PRId64 ", %" PRId64,
                      result->on_hand, result->reserved, result->backordered, record->on_hand,
                      record->reserved, record->backordered);
    } else if (result->shortfall != 0 && result->on_hand != 0) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation),
                      "read with %" PRId64 " on hand that have not repaid a shortfall of %" PRId64,
                      result->on_hand, result->shortfall);
    } else if ((overcommitted_units(record) > 0) != record->is_overcommitted) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation, record->reading),
                      "orders hold %" PRId64 " units that are missing; its history says that %s",
                      overcommitted_units(record),
                      record->is_overcommitted ? "some are" : "none are");
    } else if (free_units > 0 && record->queue_count > 0 &&
               record->queue_count <= MAX_FILLED_PER_ENTRY) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation, record->reading),
                      "%" PRId64 " units are available, but are not allocated to backorders",
                      free_units);
    }
}

static void compare_order(struct record *record, const struct read_result *read_result)
{
    const struct history_order_line *line =
        &record->history->order_lines.items[read_result->result];
    const struct operation *read = operation_at(record, read_result->operation);
    const struct holder *holder = &record->holders[read->order];
    int64_t open = line->reserved - line->deducted - line->released - line->expired;
    int64_t held = open - line->backordered;
    int64_t sold = line->deducted - line->returned;
    if (held != holder->held || line->backordered != holder->waiting || sold != holder->sold) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation, record->reading),
                      "read as holding %" PRId64 ", waiting for %" PRId64 ", sold %" PRId64
                      "; the stock's history adds up to %" PRId64 ", %" PRId64 ", %" PRId64,
                      held, line->backordered, sold, holder->held, holder->waiting, holder->sold);
    } else if (read->state != HF_STATE_ACTIVE && line->backordered != 0) {
        check_invalid(record->check, CHECK_NAMES(read_result->operation),
                      "a closed order waits for %" PRId64 " units", line->backordered);
    }
}

/* Checks the reads of the current stock level that precede `log_index`, starting with
 * read_results[at]. Returns the index of the first read that remains unchecked. */
static uint32_t compare_before(struct record *record, uint32_t at, uint64_t log_index)
{
    while (at < record->read_result_count && record->read_results[at].stock == record->stock &&
           record->read_results[at].log_index < log_index) {
        const struct read_result *read_result = &record->read_results[at++];
        bool is_stock_read =
            operation_at(record, read_result->operation)->function == FUNCTION_READ_STOCK;
        if (is_stock_read) {
            compare_stock(record, read_result);
        } else {
            compare_order(record, read_result);
        }
        record->compared++;
    }
    return at;
}

/* ---- rows ---- */

static void report_violation(struct record *record, const struct history_row *row, uint32_t other,
                             const char *what)
{
    struct bytes sku = history_sku(record->history, record->stock);
    struct bytes names[2] = {{NULL, 0}, {NULL, 0}};
    const uint32_t orders[2] = {row->order, other};
    for (int i = 0; i < 2; i++) {
        if (orders[i] != NAME_NONE) {
            names[i] = id_table_bytes(&record->history->texts, orders[i]);
        }
    }
    check_invalid(record->check, CHECK_NAMES(record->reading),
                  "%.*s: the %s at %" PRIu64 "/%" PRIu32 " %.*s %s%s%.*s", (int)sku.len,
                  (const char *)sku.data, event_history_op_name((hf_history_op)row->op),
                  row->log_index, row->sub, (int)names[0].len, (const char *)names[0].data, what,
                  other != NAME_NONE ? " " : "", (int)names[1].len, (const char *)names[1].data);
}

static void leave_queue(struct record *record, uint32_t order)
{
    for (uint32_t i = 0; i < record->queue_count; i++) {
        if (record->queue[i] == order) {
            record->queue[i] = record->queue[--record->queue_count];
            return;
        }
    }
}

/* Moves an order whose backorder grew to the end of the queue. There is one exception: if the order
 * replaces another in this log entry, and waits for no more units than the replaced order did, it
 * inherits the position of the replaced order. */
static void join_queue(struct record *record, const struct history_row *row, uint64_t position)
{
    struct holder *holder = &record->holders[row->order];
    uint32_t replaced = record->replaced[row->order];
    const struct holder *before = replaced != NAME_NONE ? &record->holders[replaced] : NULL;
    bool inherits_position = holder->waiting == 0 && before != NULL &&
                             before->shrank_at_index == row->log_index &&
                             before->waiting_before >= row->backordered_change;
    if (holder->waiting == 0) {
        record->queue[record->queue_count++] = row->order;
    }
    holder->queue_position = inherits_position ? before->queue_position : position;
}

/* Checks that an order's row respects the backorder queue. Called before the row is applied. */
static void check_order_row(struct record *record, const struct history_row *row)
{
    const struct holder *holder = &record->holders[row->order];
    /* A new order may take only the free units that remain after the backorders of other orders.
     * units_taken counts the units that are newly held (reserved rises) or sold at once (on_hand
     * falls). It is 0 for a sale of held units, because both quantities fall equally. */
    int64_t other_backorders = record->backordered - holder->waiting;
    int64_t units_taken = row->reserved_change - row->on_hand_change;
    bool is_new = (row->op == HF_OP_RESERVE || row->op == HF_OP_DEDUCT) &&
                  record->replaced[row->order] == NAME_NONE;
    if (is_new && units_taken > 0 && other_backorders > 0 &&
        units_taken > record->on_hand - record->reserved - other_backorders) {
        report_violation(record, row, NAME_NONE, "takes units that backorders need");
    }
    /* A COVER row fills a backorder, which must be the first in the queue. */
    if (row->op != HF_OP_COVER) {
        return;
    }
    for (uint32_t i = 0; i < record->queue_count; i++) {
        if (record->holders[record->queue[i]].queue_position < holder->queue_position) {
            report_violation(record, row, record->queue[i], "is filled before an older backorder:");
            break;
        }
    }
    record->covered++;
}

static void apply_order_row(struct record *record, const struct history_row *row, uint64_t position)
{
    struct holder *holder = &record->holders[row->order];
    if (row->backordered_change > 0) {
        join_queue(record, row, position);
    } else if (row->backordered_change < 0) {
        holder->shrank_at_index = row->log_index;
        holder->waiting_before = holder->waiting;
    }
    if (row->op == HF_OP_DEDUCT || row->op == HF_OP_RETURN) {
        holder->sold -= row->on_hand_change;
    }
    holder->held += row->reserved_change;
    holder->waiting += row->backordered_change;
    if (row->backordered_change < 0 && holder->waiting == 0) {
        leave_queue(record, row->order);
    }
    if (holder->held < 0 || holder->waiting < 0) {
        report_violation(record, row, NAME_NONE, "releases more units than the order has");
    }
}

/* Returns the most units that may be overcommitted after this row. Normally a row must not increase
 * their number. An order that takes over the units of another order may raise it back to its value
 * before the log entry. */
static int64_t max_overcommitted(const struct record *record, const struct history_row *row)
{
    bool takes_over = row->order != NAME_NONE && record->replaced[row->order] != NAME_NONE;
    int64_t before = overcommitted_units(record);
    if (row->op == HF_OP_COUNT || row->op == HF_OP_CORRECTION || record->has_late_reports) {
        return INT64_MAX; /* a stock count may overcommit freely; see also check_correction */
    }
    return takes_over && record->previous_overcommitted > before ? record->previous_overcommitted
                                                                 : before;
}

/* Checks that a correction only repays a shortfall. A shortfall exists only while nothing is on
 * hand, so the correction may remove at most the units that the previous row added to an empty
 * stock level. */
static void check_correction(struct record *record, const struct history_row *row)
{
    if (row->on_hand_change >= 0 || -row->on_hand_change > record->repayable) {
        report_violation(record, row, NAME_NONE, "does not repay a shortfall");
    }
}

static void apply_row(struct record *record, const struct history_row *row, uint64_t position)
{
    if (row->log_index != record->log_index) {
        record->log_index = row->log_index;
        record->previous_overcommitted = overcommitted_units(record);
        record->repayable = 0;
    }
    if (row->op == HF_OP_CORRECTION && !record->has_late_reports) {
        check_correction(record, row);
    }
    bool is_arrival =
        row->op == HF_OP_ADJUST || row->op == HF_OP_RETURN || row->op == HF_OP_TRANSFER_IN;
    record->repayable = is_arrival && record->on_hand == 0 ? row->on_hand_change : 0;
    int64_t allowed = max_overcommitted(record, row);
    if (row->order != NAME_NONE) {
        check_order_row(record, row);
        apply_order_row(record, row, position);
    }
    if (row->op == HF_OP_OVERCOMMITTED || row->op == HF_OP_MADE_GOOD) {
        record->is_overcommitted = row->op == HF_OP_OVERCOMMITTED;
    }
    record->found = true;
    record->on_hand += row->on_hand_change;
    record->reserved += row->reserved_change;
    record->backordered += row->backordered_change;
    if (record->on_hand < 0 || overcommitted_units(record) > allowed) {
        report_violation(record, row, NAME_NONE, "takes units that orders hold");
    }
}

/* Replays the current stock level. `at` is the index of its first entry in record->read_results. */
static void replay(struct record *record, uint32_t at)
{
    const struct operation *reading = operation_at(record, record->reading);
    const struct history_row *rows = &record->history->rows.items[reading->answered];
    record->found = record->is_overcommitted = false;
    record->on_hand = record->reserved = record->backordered = 0;
    record->log_index = 0;
    record->queue_count = 0;
    for (uint32_t i = 0; i < reading->answered_count; i++) {
        at = compare_before(record, at, rows[i].log_index);
        apply_row(record, &rows[i], i + 1u);
    }
    /* Check the remaining reads, except those at a later log index than the history read. */
    compare_before(record, at, reading->log_index + 1);
    /* Reset the orders for the next stock level. */
    for (uint32_t i = 0; i < reading->answered_count; i++) {
        if (rows[i].order != NAME_NONE) {
            record->holders[rows[i].order] = (struct holder){.held = 0};
        }
    }
}

/* ---- entry point ---- */

/* Finds the orders that take over another order's units, through a replacement or a return. The
 * handover is atomic, so waiting backorders have no claim on those units. */
static void find_replaced(struct record *record)
{
    const struct history *history = record->history;
    memset(record->replaced, 0xff, (history->texts.count + 1u) * sizeof *record->replaced);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = operation_at(record, i);
        if (command->other == NAME_NONE) {
            continue;
        }
        if (command->function == FUNCTION_RETURN_ORDER) {
            record->replaced[command->other] = command->order;
        } else {
            record->replaced[command->order] = command->other;
        }
    }
}

void check_record(struct check *check, const struct history *history, const struct check_options *)
{
    size_t texts = history->texts.count + 1u;
    struct stock_facts *stocks = stock_table(history);
    struct record record = {.check = check,
                            .history = history,
                            .replaced = memory_alloc(texts * sizeof(uint32_t)),
                            .holders = memory_zalloc(texts * sizeof(struct holder)),
                            .queue = memory_alloc(texts * sizeof(uint32_t))};
    uint32_t at = 0;
    find_read_results(&record);
    find_replaced(&record);
    for (uint32_t stock = 0; stock < history_stock_count(history); stock++) {
        while (at < record.read_result_count && record.read_results[at].stock < stock) {
            at++;
        }
        if (stocks[stock].reading != NAME_NONE) {
            check_mark_examined(check);
            record.stock = stock;
            record.has_late_reports = stocks[stock].has_late_reports;
            record.reading = stocks[stock].reading;
            replay(&record, at);
        }
    }
    check_add_fact(check, "reads", record.compared);
    check_add_fact(check, "covered", record.covered);
    free(stocks);
    free(record.read_results);
    free(record.replaced);
    free(record.holders);
    free(record.queue);
}
