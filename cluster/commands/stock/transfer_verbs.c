/*
 * transfer_verbs.c - `holdfast transfer ship|receive|cancel|list`: what takes some time to come.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cli/change.h"
#include "cli/moment.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "warehouse.h"

/* Of what is left after a part was taken in: as much as a screen holds. */
#define LINES_SHOWN 20

static bool take_id(struct verb *verb, const char **id)
{
    struct error error;
    *id = verb->arguments.operands[0];
    return check_id("the transfer id", bytes_of_string(*id), &error) ||
           verb_misused(verb, error.text);
}

static void print_lines(const hf_transfer *transfer, size_t most)
{
    struct table table;
    table_begin(&table, stdout, transfer_line_headings);
    for (size_t i = 0; i < transfer->line_count && i < most; i++) {
        tabulate_transfer_line(&table, &transfer->lines[i]);
    }
    table_end(&table);
}

/* A hint, no part of the answer: where nobody can tell, nothing is said. */
static void print_what_is_left(struct verb *verb, const char *transfer_id)
{
    hf_transfer_list *list;
    verb_wait(verb);
    hf_verdict verdict = verb_waited(verb, hf_get_transfer(verb->client, transfer_id, NULL, &list));
    if (verdict == HF_TRANSFER_STATE) {
        puts("the transfer is complete");
    } else if (verdict == HF_OK) {
        const hf_transfer *transfer = &list->items[0];
        print_lines(transfer, LINES_SHOWN);
        if (transfer->line_count > LINES_SHOWN) {
            size_t more = transfer->line_count - LINES_SHOWN;
            char number[READABLE_BYTES];
            struct buffer line = {0};
            buffer_printf(&line, "and %s more %s; to see them, run: holdfast transfer list ",
                          readable_number((int64_t)more, number),
                          readable_words(more, "line", "lines"));
            append_name(&line, bytes_of_string(transfer_id));
            verb_print_line(&line);
            buffer_free(&line);
        }
    }
    hf_free(list);
}

/* TRANSFER, then lines; sends the command. */
static int run_transfer(struct verb *verb, hf_request *request, int64_t warehouse)
{
    hf_line *lines = NULL;
    if (take_id(verb, &request->transfer_id)) {
        lines = lines_of_operands(verb, 1, warehouse, &request->command.line_count);
        request->command.lines = lines;
        if (verb->exit_code == EXIT_CODE_DONE) {
            change_run_request(verb, request);
        }
    }
    if (lines != NULL && request->command.kind == HF_RECEIVE_TRANSFER &&
        verb->exit_code == EXIT_CODE_DONE && verb->output == OUTPUT_TABLE &&
        !verb_is_collecting()) {
        print_what_is_left(verb, request->transfer_id);
    }
    free(lines);
    return verb_end(verb);
}

int verb_transfer_ship(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_SHIP_TRANSFER);
    int64_t warehouse = 0;
    int64_t to = 0;
    const char *expected = NULL;
    const struct command_option options[] = {
        {.kind = OPTION_NUMBER,
         .name = "to",
         .target = &to,
         .value_name = "W",
         .min = 1,
         .max = UINT32_MAX,
         .help = "Destination warehouse (required)"},
        {.kind = OPTION_FLAG,
         .name = "from-outside",
         .target = &request.from_outside,
         .help = "Record a supplier delivery, which has no source warehouse"},
        {.kind = OPTION_TEXT,
         .name = "expected",
         .target = &expected,
         .value_name = "WHEN",
         .max = LIMIT_TEXT_BYTES,
         .help = "Expected arrival time, " MOMENT_AHEAD_HELP},
        WAREHOUSE_OPTION(warehouse, "Source warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "transfer ship",
        .operands = "TRANSFER SKU=QTY[@WAREHOUSE]...",
        .summary = "Ship units to another warehouse, or record an expected supplier delivery.",
        .details = "The units leave the source warehouse immediately. They count as incoming at "
                   "the destination until you run transfer receive.",
        .examples =
            "holdfast transfer ship truck-1 apple=20@1 --to 2\n"
            "holdfast transfer ship po-1001 apple=500 --to 1 --from-outside --expected 3d\n",
        .options = options,
        .operands_min = 2,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (to == 0) {
        verb_misused(&verb, "--to is required: specify the destination warehouse");
        return verb_end(&verb);
    }
    if (!take_moment(&verb, "--expected", expected, MOMENT_AHEAD, &request.expected_at_ms)) {
        return verb_end(&verb);
    }
    request.to_warehouse = (uint32_t)to;
    return run_transfer(&verb, &request, warehouse);
}

int verb_transfer_receive(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_RECEIVE_TRANSFER);
    int64_t warehouse = 0;
    const struct command_option options[] = {
        WAREHOUSE_OPTION(warehouse, "Source warehouse for lines that do not name one (default: 1)"),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "transfer receive",
        .operands = "TRANSFER [SKU=QTY[@WAREHOUSE]]...",
        .summary = "Receive a transfer: the given lines, or everything still in transit.",
        .details = "Each line names its source warehouse, except in a supplier delivery. After a "
                   "partial receipt, the outstanding lines are shown. If they will never arrive, "
                   "use transfer cancel.",
        .examples = "holdfast transfer receive truck-1\n"
                    "holdfast transfer receive po-1001 apple=200\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_transfer(&verb, &request, warehouse);
}

int verb_transfer_cancel(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_CANCEL_TRANSFER);
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "transfer cancel",
        .operands = "TRANSFER",
        .summary = "Cancel the rest of a transfer. Units not yet received go back to their source "
                   "warehouse; for a supplier delivery, they are no longer expected.",
        .examples = "holdfast transfer cancel po-1001\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    return run_transfer(&verb, &request, 0);
}

/* ---- list ---- */

/* All of them, or this one. */
static void show_transfers(struct verb *verb, const char *only, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_transfer_list *page;
    table_begin(&table, stdout, transfer_headings);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict = verb_waited(
            verb, only != NULL ? hf_get_transfer(verb->client, only, &reading->options, &page)
                               : hf_list_transfers(verb->client, LIMIT_PAGE_ROWS, pages.token,
                                                   &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            PAGES_PRINT(&pages, &table, page, tabulate_transfer, render_transfer);
            if (only != NULL && verb->output == OUTPUT_TABLE) {
                print_lines(&page->items[0], SIZE_MAX);
            }
        } else if (verdict > 0) {
            verb_fail(verb, EXIT_CODE_REFUSED, "%s: no open transfer has this id",
                      hf_verdict_name(verdict));
        }
    }
    table_free(&table);
}

int verb_transfer_list(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    const char *only = NULL;
    const struct command_option options[] = {
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "transfer list",
        .operands = "[TRANSFER]",
        .summary = "List open transfers, or show one transfer with its lines. Exits with status 1 "
                   "if no open transfer has that id.",
        .examples = "holdfast transfer list\n"
                    "holdfast transfer list truck-1\n",
        .options = options,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    bool good = verb.arguments.operand_count == 0 || take_id(&verb, &only);
    if (good && verb_connect(&verb)) {
        reading_begin(&reading);
        show_transfers(&verb, only, &reading);
        reading_end(&verb, &reading);
    }
    return verb_end(&verb);
}
