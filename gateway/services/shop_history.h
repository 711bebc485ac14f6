/*
 * shop_history.h - reads a SKU's history by page number, as the shops' APIs require. The ledger
 * itself paginates with continuation tokens.
 */
#ifndef GATEWAY_SHOP_HISTORY_H
#define GATEWAY_SHOP_HISTORY_H

#include "job.h"
#include "shop_values.h"

struct shop_history_query {
    const char *sku;
    int32_t page;      /* starts at 1; 0 is treated as 1 */
    int32_t page_size; /* 0 means SHOP_PAGE_ROWS; capped at SHOP_PAGE_MAX_ROWS */
    int64_t since_ms;  /* 0 for no lower bound */
    int64_t until_ms;
};

struct shop_history {
    int64_t total; /* number of matching changes on all pages */
    size_t count;
    const hf_history_row *rows[SHOP_PAGE_MAX_ROWS];        /* newest first */
    const hf_v1_history_row *messages[SHOP_PAGE_MAX_ROWS]; /* the same rows, with all fields */
    hf_history *ledger_pages[SHOP_PAGE_MAX_ROWS + 1];      /* private: owns the rows */
    size_t ledger_page_count;
};

/* The kinds of change that shops distinguish. shop_change_of classifies a history row and stores
 * its quantity in *units, which is positive if the change leaves more units to sell. */
enum shop_change { SHOP_ADD, SHOP_REDUCE, SHOP_LOCK, SHOP_UNLOCK };
enum shop_change shop_change_of(const hf_history_row *row, int64_t *units);
/* Returns the row's remark. A CORRECTION without one gets "correction", because it would otherwise
 * look like a delivery or a sale. */
const char *shop_change_remark(const hf_history_row *row);
/* Returns the id of a row from shop_history_read. Later changes have greater ids. */
int64_t shop_change_id(const hf_history_row *row);

/* Reads one page of the history. For blocking handlers only. On error, fails the job and returns
 * false. */
bool shop_history_read(struct job *job, const struct shop_history_query *query,
                       struct shop_history *history);
void shop_history_free(struct shop_history *history);

#endif
