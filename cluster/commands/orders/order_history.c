/*
 * order_history.c - `holdfast order history`: shows every change to one order, across all of its
 * stock levels.
 *
 * The command first queries the ledger-wide history for the order id. That history can be
 * incomplete: after an upgrade from ledger version 1, the old rows take some time to appear in it.
 * If the reply reports such a gap, the command also searches the history of each of the order's
 * SKUs, which does have those rows.
 */
#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "commands/stock/history_rows.h"
#include "output/table.h"

struct order_run {
    struct cli *cli;
    const char *order_id;

    hf_history **pages;
    size_t page_count;
    /* Rows up to this time may be missing, even from the per-SKU histories. */
    int64_t incomplete_until_ms;
};

/* Fetches all pages that match the filter, and appends them to run->pages. Returns false after
 * reporting an error. */
static bool read_pages(struct order_run *run, const hf_history_filter *filter)
{
    struct pages pages = pages_of(run->cli, NULL);
    hf_verdict verdict = HF_OK;
    pages.caller_frees_pages = true;
    while (pages_next(&pages)) {
        hf_history *page;
        verdict =
            CLI_CALL(run->cli, hf_find_history(run->cli->client, filter, LIMIT_PAGE_ROWS,
                                               pages.token, &run->cli->reading.options, &page));
        run->pages = memory_realloc(run->pages, (run->page_count + 1) * sizeof(hf_history *));
        run->pages[run->page_count++] = page;
        /* pages_accept reports a failed call (a negative verdict), but not a refusal (a positive
         * one). */
        if (!pages_accept(&pages, verdict, page) && verdict > 0) {
            cli_fail(run->cli, EXIT_CODE_REFUSED, "%s: %s", hf_verdict_name(verdict),
                     hf_verdict_text(verdict));
        }
    }
    assert(run->pages != NULL); /* a list has at least one page */
    return verdict == HF_OK;
}

/* Fetches the order's rows up to `until_ms` from the per-SKU history of each order line. Returns
 * false after reporting an error. */
static bool read_sku_histories(struct order_run *run, int64_t until_ms)
{
    hf_order *order;
    hf_verdict verdict = CLI_CALL(run->cli, hf_get_order(run->cli->client, run->order_id,
                                                         &run->cli->reading.options, &order));
    if (verdict < 0) {
        cli_fail_call(run->cli, verdict, order->message, NULL);
    }
    bool good = verdict >= 0;
    for (size_t i = 0; good && verdict == HF_OK && i < order->line_count; i++) {
        hf_history_filter filter = HF_HISTORY_FILTER;
        filter.sku = order->lines[i].sku;
        filter.warehouse = order->lines[i].warehouse;
        filter.order_id = run->order_id;
        filter.since_ms = order->created_at_ms;
        filter.until_ms = until_ms + 1; /* the filter's end is exclusive */
        good = read_pages(run, &filter);
        run->incomplete_until_ms = run->pages[run->page_count - 1]->incomplete_until_ms;
    }
    hf_free(order);
    return good;
}

struct found {
    const hf_v1_history_row *row;
};

static int compare_log_position(const void *a, const void *b)
{
    return history_row_compare(((const struct found *)a)->row, ((const struct found *)b)->row);
}

/* Prints the rows in log order. A row that several queries returned is printed only once. */
static void show_rows(struct order_run *run)
{
    struct history_rows rows;
    size_t count = 0;
    size_t total_rows = 0;
    for (size_t i = 0; i < run->page_count; i++) {
        total_rows += run->pages[i]->count;
    }
    struct found *found = memory_alloc((total_rows + 1) * sizeof *found);
    for (size_t i = 0; i < run->page_count; i++) {
        for (size_t k = 0; k < run->pages[i]->count; k++) {
            const hf_history *page = run->pages[i];
            found[count++] = (struct found){hf_history_message_at(page, k)};
        }
    }
    qsort(found, count, sizeof *found, compare_log_position);
    history_rows_begin(&rows, run->cli, true);
    rows.incomplete_until_ms = run->incomplete_until_ms;
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || compare_log_position(&found[i - 1], &found[i]) != 0) {
            history_rows_add(&rows, found[i].row);
        }
    }
    history_rows_flush(&rows);
    history_rows_end(&rows);
    free(found);
}

static void run_history(struct cli *cli)
{
    struct order_run run = {.cli = cli, .order_id = request.command.order_id};
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.order_id = run.order_id;
    if (read_pages(&run, &filter)) {
        /* The ledger-wide history may lack rows up to this time. 0 means that it is complete. */
        int64_t until_ms = run.pages[0]->incomplete_until_ms;
        if (until_ms == 0 || read_sku_histories(&run, until_ms)) {
            show_rows(&run);
        }
    }
    for (size_t i = 0; i < run.page_count; i++) {
        hf_free(run.pages[i]);
    }
    free((void *)run.pages);
}

const struct subcommand order_history_subcommand = {
    .name = "order history",
    .title = "Show the history of an order",
    .operands = "ORDER",
    .summary = "Show all changes of an order, across its SKUs, oldest first.",
    .examples = "holdfast order history order-1\n",
    .id = {"the order id", &request.command.order_id},
    .reads = true,
    .run = run_history,
};
