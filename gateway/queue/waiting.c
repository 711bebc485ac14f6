/* waiting.c - see waiting.h. */
#include "waiting.h"

#include <assert.h>
#include <search.h>
#include <stdlib.h>

static int compare_orders(const void *a, const void *b)
{
    return strcmp(((const struct waiting_order *)a)->id, ((const struct waiting_order *)b)->id);
}

struct waiting_order *waiting_find(const struct waiting *waiting, const char *order_id)
{
    const struct waiting_order key = {.id = order_id};
    struct waiting_order **found =
        (struct waiting_order **)tfind(&key, &waiting->by_id, compare_orders);
    return found != NULL ? *found : NULL;
}

void waiting_add(struct waiting *waiting, struct delivery *delivery, uint64_t now_ms)
{
    struct waiting_order *order = waiting_find(waiting, delivery->event.subject);
    if (order == NULL) {
        /* The intake relies on the oldest order having the oldest message. */
        assert(waiting->newest == NULL ||
               waiting->newest->deliveries.first->message->number < delivery->message->number);
        order = memory_alloc(sizeof *order);
        *order = (struct waiting_order){.id = delivery->event.subject,
                                        .older = waiting->newest,
                                        .since_ms = now_ms,
                                        .checked_ms = now_ms};
        *(order->older != NULL ? &order->older->newer : &waiting->oldest) = order;
        waiting->newest = order;
        (void)memory_require(tsearch(order, &waiting->by_id, compare_orders), sizeof *order);
    }
    deliveries_push(&order->deliveries, delivery);
    waiting->events++;
    waiting->bytes += delivery->message->body.len;
}

void waiting_end(struct waiting *waiting, struct waiting_order *order, struct deliveries *out)
{
    tdelete(order, &waiting->by_id, compare_orders);
    *(order->older != NULL ? &order->older->newer : &waiting->oldest) = order->newer;
    *(order->newer != NULL ? &order->newer->older : &waiting->newest) = order->older;
    for (struct delivery *delivery; (delivery = deliveries_pop(&order->deliveries)) != NULL;) {
        waiting->events--;
        waiting->bytes -= delivery->message->body.len;
        delivery->wait = order->exists ? WAIT_FOUND_ORDER : WAIT_TIMED_OUT;
        deliveries_push(out, delivery);
    }
    free(order);
}

bool waiting_is_over_limit(const struct waiting *waiting)
{
    return waiting->events > WAITING_MAX_EVENTS || waiting->bytes > WAITING_MAX_BYTES;
}
