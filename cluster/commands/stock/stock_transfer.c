/* stock_transfer.c - `holdfast stock transfer`: moves units to another warehouse immediately. */
#include "cli/subcommand.h"

const struct subcommand stock_transfer_subcommand = {
    .name = "stock transfer",
    .title = "Move units to another warehouse immediately",
    .operands = "SKU=QTY[@WAREHOUSE]...",
    .summary =
        "Move units to another warehouse immediately. Either all lines are moved or none is.",
    .details = "Reserved units and safety stock cannot be moved.",
    .examples = "holdfast stock transfer apple=10@1 --to 2\n",
    .options =
        OPTIONS(WAREHOUSE_OPTION("to", &request.to_warehouse, "Destination warehouse (required)",
                                 .min = 1, .required = true),
                LINES_WAREHOUSE_OPTION("Source warehouse")),
    .lines = true,
    .sends = HF_TRANSFER,
};
