/*
 * option_sources.h - reads options from three sources, in order of precedence:
 * 1. Flags: --name VALUE or --name=VALUE.
 * 2. The environment: HOLDFAST_NAME.
 * 3. The file that --config names: `name = value`. If a name is repeated, its first line is used.
 *
 * Ownership: a struct told owns its strings until told_free.
 *
 * Errors: an unknown name or a malformed value gives a message that names its source.
 */
#ifndef DAEMON_OPTION_SOURCES_H
#define DAEMON_OPTION_SOURCES_H

#include "daemon/option_list.h"

#define OPTIONS_DOUBTS 8

enum options_outcome { OPTIONS_RUN, OPTIONS_HELP, OPTIONS_VERSION, OPTIONS_REFUSED };

/* Warnings about settings that are valid but probably unintended. The caller logs them. */
struct option_doubts {
    struct error items[OPTIONS_DOUBTS];
    size_t count;
};

/* The configured value and the source of each option, indexed like list->rows. */
struct told {
    const struct option_list *list;
    char *value[OPTIONS_MOST];    /* NULL if the option is not set */
    char *released[OPTIONS_MOST]; /* as the first release parsed it (option_value.h) */
    char *where[OPTIONS_MOST];    /* source: "--data", "HOLDFAST_DATA", "node.conf:3: data" */
    unsigned line[OPTIONS_MOST];  /* line in the file; 0 for other sources */
    bool only_check;              /* --check-config was given */
};

/* Reads the flags, the environment and the configuration file. */
enum options_outcome told_read(struct told *told, const struct option_list *list,
                               struct option_doubts *doubts, int argc, char **argv,
                               struct error *error);

/* Sets a default or derived value, so that told_print shows it. Does nothing if the option is
 * already set. */
void told_set(struct told *told, int option, const char *value, const char *where);

/* Returns a copy of the value, which the caller frees. Returns NULL if the option is unset or
 * empty. */
char *told_copy(const struct told *told, int option);

void told_free(struct told *told);

/* Adds a warning. Warnings beyond OPTIONS_DOUBTS are dropped. */
void option_doubts_add(struct option_doubts *doubts, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
