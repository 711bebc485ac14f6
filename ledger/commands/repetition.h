/*
 * repetition.h - recognizing retries by their request id.
 */
#ifndef LEDGER_COMMANDS_REPETITION_H
#define LEDGER_COMMANDS_REPETITION_H

#include "state.h"

/* Could the request still be told from a repetition of one that was applied? */
bool ledger_request_is_timely(const struct ledger *ledger, const struct ledger_command *command);
/* Of a command that is told by its order: may it still change something? Not if it is an attempt of
 * a request that may have been refused, so long ago that nothing tells. */
bool ledger_order_request_may_act(const struct ledger *ledger,
                                  const struct ledger_command *command);
/* What the order keeps of the Reserve that makes it, whose lines stand in ledger->lines, summed.
 * All 0 if it has no request id, or the ledger is of version 1. */
struct order_request ledger_order_request(struct ledger *ledger,
                                          const struct ledger_command *command);
/* *is_known: there is a record of the request, and the result is there. Uses ledger->lines. */
bool ledger_repeat_request(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result, bool *is_known, struct error *error);
/* Puts into words that the request was too old at that ledger time, or lay too far ahead of it. */
void ledger_explain_untimely(struct ledger *ledger, const struct ledger_command *command,
                             int64_t judged_ms, struct ledger_result *result);
/* Has this very request made ledger->order? If so, the result is there. */
bool ledger_repeats_first(struct ledger *ledger, const struct ledger_command *command,
                          const struct order_request *request, struct ledger_result *result);
/* Must the verdict of a request that was not known be kept? */
bool ledger_request_is_kept(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result);
/* Uses ledger->lines. */
bool ledger_keep_request(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result, struct error *error);

#endif
