/*
 * stock_walk.c - iterates over all stock levels, ordered by SKU and then by warehouse. Records are
 * copied in batches before they are visited, so that the visitor may call the store.
 *
 * A walk fails on a storage error or an invalid cursor.
 */
#include "history.h"

#include "base/codec.h"

enum { BATCH_LEVELS = 128 };

struct batch {
    struct buffer records; /* alternating keys and values */
    uint32_t count;
    bool has_more;
};

static bool copy_stock(void *context, struct bytes key, struct bytes value)
{
    struct batch *batch = context;
    batch->has_more = batch->count == BATCH_LEVELS;
    if (!batch->has_more) {
        write_bytes16(&batch->records, key);
        write_bytes16(&batch->records, value);
        batch->count++;
    }
    return !batch->has_more;
}

/* Visits a batch of records, and sets `next` to the smallest key after the last one visited.
 * Returns false on error. */
static bool visit_batch(struct stock_walk *walk, uint8_t list_type, const struct batch *batch,
                        struct buffer *next)
{
    struct reader in = reader_of(buffer_bytes(&batch->records));
    struct buffer cursor = {0};
    bool ok = true;
    while (ok && !walk->ended && reader_left(&in) > 0) {
        struct bytes key = read_bytes16(&in);
        struct bytes value = read_bytes16(&in);
        struct stock_record stock;
        struct stock_key level;
        buffer_clear(&cursor);
        write_u8(&cursor, list_type);
        buffer_append_bytes(&cursor, key);
        buffer_clear(next);
        buffer_append_bytes(next, key);
        write_u8(next, 0);
        ok = ledger_key_read_stock(key, &level)
                 ? stored_stock_decode(&walk->ledger->times, value, &stock, walk->error)
                 : ledger_contradiction(walk->error, "invalid stock level key");
        walk->ended = ok && !walk->visit(walk->context, level.sku, level.warehouse, &stock,
                                         buffer_bytes(&cursor));
    }
    buffer_free(&cursor);
    return ok;
}

/* A cursor is the list's type letter, followed by a stock key. Sets `next` to the smallest key
 * after that one, by appending a NUL. Returns false if the cursor is invalid. */
static bool read_cursor(uint8_t list_type, struct bytes cursor, struct buffer *next)
{
    struct stock_key level;
    if (cursor.len == 0) {
        return true;
    }
    buffer_append(next, cursor.data + 1, cursor.len - 1);
    bool is_key = ledger_key_read_stock(buffer_bytes(next), &level);
    write_u8(next, 0);
    return is_key && cursor.data[0] == list_type;
}

bool ledger_walk_stocks(struct stock_walk *walk, uint8_t list_type, struct bytes cursor)
{
    const struct ledger_store *store = &walk->ledger->store;
    struct batch batch = {.has_more = true};
    struct buffer next = {0};
    bool ok =
        read_cursor(list_type, cursor, &next) ||
        error_refuse(walk->error, ERROR_ARGUMENT,
                     "invalid page token for this list; omit it to start from the first page");
    while (ok && batch.has_more && !walk->ended) {
        buffer_clear(&batch.records);
        batch.count = 0;
        batch.has_more = false;
        ok = store->ops->scan(store->store, LEDGER_KIND_STOCK, buffer_bytes(&next),
                              bytes_of(NULL, 0), copy_stock, &batch, walk->error) &&
             visit_batch(walk, list_type, &batch, &next);
    }
    buffer_free(&batch.records);
    buffer_free(&next);
    return ok;
}
