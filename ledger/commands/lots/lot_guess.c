/*
 * lot_guess.c - see lot_guess.h.
 */
#include "commands/lots/lot_guess.h"

#include "ledger/lot.h"

static void set_guess(struct stock_observed *observed, int64_t units, int64_t margin)
{
    observed->guessed_units = units;
    observed->guess_margin = units != 0 ? clamp(margin, 0, LIMIT_QUANTITY) : 0;
    observed->guess_since_ms = units != 0 ? observed->guess_since_ms : 0;
}

void lot_guess_replace(struct stock_observed *observed, const struct observation *observation,
                       int64_t previous_basis_ms)
{
    /* If a feed repeats a guess, the missing arrival may precede the earlier feed too. */
    bool is_repeated = observation->guessed_units <= observed->guessed_units;
    if (!is_repeated) {
        observed->guess_since_ms = previous_basis_ms;
    }
    set_guess(observed, observation->guessed_units,
              observation->guess_margin + (is_repeated ? observed->guess_margin : 0));
}

int64_t lot_guess_revise(struct stock_observed *observed, const struct posting *posting,
                         const struct movement_plan *plan)
{
    const struct movement *movement = &plan->movement;
    if (observed->guessed_units == 0 || !movement->is_late ||
        movement->time_ms <= observed->guess_since_ms ||
        movement->time_ms > stock_basis_ms(&posting->stock->record)) {
        return 0;
    }
    struct lot_units change;
    int64_t unassigned = posting->change.on_hand;
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        unassigned -= change.quantity;
    }
    /* A departure widens the margin, so a backdated sale and its return cancel out. */
    int64_t withdrawn = clamp(unassigned - observed->guess_margin, 0, observed->guessed_units);
    set_guess(observed, observed->guessed_units - withdrawn, observed->guess_margin - unassigned);
    /* An approved adjustment that overrules the feed has already added its units. */
    return plan->effect.is_included ? withdrawn : 0;
}
