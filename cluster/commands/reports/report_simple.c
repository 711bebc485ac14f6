/*
 * report_simple.c - `holdfast report best-sellers|turnover|accuracy|rates`: the reports that print
 * the node's rows and take no further action.
 *
 * Each write_* function writes all cells of a row except the first, which report_show writes. The
 * characters '>', '?' and '~' in the headings are layout flags; see table.h.
 */
#include "report_pages.h"

static void write_best_seller(struct report_output *output, const hf_v1_report_row *row)
{
    report_int(output, row->sold);
    report_int(output, row->returned);
    report_int(output, row->net_sold);
    report_int(output, row->available);
    report_text(output, row->name);
}

static void run_best_sellers(struct cli *cli)
{
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"sold", ">SOLD"},
                                                   {"returned", ">RETURNED"},
                                                   {"net_sold", ">NET SOLD"},
                                                   {"available", ">AVAILABLE"},
                                                   {"name", "?~NAME"},
                                                   {NULL, NULL}};
    report_show(cli, &(struct report_view){.kind = HF_V1_REPORT_KIND_BEST_SELLERS,
                                           .columns = columns,
                                           .write = write_best_seller});
}

const struct subcommand report_best_sellers_subcommand = {
    .name = "report best-sellers",
    .title = "Rank SKUs by units sold, net of returns",
    .operands = "[FILE]",
    .summary = "Rank SKUs by the units sold in a period, net of returns. The default period is "
               "the last 30 days.",
    .details = REPORT_FILE_HELP,
    .examples = "holdfast report best-sellers --since 7d\n"
                "holdfast report best-sellers sales.csv\n",
    .options = OPTIONS(REPORT_OPTIONS, REPORT_BY_OPTION),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = report_check_period,
    .reads = true,
    .run = run_best_sellers,
};

static void write_turnover(struct report_output *output, const hf_v1_report_row *row)
{
    report_int(output, row->net_sold);
    report_real(output, row->average_on_hand);
    report_real(output, row->turnover);
    report_int(output, row->on_hand);
    if (row->has_days_of_cover) {
        report_real(output, row->days_of_cover);
    } else {
        report_none(output);
    }
    report_text(output, row->name);
}

static void run_turnover(struct cli *cli)
{
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"net_sold", ">NET SOLD"},
                                                   {"average_on_hand", ">AVERAGE"},
                                                   {"turnover", ">TURNOVER"},
                                                   {"on_hand", ">ON HAND"},
                                                   {"days_of_cover", ">DAYS OF COVER"},
                                                   {"name", "?~NAME"},
                                                   {NULL, NULL}};
    report_show(cli, &(struct report_view){.kind = HF_V1_REPORT_KIND_TURNOVER,
                                           .columns = columns,
                                           .write = write_turnover});
}

const struct subcommand report_turnover_subcommand = {
    .name = "report turnover",
    .title = "Show inventory turnover and days of cover",
    .operands = "[FILE]",
    .summary = "Rank SKUs by inventory turnover. The default period is the last 30 days.",
    .details =
        "Turnover is the net units sold in the period, divided by the average units on "
        "hand. Days of cover is how long the sellable units at the end of the period would "
        "last at that rate. --ascending shows the slowest movers first.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report turnover --since 90d --ascending\n",
    .options = OPTIONS(REPORT_OPTIONS, REPORT_BY_OPTION),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = report_check_period,
    .reads = true,
    .run = run_turnover,
};

static void write_accuracy(struct report_output *output, const hf_v1_report_row *row)
{
    const hf_v1_count_accuracy *count = row->accuracy;
    report_warehouse(output, row->warehouse);
    report_int(output, (int64_t)count->lines);
    report_int(output, (int64_t)count->exact_lines);
    if (count->lines > 0) {
        report_rate(output, count->accuracy);
    } else {
        report_none(output);
    }
    report_int(output, count->units_over);
    report_int(output, count->units_short);
}

static void run_accuracy(struct cli *cli)
{
    static const struct report_column columns[] = {{"count_id", "COUNT"},
                                                   {"warehouse", ">WAREHOUSE"},
                                                   {"lines", ">LINES"},
                                                   {"exact_lines", ">EXACT"},
                                                   {"accuracy", ">ACCURACY"},
                                                   {"units_over", ">UNITS OVER"},
                                                   {"units_short", ">UNITS SHORT"},
                                                   {NULL, NULL}};
    report_show(cli, &(struct report_view){.kind = HF_V1_REPORT_KIND_ACCURACY,
                                           .columns = columns,
                                           .write = write_accuracy});
}

const struct subcommand report_accuracy_subcommand = {
    .name = "report accuracy",
    .title = "Show how well counts matched the ledger",
    .operands = "[FILE]",
    .summary = "Show the inventory accuracy of each count, those with the most differences first. "
               "The default period is the last 30 days.",
    .details = "Accuracy is the share of posted lines whose counted quantity matched the ledger "
               "exactly, including the movements that occurred before the count but were booked "
               "later. Counts are kept for 90 days.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report accuracy --warehouse 1\n",
    .options = OPTIONS(REPORT_OPTIONS),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = report_check_period,
    .reads = true,
    .run = run_accuracy,
};

static void write_rates(struct report_output *output, const hf_v1_report_row *row)
{
    report_rate(output, row->stock_out_rate);
    report_int(output, row->ended_hold_units);
    report_int(output, row->expired_units);
    report_rate(output, row->expiry_rate);
    report_text(output, row->name);
}

static void run_rates(struct cli *cli)
{
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"stock_out_rate", ">STOCK-OUT RATE"},
                                                   {"ended_hold_units", ">HELD"},
                                                   {"expired_units", ">EXPIRED"},
                                                   {"expiry_rate", ">EXPIRY RATE"},
                                                   {"name", "?~NAME"},
                                                   {NULL, NULL}};
    report_show(cli, &(struct report_view){.kind = HF_V1_REPORT_KIND_RATES,
                                           .columns = columns,
                                           .write = write_rates});
}

const struct subcommand report_rates_subcommand = {
    .name = "report rates",
    .title = "Show the rates of stock-outs and expired holds",
    .operands = "[FILE]",
    .summary = "Show the stock-out rate and the hold expiry rate. SKUs that were sold out longest "
               "come first. The default period is the last 30 days.",
    .details = "The stock-out rate is the share of the time in which a stock level had nothing "
               "available. The expiry rate is the share of held units that expired, rather than "
               "being sold or released.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report rates --since 7d\n",
    .options = OPTIONS(REPORT_OPTIONS, REPORT_BY_OPTION),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = report_check_period,
    .reads = true,
    .run = run_rates,
};
