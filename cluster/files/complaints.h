/*
 * complaints.h - collects the errors in the lines of an input file. It counts all errors, and keeps
 * the messages of those with the lowest line numbers. Errors may be added in any order.
 */
#ifndef CLUSTER_COMPLAINTS_H
#define CLUSTER_COMPLAINTS_H

#include "base/error.h"
#include "cli/verb.h"

/* The number of messages that are kept, chosen to fit on one screen. */
#define COMPLAINTS_SHOWN 20

struct complaints {
    size_t count;
    const struct verb *printer; /* if set, the first messages are printed as they are added */
    bool is_partial;            /* true if the file was not read to its end */
    struct complaint {
        uint64_t line;
        char *text;
    } first[COMPLAINTS_SHOWN]; /* sorted by line */
};

/* Adds an error. `text` must already name the file and the line, as the errors of table_file.h
 * do. */
void complaints_add(struct complaints *complaints, uint64_t line, const char *text);
/* Prints the kept messages to stderr, unless they were already printed, followed by the number of
 * further errors. */
void complaints_print(const struct verb *verb, const struct complaints *complaints);
void complaints_free(struct complaints *complaints);

#endif
