/*
 * applier.h - applies committed log entries to the ledger and the state database.
 *
 * A light entry, which touches few order lines, is applied directly on the event loop. A heavy
 * entry is applied in the thread pool, so that the loop can keep serving heartbeats, the log and
 * clients (docs/internals/decisions.md, decision 14).
 *
 *   light entry: apply, commit, report the results; applier_apply returns REPLICA_APPLIED
 *   heavy entry: applier_apply returns REPLICA_APPLYING; the pool applies and commits the entry;
 *                then the event loop reports the results
 *
 * Invariants:
 * - While an entry is being applied in the pool (applier_is_busy), the event loop does not touch
 *   the ledger or the database. Reads and later entries wait. The values that the loop needs at all
 *   times are cached in struct ledger_facts, which is updated only between entries. Permission
 *   checks read a view meanwhile (applier_readable_ledger).
 * - Results are reported only after the entry's changes are committed to the state.
 *
 * An entry's size does not show how much it touches. For example, a Deduct lists no lines, but its
 * order may have ten thousand. The ledger therefore counts lines while it applies an entry, and
 * aborts above LIMIT_LIGHT_LINES. The changes are then rolled back, and the entry is applied again
 * in the pool. The same happens to a slow entry, which waits for the disk (storage/attempt.h).
 *
 * All functions run on the event loop. Errors are reported by REPLICA_APPLY_FAILED or env.failed,
 * and leave the state unusable.
 */
#ifndef NODE_CORE_APPLIER_H
#define NODE_CORE_APPLIER_H

#include "ledger/ledger.h"
#include "ledger/results.h"
#include "ledger/timeline.h"
#include "pool_work.h"
#include "raft/replica.h"
#include "storage/state_store.h"

/* Values cached from the ledger, as of the last completely applied entry. Most members hold the
 * result of the function of the same name in ledger/ledger.h, which explains the value. For
 * example, order_spare_ms comes from ledger_order_spare_ms. */
struct ledger_facts {
    uint64_t applied_index;
    unsigned version;
    int64_t time_ms;
    int64_t rewound_ms;
    bool can_rewind;
    /* How far ledger time may be ahead of the clients' clocks. */
    int64_t accepted_lead_ms;
    /* How much longer closed orders are kept than request ids. */
    int64_t order_spare_ms;
    int64_t next_due_ms;
    bool has_holds;
    int64_t oldest_confirmed_ms; /* 0 if no confirmed order is open */
    /* True if history is kept past its retention period because it has not been exported yet. */
    bool history_waits;
    bool is_read_only;
    uint64_t users_changed; /* index of the last entry that changed users or permissions */
    struct hash128 digest;
};

/* Counters for the entries that this process has applied, including those that it applied again
 * after a restart. */
struct applied_tally {
    struct ledger_moves moves;
    uint64_t verdicts[LEDGER_VERDICTS]; /* commands by verdict, excluding retries */
    uint64_t ended_limits; /* commands whose result has ended_limits, excluding retries */
    uint64_t slow_entries; /* entries that were given up as slow */
};

struct applier_env {
    void *context;
    /* Implemented by core_work_start and core_work_ended. */
    bool (*start_work)(void *context, struct pool_work *work, struct error *error);
    void (*end_work)(void *context);
    /* Returns the microseconds spent in the current event-loop iteration. */
    uint64_t (*iteration_us)(void *context);
    /* Returns true if reads are ready to be answered. They are answered before a heavy entry
     * starts. */
    bool (*has_reads)(void *context);
    /* `result` is called for each command of the entry, in order. Then `applied` is called once. */
    void (*result)(void *context, const struct entry *entry, const struct ledger_result *result);
    void (*applied)(void *context, const struct entry *entry);
    /* Called after `applied` if the entry was applied in the pool. */
    void (*applied_in_pool)(void *context);
    void (*failed)(void *context, const struct error *error);
};

/* A node and its incarnation, which is a random number that identifies its data directory. */
struct registered_node {
    uint64_t id;
    uint64_t incarnation;
};

/* A zero-initialized applier is closed. */
struct applier {
    /* `state` and `ledger` must not be used while applier_is_busy returns true. */
    struct state_store state;
    struct ledger *ledger;
    struct ledger_timeline timeline; /* as stored in the state */
    struct ledger_facts facts;
    struct applied_tally tally;
    struct registered_node *nodes; /* all nodes whose incarnation is registered in the state */
    size_t node_count;
    size_t node_capacity;
    uint64_t nodes_seen;     /* value of ledger_nodes_registered when `nodes` was loaded */
    uint64_t readable_index; /* a replacement state is not read until it has applied this index */
    bool is_halted;          /* see core_is_halted */

    struct applier_env env;
    uint32_t light_lines;   /* an entry that touches more order lines is heavy */
    uint16_t version_known; /* the newest ledger version that this program supports */
    uint32_t entry_lines;   /* set before applier_open; 0 means LIMIT_ENTRY_LINES */
    struct pool_work work;
    struct entry *entry;     /* entry being applied in the pool, or NULL */
    bool is_committed;       /* whether the pool has committed `entry` to the state */
    struct error error;      /* the pool's error, if is_committed is false */
    struct results results;  /* results of the entry being applied */
    unsigned applied;        /* entries applied in the current event-loop iteration */
    bool iteration_ended;    /* an iteration has ended since the pool last had an entry */
    unsigned heavy_expected; /* number of upcoming entries that are assumed to be heavy */
    /* Opened on demand while `entry` is in the pool, and closed when it returns. */
    void *view;
    struct ledger *view_ledger;
};

/* Opens the ledger in applier->state, which the caller has set. `version_known` is the newest
 * ledger version that this program supports. */
[[nodiscard]] bool applier_open(struct applier *applier, uint16_t version_known,
                                struct error *error);
/* Sets up the applier as halted, for a state that cannot be opened. Closes any part of the state
 * that is open. `applied_index` is an index that the state is known to have reached. It is
 * stored in `facts`, and all other members of `facts` are 0. */
void applier_open_halted(struct applier *applier, uint16_t version_known, uint64_t applied_index);
/* Prepares the applier to receive entries. A `light_lines` of 0 means LIMIT_LIGHT_LINES. */
void applier_start(struct applier *applier, const struct applier_env *env, uint32_t light_lines);
/* Closes the ledger, and the state if it is open. Returns false if the state could not be flushed.
 * No entry may be running in the pool. */
[[nodiscard]] bool applier_close(struct applier *applier, struct error *error);

/* Applies a committed entry. Implements `apply` of struct replica_env. */
enum replica_apply applier_apply(struct applier *applier, struct entry *entry, struct error *error);
/* Resets the budget for applying entries. Call it at the end of each event-loop iteration. */
void applier_end_iteration(struct applier *applier);
/* Returns true while an entry is being applied in the pool. */
bool applier_is_applying(const struct applier *applier);
/* Returns false while the state is halted, and until a replacement state has reached the old
 * state's applied index. Reads must never go back in time. */
bool applier_is_usable(const struct applier *applier);
/* Returns true if the ledger must not be read now, because an entry is being applied in the pool or
 * the state is not usable. */
bool applier_is_busy(const struct applier *applier);

/* Returns a ledger for short queries on the event loop, or NULL if it cannot be opened. The state
 * must be usable. While an entry is in the pool, this is a view of the state either before or after
 * that entry. The ledger is valid until the caller returns to the event loop. */
struct ledger *applier_readable_ledger(struct applier *applier, struct error *error);
/* Between these two calls, queries of that ledger are part of `attempt`. applier_end_attempt
 * returns false if they were given up. A NULL attempt is never given up. */
void applier_begin_attempt(struct applier *applier, struct state_attempt *attempt);
bool applier_end_attempt(struct applier *applier, const struct state_attempt *attempt);

/* Returns the incarnation that the state has registered for the node, or 0 if there is none. */
uint64_t applier_incarnation(const struct applier *applier, uint64_t node_id);

/* Adds a node to applier->nodes, without changing the state. The list is normally loaded from the
 * state. If the state cannot be read, the core fills the list through this function. */
void applier_add_node(struct applier *applier, uint64_t node_id, uint64_t incarnation);

/* Switches to `state`, takes ownership of it, and ends a halt. Stores the previous state in
 * `old_state` without closing it. Returns false, with nothing changed, if the new state cannot be
 * read. */
[[nodiscard]] bool applier_replace(struct applier *applier, const struct state_store *state,
                                   struct state_store *old_state, struct error *error);

/* Returns true if the state was restored with --read-only. */
static inline bool applier_is_frozen(const struct applier *applier)
{
    return applier->timeline.purpose == TIMELINE_READ_ONLY;
}

/* Does nothing unless the state was restored with --read-only. In that case, sets the time in a
 * new entry's header to the state's current time, so that nothing expires or is purged. */
static inline void applier_freeze_time(const struct applier *applier,
                                       struct ledger_entry_header *header)
{
    if (applier_is_frozen(applier)) {
        header->time_ms = applier->facts.time_ms;
        header->outage_credit_ms = 0;
        header->clocks = (struct ledger_entry_clocks){.rewound_ms = applier->facts.rewound_ms};
    }
}

#endif
