/*
 * key.h - the keys of the ledger's records. Byte order is the order of lists and sweeps: numbers
 * are big-endian, and the NUL after a SKU sorts below every byte that a longer SKU could have
 * there.
 *
 *   META     a name: those below
 *   STOCK    sku NUL warehouse u32
 *   ORDER    order id
 *   HISTORY  sku NUL warehouse u32, index u64, sub u32
 *   REQUEST  request id
 *   EXPIRY   expiry u64 (hold time), order id
 *   PURGE    when u64 (ledger time), kind of the record, its id
 *   NODE     node id u64
 *   CHANGES  index u64, sub u32 of the last row that is named
 *   WAREHOUSE, DISABLED  warehouse u32
 *   TRANSFER, CLOSED_TRANSFER  transfer id
 *   ARRIVALS sku NUL warehouse u32, expected u64 (0: nobody has said)
 *   COUNT    count id; its lines stand in front of all counts: NUL, index u64 and sub u32 of when
 *            it was opened, sku
 *   ADJUSTMENT number u64
 *   PENDING  sku NUL warehouse u32, number u64: an adjustment of ledger version 4 that is pending
 *   IMPORT   tag u64; followed by its levels: tag u64, sku NUL warehouse u32
 *   BACKORDER as HISTORY, of the row by which an order's line began to wait for the stock; the
 *            value is a format byte and the order's id
 *   TO_COVER as STOCK: it has units for those who wait (cover.c)
 *   USER     name
 *   TOKEN    its hash, 64 hexadecimal digits
 *
 * Rows of expiry, purge, disabled warehouses and TO_COVER say all in their keys; their value is the
 * one byte below.
 *
 * Ownership: a key holds its bytes. It is made where it will stay, for to copy one takes longer
 * than to make it; what it is made of must not view it. Ids must have passed ledger_id_check:
 * asserted.
 */
#ifndef LEDGER_KEY_H
#define LEDGER_KEY_H

#include "base/limits.h"
#include "ledger/record.h"
#include "ledger/store.h"

struct ledger_key {
    uint16_t len;
    /* the kind, then the key; a history key is the longest */
    uint8_t data[1 + LIMIT_ID_BYTES + 1 + 4 + 8 + 4];
};

/* The names of META records. */
#define LEDGER_META_CLOCK       "clock"
#define LEDGER_META_DIGEST      "digest"
#define LEDGER_META_SETTINGS    "settings" /* once somebody has changed them */
#define LEDGER_META_HISTORY     "history" /* once some of it has ended, or has come from version 1 */
#define LEDGER_META_USERS       "users"   /* once there was one */
#define LEDGER_META_TIME        "time"    /* from ledger version 5 on */
#define LEDGER_META_ADJUSTMENTS "adjustments" /* once one has waited for a second person */

/* All return the key that they are given. */
struct ledger_key *ledger_key_meta(struct ledger_key *key, const char *name);
struct ledger_key *ledger_key_stock(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_order(struct ledger_key *key, struct bytes order_id);
struct ledger_key *ledger_key_history(struct ledger_key *key, struct stock_key level,
                                      uint64_t index, uint32_t sub);
/* Where the rows of one stock begin; after the last one. */
struct ledger_key *ledger_key_history_begin(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_history_end(struct ledger_key *key, struct stock_key level);
/* One that was read from the store, or an empty one, which is before all of its kind. */
struct ledger_key *ledger_key_of(struct ledger_key *key, enum ledger_kind kind, struct bytes bytes);
struct ledger_key *ledger_key_request(struct ledger_key *key, struct bytes request_id);
struct ledger_key *ledger_key_expiry(struct ledger_key *key, int64_t expires_hold_ms,
                                     struct bytes order_id);
struct ledger_key *ledger_key_purge(struct ledger_key *key, int64_t when_ms, enum ledger_kind kind,
                                    struct bytes id);
/* Where the rows of a kind that begin with a time begin to be of this time. */
struct ledger_key *ledger_key_due_from(struct ledger_key *key, enum ledger_kind kind,
                                       int64_t when_ms);
struct ledger_key *ledger_key_node(struct ledger_key *key, uint64_t node_id);
struct ledger_key *ledger_key_changes(struct ledger_key *key, uint64_t index, uint32_t sub);
struct ledger_key *ledger_key_transfer(struct ledger_key *key, struct bytes transfer_id);
struct ledger_key *ledger_key_arrivals(struct ledger_key *key, struct stock_key level,
                                       int64_t expected_ms);
/* Of a kind whose keys begin with a SKU: where those of this one begin, in whatever warehouse;
 * after the last one. */
struct ledger_key *ledger_key_sku_begin(struct ledger_key *key, enum ledger_kind kind,
                                        struct bytes sku);
struct ledger_key *ledger_key_sku_end(struct ledger_key *key, enum ledger_kind kind,
                                      struct bytes sku);
struct ledger_key *ledger_key_adjustment(struct ledger_key *key, uint64_t number);
bool ledger_key_read_adjustment(struct bytes key, uint64_t *number);
struct ledger_key *ledger_key_pending(struct ledger_key *key, struct stock_key level,
                                      uint64_t number);
bool ledger_key_read_pending(struct bytes key, uint64_t *number);
struct ledger_key *ledger_key_import(struct ledger_key *key, int64_t tag);
bool ledger_key_read_import(struct bytes key, int64_t *tag);
struct ledger_key *ledger_key_imported(struct ledger_key *key, int64_t tag, struct stock_key level);
/* Before the first of an import's levels, or after the last. */
struct ledger_key *ledger_key_imported_bound(struct ledger_key *key, int64_t tag, bool after);
bool ledger_key_read_imported(struct bytes key, int64_t *tag, struct stock_key *level);
struct ledger_key *ledger_key_count(struct ledger_key *key, struct bytes count_id);
/* An empty SKU: where the count's lines begin; after all of them. */
struct ledger_key *ledger_key_count_line(struct ledger_key *key, const struct count_record *count,
                                         struct bytes sku);
struct ledger_key *ledger_key_count_end(struct ledger_key *key, const struct count_record *count);
bool ledger_key_read_count_line(struct bytes key, struct bytes *sku);
/* A place among those that wait for the stock; where these begin is at index 0, and no place is at
 * UINT64_MAX. */
struct ledger_key *ledger_key_waiting(struct ledger_key *key, struct stock_key level,
                                      uint64_t index, uint32_t sub);
struct ledger_key *ledger_key_to_cover(struct ledger_key *key, struct stock_key level);
/* LEDGER_KIND_WAREHOUSE or _DISABLED. */
struct ledger_key *ledger_key_warehouse(struct ledger_key *key, enum ledger_kind kind,
                                        uint32_t warehouse);
bool ledger_key_read_warehouse(struct bytes key, uint32_t *warehouse);
bool ledger_key_read_node(struct bytes key, uint64_t *node_id);

static inline enum ledger_kind ledger_key_kind(const struct ledger_key *key)
{
    return (enum ledger_kind)key->data[0];
}

/* What the store is asked for: the key without its kind. */
static inline struct bytes ledger_key_bytes(const struct ledger_key *key)
{
    return bytes_of(key->data + 1, (size_t)key->len - 1);
}

/* The value of expiry and purge rows: a format version and nothing else. */
static const uint8_t ledger_row_mark[1] = {1};

/* Keys taken apart again; false for bytes that are no such key. Ids view the key. */
bool ledger_key_read_stock(struct bytes key, struct stock_key *level);
bool ledger_key_read_history(struct bytes key, struct stock_key *level, uint64_t *index,
                             uint32_t *sub);
bool ledger_key_read_arrivals(struct bytes key, struct stock_key *level, int64_t *expected_ms);
bool ledger_key_read_changes(struct bytes key, uint64_t *index, uint32_t *sub);
bool ledger_key_read_expiry(struct bytes key, int64_t *expires_hold_ms, struct bytes *order_id);
bool ledger_key_read_purge(struct bytes key, int64_t *when_ms, enum ledger_kind *kind,
                           struct bytes *id);

#endif
