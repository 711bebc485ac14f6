/*
 * option_report.c - prints and compares option values. Numbers are normalized first, so that
 * 67108864 and 64MiB are equal.
 */
#include "daemon/option_report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/shown_path.h"

#define NUMBER_BYTES 32

/* Returns an option's effective value, or "" if it has none. `number` is the buffer for a numeric
 * value. */
static const char *effective_value(const struct raw_options *raw_options, int option,
                                   char number[NUMBER_BYTES])
{
    const struct option_row *row = &raw_options->list->rows[option];
    const char *value = raw_options->value[option];
    struct error ignored;
    uint64_t amount = row->initial;
    bool is_number = false;
    if (row->high > 0) { /* only numeric options have an upper bound */
        /* If the option is unset, use its numeric default, if it has one. If it is set, parse
         * the value into `amount`. */
        is_number = value == NULL ? row->initial > 0 : option_number(row, value, &amount, &ignored);
    }
    if (is_number) {
        option_print_number(row, amount, number, NUMBER_BYTES);
        return number;
    }
    return value != NULL ? value : "";
}

/* ---- printing ---- */

/* Prints a value, quoted if option_value would otherwise parse it differently. */
static void print_value(const char *value)
{
    bool is_plain =
        value[0] != '\0' && value[0] != '"' && value[0] != '\'' && strchr(value, '#') == NULL;
    const char *quote = "";
    if (!is_plain) {
        quote = strchr(value, '"') == NULL ? "\"" : "'";
    }
    printf("%s%s%s", quote, value, quote);
}

/* Prints an option's source as a comment. A source such as "node.conf:3: data" ends with the
 * option's name. That name is omitted, because the printed line begins with it. */
static void print_source(const struct raw_options *raw_options, int option)
{
    const char *where = raw_options->where[option];
    if (where == NULL) {
        printf("  # default\n");
        return;
    }
    size_t len = strlen(where);
    size_t suffix_len = strlen(": ") + strlen(raw_options->list->rows[option].name);
    if (raw_options->line[option] > 0 && len > suffix_len) {
        len -= suffix_len;
    }
    printf("  # %.*s\n", (int)len, where);
}

/*
 * Returns true if a value must not be shown. Besides secret options, this covers options that
 * expect a file name, if the user may have passed the file's content instead.
 */
static bool is_hidden(const struct option_row *row, const char *value)
{
    return row->secret || (row->kind == OPTION_PATH && strcmp(row->value, "FILE") == 0 &&
                           !path_may_be_shown(value));
}

void raw_options_print(const struct raw_options *raw_options)
{
    for (int i = 0; i < raw_options->list->count; i++) {
        const struct option_row *row = &raw_options->list->rows[i];
        char number[NUMBER_BYTES];
        const char *value = effective_value(raw_options, i, number);
        /*
         * Print hidden values and --config as comments. The output must work as a configuration
         * file. Such a file cannot set --config, and hidden values must not appear in the output.
         */
        if (raw_options->value[i] != NULL &&
            (is_hidden(row, value) || i == raw_options->list->config)) {
            printf("# %s: %s", row->name, is_hidden(row, value) ? "set (hidden)" : value);
            print_source(raw_options, i);
        } else if (raw_options->value[i] != NULL || value[0] != '\0') {
            printf("%s = ", row->name);
            print_value(value);
            print_source(raw_options, i);
        } else {
            printf("# %s: not set%s%s\n", row->name, row->default_text != NULL ? ", default: " : "",
                   row->default_text != NULL ? row->default_text : "");
        }
    }
}

/* ---- reloading ---- */

static void append_list_item(struct buffer *list, const char *text)
{
    buffer_printf(list, "%s%s", list->len > 0 ? ", " : "", text);
}

static void add_change(struct buffer *list, const struct option_row *row, const char *before,
                       const char *after)
{
    append_list_item(list, row->name);
    if (!is_hidden(row, before) && !is_hidden(row, after)) {
        buffer_printf(list, ": %s -> %s", before[0] != '\0' ? before : "none",
                      after[0] != '\0' ? after : "none");
    }
}

static void swap_texts(char **a, char **b)
{
    char *saved = *a;
    *a = *b;
    *b = saved;
}

static void swap_option(struct raw_options *running, struct raw_options *fresh, int option)
{
    unsigned line = running->line[option];
    running->line[option] = fresh->line[option];
    fresh->line[option] = line;
    swap_texts(&running->value[option], &fresh->value[option]);
    swap_texts(&running->legacy_value[option], &fresh->legacy_value[option]);
    swap_texts(&running->where[option], &fresh->where[option]);
}

void raw_options_reload(struct raw_options *running, struct raw_options *fresh,
                        struct option_changes *changes)
{
    *changes = (struct option_changes){0};
    for (int i = 0; i < running->list->count; i++) {
        const struct option_row *row = &running->list->rows[i];
        char numbers[2][NUMBER_BYTES];
        const char *before = effective_value(running, i, numbers[0]);
        const char *after = effective_value(fresh, i, numbers[1]);
        bool is_same = strcmp(before, after) == 0;
        if (!is_same && row->reloads) {
            add_change(&changes->changed, row, before, after);
        } else if (!is_same) {
            append_list_item(&changes->waiting, row->name);
        }
        if (row->reloads) {
            swap_option(running, fresh, i);
        }
    }
    buffer_append(&changes->changed, "", 1);
    buffer_append(&changes->waiting, "", 1);
}

void option_changes_free(struct option_changes *changes)
{
    buffer_free(&changes->changed);
    buffer_free(&changes->waiting);
}
