/*
 * adjustment_subcommands.c - `holdfast stock waiting|approve|reject`: manages pending adjustments,
 * which are large enough to need another person's approval.
 */
#include <stdio.h>

#include "base/limits.h"
#include "cli/change.h"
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

const struct subcommand stock_approve_subcommand = {
    .name = "stock approve",
    .title = "Approve a pending adjustment",
    .operands = "NUMBER",
    .summary = "Approve and apply a pending adjustment that another person requested.",
    .details = "The difference is added to the current quantity, so sales and transfers since "
               "the request are preserved. To find NUMBER, run holdfast stock waiting.",
    .examples = "holdfast stock approve 17\n",
    .check = take_adjustment,
    .sends = HF_APPROVE_ADJUSTMENT,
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
