/*
 * backup_check.h - verifies a backup by running `holdfastd --check-backup`, which reads all of it.
 * The work is left to holdfastd because this program does not know the database's file format.
 */
#ifndef CLUSTER_BACKUP_CHECK_H
#define CLUSTER_BACKUP_CHECK_H

#include <stdatomic.h>
#include <stdint.h>

#include "base/error.h"

struct backup_summary {
    uint64_t supported_version; /* printed by --version */
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    uint64_t skipped_bases; /* base backups that a restore from an archive could not use */
    char digest[33];
};

/* Verifies the backup in `directory` with the holdfastd at `program`, and fills in `summary`.
 * Returns false on failure. The error's kind is ERROR_DAMAGED if the backup is corrupt. Any other
 * kind means that holdfastd produced no result. */
[[nodiscard]] bool backup_check(const char *program, const char *directory,
                                struct backup_summary *summary, struct error *error);
/* Like backup_check, for any holdfastd command line that prints the same summary, such as
 * --restore. Kills holdfastd once *cancelled is set. `cancelled` may be NULL. A restore may skip an
 * unusable base backup and fall back to an older one. If `may_fall_back` is false, holdfastd is
 * killed as soon as it reports a skipped backup. */
[[nodiscard]] bool backup_run_holdfastd(char *const *argv, const atomic_bool *cancelled,
                                        bool may_fall_back, struct backup_summary *summary,
                                        struct error *error);

/* Returns the newest ledger version that this holdfastd supports, or 0 if it does not say. */
uint64_t backup_supported_version(const char *program);

#endif
