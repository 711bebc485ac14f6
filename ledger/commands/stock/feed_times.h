/*
 * feed_times.h - tells reports when an undo withdraws a feed row that changed nothing.
 *
 * Such a feed row has no history row. Reports learn its time from later rows, and date the offsets
 * of late movements at it. If it is undone after a later observation, the undo's row must name that
 * time, unless another observation with the same time remains. The flags IMPORTED_NAMED and
 * IMPORTED_CONFIRMED track this from ledger version 8 on. They affect no quantity.
 */
#ifndef LEDGER_COMMANDS_STOCK_FEED_TIMES_H
#define LEDGER_COMMANDS_STOCK_FEED_TIMES_H

#include "commands/stock/imports.h"
#include "numbers.h"

/* Returns the time of the import's last feed row, or 0 if it has none. */
static inline int64_t imported_feed_ms(const struct imported_level *imported)
{
    return imported->observed_ms != 0 ? imported->observed_ms : imported->as_of_ms;
}

/* Returns whether the observation before the feed row has the same time. */
static inline bool imported_repeats_time(const struct imported_level *imported)
{
    return larger(imported->before.basis_ms, imported->before.time_ms) ==
           imported_feed_ms(imported);
}

/* Updates the flags of the import that `observation` follows. `level` is the state before it. */
void ledger_note_next_observation(struct ledger *ledger, const struct stock_slot *level,
                                  const struct observation *observation);

/* Updates the flags of the import whose observation an undo's row names. `tag` is the undone
 * import, and `level` is the state after the undo. */
void ledger_note_undo_row(struct ledger *ledger, int64_t tag, const struct stock_slot *level);

/* Takes note that the import with this tag and level record is undone. Returns the time at which no
 * observation remains although a row names an unchanged feed row there, or 0. */
int64_t ledger_release_feed_time(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                                 const struct imported_level *imported);

#endif
