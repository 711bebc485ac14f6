/*
 * read_budget.h - limits the time that a loop iteration spends on input, and shares that time
 * fairly between connections.
 *
 * A busy loop visits its connections in the same order in each iteration, so a time limit alone
 * would starve the last ones. Reading therefore proceeds in rounds. Normally each iteration is one
 * round. If the time runs out, the round continues in the next iteration, for only those
 * connections that have not read in it.
 */
#ifndef RPC_READ_BUDGET_H
#define RPC_READ_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

/* A zeroed struct is ready for use. */
struct read_budget {
    uint64_t round;
    uint64_t iteration_ms; /* identifies the current iteration */
    uint64_t end_ms;       /* when its time runs out; 0 until its first read */
    bool continues_round;  /* the current iteration continues the round of the previous one */
    bool is_unfinished;    /* it has deferred a connection that has not read in this round */
};

/* Returns whether a connection may read now. `last_round` is the round of its last read, which
 * this call updates. A new connection starts with budget->round, so that a series of new
 * connections cannot prolong a round. `iteration_ms` is the loop's cached time. */
bool read_budget_allows(struct read_budget *budget, uint64_t *last_round, uint64_t iteration_ms,
                        uint64_t now_ms);

#endif
