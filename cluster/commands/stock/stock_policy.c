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
         .help = "keep so many units back from sale; 0: none"},
        {.kind = OPTION_NUMBER,
         .name = "low-stock",
         .target = &request.low_stock_threshold,
         .given = &request.has_low_stock_threshold,
         .value_name = "N",
         .min = 0,
         .max = LIMIT_QUANTITY,
         .help = "with so many available, or fewer, the stock is low: stock list --low shows it"},
        {.kind = OPTION_NUMBER,
         .name = "backorder-limit",
         .target = &request.backorder_limit,
         .given = &request.has_backorder_limit,
         .value_name = "N",
         .min = 0,
         .max = LIMIT_QUANTITY,
         .help = "promise up to so many units before they are there: order reserve "
                 "--allow-backorder; 0: none"},
        WAREHOUSE_OPTION(warehouse, "the warehouse; else 1"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock policy",
        .operands = "SKU",
        .summary =
            "Keeps units of a stock back from sale, says from how many on it is low, and how "
            "many may be sold before they are there.",
        .details = "What is not given stays as it is. Orders can't hold what is kept back; stock "
                   "set and stock adjust can take it.",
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
        verb_misused(&verb, "one of --safety-stock, --low-stock and --backorder-limit is needed");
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
        WAREHOUSE_OPTION(warehouse, "the warehouse; else 1"),
        CHANGE_OPTION_TABLE(command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock retire",
        .operands = "SKU",
        .summary = "Takes a SKU out of a warehouse's range: nothing of it is sold any more.",
        .details = "What orders hold stays theirs. Lists leave the stock out; stock get and stock "
                   "history go on to show it, and stock set brings it back.",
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
