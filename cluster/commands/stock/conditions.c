/*
 * conditions.c - `holdfast stock mark`, and the options --as and --from, which other subcommands
 * share. Both options name a condition of units: sellable, damaged or in inspection.
 */
#include "conditions.h"

#include "stock_common.h"

const char *const condition_names[] = {"sellable", "damaged", "inspection", NULL};
/* condition_choice is the value of --as, and from_choice is the value of --from. Each is an index
 * in condition_names, or -1 if the option was not given. */
int condition_choice = -1;
bool has_condition;
int from_choice = -1;
bool has_from;

/* Converts an index in condition_names to an hf_v1_condition. The enum has the order unspecified,
 * sellable, damaged, inspection. The index -1, for an option that was not given, therefore yields
 * "unspecified". A value above HF_V1_CONDITION_SELLABLE means damaged or in inspection. */
static hf_v1_condition condition_of(int choice)
{
    return (hf_v1_condition)(HF_V1_CONDITION_SELLABLE + choice);
}

/* Checks the options for units that enter a warehouse, and copies --as into the request. */
bool check_arrival(struct cli *cli)
{
    request.condition = condition_of(condition_choice);
    /* Returned units can be reserved again (--hold-again) only if they go back to their own
     * warehouse as sellable. */
    bool is_redirected =
        request.has_destination || request.discard || request.condition > HF_V1_CONDITION_SELLABLE;
    return request.hold_again == NULL || !is_redirected ||
           cli_usage_error(cli, "--hold-again cannot be used with --to, --as or --discard");
}

/* Copies --from into a request that moves units out of a warehouse. */
bool check_departure(struct cli *)
{
    /* Leave the field unset for sellable units, which is the default. Setting it would require
     * ledger version 5. */
    if (condition_of(from_choice) > HF_V1_CONDITION_SELLABLE) {
        request.from_condition = condition_of(from_choice);
    }
    return true;
}

static bool check_mark(struct cli *cli)
{
    request.condition = condition_of(condition_choice);
    request.from_condition = condition_of(from_choice);
    /* Read N, which is operand 1 and must be at least 1. */
    if (!take_quantity(cli, 1, 1, &request.command.quantity)) {
        return false;
    }
    if (!has_condition && !request.discard) {
        return cli_usage_error(cli, "--as or --discard is required");
    }
    /* --from defaults to sellable only when units are marked as damaged or in inspection. It is
     * required with `--as sellable`, and with --discard, which leaves request.condition
     * unspecified. */
    if (from_choice < 0 && request.condition <= HF_V1_CONDITION_SELLABLE) {
        return cli_usage_error(cli, "--from is required with --as sellable and with --discard: "
                                    "specify the units' current condition");
    }
    return from_choice != condition_choice || cli_usage_error(cli, "--as must differ from --from");
}

const struct subcommand stock_mark_subcommand = {
    .name = "stock mark",
    .title = "Mark units as damaged, in inspection or sellable",
    .operands = "SKU N",
    .summary = "Change the condition of N units, or write them off.",
    .details = "Damaged units and units in inspection stay on hand, but cannot be held or sold. "
               "Writing units off removes them from the stock level.",
    .examples = "holdfast stock mark apple 3 --as damaged\n"
                "holdfast stock mark apple 1 --from damaged --as sellable\n"
                "holdfast stock mark apple 2 --from damaged --discard\n",
    .options = OPTIONS(
        CHOICE_OPTION("as", &condition_choice, "CONDITION", condition_names,
                      "New condition: damaged, inspection or sellable", .given = &has_condition),
        CHOICE_OPTION("from", &from_choice, "CONDITION", condition_names,
                      "Current condition (default: sellable)"),
        FLAG_OPTION("discard", &request.discard, "Write the units off; requires --from",
                    .excludes = "as"),
        FLAG_OPTION("force", &request.force,
                    "Allow fewer sellable units than orders hold. With --occurred-at, also allow "
                    "more units than the stock level has in that condition, because their arrival "
                    "may not be recorded yet"),
        WAREHOUSE_OPTION("warehouse", &request.command.warehouse, "Warehouse (default: 1)")),
    .id = {"the SKU", &request.command.sku},
    .check = check_mark,
    .sends = HF_MARK_STOCK,
};
