/*
 * stock_history.c - `holdfast stock history`: shows the changes of one stock level, or of all of
 * them. With --last, it shows only the newest changes.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "cli/moment.h"
#include "cli/subcommand.h"
#include "history_rows.h"
#include "stock_common.h"
#include "warehouse.h"

struct history_run {
    struct cli *cli;
    hf_history_filter filter;

    struct history_rows rows;
    int64_t last; /* the value of --last; 0 shows all rows */
    bool newest_first;
};

/* Reads the next page. Returns false after reporting a failed call or a missing stock level. */
static bool read_page(struct history_run *run, struct pages *pages, size_t size, hf_history **page)
{
    hf_verdict verdict =
        CLI_CALL(run->cli, hf_find_history(run->cli->client, &run->filter, (uint32_t)size,
                                           pages->token, &run->cli->reading.options, page));
    bool good = pages_accept(pages, verdict, *page);
    /* A positive verdict is a refusal by the ledger, which pages_accept does not report. */
    if (!good && verdict > 0) {
        fail_missing_stock(run->cli, run->filter.sku, verdict);
    }
    return good;
}

static void show_all(struct history_run *run)
{
    struct pages pages = pages_of(run->cli, stdout);
    hf_history *page;
    while (pages_next(&pages)) {
        if (read_page(run, &pages, LIMIT_PAGE_ROWS, &page)) {
            history_rows_add_page(&run->rows, page, false);
            history_rows_flush(&run->rows);
        }
    }
}

/* Implements --last. The pages arrive newest first, so all of them are buffered before they are
 * printed in the requested order. */
static void show_last(struct history_run *run)
{
    struct pages pages = pages_of(run->cli, NULL);
    size_t left = (size_t)run->last;
    hf_history **kept = NULL;
    size_t count = 0;
    pages.caller_frees_pages = true;
    while (left > 0 && pages_next(&pages)) {
        kept = memory_realloc(kept, (count + 1) * sizeof(hf_history *));
        read_page(run, &pages, left < LIMIT_PAGE_ROWS ? left : LIMIT_PAGE_ROWS, &kept[count]);
        /* Subtract the rows received, without going below 0. A failed call also yields a page, and
         * ends the loop through `pages`. */
        left -= kept[count]->count < left ? kept[count]->count : left;
        count++;
    }
    for (size_t i = 0; i < count; i++) {
        /* For oldest first, reverse both the order of the pages and the rows within each page. */
        size_t at = run->newest_first ? i : count - 1 - i;
        if (run->cli->exit_code == EXIT_CODE_DONE) {
            history_rows_add_page(&run->rows, kept[at], !run->newest_first);
        }
        hf_free(kept[at]);
    }
    history_rows_flush(&run->rows);
    free((void *)kept);
}

static struct history_run run = {.filter = HF_HISTORY_FILTER};
static struct period period;

static bool check_period(struct cli *cli)
{
    return parse_period_options(cli, &period, &run.filter.since_ms, &run.filter.until_ms);
}

static void show_history(struct cli *cli)
{
    run.cli = cli;
    run.filter.newest_first = run.newest_first || run.last > 0;
    history_rows_begin(&run.rows, cli, run.filter.sku == NULL);
    if (run.last > 0) {
        show_last(&run);
    } else {
        show_all(&run);
    }
    history_rows_end(&run.rows);
}

const struct subcommand stock_history_subcommand = {
    .name = "stock history",
    .title = "Show the history of stock changes",
    .operands = "[SKU]",
    .summary = "Show the changes of one stock level, or of all, oldest first.",
    .details =
        "CHANGE shows the units added to or removed from ON HAND, and HELD shows the same for "
        "RESERVED. ON HAND and RESERVED are the resulting quantities. WH is the "
        "warehouse, if it is not 1. Times are local. --wide adds ACTOR. If you give no "
        "SKU, ON HAND and RESERVED appear only with --wide.",
    .examples = "holdfast stock history apple --last 20\n"
                "holdfast stock history --since 9:00\n",
    .options =
        OPTIONS(NUMBER_OPTION("last", &run.last, "N", 1, LIMIT_QUERY_ITEMS,
                              "Show only the newest N changes"),
                PERIOD_OPTION_TABLE(period),
                TEXT_OPTION("actor", &run.filter.actor, "NAME", LIMIT_TEXT_BYTES,
                            "Include only changes made by this actor"),
                FLAG_OPTION("newest-first", &run.newest_first, "Show the newest change first"),
                WAREHOUSE_OPTION("warehouse", &run.filter.warehouse,
                                 "Warehouse (default: 1 with a SKU, otherwise all)")),
    .id = {"the SKU", &run.filter.sku},
    .check = check_period,
    .reads = true,
    .run = show_history,
};
