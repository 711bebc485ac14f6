/*
 * divergence.h - whether an archive holds two histories that both claim to be current.
 *
 * A timeline diverges from a later one if it took commands after that one was created. Abandoned
 * timelines do not count. Errors: as in store.h.
 */
#ifndef ARCHIVE_DIVERGENCE_H
#define ARCHIVE_DIVERGENCE_H

#include "archive/catalog.h"

/* A cluster that a new one descends from, as the recovery that left it has recorded it. */
struct archive_ancestor {
    uint64_t id;
    uint64_t known_index; /* its entries up to here existed before that recovery */
    int64_t left_ms;      /* Unix time of that recovery */
};

/* Records how far every timeline of the catalog had come when the new timeline `id` was created.
 * Call it before the origin is stored. `created_ms` applies to those that are not its ancestors. */
bool archive_fork_store(struct archive_store *store, const struct archive_catalog *catalog,
                        uint64_t id, int64_t created_ms, const struct archive_ancestor *ancestors,
                        size_t ancestor_count, struct error *error);

/* Sets diverges_from and replaced_ms in each timeline. If a lost object leaves it in doubt, the
 * timeline diverges. */
bool archive_divergence_find(struct archive_store *store, struct archive_catalog *catalog,
                             struct error *error);

/* Marks a timeline as abandoned, or removes the mark. Fails with ERROR_ARGUMENT if there is no such
 * timeline, or if no other one could be restored by default. */
bool archive_abandon(struct archive_store *store, const struct archive_catalog *catalog,
                     uint64_t id, bool is_abandoned, struct error *error);

#endif
