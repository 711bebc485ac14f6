/*
 * count_verbs.c - `holdfast count open|submit|post|cancel`: stocktaking. count_show.c shows it.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cli/change.h"
#include "commands/stock/warehouse.h"
#include "count_file.h"
#include "count_missing.h"
#include "count_show.h"
#include "counted_time.h"
#include "output/table.h"

bool take_count_id(struct verb *verb, const char **id)
{
    struct error error;
    *id = verb->arguments.operands[0];
    return check_id("the count id", bytes_of_string(*id), &error) || verb_misused(verb, error.text);
}

/* The operands after the count as SKUs. One array to free. */
static hf_line *take_skus(struct verb *verb, size_t *count)
{
    struct error error;
    *count = (size_t)verb->arguments.operand_count - 1;
    hf_line *lines = memory_zalloc((*count + 1) * sizeof *lines);
    for (size_t i = 0; i < *count; i++) {
        lines[i].sku = verb->arguments.operands[i + 1];
        if (!check_id("a SKU", bytes_of_string(lines[i].sku), &error)) {
            verb_misused(verb, error.text);
            break;
        }
    }
    return lines;
}

/* SKU=N, where N may be 0. Cuts the word. */
static bool take_line(struct verb *verb, char *word, hf_line *line)
{
    struct error error;
    char *equals = strrchr(word, '=');
    if (equals == NULL) {
        error_set(&error, "\"%.300s\" is not of the form SKU=N", word);
        return verb_misused(verb, error.text);
    }
    *equals = '\0';
    line->sku = word;
    return (check_id("the SKU", bytes_of_string(word), &error) &&
            parse_number("the quantity", equals + 1, 0, LIMIT_QUANTITY, &line->quantity, &error)) ||
           verb_misused(verb, error.text);
}

/* ---- open, cancel ---- */

int verb_count_open(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_OPEN_COUNT);
    int64_t warehouse = 0;
    const struct command_option options[] = {
        WAREHOUSE_OPTION(warehouse, "Warehouse to count (default: 1)"),
        {.kind = OPTION_FLAG,
         .name = "strict",
         .target = &request.strict,
         .help = "Refuse to post a SKU whose units on hand changed after it was counted"},
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count open",
        .operands = "COUNT [SKU...]",
        .summary = "Start a count (stocktake) of the given SKUs or of a whole warehouse.",
        .details = "COUNT is an id that you choose. Record quantities with count submit, in any "
                   "number of parts. Review differences and uncounted SKUs with count show. Stock "
                   "levels change only when you run count post.\n\n"
                   "Sales, holds and transfers continue during a count. Each counted quantity is "
                   "compared with the quantity on hand at the time of counting.\n\n"
                   "A count is kept for 90 days after it is opened, whether or not it is posted.",
        .examples = "holdfast count open year-end --warehouse 2\n"
                    "holdfast count open aisle-7 apple pear\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.command.warehouse = (uint32_t)warehouse;
    hf_line *lines = take_skus(&verb, &request.command.line_count);
    request.command.lines = lines;
    if (verb.exit_code == EXIT_CODE_DONE && take_count_id(&verb, &request.count_id)) {
        change_run_request(&verb, &request);
    }
    free(lines);
    return verb_end(&verb);
}

int verb_count_cancel(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_CANCEL_COUNT);
    const struct command_option options[] = {
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count cancel",
        .operands = "COUNT",
        .summary = "Cancel a count. Corrections that were already posted remain.",
        .examples = "holdfast count cancel aisle-7\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (take_count_id(&verb, &request.count_id)) {
        change_run_request(&verb, &request);
    }
    return verb_end(&verb);
}

/* ---- submit ---- */

static bool refuse_moved(struct verb *verb, const hf_line *lines, size_t count, const bool *moved)
{
    struct buffer names = {0};
    for (size_t i = 0; i < count; i++) {
        if (moved[i]) {
            buffer_printf(&names, names.len > 0 ? ", " : "");
            append_name(&names, bytes_of_string(lines[i].sku));
        }
    }
    bool none = names.len == 0;
    if (!none) {
        verb_fail(verb, EXIT_CODE_REFUSED,
                  "sold or moved in the same minute as --counted-at: %.*s; nothing was submitted. "
                  "Recount these SKUs, or include seconds, such as 14:05:30",
                  (int)names.len, (const char *)names.data);
    }
    buffer_free(&names);
    return none;
}

/* Can it be told what the lines are to be held against? Of a count that is not open the ledger says
 * so. */
static bool is_known_time(struct verb *verb, const hf_request *request)
{
    size_t line_count = request->command.line_count;
    if (request->counted_at_ms == 0) {
        return true;
    }
    if (verb_is_collecting()) {
        return !counted_time_is_minute(request->counted_at_ms) ||
               verb_fail(verb, EXIT_CODE_USAGE,
                         "in a batch, --counted-at must include seconds, such as 14:05:30");
    }
    hf_count_list *list;
    if (!verb_connect(verb)) {
        return false;
    }
    verb_wait(verb);
    hf_verdict verdict =
        verb_waited(verb, hf_get_count(verb->client, request->count_id, NULL, &list));
    bool known = verdict > 0;
    if (verdict < 0) {
        verb_fail_unanswered(verb, verdict, list->message, NULL);
    } else if (verdict == HF_OK && list->items[0].state == HF_COUNT_OPEN) {
        const hf_line *lines = request->command.lines;
        bool *moved = memory_zalloc(line_count * sizeof *moved);
        known = counted_time_find_moved(verb, request->counted_at_ms, list->items[0].opened_at_ms,
                                        list->items[0].warehouse, lines, line_count, moved) &&
                refuse_moved(verb, lines, line_count, moved);
        free(moved);
    }
    hf_free(list);
    return known;
}

static void submit_operands(struct verb *verb, hf_request *request)
{
    size_t count = (size_t)verb->arguments.operand_count - 1;
    hf_line *lines = memory_zalloc((count + 1) * sizeof *lines);
    bool good = true;
    for (size_t i = 0; good && i < count; i++) {
        good = take_line(verb, verb->arguments.operands[i + 1], &lines[i]);
    }
    request->command.lines = lines;
    request->command.line_count = count;
    if (good && is_known_time(verb, request)) {
        change_run_request(verb, request);
    }
    free(lines);
}

int verb_count_submit(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_SUBMIT_COUNT);
    struct counted_file file = {
        .verb = &verb, .command = &request.command, .form = {.guarded_ids = true}};
    const char *moment = NULL;
    const struct command_option options[] = {
        {.kind = OPTION_TEXT,
         .name = "file",
         .target = &file.path,
         .value_name = "FILE",
         .max = 4096,
         .help = "Read the quantities from a CSV or JSON lines file; - means standard input"},
        {.kind = OPTION_TEXT,
         .name = "counted-at",
         .target = &moment,
         .value_name = "TIME",
         .max = 64,
         .help =
             "Time of counting, such as 14:05, 14:05:30 or \"2026-11-20 14:05\" (default: now)"},
        {.kind = OPTION_FLAG,
         .name = "add",
         .target = &request.add,
         .help = "Add to the quantities already submitted, such as for another shelf"},
        FORM_OPTION_TABLE(file.form),
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count submit",
        .operands = "COUNT [SKU=N]...",
        .summary =
            "Record counted quantities. Submitting a SKU again replaces its earlier quantity.",
        .details = "Count every unit that is present, including reserved units. Exclude units that "
                   "are sold and awaiting pickup. For an empty shelf, submit SKU=0.\n\n"
                   "Use --counted-at if stock may have been sold or moved since you counted: the "
                   "quantity is compared with the stock level at that time. A time without seconds "
                   "is refused for a SKU that changed during that minute, because the change could "
                   "have come before or after the count. Recount it, or include seconds.\n\n"
                   "A file needs the columns sku and counted. Optional columns are counted_at and "
                   "warehouse (see Files in holdfast(1)). If any row lacks counted_at, you must "
                   "give --counted-at. Rows with the same SKU are summed. Submitting the same file "
                   "again changes nothing.",
        .examples = "holdfast count submit aisle-7 apple=96 pear=0 --counted-at 14:05:30\n"
                    "holdfast count submit year-end --file counted.csv\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (!take_count_id(&verb, &request.count_id) ||
        !take_counted_time(&verb, moment, &request.counted_at_ms)) {
        return verb_end(&verb);
    }
    bool has_lines = verb.arguments.operand_count > 1;
    if (has_lines == (file.path != NULL)) {
        verb_misused(&verb, has_lines ? "SKU=N and --file cannot be used together"
                                      : "missing quantities: specify SKU=N or --file FILE");
    } else if (has_lines) {
        bool is_now = moment == NULL || strcmp(moment, "now") == 0;
        request.counted_at_ms = is_now ? 0 : request.counted_at_ms; /* the ledger's */
        submit_operands(&verb, &request);
    } else {
        file.count_id = request.count_id;
        file.counted_at_ms = request.counted_at_ms;
        file.add = request.add;
        count_file_submit(&file);
    }
    return verb_end(&verb);
}

/* ---- post ---- */

/* If the count is still open; else the ledger says so. False: no answer. */
static bool find_missing(struct verb *verb, const char *id, struct missing_skus *missing)
{
    hf_count_list *found;
    struct error message;
    verb_wait(verb);
    hf_verdict verdict = verb_waited(verb, hf_get_count(verb->client, id, NULL, &found));
    error_set(&message, "%s", found->message);
    if (verdict == HF_OK && found->items[0].state == HF_COUNT_OPEN) {
        verdict = count_missing(verb, id, true, missing, &message);
    }
    hf_free(found);
    if (verdict < 0) {
        verb_fail_unanswered(verb, verdict, message.text, NULL);
    }
    return verdict > 0;
}

/* Posting all of a count ends it, and what nobody has counted stays as it is: that must be meant.
 */
static bool may_end(struct verb *verb, const hf_request *request, bool incomplete,
                    struct missing_skus *missing)
{
    char number[READABLE_BYTES];
    if (request->command.line_count > 0) {
        return true;
    }
    if (verb_is_collecting()) {
        return incomplete || verb_fail(verb, EXIT_CODE_USAGE,
                                       "a batch cannot check that all SKUs were counted; list the "
                                       "SKUs, or use --incomplete");
    }
    if (!verb_connect(verb) || !find_missing(verb, request->count_id, missing)) {
        return false;
    }
    return missing->count == 0 || incomplete ||
           verb_fail(verb, EXIT_CODE_REFUSED,
                     "uncounted SKUs: %s; nothing was posted. To list them, run: holdfast count "
                     "show %s --to-count; to close the count without them, use --incomplete",
                     count_missing_text(missing, number), request->count_id);
}

/* A large count takes more than one command, each with an id of its own. */
static void post(struct verb *verb, hf_request *request)
{
    const char *given = verb->request_id;
    char id[LIMIT_ID_BYTES + 16];
    unsigned step = 1;
    while (change_run_request(verb, request) && request->command.line_count == 0) {
        if (given != NULL) {
            snprintf(id, sizeof id, "%s-%u", given, ++step);
            verb->request_id = id;
        }
    }
    verb->request_id = given;
}

int verb_count_post(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_POST_COUNT);
    bool incomplete = false;
    struct missing_skus missing = {0};
    const struct command_option options[] = {
        {.kind = OPTION_FLAG,
         .name = "incomplete",
         .target = &incomplete,
         .help =
             "Close the count even if some SKUs were not counted, leaving their stock unchanged"},
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "count post",
        .operands = "COUNT [SKU...]",
        .summary = "Apply the counted differences to the stock levels. Without SKUs, posts all of "
                   "them and closes the count.",
        .details =
            "Review the differences with count show first. Each is added to the current quantity "
            "on hand. Closing a count that has uncounted SKUs requires --incomplete. If you list "
            "SKUs, only those are posted and the count stays open.\n\n"
            "Posting can leave a SKU overcommitted, with fewer units on hand than reserved. Such "
            "SKUs are listed. They accept no new orders. Existing orders can be deducted until the "
            "units run out. To find the affected orders, run order list --sku SKU.",
        .examples = "holdfast count post aisle-7\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    hf_line *lines = take_skus(&verb, &request.command.line_count);
    request.command.lines = lines;
    if (verb.exit_code == EXIT_CODE_DONE && take_count_id(&verb, &request.count_id) &&
        may_end(&verb, &request, incomplete, &missing)) {
        post(&verb, &request);
        if (missing.count > 0 && verb.exit_code == EXIT_CODE_DONE && verb.output == OUTPUT_TABLE) {
            char number[READABLE_BYTES];
            printf("SKUs not counted and left unchanged: %s\n",
                   count_missing_text(&missing, number));
        }
    }
    free(lines);
    return verb_end(&verb);
}
