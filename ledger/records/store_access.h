/*
 * store_access.h - reads and writes records. Each write also updates the digest, which is the sum
 * of the hashes of all records. While a savepoint is set, each write is recorded in the undo log.
 *
 * Errors are sticky: the first one is kept in ledger->error, and later calls do nothing (state.h).
 * Only ledger_load returns its error directly.
 */
#ifndef LEDGER_RECORDS_STORE_ACCESS_H
#define LEDGER_RECORDS_STORE_ACCESS_H

#include "state.h"

/* Returns whether the record exists. *value is valid until the next call on the store. */
bool ledger_get(struct ledger *ledger, const struct ledger_key *key, struct bytes *value);
/* Like ledger_get, but copies *value into the record cache, where it stays valid until the cache is
 * cleared. Sets *hash to the record's contribution to the digest. */
bool ledger_get_copy(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                     struct hash128 *hash);
/* Reads a record for a query or ledger_open. Sets *found, and returns false with `error` set if the
 * store fails. */
[[nodiscard]] bool ledger_load(struct ledger *ledger, const struct ledger_key *key,
                               struct bytes *value, bool *found, struct error *error);
/* Visits the records with from <= key < to. An empty `to` means no upper bound. */
void ledger_scan(struct ledger *ledger, enum ledger_kind kind, struct bytes from, struct bytes to,
                 store_visit visit, void *context);
/* Finds the first key with from <= key < to, among the records of the same kind as `from`. An empty
 * `to` means no upper bound. */
bool ledger_find_first_key(struct ledger *ledger, const struct ledger_key *from, struct bytes to,
                           struct ledger_key *found);
bool ledger_has_any(struct ledger *ledger, enum ledger_kind kind);

/* Writes a record. `before` is the hash of the record being replaced, or NULL if there is none. The
 * new hash is stored in `after` unless that is NULL. */
void ledger_put(struct ledger *ledger, const struct ledger_key *key, const struct hash128 *before,
                struct bytes value, struct hash128 *after);
/* Like ledger_put, for a record that was not loaded. Reads the old record first to get its hash. */
void ledger_overwrite(struct ledger *ledger, const struct ledger_key *key, struct bytes value);
void ledger_remove(struct ledger *ledger, const struct ledger_key *key, struct hash128 before);
/* These functions write and remove an index row. An index row is a record that has all its
 * information in its key. */
void ledger_put_row(struct ledger *ledger, const struct ledger_key *key);
void ledger_remove_row(struct ledger *ledger, const struct ledger_key *key);
/* Schedules a record to be purged at when_ms (due.c). That time is on the clock of
 * ledger_retention_now_ms. */
void ledger_schedule_purge(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                           int64_t when_ms);
/* Like ledger_schedule_purge, but stores `value` in the purge row (purge_row.h). */
void ledger_schedule_purge_with(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                                int64_t when_ms, struct bytes value);
/* Clears and returns the shared buffer for encoding a record. */
struct buffer *ledger_encode_buffer(struct ledger *ledger);

/* Returns a record's contribution to the digest. */
static inline struct hash128 ledger_record_hash(const struct ledger_key *key, struct bytes value)
{
    return hash128_of_pair(bytes_of(key->data, key->len), value);
}
/* Returns whether a META record is included in the digest. All META records that the ledger writes
 * are included, except the digest itself. */
bool ledger_meta_in_digest(struct bytes name);
void ledger_store_digest(struct ledger *ledger);

/* ledger_set_savepoint starts an undo log. ledger_release_savepoint keeps the changes made since
 * then, and ledger_roll_back reverts them. */
void ledger_set_savepoint(struct ledger *ledger);
void ledger_release_savepoint(struct ledger *ledger);
void ledger_roll_back(struct ledger *ledger);

#endif
