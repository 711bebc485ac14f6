/*
 * report_value.c - `holdfast report value`: multiplies the units on hand by unit costs from a file.
 * The ledger holds no prices, so this report is computed here rather than in the node.
 */
#include <inttypes.h>

#include "output/readable.h"
#include "report_pages.h"
#include "unit_costs.h"

static const char *costs_path;
static struct table_form form = {.guarded_ids = true};
static int64_t at_ms;
static struct unit_costs costs;

struct valuation {
    struct report_output *output;
    money value;
    int64_t units; /* the units on hand whose cost is known */
    uint64_t levels_without_cost;
    bool overflowed;
};

static void add_level(struct valuation *sum, const char *sku, uint32_t warehouse, int64_t on_hand)
{
    const hf_v1_get_report_request *filter = &report_options.request;
    struct report_output *output = sum->output;
    char text[MONEY_TEXT_BYTES];
    money cost;
    if (on_hand == 0 || (filter->warehouse != 0 && warehouse != filter->warehouse) ||
        !bytes_begin_with(bytes_of_string(sku), bytes_of_string(filter->sku_prefix))) {
        return;
    }
    bool has_cost = unit_costs_find(&costs, sku, &cost);
    money value = cost * (uint64_t)on_hand;
    if (!has_cost) {
        sum->levels_without_cost++;
    }
    sum->overflowed |= __builtin_add_overflow(sum->value, value, &sum->value);
    sum->overflowed |= __builtin_add_overflow(sum->units, has_cost ? on_hand : 0, &sum->units);
    if (report_options.totals_only) {
        return;
    }
    report_text(output, sku);
    report_warehouse(output, warehouse);
    report_int(output, on_hand);
    if (has_cost) {
        report_decimal(output, money_text(cost, text));
        report_decimal(output, money_text(value, text));
    } else {
        report_none(output);
        report_none(output);
    }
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

static void write_total(const struct valuation *sum)
{
    struct report_output *output = sum->output;
    char text[MONEY_TEXT_BYTES];
    report_text(output, output->table != NULL ? "(total)" : "");
    report_warehouse(output, report_options.request.warehouse);
    report_int(output, sum->units);
    report_none(output);
    report_decimal(output, money_text(sum->value, text));
    if (output->table != NULL) {
        table_flush(output->table);
    }
}

static void write_levels(struct report_output *output, void *context)
{
    struct cli *cli = output->cli;
    struct valuation sum = {.output = output};
    struct pages pages = pages_of(cli, output->out);
    (void)context;
    while (pages_next(&pages)) {
        if (at_ms != 0) {
            add_past_page(&sum, &pages);
        } else {
            add_current_page(&sum, &pages);
        }
        if (output->table != NULL && output->table->cell_count > 0 && pages.more) {
            table_flush(output->table);
        }
    }
    if (sum.overflowed) {
        cli_fail(cli, EXIT_CODE_USAGE, "the total is too large; check the quantities and costs");
    }
    if (cli->exit_code != EXIT_CODE_DONE) {
        return;
    }
    if (output->table != NULL || report_options.totals_only) {
        write_total(&sum);
    }
    if (sum.levels_without_cost > 0) {
        stdout_flush();
        cli_note(cli, "%s has no cost for %" PRIu64 " stock %s; the total leaves out their units",
                 costs_path, sum.levels_without_cost,
                 readable_plural(sum.levels_without_cost, "level", "levels"));
    }
}

static void run(struct cli *cli)
{
    static const struct report_column columns[] = {
        {"sku", "SKU"},          {"warehouse", ">WAREHOUSE"},
        {"on_hand", ">ON HAND"}, {"unit_cost", ">UNIT COST"},
        {"value", ">VALUE"},     {NULL, NULL}};
    struct error error;
    if (unit_costs_read(&costs, costs_path, &form, &error)) {
        report_output_run(cli, columns, write_levels, NULL);
    } else {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    unit_costs_free(&costs);
}

const struct subcommand report_value_subcommand = {
    .name = "report value",
    .title = "Value the stock from a file of unit costs",
    .operands = "[FILE]",
    .summary = "Multiply the units on hand by unit costs, which the ledger does not store.",
    .details = "The file of costs is CSV, JSON lines or .xlsx, with the columns sku and unit_cost. "
               "Units on hand include reserved and damaged ones, but not those in transit. On a "
               "busy cluster, use --at to value all stock levels at the same "
               "moment.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report value --costs costs.csv --totals\n"
                "holdfast report value --costs costs.csv --at today value.csv\n",
    .options =
        OPTIONS(TEXT_OPTION("costs", &costs_path, "COSTS", 4096, "The file of unit costs",
                            .required = true),
                PAST_OPTION("at", &at_ms, "Value the stock at a past time, " MOMENT_HELP),
                WAREHOUSE_OPTION("warehouse", &report_options.request.warehouse,
                                 "Only this warehouse (default: all)"),
                ID_OPTION("sku-prefix", &report_options.request.sku_prefix, "TEXT",
                          "Only SKUs with this prefix"),
                FLAG_OPTION("totals", &report_options.totals_only, "Show only the row of totals"),
                FORM_OPTION_TABLE(form)),
    .reads = true,
    .run = run,
};
