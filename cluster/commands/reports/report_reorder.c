/*
 * report_reorder.c - `holdfast report reorder`: suggests order quantities and stock policies. With
 * --apply, it also sets the policies. Those commands share an import id, so that `holdfast undo`
 * can revert them.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "cli/hint.h"
#include "cli/required_version.h"
#include "commands/import/import_id.h"
#include "commands/import/import_send.h"
#include "commands/import/rules/import_policy.h"
#include "files/stock_keys.h"
#include "output/readable.h"
#include "report_pages.h"

static const char *service_level;
static bool apply;
static bool force;

/* The stock levels whose suggested policy differs from the current one. */
static struct {
    struct id_table levels;
    struct buffer policies; /* a struct import_policy for each entry of `levels` */
    /* The number of stock levels that the suggested safety stock would leave with nothing
     * available. */
    uint64_t sold_out;
    uint64_t refused;
    uint64_t skipped; /* stock levels with too little history */
    /* The Unix time at which --apply began. It identifies this run. */
    int64_t run_ms;
    struct cli *cli;
} changes;

/* Returns true if the row's stock level has too little history for a forecast. Always returns false
 * for the row of totals, which has no SKU. */
static bool is_too_new(const hf_v1_report_row *row)
{
    return row->sku[0] != '\0' && row->reorder->short_history_levels > 0;
}

static void write_row(struct report_output *output, const hf_v1_report_row *row)
{
    const hf_v1_reorder_advice *advice = row->reorder;
    report_warehouse(output, row->warehouse);
    report_real(output, advice->weekly_forecast);
    report_int(output, row->available);
    report_int(output, row->incoming);
    report_int(output, advice->order_quantity);
    report_int(output, advice->safety_stock);
    report_int(output, advice->suggested_safety_stock);
    report_int(output, advice->low_stock_threshold);
    report_int(output, advice->suggested_low_stock_threshold);
    report_real(output, advice->forecast_error);
    report_real(output, advice->last_week_error);
    report_text(output, row->name);
    report_int(output, advice->incoming_due);
    report_text(output, is_too_new(row) ? "too little history" : "");
}

static void explain(const hf_v1_get_report_response *page)
{
    const hf_v1_reorder_advice *totals = page->totals->reorder;
    char forecast[READABLE_BYTES];
    char last_week[READABLE_BYTES];
    printf("SAFETY and LOW AT are the suggested policy; --wide adds the current one.\n");
    if (page->totals->incoming > totals->incoming_due) {
        printf("ORDER ignores %s incoming units that are undated, unsellable or due after the lead "
               "time.\n",
               readable_number(page->totals->incoming - totals->incoming_due, forecast));
    }
    if (totals->short_history_levels > 0) {
        printf("Too little history for %" PRIu64 " stock %s: a forecast needs two weeks.\n",
               totals->short_history_levels,
               readable_plural(totals->short_history_levels, "level", "levels"));
    }
    if (totals->forecast_error > 0 || totals->last_week_error > 0) {
        printf("Error in units per week: %s for the forecast, %s for \"same as last week\".\n",
               readable_decimal(totals->forecast_error, 1, forecast),
               readable_decimal(totals->last_week_error, 1, last_week));
    }
}

static void collect_change(const hf_v1_report_row *row)
{
    const hf_v1_reorder_advice *advice = row->reorder;
    int64_t safety_stock_increase = advice->suggested_safety_stock - advice->safety_stock;
    /* A value of -1 leaves that part of the policy unchanged. */
    const struct import_policy policy = {
        .low_stock_threshold = advice->suggested_low_stock_threshold,
        .safety_stock = safety_stock_increase != 0 ? advice->suggested_safety_stock : -1,
        .backorder_limit = -1};
    if (is_too_new(row)) {
        changes.skipped++;
        return;
    }
    if (safety_stock_increase == 0 && policy.low_stock_threshold == advice->low_stock_threshold) {
        return;
    }
    uint32_t previous_count = changes.levels.count;
    /*
     * Skip duplicates: a row can appear on two pages if a sale changes its rank between the
     * requests. stock_keys_add returns the level's index in the table, which equals previous_count
     * only if the level is new.
     */
    if (stock_keys_add(&changes.levels, bytes_of_string(row->sku), row->warehouse) ==
        previous_count) {
        buffer_append(&changes.policies, &policy, sizeof policy);
        if (row->available > 0 && safety_stock_increase >= row->available) {
            changes.sold_out++;
        }
    }
}

/* Builds the SetPolicy command for one stock level. Returns the hash from which its request id is
 * derived. The hash includes run_ms, so that a later run is not mistaken for a retry. */
static struct hash128 make_command(void *, struct attempt attempt, hf_request *command)
{
    const struct import_policy *policies = (const void *)changes.policies.data;
    hf_stock_key key = stock_keys_at(&changes.levels, (uint32_t)attempt.item);
    const int64_t parts[] = {changes.run_ms, key.warehouse};
    command->command = (hf_command){.kind = HF_SET_POLICY,
                                    .sku = key.sku,
                                    .warehouse = key.warehouse,
                                    .reason = "reorder report"};
    import_policy_fill(policies[attempt.item], command);
    return hash128_of_pair(bytes_of(parts, sizeof parts), bytes_of_string(key.sku));
}

/* Counts refused policies. Always returns true, which means that the command is not sent again. */
static bool handle_result(void *, struct attempt attempt, const hf_result *result)
{
    hf_stock_key key = stock_keys_at(&changes.levels, (uint32_t)attempt.item);
    if (result->verdict == HF_OK) {
        return true;
    }
    changes.refused++;
    if (changes.refused == 1) { /* only the first refusal is reported */
        cli_fail(changes.cli, EXIT_CODE_REFUSED,
                 "the policy of %s in warehouse %" PRIu32 " was refused: %s: %s", key.sku,
                 key.warehouse, hf_verdict_name(result->verdict), result->message);
    }
    return true;
}

static void apply_changes(struct cli *cli)
{
    char id[32];
    if (changes.sold_out > 0 && !force) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "safety stock is withheld from sale, and the suggested amounts would leave "
                 "%" PRIu64 " stock %s with nothing available; nothing was changed. Use "
                 "--keep-safety-stock to set only the thresholds, or --force",
                 changes.sold_out, readable_plural(changes.sold_out, "level", "levels"));
        return;
    }
    if (changes.skipped > 0) {
        cli_note(cli, "skipped %" PRIu64 " stock %s with too little history", changes.skipped,
                 readable_plural(changes.skipped, "level", "levels"));
    }
    if (changes.levels.count == 0) {
        cli_note(cli, "all %spolicies are already as suggested",
                 changes.skipped > 0 ? "other " : "");
        return;
    }
    changes.cli = cli;
    changes.run_ms = clock_wall_ms();
    snprintf(id, sizeof id, "reorder-%" PRId64, changes.run_ms);
    const struct sending sending = {.cli = cli,
                                    .count = changes.levels.count,
                                    .what = "policies",
                                    .import_id = id,
                                    .make = make_command,
                                    .handle_result = handle_result};
    if (sending_run(&sending)) {
        cli_note(cli, "changed %" PRIu64 " of %" PRIu32 " policies",
                 changes.levels.count - changes.refused, changes.levels.count);
    }
    cli_note(cli, "to restore the previous policies, run: %s",
             hint_command("undo", HINT_OPERANDS(id), NULL));
}

static bool check(struct cli *cli)
{
    if (service_level != NULL) {
        char *end;
        double percent = strtod(service_level, &end);
        /* The negated range check also rejects NaN. */
        if (*end != '\0' || !(percent >= 50 && percent <= 99.99)) {
            return cli_usage_error(cli, "--service-level must be a percentage from 50 to 99.99");
        }
        /* The maximum service level is 0.9999. In floating point, 99.99 / 100 could come out
         * slightly above it, so the maximum is written as a literal. */
        report_options.request.service_level = percent < 99.99 ? percent / 100 : 0.9999;
    }
    return report_check_period(cli);
}

static void run(struct cli *cli)
{
    static const struct report_column columns[] = {{"sku", "SKU"},
                                                   {"warehouse", ">WAREHOUSE"},
                                                   {"weekly_forecast", ">PER WEEK"},
                                                   {"available", ">AVAILABLE"},
                                                   {"incoming", ">INCOMING"},
                                                   {"order_quantity", ">ORDER"},
                                                   {"safety_stock", "+>SAFETY NOW"},
                                                   {"suggested_safety_stock", ">SAFETY"},
                                                   {"low_stock_threshold", "+>LOW AT NOW"},
                                                   {"suggested_low_stock_threshold", ">LOW AT"},
                                                   {"forecast_error", "+>ERROR"},
                                                   {"last_week_error", "+>LAST WEEK'S ERROR"},
                                                   {"name", "?NAME"},
                                                   {"incoming_due", "+>DUE"},
                                                   {"note", "?~NOTE"},
                                                   {NULL, NULL}};
    const struct report_view view = {.kind = HF_V1_REPORT_KIND_REORDER,
                                     .columns = columns,
                                     .write = write_row,
                                     .explain = explain,
                                     .take = apply ? collect_change : NULL,
                                     .needs_all_rows = apply};
    if (report_show(cli, &view) && apply && cli_require_ledger_version(cli)) {
        apply_changes(cli);
    }
    id_table_free(&changes.levels);
    buffer_free(&changes.policies);
}

const struct subcommand report_reorder_subcommand = {
    .name = "report reorder",
    .title = "Forecast demand; suggest orders and policies",
    .operands = "[FILE]",
    .summary = "Forecast the weekly demand for each stock level, and suggest an order quantity, a "
               "safety stock and a low-stock threshold. The default period is the last 26 weeks.",
    .details = "The forecast is an exponentially weighted average of weekly demand, in which the "
               "newest week counts 30 %. Demand is sales and backorders at the time when they "
               "occurred, on the days when the stock level was not sold out. A stock level with "
               "less than two weeks of history has no forecast, and --apply skips it.\n\n"
               "The threshold is the forecast for the lead time. The safety stock covers the "
               "forecast's error at the service level. Incoming units reduce the order only if "
               "they are expected within the lead time.\n\n"
               "Orders cannot reserve safety stock. To keep selling to the last unit, use "
               "--keep-safety-stock, which adds that margin to the threshold "
               "instead.\n\n" REPORT_FILE_HELP,
    .examples = "holdfast report reorder --lead-time 14d\n"
                "holdfast report reorder --keep-safety-stock --apply\n",
    .options = OPTIONS(
        REPORT_OPTIONS,
        DURATION_OPTION("lead-time", &report_options.request.lead_time_ms, 1000,
                        LIMIT_LEAD_TIME_DAYS *INT64_C(86400000),
                        "Time from ordering to receiving (default: 7d)", .needs_unit = true),
        TEXT_OPTION("service-level", &service_level, "PERCENT", 16,
                    "Probability of not selling out during the lead time (default: 95)"),
        FLAG_OPTION("keep-safety-stock", &report_options.request.keep_safety_stock,
                    "Leave the safety stock as it is, and suggest only a threshold"),
        FLAG_OPTION("apply", &apply, "Set the suggested policies of the listed stock levels",
                    .excludes = "totals"),
        FLAG_OPTION("force", &force,
                    "Apply even if that leaves stock levels with nothing available",
                    .requires = "apply")),
    .timeout_ms = REPORT_TIMEOUT_MS,
    .check = check,
    .reads = true,
    .run = run,
};
