/*
 * query.h - the read methods of the Ledger service. A read runs on the node's own state, once that
 * state is as fresh as the request requires (core/reads.h).
 *
 * query_check validates a request when it arrives. The request then waits in encoded form until
 * query_run answers it.
 *
 * Ownership: the caller provides the arenas. Threads: one at a time.
 */
#ifndef NODE_QUERY_H
#define NODE_QUERY_H

#include <protobuf-c/protobuf-c.h>

#include "access/caller.h"
#include "access/page_keys.h"
#include "base/bytes.h"
#include "base/error.h"
#include "core/reads.h"
#include "ledger/ledger.h"
#include "requests/decode_arena.h"
#include "telemetry/hot_skus.h"

/* One read method of ledger.proto. */
struct query;
/* Returns the read method with this request type, or NULL if there is none. */
const struct query *query_of(const ProtobufCMessageDescriptor *request);
/* Returns true if the read can be long, and therefore always runs in the thread pool on a read-only
 * view of the state (view_query.h). */
bool query_needs_view(const struct query *query);
/* Returns true if the read may run as a trial (read_prefetch.h): it looks up stock levels by key,
 * accepts that any of them is absent, and leaves none of them in the ledger's memory. */
bool query_allows_trial(const struct query *query);

/* How fresh the state must be to answer a request. */
struct query_freshness {
    enum read_consistency consistency;
    uint64_t min_index;
    uint64_t max_age_ms; /* if not 0, it replaces `consistency` (requests/bounded_read.h) */
};

/* Validates a request and extracts its freshness requirement. Returns false and sets `error` if the
 * request must fail with INVALID_ARGUMENT. */
[[nodiscard]] bool query_check(const struct query *query, struct arena *arena, struct bytes request,
                               struct query_freshness *freshness, struct error *error);

/* Decodes a request that has passed query_check into the arena, and sets *type to its
 * descriptor. */
const void *query_read_request(const struct query *query, struct arena *arena, struct bytes request,
                               const ProtobufCMessageDescriptor **type);

/* The state that a request is answered from. */
struct query_state {
    struct ledger *ledger;
    uint64_t applied_index;
    int64_t now_ms;         /* current ledger time; 0 means the time of the last applied entry */
    const uint64_t *age_ms; /* age of the state to report; NULL to omit it */
    const struct ledger_yield_hook *breaks; /* throttles a read that runs on a view */
    /* Restricts the results of list methods to what this caller may read. NULL for no
     * restriction. */
    const struct caller *scoped_caller;
    const struct page_keys *page_keys; /* for sealed page tokens; may be NULL */
    struct report_source *report;      /* for GetReport (query_report.h); may be NULL */
    uint32_t *lookups; /* set by a read whose lookups count against rate limits; may be NULL */
    struct hot_skus *hot_reads; /* counts the existing SKUs that are read by key; may be NULL */
};

enum query_outcome {
    QUERY_DONE,
    QUERY_REFUSED, /* ERROR_ARGUMENT, or ERROR_PRECONDITION for too low a ledger version */
    QUERY_FAILED,  /* the state could not be read */
    /* Only read_outcome_run returns these: */
    QUERY_DENIED,   /* the request is outside the caller's scope */
    QUERY_UNCHECKED /* the scope could not be checked */
};
/*
 * Runs a read and appends the encoded response to `response`.
 *
 * The request is decoded into `arena`. query_check has already verified that the decoded request
 * fits. The response is built in `replies`, so that a large request cannot use up the memory that
 * the response needs.
 */
enum query_outcome query_run(const struct query *query, struct arena *arena, struct arena *replies,
                             const struct query_state *state, struct bytes request,
                             struct buffer *response, struct error *error);

#endif
