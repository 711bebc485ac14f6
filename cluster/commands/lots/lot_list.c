/* lot_list.c - `holdfast lot list`: lists the units of each lot (production batch) in each
 * warehouse. With --all or --recalled, lists each lot once, without quantities. */
#include "cli/subcommand.h"
#include "lot_options.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate_lots.h"

static hf_v1_list_lot_stock_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static bool lists_all_lots;
static bool recalled_only;
/* True if the lots of a listed stock level add up to more than is on hand, which calls for a
 * stocktake. */
static bool needs_stocktake;

static hf_verdict fetch_units(struct cli *cli, const char *token, void *page)
{
    filter.page_token = token;
    return hf_v1_list_lot_stock(cli->client, &filter, &cli->reading.options, page);
}

static const char *const units_headings[] = {"SKU",          ">WAREHOUSE", "LOT",      "EXPIRES",
                                             "+SHIPS UNTIL", ">ON HAND",   "?>PINNED", "?>MARKED",
                                             "~STATE",       NULL};

static void print_units(struct table *table, const void *page, size_t at)
{
    const hf_v1_lot_stock *row = ((const hf_v1_list_lot_stock_response *)page)->items[at];
    char time[READABLE_BYTES];
    if (table == NULL) {
        PRINT_JSON(render_lot_stock, row);
        return;
    }
    needs_stocktake = needs_stocktake || row->quantity < 0;
    table_text(table, row->sku);
    table_uint(table, row->warehouse);
    table_text(table, row->lot);
    table_text(table, row->expires);
    /* ships_until_ms is an exclusive limit. Subtract 1 ms, so that a limit at midnight is shown
     * with the last day of shipping and not with the next day. */
    table_text(table,
               row->ships_until_ms != 0 ? readable_local_time(row->ships_until_ms - 1, time) : "");
    table_int(table, row->quantity);
    table_nonzero(table, row->pinned);
    table_nonzero(table, row->marked);
    table_text(table, lot_state_text(row, clock_wall_ms()));
}

static hf_verdict fetch_lots(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_lots_request list = {.size = sizeof list,
                                          .page_size = LIMIT_PAGE_ROWS,
                                          .page_token = token,
                                          .sku = filter.sku,
                                          .sku_prefix = filter.sku_prefix,
                                          .lot = filter.lot,
                                          .recalled_only = recalled_only};
    return hf_v1_list_lots(cli->client, &list, &cli->reading.options, page);
}

static const char *const lot_headings[] = {"SKU", "LOT", "EXPIRES", "?RECALLED", NULL};

static void print_lot(struct table *table, const void *page, size_t at)
{
    const hf_v1_lot *lot = ((const hf_v1_list_lots_response *)page)->items[at];
    char time[READABLE_BYTES];
    if (table == NULL) {
        PRINT_JSON(render_lot, lot);
        return;
    }
    table_text(table, lot->sku);
    table_text(table, lot->lot);
    table_text(table, lot->expires);
    table_text(table, lot->recalled ? readable_local_time(lot->recalled_at_ms, time) : "");
}

static bool take_lot(struct cli *cli)
{
    filter.lot = cli->arguments.operand_count > 1 ? cli->arguments.operands[1] : NULL;
    return filter.lot == NULL || check_lot_id(cli, filter.lot);
}

static void run_list(struct cli *cli)
{
    if (lists_all_lots || recalled_only) {
        listing_print(cli, &(struct listing){fetch_lots, lot_headings, print_lot, NULL});
        return;
    }
    listing_print(cli, &(struct listing){fetch_units, units_headings, print_units, NULL});
    if (needs_stocktake) {
        stdout_flush();
        cli_note(cli,
                 "negative unassigned units mean that the lots add up to more than is on hand. "
                 "Count the stock level by lot, with holdfast count submit --lot");
    }
}

const struct subcommand lot_list_subcommand = {
    .name = "lot list",
    .title = "List lots with their dates and quantities",
    .operands = "[SKU] [LOT]",
    .summary = "List the lots in each stock level, soonest expiry first.",
    .details =
        "PINNED units are held for orders that asked for the lot. MARKED units are damaged or "
        "in inspection. A short-dated lot can be shipped, but backs no new holds. Unassigned "
        "units are in no known lot. --wide adds the time at which shipping stops.",
    .examples = "holdfast lot list milk\n"
                "holdfast lot list --recalled\n",
    .options = OPTIONS(
        WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Show only this warehouse (default: all)"),
        ID_OPTION("sku-prefix", &filter.sku_prefix, "TEXT", "Show only SKUs with this prefix"),
        FLAG_OPTION("all", &lists_all_lots,
                    "List every known lot once, even if it is empty, without quantities",
                    .excludes = "warehouse"),
        FLAG_OPTION("recalled", &recalled_only, "Like --all, but only lots blocked with lot block",
                    .excludes = "warehouse")),
    .id = {"the SKU", &filter.sku},
    .check = take_lot,
    .reads = true,
    .run = run_list,
};
