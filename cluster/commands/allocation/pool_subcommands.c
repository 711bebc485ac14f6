/*
 * pool_subcommands.c - `holdfast pool put|list|remove`.
 */
#include <inttypes.h>

#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "output/render.h"

static bool check_put(struct cli *cli)
{
    static uint32_t warehouses[LIMIT_POOL_WAREHOUSES];
    request.warehouses = warehouses;
    return resolve_warehouse_list(cli, "the pool", cli->arguments.operands[1], warehouses,
                                  LIMIT_POOL_WAREHOUSES, &request.warehouses_count);
}

const struct subcommand pool_put_subcommand = {
    .name = "pool put",
    .title = "Name a list of warehouses for orders",
    .operands = "POOL W,W",
    .summary = "Create a pool of up to 256 warehouses, or replace its warehouses. Each W is a "
               "number or a registered name.",
    .details = "An order with --pool tries the warehouses in this order, or with --near the "
               "nearest first. A pool has no stock of its own, so pools can overlap.",
    .examples = "holdfast pool put germany 2,1\n",
    .id = {"the pool", &request.pool},
    .check = check_put,
    .sends = HF_PUT_POOL,
};

const struct subcommand pool_remove_subcommand = {
    .name = "pool remove",
    .title = "Remove a pool",
    .operands = "POOL",
    .summary = "Remove a pool. Its warehouses, their stock and the orders placed in them remain.",
    .examples = "holdfast pool remove germany\n",
    .id = {"the pool", &request.pool},
    .sends = HF_REMOVE_POOL,
};

/* ---- list ---- */

/* The prefix '~' is a formatting flag; see struct table in output/table.h. */
static const char *const headings[] = {"POOL", "~WAREHOUSES", NULL};

static void tabulate_pool(struct table *table, const hf_v1_pool *pool)
{
    struct buffer numbers = {0};
    for (size_t i = 0; i < pool->warehouses_count; i++) {
        buffer_printf(&numbers, "%s%" PRIu32, i > 0 ? ", " : "", pool->warehouses[i]);
    }
    buffer_append(&numbers, "", 1);
    table_text(table, pool->pool);
    table_text(table, (const char *)numbers.data);
    buffer_free(&numbers);
}

static hf_verdict fetch_pools(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_pools_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = token};
    return hf_v1_list_pools(cli->client, &list, &cli->reading.options, page);
}

static void print_pool(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_pools_response *list = page;
    if (table != NULL) {
        tabulate_pool(table, list->items[at]);
    } else {
        PRINT_JSON(render_pool, list->items[at]);
    }
}

const struct subcommand pool_list_subcommand = {
    .name = "pool list",
    .title = "List pools",
    .summary = "List the pools by name, each with its warehouses in order of preference.",
    .examples = "holdfast pool list\n",
    .reads = true,
    .list = &(const struct listing){fetch_pools, headings, print_pool, NULL},
};
