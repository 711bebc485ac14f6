/*
 * ages.h - how long the archivers of a timeline have seen each thing in the archive.
 *
 * Retention is measured by these ages. They grow only by what an archiver's monotonic clock
 * measures while it runs, so no wall clock and no ledger time can make anything old. The table is
 * stored in the archive. If it is lost, all ages start again at 0, which only keeps data for
 * longer.
 *
 * Errors: as in store.h.
 */
#ifndef ARCHIVE_AGES_H
#define ARCHIVE_AGES_H

#include "archive/store.h"

/* Zero-initialized: nothing has been seen yet. */
struct archive_ages {
    int64_t clock_ms; /* the total time that has been counted */
    struct sighting *items;
    size_t count;
    size_t sorted_count; /* the later items are new since the clock last advanced */
};

/* Replaces `ages` by the latest intact table of the timeline, if it has one. */
bool archive_ages_load(struct archive_store *store, uint64_t timeline, struct archive_ages *ages,
                       struct error *error);
/* Stores the table, and removes earlier ones. `writer` identifies the process. */
bool archive_ages_store(struct archive_store *store, uint64_t timeline, uint64_t writer,
                        struct archive_ages *ages, struct error *error);
void archive_ages_free(struct archive_ages *ages);

void archive_ages_advance(struct archive_ages *ages, int64_t elapsed_ms);
/* The age of whatever has this name. The first call for a name starts its age at 0. */
int64_t archive_age_of(struct archive_ages *ages, const char *name);
/* Forgets the names that were not asked for since the last call. */
void archive_ages_sweep(struct archive_ages *ages);

#endif
