/*
 * complaints.h - what is wrong with the lines of a file: how many there are, and the first of them
 * in words. They may come in any order.
 */
#ifndef CLUSTER_COMPLAINTS_H
#define CLUSTER_COMPLAINTS_H

#include "base/error.h"
#include "cli/verb.h"

/* As many as a person reads, and a screen holds. */
#define COMPLAINTS_SHOWN 20

struct complaints {
    size_t count;
    const struct verb *printer; /* if set, the first ones are printed as they are added */
    bool is_partial;            /* the file was not read to its end */
    struct complaint {
        uint64_t line;
        char *text;
    } first[COMPLAINTS_SHOWN]; /* by line */
};

/* `text` tells the file and the line, as the errors of table_file.h do. */
void complaints_add(struct complaints *complaints, uint64_t line, const char *text);
/* On stderr, one a line unless they were printed already, and how many more there are. */
void complaints_print(const struct verb *verb, const struct complaints *complaints);
void complaints_free(struct complaints *complaints);

#endif
