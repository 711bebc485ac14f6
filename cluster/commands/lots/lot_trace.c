/* lot_trace.c - `holdfast lot trace`: where the units of a lot came from, and where they went. */
#include "booked_lots.h"
#include "cli/cli_token.h"
#include "cli/hint.h"
#include "cli/subcommand.h"
#include "lot_options.h"
#include "output/readable.h"
#include "output/render.h"
#include "possible_orders.h"
#include "unverified.h"

static hf_v1_trace_lot_request trace = {.size = sizeof trace, .page_size = LIMIT_PAGE_ROWS};
/* History up to this time has been purged, so the trace may be incomplete. 0 if no page reported a
 * purge. */
static int64_t purged_until_ms;

static hf_verdict fetch_rows(struct cli *cli, const char *token, void *page)
{
    hf_v1_trace_lot_response **reply = page;
    trace.page_token = token;
    hf_verdict verdict = hf_v1_trace_lot(cli->client, &trace, &cli->reading.options, reply);
    if (verdict == HF_OK && (*reply)->incomplete_until_ms > purged_until_ms) {
        purged_until_ms = (*reply)->incomplete_until_ms;
    }
    return verdict;
}

static const char *const headings[] = {
    "TIME", "?OCCURRED", ">WH", "OP", ">CHANGE", "?>MARKED", "?ACTOR", "~ORDER, REASON", NULL};

static void tabulate_row(struct table *table, const hf_v1_history_row *row,
                         const hf_v1_lot_units *units)
{
    char time[READABLE_BYTES];
    char route[READABLE_BYTES] = "";
    if (row->other_warehouse != 0) {
        snprintf(route, sizeof route, "%s warehouse %u",
                 row->op == HF_OP_TRANSFER_OUT ? "to" : "from", (unsigned)row->other_warehouse);
    }
    if (row->op == HF_OP_LOT && row->blocked_change != 0) {
        snprintf(route, sizeof route, "%s", row->blocked_change > 0 ? "blocked" : "unblocked");
    }
    table_text(table, readable_local_time(row->time_ms, time));
    table_text(table,
               row->occurred_at_ms != 0 ? readable_local_time(row->occurred_at_ms, time) : "");
    table_uint(table, row->warehouse);
    table_text(table, hf_history_op_name(row->op));
    /* Show no change for a BLOCKED_SALE row. The sale has its own row, which already shows the same
     * units. */
    table_change(table, row->op == HF_OP_BLOCKED_SALE ? 0 : units->quantity);
    table_change(table, units->marked);
    table_text(table, row->actor);
    table_texts(table,
                (const char *[]){row->order_id, route, units->assumed ? "lot assumed" : "",
                                 row->forced ? "forced" : "", row->reason, row->remark, NULL});
}

static void print_row(struct table *table, const void *page, size_t at)
{
    const hf_v1_history_row *row = ((const hf_v1_trace_lot_response *)page)->items[at];
    if (table == NULL) {
        PRINT_JSON(render_history_row, row);
        return;
    }
    for (size_t i = 0; i < row->lots_count; i++) {
        tabulate_row(table, row, row->lots[i]);
    }
}

static void report_not_found(struct cli *cli, hf_verdict verdict)
{
    cli_fail(cli, EXIT_CODE_REFUSED, "%s: %s has no lot %s; to list its lots, run: %s",
             hf_verdict_name(verdict), trace.sku, trace.lot,
             hint_command("lot list", HINT_OPERANDS(trace.sku), "--all"));
}

static bool take_lot(struct cli *cli)
{
    trace.lot = cli->arguments.operands[1];
    return check_lot_id(cli, trace.lot);
}

static void run_trace(struct cli *cli)
{
    char time[READABLE_BYTES];
    listing_print(cli, &(struct listing){fetch_rows, headings, print_row, report_not_found});
    stdout_flush();
    if (purged_until_ms != 0) {
        cli_note(cli, "changes up to %s may be missing, because they were purged",
                 readable_time(purged_until_ms, time));
    }
    if (cli->exit_code == EXIT_CODE_DONE) {
        cli_note(cli, "if an order named no lot, the ledger assumed one. Such an order may have "
                      "got this lot even if it is not listed here");
        cli_note(cli,
                 "units that moved without a lot are not traced; to see all movements, run: %s",
                 hint_command("stock history", HINT_OPERANDS(trace.sku), NULL));
        cli_note_possible_scope(cli);
        note_possible_orders(cli, trace);
        note_warehouses_with_lot(cli, trace.sku, trace.lot, trace.warehouse);
        note_unverified_in_recall(cli, trace.sku, trace.warehouse);
    }
}

const struct subcommand lot_trace_subcommand = {
    .name = "lot trace",
    .title = "Show where a lot came from and which orders got it",
    .operands = "SKU LOT",
    .summary =
        "Show where the units of a lot came from and which orders got them, by warehouse and "
        "oldest first. Exits with status 1 if the lot is not found.",
    .details = "The trace is complete only if every movement of the SKU named its true lot. A "
               "shipment without --lot or --scan is listed under the lot that the ledger assumed, "
               "if any. Orders that took units without a lot while this one was in stock are "
               "listed as possible, on standard error. So are the SKU's unverified stock levels "
               "with sellable units, any of which may have this lot. The warehouses that have it "
               "on their books are named there too.",
    .examples = "holdfast lot trace milk L1\n",
    .options = OPTIONS(
        WAREHOUSE_OPTION("warehouse", &trace.warehouse, "Show only this warehouse (default: all)")),
    .id = {"the SKU", &trace.sku},
    .check = take_lot,
    .reads = true,
    .run = run_trace,
};
