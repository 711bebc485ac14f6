/*
 * snapshots.h - takes snapshots of the local state (see docs/internals/storage.md, and rule 12 in
 * docs/internals/replication.md).
 *
 * A snapshot is taken when the log has grown enough, or when a peer or an operator needs one. It
 * has three steps, each of which runs in the thread pool:
 *
 *   taking     flush the state by creating a checkpoint; list its files if a peer needs it
 *   storing    record the snapshot in the manifest
 *   trimming   delete the log segments that the snapshot covers
 *
 * A checkpoint is a point-in-time copy of the database. It pins files that the database would
 * otherwise delete, so it is kept only if a peer needs it. Peers can then fetch it
 * (checkpoint_server.h) until an idle timeout passes. The timeout is CHECKPOINT_KEPT_MS, or twice
 * the interval at which a leader repeats its snapshot offer, whichever is longer.
 *
 * While a checkpoint is being fetched, no new snapshot is taken, so that the log keeps the entries
 * that follow it. This restriction ends if the log exceeds core_config.held_log_bytes or
 * LIMIT_HELD_LOG_ENTRIES. An operator's request (struct snapshot_call) is refused while a
 * checkpoint is being fetched. At other times it is served immediately.
 *
 * All functions run on the event loop. A disk error is fatal (core_fail). A damaged state is
 * recorded (damage.h) and never offered. After a crash at any point, the manifest has the old or
 * the new snapshot, and the log continues from it.
 */
#ifndef NODE_CORE_SNAPSHOTS_H
#define NODE_CORE_SNAPSHOTS_H

#include <sys/queue.h>

#include "base/error.h"
#include "base/hash.h"
#include "raft/message.h"

struct core;
struct snapshots;

/* A request for a snapshot that covers every entry applied so far. The caller must keep it valid
 * until `ended` is called. */
struct snapshot_call {
    void (*ended)(struct snapshot_call *call);
    bool ok;
    uint64_t index;     /* index of the snapshot, if `ok` is true */
    struct error error; /* set if `ok` is false */

    /* Private: the applied index and the time at which the request was queued. */
    uint64_t min_index;
    uint64_t begun_ms;
    STAILQ_ENTRY(snapshot_call) next;
};

struct snapshots *snapshots_new(struct core *core);
/* Fails all pending requests and refuses new ones, for shutdown. A job that is running in the pool
 * continues. */
void snapshots_abandon(struct snapshots *snapshots);
/* Frees the module. None of its jobs may be running in the pool. */
void snapshots_free(struct snapshots *snapshots); /* NULL is allowed */

/* Counts an applied entry of `bytes` bytes toward the next snapshot. */
void snapshots_applied(struct snapshots *snapshots, size_t bytes);
/* Starts a snapshot or removes a checkpoint when one is due. Called by core_upkeep. */
void snapshots_upkeep(struct snapshots *snapshots);

/* Queues a request for a snapshot. Returns false and sets `why` if no snapshot can be taken now, or
 * if too many requests are waiting. `ended` is never called before this function returns. */
[[nodiscard]] bool snapshots_request(struct snapshots *snapshots, struct snapshot_call *call,
                                     struct error *why);
/* Returns when this process last took or installed a snapshot, in Unix milliseconds, or 0 if it
 * never has. */
int64_t snapshots_taken_ms(const struct snapshots *snapshots);

/* Gets the hash that identifies the checkpoint of the snapshot at `index`, for sending to a
 * follower (see struct replica_env). If there is no such checkpoint, returns false. It then also
 * schedules a checkpoint, unless the state is damaged. */
bool snapshots_describe(struct snapshots *snapshots, uint64_t index, struct hash128 *checkpoint);
/* Gets the hash that identifies a checkpoint at `min_index` or later, for a peer that is repairing
 * its state. If there is none, returns false and schedules one. */
bool snapshots_describe_since(struct snapshots *snapshots, uint64_t min_index,
                              struct hash128 *checkpoint);
/* Requests that the log be trimmed up to the index `up_to`. A snapshot is taken as soon as it would
 * allow that. Pass 0 to withdraw the request. */
void snapshots_must_trim(struct snapshots *snapshots, uint64_t up_to);
/* Handles a peer's request for a part of a checkpoint. */
void snapshots_answer(struct snapshots *snapshots, uint64_t peer_id,
                      const struct peer_message *ask);

/* Returns the index of the snapshot in the manifest, or 0 if there is none. */
uint64_t snapshots_stored_index(const struct snapshots *snapshots);

/* Suspends snapshots and checkpoint reads. Returns true once none is running, so that the state can
 * be replaced. */
bool snapshots_suspend(struct snapshots *snapshots);
/* Resumes after snapshots_suspend, with the same state. */
void snapshots_resume(struct snapshots *snapshots);
/* Resumes after snapshots_suspend, with a new state. Returns the path of the old state's
 * checkpoint, or NULL if there is none. The caller must remove that directory and free the path. */
char *snapshots_replaced(struct snapshots *snapshots);

#endif
