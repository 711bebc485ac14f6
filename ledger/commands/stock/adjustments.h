/*
 * adjustments.h - pending adjustments, which need approval.
 */
#ifndef LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H
#define LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H

#include "state.h"

/* The command would change the stock by more than it may alone. It waits, or the result says why it
 * can't. */
bool ledger_await_approval(struct ledger *ledger, const struct ledger_command *command,
                           const struct stock_record *stock, int64_t change,
                           struct ledger_result *result, struct error *error);
/* Puts into words what has become of the result's adjustment; `request` has who has rejected it. */
void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result);
/* Nobody has approved it in time. *bytes_left falls by its size; below 0 it is left for the next
 * entry. */
bool ledger_end_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                           int64_t *bytes_left, struct error *error);

#endif
