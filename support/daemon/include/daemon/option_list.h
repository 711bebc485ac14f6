/*
 * option_list.h - the table of a program's options. Each row has an option's name, type, range,
 * default and description. The help text, error messages and defaults are derived from the table.
 */
#ifndef DAEMON_OPTION_LIST_H
#define DAEMON_OPTION_LIST_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"

#define MAX_OPTION_ROWS 64

enum option_kind {
    OPTION_TEXT,   /* validated by the code that uses it */
    OPTION_PATH,   /* a file or directory; may contain any character */
    OPTION_NUMBER, /* an integer from `low` to `high` */
    OPTION_BYTES,  /* a size in that range: 67108864, 64MiB */
    OPTION_MS,     /* a duration in that range: 300, 300ms, 1s */
};

struct option_row {
    const char *name;
    const char *value; /* placeholder in the help text, such as "FILE" */
    enum option_kind kind;
    bool or_zero; /* 0 is allowed in addition to the range */
    uint64_t low;
    uint64_t high;
    uint64_t initial;         /* numeric default; 0 if there is none */
    const char *default_text; /* description of a non-numeric default, or NULL */
    const char *help;
    bool reloads; /* SIGHUP applies changes; otherwise they need a restart */
    bool secret;  /* never displayed, because it contains a password */
};

struct option_list {
    const char *program;     /* name for errors and section headers, such as "holdfastd" */
    const char *environment; /* prefix of the environment variables, such as "HOLDFAST_" */
    const struct option_row *rows;
    int count;  /* at most MAX_OPTION_ROWS */
    int config; /* index of the option that names the configuration file */
};

/* Returns the index of the option with this name, or -1. Ignores case, leading dashes and the
 * environment prefix, and treats underscores as dashes. */
int option_find(const struct option_list *list, const char *name, size_t len);

/* Parses a number and checks it against the row's range. The error has the form "'x' is ...". */
[[nodiscard]] bool option_number(const struct option_row *row, const char *text, uint64_t *number,
                                 struct error *why);

/* Formats a number for display, such as 64MiB or 300. */
void option_print_number(const struct option_row *row, uint64_t number, char *out, size_t size);

/* Formats the default and the range, as in "default: 300; 50 to 60000". The result is "" if the row
 * has neither. */
void option_print_bounds(const struct option_row *row, char *out, size_t size);

/* Prints the options for --help, and explains the environment variables, the configuration file and
 * reloading. */
void option_list_print(const struct option_list *list);

/* The row for --config, which all servers share. */
#define CONFIG_OPTION_ROW                                                                          \
    {.name = "config",                                                                             \
     .value = "FILE",                                                                              \
     .kind = OPTION_PATH,                                                                          \
     .help = "configuration file with `name = value` lines; # starts a comment"}

#endif
