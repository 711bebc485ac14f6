/*
 * fetching.h - fetches a state from another node, and installs it in place of the local state (Raft
 * rule 12; docs/internals/storage.md).
 *
 * The files are fetched in parts, and staged in the directory of the next state generation. The
 * phases are:
 *
 *   idle -> list -> opening -> parts <-> writing -> checking -> staged -> installing -> cleaning
 *
 *   staged state no longer needed:   staged -> cleaning
 *   state cannot be opened:          checking -> cleaning -> waiting -> idle
 *   fetch aborted before `staged`:   any phase -> waiting -> idle
 *
 * `list` and `parts` send requests to the offering node (core_env.send_bulk) and wait for its
 * replies. `opening`, `writing`, `checking`, `installing` and `cleaning` run in the thread pool.
 * `staged` waits until nothing is reading the old state. The files of an aborted fetch stay on disk
 * for STAGING_KEPT_MS or until a restart, because the next offer may reuse them.
 *
 * All received data is verified: the file list against the offered name, each file against the
 * list, the database's own checksums with core_env.check_state, and the applied index against the
 * offer. The records are audited too (digest_audit.h), unless this node has no state yet. Failures
 * are handled as follows:
 * - If the records do not match their digest, a repair's copy is discarded. A snapshot is installed
 *   regardless, because the cluster may be waiting for this node, but a sound old state is kept.
 * - A missing or invalid reply only aborts the fetch.
 * - A damaged state is discarded, and its sender is notified.
 * - A state that has correct checksums but cannot be opened was written by another release. It is
 *   removed, and no state is fetched for STAGING_KEPT_MS.
 * - A local disk error is fatal (core_fail).
 * - After a crash, the node has the new state if the manifest names it, and the old state
 *   otherwise.
 *
 * All functions run on the event loop. One fetch runs at a time. Several of its parts can be in
 * flight (base/part_window.h), also during `writing`.
 */
#ifndef NODE_CORE_FETCHING_H
#define NODE_CORE_FETCHING_H

#include "raft/replica.h"

struct core;
struct fetching;

struct fetching *fetching_new(struct core *core);
/* Closes any staged state and frees the module. None of its jobs may be running in the pool. */
void fetching_free(struct fetching *fetching); /* NULL is allowed */

/* Starts fetching the snapshot that the leader offers, replacing any earlier offer. `checkpoint` is
 * the name of the offered state, which is the hash of its file list. Implements fetch_snapshot of
 * struct replica_env. */
void fetching_offer(struct fetching *fetching, uint64_t peer_id,
                    const struct replica_snapshot *snapshot, struct hash128 checkpoint);
/* Returns true if nothing is being fetched, installed or removed. */
bool fetching_is_idle(const struct fetching *fetching);
/* Starts fetching a copy of a peer's state, to repair the local state (repair.h). The local log is
 * kept. Requires fetching_is_idle. A snapshot offer from the leader supersedes this fetch. */
void fetching_repair(struct fetching *fetching, uint64_t peer_id, const struct replica_copy *copy,
                     struct hash128 checkpoint);
/* Handles a PEER_CHECKPOINT_PART message. The caller keeps ownership of the message. */
void fetching_part(struct fetching *fetching, uint64_t peer_id, const struct peer_message *part);
/* Installs the staged state. Implements install_snapshot of struct replica_env. */
void fetching_install(struct fetching *fetching);
/* Retries requests, handles timeouts and starts postponed steps. Called by core_upkeep. */
void fetching_upkeep(struct fetching *fetching);

/* Progress of the current fetch. fetching_progress_get returns false if there is none. */
struct fetching_progress {
    uint64_t peer_id;
    uint64_t index;       /* applied index of the state being fetched */
    uint64_t bytes;       /* bytes of its files that are already on disk */
    uint64_t total_bytes; /* 0 if not known yet */
    uint64_t audit_count; /* copies whose audit this process has begun; always set */
    bool is_installing;   /* all files have been received and verified */
};
bool fetching_progress_get(const struct fetching *fetching, struct fetching_progress *progress);

/* The last state that was installed. fetching_installed_get returns false if this process has
 * installed none. */
struct fetching_installed {
    uint64_t count; /* states installed by this process */
    uint64_t peer_id;
    uint64_t index;
    uint64_t bytes;   /* total size of the files, including any that were reused */
    uint64_t took_ms; /* time from the offer to the installation */
};
bool fetching_installed_get(const struct fetching *fetching, struct fetching_installed *installed);

/* Returns true if the state is about to be replaced. No long read of the state may start then. */
bool fetching_is_staged(const struct fetching *fetching);

#endif
