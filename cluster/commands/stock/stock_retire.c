/* stock_retire.c - `holdfast stock retire`: takes a SKU off sale in one warehouse, or in all. */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/change.h"
#include "cli/checks/retirement.h"
#include "cli/results/change_output.h"
#include "cli/subcommand.h"
#include "output/tabulate.h"

static bool all_warehouses;

/* Returns NULL after reporting a failed call. */
static hf_v1_sum_stock_response *read_levels(struct cli *cli)
{
    hf_v1_sum_stock_response *reply;
    hf_verdict verdict = read_sku_levels(cli, request.command.sku, &reply);
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, reply->message, nullptr);
        hf_free(reply);
        return nullptr;
    }
    return reply;
}

static void print_results(struct cli *cli, const hf_results *results)
{
    if (cli->output == OUTPUT_JSON) {
        for (size_t i = 0; i < results->count; i++) {
            change_print_json(&request, &results->items[i], hf_result_message_at(results, i));
        }
        return;
    }
    struct table table;
    puts("OK, retired in all warehouses");
    table_begin(&table, stdout, stock_headings);
    for (size_t i = 0; i < results->count; i++) {
        if (results->items[i].stock != nullptr) {
            tabulate_stock(&table, hf_result_message_at(results, i)->stock);
        }
    }
    table_end(&table);
}

/* Includes the stock levels that are already retired, so that a retry is the same batch. */
static bool retire_levels(struct cli *cli, const hf_v1_stock_sum *levels)
{
    hf_request *requests = memory_alloc(levels->places_count * sizeof *requests);
    for (size_t i = 0; i < levels->places_count; i++) {
        requests[i] = request;
        requests[i].command.warehouse = levels->places[i]->stock->warehouse;
    }
    hf_results *results;
    hf_verdict verdict =
        CLI_CALL(cli, hf_execute_atomic(cli->client, requests, levels->places_count,
                                        cli->request_id, 0, nullptr, &results));
    const hf_result *first = results->count > 0 ? &results->items[0] : nullptr;
    const char *message = first != nullptr ? first->message : hf_last_error();
    bool is_applied_now = false;
    if (verdict < 0 || first == nullptr) {
        cli_fail_call(cli, verdict, message, first);
    } else if (verdict != HF_OK) {
        cli_fail(cli, exit_code_of(verdict), "%s: %s", hf_verdict_name(verdict), message);
    } else {
        print_results(cli, results);
        is_applied_now = !first->replayed || first->attempts > 1;
    }
    hf_free(results);
    free(requests);
    return is_applied_now;
}

/* Another client may have created a stock level between the read and the batch. */
static void check_none_is_active(struct cli *cli)
{
    hf_v1_sum_stock_response *reply = read_levels(cli);
    uint32_t active = reply != nullptr ? find_active_warehouse(reply->sums[0], 0) : 0;
    if (active != 0) {
        stdout_flush();
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "the SKU has meanwhile gone on sale in warehouse %" PRIu32
                 "; run the command again%s",
                 active, cli->request_id != nullptr ? ", with a new --request-id" : "");
    }
    hf_free(reply);
}

static void run_retire(struct cli *cli)
{
    if (!all_warehouses) {
        change_run_request(cli, &request);
        return;
    }
    hf_v1_sum_stock_response *reply = cli_connect(cli) ? read_levels(cli) : nullptr;
    if (reply != nullptr && reply->sums[0]->places_count == 0) {
        cli_fail(cli, EXIT_CODE_REFUSED, "%s: no warehouse has this SKU",
                 hf_verdict_name(HF_SKU_NOT_FOUND));
    } else if (reply != nullptr && retire_levels(cli, reply->sums[0])) {
        check_none_is_active(cli);
    }
    hf_free(reply);
}

static bool check_retire(struct cli *cli)
{
    return !all_warehouses || cli->collector == nullptr ||
           cli_fail(cli, EXIT_CODE_USAGE,
                    "--all-warehouses cannot be used in a batch; write a line for each warehouse");
}

const struct subcommand stock_retire_subcommand = {
    .name = "stock retire",
    .title = "Stop selling a SKU",
    .operands = "SKU",
    .summary = "Retire a SKU in one warehouse or in all, so that it is no longer sold there.",
    .details =
        "Existing holds remain valid. Lists omit a retired stock level, but stock get, stock "
        "history and stock list --include-retired show it. To reactivate it, use stock set "
        "--reactivate.",
    .examples = "holdfast stock retire apple --warehouse 2\n"
                "holdfast stock retire apple --all-warehouses\n",
    .options =
        OPTIONS(WAREHOUSE_OPTION("warehouse", &request.command.warehouse,
                                 "Warehouse (default: 1, unless the SKU is on sale in another)",
                                 .excludes = "all-warehouses"),
                FLAG_OPTION("all-warehouses", &all_warehouses,
                            "Retire the SKU in every warehouse that has it, atomically")),
    .id = {"the SKU", &request.command.sku},
    .check = check_retire,
    .sends = HF_RETIRE_SKU,
    .run = run_retire,
};
