/*
 * store_access.c - all writes by ledger commands go through this file, which keeps the digest up to
 * date.
 *
 * Invariant: ledger->state.digest is the sum, modulo 2^128, of hash(kind + key, value) over all
 * records. Of the META records, only those listed in ledger_meta_in_digest count. A put subtracts
 * the old record's hash and adds the new one. The caller has already read the old record and knows
 * its hash, so maintaining the digest costs two short hashes and no extra read.
 */
#include "records/store_access.h"

#include <assert.h>

#include "base/planted.h"

/* Returns NULL if the kind has no cache. */
static inline struct key_cache *key_cache_of(struct ledger *ledger, enum ledger_kind kind)
{
    if (kind == LEDGER_KIND_DISABLED) {
        return &ledger->disabled_keys;
    }
    return kind == LEDGER_KIND_PENDING ? &ledger->pending_keys : NULL;
}

/* ---- reading ---- */

bool ledger_get(struct ledger *ledger, const struct ledger_key *key, struct bytes *value)
{
    return !ledger_failed(ledger) &&
           ledger->store.ops->get(ledger->store.store, ledger_key_kind(key), ledger_key_bytes(key),
                                  value, &ledger->error) == STORE_FOUND;
}

bool ledger_get_copy(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                     struct hash128 *hash)
{
    if (!ledger_get(ledger, key, value)) {
        return false;
    }
    *value = record_cache_copy(&ledger->cache, *value);
    *hash = ledger_record_hash(key, *value);
    return true;
}

void ledger_scan(struct ledger *ledger, enum ledger_kind kind, struct bytes from, struct bytes to,
                 store_visit visit, void *context)
{
    if (ledger_failed(ledger)) {
        return;
    }
    struct key_cache *cache = key_cache_of(ledger, kind);
    if (cache != NULL) {
        if (key_cache_load(cache, ledger->store, kind, &ledger->error)) {
            key_cache_scan(cache, from, to, visit, context);
        }
    } else if (first_queue_of(kind) != QUEUE_NONE) {
        const struct queue_scan scan = {kind, from, to, visit, context};
        (void)queues_scan(&ledger->queues, ledger->store, &scan, &ledger->error);
    } else {
        ledger->store.ops->scan(ledger->store.store, kind, from, to, visit, context,
                                &ledger->error);
    }
}

bool ledger_load(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                 bool *found, struct error *error)
{
    enum store_result result = ledger->store.ops->get(ledger->store.store, ledger_key_kind(key),
                                                      ledger_key_bytes(key), value, error);
    *found = result == STORE_FOUND;
    return result != STORE_ERROR;
}

static bool find_any(void *context, struct bytes, struct bytes)
{
    *(bool *)context = true;
    return false;
}

bool ledger_has_any(struct ledger *ledger, enum ledger_kind kind)
{
    bool found = false;
    ledger_scan(ledger, kind, bytes_of(NULL, 0), bytes_of(NULL, 0), find_any, &found);
    return found;
}

static bool copy_key(void *context, struct bytes key, struct bytes)
{
    struct ledger_key *found = context;
    if (key.len < sizeof found->data) {
        ledger_key_of(found, ledger_key_kind(found), key);
    }
    return false;
}

bool ledger_find_first_key(struct ledger *ledger, const struct ledger_key *from, struct bytes to,
                           struct ledger_key *found)
{
    ledger_key_of(found, ledger_key_kind(from), bytes_of(NULL, 0));
    ledger_scan(ledger, ledger_key_kind(from), ledger_key_bytes(from), to, copy_key, found);
    return ledger_key_bytes(found).len != 0;
}

/* ---- changes of the store ---- */

static inline void put_record(struct ledger *ledger, enum ledger_kind kind, struct bytes key,
                              struct bytes value)
{
    struct key_cache *cache = key_cache_of(ledger, kind);
    if (cache != NULL) {
        key_cache_update(cache, key, true);
    } else if (first_queue_of(kind) != QUEUE_NONE) {
        queues_note_put(&ledger->queues, kind, key);
    } else if (kind == LEDGER_KIND_STOCK) {
        level_gap_note_put(&ledger->level_gap, key);
    }
    ledger->store.ops->put(ledger->store.store, kind, key, value, &ledger->error);
}

static inline void remove_record(struct ledger *ledger, enum ledger_kind kind, struct bytes key)
{
    struct key_cache *cache = key_cache_of(ledger, kind);
    if (cache != NULL) {
        key_cache_update(cache, key, false);
    }
    ledger->store.ops->remove(ledger->store.store, kind, key, &ledger->error);
}

/* ---- undo log ---- */

/* Appends the current state of a record to the undo log. An entry is: key, found u8, value, and the
 * length of those three as a u32. The trailing length lets the log be read backwards. */
static void log_old_value(struct ledger *ledger, const struct ledger_key *key)
{
    struct bytes value = {NULL, 0};
    bool found = ledger_get(ledger, key, &value);
    size_t from = ledger->undo.records.len;
    write_bytes16(&ledger->undo.records, bytes_of(key->data, key->len));
    write_u8(&ledger->undo.records, found);
    write_bytes32(&ledger->undo.records, found ? value : bytes_of(NULL, 0));
    write_u32(&ledger->undo.records, (uint32_t)(ledger->undo.records.len - from));
}

void ledger_set_savepoint(struct ledger *ledger)
{
    struct undo_log *undo = &ledger->undo;
    assert(!undo->is_open); /* the undo log does not nest */
    undo->is_open = true;
    undo->state = ledger->state;
    buffer_clear(&undo->records);
    buffer_clear(&undo->changes);
    buffer_append_bytes(&undo->changes, buffer_bytes(&ledger->changes));
}

void ledger_release_savepoint(struct ledger *ledger)
{
    ledger->undo.is_open = false;
}

static void restore_old_value(struct ledger *ledger, struct bytes entry)
{
    struct reader in = reader_of(entry);
    struct bytes key = read_bytes16(&in);
    bool found = read_u8(&in) != 0;
    struct bytes value = read_bytes32(&in);
    assert(!in.failed && key.data != NULL && key.len > 0); /* log_old_value wrote this entry */
    enum ledger_kind kind = (enum ledger_kind)key.data[0];
    key = bytes_of(key.data + 1, key.len - 1);
    if (kind == LEDGER_KIND_IMPORT) {
        ledger->cached_import.tag = 0;
    }
    if (found) {
        put_record(ledger, kind, key, value);
    } else {
        remove_record(ledger, kind, key);
    }
}

void ledger_roll_back(struct ledger *ledger)
{
    struct undo_log *undo = &ledger->undo;
    assert(undo->is_open);
    undo->is_open = false;
    /* Restore the newest entry first. Each entry ends with its length, as a u32. */
    for (size_t end = undo->records.len; end > 0 && !ledger_failed(ledger);) {
        struct reader length = reader_of(bytes_of(undo->records.data + end - 4, 4));
        size_t entry = read_u32(&length);
        end -= entry + 4;
        restore_old_value(ledger, bytes_of(undo->records.data + end, entry));
    }
    ledger->state = undo->state;
    buffer_clear(&ledger->changes);
    buffer_append_bytes(&ledger->changes, buffer_bytes(&undo->changes));
    record_cache_clear(&ledger->cache);
}

/* ---- writing ---- */

static inline bool begin_write(struct ledger *ledger, const struct ledger_key *key)
{
    if (ledger->undo.is_open) {
        log_old_value(ledger, key);
    }
    return !ledger_failed(ledger);
}

void ledger_put(struct ledger *ledger, const struct ledger_key *key, const struct hash128 *before,
                struct bytes value, struct hash128 *after)
{
    struct hash128 hash = ledger_record_hash(key, value);
    if (begin_write(ledger, key)) {
        put_record(ledger, ledger_key_kind(key), ledger_key_bytes(key), value);
    }
    if (before != NULL && !PLANTED(DIGEST_KEEPS_REPLACED)) {
        ledger->state.digest = hash128_subtract(ledger->state.digest, *before);
    }
    ledger->state.digest = hash128_add(ledger->state.digest, hash);
    if (after != NULL) {
        *after = hash;
    }
}

void ledger_overwrite(struct ledger *ledger, const struct ledger_key *key, struct bytes value)
{
    struct bytes old;
    bool found = ledger_get(ledger, key, &old);
    struct hash128 before = found ? ledger_record_hash(key, old) : (struct hash128){0};
    ledger_put(ledger, key, found ? &before : NULL, value, NULL);
}

void ledger_remove(struct ledger *ledger, const struct ledger_key *key, struct hash128 before)
{
    if (begin_write(ledger, key)) {
        remove_record(ledger, ledger_key_kind(key), ledger_key_bytes(key));
    }
    ledger->state.digest = hash128_subtract(ledger->state.digest, before);
}

/* Returns the constant value of an index row, whose information is all in its key. */
static struct bytes index_row_value(void)
{
    return bytes_of(ledger_row_mark, sizeof ledger_row_mark);
}

void ledger_put_row(struct ledger *ledger, const struct ledger_key *key)
{
    ledger_put(ledger, key, NULL, index_row_value(), NULL);
}

void ledger_remove_row(struct ledger *ledger, const struct ledger_key *key)
{
    ledger_remove(ledger, key, ledger_record_hash(key, index_row_value()));
}

void ledger_schedule_purge(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                           int64_t when_ms)
{
    ledger_schedule_purge_with(ledger, kind, id, when_ms, index_row_value());
}

void ledger_schedule_purge_with(struct ledger *ledger, enum ledger_kind kind, struct bytes id,
                                int64_t when_ms, struct bytes value)
{
    struct ledger_key key;
    ledger_key_purge(&key, when_ms, kind, id);
    if (when_ms < ledger->first_purge_ms) {
        ledger->first_purge_ms = when_ms;
    }
    ledger_put(ledger, &key, NULL, value, NULL);
}

/* The digest cannot include its own record, so this write bypasses ledger_put. */
void ledger_store_digest(struct ledger *ledger)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_DIGEST);
    struct buffer *value = ledger_encode_buffer(ledger);
    digest_record_encode(value, ledger->state.digest);
    if (!ledger_failed(ledger)) {
        ledger->store.ops->put(ledger->store.store, LEDGER_KIND_META, ledger_key_bytes(&key),
                               buffer_bytes(value), &ledger->error);
    }
}

struct buffer *ledger_encode_buffer(struct ledger *ledger)
{
    buffer_clear(&ledger->value);
    return &ledger->value;
}

bool ledger_meta_in_digest(struct bytes name)
{
    return bytes_equal(name, BYTES_LITERAL(LEDGER_META_CLOCK)) ||
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_SETTINGS)) ||
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_ADJUSTMENTS)) ||
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_HISTORY)) ||
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_TIME)) ||
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_USERS));
}
