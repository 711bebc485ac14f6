/*
 * results.h - a list of copied command results. The ledger's own result is valid only until its
 * next command. This list keeps an entry's results until the entry is committed, and a batch's
 * results until the whole batch is executed.
 *
 * Threads: one at a time. Memory: reused across entries.
 */
#ifndef LEDGER_RESULTS_H
#define LEDGER_RESULTS_H

#include "ledger/ledger.h"

/* A zero-initialized struct is an empty list. */
struct results {
    struct ledger_result *items;
    size_t count;
    size_t capacity;
    struct ledger_failed_line *lines; /* the failed lines of all results, in order */
    size_t line_count;
    size_t line_capacity;
    struct ledger_line *order_lines; /* their placed and backordered lines */
    size_t order_line_count;
    size_t order_line_capacity;
    struct buffer texts; /* for each result: its message, SKU, lots, and the SKUs of its lines */
};

void results_free(struct results *results);
void results_clear(struct results *results);
/* Appends a copy of the result. This is a ledger_result_visit whose context is a struct results. */
void results_add(void *context, uint32_t position, const struct ledger_result *result);
/* Finishes the list by pointing each result at its copied lines and texts. Call this after the last
 * results_add. The results are then readable until results_clear. */
void results_settle(struct results *results);

#endif
