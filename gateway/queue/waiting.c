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

static uint64_t first_number(const struct waiting_order *order)
{
    return order->deliveries.first->message->number;
}

/* Returns the oldest order whose first message came after this one, or NULL. There is one only if
 * an event waits for a second time, or has overtaken the batch. */
static struct waiting_order *find_newer(const struct waiting *waiting, uint64_t number)
{
    struct waiting_order *newer = NULL;
    for (struct waiting_order *order = waiting->newest;
         order != NULL && first_number(order) > number; order = order->older) {
        newer = order;
    }
    return newer;
}

void waiting_add(struct waiting *waiting, struct delivery *delivery, uint64_t now_ms)
{
    struct waiting_order *order = waiting_find(waiting, delivery->event.subject);
    assert(order == NULL || first_number(order) < delivery->message->number);
    if (order == NULL) {
        struct waiting_order *newer = find_newer(waiting, delivery->message->number);
        order = memory_alloc(sizeof *order);
        *order = (struct waiting_order){.id = delivery->event.subject,
                                        .older = newer != NULL ? newer->older : waiting->newest,
                                        .newer = newer,
                                        .since_ms = now_ms,
                                        .checked_ms = now_ms};
        *(order->older != NULL ? &order->older->newer : &waiting->oldest) = order;
        *(newer != NULL ? &newer->older : &waiting->newest) = order;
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
        deliveries_push(out, delivery);
    }
    free(order);
}

bool waiting_is_over_limit(const struct waiting *waiting)
{
    return waiting->events > WAITING_MAX_EVENTS || waiting->bytes > WAITING_MAX_BYTES;
}
