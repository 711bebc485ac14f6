/*
 * applier.h - the state machine of a node: committed entries go to the ledger and its database,
 * those that touch little at once, on the loop's thread, and those that touch much in the pool, so
 * that the loop goes on with heartbeats, log and clients meanwhile
 * (docs/internals/decisions.md, 14).
 *
 *   applier_apply -> few lines: ledger, commit, results, env.applied -> REPLICA_APPLIED
 *                 -> many: REPLICA_APPLYING -> pool: ledger, commit -> results, env.applied
 *
 * Invariants:
 * - While an entry is under way in the pool (applier_is_busy) nothing on the loop touches ledger or
 *   database: reads, views and further entries wait. What the loop must know of them at any time
 *   stands in struct ledger_facts, which changes with a whole entry only.
 * - Results are given when the entry is committed, never before.
 *
 * How much an entry touches is not written in it: a Deduct names no line of an order that may have
 * ten thousand. So the ledger counts while it applies, and gives up beyond LIMIT_LIGHT_LINES; the
 * changes are dropped, and the entry begins anew in the pool.
 *
 * Threads: the loop's. Errors: REPLICA_APPLY_FAILED, or env.failed: the state is unusable from then
 * on.
 */
#ifndef NODE_CORE_APPLIER_H
#define NODE_CORE_APPLIER_H

#include "ledger/ledger.h"
#include "ledger/results.h"
#include "ledger/timeline.h"
#include "pool_work.h"
#include "raft/replica.h"
#include "storage/state_store.h"

/* As of the last entry that was applied whole. */
struct ledger_facts {
    uint64_t applied_index;
    unsigned version;
    int64_t time_ms;
    int64_t rewound_ms;
    bool can_rewind;
    int64_t accepted_lead_ms;
    int64_t order_spare_ms;
    int64_t next_due_ms;
    bool has_holds;
    int64_t oldest_confirmed_ms; /* 0: no confirmed order is open */
    bool history_waits;
    bool is_read_only;
    uint64_t users_changed; /* the entry that has changed who may do what last */
    struct hash128 digest;
};

/* What the entries have done that this process has applied: those that it applies again after a
 * start are among them. */
struct applied_tally {
    struct ledger_moves moves;
    uint64_t verdicts[LEDGER_VERDICTS]; /* of commands; repetitions don't count */
};

struct applier_env {
    void *context;
    /* core_work_start, and core_work_ended. */
    bool (*start_work)(void *context, struct pool_work *work, struct error *error);
    void (*end_work)(void *context);
    /* What this turn of the loop has taken so far. */
    uint64_t (*turn_us)(void *context);
    /* Could reads be answered now? Then they are, before something long begins. */
    bool (*has_reads)(void *context);
    /* Of each command of the entry, in order; then the entry is applied. */
    void (*result)(void *context, const struct entry *entry, const struct ledger_result *result);
    void (*applied)(void *context, const struct entry *entry);
    /* The same entry was applied in the pool: after `applied`. */
    void (*applied_late)(void *context);
    void (*failed)(void *context, const struct error *error);
};

struct registered_node {
    uint64_t id;
    uint64_t incarnation;
};

/* Zero-initialise: nothing is open. */
struct applier {
    /* Not to be touched while it is busy. */
    struct state_store state;
    struct ledger *ledger;
    struct ledger_timeline timeline; /* as stored in the state */
    struct ledger_facts facts;
    struct applied_tally tally;
    struct registered_node *nodes; /* all whose incarnation is in the state */
    size_t node_count;
    size_t node_capacity;
    uint64_t nodes_seen;     /* of ledger_nodes_registered */
    uint64_t readable_index; /* a replacement is not read before it has applied this much */
    bool is_halted;          /* see core_is_halted */

    struct applier_env env;
    uint32_t light_lines;
    uint16_t version_known;
    uint32_t entry_lines; /* set before the open; 0: LIMIT_ENTRY_LINES */
    struct pool_work work;
    struct entry *entry;     /* under way in the pool; NULL: none */
    bool is_committed;       /* it is, there */
    struct error error;      /* or why not */
    struct results results;  /* of the entry that is being applied */
    unsigned applied;        /* entries, in this turn of the loop */
    bool reads_had_turn;     /* since the last long one began */
    unsigned heavy_expected; /* so many entries more are taken for heavy */
};

/* Opens the ledger in `state`, which was set; the version is the newest that this program knows. */
bool applier_open(struct applier *applier, uint16_t version_known, struct error *error);
/* The state cannot be opened: closes what is open of it, and halts. The facts are unknown (0),
 * except for the index that the state is known to have reached. */
void applier_open_halted(struct applier *applier, uint16_t version_known, uint64_t applied_index);
/* From here on entries may come. light_lines 0: LIMIT_LIGHT_LINES. */
void applier_start(struct applier *applier, const struct applier_env *env, uint32_t light_lines);
/* Closes the ledger, and the state if it is open. False: that could not be flushed. Nothing may be
 * under way. */
bool applier_close(struct applier *applier, struct error *error);

/* struct replica_env's. */
enum replica_apply applier_apply(struct applier *applier, struct entry *entry, struct error *error);
/* The end of a turn of the loop: the next one has time for more entries. */
void applier_end_turn(struct applier *applier);
/* An entry is under way in the pool. */
bool applier_is_applying(const struct applier *applier);
/* False while the state is halted, and until its replacement has applied as much as it had: reads
 * must never go back in time. */
bool applier_is_usable(const struct applier *applier);
/* The ledger must not be read now, for either of those reasons. */
bool applier_is_busy(const struct applier *applier);

/* As which the node is registered in the state; 0: it is not. */
uint64_t applier_incarnation(const struct applier *applier, uint64_t node_id);

/* Adds a registration that is known although the state cannot be read. */
void applier_add_node(struct applier *applier, uint64_t node_id, uint64_t incarnation);

/* Goes on with this state, which it takes over, and ends a halt; gives the one before, still open
 * if it was. False: the new one can't be read, and nothing has changed. */
bool applier_replace(struct applier *applier, const struct state_store *state,
                     struct state_store *old_state, struct error *error);

/* Was the state restored with --read-only? */
static inline bool applier_is_frozen(const struct applier *applier)
{
    return applier->timeline.purpose == TIMELINE_READ_ONLY;
}

/* Keeps a new entry of such a state at the state's time, so that nothing expires or is purged. */
static inline void applier_hold_time(const struct applier *applier,
                                     struct ledger_entry_header *header)
{
    if (applier_is_frozen(applier)) {
        header->time_ms = applier->facts.time_ms;
        header->outage_credit_ms = 0;
        header->clocks = (struct ledger_entry_clocks){.rewound_ms = applier->facts.rewound_ms};
    }
}

#endif
