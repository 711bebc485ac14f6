/*
 * search.c - the depth-first search for a linearization (see search.h).
 *
 * An item is a command, a read or an expiry. A required item got a response, and must be part of
 * the linearization. An optional item may be left out.
 *
 * A configuration is the set of items linearized so far, plus the resulting state of the stock
 * level and its orders. Each required item has a call (its invocation) and a return (its response).
 * An item can be linearized next if its call precedes the earliest return among the remaining
 * items. Configurations are memoized by a 128-bit hash, so that none is explored twice.
 *
 * The calls and returns of the required items form a linked list in event order. Linearizing an
 * item removes both of its entries, and backtracking reinserts them.
 *
 * Optional items are commands with an unknown outcome, expiries, and earlier attempts of retried
 * commands. Each of them could double the number of configurations, so these rules limit the
 * choices:
 * - An optional item can be postponed until an item depends on it. A sequence of optional items (a
 *   "chain") is therefore inserted only immediately before a required item, and only if the chain
 *   explains that item's response.
 * - Items of different customer orders commute, so a chain is sorted by order number. The search
 *   numbers the customer orders from 0 (number_orders).
 * - The stock level's invariants are checked only at the end of a chain. If they hold there, the
 *   chain can be rearranged so that they hold throughout.
 * - Two optional items are interchangeable if they have the same effect and each is the only item
 *   of its order. Of interchangeable items, only the first unused one is tried.
 *
 * A SetStock with an unknown outcome commutes with nothing. If there is one, a search that fails is
 * inconclusive.
 */
#include <stdlib.h>

#include "base/random.h"
#include "clock.h"
#include "search_state.h"

#define SEEN_BITS 26 /* the memo table has at most 2^SEEN_BITS slots, and is filled to half */

#define CONFIGURATIONS_PER_CLOCK_READ 256

/* The search first runs with the limits in the first row. If the result is inconclusive, it runs
 * again with the higher limits in the second row. */
static const struct effort efforts[] = {
    {.chains = 64, .work = 20000, .max_extra_length = 2},
    {.chains = 1024, .work = 2000000, .max_extra_length = CHAIN_MAX},
};

/* ---- the search ---- */

static void open_frame(struct search *search)
{
    struct frame *frame = &search->frames[search->depth];
    *frame = (struct frame){.call = 0, .undo_count = search->undo_count};
}

/* Advances frame->call to the next call that can be linearized, and prepares the chains to try
 * before that call. Returns false if there is no such call. */
static bool next_call(struct search *search, struct frame *frame)
{
    uint32_t at = search->entries[frame->call].next;
    if (at == NO_ENTRY || !search->entries[at].call) {
        return false;
    }
    frame->call = at;
    frame->chain_next = 0;
    frame->chain_count = 0;
    if (frame->explaining) {
        if (search->optional_count > 0) {
            search_find_chains(search, frame, search->entries[at].item);
        }
        return true;
    }
    frame->chain_count = 1; /* the first pass tries only the empty chain */
    return true;
}

/* Linearizes the chain and then the item of frame->call. Returns false, with the state restored, if
 * the model disagrees or the resulting configuration was seen before. */
static bool advance(struct search *search, struct frame *frame, const struct chain *chain)
{
    uint32_t item = search->entries[frame->call].item;
    bool ok = true;
    for (uint32_t i = 0; i < chain->count && ok; i++) {
        search_push_undo(search, chain->items[i]);
        search_toggle_used(search, chain->items[i]);
        ok = search_run_optional(search, chain->items[i]);
    }
    if (ok) {
        search_push_undo(search, item);
        search_toggle_used(search, item);
        search_unlink(search, item);
        ok = search_run_item(search, item) && search_memoize(search);
    }
    if (!ok) {
        search_backtrack(search, frame->undo_count);
    }
    return ok;
}

/* Records the deepest point that the search has reached. The report names the operation with the
 * earliest remaining return as the place where the search got stuck. */
static void note_progress(struct search *search)
{
    if (search->depth >= search->report->furthest) {
        uint32_t at = search->entries[0].next;
        while (at != NO_ENTRY && search->entries[at].call) {
            at = search->entries[at].next;
        }
        search->report->furthest = search->depth;
        search->report->stuck =
            at != NO_ENTRY ? search->items[search->entries[at].item].operation : NAME_NONE;
    }
}

/* Runs the depth-first search, with one frame per linearized required item. Each frame goes through
 * the possible next calls twice. The first pass tries each call alone. The second pass
 * (`explaining`) tries each call after a chain of optional items. If both fail, the search
 * backtracks. */
static enum search_outcome walk(struct search *search, int64_t deadline_ns)
{
    uint64_t *examined = &search->report->configurations;
    open_frame(search);
    note_progress(search);
    for (;;) {
        struct frame *frame = &search->frames[search->depth];
        if (search->entries[0].next == NO_ENTRY) {
            return SEARCH_FOUND;
        }
        if (frame->chain_next < frame->chain_count) {
            struct chain chain = {.count = 0};
            if (frame->explaining) {
                chain = frame->chains[frame->chain_next];
            }
            frame->chain_next++;
            (*examined)++;
            if (*examined % CONFIGURATIONS_PER_CLOCK_READ == 0 && clock_cpu_ns() > deadline_ns) {
                return SEARCH_GAVE_UP;
            }
            if (advance(search, frame, &chain)) {
                search->depth++;
                open_frame(search);
                note_progress(search);
            }
            continue;
        }
        if (next_call(search, frame)) {
            continue;
        }
        if (!frame->explaining) {
            frame->explaining = true;
            frame->call = 0;
            continue;
        }
        free(frame->chains);
        frame->chains = NULL;
        if (search->depth == 0) {
            return search->incomplete || search->retry_is_futile ? SEARCH_GAVE_UP
                                                                 : SEARCH_IMPOSSIBLE;
        }
        search->depth--;
        search_backtrack(search, search->frames[search->depth].undo_count);
    }
}

/* ---- setup and teardown ---- */

/* The call or the return of a required item. */
struct endpoint {
    uint32_t event;
    uint32_t item;
    bool call;
};

static int by_event(const void *left, const void *right)
{
    const struct endpoint *a = left;
    const struct endpoint *b = right;
    if (a->event != b->event) {
        return a->event < b->event ? -1 : 1;
    }
    if (a->call != b->call) {
        return a->call ? -1 : 1;
    }
    return a->item < b->item ? -1 : a->item > b->item;
}

static void make_list(struct search *search)
{
    struct endpoint *endpoints = memory_alloc((2u * search->count + 1u) * sizeof *endpoints);
    uint32_t count = 0;
    for (uint32_t i = 0; i < search->count; i++) {
        const struct search_item *item = &search->items[i];
        if (!item->optional) {
            endpoints[count++] = (struct endpoint){item->begins, i, true};
            endpoints[count++] = (struct endpoint){item->ends, i, false};
        }
    }
    qsort(endpoints, count, sizeof *endpoints, by_event);
    /* Entry 0 is the list head, so endpoint i becomes entry i + 1. The members of an entry are
     * previous, next, event, item and call. */
    search->entries[0] = (struct entry){NO_ENTRY, count > 0 ? 1 : NO_ENTRY, 0, NAME_NONE, false};
    for (uint32_t i = 0; i < count; i++) {
        search->entries[i + 1] =
            (struct entry){i, i + 1 < count ? i + 2 : NO_ENTRY, endpoints[i].event,
                           endpoints[i].item, endpoints[i].call};
        uint32_t *entry_of = endpoints[i].call ? search->calls : search->returns;
        entry_of[endpoints[i].item] = i + 1;
    }
    free(endpoints);
}

static void list_optional(struct search *search)
{
    for (uint32_t i = 0; i < search->count; i++) {
        const struct search_item *item = &search->items[i];
        const struct operation *operation = search_operation(search, i);
        if (!item->optional || item->never) {
            continue;
        }
        /* Chains are tried only in sorted sequence, which assumes that their items commute. An
         * optional SetStock or version check commutes with nothing. The search can then miss a
         * valid sequence, and a retry with higher limits would miss it too. */
        search->retry_is_futile |=
            search->order_of[i] == NAME_NONE &&
            (operation->function == FUNCTION_SET_STOCK || operation->has_expected_version);
        /* Insert the item, keeping the array sorted by `begins`. */
        uint32_t at = search->optional_count++;
        for (; at > 0 && search->items[search->optional[at - 1]].begins > item->begins; at--) {
            search->optional[at] = search->optional[at - 1];
        }
        search->optional[at] = i;
    }
}

/* Up to this many items, orders are looked up by linear search. Above it, a table is used. */
#define LINEAR_LOOKUP_MAX 64

/* Returns the number already assigned to the item's order, or NAME_NONE. `numbers` maps order
 * ids to numbers. If it is NULL, the earlier items are searched. */
static uint32_t find_order(const struct search *search, uint32_t item, const uint32_t *numbers)
{
    uint32_t name = search_operation(search, item)->order;
    if (numbers != NULL) {
        return numbers[name];
    }
    for (uint32_t i = 0; i < item; i++) {
        if (search_operation(search, i)->order == name && search->order_of[i] != NAME_NONE) {
            return search->order_of[i];
        }
    }
    return NAME_NONE;
}

/* Numbers the customer orders from 0, counts the items of each, and sets up their initial
 * states. */
static void number_orders(struct search *search)
{
    uint32_t texts = search->history->texts.count;
    uint32_t *numbers = NULL;
    if (search->count > LINEAR_LOOKUP_MAX) {
        numbers = memory_alloc((texts + 1u) * sizeof *numbers);
        memset(numbers, 0xff, (texts + 1u) * sizeof *numbers);
    }
    for (uint32_t i = 0; i < search->count; i++) {
        uint32_t name = search_operation(search, i)->order;
        search->order_of[i] = NAME_NONE;
        if (name == NAME_NONE) {
            continue;
        }
        uint32_t number = find_order(search, i, numbers);
        if (number == NAME_NONE) {
            number = search->order_count++;
        }
        search->order_of[i] = number;
        if (numbers != NULL) {
            numbers[name] = search->order_of[i];
        }
    }
    free(numbers);
    search->orders = memory_zalloc((search->order_count + 1u) * sizeof *search->orders);
    search->item_counts = memory_zalloc((search->order_count + 1u) * sizeof *search->item_counts);
    for (uint32_t i = 0; i < search->count; i++) {
        if (search->order_of[i] != NAME_NONE) {
            search->item_counts[search->order_of[i]]++;
        }
    }
    for (uint32_t i = 0; i < search->order_count; i++) {
        search_xor_hash(&search->orders_hash, search_hash_of_order(search, i));
    }
}

static void free_search(struct search *search)
{
    for (uint32_t i = 0; i <= search->depth; i++) {
        free(search->frames[i].chains);
    }
    free(search->orders);
    free(search->order_of);
    free(search->item_counts);
    free(search->entries);
    free(search->calls);
    free(search->returns);
    free(search->used);
    free(search->optional);
    free(search->item_hashes);
    free(search->seen);
    free(search->undos);
    free(search->frames);
    free(search);
}

/* Runs one search within the limits of `effort`. Sets *again if the search was inconclusive,
 * higher limits may help, and time remains. */
static enum search_outcome run_once(const struct history *history, const struct search_item *items,
                                    uint32_t count, int64_t deadline_ns,
                                    const struct effort *effort, struct search_report *report,
                                    bool *again)
{
    struct search *search = memory_zalloc(sizeof *search);
    struct random random = {count};
    search->effort = effort;
    search->history = history;
    search->items = items;
    search->count = count;
    search->report = report;
    search->order_of = memory_alloc((count + 1u) * sizeof *search->order_of);
    search->entries = memory_alloc((2u * count + 2u) * sizeof *search->entries);
    search->calls = memory_alloc((count + 1u) * sizeof *search->calls);
    search->returns = memory_alloc((count + 1u) * sizeof *search->returns);
    search->used = memory_zalloc((count + 1u) * sizeof *search->used);
    search->optional = memory_alloc((count + 1u) * sizeof *search->optional);
    search->item_hashes = memory_alloc((count + 1u) * sizeof *search->item_hashes);
    search->frames = memory_zalloc((count + 2u) * sizeof *search->frames);
    for (uint32_t i = 0; i < count; i++) {
        search->item_hashes[i].low = random_next(&random);
        search->item_hashes[i].high = random_next(&random);
    }
    /* The memo table's size is a power of two, with at least 256 slots per item, up to 2^SEEN_BITS.
     * A search of up to 8 items gets only 256 slots in total. */
    search->seen_size = 256;
    while (search->seen_size < 256ull * count && count > 8 &&
           search->seen_size < UINT64_C(1) << SEEN_BITS) {
        search->seen_size *= 2;
    }
    search->seen = memory_zalloc(search->seen_size * sizeof *search->seen);
    number_orders(search);
    make_list(search);
    list_optional(search);
    enum search_outcome outcome = walk(search, deadline_ns);
    *again = outcome == SEARCH_GAVE_UP && !search->retry_is_futile && clock_cpu_ns() < deadline_ns;
    free_search(search);
    return outcome;
}

enum search_outcome search_run(const struct history *history, const struct search_item *items,
                               uint32_t count, int64_t deadline_ns, struct search_report *report)
{
    enum search_outcome outcome = SEARCH_GAVE_UP;
    bool again = true;
    *report = (struct search_report){.stuck = NAME_NONE};
    for (size_t i = 0; i < sizeof efforts / sizeof *efforts && again; i++) {
        outcome = run_once(history, items, count, deadline_ns, &efforts[i], report, &again);
    }
    return outcome;
}
