/*
 * open_archive.h - the archive that the subcommands of `holdfast archive` work on.
 */
#ifndef CLUSTER_OPEN_ARCHIVE_H
#define CLUSTER_OPEN_ARCHIVE_H

#include "archive/catalog.h"
#include "cli/verb.h"

/* Opens the first operand and loads its catalog with its divergences, then calls `use`. Reports a
 * failure. */
void with_archive(struct verb *verb, void (*use)(struct verb *verb, struct archive_store *store,
                                                 const struct archive_catalog *catalog));
/* Reports an error of the archive library with its exit code. Returns false. */
bool fail_with_archive_error(struct verb *verb, const struct error *error);

#define TIMELINE_TEXT_BYTES 17
/* Returns `text`, which is empty for the id 0. */
const char *timeline_text(uint64_t id, char text[TIMELINE_TEXT_BYTES]);
/* Reports an invalid id. */
bool parse_timeline(struct verb *verb, const char *text, uint64_t *id);

#endif
