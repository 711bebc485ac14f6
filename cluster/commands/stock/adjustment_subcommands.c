/*
 * adjustment_subcommands.c - `holdfast stock waiting|approve|reject`: manages pending adjustments,
 * which are large enough to need another person's approval.
 */
#include <stdio.h>

#include "base/limits.h"
#include "cli/change.h"
#include "cli/hint.h"
#include "cli/subcommand.h"
#include "output/render.h"
#include "output/tabulate.h"

/* ---- waiting ---- */

static hf_verdict fetch_adjustments(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_waiting_adjustments_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = token};
    return hf_v1_list_waiting_adjustments(cli->client, &list, &cli->reading.options, page);
}

static void print_adjustment(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_waiting_adjustments_response *list = page;
    if (table != NULL) {
        tabulate_adjustment(table, list->items[at]);
    } else {
        PRINT_JSON(render_waiting_adjustment, list->items[at]);
    }
}

const struct subcommand stock_waiting_subcommand = {
    .name = "stock waiting",
    .title = "List adjustments pending approval",
    .summary = "List pending adjustments, which need another person's approval, oldest first.",
    .details = "Approval adds CHANGE to the units on hand at that time, so sales since the "
               "request are preserved. ON HAND is the quantity at the time of the request. "
               "If a command changes several stock levels, the largest change is shown. "
               "Pending adjustments expire after 7 days.",
    .examples = "holdfast stock waiting\n",
    .reads = true,
    .list = &(const struct listing){fetch_adjustments, adjustment_headings, print_adjustment, NULL},
};

/* ---- approve, reject ---- */

static bool take_adjustment(struct cli *cli)
{
    int64_t number;
    struct error error;
    if (!parse_number("the adjustment number", cli->arguments.operands[0], 1, INT64_MAX, &number,
                      &error)) {
        return cli_usage_error(cli, error.text);
    }
    request.adjustment = (uint64_t)number;
    return true;
}

/* If the adjustment to approve is the undo of an import, stores that import's id in `import_id`.
 * The id must be looked up first, because the result of the approval does not include it. Returns
 * false after reporting that the cluster cannot be reached. Other failures are ignored. */
static bool find_undone_import(struct cli *cli, char import_id[LIMIT_ID_BYTES + 1])
{
    struct pages pages = pages_of(NULL, NULL);
    bool is_reachable = true;
    while (pages_next(&pages)) {
        hf_v1_list_waiting_adjustments_response *page;
        hf_verdict verdict = CLI_CALL(cli, fetch_adjustments(cli, pages.token, &page));
        if (verdict == HF_UNREACHABLE || verdict == HF_CLOSED) {
            cli_fail_call(cli, verdict, page->message, NULL);
            is_reachable = false;
        }
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            const hf_v1_waiting_adjustment *pending = page->items[i];
            if (pending->adjustment == request.adjustment &&
                strcmp(pending->command, "undo_import") == 0) {
                snprintf(import_id, LIMIT_ID_BYTES + 1, "%s", pending->import_id);
            }
        }
    }
    return is_reachable;
}

/* Finishes an approved undo. The approval itself reverts only the first stock levels of the import.
 * This function sends further undo commands for the rest, which need no new approval. Returns false
 * if one of them fails. */
static bool continue_undo(struct cli *cli, const char *import_id)
{
    hf_request undo = HF_REQUEST(HF_UNDO_IMPORT);
    undo.import_id = import_id;
    undo.command.actor = request.command.actor;
    undo.command.reason = request.command.reason != NULL ? request.command.reason : "UNDO";
    undo.command.remark = request.command.remark;
    undo.command.trace_id = request.command.trace_id;
    /* Give each command a new request id. The ledger itself remembers where the undo continues. */
    cli->request_id = NULL;
    bool is_unfinished = true;
    while (is_unfinished) {
        is_unfinished = change_run_request(cli, &undo).is_unfinished;
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

static void run_approve(struct cli *cli)
{
    char import_id[LIMIT_ID_BYTES + 1] = "";
    /* Find out whether the adjustment is the undo of an import. Skip this lookup when running
     * inside `holdfast batch`, where cli->collector is set. */
    if (cli->collector == NULL && !(cli_connect(cli) && find_undone_import(cli, import_id))) {
        return;
    }
    /* Send the approval. Usually that completes the work. Only the undo of a large import is left
     * unfinished, and continue_undo then finishes it. */
    if (!change_run_request(cli, &request).is_unfinished ||
        (import_id[0] != '\0' && continue_undo(cli, import_id))) {
        return;
    }
    /* The undo was not finished here, because its import id is unknown or a command failed. */
    const char *id = import_id[0] != '\0' ? import_id : "IMPORT_ID";
    stdout_flush();
    cli_note(cli, "the undo is approved; to make sure that it is complete, run: %s",
             hint_command("undo", HINT_OPERANDS(id), NULL));
}

const struct subcommand stock_approve_subcommand = {
    .name = "stock approve",
    .title = "Approve a pending adjustment",
    .operands = "NUMBER",
    .summary = "Approve and apply a pending adjustment that another person requested.",
    .details = "The difference is added to the current quantity, so sales and transfers since "
               "the request are preserved. To find NUMBER, run holdfast stock waiting.\n\n"
               "An approved undo is continued to its end, with one result for every 1,000 stock "
               "levels. If it is interrupted, finish it with holdfast undo.",
    .examples = "holdfast stock approve 17\n",
    .check = take_adjustment,
    .sends = HF_APPROVE_ADJUSTMENT,
    .run = run_approve,
};

const struct subcommand stock_reject_subcommand = {
    .name = "stock reject",
    .title = "Reject a pending adjustment",
    .operands = "NUMBER",
    .summary =
        "Reject a pending adjustment. The requester can also use this command to withdraw it.",
    .examples = "holdfast stock reject 17 --remark \"recount first\"\n",
    .check = take_adjustment,
    .sends = HF_REJECT_ADJUSTMENT,
};
