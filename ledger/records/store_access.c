/*
 * store_access.c - the only way from the rules to the store, so that the digest can't be forgotten.
 *
 * Invariant: ledger->digest = sum modulo 2^128 of hash(kind + key, value) over all records that
 * count (ledger_meta_in_digest has the exceptions). A put subtracts what was there and adds what is
 * there now; whoever changes a record has read it before and knows its hash, so keeping the digest
 * costs two short hashes and no read.
 */
#include <assert.h>

#include "base/codec.h"
#include "base/planted.h"
#include "machine.h"

bool ledger_load(struct ledger *ledger, const struct ledger_key *key, struct bytes *value,
                 bool *found, struct error *error)
{
    enum store_result result = ledger->store.ops->get(ledger->store.store, ledger_key_kind(key),
                                                      ledger_key_bytes(key), value, error);
    *found = result == STORE_FOUND;
    return result != STORE_ERROR;
}

struct hash128 ledger_record_hash(const struct ledger_key *key, struct bytes value)
{
    return hash128_of_pair(bytes_of(key->data, key->len), value);
}

/* ---- undoing ---- */

/* {key, found u8, value, all of that's length u32}, so that it can be read from the end. */
static bool note_before(struct ledger *ledger, const struct ledger_key *key, struct error *error)
{
    struct bytes value = {NULL, 0};
    bool found;
    if (!ledger_load(ledger, key, &value, &found, error)) {
        return false;
    }
    size_t from = ledger->undo.len;
    write_bytes16(&ledger->undo, bytes_of(key->data, key->len));
    write_u8(&ledger->undo, found);
    write_bytes32(&ledger->undo, found ? value : bytes_of(NULL, 0));
    write_u32(&ledger->undo, (uint32_t)(ledger->undo.len - from));
    return true;
}

void ledger_begin_undo(struct ledger *ledger)
{
    buffer_clear(&ledger->undo);
    ledger->keeps_undo = true;
    ledger->before.digest = ledger->digest;
    ledger->before.sub = ledger->sub;
    buffer_clear(&ledger->before.changes);
    buffer_append_bytes(&ledger->before.changes, buffer_bytes(&ledger->changes));
    ledger->before.changes_count = ledger->changes_count;
    ledger->before.changes_index = ledger->changes_index;
    ledger->before.has_disabled_warehouse = ledger->has_disabled_warehouse;
    ledger->before.settings = ledger->settings;
    ledger->before.request_floor = ledger->request_floor;
    ledger->before.users = ledger->users;
    ledger->before.moves = ledger->moves;
}

void ledger_forget_undo(struct ledger *ledger)
{
    ledger->keeps_undo = false;
}

static bool put_back(struct ledger *ledger, struct bytes note, struct error *error)
{
    const struct ledger_store *store = &ledger->store;
    struct reader in = reader_of(note);
    struct bytes key = read_bytes16(&in);
    bool found = read_u8(&in) != 0;
    struct bytes value = read_bytes32(&in);
    assert(!in.failed && key.data != NULL && key.len > 0); /* our own note */
    enum ledger_kind kind = (enum ledger_kind)key.data[0];
    key = bytes_of(key.data + 1, key.len - 1);
    return found ? store->ops->put(store->store, kind, key, value, error)
                 : store->ops->remove(store->store, kind, key, error);
}

bool ledger_undo(struct ledger *ledger, struct error *error)
{
    ledger->keeps_undo = false;
    for (size_t end = ledger->undo.len; end > 0;) {
        struct reader length = reader_of(bytes_of(ledger->undo.data + end - 4, 4));
        size_t note = read_u32(&length);
        end -= note + 4;
        if (!put_back(ledger, bytes_of(ledger->undo.data + end, note), error)) {
            return false;
        }
    }
    ledger->digest = ledger->before.digest;
    ledger->sub = ledger->before.sub;
    buffer_clear(&ledger->changes);
    buffer_append_bytes(&ledger->changes, buffer_bytes(&ledger->before.changes));
    ledger->changes_count = ledger->before.changes_count;
    ledger->changes_index = ledger->before.changes_index;
    ledger->has_disabled_warehouse = ledger->before.has_disabled_warehouse;
    ledger->settings = ledger->before.settings;
    ledger->request_floor = ledger->before.request_floor;
    ledger->users = ledger->before.users;
    ledger->moves = ledger->before.moves;
    return true;
}

/* ---- writing ---- */

bool ledger_put(struct ledger *ledger, const struct ledger_key *key, const struct hash128 *before,
                struct bytes value, struct hash128 *after, struct error *error)
{
    struct hash128 hash = ledger_record_hash(key, value);
    if ((ledger->keeps_undo && !note_before(ledger, key, error)) ||
        !ledger->store.ops->put(ledger->store.store, ledger_key_kind(key), ledger_key_bytes(key),
                                value, error)) {
        return false;
    }
    if (before != NULL && !PLANTED(DIGEST_KEEPS_REPLACED)) {
        ledger->digest = hash128_subtract(ledger->digest, *before);
    }
    ledger->digest = hash128_add(ledger->digest, hash);
    if (after != NULL) {
        *after = hash;
    }
    return true;
}

bool ledger_remove(struct ledger *ledger, const struct ledger_key *key, struct hash128 before,
                   struct error *error)
{
    if ((ledger->keeps_undo && !note_before(ledger, key, error)) ||
        !ledger->store.ops->remove(ledger->store.store, ledger_key_kind(key), ledger_key_bytes(key),
                                   error)) {
        return false;
    }
    ledger->digest = hash128_subtract(ledger->digest, before);
    return true;
}

static struct bytes row_mark(void)
{
    return bytes_of(ledger_row_mark, sizeof ledger_row_mark);
}

bool ledger_put_row(struct ledger *ledger, const struct ledger_key *key, struct error *error)
{
    return ledger_put(ledger, key, NULL, row_mark(), NULL, error);
}

bool ledger_remove_row(struct ledger *ledger, const struct ledger_key *key, struct error *error)
{
    return ledger_remove(ledger, key, ledger_record_hash(key, row_mark()), error);
}

struct buffer *ledger_value(struct ledger *ledger)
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
           bytes_equal(name, BYTES_LITERAL(LEDGER_META_USERS));
}
