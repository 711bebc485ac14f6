/*
 * line_errors.c - collects the errors in the lines of an input file. All errors are counted, but
 * only the LINE_ERRORS_SHOWN with the lowest line numbers are kept, unless `prints_all` is set. If
 * `printer` is set, the first errors are printed as they are added, instead of at the end.
 */
#include "line_errors.h"

#include <stdlib.h>

#include "output/readable.h"

static void free_error(struct line_error *error)
{
    free(error->text);
    remedies_free(&error->remedies);
}

/* Handles a message that has no place in `first`. */
static void add_further(struct line_errors *line_errors, uint64_t line, const char *text)
{
    if (line_errors->prints_all) {
        const struct line_error error = {.line = line, .text = memory_strdup(text)};
        buffer_append(&line_errors->further, &error, sizeof error);
    }
}

void line_errors_add(struct line_errors *line_errors, uint64_t line, const char *text)
{
    line_errors_add_with(line_errors, line, text, NULL);
}

void line_errors_add_with(struct line_errors *line_errors, uint64_t line, const char *text,
                          struct remedies *offered)
{
    size_t kept = line_errors->count < LINE_ERRORS_SHOWN ? line_errors->count : LINE_ERRORS_SHOWN;
    size_t at = kept;
    if (line_errors->printer != NULL && line_errors->count < LINE_ERRORS_SHOWN) {
        cli_note(line_errors->printer, "%s", text);
    }
    line_errors->count++;
    /* Insert the message in line order. If the array is full, the message with the highest line
     * number leaves it. */
    while (at > 0 && line_errors->first[at - 1].line > line) {
        at--;
    }
    if (at == LINE_ERRORS_SHOWN) {
        add_further(line_errors, line, text);
        remedies_free(offered);
        return;
    }
    if (kept == LINE_ERRORS_SHOWN) {
        struct line_error *last = &line_errors->first[--kept];
        add_further(line_errors, last->line, last->text);
        free_error(last);
    }
    memmove(&line_errors->first[at + 1], &line_errors->first[at],
            (kept - at) * sizeof line_errors->first[0]);
    line_errors->first[at] = (struct line_error){.line = line, .text = memory_strdup(text)};
    if (offered != NULL) {
        line_errors->first[at].remedies = *offered;
        *offered = (struct remedies){0};
    }
}

void line_errors_add_major(struct line_errors *line_errors, uint64_t line, const char *text,
                           struct remedies *offered)
{
    /* A major error is printed even beyond the limit. Below the limit, line_errors_add_with prints
     * it. */
    if (line_errors->printer != NULL && line_errors->count >= LINE_ERRORS_SHOWN) {
        cli_note(line_errors->printer, "%s", text);
    }
    line_errors_add_with(line_errors, line, text, offered);
}

static int compare_lines(const void *a, const void *b)
{
    const struct line_error *left = a;
    const struct line_error *right = b;
    return (left->line > right->line) - (left->line < right->line);
}

static void print_further(const struct cli *cli, const struct line_errors *line_errors)
{
    struct line_error *further = (void *)line_errors->further.data;
    size_t count = line_errors->further.len / sizeof *further;
    qsort(further, count, sizeof *further, compare_lines);
    for (size_t i = 0; i < count; i++) {
        cli_note(cli, "%s", further[i].text);
    }
}

void line_errors_print(const struct cli *cli, const struct line_errors *line_errors)
{
    char more[READABLE_BYTES];
    for (size_t i = 0; i < line_errors->count && i < LINE_ERRORS_SHOWN; i++) {
        if (line_errors->printer == NULL) {
            cli_note(cli, "%s", line_errors->first[i].text);
        }
    }
    if (line_errors->further.len > 0) {
        print_further(cli, line_errors);
    } else if (line_errors->count > LINE_ERRORS_SHOWN) {
        size_t left = line_errors->count - LINE_ERRORS_SHOWN;
        cli_note(cli, "and %s more %s", readable_number((int64_t)left, more),
                 readable_plural(left, "line", "lines"));
    }
}

void line_errors_free(struct line_errors *line_errors)
{
    for (size_t i = 0; i < line_errors->count && i < LINE_ERRORS_SHOWN; i++) {
        free_error(&line_errors->first[i]);
    }
    struct line_error *further = (void *)line_errors->further.data;
    for (size_t i = 0; i < line_errors->further.len / sizeof *further; i++) {
        free_error(&further[i]);
    }
    buffer_free(&line_errors->further);
    *line_errors = (struct line_errors){0};
}
