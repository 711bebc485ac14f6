/* leading_options.c - see leading_options.h. */
#include "leading_options.h"

#include <string.h>

#include "subcommand.h"

struct scan {
    int argc;
    char *const *argv;
    int count;
};

/* Returns how many arguments the option in `word` takes up, or 0 if it is not in the table. */
static int width_of(const struct command_option *table, const char *word)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        int alone = option->kind == OPTION_FLAG ? 1 : 2;
        size_t length = strlen(option->name);
        if (strncmp(word, "--", 2) == 0 && strncmp(word + 2, option->name, length) == 0) {
            char next = word[2 + length];
            if (next == '\0' || next == '=') {
                return next == '=' ? 1 : alone;
            }
        } else if (word[0] == '-' && option->letter != '\0' && word[1] == option->letter) {
            return word[2] == '\0' ? alone : 1;
        }
    }
    return 0;
}

static void count_options(void *user, const struct command_syntax *syntax)
{
    struct scan *scan = user;
    while (scan->count < scan->argc) {
        int width = width_of(syntax->common, scan->argv[scan->count]);
        if (width == 0 || scan->count + width > scan->argc) {
            return;
        }
        scan->count += width;
    }
}

int leading_options_count(int argc, char *const *argv)
{
    struct scan scan = {argc, argv, 0};
    subcommand_describe(&(struct subcommand){.name = ""}, count_options, &scan);
    return scan.count;
}

void leading_options_move(char **argv, int count, int words)
{
    for (int i = 0; i < words; i++) {
        char *word = argv[count + i];
        memmove((void *)(argv + i + 1), (void *)(argv + i), (size_t)count * sizeof *argv);
        argv[i] = word;
    }
}
