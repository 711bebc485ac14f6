/*
 * report_abc.c - `holdfast report abc`: classifies SKUs as A, B or C by their sales. It can also
 * open a cycle count for the SKUs of one class.
 */
#include <stdlib.h>

#include "abc_by_value.h"
#include "base/id_table.h"
#include "cli/change.h"
#include "output/readable.h"
#include "report_pages.h"

static struct cost_file costs = COST_FILE_DEFAULTS;
static int chosen_class;
static bool has_class;
static const char *count_id;
static struct id_table skus_to_count;

static void write_row(struct report_output *output, const hf_v1_report_row *row)
{
    report_text(output, row->abc_class);
    report_int(output, row->net_sold);
    report_int(output, row->on_hand);
    report_text(output, row->name);
}

static void print_class_totals(const hf_v1_get_report_response *page)
{
    double total = 0;
    for (size_t i = 0; i < page->classes_count; i++) {
        total += (double)page->classes[i]->net_sold;
    }
    for (size_t i = 0; i < page->classes_count; i++) {
        const hf_v1_report_class *sum = page->classes[i];
        char skus[READABLE_BYTES];
        printf("Class %s: %s %s with %.1f %% of the units sold\n", sum->abc_class,
               readable_number((int64_t)sum->skus, skus), readable_plural(sum->skus, "SKU", "SKUs"),
               total > 0 ? 100 * (double)sum->net_sold / total : 0);
    }
}

/* Remembers the row's SKU for --open-count, unless the SKU has no stock level to count. */
static void collect_sku(const hf_v1_report_row *row)
{
    if (row->stock_levels > 0) {
        id_table_add(&skus_to_count, bytes_of_string(row->sku));
    }
}

static void open_count(struct cli *cli)
{
    /* A count without lines would cover the whole warehouse. */
    if (skus_to_count.count == 0) {
        cli_fail(cli, EXIT_CODE_REFUSED, "class %s has no SKU to count; no count was opened",
                 abc_class_names[chosen_class]);
        return;
    }
    if (skus_to_count.count > LIMIT_LINES) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "the class has more than the %d SKUs that a count can list; no count was "
                 "opened. Select fewer with --limit or --sku-prefix",
                 LIMIT_LINES);
        return;
    }
    hf_line *lines = memory_zalloc(skus_to_count.count * sizeof *lines);
    for (uint32_t i = 0; i < skus_to_count.count; i++) {
        lines[i].sku = id_table_text(&skus_to_count, i);
    }
    request.command = (hf_command){.kind = HF_OPEN_COUNT,
                                   .warehouse = report_options.request.warehouse,
                                   .lines = lines,
                                   .line_count = skus_to_count.count,
                                   .reason = "cycle count"};
    request.count_id = count_id;
    change_run_request(cli, &request);
}

static bool check(struct cli *cli)
{
    report_options.request.abc_class = has_class ? abc_class_names[chosen_class] : NULL;
    if (count_id != NULL && report_options.request.warehouse == 0) {
        return cli_usage_error(cli, "--open-count requires --warehouse");
    }
    return report_check_period(cli);
}

static bool show_by_units(struct cli *cli)
{
    /* The characters '>', '?' and '~' in the headings are layout flags; see table.h. */
    static const struct report_column columns[] = {
        {"sku", "SKU"},          {"abc_class", "CLASS"}, {"net_sold", ">NET SOLD"},
        {"on_hand", ">ON HAND"}, {"name", "?~NAME"},     {NULL, NULL}};
    const struct report_view view = {.kind = HF_V1_REPORT_KIND_ABC,
                                     .columns = columns,
                                     .write = write_row,
                                     .explain = print_class_totals,
                                     .take = count_id != NULL ? collect_sku : NULL,
                                     .needs_all_rows = count_id != NULL};
    return report_show(cli, &view);
}

static bool show_by_value(struct cli *cli)
{
    bool ok = cost_file_read(&costs, cli) &&
              abc_by_value_show(cli, &costs, count_id != NULL ? &skus_to_count : NULL);
    cost_file_free(&costs);
    return ok;
}

static void run(struct cli *cli)
{
    bool is_shown = costs.path != NULL ? show_by_value(cli) : show_by_units(cli);
    if (is_shown && count_id != NULL) {
        open_count(cli);
    }
    id_table_free(&skus_to_count);
}

const struct subcommand report_abc_subcommand = {
    .name = "report abc",
    .title = "Classify SKUs as A, B or C; open a cycle count",
    .operands = "[FILE]",
    .summary = "Classify SKUs by their net units sold. The default period is the last 30 days.",
    .details = "Class A has the SKUs that make the first 80 % of the units sold, B the next 15 %, "
               "and C the rest. SKUs with equal sales share the higher class. With --costs, the "
               "units are weighted by their unit cost.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report abc --since 365d --costs costs.csv\n"
                "holdfast report abc --warehouse 1 --class A --open-count week-12\n",
    .options = OPTIONS(REPORT_OPTIONS, REPORT_BY_OPTION,
                       CHOICE_OPTION("class", &chosen_class, "CLASS", abc_class_names,
                                     "Only the SKUs of this class", .given = &has_class),
                       ID_OPTION("open-count", &count_id, "COUNT",
                                 "Open a count of the listed SKUs in --warehouse",
                                 .requires = "class", .excludes = "totals"),
                       ABC_COSTS_OPTIONS(costs)),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check,
    .reads = true,
    .run = run,
};
