/*
 * adjustment_verbs.c - `holdfast stock waiting|approve|reject`: what changes a stock by more than
 * one person may, and waits for a second one.
 */
#include <stdio.h>

#include "base/limits.h"
#include "cli/change.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "output/render.h"
#include "output/tabulate.h"

/* ---- waiting ---- */

static void list_adjustments(struct verb *verb, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_adjustment_list *page;
    table_begin(&table, stdout, adjustment_headings);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict =
            verb_waited(verb, hf_list_waiting_adjustments(verb->client, LIMIT_PAGE_ROWS,
                                                          pages.token, &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            PAGES_PRINT(&pages, &table, page, tabulate_adjustment, render_adjustment);
        }
    }
    table_free(&table);
}

int verb_stock_waiting(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    const struct command_option options[] = {
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock waiting",
        .operands = "",
        .summary = "List pending adjustments, which need another person's approval, oldest first.",
        .details = "Approval adds CHANGE to the units on hand at that time, so sales since the "
                   "request are preserved. ON HAND is the quantity at the time of the request. "
                   "Pending adjustments expire after 7 days.",
        .examples = "holdfast stock waiting\n",
        .options = options,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (verb_connect(&verb)) {
        reading_begin(&reading);
        list_adjustments(&verb, &reading);
        reading_end(&verb, &reading);
    }
    return verb_end(&verb);
}

/* ---- approve, reject ---- */

static int decide(struct command_syntax *syntax, hf_command_kind kind, int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(kind);
    int64_t number;
    struct error error;
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    syntax->options = options;
    if (!verb_begin(&verb, syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (!parse_number("the adjustment number", verb.arguments.operands[0], 1, INT64_MAX, &number,
                      &error)) {
        verb_misused(&verb, error.text);
        return verb_end(&verb);
    }
    request.adjustment = (uint64_t)number;
    change_run_request(&verb, &request);
    return verb_end(&verb);
}

int verb_stock_approve(int argc, char **argv)
{
    struct command_syntax syntax = {
        .verb = "stock approve",
        .operands = "NUMBER",
        .summary = "Approve and apply a pending adjustment that another person requested.",
        .details = "The difference is added to the current quantity, so sales and transfers since "
                   "the request are preserved. To find NUMBER, run holdfast stock waiting.",
        .examples = "holdfast stock approve 17\n",
        .operands_min = 1,
        .operands_max = 1,
    };
    return decide(&syntax, HF_APPROVE_ADJUSTMENT, argc, argv);
}

int verb_stock_reject(int argc, char **argv)
{
    struct command_syntax syntax = {
        .verb = "stock reject",
        .operands = "NUMBER",
        .summary =
            "Reject a pending adjustment. The requester can also use this command to withdraw it.",
        .examples = "holdfast stock reject 17 --remark \"recount first\"\n",
        .operands_min = 1,
        .operands_max = 1,
    };
    return decide(&syntax, HF_REJECT_ADJUSTMENT, argc, argv);
}
