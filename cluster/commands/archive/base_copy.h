/*
 * base_copy.h - copies one base backup from one node into the archive.
 *
 * A base backup is a full copy of a node's database files, which the archive stores in chunks.
 *
 * Each file has a fingerprint of its contents. If the previous base backup has a file with the same
 * fingerprint, the two backups share that file, and it is not read from the node. Of the other
 * files, only chunks that the archive lacks are uploaded. All files, shared or not, are then read
 * back from the archive and verified. The base backup exists only once its manifest is stored,
 * which happens last.
 */
#ifndef CLUSTER_BASE_COPY_H
#define CLUSTER_BASE_COPY_H

#include "archive/base.h"
#include "archiver.h"

struct base_copy {
    struct archiver *archiver;
    struct identity identity; /* identifies the cluster that is being archived */
    /* The last index that was archived before the copy began. The backup must include it. */
    uint64_t min_index;
    const char *endpoint;
    /* The manifest of the previous base backup, which may be empty. If a file listed there turns
     * out to be damaged, base_copy_run clears that file's fingerprint, so that the file is no
     * longer shared. */
    struct archive_manifest *previous;
    const struct archive_chunks *chunks; /* the chunks already in the archive */

    /* Set by base_copy_run. */
    struct archive_base base;
    uint64_t bytes_read;
    bool has_store_failed;   /* the destination failed, so another node would not help */
    bool has_damaged_source; /* the node sent a damaged file */
};

[[nodiscard]] bool base_copy_run(struct base_copy *copy, struct error *error);

#endif
