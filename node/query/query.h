/*
 * query.h - the reads of the Ledger service, run on the node's own state once it is as fresh as
 * they ask for (core/reads.h).
 *
 * A request is checked when it comes (query_check), kept as bytes while it waits, and answered in
 * one go (query_run). Ownership: scratch memory is the runner's. Threads: one at a time.
 */
#ifndef NODE_QUERY_H
#define NODE_QUERY_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "base/error.h"
#include "core/reads.h"
#include "ledger/ledger.h"
#include "requests/decode_arena.h"

/* One read of ledger.proto. */
struct query;
/* The one with this request; NULL: there is none. */
const struct query *query_of(const ProtobufCMessageDescriptor *request);
/* May it take long? Then it is for another thread, on a view of the state (view_query.h). */
bool query_needs_view(const struct query *query);

/* How fresh the state must be that a request is answered from. */
struct query_freshness {
    enum read_consistency consistency;
    uint64_t min_index;
};

/* True if the request can be run; else why not: INVALID_ARGUMENT. */
bool query_check(const struct query *query, struct arena *arena, struct bytes request,
                 struct query_freshness *freshness, struct error *error);

/* A request that query_check has let pass, in the arena; and its type. */
const void *query_read_request(const struct query *query, struct arena *arena, struct bytes request,
                               const ProtobufCMessageDescriptor **type);

/* The state that a request is answered from. */
struct query_state {
    struct ledger *ledger;
    uint64_t applied_index;
    int64_t now_ms;         /* ledger time, as far as the node knows it; 0: as of the last entry */
    const uint64_t *age_ms; /* to be told; NULL: the request does not ask */
    const struct ledger_breaks *breaks; /* of one that needs a view */
};

enum query_outcome {
    QUERY_DONE,
    QUERY_REFUSED /* ERROR_ARGUMENT, or ERROR_PRECONDITION if the ledger version is too low */,
    QUERY_FAILED /* the store: stop the node */
};
/* Appends the packed response. `arena` takes the request, within the limit that query_check has
 * seen it keep; `replies` takes what the answer is made of, so that a request which needs all of
 * its own can't leave too little for the answer. */
enum query_outcome query_run(const struct query *query, struct arena *arena, struct arena *replies,
                             const struct query_state *state, struct bytes request,
                             struct buffer *response, struct error *error);

#endif
