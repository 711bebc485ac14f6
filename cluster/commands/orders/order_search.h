/*
 * order_search.h - asks for many orders at once: each is a call of its own, and a call takes as
 * long as many.
 */
#ifndef CLUSTER_ORDER_SEARCH_H
#define CLUSTER_ORDER_SEARCH_H

#include "cli/verb.h"

struct order_search {
    struct verb *verb;
    size_t count;       /* items */
    uint64_t log_index; /* of an answer that there is already: orders are as of it, or later. 0:
                           there is none, and the leader is asked */
    void *user;
    /* The order's id; NULL: the item has none. */
    const char *(*id)(const void *user, size_t item);
    /* There is such an order. Several threads call it at once, but never twice for one item. */
    void (*on_found)(void *user, size_t item, const hf_order *order);
};

/* False: no answer, which has been said. */
bool order_search_run(const struct order_search *search);

#endif
