/*
 * trial_restore.h - has holdfastd restore a point of an archive into a temporary directory. That
 * finds what checksums cannot: a wrong record, or a state that differs from the log's digests.
 */
#ifndef CLUSTER_TRIAL_RESTORE_H
#define CLUSTER_TRIAL_RESTORE_H

#include <limits.h>

#include "archive/catalog.h"
#include "cli/verb.h"
#include "commands/admin/backup_check.h"

struct trial_restore {
    /* Options; NULL: the default. */
    const char *program;
    const char *scratch;
    bool is_skipped;

    struct verb *verb;            /* its first operand is the archive */
    const atomic_bool *cancelled; /* may be NULL */
    struct backup_facts facts;    /* of the last restore */
};

#define TRIAL_RESTORE_OPTIONS(trial, skip_help)                                                    \
    FLAG_OPTION("no-restore", &(trial).is_skipped, skip_help),                                     \
        TEXT_OPTION("scratch", &(trial).scratch, "DIR", PATH_MAX / 2,                              \
                    "Where to restore (default: $TMPDIR, then /var/tmp)"),                         \
        TEXT_OPTION("holdfastd", &(trial).program, "PROGRAM", PATH_MAX,                            \
                    "Path to holdfastd (default: next to this program, then $PATH)")

/* Fails with ERROR_ARGUMENT if holdfastd is needed and cannot be found. */
bool trial_restore_is_possible(const struct trial_restore *trial, struct error *error);
/* Succeeds even if the restore had to use an earlier base backup. Fails with ERROR_ARGUMENT if it
 * could not be tried. */
bool trial_restore_run(struct trial_restore *trial, const struct archive_point *point,
                       struct error *error);
/* After trial_restore_run: fails with ERROR_DAMAGED if it used an earlier base backup. */
bool trial_restore_used_base(const struct trial_restore *trial, const struct archive_point *point,
                             struct error *error);

#endif
