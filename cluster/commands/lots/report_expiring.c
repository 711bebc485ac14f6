/*
 * report_expiring.c - `holdfast report expiring`. The ledger lists lots by stock level, so all rows
 * are read and then sorted by date. The date check follows, sorted by warehouse.
 */
#include <stdlib.h>

#include "booked_lots.h"
#include "cli/cli_token.h"
#include "cli/kept_text.h"
#include "cli/subcommand.h"
#include "commands/reports/report_output.h"
#include "output/readable.h"
#include "output/tabulate_lots.h"
#include "unverified.h"

#define DAY_MS   INT64_C(86400000)
#define MAX_ROWS 1000000

static hf_v1_list_lot_stock_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static int64_t within_ms = 30 * DAY_MS;
static bool date_check_only;

/* ---- lots ---- */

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
        report_date(output, row->expires);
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
    report_print_instant(output, report->now_ms, false);
}

/* ---- the date check ---- */

struct date_check {
    struct buffer levels; /* of hf_v1_unverified_stock */
    size_t count;         /* may exceed MAX_ROWS, unlike the number of `levels` */
};

static void add_level(void *context, const hf_v1_unverified_stock *level)
{
    struct date_check *check = context;
    if (++check->count <= MAX_ROWS) {
        hf_v1_unverified_stock copy = *level;
        copy.sku = kept_text(level->sku);
        copy.expires = kept_text(level->expires);
        buffer_append(&check->levels, &copy, sizeof copy);
    }
}

static int compare_levels(const void *first, const void *second)
{
    const hf_v1_unverified_stock *a = first;
    const hf_v1_unverified_stock *b = second;
    return a->warehouse != b->warehouse
               ? (a->warehouse > b->warehouse) - (a->warehouse < b->warehouse)
               : strcmp(a->sku, b->sku);
}

/* Returns the verdict of a failed read, after a warning. */
static hf_verdict read_date_check(struct cli *cli, struct date_check *check)
{
    const hf_v1_list_unverified_stock_request query = {.size = sizeof query,
                                                       .sku_prefix = filter.sku_prefix,
                                                       .warehouse = filter.warehouse,
                                                       .date_check = true};
    hf_verdict verdict = visit_unverified(cli, query, add_level, check);
    if (check->count > MAX_ROWS) {
        cli_fail(cli, EXIT_CODE_USAGE,
                 "the date check has more than %d rows; narrow it with --warehouse or --sku-prefix",
                 MAX_ROWS);
    } else if (check->count > 0) {
        qsort(check->levels.data, check->count, sizeof(hf_v1_unverified_stock), compare_levels);
    }
    return verdict;
}

static const struct report_column date_check_columns[] = {{"warehouse", ">WAREHOUSE"},
                                                          {"sku", "SKU"},
                                                          {"sellable", ">SELLABLE"},
                                                          {"expires", "LOOK FOR DATES UP TO"},
                                                          {NULL, NULL}};

static void write_levels(struct report_output *output, void *context)
{
    const struct date_check *check = context;
    const hf_v1_unverified_stock *levels = (const void *)check->levels.data;
    for (size_t i = 0; i < check->count; i++) {
        report_warehouse(output, levels[i].warehouse);
        report_text(output, levels[i].sku);
        report_int(output, levels[i].sellable);
        report_date(output, levels[i].expires);
    }
    if (output->table != NULL) {
        table_flush(output->table);
    }
}

/* A file or JSON has one kind of row, so it gets only a note. */
static void append_date_check(struct cli *cli, struct date_check *check)
{
    if (report_is_table(cli)) {
        printf("\nDate check: these shelves may have expired units on sale. Count them by lot.\n");
        report_output_run(cli, date_check_columns, write_levels, check);
    } else {
        stdout_flush();
        cli_note(cli,
                 "warning: %zu %s may have expired units on sale; to list them, add --date-check",
                 check->count, readable_plural(check->count, "stock level", "stock levels"));
    }
}

/* ---- the report ---- */

static void print_lots(struct cli *cli)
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

static void run_expiring(struct cli *cli)
{
    struct date_check check = {0};
    if (!date_check_only) {
        print_lots(cli);
        stdout_flush();
    }
    hf_verdict verdict = cli->exit_code == EXIT_CODE_DONE ? read_date_check(cli, &check) : HF_OK;
    if (verdict != HF_OK && date_check_only) {
        cli_fail_call(cli, verdict, "the date check is incomplete", NULL);
    } else if (cli->exit_code == EXIT_CODE_DONE && date_check_only) {
        report_output_run(cli, date_check_columns, write_levels, &check);
        stdout_flush();
        note_expired_lots(cli, filter.sku_prefix, filter.warehouse);
    } else if (cli->exit_code == EXIT_CODE_DONE && check.count > 0) {
        append_date_check(cli, &check);
    }
    if (cli->exit_code == EXIT_CODE_DONE) {
        stdout_flush();
        cli_note_possible_scope(cli);
    }
    buffer_free(&check.levels);
}

const struct subcommand report_expiring_subcommand = {
    .name = "report expiring",
    .title = "List the lots that expire soon",
    .operands = "[FILE]",
    .summary = "List the lots on hand that expire soon or have expired, earliest first.",
    .details =
        "DAYS LEFT is 0 in a lot's last 24 hours, and negative afterwards. If you use a minimum "
        "shelf life, add it to --within to see lots before their shipping "
        "stops.\n\n"
        "The date check follows the lots. It lists the shelves that may have more expired "
        "units than the books show, because units moved without a scan. Count those by lot. "
        "For a morning walk, use --within 0d, which shows both lists. A file or JSON has either "
        "the lots, or with --date-check, the date check.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report expiring --within 14d\n"
                "holdfast report expiring --within 0d --warehouse 2\n",
    .options = OPTIONS(
        DURATION_OPTION("within", &within_ms, 0, LIMIT_SHELF_LIFE_MS,
                        "How far to look ahead; 0d shows only expired lots", .needs_unit = true,
                        .may_be_months = true),
        FLAG_OPTION("date-check", &date_check_only,
                    "Show only the date check, to which --within does not apply"),
        WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Show only this warehouse (default: all)"),
        ID_OPTION("sku-prefix", &filter.sku_prefix, "TEXT", "Show only SKUs with this prefix")),
    .reads = true,
    .run = run_expiring,
};
