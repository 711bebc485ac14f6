/*
 * count_subcommands.c - `holdfast count open|submit|post|cancel`. A count is a stocktake. Posting
 * it applies the counted differences to the stock levels. The subcommands that show counts are in
 * count_show.c.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cli/change.h"
#include "cli/subcommand.h"
#include "commands/lots/lot_options.h"
#include "commands/stock/warehouse.h"
#include "count_file.h"
#include "count_missing.h"

#include "cli/hint.h"
#include "counted_time.h"
#include "later_bookings.h"
#include "output/table.h"

/* Parses the operands after the count id as SKUs. */
static bool take_skus(struct cli *cli)
{
    struct error error;
    hf_line *lines = memory_zalloc((size_t)cli->arguments.operand_count * sizeof *lines);
    request.command.lines = lines;
    for (int i = 1; i < cli->arguments.operand_count; i++) {
        const char *sku = cli->arguments.operands[i];
        if (!check_id("a SKU", bytes_of_string(sku), &error)) {
            return cli_usage_error(cli, error.text);
        }
        lines[request.command.line_count++].sku = sku;
    }
    return true;
}

/* Parses SKU=N, where N may be 0. Overwrites the "=" in `word` to terminate the SKU. */
static bool take_line(struct cli *cli, char *word, hf_line *line)
{
    struct error error;
    char *equals = strrchr(word, '=');
    if (equals == NULL) {
        error_set(&error, "\"%.300s\" is not of the form SKU=N", word);
        return cli_usage_error(cli, error.text);
    }
    *equals = '\0';
    line->sku = word;
    return (check_id("the SKU", bytes_of_string(word), &error) &&
            parse_number("the quantity", equals + 1, 0, LIMIT_QUANTITY, &line->quantity, &error)) ||
           cli_usage_error(cli, error.text);
}

/* ---- open, cancel ---- */

const struct subcommand count_open_subcommand = {
    .name = "count open",
    .title = "Start a count (stocktake)",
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
    .options = OPTIONS(
        WAREHOUSE_OPTION("warehouse", &request.command.warehouse,
                         "Warehouse to count (default: 1)"),
        FLAG_OPTION("strict", &request.strict,
                    "Refuse to post a SKU whose units on hand changed after it was counted")),
    .id = {"the count id", &request.count_id},
    .check = take_skus,
    .sends = HF_OPEN_COUNT,
};

const struct subcommand count_cancel_subcommand = {
    .name = "count cancel",
    .title = "Cancel a count",
    .operands = "COUNT",
    .summary = "Cancel a count. Corrections that were already posted remain.",
    .examples = "holdfast count cancel aisle-7\n",
    .id = {"the count id", &request.count_id},
    .sends = HF_CANCEL_COUNT,
};

/* ---- submit ---- */

/* Reports an error and returns false if any SKU has moved. */
static bool check_none_moved(struct cli *cli, const struct counted_sku *skus, size_t count)
{
    struct buffer names = {0};
    for (size_t i = 0; i < count; i++) {
        if (skus[i].has_moved) {
            buffer_printf(&names, names.len > 0 ? ", " : "");
            append_name(&names, bytes_of_string(skus[i].sku));
        }
    }
    bool none = names.len == 0;
    if (!none) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "sold or moved in the same minute as --counted-at: %.*s; nothing was submitted. "
                 "Recount these SKUs, or include seconds, such as 14:05:30. Seconds do not help if "
                 "a SKU was counted first, and then moved before the opening of the count",
                 (int)names.len, (const char *)names.data);
    }
    buffer_free(&names);
    return none;
}

/* Checks that --counted-at is precise enough to determine each line's expected quantity
 * (counted_time.h). Returns false after reporting an error. If the count is not open, the check is
 * skipped, because the ledger will refuse the command anyway. */
static bool check_counted_time(struct cli *cli)
{
    size_t line_count = request.command.line_count;
    if (request.counted_at_ms == 0) {
        return true;
    }
    /* A collector is set when this command is a line of `holdfast batch`. The request is then only
     * built, to be sent later, so the stock levels cannot be checked here. */
    if (cli->collector != NULL) {
        return !counted_time_is_minute(request.counted_at_ms) ||
               cli_fail(cli, EXIT_CODE_USAGE,
                        "in a batch, --counted-at must include seconds, such as 14:05:30");
    }
    hf_count_list *list;
    if (!cli_connect(cli)) {
        return false;
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, request.count_id, NULL, &list));
    /* A positive verdict is HF_OK or a refusal. A negative one is a failed call. */
    bool is_valid = verdict > 0;
    if (verdict < 0) {
        cli_fail_call(cli, verdict, list->message, NULL);
    } else if (verdict == HF_OK && list->items[0].state == HF_COUNT_OPEN) {
        struct counted_sku *skus = memory_zalloc((line_count + 1) * sizeof *skus);
        for (size_t i = 0; i < line_count; i++) {
            skus[i].sku = request.command.lines[i].sku;
            skus[i].time_ms = request.counted_at_ms;
        }
        is_valid = counted_time_find_moved(cli, list->items[0].opened_at_ms,
                                           list->items[0].warehouse, skus, line_count) &&
                   check_none_moved(cli, skus, line_count);
        free(skus);
    }
    hf_free(list);
    return is_valid;
}

static void submit_operands(struct cli *cli)
{
    size_t count = (size_t)cli->arguments.operand_count - 1;
    hf_line *lines = memory_zalloc((count + 1) * sizeof *lines);
    bool good = true;
    for (size_t i = 0; good && i < count; i++) {
        good = take_line(cli, cli->arguments.operands[i + 1], &lines[i]);
    }
    request.command.lines = lines;
    request.command.line_count = count;
    if (good && lot_options_apply(cli) && check_counted_time(cli)) {
        change_run_request(cli, &request);
    }
}

static const char *path;
static const char *counted_at_text;
static struct table_input input = TABLE_INPUT_DEFAULTS;

static void submit(struct cli *cli)
{
    bool has_lines = cli->arguments.operand_count > 1;
    if (!take_counted_time(cli, counted_at_text, &request.counted_at_ms)) {
        return;
    }
    if (has_lines && path != NULL) {
        cli_usage_error(cli, "SKU=N and --file cannot be used together");
    } else if (!has_lines && path == NULL) {
        cli_usage_error(cli, "missing quantities: specify SKU=N or --file FILE");
    } else if (has_lines) {
        bool is_now = counted_at_text == NULL || strcmp(counted_at_text, "now") == 0;
        if (is_now) {
            request.counted_at_ms = 0; /* the ledger then uses its current time */
        }
        submit_operands(cli);
    } else if (lot_options_are_given()) {
        cli_usage_error(cli, "--lot and --scan cannot be used with --file; give the file a "
                             "lot column and use --by-lot");
    } else {
        input.import.as_of_ms = request.counted_at_ms;
        input.import.by_lot = request.by_lot;
        count_file_submit(&(struct counted_file){.cli = cli,
                                                 .command = &request.command,
                                                 .input = &input,
                                                 .count_id = request.count_id,
                                                 .add = request.add});
    }
}

static void run_submit(struct cli *cli)
{
    if (path != NULL && cli->collector != NULL) {
        cli_fail(cli, EXIT_CODE_USAGE,
                 "--file cannot be used in a batch, because a file is sent in separate parts; list "
                 "the quantities as SKU=N");
        return;
    }
    /* Set up the input even without a file, because its options --zone and --dates also apply to
     * --counted-at and --expires. */
    if (table_input_begin(&input, cli, path != NULL ? path : "")) {
        submit(cli);
    }
    table_input_end(&input);
}

const struct subcommand count_submit_subcommand = {
    .name = "count submit",
    .title = "Record counted quantities",
    .operands = "COUNT [SKU=N]...",
    .summary = "Record counted quantities. Submitting a SKU again replaces its earlier quantity.",
    .details = "Count every unit that is present, including reserved units. Exclude units that "
               "are sold and awaiting pickup. For an empty shelf, submit SKU=0.\n\n"
               "Use --counted-at if stock may have been sold or moved since you counted: the "
               "quantity is compared with the stock level at that time. A time without seconds "
               "is refused for a SKU that changed during that minute, because the change could "
               "have come before or after the count. Recount it, or include seconds.\n\n"
               "A file needs the columns sku and counted. Optional columns are counted_at and "
               "warehouse (see Files in holdfast(1)). If any row lacks counted_at, you must "
               "give --counted-at. Rows with the same SKU are summed. Submitting the same file "
               "again changes nothing. With the columns lot and expires, or with --by-lot, the "
               "file is a count by lot.",
    .examples = "holdfast count submit aisle-7 apple=96 pear=0 --counted-at 14:05:30\n"
                "holdfast count submit fridge milk=30 --lot L1=12 --lot L2=18\n"
                "holdfast count submit year-end --file counted.csv\n",
    .options = OPTIONS(
        TEXT_OPTION(
            "file", &path, "FILE", 4096,
            "Read the quantities from a CSV, JSON lines or .xlsx file; - means standard input"),
        TEXT_OPTION(
            "counted-at", &counted_at_text, "TIME", 64,
            "Time of counting, such as 14:05, 14:05:30 or \"2026-11-20 14:05\" (default: now)"),
        FLAG_OPTION("add", &request.add,
                    "Add to the quantities already submitted, such as for another shelf"),
        DATE_AS_LOT_OPTION(input), TABLE_INPUT_OPTIONS(input)),
    .id = {"the count id", &request.count_id},
    .sends = HF_SUBMIT_COUNT,
    .run = run_submit,
};

/* ---- post ---- */

/* Finds the number of uncounted SKUs. Skips a count that is not open, because the ledger will
 * refuse to post it anyway. Returns false after reporting a failed call. */
static bool find_missing(struct cli *cli, const char *id, struct missing_skus *missing)
{
    hf_count_list *found;
    struct error message;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, id, NULL, &found));
    error_set(&message, "%s", found->message);
    if (verdict == HF_OK && found->items[0].state == HF_COUNT_OPEN) {
        verdict = count_missing(cli, id, true, missing, &message);
    }
    hf_free(found);
    if (verdict < 0) {
        cli_fail_call(cli, verdict, message.text, NULL);
    }
    return verdict > 0;
}

/* Returns true if posting may proceed. Posting without a list of SKUs closes the count, and leaves
 * the uncounted stock levels unchanged. If any stock level is uncounted, the user must accept that
 * with --incomplete. */
static bool check_uncounted(struct cli *cli, bool incomplete, struct missing_skus *missing)
{
    char number[READABLE_BYTES];
    if (request.command.line_count > 0) {
        return true;
    }
    if (cli->collector != NULL) {
        return incomplete || cli_fail(cli, EXIT_CODE_USAGE,
                                      "a batch cannot check that all SKUs were counted; list the "
                                      "SKUs, or use --incomplete");
    }
    if (!cli_connect(cli) || !find_missing(cli, request.count_id, missing)) {
        return false;
    }
    return missing->count == 0 || incomplete ||
           cli_fail(cli, EXIT_CODE_REFUSED,
                    "uncounted SKUs: %s; nothing was posted. To close the count without them, "
                    "use --incomplete. To list them, run: %s",
                    count_missing_text(missing, number),
                    hint_command("count show", HINT_OPERANDS(request.count_id), "--to-count"));
}

/* Posts the count. A large count takes several commands, each with its own request id. */
static void post(struct cli *cli)
{
    const char *base_request_id = cli->request_id;
    char id[LIMIT_ID_BYTES + 16];
    unsigned step = 1;
    /* Repeat until the count is fully posted. A request that lists SKUs is sent only once. With
     * --request-id ID, the commands after the first get the ids ID-2, ID-3 and so on. */
    while (change_run_request(cli, &request).is_unfinished && request.command.line_count == 0) {
        if (base_request_id != NULL) {
            snprintf(id, sizeof id, "%s-%u", base_request_id, ++step);
            cli->request_id = id;
        }
    }
    cli->request_id = base_request_id;
}

static bool incomplete;

static void run_post(struct cli *cli)
{
    struct missing_skus missing = {0};
    if (!check_uncounted(cli, incomplete, &missing)) {
        return;
    }
    struct buffer note = {};
    if (cli->collector == nullptr) { /* a batch only builds the request */
        if (!cli_connect(cli)) {
            return;
        }
        later_bookings_describe(cli, request.count_id, request.command.lines,
                                request.command.line_count, &note);
    }
    post(cli);
    if (note.len > 0 && cli->exit_code == EXIT_CODE_DONE) {
        stdout_flush();
        later_bookings_print(cli, buffer_bytes(&note));
    }
    buffer_free(&note);
    if (missing.count > 0 && cli->exit_code == EXIT_CODE_DONE && cli->output == OUTPUT_TABLE) {
        char number[READABLE_BYTES];
        printf("SKUs not counted and left unchanged: %s\n", count_missing_text(&missing, number));
    }
}

const struct subcommand count_post_subcommand = {
    .name = "count post",
    .title = "Apply a count's differences to the stock levels",
    .operands = "COUNT [SKU...]",
    .summary = "Apply the counted differences to the stock levels. Without SKUs, posts all of "
               "them and closes the count.",
    .details =
        "Review the differences with count show first. Each is added to the current quantity "
        "on hand. Closing a count that has uncounted SKUs requires --incomplete. If you list "
        "SKUs, only those are posted and the count stays open.\n\n"
        "A warning lists the bookings, other than sales, that occurred after a SKU was counted and "
        "go the same way as its difference. They may be the same units.\n\n"
        "Posting can leave a SKU overcommitted, with fewer units on hand than reserved. Such "
        "SKUs are listed. They accept no new orders. Existing orders can be deducted until the "
        "units run out. To find the affected orders, run order list --sku SKU.",
    .examples = "holdfast count post aisle-7\n",
    .options = OPTIONS(FLAG_OPTION(
        "incomplete", &incomplete,
        "Close the count even if some SKUs were not counted, leaving their stock unchanged")),
    .id = {"the count id", &request.count_id},
    .check = take_skus,
    .sends = HF_POST_COUNT,
    .run = run_post,
};
