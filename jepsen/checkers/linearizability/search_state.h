/*
 * search_state.h - internal state of the linearizability search. search.c explains the
 * algorithm.
 *
 * The search puts "items" (commands, results of reads, and expiries) in a sequence that explains
 * every response. A required item must appear in the sequence. An optional item, such as a command
 * with an unknown outcome, may be left out. "Order" always means a customer order.
 */
#ifndef JEPSEN_SEARCH_STATE_H
#define JEPSEN_SEARCH_STATE_H

#include "search.h"
#include "stock_rules.h"

#define CHAIN_MAX 12 /* maximum optional items in a chain */
#define NO_ENTRY  UINT32_MAX

/* Limits on the search for chains. A chain is a sequence of optional items that is inserted before
 * a required item to explain its response. */
struct effort {
    uint32_t chains; /* maximum chains kept for one item */
    uint32_t work;   /* maximum optional items tried while finding them */
    /* A chain may have at most this many more items than the shortest chain that was found. */
    uint32_t max_extra_length;
};

/* A call or a return, in the linked list of required items that are not yet linearized. */
struct entry {
    uint32_t previous;
    uint32_t next;
    uint32_t event;
    uint32_t item;
    bool call; /* true for a call, false for a return */
};

/* The state before `item` was applied. The members from `state` to `line` are those of the
 * item's order. */
struct undo {
    struct stock_state stock;
    uint32_t item;
    uint32_t order; /* number of the item's order, or NAME_NONE */
    uint8_t state;
    bool tombstone;
    uint8_t line_count;
    uint8_t request_count;
    struct order_line_state line;
    struct hash_pair {
        uint64_t low;
        uint64_t high;
    } orders_hash;
};

struct chain {
    uint32_t count;
    uint32_t items[CHAIN_MAX];
};

/* One level of the depth-first search: the current choice and the remaining alternatives. */
struct frame {
    uint32_t call;        /* the entry that is being tried */
    bool explaining;      /* set in the second pass, which inserts optional items */
    struct chain *chains; /* candidate chains for this call */
    uint32_t chain_count;
    uint32_t chain_next;
    uint32_t undo_count; /* size of the undo stack to restore when backtracking */
};

struct search {
    const struct history *history;
    const struct search_item *items;
    uint32_t count;
    struct stock_state stock;
    struct order_state *orders; /* indexed by order number */
    uint32_t *order_of;         /* item -> order number, or NAME_NONE */
    uint32_t *item_counts;      /* order number -> number of items that concern the order */
    uint32_t order_count;
    struct entry *entries; /* entries[0] is the list head */
    uint32_t *calls;       /* item -> its call entry */
    uint32_t *returns;     /* item -> its return entry */
    bool *used;            /* item -> whether it is linearized */
    uint32_t *optional;    /* the optional items, sorted by `begins` */
    uint32_t optional_count;
    struct hash_pair *item_hashes;    /* item -> its random value for Zobrist hashing */
    struct hash_pair linearized_hash; /* XOR of item_hashes over the linearized items */
    struct hash_pair orders_hash;     /* XOR of the hashes of all orders */
    struct hash_pair *seen;           /* hash set of the configurations explored so far */
    uint64_t seen_count;
    uint64_t seen_size; /* the capacity of `seen` */
    struct undo *undos;
    uint32_t undo_count;
    uint32_t undo_capacity;
    struct frame *frames;
    uint32_t depth;
    const struct effort *effort;
    bool incomplete;      /* a limit kept some possibility from being tried */
    bool retry_is_futile; /* higher limits would not make the search complete */
    uint32_t work;        /* optional items tried so far for the current item */
    struct chain current_chain;
    /* True if a chain of the current length could be built, even if it did not explain the item. */
    bool reached_length;
    bool on_stock; /* optional items of other orders can also explain the current item */
    struct search_report *report;
};

/* ---- search_state.c: applying and undoing items ---- */

const struct operation *search_operation(const struct search *search, uint32_t item);
void search_xor_hash(struct hash_pair *hash, struct hash_pair other);
struct hash_pair search_hash_of_order(const struct search *search, uint32_t number);
/* Memoizes the current configuration, which is the set of linearized items together with the
 * model's state. Returns true if it was not seen before. */
bool search_memoize(struct search *search);
/* Pushes the current state onto the undo stack, limited to the parts that the item can change. */
void search_push_undo(struct search *search, uint32_t item);
/* Toggles whether the item is marked as linearized. */
void search_toggle_used(struct search *search, uint32_t item);
/* Removes the item's call and return from the list. */
void search_unlink(struct search *search, uint32_t item);
/* Undoes items until the undo stack has `to` entries. */
void search_backtrack(struct search *search, uint32_t to);
/* Applies the item to the state. Returns whether the model reproduces the item's response. If it
 * does not, the caller must restore the state. */
bool search_run_item(struct search *search, uint32_t item);
/* Returns whether the model would reproduce the item's response now. Leaves the state unchanged. */
bool search_item_fits(struct search *search, uint32_t item);
/* Applies an optional item to the state. Returns false if the item would have no effect. */
bool search_run_optional(struct search *search, uint32_t item);

/* ---- search_chains.c ---- */

/* Stores in `frame` the chains of optional items after which the model reproduces the item's
 * response. */
void search_find_chains(struct search *search, struct frame *frame, uint32_t item);

#endif
