/*
 * observation.h - the rule for on_hand from ledger version 4 on: on_hand is the newest observation
 * plus the movements that occurred after it, in whatever order they are reported.
 *
 * SetStock, count lines and approvals each compute the difference between the observed and the
 * expected quantity (past.h), and book it here as a correction. docs/internals/observations.md
 * explains the design.
 */
#ifndef LEDGER_COMMANDS_STOCK_OBSERVATION_H
#define LEDGER_COMMANDS_STOCK_OBSERVATION_H

#include "commands/stock/past.h"
#include "commands/stock/posting.h"

struct observation {
    int64_t time_ms;
    int64_t net_of;
    int64_t difference; /* observed minus expected */
    bool is_feed;
    int64_t import; /* the import's tag, or 0 if there is no import */
};

static inline int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* Returns whether as_of or occurred_at is too far in the future to be treated as now. If so, sets
 * the result's message. */
bool ledger_has_future_time(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);

static inline int64_t command_net_of(const struct ledger_command *command)
{
    return (command->net_of_confirmed ? NET_OF_CONFIRMED : 0) |
           (command->net_of_unsellable ? NET_OF_UNSELLABLE : 0);
}

/* Returns time_ms, or the current ledger time if time_ms is 0 or in the future. */
static inline int64_t ledger_time_or_now(const struct ledger *ledger, int64_t time_ms)
{
    return time_ms != 0 && time_ms < ledger_now_ms(ledger) ? time_ms : ledger_now_ms(ledger);
}

/* Returns whether the stock level has a newer observation that supersedes this one. */
bool observation_is_stale(const struct observation *observation, const struct stock_record *stock);
/* Returns the change of on_hand. This is the observation's difference, limited so that on_hand does
 * not become negative. */
int64_t observation_correction(const struct observation *observation,
                               const struct stock_record *stock);
bool observation_overflows(const struct observation *observation, const struct stock_record *stock);
/* Posts the correction, creating the stock level if necessary, and ends the pending adjustments
 * that the observation supersedes. The amounts of `correction` are filled in here. */
void ledger_observe(struct ledger *ledger, const struct observation *observation,
                    struct posting correction);

/* Extends a correction to reduce the marked units (damaged, inspection) if they would exceed
 * on_hand. See base/quantities.h. */
void correction_fit_marks(struct posting *correction);

#endif
