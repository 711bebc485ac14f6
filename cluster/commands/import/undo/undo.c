/*
 * undo.c - `holdfast undo`: reverts an import. One UndoImport request reverts one page of stock
 * levels, so the CLI repeats the request until the ledger reports that the undo is done.
 *
 * In a real undo, the ledger stores where the next page begins, and returns running totals. In a
 * dry run, the ledger stores nothing. The CLI then sends the start of each page, and adds up the
 * totals itself.
 */
#include <inttypes.h>
#include <stdio.h>

#include "cli/required_version.h"
#include "cli/subcommand.h"
#include "commands/import/rules/ledger_rules.h"
#include "created_levels.h"
#include "output/readable.h"
#include "undo_report.h"

static const char *import_id;
static bool dry_run;

struct undo {
    struct cli *cli;
    struct undo_report report;
    /* The stock level at which a dry run continues; empty for the first page. */
    char next_sku[LIMIT_ID_BYTES + 1];
    uint32_t next_warehouse;
    struct error message; /* the ledger's last message, which later pages may repeat */
};

/*
 * Adds a pending adjustment to the report if it belongs to the import. It is either one of the
 * import's SetStock commands, which the undo withdraws, or an earlier request for this undo.
 */
static void note_pending(void *user, const hf_v1_waiting_adjustment *pending)
{
    struct undo_report *report = user;
    if (strcmp(pending->import_id, import_id) != 0) {
        return;
    }
    if (pending->set) {
        buffer_append(&report->withdrawn, &pending->adjustment, sizeof pending->adjustment);
    } else if (!dry_run && strcmp(pending->command, "undo_import") == 0) {
        report->adjustment = pending->adjustment;
    }
}

static void accept_page(struct undo *undo, const hf_v1_command_result *page)
{
    hf_v1_undo_totals *totals = &undo->report.totals;
    /* The replayed result of a retried command lacks the corrections and the position to continue
     * from. A dry run ignores such a result, and so requests the same page again. */
    if (page->replayed && dry_run) {
        return;
    }
    undo_report_page(&undo->report, page);
    created_levels_count(&undo->report, page);
    if (page->undo != NULL && dry_run) {
        totals->restored += page->undo->restored;
        totals->skipped += page->undo->skipped;
        totals->done = page->undo->done;
    } else if (page->undo != NULL) {
        *totals = *page->undo;
    }
    snprintf(undo->next_sku, sizeof undo->next_sku, "%s", page->next_sku);
    undo->next_warehouse = page->next_warehouse;
    if (page->replayed) {
        cli_note(undo->cli, "a reply was lost, so some corrections are listed only in the history");
    } else if (strcmp(page->message, hf_verdict_text(HF_OK)) != 0 &&
               strcmp(page->message, undo->message.text) != 0) {
        error_set(&undo->message, "%s", page->message);
        cli_note(undo->cli, "%s", page->message);
    }
}

/* Undoes the next page. Returns false after reporting a failure. */
static bool undo_page(struct undo *undo)
{
    struct cli *cli = undo->cli;
    hf_request page = HF_REQUEST(HF_UNDO_IMPORT);
    hf_result *result;
    page.import_id = import_id;
    page.dry_run = dry_run;
    page.command.sku = undo->next_sku[0] != '\0' ? undo->next_sku : NULL;
    page.command.warehouse = undo->next_warehouse;
    page.command.actor = request.command.actor;
    page.command.reason = request.command.reason != NULL ? request.command.reason : "UNDO";
    page.command.remark = request.command.remark;
    page.metadata = request.metadata;
    hf_verdict verdict = CLI_CALL(cli, hf_call_request(cli->client, &page, NULL, &result));
    progress_clear();
    if (verdict == HF_OK) {
        accept_page(undo, hf_result_message(result));
    } else if (verdict == HF_AWAITS_APPROVAL) {
        undo->report.adjustment = hf_result_message(result)->adjustment;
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
    return verdict == HF_OK || verdict == HF_AWAITS_APPROVAL;
}

static void run_undo(struct cli *cli)
{
    struct undo undo = {.cli = cli,
                        .report = {.cli = cli, .import_id = import_id, .is_dry_run = dry_run}};
    const struct undo_report *report = &undo.report;
    /* An earlier request for this undo may await approval, and must then not be repeated. */
    bool good = cli_require_ledger_version(cli) &&
                pending_adjustments_visit(cli, note_pending, &undo.report);
    while (good && !report->totals.done && report->adjustment == 0) {
        char restored[READABLE_BYTES];
        good = undo_page(&undo);
        progress_line("%s stock levels %s",
                      readable_number((int64_t)report->totals.restored, restored),
                      dry_run ? "to restore" : "restored");
    }
    progress_clear();
    bool is_empty = report->totals.done && report->totals.restored == 0 &&
                    report->totals.skipped == 0 && undo.message.text[0] == '\0';
    undo_report_end(&undo.report);
    if (report->adjustment != 0) {
        cli_fail(
            cli, EXIT_CODE_REFUSED,
            "AWAITS_APPROVAL: the undo exceeds the setting largest_adjustment, and is pending as "
            "adjustment %" PRIu64
            "; to apply it, another person must run: holdfast stock approve %" PRIu64,
            report->adjustment, report->adjustment);
    } else if (is_empty) {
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
        "it changed. Each level returns to what it would be without the import. Policies are "
        "restored unless they were set again, and the import's pending adjustments are "
        "withdrawn.\n\n"
        "The command lists the corrections, and names each level that is left overcommitted or "
        "cannot be restored. A level that was set or counted since keeps its quantity. The exit "
        "status is 1 if a level needs a count, or if the undo waits for approval.\n\n"
        "Orders can continue meanwhile. To resume an interrupted undo, run it again. An import can "
        "be undone for the duration of the setting order_retention. An undone import is refused if "
        "it is sent again, unless you give it a new --request-id.",
    .examples = "holdfast undo 5f0c2a9be1d47c38 --dry-run\n"
                "holdfast undo 5f0c2a9be1d47c38\n",
    .options = OPTIONS(
        FLAG_OPTION("dry-run", &dry_run, "Show what would be done without changing anything"),
        ID_OPTION("actor", &request.command.actor, "NAME", "Who undoes it, for the history"),
        ID_OPTION("reason", &request.command.reason, "TEXT",
                  "Reason, for the history (default: UNDO)"),
        ID_OPTION("remark", &request.command.remark, "TEXT", "Remark, for the history"),
        METADATA_OPTION),
    .id = {"the import id", &import_id},
    .timeout_ms = 30000,
    .run = run_undo,
};
