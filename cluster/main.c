/*
 * main.c - the entry point of `holdfast`. It looks up the subcommand and runs it with the remaining
 * arguments. If no subcommand matches, it prints the help or an error.
 */
#include <locale.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>

#include "base/manual_page.h"
#include "cli/cli.h"
#include "cli/help.h"
#include "cli/leading_options.h"
#include "cli/subcommand_table.h"
#include "cli/suggest.h"
#include "output/table.h"
#include "table_reader/table_reader.h"

static bool is_any_of(const char *word, const char *const *names)
{
    for (; word != NULL && *names != NULL; names++) {
        if (strcmp(word, *names) == 0) {
            return true;
        }
    }
    return false;
}

static bool asks_for_help(const char *word)
{
    static const char *const names[] = {"--help", "-h", "help", NULL};
    return is_any_of(word, names);
}

static bool asks_for_version(const char *word)
{
    static const char *const names[] = {"--version", "-V", "version", NULL};
    return is_any_of(word, names);
}

/* Lists all subcommands, or only those of `noun` if it is not NULL. A noun is the first word of a
 * two-word subcommand, such as "stock" in "stock get". */
static void print_overview(FILE *out, const char *noun)
{
    fprintf(out, "usage: holdfast %s%sCOMMAND [argument]... [option]...\n\n",
            noun != NULL ? noun : "", noun != NULL ? " " : "");
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        if (noun == NULL && entry->topic != NULL) {
            fprintf(out, "%s%s:\n", entry != subcommand_table ? "\n" : "", entry->topic);
        }
        if (noun == NULL || subcommand_has_noun(entry->subcommand, noun)) {
            fprintf(out, "  %-24s  %s\n", entry->subcommand->name, entry->subcommand->title);
            /* Flush each line, so that the errno of a failed write is recorded. Otherwise stdio
             * would write on its own when this long list fills its buffer. */
            stdout_flush();
        }
    }
    fputs("\n"
          "Run 'holdfast help COMMAND' for a command's options and examples.\n"
          "Run 'holdfast help options' for the options that all commands accept.\n",
          out);
    const struct manual_page site = manual_page("html/index.html");
    const struct manual_page manual = site.is_installed ? site : manual_page("docs/README.md");
    if (manual.is_installed) {
        fprintf(out, "The manual: %s\n", manual.text);
    }
}

/* Reports a missing or unknown subcommand, and suggests the closest name if there is one. Returns
 * the exit code. */
static int fail_unknown_subcommand(int argc, char **argv)
{
    const char *noun = argc > 0 && subcommands_have_noun(argv[0]) ? argv[0] : NULL;
    const char *unknown = argv[noun != NULL ? 1 : 0]; /* argv ends with a NULL */
    if (unknown == NULL) {
        print_overview(stderr, noun);
        return EXIT_CODE_USAGE;
    }
    if (noun == NULL && unknown[0] == '-') {
        fputs("holdfast: only global options and their values may precede the command. To list "
              "them, run: holdfast help options\n",
              stderr);
        return EXIT_CODE_USAGE;
    }
    char nearest[SUBCOMMAND_NAME_BYTES];
    bool is_near = subcommand_find_closest(argc, argv, nearest);
    struct buffer line = {0};
    buffer_printf(&line, "holdfast: unknown command \"%s%s", noun != NULL ? noun : "",
                  noun != NULL ? " " : "");
    append_printable(&line, bytes_of(unknown, strnlen(unknown, 64)));
    if (is_near) {
        buffer_printf(&line, "\"; did you mean \"%s\"?\n", nearest);
    } else {
        buffer_printf(&line, "\"; to list the commands, run: holdfast help%s%s\n",
                      noun != NULL ? " " : "", noun != NULL ? noun : "");
    }
    fwrite(line.data, 1, line.len, stderr);
    buffer_free(&line);
    return EXIT_CODE_USAGE;
}

static void print_global_options(void *out, const struct command_syntax *syntax)
{
    struct buffer text = {0};
    help_global_options(syntax, &text);
    fwrite(text.data, 1, text.len, out);
    buffer_free(&text);
}

/* Runs `holdfast help [COMMAND]`. argv holds the arguments after "help". */
static int help(int argc, char **argv)
{
    if (argc == 1 && strcmp(argv[0], "options") == 0) {
        subcommand_describe(&(struct subcommand){.name = ""}, print_global_options, stdout);
        return stdout_end("", EXIT_CODE_DONE);
    }
    int words;
    const struct subcommand *entry = subcommand_find(argc, argv, &words);
    if (entry != NULL) {
        char option[] = "--help";
        char *const arguments[] = {option, NULL};
        return subcommand_run(entry, 1, (char **)arguments, NULL);
    }
    /* Print the overview for `help`, `help NOUN` and `help --help`. Anything else is an unknown
     * command. */
    if (argc > 0 && !(argc == 1 && subcommands_have_noun(argv[0])) && !asks_for_help(argv[0])) {
        return fail_unknown_subcommand(argc, argv);
    }
    print_overview(stdout, argc > 0 && subcommands_have_noun(argv[0]) ? argv[0] : NULL);
    return stdout_end("", EXIT_CODE_DONE);
}

/* Handles arguments that name no subcommand: shell completion, a node's table reader, help and the
 * version. Help and the version may also follow a noun, as in `holdfast stock --help`. Anything
 * else is an error. */
static int run_without_subcommand(int argc, char **argv)
{
    if (argc > 1 && strcmp(argv[0], "--complete") == 0) {
        return suggest(argc - 1, argv + 1);
    }
    if (argc == 1 && strcmp(argv[0], TABLE_READER_FLAG) == 0) {
        return table_reader_run();
    }
    if (argc > 0 && asks_for_help(argv[0])) {
        return help(argc - 1, argv + 1);
    }
    if (argc > 0 && asks_for_version(argv[0])) {
        printf("holdfast %s\n", HOLDFAST_VERSION);
        return stdout_end("", EXIT_CODE_DONE);
    }
    if (argc > 1 && subcommands_have_noun(argv[0]) &&
        (asks_for_help(argv[1]) || asks_for_version(argv[1]))) {
        /* Treat `NOUN --help` as `help NOUN`, and `NOUN --version` as `--version`. */
        return asks_for_help(argv[1]) ? help(1, argv) : run_without_subcommand(1, argv + 1);
    }
    return fail_unknown_subcommand(argc, argv);
}

int main(int argc, char **argv)
{
    /* Writing to a closed socket or pipe must return an error instead of killing the process. */
    signal(SIGPIPE, SIG_IGN);
    /* Ids are UTF-8 in every locale. The locale is used only for the display width of
     * characters. */
    setlocale(LC_CTYPE, "C.UTF-8");
    argc--;
    argv++;
    int options = leading_options_count(argc, argv);
    int words; /* the number of arguments that make up the subcommand's name */
    const struct subcommand *entry = subcommand_find(argc - options, argv + options, &words);
    if (entry == NULL) {
        return run_without_subcommand(argc - options, argv + options);
    }
    leading_options_move(argv, options, words);
    /* Each page of a list frees a few megabytes, which the next page needs again. */
    (void)mallopt(M_MMAP_THRESHOLD, 4 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 16 << 20);
    return (int)subcommand_run(entry, argc - words, argv + words, NULL);
}
