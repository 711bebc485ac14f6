/*
 * option_sources.h - reads options from three sources, in order of precedence:
 * 1. Flags: --name VALUE or --name=VALUE.
 * 2. The environment: HOLDFAST_NAME.
 * 3. The file that --config names: `name = value`. If a name is repeated, its first line is used.
 *
 * Ownership: a struct raw_options owns its strings until raw_options_free.
 *
 * Errors: an unknown name or a malformed value gives a message that names its source.
 */
#ifndef DAEMON_OPTION_SOURCES_H
#define DAEMON_OPTION_SOURCES_H

#include "daemon/option_list.h"

#define MAX_OPTION_WARNINGS 8

enum options_outcome { OPTIONS_RUN, OPTIONS_HELP, OPTIONS_VERSION, OPTIONS_REFUSED };

/* Warnings about settings that are valid but probably unintended. The caller logs them. */
struct option_warnings {
    struct error items[MAX_OPTION_WARNINGS];
    size_t count;
};

/* The configured value and the source of each option, indexed like list->rows. */
struct raw_options {
    const struct option_list *list;
    char *value[MAX_OPTION_ROWS]; /* NULL if the option is not set */
    /* Each value as the first release would have parsed it (option_value.h). */
    char *legacy_value[MAX_OPTION_ROWS];
    char *where[MAX_OPTION_ROWS];   /* source: "--data", "HOLDFAST_DATA", "node.conf:3: data" */
    unsigned line[MAX_OPTION_ROWS]; /* line in the file; 0 for other sources */
    /* A line that gives the option another value than an earlier line does, or 0. */
    unsigned conflicting_line[MAX_OPTION_ROWS];
    bool only_check; /* --check-config was given */
};

/* Reads the flags, the environment and the configuration file. */
enum options_outcome raw_options_read(struct raw_options *raw_options,
                                      const struct option_list *list,
                                      struct option_warnings *warnings, int argc, char **argv,
                                      struct error *error);

/* Sets a default or derived value, so that raw_options_print shows it. Does nothing if the option
 * is already set. */
void raw_options_set_default(struct raw_options *raw_options, int option, const char *value,
                             const char *where);

/* Returns a copy of the value, which the caller frees. Returns NULL if the option is unset or
 * empty. */
char *raw_options_copy(const struct raw_options *raw_options, int option);

void raw_options_free(struct raw_options *raw_options);

/* Adds a warning. Warnings beyond MAX_OPTION_WARNINGS are dropped. */
void option_warnings_add(struct option_warnings *warnings, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
