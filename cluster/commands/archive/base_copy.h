/*
 * base_copy.h - copies one base backup from one node into the archive.
 *
 * A file is not read from the node if the previous base backup has one with the same identity. Of
 * the other files, only chunks that the archive lacks are uploaded. All files, shared or not, are
 * then read back from the archive and verified. The base backup exists only once its manifest is
 * stored, which happens last.
 */
#ifndef CLUSTER_BASE_COPY_H
#define CLUSTER_BASE_COPY_H

#include "archive/base.h"
#include "archiver.h"

struct base_copy {
    struct archiver *archiver;
    struct identity identity;
    uint64_t min_index; /* archived before the copy began, so the backup must contain it */
    const char *endpoint;
    struct archive_manifest *previous;   /* may have no files; damaged ones lose their identity */
    const struct archive_chunks *chunks; /* that the archive has */

    /* Results. */
    struct archive_base base;
    uint64_t bytes_read;
    bool has_store_failed;   /* another node would not help */
    bool has_damaged_source; /* the node sent a damaged file */
};

bool base_copy_run(struct base_copy *copy, struct error *error);

#endif
