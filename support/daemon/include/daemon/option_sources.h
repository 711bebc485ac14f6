/*
 * option_sources.h - where options stand: as flags (--name VALUE or --name=VALUE), as HOLDFAST_NAME
 * in the environment, as `name = value` in the file that --config names. A flag counts before the
 * environment, the environment before the file; in the file, the first line of one name.
 *
 * Ownership: what was told owns its strings until told_free.
 * Errors: an unknown name, a value with an open quote: one line that names the place.
 */
#ifndef DAEMON_OPTION_SOURCES_H
#define DAEMON_OPTION_SOURCES_H

#include "daemon/option_list.h"

#define OPTIONS_DOUBTS 8

enum options_outcome { OPTIONS_RUN, OPTIONS_HELP, OPTIONS_VERSION, OPTIONS_REFUSED };

/* What is allowed, and can hardly be meant: to be logged. */
struct option_doubts {
    struct error items[OPTIONS_DOUBTS];
    size_t count;
};

struct told {
    const struct option_list *list;
    char *value[OPTIONS_MOST];    /* NULL: not told */
    char *released[OPTIONS_MOST]; /* the same as the first release read it (option_value.h) */
    char *where[OPTIONS_MOST];    /* "--data", "HOLDFAST_DATA", "node.conf:3: data" */
    unsigned line[OPTIONS_MOST];  /* of the file; 0: elsewhere */
    bool only_check;              /* --check-config: run nothing */
};

/* Asks all three. */
enum options_outcome told_read(struct told *told, const struct option_list *list,
                               struct option_doubts *doubts, int argc, char **argv,
                               struct error *error);

/* Fills in what follows from something else, so that told_print has it; what is there stays. */
void told_set(struct told *told, int option, const char *value, const char *where);

/* A copy for the caller; NULL: not told, or empty, which is the same. */
char *told_copy(const struct told *told, int option);

void told_free(struct told *told);

/* Beyond OPTIONS_DOUBTS nothing is added. */
void option_doubts_add(struct option_doubts *doubts, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
