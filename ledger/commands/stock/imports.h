/*
 * imports.h - records the changes that an import makes, so that UndoImport (undo_import.c) can
 * reverse them.
 *
 * An import has one record of its own, and one "level record" for each stock level that it touched.
 * All are keyed by the import's tag, a hash of its id. The records are kept for the period in the
 * setting order_retention, counted from the import's first command.
 *
 * An observation is a report of a stock level's quantity, such as a SetStock. If the last
 * observation came from an import, the stock level stores that import's tag. Likewise, for each
 * policy (such as the safety stock), it stores the tag of the import that set the value.
 */
#ifndef LEDGER_COMMANDS_STOCK_IMPORTS_H
#define LEDGER_COMMANDS_STOCK_IMPORTS_H

#include "commands/stock/observation.h"

/* An import's own record, as loaded from the store. */
struct import_slot {
    int64_t tag;
    bool found;
    struct hash128 hash; /* valid if `found` */
    struct import_record record;
    struct ledger_key next;          /* storage for record.next */
    struct ledger_key largest_level; /* storage for record.largest_level */
};

/* A level record, as loaded from the store. */
struct imported_level_slot {
    bool found;
    struct hash128 hash; /* valid if `found` */
    struct imported_level record;
};

/*
 * Returns true if the import's only effect on the stock level was a feed row that changed nothing.
 * A feed row is a SetStock that has both an import_id and an as_of time.
 */
static inline bool imported_is_unchanged_feed_row(const struct imported_level *imported)
{
    return (imported->flags & ~(IMPORTED_REPLACED_RECORD | IMPORTED_NAMED | IMPORTED_CONFIRMED)) ==
           IMPORTED_STOCK;
}

/* Returns the import's tag, a positive hash of the id. Returns 0 for the empty id. */
int64_t import_tag(struct bytes import_id);

void ledger_load_import(struct ledger *ledger, int64_t tag, struct import_slot *import);
void ledger_save_import(struct ledger *ledger, struct import_slot *import);
/* Creates the import's record if there is none. */
void ledger_begin_import(struct ledger *ledger, int64_t tag);
/* Loads the import's level record for a stock level. `level` must be loaded, because the lookup is
 * skipped if the stock level does not exist. */
struct imported_level_slot ledger_load_imported(struct ledger *ledger, int64_t tag,
                                                const struct stock_slot *level);
/* Saves a level record, and creates the import's own record if necessary. Does nothing if the
 * import is being purged. */
void ledger_save_imported(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                          const struct imported_level_slot *slot);
/* Appends up to `count` level records to `records`, starting at the import's cursor (record.next).
 * Each key is written with write_bytes16, and each value with write_bytes32. Returns the number
 * appended. */
uint32_t ledger_list_imported(struct ledger *ledger, const struct import_slot *import,
                              uint32_t count, struct buffer *records);
/* Moves the import's cursor to the level record with this key. */
void import_set_next(struct import_slot *import, struct bytes key);

/* Returns the record of the command's import, with `next` and `largest_level` cleared. Returns a
 * zeroed record if there is no import. */
struct import_record ledger_import_of(struct ledger *ledger, const struct ledger_command *command);
/* These two functions record a stock level's previous state for undo. Call them before the command
 * changes the stock level. `slot` is the import's existing level record, if any.
 * ledger_note_imported_policy also updates the stock level's policy tags. */
void ledger_note_imported_stock(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level,
                                const struct observation *observation, bool revives,
                                struct imported_level_slot slot);
void ledger_note_imported_policy(struct ledger *ledger, const struct ledger_command *command,
                                 struct stock_slot *level);

/* Records that a SetStock of an import waits for approval, so that an undo finds it. */
void ledger_note_imported_pending(struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *level);

/*
 * Brings the stored result of a retried command up to date with its import. A retried UndoImport
 * gets the undo's current totals. Any other command gets the verdict IMPORT_UNDONE if the import
 * has been undone.
 */
void import_update_replay(const struct import_record *import, const struct ledger_command *command,
                          struct ledger_result *result);
/* Purges a batch of an import's records. `id` is the key of the import's own record, and when_ms is
 * its scheduled purge time. Subtracts the batch's size from the budget *bytes_left. A negative
 * *bytes_left means that records remain for the next log entry. */
void ledger_purge_import(struct ledger *ledger, int64_t when_ms, struct bytes id,
                         int64_t *bytes_left);

#endif
