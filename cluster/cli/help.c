/* help.c - formats the usage line and the help text of a subcommand. See help.h. */
#include "help.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/amount.h"
#include "base/limits.h"
#include "output/table.h"

/* The width of the help text, and the column in which an option's description starts. */
#define LINE_COLUMNS 80
#define HELP_COLUMN  34

void help_usage(const struct command_syntax *syntax, struct buffer *out)
{
    buffer_printf(out, "usage: holdfast %s%s%s [option]...\n", syntax->name,
                  *syntax->operands != '\0' ? " " : "", syntax->operands);
}

/* Appends the option's default value, if it has one. The default is read from the variable that
 * option->target points to. A NULL text, a number or time of 0, and a negative choice all mean "no
 * default". */
void help_default(const struct command_option *option, struct buffer *out)
{
    char text[32] = "";
    if (option->target == NULL) {
        return;
    }
    switch (option->kind) {
    case OPTION_TEXT:
    case OPTION_ANY_TEXT:
        if (*(const char **)option->target != NULL) {
            buffer_printf(out, "%s", *(const char **)option->target);
        }
        return;
    case OPTION_NUMBER:
        if (*(int64_t *)option->target != 0) {
            buffer_printf(out, "%" PRId64, *(int64_t *)option->target);
        }
        return;
    case OPTION_TIME:
        if (*(int64_t *)option->target != 0) {
            amount_print((uint64_t)*(int64_t *)option->target, amount_ms, text, sizeof text);
            buffer_printf(out, "%s", text);
        }
        return;
    case OPTION_CHOICE:
        if (*(int *)option->target >= 0) {
            buffer_printf(out, "%s", option->choices[*(int *)option->target]);
        }
        return;
    default:
        return;
    }
}

static void append_option(struct buffer *out, const struct command_option *option)
{
    struct buffer synopsis = {0};
    struct buffer help = {0};
    struct buffer default_text = {0};
    if (option->letter != '\0') {
        buffer_printf(&synopsis, "  -%c, --%s", option->letter, option->name);
    } else {
        buffer_printf(&synopsis, "      --%s", option->name);
    }
    if (option->value_name != NULL) {
        buffer_printf(&synopsis, " %s", option->value_name);
    }
    help_default(option, &default_text);
    buffer_printf(&help, "%s", option->help);
    if (default_text.len > 0) {
        buffer_printf(&help, " (default: %.*s)", (int)default_text.len,
                      (const char *)default_text.data);
    }
    buffer_append(&help, "", 1);
    buffer_append_bytes(out, buffer_bytes(&synopsis));
    /* The description starts on a new line unless at least two spaces fit before it. */
    if (synopsis.len + 2 > HELP_COLUMN) {
        buffer_printf(out, "\n%*s", HELP_COLUMN, "");
    } else {
        buffer_printf(out, "%*s", (int)(HELP_COLUMN - synopsis.len), "");
    }
    append_wrapped(out, HELP_COLUMN, LINE_COLUMNS, (const char *)help.data);
    buffer_free(&synopsis);
    buffer_free(&help);
    buffer_free(&default_text);
}

static void append_options(struct buffer *out, const struct command_option *table)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        append_option(out, option);
    }
}

static void append_examples(struct buffer *out, const char *examples)
{
    buffer_printf(out, "\nExamples:\n");
    for (const char *end; (end = strchr(examples, '\n')) != NULL; examples = end + 1) {
        buffer_printf(out, "  %.*s\n", (int)(end - examples), examples);
    }
}

static bool takes_warehouse(const struct command_syntax *syntax)
{
    const struct command_option *option = syntax->options;
    while (option->kind != OPTION_END && option->kind != OPTION_WAREHOUSE) {
        option++;
    }
    return option->kind == OPTION_WAREHOUSE;
}

void help_subcommand(const struct command_syntax *syntax, struct buffer *out)
{
    help_usage(syntax, out);
    buffer_printf(out, "\n");
    append_wrapped(out, 0, LINE_COLUMNS, syntax->summary);
    if (syntax->details != NULL) {
        buffer_printf(out, "\n");
        append_wrapped(out, 0, LINE_COLUMNS, syntax->details);
    }
    if (takes_warehouse(syntax)) {
        buffer_printf(out, "\nA warehouse is given by its number or its registered name.\n");
    }
    if (syntax->examples != NULL) {
        append_examples(out, syntax->examples);
    }
    if (syntax->options->kind != OPTION_END) {
        buffer_printf(out, "\nOptions:\n");
        append_options(out, syntax->options);
    }
    buffer_printf(
        out, "\nFor global options such as --endpoints and --output, run: holdfast help options\n");
    for (const struct command_option *option = syntax->common; option->kind != OPTION_END;
         option++) {
        if (strcmp(option->name, "timeout") == 0 &&
            *(int64_t *)option->target != DEFAULT_DEADLINE_MS) {
            buffer_printf(out, "This command's default --timeout is ");
            help_default(option, out);
            buffer_printf(out, ".\n");
        }
    }
}

void help_global_options(const struct command_syntax *syntax, struct buffer *out)
{
    buffer_printf(out, "Global options, before or after the command:\n");
    append_options(out, syntax->common);
    append_options(out, builtin_options);
}
