/* idempotency.h - recognizing retries by their request id, and returning their stored results. */
#ifndef LEDGER_COMMANDS_IDEMPOTENCY_H
#define LEDGER_COMMANDS_IDEMPOTENCY_H

#include "state.h"

struct order_context;

/* Returns true if requested_at is unset or within the retry window, in which duplicates are
 * detected. */
bool ledger_request_is_timely(const struct ledger *ledger, const struct ledger_command *command);
/* Like ledger_request_is_timely, but also returns true if the command has no request id. */
bool ledger_order_request_is_timely(const struct ledger *ledger,
                                    const struct ledger_command *command);
/* Sets the result's message for a request that was too old, or too far in the future, at the ledger
 * time `checked_at_ms`. */
void ledger_explain_untimely(struct ledger *ledger, const struct ledger_command *command,
                             int64_t checked_at_ms, struct ledger_result *result);

/* Returns the hashes that an order stores to recognize the request that created it. context->lines
 * must be the command's lines. The hashes are 0 without a request id, in a batch, and at ledger
 * version 1. */
struct order_request ledger_order_request(const struct order_context *context);
/* Returns true, and sets the result, if the request has the same id as the one that created the
 * order. With the same fields it is a retry: the verdict is OK, and result->replayed is set. With
 * other fields, the verdict is IDEMPOTENCY_MISMATCH.
 *
 * Returns false for a new request. A request with the same id also counts as new if it has a
 * different command and comes from another authenticated user. */
bool ledger_replay_creating_request(const struct order_context *context,
                                    struct order_request request);

/* Returns true if a result is stored under the request's id. If the command has the same fields as
 * the stored request, it gets that result. Otherwise it is refused with IDEMPOTENCY_MISMATCH.
 *
 * This function and ledger_store_request invalidate any line_set that the caller got from
 * ledger_command_lines, because they reuse its memory. */
bool ledger_replay_request(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result);
/* Returns true if the result of a new request must be stored for retries. */
bool ledger_should_store_request(const struct ledger *ledger, const struct ledger_command *command,
                                 const struct ledger_result *result);
void ledger_store_request(struct ledger *ledger, const struct ledger_command *command,
                          const struct ledger_result *result);

/* Stores the result of a command on an existing order. The order remembers only the request that
 * created it, so later requests need a record of their own. Does nothing if
 * ledger_should_store_request is true, because the result is then stored anyway. */
void ledger_store_order_request(struct ledger *ledger, const struct ledger_command *command,
                                const struct ledger_result *result);

#endif
