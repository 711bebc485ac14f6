/*
 * suggest.c - shell completion; see suggest.h. Candidates come from the table of subcommands and
 * from their syntax. SKUs and order ids are not completed, because a key press must not wait for
 * the cluster.
 */
#include "suggest.h"

#include <stdio.h>

#include "cli.h"
#include "leading_options.h"
#include "subcommand_table.h"

static void offer(const char *typed, const char *word, const char *description)
{
    if (strncmp(typed, word, strlen(typed)) == 0) {
        printf("%s\t%.*s\n", word, (int)strcspn(description, "\n"), description);
    }
}

/* Returns the part of `name` that follows `words`, or NULL if `name` does not begin with them. */
static char *rest_of_name(char *name, int count, char *const *words)
{
    for (int i = 0; i < count; i++) {
        size_t length = strlen(words[i]);
        if (strncmp(name, words[i], length) != 0 || name[length] != ' ') {
            return NULL;
        }
        name += length + 1;
    }
    return name;
}

/* Offers the next word of each subcommand whose name begins with the words in `before`. */
static void offer_subcommands(int count, char *const *before, const char *typed)
{
    /* The word that was offered last. Subcommands with the same next word are adjacent in the
     * table, so comparing with this word is enough to skip duplicates. */
    char last[SUBCOMMAND_NAME_BYTES] = "";
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        char name[SUBCOMMAND_NAME_BYTES];
        snprintf(name, sizeof name, "%s", entry->subcommand->name);
        char *word = rest_of_name(name, count, before);
        if (word == NULL) {
            continue;
        }
        size_t length = strcspn(word, " ");
        bool is_last_word = word[length] == '\0';
        word[length] = '\0';
        if (strcmp(last, word) != 0) {
            offer(typed, word, is_last_word ? entry->subcommand->title : "");
            snprintf(last, sizeof last, "%s", word);
        }
    }
}

/* ---- options and operands ---- */

/* The words after the subcommand's name. The last one is being completed. */
struct cursor {
    int argc;
    char **argv;
};

static const struct command_option *find_in(const struct command_option *table, const char *word)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        bool by_name = strncmp(word, "--", 2) == 0 && strcmp(word + 2, option->name) == 0;
        bool by_letter =
            word[0] == '-' && word[1] != '\0' && word[1] == option->letter && word[2] == '\0';
        if (by_name || by_letter) {
            return option;
        }
    }
    return NULL;
}

/* Returns the option whose value is being completed, or NULL if there is none. */
static const struct command_option *option_before(const struct command_syntax *syntax,
                                                  const struct cursor *cursor)
{
    const char *word = cursor->argc > 1 ? cursor->argv[cursor->argc - 2] : "";
    const struct command_option *option = find_in(syntax->options, word);
    if (option == NULL) {
        option = find_in(syntax->common, word);
    }
    return option != NULL && option->kind != OPTION_FLAG ? option : NULL;
}

static bool names_a_file(const char *value_name)
{
    static const char *const names[] = {"FILE", "[FILE", "DIR", "DEST", "PROGRAM"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strncmp(value_name, names[i], strlen(names[i])) == 0) {
            return true;
        }
    }
    return false;
}

static void offer_value(const struct command_option *option, const char *typed)
{
    if (option->choices != NULL) {
        for (const char *const *choice = option->choices; *choice != NULL; choice++) {
            offer(typed, *choice, "");
        }
    } else if (names_a_file(option->value_name)) {
        puts(":files");
    }
}

static void offer_options(const struct command_option *table, const char *typed)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        char word[64];
        snprintf(word, sizeof word, "--%s", option->name);
        offer(typed, word, option->help);
    }
}

static void offer_arguments(void *user, const struct command_syntax *syntax)
{
    const struct cursor *cursor = user;
    const char *typed = cursor->argv[cursor->argc - 1];
    const struct command_option *option = option_before(syntax, cursor);
    if (option != NULL) {
        offer_value(option, typed);
    } else if (typed[0] == '-' || syntax->operands_max == 0) {
        offer_options(syntax->options, typed);
        offer_options(syntax->common, typed);
        offer_options(builtin_options, typed);
    } else if (names_a_file(syntax->operands)) {
        puts(":files");
    }
}

int suggest(int argc, char **argv)
{
    int options = leading_options_count(argc - 1, argv);
    argc -= options;
    argv += options;
    int words;
    bool is_help = argc > 1 && strcmp(argv[0], "help") == 0;
    if (is_help) { /* complete the subcommand's name that follows "help" */
        argc--;
        argv++;
    }
    /* Look for a subcommand in the finished words, which are all but the last. */
    const struct subcommand *entry = argc > 1 ? subcommand_find(argc - 1, argv, &words) : NULL;
    /* The last word may still be part of a subcommand's name: either no name has matched yet, or
     * the match also begins longer names, as "archive" does. */
    bool name_may_continue = entry == NULL || (argc == 2 && subcommands_have_noun(entry->name));
    if (entry != NULL && !is_help) {
        struct cursor cursor = {argc - words, argv + words};
        /* A subcommand such as "archive" is also the first word of others: "archive list". */
        if (cursor.argc == 1 && subcommands_have_noun(entry->name)) {
            offer_subcommands(argc - 1, argv, argv[argc - 1]);
        }
        subcommand_describe(entry, offer_arguments, &cursor);
    } else if (argc > 0 && !is_help && argv[0][0] == '-') { /* a global option, or its value */
        subcommand_describe(&(struct subcommand){.name = ""}, offer_arguments,
                            &(struct cursor){argc, argv});
    } else if (argc > 0 && name_may_continue) {
        offer_subcommands(argc - 1, argv, argv[argc - 1]);
        if (argc == 1 && !is_help) {
            offer(argv[0], "help", "Show help for a command");
        } else if (argc == 1) {
            offer(argv[0], "options", "Show the global options");
        }
    }
    return stdout_end("", EXIT_CODE_DONE);
}
