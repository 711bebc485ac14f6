/*
 * open_archive.h - the archive that `archive list` and `archive check` read.
 */
#ifndef CLUSTER_OPEN_ARCHIVE_H
#define CLUSTER_OPEN_ARCHIVE_H

#include "archive/catalog.h"
#include "cli/verb.h"

/* Opens the first operand and loads its catalog, then calls `use`. Reports a failure. */
void with_archive(struct verb *verb, void (*use)(struct verb *verb, struct archive_store *store,
                                                 const struct archive_catalog *catalog));
/* Reports an error of the archive library with its exit code. Returns false. */
bool fail_with_archive_error(struct verb *verb, const struct error *error);

#endif
