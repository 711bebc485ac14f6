/*
 * report_value.c - `holdfast report value`: multiplies the units on hand by unit costs from a file.
 * The ledger holds no prices, so this report is computed here rather than in the node.
 *
 * Units in transit are counted at their destination warehouse, in separate columns. The table
 * output format shows their sum in a separate row below the total.
 */
#include <stdckdint.h>

#include "cost_file.h"
#include "files/stock_keys.h"
#include "in_transit.h"
#include "output/readable.h"
#include "report_pages.h"

static struct cost_file source = COST_FILE_DEFAULTS;
static int64_t at_ms; /* 0 for now */

struct amount {
    int64_t units;
    money value;
};

struct valuation {
    struct report_output *output;
    struct in_transit transit;
    /* The totals of the stock levels whose cost is known. */
    struct amount on_hand;
    struct amount in_transit;
    uint64_t levels_without_cost;
    bool overflowed;
};

static void add_amount(struct valuation *sum, struct amount *total, struct amount amount)
{
    sum->overflowed |= ckd_add(&total->value, total->value, amount.value);
    sum->overflowed |= ckd_add(&total->units, total->units, amount.units);
}

/* Writes a cell with the amount, or an empty cell if `amount` is NULL. */
static void write_money(struct report_output *output, const money *amount)
{
    char text[MONEY_TEXT_BYTES];
    if (amount != NULL) {
        report_decimal(output, money_text(*amount, text));
    } else {
        report_none(output);
    }
}

/* Writes the last two cells of a row. A table hides these columns if nothing is in transit. */
static void write_transit(const struct valuation *sum, struct amount amount, bool has_cost)
{
    struct report_output *output = sum->output;
    if (!sum->transit.is_known || (output->table != NULL && sum->transit.levels.count == 0)) {
        report_none(output);
        report_none(output);
        return;
    }
    report_int(output, amount.units);
    write_money(output, has_cost ? &amount.value : NULL);
}

/* Computes the value of one stock level, which has `units` on hand. Adds it to the totals and
 * writes its row. A stock level is skipped if it is filtered out, or has no units on hand or in
 * transit. */
static void add_level(struct valuation *sum, const char *sku, uint32_t warehouse, int64_t units)
{
    const hf_v1_get_report_request *filter = &report_options.request;
    struct report_output *output = sum->output;
    struct amount on_hand = {.units = units};
    struct amount in_transit = {0};
    uint32_t level;
    money cost;
    if (stock_keys_find(&sum->transit.levels, sku, warehouse, &level)) {
        in_transit.units = in_transit_take(&sum->transit, level);
    }
    if ((on_hand.units == 0 && in_transit.units == 0) ||
        (filter->warehouse != 0 && warehouse != filter->warehouse) ||
        !bytes_begin_with(bytes_of_string(sku), bytes_of_string(filter->sku_prefix))) {
        return;
    }
    bool has_cost = unit_costs_find(&source.costs, sku, &cost);
    if (has_cost) {
        on_hand.value = cost * (uint64_t)on_hand.units;
        in_transit.value = cost * (uint64_t)in_transit.units;
        add_amount(sum, &sum->on_hand, on_hand);
        add_amount(sum, &sum->in_transit, in_transit);
    } else {
        sum->levels_without_cost++;
    }
    if (report_options.totals_only) {
        return;
    }
    report_text(output, sku);
    report_warehouse(output, warehouse);
    report_int(output, on_hand.units);
    write_money(output, has_cost ? &cost : NULL);
    write_money(output, has_cost ? &on_hand.value : NULL);
    write_transit(sum, in_transit, has_cost);
}

static void add_current_page(struct valuation *sum, struct pages *pages)
{
    struct cli *cli = sum->output->cli;
    const hf_v1_list_stock_request query = {.size = sizeof query,
                                            .page_size = LIMIT_PAGE_ROWS,
                                            .page_token = pages->token,
                                            .sku_prefix = report_options.request.sku_prefix,
                                            .warehouse = report_options.request.warehouse,
                                            .retired_too = true};
    hf_v1_list_stock_response *page;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_list_stock(cli->client, &query, &cli->reading.options, &page));
    bool is_read = pages_accept(pages, verdict, page);
    for (size_t i = 0; is_read && i < page->count; i++) {
        add_level(sum, page->items[i]->sku, page->items[i]->warehouse, page->items[i]->on_hand);
    }
}

static void add_past_page(struct valuation *sum, struct pages *pages)
{
    struct cli *cli = sum->output->cli;
    const hf_v1_list_past_stock_request query = {.size = sizeof query,
                                                 .at_ms = at_ms,
                                                 .page_size = LIMIT_PAGE_ROWS,
                                                 .page_token = pages->token};
    hf_v1_list_past_stock_response *page;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_list_past_stock(cli->client, &query, &cli->reading.options, &page));
    bool is_read = pages_accept(pages, verdict, page);
    for (size_t i = 0; is_read && i < page->count; i++) {
        add_level(sum, page->items[i]->sku, page->items[i]->warehouse, page->items[i]->on_hand);
    }
}

static void add_page_by_occurrence(struct valuation *sum, struct pages *pages)
{
    struct cli *cli = sum->output->cli;
    hf_v1_get_report_request query = report_options.request;
    hf_v1_get_report_response *page;
    query.kind = HF_V1_REPORT_KIND_STOCK;
    query.by_occurred = true;
    /* The report gives the units on hand at the end of its period, so request a period of 1 ms that
     * starts at at_ms. */
    query.since_ms = at_ms;
    query.until_ms = at_ms + 1;
    query.max_rows = LIMIT_REPORT_ROWS;
    query.page_token = pages->token;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_report(cli->client, &query, &cli->reading.options, &page));
    if (!pages_accept(pages, verdict, page)) {
        return;
    }
    if (page->incomplete_until_ms != 0) {
        char time[READABLE_BYTES];
        cli_fail(cli, EXIT_CODE_REFUSED, "history is retained only after %s; choose a later --at",
                 readable_time(page->incomplete_until_ms, time));
        pages->more = false;
        return;
    }
    for (size_t i = 0; i < page->count; i++) {
        add_level(sum, page->items[i]->sku, page->items[i]->warehouse, page->items[i]->on_hand);
    }
}

/* Writes a row of totals. In a table, the units in transit get a row of their own, so the last two
 * cells stay empty. In CSV and JSON, those cells hold the total in transit. */
static void write_total(const struct valuation *sum, const char *label, struct amount total)
{
    struct report_output *output = sum->output;
    report_text(output, label);
    report_warehouse(output, report_options.request.warehouse);
    report_int(output, total.units);
    report_none(output);
    write_money(output, &total.value);
    if (output->table != NULL) {
        report_none(output);
        report_none(output);
    } else {
        write_transit(sum, sum->in_transit, true);
    }
}

static void write_totals(const struct valuation *sum)
{
    if (sum->output->table != NULL) {
        write_total(sum, "(total)", sum->on_hand);
        if (sum->in_transit.units > 0) {
            write_total(sum, "(in transit)", sum->in_transit);
        }
        table_flush(sum->output->table);
    } else if (report_options.totals_only) {
        write_total(sum, "", sum->on_hand);
    }
}

static void add_levels(struct valuation *sum, bool by_occurred)
{
    struct report_output *output = sum->output;
    struct pages pages = pages_of(output->cli, output->out);
    while (pages_next(&pages)) {
        if (at_ms == 0) {
            add_current_page(sum, &pages);
        } else if (by_occurred) {
            add_page_by_occurrence(sum, &pages);
        } else {
            add_past_page(sum, &pages);
        }
        if (output->table != NULL && output->table->cell_count > 0 && pages.more) {
            table_flush(output->table);
        }
    }
    /* Add the stock levels that have units in transit but were not on any page. The loop also
     * visits the levels that were on a page, but add_level skips them: in_transit_take has already
     * reset their units in transit to 0. */
    for (uint32_t i = 0; i < sum->transit.levels.count && output->cli->exit_code == EXIT_CODE_DONE;
         i++) {
        hf_stock_key key = stock_keys_at(&sum->transit.levels, i);
        add_level(sum, key.sku, key.warehouse, 0);
    }
}

static void write_levels(struct report_output *output, void *)
{
    struct cli *cli = output->cli;
    struct valuation sum = {.output = output};
    const struct transit_filter filter = {.at_ms = at_ms,
                                          .by_occurred =
                                              report_options.time_basis == REPORT_BY_OCCURRED,
                                          .warehouse = report_options.request.warehouse,
                                          .sku_prefix = report_options.request.sku_prefix};
    int64_t valued_ms = at_ms != 0 ? at_ms : clock_wall_ms();
    if (in_transit_read(&sum.transit, cli, &filter)) {
        add_levels(&sum, filter.by_occurred);
    }
    if (sum.overflowed) {
        cli_fail(cli, EXIT_CODE_USAGE, "the total is too large; check the quantities and costs");
    }
    if (cli->exit_code == EXIT_CODE_DONE) {
        write_totals(&sum);
        report_print_instant(output, valued_ms, filter.by_occurred);
        cost_file_note_missing(&source, cli, sum.levels_without_cost);
    }
    in_transit_free(&sum.transit);
}

/* A month is valued in its last millisecond, or now if it has not ended. */
static bool check_month(struct cli *cli)
{
    int64_t since_ms;
    int64_t until_ms;
    if (!parse_period_options(cli, &report_options.period, &since_ms, &until_ms)) {
        return false;
    }
    if (until_ms != 0 && until_ms <= clock_wall_ms()) {
        at_ms = until_ms - 1;
    }
    return true;
}

static void run(struct cli *cli)
{
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"warehouse", ">WAREHOUSE"},
                                                   {"on_hand", ">ON HAND"},
                                                   {"unit_cost", ">UNIT COST"},
                                                   {"value", ">VALUE"},
                                                   {"in_transit", "?>IN TRANSIT"},
                                                   {"in_transit_value", "?>TRANSIT VALUE"},
                                                   {NULL, NULL}};
    if (cost_file_read(&source, cli)) {
        report_output_run(cli, columns, write_levels, NULL);
    }
    cost_file_free(&source);
}

const struct subcommand report_value_subcommand = {
    .name = "report value",
    .title = "Value the stock from a file of unit costs",
    .operands = "[FILE]",
    .summary = "Multiply the units on hand by unit costs, which the ledger does not store.",
    .details = "The file of costs is CSV, JSON lines or .xlsx, with the columns sku and unit_cost. "
               "Units on hand include reserved and damaged ones. Units in transit between "
               "warehouses are shown separately, with their destination. On a busy cluster, use "
               "--at to value all stock levels at the same moment.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report value --costs costs.csv --totals\n"
                "holdfast report value --costs costs.csv --month 2026-12 value.csv\n",
    .options = OPTIONS(
        TEXT_OPTION("costs", &source.path, "COSTS", 4096, "The file of unit costs",
                    .required = true),
        PAST_OPTION("at", &at_ms, "Value the stock at a past time, " MOMENT_HELP),
        MONTH_OPTION(report_options.period,
                     "Value the stock at the end of this month, such as 2026-12", .excludes = "at"),
        REPORT_BY_OPTION, REPORT_SELECTION_OPTIONS,
        FLAG_OPTION("totals", &report_options.totals_only, "Show only the row of totals"),
        TABLE_INPUT_OPTIONS(source.input)),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check_month,
    .reads = true,
    .run = run,
};
