/*
 * report_value.c - `holdfast report value`: multiplies the units on hand by unit costs from a file.
 * The ledger holds no prices, so this report is computed here rather than in the node.
 *
 * Units in transit are counted at their destination warehouse, in separate columns. The table
 * output format shows their sum in a separate row below the total. The same goes for shortfalls.
 *
 * Past quantities are the closing quantities of the movement report, so that the two agree.
 */
#include <stdckdint.h>

#include "cost_file.h"
#include "cut_off.h"
#include "files/stock_keys.h"
#include "in_transit.h"
#include "output/readable.h"
#include "report_pages.h"

static struct cost_file source = COST_FILE_DEFAULTS;
static int64_t at_ms;        /* 0 for now */
static int64_t month_end_ms; /* 0 without --month */

struct amount {
    int64_t units;
    signed_money value;
};

enum quantity_source {
    CURRENT_STOCK,
    CLOSINGS,   /* of the movement report */
    PAST_STOCK, /* has no shortfalls, but also serves a user whose scope is narrower than the report
                 */
};

struct valuation {
    struct report_output *output;
    enum quantity_source source;
    struct in_transit transit;
    struct finality finality;
    uint64_t estimated_levels;
    /* The totals of the stock levels whose cost is known. */
    struct amount on_hand;
    struct amount in_transit;
    struct amount shortfall;
    uint64_t levels_without_cost;
    bool has_negative_transit;
    bool overflowed;
};

static void add_amount(struct valuation *sum, struct amount *total, struct amount amount)
{
    sum->overflowed |= ckd_add(&total->value, total->value, amount.value);
    sum->overflowed |= ckd_add(&total->units, total->units, amount.units);
}

/* Writes a cell with the amount, or an empty cell if `amount` is NULL. */
static void write_money(struct report_output *output, const signed_money *amount)
{
    char text[MONEY_TEXT_BYTES];
    if (amount != NULL) {
        report_decimal(output, signed_money_text(*amount, text));
    } else {
        report_none(output);
    }
}

/* Writes two cells, which stay empty if the amount is not shown. */
static void write_amount(struct report_output *output, struct amount amount, bool is_shown,
                         bool has_cost)
{
    if (is_shown) {
        report_int(output, amount.units);
    } else {
        report_none(output);
    }
    write_money(output, is_shown && has_cost ? &amount.value : nullptr);
}

/* The figures of a stock level, or their totals. */
struct value_line {
    struct amount in_transit;
    struct amount shortfall;
    bool has_cost;
    uint64_t provisional_levels;
};

/* Writes the cells after `value`. A table hides the columns for transit if nothing is in transit,
 * and has none of the later ones. */
static void write_line_end(const struct valuation *sum, struct value_line line)
{
    struct report_output *output = sum->output;
    struct finality finality = sum->finality;
    bool is_table = output->table != nullptr;
    write_amount(output, line.in_transit,
                 sum->transit.is_known && (!is_table || sum->transit.levels.count != 0),
                 line.has_cost);
    if (!is_table) {
        finality.provisional_levels = line.provisional_levels;
        write_amount(output, line.shortfall, sum->source != PAST_STOCK, line.has_cost);
        report_int(output, finality.lacks_transit);
        report_int(output, cut_off_is_final(finality));
    }
}

struct level_quantity {
    int64_t on_hand;
    int64_t shortfall;
    uint64_t provisional_levels;
};

/* Computes the value of one stock level, adds it to the totals and writes its row. A stock level is
 * skipped if it is filtered out, or if the row would show no units. */
static void add_level(struct valuation *sum, const char *sku, uint32_t warehouse,
                      struct level_quantity quantity)
{
    const hf_v1_get_report_request *filter = &report_options.request;
    struct report_output *output = sum->output;
    struct amount on_hand = {.units = quantity.on_hand};
    struct value_line line = {.shortfall.units = quantity.shortfall,
                              .provisional_levels = quantity.provisional_levels};
    uint32_t level;
    money cost = 0;
    if (stock_keys_find(&sum->transit.levels, sku, warehouse, &level)) {
        line.in_transit.units = in_transit_take(&sum->transit, level);
    }
    if ((on_hand.units | line.in_transit.units | line.shortfall.units) == 0 ||
        (filter->warehouse != 0 && warehouse != filter->warehouse) ||
        !bytes_begin_with(bytes_of_string(sku), bytes_of_string(filter->sku_prefix))) {
        return;
    }
    sum->has_negative_transit |= line.in_transit.units < 0;
    line.has_cost = unit_costs_find(&source.costs, sku, &cost);
    const signed_money unit_cost = (signed_money)cost;
    if (line.has_cost) {
        on_hand.value = unit_cost * on_hand.units;
        line.in_transit.value = unit_cost * line.in_transit.units;
        line.shortfall.value = unit_cost * line.shortfall.units;
        add_amount(sum, &sum->on_hand, on_hand);
        add_amount(sum, &sum->in_transit, line.in_transit);
        add_amount(sum, &sum->shortfall, line.shortfall);
    } else {
        sum->levels_without_cost++;
    }
    if (report_options.totals_only ||
        (output->table != nullptr && (on_hand.units | line.in_transit.units) == 0)) {
        return;
    }
    report_text(output, sku);
    report_warehouse(output, warehouse);
    report_int(output, on_hand.units);
    write_money(output, line.has_cost ? &unit_cost : NULL);
    write_money(output, line.has_cost ? &on_hand.value : NULL);
    write_line_end(sum, line);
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
        const hf_v1_stock *stock = page->items[i];
        add_level(
            sum, stock->sku, stock->warehouse,
            (struct level_quantity){.on_hand = stock->on_hand, .shortfall = stock->shortfall});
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
        const hf_v1_past_stock *stock = page->items[i];
        add_level(sum, stock->sku, stock->warehouse,
                  (struct level_quantity){.on_hand = stock->on_hand});
    }
}

/* Requests the movements of the millisecond at_ms, whose closing quantities are the ones to value.
 */
static hf_verdict get_closings(struct cli *cli, int32_t max_rows, const char *token,
                               hf_v1_get_report_response **page)
{
    hf_v1_get_report_request query = report_options.request;
    query.kind = HF_V1_REPORT_KIND_MOVEMENTS;
    query.by_occurred = report_options.time_basis == REPORT_BY_OCCURRED;
    query.since_ms = at_ms;
    query.until_ms = at_ms + 1;
    query.max_rows = max_rows;
    query.page_token = token;
    return CLI_CALL(cli, hf_v1_get_report(cli->client, &query, &cli->reading.options, page));
}

static void add_closings_page(struct valuation *sum, struct pages *pages)
{
    hf_v1_get_report_response *page;
    hf_verdict verdict = get_closings(sum->output->cli, LIMIT_REPORT_ROWS, pages->token, &page);
    bool is_read = pages_accept(pages, verdict, page);
    for (size_t i = 0; is_read && i < page->count; i++) {
        const hf_v1_report_row *row = page->items[i];
        int64_t closing = row->movements->closing;
        sum->estimated_levels += row->movements->estimated_levels;
        sum->finality.provisional_levels += row->movements->provisional_levels;
        add_level(sum, row->sku, row->warehouse,
                  (struct level_quantity){closing > 0 ? closing : 0, closing < 0 ? -closing : 0,
                                          row->movements->provisional_levels});
    }
}

/* Sets sum->source and finality.final_ms. It must precede all other reads, because only what is
 * read after the cut-off has passed is final. Returns false after reporting an error. */
static bool choose_source(struct valuation *sum)
{
    struct cli *cli = sum->output->cli;
    if (at_ms == 0) {
        sum->source = CURRENT_STOCK;
        sum->finality.final_ms = (month_end_ms != 0 ? month_end_ms : clock_wall_ms()) +
                                 report_options.request.cut_off_ms;
        return true;
    }
    hf_v1_get_report_response *page;
    hf_verdict verdict = get_closings(cli, 1, "", &page);
    bool is_refused = verdict == HF_DENIED || verdict == HF_INVALID_ARGUMENT;
    sum->source =
        is_refused && report_options.time_basis == REPORT_BY_BOOKED ? PAST_STOCK : CLOSINGS;
    sum->finality.final_ms = page->final_at_ms;
    bool ok = sum->source == PAST_STOCK || reply_accept(cli, verdict, page);
    hf_free(page);
    return ok;
}

/* Writes a row of totals. In a table, the units in transit and the shortfall get rows of their own.
 * In the other formats, they are in the row's last cells. */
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
        write_line_end(sum, (struct value_line){sum->in_transit, sum->shortfall, true,
                                                sum->finality.provisional_levels});
    }
}

static void write_totals(const struct valuation *sum)
{
    if (sum->output->table != NULL) {
        write_total(sum, "(total)", sum->on_hand);
        if (sum->in_transit.units != 0) {
            write_total(sum, "(in transit)", sum->in_transit);
        }
        if (sum->shortfall.units > 0) {
            write_total(sum, "(shortfall)", sum->shortfall);
        }
        table_flush(sum->output->table);
    } else if (report_begin_totals(sum->output, report_options.totals_only)) {
        write_total(sum, "", sum->on_hand);
    }
}

static void add_levels(struct valuation *sum)
{
    struct report_output *output = sum->output;
    struct pages pages = pages_of(output->cli, output->out);
    while (pages_next(&pages)) {
        if (sum->source == CURRENT_STOCK) {
            add_current_page(sum, &pages);
        } else if (sum->source == CLOSINGS) {
            add_closings_page(sum, &pages);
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
        add_level(sum, key.sku, key.warehouse, (struct level_quantity){});
    }
}

static void print_remarks(const struct valuation *sum)
{
    char units[READABLE_BYTES];
    char value[MONEY_TEXT_BYTES];
    cut_off_print(sum->output, sum->finality);
    if (sum->transit.is_incomplete) {
        report_remark(
            sum->output,
            "incomplete: units that were in transit then may be wrong, because a transfer "
            "has been purged (see order_retention), its id was reused, or it was "
            "received in a warehouse that you may not read");
    }
    if (sum->has_negative_transit) {
        report_remark(sum->output,
                      "negative units in transit were received before the date of their "
                      "shipment, and are on hand in both warehouses");
    }
    if (sum->shortfall.units > 0) {
        report_remark(sum->output,
                      "the total leaves out a shortfall of %s %s worth %s, which the closing of "
                      "report movements subtracts",
                      readable_number(sum->shortfall.units, units),
                      readable_plural((uint64_t)sum->shortfall.units, "unit", "units"),
                      signed_money_text(sum->shortfall.value, value));
    }
    if (sum->estimated_levels > 0) {
        report_remark(sum->output,
                      "the quantities of %s stock %s are estimated; report movements marks them",
                      readable_number((int64_t)sum->estimated_levels, units),
                      readable_plural(sum->estimated_levels, "level", "levels"));
    }
}

static void write_levels(struct report_output *output, void *)
{
    struct cli *cli = output->cli;
    struct valuation sum = {.output = output};
    const struct transit_filter filter = {.at_ms = at_ms,
                                          .by_occurred =
                                              report_options.time_basis == REPORT_BY_OCCURRED,
                                          .cut_off_ms = report_options.request.cut_off_ms,
                                          .warehouse = report_options.request.warehouse,
                                          .sku_prefix = report_options.request.sku_prefix};
    int64_t valued_ms = at_ms != 0 ? at_ms : clock_wall_ms();
    if (choose_source(&sum) && in_transit_read(&sum.transit, cli, &filter)) {
        sum.finality.lacks_transit = !sum.transit.is_known || sum.transit.is_incomplete;
        add_levels(&sum);
    }
    if (sum.overflowed) {
        cli_fail(cli, EXIT_CODE_USAGE, "the total is too large; check the quantities and costs");
    }
    if (cli->exit_code == EXIT_CODE_DONE) {
        write_totals(&sum);
        report_print_instant(output, valued_ms, filter.by_occurred);
        print_remarks(&sum);
        cost_file_note_missing(&source, cli, sum.levels_without_cost);
    }
    in_transit_free(&sum.transit);
}

/* A month is valued in its last millisecond, or now if it has not ended. */
static bool check_month(struct cli *cli)
{
    int64_t since_ms;
    if (!cut_off_check(cli) ||
        !parse_period_options(cli, &report_options.period, &since_ms, &month_end_ms)) {
        return false;
    }
    if (month_end_ms != 0 && month_end_ms <= clock_wall_ms()) {
        at_ms = month_end_ms - 1;
    }
    return true;
}

static void run(struct cli *cli)
{
    struct report_column columns[] = {{"sku", "SKU"},
                                      {"warehouse", ">WAREHOUSE"},
                                      {"on_hand", ">ON HAND"},
                                      {"unit_cost", ">UNIT COST"},
                                      {"value", ">VALUE"},
                                      {"in_transit", "?>IN TRANSIT"},
                                      {"in_transit_value", "?>TRANSIT VALUE"},
                                      {report_is_table(cli) ? nullptr : "shortfall", nullptr},
                                      {"shortfall_value", nullptr},
                                      {"transit_incomplete", nullptr},
                                      {"final", nullptr},
                                      {nullptr, nullptr}};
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
               "warehouses are shown separately, with their destination, and so are shortfalls. On "
               "a busy cluster, use "
               "--at to value all stock levels at the same moment.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report value --costs costs.csv --totals\n"
                "holdfast report value --costs costs.csv --month 2026-12 --by occurred\n",
    .options = OPTIONS(
        TEXT_OPTION("costs", &source.path, "COSTS", 4096, "The file of unit costs",
                    .required = true),
        PAST_OPTION("at", &at_ms, "Value the stock at a past time, " MOMENT_HELP),
        MONTH_OPTION(report_options.period,
                     "Value the stock at the end of this month, such as 2026-12", .excludes = "at"),
        REPORT_BY_OPTION, REPORT_CUT_OFF_OPTION, REPORT_SELECTION_OPTIONS,
        FLAG_OPTION("totals", &report_options.totals_only, "Show only the row of totals"),
        TABLE_INPUT_OPTIONS(source.input)),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check_month,
    .reads = true,
    .run = run,
};
