/* call_policy.h - the server's side of rpc/call_policy.h. It does no I/O. */
#ifndef RPC_SERVER_CALL_POLICY_H
#define RPC_SERVER_CALL_POLICY_H

#include "call.h"

/* Sheds a complete request before its JSON is converted, if rpc_method.is_sheddable_json allows
 * that. Returns false if the call must be refused. */
bool call_policy_check_json(struct rpc_call *call, struct call_refusal *why);
/* Handles the end of input behind an unanswered request. The call may be freed on return. */
void call_policy_end_input(struct rpc_call *call);
/* Reports the end of a call to its shedder. call->shedder must be set, and is cleared. */
void call_policy_count_outcome(struct rpc_call *call, enum rpc_status status);

#endif
