/*
 * stock_policy.c - `holdfast stock policy`. A stock level's policy consists of its safety stock,
 * low-stock threshold, backorder limit and rules for lots.
 */
#include "cli/subcommand.h"

static bool lots_optional;

static bool check_policy(struct cli *cli)
{
    request.has_lots_required = request.lots_required || lots_optional;
    return request.has_safety_stock || request.has_low_stock_threshold ||
           request.has_backorder_limit || request.has_min_shelf_life_ms ||
           request.has_shipping_window_ms || request.has_lots_required ||
           cli_usage_error(
               cli,
               "at least one of --safety-stock, --low-stock, --backorder-limit, --min-shelf-life, "
               "--shipping-window, --lots-required and --lots-optional is required");
}

const struct subcommand stock_policy_subcommand = {
    .name = "stock policy",
    .title = "Set safety stock, limits and rules for lots",
    .operands = "SKU",
    .summary = "Set the safety stock, low-stock threshold, backorder limit and rules for lots of a "
               "stock level.",
    .details = "Omitted values are not changed. Orders cannot reserve safety stock, but stock "
               "set and stock adjust can remove it.",
    .examples = "holdfast stock policy apple --safety-stock 5 --low-stock 20\n"
                "holdfast stock policy milk --min-shelf-life 5d --shipping-window 2d\n",
    .options = OPTIONS(
        NUMBER_OPTION("safety-stock", &request.safety_stock, "N", 0, LIMIT_QUANTITY,
                      "Units to withhold from sale; 0 means none",
                      .given = &request.has_safety_stock),
        NUMBER_OPTION("low-stock", &request.low_stock_threshold, "N", 0, LIMIT_QUANTITY,
                      "Report low stock (stock list --low) when at most N units are available",
                      .given = &request.has_low_stock_threshold),
        NUMBER_OPTION("backorder-limit", &request.backorder_limit, "N", 0, LIMIT_QUANTITY,
                      "Maximum units that can be backordered; 0 disables backorders",
                      .given = &request.has_backorder_limit),
        DURATION_OPTION(
            "min-shelf-life", &request.min_shelf_life_ms, 0, LIMIT_SHELF_LIFE_MS,
            "Stop shipping a lot this long before it expires, such as 30d; 0d means at expiry",
            .given = &request.has_min_shelf_life_ms, .needs_unit = true, .may_be_months = true),
        DURATION_OPTION("shipping-window", &request.shipping_window_ms, 0, LIMIT_SHELF_LIFE_MS,
                        "Stop new holds on a lot this long before its shipping stops, such as 2d",
                        .given = &request.has_shipping_window_ms, .needs_unit = true),
        FLAG_OPTION("lots-required", &request.lots_required,
                    "Refuse movements that do not name their lots", .excludes = "lots-optional"),
        FLAG_OPTION("lots-optional", &lots_optional, "Turn --lots-required off again"),
        WAREHOUSE_OPTION("warehouse", &request.command.warehouse, "Warehouse (default: 1)")),
    .id = {"the SKU", &request.command.sku},
    .check = check_policy,
    .sends = HF_SET_POLICY,
};
