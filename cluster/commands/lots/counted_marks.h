/*
 * counted_marks.h - after a count by lot, points out the damaged and inspection marks that belong
 * to no lot. The count cannot tell whether those units are still there.
 */
#ifndef CLUSTER_COUNTED_MARKS_H
#define CLUSTER_COUNTED_MARKS_H

#include "cli/cli.h"

/* Prints a note and a command for each posted line that has such marks, including those of a
 * recall's quarantine. If a read fails, warns and leaves the exit code alone. */
void note_counted_marks(struct cli *cli, const char *count_id);

#endif
