/*
 * replica_internal.h - the private state and functions of a replica, which these files implement:
 *
 *   replica.c     the public entry points, and the work that ends each call
 *   start.c       opening, validation of the state on disk, and startup (rules 0 and 11)
 *   receive.c     filters incoming messages and passes them to libraft
 *   feed.c        passes ("feeds") one event to raft_step and processes the resulting update
 *   send.c        converts libraft's outgoing messages and attaches their entries
 *   vote.c        voting workarounds for standbys and sole voters (rule 11)
 *   membership.c  membership changes (rule 11)
 *   snapshot.c    taking, sending and installing snapshots (rule 12)
 *   transfer.c    leadership transfer (rule 13)
 *   halt.c        operation while the state machine is damaged
 *   lost_log.c    operation after acknowledged entries were lost (rule 16)
 *   stall.c       operation while the disk is stalled or slow (rule 17)
 *   read_index.c  linearizable reads
 *   freshness.c   the age of the applied state, for stale reads
 *   apply.c       passes committed, durable entries to the state machine (rule 9)
 *   limits.c      default limits
 *
 * The "owner" is the code that embeds the replica (see raft/replica.h). The rule numbers refer to
 * docs/internals/replication.md. Unit tests also include this header to inspect a replica.
 */
#ifndef RAFT_REPLICA_INTERNAL_H
#define RAFT_REPLICA_INTERNAL_H

#include <raft.h>

#include "base/limits.h"
#include "raft/replica.h"
#include "sent_range.h"
#include "tail.h"

/* The minimum interval between TIMEOUT events. It prevents a busy loop when libraft's deadline
 * stays in the past (rule 14). */
#define REPLICA_TIMER_GAP_MS 5
/* The maximum size of the entries in a frame, unless it has only one. A follower receives nothing
 * else meanwhile, so a slow link must carry a frame within the election timeout (rule 14). */
#define REPLICA_FRAME_BYTES (128u << 10)

/* A log write that was queued but has not been reported as synced. */
struct replica_write {
    uint64_t generation;
    uint64_t last_index;
    uint64_t queued_ms;
};

/* The state of stall.c. */
struct replica_stall {
    uint64_t written_ms; /* when a write last completed */
    uint64_t write_ms;   /* how long that write took */
    struct replica_fitness fitness;
    uint64_t shorter_candidate_ms; /* when a candidate with a shorter log last asked for a vote */
    uint64_t no_faster_quorum_ms;  /* when no fit quorum was last much faster than this replica */
    /* Leader only: a committed entry that must be durable by deadline_ms; 0 if there is none. */
    uint64_t awaited_index;
    uint64_t deadline_ms;
    uint64_t commit_index;  /* deadline_ms allows for the entries up to this one */
    uint64_t resigned_term; /* 0 if the replica has never resigned */
    uint64_t resigned_ms;
    uint64_t resignations;
};

struct replica_peer {
    uint64_t id; /* 0 if the slot is free */
    bool asked;  /* a request was sent over the current connection (rule 5) */
    /* Leader only: the round numbers in the peer's READ_ASK requests; 0 if there is no request. */
    uint64_t read_queued;    /* the request that waits for the leader's next round */
    uint64_t read_in_flight; /* the request that is part of the round in flight */
    /* Timestamps for freshness.c. clock_ms is the last clock reading that the peer sent. echoed_ms
     * is the latest reading of our own clock that the peer echoed in the term echoed_term. */
    uint64_t clock_ms;
    uint64_t echoed_ms;
    uint64_t echoed_term;
    struct sent_range sent;
};

/* The state of read rounds (read_index.c). At most one round is in flight. Reads that arrive
 * meanwhile join the next round. A round has two unrelated numbers: `number` identifies it in
 * messages to peers, and own_round identifies it to the owner. */
struct replica_reads {
    uint64_t number;     /* round number in the last request sent to peers */
    uint64_t next_round; /* round number that replica_read_join gives to new reads */
    bool wanted;         /* a local read has joined the next round */
    bool in_progress;
    uint64_t own_round; /* the owner's number for the round in flight; 0 if no local read joined */
    uint64_t asked_ms;  /* when the requests for the round in flight were last sent */
    /* Leader only: the round in flight. */
    uint64_t index; /* commit index when the round was sent */
    uint64_t voters[LIMIT_NODES];
    bool agreed[LIMIT_NODES];
    size_t voter_count;
};

/* Records that at time `ms`, the leader of `term` had committed nothing beyond commit_index. */
struct replica_moment {
    uint64_t ms;
    uint64_t commit_index;
    uint64_t term;
};

/* Tracks the age of the applied state (freshness.c). */
struct replica_freshness {
    uint64_t as_of_ms; /* the state has all entries committed by this time; 0 if unknown */
    struct replica_moment waiting[2]; /* moments whose commit index is not applied yet */
    size_t waiting_count;
    uint64_t commit_index; /* highest commit index that any leader has reported */
};

/* The log position and configuration of a snapshot (snapshot.c). */
struct replica_snapshot_point {
    uint64_t index; /* 0 if there is no snapshot */
    uint64_t term;
    struct entry *configuration; /* owned reference; NULL if there is no snapshot */
};

/* A snapshot install. It begins when libraft accepts the InstallSnapshot message, and ends with
 * replica_snapshot_installed. */
struct replica_install {
    bool in_progress;
    bool asked;                             /* the install_snapshot callback has been called */
    struct raft_snapshot_metadata metadata; /* owns its configuration */
};

/* A leadership transfer (transfer.c). */
struct replica_transfer {
    uint64_t to;        /* target node; 0 if no transfer is in progress */
    bool begun;         /* the TRANSFER event has been fed to libraft */
    bool is_abdication; /* do not wait for entries to be applied */
    uint64_t deadline_ms;
};

/* Tracks an AppendEntries that the leader keeps repeating although it was rejected (lost_log.c). */
struct replica_repeated_append {
    uint64_t term; /* 0 if no append is being tracked */
    uint64_t prev_index;
    uint64_t echo_ms;
    /* Read index requests test the connection to the leader. round_trips counts their answers. */
    bool awaits_read_answer;
    unsigned round_trips;
};

struct replica {
    struct raft raft;
    struct replica_env env;
    uint64_t id;
    uint32_t election_timeout_ms;
    uint32_t heartbeat_ms;
    struct buffer bootstrap; /* data of entry 1; empty on a joining node */
    uint64_t cluster_id;     /* hash of entry 1 */
    struct replica_limits limits;

    bool started;
    bool in_call; /* a public call is running; detects re-entry (rule 1) */
    bool broken;  /* every further call fails with `failure` (rule 2) */
    struct error failure;
    uint64_t now_ms;

    /* The term and vote that are stored on disk. */
    uint64_t stored_term;
    uint64_t stored_vote;

    /* The values that were last reported to the owner. */
    enum replica_state state;
    uint64_t term;
    uint64_t leader_id;
    uint64_t leader_term;       /* term of the last append or snapshot from a leader */
    uint64_t leader_contact_ms; /* time of the last append from a leader */

    /* Follower only: the log is known to match that of the leader of matched_term up to
     * matched_index. */
    uint64_t matched_index;
    uint64_t matched_term;

    /* The log. raft_commit_index is libraft's commit index, which can lag behind commit_index.
     * Invariants: durable_index <= last_index, and applied_index <= commit_index <= last_index. */
    struct tail tail;
    uint64_t first_index; /* first index in libraft's log */
    uint64_t last_index;
    uint64_t durable_index;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t applied_term;  /* term of the entry at applied_index */
    struct entry *applying; /* entry being applied in the background, or NULL */
    uint64_t raft_commit_index;
    size_t unsynced_bytes; /* total size of the entries after durable_index */
    uint64_t generation;   /* incremented by each truncation (rule 4) */
    struct replica_write writes[LIMIT_LOG_WRITES]; /* ring buffer of pending writes */
    size_t write_head;
    size_t write_count;

    /* The ENTRY_CHANGE entries that have not yet been reported to libraft as committed, oldest
     * first. A CONFIGURATION event reports, or "settles", each one (rule 8). */
    struct entry **changes;
    size_t change_count;
    size_t change_capacity;

    uint64_t members_version; /* incremented when a configuration is added or removed */

    /* The settled configurations, oldest first (rule 12). The first is the snapshot's
     * configuration, or entry 1. The array is empty on a joining node that has no configuration
     * yet. */
    struct entry **settled;
    size_t settled_count;
    size_t settled_capacity;
    struct replica_snapshot_point snapshot;
    /* The InstallSnapshot whose checkpoint is being fetched. Its term is 0 if there is none. */
    struct peer_message offer;
    uint64_t offer_peer;
    struct replica_install install;

    /* Leader state. The barrier is the first entry that a leader submits in its term. */
    uint64_t barrier_term; /* last term in which a barrier was submitted (rule 10) */
    uint64_t barrier_index;
    uint64_t own_first_index; /* first index appended as the current leader */
    size_t inflight_bytes;    /* size of the unapplied entries from own_first_index on */
    struct replica_transfer transfer;

    struct replica_stall stall;

    /* State of halt.c. */
    bool is_halted;
    bool abstains;            /* the replica neither votes nor campaigns */
    uint64_t last_led_ms;     /* when the replica started or was last the leader */
    uint64_t discarded_index; /* set by replica_discard_entries */

    /* State of lost_log.c. lost_term is set when entries are lost. It returns to 0 once the log has
     * a durable entry of a later term. */
    uint64_t lost_term;
    uint64_t electable_index; /* set by replica_vote_only_for */
    uint64_t electable_term;
    /* has_voted is true if the replica has voted or campaigned since it started. The flag is
     * cleared when the log catches up after a loss. term_before_vote is the term of the last entry
     * that was durable when the flag was set. */
    bool has_voted;
    uint64_t term_before_vote;
    struct replica_repeated_append repeated;

    uint64_t timer_ms;        /* when the next TIMEOUT event is due */
    uint64_t last_timeout_ms; /* when the last TIMEOUT event was fed */
    uint64_t last_append_ms;  /* when an AppendEntries was last sent to any peer */

    struct replica_peer peers[LIMIT_PEERS_KNOWN];
    struct replica_reads reads;
    struct replica_freshness freshness;

    uint64_t refused_count; /* malformed messages (rule 15) */
    /* These counters are described in struct replica_status. */
    uint64_t evicted_count;
    uint64_t dropped_count;
    uint64_t split_count;
    uint64_t cut_count;

    /* Temporary state, valid within one public call. applied_entries and applied_bytes last until
     * the next replica_tick. */
    const struct peer_message *answering; /* the request being fed; replies echo its term */
    bool rejected;                        /* the current AppendEntries was rejected */
    bool discard_messages;                /* discard libraft's outgoing messages */
    size_t applied_entries;
    size_t applied_bytes;

    struct raft_entry *scratch; /* buffer for replica_raft_entries */
    size_t scratch_capacity;
};

/* start.c */
[[nodiscard]] bool replica_start_from(struct replica *replica, const struct replica_disk *disk,
                                      struct error *error);

/* feed.c */
/* Passes one event to libraft and processes the resulting update. If the event carries entries,
 * `source` must hold the struct entry for each of them. Otherwise it is NULL. */
[[nodiscard]] bool replica_feed(struct replica *replica, struct raft_event *event,
                                struct entry *const *source, size_t source_count,
                                struct error *error);
/* Feeds a CONFIGURATION event for each pending change up to libraft's commit index, regardless of
 * the applied index (rule 8). */
[[nodiscard]] bool replica_feed_configurations(struct replica *replica, struct error *error);
/* Feeds a CONFIGURATION event for each pending change up to `up_to`. The caller must know that this
 * index is committed, even if libraft does not. */
[[nodiscard]] bool replica_settle_changes(struct replica *replica, uint64_t up_to,
                                          struct error *error);
/* Adds an ENTRY_CHANGE to the pending changes, and takes a reference to it. */
void replica_add_pending_change(struct replica *replica, struct entry *entry);
/* Converts entries to libraft's form. The result is valid until the next call, and is NULL if
 * memory runs out. The converted entries share one `batch` allocation, which libraft or
 * replica_feed frees. */
struct raft_entry *replica_raft_entries(struct replica *replica, struct entry *const *entries,
                                        size_t count, struct error *error);
/* Appends entries to the in-memory tail and queues their write to the log. */
void replica_write(struct replica *replica, struct entry *const *entries, size_t count);
/* Advances the durable index to `index`. */
void replica_became_durable(struct replica *replica, uint64_t index);
/* Stops counting the entries from first_index on as durable, and reports them to the owner. */
void replica_discard_durable(struct replica *replica, uint64_t first_index, uint64_t snapshot_term);

/* send.c */
[[nodiscard]] bool replica_send(struct replica *replica, const struct raft_message *message,
                                struct error *error);
void replica_send_message(struct replica *replica, uint64_t peer_id,
                          const struct peer_message *message);
/* Returns the peer's slot, and assigns one if necessary. Returns NULL if peer_id is 0 or this
 * replica's own id. */
struct replica_peer *replica_peer_slot(struct replica *replica, uint64_t peer_id);

/* vote.c */
/* Starts a new term if this replica is a sole voter that is about to elect itself. Call it before
 * feeding a TIMEOUT event. */
void replica_begin_sole_voter_term(struct replica *replica);
struct replica_voter_override {
    bool is_active;
    struct raft_configuration saved_configuration;
    struct raft_server self;
    raft_id leader_id;
};
/* Lets a standby or a halted voter answer a vote request, by temporarily changing libraft's state.
 * Call replica_begin_voter_override before raft_step, and replica_end_voter_override afterwards to
 * restore the state. */
void replica_begin_voter_override(struct replica *replica, const struct raft_event *event,
                                  struct replica_voter_override *voter_override);
void replica_end_voter_override(struct replica *replica,
                                const struct replica_voter_override *voter_override);

/* receive.c */
/* Feeds a message from the peer to libraft. See replica_feed for `source`. */
[[nodiscard]] bool replica_feed_message(struct replica *replica, uint64_t peer_id,
                                        struct raft_message *message, struct entry *const *source,
                                        size_t source_count, struct error *error);
[[nodiscard]] bool replica_receive_message(struct replica *replica, uint64_t peer_id,
                                           struct peer_message *message, struct error *error);

/* apply.c */
[[nodiscard]] bool replica_apply_committed(struct replica *replica, struct error *error);
bool replica_has_more_to_apply(const struct replica *replica);
/* Reads entries starting at `first`, from the in-memory tail or from disk. Reads at most max_count
 * entries and max_bytes, but always at least one entry, even if it exceeds max_bytes. Returns the
 * number of entries, or 0 on error. The caller must release each entry. */
size_t replica_entries_get(struct replica *replica, uint64_t first, size_t max_count,
                           size_t max_bytes, struct entry **out, struct error *error);

/* snapshot.c */
/* Looks up the term of the log entry at `index`. Returns false if the log cannot be read. */
[[nodiscard]] bool replica_term_of(struct replica *replica, uint64_t index, uint64_t *term,
                                   struct error *error);
void replica_settle_configuration(struct replica *replica, struct entry *configuration);
void replica_set_snapshot(struct replica *replica, uint64_t index, uint64_t term,
                          struct entry *configuration);
[[nodiscard]] bool replica_send_snapshot(struct replica *replica, uint64_t peer_id,
                                         const struct raft_install_snapshot *install,
                                         struct error *error);
void replica_receive_snapshot(struct replica *replica, uint64_t peer_id,
                              const struct peer_message *offer);
/* Begins installing the snapshot that libraft has accepted in `update`. */
[[nodiscard]] bool replica_begin_install(struct replica *replica, const struct raft_update *update,
                                         struct error *error);
/* Calls the install_snapshot callback if an install is waiting and no log write is pending. */
void replica_install_when_drained(struct replica *replica);
void replica_snapshots_close(struct replica *replica);

/* stall.c */
/* Records that a write has completed. Call it before the write leaves the queue. */
void replica_stall_written(struct replica *replica);
/* Resigns if the leader's disk has fallen behind a quorum of followers. */
void replica_stall_tick(struct replica *replica);
/* Returns true on a leader that has resigned, until libraft steps down. */
bool replica_is_resigning(const struct replica *replica);
bool replica_resigned_recently(const struct replica *replica);
/* Returns true if the incoming message must be dropped. */
bool replica_stall_drops(const struct replica *replica, const struct peer_message *message);

/* halt.c */
/* Returns true if the replica should lead only if no other voter can. */
bool replica_avoids_leadership(const struct replica *replica);
/* Returns true if the TIMEOUT event must be withheld from libraft, so that a replica that avoids
 * leadership does not campaign yet. */
bool replica_postpones_campaign(const struct replica *replica);
/* Clears the halted state, after the owner has obtained a usable state. */
void replica_end_halt(struct replica *replica);

/* lost_log.c */
/* Records that the replica has voted or campaigned (see has_voted). */
void replica_note_vote(struct replica *replica);
/* Detects that the leader assumes this replica still has entries that were lost. Call it after
 * feeding the leader's append. */
[[nodiscard]] bool replica_check_repeated_append(struct replica *replica,
                                                 const struct peer_message *append,
                                                 struct error *error);
/* Records that the leader has answered a read index request. */
void replica_note_round_trip(struct replica *replica);
/* Lets a replica that had lost entries vote again, if its log has caught up. Call it before entries
 * are evicted from the tail. */
void replica_check_caught_up(struct replica *replica);
/* Returns true if the replica must not vote or campaign because it has lost entries. */
bool replica_has_lost_entries(const struct replica *replica);
/* Returns true if the replica must ignore this vote request because it has lost entries. */
bool replica_withholds_vote(const struct replica *replica, const struct peer_message *request);

/* transfer.c */
/* Advances a leadership transfer: starts it in libraft once the target is ready, and clears it when
 * it has finished or timed out. */
[[nodiscard]] bool replica_transfer_step(struct replica *replica, struct error *error);

/* read_index.c */
void replica_reads_open(struct replica *replica, uint32_t seed);
/* Sends the read requests that are due. replica_reads_next_ms returns when the next one is due. */
void replica_reads_tick(struct replica *replica);
uint64_t replica_reads_next_ms(const struct replica *replica);
/* Fails all read rounds, after a change of state, term or leader. */
void replica_reads_fail(struct replica *replica);
void replica_receive_read_index(struct replica *replica, uint64_t peer_id,
                                const struct peer_message *request);
void replica_receive_read_index_result(struct replica *replica, uint64_t peer_id,
                                       const struct peer_message *result);
void replica_receive_read_ask(struct replica *replica, struct replica_peer *peer,
                              const struct peer_message *ask);
[[nodiscard]] bool replica_receive_read_answer(struct replica *replica, uint64_t peer_id,
                                               const struct peer_message *answer,
                                               struct error *error);

/* freshness.c */
/* These two functions return the timestamps to attach to an outgoing message. */
struct peer_clock replica_freshness_for_append(const struct replica *replica,
                                               const struct replica_peer *peer);
struct peer_clock replica_freshness_for_result(const struct replica *replica,
                                               const struct replica_peer *peer);
/* These two functions process the timestamps of an incoming message from the current term. */
void replica_freshness_on_append(struct replica *replica, const struct peer_message *append);
void replica_freshness_on_result(struct replica *replica, struct replica_peer *peer,
                                 const struct peer_message *result);
/* On the leader, records the latest time at which a majority confirmed its leadership. */
void replica_freshness_tick(struct replica *replica);
/* Updates the age of the state after entries have been applied. */
void replica_freshness_settle(struct replica *replica);

/* replica.c */
/* These two functions enclose each public call that feeds events. replica_call_begin returns false
 * if the replica is broken. replica_call_end runs the follow-up work, and marks the replica as
 * broken if the call or that work failed. */
[[nodiscard]] bool replica_call_begin(struct replica *replica, uint64_t now_ms,
                                      struct error *error);
[[nodiscard]] bool replica_call_end(struct replica *replica, bool succeeded, struct error *error);
/* Stores the ids of the voters in the latest configuration, and returns their number. `voters` must
 * have space for LIMIT_NODES ids. */
size_t replica_voters(const struct replica *replica, uint64_t *voters);
/* Returns true if the replica is the leader, is not halted, and has applied its barrier (rule
 * 10). */
bool replica_barrier_is_applied(const struct replica *replica);
/* Submits the entry, enclosed in replica_call_begin and replica_call_end. Requires
 * replica_can_submit. */
[[nodiscard]] bool replica_submit_call(struct replica *replica, struct entry *entry,
                                       uint64_t now_ms, uint64_t *index, struct error *error);
[[nodiscard]] bool replica_submit_entry(struct replica *replica, struct entry *entry,
                                        uint64_t *index, struct error *error);

#endif
