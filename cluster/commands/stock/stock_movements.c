/*
 * stock_movements.c - `holdfast stock movements`: sums the changes of a period by stock level and
 * operation.
 *
 * The end of the period is capped at the time when this command starts. Otherwise, later pages of
 * the result could include changes that were made after the first page was read.
 */
#include "base/limits.h"
#include "cli/moment.h"
#include "cli/subcommand.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "stock_common.h"
#include "warehouse.h"

static hf_v1_sum_history_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static struct period period;

static bool check_period(struct cli *cli)
{
    bool valid = parse_period_options(cli, &period, &filter.since_ms, &filter.until_ms);
    int64_t now_ms = clock_wall_ms();
    if (filter.until_ms == 0 || filter.until_ms > now_ms) {
        filter.until_ms = now_ms;
    }
    return valid;
}

static hf_verdict fetch_movements(struct cli *cli, const char *token, void *page)
{
    filter.page_token = token;
    return hf_v1_sum_history(cli->client, &filter, &cli->reading.options, page);
}

/* Prints one stock level: as JSON if `table` is NULL, or else as one row per operation. */
static void print_movement(struct table *table, const void *page, size_t at)
{
    const hf_v1_stock_movements *stock = ((const hf_v1_sum_history_response *)page)->items[at];
    if (table == NULL) {
        PRINT_JSON(render_stock_movements, stock);
        return;
    }
    for (size_t k = 0; k < stock->kinds_count; k++) {
        tabulate_kind_sum(table, stock, stock->kinds[k]);
    }
}

static void report_sku_not_found(struct cli *cli, hf_verdict verdict)
{
    fail_missing_stock(cli, filter.sku, verdict);
}

const struct subcommand stock_movements_subcommand = {
    .name = "stock movements",
    .title = "Summarize stock changes by operation",
    .operands = "[SKU]",
    .summary = "Summarize the changes of one SKU, or of every SKU, by operation.",
    .details = "Shows the number of changes, and how many units they added to (+) and removed "
               "from (-) the on-hand and held quantities. --wide adds the minimum, maximum and "
               "mean size of a change.",
    .examples = "holdfast stock movements --since yesterday --until today\n",
    .options = OPTIONS(PERIOD_OPTION_TABLE(period),
                       TEXT_OPTION("actor", &filter.actor, "NAME", LIMIT_TEXT_BYTES,
                                   "Include only changes made by this actor"),
                       WAREHOUSE_OPTION("warehouse", &filter.warehouse,
                                        "Warehouse (default: 1 with a SKU, otherwise all)")),
    .id = {"the SKU", &filter.sku},
    .check = check_period,
    .reads = true,
    .list = &(const struct listing){fetch_movements, kind_sum_headings, print_movement,
                                    report_sku_not_found},
};
