/*
 * undo.c - `holdfast undo`: reverts an import. Each command undoes a bounded batch of stock levels,
 * and the ledger remembers where to resume. This file sends commands until the ledger is done.
 */
#include <inttypes.h>
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/summary.h"
#include "output/table.h"

static const char *import_id;

static void report_skipped(struct cli *cli, const hf_failed_line *line)
{
    struct buffer sku = {0};
    append_name(&sku, bytes_of_string(line->sku));
    buffer_append(&sku, "", 1);
    if (line->reason == HF_COUNT_STALE) {
        cli_note(cli,
                 "%s in warehouse %" PRIu32 " stays at %" PRId64
                 " on hand, because it was set or counted after the import",
                 (const char *)sku.data, line->warehouse, line->available);
    } else {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s in warehouse %" PRIu32 " cannot be restored (%s) and stays at %" PRId64
                 " on hand; count it",
                 (const char *)sku.data, line->warehouse, hf_verdict_name(line->reason),
                 line->available);
    }
    buffer_free(&sku);
}

/* Undoes the next batch and updates *totals. Returns false after reporting a failure. */
static bool undo_batch(struct cli *cli, hf_v1_undo_totals *totals)
{
    hf_request batch = HF_REQUEST(HF_UNDO_IMPORT);
    hf_result *result;
    batch.import_id = import_id;
    batch.command.actor = request.command.actor;
    batch.command.reason = request.command.reason != NULL ? request.command.reason : "UNDO";
    batch.command.remark = request.command.remark;
    hf_verdict verdict = CLI_CALL(cli, hf_call_request(cli->client, &batch, NULL, &result));
    progress_clear();
    const hf_v1_undo_totals *reported = verdict == HF_OK ? hf_result_message(result)->undo : NULL;
    if (verdict == HF_OK) {
        if (reported != NULL) {
            *totals = *reported;
        }
        for (size_t i = 0; i < result->failed_line_count; i++) {
            report_skipped(cli, &result->failed_lines[i]);
        }
    } else if (verdict == HF_IMPORT_NOT_FOUND) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "IMPORT_NOT_FOUND: the id %s is unknown, the import changed nothing, or it is "
                 "older than the setting order_retention",
                 import_id);
    } else if (verdict > 0) {
        cli_fail(cli, EXIT_CODE_REFUSED, "%s: %s", hf_verdict_name(verdict), result->message);
    } else {
        cli_fail_call(cli, verdict, result->message, NULL);
    }
    hf_free(result);
    return verdict == HF_OK;
}

static void run_undo(struct cli *cli)
{
    hf_v1_undo_totals totals = {.done = false};
    bool good = cli_connect(cli);
    while (good && !totals.done) {
        char restored[READABLE_BYTES];
        good = undo_batch(cli, &totals);
        progress_line("%s stock levels restored",
                      readable_number((int64_t)totals.restored, restored));
    }
    progress_clear();
    if (good) {
        const struct statistic statistics[] = {{"restored", (double)totals.restored, 0},
                                               {"skipped", (double)totals.skipped, 0}};
        summary_print_with(cli, statistics, sizeof statistics / sizeof *statistics, "import_id",
                           import_id);
    }
    if (good && totals.restored == 0 && totals.skipped == 0) {
        stdout_flush();
        cli_note(cli, "this import changed no stock level; if the quantities are wrong, an "
                      "earlier import may be the one to undo. To find its id, run: holdfast "
                      "stock history SKU -o json");
    }
}

const struct subcommand undo_subcommand = {
    .name = "undo",
    .title = "Undo an import of stock levels",
    .operands = "IMPORT_ID",
    .summary = "Undo an import of stock levels, and keep the sales and other movements since.",
    .details =
        "The id is printed at the end of an import, and is in the history of each stock level that "
        "it changed. Each level returns to what it would be without the import, but not below 0. "
        "Policies are restored unless they were set again. Levels that were set or counted since "
        "are listed and keep their quantity.\n\n"
        "Orders can continue meanwhile. To resume an interrupted undo, run it again. An import can "
        "be undone for the duration of the setting order_retention. An undone import is refused if "
        "it "
        "is sent again, unless you give it a new --request-id.",
    .examples = "holdfast undo 5f0c2a9be1d47c38\n",
    .options = OPTIONS(
        ID_OPTION("actor", &request.command.actor, "NAME", "Who undoes it, for the history"),
        ID_OPTION("reason", &request.command.reason, "TEXT",
                  "Reason, for the history (default: UNDO)"),
        ID_OPTION("remark", &request.command.remark, "TEXT", "Remark, for the history")),
    .id = {"the import id", &import_id},
    .timeout_ms = 30000,
    .run = run_undo,
};
