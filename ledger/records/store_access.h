/*
 * store_access.h - reading and writing records. Writes keep the digest and the undo log of a batch.
 * Errors are sticky (state.h), except those of ledger_load.
 */
#ifndef LEDGER_RECORDS_STORE_ACCESS_H
#define LEDGER_RECORDS_STORE_ACCESS_H

#include "state.h"

/* Returns whether the record exists. *value is valid until the next call on the store. */
bool ledger_get(struct ledger *ledger, const struct ledger_key *key, struct bytes *value);
/* The same for a slot: *value is a copy in the record cache, and *hash its share of the digest. */
bool ledger_get_copy(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                     struct hash128 *hash);
/* Like ledger_get, for queries and ledger_open. */
bool ledger_load(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                 bool *found, struct error *error);
/* Visits the records with from <= key < to; an empty `to` is the end. */
void ledger_scan(struct ledger *ledger, enum ledger_kind kind, struct bytes from, struct bytes to,
                 store_visit visit, void *context);
bool ledger_has_any(struct ledger *ledger, enum ledger_kind kind);

/* `before` is the hash of the record that is replaced, NULL if there is none. `after` may be NULL.
 */
void ledger_put(struct ledger *ledger, const struct ledger_key *key, const struct hash128 *before,
                struct bytes value, struct hash128 *after);
/* The same for a record that was not loaded: reads it first, to learn its hash. */
void ledger_overwrite(struct ledger *ledger, const struct ledger_key *key, struct bytes value);
void ledger_remove(struct ledger *ledger, const struct ledger_key *key, struct hash128 before);
/* Index rows: records that consist of their key. */
void ledger_put_row(struct ledger *ledger, const struct ledger_key *key);
void ledger_remove_row(struct ledger *ledger, const struct ledger_key *key);
/* Has a record purged at a retention time (due.c). */
void ledger_schedule_purge(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                           int64_t when_ms);
/* The same, with a value for the purge row (purge_row.h). */
void ledger_schedule_purge_with(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                                int64_t when_ms, struct bytes value);
/* The reused buffer for encoding a record, emptied. */
struct buffer *ledger_value(struct ledger *ledger);

/* What a record adds to the digest. */
struct hash128 ledger_record_hash(const struct ledger_key *key, struct bytes value);
/* Whether a META record counts in the digest: all that the ledger writes, except the digest. */
bool ledger_meta_in_digest(struct bytes name);
void ledger_store_digest(struct ledger *ledger);

/* Changes after ledger_begin_undo are kept by ledger_forget_undo, or reverted by ledger_undo. */
void ledger_begin_undo(struct ledger *ledger);
void ledger_forget_undo(struct ledger *ledger);
void ledger_undo(struct ledger *ledger);

#endif
