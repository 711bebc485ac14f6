/*
 * read_budget.h - limits the time that a loop iteration spends on input, and shares that time
 * fairly between connections.
 *
 * A busy loop visits its connections in the same order in each iteration, so a time limit alone
 * would starve the last ones. A connection that finds no time left therefore joins a queue, and no
 * connection reads without queuing until that is empty. A queued socket must not be polled: with
 * thousands of them, polling would take longer than reading.
 *
 * HTTP/2 connections have their own queue, and the two queues take turns. Otherwise the probes and
 * forwarded calls of other nodes would wait behind one connection for each buyer.
 */
#ifndef RPC_READ_BUDGET_H
#define RPC_READ_BUDGET_H

#include <stdint.h>
#include <sys/queue.h>

#define READ_BUDGET_OLDEST_TURN 8

/* Embedded in a connection. A zeroed struct is not queued. */
struct read_turn {
    TAILQ_ENTRY(read_turn) link;
    struct read_queue *queue; /* NULL unless it is queued */
    uint64_t queued_ms;
    bool is_http2;
};

TAILQ_HEAD(read_queue, read_turn);

struct read_budget {
    struct read_queue http2;
    struct read_queue others;
    unsigned other_reads;
    bool was_http2;        /* the last connection that left a queue */
    uint64_t iteration_ms; /* identifies the current iteration */
    uint64_t end_ms;       /* when its time runs out; 0 until its first read */
};

void read_budget_init(struct read_budget *budget);
/* Returns whether a connection may read now. If not, it is queued, or keeps its place in the queue.
 * `iteration_ms` is the loop's cached time. */
bool read_budget_allows(struct read_budget *budget, struct read_turn *turn, uint64_t iteration_ms,
                        uint64_t now_ms);
/* Removes the next connection from the queues, so that it reads now. Returns NULL if they are empty
 * or no time is left. `newest_first` does not apply to HTTP/2, and leaves the oldest connection one
 * turn in READ_BUDGET_OLDEST_TURN. */
struct read_turn *read_budget_next(struct read_budget *budget, bool newest_first,
                                   uint64_t iteration_ms, uint64_t now_ms);
/* Removes a connection from its queue, if it is in one. */
void read_budget_remove(struct read_turn *turn);
bool read_budget_has_queued(const struct read_budget *budget);
/* Returns the longest wait of a queued connection that does not use HTTP/2, or 0. */
uint64_t read_budget_delay_ms(const struct read_budget *budget, uint64_t iteration_ms);

#endif
