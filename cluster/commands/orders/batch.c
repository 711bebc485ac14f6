/*
 * batch.c - `holdfast batch`: applies a file of commands atomically.
 *
 * Each line is passed to its subcommand, which validates it as usual but returns the request
 * instead of sending it. All requests are then sent in one call.
 *
 * If a line is invalid or is not a change, nothing is sent and the exit status is 2. If the ledger
 * refuses any command, none is applied and the exit status is 1.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/probe.h"
#include "base/text_reader.h"
#include "cli/checks/review.h"
#include "cli/previous_release.h"
#include "cli/results/change_output.h"
#include "cli/subcommand.h"
#include "cli/subcommand_table.h"
#include "cli/warnings.h"
#include "cli/words.h"
#include "files/input_file.h"
#include "output/render.h"

/* The maximum file size. It is larger than a message, to leave space for comments. */
#define MAX_FILE_BYTES ((size_t)4 * LIMIT_MESSAGE_BYTES)
/* Parsing stops after this many invalid lines, to keep the error output readable. */
#define MAX_BAD_LINES 10
/* The size of one read from the file. */
#define READ_BYTES (1 << 16)

struct batch {
    struct cli *cli;
    const char *file; /* the file's name in error messages */
    struct buffer text;
    struct words words;
    hf_request *requests;
    uint32_t *lines; /* the line number of each request */
    uint32_t count;
    uint32_t capacity;
    uint32_t line; /* the number of the line that is being parsed */
    uint32_t bad_lines;
    /* The objections to the first lines that have one. */
    struct {
        uint32_t line;
        const char *text;
    } objections[MAX_BAD_LINES];
    uint32_t objection_count;
};

static void free_batch(struct batch *batch)
{
    for (uint32_t i = 0; i < batch->count; i++) {
        free((void *)batch->requests[i].command.lines);
        free((void *)batch->requests[i].sources);
        free((void *)batch->requests[i].grants);
        free((void *)batch->requests[i].grant_channels);
        free((void *)batch->requests[i].limits);
        free((void *)batch->requests[i].warehouses);
        free((void *)batch->requests[i].purchase_limits);
        free((void *)batch->requests[i].lots);
    }
    free(batch->requests);
    free(batch->lines);
    words_free(&batch->words);
    buffer_free(&batch->text);
}

/* ---- parsing the file ---- */

/* Returns a copy for free_batch to free, or NULL if the array is empty. */
static void *copy_array(const void *items, size_t bytes)
{
    return items != NULL && bytes > 0 ? memory_copy(items, bytes) : NULL;
}
#define COPY_ARRAY(items, count) copy_array((const void *)(items), (count) * sizeof *(items))

/* Receives the request that a line's subcommand built, and adds it to the batch. The request's
 * arrays are valid only during this call, so they are copied. */
static void collect_request(void *user, const hf_request *given, const char *objection)
{
    struct batch *batch = user;
    if (objection != NULL && batch->objection_count < MAX_BAD_LINES) {
        batch->objections[batch->objection_count].line = batch->line;
        batch->objections[batch->objection_count++].text = objection;
    }
    if (batch->count == batch->capacity) {
        batch->capacity = batch->capacity * 2 + 8;
        batch->requests =
            memory_realloc(batch->requests, batch->capacity * sizeof *batch->requests);
        batch->lines = memory_realloc(batch->lines, batch->capacity * sizeof *batch->lines);
    }
    hf_request *taken = &batch->requests[batch->count];
    *taken = *given;
    taken->command.lines = COPY_ARRAY(given->command.lines, given->command.line_count);
    taken->sources = COPY_ARRAY(given->sources, given->source_count);
    taken->grants = COPY_ARRAY(given->grants, given->grant_count);
    taken->grant_channels = COPY_ARRAY(given->grant_channels, given->grant_count);
    taken->limits = COPY_ARRAY(given->limits, given->limit_count);
    taken->warehouses = COPY_ARRAY(given->warehouses, given->warehouses_count);
    taken->purchase_limits = COPY_ARRAY(given->purchase_limits, given->purchase_limits_count);
    taken->lots = COPY_ARRAY(given->lots, given->lots_count);
    batch->lines[batch->count++] = batch->line;
}

static bool refuse_line(struct batch *batch, const char *text)
{
    return cli_fail(batch->cli, EXIT_CODE_USAGE, "%s:%" PRIu32 ": %s", batch->file, batch->line,
                    text);
}

/* Parses one line and collects its request. A leading "holdfast" is ignored, so that lines can be
 * copied from a script. Returns false after reporting an error. */
static bool read_command(struct batch *batch, char *line)
{
    struct error error;
    int name_words;
    char where[512];
    if (!words_split(&batch->words, line, &error)) {
        return refuse_line(batch, error.text);
    }
    char **words = batch->words.items;
    int count = batch->words.count;
    if (count > 0 && strcmp(words[0], "holdfast") == 0) {
        words++;
        count--;
    }
    const struct subcommand *entry = subcommand_find(count, words, &name_words);
    if (entry == NULL) {
        return refuse_line(batch,
                           "unknown command; expected a line such as: stock adjust apple +5");
    }
    snprintf(where, sizeof where, "holdfast batch: %s:%" PRIu32, batch->file, batch->line);
    const struct collector collector = {collect_request, batch,           where,
                                        batch->cli,      batch->requests, batch->count};
    enum exit_code code = subcommand_run(entry, count - name_words, words + name_words, &collector);
    if (code != EXIT_CODE_DONE) {
        batch->cli->exit_code = code;
    }
    return code == EXIT_CODE_DONE;
}

/* Replaces the line ending with a NUL. Returns the next line, or NULL if there is none. */
static char *terminate_line(char *line)
{
    char *end = line + strcspn(line, "\n");
    char *next = *end == '\n' ? end + 1 : NULL;
    if (end > line && end[-1] == '\r') {
        end--;
    }
    *end = '\0';
    return next;
}

static bool read_commands(struct batch *batch)
{
    char *next;
    for (char *line = (char *)batch->text.data; line != NULL; line = next) {
        next = terminate_line(line);
        batch->line++;
        const char *first = line + strspn(line, " \t");
        if (*first == '\0' || *first == '#') {
            continue;
        }
        if (!read_command(batch, line)) {
            batch->bad_lines++;
        }
        /* Parsing a line can call the cluster, for example to look up a warehouse name. Stop if the
         * cluster did not answer. */
        if (batch->cli->exit_code == EXIT_CODE_UNREACHED) {
            return false;
        }
        if (batch->bad_lines == MAX_BAD_LINES) {
            return cli_fail(batch->cli, EXIT_CODE_USAGE,
                            "too many errors, skipping the remaining lines; nothing was changed");
        }
    }
    if (batch->bad_lines > 0) {
        return cli_fail(batch->cli, EXIT_CODE_USAGE, "nothing was changed");
    }
    if (batch->count == 0) {
        cli_fail(batch->cli, EXIT_CODE_USAGE, "%s contains no commands", batch->file);
        return false;
    }
    return true;
}

/* Reads the whole file into batch->text and appends a NUL. Returns false after reporting an
 * error. */
static bool read_text(struct batch *batch, const char *path)
{
    struct error error;
    struct input_file *input = input_file_open(path, &error);
    struct text_reader *text =
        input != NULL ? text_reader_open(input_file_read, input, NULL, &error) : NULL;
    bool has_failed = text == NULL;
    bool is_at_end = false;
    while (!has_failed && !is_at_end && batch->text.len <= MAX_FILE_BYTES) {
        long len =
            text_reader_read(text, buffer_reserve(&batch->text, READ_BYTES), READ_BYTES, &error);
        has_failed = len < 0;
        is_at_end = len == 0;
        if (len > 0) {
            batch->text.len += (size_t)len;
        }
    }
    text_reader_close(text);
    input_file_close(input);
    if (has_failed) {
        return cli_fail(batch->cli, EXIT_CODE_USAGE, "%s: %s", batch->file, error.text);
    }
    if (!is_at_end) {
        return cli_fail(batch->cli, EXIT_CODE_USAGE, "%s exceeds the maximum size of a batch",
                        batch->file);
    }
    if (memchr(batch->text.data, 0, batch->text.len) != NULL) {
        return cli_fail(batch->cli, EXIT_CODE_USAGE, "%s is not a text file: it contains NUL bytes",
                        batch->file);
    }
    buffer_append(&batch->text, "", 1);
    return true;
}

/* ---- results ---- */

static void print_json(const struct batch *batch, const hf_results *results)
{
    for (size_t i = 0; i < results->count; i++) {
        change_print_json(&batch->requests[i], &results->items[i],
                          hf_result_message_at(results, i));
    }
    /* A warning may wait for a read, which must not delay any result. */
    for (size_t i = 0; i < results->count; i++) {
        warn_about_result(batch->cli, &batch->requests[i], &results->items[i],
                          hf_result_message_at(results, i));
    }
}

/* Prints the result of each command. If the batch was refused, prints only the command that caused
 * the refusal. */
static void print_table(const struct batch *batch, const hf_results *results)
{
    struct buffer line = {0};
    for (size_t i = 0; i < results->count; i++) {
        const hf_result *result = &results->items[i];
        /* This verdict marks a command that was not applied because another one was refused. */
        if (result->verdict == HF_BATCH_REFUSED) {
            continue;
        }
        buffer_printf(&line, "line %" PRIu32 ": ", batch->lines[i]);
        change_print_outcome(batch->cli, &line, &batch->requests[i], result,
                             hf_result_message_at(results, i));
        warn_about_result(batch->cli, &batch->requests[i], result,
                          hf_result_message_at(results, i));
    }
    if (results->verdict != HF_OK) {
        puts("nothing was changed");
    }
    buffer_free(&line);
}

/* Reports a failed call. The library and the node identify an invalid command by its position, as
 * in "commands[3]: reason". This function converts that position to a line number. An error without
 * a position is about the whole batch, unless the batch has only one command. */
static void report_failed_call(struct batch *batch, const hf_results *results)
{
    /* There are no results if the library rejected the batch without sending it. */
    const hf_result *first = results->count > 0 ? &results->items[0] : NULL;
    const char *why = first != NULL ? first->message : hf_last_error();
    if (results->verdict != HF_INVALID_ARGUMENT) {
        cli_fail_call(batch->cli, results->verdict, why, first);
        return;
    }
    const char *at = strstr(why, "commands[");
    unsigned long number = 0;
    bool has_line = batch->count == 1;
    if (at != NULL) {
        char *end;
        number = strtoul(at + strlen("commands["), &end, 10);
        has_line = *end == ']' && number < batch->count; /* not a range such as commands[0..3] */
        if (has_line) {
            /* Keep only the reason that follows "]: ". */
            why = end + strspn(end, "]: ");
        }
    }
    if (has_line) {
        cli_fail(batch->cli, EXIT_CODE_USAGE, "%s:%" PRIu32 ": %s; nothing was changed",
                 batch->file, batch->lines[number], why);
    } else {
        cli_fail(batch->cli, EXIT_CODE_USAGE, "%s: %s; nothing was changed", batch->file, why);
    }
}

static void report_objections(struct batch *batch)
{
    for (uint32_t i = 0; i < batch->objection_count; i++) {
        batch->line = batch->objections[i].line;
        refuse_line(batch, batch->objections[i].text);
    }
    cli_fail(batch->cli, EXIT_CODE_USAGE, "nothing was changed");
}

static void send(struct batch *batch)
{
    struct cli *cli = batch->cli;
    hf_results *results;
    if (!cli_connect(cli)) {
        return;
    }
    for (uint32_t i = 0; i < batch->count; i++) {
        request_drop_new_flags(cli, &batch->requests[i]);
    }
    bool is_probe = batch->objection_count > 0;
    hf_verdict verdict =
        CLI_CALL(cli, hf_execute_atomic(cli->client, batch->requests, batch->count, cli->request_id,
                                        is_probe ? PROBE_TIME_MS : 0, NULL, &results));
    if (is_probe && probe_is_unmatched(verdict)) {
        report_objections(batch);
    } else if (verdict < 0) {
        report_failed_call(batch, results);
    } else {
        cli->exit_code = exit_code_of(verdict);
        if (cli->output == OUTPUT_JSON) {
            print_json(batch, results);
        } else {
            print_table(batch, results);
        }
    }
    hf_free(results);
}

static void run_batch(struct cli *cli)
{
    struct batch batch = {.cli = cli};
    const char *path = cli->arguments.operands[0];
    batch.file = strcmp(path, "-") == 0 ? "standard input" : path;
    if (read_text(&batch, path) && read_commands(&batch)) {
        send(&batch);
    }
    free_batch(&batch);
}

const struct subcommand batch_subcommand = {
    .name = "batch",
    .title = "Apply a file of commands atomically",
    .operands = "FILE",
    .summary = "Apply the commands in a file atomically: all succeed or none does. If a "
               "command is refused, reports it and exits with status 1.",
    .details =
        "Each line is a command that makes one change, written without the word holdfast, such "
        "as `stock adjust \"TEA SET\" +2 --reason BUNDLE`. Quoting follows shell rules, but "
        "nothing is expanded. A line can also be a JSON array: [\"stock\", \"adjust\", \"TEA "
        "SET\", \"+2\", \"--reason\", \"BUNDLE\"]. Empty lines and lines that start with # are "
        "ignored. If FILE is -, standard input is read.\n\n"
        "Commands are evaluated in order, and each sees the effects of the previous ones. The "
        "same file with the same --request-id is applied only once.",
    .examples = "holdfast batch changes.txt --request-id bundle-42\n",
    .run = run_batch,
};
