/*
 * check_sale.c - checks a sales event, such as a flash sale, with quotas and purchase limits. No
 * unit may be oversold, no customer may exceed a limit, and no order may get units that are
 * protected for another channel.
 *
 * At the end of the test, the clients read the ledger's history rows for every stock level. The
 * checker replays these rows in log order. They show whether and when each command with an unknown
 * outcome took effect, and when each hold expired. The rows supply only quantities. Channels,
 * limits and quotas come from the requests. The checker itself computes each quota's share of the
 * stock and each customer's purchases.
 *
 * The rows must also agree with what the clients saw. Each response is compared with the replay at
 * the end of its log entry, and each row needs a request that may have caused it. The replay ends
 * at the "horizon", the lowest log index at which a final history was read.
 *
 * The sale must reach each of three limits: the stock, a purchase limit and a quota. It must also
 * include an expiry and a feed, which here means a SetStock. Otherwise the verdict is unknown.
 *
 * The checker models orders of one line, SetStock without a time, and quotas that are set once,
 * before the first order. Any other command makes the verdict unknown.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "check.h"

#define LEVEL_QUOTAS      8
#define REASONS_PER_RULE  3 /* so that one frequent violation does not hide the others */
#define REASON_BYTES      300
#define AFTER_ALL_ROWS    UINT32_MAX
#define TEXT_ARGUMENTS(t) (int)(t).len, (const char *)(t).data

/* The rules that a sale can violate. The first three are the limits set by the stock, the purchase
 * limits and the quotas. RULE_AGREEMENT requires that the history rows agree with the requests and
 * responses. */
enum rule { RULE_STOCK, RULE_LIMIT, RULE_QUOTA, RULE_AGREEMENT, RULE_COUNT };

struct quota {
    uint32_t channel;
    int64_t quantity;
    int64_t priority;
    int64_t used;
};

struct level {
    const struct operation *final_read; /* the newest read of its history, or NULL */
    int64_t on_hand;
    int64_t reserved;
    /* The units of acknowledged sales that have no history row, counted since the last feed. */
    int64_t unbooked;
    bool has_orders;
    uint32_t quota_count;
    struct quota quotas[LEVEL_QUOTAS]; /* by descending priority, and then oldest first */
};

struct order {
    const struct history_terms *terms; /* NULL if it has neither channel nor limit */
    int64_t asked;                     /* the largest quantity that may have been granted */
    int64_t kept;                      /* held plus sold minus returned */
    int64_t peak;                      /* the maximum of `kept` so far */
    int64_t sold;
};

/* A row or a response, at its place in the log. */
struct step {
    uint64_t log_index;
    uint32_t sub;  /* AFTER_ALL_ROWS for a response */
    uint32_t item; /* index in history.rows or history.operations */
};

struct sale {
    struct check *check;
    const struct history *history;
    struct level *levels;
    struct order *orders; /* indexed by the order id's number in history.texts */
    /* For each purchase limit key, the sum of `kept` over its orders. Indexed by the key's number
     * in history.texts. */
    int64_t *purchases;
    struct buffer feeds; /* the operation indexes of all SetStock commands, as uint32_t */
    int64_t violations[RULE_COUNT];
    int64_t refusals[RULE_COUNT]; /* refusals that the replay attributes to each limit */
    int64_t feed_rows;            /* feeds that changed a stock level after its first order */
    int64_t expiries;
    int64_t units_sold;
};

__attribute__((format(printf, 4, 5))) static void
report(struct sale *sale, enum rule rule, uint32_t operation, const char *format, ...)
{
    char text[REASON_BYTES];
    va_list arguments;
    if (++sale->violations[rule] > REASONS_PER_RULE) {
        return;
    }
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    check_invalid(sale->check, CHECK_NAMES(operation), "%s", text);
}

/* ---- the three limits ---- */

static uint32_t channel_of(const struct order *order)
{
    return order->terms != NULL ? order->terms->channel : NAME_NONE;
}

static bool has_limit(const struct order *order)
{
    return order->terms != NULL && order->terms->limit_key != NAME_NONE;
}

static int64_t free_units(const struct level *level)
{
    return level->on_hand - level->reserved;
}

/* Returns the number of free units that are protected for channels other than `channel`. The free
 * units go to the quotas in order of priority, and each quota's share is at most its unused
 * quantity. */
static int64_t protected_from(const struct level *level, uint32_t channel)
{
    int64_t left = free_units(level);
    int64_t others = 0;
    for (uint32_t i = 0; i < level->quota_count; i++) {
        const struct quota *quota = &level->quotas[i];
        int64_t remaining = quota->quantity - quota->used;
        int64_t share = remaining < left ? remaining : left;
        if (share > 0) {
            left -= share;
            others += quota->channel != channel ? share : 0;
        }
    }
    return others;
}

static bool takes_protected_units(const struct level *level, uint32_t channel, int64_t units)
{
    int64_t others = protected_from(level, channel);
    return others > 0 && units > free_units(level) - others;
}

static bool exceeds_limit(const struct sale *sale, const struct order *order, int64_t units)
{
    return has_limit(order) &&
           sale->purchases[order->terms->limit_key] + units > order->terms->limit;
}

static void check_not_oversold(struct sale *sale, uint32_t stock, uint64_t log_index)
{
    const struct level *level = &sale->levels[stock];
    if (level->unbooked > free_units(level)) {
        report(sale, RULE_STOCK, NAME_NONE, "%.*s is oversold by %" PRId64 " at log index %" PRIu64,
               TEXT_ARGUMENTS(history_sku(sale->history, stock)),
               level->unbooked - free_units(level), log_index);
    }
}

/* Checks that the row's order may get `units` more, in the state before the row. */
static void check_grant(struct sale *sale, const struct history_row *row, int64_t units)
{
    const struct level *level = &sale->levels[row->stock];
    const struct order *order = &sale->orders[row->order];
    struct bytes id = id_table_bytes(&sale->history->texts, row->order);
    uint32_t operation = order->terms != NULL ? order->terms->operation : NAME_NONE;
    if (order->kept + units > order->asked) {
        report(sale, RULE_AGREEMENT, operation,
               "order %.*s has %" PRId64 " units at log index %" PRIu64
               ", which no request explains",
               TEXT_ARGUMENTS(id), order->kept + units, row->log_index);
    }
    if (order->terms != NULL && exceeds_limit(sale, order, units)) {
        uint32_t key = order->terms->limit_key;
        report(sale, RULE_LIMIT, operation,
               "%.*s exceeds the purchase limit of %" PRId64 " with %" PRId64
               " units at log index %" PRIu64,
               TEXT_ARGUMENTS(id_table_bytes(&sale->history->texts, key)), order->terms->limit,
               sale->purchases[key] + units, row->log_index);
    }
    if (takes_protected_units(level, channel_of(order), units)) {
        report(sale, RULE_QUOTA, operation,
               "order %.*s takes another channel's protected units at log index %" PRIu64
               " (%" PRId64 " taken, %" PRId64 " free, %" PRId64 " protected)",
               TEXT_ARGUMENTS(id), row->log_index, units, free_units(level),
               protected_from(level, channel_of(order)));
    }
}

/* ---- rows ---- */

static void replay_order_row(struct sale *sale, const struct history_row *row)
{
    struct level *level = &sale->levels[row->stock];
    struct order *order = &sale->orders[row->order];
    /* The change of order->kept. A hold or an immediate sale adds units, and a release or a return
     * subtracts them. Selling held units lowers reserved and on_hand equally, which gives 0. */
    int64_t units = row->reserved_change - row->on_hand_change;
    if (units > 0) {
        check_grant(sale, row, units);
    }
    order->kept += units;
    order->peak = order->kept > order->peak ? order->kept : order->peak;
    if (order->kept < 0) {
        report(sale, RULE_AGREEMENT, NAME_NONE,
               "order %.*s gives back more than it has at log index %" PRIu64,
               TEXT_ARGUMENTS(id_table_bytes(&sale->history->texts, row->order)), row->log_index);
    }
    if (row->on_hand_change < 0) {
        order->sold -= row->on_hand_change;
    }
    if (has_limit(order)) {
        sale->purchases[order->terms->limit_key] += units;
    }
    for (uint32_t i = 0; i < level->quota_count; i++) {
        if (level->quotas[i].channel == channel_of(order)) {
            level->quotas[i].used += units;
        }
    }
    level->has_orders = true;
    sale->units_sold -= row->on_hand_change;
    sale->expiries += row->op == HF_OP_EXPIRE ? 1 : 0;
}

/* Returns whether a SetStock may have set the row's stock level to `on_hand` at its log index. */
static bool is_reported_by_feed(const struct sale *sale, const struct history_row *row,
                                int64_t on_hand)
{
    const struct history *history = sale->history;
    const uint32_t *feeds = (const uint32_t *)sale->feeds.data;
    for (size_t i = 0; i < sale->feeds.len / sizeof *feeds; i++) {
        const struct operation *feed = &history->operations.items[feeds[i]];
        bool is_at_row_index = feed->outcome == OUTCOME_OK && feed->log_index == row->log_index;
        if ((is_at_row_index || operation_is_indeterminate(feed)) &&
            operation_stock(history, feed) == row->stock &&
            operation_quantity(history, feed) == on_hand) {
            return true;
        }
    }
    return false;
}

static void replay_feed_row(struct sale *sale, const struct history_row *row)
{
    struct level *level = &sale->levels[row->stock];
    if (row->reserved_change != 0 ||
        !is_reported_by_feed(sale, row, level->on_hand + row->on_hand_change)) {
        report(sale, RULE_AGREEMENT, NAME_NONE,
               "%.*s changes at log index %" PRIu64 ", which no order or feed explains",
               TEXT_ARGUMENTS(history_sku(sale->history, row->stock)), row->log_index);
    }
    level->unbooked = 0;
    sale->feed_rows += level->has_orders ? 1 : 0;
}

static void replay_row(struct sale *sale, const struct history_row *row)
{
    struct level *level = &sale->levels[row->stock];
    if (row->on_hand_change == 0 && row->reserved_change == 0) {
        return;
    }
    if (row->order != NAME_NONE) {
        replay_order_row(sale, row);
    } else {
        replay_feed_row(sale, row);
    }
    level->on_hand += row->on_hand_change;
    level->reserved += row->reserved_change;
    check_not_oversold(sale, row->stock, row->log_index);
}

/* ---- responses ---- */

/* Inserts the quota in order of priority. In a PutQuota, `order` holds the channel and `number`
 * holds the priority. */
static void add_quota(struct sale *sale, const struct operation *put)
{
    struct level *level = &sale->levels[operation_stock(sale->history, put)];
    uint32_t at = level->quota_count++;
    for (; at > 0 && level->quotas[at - 1].priority < put->number; at--) {
        level->quotas[at] = level->quotas[at - 1];
    }
    level->quotas[at] = (struct quota){.channel = put->order,
                                       .quantity = operation_quantity(sale->history, put),
                                       .priority = put->number};
}

/* Checks that the rows replayed so far gave the order all the units that the command `at` was
 * granted. */
static void compare_grant(struct sale *sale, uint32_t at)
{
    const struct operation *command = &sale->history->operations.items[at];
    struct order *order = &sale->orders[command->order];
    uint32_t stock = operation_stock(sale->history, command);
    int64_t missing = operation_quantity(sale->history, command) - order->peak;
    if (missing <= 0) {
        return;
    }
    report(sale, RULE_AGREEMENT, at, "%" PRId64 " acknowledged units have no history row", missing);
    order->peak += missing; /* so that a retry does not report these units again */
    if (command->function == FUNCTION_DEDUCT_NOW) {
        sale->levels[stock].unbooked += missing;
        check_not_oversold(sale, stock, command->log_index);
    }
}

static void compare_stocks(struct sale *sale, uint32_t at)
{
    const struct operation *read = &sale->history->operations.items[at];
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_stock *stock = &sale->history->stocks.items[read->answered + i];
        const struct level *level = &sale->levels[stock->stock];
        if (stock->on_hand != level->on_hand || stock->reserved != level->reserved) {
            report(sale, RULE_AGREEMENT, at,
                   "the rows add up to %" PRId64 " on hand and %" PRId64 " reserved",
                   level->on_hand, level->reserved);
        }
    }
}

static void compare_order(struct sale *sale, uint32_t at)
{
    const struct operation *read = &sale->history->operations.items[at];
    int64_t sold = 0;
    for (uint32_t i = 0; i < read->answered_count; i++) {
        sold += sale->history->order_lines.items[read->answered + i].deducted;
    }
    if (sold != sale->orders[read->order].sold) {
        report(sale, RULE_AGREEMENT, at, "the order shows %" PRId64 " sold, and its rows %" PRId64,
               sold, sale->orders[read->order].sold);
    }
}

/* Counts a refused order as evidence that a limit was reached, if the replay confirms it. */
static void count_refusal(struct sale *sale, const struct operation *command)
{
    const struct level *level = &sale->levels[operation_stock(sale->history, command)];
    const struct order *order = &sale->orders[command->order];
    int64_t units = operation_quantity(sale->history, command) - order->kept;
    bool lacks_stock = command->verdict == HF_INSUFFICIENT_STOCK;
    if (command->verdict == HF_LIMIT_EXCEEDED && exceeds_limit(sale, order, units)) {
        sale->refusals[RULE_LIMIT]++;
    } else if (lacks_stock && units > free_units(level)) {
        sale->refusals[RULE_STOCK]++;
    } else if (lacks_stock && channel_of(order) != NAME_NONE &&
               takes_protected_units(level, channel_of(order), units)) {
        sale->refusals[RULE_QUOTA]++;
    }
}

static void replay_response(struct sale *sale, uint32_t at)
{
    const struct operation *operation = &sale->history->operations.items[at];
    bool is_ok = operation->outcome == OUTCOME_OK;
    switch (operation->function) {
    case FUNCTION_PUT_QUOTA:
        add_quota(sale, operation);
        break;
    case FUNCTION_RESERVE:
    case FUNCTION_DEDUCT_NOW:
        if (is_ok) {
            compare_grant(sale, at);
        } else {
            count_refusal(sale, operation);
        }
        break;
    case FUNCTION_DEDUCT:
        if (is_ok && sale->orders[operation->order].sold == 0) {
            report(sale, RULE_AGREEMENT, at, "an acknowledged payment has no history row");
        }
        break;
    case FUNCTION_READ_STOCK:
        compare_stocks(sale, at);
        break;
    case FUNCTION_READ_ORDER:
        compare_order(sale, at);
        break;
    default:
        break;
    }
}

/* ---- preparation ---- */

/* Returns whether the checker can model the PutQuota `at`. All of these must hold:
 * - It succeeded, and completed before any order command was invoked.
 * - No earlier PutQuota on its stock level has the same channel, or overlaps it in time.
 * - The stock level has at most LEVEL_QUOTAS quotas, including this one. */
static bool is_initial_quota(const struct history *history, uint32_t at)
{
    const struct operation *put = &history->operations.items[at];
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *other = &history->operations.items[i];
        if (other->invoked > put->completed) {
            break;
        }
        if (function_is_order_command((enum event_function)other->function)) {
            return false;
        }
        if (i != at && other->function == FUNCTION_PUT_QUOTA &&
            operation_stock(history, other) == operation_stock(history, put)) {
            if (other->order == put->order || other->completed > put->invoked) {
                return false;
            }
            count++;
        }
    }
    return put->outcome == OUTCOME_OK && count < LEVEL_QUOTAS;
}

static bool is_modelled(const struct history *history, uint32_t at)
{
    const struct operation *operation = &history->operations.items[at];
    if (operation->has_time || operation->force || operation->other != NAME_NONE ||
        operation->places > 0 || operation->add_lines || operation->allow_backorder) {
        return false;
    }
    switch (operation->function) {
    case FUNCTION_PUT_QUOTA:
        return is_initial_quota(history, at);
    case FUNCTION_RESERVE:
    case FUNCTION_DEDUCT_NOW:
        return operation->asked_count == 1;
    case FUNCTION_SET_STOCK:
    case FUNCTION_DEDUCT:
    case FUNCTION_RELEASE:
    case FUNCTION_CANCEL:
        return true;
    default:
        return !operation_is_command(operation);
    }
}

static void collect_operation(struct sale *sale, uint32_t at)
{
    const struct history *history = sale->history;
    const struct operation *operation = &history->operations.items[at];
    bool is_ok = operation->outcome == OUTCOME_OK;
    if (!is_modelled(history, at)) {
        check_unknown(sale->check, CHECK_NAMES(at), "this checker does not model the command");
    } else if (operation->function == FUNCTION_SET_STOCK) {
        buffer_append(&sale->feeds, &at, sizeof at);
    } else if (operation->function == FUNCTION_READ_HISTORY && is_ok) {
        struct level *level = &sale->levels[operation_stock(history, operation)];
        if (level->final_read == NULL || operation->log_index > level->final_read->log_index) {
            level->final_read = operation;
        }
    } else if (function_makes_order((enum event_function)operation->function) &&
               (is_ok || operation_is_indeterminate(operation))) {
        struct order *order = &sale->orders[operation->order];
        int64_t quantity = operation_quantity(history, operation);
        order->asked = quantity > order->asked ? quantity : order->asked;
    }
}

static void collect_terms(struct sale *sale, const struct history_terms *terms)
{
    struct order *order = &sale->orders[sale->history->operations.items[terms->operation].order];
    if (order->terms == NULL) {
        order->terms = terms;
    } else if (order->terms->channel != terms->channel ||
               order->terms->limit_key != terms->limit_key || order->terms->limit != terms->limit) {
        check_unknown(sale->check, CHECK_NAMES(order->terms->operation, terms->operation),
                      "this checker does not model a change of an order's channel or limit");
    }
}

static uint64_t find_horizon(struct sale *sale)
{
    uint64_t horizon = UINT64_MAX;
    for (uint32_t i = 0; i < history_stock_count(sale->history); i++) {
        const struct operation *read = sale->levels[i].final_read;
        if (read == NULL) {
            check_unknown(sale->check, CHECK_NAMES_NONE, "the history of %.*s was not read",
                          TEXT_ARGUMENTS(history_sku(sale->history, i)));
        } else if (read->log_index < horizon) {
            horizon = read->log_index;
        }
    }
    return horizon;
}

/* ---- the replay ---- */

static int by_log_order(const void *left, const void *right)
{
    const struct step *a = left;
    const struct step *b = right;
    if (a->log_index != b->log_index) {
        return a->log_index < b->log_index ? -1 : 1;
    }
    if (a->sub != b->sub) {
        return a->sub < b->sub ? -1 : 1;
    }
    return (a->item > b->item) - (a->item < b->item);
}

/* Stores all rows and responses in `steps`, in log order. Returns their number. */
static size_t list_steps(const struct sale *sale, struct step *steps)
{
    const struct history *history = sale->history;
    size_t count = 0;
    for (uint32_t i = 0; i < history_stock_count(history); i++) {
        const struct operation *read = sale->levels[i].final_read;
        for (uint32_t k = read->answered; k < read->answered + read->answered_count; k++) {
            const struct history_row *row = &history->rows.items[k];
            steps[count++] = (struct step){row->log_index, row->sub, k};
        }
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation_answered(operation)) {
            steps[count++] = (struct step){operation->log_index, AFTER_ALL_ROWS, i};
        }
    }
    qsort(steps, count, sizeof *steps, by_log_order);
    return count;
}

static void replay(struct sale *sale, uint64_t horizon)
{
    const struct history *history = sale->history;
    size_t capacity = (size_t)history->rows.count + history->operations.count;
    struct step *steps = memory_alloc(capacity * sizeof *steps);
    size_t count = list_steps(sale, steps);
    for (size_t i = 0; i < count; i++) {
        uint32_t item = steps[i].item;
        bool is_row = steps[i].sub != AFTER_ALL_ROWS;
        if (steps[i].log_index > horizon) {
            if (!is_row && operation_is_command(&history->operations.items[item])) {
                check_unknown(sale->check, CHECK_NAMES(item),
                              "a command follows the final read of a history");
            }
        } else if (is_row) {
            replay_row(sale, &history->rows.items[item]);
        } else {
            replay_response(sale, item);
        }
    }
    free(steps);
}

static void require(struct check *check, const char *fact, int64_t count, const char *lack)
{
    check_add_fact(check, fact, count);
    if (count == 0) {
        check_unknown(check, CHECK_NAMES_NONE, "the sale is inconclusive: %s", lack);
    }
}

static void summarize(const struct sale *sale)
{
    struct check *check = sale->check;
    check_add_fact(check, "units-sold", sale->units_sold);
    require(check, "refused-sold-out", sale->refusals[RULE_STOCK], "no SKU was sold out");
    require(check, "refused-at-limit", sale->refusals[RULE_LIMIT],
            "no customer was stopped by a purchase limit");
    require(check, "refused-by-quota", sale->refusals[RULE_QUOTA],
            "no channel was stopped by another's quota");
    require(check, "feeds", sale->feed_rows, "no feed changed the stock");
    require(check, "expiries", sale->expiries, "no hold expired");
    check_add_fact(check, "oversold", sale->violations[RULE_STOCK]);
    check_add_fact(check, "over-limit", sale->violations[RULE_LIMIT]);
    check_add_fact(check, "protected-taken", sale->violations[RULE_QUOTA]);
    check_add_fact(check, "disagreements", sale->violations[RULE_AGREEMENT]);
}

void check_sale(struct check *check, const struct history *history, const struct check_options *)
{
    if (history->terms.count == 0) {
        return;
    }
    struct sale sale = {
        .check = check,
        .history = history,
        .levels = memory_zalloc((history_stock_count(history) + 1u) * sizeof *sale.levels),
        .orders = memory_zalloc(history->texts.count * sizeof *sale.orders),
        .purchases = memory_zalloc(history->texts.count * sizeof *sale.purchases),
    };
    check_mark_examined(check);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        collect_operation(&sale, i);
    }
    for (uint32_t i = 0; i < history->terms.count; i++) {
        collect_terms(&sale, &history->terms.items[i]);
    }
    uint64_t horizon = find_horizon(&sale);
    if (check->verdict == CHECK_VALID) {
        replay(&sale, horizon);
        summarize(&sale);
    }
    buffer_free(&sale.feeds);
    free(sale.purchases);
    free(sale.orders);
    free(sale.levels);
}
