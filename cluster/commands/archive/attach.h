/*
 * attach.h - decides which timeline of the archive the cluster's log belongs to, and finds the
 * entry from which archiving resumes.
 *
 * A timeline is the archived history of one cluster. A restore creates a new cluster, which
 * descends from the old one and gets a timeline of its own.
 *
 * An empty archive accepts any cluster. Otherwise the cluster must already have a timeline in the
 * archive, or descend from one. All other clusters are refused, because a restore uses the latest
 * timeline by default. A cluster that was re-created by accident must not become that default.
 */
#ifndef CLUSTER_ATTACH_H
#define CLUSTER_ATTACH_H

#include "archive/log.h"
#include "archiver.h"

struct attachment {
    struct identity identity; /* identifies the cluster that is being archived */
    /* A partial copy of the timeline's record in the archive's catalog. It has the fields that
     * identify the timeline, but not the arrays. */
    struct archive_timeline origin;
    /* The log entry after which archiving resumes. If its index is 0, archiving starts a new run,
     * that is, a new gapless sequence of entries. */
    struct archive_link last;
    int64_t last_ms;          /* the time of that entry */
    uint64_t run_first_index; /* the first index of the run that ends with that entry */
    uint64_t known_index;     /* the highest index in the timeline */
};

/* Chooses the timeline and fills in `attachment`. Creates the archive and the timeline if
 * necessary. Fails with ERROR_PRECONDITION or ERROR_NEWER if retrying will not help. */
[[nodiscard]] bool attach(struct archiver *archiver, struct attachment *attachment,
                          struct error *error);

/* Sets an ERROR_PRECONDITION which says that the node belongs to another cluster. `has_same_id` is
 * true if that cluster has the archived cluster's id but a different history. Always returns
 * false. */
bool refuse_other_cluster(const struct archiver *archiver, const char *endpoint, const hf_log *log,
                          bool has_same_id, struct error *error);

#endif
