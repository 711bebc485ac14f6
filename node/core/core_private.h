/* core_private.h - the members of struct core, and the functions that only its parts call. */
#ifndef NODE_CORE_CORE_PRIVATE_H
#define NODE_CORE_CORE_PRIVATE_H

#include <stdatomic.h>

#include "core.h"
#include "core/membership/registrations.h"
#include "core/repair/repair.h"
#include "core/time/clock_steps.h"
#include "core/time/ledger_clock.h"
#include "leadership.h"

/* The incarnation that a peer announced in its hello message. An incarnation is a random number
 * that identifies a node's data directory. The cluster registers each member's incarnation in
 * the replicated state. */
struct known_incarnation {
    uint64_t id; /* 0 if the slot is free */
    uint64_t incarnation;
    bool is_registered; /* it matches the state's registration, so no more checks are needed */
    bool is_refused;    /* it differs from the registration, and a warning was logged */
};

/* State of a leader's automatic raise of the ledger version (upgrade.h). */
struct auto_raise {
    uint64_t term;     /* term in which this node leads */
    uint64_t since_ms; /* monotonic time of the first check in `term` */
    unsigned version;  /* version proposed and not yet applied, or 0 */
    /* An older release created one of the data directories, so only an operator may raise the
     * version. */
    bool needs_operator;
};

struct core {
    struct core_config config;
    struct core_env env;
    uint64_t cluster_id;
    char address[LIMIT_ADDRESS_BYTES + 1]; /* this node's peer address */

    struct data_directory *directory;
    struct log_store *log;
    struct applier applier; /* ledger and state */
    struct replica *replica;
    struct proposer *proposer;
    struct reads *reads;
    struct snapshots *snapshots;
    struct backups *backups;
    struct log_holds log_holds;
    struct fetching *fetching;
    struct disk_watch *disk_watch;
    struct digests *digests;
    uint64_t state_generation; /* manifest generation of the state that `digests` tracks */
    struct damages damages;
    struct digest_audits digest_audits;
    struct repair repair;
    struct log_tail_watch log_tail;
    struct ledger_clock clock;
    struct clock_steps clock_steps;
    /* The total by which ledger time has been set back. As the leader, this node writes the value
     * into its entries (see timekeeping.c). */
    int64_t leader_rewound_ms;
    bool began_term_without_time; /* this leader knew no ledger time when its term began */
    struct wall_clocks wall_clocks;
    bool clock_warned; /* a clock warning is active */
    uint64_t clock_warned_ms;
    struct contacts contacts; /* tracked for every peer, in any role */
    struct fitness fitness;
    struct leadership leadership;

    enum replica_state state;
    uint64_t term;
    uint64_t leader_id;

    struct registrations logged; /* registrations in the log that are not applied yet */
    /* Ids of the nodes whose incarnation is registered, or was proposed in this term. */
    uint64_t registered[LIMIT_PEERS_KNOWN];
    size_t registered_count;
    uint64_t registrations_postponed; /* registrations put off by a full proposal queue */
    struct known_incarnation known[LIMIT_PEERS_KNOWN];
    struct auto_raise auto_raise;

    uint64_t reported_removed_index; /* index of this node's removal as reported by peers, or 0 */
    /* This node was removed at or before this log index; 0 if it is not known to be removed.
     * Updated by core_upkeep. */
    uint64_t removed_index;

    struct startup_load *found; /* log loaded by core_open, kept until core_start */
    bool is_auditing;           /* an audit is running in the pool */
    atomic_bool audits_stopped;
    struct audit *waiting_audit; /* audit waiting for its log index, or NULL */
    struct view_read *view_reads[VIEW_KINDS][LIMIT_VIEW_READS]; /* running view reads */
    unsigned view_read_counts[VIEW_KINDS];
    unsigned pool_jobs; /* jobs running in the pool, including audits */
    bool is_fenced;     /* see core_set_fenced */
    bool is_abandoned;
    bool failed; /* core_fail has stored a fatal error in `failure` */
    struct error failure;
};

/* Records a fatal error in code that cannot return one. The next event function returns it. Only
 * the first error is kept. */
void core_fail(struct core *core, const struct error *error);
/* Returns `ok`, unless core_fail has recorded an error. In that case, returns false with that
 * error. */
[[nodiscard]] bool core_checked(struct core *core, bool ok, struct error *error);
/* Converts a snapshot descriptor from the replica's format to the manifest's. */
void core_snapshot_of(const struct replica_snapshot *from, struct snapshot *to);
/* Resets digest tracking for a new state: discards the recorded digests and loads the state's
 * lineage. */
void core_begin_digests(struct core *core);
/* Stops applying, reading and proposing until the state is replaced. Safe to call from
 * callbacks, because it does not itself fail the pending proposals and reads. */
void core_halt(struct core *core);
/* Fails all pending proposals and reads. Called at the end of each iteration while halted. */
void core_fail_pending(struct core *core);

#endif
