/*
 * waiting.h - the events that cannot be executed yet, grouped by order. The first event of an order
 * waits for something (executor.h), and the others wait behind it.
 *
 * They are only in memory. They survive a crash because they are not acknowledged.
 */
#ifndef GATEWAY_QUEUE_WAITING_H
#define GATEWAY_QUEUE_WAITING_H

#include "delivery.h"

/* Beyond either limit, the oldest order stops waiting, unless it awaits a late check (see
 * executor_is_full). The bytes are those of the message bodies. */
#define WAITING_MAX_EVENTS 10000
#define WAITING_MAX_BYTES  (16u << 20)

struct waiting_order {
    const char *id;
    struct waiting_order *older;
    struct waiting_order *newer;
    struct deliveries deliveries;
    uint64_t since_ms;
    uint64_t checked_ms; /* when the order was last looked up or created */
    bool is_ready;       /* the first event can be executed */
};

/* Must be zero-initialized. */
struct waiting {
    struct waiting_order *oldest; /* the list is sorted by the number of the first message */
    struct waiting_order *newest;
    void *by_id; /* a tree of <search.h> */
    size_t events;
    size_t bytes;
};

struct waiting_order *waiting_find(const struct waiting *waiting, const char *order_id);
/* Takes ownership of the delivery, and queues it behind the others of its order. */
void waiting_add(struct waiting *waiting, struct delivery *delivery, uint64_t now_ms);
/* Frees the order, and moves its deliveries to `out`. */
void waiting_end(struct waiting *waiting, struct waiting_order *order, struct deliveries *out);
bool waiting_is_over_limit(const struct waiting *waiting);

#endif
