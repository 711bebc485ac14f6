/*
 * history_upkeep.h - placing the history rows of ledger version 1 (old_changes.c), and purging old
 * rows (trim_history.c).
 */
#ifndef LEDGER_COMMANDS_ADMIN_HISTORY_UPKEEP_H
#define LEDGER_COMMANDS_ADMIN_HISTORY_UPKEEP_H

#include "state.h"

/* Version 2 begins: what rows there are have no place in the order of changes yet. */
void ledger_note_old_changes(struct ledger *ledger);
/* Some of them get theirs, if it is time. */
void ledger_place_old_changes(struct ledger *ledger);

void trimmed_record_encode(struct buffer *out, const struct trimmed_record *trimmed);
bool trimmed_record_decode(struct bytes value, struct trimmed_record *trimmed, struct error *error);
/* Reads ledger->trimmed; the settings must be there. */
bool ledger_load_trimmed(struct ledger *ledger, struct error *error);
void ledger_save_trimmed(struct ledger *ledger);
/* Removes rows that are too old: so many, or some more if a record of changes names more. */
void ledger_trim_history(struct ledger *ledger, uint32_t most_rows);

#endif
