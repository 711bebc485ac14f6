/*
 * order_search.h - looks up many orders by id.
 */
#ifndef CLUSTER_ORDER_SEARCH_H
#define CLUSTER_ORDER_SEARCH_H

#include <holdfast/messages.h>

#include "cli/cli.h"

struct order_search {
    struct cli *cli;
    size_t count; /* the number of items to look up */
    /* The log index of an earlier reply. The lookups see the state at this index or later. If it is
     * 0, they are linearizable reads. */
    uint64_t log_index;
    void *user;
    /* Returns the item's order id, which no other item has, or NULL to skip the item. */
    const char *(*id)(const void *user, size_t item);
    /* Called for each order that exists. */
    void (*on_found)(void *user, size_t item, const hf_v1_order *order);
};

/* Looks up the orders of all items. Returns false after reporting a failed call. */
bool order_search_run(const struct order_search *search);

#endif
