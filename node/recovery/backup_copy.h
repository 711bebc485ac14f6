/*
 * backup_copy.h - reads and verifies a backup directory (storage/backup.h).
 *
 * After backup_open, backup_read_all verifies the checksum of each file. backup_audit then reads
 * every record of the state, and checks the ledger's invariants. `holdfast backup` runs these
 * checks on each new backup before it gives the directory its final name.
 *
 * The backup is never modified. An error is one line that says what is damaged, missing, or from a
 * later release.
 */
#ifndef NODE_BACKUP_COPY_H
#define NODE_BACKUP_COPY_H

#include "ledger/ledger.h"
#include "storage/backup.h"
#include "storage/state_store.h"

struct backup_copy {
    struct backup_description description;
    char *state; /* path of the directory with the state's files */
};

/* Fails if `path` is a regular file, such as a tarball of a backup. */
[[nodiscard]] bool backup_check_unpacked(const char *path, struct error *error);
/* Reads the backup's description. The caller must call backup_close, even after a failure. */
[[nodiscard]] bool backup_open(const char *path, struct backup_copy *copy, struct error *error);
void backup_close(struct backup_copy *copy);

/* Receives the contents of all files, chunk by chunk, in the order in which the description lists
 * them. */
typedef bool (*backup_chunk_fn)(void *context, struct bytes data, struct error *error);
/* Reads all files and verifies their checksums. Passes the data to `take`, unless it is NULL. */
[[nodiscard]] bool backup_read_all(const struct backup_copy *copy, backup_chunk_fn take,
                                   void *context, struct error *error);

/* The result of a successful verification. */
struct backup_findings {
    uint64_t index;
    unsigned ledger_version;
    int64_t ledger_time_ms;
    struct ledger_audit audit;
};
/* Audits `state`, which the caller has opened from the backup or from a copy of it. Returns false
 * if the state is inconsistent or is not at log index `index`. */
[[nodiscard]] bool backup_audit(const struct backup_copy *copy, struct state_store *state,
                                uint64_t index, struct backup_findings *findings,
                                struct error *error);

/* Implements --check-backup. Prints a summary to stdout as "name value" lines. The last line is
 * "sound yes", or "sound no" with the reason. Returns true if the backup passed. */
bool backup_check(const char *path);
/* Prints the summary of a verified backup to stdout. */
void backup_print_summary(const struct backup_copy *copy, const struct backup_findings *findings);

#endif
