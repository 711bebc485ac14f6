/*
 * stock.h - reads of stock levels, availability and pending adjustments. Reads are linearizable
 * unless options->consistency says otherwise. Include holdfast.h instead; its rules for values,
 * ownership and errors apply here too.
 */
#ifndef HF_STOCK_H
#define HF_STOCK_H

#include "client.h"
#include "commands.h"
#include "requests.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_stock_key {
    const char *sku;
    uint32_t warehouse;
} hf_stock_key;

typedef struct hf_lot_key {
    const char *sku;
    const char *lot;
} hf_lot_key;

typedef struct hf_stock_item {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    hf_stock stock;     /* sku and warehouse are always set; the rest only with HF_OK */
} hf_stock_item;

typedef struct hf_stock_list {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index; /* all items were read at this index */
    int64_t age_ms;     /* with HF_STALE, an upper bound on the staleness; otherwise 0 */
    size_t count;
    const hf_stock_item *items;
    const char *next_page_token; /* hf_list_stock: token for the next page; "" on the last page */
    const void *details;         /* private; use hf_stock_list_details */
} hf_stock_list;

/* Returns the details of list->items[at].stock. Valid as long as `list`. */
HF_API const hf_stock_details *hf_stock_list_details(const hf_stock_list *list, size_t at);

/* Reads one stock level into items[0]. Returns HF_OK or HF_SKU_NOT_FOUND. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                                             const hf_call_options *options, hf_stock_list **out);
/* Reads 1 to 10,000 stock levels at one log index, one item per key, in order. HF_OK means that the
 * read succeeded; each item has its own verdict. */
HF_API HF_MUST_CHECK hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_list **out);
/* Lists stock levels, excluding retired ones, sorted by SKU and then warehouse. page_size is at
 * most 1,000, and 0 means 100. page_token is the previous page's next_page_token, or NULL or "" for
 * the first page. Continue until next_page_token is "", even if a page is short or empty. */
HF_API HF_MUST_CHECK hf_verdict hf_list_stock(hf_client *client, uint32_t page_size,
                                              const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

/* Like hf_list_stock, including retired stock levels. */
HF_API HF_MUST_CHECK hf_verdict hf_list_all_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* Like hf_list_stock, but only stock levels at or below their low-stock threshold. */
HF_API HF_MUST_CHECK hf_verdict hf_list_low_stock(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_stock_list **out);

/* Like hf_list_stock, but only overcommitted stock levels, including retired ones. */
HF_API HF_MUST_CHECK hf_verdict hf_list_overcommitted(hf_client *client, uint32_t page_size,
                                                      const char *page_token,
                                                      const hf_call_options *options,
                                                      hf_stock_list **out);

/* Initialize with HF_STOCK_FILTER. Zero fields do not filter. */
typedef struct hf_stock_filter {
    size_t size;            /* sizeof this struct, set by the initializer */
    const char *sku_prefix; /* only SKUs with this prefix */
    uint32_t warehouse;
    /* These flags correspond to hf_list_low_stock, hf_list_overcommitted and hf_list_all_stock. */
    bool low_only;
    bool overcommitted_only;
    bool retired_too;
} hf_stock_filter;

#define HF_STOCK_FILTER {sizeof(hf_stock_filter), NULL, 0, false, false, false}

/* Like hf_list_stock, but only stock levels that match the whole filter, which may be NULL. */
HF_API HF_MUST_CHECK hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter,
                                              uint32_t page_size, const char *page_token,
                                              const hf_call_options *options, hf_stock_list **out);

typedef void (*hf_stock_callback)(void *user, hf_stock_list *list);
/* The asynchronous form of hf_get_stocks; see hf_submit. The list's verdict is HF_OK even if a SKU
 * is not found, so check each item. */
HF_API HF_MUST_CHECK int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys,
                                              size_t count, const hf_call_options *options,
                                              hf_stock_callback callback, void *user);

typedef struct hf_availability {
    hf_verdict verdict; /* HF_OK if all lines are available, otherwise the first failure's reason */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t failed_line_count;
    const hf_failed_line *failed_lines;
} hf_availability;

/* Checks whether 1 to 10,000 lines are available at one log index, without placing a hold.
 * Duplicate lines are summed. */
HF_API HF_MUST_CHECK hf_verdict hf_check_stock(hf_client *client, const hf_line *lines,
                                               size_t line_count, const hf_call_options *options,
                                               hf_availability **out);

/* A prospective order. Initialize with HF_ORDER_CHECK. */
typedef struct hf_order_check {
    size_t size;          /* sizeof this struct, set by the initializer */
    const hf_line *lines; /* as in hf_check_stock */
    size_t line_count;
    const char *replaces; /* count this order's held units as available; may be NULL */
    bool allow_backorder; /* count units that can be backordered as available */
} hf_order_check;

#define HF_ORDER_CHECK {sizeof(hf_order_check), NULL, 0, NULL, false}

/* Like hf_check_stock, with the additional options of a Reserve. */
HF_API HF_MUST_CHECK hf_verdict hf_check_order(hf_client *client, const hf_order_check *check,
                                               const hf_call_options *options,
                                               hf_availability **out);

/* Incoming units that are expected at the same time. */
typedef struct hf_arrival {
    int64_t expected_at_ms; /* 0: unknown */
    int64_t quantity;
} hf_arrival;

/* A SKU in one warehouse. This struct and hf_stock_sum may grow at the end. */
typedef struct hf_stock_place {
    const hf_stock *stock;
    const hf_stock_details *details;
    bool disabled; /* the warehouse is disabled; nothing here is available */
    /* `arriving`, `overdue` and `undated` group the incoming units by their expected time. They are
     * set only if hf_sum_stock was called with promise_by_ms, the time by which the units are
     * needed. */
    int64_t arriving;   /* expected between now and promise_by_ms */
    int64_t overdue;    /* expected before now */
    int64_t undated;    /* no expected time */
    int64_t promisable; /* available at promise_by_ms if all `arriving` units arrive */
    size_t arrival_count;
    const hf_arrival *arrivals; /* undated first, then sorted by time */
} hf_stock_place;

/* A SKU's totals across all warehouses. */
typedef struct hf_stock_sum {
    hf_verdict verdict; /* HF_OK or HF_SKU_NOT_FOUND */
    const char *sku;
    int64_t on_hand;
    int64_t reserved;
    int64_t available; /* units that can be ordered */
    int64_t incoming;
    int64_t arriving;
    int64_t overdue;
    int64_t undated;
    int64_t promisable; /* available at promise_by_ms if all `arriving` units arrive */
    size_t place_count;
    const hf_stock_place *const *places; /* sorted by warehouse */
} hf_stock_sum;

typedef struct hf_stock_sums {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index; /* all items were read at this index */
    int64_t age_ms;     /* as in hf_stock_list */
    size_t count;
    const hf_stock_sum *const *items; /* one for each SKU, in order */
} hf_stock_sums;

/* Returns the totals of 1 to 1,000 SKUs across warehouses. HF_OK means that the read succeeded;
 * each item has its own verdict.
 *
 * promise_by_ms is the time by which you need the units, or 0. If it is not 0, the reply also lists
 * the expected arrivals. A reply holds at most 10,000 stock levels and arrivals in total. */
HF_API HF_MUST_CHECK hf_verdict hf_sum_stock(hf_client *client, const char *const *skus,
                                             size_t count, int64_t promise_by_ms,
                                             const hf_call_options *options, hf_stock_sums **out);

/* A SetStock or AdjustStock that exceeds the setting largest_adjustment and awaits approval. */
typedef struct hf_adjustment {
    uint64_t adjustment; /* the number that identifies this adjustment */
    const char *sku;
    uint32_t warehouse;
    bool set;        /* true for SetStock, false for AdjustStock */
    int64_t change;  /* the change to on_hand */
    int64_t on_hand; /* at the time of the request */
    const char *actor;
    const char *reason;
    const char *remark;
    int64_t asked_at_ms;
    int64_t ends_at_ms; /* the deadline for approval */
    const char *request_id;
    bool force;
} hf_adjustment;

typedef struct hf_adjustment_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_adjustment *items;  /* sorted by number, oldest first */
    const char *next_page_token; /* as in hf_stock_list */
} hf_adjustment_list;

/* Lists pending adjustments. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_waiting_adjustments(hf_client *client, uint32_t page_size,
                                                            const char *page_token,
                                                            const hf_call_options *options,
                                                            hf_adjustment_list **out);

#ifdef __cplusplus
}
#endif

#endif
