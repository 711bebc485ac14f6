/*
 * summary.h - prints the statistics at the end of a run, either as one JSON object or as one name
 * and value per line.
 */
#ifndef CLUSTER_SUMMARY_H
#define CLUSTER_SUMMARY_H

#include <stdint.h>

#include "cli/cli.h"
#include "progress.h"

struct statistic {
    const char *key;
    double value;
    int digits; /* decimal places; 0 for a count, which is exact up to 2^53 */
};

void summary_print(const struct cli *cli, const struct statistic *statistics, size_t count);
/* Like summary_print, but adds a last entry with `key` and `text`, unless `text` is NULL. */
void summary_print_with(const struct cli *cli, const struct statistic *statistics, size_t count,
                        const char *key, const char *text);

#endif
