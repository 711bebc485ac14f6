/*
 * archiver.h - the state and helpers shared by the threads of `holdfast archive`. No thread waits
 * for another thread's requests to the nodes or the archive. The threads are:
 *
 *   sources.c     discovers the nodes, and asks each to retain the entries not yet archived
 *   log_stream.c  chooses the timeline, and copies its log
 *   bases.c       reviews the archive, takes base backups, and prunes
 *   archive.c     the main thread, which handles signals and serves metrics
 *
 * A timeline is the archived history of one cluster, and has that cluster's id. It consists of log
 * segments and of base backups, which are full copies of a node's state.
 *
 * The archiver keeps no local state on disk. It derives everything from the archive when it starts,
 * so it can crash at any point, and two archivers cannot corrupt an archive.
 */
#ifndef CLUSTER_ARCHIVER_H
#define CLUSTER_ARCHIVER_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

#include "archive/catalog.h"
#include "cli/cli.h"
#include "commands/admin/every_node.h"
#include "trial_restore.h"

#define NODE_TIMEOUT_MS 5000

struct source {
    char endpoint[LIMIT_ADDRESS_BYTES + 1];
    /* True if the user gave this endpoint, false if it was discovered. Only a configured endpoint
     * can make the archiver switch to another cluster. */
    bool is_configured;
    uint64_t node_id; /* 0 if the node did not respond or is in another cluster */
    bool is_leader;
};

/* The nodes to read from, in order of preference. */
struct sources {
    struct source items[NODES_MAX];
    size_t count;
};

/* Identifies the cluster that is being archived. The cluster id is not enough, because a re-created
 * cluster can have the same id. The identity therefore includes the id and the incarnation of one
 * node, called the witness. An incarnation is the random id of a node's data directory, so a node
 * of another cluster has a different one. See also struct archive_timeline. */
struct identity {
    uint64_t timeline; /* 0 until a timeline is chosen */
    uint64_t witness_node_id;
    uint64_t witness_incarnation;
    uint64_t creator; /* random id of the archiver process that created the timeline */
};

enum task { TASK_LOG, TASK_BASE, TASK_PRUNE, TASKS };

struct archiver_state {
    struct identity identity;
    struct sources sources;
    /* True if the last read showed that the cluster's log continues the archived log. */
    bool is_following;
    /* True if a configured endpoint belongs to a cluster that was restored from this one. */
    bool has_successor;
    uint64_t cluster_index; /* the highest applied index that any node has reported */

    /* The current run, which is the latest gapless sequence of archived entries. The indexes are 0
     * if there is no run. */
    uint64_t run_first_index;
    uint64_t run_last_index;
    int64_t run_last_ms; /* ledger time of the run's last entry */
    /* The monotonic time up to which the run is complete. The run includes every entry that was
     * committed before this time. */
    int64_t run_complete_ms;
    uint64_t first_written_index; /* the first entry that this process archived, or 0 */
    /* The latest base backup. Its index is 0 if there is none, or if it is incomplete. */
    struct archive_base base;
    /* The monotonic time from which the age of `base` is measured. Time during which no archiver
     * ran does not count toward that age (archive/ages.h). */
    int64_t base_seen_ms;

    /* True if the timeline has disappeared from the archive. */
    bool is_lost;
    /* The last index that a restore would reach. A restore needs a base backup and every entry
     * after it. Both durable_* members therefore advance with the run only while archiver_has_base
     * is true. */
    uint64_t durable_index;
    int64_t durable_complete_ms; /* like run_complete_ms, for durable_index */

    int64_t checked_ms; /* Unix time of the last successful `archive check` */
    uint64_t log_bytes;
    uint64_t base_bytes;
    uint64_t gaps;
    uint64_t damage_count;
    /* True if a restore would not choose this cluster's timeline by default. Unless the user named
     * the timeline, the restore would choose another one or fail. */
    bool has_diverged;
    uint64_t errors[TASKS];
};

struct archiver {
    struct cli *cli;
    struct endpoints endpoints;
    int64_t interval_ms;
    int64_t base_every_ms;
    int64_t keep_ms; /* the retention period; 0 keeps everything */
    uint64_t writer; /* random id of this process */
    /* The hash of the archive's location, for archiver_reader_id. */
    uint64_t destination_hash;
    struct archive_store *log_store;
    struct archive_store *base_store;
    struct trial_restore trial; /* used before base backups are pruned */

    atomic_bool is_stopping;
    atomic_bool is_cancelled; /* set at shutdown, after the grace period for the last segment */
    atomic_bool has_stream_ended;

    pthread_mutex_t lock;
    pthread_cond_t changed;
    struct archiver_state state; /* protected by `lock` */

    /* The last logged failure of each task. Only the task's own thread accesses its element. */
    struct {
        struct error last; /* empty while the task succeeds */
        int64_t logged_ms;
    } failures[TASKS];
};

int64_t archiver_now_ms(void); /* reads the monotonic clock */
/* Copies the shared state into `state`, under the lock. */
void archiver_copy_state(struct archiver *archiver, struct archiver_state *state);
/* Takes the lock and returns the shared state for modification. Call archiver_unlock afterwards. */
struct archiver_state *archiver_lock(struct archiver *archiver);
/* Recomputes the durable index from the modified state, and releases the lock. */
void archiver_unlock(struct archiver *archiver);
/* Sleeps until the given time and returns true. Returns false as soon as the archiver is
 * stopping. */
bool archiver_sleep_until(struct archiver *archiver, int64_t monotonic_ms);
void archiver_stop(struct archiver *archiver);

/* Counts the failure, and logs it unless the task has logged a failure recently. */
void archiver_task_failed(struct archiver *archiver, enum task task, const struct error *error);
/* Logs and counts damage that the archiver can work around. `remedy` is appended to the message. */
void archiver_found_damage(struct archiver *archiver, const struct error *damage,
                           const char *remedy);
void archiver_task_succeeded(struct archiver *archiver, enum task task);

/* Returns true if the end of the log can be restored from the latest base backup. */
static inline bool archiver_has_base(const struct archiver_state *state)
{
    /* A restore replays the log from base.index + 1, so the run must begin at or before that
     * entry. */
    return state->run_first_index != 0 && state->base.index != 0 &&
           state->base.index + 1 >= state->run_first_index;
}

/* Returns the id under which the archiver asks the nodes to retain their logs. The id is the same
 * after a restart, even on another host. Separate archives get different ids, even if they have the
 * same path. */
static inline uint64_t archiver_reader_id(const struct archiver *archiver,
                                          const struct identity *identity)
{
    return (archiver->destination_hash ^ identity->creator) | 1; /* never 0 */
}

/* Returns the first index of the timeline's last gapless run of entries, or 0 if it has no log. */
uint64_t timeline_run_first_index(const struct archive_timeline *timeline);

/* Parses a cluster id of 16 hexadecimal digits. Returns 0 for "". */
uint64_t cluster_id_of(const char *text);
/* Returns true if the node's cluster descends from `timeline` through one or more recoveries. */
bool descends_from(const hf_log *log, uint64_t timeline);
/* Returns true if the reply comes from a cluster other than `identity`. A node that does not know
 * the witness (see struct identity) may merely lag behind. Such a node counts as part of another
 * cluster only if it has already applied `known_index`. */
bool is_other_cluster(const struct identity *identity, uint64_t known_index, const hf_log *log);
/* Sets `error` for a failed call to a node. Always returns false. */
bool node_call_failed(const char *endpoint, hf_verdict verdict, const char *message,
                      struct error *error);

/* The threads' entry points. The argument is the struct archiver. */
void *sources_run(void *argument);
void *log_stream_run(void *argument);
void *bases_run(void *argument);

#endif
