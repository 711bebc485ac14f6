/*
 * adjustments.h - pending adjustments, which are stock changes that wait for approval by a second
 * person.
 *
 * An "observation" is a report of the quantity on hand at a given time, such as a SetStock. A "feed
 * row" is an observation from another system's stock list.
 */
#ifndef LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H
#define LEDGER_COMMANDS_STOCK_ADJUSTMENTS_H

#include "commands/stock/observation.h"

/* Returns whether `actor` names the same person as the command's actor. From ledger version 4 on,
 * unauthenticated names are compared without regard to case and surrounding spaces. */
bool ledger_is_same_person(const struct ledger *ledger, const struct ledger_command *command,
                           struct bytes actor);

/* Returns AWAITS_APPROVAL if the command can become a pending adjustment. Otherwise returns the
 * refusal, and sets the result's message. */
enum ledger_verdict ledger_check_pending(struct ledger *ledger,
                                         const struct ledger_command *command,
                                         struct ledger_result *result);
/* Stores the command as a pending adjustment. `level` and `change` describe its largest change. A
 * new SetStock replaces any SetStock that is already pending for the stock level. */
void ledger_add_pending(struct ledger *ledger, const struct ledger_command *command,
                        struct stock_slot *level, int64_t change, struct ledger_result *result);

struct adjustment_slot *ledger_load_adjustment(struct ledger *ledger, uint64_t number);
/* Decodes record->command, which is set only if the adjustment was requested at ledger version 5 or
 * later. Returns false after a storage error. */
bool ledger_adjustment_command(struct ledger *ledger, const struct adjustment_record *record,
                               struct ledger_command_lines *lines, struct ledger_command *command);

/* Returns whether the stock level was already retired when the adjustment was requested. */
bool ledger_was_retired_at_request(struct ledger *ledger, const struct adjustment_slot *slot);

/* The result that is returned to retries of the original request. */
struct adjustment_outcome {
    enum ledger_verdict verdict;
    const struct stock_record *stock;       /* NULL unless approved */
    const struct ledger_command *rejection; /* NULL unless rejected */
};

void ledger_remove_adjustment(struct ledger *ledger, struct adjustment_slot *slot,
                              struct adjustment_outcome outcome);
/* Removes the pending observations of an import, and returns their number. With only_count, counts
 * them and removes nothing. */
uint32_t ledger_withdraw_pending(struct ledger *ledger, struct bytes import_id, bool only_count);

extern const char ADJUSTMENT_SUPERSEDED[]; /* the message for a superseded adjustment */
/* Ends the stock level's pending adjustments that a new observation makes obsolete. `command` is
 * that observation, and time_ms is its time. Adjustments dated no later than time_ms are obsolete,
 * except for these, which stay pending:
 * - transfers and undos of imports;
 * - an AdjustStock with lots;
 * - a MarkStock with occurred_at.
 *
 * If only_feed_rows is set, only adjustments that came from a feed are ended. Set the flag if
 * `command` is a feed row that agreed with the recorded quantity. */
void ledger_supersede_pending(struct ledger *ledger, struct stock_slot *level, int64_t time_ms,
                              bool only_feed_rows, const struct ledger_command *command);

/* The data of a pending SetStock that is not in its command. */
struct approved_observation {
    int64_t time_ms;
    /* The position of the first history row that was written after the request. */
    struct row_link from;
    int64_t change;      /* as it was computed at the time of the request */
    bool has_difference; /* if false, the difference is computed again */
    int64_t difference;
};
/* Executes a SetStock (stock_commands.c). `approved` is NULL unless the command is a pending
 * adjustment that is being approved. */
void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct approved_observation *approved, struct ledger_result *result);
/* Sets the result's message to describe the state of its adjustment. If the adjustment was
 * rejected, `request` supplies the actor and the reason. */
void ledger_explain_adjustment(struct ledger *ledger, const struct request_record *request,
                               struct ledger_result *result);
/* Expires an adjustment, and subtracts its size from *bytes_left. If *bytes_left becomes negative,
 * the adjustment is left for the next log entry. */
void ledger_expire_adjustment(struct ledger *ledger, int64_t when_ms, struct bytes id,
                              int64_t *bytes_left);

/* Returns the time of the stock level's newest pending observation, or 0 if it has none. */
int64_t ledger_pending_observation_ms(struct ledger *ledger, struct stock_key level);

#endif
