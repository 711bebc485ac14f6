/*
 * damage.h - records damage that a node has found in its own data directory.
 *
 * The records are stored in the file DIR/damage, so they survive restarts until the damage is
 * repaired (docs/internals/repair.md). There is at most one record of each kind.
 *
 * The "state" is the database to which log entries are applied. It gets a new generation number
 * each time it is replaced.
 *
 * All functions run on the event loop. A failure to write the file is fatal (core_fail).
 */
#ifndef NODE_CORE_DAMAGE_H
#define NODE_CORE_DAMAGE_H

#include <stdint.h>

#include "base/error.h"

struct core;

#define DAMAGE_FILE_BYTES    512
#define DAMAGE_MESSAGE_BYTES 1024
/* The message of DAMAGE_BY_AUDIT. It is stored, so do not change it. */
#define DAMAGE_MISMATCH_MESSAGE "the records of the state do not match its digest"

/* Both enums are stored: do not renumber them. */
enum damage_kind {
    DAMAGE_STATE,
    DAMAGE_LOG_SEGMENT,
    DAMAGE_MANIFEST_SLOT,
    DAMAGE_LOG_TAIL, /* acknowledged entries are lost (log_tail.h) */
    DAMAGE_KINDS
};
enum damage_source {
    DAMAGE_BY_SCAN, /* found by the scrubber, a verify, a backup or a snapshot transfer */
    /* A read or write that the node needed has failed. For DAMAGE_LOG_TAIL: the node has voted
     * without the lost entries. */
    DAMAGE_BY_USE,
    /* A mismatch (digest_audit.h): the state's files are intact, but its records are wrong. Stored
     * as DAMAGE_BY_SCAN with DAMAGE_MISMATCH_MESSAGE. */
    DAMAGE_BY_AUDIT,
};

struct damage {
    enum damage_kind kind;
    enum damage_source source;
    /* What is damaged, depending on `kind`: the state's generation, the segment's number, the
     * manifest slot's number, or the term in which the log tail was lost. */
    uint64_t number;
    int64_t found_ms; /* Unix time */
    char file[DAMAGE_FILE_BYTES];
    char message[DAMAGE_MESSAGE_BYTES];
};

/* Part of struct core; zero-initialized. */
struct damages {
    struct damage records[DAMAGE_KINDS];
    bool is_present[DAMAGE_KINDS];
    uint64_t found[DAMAGE_KINDS]; /* counted since the process started */
    uint64_t repaired[DAMAGE_KINDS];
    uint64_t mismatches; /* the part of found[DAMAGE_STATE] with the source DAMAGE_BY_AUDIT */
    struct error status; /* see damage_repair_status */
};

/* Records damage and logs it. A repeated report changes nothing, and a report about a state
 * generation that has been replaced is ignored. */
void damage_report(struct core *core, enum damage_kind kind, enum damage_source source,
                   uint64_t number, const char *file, const char *message);
/* Records that the records of the current state do not match its digest. */
void damage_report_mismatch(struct core *core);
/* Handles a failed operation on the current state. ERROR_DAMAGED is recorded as damage, and any
 * other error is fatal (core_fail). If `source` is DAMAGE_BY_USE, damage also halts the core: it
 * stops applying entries until the state is replaced. If this node is the cluster's only member,
 * such damage is fatal instead. */
void damage_or_fail(struct core *core, enum damage_source source, const struct error *error);
/* Handles a log read that failed with ERROR_DAMAGED. If the state has already applied the damaged
 * entries, they can be trimmed, so this records the damage and returns true. Otherwise it returns
 * false, and the node must stop. */
bool damage_report_log_read(struct core *core, const struct error *error);
/* Marks the damage of this kind as repaired. Does nothing if there is none. State damage is not
 * cleared while the core is halted. */
void damage_clear(struct core *core, enum damage_kind kind);
/* Removes the record of this kind without counting a repair. */
void damage_forget(struct core *core, enum damage_kind kind);

/* Returns the damage record of this kind, or NULL if there is none. */
const struct damage *damage_find(const struct core *core, enum damage_kind kind);
/* Damage to the state is either a mismatch or in its files. The latter hides the former. */
bool damage_is_mismatch(const struct core *core);
bool damage_is_in_state_files(const struct core *core);
/* Returns "state", "log", "manifest" or "log-tail". */
const char *damage_kind_name(enum damage_kind kind);
/* Returns a message with the repair's progress or advice for the operator, or "" if there is
 * nothing to repair. */
const char *damage_repair_status(const struct core *core);

/* Loads the records of earlier runs. Called when the core is opened. */
[[nodiscard]] bool damage_load(struct core *core, struct error *error);
/* Logs the loaded records when the core starts. Also records `state_error` as damage if the state
 * could not be opened. */
void damage_start(struct core *core, const struct error *state_error);

#endif
