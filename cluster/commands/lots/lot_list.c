/* lot_list.c - `holdfast lot list`: lists the units of each lot (production batch) in each
 * warehouse. With --all or --recalled, lists each lot once, without quantities. */
#include "cli/subcommand.h"
#include "files/stock_keys.h"
#include "lot_options.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate_lots.h"
#include "unverified.h"

static hf_v1_list_lot_stock_request filter = {.size = sizeof filter, .page_size = LIMIT_PAGE_ROWS};
static bool lists_all_lots;
static bool recalled_only;
static bool unverified_only;
static struct id_table unverified_levels;
static bool has_listed_unverified;

static hf_verdict fetch_units(struct cli *cli, const char *token, void *page)
{
    filter.page_token = token;
    return hf_v1_list_lot_stock(cli->client, &filter, &cli->reading.options, page);
}

static const char *const units_headings[] = {"SKU",          ">WAREHOUSE", "LOT",      "EXPIRES",
                                             "+SHIPS UNTIL", ">ON HAND",   "?>PINNED", "?>MARKED",
                                             "~STATE",       "?CHECK",     NULL};

static void print_units(struct table *table, const void *page, size_t at)
{
    const hf_v1_lot_stock *row = ((const hf_v1_list_lot_stock_response *)page)->items[at];
    char time[READABLE_BYTES];
    if (table == NULL) {
        PRINT_JSON(render_lot_stock, row);
        return;
    }
    uint32_t number;
    bool is_unverified = stock_keys_find(&unverified_levels, row->sku, row->warehouse, &number);
    has_listed_unverified = has_listed_unverified || is_unverified;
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
    table_text(table, is_unverified ? "unverified" : "");
}

static hf_v1_list_unverified_stock_request unverified_filter(void)
{
    return (hf_v1_list_unverified_stock_request){.size =
                                                     sizeof(hf_v1_list_unverified_stock_request),
                                                 .page_size = LIMIT_PAGE_ROWS,
                                                 .sku = filter.sku,
                                                 .sku_prefix = filter.sku_prefix,
                                                 .warehouse = filter.warehouse};
}

static void remember_unverified(void *context, const hf_v1_unverified_stock *level)
{
    (void)stock_keys_add(context, bytes_of_string(level->sku), level->warehouse);
}

static hf_verdict fetch_unverified(struct cli *cli, const char *token, void *page)
{
    hf_v1_list_unverified_stock_request list = unverified_filter();
    list.page_token = token;
    return hf_v1_list_unverified_stock(cli->client, &list, &cli->reading.options, page);
}

static const char *const unverified_headings[] = {
    "SKU", ">WAREHOUSE", ">SELLABLE", "COUNTED BY LOT", "~REASON", NULL};

static void print_unverified(struct table *table, const void *page, size_t at)
{
    const hf_v1_unverified_stock *level =
        ((const hf_v1_list_unverified_stock_response *)page)->items[at];
    char time[READABLE_BYTES];
    if (table == NULL) {
        PRINT_JSON(render_unverified_stock, level);
        return;
    }
    table_text(table, level->sku);
    table_uint(table, level->warehouse);
    table_int(table, level->sellable);
    table_text(table, level->counted_at_ms != 0 ? readable_local_time(level->counted_at_ms, time)
                                                : "never");
    table_text(table, unverified_reason_text(level));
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
    if (filter.lot != NULL && unverified_only) {
        return cli_usage_error(cli, "--unverified lists whole stock levels; omit the lot");
    }
    if (unverified_only && (lists_all_lots || recalled_only)) {
        return cli_usage_error(cli, "--unverified cannot be used with --all or --recalled");
    }
    return filter.lot == NULL || check_lot_id(cli, filter.lot);
}

static void run_list(struct cli *cli)
{
    if (lists_all_lots || recalled_only) {
        listing_print(cli, &(struct listing){fetch_lots, lot_headings, print_lot, NULL});
        return;
    }
    if (unverified_only) {
        listing_print(
            cli, &(struct listing){fetch_unverified, unverified_headings, print_unverified, NULL});
        return;
    }
    if (cli->output == OUTPUT_TABLE) {
        (void)visit_unverified(cli, unverified_filter(), remember_unverified, &unverified_levels);
    }
    listing_print(cli, &(struct listing){fetch_units, units_headings, print_units, NULL});
    id_table_free(&unverified_levels);
    if (has_listed_unverified) {
        stdout_flush();
        cli_note(cli,
                 "the lots of an unverified stock level may differ from the shelf. Count it by "
                 "lot, with holdfast count submit --lot");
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
        "units are in no known lot. In an unverified stock level, the lots may differ from the "
        "shelf until you count it by lot. --wide adds the time at which shipping stops.",
    .examples = "holdfast lot list milk\n"
                "holdfast lot list --recalled\n",
    .options = OPTIONS(
        WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Show only this warehouse (default: all)"),
        ID_OPTION("sku-prefix", &filter.sku_prefix, "TEXT", "Show only SKUs with this prefix"),
        FLAG_OPTION("all", &lists_all_lots,
                    "List every known lot once, even if it is empty, without quantities",
                    .excludes = "warehouse"),
        FLAG_OPTION("recalled", &recalled_only, "Like --all, but only lots blocked with lot block",
                    .excludes = "warehouse"),
        FLAG_OPTION("unverified", &unverified_only,
                    "List the unverified stock levels instead of their lots")),
    .id = {"the SKU", &filter.sku},
    .check = take_lot,
    .reads = true,
    .run = run_list,
};
