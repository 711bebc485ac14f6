/*
 * shared_ids.c - the records of secondary requests. A request is secondary if another user has
 * already used its id for a different command. A secondary request has two records. The hashes in
 * their keys are in hexadecimal.
 * - The result, under the key: 0xff, hash of the id, 'u', hash of the user (the owner).
 * - An alias that names the owner, under the key: 0xff, hash of the id, 'f', hash of the command's
 *   fields.
 */
#include "shared_ids.h"

#include <inttypes.h>
#include <stdio.h>

#include "records/store_access.h"

#define SECONDARY_KEY_MARK "\xff"

enum {
    PREFIX_BYTES = 1 + 32, /* SECONDARY_KEY_MARK and the hash of the id */
    RESULT_KEY_BYTES = PREFIX_BYTES + 1 + 16,
    ALIAS_KEY_BYTES = PREFIX_BYTES + 1 + 32,
};

/* ---- keys ---- */

uint64_t shared_id_owner(struct bytes user)
{
    /* Never 0, which means "no owner". */
    return hash128_of(user).low | 1;
}

static void make_prefix(char prefix[PREFIX_BYTES + 1], struct bytes request_id)
{
    struct hash128 hash = hash128_of(request_id);
    snprintf(prefix, PREFIX_BYTES + 1, SECONDARY_KEY_MARK "%016" PRIx64 "%016" PRIx64, hash.high,
             hash.low);
}

static void make_result_key(struct ledger_key *key, const char *prefix, uint64_t owner)
{
    char text[RESULT_KEY_BYTES + 1];
    memcpy(text, prefix, PREFIX_BYTES);
    snprintf(text + PREFIX_BYTES, sizeof text - PREFIX_BYTES, "u%016" PRIx64, owner);
    ledger_key_request(key, bytes_of(text, RESULT_KEY_BYTES));
}

static void make_alias_key(struct ledger_key *key, const char *prefix, struct hash128 fields)
{
    char text[ALIAS_KEY_BYTES + 1];
    memcpy(text, prefix, PREFIX_BYTES);
    snprintf(text + PREFIX_BYTES, sizeof text - PREFIX_BYTES, "f%016" PRIx64 "%016" PRIx64,
             fields.high, fields.low);
    ledger_key_request(key, bytes_of(text, ALIAS_KEY_BYTES));
}

void shared_id_result_key(struct ledger_key *key, struct bytes request_id, uint64_t owner)
{
    char prefix[PREFIX_BYTES + 1];
    make_prefix(prefix, request_id);
    make_result_key(key, prefix, owner);
}

bool shared_id_is_result(struct bytes key)
{
    return key.len == RESULT_KEY_BYTES &&
           bytes_begin_with(key, BYTES_LITERAL(SECONDARY_KEY_MARK)) &&
           key.data[PREFIX_BYTES] == 'u';
}

bool shared_id_is_alias(struct bytes key)
{
    return key.len == ALIAS_KEY_BYTES && bytes_begin_with(key, BYTES_LITERAL(SECONDARY_KEY_MARK)) &&
           key.data[PREFIX_BYTES] == 'f';
}

void shared_id_other_key(struct ledger_key *other, struct bytes key,
                         const struct request_record *record)
{
    if (shared_id_is_result(key)) {
        make_alias_key(other, (const char *)key.data, record->fields);
    } else {
        make_result_key(other, (const char *)key.data, record->owner);
    }
}

/* ---- records ---- */

bool shared_id_find_adjustment(struct ledger_store store, uint64_t number,
                               const struct adjustment_record *adjustment, struct ledger_key *key,
                               struct error *error)
{
    struct request_record request;
    struct failed_lines failed_lines = {0};
    struct bytes value;
    /* A decoding error is not reported here. `key` then falls back to the first request with this
     * id, and the caller reports that the first request does not match the adjustment. */
    struct error unreadable;
    shared_id_result_key(key, adjustment->request_id, shared_id_owner(adjustment->actor));
    enum store_result result =
        store.ops->get(store.store, LEDGER_KIND_REQUEST, ledger_key_bytes(key), &value, error);
    if (result != STORE_FOUND ||
        !request_record_decode(value, &request, &failed_lines, &unreadable) ||
        request.adjustment != number) {
        ledger_key_request(key, adjustment->request_id);
    }
    failed_lines_free(&failed_lines);
    return result != STORE_ERROR;
}

static bool find_any(void *found, struct bytes, struct bytes)
{
    *(bool *)found = true;
    return false;
}

void ledger_look_for_shared_ids(struct ledger *ledger)
{
    if (!ledger->has_looked_for_shared_ids &&
        ledger_version(ledger) >= LEDGER_VERSION_REQUEST_OWNERS) {
        ledger_scan(ledger, LEDGER_KIND_REQUEST, BYTES_LITERAL(SECONDARY_KEY_MARK),
                    bytes_of(NULL, 0), find_any, &ledger->may_have_shared_ids);
    }
    ledger->has_looked_for_shared_ids = true;
}

static bool load(struct ledger *ledger, const struct ledger_key *key, struct request_record *record)
{
    struct bytes value;
    return ledger_get(ledger, key, &value) &&
           stored_request_decode(&ledger->times, value, record, &ledger->failed, &ledger->error);
}

bool ledger_load_shared_request(struct ledger *ledger, struct bytes request_id,
                                struct hash128 fields, uint64_t owner,
                                struct request_record *record)
{
    char prefix[PREFIX_BYTES + 1];
    struct ledger_key key;
    make_prefix(prefix, request_id);
    make_alias_key(&key, prefix, fields);
    bool has_alias = load(ledger, &key, record);
    if (!has_alias && owner == 0) {
        return false;
    }
    /* An alias means that a request with these fields exists, and names its owner. If there is no
     * alias, look for a request that `owner` sent with the same id but different fields. */
    make_result_key(&key, prefix, has_alias ? record->owner : owner);
    bool found = load(ledger, &key, record);
    if (has_alias && !found) {
        ledger_inconsistent(ledger, "the alias of request %.*s has no result", (int)request_id.len,
                            (const char *)request_id.data);
    }
    return found;
}

/* Encodes the alias of a result. It contains only the members of the result that never change. */
static struct bytes encode_alias(struct ledger *ledger, const struct request_record *result)
{
    const struct request_record alias = {.fields = result->fields,
                                         .owner = result->owner,
                                         .purge_ms = result->purge_ms,
                                         .verdict = LEDGER_OK};
    struct buffer *value = ledger_encode_buffer(ledger);
    request_record_encode(value, &alias);
    return buffer_bytes(value);
}

void ledger_put_alias(struct ledger *ledger, struct bytes key, const struct request_record *result)
{
    struct ledger_key alias;
    shared_id_other_key(&alias, key, result);
    ledger->may_have_shared_ids = true;
    ledger_put(ledger, &alias, NULL, encode_alias(ledger, result), NULL);
}

void ledger_remove_alias(struct ledger *ledger, struct bytes key,
                         const struct request_record *result)
{
    struct ledger_key alias;
    shared_id_other_key(&alias, key, result);
    ledger_remove(ledger, &alias, ledger_record_hash(&alias, encode_alias(ledger, result)));
}
