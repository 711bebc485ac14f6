/*
 * limits.h - limits the number of units that any command can create or destroy.
 *
 * If approvals are enabled, the setting largest_adjustment is the maximum for one command in one
 * stock level. Sales, returns and transfers only move units, and are exempt from that maximum.
 *
 * Moving units can still create or destroy stock, however. Units leave in a sale or shipment (the
 * "departure"), and enter in a return or receipt (the "arrival"). If only one of the two changes
 * the recorded quantity, the units are "unmatched". This happens because of observations, which are
 * reports of the quantity on hand, such as a stocktake or a SetStock. For example, a backdated sale
 * subtracts nothing if a stocktake already reflects it, but returning the sold units adds them.
 *
 * Units are not unmatched if they explain a difference that an observation found (see
 * limits_explained_units). Each stock level has an "allowance", which limits its total of unmatched
 * units. Each observation renews the allowance (struct stock_allowance).
 *
 * A command's effect is known only after it has made its postings, the individual changes of stock
 * levels. A command that may exceed a limit therefore runs under a guard (commands/guard.h). Each
 * posting reports its effect to the functions below. If a limit is exceeded, the guard rolls the
 * command back. The command then waits for approval or is refused. SetStock, AdjustStock and
 * PostCount know their effect beforehand, and check it themselves.
 */
#ifndef LEDGER_COMMANDS_STOCK_LIMITS_H
#define LEDGER_COMMANDS_STOCK_LIMITS_H

#include "commands/stock/movement.h"
#include "commands/stock/observation.h"

/* Returns whether the setting largest_adjustment applies to the effect of every command. This
 * requires that approvals are enabled. */
static inline bool ledger_limits_effects(const struct ledger *ledger)
{
    const struct ledger_settings *settings = &ledger->state.settings;
    return settings->larger_adjustments_wait != 0 && settings->largest_adjustment != 0 &&
           ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT);
}

/* Returns whether the command must be guarded because of the limits. While limits apply, that is
 * the default, so a command that is missing here is only slower. */
static inline bool ledger_may_exceed_limits(const struct ledger *ledger,
                                            const struct ledger_command *command)
{
    bool is_limited = ledger_limits_effects(ledger) || command->lacks_stock_role;
    switch (command->kind) {
    case LEDGER_RETURN_ORDER:
        return is_limited ||
               (command->hold_again.len != 0 && ledger_has(ledger, FEATURE_SIGNED_STOCK));
    case LEDGER_RESERVE:
    case LEDGER_CONFIRM:
    case LEDGER_EXTEND:
    case LEDGER_DEDUCT:
    case LEDGER_DEDUCT_NOW:
    case LEDGER_RELEASE:
        return is_limited && command->occurred_at_ms != 0;
    case LEDGER_SET_STOCK: /* checks the limit before it writes */
    case LEDGER_BATCH:     /* has its own savepoint, like a dry run */
        return false;
    default:
        return is_limited && !command->dry_run;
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
 * For example, a sale of 3 units that is reported late explains 3 units that a stocktake found
 * missing. `offset_change` is the part of the movement that the observation already includes, and
 * time_ms is when the movement occurred. */
int64_t limits_explained_units(const struct stock_record *stock, int64_t offset_change,
                               int64_t time_ms);
/* Subtracts `units` from the unexplained difference, so that no other movement can explain them
 * again. */
void limits_use_explanation(struct stock_record *stock, int64_t units);

/* Counts a movement against the limits, before the movement is written. Arrivals use arrival.h
 * instead. For a departure, the unmatched units are only recorded in posting->departure. They count
 * against the allowance when they arrive. */
void limits_count_movement(struct ledger *ledger, const struct posting *posting,
                           const struct movement_plan *plan);

/* Renews the allowance for a new observation. Call it before storing the new observation's times in
 * the stock level, because it reads the previous times. An observation that creates the stock level
 * leaves no difference to explain, because there was no earlier quantity. */
void limits_renew_allowance(struct stock_slot *level, const struct observation *observation);

#endif
