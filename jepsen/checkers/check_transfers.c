/*
 * check_transfers.c - checks that transfers neither lose nor duplicate units.
 *
 * For each SKU that is transferred, the units on hand in all warehouses plus the units in transit
 * must equal the expected total. That total is the initial quantity (SetStock), plus the
 * adjustments, minus the units sold. This is checked at every read that covers all warehouses of
 * the SKU.
 *
 * The check uses sums and replays nothing. A transfer never changes the total, so its outcome does
 * not matter. An adjustment without a response does make the total uncertain, and so does an order
 * whose commands are not fully known. The expected total is then a range. If such an order is read
 * after its last command, its units sold are known exactly from that read onward.
 *
 * A SKU is skipped if it is transferred in from outside, is set more than once in a warehouse, or
 * is part of a stock count.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/order_table.h"
#include "log_order.h"

/* A change to the lower and upper bounds of a SKU's total. It takes effect at the log position
 * `key` (see log_order.h). A key of 0 means from the start. */
struct step {
    uint32_t sku;
    uint64_t key;
    int64_t lower;
    int64_t upper;
};

struct sku {
    uint32_t stocks; /* number of warehouses that have the SKU */
    bool transferred;
    bool excluded;
};

struct transfers {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    uint32_t *reads; /* order -> its last linearizable read */
    struct id_table names;
    uint32_t *sku_of; /* stock level -> its SKU */
    bool *set;        /* stock level -> whether a SetStock has been seen */
    struct sku *skus;
    HISTORY_LIST(struct step) steps;
    int64_t compared;
};

static const struct operation *operation_at(const struct transfers *transfers, uint32_t at)
{
    return &transfers->history->operations.items[at];
}

static void add_step(struct transfers *transfers, uint32_t stock, uint64_t key, int64_t lower,
                     int64_t upper)
{
    if (transfers->steps.count == transfers->steps.capacity) {
        transfers->steps.capacity = transfers->steps.capacity * 2 + 256;
        transfers->steps.items = memory_realloc(
            transfers->steps.items, transfers->steps.capacity * sizeof *transfers->steps.items);
    }
    transfers->steps.items[transfers->steps.count++] =
        (struct step){transfers->sku_of[stock], key, lower, upper};
}

/* Adds a change that may take effect at any log position. If `until` is KEY_NEVER, the change may
 * also never take effect. Otherwise it has certainly taken effect by that key. */
static void add_uncertain_step(struct transfers *transfers, uint32_t stock, int64_t change,
                               uint64_t until)
{
    int64_t lower = change < 0 ? change : 0;
    int64_t upper = change > 0 ? change : 0;
    add_step(transfers, stock, 0, lower, upper);
    if (until != KEY_NEVER) {
        /* Together with the first step, this moves both bounds by exactly `change`. */
        add_step(transfers, stock, until, change - lower, change - upper);
    }
}

/* ---- selecting SKUs ---- */

static void find_skus(struct transfers *transfers)
{
    const struct history *history = transfers->history;
    uint32_t stocks = history_stock_count(history);
    transfers->skus = memory_zalloc((stocks + 1u) * sizeof *transfers->skus);
    for (uint32_t i = 0; i < stocks; i++) {
        transfers->sku_of[i] = id_table_add(&transfers->names, history_sku(history, i));
        transfers->skus[transfers->sku_of[i]].stocks++;
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = operation_at(transfers, i);
        bool is_transfer =
            function_is_transfer((enum event_function)command->function) && command->places > 0;
        bool is_count = function_is_count((enum event_function)command->function);
        if (!is_transfer && !is_count) {
            continue;
        }
        for (uint32_t k = 0; k < command->asked_count; k++) {
            uint32_t stock = history->lines.items[command->asked + k].stock;
            transfers->skus[transfers->sku_of[stock]].transferred |= is_transfer;
            transfers->skus[transfers->sku_of[stock]].excluded |= command->from_outside || is_count;
        }
    }
}

/* ---- changes to the totals ---- */

static void account_for_set(struct transfers *transfers, const struct operation *set)
{
    uint32_t stock = operation_stock(transfers->history, set);
    if (set->outcome == OUTCOME_REFUSED || set->outcome == OUTCOME_FAILED) {
        return;
    }
    bool already_existed =
        set->answered_count > 0 && transfers->history->stocks.items[set->answered].version > 1;
    if (transfers->set[stock] || already_existed || operation_is_indeterminate(set)) {
        transfers->skus[transfers->sku_of[stock]].excluded = true;
        return;
    }
    int64_t quantity = operation_quantity(transfers->history, set);
    transfers->set[stock] = true;
    add_step(transfers, stock, key_of(set), quantity, quantity);
}

/* Chooses between the operations `known` and `at`, which sent the same adjustment with the same
 * request id. Returns the one that shows the adjustment's log position more precisely. `known` may
 * be NAME_NONE. The order of preference is:
 * - the call that executed the adjustment;
 * - the earliest successful retry, whose result the ledger replayed;
 * - a call with an unknown outcome. */
static uint32_t more_precise_call(const struct transfers *transfers, uint32_t known, uint32_t at)
{
    const struct operation *adjust = operation_at(transfers, at);
    if (known == NAME_NONE) {
        return at;
    }
    const struct operation *other = operation_at(transfers, known);
    bool succeeded = adjust->outcome == OUTCOME_OK;
    bool other_succeeded = other->outcome == OUTCOME_OK;
    if (succeeded != other_succeeded) {
        return succeeded ? at : known;
    }
    if (!succeeded) {
        return known;
    }
    if (adjust->replayed != other->replayed) {
        return adjust->replayed ? known : at;
    }
    return key_of(adjust) < key_of(other) ? at : known;
}

static void account_for_adjustments(struct transfers *transfers)
{
    const struct history *history = transfers->history;
    uint32_t *requests = memory_alloc((history->texts.count + 1u) * sizeof *requests);
    /* Sets every entry to NAME_NONE. */
    memset(requests, 0xff, (history->texts.count + 1u) * sizeof *requests);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *adjust = operation_at(transfers, i);
        if (adjust->function == FUNCTION_ADJUST_STOCK && adjust->request != NAME_NONE &&
            (adjust->outcome == OUTCOME_OK || adjust->outcome == OUTCOME_UNKNOWN)) {
            requests[adjust->request] = more_precise_call(transfers, requests[adjust->request], i);
        }
    }
    for (uint32_t i = 0; i < history->texts.count; i++) {
        if (requests[i] == NAME_NONE) {
            continue;
        }
        const struct operation *adjust = operation_at(transfers, requests[i]);
        uint32_t stock = operation_stock(history, adjust);
        int64_t change = operation_quantity(history, adjust);
        if (adjust->outcome != OUTCOME_OK) {
            add_uncertain_step(transfers, stock, change, KEY_NEVER);
        } else if (adjust->replayed) {
            add_uncertain_step(transfers, stock, change, key_of(adjust));
        } else {
            add_step(transfers, stock, key_of(adjust), change, change);
        }
    }
    free(requests);
}

/* ---- orders ---- */

static void find_reads(struct transfers *transfers)
{
    const struct history *history = transfers->history;
    /* Sets every entry to NAME_NONE. */
    memset(transfers->reads, 0xff, (history->texts.count + 1u) * sizeof *transfers->reads);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(transfers, i);
        if (read->function == FUNCTION_READ_ORDER && read->outcome == OUTCOME_OK && !read->stale) {
            uint32_t *last = &transfers->reads[read->order];
            if (*last == NAME_NONE || key_of(read) >= key_of(operation_at(transfers, *last))) {
                *last = i;
            }
        }
    }
}

/* Returns whether the order's commands show for certain whether it was sold, and at which log
 * position. */
static bool is_known(const struct transfers *transfers, const struct order_facts *facts)
{
    return !facts->uncertain && !facts->partial &&
           (facts->deducted == NAME_NONE || !operation_at(transfers, facts->deducted)->replayed);
}

/* Accounts for the sale of the units that the command `at` may have reserved for `order`. */
static void account_for_reserve(struct transfers *transfers, uint32_t at, uint32_t order)
{
    const struct history *history = transfers->history;
    const struct operation *reserve = operation_at(transfers, at);
    const struct order_facts *facts = &transfers->orders[order];
    bool known = is_known(transfers, facts);
    uint32_t read = transfers->reads[order];
    bool settled = read != NAME_NONE && facts->last < operation_at(transfers, read)->invoked;
    /* A fully known order changes the total only if it was sold. Count that once, for the Reserve
     * that was granted. */
    if (known && (at != facts->granted || facts->deducted == NAME_NONE)) {
        return;
    }
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        const struct history_line *line = &history->lines.items[reserve->asked + i];
        if (known) {
            add_step(transfers, line->stock, key_of(operation_at(transfers, facts->deducted)),
                     -line->quantity, -line->quantity);
            continue;
        }
        /* The units may be sold at any log position, so subtract them from the lower bound from the
         * start. If the order was read after its last command, add them back at that read.
         * account_for_order_read then subtracts the units that were really sold. */
        add_step(transfers, line->stock, 0, -line->quantity, 0);
        if (settled) {
            add_step(transfers, line->stock, key_of(operation_at(transfers, read)), line->quantity,
                     0);
        }
    }
}

/* Accounts for the order's final units sold, from the position of its last read onward. Does
 * nothing unless that read follows the order's last command. */
static void account_for_order_read(struct transfers *transfers, uint32_t order)
{
    const struct history *history = transfers->history;
    const struct order_facts *facts = &transfers->orders[order];
    const struct operation *read = operation_at(transfers, transfers->reads[order]);
    if (facts->last >= read->invoked) {
        return;
    }
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_order_line *line = &history->order_lines.items[read->answered + i];
        int64_t sold = line->deducted - line->returned;
        add_step(transfers, line->stock, key_of(read), -sold, -sold);
    }
}

static void account_for_orders(struct transfers *transfers)
{
    const struct history *history = transfers->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = operation_at(transfers, i);
        if (command->outcome == OUTCOME_FAILED) {
            continue;
        }
        if (function_makes_order((enum event_function)command->function)) {
            account_for_reserve(transfers, i, command->order);
        } else if (command->function == FUNCTION_RETURN_ORDER && command->other != NAME_NONE) {
            account_for_reserve(transfers, i, command->other);
        }
    }
    for (uint32_t order = 0; order < history->texts.count; order++) {
        if (transfers->reads[order] != NAME_NONE &&
            !is_known(transfers, &transfers->orders[order])) {
            account_for_order_read(transfers, order);
        }
    }
}

/* ---- checking reads ---- */

static int by_sku(const void *left, const void *right)
{
    const struct step *a = left;
    const struct step *b = right;
    if (a->sku != b->sku) {
        return a->sku < b->sku ? -1 : 1;
    }
    return a->key < b->key ? -1 : a->key > b->key;
}

/* Sorts the steps and replaces them with running totals per SKU, so that each step holds the bounds
 * at its key. */
static void accumulate_steps(struct transfers *transfers)
{
    struct step *steps = transfers->steps.items;
    if (transfers->steps.count > 1) {
        qsort(steps, transfers->steps.count, sizeof *steps, by_sku);
    }
    for (uint32_t i = 1; i < transfers->steps.count; i++) {
        if (steps[i].sku == steps[i - 1].sku) {
            steps[i].lower += steps[i - 1].lower;
            steps[i].upper += steps[i - 1].upper;
        }
    }
}

/* Returns the SKU's last step at or before `key`, or NULL if there is none. */
static const struct step *bounds_at(const struct transfers *transfers, uint32_t sku, uint64_t key)
{
    const struct step *steps = transfers->steps.items;
    uint32_t low = 0;
    uint32_t high = transfers->steps.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (steps[middle].sku < sku || (steps[middle].sku == sku && steps[middle].key <= key)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 && steps[low - 1].sku == sku ? &steps[low - 1] : NULL;
}

/* Checks the total of one SKU in the read `at`, if the read covers all warehouses of that SKU.
 * `first` is the position of the SKU's first stock level in the response. */
static void compare(struct transfers *transfers, uint32_t at, uint32_t first)
{
    const struct history *history = transfers->history;
    const struct operation *read = operation_at(transfers, at);
    const struct history_stock *results = &history->stocks.items[read->answered];
    uint32_t sku = transfers->sku_of[results[first].stock];
    uint32_t stocks = 0;
    int64_t sum = 0;
    for (uint32_t i = 0; i < read->answered_count; i++) {
        if (transfers->sku_of[results[i].stock] == sku) {
            stocks++;
            sum += results[i].on_hand + results[i].incoming;
        }
    }
    const struct step *bounds = bounds_at(transfers, sku, key_of(read));
    if (stocks != transfers->skus[sku].stocks || bounds == NULL) {
        return;
    }
    check_mark_examined(transfers->check);
    transfers->compared++;
    if (sum < bounds->lower || sum > bounds->upper) {
        struct bytes name = history_sku(history, results[first].stock);
        check_invalid(transfers->check, CHECK_NAMES(at),
                      "%.*s has %" PRId64
                      " units in all warehouses and in transit; set + received - sold is %" PRId64
                      " to %" PRId64,
                      (int)name.len, (const char *)name.data, sum, bounds->lower, bounds->upper);
    }
}

static void compare_all(struct transfers *transfers)
{
    const struct history *history = transfers->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(transfers, i);
        if (read->function != FUNCTION_READ_STOCK) {
            continue;
        }
        for (uint32_t k = 0; k < read->answered_count; k++) {
            uint32_t stock = history->stocks.items[read->answered + k].stock;
            const struct sku *sku = &transfers->skus[transfers->sku_of[stock]];
            /* Compare each SKU only once, at its first stock level in the response. */
            bool is_first = true;
            for (uint32_t other = 0; other < k; other++) {
                is_first &=
                    transfers->sku_of[history->stocks.items[read->answered + other].stock] !=
                    transfers->sku_of[stock];
            }
            if (sku->transferred && !sku->excluded && is_first) {
                compare(transfers, i, k);
            }
        }
    }
}

void check_transfers(struct check *check, const struct history *history,
                     const struct check_options *options)
{
    uint32_t stocks = history_stock_count(history);
    struct transfers transfers = {
        .check = check,
        .history = history,
        .orders = order_table(history, options),
        .reads = memory_alloc((history->texts.count + 1u) * sizeof(uint32_t)),
        .sku_of = memory_zalloc((stocks + 1u) * sizeof(uint32_t)),
        .set = memory_zalloc((stocks + 1u) * sizeof(bool)),
    };
    find_skus(&transfers);
    find_reads(&transfers);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (operation_at(&transfers, i)->function == FUNCTION_SET_STOCK) {
            account_for_set(&transfers, operation_at(&transfers, i));
        }
    }
    account_for_adjustments(&transfers);
    account_for_orders(&transfers);
    accumulate_steps(&transfers);
    compare_all(&transfers);
    check_add_fact(check, "sums", transfers.compared);
    id_table_free(&transfers.names);
    free(transfers.orders);
    free(transfers.reads);
    free(transfers.sku_of);
    free(transfers.set);
    free(transfers.skus);
    free(transfers.steps.items);
}
