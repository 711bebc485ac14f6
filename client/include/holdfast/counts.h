/*
 * counts.h - reads of stock counts (physical inventories). Reads are linearizable unless
 * options->consistency says otherwise. Include holdfast.h instead; its rules for values, ownership
 * and errors apply here too.
 */
#ifndef HF_COUNTS_H
#define HF_COUNTS_H

#include "client.h"
#include "commands.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The values match Count.State in ledger.proto. */
typedef enum hf_count_state {
    HF_COUNT_OPEN = 1,
    HF_COUNT_POSTED = 2,
    HF_COUNT_CANCELLED = 3
} hf_count_state;

/* Returns a static name such as "OPEN", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_count_state_name(hf_count_state state);

/* A count (physical inventory). */
typedef struct hf_count {
    const char *count_id;
    uint32_t warehouse;
    hf_count_state state;
    bool strict; /* true if a SKU must be recounted when its stock changes after counting */
    bool whole;  /* true if the count covers the whole warehouse */
    int64_t opened_at_ms;
    int64_t closed_at_ms; /* 0 while the count is open */
    const char *actor;
    const char *reason;
    hf_count_totals totals;
} hf_count;

typedef struct hf_count_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_count *items;       /* sorted by id */
    const char *next_page_token; /* as in hf_stock_list */
} hf_count_list;

/* Reads a stock count into items[0]. Returns HF_OK, or HF_COUNT_CLOSED if the stock count is
 * unknown or was purged. */
HF_API HF_MUST_CHECK hf_verdict hf_get_count(hf_client *client, const char *count_id,
                                             const hf_call_options *options, hf_count_list **out);
/* Lists the counts opened in the last 90 days. Paginated like hf_list_stock. */
HF_API HF_MUST_CHECK hf_verdict hf_list_counts(hf_client *client, uint32_t page_size,
                                               const char *page_token,
                                               const hf_call_options *options, hf_count_list **out);

/* The expected and counted quantities of a SKU. */
typedef struct hf_counted_line {
    const char *sku;
    int64_t expected; /* on_hand at the time of counting */
    int64_t counted;
    int64_t difference;    /* counted - expected; posting adds this to on_hand */
    int64_t counted_at_ms; /* 0: not counted yet */
    const char *actor;     /* the actor that submitted the line */
    bool posted;           /* true once the difference has been added to on_hand */
    bool stale;            /* needs a recount, because the stock changed after counting */
    int64_t on_hand;       /* on_hand and `reserved` are the current values */
    int64_t reserved;
} hf_counted_line;

typedef struct hf_counted_list {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    uint64_t log_index;
    int64_t age_ms; /* as in hf_stock_list */
    size_t count;
    const hf_counted_line *items; /* sorted by SKU */
    const char *next_page_token;  /* as in hf_stock_list */
} hf_counted_list;

/* The values match ListCountLinesRequest.Which in ledger.proto. */
typedef enum hf_count_lines {
    HF_LINES_COUNTED = 0,
    HF_LINES_DIFFERENT = 1, /* counted, with a difference */
    HF_LINES_TO_COUNT = 2
} hf_count_lines;

/* Lists a count's lines. Paginated like hf_list_stock; returns the same verdicts as
 * hf_get_count. */
HF_API HF_MUST_CHECK hf_verdict hf_list_count_lines(hf_client *client, const char *count_id,
                                                    hf_count_lines which, uint32_t page_size,
                                                    const char *page_token,
                                                    const hf_call_options *options,
                                                    hf_counted_list **out);

#ifdef __cplusplus
}
#endif

#endif
