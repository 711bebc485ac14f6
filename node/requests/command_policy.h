/*
 * command_policy.h - chooses the policy (rpc/call_policy.h) of a command from its encoded request.
 * Followers need it too, and do not decode the requests that they forward.
 */
#ifndef NODE_REQUESTS_COMMAND_POLICY_H
#define NODE_REQUESTS_COMMAND_POLICY_H

#include "ledger/ledger.h"
#include "rpc/call_policy.h"

/* `kind` is 0 for an Execute, which is only as expendable as its most important command. The
 * request may be malformed. */
enum rpc_call_policy command_policy(enum ledger_command_kind kind, struct bytes request);

/* Implements rpc_method.is_sheddable_json for Reserve and DeductNow. */
bool command_policy_is_sheddable_json(struct bytes json);

#endif
