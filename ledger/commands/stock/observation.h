/*
 * observation.h - the rule for on_hand from ledger version 4 on: it is the newest observation plus
 * the movements that occurred after it, whatever the order of arrival.
 *
 * SetStock, count lines and approvals all work out a difference (past.h), and book it here as a
 * correction. docs/internals/observations.md explains the design.
 */
#ifndef LEDGER_COMMANDS_STOCK_OBSERVATION_H
#define LEDGER_COMMANDS_STOCK_OBSERVATION_H

#include "commands/stock/past.h"
#include "commands/stock/stock.h"

struct observation {
    int64_t time_ms;
    int64_t net_of;
    int64_t difference; /* observed minus expected */
    bool is_feed;
    int64_t import; /* its tag; 0: none */
};

/* Whether as_of or occurred_at is too far ahead to mean now. Then the result gets a message. */
bool ledger_has_future_time(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);

static inline int64_t command_net_of(const struct ledger_command *command)
{
    return (command->net_of_confirmed ? NET_OF_CONFIRMED : 0) |
           (command->net_of_unsellable ? NET_OF_UNSELLABLE : 0);
}

/* A time that a command gives, or now. */
static inline int64_t ledger_time_or_now(const struct ledger *ledger, int64_t time_ms)
{
    return time_ms != 0 && time_ms < ledger_now_ms(ledger) ? time_ms : ledger_now_ms(ledger);
}

/* Whether the stock level has a newer observation that supersedes this one. */
bool observation_is_stale(const struct observation *observation, const struct stock_record *stock);
/* The change of on_hand: the difference, unless the result would be negative. */
int64_t observation_correction(const struct observation *observation,
                               const struct stock_record *stock);
bool observation_overflows(const struct observation *observation, const struct stock_record *stock);
/* Books the correction, creating the stock level if necessary, and ends the pending adjustments
 * that the observation supersedes. `row` has the op, command and id of the history row. */
void ledger_observe(struct ledger *ledger, struct level level,
                    const struct observation *observation, struct stock_change row);

/* Completes a correction: if too few units remain, the marks shrink, damaged first. */
void correction_fit_marks(struct stock_change *correction, const struct stock_record *stock);

/* Books a movement that occurred before now; ledger_change_stock calls it. */
void ledger_book_late_movement(struct ledger *ledger, struct level level,
                               const struct stock_change *movement);
/* Whether the newest observation already reflects that so many units left at the command's
 * occurred_at. Then on_hand will not change, and the units need not be there. */
bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units);
/* Withdraws the line's refusal for lack of stock if that is so. */
void ledger_excuse_observed(const struct ledger *ledger, const struct ledger_command *command,
                            struct summed_line *line, const struct stock_slot *stock);

#endif
