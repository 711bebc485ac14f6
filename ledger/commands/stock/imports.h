/*
 * imports.h - what an import changed, so that UndoImport (undo_import.c) can take it back.
 *
 * An import has one record, and one for each stock level that it touched, both under its tag. They
 * are purged order_retention after its first command. A stock level carries the tag of the import
 * that last observed it or set a policy, until something else does.
 */
#ifndef LEDGER_COMMANDS_STOCK_IMPORTS_H
#define LEDGER_COMMANDS_STOCK_IMPORTS_H

#include "commands/stock/observation.h"

struct import_slot {
    int64_t tag;
    bool found;
    struct hash128 hash; /* if found */
    struct import_record record;
    struct ledger_key next; /* record.next views it */
};

struct imported_level_slot {
    bool found;
    struct hash128 hash; /* if found */
    struct imported_level record;
};

/* A positive hash of the id; 0 for the empty id. */
int64_t import_tag(struct bytes import_id);

void ledger_load_import(struct ledger *ledger, int64_t tag, struct import_slot *import);
void ledger_save_import(struct ledger *ledger, struct import_slot *import);
/* The level's slot must be loaded: a stock level that does not exist has no such record. */
struct imported_level_slot ledger_load_imported(struct ledger *ledger, int64_t tag,
                                                const struct stock_slot *level);
/* Appends the import's next level records to `records`, each as a key (bytes16) and a value
 * (bytes32). Returns their number. */
uint32_t ledger_list_imported(struct ledger *ledger, const struct import_slot *import,
                              uint32_t count, struct buffer *records);
/* Makes the level record with this key the import's next one. */
void import_set_next(struct import_slot *import, struct bytes key);

/* The state of the command's import, without `next`; all 0 if there is none. */
struct import_record ledger_import_of(struct ledger *ledger, const struct ledger_command *command);
/* Call these before the command changes the stock level. `slot` is what the import has recorded of
 * it so far. The second one also updates its tags. */
void ledger_note_imported_stock(struct ledger *ledger, const struct ledger_command *command,
                                const struct stock_slot *level,
                                const struct observation *observation,
                                struct imported_level_slot slot);
void ledger_note_imported_policy(struct ledger *ledger, const struct ledger_command *command,
                                 struct stock_slot *level);

/* Updates a stored result for a retry of a command that has an import_id. */
void import_update_replay(const struct import_record *import, const struct ledger_command *command,
                          struct ledger_result *result);
/* Purges a part of an import. *bytes_left falls; below 0 the rest is left for the next entry. */
void ledger_purge_import(struct ledger *ledger, int64_t when_ms, struct bytes id,
                         int64_t *bytes_left);

#endif
