/*
 * report_expiring.c - `holdfast report expiring`. The ledger lists lots by stock level, so all rows
 * are read and then sorted by date.
 */
#include <stdlib.h>

#include "cli/kept_text.h"
#include "cli/subcommand.h"
#include "commands/reports/report_output.h"
#include "output/tabulate_lots.h"

#define DAY_MS   INT64_C(86400000)
#define MAX_ROWS 1000000

static hf_v1_list_lot_stock_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static int64_t within_ms = 30 * DAY_MS;

struct expiring {
    hf_v1_lot_stock *rows;
    size_t count;
    size_t capacity;
    int64_t now_ms;
};

static void add_row(struct expiring *report, hf_v1_lot_stock row)
{
    if (report->count == report->capacity) {
        report->capacity = 2 * report->capacity + LIMIT_PAGE_ROWS;
        report->rows = memory_realloc(report->rows, report->capacity * sizeof row);
    }
    row.sku = kept_text(row.sku);
    row.lot = kept_text(row.lot);
    row.expires = kept_text(row.expires);
    report->rows[report->count++] = row;
}

static bool read_rows(struct cli *cli, struct expiring *report)
{
    struct pages pages = pages_of(cli, NULL);
    filter.expires_before_ms = report->now_ms + within_ms;
    while (pages_next(&pages)) {
        hf_v1_list_lot_stock_response *page;
        filter.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &filter, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            if (page->items[i]->quantity > 0) {
                add_row(report, *page->items[i]);
            }
        }
        if (report->count > MAX_ROWS) {
            pages.more = false;
            cli_fail(cli, EXIT_CODE_USAGE,
                     "the report has more than %d rows; narrow it with --within, --warehouse or "
                     "--sku-prefix",
                     MAX_ROWS);
        }
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

static int compare_rows(const void *first, const void *second)
{
    const hf_v1_lot_stock *a = first;
    const hf_v1_lot_stock *b = second;
    int order = strcmp(a->expires, b->expires);
    order = order != 0 ? order : strcmp(a->sku, b->sku);
    order = order != 0 ? order : strcmp(a->lot, b->lot);
    return order != 0 ? order : (a->warehouse > b->warehouse) - (a->warehouse < b->warehouse);
}

static const struct report_column columns[] = {
    {"expires", "EXPIRES"},      {"days_left", ">DAYS LEFT"}, {"sku", "SKU"},      {"lot", "LOT"},
    {"warehouse", ">WAREHOUSE"}, {"quantity", ">ON HAND"},    {"state", "~STATE"}, {NULL, NULL}};

/* Returns the state's name in the API, which the CSV and JSON output use. */
static const char *state_name(hf_v1_lot_stock_state state)
{
    static const char *const names[] = {"STATE_UNSPECIFIED", "AVAILABLE", "SHORT_DATED", "EXPIRED",
                                        "RECALLED"};
    return (size_t)state < sizeof names / sizeof *names ? names[state] : "UNRECOGNISED";
}

/* Returns 0 during a lot's last 24 hours, and a negative number from the instant of expiry. */
static int64_t days_left(int64_t left_ms)
{
    return left_ms > 0 ? (left_ms - 1) / DAY_MS : left_ms / DAY_MS - 1;
}

static void write_rows(struct report_output *output, void *context)
{
    const struct expiring *report = context;
    for (size_t i = 0; i < report->count; i++) {
        const hf_v1_lot_stock *row = &report->rows[i];
        report_text(output, row->expires);
        report_int(output, days_left(row->expires_at_ms - report->now_ms));
        report_text(output, row->sku);
        report_text(output, row->lot);
        report_warehouse(output, row->warehouse);
        report_int(output, row->quantity);
        report_text(output, output->table != NULL ? lot_state_text(row, report->now_ms)
                                                  : state_name(row->state));
    }
    if (output->table != NULL) {
        table_flush(output->table);
    }
}

static void run_expiring(struct cli *cli)
{
    struct expiring report = {.now_ms = clock_wall_ms()};
    if (read_rows(cli, &report)) {
        if (report.count > 0) {
            qsort(report.rows, report.count, sizeof *report.rows, compare_rows);
        }
        report_output_run(cli, columns, write_rows, &report);
    }
    free(report.rows);
}

const struct subcommand report_expiring_subcommand = {
    .name = "report expiring",
    .title = "List the lots that expire soon",
    .operands = "[FILE]",
    .summary = "List the lots on hand that expire soon or have expired, earliest first.",
    .details =
        "DAYS LEFT is 0 in a lot's last 24 hours, and negative afterwards. If you use a minimum "
        "shelf life, add it to --within to see lots before their shipping "
        "stops.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report expiring --within 14d\n",
    .options = OPTIONS(
        DURATION_OPTION("within", &within_ms, 0, LIMIT_SHELF_LIFE_MS,
                        "How far to look ahead; 0d shows only expired lots", .needs_unit = true),
        WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Show only this warehouse (default: all)"),
        ID_OPTION("sku-prefix", &filter.sku_prefix, "TEXT", "Show only SKUs with this prefix")),
    .reads = true,
    .run = run_expiring,
};
