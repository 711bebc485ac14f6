/*
 * stock_sums.c - shows the stock of SKUs across all warehouses, for `holdfast stock get
 * --all-warehouses`, `holdfast stock sum` and `holdfast stock promise`.
 */
#include "stock_sums.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/moment.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"
#include "output/tabulate_lots.h"
#include "stock_common.h"
#include "warehouse.h"

static const char *pool;
#define POOL_OPTION ID_OPTION("pool", &pool, "NAME", "Include only the warehouses of this pool")

static void render_sum(struct json *json, const hf_v1_stock_sum *sum,
                       const hf_v1_sum_stock_response *sums)
{
    json_object_begin(json);
    render_stock_sum_fields(json, sum);
    render_freshness(json, sums->log_index, sums->age_ms);
    json_object_end(json);
}

/* ---- tables ---- */

/* '>' aligns a column to the right, '?' hides it while it is empty, and '~' wraps it (see table.h).
 * The last column has remarks and no title. */
static const char *const sum_headings[] = {"SKU",        ">WAREHOUSE", ">ON HAND", ">RESERVED",
                                           ">AVAILABLE", "~",          NULL};
/* For `stock promise`. The PROMISED column holds the backordered units. */
static const char *const promise_headings[] = {
    "SKU", ">WAREHOUSE", ">AVAILABLE NOW", ">ARRIVING", "?>PROMISED", ">PROMISABLE", "~", NULL};

static void append_units(struct buffer *out, int64_t units, const char *what)
{
    char number[READABLE_BYTES];
    if (units > 0) {
        buffer_printf(out, "%s%s %s", out->len > 0 ? ", " : "", readable_number(units, number),
                      what);
    }
}

/* Adds a row's last cell, with remarks that explain the quantities, such as safety stock or
 * incoming units. `place` is the SKU's stock in one warehouse, or NULL for the total row. */
static void tabulate_remark(struct table *table, const hf_v1_stock_place *place, int64_t incoming,
                            int64_t overdue, int64_t undated, bool shows_promisable)
{
    struct buffer remark = {0};
    if (place != NULL && place->disabled) {
        buffer_printf(&remark, "new holds disabled");
    }
    if (place != NULL && place->stock->retired) {
        buffer_printf(&remark, "%sretired", remark.len > 0 ? ", " : "");
    }
    append_units(&remark, place != NULL ? place->stock->safety_stock : 0, "safety stock");
    append_units(&remark, place != NULL ? place->stock->in_quotas : 0, "in quotas");
    append_units(&remark, place != NULL ? place->stock->overcommitted : 0, "overcommitted");
    if (place != NULL) {
        append_stock_lots(&remark, place->stock);
    }
    if (shows_promisable) {
        append_units(&remark, overdue, "overdue");
        append_units(&remark, undated, "undated");
    } else {
        append_units(&remark, place != NULL ? place->stock->backordered : 0, "backordered");
        append_units(&remark, incoming, "incoming");
    }
    buffer_append(&remark, "", 1);
    table_text(table, (const char *)remark.data);
    buffer_free(&remark);
}

/* Adds the row of one warehouse. The cells follow promise_headings if shows_promisable is true, and
 * sum_headings otherwise. */
static void tabulate_place(struct table *table, const hf_v1_stock_place *place,
                           bool shows_promisable)
{
    const hf_v1_stock *stock = place->stock;
    int64_t available = place->disabled ? 0 : stock->available;
    table_text(table, stock->sku);
    table_uint(table, stock->warehouse);
    table_int(table, shows_promisable ? available : stock->on_hand);
    table_int(table, shows_promisable ? place->arriving : stock->reserved);
    if (shows_promisable) {
        table_nonzero(table, place->stock->backordered);
    }
    table_int(table, shows_promisable ? place->promisable : available);
    tabulate_remark(table, place, place->stock->incoming, place->overdue, place->undated,
                    shows_promisable);
}

/* Adds a row for each warehouse of a SKU, and then a row with the totals. */
static void tabulate_sum(struct table *table, const hf_v1_stock_sum *sum, bool shows_promisable)
{
    int64_t backordered = 0;
    for (size_t i = 0; i < sum->places_count; i++) {
        tabulate_place(table, sum->places[i], shows_promisable);
        /* The reply has no total of backordered units, so sum them here, saturating at
         * INT64_MAX. */
        if (ckd_add(&backordered, backordered, sum->places[i]->stock->backordered)) {
            backordered = INT64_MAX;
        }
    }
    table_text(table, sum->sku);
    table_text(table, "all");
    table_int(table, shows_promisable ? sum->available : sum->on_hand);
    table_int(table, shows_promisable ? sum->arriving : sum->reserved);
    if (shows_promisable) {
        table_nonzero(table, backordered);
    }
    table_int(table, shows_promisable ? sum->promisable : sum->available);
    tabulate_remark(table, NULL, sum->incoming, sum->overdue, sum->undated, shows_promisable);
}

static const char *const arrival_headings[] = {"SKU", ">WAREHOUSE", "EXPECTED", ">UNITS", NULL};

/* Prints a table of the expected arrivals with their dates, which the sums do not show. */
static void print_arrivals(const hf_v1_sum_stock_response *sums)
{
    struct table table;
    size_t count = 0;
    char time[READABLE_BYTES];
    table_begin(&table, stdout, arrival_headings);
    for (size_t i = 0; i < sums->sums_count; i++) {
        for (size_t k = 0; k < sums->sums[i]->places_count; k++) {
            const hf_v1_stock_place *place = sums->sums[i]->places[k];
            for (size_t n = 0; n < place->arrivals_count; n++, count++) {
                const hf_v1_arrival *arrival = place->arrivals[n];
                table_text(&table, place->stock->sku);
                table_uint(&table, place->stock->warehouse);
                table_text(&table, arrival->expected_at_ms != 0
                                       ? readable_time(arrival->expected_at_ms, time)
                                       : "no date");
                table_int(&table, arrival->quantity);
            }
        }
    }
    if (count > 0) {
        table_flush(&table);
    }
    table_free(&table);
}

static void print_sums(struct cli *cli, const hf_v1_sum_stock_response *sums, bool shows_promisable)
{
    struct table table;
    bool found = false;
    table_begin(&table, stdout, shows_promisable ? promise_headings : sum_headings);
    for (size_t i = 0; i < sums->sums_count; i++) {
        const hf_v1_stock_sum *sum = sums->sums[i];
        if (cli->output == OUTPUT_JSON) {
            PRINT_JSON(render_sum, sum, sums);
            if (sum->verdict != HF_OK) {
                cli->exit_code = exit_code_of(sum->verdict);
            }
        } else if (sum->verdict == HF_OK) {
            tabulate_sum(&table, sum, shows_promisable);
            found = true;
        } else {
            cli_fail(cli, EXIT_CODE_REFUSED, "%s: %s: the SKU does not exist in any warehouse%s",
                     sum->sku, hf_verdict_name(sum->verdict), pool != NULL ? " of the pool" : "");
        }
    }
    if (found) {
        table_flush(&table);
        print_arrivals(sums);
    }
    table_free(&table);
}

void show_stock_sums(struct cli *cli, int64_t promise_by_ms)
{
    hf_v1_sum_stock_response *sums;
    const hf_v1_sum_stock_request sum = {.size = sizeof sum,
                                         .skus = (const char *const *)cli->arguments.operands,
                                         .skus_count = (size_t)cli->arguments.operand_count,
                                         .promise_by_ms = promise_by_ms,
                                         .pool = pool};
    render_options.promise = promise_by_ms != 0;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_sum_stock(cli->client, &sum, &cli->reading.options, &sums));
    if (reply_accept(cli, verdict, sums)) {
        print_sums(cli, sums, promise_by_ms != 0);
    }
    hf_free(sums);
}

/* ---- sum ---- */

static void run_sum(struct cli *cli)
{
    show_stock_sums(cli, 0);
}

const struct subcommand stock_sum_subcommand = {
    .name = "stock sum",
    .title = "Add up stock across warehouses, or in a pool",
    .operands = "SKU...",
    .operands_max = LIMIT_SUMMED_SKUS,
    .summary = "Show the stock of SKUs per warehouse and in total. Exits with status 1 if a SKU is "
               "not found.",
    .examples = "holdfast stock sum apple pear\n"
                "holdfast stock sum apple --pool germany\n",
    .options = OPTIONS(POOL_OPTION),
    .check = check_skus,
    .reads = true,
    .run = run_sum,
};

/* ---- promise ---- */

static int64_t by_ms;

static void run_promise(struct cli *cli)
{
    show_stock_sums(cli, by_ms);
}

const struct subcommand stock_promise_subcommand = {
    .name = "stock promise",
    .title = "Show units available to promise by a future time",
    .operands = "SKU...",
    .operands_max = LIMIT_SUMMED_SKUS,
    .summary = "Show how many units are available to promise by a future time, per warehouse "
               "and in total. Exits with status 1 if a SKU is not found.",
    .details = "PROMISABLE is the units available now, plus transfers and deliveries due by "
               "that time, minus backorders (PROMISED). Overdue and undated arrivals are shown "
               "but not counted. Lots that are recalled, or will be expired or short-dated by "
               "then, are left out, both on hand and in transit. Nothing is reserved.",
    .examples = "holdfast stock promise apple --by tomorrow\n",
    .options = OPTIONS(FUTURE_OPTION("by", &by_ms,
                                     "Time by which the units are needed, " MOMENT_FUTURE_HELP
                                     " (required)",
                                     .required = true),
                       POOL_OPTION),
    .check = check_skus,
    .reads = true,
    .run = run_promise,
};
