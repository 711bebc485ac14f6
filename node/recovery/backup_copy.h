/*
 * backup_copy.h - a backup as it lies in a directory (storage/backup.h): read, and judged whole.
 *
 *   backup_open -> backup_read_all, which holds each file against its sum -> backup_judge, which
 *   reads every record of the state and checks the ledger's invariants
 *
 * `holdfast backup` has each copy checked so before it gives it its name. Nothing here changes what
 * it reads. Errors: one line that says what is damaged, missing, or of a later release.
 */
#ifndef NODE_BACKUP_COPY_H
#define NODE_BACKUP_COPY_H

#include "ledger/ledger.h"
#include "storage/backup.h"
#include "storage/state_store.h"

struct backup_copy {
    struct backup_description description;
    char *state; /* the path of its files */
};

/* The caller closes it, also after a failure. */
bool backup_open(const char *path, struct backup_copy *copy, struct error *error);
void backup_close(struct backup_copy *copy);

/* Gets the bytes of all files, in the order of the list. */
typedef bool (*backup_take)(void *context, struct bytes data, struct error *error);
/* `take` may be NULL. */
bool backup_read_all(const struct backup_copy *copy, backup_take take, void *context,
                     struct error *error);

/* What the state says, once all of it is read and found right. */
struct backup_findings {
    uint64_t index;
    unsigned ledger_version;
    int64_t ledger_time_ms;
    struct ledger_audit audit;
};
/* The copy's state, opened here or elsewhere, which must be at this log index. */
bool backup_judge(const struct backup_copy *copy, struct state_store *state, uint64_t index,
                  struct backup_findings *findings, struct error *error);

/* `--check-backup`: says on stdout what the backup is, a line for each fact, "name value"; the last
 * one is "sound yes", or "sound no" and why. False: no. */
bool backup_check(const char *path);
/* The facts. */
void backup_tell(const struct backup_copy *copy, const struct backup_findings *findings);

#endif
