/* stock_available.c - `holdfast stock available`: the units that a sales channel can sell. */
#include <string.h>

#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "output/render.h"
#include "stock_common.h"

enum { WAREHOUSE_LIST_BYTES = 4096 };

static hf_v1_get_availability_request query = {.size = sizeof query};
static const char *warehouse_lists[LIMIT_POOL_WAREHOUSES];
static size_t warehouse_list_count;

static bool check_available(struct cli *cli)
{
    static uint32_t warehouses[LIMIT_POOL_WAREHOUSES];
    query.skus = (const char *const *)cli->arguments.operands;
    query.skus_count = (size_t)cli->arguments.operand_count;
    query.warehouses = warehouses;
    struct buffer joined = {0};
    for (size_t i = 0; i < warehouse_list_count; i++) {
        buffer_printf(&joined, "%s%s", i > 0 ? "," : "", warehouse_lists[i]);
    }
    buffer_append(&joined, "", 1);
    bool is_valid =
        check_skus(cli) &&
        (warehouse_list_count == 0 ||
         resolve_warehouse_list(cli, "--warehouse", (const char *)joined.data, warehouses,
                                LIMIT_POOL_WAREHOUSES, &query.warehouses_count));
    buffer_free(&joined);
    return is_valid;
}

static void print_table(const hf_v1_get_availability_response *reply)
{
    static const char *const headings[] = {"SKU", ">AVAILABLE", "?~NOTE", NULL};
    static const char *const with_backorders[] = {"SKU", ">AVAILABLE", ">BACKORDERABLE", "?~NOTE",
                                                  NULL};
    struct table table;
    size_t unknown = 0; /* unknown_skus is in the order of the request */
    table_begin(&table, stdout, query.allow_backorder ? with_backorders : headings);
    for (size_t i = 0; i < reply->available_count && i < query.skus_count; i++) {
        bool is_unknown = unknown < reply->unknown_skus_count &&
                          strcmp(reply->unknown_skus[unknown], query.skus[i]) == 0;
        unknown += is_unknown;
        table_text(&table, query.skus[i]);
        table_int(&table, reply->available[i]);
        if (query.allow_backorder) {
            table_int(&table, reply->backorderable[i]);
        }
        table_text(&table, is_unknown ? "not found in the selected warehouses" : "");
    }
    table_end(&table);
}

static void run_available(struct cli *cli)
{
    hf_v1_get_availability_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_availability(cli->client, &query, &cli->reading.options, &reply));
    if (reply_accept(cli, verdict, reply)) {
        cli->exit_code = reply->unknown_skus_count == 0 ? EXIT_CODE_DONE : EXIT_CODE_REFUSED;
        if (cli->output == OUTPUT_JSON) {
            PRINT_JSON(render_get_availability_response, reply);
        } else {
            print_table(reply);
        }
    }
    hf_free(reply);
}

const struct subcommand stock_available_subcommand = {
    .name = "stock available",
    .title = "Show how many units a storefront can sell",
    .operands = "SKU...",
    .operands_max = LIMIT_AVAILABILITY_SKUS,
    .summary = "Show how many units of each SKU an order could get from stock, without purchase "
               "limits. Exits with status 1 if a SKU is not found.",
    .examples = "holdfast stock available apple pear\n"
                "holdfast stock available apple pear --channel app --pool germany\n",
    .options = OPTIONS(LIST_OPTION("warehouse", &warehouse_list_count, warehouse_lists, "W,W",
                                   WAREHOUSE_LIST_BYTES,
                                   "Add up these warehouses; can be repeated (default: 1)"),
                       ID_OPTION("pool", &query.pool, "NAME", "Add up the warehouses of this pool",
                                 .excludes = "warehouse"),
                       TEXT_OPTION("channel", &query.channel, "NAME", LIMIT_CHANNEL_BYTES,
                                   "Sales channel, whose quotas the order could use"),
                       FLAG_OPTION("allow-backorder", &query.allow_backorder,
                                   "Also show how many more units can be backordered")),
    .check = check_available,
    .reads = true,
    .run = run_available,
};
