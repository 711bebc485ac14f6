/*
 * check_conservation.c - checks that units are neither created nor lost.
 *
 * The last linearizable read of each stock level must satisfy two equations:
 *
 *   on hand  = quantity set + units received - units sold
 *   reserved = units held by open orders
 *
 * The right-hand sides are sums over the acknowledged commands that precede the read in the log.
 * The commands are not simulated. If an order was read at the end of the run, its units sold are
 * taken from that read instead of from its commands.
 *
 * Uncertainty turns a sum into a range. For example, an order with an unknown outcome may hold its
 * units, may have sold them, or may not exist. A stock level is skipped if it has a SetStock with
 * an unknown outcome, or if it is part of a stock count or a transfer.
 *
 * A "key" is a position in the log (see log_order.h). A response is "replayed" if it reports a
 * command that had already taken effect, as the response to a retry does.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/order_table.h"
#include "linearizability/stock_table.h"
#include "log_order.h"

struct range {
    int64_t low;
    int64_t high;
};

/* The expected quantities of one stock level at its last read. */
struct account {
    uint32_t read;   /* last linearizable read of the stock level, or NAME_NONE */
    uint32_t result; /* result of that read, as an index into history.stocks */
    uint64_t read_key;
    uint64_t set_key; /* key of the last SetStock before that read, or 0 */
    uint32_t set;     /* operation index of that SetStock */
    bool uncertain;   /* the stock level is skipped */
    struct range on_hand;
    struct range reserved;
    int64_t sold;
    int64_t received;
};

struct conservation {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    uint32_t *order_reads; /* order -> its last linearizable read */
    struct account *accounts;
};

static const struct operation *operation_at(const struct conservation *conservation, uint32_t at)
{
    return &conservation->history->operations.items[at];
}

static void add_to_range(struct range *range, int64_t low, int64_t high)
{
    range->low += low;
    range->high += high;
}

static void find_reads(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    struct stock_facts *stocks = stock_table(history);
    for (uint32_t i = 0; i < history_stock_count(history); i++) {
        conservation->accounts[i].read = NAME_NONE;
        conservation->accounts[i].uncertain = stocks[i].counted;
    }
    free(stocks);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(conservation, i);
        if (read->function != FUNCTION_READ_STOCK || read->stale) {
            continue;
        }
        for (uint32_t k = 0; k < read->answered_count; k++) {
            uint32_t result = read->answered + k;
            struct account *account = &conservation->accounts[history->stocks.items[result].stock];
            if (account->read == NAME_NONE || key_of(read) >= account->read_key) {
                account->read = i;
                account->result = result;
                account->read_key = key_of(read);
            }
        }
    }
}

/* ---- stock commands ---- */

static void account_for_set(struct conservation *conservation, const struct operation *set)
{
    const struct history *history = conservation->history;
    struct account *account = &conservation->accounts[operation_stock(history, set)];
    if (set->outcome == OUTCOME_UNKNOWN || set->attempts > 1) {
        account->uncertain = true;
    } else if (set->outcome == OUTCOME_OK && !set->replayed && key_of(set) < account->read_key &&
               key_of(set) >= account->set_key) {
        account->set_key = key_of(set);
        account->set = (uint32_t)(set - history->operations.items);
        int64_t quantity = operation_quantity(history, set);
        account->on_hand = (struct range){quantity, quantity};
    }
}

/* The AdjustStock calls that share one request id. If any of them succeeded, the adjustment was
 * applied exactly once. */
struct request {
    uint32_t first;   /* the first call that was invoked */
    uint32_t success; /* the first successful call, preferring a call that was not replayed */
};

static struct request *find_requests(const struct conservation *conservation)
{
    const struct history *history = conservation->history;
    struct request *requests = memory_alloc((history->texts.count + 1u) * sizeof *requests);
    for (uint32_t i = 0; i < history->texts.count; i++) {
        requests[i] = (struct request){NAME_NONE, NAME_NONE};
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *adjust = operation_at(conservation, i);
        if (adjust->function != FUNCTION_ADJUST_STOCK || adjust->request == NAME_NONE) {
            continue;
        }
        struct request *request = &requests[adjust->request];
        if (request->first == NAME_NONE) {
            request->first = i;
        }
        if (adjust->outcome == OUTCOME_OK &&
            (request->success == NAME_NONE ||
             (operation_at(conservation, request->success)->replayed && !adjust->replayed))) {
            request->success = i;
        }
    }
    return requests;
}

/* Accounts for the call `adjust`, if its request certainly took effect between the last SetStock
 * and the last read. A request may have several calls, so the quantity is added only when `adjust`
 * is request->success. Returns false if the request is not certain to lie in that interval. The
 * caller must then account for `adjust` separately. */
static bool account_for_request(struct conservation *conservation, const struct request *request,
                                const struct operation *adjust)
{
    if (request->success == NAME_NONE) {
        return false;
    }
    const struct operation *success = operation_at(conservation, request->success);
    const struct operation *first = operation_at(conservation, request->first);
    uint32_t stock = operation_stock(conservation->history, success);
    struct account *account = &conservation->accounts[stock];
    /* The request must have succeeded before the read, and its first call must have started after
     * the SetStock completed. */
    if (stock != operation_stock(conservation->history, adjust) || account->read == NAME_NONE ||
        key_of(success) >= account->read_key ||
        (account->set_key != 0 &&
         operation_at(conservation, account->set)->completed >= first->invoked)) {
        return false;
    }
    if (adjust == success) {
        int64_t quantity = operation_quantity(conservation->history, success);
        add_to_range(&account->on_hand, quantity, quantity);
        account->received += quantity;
    }
    return true;
}

static void account_for_adjustment(struct conservation *conservation,
                                   const struct operation *adjust)
{
    const struct history *history = conservation->history;
    struct account *account = &conservation->accounts[operation_stock(history, adjust)];
    int64_t quantity = operation_quantity(history, adjust);
    if (adjust->outcome == OUTCOME_UNKNOWN ||
        (operation_answered(adjust) && adjust->attempts > 1)) {
        /* The adjustment may or may not have been applied, so the range covers both cases. */
        add_to_range(&account->on_hand, quantity < 0 ? quantity : 0, quantity > 0 ? quantity : 0);
    } else if (adjust->outcome == OUTCOME_OK && !adjust->replayed &&
               key_of(adjust) < account->read_key && key_of(adjust) > account->set_key) {
        add_to_range(&account->on_hand, quantity, quantity);
        account->received += quantity;
    }
}

/* Excludes the stock levels that take part in transfers. check_transfers.c covers them. */
static void exclude_transfers(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *transfer = operation_at(conservation, i);
        bool has_destination = function_is_transfer((enum event_function)transfer->function) &&
                               transfer->places > 0 && transfer->outcome != OUTCOME_FAILED;
        if (!has_destination) {
            continue;
        }
        for (uint32_t k = 0; k < transfer->asked_count; k++) {
            uint32_t from = history->lines.items[transfer->asked + k].stock;
            conservation->accounts[from].uncertain = true;
            conservation->accounts[operation_stock_at(history, transfer, 0, k)].uncertain = true;
        }
    }
}

static void account_for_stock_commands(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (operation_at(conservation, i)->function == FUNCTION_SET_STOCK) {
            account_for_set(conservation, operation_at(conservation, i));
        }
    }
    exclude_transfers(conservation);
    struct request *requests = find_requests(conservation);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *adjust = operation_at(conservation, i);
        if (adjust->function != FUNCTION_ADJUST_STOCK) {
            continue;
        }
        bool is_accounted_for =
            adjust->request != NAME_NONE &&
            account_for_request(conservation, &requests[adjust->request], adjust);
        if (!is_accounted_for) {
            account_for_adjustment(conservation, adjust);
        }
    }
    free(requests);
}

/* ---- orders that were read ---- */

/* Finds the last linearizable read of each order. */
static void find_order_reads(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    for (uint32_t i = 0; i < history->texts.count; i++) {
        conservation->order_reads[i] = NAME_NONE;
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(conservation, i);
        if (read->function == FUNCTION_READ_ORDER && read->outcome == OUTCOME_OK && !read->stale &&
            conservation->orders[read->order].reserve != NAME_NONE) {
            uint32_t *last = &conservation->order_reads[read->order];
            if (*last == NAME_NONE || key_of(read) >= key_of(operation_at(conservation, *last))) {
                *last = i;
            }
        }
    }
}

/* Given a read of a closed order, returns true if a command closed the order, and false if units
 * expired. The log position of an expiry is unknown. */
static bool is_closed_by_command(const struct conservation *conservation,
                                 const struct operation *read)
{
    bool expired = false;
    for (uint32_t i = 0; i < read->answered_count; i++) {
        expired |= conservation->history->order_lines.items[read->answered + i].expired > 0;
    }
    return !expired;
}

/*
 * Returns whether an order read shows the order as it was at the last read of the stock level. That
 * is true in three cases:
 * - Both reads have the same log index.
 * - The order was read earlier, and was already closed and final at that time.
 * - The order was read later, and either does not exist, or was closed by a command before the
 *   stock level was read.
 *
 * A closed order is final if it was read after its last command. It is also final if nothing can
 * change it again: it has no returns, has no late payments, and did not expire. An expired order
 * could still be reacquired.
 */
static bool shows_order_at(const struct conservation *conservation, const struct operation *read,
                           const struct account *account, const struct order_facts *facts)
{
    const struct operation *stock_read = operation_at(conservation, account->read);
    bool closed = read->verdict == HF_OK && read->state != HF_STATE_ACTIVE;
    bool is_final = facts->last < read->invoked ||
                    (!facts->returns && !facts->paid_late && read->state != HF_STATE_EXPIRED);
    if (key_of(read) <= account->read_key) {
        return key_of(read) == account->read_key || (closed && is_final);
    }
    return read->verdict == HF_ORDER_NOT_FOUND || (closed && facts->last < stock_read->invoked &&
                                                   is_closed_by_command(conservation, read));
}

/* Returns whether the order was created after the stock level's last SetStock, if there is one. */
static bool is_after_set(const struct conservation *conservation, uint32_t order,
                         const struct account *account)
{
    uint32_t reserve = conservation->orders[order].reserve;
    return account->set_key == 0 || operation_at(conservation, account->set)->completed <
                                        operation_at(conservation, reserve)->invoked;
}

/* Returns whether the order's last read shows its exact effect on the stock level, and all of that
 * effect came after the last SetStock. */
static bool shows_exact_effect(const struct conservation *conservation, uint32_t order,
                               const struct account *account)
{
    uint32_t read = conservation->order_reads[order];
    return read != NAME_NONE && account->read != NAME_NONE &&
           shows_order_at(conservation, operation_at(conservation, read), account,
                          &conservation->orders[order]) &&
           is_after_set(conservation, order, account);
}

/* Returns whether the units sold can be taken from the order's last read. This requires that the
 * order and the stock level were both read after the order's last command. The units held may still
 * differ between the two reads, because the hold may have expired or a backorder may have been
 * filled. */
static bool shows_units_sold(const struct conservation *conservation, uint32_t order,
                             const struct account *account)
{
    uint32_t read = conservation->order_reads[order];
    const struct order_facts *facts = &conservation->orders[order];
    return read != NAME_NONE && account->read != NAME_NONE &&
           facts->last < operation_at(conservation, read)->invoked &&
           facts->last < operation_at(conservation, account->read)->invoked &&
           is_after_set(conservation, order, account);
}

static void account_for_order_reads(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    for (uint32_t order = 0; order < history->texts.count; order++) {
        if (conservation->order_reads[order] == NAME_NONE) {
            continue;
        }
        const struct operation *read = operation_at(conservation, conservation->order_reads[order]);
        for (uint32_t k = 0; k < read->answered_count; k++) {
            const struct history_order_line *line = &history->order_lines.items[read->answered + k];
            struct account *account = &conservation->accounts[line->stock];
            bool is_exact = shows_exact_effect(conservation, order, account);
            if (is_exact || shows_units_sold(conservation, order, account)) {
                int64_t open = line->reserved - line->deducted - line->released - line->expired;
                int64_t held = open - line->backordered;
                int64_t sold = line->deducted - line->returned;
                const struct order_facts *facts = &conservation->orders[order];
                /* If the hold may have expired or a backorder may have been filled between the two
                 * reads, the order held anything from 0 to all of its open and expired units. */
                bool held_may_differ = !is_exact && (facts->uncertain || facts->may_backorder);
                add_to_range(&account->on_hand, -sold, -sold);
                add_to_range(&account->reserved, held_may_differ ? 0 : held,
                             held_may_differ ? open + line->expired : held);
                account->sold += sold;
            }
        }
    }
}

/* ---- orders without a usable read ---- */

static bool is_before(const struct conservation *conservation, uint32_t at, uint64_t key)
{
    return at != NAME_NONE && key_of(operation_at(conservation, at)) < key;
}

/* Returns whether the log position of a full Deduct or Release is known, or there is no such
 * command. A replayed response shows only that the command took effect at some earlier position. */
static bool has_known_position(const struct conservation *conservation, uint32_t at)
{
    return at == NAME_NONE || !operation_at(conservation, at)->replayed;
}

/* Accounts for one line of an order, unless account_for_order_reads has done so. If the order's
 * commands do not determine its state, the line widens the ranges of expected quantities. Otherwise
 * the line counts according to the order's state at the time of the stock read: not yet created,
 * sold, or still holding its units. A released order adds nothing. */
static void account_for_line(struct conservation *conservation, uint32_t order,
                             const struct history_line *line)
{
    const struct order_facts *facts = &conservation->orders[order];
    struct account *account = &conservation->accounts[line->stock];
    int64_t units = line->quantity;
    uint64_t key = account->read_key;
    if (account->read == NAME_NONE || shows_exact_effect(conservation, order, account) ||
        shows_units_sold(conservation, order, account)) {
        return;
    }
    if (facts->uncertain || facts->partial || facts->granted == NAME_NONE ||
        !has_known_position(conservation, facts->deducted) ||
        !has_known_position(conservation, facts->released)) {
        /* Units that were sold before the SetStock may have been returned after it. */
        bool may_add_units = facts->returns && !is_after_set(conservation, order, account);
        add_to_range(&account->on_hand, -units, may_add_units ? units : 0);
        add_to_range(&account->reserved, 0, units);
    } else if (!is_before(conservation, facts->granted, key)) {
        return;
    } else if (is_before(conservation, facts->deducted, key)) {
        account->sold += units;
        /* A sale before the last SetStock is already part of the quantity that was set. */
        if (!is_before(conservation, facts->deducted, account->set_key)) {
            add_to_range(&account->on_hand, -units, -units);
        }
    } else if (!is_before(conservation, facts->released, key)) {
        add_to_range(&account->reserved, units, units);
    }
}

/* Returns the order that the command can create, or NAME_NONE. */
static uint32_t created_order(const struct operation *command)
{
    if (function_makes_order((enum event_function)command->function)) {
        return command->order;
    }
    return command->function == FUNCTION_RETURN_ORDER ? command->other : NAME_NONE;
}

/* Accounts for the command's lines. A "sourced" order lists several candidate warehouses (sources),
 * and the ledger chooses among them. If the choice is unknown, each line is accounted for in every
 * candidate. */
static void account_for_lines(struct conservation *conservation, const struct operation *reserve)
{
    const struct history *history = conservation->history;
    bool source_unknown = operation_is_sourced(reserve) && !reserve->placed;
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        struct history_line line = history->lines.items[reserve->asked + i];
        if (source_unknown) {
            /* The line itself names the first source (place 0), which is handled after this
             * loop. */
            for (uint32_t place = 1; place < reserve->places; place++) {
                line.stock = operation_stock_at(history, reserve, place, i);
                account_for_line(conservation, created_order(reserve), &line);
            }
        }
        account_for_line(conservation, created_order(reserve),
                         &history->lines.items[reserve->asked + i]);
    }
}

/* Accounts for the orders from their commands. An order's quantities may be uncertain, for example
 * because lines were added, or because one of several conflicting Reserves has an unknown outcome.
 * In that case, every Reserve that may have succeeded widens the expected ranges. */
static void account_for_orders(struct conservation *conservation)
{
    const struct history *history = conservation->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *reserve = operation_at(conservation, i);
        if (created_order(reserve) == NAME_NONE || reserve->outcome == OUTCOME_FAILED) {
            continue;
        }
        const struct order_facts *facts = &conservation->orders[created_order(reserve)];
        bool may_have_succeeded = reserve->outcome != OUTCOME_REFUSED || reserve->attempts > 1;
        bool is_inexact = facts->uncertain || facts->partial;
        bool contributes = is_inexact ? may_have_succeeded : facts->granted == i;
        if (contributes && facts->possible) {
            account_for_lines(conservation, reserve);
        }
    }
}

static bool is_within(const struct range *range, int64_t value)
{
    return value >= range->low && value <= range->high;
}

static void check_account(struct conservation *conservation, uint32_t stock)
{
    const struct account *account = &conservation->accounts[stock];
    struct bytes sku = history_sku(conservation->history, stock);
    const struct history_stock *result = &conservation->history->stocks.items[account->result];
    if (!result->found) {
        if (account->set_key != 0) {
            check_invalid(conservation->check, CHECK_NAMES(account->read),
                          "%.*s was set, but does not exist", (int)sku.len, (const char *)sku.data);
        }
        return;
    }
    if (!is_within(&account->on_hand, result->on_hand)) {
        check_invalid(conservation->check, CHECK_NAMES(account->read),
                      "%.*s has %" PRId64 " on hand; set + received - sold is %" PRId64
                      " to %" PRId64,
                      (int)sku.len, (const char *)sku.data, result->on_hand, account->on_hand.low,
                      account->on_hand.high);
    }
    if (!is_within(&account->reserved, result->reserved)) {
        check_invalid(conservation->check, CHECK_NAMES(account->read),
                      "%.*s has %" PRId64 " reserved; orders hold %" PRId64 " to %" PRId64,
                      (int)sku.len, (const char *)sku.data, result->reserved, account->reserved.low,
                      account->reserved.high);
    }
}

void check_conservation(struct check *check, const struct history *history,
                        const struct check_options *options)
{
    struct conservation conservation = {
        check, history, order_table(history, options),
        memory_alloc((history->texts.count + 1u) * sizeof(uint32_t)),
        memory_zalloc((history_stock_count(history) + 1u) * sizeof(struct account))};
    int64_t exact = 0;
    int64_t sold = 0;
    int64_t received = 0;
    find_reads(&conservation);
    account_for_stock_commands(&conservation);
    find_order_reads(&conservation);
    account_for_order_reads(&conservation);
    account_for_orders(&conservation);
    for (uint32_t i = 0; i < history_stock_count(history); i++) {
        const struct account *account = &conservation.accounts[i];
        if (account->read == NAME_NONE || account->uncertain) {
            continue;
        }
        check_mark_examined(check);
        if (account->on_hand.low == account->on_hand.high &&
            account->reserved.low == account->reserved.high) {
            exact++;
        }
        sold += account->sold;
        received += account->received;
        check_account(&conservation, i);
    }
    check_add_fact(check, "stocks-known-exactly", exact);
    check_add_fact(check, "units-sold", sold);
    check_add_fact(check, "units-received", received);
    free(conservation.orders);
    free(conservation.order_reads);
    free(conservation.accounts);
}
