/*
 * transfers.h - reads of transfers. Reads are linearizable unless options->consistency says
 * otherwise. Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 */
#ifndef HF_TRANSFERS_H
#define HF_TRANSFERS_H

#include "client.h"
#include "requests.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

/* A transfer in transit. */
typedef struct hf_transfer {
    const char *transfer_id;
    uint32_t to_warehouse;
    bool from_outside;
    int64_t created_at_ms;
    int64_t expected_at_ms; /* 0: unknown */
    const char *actor;
    const char *reason;
    size_t line_count;
    const hf_line *lines; /* sorted by SKU, then warehouse; NULL in hf_list_transfers */
} hf_transfer;

typedef struct hf_transfer_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_transfer *items;    /* sorted by id */
    const char *next_page_token; /* as in hf_stock_list */
} hf_transfer_list;

/* Reads a transfer into items[0]. Returns HF_OK, or HF_TRANSFER_STATE if nothing is in transit
 * under this id. */
HF_API HF_MUST_CHECK hf_verdict hf_get_transfer(hf_client *client, const char *transfer_id,
                                                const hf_call_options *options,
                                                hf_transfer_list **out);
/* Lists transfers in transit. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_transfers(hf_client *client, uint32_t page_size,
                                                  const char *page_token,
                                                  const hf_call_options *options,
                                                  hf_transfer_list **out);

#ifdef __cplusplus
}
#endif

#endif
