/*
 * orders.h - reads of orders. Reads are linearizable unless options->consistency says otherwise.
 * Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 */
#ifndef HF_ORDERS_H
#define HF_ORDERS_H

#include "client.h"
#include "commands.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_order_line {
    const char *sku;
    uint32_t warehouse;
    /* The quantity that was ordered. It stays the same when units are sold or released; only a
     * Reserve with set_lines changes it. */
    int64_t reserved;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* sold and then returned; these units still count in `deducted` */
    int64_t open;     /* units still held */
} hf_order_line;

typedef struct hf_order {
    hf_verdict verdict; /* HF_OK or HF_ORDER_NOT_FOUND */
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    /* The remaining fields are set only with HF_OK. */
    const char *order_id;
    hf_order_state state;
    size_t line_count;
    const hf_order_line *lines; /* sorted by SKU, then warehouse */
    int64_t created_at_ms;
    int64_t expires_at_ms;
    int64_t closed_at_ms;
    const char *actor;
    const char *reason;
    const int64_t *backordered; /* the backordered units of each line */
} hf_order;

HF_API HF_MUST_CHECK hf_verdict hf_get_order(hf_client *client, const char *order_id,
                                             const hf_call_options *options, hf_order **out);

/* The expires_at_ms of a confirmed order, which never expires. The value is 2200-01-01. */
#define HF_NEVER_EXPIRES_MS INT64_C(7258118400000)

/* Initialize with HF_ORDER_FILTER. Zero fields do not filter. */
typedef struct hf_order_filter {
    size_t size;          /* sizeof this struct, set by the initializer */
    hf_order_state state; /* with HF_STATE_ACTIVE the list is sorted by expiry, otherwise by id */
    const char *sku;      /* only orders with this SKU */
    uint32_t warehouse;   /* only orders with a line in this warehouse */
    int64_t expires_before_ms; /* allowed only with HF_STATE_ACTIVE */
} hf_order_filter;

#define HF_ORDER_FILTER {sizeof(hf_order_filter), HF_STATE_NONE, NULL, 0, 0}

typedef struct hf_order_list {
    hf_verdict verdict;
    const char *message; /* never NULL */
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_order *items;
    const char *next_page_token; /* "" on the last page; earlier pages may be short or empty */
} hf_order_list;

/* Lists orders; all of them if `filter` is NULL. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_orders(hf_client *client, const hf_order_filter *filter,
                                               uint32_t page_size, const char *page_token,
                                               const hf_call_options *options, hf_order_list **out);

#ifdef __cplusplus
}
#endif

#endif
