/*
 * archiver.h - what the threads of `holdfast archive` share. None of them waits for another's I/O:
 *
 *   sources.c     finds the nodes, and asks each to retain the log that is not archived yet
 *   log_stream.c  chooses the timeline, and copies its log
 *   bases.c       reviews the archive, takes base backups, and prunes
 *   archive.c     the main thread: signals and metrics
 *
 * The archiver has no state of its own. It derives everything from the archive when it starts, so
 * it can crash at any point, and two archivers cannot corrupt an archive.
 */
#ifndef CLUSTER_ARCHIVER_H
#define CLUSTER_ARCHIVER_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

#include "archive/catalog.h"
#include "cli/verb.h"
#include "commands/admin/every_node.h"
#include "trial_restore.h"

#define NODE_TIMEOUT_MS 5000

struct source {
    char endpoint[LIMIT_ADDRESS_BYTES + 1];
    bool is_configured; /* only these may lead the archiver to another cluster */
    uint64_t node_id;   /* 0: it did not answer */
    bool is_leader;
};

/* The most suitable node first. */
struct sources {
    struct source items[NODES_MOST];
    size_t count;
};

/* What identifies the cluster that is being archived. */
struct identity {
    uint64_t timeline; /* 0: none yet */
    uint64_t witness_node_id;
    uint64_t witness_incarnation;
    uint64_t creator; /* of the timeline in this archive */
};

enum task { TASK_LOG, TASK_BASE, TASK_PRUNE, TASKS };

struct archiver_state {
    struct identity identity;
    struct sources sources;
    bool is_following;  /* the last read showed that the cluster's log continues the archive's */
    bool has_successor; /* a configured endpoint leads to a cluster restored from this one */
    uint64_t cluster_index; /* the highest that a node has applied */

    /* The last unbroken run of archived entries. 0: there is none. */
    uint64_t run_first_index;
    uint64_t run_last_index;
    int64_t run_last_ms;          /* ledger time */
    int64_t run_complete_ms;      /* monotonic; the run has everything committed before this */
    uint64_t first_written_index; /* by this process; 0: none */
    struct archive_base base;     /* the latest, if it is complete; index 0: none */
    int64_t base_seen_ms;         /* monotonic; when `base` was taken, not counting downtime */

    /* Restorable: the run, once a base backup connects to it. */
    bool is_lost; /* the timeline has disappeared from the archive */
    uint64_t durable_index;
    int64_t durable_complete_ms; /* monotonic */

    int64_t checked_ms; /* Unix time */
    uint64_t log_bytes;
    uint64_t base_bytes;
    uint64_t gaps;
    uint64_t damage_count;
    bool has_diverged; /* a restore would not use this timeline by default */
    uint64_t errors[TASKS];
};

struct archiver {
    struct verb *verb;
    struct endpoints endpoints;
    int64_t interval_ms;
    int64_t base_every_ms;
    int64_t keep_ms; /* 0: forever */
    uint64_t writer; /* random */
    uint64_t destination_hash;
    struct archive_store *log_store;
    struct archive_store *base_store;
    struct trial_restore trial; /* for pruning */

    atomic_bool is_stopping;
    atomic_bool is_cancelled; /* the last log segment has had its time, too */
    atomic_bool has_stream_ended;

    pthread_mutex_t lock;
    pthread_cond_t changed;
    struct archiver_state state; /* under the lock */

    /* Each belongs to the thread of its task. */
    struct {
        struct error last; /* empty: the task works */
        int64_t logged_ms;
    } failures[TASKS];
};

int64_t archiver_now_ms(void); /* monotonic */
/* A copy of the state. */
void archiver_look(struct archiver *archiver, struct archiver_state *state);
/* Returns the state for a change, which archiver_unlock ends. */
struct archiver_state *archiver_lock(struct archiver *archiver);
/* Updates the durable index to reflect the change. */
void archiver_unlock(struct archiver *archiver);
/* Returns false as soon as the archiver is stopping. */
bool archiver_sleep_until(struct archiver *archiver, int64_t monotonic_ms);
void archiver_stop(struct archiver *archiver);

/* Counts the failure, and logs it unless a similar one was logged recently. */
void archiver_task_failed(struct archiver *archiver, enum task task, const struct error *error);
/* Logs and counts damage that the archiver works around. `next` says how. */
void archiver_found_damage(struct archiver *archiver, const struct error *damage, const char *next);
void archiver_task_succeeded(struct archiver *archiver, enum task task);

/* Can the end of the log be restored from the latest base backup? */
static inline bool archiver_has_base(const struct archiver_state *state)
{
    return state->run_first_index != 0 && state->base.index != 0 &&
           state->base.index + 1 >= state->run_first_index;
}

/* The id of its log holds. It is the same after a restart, also on another host, and differs
 * between archives that have the same path. */
static inline uint64_t archiver_reader_id(const struct archiver *archiver,
                                          const struct identity *identity)
{
    return (archiver->destination_hash ^ identity->creator) | 1;
}

/* The first index of the unbroken run that the timeline's log ends with; 0 if it has no log. */
uint64_t timeline_run_first_index(const struct archive_timeline *timeline);

/* 16 hexadecimal digits; 0 for "". */
uint64_t cluster_id_of(const char *text);
/* Is the node's cluster a later timeline of this one, after any number of recoveries? */
bool descends_from(const hf_log *log, uint64_t timeline);
/* Does the reply come from another cluster? A node that has not applied `known_index` may lack the
 * witness. */
bool is_other_cluster(const struct identity *identity, uint64_t known_index, const hf_log *log);
/* Describes a call to one node that has failed. Returns false. */
bool node_call_failed(const char *endpoint, hf_verdict verdict, const char *message,
                      struct error *error);

/* The threads. Each takes the archiver. */
void *sources_run(void *argument);
void *log_stream_run(void *argument);
void *bases_run(void *argument);

#endif
