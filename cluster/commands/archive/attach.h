/*
 * attach.h - decides which timeline of the archive the cluster's log belongs to, and where that
 * timeline's log ends.
 *
 * An archive accepts the cluster that it already has, a cluster that descends from one of its
 * timelines, or any cluster if it is empty. It refuses all others, because the latest timeline is
 * what a restore uses by default: a cluster that was re-created by accident must not become that.
 */
#ifndef CLUSTER_ATTACH_H
#define CLUSTER_ATTACH_H

#include "archive/log.h"
#include "archiver.h"

struct attachment {
    struct identity identity;
    struct archive_timeline origin; /* without its base backups, segments and ranges */
    struct archive_link last;       /* the entry to continue from; index 0: start a new run */
    int64_t last_ms;
    uint64_t run_first_index;
    uint64_t known_index; /* the highest in the timeline */
};

/* Creates the archive and the timeline if necessary. Fails with ERROR_PRECONDITION or ERROR_NEWER
 * if retrying will not help. */
bool attach(struct archiver *archiver, struct attachment *attachment, struct error *error);

/* Sets the error for a node of another cluster, with the kind ERROR_PRECONDITION. Returns false. */
bool refuse_other_cluster(const struct archiver *archiver, const char *endpoint, const hf_log *log,
                          bool has_same_id, struct error *error);

#endif
