/*
 * limits.h - limits on the effect of a command, whichever command it is.
 *
 * With approvals on, largest_adjustment limits the units that one command creates or destroys in a
 * stock level. Sales, returns and transfers only move units, and are exempt.
 *
 * A departure and an arrival can still create or destroy stock, if only one of the two changes the
 * recorded quantity. For example, a backdated sale changes nothing if an observation (a count or a
 * SetStock) already includes it, but its return adds units. Such units are "unmatched".
 *
 * If an observation found a difference and a late movement accounts for it, the units of that
 * movement do not count as unmatched. Each stock level has a cumulative allowance for unmatched
 * units, and each observation renews it (struct stock_allowance).
 *
 * The effect is known only once the postings are made. A command that may exceed a limit therefore
 * runs under a guard, which can roll it back (commands/guard.h). Its postings count their effect
 * here, and if one exceeds a limit, the command is rolled back, and then waits for approval or is
 * refused. SetStock, AdjustStock and PostCount know their size beforehand, and test it in their own
 * checks.
 */
#ifndef LEDGER_COMMANDS_STOCK_LIMITS_H
#define LEDGER_COMMANDS_STOCK_LIMITS_H

#include "commands/stock/movement.h"
#include "commands/stock/observation.h"

/* Returns whether largest_adjustment applies to the effect of every command. This requires that
 * approvals are enabled. */
static inline bool ledger_limits_effects(const struct ledger *ledger)
{
    const struct ledger_settings *settings = &ledger->state.settings;
    return settings->larger_adjustments_wait != 0 && settings->largest_adjustment != 0 &&
           ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT);
}

/* Returns whether the command's postings may exceed a limit. */
static inline bool ledger_may_exceed_limits(const struct ledger *ledger,
                                            const struct ledger_command *command)
{
    bool is_limited = ledger_limits_effects(ledger) || command->lacks_stock_role;
    switch (command->kind) {
    case LEDGER_RETURN_ORDER:
        return is_limited ||
               (command->hold_again.len != 0 && ledger_has(ledger, FEATURE_SIGNED_STOCK));
    case LEDGER_CANCEL:
    case LEDGER_MARK_STOCK:
    case LEDGER_TRANSFER:
    case LEDGER_RECEIVE_TRANSFER:
    case LEDGER_CANCEL_TRANSFER:
        return is_limited;
    case LEDGER_UNDO_IMPORT:
        return is_limited && !command->dry_run;
    default:
        return is_limited && command->occurred_at_ms != 0;
    }
}

/* Makes a command that exceeded a limit wait for approval, or refuses it (limit_excess.c). */
void limits_wait_or_refuse(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result);

/* Makes the current command fail because of `change` in the stock level. If this is called several
 * times, the largest change is reported. `allowed` is the number of units that would have been
 * accepted. */
void limits_note_excess(struct ledger *ledger, enum excess_kind kind, struct stock_key level,
                        int64_t change, int64_t allowed);
/* Counts units that the command creates (a positive change) or destroys in the stock level. */
void limits_count_adjustment(struct ledger *ledger, const struct ledger_command *command,
                             struct stock_key level, int64_t change);

/* Returns how many unmatched units the command may still book in the stock level, or INT64_MAX if
 * there is no limit. */
int64_t limits_allowance_left(const struct ledger *ledger, const struct ledger_command *command,
                              const struct stock_record *stock);
/* Counts unmatched units that raise or lower the stock level. The caller saves the stock level. */
void limits_count_unmatched(struct ledger *ledger, const struct ledger_command *command,
                            struct stock_slot *level, int64_t change);
/* Returns how many units of a late movement account for the difference that an observation found.
 * For example, a sale of 3 units that is reported late explains 3 units that a count found missing.
 * `offset_change` is the part of the movement that the observation already includes, and time_ms is
 * when the movement occurred. */
int64_t limits_explained_units(const struct stock_record *stock, int64_t offset_change,
                               int64_t time_ms);
/* Subtracts `units` from the unexplained difference, so that no other movement can explain them
 * again. */
void limits_use_explanation(struct stock_record *stock, int64_t units);

/* Counts a movement other than an arrival (arrival.h), before it is written. The unmatched units of
 * a departure are not limited yet. They are added to posting->departure, and count on arrival. */
void limits_count_movement(struct ledger *ledger, const struct posting *posting,
                           const struct movement_plan *plan);

/* Renews the allowance for a new observation. Call it while the stock level still has the times of
 * its previous observation. An observation that creates the stock level leaves no difference to
 * explain, because there was no earlier quantity. */
void limits_renew_allowance(struct stock_slot *level, const struct observation *observation);

#endif
