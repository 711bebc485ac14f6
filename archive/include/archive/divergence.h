/*
 * divergence.h - detects timelines that have diverged, as they do if two clusters with a common
 * history both accept commands.
 *
 * A timeline diverges from a later one if it accepted commands after the later one was created.
 * Abandoned timelines are ignored. Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_DIVERGENCE_H
#define ARCHIVE_DIVERGENCE_H

#include "archive/catalog.h"

/* An ancestor is a cluster from which the current cluster descends through one or more recoveries.
 * These values were recorded by the recovery that replaced the ancestor. */
struct archive_ancestor {
    uint64_t id;
    uint64_t known_index; /* the ancestor's last entry that the recovery knew of */
    int64_t left_ms;      /* Unix time of the recovery */
};

/* Stores the fork object of the new timeline `id`, which records how far every other timeline had
 * advanced when the new one was created. Call this before archive_timeline_create. `created_ms` is
 * the fork time for timelines that are not in `ancestors`. */
[[nodiscard]] bool archive_fork_store(struct archive_store *store,
                                      const struct archive_catalog *catalog, uint64_t id,
                                      int64_t created_ms, const struct archive_ancestor *ancestors,
                                      size_t ancestor_count, struct error *error);

/* Sets diverges_from and replaced_ms in each timeline. If a lost or damaged object prevents the
 * comparison, the timeline is treated as diverged. */
[[nodiscard]] bool archive_divergence_find(struct archive_store *store,
                                           struct archive_catalog *catalog, struct error *error);

/* Marks a timeline as abandoned, or removes the mark. Fails with ERROR_ARGUMENT if there is no such
 * timeline, or if abandoning it would leave no timeline to restore by default. */
[[nodiscard]] bool archive_abandon(struct archive_store *store,
                                   const struct archive_catalog *catalog, uint64_t id,
                                   bool is_abandoned, struct error *error);

#endif
