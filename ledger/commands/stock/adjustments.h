/*
 * adjustments.h - pending adjustments, which need approval.
 */
#ifndef LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H
#define LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H

#include "commands/stock/observation.h"

/* Whether `actor` names the same person as the command's actor. From ledger version 4 on, names
 * that nobody has authenticated are compared without regard to case and surrounding spaces. */
bool ledger_is_same_person(const struct ledger *ledger, const struct ledger_command *command,
                           struct bytes actor);

/* AWAITS_APPROVAL if the command can become a pending adjustment, else LIMIT_EXCEEDED. */
enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result);
void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock, int64_t change,
                        struct ledger_result *result);
/* Ends the stock level's pending adjustments up to the time of the command's observation. An
 * unchanged feed row ends only feed rows. */
void ledger_supersede_pending(struct ledger *ledger, const struct stock_slot *level,
                              int64_t time_ms, bool only_feed_rows,
                              const struct ledger_command *command);
/* SetStock (stock_commands.c). `approved` has the time and difference of a pending one, or is NULL.
 */
void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct observation *approved, struct ledger_result *result);
/* Sets the message for the result's adjustment; `request` has who rejected it. */
void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result);
/* Expires an adjustment. *bytes_left falls by its size; below 0 it is left for the next entry. */
void ledger_end_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                           int64_t *bytes_left);

#endif
