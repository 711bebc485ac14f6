/*
 * lot_guess.h - the guess that units which were observed without a lot are omitted blocked lots.
 *
 * The units may instead be an arrival that has not been reported yet. Its report then withdraws the
 * guess, and the blocked units are added to the observed figure after all.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_GUESS_H
#define LEDGER_COMMANDS_LOTS_LOT_GUESS_H

#include "commands/stock/movement.h"
#include "commands/stock/observation.h"

/* Stores the guess, if any, of an observation that becomes the basis of on_hand. */
void lot_guess_replace(struct stock_observed *observed, const struct observation *observation,
                       int64_t previous_basis_ms);
/* Applies a movement to the guess in `observed`. Returns the units to add to the quantity. */
int64_t lot_guess_revise(struct stock_observed *observed, const struct posting *posting,
                         const struct movement_plan *plan);

#endif
