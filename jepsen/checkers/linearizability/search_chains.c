/*
 * search_chains.c - finds chains of optional items that explain the response of a required item.
 *
 * A required item is an operation with a response. An optional item, such as a command with an
 * unknown outcome, may never have taken effect. A chain is a sequence of optional items. It
 * explains a required item if the model reproduces that item's response after the chain. "Order"
 * always means a customer order.
 *
 * Chains are enumerated by increasing length. A chain is discarded if it only adds items of
 * unrelated orders to a shorter chain, because those items can be linearized later. If the required
 * item depends only on its order, only optional items of that order are tried. If it depends on the
 * stock level, all optional items are tried.
 */
#include <stdlib.h>

#include "search_state.h"

/* ---- chains of optional items ---- */

/* Returns the event number of the earliest response among the required items that are not yet
 * linearized. Only items that began before that response can be linearized now. */
static uint32_t first_return(const struct search *search)
{
    uint32_t at = search->entries[0].next;
    while (at != NO_ENTRY && search->entries[at].call) {
        at = search->entries[at].next;
    }
    return at != NO_ENTRY ? search->entries[at].event : HISTORY_NEVER;
}

static bool is_only_item_of_order(const struct search *search, uint32_t item)
{
    uint32_t number = search->order_of[item];
    return number != NAME_NONE && search->item_counts[number] == 1 &&
           search->items[item].kind == SEARCH_COMMAND && search->items[item].before == NAME_NONE;
}

static bool has_same_effect(const struct search *search, uint32_t a, uint32_t b)
{
    const struct operation *one = search_operation(search, a);
    const struct operation *other = search_operation(search, b);
    if (one->function != other->function || one->asked_count != 1 || other->asked_count != 1) {
        return false;
    }
    return operation_quantity(search->history, one) == operation_quantity(search->history, other);
}

/* Returns whether search->optional[position] is interchangeable with an earlier item of that array
 * that is not yet linearized. */
static bool has_interchangeable(const struct search *search, uint32_t position)
{
    uint32_t item = search->optional[position];
    if (!is_only_item_of_order(search, item)) {
        return false;
    }
    for (uint32_t i = 0; i < position; i++) {
        uint32_t other = search->optional[i];
        if (!search->used[other] && is_only_item_of_order(search, other) &&
            has_same_effect(search, item, other)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the optional item can help to explain a required item of `order`. `order` is
 * NAME_NONE if the required item concerns only the stock level. */
static bool may_help(const struct search *search, uint32_t item, uint32_t order)
{
    return search->on_stock || (order != NAME_NONE && search->order_of[item] == order);
}

/* Returns the key by which the items within a chain are sorted: the order number. Items without an
 * order are last. */
static uint32_t rank_of(const struct search *search, uint32_t item)
{
    return search->order_of[item] == NAME_NONE ? search->order_count : search->order_of[item];
}

/* Returns whether optional items of other orders must be tried before this required item:
 * - Never for a read of an order, which does not depend on the stock level.
 * - Always for a SetStock, which commutes with nothing.
 * - Otherwise, only if the model does not already reproduce the item's response.
 * Optional items of the item's own order are tried in all three cases, because their sequence
 * determines how the order is closed. */
static bool depends_on_stock(struct search *search, uint32_t item)
{
    const struct operation *operation = search_operation(search, item);
    return search->items[item].kind != SEARCH_ORDER &&
           (operation->function == FUNCTION_SET_STOCK || !search_item_fits(search, item));
}

static void keep_chain(struct search *search, struct frame *frame)
{
    if (frame->chain_count == search->effort->chains) {
        search->incomplete = true;
        return;
    }
    if (frame->chains == NULL) {
        frame->chains = memory_alloc(search->effort->chains * sizeof *frame->chains);
    }
    frame->chains[frame->chain_count++] = search->current_chain;
}

/* Extends the current chain by `left` items in every possible way, and keeps the chains that
 * explain `item`. Uses only items that begin before the event `before`. Restores the state before
 * it returns. */
static void extend_chain(struct search *search, struct frame *frame, uint32_t item, uint32_t before,
                         uint32_t left)
{
    uint32_t order = search->order_of[item];
    uint32_t saved_undo_count = search->undo_count;
    if (left == 0) {
        search->reached_length = true;
        if (stock_is_sound(&search->stock) && search_item_fits(search, item)) {
            keep_chain(search, frame);
        }
        return;
    }
    for (uint32_t i = 0; i < search->optional_count; i++) {
        uint32_t other = search->optional[i];
        const struct search_item *optional = &search->items[other];
        if (optional->begins >= before) {
            break;
        }
        /* Skip `other` in any of these cases, which are tested in this sequence:
         * - It is already linearized, or cannot help to explain `item`.
         * - It is an earlier attempt of a call whose final attempt is already linearized.
         * - Appending it would leave the chain unsorted (rank_of).
         * - An unused item that is interchangeable with it comes first. */
        if (search->used[other] || !may_help(search, other, order) ||
            (optional->before != NAME_NONE && search->used[optional->before]) ||
            (search->current_chain.count > 0 &&
             rank_of(search, other) <
                 rank_of(search, search->current_chain.items[search->current_chain.count - 1])) ||
            has_interchangeable(search, i)) {
            continue;
        }
        if (search->work++ >= search->effort->work) {
            search->incomplete = true;
            return;
        }
        search_push_undo(search, other);
        search_toggle_used(search, other);
        if (search_run_optional(search, other)) {
            search->current_chain.items[search->current_chain.count++] = other;
            extend_chain(search, frame, item, before, left - 1);
            search->current_chain.count--;
        }
        search_backtrack(search, saved_undo_count);
    }
}

/* Returns whether the item belongs to `order`, or to the order of an item in the chain. */
static bool shares_order(const struct search *search, uint32_t item, uint32_t order,
                         const struct chain *chain)
{
    uint32_t own = search->order_of[item];
    if (own == NAME_NONE) {
        return false;
    }
    bool is_shared = own == order;
    for (uint32_t i = 0; i < chain->count; i++) {
        is_shared |= search->order_of[chain->items[i]] == own;
    }
    return is_shared;
}

/* Returns whether `large` consists of `small` plus items that can be postponed. An extra item can
 * be postponed only if it shares no order with `item` or with `small`. */
static bool is_redundant_extension(const struct search *search, uint32_t item,
                                   const struct chain *small, const struct chain *large)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < large->count; i++) {
        if (found < small->count && large->items[i] == small->items[found]) {
            found++;
        } else if (shares_order(search, large->items[i], search->order_of[item], small)) {
            return false;
        }
    }
    return found == small->count;
}

static uint32_t latest_end(const struct search *search, const struct chain *chain)
{
    uint32_t latest = 0;
    for (uint32_t i = 0; i < chain->count; i++) {
        uint32_t ends = search->items[chain->items[i]].ends;
        if (ends > latest) {
            latest = ends;
        }
    }
    return latest;
}

/* Sorts the chains by deadline: the event by which all of a chain's items must have taken effect. A
 * chain whose items must take effect soon is more likely to be right, so it is tried first. */
static void sort_chains(const struct search *search, struct frame *frame)
{
    for (uint32_t i = 1; i < frame->chain_count; i++) {
        struct chain chain = frame->chains[i];
        uint32_t end = latest_end(search, &chain);
        uint32_t at = i;
        for (; at > 0 && latest_end(search, &frame->chains[at - 1]) > end; at--) {
            frame->chains[at] = frame->chains[at - 1];
        }
        frame->chains[at] = chain;
    }
}

static void enumerate_chains(struct search *search, struct frame *frame, uint32_t item)
{
    uint32_t before = first_return(search);
    search->work = 0;
    search->current_chain.count = 0;
    search->on_stock = depends_on_stock(search, item);
    for (uint32_t length = 1; length <= CHAIN_MAX && search->work < search->effort->work;
         length++) {
        uint32_t shorter_count = frame->chain_count;
        search->reached_length = false;
        extend_chain(search, frame, item, before, length);
        /* The first `shorter_count` chains are from shorter lengths. Drop each new chain that only
         * adds postponable items to one of them. */
        uint32_t kept = shorter_count;
        for (uint32_t i = shorter_count; i < frame->chain_count; i++) {
            bool redundant = false;
            for (uint32_t k = 0; k < shorter_count; k++) {
                redundant |=
                    is_redundant_extension(search, item, &frame->chains[k], &frame->chains[i]);
            }
            if (!redundant) {
                frame->chains[kept++] = frame->chains[i];
            }
        }
        frame->chain_count = kept;
        if (!search->reached_length) {
            return; /* no chain of this length exists, so no longer one does */
        }
        /* chains[0] is the shortest chain found. */
        if (shorter_count > 0 &&
            length > frame->chains[0].count + search->effort->max_extra_length) {
            search->incomplete = true; /* longer chains are not tried */
            return;
        }
    }
    search->incomplete = true; /* CHAIN_MAX or the work limit was reached */
}

void search_find_chains(struct search *search, struct frame *frame, uint32_t item)
{
    enumerate_chains(search, frame, item);
    sort_chains(search, frame);
}
