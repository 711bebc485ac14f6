/*
 * ages.h - tracks the age of each object, measured from when an archiver first saw it.
 *
 * Retention is based on these ages. They advance with the archiver's monotonic clock, and only
 * while it runs, so a wrong wall clock or ledger time cannot make an object expire early. The table
 * of ages is stored in the archive. If it is lost, all ages restart at 0, which only delays
 * pruning.
 *
 * Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_AGES_H
#define ARCHIVE_AGES_H

#include "archive/store.h"

/* The table of ages. A zero-initialized table is empty. */
struct archive_ages {
    /* The clock by which ages are measured. It is the total time for which archivers have run. */
    int64_t clock_ms;
    struct age_record *items;
    size_t count;
    size_t sorted_count; /* items beyond this count were added since the last sort */
};

/* Loads the timeline's latest intact table into `ages`. Leaves `ages` empty if there is none. */
[[nodiscard]] bool archive_ages_load(struct archive_store *store, uint64_t timeline,
                                     struct archive_ages *ages, struct error *error);
/* Stores the table and removes earlier tables. `writer` identifies the archiver process. */
[[nodiscard]] bool archive_ages_store(struct archive_store *store, uint64_t timeline,
                                      uint64_t writer, struct archive_ages *ages,
                                      struct error *error);
void archive_ages_free(struct archive_ages *ages);

void archive_ages_advance(struct archive_ages *ages, int64_t elapsed_ms);
/* Returns the age of `name` in milliseconds. The first call for a name starts its age at 0. */
int64_t archive_age_of(struct archive_ages *ages, const char *name);
/* Removes the names that have not been passed to archive_age_of since the previous sweep. */
void archive_ages_sweep(struct archive_ages *ages);

#endif
