/*
 * abc_by_value.c - writes `holdfast report abc --costs`, which ranks SKUs into the classes A, B and
 * C by the value of their sales. See abc_by_value.h.
 */
#include "abc_by_value.h"

#include <stdckdint.h>

#include "output/readable.h"
#include "report_pages.h"

struct value_report {
    struct abc_ranking ranking;
    /* Collects the written SKUs that have a stock level. May be NULL. */
    struct id_table *listed;
};

static void write_row(struct report_output *output, const struct abc_sku *sku,
                      const char *class_name)
{
    char value[MONEY_TEXT_BYTES];
    report_text(output, sku->sku);
    report_text(output, class_name);
    report_int(output, sku->net_sold);
    report_int(output, sku->on_hand);
    if (sku->has_cost) {
        report_decimal(output, money_text(sku->value, value));
    } else {
        report_none(output);
    }
    report_text(output, sku->name);
}

/* Adds `units` to *sum. On overflow the sum saturates, as do the totals that the server
 * computes. */
static void add_units(int64_t *sum, int64_t units)
{
    if (ckd_add(sum, *sum, units)) {
        *sum = units > 0 ? INT64_MAX : INT64_MIN;
    }
}

static void write_totals(struct report_output *output, const struct abc_ranking *ranking)
{
    char label[] = "(total)";
    char empty[] = "";
    struct abc_sku totals = {.sku = output->table != NULL ? label : empty,
                             .name = empty,
                             .has_cost = true,
                             .value = ranking->value};
    for (size_t i = 0; i < ranking->count; i++) {
        add_units(&totals.net_sold, ranking->skus[i].net_sold);
        add_units(&totals.on_hand, ranking->skus[i].on_hand);
    }
    write_row(output, &totals, "");
}

static void explain_classes(const struct abc_ranking *ranking)
{
    uint64_t skus[ABC_CLASSES] = {0};
    money values[ABC_CLASSES] = {0};
    for (size_t i = 0; i < ranking->count; i++) {
        skus[ranking->skus[i].abc_class]++;
        values[ranking->skus[i].abc_class] += ranking->skus[i].value;
    }
    for (int i = 0; i < ABC_CLASSES; i++) {
        char number[READABLE_BYTES];
        printf("Class %s: %s %s with %.1f %% of the value sold\n", abc_class_names[i],
               readable_number((int64_t)skus[i], number), readable_plural(skus[i], "SKU", "SKUs"),
               ranking->value > 0 ? 100 * (double)values[i] / (double)ranking->value : 0);
    }
}

static void write_rows(struct report_output *output, void *context)
{
    const struct value_report *report = context;
    const struct abc_ranking *ranking = &report->ranking;
    const hf_v1_get_report_request *query = &report_options.request;
    uint64_t wanted = report_wanted_rows(output, report->listed != NULL);
    uint64_t selected = 0;
    for (size_t i = 0; i < ranking->count; i++) {
        const struct abc_sku *sku = &ranking->skus[query->ascending ? ranking->count - 1 - i : i];
        const char *class_name = abc_class_names[sku->abc_class];
        if (query->abc_class != NULL && strcmp(query->abc_class, class_name) != 0) {
            continue;
        }
        selected++;
        if (selected > wanted) {
            continue;
        }
        write_row(output, sku, class_name);
        if (report->listed != NULL && sku->has_stock_level) {
            id_table_add(report->listed, bytes_of_string(sku->sku));
        }
    }
    if (report_begin_totals(output, report_options.totals_only)) {
        write_totals(output, ranking);
    }
    if (output->table != NULL) {
        table_flush(output->table);
    }
    report_print_period(output, ranking->since_ms, ranking->until_ms, query->by_occurred);
    if (output->table != NULL) {
        report_explain_limit(wanted, selected);
        explain_classes(ranking);
    }
}

bool abc_by_value_show(struct cli *cli, const struct cost_file *source, struct id_table *listed)
{
    /* Each column has a field name and a table heading. A heading's leading punctuation sets its
     * format (table.h). */
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"abc_class", "CLASS"},
                                                   {"net_sold", ">NET SOLD"},
                                                   {"on_hand", ">ON HAND"},
                                                   {"value_sold", ">VALUE SOLD"},
                                                   {"name", "?~NAME"},
                                                   {NULL, NULL}};
    struct value_report report = {.listed = listed};
    if (abc_ranking_read(&report.ranking, cli, report_options.request, source)) {
        report_output_run(cli, columns, write_rows, &report);
        stdout_flush();
    }
    abc_ranking_free(&report.ranking);
    return cli->exit_code == EXIT_CODE_DONE;
}
