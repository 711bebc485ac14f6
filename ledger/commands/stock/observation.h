/*
 * observation.h - applies observations to stock levels. An observation is a report of the units on
 * hand at a given time.
 *
 * From ledger version 4 on, on_hand is the newest observed quantity plus the movements (such as
 * sales and deliveries) that occurred after that observation. The order in which they are reported
 * does not matter.
 *
 * Observations come from SetStock, from the lines of a stock count, and from approvals. Each is
 * processed in three steps: measure the difference between the observed and the expected quantity
 * (past.h), plan the change, and book the change as a correction. docs/internals/observations.md
 * explains the design.
 *
 * A "net figure" is a reported quantity from which the sender has subtracted confirmed orders or
 * unsellable units. A "mark" is a counter of unsellable units, such as `damaged`. The part of a
 * mark that exceeds on_hand is "hidden" from readers.
 */
#ifndef LEDGER_COMMANDS_STOCK_OBSERVATION_H
#define LEDGER_COMMANDS_STOCK_OBSERVATION_H

#include "commands/stock/past.h"
#include "commands/stock/posting.h"
#include "commands/stock/signed_stock.h"
#include "numbers.h"

struct observation {
    int64_t time_ms;
    int64_t net_of; /* NET_OF flags: the kinds of units that the sender has subtracted */
    /* The sender subtracted only the orders that were confirmed by this time. The member is 0
     * unless that time is earlier than time_ms. */
    int64_t orders_until_ms;
    /* For a count line or a pending adjustment: the position of the first history row written after
     * the submission. For other observations, from.index is 0. */
    struct row_link from;
    bool is_feed;   /* it is a row of a stock feed from another system */
    int64_t import; /* the import's tag, or 0 if there is no import */
    bool is_by_lot;
    struct bytes lots; /* the lots that the report lists */
    bool is_approved;
    int64_t approved_change; /* the change that the approver saw */

    /* The results of measuring the observation. The new quantity is the current on_hand plus
     * `difference`, and may be negative. */
    int64_t difference; /* observed minus expected */
    int64_t found;      /* the units at time_ms, including those that a net figure leaves out */
    /* True if a reported 0 may stand for a negative figure, which many systems cannot report. This
     * applies if the figure is net of confirmed orders, and those orders exceed the expected
     * quantity. For example, with 3 units expected and 5 in confirmed orders, a 0 may mean -2. It
     * does not prove that the 2 missing units have arrived. */
    bool is_inconclusive;
    struct bytes lot_changes;   /* the encoded list of changes to individual lots */
    int64_t largest_lot_change; /* with its sign */
    int64_t blocked_change;     /* the change of the unmarked units in blocked lots */
    int64_t missing_lot_marks;  /* marked units that were not found in their lots */
    int64_t relabelled_units;   /* missing from blocked lots, and found outside them */
    /* The next three members are explained in struct stock_observed. */
    int64_t unnamed_units;
    int64_t omitted_units;
    int64_t overlap_units;
    /* Only for a figure that is net of unsellable units: */
    int64_t overlapping_marks; /* the marks at time_ms that may be in blocked lots */
    int64_t cleared_marks;     /* the expected marks minus those in the report */

    /* The results of ledger_plan_observation. */
    struct stock_quantities change;
    int64_t signed_change;          /* like change.on_hand, but includes changes below zero */
    bool changes_marks;             /* including hidden marks */
    int64_t marks_change;           /* the total change of all marks, including hidden ones */
    int64_t removed_marks;          /* units taken off the marks because too few units were found */
    struct stock_observed observed; /* with the new marks, but still the old times */
};

/* Returns whether the planned observation changes the stock level. */
static inline bool observation_changes(const struct observation *observation)
{
    return !quantities_are_zero(observation->change) || observation->signed_change != 0 ||
           observation->changes_marks || observation->lot_changes.len != 0;
}

/* Sets `lots` and is_by_lot. An observation is by lot if it lists any lots, or if `by_lot` is set
 * and the stock level tracks lots. */
static inline void observation_set_lots(struct observation *observation,
                                        const struct stock_record *stock, bool by_lot,
                                        struct bytes lots)
{
    observation->is_by_lot = lots.len != 0 || (by_lot && stock->has_lots != 0);
    observation->lots = lots;
}

/* Returns the change that decides whether approval is needed. This is the change of the total
 * quantity or of a single lot, whichever has the larger magnitude. */
static inline int64_t observation_size(const struct observation *observation)
{
    return larger_magnitude(observation->signed_change, observation->largest_lot_change);
}

/* Returns whether as_of or occurred_at is too far in the future to be treated as now. If so, sets
 * the result's message. */
bool ledger_has_future_time(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result);

static inline int64_t command_net_of(const struct ledger_command *command)
{
    return (command->net_of_confirmed ? NET_OF_CONFIRMED : 0) |
           (command->net_of_backordered ? NET_OF_CONFIRMED | NET_OF_BACKORDERED : 0) |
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

/* Compares a SetStock with the expected quantity, and stores the results in `observation`. Returns
 * NULL, or a message that explains why the expected quantity cannot be determined. */
const char *ledger_measure_observation(struct ledger *ledger, struct stock_slot *level,
                                       const struct ledger_command *command,
                                       struct observation *observation);
/* Computes the changes to book, and stores them in `observation`. The observation must have been
 * measured, and observation_overflows must be false. */
void ledger_plan_observation(struct ledger *ledger, const struct stock_slot *level,
                             const struct ledger_command *command, struct observation *observation);
/* Guards against an observation that is dated between a backdated sale and its return. Normally the
 * two cancel out. But such an observation is taken to include the sale already, so only the return
 * changes on_hand, which creates units. Returns a refusal message if too many units would be
 * created, and NULL otherwise. No sender is exempt from this check. */
const char *ledger_check_later_returns(struct ledger *ledger, const struct stock_slot *level,
                                       const struct observation *observation);
/* Posts the planned correction, creating the stock level if necessary, and ends the pending
 * adjustments that the observation supersedes. The amounts of `correction` are filled in here. */
void ledger_observe(struct ledger *ledger, const struct observation *observation,
                    struct posting correction);
/* Records that a report dated time_ms was dropped because a newer one exists. If the newer report
 * is undone, the undo then lists the stock level as incomplete. */
void ledger_note_stale_report(struct ledger *ledger, struct stock_slot *level, int64_t time_ms);

/* Extends a correction to reduce the marks if they would exceed on_hand. This is the rule of ledger
 * version 4 (legacy_movement.c). */
void legacy_fit_marks(const struct stock_record *stock, struct stock_quantities *change);

#endif
