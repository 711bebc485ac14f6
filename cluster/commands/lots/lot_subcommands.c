/* lot_subcommands.c - `holdfast lot put|block|unblock`. */
#include "cli/subcommand.h"
#include "lot_options.h"

static bool take_lot(struct cli *cli)
{
    request.lot = cli->arguments.operands[1];
    return check_lot_id(cli, request.lot);
}

static const char *expires;

static bool check_put(struct cli *cli)
{
    return take_lot(cli) &&
           parse_expires_option(cli, expires, &request.expires, &request.expires_at_ms);
}

const struct subcommand lot_put_subcommand = {
    .name = "lot put",
    .title = "Create a lot, or correct its expiry date",
    .operands = "SKU LOT",
    .summary = "Create a lot, or correct its expiry date, for all warehouses.",
    .details = "The lot expires at the end of that day in your time zone, which $TZ sets. This "
               "command adds no units. To receive units of a new or known lot, use stock adjust "
               "or transfer receive with --lot and --expires.",
    .examples = "holdfast lot put milk L1 --expires 2027-03-31\n",
    .options = OPTIONS(TEXT_OPTION("expires", &expires, "DATE", LIMIT_TEXT_BYTES,
                                   "Expiry date, such as 2027-03-31 or 2027-03 (the month's last "
                                   "day), or none (required)",
                                   .required = true)),
    .id = {"the SKU", &request.command.sku},
    .check = check_put,
    .sends = HF_PUT_LOT,
};

const struct subcommand lot_block_subcommand = {
    .name = "lot block",
    .title = "Recall or quarantine a lot",
    .operands = "SKU LOT",
    .summary = "Recall or quarantine a lot in all warehouses. Shipping stops at once.",
    .details = "The units stay on hand, and can be moved or written off with --lot. No order is "
               "cancelled: other lots cover the holds, or the stock level is overcommitted. To "
               "find the orders that got the lot, use lot trace. The command lists the "
               "warehouses that have the lot on their books. It also lists the SKU's unverified "
               "stock levels, which may have it too, and says how to quarantine them.",
    .examples = "holdfast lot block milk L1 --reason RECALL\n",
    .id = {"the SKU", &request.command.sku},
    .check = take_lot,
    .sends = HF_BLOCK_LOT,
};

const struct subcommand lot_unblock_subcommand = {
    .name = "lot unblock",
    .title = "End the recall of a lot",
    .operands = "SKU LOT",
    .summary = "End the recall or quarantine of a lot. An expired lot stays blocked.",
    .examples = "holdfast lot unblock milk L1\n",
    .id = {"the SKU", &request.command.sku},
    .check = take_lot,
    .sends = HF_UNBLOCK_LOT,
};
