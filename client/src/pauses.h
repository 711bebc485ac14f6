/*
 * pauses.h - a binary min-heap of the calls that wait to be retried, ordered by pause_ends_ms. Push
 * and pop take O(log n) time. The limit on calls in flight bounds the size of the heap.
 */
#ifndef CLIENT_PAUSES_H
#define CLIENT_PAUSES_H

#include <stddef.h>

struct call;

struct pauses {
    struct call **items;
    size_t count;
    size_t capacity;
};

void pauses_push(struct pauses *pauses, struct call *call);
/* Returns the call whose pause ends first, or NULL if the heap is empty. */
struct call *pauses_first(const struct pauses *pauses);
struct call *pauses_pop(struct pauses *pauses);
void pauses_free(struct pauses *pauses); /* the heap must be empty */

#endif
