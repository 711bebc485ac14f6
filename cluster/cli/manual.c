/*
 * manual.c - a build tool that generates the man page holdfast(1) from the template
 * docs/man/holdfast.1 and the declarations of the subcommands.
 *
 * usage: manual docs/man/holdfast.1 >holdfast.1
 *
 * The template is in mdoc(7) format. Three marker lines in it are replaced:
 * - .\" SYNOPSIS OF THE VERBS becomes a usage line for each subcommand.
 * - .\" COMMON OPTIONS becomes the list of global options.
 * - .\" THE VERBS becomes a section for each subcommand.
 *
 * The tool fails if the template is unreadable or lacks a marker.
 */
#include <stdio.h>

#include "cli.h"
#include "help.h"
#include "subcommand_table.h"

/* Prints plain text, escaped for roff. A leading dot must not start a macro, and the hyphens in
 * "--final" must not become a dash. Each sentence starts on a new line, as mdoc requires. */
static void print_text(const char *text)
{
    for (char before = '\n'; *text != '\0'; before = *text++) {
        bool at_line_start = before == '\n';
        if (at_line_start && *text == '\n') {
            fputs(".Pp\n", stdout); /* an empty line separates paragraphs */
        } else if (before == '.' && *text == ' ') {
            fputc('\n', stdout);
        } else if (at_line_start && (*text == '.' || *text == '\'')) {
            printf("\\&%c", *text); /* the zero-width \& keeps the line from being a macro */
        } else if (*text == '\\') {
            fputs("\\e", stdout);
        } else if (*text == '-') {
            fputs("\\-", stdout);
        } else {
            fputc(*text, stdout);
        }
    }
    fputc('\n', stdout);
}

static void print_option(const struct command_option *option, bool with_default)
{
    struct buffer default_text = {0};
    fputs(".It ", stdout);
    if (option->letter != '\0') {
        printf("Fl %c , ", option->letter);
    }
    printf("Fl -%s", option->name);
    if (option->value_name != NULL) {
        printf(" Ar %s", option->value_name);
    }
    fputc('\n', stdout);
    print_text(option->help);
    if (with_default) {
        help_default(option, &default_text);
    }
    if (default_text.len > 0) {
        printf("(default: %.*s)\n", (int)default_text.len, (const char *)default_text.data);
    }
    buffer_free(&default_text);
}

static void print_options(const struct command_option *table)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        print_option(option, true);
    }
}

static void print_synopsis(void *, const struct command_syntax *syntax)
{
    printf(".Nm\n.Cm %s\n", syntax->name);
    if (*syntax->operands != '\0') {
        printf(".Ar %s\n", syntax->operands);
    }
    fputs(".Op Ar option ...\n", stdout);
}

static void print_examples(const char *examples)
{
    fputs(".Bd -literal -offset indent\n", stdout);
    for (; *examples != '\0'; examples++) {
        if (*examples == '-') {
            fputc('\\', stdout);
        }
        fputc(*examples, stdout);
    }
    fputs(".Ed\n", stdout);
}

static void print_subcommand(void *, const struct command_syntax *syntax)
{
    printf(".Ss %s %s\n", syntax->name, syntax->operands);
    print_text(syntax->summary);
    if (syntax->details != NULL) {
        fputs(".Pp\n", stdout);
        print_text(syntax->details);
    }
    if (syntax->examples != NULL) {
        print_examples(syntax->examples);
    }
    /* --timeout is the only global option that is listed here, because its default differs between
     * subcommands. */
    fputs(".Bl -tag -width Ds\n", stdout);
    print_options(syntax->options);
    for (const struct command_option *option = syntax->common; option->kind != OPTION_END;
         option++) {
        if (option->kind == OPTION_TIME) { /* --timeout is the only global duration */
            print_option(option, true);
        }
    }
    fputs(".El\n", stdout);
}

static void print_common(void *, const struct command_syntax *syntax)
{
    fputs(".Bl -tag -width Ds\n", stdout);
    for (const struct command_option *option = syntax->common; option->kind != OPTION_END;
         option++) {
        /* The default of --timeout, the only global duration, is listed with each subcommand. */
        print_option(option, option->kind != OPTION_TIME);
    }
    print_options(builtin_options);
    fputs(".El\n", stdout);
}

static const struct marker {
    const char *line;
    syntax_callback print;
    bool for_each_subcommand; /* if false, `print` is called only for the first subcommand */
} markers[] = {
    {".\\\" SYNOPSIS OF THE VERBS\n", print_synopsis, true},
    {".\\\" COMMON OPTIONS\n", print_common, false},
    {".\\\" THE VERBS\n", print_subcommand, true},
};
#define MARKER_COUNT (sizeof markers / sizeof *markers)

/* Prints the replacement for a marker line. Returns false if `line` is not a marker. */
static bool replace_marker(const char *line)
{
    for (size_t i = 0; i < MARKER_COUNT; i++) {
        if (strcmp(line, markers[i].line) == 0) {
            for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
                 entry++) {
                if (markers[i].for_each_subcommand || entry == subcommand_table) {
                    subcommand_describe(entry->subcommand, markers[i].print, NULL);
                }
            }
            return true;
        }
    }
    return false;
}

int main(int argc, char **argv)
{
    char line[4096];
    size_t found = 0;
    FILE *page = argc == 2 ? fopen(argv[1], "re") : NULL;
    if (page == NULL) {
        fprintf(stderr, "usage: manual docs/man/holdfast.1 (the file must be readable)\n");
        return 1;
    }
    while (fgets(line, sizeof line, page) != NULL) {
        if (replace_marker(line)) {
            found++;
        } else {
            fputs(line, stdout);
        }
    }
    bool read_ok = !ferror(page);
    read_ok = fclose(page) == 0 && read_ok;
    if (!read_ok || found != MARKER_COUNT || fflush(stdout) != 0) {
        fprintf(stderr, "manual: %s: read or write failed, or a marker line is missing\n", argv[1]);
        return 1;
    }
    return 0;
}
