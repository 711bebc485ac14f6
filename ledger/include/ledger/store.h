/*
 * store.h - what the ledger asks of whatever keeps its records. The ledger decides and encodes; a
 * store keeps bytes by (kind, key).
 *
 * The kind of a record is part of the interface, not hidden in the key, so that a store may treat
 * kinds differently (one keeps the stocks that orders ask for in memory, and has filters for those
 * kinds that are asked for by key) without the ledger knowing.
 *
 * Contract: a get or a scan sees every put and remove made before it. Nothing is durable before the
 * store's owner commits; the owner commits all changes of one log entry together with that entry's
 * index, or none (storage/state_db.h). Ownership: what get and scan show is valid until the next
 * call on the store; put copies. Threads: one at a time. Errors: a store that can't read or write
 * returns false / STORE_ERROR with the reason; the caller must stop the node.
 */
#ifndef LEDGER_STORE_H
#define LEDGER_STORE_H

#include "base/bytes.h"
#include "base/error.h"

/* The kind byte that stands in front of every key on disk: forever. 'A' is the database's own. */
enum ledger_kind {
    LEDGER_KIND_META = 'M',       /* a name: clock, digest */
    LEDGER_KIND_STOCK = 'S',      /* sku NUL warehouse */
    LEDGER_KIND_ORDER = 'O',      /* order id */
    LEDGER_KIND_HISTORY = 'H',    /* sku NUL warehouse index sub */
    LEDGER_KIND_REQUEST = 'R',    /* request id, or a key of commands/shared_ids.h */
    LEDGER_KIND_EXPIRY = 'E',     /* expiry (hold time), order id: orders with an open line */
    LEDGER_KIND_PURGE = 'P',      /* when (ledger time), kind, id: records that end by age */
    LEDGER_KIND_NODE = 'N',       /* node id: its registered incarnation */
    LEDGER_KIND_WAREHOUSE = 'W',  /* warehouse */
    LEDGER_KIND_TRANSFER = 'T',   /* transfer id: what is on its way */
    LEDGER_KIND_ARRIVALS = 'I',   /* sku NUL warehouse, when: units that are expected then */
    LEDGER_KIND_DISABLED = 'D',   /* warehouse: it takes no new holds */
    LEDGER_KIND_CHANGES = 'C',    /* index sub: whose the history rows up to this one are */
    LEDGER_KIND_COUNT = 'Q',      /* count id: a stocktaking; NUL index sub sku: a line */
    LEDGER_KIND_ADJUSTMENT = 'J', /* number: what waits for a second person */
    LEDGER_KIND_PENDING = 'j',    /* sku NUL warehouse number: the pending adjustments of a stock */
    LEDGER_KIND_IMPORT = 'F',    /* tag: an import; tag sku NUL warehouse: what it did to a stock */
    LEDGER_KIND_BACKORDER = 'B', /* sku NUL warehouse index sub: order lines that wait for units */
    LEDGER_KIND_TO_COVER = 'b',  /* sku NUL warehouse: stocks that have units for those */
    LEDGER_KIND_ITEM = 'G',      /* sku: its name and barcode */
    LEDGER_KIND_ITEM_INDEX = 'g', /* term sku: for the search (item.h) */
    LEDGER_KIND_USER = 'U',       /* name */
    LEDGER_KIND_TOKEN = 'K',      /* a token's hash: whose it is */

    LEDGER_KIND_CLOSED_TRANSFER = 't', /* transfer id: the last one that was closed */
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
    /* All records of the kind with from <= key, and key < to unless `to` is empty. */
    bool (*scan)(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                 store_visit visit, void *context, struct error *error);
    /* The same records, the last one first. */
    bool (*scan_back)(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                      store_visit visit, void *context, struct error *error);
    /* A get of this key is likely to come soon; any bytes may stand in it. Changes nothing that a
     * call shows, and waits for nothing. NULL: the store gains nothing by knowing. */
    void (*expect)(void *store, enum ledger_kind kind, struct bytes key);
};

struct ledger_store {
    const struct store_ops *ops;
    void *store;
};

#endif
