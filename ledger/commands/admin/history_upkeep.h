/*
 * history_upkeep.h - background maintenance of the stock history. There are two tasks:
 * - The backfill (old_changes.c) adds the history rows of ledger version 1 to the change feed,
 *   which lists the rows of all stock levels in log order.
 * - Trimming (trim_history.c) purges expired rows.
 */
#ifndef LEDGER_COMMANDS_ADMIN_HISTORY_UPKEEP_H
#define LEDGER_COMMANDS_ADMIN_HISTORY_UPKEEP_H

#include "state.h"

/* Starts the backfill of the change feed with the existing history rows. Called when the ledger is
 * raised from version 1. */
void ledger_start_backfill(struct ledger *ledger);
/* Adds the next batch of old rows to the change feed, if a batch is due. */
void ledger_continue_backfill(struct ledger *ledger);

void history_progress_encode(struct buffer *out, const struct history_progress *progress);
[[nodiscard]] bool history_progress_decode(struct bytes value, struct history_progress *progress,
                                           struct error *error);
/* Loads ledger->history_progress, which records how far both tasks have advanced. The settings must
 * already be loaded. */
[[nodiscard]] bool ledger_load_trimmed(struct ledger *ledger, struct error *error);
/* Stores ledger->history_progress. */
void ledger_save_trimmed(struct ledger *ledger);
/* Purges up to max_rows expired history rows. Each change-feed record lists several rows, which
 * must be purged together. If the oldest record alone lists more than max_rows, all its rows are
 * still purged. */
void ledger_trim_history(struct ledger *ledger, uint32_t max_rows);

#endif
