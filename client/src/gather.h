/*
 * gather.h - combines independent calls into one batch request, and splits its response. Commands
 * become an Execute, and linearizable reads of single stock levels become a BatchGetStock. Batching
 * halves the cost of these calls for a node and its followers.
 *
 * Each call's encoded request is embedded unchanged, so a command keeps its request id. Each result
 * in the response is the reply that the call would have received alone. If the whole batch is
 * refused, each call is retried alone, which costs one extra attempt.
 *
 * The dispatcher owns the calls that are queued here. A batch has at most GATHER_CALLS calls and
 * GATHER_BYTES bytes, so that it does not become an expensive log entry.
 */
#ifndef CLIENT_GATHER_H
#define CLIENT_GATHER_H

#include "client_call.h"

#define GATHER_CALLS 256
#define GATHER_BYTES (32u << 10)

/* A queue of calls of one kind that wait to be batched, oldest first. */
struct gather {
    struct call *first;
    struct call **end; /* the link in which the next call is stored */
    size_t count;
    /* Bounds on the attempt timeouts of the queued calls. Valid if the queue is not empty. */
    uint32_t min_timeout_ms;
    uint32_t max_timeout_ms;
    uint32_t in_flight; /* number of batches from this queue that are in flight */
};

void gather_init(struct gather *gather);
/* Returns true if the call may join the queued calls. All calls in a batch must have similar
 * attempt timeouts. They must also be made for the same caller (call->guest), because a request
 * carries only one token and address. */
bool gather_accepts(const struct gather *gather, const struct call *call, uint64_t now_ms);
void gather_add(struct gather *gather, struct call *call);
/* Returns the maximum time for which the queued calls are held back. */
uint64_t gather_wait_ms(const struct gather *gather);
/* Removes one batch from the front of the queue. Returns its calls, linked by `next`. */
struct call *gather_take(struct gather *gather);
/* Moves the reservations of a batch to a list of their own, and returns that list. The commands
 * that remain in *batch are to be sent first. A command moves too if it shares an order with an
 * earlier one that has moved. Both lists keep their order, and either may be empty. */
struct call *gather_split(struct call **batch);

/* Encodes a list of calls as one request, and returns the path of its method. */
const char *gather_encode(const struct call *first, struct buffer *out);
/* Removes the next result from the front of the response. Returns false if there are no more
 * results, or if the response is malformed. */
bool gather_next_result(struct bytes *response, struct bytes *result);

#endif
