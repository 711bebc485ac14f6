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
        .summary = "Shows the changes of stocks that wait until another person approves them, the "
                   "oldest first.",
        .details = "CHANGE is what each adds to the stock, whatever was sold meanwhile; ON HAND is "
                   "what was there when it was asked for. They wait for 7 days.",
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
    if (!parse_number("the adjustment's number", verb.arguments.operands[0], 1, INT64_MAX, &number,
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
        .summary = "What another person has asked for, and waits, is done now.",
        .details =
            "Units that were sold or moved since stay so: its difference is added to what is "
            "there now. holdfast stock waiting has the numbers.",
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
        .summary = "What waits is not done. Who has asked for it can take it back so, too.",
        .operands_min = 1,
        .operands_max = 1,
    };
    return decide(&syntax, HF_REJECT_ADJUSTMENT, argc, argv);
}
