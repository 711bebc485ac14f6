/*
 * adjustments.h - pending adjustments, which need approval.
 */
#ifndef LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H
#define LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H

#include "commands/stock/observation.h"

/* Returns whether `actor` names the same person as the command's actor. From ledger version 4 on,
 * unauthenticated names are compared without regard to case and surrounding spaces. */
bool ledger_is_same_person(const struct ledger *ledger, const struct ledger_command *command,
                           struct bytes actor);

/* Returns AWAITS_APPROVAL if the command can become a pending adjustment. Otherwise returns
 * LIMIT_EXCEEDED, and sets the result's message. */
enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result);
void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock, int64_t change,
                        struct ledger_result *result);
/* Ends the stock level's pending adjustments that are dated no later than time_ms, the time of the
 * command's observation. If only_feed_rows is set, only adjustments that came from a feed are
 * ended. Set it if the command is a feed row that made no correction. */
void ledger_supersede_pending(struct ledger *ledger, const struct stock_slot *level,
                              int64_t time_ms, bool only_feed_rows,
                              const struct ledger_command *command);
/* Executes a SetStock (stock_commands.c). If the command is a pending adjustment that is being
 * approved, `approved` supplies its time and difference. Otherwise `approved` is NULL. */
void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct observation *approved, struct ledger_result *result);
/* Sets the result's message to describe the state of its adjustment. If the adjustment was
 * rejected, `request` supplies the actor and the reason. */
void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result);
/* Expires an adjustment, and subtracts its size from *bytes_left. If *bytes_left becomes negative,
 * the adjustment is left for the next log entry. */
void ledger_expire_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                              int64_t *bytes_left);

#endif
