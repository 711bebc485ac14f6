/*
 * fetching_internal.h - declarations shared by fetching.c and fetching_install.c. These files fetch
 * a state database from another node into a staging directory, and install it in place of the local
 * state. fetching.h describes the phases.
 */
#ifndef NODE_CORE_FETCHING_INTERNAL_H
#define NODE_CORE_FETCHING_INTERNAL_H

#include "base/part_window.h"
#include "core/core.h"
#include "fetching.h"
#include "storage/checkpoint.h"

enum fetching_phase {
    FETCHING_IDLE,
    FETCHING_WAITING,
    FETCHING_LIST,
    FETCHING_OPENING,
    FETCHING_PARTS,
    FETCHING_WRITING,
    FETCHING_CHECKING,
    FETCHING_STAGED,
    FETCHING_INSTALLING,
    FETCHING_CLEANING,
};

/* A state that a peer has offered to send. `checkpoint` is the hash that names its set of files. */
struct offer {
    uint64_t peer_id; /* 0 if there is no offer */
    struct snapshot snapshot;
    struct hash128 checkpoint;
    bool is_repair; /* if set, `snapshot` has only the index, and `copy` describes the state */
    struct replica_copy copy;
};

struct fetching {
    struct pool_work work; /* must be the first member */
    struct core *core;
    enum fetching_phase phase;
    struct offer offer; /* offer being fetched */
    struct offer next;  /* newer offer that replaces `offer` after the running job */
    uint64_t begun_ms;
    struct fetching_installed installed;

    /* The requested parts of the files, whose replies are entries. Open after `opening`. */
    struct part_window window;
    uint64_t asked_ms; /* time of the last request or reply */
    unsigned attempts; /* requests since the last expected reply */
    /* The number of files in this fetch that arrived with a wrong checksum. */
    unsigned bad_file_count;

    struct buffer list_bytes;
    struct checkpoint_list list;
    struct lineage lineage; /* nodes from which the fetched state was copied */
    char *path;             /* staging directory */
    /* Files of a fetch may remain at `path`. They have been unused since unused_since_ms. */
    bool has_leftovers;
    uint64_t unused_since_ms;
    struct checkpoint_receiver *receiver;
    struct state_store state;  /* staged state; `ops` is NULL until it is open */
    uint64_t paused_until_ms;  /* offers from the leader are ignored until this time */
    struct hash128 damaged;    /* name of a checkpoint that failed verification */
    uint64_t damaged_until_ms; /* that checkpoint is not fetched again until this time */

    /* Arguments and results of the current pool job. needs_resubmit is set if the pool refused the
     * job. */
    bool needs_resubmit;
    bool ok;
    bool is_incompatible; /* the state cannot be opened, although the local disk works */
    bool is_damaged;      /* a file has a wrong checksum */
    bool needs_audit;
    uint64_t audit_count;
    bool has_mismatch; /* the fetched records do not match their digest */
    struct error error;
    struct window_part part;
    enum checkpoint_taken taken;
    uint64_t free_bytes;    /* free disk space */
    uint64_t missing_bytes; /* additional disk space needed */
    uint64_t bytes;         /* bytes received, copied from `receiver` between jobs */
    uint64_t total_bytes;
    bool has_switched;            /* the staged state has been installed */
    struct state_store old_state; /* replaced state; `ops` is NULL if none is open */
    bool keeps_old_state;         /* see is_old_state_worth_keeping */
    char *old_checkpoint;
};

/* ---- fetching.c ---- */

/* Enters `phase` and starts its job in the pool. */
void fetching_run_step(struct fetching *fetching, enum fetching_phase phase,
                       void (*run)(struct pool_work *work), void (*done)(struct pool_work *work));
/* Frees the memory of the current fetch. The staged files stay on disk. */
void fetching_free_transfer(struct fetching *fetching);
/* Removes the state that is not in use: the old one if the staged state was installed, and the
 * staged one otherwise. */
void fetching_clean(struct fetching *fetching);
/* Discards the staged state, and allows snapshots again. */
void fetching_drop_staged(struct fetching *fetching);

/* ---- fetching_install.c ---- */

/* Installs the staged state, or discards it if it is no longer needed. If the old state is still in
 * use, does nothing, and the next upkeep tries again. */
void fetching_try_install(struct fetching *fetching);

#endif
