/*
 * search.h - searches for a linearization of the operations on one stock level and its orders.
 *
 * A linearization is a sequence of the operations that respects real time and in which the model
 * reproduces every response. Log positions are not used.
 *
 * The algorithm is Wing and Gong's search (Testing and Verifying Concurrent Objects, 1993) with
 * Lowe's memoization of configurations (Testing for Linearizability, 2017), as in Knossos and
 * Porcupine.
 */
#ifndef JEPSEN_SEARCH_H
#define JEPSEN_SEARCH_H

#include "check.h"

enum search_kind {
    SEARCH_COMMAND,    /* the operation is a command */
    SEARCH_EXPIRE,     /* expiry of the hold that the operation created */
    SEARCH_READ_STOCK, /* a read that returned history.stocks.items[number] */
    SEARCH_ORDER,      /* a read of an order */
    SEARCH_NEED,       /* at least `number` units were available */
    SEARCH_EXACTLY,    /* exactly `number` units were available */
    SEARCH_MISSING     /* the stock level did not exist */
};

/* One event that the search must place in the sequence: a command, an expiry, or what a read
 * observed. */
struct search_item {
    enum search_kind kind;
    uint32_t operation;
    int64_t number;
    uint32_t begins; /* event number after which the item can take effect */
    uint32_t ends;   /* event number by which it takes effect; HISTORY_NEVER if unbounded */
    bool optional;   /* the item may also never take effect */
    bool never;      /* search_refine has shown that this optional item never takes effect */
    /* For an optional item that stands for an earlier attempt: the item of the final attempt, which
     * it must precede. Otherwise NAME_NONE. */
    uint32_t before;
};

enum search_outcome { SEARCH_FOUND, SEARCH_IMPOSSIBLE, SEARCH_GAVE_UP };

struct search_report {
    uint64_t configurations; /* number of configurations examined */
    uint32_t furthest;       /* largest number of required items that were linearized */
    uint32_t stuck;          /* the operation that could not be linearized at that point */
};

/* Reduces the work for search_run, by first searching each order separately. For an optional item,
 * this may narrow the interval from `begins` to `ends`, or set `never`. */
void search_refine(const struct history *history, struct search_item *items, uint32_t count);

/* Runs the search, and gives up when clock_cpu_ns() passes `deadline_ns`. The caller keeps
 * ownership of `items`. */
enum search_outcome search_run(const struct history *history, const struct search_item *items,
                               uint32_t count, int64_t deadline_ns, struct search_report *report);

#endif
