/*
 * stock_policy.c - `holdfast stock policy|retire`: how many units of a stock are not sold, from how
 * many on it is low, and how many are sold before they are there; and that none are sold any more.
 */
#include "cli/change.h"
#include "stock_verbs.h"
#include "warehouse.h"

int verb_stock_policy(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_SET_POLICY);
    int64_t warehouse = 0;
    const struct command_option options[] = {
        {.kind = OPTION_NUMBER,
         .name = "safety-stock",
         .target = &request.safety_stock,
         .given = &request.has_safety_stock,
         .value_name = "N",
         .min = 0,
         .max = LIMIT_QUANTITY,
         .help = "Units to withhold from sale; 0 means none"},
        {.kind = OPTION_NUMBER,
         .name = "low-stock",
         .target = &request.low_stock_threshold,
         .given = &request.has_low_stock_threshold,
         .value_name = "N",
         .min = 0,
         .max = LIMIT_QUANTITY,
         .help = "Report low stock (stock list --low) when at most N units are available"},
        {.kind = OPTION_NUMBER,
         .name = "backorder-limit",
         .target = &request.backorder_limit,
         .given = &request.has_backorder_limit,
         .value_name = "N",
         .min = 0,
         .max = LIMIT_QUANTITY,
         .help = "Maximum units that can be backordered; 0 disables backorders"},
        WAREHOUSE_OPTION(warehouse, "Warehouse (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock policy",
        .operands = "SKU",
        .summary =
            "Set the safety stock, low-stock threshold and backorder limit of a stock level.",
        .details = "Omitted values are not changed. Orders cannot reserve safety stock, but stock "
                   "set and stock adjust can remove it.",
        .examples = "holdfast stock policy apple --safety-stock 5 --low-stock 20\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.command.warehouse = (uint32_t)warehouse;
    if (!request.has_safety_stock && !request.has_low_stock_threshold &&
        !request.has_backorder_limit) {
        verb_misused(
            &verb, "at least one of --safety-stock, --low-stock and --backorder-limit is required");
    } else if (take_sku(&verb, 0, &request.command.sku)) {
        change_run_request(&verb, &request);
    }
    return verb_end(&verb);
}

int verb_stock_retire(int argc, char **argv)
{
    struct verb verb = {0};
    hf_command command = {.kind = HF_RETIRE_SKU};
    int64_t warehouse = 0;
    const struct command_option options[] = {
        WAREHOUSE_OPTION(warehouse, "Warehouse (default: 1)"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock retire",
        .operands = "SKU",
        .summary = "Retire a SKU in a warehouse, so that it is no longer sold there.",
        .details = "Existing holds remain valid. Lists omit a retired stock level, but stock get "
                   "and stock history still show it. To reactivate it, use stock set.",
        .examples = "holdfast stock retire apple --warehouse 2\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    command.warehouse = (uint32_t)warehouse;
    if (take_sku(&verb, 0, &command.sku)) {
        change_run(&verb, &command);
    }
    return verb_end(&verb);
}
