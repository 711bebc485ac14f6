/*
 * warehouses.h - reads of warehouses. Reads are linearizable unless options->consistency says
 * otherwise. Do not include this file directly. Include holdfast.h, whose rules for values,
 * ownership and errors apply here too.
 */
#ifndef HF_WAREHOUSES_H
#define HF_WAREHOUSES_H

#include "client.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_warehouse {
    uint32_t warehouse;
    const char *name; /* unset strings are "" */
    const char *address;
    const char *contact;
    const char *kind;
    bool enabled; /* accepts new holds */
    int64_t created_at_ms;
    int64_t updated_at_ms;
    uint64_t last_index; /* log index of the last change */
} hf_warehouse;

typedef struct hf_warehouse_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_warehouse *items;   /* sorted by number */
    const char *next_page_token; /* as in hf_stock_list */
} hf_warehouse_list;

/* Reads a warehouse into items[0]. Returns HF_OK, or HF_WAREHOUSE_NOT_FOUND if it was never created
 * with PutWarehouse. A warehouse accepts holds even if it was never created. */
HF_API HF_MUST_CHECK hf_verdict hf_get_warehouse(hf_client *client, uint32_t warehouse,
                                                 const hf_call_options *options,
                                                 hf_warehouse_list **out);
/* Lists the warehouses created with PutWarehouse. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_warehouses(hf_client *client, uint32_t page_size,
                                                   const char *page_token,
                                                   const hf_call_options *options,
                                                   hf_warehouse_list **out);

#ifdef __cplusplus
}
#endif

#endif
