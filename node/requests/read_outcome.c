/* read_outcome.c - see read_outcome.h. */
#include "read_outcome.h"

#include "call_limits.h"

enum query_outcome read_outcome_run(const struct query *query, struct arena *arena,
                                    struct arena *replies, const struct query_state *state,
                                    struct bytes request, struct buffer *response,
                                    struct error *error)
{
    if (state->scoped_caller != NULL) {
        const ProtobufCMessageDescriptor *type;
        const void *decoded = query_read_request(query, arena, request, &type);
        enum scope_answer answer =
            scope_read(state->scoped_caller, state->ledger, type, decoded, error);
        if (answer != SCOPE_WITHIN) {
            return answer == SCOPE_OUTSIDE ? QUERY_DENIED : QUERY_UNCHECKED;
        }
    }
    return query_run(query, arena, replies, state, request, response, error);
}

void read_outcome_send(struct requests *requests, struct rpc_call *call, enum query_outcome outcome,
                       struct buffer *reply, uint32_t lookups, const struct error *error)
{
    call_limits_charge_lookups(call, lookups);
    switch (outcome) {
    case QUERY_DONE:
        rpc_call_reply_take(call, reply);
        break;
    case QUERY_REFUSED:
        rpc_call_fail(
            call, error->kind == ERROR_ARGUMENT ? RPC_INVALID_ARGUMENT : RPC_FAILED_PRECONDITION,
            "%s", error->text);
        break;
    case QUERY_DENIED:
        access_refuse(requests->access, call, RPC_PERMISSION_DENIED, error);
        break;
    case QUERY_UNCHECKED:
        access_refuse(requests->access, call, RPC_UNAVAILABLE, error);
        break;
    case QUERY_FAILED:
        rpc_call_fail(call, RPC_UNAVAILABLE, "this node cannot read its state; try another node");
        break;
    }
}
