/*
 * import_id.h - the id and the final summary of an import of stock levels.
 *
 * The user passes the id to `holdfast undo` to reverse the import. The id is a hash of the rows, so
 * that an interrupted import resumes under the same id.
 */
#ifndef CLUSTER_IMPORT_ID_H
#define CLUSTER_IMPORT_ID_H

#include "base/hash.h"
#include "import.h"
#include "output/summary.h"

#define IMPORT_ID_BYTES 17

/* Derives the id from `content` (the hash of the rows), --net-of, --orders-until and
 * --request-id. */
void import_id_make(const struct import *import, struct hash128 content, char id[IMPORT_ID_BYTES]);

struct import_totals {
    /* The units that are no longer marked as damaged or in inspection. Not printed if 0. */
    int64_t removed_marks;
    double seconds;
    const char *id; /* may be NULL */
    uint64_t awaiting_approval;
};

/* Returns the number that the summary reports as `refused`. `unapplied` is the number of rows that
 * were not applied, including those that await approval. Table output leaves out the rows that
 * await approval. JSON output includes them, because scripts test `refused` to detect an incomplete
 * import. */
double import_refused_figure(const struct import *import, uint64_t unapplied,
                             uint64_t awaiting_approval);

/* Prints the summary: first the statistics in `counts`, and then `totals`. `count` is the length of
 * `counts`, at most IMPORT_COUNTS_MAX. A dry run prints neither the duration nor the id. */
#define IMPORT_COUNTS_MAX 9
void import_print_summary(const struct import *import, const struct statistic *counts, size_t count,
                          struct import_totals totals);

#endif
