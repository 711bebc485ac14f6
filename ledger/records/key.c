/*
 * key.c - builds and parses record keys. The parsers validate their input, because keys come from
 * disk.
 */
#include "key.h"

#include "ledger/record.h"

#include <assert.h>
#include <endian.h>

#include "base/codec.h"

static void key_begin(struct ledger_key *key, enum ledger_kind kind)
{
    key->data[0] = (uint8_t)kind;
    key->len = 1;
}

static void add_bytes(struct ledger_key *key, struct bytes part)
{
    assert(part.len <= sizeof key->data - key->len);
    if (part.len != 0) {
        memcpy(key->data + key->len, part.data, part.len);
    }
    key->len = (uint16_t)(key->len + part.len);
}

/* Appends the low `width` bytes (1 to 8) of `value`, big-endian. Callers pass a constant width, so
 * the copy compiles to one move. */
static inline void add_number(struct ledger_key *key, uint64_t value, size_t width)
{
    assert(width <= sizeof key->data - key->len);
    uint64_t big = htobe64(value << (8 * (sizeof value - width)));
    memcpy(key->data + key->len, &big, width);
    key->len = (uint16_t)(key->len + width);
}

static void add_stock(struct ledger_key *key, struct stock_key level)
{
    assert(level.sku.len >= 1 && level.sku.len <= LIMIT_ID_BYTES && level.warehouse != 0);
    add_bytes(key, level.sku);
    add_number(key, 0, 1);
    add_number(key, level.warehouse, 4);
}

struct ledger_key *ledger_key_of(struct ledger_key *key, enum ledger_kind kind, struct bytes bytes)
{
    key_begin(key, kind);
    add_bytes(key, bytes);
    return key;
}

struct ledger_key *ledger_key_meta(struct ledger_key *key, const char *name)
{
    key_begin(key, LEDGER_KIND_META);
    add_bytes(key, bytes_of_string(name));
    return key;
}

struct ledger_key *ledger_key_stock(struct ledger_key *key, struct stock_key level)
{
    key_begin(key, LEDGER_KIND_STOCK);
    add_stock(key, level);
    return key;
}

struct ledger_key *ledger_key_order(struct ledger_key *key, struct bytes order_id)
{
    key_begin(key, LEDGER_KIND_ORDER);
    add_bytes(key, order_id);
    return key;
}

struct ledger_key *ledger_key_history_begin(struct ledger_key *key, struct stock_key level)
{
    key_begin(key, LEDGER_KIND_HISTORY);
    add_stock(key, level);
    return key;
}

struct ledger_key *ledger_key_history_end(struct ledger_key *key, struct stock_key level)
{
    /* No log entry has this index, so the key sorts after every row of this stock level and before
     * the rows of the next one. */
    return ledger_key_history(key, level, UINT64_MAX, UINT32_MAX);
}

struct ledger_key *ledger_key_history(struct ledger_key *key, struct stock_key level,
                                      uint64_t index, uint32_t sub)
{
    ledger_key_history_begin(key, level);
    add_number(key, index, 8);
    add_number(key, sub, 4);
    return key;
}

struct ledger_key *ledger_key_request(struct ledger_key *key, struct bytes request_id)
{
    key_begin(key, LEDGER_KIND_REQUEST);
    add_bytes(key, request_id);
    return key;
}

struct ledger_key *ledger_key_due_from(struct ledger_key *key, enum ledger_kind kind,
                                       int64_t when_ms)
{
    assert(when_ms >= 0);
    key_begin(key, kind);
    add_number(key, (uint64_t)when_ms, 8);
    return key;
}

struct ledger_key *ledger_key_expiry(struct ledger_key *key, int64_t expires_hold_ms,
                                     struct bytes order_id)
{
    ledger_key_due_from(key, LEDGER_KIND_EXPIRY, expires_hold_ms);
    add_bytes(key, order_id);
    return key;
}

struct ledger_key *ledger_key_purge(struct ledger_key *key, int64_t when_ms, enum ledger_kind kind,
                                    struct bytes id)
{
    ledger_key_due_from(key, LEDGER_KIND_PURGE, when_ms);
    add_number(key, (uint64_t)kind, 1);
    add_bytes(key, id);
    return key;
}

struct ledger_key *ledger_key_node(struct ledger_key *key, uint64_t node_id)
{
    key_begin(key, LEDGER_KIND_NODE);
    add_number(key, node_id, 8);
    return key;
}

struct ledger_key *ledger_key_changes(struct ledger_key *key, uint64_t index, uint32_t sub)
{
    key_begin(key, LEDGER_KIND_CHANGES);
    add_number(key, index, 8);
    add_number(key, sub, 4);
    return key;
}

struct ledger_key *ledger_key_transfer(struct ledger_key *key, struct bytes transfer_id)
{
    key_begin(key, LEDGER_KIND_TRANSFER);
    add_bytes(key, transfer_id);
    return key;
}

struct ledger_key *ledger_key_arrivals(struct ledger_key *key, struct stock_key level,
                                       int64_t expected_ms)
{
    /* The history key has the same prefix, so build that and replace the kind. Calling key_begin
     * and add_stock from one more place would stop the compiler from inlining them in the other
     * builders. */
    ledger_key_history_begin(key, level);
    assert(expected_ms >= 0);
    key->data[0] = LEDGER_KIND_ARRIVALS;
    add_number(key, (uint64_t)expected_ms, 8);
    return key;
}

struct ledger_key *ledger_key_lot_arrivals(struct ledger_key *key, struct stock_key level,
                                           int64_t expected_ms, struct bytes lot)
{
    add_bytes(ledger_key_arrivals(key, level, expected_ms), lot);
    return key;
}

/* Builds a bound for the range of one SKU's keys. In each of those keys, the SKU is followed by a 0
 * byte. A `terminator` of 0 therefore gives the lower bound, and 1 gives the exclusive upper bound.
 * The keys of a longer SKU are outside this range, because a SKU contains no 0 byte. */
static struct ledger_key *sku_bound(struct ledger_key *key, enum ledger_kind kind, struct bytes sku,
                                    uint8_t terminator)
{
    key_begin(key, kind);
    assert(sku.len >= 1 && sku.len <= LIMIT_ID_BYTES);
    add_bytes(key, sku);
    add_number(key, terminator, 1);
    return key;
}

struct ledger_key *ledger_key_sku_begin(struct ledger_key *key, enum ledger_kind kind,
                                        struct bytes sku)
{
    return sku_bound(key, kind, sku, 0);
}

struct ledger_key *ledger_key_sku_end(struct ledger_key *key, enum ledger_kind kind,
                                      struct bytes sku)
{
    return sku_bound(key, kind, sku, 1);
}

struct ledger_key *ledger_key_adjustment(struct ledger_key *key, uint64_t number)
{
    key_begin(key, LEDGER_KIND_ADJUSTMENT);
    add_number(key, number, 8);
    return key;
}

struct ledger_key *ledger_key_pending(struct ledger_key *key, struct stock_key level,
                                      uint64_t number)
{
    ledger_key_history_begin(key, level);
    key->data[0] = LEDGER_KIND_PENDING;
    add_number(key, number, 8);
    return key;
}

struct ledger_key *ledger_key_import(struct ledger_key *key, int64_t tag)
{
    key_begin(key, LEDGER_KIND_IMPORT);
    add_number(key, (uint64_t)tag, 8);
    return key;
}

struct ledger_key *ledger_key_imported(struct ledger_key *key, int64_t tag, struct stock_key level)
{
    struct ledger_key stock;
    add_bytes(ledger_key_import(key, tag), ledger_key_bytes(ledger_key_stock(&stock, level)));
    return key;
}

/* Builds the lower bound of the keys of an import's stock levels, or the upper bound if `after` is
 * set. In those keys, a SKU follows the tag. A SKU is UTF-8 without NUL, so its first byte lies
 * strictly between 0 and 0xff. */
struct ledger_key *ledger_key_imported_bound(struct ledger_key *key, int64_t tag, bool after)
{
    add_number(ledger_key_import(key, tag), after ? UINT8_MAX : 0, 1);
    return key;
}

struct ledger_key *ledger_key_count(struct ledger_key *key, struct bytes count_id)
{
    key_begin(key, LEDGER_KIND_COUNT);
    add_bytes(key, count_id);
    return key;
}

struct ledger_key *ledger_key_count_line(struct ledger_key *key, const struct count_record *count,
                                         struct bytes sku)
{
    key_begin(key, LEDGER_KIND_COUNT);
    add_number(key, 0, 1);
    add_number(key, count->opened_index, 8);
    add_number(key, count->opened_sub, 4);
    add_bytes(key, sku);
    return key;
}

struct ledger_key *ledger_key_count_end(struct ledger_key *key, const struct count_record *count)
{
    struct count_record next = *count;
    /* The lines of a count are keyed by (opened_index, opened_sub), so they all sort before the
     * first key with the next opened_sub. */
    next.opened_sub++;
    return ledger_key_count_line(key, &next, bytes_of(NULL, 0));
}

struct ledger_key *ledger_key_backorder(struct ledger_key *key, struct stock_key level,
                                        uint64_t index, uint32_t sub)
{
    ledger_key_history(key, level, index, sub);
    key->data[0] = LEDGER_KIND_BACKORDER;
    return key;
}

struct ledger_key *ledger_key_quotas(struct ledger_key *key, struct stock_key level)
{
    key_begin(key, LEDGER_KIND_QUOTAS);
    add_stock(key, level);
    return key;
}

struct ledger_key *ledger_key_quota_due(struct ledger_key *key, int64_t when_ms,
                                        struct stock_key level)
{
    ledger_key_due_from(key, LEDGER_KIND_QUOTA_DUE, when_ms);
    add_stock(key, level);
    return key;
}

struct ledger_key *ledger_key_lot(struct ledger_key *key, struct bytes sku, struct bytes lot)
{
    add_bytes(ledger_key_sku_begin(key, LEDGER_KIND_LOT, sku), lot);
    return key;
}

struct ledger_key *ledger_key_lot_table(struct ledger_key *key, struct stock_key level)
{
    ledger_key_quotas(key, level)->data[0] = LEDGER_KIND_LOT_TABLE;
    return key;
}

struct ledger_key *ledger_key_empty_lot(struct ledger_key *key, struct stock_key level,
                                        struct bytes lot)
{
    ledger_key_quotas(key, level)->data[0] = LEDGER_KIND_EMPTY_LOT;
    add_bytes(key, lot);
    return key;
}

struct ledger_key *ledger_key_lot_due(struct ledger_key *key, int64_t when_ms,
                                      struct stock_key level)
{
    ledger_key_quota_due(key, when_ms, level)->data[0] = LEDGER_KIND_LOT_DUE;
    return key;
}

bool ledger_key_read_level_due(struct bytes key, int64_t *when_ms, struct stock_key *level)
{
    struct reader in = reader_of(key);
    uint64_t when = read_u64_be(&in);
    *when_ms = (int64_t)when;
    return !in.failed && when <= LIMIT_DUE_MS &&
           ledger_key_read_stock(read_raw(&in, reader_left(&in)), level);
}

struct ledger_key *ledger_key_purchase_counter(struct ledger_key *key, int64_t until_ms,
                                               struct bytes limit_key)
{
    ledger_key_due_from(key, LEDGER_KIND_PURCHASE_COUNTER, until_ms);
    add_bytes(key, limit_key);
    return key;
}

bool ledger_key_is_purchase_counter(struct bytes key)
{
    return key.len > sizeof(uint64_t) && key.len <= sizeof(uint64_t) + LIMIT_PURCHASE_KEY_BYTES;
}

struct ledger_key *ledger_key_to_cover(struct ledger_key *key, struct stock_key level)
{
    ledger_key_stock(key, level);
    key->data[0] = LEDGER_KIND_TO_COVER;
    return key;
}

struct ledger_key *ledger_key_warehouse(struct ledger_key *key, enum ledger_kind kind,
                                        uint32_t warehouse)
{
    key_begin(key, kind);
    assert(warehouse != 0);
    add_number(key, warehouse, 4);
    return key;
}

static bool valid_id(struct bytes id)
{
    return id.len >= 1 && id.len <= LIMIT_ID_BYTES && memchr(id.data, 0, id.len) == NULL;
}

/* Parses "sku NUL warehouse", which must be followed by exactly `tail` bytes. */
static bool read_stock_part(struct reader *in, size_t tail, struct stock_key *level)
{
    size_t fixed = 1 + 4 + tail;
    if (reader_left(in) <= fixed) {
        return false;
    }
    level->sku = read_raw(in, reader_left(in) - fixed);
    uint8_t nul = read_u8(in);
    level->warehouse = read_u32_be(in);
    return valid_id(level->sku) && nul == 0 && level->warehouse != 0;
}

bool ledger_key_read_stock(struct bytes key, struct stock_key *level)
{
    struct reader in = reader_of(key);
    return read_stock_part(&in, 0, level) && reader_finished(&in);
}

bool ledger_key_read_history(struct bytes key, struct stock_key *level, uint64_t *index,
                             uint32_t *sub)
{
    struct reader in = reader_of(key);
    if (!read_stock_part(&in, 8 + 4, level)) {
        return false;
    }
    *index = read_u64_be(&in);
    *sub = read_u32_be(&in);
    return reader_finished(&in);
}

bool ledger_key_read_arrivals(struct bytes key, struct stock_key *level, int64_t *expected_ms,
                              struct bytes *lot)
{
    struct reader in = reader_of(key);
    const uint8_t *nul = key.len != 0 ? memchr(key.data, 0, key.len) : NULL;
    size_t level_bytes = nul != NULL ? (size_t)(nul - key.data) + 1 + 4 : key.len;
    if (level_bytes + 8 > key.len || !read_stock_part(&in, key.len - level_bytes, level)) {
        return false;
    }
    uint64_t expected = read_u64_be(&in);
    *expected_ms = (int64_t)expected;
    *lot = read_raw(&in, reader_left(&in));
    return lot->len <= LIMIT_LOT_BYTES && expected <= LIMIT_TIME_MS;
}

bool ledger_key_read_node(struct bytes key, uint64_t *node_id)
{
    struct reader in = reader_of(key);
    *node_id = read_u64_be(&in);
    return reader_finished(&in);
}

/* An adjustment key has the same layout as a node key: one u64. */
bool ledger_key_read_adjustment(struct bytes key, uint64_t *number)
{
    return ledger_key_read_node(key, number) && *number != 0;
}

bool ledger_key_read_pending(struct bytes key, uint64_t *number)
{
    struct reader in = reader_of(key);
    struct stock_key level;
    return read_stock_part(&in, 8, &level) && ledger_key_read_adjustment(read_raw(&in, 8), number);
}

bool ledger_key_read_import(struct bytes key, int64_t *tag)
{
    struct reader in = reader_of(key);
    *tag = (int64_t)read_u64_be(&in);
    return reader_finished(&in) && *tag > 0;
}

bool ledger_key_read_imported(struct bytes key, int64_t *tag, struct stock_key *level)
{
    struct reader in = reader_of(key);
    return ledger_key_read_import(read_raw(&in, 8), tag) && read_stock_part(&in, 0, level);
}

bool ledger_key_read_changes(struct bytes key, uint64_t *index, uint32_t *sub)
{
    struct reader in = reader_of(key);
    *index = read_u64_be(&in);
    *sub = read_u32_be(&in);
    return reader_finished(&in);
}

bool ledger_key_read_count_line(struct bytes key, struct bytes *sku)
{
    struct reader in = reader_of(key);
    uint8_t nul = read_u8(&in);
    read_u64_be(&in);
    read_u32_be(&in);
    *sku = read_raw(&in, reader_left(&in));
    return reader_finished(&in) && nul == 0 && valid_id(*sku);
}

bool ledger_key_read_warehouse(struct bytes key, uint32_t *warehouse)
{
    struct reader in = reader_of(key);
    *warehouse = read_u32_be(&in);
    return reader_finished(&in) && *warehouse != 0;
}

bool ledger_key_read_expiry(struct bytes key, int64_t *expires_hold_ms, struct bytes *order_id)
{
    struct reader in = reader_of(key);
    uint64_t expires = read_u64_be(&in);
    *order_id = read_raw(&in, reader_left(&in));
    *expires_hold_ms = (int64_t)expires;
    return reader_finished(&in) && expires <= ORDER_CONFIRMED_ROWS_MS + LIMIT_TIME_MS &&
           valid_id(*order_id);
}

bool ledger_key_read_purge(struct bytes key, int64_t *when_ms, enum ledger_kind *kind,
                           struct bytes *id)
{
    struct reader in = reader_of(key);
    uint64_t when = read_u64_be(&in);
    *kind = (enum ledger_kind)read_u8(&in);
    *id = read_raw(&in, reader_left(&in));
    *when_ms = (int64_t)when;
    if (!reader_finished(&in) || when > LIMIT_DUE_MS) {
        return false;
    }
    if (*kind == LEDGER_KIND_PURCHASE_COUNTER) {
        return ledger_key_is_purchase_counter(*id);
    }
    uint64_t number;
    /* Adjustments and imports are identified by a nonzero u64, and the other kinds by a text id. */
    return *kind == LEDGER_KIND_ADJUSTMENT || *kind == LEDGER_KIND_IMPORT
               ? ledger_key_read_adjustment(*id, &number)
               : valid_id(*id) &&
                     (*kind == LEDGER_KIND_ORDER || *kind == LEDGER_KIND_REQUEST ||
                      *kind == LEDGER_KIND_COUNT || *kind == LEDGER_KIND_CLOSED_TRANSFER);
}

bool ledger_key_read_lot(struct bytes key, struct bytes *sku, struct bytes *lot)
{
    const uint8_t *nul = key.len != 0 ? memchr(key.data, 0, key.len) : NULL;
    if (nul == NULL) {
        return false;
    }
    *sku = bytes_of(key.data, (size_t)(nul - key.data));
    *lot = bytes_of(nul + 1, key.len - sku->len - 1);
    return valid_id(*sku) && valid_id(*lot) && lot->len <= LIMIT_LOT_BYTES;
}
