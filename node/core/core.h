/*
 * core.h - a complete node without an event loop, sockets or threads.
 *
 * The core connects the data directory, log, state, replica, ledger, proposer and clock.
 * node/node_env.c runs it on libuv, and tests/sim runs a cluster of cores with simulated time,
 * network and disks. Only the core decides what a node may send and what it must persist.
 *
 * The core reaches the outside world through struct core_env (clocks, network, log writer and
 * thread pool), storage/file.h (files) and storage/state_store.h (the state database).
 *
 * The core's "owner" is the code that runs it. The owner calls core_open to load the data from
 * disk, and core_start to start the replica. It then calls an event function, such as core_receive,
 * for each event. Finally it calls core_close.
 *
 * A command enters through core_propose. core_end_iteration submits all waiting commands as one
 * entry, which goes to env.write_log and env.send. Once a majority has stored the entry, it is
 * applied, and the code that proposed the command gets the result.
 *
 * A linearizable read enters through core_read. core_end_iteration starts a ReadIndex round. Once
 * the round has confirmed an index and that index is applied, core_end_iteration answers the read.
 *
 * An event function returns false after a fatal error, such as a failed disk, a broken libraft
 * contract or a state that cannot be written. The process must then exit with the error's message,
 * and nothing more is acknowledged. All functions run on the event loop. Times are in milliseconds.
 *
 * "Raft rule N" refers to the numbered rules in docs/internals/replication.md.
 */
#ifndef NODE_CORE_CORE_H
#define NODE_CORE_CORE_H

#include "applier.h"
#include "core/membership/contacts.h"
#include "core/repair/damage.h"
#include "core/repair/digest_audit.h"
#include "core/repair/log_tail.h"
#include "core/snapshot/backups.h"
#include "core/snapshot/fetching.h"
#include "core/snapshot/log_holds.h"
#include "core/snapshot/snapshots.h"
#include "digests.h"
#include "disk_watch.h"
#include "fitness.h"
#include "proposer.h"
#include "raft/replica.h"
#include "reads.h"
#include "state_audit.h"
#include "storage/data_directory.h"
#include "storage/file.h"
#include "storage/log_store.h"
#include "storage/state_store.h"
#include "view_reads.h"

struct core_env {
    void *context;

    /* Returns a time that never decreases. */
    uint64_t (*monotonic_ms)(void *context);
    /* Returns Unix time, which may jump in either direction. */
    int64_t (*wall_ms)(void *context);
    /* Returns the microseconds spent in the current event-loop iteration. */
    uint64_t (*iteration_us)(void *context);

    /* Queues a message for a peer, or drops it. The message is valid only during the call. */
    void (*send)(void *context, uint64_t peer_id, const struct peer_message *message);

    /* Like `send`, for checkpoint parts and the requests for them. Parts can be large, so they use
     * a separate connection and do not delay other messages. The owner may limit their rate. */
    void (*send_bulk)(void *context, uint64_t peer_id, const struct peer_message *message);

    /* Returns how many requests for parts the peer accepts at once. 0 means one. */
    uint32_t (*checkpoint_window)(void *context, uint64_t peer_id);

    /* Queues entries for the log writer, like `write_log` of struct replica_env. The owner calls
     * core_log_written when they are durable. Returns false if the queue is full. */
    bool (*write_log)(void *context, uint64_t generation, uint64_t first_index,
                      struct entry *const *entries, size_t count, struct error *error);

    /* Returns true if the owner has more urgent work than applying this committed entry. The core
     * then asks again in the next iteration. Not called while reads are waiting. May be NULL. */
    bool (*applies_later)(void *context, uint64_t index);

    /* Returns true while the owner is prefetching records that this committed entry needs. The core
     * then asks again in the next iteration. May be NULL. */
    bool (*prefetches)(void *context, const struct entry *entry);

    /* Opens the state database at `path`. May be called from core_open or from the thread pool.
     * Returns false and sets `error` on failure.
     *
     * For a state received from another node, *is_foreign is set if the disk works but this
     * release cannot open the data. For the node's own state, `is_foreign` is NULL and the error
     * includes advice for the operator. */
    bool (*open_state)(void *context, const char *path, struct state_store *state, bool *is_foreign,
                       struct error *error);

    /* Verifies the checksums of a closed state's files. Called in the thread pool. Fails with
     * ERROR_DAMAGED if it finds damage, or with another kind if it cannot complete the check. May
     * be NULL. */
    bool (*check_state)(void *context, const char *path, struct error *error);

    /* Runs work->run in the thread pool, and then work->done on the event loop. Several jobs may
     * run at once. Returns false if the job cannot be started. */
    bool (*run_in_pool)(void *context, struct pool_work *work, struct error *error);

    /* Called when core_role, core_term or core_leader_id has changed, before any proposal fails
     * because of the change. Must not call into the core. */
    void (*role_changed)(void *context);

    /* Logs a warning for the operator, for example about a torn log batch or an aborted snapshot
     * transfer. */
    void (*warn)(void *context, const char *what, const char *message);

    /* Called after core_abandon, when the core's last job in the thread pool has finished. */
    void (*jobs_finished)(void *context);
};

struct core_config {
    uint64_t id;
    /* This node's peer address, used if the stored member list has none. If NULL, the stored list
     * must have one. */
    const char *address;
    /* The cluster's initial members, valid until core_close. Empty for a node that joins a cluster
     * or already has a data directory. */
    const struct replica_member *members;
    size_t member_count;
    uint64_t cluster_id;          /* 0 to derive it from `members` or read it from the directory */
    uint32_t election_timeout_ms; /* 0 for the default, as in struct replica_config */
    uint32_t heartbeat_ms;
    const char *data; /* the data directory */
    const struct file_system *files;
    uint64_t log_segment_bytes;           /* 0 means LOG_SEGMENT_BYTES */
    uint64_t new_incarnation;             /* random and nonzero; used if the directory is new */
    uint32_t seed;                        /* random seed for election timeouts (Raft rule 1) */
    struct replica_limits replica_limits; /* 0 selects the defaults */
    struct proposer_limits proposer_limits;
    size_t waiting_read_bytes; /* 0 selects the default */

    /* Snapshot settings. 0 selects the default in base/limits.h. A checkpoint is the set of state
     * files that a snapshot or backup sends. */
    uint64_t snapshot_log_entries;
    uint64_t snapshot_log_bytes;
    /* Snapshots pause while a peer is fetching a checkpoint, until the log reaches this size. 0
     * means HELD_LOG_BYTES. */
    uint64_t held_log_bytes;
    /* How long to wait for a part of a checkpoint before requesting it again. */
    uint64_t checkpoint_ask_ms;
    /* How long a checkpoint is kept after the last request for it. */
    uint64_t checkpoint_kept_ms;
    /* How long the files of an aborted fetch are kept. */
    uint64_t staging_kept_ms;

    uint64_t state_open_bytes;   /* free disk space that open_state needs, or 0 */
    uint64_t disk_reserve_bytes; /* see disk_watch.h; 0 for no reserve */
    /* Once an entry has touched this many order lines, its remaining commands are deferred. 0 means
     * LIMIT_ENTRY_LINES. Must be equal on all nodes. */
    uint32_t entry_lines;
    /* An entry with more order lines than this is applied in the thread pool. 0 means
     * LIMIT_LIGHT_LINES. */
    uint32_t light_lines;
    uint64_t digest_interval; /* 0 means DIGEST_INTERVAL_ENTRIES; must be equal on all nodes */

    uint64_t accepted_loss_term; /* value of --accept-log-loss, or 0 */
    /* For a recovery: core_open succeeds even if the log is damaged, missing or behind the state.
     * core_log then returns NULL, and the core cannot be started. */
    bool opens_without_log;

    uint16_t ledger_version_known; /* 0 means LEDGER_VERSION; upgrade tests set other values */
};

/* Its members are in core_private.h, which only node/core and the tests include. */
struct core;

struct core *core_new(void);
/* The core must be closed, or never have been opened. */
void core_free(struct core *core);

/* Initializes `core` and opens the data on disk. The steps are ordered so that a node that refuses
 * to start has changed nothing. On failure, everything is closed again. */
[[nodiscard]] bool core_open(struct core *core, const struct core_config *config,
                             const struct core_env *env, struct error *error);
/* Computes the cluster id from `config`. The id can be given in config->cluster_id, or derived
 * from config->members. Stores 0 if neither is set. Returns false if both are set and they
 * disagree. */
[[nodiscard]] bool core_configured_cluster_id(const struct core_config *config,
                                              uint64_t *cluster_id, struct error *error);
/* Starts the replica. From now on, any callback of struct core_env may be called. */
[[nodiscard]] bool core_start(struct core *core, struct error *error);
/* Fails all pending proposals and reads, and stops the core from starting new work. core_close
 * calls this too. */
void core_abandon(struct core *core);
/* Updates disk_reserve_bytes, snapshot_log_entries, snapshot_log_bytes and held_log_bytes from
 * `config`. */
void core_reconfigure(struct core *core, const struct core_config *config);
/* Fails all pending proposals and closes the core. No job of the core may be running in the pool.
 * May be called right after core_open. Returns false if a fatal error was recorded, or if the state
 * could not be flushed (the log still has the changes). The core is closed in either case. */
[[nodiscard]] bool core_close(struct core *core, struct error *error);

/* ---- events ---- */

/* Handles a message from a peer, received on either connection. `peer_id` comes from the
 * connection's handshake (Raft rule 15). Takes ownership of the message's contents. */
[[nodiscard]] bool core_receive(struct core *core, uint64_t peer_id, struct peer_message *message,
                                struct error *error);
/* Returns true if the peer may take part with this incarnation (Raft rule 0). Otherwise sets
 * `why`. */
[[nodiscard]] bool core_admits(const struct core *core, uint64_t peer_id, uint64_t incarnation,
                               struct error *why);
/* Returns false if the peer's messages must be ignored. core_admits may admit a peer before this
 * node knows the peer's registration. If the registration then names a different incarnation,
 * the peer is ignored from that point on. */
bool core_accepts_messages(struct core *core, uint64_t peer_id);
/* Returns a log index at or before which node `id` was permanently removed, or 0 if it was not. */
uint64_t core_removed_at(const struct core *core, uint64_t id);
/* Records that a peer has refused this node because this node was removed from the cluster. */
void core_report_removed(struct core *core, uint64_t removed_index);
/* Fences or unfences the core. A fenced core fails all pending proposals and proposes nothing, not
 * even the empty entries that expire holds. Cutting a node off from its peers would not be enough,
 * because a sole voter can lead without them. May be called any time after core_open. */
void core_set_fenced(struct core *core, bool is_fenced);
/* Records a new connection to a peer, and the incarnation from its hello message. */
void core_peer_connected(struct core *core, uint64_t peer_id, uint64_t incarnation);
/* Reports that the log writer has made the entries up to `last_index` durable. See write_log. */
[[nodiscard]] bool core_log_written(struct core *core, uint64_t generation, uint64_t last_index,
                                    struct error *error);
/* Does periodic background work: registers incarnations, requests an empty entry when the ledger
 * has work due, takes and fetches snapshots, and checks the disk. Call it every CORE_UPKEEP_MS. */
[[nodiscard]] bool core_upkeep(struct core *core, struct error *error);

#define CORE_UPKEEP_MS 50

/* ---- the end of each event-loop iteration ---- */

/* Finishes an event-loop iteration. Runs Raft's timers, answers ready reads for up to
 * LOOP_ANSWER_BUDGET_MS, and submits waiting commands, in that order. Call it after the iteration's
 * events: a node that was busy must process its peers' messages before it decides that they have
 * timed out. */
[[nodiscard]] bool core_end_iteration(struct core *core, struct error *error);
/* Returns the monotonic time by which the next iteration must run. The time may already have
 * passed. */
uint64_t core_next_ms(const struct core *core);

/* ---- for RPC handlers ---- */

/* Starts a membership change on the leader, like replica_change_members (raft/replica.h). Also
 * refuses a change that would break the rules for node ids in members.c. `why` explains a refusal
 * to the operator. */
[[nodiscard]] bool core_change_members(struct core *core, const struct replica_change *change,
                                       bool *accepted, struct error *why, struct error *error);

/* Transfers leadership, like replica_transfer_leadership. If `to` is 0, chooses the best reachable
 * voter, if there is one. Refuses a target that reports that it is unfit, or that has wrong records
 * while a sound voter could lead. */
[[nodiscard]] bool core_transfer_leadership(struct core *core, uint64_t to, bool *accepted,
                                            struct error *why, struct error *error);

/* Returns false and sets `why` if the target of core_transfer_leadership has reported low disk
 * space. Call it for a transfer that an operator requests. A leader that must step down because
 * it cannot continue transfers leadership without this check. */
[[nodiscard]] bool core_successor_has_space(const struct core *core, uint64_t to,
                                            struct error *why);

bool core_leads(const struct core *core);
/* Returns true if the state is damaged and unusable. Nothing is applied or read until the state is
 * replaced. If the state could not be opened, applier.state.ops and applier.ledger are NULL. */
bool core_is_halted(const struct core *core);
/* Returns true unless the state is halted or catching up after a repair. A node without a usable
 * state accepts no reads or commands. */
bool core_has_usable_state(const struct core *core);
uint64_t core_applied_index(const struct core *core);
/* Returns true if this node is the leader or knows the leader, as a linearizable read requires. */
bool core_knows_leader(const struct core *core);
/* Returns true if this node has recently received a message from its leader. */
bool core_has_leader_contact(const struct core *core);
/* Returns true if this node is the leader and has applied all entries committed in earlier terms.
 * Until then, its state may be out of date. */
bool core_is_caught_up_leader(const struct core *core);
/* Returns true if the node can answer commands and linearizable reads without extra delay. A leader
 * is ready once it has applied all entries of earlier terms and knows the time. A follower is ready
 * while it is in contact with a ready leader. After all nodes have crashed, becoming ready takes
 * longer than the election, because entries must be applied again. */
bool core_can_serve(const struct core *core);
/* Returns true if this node is a leader that accepts new commands and executes those that it has.
 */
bool core_executes_commands(const struct core *core);
/* Returns true if so much of the log is unapplied that a linearizable read would wait a long
 * time. */
bool core_is_behind(const struct core *core);
/* Returns true if the log or the state is stalled. */
bool core_is_stalled(const struct core *core);
/* Computes the age of the applied state (raft/replica.h). Returns false if the age is unknown. */
bool core_state_age(const struct core *core, uint64_t *age_ms);
/* Queues a proposal (proposer.h). Returns false if this node is not the leader, it is fenced, its
 * state is unusable or the queue is full. While the disk is low (disk_watch.h), only commands that
 * revoke access or change settings are accepted. */
bool core_propose(struct core *core, struct proposal *proposal);
/* Queues a read (reads.h). Returns false if the state is unusable or the queue is full. A
 * linearizable read is also refused if no leader is known. */
bool core_read(struct core *core, struct state_read *read);

/* Returns a view of the current members, for checking which are reachable. The view points into
 * `members`, which must hold LIMIT_NODES elements. */
struct contacts_view core_contacts_view(const struct core *core, struct replica_member *members);

/* ---- time and jobs ---- */

uint64_t core_now_ms(const struct core *core);
/* Returns the approximate ledger time, or 0 if no leader has announced it yet. */
int64_t core_ledger_now_ms(const struct core *core);
/* Returns true if the core has neither failed nor been abandoned. */
bool core_is_working(const struct core *core);
/* Starts a job in the thread pool and counts it, so that the core is not closed while it runs. The
 * job's `done` callback must call core_work_ended as its last action. */
[[nodiscard]] bool core_work_start(struct core *core, struct pool_work *work, struct error *error);
void core_work_ended(struct core *core);

/* ---- status ---- */

const struct core_config *core_config(const struct core *core);
uint64_t core_node_id(const struct core *core);
uint64_t core_cluster_id(const struct core *core);
/* Returns this node's peer address. */
const char *core_address(const struct core *core);
enum replica_state core_role(const struct core *core);
uint64_t core_term(const struct core *core);
uint64_t core_leader_id(const struct core *core);
/* Returns how often this node has resigned as the leader, or stepped down for its state. */
uint64_t core_step_downs(const struct core *core);
/* Returns a log index at or before which this node was removed, or 0. Updated by core_upkeep. */
uint64_t core_removed_index(const struct core *core);
/* Also returns true for a removal that a peer has reported since the last core_upkeep. */
bool core_may_be_removed(const struct core *core);
bool core_is_fenced(const struct core *core);
bool core_is_abandoned(const struct core *core);
bool core_has_jobs(const struct core *core);
/* Returns the fatal error that the next event function will return, or NULL. */
const struct error *core_failure(const struct core *core);
/* Returns true if the leader may not raise the ledger version by itself. */
bool core_raise_needs_operator(const struct core *core);
int64_t core_wall_ms(const struct core *core);
const struct contacts *core_contacts(const struct core *core);
const struct damages *core_damages(const struct core *core);
const struct digest_audits *core_digest_audits(const struct core *core);
const struct log_tail_watch *core_log_tail(const struct core *core);
/* Returns what core_open has loaded. Valid until core_start. */
const struct startup_load *core_startup_load(const struct core *core);

/* ---- the applied state (applier.h) ---- */

const struct applier *core_applier(const struct core *core);
const struct ledger_facts *core_facts(const struct core *core);
unsigned core_ledger_version(const struct core *core);
const struct ledger_timeline *core_timeline(const struct core *core);
/* Returns a number that changes when the state is replaced. */
uint64_t core_state_generation(const struct core *core);
/* These two must not be used while applier_is_busy returns true. */
struct ledger *core_ledger(const struct core *core);
const struct state_store *core_state_store(const struct core *core);
/* These call the functions of the same name in applier.h. */
struct ledger *core_readable_ledger(struct core *core, struct error *error);
void core_begin_attempt(struct core *core, struct state_attempt *attempt);
bool core_end_attempt(struct core *core, const struct state_attempt *attempt);

/* ---- parts with interfaces of their own ---- */

struct data_directory *core_directory(const struct core *core);
struct log_store *core_log(const struct core *core);
struct replica *core_replica(const struct core *core);
struct proposer *core_proposer(const struct core *core);
struct reads *core_reads(const struct core *core);
struct snapshots *core_snapshots(const struct core *core);
struct backups *core_backups(const struct core *core);
struct fetching *core_fetching(const struct core *core);
struct disk_watch *core_disk_watch(const struct core *core);
struct digests *core_digests(const struct core *core);

#endif
