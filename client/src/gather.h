/*
 * gather.h - several calls that leave as one request, and its answer in parts again: commands as an
 * Execute, linearizable reads of one stock as a BatchGetStock.
 *
 * Each keeps the bytes that its call has encoded, and a command with them its identity; each part
 * of the answer is what its own method would have answered. Many in one request cost a node and its
 * followers half as much. Where they are refused as a whole, each goes again alone: one attempt
 * more.
 *
 * Ownership: calls that wait here belong to the dispatch, as all that have begun. Bounds: what goes
 * together is GATHER_CALLS and GATHER_BYTES at most, so that a node has no heavy entry of it.
 */
#ifndef CLIENT_GATHER_H
#define CLIENT_GATHER_H

#include "client_call.h"

#define GATHER_CALLS 256
#define GATHER_BYTES (32u << 10)

/* Calls of one kind, the oldest first. */
struct gather {
    struct call *first;
    struct call **end;
    size_t count;
    uint32_t under_way; /* requests that have left from here, and have no answer yet */
};

void gather_init(struct gather *gather);
/* May it go with those that wait? Only with calls of the same guest, which give an attempt as long
 * as it does: a request shows one token, and is judged by that. */
bool gather_takes(const struct gather *gather, const struct call *call, uint64_t now_ms);
void gather_add(struct gather *gather, struct call *call);
/* The first ones, as many as go together: a list by `next`, its length in *count. */
struct call *gather_take(struct gather *gather, size_t *count);

/* Their requests as one; the path of its method. */
const char *gather_encode(const struct call *first, struct buffer *out);
/* Takes a call's part off the front of the response. False: there is none. */
bool gather_next_result(struct bytes *response, struct bytes *result);

#endif
