/*
 * view_query.h - a read that may take long (query_needs_view), as an answer to a call: in the pool,
 * on a frozen view of the state (core/view_reads.h).
 */
#ifndef NODE_VIEW_QUERY_H
#define NODE_VIEW_QUERY_H

#include "query.h"

struct core;
struct rpc_call;

/* Answers the call, at once if there is no room for it. Takes the request, and leaves it empty.
 * age_ms NULL: nobody asks. */
void view_query_start(struct core *core, struct rpc_call *call, const struct query *query,
                      struct buffer *request, const uint64_t *age_ms);

#endif
