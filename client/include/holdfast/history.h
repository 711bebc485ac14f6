/*
 * history.h - reads of the history, its sums and past stock levels. Reads are linearizable unless
 * options->consistency says otherwise. Do not include this file directly. Include holdfast.h, whose
 * rules for values, ownership and errors apply here too.
 */
#ifndef HF_HISTORY_H
#define HF_HISTORY_H

#include "client.h"
#include "stock.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The kind of a history row or change-feed event. The values match HistoryRow.Op in ledger.proto.
 * Those marked "events only" appear in the change feed (watch.h), but not in the history. */
typedef enum hf_history_op {
    HF_OP_SET = 1,
    HF_OP_ADJUST = 2,
    HF_OP_RESERVE = 3,
    HF_OP_DEDUCT = 4,
    HF_OP_RELEASE = 5,
    HF_OP_EXPIRE = 6,
    HF_OP_RETURN = 7,
    HF_OP_TRANSFER_OUT = 8,
    HF_OP_TRANSFER_IN = 9,
    HF_OP_COUNT = 10,
    HF_OP_LOW_STOCK = 20,     /* an alert: a row that changes no quantity */
    HF_OP_RECOVERED = 21,     /* an alert: the stock is no longer low */
    HF_OP_OVERCOMMITTED = 22, /* an alert: more units are reserved than are sellable */
    HF_OP_MADE_GOOD = 23,     /* an alert: no longer overcommitted */
    /* An order was refused for lack of stock. Recorded only if the ledger setting
     * reserve_failed_events is on. */
    HF_OP_RESERVE_FAILED = 24,
    HF_OP_REJECTED = 25,  /* a pending adjustment was rejected */
    HF_OP_EXPIRING = 30,  /* events only: a hold is about to expire */
    HF_OP_CONFIRM = 15,   /* reserved units were confirmed */
    HF_OP_MARK = 17,      /* units became damaged, in inspection or sellable */
    HF_OP_WRITE_OFF = 18, /* units were discarded */
    HF_OP_POLICY = 26,    /* the safety stock, low-stock threshold or backorder limit changed */
    HF_OP_RETIRE = 27,
    HF_OP_REVIVE = 28,        /* SetStock restored a retired SKU */
    HF_OP_CREATE = 29,        /* a shipment created the stock level at its destination */
    HF_OP_SOLD_OUT = 31,      /* events only: `available` fell to 0 */
    HF_OP_BACK_IN_STOCK = 32, /* events only */
    /* The next two values are used only as filters in hf_watch_options.ops. The matching events
     * arrive with `op` 0 and without a `change`. Their data is in
     * hf_event_message(event)->warehouse_change. */
    HF_OP_WAREHOUSE_DISABLED = 33,
    HF_OP_WAREHOUSE_ENABLED = 34,
    HF_OP_LOST = 35,  /* units in transit were written off */
    HF_OP_QUOTA = 36, /* a quota was set or removed, or it started or ended */
    /* Recorded after a correction, adjustment or write-off that is unusually large, as defined by
     * the settings unusual_units and unusual_percent. */
    HF_OP_UNUSUAL = 37,
    HF_OP_LOT = 38,          /* a date, a recall or a policy changed the state of lots */
    HF_OP_BLOCKED_SALE = 39, /* recorded after a forced sale of blocked lots */
    /* A correction is recorded in two cases:
     * - An import was undone.
     * - A movement was reported late, after a SetStock whose quantity already included that
     *   movement. The correction cancels out the movement, so that the units are not counted
     *   twice. */
    HF_OP_CORRECTION = 13,
    HF_OP_BACKORDER = 11, /* units were backordered */
    HF_OP_COVER = 12      /* backordered units arrived and were reserved */
} hf_history_op;

/* Returns a static name such as "RESERVE", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_history_op_name(hf_history_op op);

typedef struct hf_history_row {
    uint64_t log_index;
    uint32_t sub; /* position within the log entry */
    hf_history_op op;
    int64_t on_hand_change;
    int64_t on_hand_before;
    int64_t on_hand_after;
    int64_t reserved_change;
    int64_t reserved_before;
    int64_t reserved_after;
    const char *order_id;   /* unset strings are "" */
    const char *request_id; /* set only for commands that require a request id */
    int64_t time_ms;
    const char *actor;
    const char *reason;
    const char *remark;
    const char *trace_id;
} hf_history_row;

/* Additional fields of a history row. */
typedef struct hf_history_details {
    int64_t backordered_before; /* backordered units */
    int64_t backordered_after;
    int64_t low_stock_threshold; /* alerts: the threshold at the time of the alert */
    int64_t safety_stock;
    int64_t overcommitted; /* HF_OP_OVERCOMMITTED: units that are missing */
    /* HF_OP_RESERVE_FAILED: the quantity requested. HF_OP_REJECTED: the signed change. */
    int64_t requested;
    int64_t available;        /* alerts, HF_OP_RESERVE_FAILED: the quantity available at the time */
    uint32_t other_warehouse; /* immediate transfers: the source or destination */
    const char *approved_by;  /* the approver, or "" */
    const char *asked_by;     /* HF_OP_REJECTED: the requester; otherwise "" */
} hf_history_details;

typedef struct hf_history {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_history_row *rows; /* oldest first, unless newest_first was set */
    const char *next_page_token;
    const hf_stock_key *stocks; /* the stock level of each row */
    /* hf_find_history: changes up to this time may be missing. 0 if the history is complete. */
    int64_t incomplete_until_ms;
    const hf_history_details *details; /* one for each row */
} hf_history;

/* Lists the changes of one SKU in one warehouse. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_history(hf_client *client, const char *sku,
                                                uint32_t warehouse, uint32_t page_size,
                                                const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* Initialize with HF_HISTORY_FILTER. Fields that are 0 or NULL do not filter. */
typedef struct hf_history_filter {
    size_t size;          /* sizeof this struct, set by the initializer */
    const char *sku;      /* NULL: all SKUs, in log order */
    uint32_t warehouse;   /* 0 means warehouse 1 if `sku` is set, otherwise all */
    const char *order_id; /* only this order's changes; works until the order is purged */
    const char *actor;
    int64_t since_ms; /* inclusive */
    int64_t until_ms; /* exclusive */
    bool newest_first;
} hf_history_filter;

#define HF_HISTORY_FILTER {sizeof(hf_history_filter), NULL, 0, NULL, NULL, 0, 0, false}

/* Lists the changes that match the filter, or all changes if `filter` is NULL. Returns HF_OK,
 * HF_SKU_NOT_FOUND or HF_ORDER_NOT_FOUND. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_find_history(hf_client *client, const hf_history_filter *filter,
                                                uint32_t page_size, const char *page_token,
                                                const hf_call_options *options, hf_history **out);

/* Totals for one kind of operation. `units` is the sum of the absolute quantities; for
 * HF_OP_RESERVE_FAILED, these are the requested units. on_hand_change and reserved_change are
 * signed sums. */
typedef struct hf_kind_sum {
    hf_history_op op;
    uint64_t count;
    int64_t units;
    int64_t smallest; /* the smallest, largest and mean number of units in one change */
    int64_t largest;
    double mean;
    int64_t on_hand_change;
    int64_t reserved_change;
} hf_kind_sum;

typedef struct hf_stock_movements {
    const char *sku;
    uint32_t warehouse;
    size_t kind_count; /* only operations that occurred */
    const hf_kind_sum *kinds;
} hf_stock_movements;

typedef struct hf_history_sums {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_stock_movements *items; /* sorted by SKU, then warehouse; only levels that changed */
    const char *next_page_token;
    int64_t incomplete_until_ms; /* as in hf_history */
} hf_history_sums;

/* Totals the changes by operation, for one SKU or for every SKU. The filter must not set order_id
 * or newest_first. The call may take seconds, and returns HF_OVERLOADED if the node is already
 * running too many sums. Paginated like hf_list_stock. To keep all pages consistent, set until_ms
 * to a time in the past. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_history(hf_client *client, const hf_history_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options,
                                               hf_history_sums **out);

typedef struct hf_past_stock {
    hf_verdict verdict; /* HF_OK, or HF_SKU_NOT_FOUND if the stock level did not exist yet */
    const char *sku;
    uint32_t warehouse;
    int64_t on_hand;
    int64_t reserved;
    /* When the stock level was created, or 0 if it never was. May be later than the time that was
     * requested. */
    int64_t created_at_ms;
} hf_past_stock;

typedef struct hf_past_stock_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_past_stock *items;
    const char *next_page_token;
} hf_past_stock_list;

/* Returns stock levels as of at_ms (inclusive), with one item for each of 1 to 1,000 keys, in
 * order. If `keys` is NULL, lists all stock levels that existed then, paginated like hf_list_stock.
 * Returns HF_INVALID_ARGUMENT if the history of that time has been purged. */
HF_API HF_MUST_CHECK hf_verdict hf_list_past_stock(hf_client *client, int64_t at_ms,
                                                   const hf_stock_key *keys, size_t key_count,
                                                   uint32_t page_size, const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_past_stock_list **out);

#ifdef __cplusplus
}
#endif

#endif
