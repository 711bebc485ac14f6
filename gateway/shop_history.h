/*
 * shop_history.h - a stock's changes by pages that have numbers, as shops ask for them. The
 * ledger's own lists go on where the last page has ended.
 */
#ifndef GATEWAY_SHOP_HISTORY_H
#define GATEWAY_SHOP_HISTORY_H

#include "job.h"
#include "shop_values.h"

struct shop_history_question {
    const char *sku;
    int32_t page;      /* from 1 on; 0: 1 */
    int32_t page_size; /* 0: SHOP_PAGE_ROWS; SHOP_PAGE_MOST_ROWS at most */
    int64_t since_ms;  /* 0: not asked for */
    int64_t until_ms;
};

struct shop_history {
    int64_t total; /* changes that fit, on all pages */
    size_t count;
    const hf_history_row *rows[SHOP_PAGE_MOST_ROWS];        /* newest first */
    const hf_v1_history_row *messages[SHOP_PAGE_MOST_ROWS]; /* the same, with all fields */
    hf_history *parts[SHOP_PAGE_MOST_ROWS + 1];             /* private */
    size_t part_count;
};

/* What a shop calls it, and the units: more to sell is positive. */
enum shop_change { SHOP_ADD, SHOP_REDUCE, SHOP_LOCK, SHOP_UNLOCK };
enum shop_change shop_change_of(const hf_history_row *row, int64_t *units);
/* It grows from one change to the next. */
int64_t shop_change_id(const hf_history_row *row);

/* For methods that ask. False: the job is answered. */
bool shop_history_read(struct job *job, const struct shop_history_question *question,
                       struct shop_history *history);
void shop_history_free(struct shop_history *history);

#endif
