/*
 * lot_pages.c - see lot_pages.h. ListLotStock has the same order as ListStock, and never splits a
 * stock level between pages, so the two lists can be merged.
 */
#include "lot_pages.h"

#include <stdlib.h>

#include "base/limits.h"

/* Reads the page of lots->token. */
static bool read_page(struct lot_pages *lots)
{
    struct cli *cli = lots->cli;
    const hf_v1_list_lot_stock_request list = {.size = sizeof list,
                                               .page_size = LIMIT_PAGE_ROWS,
                                               .page_token = lots->token,
                                               .sku_prefix = lots->sku_prefix,
                                               .warehouse = lots->warehouse};
    hf_free(lots->page);
    lots->at = 0;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &list, &cli->reading.options, &lots->page));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, lots->page->message, NULL);
    }
    return verdict == HF_OK;
}

static int compare_level(const hf_v1_lot_stock *row, const hf_v1_stock *stock)
{
    int order = strcmp(row->sku, stock->sku);
    return order != 0 ? order
                      : (row->warehouse > stock->warehouse) - (row->warehouse < stock->warehouse);
}

/* Skips the rows of earlier levels. Returns true if the level's rows can only be in a later page.
 */
static bool is_beyond_page(struct lot_pages *lots, const hf_v1_stock *stock)
{
    const hf_v1_list_lot_stock_response *page = lots->page;
    while (lots->at < page->count && compare_level(page->items[lots->at], stock) < 0) {
        lots->at++;
    }
    return lots->at == page->count && page->next_page_token[0] != '\0';
}

bool lot_pages_find(struct lot_pages *lots, const hf_v1_stock *stock, uint64_t min_log_index,
                    struct level_lot_rows *rows)
{
    /* An older page is read again, because it may lack lots that the stock level has by now. */
    if ((lots->page == NULL || lots->page->log_index < min_log_index) && !read_page(lots)) {
        return false;
    }
    while (is_beyond_page(lots, stock)) {
        free(lots->token);
        lots->token = memory_strdup(lots->page->next_page_token);
        if (!read_page(lots)) {
            return false;
        }
    }
    const hf_v1_list_lot_stock_response *page = lots->page;
    size_t end = lots->at;
    while (end < page->count && compare_level(page->items[end], stock) == 0) {
        end++;
    }
    *rows = (struct level_lot_rows){.items = end > lots->at ? &page->items[lots->at] : NULL,
                                    .count = end - lots->at,
                                    .log_index = page->log_index};
    return true;
}

void lot_pages_free(struct lot_pages *lots)
{
    hf_free(lots->page);
    free(lots->token);
}
