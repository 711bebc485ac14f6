/*
 * past_stocks.c - prints stock levels as they were at a past time (see past_stocks.h). Stock levels
 * given by key are requested in batches of LIMIT_PAGE_ROWS.
 */
#include "past_stocks.h"

#include <stdlib.h>

#include "base/limits.h"
#include "cli/pages.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "stock_common.h"

/* Reports that a stock level has no data for the requested time, or does not exist at all. */
static void fail_missing(struct cli *cli, const hf_past_stock *stock)
{
    char time[READABLE_BYTES];
    struct buffer name = {0};
    /* A stock level without a creation time does not exist. */
    if (stock->created_at_ms == 0) {
        fail_missing_stock(cli, stock->sku, stock->verdict);
        return;
    }
    append_name(&name, bytes_of_string(stock->sku));
    cli_fail(cli, EXIT_CODE_REFUSED, "%.*s: %s: no data for that time; its history starts at %s",
             (int)name.len, (const char *)name.data, hf_verdict_name(stock->verdict),
             readable_time(stock->created_at_ms, time));
    buffer_free(&name);
}

struct past_listing {
    struct cli *cli;
    int64_t at_ms;
    bool omits_missing; /* the keys are today's stock levels, some of which may be newer */
    struct table table;
};

static void print_page(struct past_listing *listing, const hf_past_stock_list *page)
{
    struct cli *cli = listing->cli;
    struct table *table = &listing->table;
    for (size_t i = 0; i < page->count; i++) {
        const hf_past_stock *stock = &page->items[i];
        if (listing->omits_missing && stock->verdict == HF_SKU_NOT_FOUND) {
            continue;
        }
        if (stock->verdict != HF_OK) {
            cli->exit_code = exit_code_of(stock->verdict);
        }
        if (cli->output == OUTPUT_JSON) {
            PRINT_JSON(render_hf_past_stock, stock);
        } else if (stock->verdict == HF_OK) {
            tabulate_past_stock(table, stock);
        } else {
            fail_missing(cli, stock);
        }
    }
    if (table->cell_count > 0) {
        table_flush(table);
    }
}

/* Prints all stock levels if `keys` is NULL. */
static void print_keys(struct past_listing *listing, const hf_stock_key *keys, size_t count)
{
    struct cli *cli = listing->cli;
    struct pages pages = pages_of(cli, stdout);
    hf_past_stock_list *page;
    size_t keys_sent = 0;
    while (pages_next(&pages)) {
        /* The number of keys in this call. Without keys it is 0, and the page token drives the loop
         * instead. */
        size_t part = count - keys_sent < LIMIT_PAGE_ROWS ? count - keys_sent : LIMIT_PAGE_ROWS;
        hf_verdict verdict = CLI_CALL(
            cli,
            hf_list_past_stock(cli->client, listing->at_ms, keys != NULL ? keys + keys_sent : NULL,
                               part, LIMIT_PAGE_ROWS, pages.token, &cli->reading.options, &page));
        keys_sent += part;
        if (pages_accept(&pages, verdict, page)) {
            print_page(listing, page);
            pages.more = pages.more || keys_sent < count;
        }
    }
}

static void print_past_of(struct past_listing *listing, const hf_stock_list *page)
{
    hf_stock_key *keys = memory_alloc(page->count * sizeof *keys);
    for (size_t i = 0; i < page->count; i++) {
        const hf_v1_stock *stock = hf_stock_message_at(page, i);
        keys[i] = (hf_stock_key){stock->sku, stock->warehouse};
    }
    print_keys(listing, keys, page->count);
    free(keys);
}

/* Reads and discards one row, so that the node refuses a time whose history has been purged. */
static void check_time(struct cli *cli, int64_t at_ms)
{
    hf_past_stock_list *page;
    hf_verdict verdict = CLI_CALL(
        cli, hf_list_past_stock(cli->client, at_ms, NULL, 0, 1, "", &cli->reading.options, &page));
    if (verdict < 0) {
        cli_fail_call(cli, verdict, page->message, NULL);
    }
    hf_free(page);
}

/* ListPastStock has no filter, so ListStock finds the keys. Stock levels are never deleted. */
static void print_filtered(struct past_listing *listing, hf_stock_filter filter)
{
    struct cli *cli = listing->cli;
    struct pages pages = pages_of(cli, stdout);
    hf_stock_list *page;
    bool has_match = false;
    filter.retired_too = true;
    listing->omits_missing = true;
    while (pages_next(&pages)) {
        hf_verdict verdict =
            CLI_CALL(cli, hf_find_stock(cli->client, &filter, LIMIT_PAGE_ROWS, pages.token,
                                        &cli->reading.options, &page));
        if (pages_accept(&pages, verdict, page) && page->count > 0) {
            has_match = true;
            print_past_of(listing, page);
            pages.more = pages.more && cli->exit_code == EXIT_CODE_DONE;
        }
    }
    if (!has_match && cli->exit_code == EXIT_CODE_DONE) {
        check_time(cli, listing->at_ms);
    }
}

void show_past_stocks(struct cli *cli, int64_t at_ms, const hf_stock_key *keys, size_t count,
                      const hf_stock_filter *filter)
{
    struct past_listing listing = {.cli = cli, .at_ms = at_ms};
    struct table *table = &listing.table;
    table_begin(table, stdout, past_stock_headings);
    if (keys == NULL && (filter->warehouse != 0 || filter->sku_prefix != NULL)) {
        print_filtered(&listing, *filter);
    } else {
        print_keys(&listing, keys, count);
    }
    /* An empty result still gets the heading. */
    if (cli->output == OUTPUT_TABLE && cli->exit_code == EXIT_CODE_DONE &&
        !table->heading_written) {
        table_flush(table);
    }
    table_free(table);
}
