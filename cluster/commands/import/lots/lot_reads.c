/* lot_reads.c - reads one lot, or all lots of one stock level. A node may return empty pages before
 * the result, so each function fetches pages until one has items or none is left. The first page
 * with items is the whole result, because the node never splits a stock level's lots between
 * pages. */
#include "lot_reads.h"

hf_v1_list_lots_response *read_lot_record(struct cli *cli, const char *sku, const char *lot)
{
    hf_v1_list_lots_request list = {.size = sizeof list, .sku = sku, .lot = lot};
    hf_v1_list_lots_response *page = NULL;
    do {
        hf_v1_list_lots_response *previous = page; /* owns the page token */
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, NULL, &page));
        hf_free(previous);
        if (verdict != HF_OK) {
            cli_fail_call(cli, verdict, page->message, NULL);
            hf_free(page);
            return NULL;
        }
        list.page_token = page->next_page_token;
    } while (page->count == 0 && list.page_token[0] != '\0');
    return page;
}

hf_v1_list_lot_stock_response *read_level_lots(struct cli *cli, const hf_v1_stock *stock,
                                               const hf_call_options *options)
{
    hf_v1_list_lot_stock_request list = {
        .size = sizeof list, .sku = stock->sku, .warehouse = stock->warehouse};
    hf_v1_list_lot_stock_response *page = NULL;
    do {
        hf_v1_list_lot_stock_response *previous = page; /* owns the page token */
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &list, options, &page));
        hf_free(previous);
        if (verdict != HF_OK) {
            cli_fail_call(cli, verdict, page->message, NULL);
            hf_free(page);
            return NULL;
        }
        list.page_token = page->next_page_token;
    } while (page->count == 0 && list.page_token[0] != '\0');
    return page;
}
