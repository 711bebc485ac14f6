/*
 * allocation_lists.c - reads quotas and pools. A cursor is a letter that identifies the list,
 * followed by the key of the last record returned.
 */
#include "commands/stock/stock.h"
#include "ledger/allocation.h"
#include "records/store_access.h"

enum { BATCH_RECORDS = 128 };

/* Steps through the records of one kind. They are copied in batches, so the caller may read other
 * records between two steps. */
struct record_walk {
    struct ledger *ledger;
    enum ledger_kind kind;
    struct buffer from;  /* the smallest key that the next record can have */
    struct bytes end;    /* the upper bound of the keys; empty for none */
    struct buffer batch; /* length-prefixed keys and values */
    uint32_t batch_count;
    struct reader unread; /* the rest of the batch */
    /* The current record. Its cursor is the kind's letter followed by the key. */
    struct buffer cursor;
    struct bytes value;
};

static struct bytes key_of(struct bytes cursor)
{
    return bytes_of(cursor.data + 1, cursor.len - 1);
}

static void continue_after(struct record_walk *walk, struct bytes cursor)
{
    buffer_clear(&walk->from);
    buffer_append_bytes(&walk->from, key_of(cursor));
    /* Appending a NUL gives the smallest key after the cursor's key. */
    write_u8(&walk->from, 0);
}

/* Starts the walk after the cursor. Starts at `first` if the cursor is empty or lies before
 * `first`. */
static bool begin_walk(struct record_walk *walk, struct bytes first, struct bytes cursor,
                       struct error *error)
{
    bool is_valid = cursor.len >= 2 && cursor.len < sizeof((struct ledger_key *)0)->data &&
                    cursor.data[0] == walk->kind;
    if (cursor.len != 0 && !is_valid) {
        return error_refuse(
            error, ERROR_ARGUMENT,
            "invalid page token for this list; omit it to start from the first page");
    }
    if (is_valid && bytes_compare(key_of(cursor), first) >= 0) {
        continue_after(walk, cursor);
    } else {
        buffer_append_bytes(&walk->from, first);
    }
    return true;
}

static bool take_record(void *context, struct bytes key, struct bytes value)
{
    struct record_walk *walk = context;
    write_bytes16(&walk->batch, key);
    write_bytes32(&walk->batch, value);
    return ++walk->batch_count < BATCH_RECORDS;
}

static bool next_batch(struct record_walk *walk)
{
    bool was_last = walk->batch_count != 0 && walk->batch_count < BATCH_RECORDS;
    if (was_last ||
        (walk->end.len != 0 && bytes_compare(buffer_bytes(&walk->from), walk->end) >= 0)) {
        return false;
    }
    buffer_clear(&walk->batch);
    walk->batch_count = 0;
    ledger_scan(walk->ledger, walk->kind, buffer_bytes(&walk->from), walk->end, take_record, walk);
    walk->unread = reader_of(buffer_bytes(&walk->batch));
    return walk->batch_count != 0 && !ledger_failed(walk->ledger);
}

static bool next_record(struct record_walk *walk)
{
    if (reader_left(&walk->unread) == 0 && !next_batch(walk)) {
        return false;
    }
    buffer_clear(&walk->cursor);
    write_u8(&walk->cursor, (uint8_t)walk->kind);
    buffer_append_bytes(&walk->cursor, read_bytes16(&walk->unread));
    walk->value = read_bytes32(&walk->unread);
    continue_after(walk, buffer_bytes(&walk->cursor));
    return true;
}

static bool end_walk(struct record_walk *walk, struct error *error)
{
    buffer_free(&walk->from);
    buffer_free(&walk->cursor);
    buffer_free(&walk->batch);
    return ledger_take_error(walk->ledger, error);
}

static bool visit_quotas(const struct record_walk *walk, ledger_quota_visit visit, void *context)
{
    struct ledger *ledger = walk->ledger;
    struct bytes cursor = buffer_bytes(&walk->cursor);
    struct quota_table table;
    struct stock_slot stock;
    struct stock_key level;
    if (!ledger_key_read_stock(key_of(cursor), &level)) {
        ledger_inconsistent(ledger, "invalid quota key");
        return false;
    }
    ledger_read_stock(ledger, level, &stock);
    return !ledger_failed(ledger) && quota_table_decode(walk->value, &table, &ledger->error) &&
           visit(context, level, &stock.record, &table, cursor);
}

bool ledger_list_quotas(struct ledger *ledger, struct bytes sku, struct bytes cursor,
                        ledger_quota_visit visit, void *context, struct error *error)
{
    struct record_walk walk = {.ledger = ledger, .kind = LEDGER_KIND_QUOTAS};
    struct bytes first = {NULL, 0};
    struct ledger_key begin;
    struct ledger_key end;
    struct error why;
    if (sku.len != 0) {
        /* An invalid SKU has no quotas, so the list is empty. */
        if (!ledger_id_check("sku", sku, &why)) {
            return true;
        }
        first = ledger_key_bytes(ledger_key_sku_begin(&begin, walk.kind, sku));
        walk.end = ledger_key_bytes(ledger_key_sku_end(&end, walk.kind, sku));
    }
    if (!begin_walk(&walk, first, cursor, error)) {
        return false;
    }
    bool wants_more = true;
    while (wants_more && next_record(&walk)) {
        wants_more = visit_quotas(&walk, visit, context);
    }
    return end_walk(&walk, error);
}

bool ledger_list_pools(struct ledger *ledger, struct bytes cursor, ledger_pool_visit visit,
                       void *context, struct error *error)
{
    struct record_walk walk = {.ledger = ledger, .kind = LEDGER_KIND_POOL};
    if (!begin_walk(&walk, bytes_of(NULL, 0), cursor, error)) {
        return false;
    }
    bool wants_more = true;
    while (wants_more && next_record(&walk)) {
        struct bytes at = buffer_bytes(&walk.cursor);
        struct pool_record pool;
        wants_more = pool_record_decode(walk.value, &pool, &ledger->error) &&
                     visit(context, key_of(at), &pool, at);
    }
    return end_walk(&walk, error);
}

bool ledger_get_pool(struct ledger *ledger, struct bytes name, struct pool_record *pool,
                     bool *found, struct error *error)
{
    struct ledger_key key;
    struct bytes value;
    struct error why;
    *found = false;
    if (!ledger_id_check("pool", name, &why)) {
        return true;
    }
    return ledger_load(ledger, ledger_key_of(&key, LEDGER_KIND_POOL, name), &value, found, error) &&
           (!*found || pool_record_decode(value, pool, error));
}
