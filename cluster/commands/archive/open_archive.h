/*
 * open_archive.h - helpers for the subcommands of `holdfast archive` that work on an existing
 * archive.
 *
 * A timeline is the archived history of one cluster. The catalog lists an archive's contents.
 */
#ifndef CLUSTER_OPEN_ARCHIVE_H
#define CLUSTER_OPEN_ARCHIVE_H

#include "archive/catalog.h"
#include "cli/cli.h"

/* Opens the archive named by the first operand, loads its catalog, checks for diverged timelines,
 * and calls `use`. If any step fails, reports the error instead. */
void with_archive(struct cli *cli, void (*use)(struct cli *cli, struct archive_store *store,
                                               const struct archive_catalog *catalog));
/* Reports an error from the archive library, and sets the matching exit code. Always returns
 * false. */
bool fail_with_archive_error(struct cli *cli, const struct error *error);

#define TIMELINE_TEXT_BYTES 17
/* Formats a timeline id in hexadecimal, or as "" if it is 0. Returns `text`. */
const char *timeline_text(uint64_t id, char text[TIMELINE_TEXT_BYTES]);
/* Parses a timeline id. Reports a usage error and returns false if it is invalid. */
bool parse_timeline(struct cli *cli, const char *text, uint64_t *id);

#endif
