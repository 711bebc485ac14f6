/*
 * backup_check.h - has holdfastd read a copy of the ledger from end to end (`--check-backup`): it
 * knows the files, this program does not.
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

/* Fails with ERROR_DAMAGED if the copy is not sound, and with another kind if the program could not
 * tell. */
bool backup_check(const char *program, const char *directory, struct backup_facts *facts,
                  struct error *error);
/* The same for any arguments with which holdfastd prints those facts, such as --restore. Kills it
 * once *cancelled is set; that may be NULL. */
bool backup_run_holdfastd(char *const *argv, const atomic_bool *cancelled,
                          struct backup_facts *facts, struct error *error);

#endif
