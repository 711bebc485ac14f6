/*
 * lot_pages.c - see lot_pages.h. ListLotStock has the same order as ListStock, and never splits a
 * stock level between pages, so the two lists can be merged.
 */
#include "lot_pages.h"

#include <stdlib.h>

#include "base/limits.h"

static bool read_page(struct lot_pages *lots, const char *token)
{
    struct cli *cli = lots->cli;
    const hf_v1_list_lot_stock_request list = {.size = sizeof list,
                                               .page_size = LIMIT_PAGE_ROWS,
                                               .page_token = token,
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

/* A page can begin after the stock level, and so after others that may get lots before the page is
 * read again. Its token is therefore kept only if a row shows that it does not. */
static bool read_next_page(struct lot_pages *lots, const hf_v1_stock *stock)
{
    char *token = memory_strdup(lots->page->next_page_token);
    const bool ok = read_page(lots, token);
    if (ok && lots->page->count > 0 && compare_level(lots->page->items[0], stock) <= 0) {
        free(lots->token);
        lots->token = memory_strdup(token);
    }
    free(token);
    return ok;
}

bool lot_pages_find(struct lot_pages *lots, const hf_v1_stock *stock, uint64_t min_log_index,
                    struct level_lot_rows *rows)
{
    /* An older page is read again, because it may lack lots that the stock level has by now. */
    if ((lots->page == NULL || lots->page->log_index < min_log_index) &&
        !read_page(lots, lots->token)) {
        return false;
    }
    while (is_beyond_page(lots, stock)) {
        if (!read_next_page(lots, stock)) {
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
