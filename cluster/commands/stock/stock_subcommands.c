/*
 * stock_subcommands.c - `holdfast stock set|adjust|get|list|check`.
 *
 * Lists are read page by page. Each page shows the ledger at the time it was read, and is never
 * older than the previous page.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/command_time.h"
#include "cli/hint.h"
#include "cli/moment.h"
#include "cli/results/change_output.h"
#include "cli/results/shortages.h"
#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "commands/allocation/limit_options.h"
#include "net_figure.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "past_stocks.h"
#include "stock_common.h"
#include "stock_sums.h"
#include "warehouse.h"

/* ---- set, adjust ---- */

/* Parses the quantity of `stock set`. A sign is refused, because a user who writes "+7" wants to
 * add 7 units, not to set the level to 7. The exception is a minus sign with --net-of confirmed or
 * backordered. The quantity is then the units on hand minus the units of those orders, and can be
 * negative. */
static bool parse_absolute_quantity(struct cli *cli, const char *sku, int64_t *quantity)
{
    const char *word = cli->arguments.operands[1];
    if (*word == '-' && request.net_of_confirmed) {
        return take_quantity(cli, 1, -LIMIT_QUANTITY, quantity);
    }
    if ((*word == '+' || *word == '-') && word[1] != '\0') {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "%s is a relative change, but stock set takes the total on hand; use: %s",
                        word,
                        hint_command("stock adjust", HINT_OPERANDS(sku, word), "--reason REASON"));
    }
    return take_quantity(cli, 1, 0, quantity);
}

/* Refuses to create a SKU such as "apple@2" at a terminal, because the user probably means "apple"
 * in warehouse 2. The name is accepted if that SKU already exists, if --warehouse is given, or in a
 * script. Returns false after reporting an error. */
static bool check_new_sku(struct cli *cli, const hf_command *command)
{
    if (command->warehouse != 0 || !sku_has_warehouse_suffix(command->sku) ||
        !cli_is_interactive(cli)) {
        return true;
    }
    hf_stock_list *list;
    if (!cli_connect(cli)) {
        return false;
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_stock(cli->client, command->sku, 0, NULL, &list));
    if (verdict == HF_SKU_NOT_FOUND) {
        struct buffer hint = {0};
        warehouse_append_hint(&hint, command->sku);
        cli_fail(cli, EXIT_CODE_USAGE,
                 "SKU %s not found%.*s; to create a SKU with that name, add --warehouse 1",
                 command->sku, (int)hint.len, (const char *)hint.data);
        buffer_free(&hint);
    } else if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, list->message, NULL);
    }
    hf_free(list);
    return verdict == HF_OK;
}

static int64_t expected_version;

#define LEVEL_OPTIONS                                                                              \
    WAREHOUSE_OPTION("warehouse", &request.command.warehouse, "Warehouse (default: 1)"),           \
        NUMBER_OPTION(                                                                             \
            "expected-version", &expected_version, "V", 0, INT64_MAX,                              \
            "Fail unless the stock level has this version; 0 means that it must not exist",        \
            .given = &request.command.has_expected_version)

static struct net_options net_options;
static const char *as_of;

static bool check_set(struct cli *cli)
{
    hf_command *command = &request.command;
    command->expected_version = (uint64_t)expected_version;
    struct net_figure figure;
    if (!net_figure_parse(cli, &net_options, &figure)) {
        return false;
    }
    net_figure_apply(&figure, &request);
    return parse_absolute_quantity(cli, command->sku, &command->quantity) &&
           check_new_sku(cli, command) && parse_as_of(cli, as_of, &request);
}

const struct subcommand stock_set_subcommand = {
    .name = "stock set",
    .title = "Set the units on hand of a SKU",
    .operands = "SKU N",
    .summary = "Set the number of units on hand. Creates the stock level if it does not exist.",
    .details =
        "With --as-of, N is what was there at that time, and the sales and other movements since "
        "then are added to it. It is refused with COUNT_STALE if the stock level has a newer "
        "observation. A date means the start of that day, and is refused if units arrived on that "
        "day, because N may or may not include them.\n\n"
        "N includes damaged, inspection and blocked units, unless it is --net-of unsellable. The "
        "damaged and inspection quantities change only if you give --damaged or --inspection, or "
        "if N is less than their sum. With --net-of confirmed or backordered, N may be negative.",
    .examples = "holdfast stock set apple 100\n"
                "holdfast stock set apple 97 --as-of 10m --net-of confirmed\n"
                "holdfast stock set apple 100 --damaged 4\n"
                "holdfast stock set milk 30 --lot L1=12 --lot L2=18\n"
                "holdfast stock set apple 40 --warehouse 2\n",
    .options = OPTIONS(
        LEVEL_OPTIONS,
        TEXT_OPTION("as-of", &as_of, "TIME", LIMIT_TEXT_BYTES,
                    "When N was observed (default: now), " MOMENT_HELP),
        NET_FIGURE_OPTIONS(net_options),
        NUMBER_OPTION("damaged", &request.damaged, "N", 0, LIMIT_QUANTITY,
                      "Damaged units that were observed", .given = &request.has_damaged),
        NUMBER_OPTION("inspection", &request.inspection, "N", 0, LIMIT_QUANTITY,
                      "Units in inspection that were observed", .given = &request.has_inspection),
        FLAG_OPTION("reactivate", &request.reactivate,
                    "Put a retired stock level on sale again, or create an active one for a SKU "
                    "that is retired everywhere"),
        FLAG_OPTION("force", &request.force,
                    "Allow a quantity below the reserved units, leaving the stock overcommitted")),
    .id = {"the SKU", &request.command.sku},
    .check = check_set,
    .sends = HF_SET_STOCK,
};

static bool check_adjust(struct cli *cli)
{
    hf_command *command = &request.command;
    command->expected_version = (uint64_t)expected_version;
    return take_quantity(cli, 1, -LIMIT_QUANTITY, &command->quantity) &&
           (command->quantity != 0 || cli_usage_error(cli, "the adjustment must not be 0")) &&
           (command->reason != NULL ||
            cli_usage_error(cli,
                            "--reason is required, such as RECEIVE, ADJUST, DAMAGE or RETURN"));
}

const struct subcommand stock_adjust_subcommand = {
    .name = "stock adjust",
    .title = "Add or remove units, with a reason",
    .operands = "SKU +N|-N",
    .summary = "Add units to a stock level, or remove units from it. Requires --reason.",
    .details = "Only sellable units that no order holds can be removed, unless you use --force. To "
               "write off units that are marked as damaged, use stock mark --discard.",
    .examples = "holdfast stock adjust apple +20 --reason RECEIVE\n"
                "holdfast stock adjust milk +6 --reason RECEIVE --lot L1 --expires 2027-03-31\n"
                "holdfast stock adjust apple -2 --reason DAMAGE --remark \"dropped crate\"\n",
    .options = OPTIONS(LEVEL_OPTIONS, FORCE_DEPARTURE_OPTION("units that have already left")),
    .id = {"the SKU", &request.command.sku},
    .check = check_adjust,
    .sends = HF_ADJUST_STOCK,
};

/* ---- get ---- */

static void print_stocks_table(struct cli *cli, const hf_stock_list *list)
{
    struct table table;
    size_t found = 0;
    table_begin(&table, stdout, stock_headings);
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].verdict == HF_OK) {
            found++;
            tabulate_stock(&table, hf_stock_message_at(list, i));
        } else {
            fail_missing_stock(cli, list->items[i].stock.sku, list->items[i].verdict);
        }
    }
    if (found > 0) {
        table_flush(&table);
    }
    table_free(&table);
}

static void get_stocks(struct cli *cli, const hf_stock_key *keys, size_t count)
{
    hf_stock_list *list;
    hf_verdict verdict =
        CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, &cli->reading.options, &list));
    if (reply_accept(cli, verdict, list)) {
        /* The first stock level that was not found sets the exit code. */
        for (size_t i = 0; i < list->count && cli->exit_code == EXIT_CODE_DONE; i++) {
            cli->exit_code = exit_code_of(list->items[i].verdict);
        }
        if (cli->output == OUTPUT_JSON) {
            for (size_t i = 0; i < list->count; i++) {
                PRINT_JSON(render_stock_item, list, i);
            }
        }
        if (cli->output == OUTPUT_TABLE) {
            print_stocks_table(cli, list);
        }
    }
    hf_free(list);
}

static hf_stock_filter filter = HF_STOCK_FILTER;
static bool all_warehouses;
static int64_t at_ms;

#define AT_OPTION                                                                                  \
    PAST_OPTION("at", &at_ms,                                                                      \
                "Show stock as of this time, " MOMENT_HELP "; a date means the start of that day")

static bool check_get(struct cli *cli)
{
    return check_skus(cli) &&
           (!all_warehouses || at_ms == 0 ||
            cli_usage_error(cli, "--all-warehouses cannot be used with --at; use --warehouse"));
}

static void run_get(struct cli *cli)
{
    size_t count = (size_t)cli->arguments.operand_count;
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    for (size_t i = 0; i < count; i++) {
        keys[i] = (hf_stock_key){cli->arguments.operands[i], filter.warehouse};
    }
    if (at_ms != 0) {
        show_past_stocks(cli, at_ms, keys, count, NULL);
    } else if (all_warehouses) {
        /* The argument 0 selects the current quantities, instead of those that can be promised by
         * some date. */
        show_stock_sums(cli, 0);
    } else {
        get_stocks(cli, keys, count);
    }
    free(keys);
}

const struct subcommand stock_get_subcommand = {
    .name = "stock get",
    .title = "Show the stock levels of SKUs",
    .operands = "SKU...",
    .summary = "Show stock levels, all read at the same log index. Exits with status 1 if one "
               "is not found.",
    .examples = "holdfast stock get apple pear\n"
                "holdfast stock get apple --all-warehouses\n",
    .options = OPTIONS(WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Warehouse (default: 1)",
                                        .excludes = "all-warehouses"),
                       FLAG_OPTION("all-warehouses", &all_warehouses,
                                   "Show every warehouse that has the SKU, and the total"),
                       AT_OPTION),
    .check = check_get,
    .reads = true,
    .run = run_get,
};

/* ---- list ---- */

static hf_verdict fetch_stocks(struct cli *cli, const char *token, void *page)
{
    return hf_find_stock(cli->client, &filter, LIMIT_PAGE_ROWS, token, &cli->reading.options, page);
}

static void print_stock(struct table *table, const void *page, size_t at)
{
    const hf_stock_list *list = page;
    if (table != NULL) {
        tabulate_stock(table, hf_stock_message_at(list, at));
    } else {
        PRINT_JSON(render_stock, hf_stock_message_at(list, at));
    }
}

static bool check_list(struct cli *cli)
{
    return !(filter.low_only || filter.overcommitted_only) || at_ms == 0 ||
           cli_usage_error(cli, "--low and --overcommitted cannot be used with --at");
}

static void run_list(struct cli *cli)
{
    if (at_ms != 0) {
        show_past_stocks(cli, at_ms, NULL, 0, &filter);
    } else {
        listing_print(cli, &(struct listing){fetch_stocks, stock_headings, print_stock, NULL});
    }
}

const struct subcommand stock_list_subcommand = {
    .name = "stock list",
    .title = "List stock levels",
    .summary = "List stock levels, sorted by SKU and warehouse.",
    .examples = "holdfast stock list --low\n"
                "holdfast stock list --warehouse 2 --at yesterday\n",
    .options = OPTIONS(
        FLAG_OPTION("low", &filter.low_only,
                    "Show only stock that is at or below its low-stock threshold, or sold out",
                    .excludes = "overcommitted"),
        FLAG_OPTION("overcommitted", &filter.overcommitted_only,
                    "Show only stock with more units reserved than on hand"),
        FLAG_OPTION("include-retired", &filter.retired_too, "Also show retired stock levels"),
        ID_OPTION("sku-prefix", &filter.sku_prefix, "TEXT", "Show only SKUs with this prefix"),
        WAREHOUSE_OPTION("warehouse", &filter.warehouse, "Show only this warehouse (default: all)"),
        AT_OPTION),
    .check = check_list,
    .reads = true,
    .run = run_list,
};

/* ---- check ---- */

static hf_v1_check_stock_request check = {.size = sizeof check};
static struct limit_options limits;

static bool resolve_check_options(struct cli *cli)
{
    return limit_options_apply(cli, &limits, &request) && resolve_sources(cli);
}

static void print_availability(struct cli *cli, hf_v1_check_stock_response *availability)
{
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_check_stock_response, availability);
        return;
    }
    if (availability->ended_limits_count > 0) {
        cli_note(cli, "--limit-until is in the past, so the purchase limits no longer apply");
    }
    if (availability->failed_lines_count == 0) {
        puts(check.allow_backorder ? "all lines are available or can be backordered"
                                   : "all lines are available");
        change_print_line_table(placed_line_headings, availability->placed_lines,
                                availability->placed_lines_count);
        return;
    }
    if (has_choice_of_warehouses(&check)) {
        const struct shortages shortages = {check, availability};
        struct buffer line = {};
        shortages_describe(&shortages, cli, &line);
        cli_print_line(&line);
        buffer_free(&line);
        shortages_print(&shortages);
        return;
    }
    struct table table;
    table_begin(&table, stdout, failed_line_headings);
    for (size_t i = 0; i < availability->failed_lines_count; i++) {
        tabulate_failed_line(&table, availability->failed_lines[i]);
    }
    table_end(&table);
}

static void run_check(struct cli *cli)
{
    hf_v1_check_stock_response *availability;
    check.lines = request.command.lines;
    check.lines_count = request.command.line_count;
    check.sources = request.sources;
    check.sources_count = request.source_count;
    check.pool = request.pool;
    check.near = request.near;
    check.purchase_limits = request.purchase_limits;
    check.purchase_limits_count = request.purchase_limits_count;
    check.split = request.split;
    check.split_lines = request.split_lines;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_check_stock(cli->client, &check, &cli->reading.options, &availability));
    if (reply_accept(cli, verdict, availability)) {
        cli->exit_code = availability->available ? EXIT_CODE_DONE : EXIT_CODE_REFUSED;
        print_availability(cli, availability);
    }
    hf_free(availability);
}

const struct subcommand stock_check_subcommand = {
    .name = "stock check",
    .title = "Check whether quantities are available",
    .operands = "SKU=QTY[@WAREHOUSE]...",
    .summary = "Check whether all lines are available, at one log index, without reserving "
               "them. Exits with status 1 if any line is not.",
    .examples = "holdfast stock check apple=3 pear=1@2\n"
                "holdfast stock check apple=3 --sources 2,1 --split-lines\n"
                "holdfast stock check apple=3 --channel app --pool germany\n",
    .options =
        OPTIONS(LINES_WAREHOUSE_OPTION("Warehouse"),
                ID_OPTION("replaces", &check.replaces, "ORDER",
                          "Count the units held by this order, such as a cart, as available"),
                FLAG_OPTION("allow-backorder", &check.allow_backorder,
                            "Count units that can be backordered as available"),
                TEXT_OPTION("channel", &check.channel, "NAME", LIMIT_CHANNEL_BYTES,
                            "Check for an order of this sales channel, with its quotas"),
                LIMIT_OPTIONS(limits), SOURCES_OPTIONS),
    .lines = true,
    .check = resolve_check_options,
    .reads = true,
    .run = run_check,
};
