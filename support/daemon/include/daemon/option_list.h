/*
 * option_list.h - the options of a program, a row for each: its name, what it takes, its bounds and
 * default, and what it is for. Help, errors and defaults follow from the row.
 */
#ifndef DAEMON_OPTION_LIST_H
#define DAEMON_OPTION_LIST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"

#define OPTIONS_MOST 64

enum option_kind {
    OPTION_TEXT,   /* judged by who takes it */
    OPTION_PATH,   /* of a file or directory: may hold any character */
    OPTION_NUMBER, /* low to high */
    OPTION_BYTES,  /* likewise: 67108864, 64MiB */
    OPTION_MS,     /* likewise: 300, 300ms, 1s */
};

struct option_row {
    const char *name;
    const char *value; /* what it takes, for the help */
    enum option_kind kind;
    bool or_zero; /* 0 is allowed, and lies outside of the bounds */
    uint64_t low;
    uint64_t high;
    uint64_t initial;          /* a number's default; 0 where the row has none */
    const char *default_words; /* in words, where it is no number; NULL: none */
    const char *help;
    bool reloads; /* it can change while the program runs: SIGHUP; the others need a restart */
    bool secret;  /* never shown, for there is a password in it */
};

struct option_list {
    const char *program;     /* "holdfastd", as errors and sections of files have it */
    const char *environment; /* what its variables begin with: "HOLDFAST_" */
    const struct option_row *rows;
    int count;  /* OPTIONS_MOST at most */
    int config; /* the one that names a file of others */
};

/* The option of this name: case does not count, nor whether dashes or underscores stand in it,
 * dashes in front, or what the variables begin with. -1: there is none. */
int option_find(const struct option_list *list, const char *name, size_t len);

/* The number that `text` says, within the row's bounds; else why not: "'x' is not ...". */
bool option_number(const struct option_row *row, const char *text, uint64_t *number,
                   struct error *why);

/* As people write it: 64MiB, 300. */
void option_print_number(const struct option_row *row, uint64_t number, char *out, size_t size);

/* "default: 300; 50 to 60000"; "" where the row has neither. */
void option_print_bounds(const struct option_row *row, char *out, size_t size);

/* A line for each, as --help shows them, and where else they may stand. */
void option_list_print(const struct option_list *list);

/* The row of a program's table, the same for every one that serves. */
#define CONFIG_OPTION_ROW                                                                          \
    {.name = "config",                                                                             \
     .value = "FILE",                                                                              \
     .kind = OPTION_PATH,                                                                          \
     .help = "configuration file with `name = value` lines; # starts a comment"}

#endif
