/*
 * backup_check.h - verifies a backup by running `holdfastd --check-backup`, which reads all of it.
 * The work is left to holdfastd because this program does not know the database's file format.
 */
#ifndef CLUSTER_BACKUP_CHECK_H
#define CLUSTER_BACKUP_CHECK_H

#include <stdatomic.h>
#include <stdint.h>

#include "base/error.h"

struct backup_facts {
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    uint64_t skipped_bases; /* of an archive, because they could not be restored */
    char digest[33];
};

/* Verifies the backup in `directory` with the holdfastd at `program`, and fills in `facts`. Returns
 * false on failure. The error's kind is ERROR_DAMAGED if the backup is corrupt. Any other kind
 * means that holdfastd produced no result. */
bool backup_check(const char *program, const char *directory, struct backup_facts *facts,
                  struct error *error);
/* The same for any arguments with which holdfastd prints those facts, such as --restore. Kills it
 * once *cancelled is set; that may be NULL. */
bool backup_run_holdfastd(char *const *argv, const atomic_bool *cancelled,
                          struct backup_facts *facts, struct error *error);

#endif
