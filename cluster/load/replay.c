/*
 * replay.c - `holdfast replay`: runs a file of real orders against the cluster.
 *
 * It reads and plans the whole file, checks whether the file's stock levels or orders already
 * exist, sets the stock of every SKU, and then runs the invoices.
 *
 * An invalid file causes exit code 2 before anything is sent. Existing stock levels or orders cause
 * exit code 1 before anything is changed. The stages in replay.h report their own errors.
 */
#include "replay.h"

#include <stdlib.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/summary.h"

/* Reads and plans the whole file, so that errors in it are reported before anything is sent. */
static bool load(struct replay *replay, const char *path, const struct table_form *form)
{
    struct error error;
    if (!orders_read_file(&replay->orders, path, form, &error)) {
        return cli_fail(replay->cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    if (!replay_plan_make(&replay->plan, &replay->orders, &error)) {
        return cli_fail(replay->cli, EXIT_CODE_USAGE, "%s: %s", path, error.text);
    }
    replay->lines = memory_alloc(replay->plan.line_count * sizeof *replay->lines);
    for (size_t i = 0; i < replay->plan.line_count; i++) {
        const struct plan_line *line = &replay->plan.lines[i];
        replay->lines[i] = (hf_line){
            .sku = id_table_text(&replay->orders.skus, line->sku),
            .quantity = line->quantity,
        };
    }
    return true;
}

static void warn_of_skipped_returns(const struct replay *replay)
{
    const struct replay_plan *plan = &replay->plan;
    if (plan->suspect_return_count > 0) {
        cli_note(replay->cli,
                 "%zu %s skipped (first: %.64s): the prefix C marks a return, but no quantity is "
                 "negative; to replay it as an order, change its number",
                 plan->suspect_return_count,
                 readable_plural(plan->suspect_return_count, "invoice was", "invoices were"),
                 id_table_text(&replay->orders.invoices, plan->first_suspect_return));
    }
}

static void unload(struct replay *replay)
{
    free(replay->lines);
    replay_plan_free(&replay->plan);
    orders_free(&replay->orders);
}

/* Formats the ids as "A, B, C and 17 more". */
static void format_found_ids(struct buffer *out, const struct replay_found *found)
{
    for (size_t i = 0; i < found->count && i < REPLAY_MAX_LISTED_IDS; i++) {
        buffer_printf(out, "%s%.64s", i > 0 ? ", " : "", found->names[i]);
    }
    if (found->count > REPLAY_MAX_LISTED_IDS) {
        buffer_printf(out, " and %zu more", found->count - REPLAY_MAX_LISTED_IDS);
    }
    buffer_append(out, "", 1);
}

/* Returns true if the replay may start. Otherwise reports which existing data prevents it. */
static bool may_begin(const struct replay *replay, const struct replay_existing *existing)
{
    struct cli *cli = replay->cli;
    struct buffer names = {0};
    bool allowed = true;
    if (existing->orders.count > 0) {
        format_found_ids(&names, &existing->orders);
        allowed =
            cli_fail(cli, EXIT_CODE_REFUSED,
                     "orders in this file already exist: %s; nothing was changed. A file can be "
                     "replayed only once per cluster",
                     (const char *)names.data);
    } else if (existing->stocks.count > 0 && !replay->overwrite) {
        format_found_ids(&names, &existing->stocks);
        allowed =
            cli_fail(cli, EXIT_CODE_REFUSED,
                     "SKUs in this file already have stock levels: %s; nothing was changed. To "
                     "set them all to %lld %s, use --overwrite",
                     (const char *)names.data, (long long)replay->stock,
                     readable_plural((uint64_t)replay->stock, "unit", "units"));
    } else if (existing->held_sku != NULL) {
        uint64_t held = (uint64_t)existing->held;
        allowed = cli_fail(cli, EXIT_CODE_REFUSED,
                           "%lld %s of %s %s reserved, more than --stock %lld; nothing was changed",
                           (long long)existing->held, readable_plural(held, "unit", "units"),
                           existing->held_sku, readable_plural(held, "is", "are"),
                           (long long)replay->stock);
    }
    buffer_free(&names);
    return allowed;
}

static void print_plan(const struct replay *replay, const struct replay_existing *existing)
{
    const struct replay_plan *plan = &replay->plan;
    double orders = 0;
    double units_ordered = 0;
    double units_returned = 0;
    for (size_t i = 0; i < plan->invoice_count; i++) {
        const struct plan_invoice *invoice = &plan->invoices[i];
        double *units = invoice->is_return ? &units_returned : &units_ordered;
        if (!invoice->is_return) {
            orders++;
        }
        for (size_t line = 0; line < invoice->line_count; line++) {
            *units += (double)plan->lines[invoice->first_line + line].quantity;
        }
    }
    /* Each entry is a name, a value and the number of decimal places. */
    const struct statistic statistics[] = {
        {"lines", (double)replay->orders.row_count, 0},
        {"orders", orders, 0},
        {"returns", (double)plan->invoice_count - orders, 0},
        {"skipped", (double)plan->skipped_count, 0},
        {"units_ordered", units_ordered, 0},
        {"returned_units", units_returned, 0},
        {"skus", replay->orders.skus.count, 0},
        {"existing_skus", (double)existing->stocks.count, 0},
        {"existing_orders", (double)existing->orders.count, 0},
    };
    summary_print(replay->cli, statistics, sizeof statistics / sizeof *statistics);
}

static void print_outcome(const struct replay *replay, const struct replay_outcome *outcome)
{
    double orders = (double)(outcome->granted + outcome->refused);
    double per_second = outcome->seconds > 0 ? 1 / outcome->seconds : 0;
    const struct statistic statistics[] = {
        {"orders", orders, 0},
        {"granted", (double)outcome->granted, 0},
        {"refused", (double)outcome->refused, 0},
        {"skipped", (double)replay->plan.skipped_count, 0},
        {"returned_units", (double)outcome->returned_units, 0},
        {"units_sold", (double)outcome->units_sold, 0},
        {"seconds", outcome->seconds, 3},
        {"orders_per_s", orders * per_second, 1},
        {"lines_per_s", (double)outcome->reserve_lines * per_second, 1},
        {"p50_ms", histogram_percentile_ms(&outcome->latency, 50), 3},
        {"p99_ms", histogram_percentile_ms(&outcome->latency, 99), 3},
        {"max_ms", histogram_max_ms(&outcome->latency), 3},
    };
    summary_print(replay->cli, statistics, sizeof statistics / sizeof *statistics);
}

static void run(const struct replay *replay, bool dry_run)
{
    struct replay_existing existing;
    warn_of_skipped_returns(replay);
    if (!cli_connect(replay->cli) || !replay_find_existing(replay, &existing)) {
        return;
    }
    if (dry_run) {
        print_plan(replay, &existing);
    }
    if (!may_begin(replay, &existing) || dry_run || !replay_set_stocks(replay)) {
        return;
    }
    struct replay_outcome *outcome = memory_zalloc(sizeof *outcome);
    if (replay_run(replay, outcome)) {
        print_outcome(replay, outcome);
    }
    free(outcome);
}

static struct replay replay = {.clients = 1, .batch = 1};
static struct table_form form = {.encoding = NULL};
static bool stock_given;
static bool dry_run;

static void run_replay(struct cli *cli)
{
    replay.cli = cli;
    if (replay.clients * replay.batch > LIMIT_LOAD_COMMANDS) {
        struct error error;
        error_set(&error, "--clients times --batch must not exceed %d", LIMIT_LOAD_COMMANDS);
        cli_usage_error(cli, error.text);
    } else if (load(&replay, cli->arguments.operands[0], &form)) {
        run(&replay, dry_run);
    }
    cli_disconnect(cli); /* stop the library's thread before freeing the data it uses */
    unload(&replay);
}

const struct subcommand replay_subcommand = {
    .name = "replay",
    .title = "Replay a file of orders against the cluster",
    .operands = "FILE.csv[.gz]",
    .summary = "Replay a file of orders against the cluster.",
    .details =
        "The file has one row per invoice line, with the columns invoice, stock_code and "
        "quantity. Aliases such as InvoiceNo, order_id, SKU and qty are accepted (see Files in "
        "holdfast(1)).\n\n"
        "Each invoice is an order: its positive quantities are summed per SKU, reserved under "
        "the invoice number, and deducted if the reservation succeeds. An invoice whose number "
        "starts with an uppercase C is a return: its negative quantities are summed per SKU "
        "and added to stock. A lowercase c marks a return only if the invoice has no positive "
        "quantity. Invoices without a usable row are skipped. Invoices run in order of first "
        "appearance; timestamps are ignored.\n\n"
        "The whole file is validated before anything is sent. If one of its orders already "
        "exists, the replay changes nothing and exits with status 1, so a file can be replayed "
        "only once per cluster. It also stops if one of its SKUs has a stock level, unless you "
        "use --overwrite. Otherwise every SKU is set to --stock and the orders run.\n\n"
        "With one client, the result depends only on the file and --stock. Orders refused for "
        "insufficient stock are counted. Any other refusal stops the replay with exit status "
        "1.\n\n"
        "--dry-run runs these checks and prints the plan. It exits with status 1 if the replay "
        "would be refused.\n\n"
        "To replay several files with the same SKUs, use --overwrite from the second file on.",
    .examples = "holdfast replay orders.csv --stock 1000 --dry-run\n",
    .options = OPTIONS(
        NUMBER_OPTION("stock", &replay.stock, "N", 0, LIMIT_QUANTITY,
                      "Initial units on hand for every SKU (required)", .given = &stock_given,
                      .required = true),
        FLAG_OPTION("overwrite", &replay.overwrite, "Overwrite existing stock levels"),
        FLAG_OPTION("dry-run", &dry_run, "Show what would be done without changing anything"),
        NUMBER_OPTION("clients", &replay.clients, "C", 1, LIMIT_LOAD_CALLERS,
                      "Number of invoices processed concurrently"),
        NUMBER_OPTION("batch", &replay.batch, "B", 1, LIMIT_BATCH_COMMANDS, "Invoices per call"),
        FORM_OPTION_TABLE(form)),
    .timeout_ms = 30000, /* long enough for a leader election */
    .run = run_replay,
};
