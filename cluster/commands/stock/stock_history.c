/*
 * stock_history.c - `holdfast stock history`: shows the changes of one stock level, or of all of
 * them. With --last, it shows only the newest changes.
 */
#include <stdlib.h>

#include "actor_scan.h"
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

    struct actor_scan scan;
    size_t next_scanned; /* the first of scan.rows that the pages did not have */
    /* Has only the position of the last row of the pages, whose log_index is 0 if they had none. */
    hf_v1_history_row reached;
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

/* Gives the scan its turn after a page. If the scan finishes, ends the pages and returns true. */
static bool finish_by_scan(struct history_run *run, struct pages *pages, const hf_history *page)
{
    if (page->count > 0) {
        run->reached.log_index = page->rows[page->count - 1].log_index;
        run->reached.sub = page->rows[page->count - 1].sub;
    }
    if (!pages->more || !actor_scan_advance(&run->scan)) {
        return false;
    }
    int direction = run->filter.newest_first ? -1 : 1;
    while (run->reached.log_index != 0 && run->next_scanned < run->scan.count &&
           direction * history_row_compare(&run->reached, run->scan.rows[run->next_scanned]) >= 0) {
        run->next_scanned++;
    }
    run->cli->reading.has_rows |= run->scan.count > 0;
    pages->more = false;
    return true;
}

static void show_all(struct history_run *run)
{
    struct pages pages = pages_of(run->cli, stdout);
    hf_history *page;
    while (pages_next(&pages)) {
        if (!read_page(run, &pages, LIMIT_PAGE_ROWS, &page)) {
            continue;
        }
        history_rows_add_page(&run->rows, page);
        history_rows_flush(&run->rows);
        if (finish_by_scan(run, &pages, page)) {
            for (size_t i = run->next_scanned; i < run->scan.count; i++) {
                history_rows_add(&run->rows, run->scan.rows[i]);
            }
            history_rows_flush(&run->rows);
        }
    }
}

/* Implements --last. The rows arrive newest first, so all of them are buffered before they are
 * printed in the requested order. */
static void show_last(struct history_run *run)
{
    struct pages pages = pages_of(run->cli, NULL);
    const size_t wanted = (size_t)run->last;
    const hf_v1_history_row **rows =
        (const hf_v1_history_row **)memory_alloc(wanted * sizeof(void *));
    size_t count = 0;
    hf_history **kept = NULL;
    size_t kept_count = 0;
    pages.caller_frees_pages = true;
    while (count < wanted && pages_next(&pages)) {
        size_t left = wanted - count;
        hf_history *page;
        bool is_read =
            read_page(run, &pages, left < LIMIT_PAGE_ROWS ? left : LIMIT_PAGE_ROWS, &page);
        kept = memory_realloc(kept, (kept_count + 1) * sizeof(hf_history *));
        kept[kept_count++] = page;
        run->rows.incomplete_until_ms = page->incomplete_until_ms;
        for (size_t i = 0; i < page->count && count < wanted; i++) {
            rows[count++] = hf_history_message_at(page, i);
        }
        if (is_read && count < wanted && finish_by_scan(run, &pages, page)) {
            for (size_t i = run->next_scanned; i < run->scan.count && count < wanted; i++) {
                rows[count++] = run->scan.rows[i];
            }
        }
    }
    for (size_t i = 0; i < count && run->cli->exit_code == EXIT_CODE_DONE; i++) {
        history_rows_add(&run->rows, rows[run->newest_first ? i : count - 1 - i]);
    }
    history_rows_flush(&run->rows);
    for (size_t i = 0; i < kept_count; i++) {
        hf_free(kept[i]);
    }
    free((void *)kept);
    free((void *)rows);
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
    run.scan = (struct actor_scan){.cli = cli, .filter = &run.filter};
    history_rows_begin(&run.rows, cli, run.filter.sku == NULL);
    if (run.last > 0) {
        show_last(&run);
    } else {
        show_all(&run);
    }
    history_rows_end(&run.rows);
    actor_scan_free(&run.scan);
}

const struct subcommand stock_history_subcommand = {
    .name = "stock history",
    .title = "Show the history of stock changes",
    .operands = "[SKU]",
    .summary = "Show the changes of one stock level, or of all, oldest first.",
    .details =
        "CHANGE shows the units added to or removed from ON HAND, and HELD shows the same for "
        "RESERVED. ON HAND and RESERVED are the resulting quantities. WH is the "
        "warehouse. Times are local. --wide adds ACTOR. If you give no "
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
