/*
 * store.h - the key-value interface through which the ledger stores its records. The ledger encodes
 * the records, and a store keeps their bytes by (kind, key).
 *
 * The kind is a separate argument so that a store can treat kinds differently. For example, a store
 * may cache hot stock levels in memory, and keep Bloom filters for the kinds that are looked up by
 * key.
 *
 * Contract: a get or scan sees every earlier put and remove. Nothing is durable until the store's
 * owner commits. The owner commits all changes of a log entry atomically with that entry's index
 * (storage/state_db.h).
 * Ownership: the bytes from get and scan are valid until the next call on the store. put copies its
 * arguments.
 * Threads: one at a time.
 * Errors: a store that cannot read or write sets the error and returns false or STORE_ERROR. The
 * caller must then stop the node.
 *
 * In the keys below, "index sub" is the position of a history row: a log index, and a sequence
 * number within that entry. NUL is a zero byte. A "tag" is a hash of an import id. Hold time is the
 * clock on which holds expire: ledger time minus the duration of outages. Retention time is the
 * clock that measures retention periods (records/time_record.h).
 */
#ifndef LEDGER_STORE_H
#define LEDGER_STORE_H

#include "base/bytes.h"
#include "base/error.h"

/* The byte that prefixes every key on disk. These values must never change, and 'A' is reserved for
 * the database. Each comment gives the rest of the key and, after a colon, the content. */
enum ledger_kind {
    LEDGER_KIND_META = 'M',      /* a name, such as "clock" or "digest" */
    LEDGER_KIND_STOCK = 'S',     /* sku NUL warehouse */
    LEDGER_KIND_ORDER = 'O',     /* order id */
    LEDGER_KIND_HISTORY = 'H',   /* sku NUL warehouse index sub */
    LEDGER_KIND_REQUEST = 'R',   /* request id, or a key of commands/shared_ids.h */
    LEDGER_KIND_EXPIRY = 'E',    /* expiry (hold time), order id: orders with an open line */
    LEDGER_KIND_PURGE = 'P',     /* retention time, kind, id: records to purge */
    LEDGER_KIND_NODE = 'N',      /* node id: its registered incarnation */
    LEDGER_KIND_WAREHOUSE = 'W', /* warehouse */
    LEDGER_KIND_TRANSFER = 'T',  /* transfer id: a transfer in transit */
    LEDGER_KIND_ARRIVALS = 'I',  /* sku NUL warehouse time: units expected at that time */
    LEDGER_KIND_DISABLED = 'D',  /* warehouse: marks it as disabled */
    LEDGER_KIND_CHANGES = 'C',   /* index sub: a record of the change feed's index */
    /* Two key forms. "count id" is a physical count. "NUL index sub sku" is a line of the count
     * that was opened at that position. */
    LEDGER_KIND_COUNT = 'Q',
    LEDGER_KIND_ADJUSTMENT = 'J', /* number: a pending adjustment */
    LEDGER_KIND_PENDING = 'j',    /* sku NUL warehouse number: index of pending adjustments */
    /* Two key forms. "tag" is an import, and "tag sku NUL warehouse" is what that import did to one
     * stock level (struct imported_level). */
    LEDGER_KIND_IMPORT = 'F',
    LEDGER_KIND_CUTOFF = 'f',     /* warehouse: the newest imports declared complete for it */
    LEDGER_KIND_BACKORDER = 'B',  /* sku NUL warehouse index sub: a backordered order line */
    LEDGER_KIND_TO_COVER = 'b',   /* sku NUL warehouse: has backorders and free units */
    LEDGER_KIND_ITEM = 'G',       /* sku: its name and barcode */
    LEDGER_KIND_ITEM_INDEX = 'g', /* term sku: the search index (item.h) */
    LEDGER_KIND_USER = 'U',       /* name */
    LEDGER_KIND_TOKEN = 'K',      /* token hash: the name of its user */
    LEDGER_KIND_QUOTAS = 'q',     /* sku NUL warehouse: its quotas */
    LEDGER_KIND_QUOTA_DUE = 'e',  /* time sku NUL warehouse: the next start or end of a quota */
    LEDGER_KIND_POOL = 'w',       /* name: its warehouses */

    LEDGER_KIND_PURCHASE_COUNTER = 'L', /* end time, key: the units of a purchase limit */
    LEDGER_KIND_CLOSED_TRANSFER = 't',  /* transfer id: the last closed transfer with that id */
    LEDGER_KIND_LOT = 'l',              /* sku NUL lot: its date and recall */
    LEDGER_KIND_LOT_TABLE = 'o',        /* sku NUL warehouse: its lots */
    LEDGER_KIND_EMPTY_LOT = 'r',        /* sku NUL warehouse lot: a lot that has run out */
    LEDGER_KIND_LOT_DUE = 'x',          /* time sku NUL warehouse: when to refresh its lots */
};

enum store_result { STORE_FOUND, STORE_ABSENT, STORE_ERROR };

/* Called for each record of a scan, in key order. Return false to stop. Must not call the store. */
typedef bool (*store_visit)(void *context, struct bytes key, struct bytes value);

struct store_ops {
    enum store_result (*get)(void *store, enum ledger_kind kind, struct bytes key,
                             struct bytes *value, struct error *error);
    bool (*put)(void *store, enum ledger_kind kind, struct bytes key, struct bytes value,
                struct error *error);
    bool (*remove)(void *store, enum ledger_kind kind, struct bytes key, struct error *error);
    /* Visits the records of the kind with from <= key < to. An empty `to` means no upper bound. */
    bool (*scan)(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                 store_visit visit, void *context, struct error *error);
    /* Like scan, but in descending key order. */
    bool (*scan_back)(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                      store_visit visit, void *context, struct error *error);
    /* Hints that a get of this key is likely soon. The key may be any bytes. The call must not
     * block or have a visible effect. NULL if the store does not prefetch. */
    void (*prefetch)(void *store, enum ledger_kind kind, struct bytes key);
    /* Like scan, but the visitor can skip ahead: it sets *seek to a later key within the bounds,
     * and returns false. The store empties *seek, and continues at that key. NULL if that is no
     * cheaper than a new scan. */
    bool (*scan_seeking)(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                         struct bytes *seek, store_visit visit, void *context, struct error *error);
};

struct ledger_store {
    const struct store_ops *ops;
    void *store;
};

#endif
