/*
 * manual.c - makes the manual page holdfast(1), when the project is built: docs/man/holdfast.1,
 * with the verbs in it as their own tables and texts have them.
 *
 * usage: manual docs/man/holdfast.1 >holdfast.1
 *
 * A line .\" SYNOPSIS OF THE VERBS becomes a line for each verb, .\" COMMON OPTIONS a list of what
 * every verb takes, and .\" THE VERBS a section for each. The language is mdoc(7). What can fail:
 * the file, and a page without these lines.
 */
#include <stdio.h>

#include "help.h"
#include "verb.h"
#include "verbs.h"

/* Text, not requests: a line may begin with a dot, and "--final" is no dash. A sentence begins a
 * line, as mdoc wants it. */
static void print_text(const char *text)
{
    for (char before = '\n'; *text != '\0'; before = *text++) {
        bool begins = before == '\n';
        if (begins && *text == '\n') {
            fputs(".Pp\n", stdout);
        } else if (before == '.' && *text == ' ') {
            fputc('\n', stdout);
        } else if (begins && (*text == '.' || *text == '\'')) {
            printf("\\&%c", *text);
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
    struct buffer initial = {0};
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
        help_default(option, &initial);
    }
    if (initial.len > 0) {
        printf("(default: %.*s)\n", (int)initial.len, (const char *)initial.data);
    }
    buffer_free(&initial);
}

static void print_options(const struct command_option *table)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        print_option(option, true);
    }
}

static void print_synopsis(void *user, const struct command_syntax *syntax)
{
    (void)user;
    printf(".Nm\n.Cm %s\n", syntax->verb);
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

static void print_verb(void *user, const struct command_syntax *syntax)
{
    (void)user;
    printf(".Ss %s %s\n", syntax->verb, syntax->operands);
    print_text(syntax->summary);
    if (syntax->details != NULL) {
        fputs(".Pp\n", stdout);
        print_text(syntax->details);
    }
    if (syntax->examples != NULL) {
        print_examples(syntax->examples);
    }
    /* Of the common ones only the timeout is each verb's own. */
    fputs(".Bl -tag -width Ds\n", stdout);
    print_options(syntax->options);
    for (const struct command_option *option = syntax->common; option->kind != OPTION_END;
         option++) {
        if (option->kind == OPTION_TIME) {
            print_option(option, true);
        }
    }
    fputs(".El\n", stdout);
}

static void print_common(void *user, const struct command_syntax *syntax)
{
    (void)user;
    fputs(".Bl -tag -width Ds\n", stdout);
    for (const struct command_option *option = syntax->common; option->kind != OPTION_END;
         option++) {
        print_option(option, option->kind != OPTION_TIME);
    }
    print_options(options_always);
    fputs(".El\n", stdout);
}

static const struct mark {
    const char *line;
    syntax_teller print;
    bool each_verb; /* else the first one speaks for all */
} marks[] = {
    {".\\\" SYNOPSIS OF THE VERBS\n", print_synopsis, true},
    {".\\\" COMMON OPTIONS\n", print_common, false},
    {".\\\" THE VERBS\n", print_verb, true},
};
#define MARK_COUNT (sizeof marks / sizeof *marks)

/* False: the line is none. */
static bool print_mark(const char *line)
{
    for (size_t i = 0; i < MARK_COUNT; i++) {
        if (strcmp(line, marks[i].line) == 0) {
            for (const struct verb_entry *entry = verbs; entry->subcommand != NULL; entry++) {
                if (marks[i].each_verb || entry == verbs) {
                    subcommand_describe(entry->subcommand, marks[i].print, NULL);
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
        if (print_mark(line)) {
            found++;
        } else {
            fputs(line, stdout);
        }
    }
    bool read = !ferror(page);
    read = fclose(page) == 0 && read;
    if (!read || found != MARK_COUNT || fflush(stdout) != 0) {
        fprintf(stderr, "manual: %s: read or write failed, or a marker line is missing\n", argv[1]);
        return 1;
    }
    return 0;
}
