/*
 * stock_movements.c - `holdfast stock movements`: what the changes of a time have moved, summed up
 * by stock and kind.
 *
 * All pages are of the same changes: those up to now at most.
 */
#include "base/limits.h"
#include "cli/moment.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "stock_verbs.h"
#include "warehouse.h"

static void print_page(const struct verb *verb, const hf_history_sums *page, struct table *table)
{
    struct buffer line = {0};
    for (size_t i = 0; i < page->count; i++) {
        const hf_stock_movements *stock = &page->items[i];
        if (verb->output == OUTPUT_JSON) {
            struct json json = json_into(&line);
            render_stock_sums(&json, stock);
            verb_print_line(&line);
            continue;
        }
        for (size_t k = 0; k < stock->kind_count; k++) {
            tabulate_kind_sum(table, stock, &stock->kinds[k]);
        }
    }
    if (verb->output == OUTPUT_TABLE && table->cell_count > 0) {
        table_flush(table);
    }
    buffer_free(&line);
}

static void show_sums(struct verb *verb, const hf_history_filter *filter, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_history_sums *page;
    table_begin(&table, stdout, kind_sum_headings);
    reading_begin(reading);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict =
            verb_waited(verb, hf_sum_history(verb->client, filter, LIMIT_PAGE_ROWS, pages.token,
                                             &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            print_page(verb, page, &table);
        } else if (verdict > 0) {
            fail_missing_stock(verb, filter->sku, verdict);
        }
    }
    if (verb->output == OUTPUT_TABLE && verb->exit_code == EXIT_CODE_DONE && !table.headed) {
        table_flush(&table);
    }
    reading_end(verb, reading);
    table_free(&table);
}

int verb_stock_movements(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    hf_history_filter filter = HF_HISTORY_FILTER;
    int64_t warehouse = 0;
    struct period period = {0};
    const struct command_option options[] = {
        PERIOD_OPTION_TABLE(period),
        {.kind = OPTION_TEXT,
         .name = "actor",
         .target = &filter.actor,
         .value_name = "NAME",
         .max = LIMIT_TEXT_BYTES,
         .help = "Include only changes made by this actor"},
        WAREHOUSE_OPTION(warehouse, "Warehouse (default: 1 with a SKU, otherwise all)"),
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock movements",
        .operands = "[SKU]",
        .summary = "Summarize the changes of one SKU, or of every SKU, by operation.",
        .details = "Shows the number of changes, and how many units they added to (+) and removed "
                   "from (-) the on-hand and held quantities. --wide adds the minimum, maximum and "
                   "mean size of a change.",
        .examples = "holdfast stock movements --since yesterday --until today\n",
        .options = options,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    filter.warehouse = (uint32_t)warehouse;
    if ((verb.arguments.operand_count == 0 || take_sku(&verb, 0, &filter.sku)) &&
        take_period(&verb, &period, &filter.since_ms, &filter.until_ms) && verb_connect(&verb)) {
        int64_t now_ms = clock_wall_ms();
        bool has_passed = filter.until_ms != 0 && filter.until_ms < now_ms;
        filter.until_ms = has_passed ? filter.until_ms : now_ms;
        show_sums(&verb, &filter, &reading);
    }
    return verb_end(&verb);
}
