/*
 * damage.h - the damage that a node has found in its own data directory. It is recorded in the note
 * DIR/damage and remembered across restarts until it is repaired (docs/internals/repair.md).
 *
 * There is one record per kind. Threads: the loop's. Errors: a record that cannot be written ends
 * the process (core_fail), like every other failed write.
 */
#ifndef NODE_CORE_DAMAGE_H
#define NODE_CORE_DAMAGE_H

#include <stdint.h>

#include "base/error.h"

struct core;

#define DAMAGE_FILE_BYTES    512
#define DAMAGE_MESSAGE_BYTES 1024

/* Both enums are stored: do not renumber them. */
enum damage_kind {
    DAMAGE_STATE,
    DAMAGE_LOG_SEGMENT,
    DAMAGE_MANIFEST_SLOT,
    DAMAGE_LOG_TAIL, /* acknowledged entries are lost (log_tail.h) */
    DAMAGE_KINDS
};
enum damage_source {
    DAMAGE_BY_SCAN, /* the scrubber, a verify, a backup or a snapshot that was being sent */
    DAMAGE_BY_USE,  /* a read or write that the node needed has failed */
};

struct damage {
    enum damage_kind kind;
    enum damage_source source;
    uint64_t number;  /* the state's generation, the segment's number, the slot, or the term */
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
    struct error status; /* see damage_repair_status */
};

/* Records damage and logs it. A repeated report changes nothing, and a report about a state
 * generation that has been replaced is ignored. */
void damage_report(struct core *core, enum damage_kind kind, enum damage_source source,
                   uint64_t number, const char *file, const char *message);
/* An operation on the current state has failed. ERROR_DAMAGED is reported as damage; with
 * DAMAGE_BY_USE the core also halts, or fails if it is its cluster's only member. Any other error
 * ends the process (core_fail). */
void damage_or_fail(struct core *core, enum damage_source source, const struct error *error);
/* A read of the log has failed with ERROR_DAMAGED. Reports it and returns true if the state has
 * applied the damaged entries, so that they can be trimmed. Otherwise the node must stop. */
bool damage_report_log_read(struct core *core, const struct error *error);
/* The damage of this kind is gone. Does nothing if there was none, or if the state is halted. */
void damage_clear(struct core *core, enum damage_kind kind);

/* NULL: no damage of this kind is known. */
const struct damage *damage_find(const struct core *core, enum damage_kind kind);
/* "state", "log", "manifest" or "log-tail". */
const char *damage_kind_name(enum damage_kind kind);
/* What the repair is doing, or what the operator can do; "" if there is nothing to repair. */
const char *damage_repair_status(const struct core *core);

/* Reads the records of earlier runs when the core is opened. */
bool damage_load(struct core *core, struct error *error);
/* Logs them when it starts, and reports `state_error` if the state could not be opened. */
void damage_start(struct core *core, const struct error *state_error);

#endif
