/* read_outcome.h - the steps of a read that are the same on the event loop and on a view. */
#ifndef NODE_READ_OUTCOME_H
#define NODE_READ_OUTCOME_H

#include "query/query.h"
#include "requests.h"

/* Like query_run, but first checks the request against the scope of state->scoped_caller. That
 * check reads the same state as the query. Any thread may call this. */
enum query_outcome read_outcome_run(const struct query *query, struct arena *arena,
                                    struct arena *replies, const struct query_state *state,
                                    struct bytes request, struct buffer *response,
                                    struct error *error);
/* Answers the call, and charges the lookups to its rate limits. Takes the contents of `reply` if
 * the outcome is QUERY_DONE. */
void read_outcome_send(struct requests *requests, struct rpc_call *call, enum query_outcome outcome,
                       struct buffer *reply, uint32_t lookups, const struct error *error);

#endif
