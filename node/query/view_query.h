/*
 * view_query.h - answers a read in the thread pool, on a frozen view of the state
 * (core/view_reads.h). The read is either long (query_needs_view), or was given up as slow.
 */
#ifndef NODE_VIEW_QUERY_H
#define NODE_VIEW_QUERY_H

#include "query.h"
#include "report_reuse.h"

struct requests;
struct rpc_call;

/* Starts the read, and answers the call when the read ends. The call fails immediately if too
 * many such reads are running. Takes ownership of the contents of `request`, and leaves
 * `request` empty. `age_ms` is the age of the state to report, or NULL to omit the age. If
 * `scoped_caller` is not NULL, the reply has only the rows that this caller may read.
 *
 * The read takes ownership of `report`, the request's handle on the report cache (report_reuse.h).
 * `call` is NULL if the read only refreshes a cached report, and no client waits for it. */
void view_query_start(struct requests *requests, struct rpc_call *call, const struct query *query,
                      struct buffer *request, const uint64_t *age_ms, struct caller *scoped_caller,
                      const struct report_use *report);

#endif
