/* stock_transfer.c - `holdfast stock transfer`: moves units to another warehouse immediately. */
#include "cli/subcommand.h"
#include "conditions.h"

const struct subcommand stock_transfer_subcommand = {
    .name = "stock transfer",
    .title = "Move units to another warehouse immediately",
    .operands = "SKU=QTY[@WAREHOUSE]...",
    .summary =
        "Move units to another warehouse immediately. Either all lines are moved or none is.",
    .details = "Reserved units and safety stock cannot be moved without --force. A date in "
               "--occurred-at is refused if the destination was set or counted on that day, "
               "because that quantity may or may not include the units.",
    .examples = "holdfast stock transfer apple=10@1 --to 2\n"
                "holdfast stock transfer apple=3@1 --to 2 --from damaged\n",
    .options = OPTIONS(
        WAREHOUSE_OPTION("to", &request.to_warehouse, "Destination warehouse (required)", .min = 1,
                         .required = true),
        FROM_CONDITION_OPTION(), FORCE_DEPARTURE_OPTION("units that have already been moved"),
        LINES_WAREHOUSE_OPTION("Source warehouse")),
    .lines = true,
    .check = check_departure,
    .sends = HF_TRANSFER,
};
