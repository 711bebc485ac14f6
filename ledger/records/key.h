/*
 * key.h - builds and parses the keys of the ledger's records.
 *
 * Lists and sweeps visit records in the byte order of their keys. Numbers are therefore big-endian,
 * and a SKU is followed by a NUL, so that it sorts before any longer SKU that starts with it.
 * "index" is a log index, and "sub" numbers the history rows within that log entry. state.h defines
 * hold time and retention time.
 *
 *   META       one of the LEDGER_META_ names below
 *   STOCK      sku NUL warehouse u32
 *   ORDER      order id
 *   HISTORY    sku NUL warehouse u32, index u64, sub u32
 *   REQUEST    request id
 *   EXPIRY     expiry u64 (hold time), order id
 *   PURGE      due time u64 (retention time), kind u8 and id of the record to purge
 *   NODE       node id u64
 *   CHANGES    index u64, sub u32 of the last history row that the record lists
 *   WAREHOUSE, DISABLED, CUTOFF  warehouse u32
 *   TRANSFER, CLOSED_TRANSFER  transfer id
 *   ARRIVALS   sku NUL warehouse u32, expected time u64 (0 if unknown)
 *              For the part of those units that is in one lot: the same, followed by the lot.
 *   COUNT      count id
 *              For a count line: NUL, index u64 and sub u32 at which the count was opened, sku.
 *              All lines thus sort before all counts.
 *   ADJUSTMENT number u64
 *   PENDING    sku NUL warehouse u32, number u64 of a pending adjustment (ledger version 4)
 *   IMPORT     tag u64 (a hash of the import id)
 *              For a stock level of the import: tag u64, sku NUL warehouse u32.
 *   BACKORDER  the HISTORY key of the row that backordered the order line.
 *              The value is a format byte and the order id.
 *   TO_COVER   the STOCK key of a level that has units to allocate to backorders (cover.c)
 *   LOT        sku NUL lot
 *   EMPTY_LOT  the STOCK key, lot
 *   QUOTAS, LOT_TABLE  the STOCK key
 *   QUOTA_DUE, LOT_DUE  time u64 (ledger time), the STOCK key
 *   PURCHASE_COUNTER  end time u64, the limit's key
 *   POOL, USER name
 *   TOKEN      the token's hash, 64 hexadecimal digits
 *
 * EXPIRY, PURGE, DISABLED, TO_COVER, QUOTA_DUE and LOT_DUE records carry their information in the
 * key. Their value is `ledger_row_mark`, except for the purge rows described in purge_row.h.
 *
 * A key owns its bytes. Build it in its final location, because copying a key is slower than
 * building one. The arguments must not point into the key being built. Ids must have passed
 * ledger_id_check; their length is asserted.
 */
#ifndef LEDGER_KEY_H
#define LEDGER_KEY_H

#include "base/limits.h"
#include "ledger/record.h"
#include "ledger/store.h"

struct ledger_key {
    uint16_t len;
    /* The kind byte, followed by the key. The ARRIVALS keys of lots are the longest. */
    uint8_t data[1 + LIMIT_ID_BYTES + 1 + 4 + 8 + LIMIT_LOT_BYTES];
};

/* Special values of a LOT_DUE row's time. A row with the time 0 or 1 is due at once. It covers a
 * range, from the row's stock level to the last stock level of the SKU or of the ledger. Real times
 * begin at LOT_DUE_FIRST_TIME_MS. */
enum {
    LOT_DUE_REST_OF_SKU = 0,    /* a lot was recalled, unblocked or given another date */
    LOT_DUE_REST_OF_LEDGER = 1, /* ledger time was set back */
    LOT_DUE_FIRST_TIME_MS = 2,
};

/* The names of META records. */
#define LEDGER_META_CLOCK    "clock"
#define LEDGER_META_DIGEST   "digest"
#define LEDGER_META_SETTINGS "settings" /* exists once a setting has been changed */
/* Exists once history has been purged, or migrated from ledger version 1. */
#define LEDGER_META_HISTORY     "history"
#define LEDGER_META_USERS       "users"       /* exists once a user has been created */
#define LEDGER_META_TIME        "time"        /* exists from ledger version 5 on */
#define LEDGER_META_ADJUSTMENTS "adjustments" /* exists once an adjustment has needed approval */

/* Each of the following builders fills in `key` and returns it. */
struct ledger_key *ledger_key_meta(struct ledger_key *key, const char *name);
struct ledger_key *ledger_key_stock(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_order(struct ledger_key *key, struct bytes order_id);
struct ledger_key *ledger_key_history(struct ledger_key *key, struct stock_key level,
                                      uint64_t index, uint32_t sub);
/* These functions build the lower and upper bounds of a stock level's history rows. */
struct ledger_key *ledger_key_history_begin(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_history_end(struct ledger_key *key, struct stock_key level);
/* Builds a key from raw bytes, such as a key read from the store. An empty key sorts before all
 * others of its kind. */
struct ledger_key *ledger_key_of(struct ledger_key *key, enum ledger_kind kind, struct bytes bytes);
struct ledger_key *ledger_key_request(struct ledger_key *key, struct bytes request_id);
struct ledger_key *ledger_key_expiry(struct ledger_key *key, int64_t expires_hold_ms,
                                     struct bytes order_id);
struct ledger_key *ledger_key_purge(struct ledger_key *key, int64_t when_ms, enum ledger_kind kind,
                                    struct bytes id);
/* Builds the lower bound of the rows that are due at or after when_ms. The keys of `kind` must
 * start with a time. */
struct ledger_key *ledger_key_due_from(struct ledger_key *key, enum ledger_kind kind,
                                       int64_t when_ms);
struct ledger_key *ledger_key_node(struct ledger_key *key, uint64_t node_id);
struct ledger_key *ledger_key_changes(struct ledger_key *key, uint64_t index, uint32_t sub);
struct ledger_key *ledger_key_transfer(struct ledger_key *key, struct bytes transfer_id);
struct ledger_key *ledger_key_arrivals(struct ledger_key *key, struct stock_key level,
                                       int64_t expected_ms);
struct ledger_key *ledger_key_lot_arrivals(struct ledger_key *key, struct stock_key level,
                                           int64_t expected_ms, struct bytes lot);
/* These functions build the lower and upper bounds of a SKU's keys across all warehouses. The keys
 * of `kind` must start with a SKU. */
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
/* Builds the IMPORT key for one stock level of an import. */
struct ledger_key *ledger_key_imported(struct ledger_key *key, int64_t tag, struct stock_key level);
/* Builds the lower bound of an import's stock levels, or the upper bound if `after` is true. */
struct ledger_key *ledger_key_imported_bound(struct ledger_key *key, int64_t tag, bool after);
bool ledger_key_read_imported(struct bytes key, int64_t *tag, struct stock_key *level);
struct ledger_key *ledger_key_count(struct ledger_key *key, struct bytes count_id);
/* Builds the key of a count line. An empty SKU gives the lower bound of the count's lines, and
 * ledger_key_count_end gives the upper bound. */
struct ledger_key *ledger_key_count_line(struct ledger_key *key, const struct count_record *count,
                                         struct bytes sku);
struct ledger_key *ledger_key_count_end(struct ledger_key *key, const struct count_record *count);
bool ledger_key_read_count_line(struct bytes key, struct bytes *sku);
/* Builds the key of an entry in a stock level's backorder queue. Index 0 gives the lower bound of
 * the queue, and UINT64_MAX the upper bound. */
struct ledger_key *ledger_key_backorder(struct ledger_key *key, struct stock_key level,
                                        uint64_t index, uint32_t sub);
struct ledger_key *ledger_key_quotas(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_quota_due(struct ledger_key *key, int64_t when_ms,
                                        struct stock_key level);
struct ledger_key *ledger_key_lot(struct ledger_key *key, struct bytes sku, struct bytes lot);
struct ledger_key *ledger_key_lot_table(struct ledger_key *key, struct stock_key level);
struct ledger_key *ledger_key_empty_lot(struct ledger_key *key, struct stock_key level,
                                        struct bytes lot);
struct ledger_key *ledger_key_lot_due(struct ledger_key *key, int64_t when_ms,
                                      struct stock_key level);
bool ledger_key_read_lot(struct bytes key, struct bytes *sku, struct bytes *lot);
/* Parses a QUOTA_DUE or LOT_DUE key. */
bool ledger_key_read_level_due(struct bytes key, int64_t *when_ms, struct stock_key *level);
struct ledger_key *ledger_key_purchase_counter(struct ledger_key *key, int64_t until_ms,
                                               struct bytes limit_key);
bool ledger_key_is_purchase_counter(struct bytes key);
struct ledger_key *ledger_key_to_cover(struct ledger_key *key, struct stock_key level);
/* `kind` is LEDGER_KIND_WAREHOUSE, LEDGER_KIND_DISABLED or LEDGER_KIND_CUTOFF. */
struct ledger_key *ledger_key_warehouse(struct ledger_key *key, enum ledger_kind kind,
                                        uint32_t warehouse);
bool ledger_key_read_warehouse(struct bytes key, uint32_t *warehouse);
bool ledger_key_read_node(struct bytes key, uint64_t *node_id);

static inline enum ledger_kind ledger_key_kind(const struct ledger_key *key)
{
    return (enum ledger_kind)key->data[0];
}

/* Returns the key without its kind byte, which is the form that the store expects. */
static inline struct bytes ledger_key_bytes(const struct ledger_key *key)
{
    return bytes_of(key->data + 1, (size_t)key->len - 1);
}

/* The placeholder value stored for records whose key holds all their information. Its single byte
 * is the format version. */
static const uint8_t ledger_row_mark[1] = {1};

/* The ledger_key_read_ functions parse a key, and return false if it is malformed. The ids that
 * they return point into `key`. */
bool ledger_key_read_stock(struct bytes key, struct stock_key *level);
bool ledger_key_read_history(struct bytes key, struct stock_key *level, uint64_t *index,
                             uint32_t *sub);
/* Sets *lot to the lot in the key. It is empty for the record that totals the arrivals of all
 * lots. */
bool ledger_key_read_arrivals(struct bytes key, struct stock_key *level, int64_t *expected_ms,
                              struct bytes *lot);
bool ledger_key_read_changes(struct bytes key, uint64_t *index, uint32_t *sub);
bool ledger_key_read_expiry(struct bytes key, int64_t *expires_hold_ms, struct bytes *order_id);
bool ledger_key_read_purge(struct bytes key, int64_t *when_ms, enum ledger_kind *kind,
                           struct bytes *id);

#endif
