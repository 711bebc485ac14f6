/*
 * summary.h - the figures at the end of a run: one JSON object, or a name and a value on each line.
 */
#ifndef CLUSTER_SUMMARY_H
#define CLUSTER_SUMMARY_H

#include <stdint.h>

#include "cli/verb.h"
#include "progress.h"

struct figure {
    const char *key;
    double value;
    int digits; /* after the point; 0: a count, exact up to 2^53 */
};

void summary_print(const struct verb *verb, const struct figure *figures, size_t count);
/* The same, followed by a text under this key, unless the text is NULL. */
void summary_print_with(const struct verb *verb, const struct figure *figures, size_t count,
                        const char *key, const char *text);

#endif
