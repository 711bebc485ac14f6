/*
 * replica.h - one member of a Raft cluster. A replica wraps libraft's I/O-free core (raft_step) and
 * enforces the rules that make the core safe to use.
 *
 * The replica does not access a clock, a disk, a socket or the ledger. The code that embeds it,
 * called its owner, provides these through struct replica_env. The simulator and a real node
 * therefore run the same code.
 *
 * Terms: the "state" is the owner's state machine, except in enum replica_state and state_changed,
 * which mean follower, candidate or leader. A "checkpoint" is a copy of the state's files that
 * another node can fetch. A "configuration" is the list of members, stored in an ENTRY_CHANGE.
 *
 * Usage: the owner calls replica_receive, replica_log_written and replica_tick as events occur, and
 * replica_submit to propose an entry. Each call runs to completion and may invoke any callback in
 * struct replica_env. Callbacks must not call back into the replica. `now_ms` is a monotonic clock
 * and must never decrease (rule 1).
 *
 * Ownership: the replica copies its env and config. Entries are reference-counted (raft/entry.h).
 *
 * Threads: all calls must come from one thread.
 *
 * Errors: if a call fails with `error`, the replica is permanently broken. Either the disk or
 * libraft failed, or a contract of libraft was about to be violated. The process must stop and
 * report the error (rule 2). A failed disk operation is never retried.
 *
 * Sources: Ongaro, Consensus: Bridging Theory and Practice (2014), cited as "the dissertation", and
 * libraft 0.22.1. The numbered rules are in docs/internals/replication.md.
 */
#ifndef RAFT_REPLICA_H
#define RAFT_REPLICA_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "raft/entry.h"
#include "raft/message.h"

struct replica;

enum replica_state { REPLICA_FOLLOWER = 1, REPLICA_CANDIDATE = 2, REPLICA_LEADER = 3 };
/* A standby receives the log, but does not count toward a majority. */
enum replica_role { REPLICA_VOTER = 1, REPLICA_STANDBY = 2 };

struct replica_member {
    uint64_t id;
    enum replica_role role;
    const char *address; /* peer address, host:port */
};

/* Snapshot metadata: the log position that a state has reached, and the configuration in effect at
 * that position. */
struct replica_snapshot {
    uint64_t index;               /* 0 if there is no snapshot */
    uint64_t term;                /* term of the entry at `index` */
    uint64_t configuration_index; /* index of the last ENTRY_CHANGE up to `index` */
    struct bytes configuration;   /* data of that ENTRY_CHANGE */
};

/* The result of the `apply` callback. */
enum replica_apply {
    REPLICA_APPLY_FAILED, /* `error` is set, and the process must stop */
    REPLICA_APPLIED,
    REPLICA_APPLYING,    /* running in the background; later entries wait for replica_applied */
    REPLICA_APPLY_LATER, /* not applied; offer the entry again in the next loop iteration */
};

/* The callbacks through which a replica reaches its owner. Each one receives `context`. */
struct replica_env {
    void *context;

    /* Stores the term and vote atomically, and syncs them before it returns (rule 3). */
    bool (*store_hard_state)(void *context, uint64_t term, uint64_t voted_for, struct error *error);

    /* Queues a log write, which truncates the log at first_index and then appends the entries. The
     * entries have consecutive indexes from first_index. Writes must complete in the order of the
     * calls. When a write is synced, the owner calls replica_log_written with the same
     * `generation`. The generation changes with each truncation, so that the replica can recognize
     * outdated writes. The owner takes its own references to the entries. A failed write must stop
     * the process. */
    void (*write_log)(void *context, uint64_t generation, uint64_t first_index,
                      struct entry *const *entries, size_t count);

    /*
     * Reads durable entries that are no longer cached in memory, starting at first_index. Reads at
     * most max_count entries and max_bytes, but always at least one entry, even if it exceeds
     * max_bytes. Returns the number of entries, and the replica owns a reference to each.
     *
     * Returns 0 and sets `error` on failure, which stops the process. The exception is
     * ERROR_DAMAGED for entries that are read for a follower. In that case the owner will trim the
     * damaged entries, and the follower then receives a snapshot.
     */
    size_t (*read_log)(void *context, uint64_t first_index, size_t max_count, size_t max_bytes,
                       struct entry **entries, struct error *error);

    /* Queues a message to a peer. The message may be dropped, since Raft tolerates loss. The
     * message and its entries are valid only during the call. */
    void (*send)(void *context, uint64_t peer_id, const struct peer_message *message);

    /*
     * Applies an entry that is committed and locally durable. Entries arrive in log order, and each
     * index is applied once per run of the replica (rule 9). The owner acts only on ENTRY_COMMAND
     * entries, which include its barriers (see make_barrier). The other types are passed so that
     * the applied index has no gaps.
     *
     * An entry is the owner's own proposal if it has the index that replica_submit returned and the
     * term in which it was submitted.
     */
    enum replica_apply (*apply)(void *context, struct entry *entry, struct error *error);

    /* Called when the replica has become the leader of `term`. Writes to `out` the data of the
     * barrier, an ENTRY_COMMAND that changes nothing and that the leader submits first (rule
     * 10). */
    void (*make_barrier)(void *context, uint64_t term, struct buffer *out);

    /* Called after each change of state, term or leader, before any message that depends on the
     * change is sent. leader_id is 0 if the leader is unknown. If the replica is no longer the
     * leader, the outcome of its unapplied proposals is unknown. */
    void (*state_changed)(void *context, enum replica_state state, uint64_t term,
                          uint64_t leader_id);

    /* Called when a read round (see replica_read_join) is confirmed. The reads that joined the
     * round may be answered once `index` is applied. Each round ends with exactly one call of
     * read_confirmed or read_failed. */
    void (*read_confirmed)(void *context, uint64_t round, uint64_t index);
    /* Called, after state_changed, when a read round fails because the leader or the term has
     * changed. */
    void (*read_failed)(void *context, uint64_t round);

    /* Snapshots (rule 12; see snapshot.c). */

    /* Called on the leader when a peer needs entries that have been trimmed from the log. `index`
     * is the index of the latest snapshot, which may be the one found at startup. Stores in
     * *checkpoint the id of a checkpoint of the state at exactly that index. The peer can fetch the
     * checkpoint from this node. Returns false if there is no such checkpoint yet; the replica asks
     * again soon. */
    bool (*describe_snapshot)(void *context, uint64_t peer_id, uint64_t index,
                              struct hash128 *checkpoint);
    /* Called on a follower when its leader offers a snapshot. The owner cancels any fetch in
     * progress and fetches this checkpoint from the leader. It then calls replica_snapshot_staged
     * on success, or replica_snapshot_fetch_failed on failure. `snapshot` is valid only during the
     * call. */
    void (*fetch_snapshot)(void *context, uint64_t peer_id, const struct replica_snapshot *snapshot,
                           struct hash128 checkpoint);
    /* Asks the owner to replace the state and the log durably with the staged snapshot, and then to
     * call replica_snapshot_installed. `snapshot` stays valid until that call. In the meantime no
     * log write is pending or issued, and no entry is applied. A failure must stop the process. */
    void (*install_snapshot)(void *context, const struct replica_snapshot *snapshot);

    /* Called when the replica detects that its log has lost entries (rule 16). The replica had
     * acknowledged the entries up to `index` to the leader of `term`. `index` is 0 if it is
     * unknown. The owner must store and sync the term. The owner then passes the term as
     * replica_disk.lost_term at each start, until replica_status.lost_term is 0 again.
     * `has_voted` is true if the replica has voted or campaigned without the entries, so that the
     * leader may lack them too. */
    bool (*log_lost)(void *context, uint64_t term, uint64_t index, bool has_voted,
                     struct error *error);

    /* Called before durable entries that are not known to be committed are replaced by the leader's
     * entries, if snapshot_term is 0, or else by its snapshot of that term. They can still be read
     * during the call. May be NULL. */
    void (*discarding)(void *context, uint64_t first_index, uint64_t last_index,
                       uint64_t snapshot_term);
};

/* The limits of a replica. A field that is 0 takes its default from base/limits.h, which also
 * documents each limit. Simulations set smaller limits, because they would rarely reach the
 * defaults. replica_limits_complete asserts the required relations between the limits. */
struct replica_limits {
    size_t tail_entries; /* LIMIT_LOG_TAIL_* */
    size_t tail_bytes;
    size_t unsynced_entries; /* LIMIT_UNSYNCED_* */
    size_t unsynced_bytes;
    size_t inflight_entries; /* LIMIT_INFLIGHT_* */
    size_t inflight_bytes;
    size_t raft_inflight_entries; /* LIMIT_RAFT_INFLIGHT_ENTRIES */
    size_t append_entries;        /* LIMIT_APPEND_* */
    size_t append_bytes;
    size_t append_iteration_bytes;
    size_t apply_iteration_entries; /* LIMIT_APPLY_ITERATION_* */
    size_t apply_iteration_bytes;
    size_t trailing_entries; /* SNAPSHOT_TRAILING_ENTRIES */
};
/* Returns a copy of `given` in which each 0 is replaced by its default. */
struct replica_limits replica_limits_complete(const struct replica_limits *given);

/* The leader repeats a snapshot offer after this many election timeouts without a result. An offer
 * is only a small message. */
#define REPLICA_OFFER_ELECTION_TIMEOUTS 4

struct replica_config {
    uint64_t id;
    const char *address;
    /* The initial members, in any order. They form entry 1 of every log (rule 0). The list is empty
     * for a node that joins an existing cluster. If such a node has no log, it waits to receive one
     * from a leader. */
    const struct replica_member *members;
    size_t member_count;
    uint64_t cluster_id;          /* hash of entry 1; 0 to compute it from `members` */
    uint32_t election_timeout_ms; /* 0 for DEFAULT_ELECTION_TIMEOUT_MS */
    uint32_t heartbeat_ms;        /* 0 for the maximum, a quarter of the election timeout */
    /* A random number that differs in each run. It randomizes election timeouts (rule 1), and keeps
     * read round numbers distinct from those of earlier runs (read_index.c). */
    uint32_t seed;
    struct replica_limits limits;
};

/*
 * The persistent state that the owner found at startup.
 *
 * `entries` lists the whole log in order. It begins at index 1 or, if there is a snapshot, at any
 * index up to snapshot.index + 1. The replica reads only each entry's index, term and type, and the
 * data of ENTRY_CHANGE entries.
 *
 * A node with neither entries nor a snapshot is new. If it has initial members, it writes entry 1
 * itself. Otherwise it has no configuration until a leader contacts it.
 */
struct replica_disk {
    uint64_t term;
    uint64_t voted_for;
    struct replica_snapshot snapshot; /* its bytes are read only during replica_start */
    struct entry *const *entries;
    size_t entry_count;
    uint64_t applied_index; /* last entry that the state machine has applied */
    /* If not 0, entries that this node acknowledged in this term or earlier are lost (rule 16). */
    uint64_t lost_term;
};

/* Appends to `out` the data of entry 1 for these initial members, and stores its hash in
 * *cluster_id (rule 0). Returns false if the members are invalid. */
[[nodiscard]] bool replica_bootstrap_entry(const struct replica_member *members, size_t count,
                                           struct buffer *out, uint64_t *cluster_id,
                                           struct error *error);
/* Returns the id of the cluster whose entry 1 has this data. */
uint64_t replica_cluster_id(struct bytes bootstrap);
/* Copies the address of node `id` from an encoded configuration. Returns false if the configuration
 * is invalid or does not list the node. */
bool replica_address_in(struct bytes configuration, uint64_t id,
                        char address[LIMIT_ADDRESS_BYTES + 1]);

/* Returns the number of members in an encoded configuration, or 0 if it cannot be decoded. */
size_t replica_count_members(struct bytes configuration);

/* Creates a replica, which must then be started. Returns NULL if the config is invalid. */
struct replica *replica_open(const struct replica_config *config, const struct replica_env *env,
                             struct error *error);
/* Validates `disk` and starts the replica from it. A sole voter first stores a new term (rule
 * 11). */
[[nodiscard]] bool replica_start(struct replica *replica, const struct replica_disk *disk,
                                 uint64_t now_ms, struct error *error);
void replica_close(struct replica *replica);

/* Handles a decoded message. peer_id must be the id from the connection's handshake (rule 15).
 * Releases the message's contents with peer_message_free, even on failure. */
[[nodiscard]] bool replica_receive(struct replica *replica, uint64_t peer_id,
                                   struct peer_message *message, uint64_t now_ms,
                                   struct error *error);
/* Reports a new connection to the peer. The replica ignores the peer's replies until it has sent a
 * request over the new connection (rule 5). */
void replica_peer_connected(struct replica *replica, uint64_t peer_id);
/* Reports that the write_log call with this generation is synced up to last_index. */
[[nodiscard]] bool replica_log_written(struct replica *replica, uint64_t generation,
                                       uint64_t last_index, uint64_t now_ms, struct error *error);
/* Reports that the entry for which `apply` returned REPLICA_APPLYING has been applied. */
[[nodiscard]] bool replica_applied(struct replica *replica, uint64_t now_ms, struct error *error);
/*
 * Runs the timers and applies pending entries. Call it once in each event-loop iteration, and no
 * later than replica_next_ms.
 *
 * Each tick renews the budget for applying entries, which all calls share until the next tick. The
 * budget keeps a backlog of entries from delaying the messages of peers.
 */
[[nodiscard]] bool replica_tick(struct replica *replica, uint64_t now_ms, struct error *error);
/* Returns the time at which replica_tick must be called next. */
uint64_t replica_next_ms(const struct replica *replica);

/* Returns true if an entry may be submitted. The replica must be the leader, have submitted the
 * term's barrier, and be below its in-flight limits. It must not be halted or transferring
 * leadership. */
bool replica_can_submit(const struct replica *replica);
/* Submits an ENTRY_COMMAND and takes over the caller's reference to it. Stores in *index the index
 * that the entry will have if it commits. Requires replica_can_submit. */
[[nodiscard]] bool replica_submit(struct replica *replica, struct entry *entry, uint64_t now_ms,
                                  uint64_t *index, struct error *error);

/*
 * Begins a linearizable read, which does not write to the log (read_index.c). Works on the leader
 * and on a follower that knows its leader. Returns false if no leader is known.
 *
 * The read joins the next read round, whose number is stored in *round. Any number of reads may
 * share a round. replica_tick sends the round once the previous round has ended. The round ends
 * with the read_confirmed or read_failed callback.
 */
bool replica_read_join(struct replica *replica, uint64_t *round);

/* Stores in *age_ms an upper bound on the age of the applied state: the state includes every entry
 * that was committed at least that long ago. freshness.c explains the computation. Returns false if
 * the age is unknown because no leader has been confirmed since startup. */
bool replica_state_age(const struct replica *replica, uint64_t now_ms, uint64_t *age_ms);

/* ---- snapshots (rule 12) ---- */

/* Returns true if a snapshot may be taken, which means that replica_snapshot_at accepts the current
 * applied index and later ones. The result then stays true until replica_snapshot_taken is called
 * or a snapshot install begins. */
bool replica_can_snapshot(const struct replica *replica);
/* Fills in the snapshot metadata for a state that has applied the entries up to `index`. The index
 * must be above that of the last snapshot, and at most the applied index. The configuration bytes
 * stay valid until replica_snapshot_taken. Returns false if the log cannot be read, in which case
 * the process must stop. */
[[nodiscard]] bool replica_snapshot_at(struct replica *replica, uint64_t index,
                                       struct replica_snapshot *snapshot, struct error *error);
/* Reports that the snapshot from replica_snapshot_at is stored durably. The entries up to the
 * snapshot are then obsolete, except for the last limits.trailing_entries, which are kept for slow
 * followers. With `keeps_log`, all entries are kept. Stores in *trim_up_to the last index that may
 * be removed from the log on disk, or 0 if there is none. */
[[nodiscard]] bool replica_snapshot_taken(struct replica *replica,
                                          const struct replica_snapshot *snapshot, bool keeps_log,
                                          uint64_t now_ms, uint64_t *trim_up_to,
                                          struct error *error);

/*
 * Reports that the checkpoint from the last fetch_snapshot callback is complete, verified and
 * synced. No entry may be in the REPLICA_APPLYING state.
 *
 * If *wanted is set to false, the snapshot is no longer needed and the owner must discard it.
 * Otherwise the install_snapshot callback follows as soon as no log write is pending.
 */
[[nodiscard]] bool replica_snapshot_staged(struct replica *replica, uint64_t now_ms, bool *wanted,
                                           struct error *error);
/* Reports that the checkpoint could not be fetched. The next offer starts a new fetch, even if it
 * is for the same snapshot. */
void replica_snapshot_fetch_failed(struct replica *replica);
/* Reports that the install_snapshot callback has finished. The state is at the snapshot's index,
 * and the log is empty and continues from there. */
[[nodiscard]] bool replica_snapshot_installed(struct replica *replica, uint64_t now_ms,
                                              struct error *error);

/* Reports that this node's data directory was replaced by an older copy (rule 16). The evidence
 * comes from a peer, which remembers that this node had reached `term`. The replica calls
 * env.log_lost with index 0, and stops voting and campaigning.
 *
 * The replica ignores the report if its log has already caught up. The log counts as caught up if
 * it has an entry of a term after `term`, and that entry arrived before the replica first voted or
 * campaigned in this run. */
[[nodiscard]] bool replica_note_reverted(struct replica *replica, uint64_t peer_id, uint64_t term,
                                         uint64_t now_ms, struct error *error);

/* The operator's overrides of rule 16. Both give up the lost entries that no reachable node has.
 * After replica_accept_loss, the replica votes and campaigns again. After replica_vote_only_for, it
 * still abstains, except toward candidates whose log ends at this entry; index 0 withdraws that. */
void replica_accept_loss(struct replica *replica);
void replica_vote_only_for(struct replica *replica, uint64_t last_index, uint64_t last_term);

/* ---- damaged state (halt.c) ---- */

/* A halted replica campaigns only after this many election timeouts without a leader. */
#define REPLICA_HALTED_ELECTION_TIMEOUTS 5

/* Stops applying entries until replica_resume is called or a snapshot is installed. The replica
 * continues to write and acknowledge entries. As leader, it submits only its barrier. If `may_vote`
 * is false, it neither votes nor campaigns. May be called before replica_start, and from a
 * replica_env callback. */
void replica_halt(struct replica *replica, bool may_vote);

/* Describes a copy of another member's state, offered as a replacement for a damaged state. */
struct replica_copy {
    uint64_t index;       /* last entry that the copy has applied */
    uint64_t term;        /* term of that entry */
    uint64_t sender_term; /* the sending member's term when it made the offer */
};
enum replica_fit {
    REPLICA_COPY_FITS,
    REPLICA_COPY_IS_AHEAD, /* the copy may fit once the log has caught up */
    REPLICA_COPY_UNUSABLE, /* the copy predates the snapshot, or conflicts with the log */
};
/* Checks whether the replica can resume applying its log on top of this copy, and stores the result
 * in *fit. A copy that fits remains usable until the next snapshot. Returns false if the log cannot
 * be read. */
[[nodiscard]] bool replica_check_copy(struct replica *replica, const struct replica_copy *copy,
                                      enum replica_fit *fit, struct error *error);
/* Ends a halt after the owner has replaced its state with a copy that fits. Applying resumes after
 * copy->index, which may be below the previous applied index. The log, term, vote and configuration
 * do not change. */
[[nodiscard]] bool replica_resume(struct replica *replica, const struct replica_copy *copy,
                                  uint64_t now_ms, struct error *error);
/* Like replica_transfer_leadership, but for a leader that might be unable to apply its log, such as
 * a halted one. Waits only until the target's log matches the leader's. The outcome of unapplied
 * proposals is then unknown. */
[[nodiscard]] bool replica_abdicate(struct replica *replica, uint64_t to, uint64_t now_ms,
                                    bool *accepted, struct error *why, struct error *error);
/* Marks the entries up to `up_to` as damaged on disk. A snapshot at a higher index then trims them,
 * instead of keeping them for slow followers. 0 clears the mark. */
void replica_discard_entries(struct replica *replica, uint64_t up_to);

/* ---- stalled disks (rule 17; see stall.c) ---- */

/* The stall timeout is this or the election timeout, whichever is longer. */
#define REPLICA_STALL_MS 1000
/* A log or a state counts as stalled after this many stall timeouts, so that a cluster of slow
 * disks stays healthy. */
#define REPLICA_STALLED_TIMEOUTS 3
/* For this long after it has resigned, a replica delays its campaigns like a halted one. */
#define REPLICA_RESIGNED_MS 60000

uint64_t replica_stall_timeout_ms(const struct replica *replica);
/* Returns how long the log has made no progress on a pending write, or 0 if that is less than three
 * stall timeouts. */
uint64_t replica_stalled_ms(const struct replica *replica);
/* Returns how often this replica has given up leadership because of its disk. */
uint64_t replica_resignations(const struct replica *replica);
/* Returns the duration of the last log write, or the age of the pending one if that is longer. */
uint64_t replica_write_ms(const struct replica *replica);

/* What the owner has concluded from the other members' reports. */
struct replica_fitness {
    bool is_state_stalled;
    /* Another voter would serve sooner, because this replica has many entries to apply. It stays
     * fit, but campaigns last. */
    bool has_backlog;
    /* The other voters that are connected and fit are a majority of all voters. */
    bool has_fit_quorum;
    uint64_t quorum_write_ms; /* the highest replica_write_ms of the fastest such majority */
};
void replica_set_fitness(struct replica *replica, const struct replica_fitness *fitness);
/* A replica that is not PEER_FIT refuses a leadership transfer, and campaigns last or never. */
enum peer_condition replica_condition(const struct replica *replica);

/* ---- membership ---- */

/* A membership change affects one node, and only one change can be in progress at a time. */
enum replica_change_kind {
    REPLICA_ADD_STANDBY = 1, /* adds `id` at `address` as a non-voting member */
    REPLICA_PROMOTE = 2,     /* makes `id`, a standby that has caught up, a voter */
    REPLICA_REMOVE = 3,      /* removes `id`, which must not be the leader */
};
struct replica_change {
    enum replica_change_kind kind;
    uint64_t id;
    const char *address;
};
/*
 * Submits a membership change. If the change is refused, sets *accepted to false, stores the reason
 * in `why` and changes nothing.
 *
 * An accepted change takes effect on each node as soon as it is in that node's log. It can still be
 * rolled back if the leader changes before it commits. replica_members returns the current result.
 */
[[nodiscard]] bool replica_change_members(struct replica *replica,
                                          const struct replica_change *change, uint64_t now_ms,
                                          bool *accepted, struct error *why, struct error *error);

/*
 * Transfers leadership to the voter `to` (rule 13). If `to` is 0, the voter with the highest match
 * index is chosen. If the transfer is refused, sets *accepted to false, stores the reason in `why`
 * and changes nothing.
 *
 * Otherwise the leader stops accepting new entries, waits until all entries are applied and the
 * target has them, and then tells the target to start an election. The state_changed callback
 * reports the outcome. If the transfer takes more than a few election timeouts, it is abandoned and
 * this replica remains the leader.
 */
[[nodiscard]] bool replica_transfer_leadership(struct replica *replica, uint64_t to,
                                               uint64_t now_ms, bool *accepted, struct error *why,
                                               struct error *error);

struct replica_status {
    enum replica_state state;
    uint64_t term;
    uint64_t leader_id;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t last_index;
    uint64_t durable_index;
    /* Index of the last snapshot, or the applied index at startup if that is higher; 0 if neither
     * exists. */
    uint64_t snapshot_index;
    uint64_t snapshot_term;    /* term of the entry at snapshot_index */
    uint64_t first_index;      /* first index in the log */
    bool installing;           /* a snapshot from another node is being installed */
    uint64_t transferring_to;  /* target of a leadership transfer; 0 if there is none */
    uint64_t refused_count;    /* malformed messages received */
    uint64_t tail_first_index; /* entries below this index are read from disk */
    /* If not 0, the log has lost entries of this term or earlier. The replica neither votes nor
     * campaigns until it has an entry of a later term (rule 16). */
    uint64_t lost_term;
    /* Counters of how often a limit was reached. */
    uint64_t evicted_count; /* entries evicted from the in-memory tail */
    /* Appends whose entries were dropped because too many writes were pending. */
    uint64_t dropped_count;
    uint64_t split_count; /* appends that were sent in several frames */
    uint64_t cut_count;   /* appends that were cut short by append_iteration_bytes */
    /* True on a leader that has applied its barrier, and may therefore answer reads and
     * commands. */
    bool barrier_applied;
};
void replica_status_get(const struct replica *replica, struct replica_status *status);
/* Returns the highest index that the member is known to have, or 0 if this replica is not the
 * leader. */
uint64_t replica_match_index(const struct replica *replica, uint64_t member_id);
/* Copies up to `capacity` members of the latest configuration, which is in effect even if it is not
 * committed. Returns the total number of members, which is 0 on a joining node that has no
 * configuration yet. The addresses are valid until the next call into the replica. */
size_t replica_members(const struct replica *replica, struct replica_member *members,
                       size_t capacity);
/* Returns a counter that changes whenever the latest configuration may have changed. */
uint64_t replica_members_version(const struct replica *replica);
/* Returns the log index of the latest configuration, or 0 if there is none. */
uint64_t replica_members_index(const struct replica *replica);
/* Returns the log index of the latest committed configuration, or 0 if there is none. */
uint64_t replica_committed_members_index(const struct replica *replica);
/* Returns true if the latest committed configuration lists the node. */
bool replica_is_committed_member(const struct replica *replica, uint64_t id);

#endif
