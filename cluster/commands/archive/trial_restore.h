/*
 * trial_restore.h - tests a restore point of an archive, by running holdfastd to restore it into a
 * temporary directory. A trial restore finds errors that checksums cannot, such as a wrong record
 * or a state that does not match the digests in the log.
 */
#ifndef CLUSTER_TRIAL_RESTORE_H
#define CLUSTER_TRIAL_RESTORE_H

#include <limits.h>

#include "archive/catalog.h"
#include "cli/cli.h"
#include "commands/admin/backup_check.h"

struct trial_restore {
    /* Command-line options. A NULL string selects the default. */
    const char *program;
    const char *scratch;
    bool is_skipped;

    /* If true, a trial is refused if it could nearly fill the file system. */
    bool needs_headroom;
    struct cli *cli;               /* the subcommand, whose first operand is the archive */
    const atomic_bool *cancelled;  /* may be NULL */
    struct backup_summary summary; /* the result of the last restore */
};

#define TRIAL_RESTORE_OPTIONS(trial, skip_help)                                                    \
    FLAG_OPTION("no-restore", &(trial).is_skipped, skip_help),                                     \
        TEXT_OPTION("scratch", &(trial).scratch, "DIR", PATH_MAX / 2,                              \
                    "Where to restore (default: $TMPDIR, then /var/tmp)"),                         \
        TEXT_OPTION("holdfastd", &(trial).program, "PROGRAM", PATH_MAX,                            \
                    "Path to holdfastd (default: next to this program, then $PATH)")

/* Fails with ERROR_ARGUMENT if holdfastd is needed and cannot be found. */
[[nodiscard]] bool trial_restore_is_possible(const struct trial_restore *trial,
                                             struct error *error);
/* Restores the archive to `point`, and then deletes the temporary directory. Fails with
 * ERROR_ARGUMENT if holdfastd cannot be found, the directory cannot be created, or there is too
 * little free space.
 *
 * If the point's base backup cannot be restored, holdfastd falls back to an earlier base backup. If
 * needs_headroom is set, this function fails with ERROR_DAMAGED instead, because the free space was
 * not checked for the earlier backup. */
[[nodiscard]] bool trial_restore_run(struct trial_restore *trial, const struct archive_point *point,
                                     struct error *error);
/* Fails with ERROR_DAMAGED if the last trial_restore_run fell back to an earlier base backup. */
[[nodiscard]] bool trial_restore_used_base(const struct trial_restore *trial,
                                           const struct archive_point *point, struct error *error);

#endif
