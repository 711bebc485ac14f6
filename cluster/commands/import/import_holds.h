/*
 * import_holds.h - the import of open holds, and what its two ways share: orders that are here
 * already are settled first (known_holds.c), and the others are held (import_holds.c), or with
 * --dry-run foreseen (foresee_holds.c).
 */
#ifndef CLUSTER_IMPORT_HOLDS_H
#define CLUSTER_IMPORT_HOLDS_H

#include "hold_list.h"

struct holds_import {
    const struct import *import;
    struct hold_list list;
    uint32_t *live; /* orders that have not ended; once known ones are settled, the others */
    size_t live_count;
    uint64_t ended;
    int64_t longest_ttl_ms;  /* of an order that waits for nothing, and */
    int64_t longest_hold_ms; /* of one that does: settings */
    uint64_t held;
    uint64_t unchanged;
    struct complaints refused;
};

static inline const struct held_order *live_order(const struct holds_import *run, size_t item)
{
    return &run->list.orders[run->live[item]];
}
static inline const char *live_order_id(const struct holds_import *run, size_t item)
{
    return id_table_text(&run->list.ids, run->live[item]);
}

/* "FILE: line 5: order X: " and the rest. */
void refuse_hold(struct holds_import *run, size_t item, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* A line that can't be had: what is `available` of it, or that there is no such stock. */
void refuse_hold_line(struct holds_import *run, size_t item, const hf_line *line, bool has_stock,
                      int64_t available);

/* The Reserve of all of an order's lines, without a request id. */
hf_request hold_request(const struct holds_import *run, size_t item, bool may_wait);

/* Holds the orders with `needs_restoring`. False: an error was reported. */
bool restore_holds(struct holds_import *run);

/* Asks for every order, as of this log index or later, and changes nothing. False: no answer, which
 * has been said. */
bool settle_known_holds(struct holds_import *run, uint64_t log_index);

/* The same for the stocks of those that are left. */
bool foresee_holds(struct holds_import *run);

#endif
