/*
 * stock_transfer.c - `holdfast stock transfer`: units go from one warehouse to another.
 */
#include <stdlib.h>

#include "cli/change.h"
#include "warehouse.h"

int verb_stock_transfer(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_TRANSFER);
    int64_t warehouse = 0;
    int64_t to = 0;
    const struct command_option options[] = {
        {.kind = OPTION_NUMBER,
         .name = "to",
         .target = &to,
         .value_name = "W",
         .min = 1,
         .max = UINT32_MAX,
         .help = "Destination warehouse (required)"},
        WAREHOUSE_OPTION(warehouse, "Source warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock transfer",
        .operands = "SKU=QTY[@WAREHOUSE]...",
        .summary =
            "Move units to another warehouse immediately. Either all lines are moved or none is.",
        .details = "Reserved units and safety stock cannot be moved.",
        .examples = "holdfast stock transfer apple=10@1 --to 2\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (to == 0) {
        verb_misused(&verb, "--to is required: specify the destination warehouse");
        return verb_end(&verb);
    }
    request.to_warehouse = (uint32_t)to;
    hf_line *lines = lines_of_operands(&verb, 0, warehouse, &request.command.line_count);
    request.command.lines = lines;
    if (lines != NULL) {
        change_run_request(&verb, &request);
    }
    free(lines);
    return verb_end(&verb);
}
