/*
 * repetition.h - recognizing retries by their request id, and keeping results for them.
 */
#ifndef LEDGER_COMMANDS_REPETITION_H
#define LEDGER_COMMANDS_REPETITION_H

#include "state.h"

struct order_context;

/* Whether the request is recent enough for a retry to be recognized. */
bool ledger_request_is_timely(const struct ledger *ledger, const struct ledger_command *command);
/* The same for a command whose request id is optional. */
bool ledger_order_request_may_act(const struct ledger *ledger,
                                  const struct ledger_command *command);
/* Sets the message of a request that was too old, or too far ahead, at that ledger time. */
void ledger_explain_untimely(struct ledger *ledger, const struct ledger_command *command,
                             int64_t judged_ms, struct ledger_result *result);

/* What an order keeps of the request that creates it; context->lines must be the command's. All 0
 * without a request id, in a batch, and at ledger version 1. */
struct order_request ledger_order_request(const struct order_context *context);
/* If the request has the id of the one that created the order, sets the result and returns true. */
bool ledger_answer_creator(const struct order_context *context, struct order_request request);

/* If a result is kept under the request's id, sets the result and returns true. This function and
 * ledger_keep_request overwrite the lines of ledger_command_lines. */
bool ledger_repeat_request(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result);
/* Whether the result of a new request must be kept. */
bool ledger_request_is_kept(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result);
void ledger_keep_request(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result);

#endif
