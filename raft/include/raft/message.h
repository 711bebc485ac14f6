/*
 * message.h - the messages that nodes exchange, as plain structs. raft/transport/frame.h encodes
 * them as frames, and decodes frames with bounds checks (rule 15).
 *
 * Every request carries the sender's current term, and every reply echoes the term of its request
 * (rule 5). The rule numbers refer to docs/internals/replication.md.
 */
#ifndef RAFT_MESSAGE_H
#define RAFT_MESSAGE_H

#include "base/hash.h"
#include "base/limits.h"
#include "base/lineage.h"
#include "raft/entry.h"

/* A handshake refusal that contains this text means that the refused node's data directory was
 * wiped. The text is part of the protocol and must not change. Existing releases send no error code
 * for this case, and would reject a new field for one. */
#define PEER_REFUSAL_WIPED " is registered with incarnation "

enum peer_message_type {
    PEER_REQUEST_VOTE = 1,
    PEER_REQUEST_VOTE_RESULT = 2,
    PEER_APPEND_ENTRIES = 3,
    PEER_APPEND_ENTRIES_RESULT = 4,
    PEER_TIMEOUT_NOW = 5,
    PEER_INSTALL_SNAPSHOT = 6, /* answered by PEER_APPEND_ENTRIES_RESULT */
    PEER_READ_INDEX = 7,       /* leader to voter: confirm that the term is still current */
    PEER_READ_INDEX_RESULT = 8,
    PEER_READ_ASK = 9, /* follower to leader: request for a read index */
    PEER_READ_ANSWER = 10,

    /* The remaining messages are handled by the replica's owner (node/core), not by the replica. */

    /* Checkpoint transfer (rule 12). */
    PEER_CHECKPOINT_ASK = 14,
    PEER_CHECKPOINT_PART = 15,
    /* Comparison of state digests (node/core/digests.h). */
    PEER_DIGEST_REPORT = 16,  /* member to leader: the digest of its state at an index */
    PEER_DIGEST_DIFFERS = 17, /* leader to member: the majority has a different digest */
    /* Exchange of clock readings and supported ledger versions. */
    PEER_PING = 18,
    PEER_PONG = 19,
    PEER_DIGEST_BORNE_OUT = 20, /* leader to member: the majority has the same digest */
    PEER_FITNESS = 23,          /* node/core/fitness.h */
};

/* Monotonic timestamps from which nodes compute the age of their state (freshness.c). now_ms is the
 * sender's clock. A timestamp of 0 means unknown. */
struct peer_clock {
    uint64_t now_ms;
    uint64_t echo_ms; /* the last now_ms that the sender got from the receiver */
    /* AppendEntries only: the time since a majority last confirmed that the sender is the
     * leader. */
    uint64_t confirmed_ago_ms;
};

/* Whether a node is fit to lead. The numbers are part of the protocol, and an unknown one means
 * that the node is unfit. */
enum peer_condition {
    PEER_FIT = 0,
    PEER_LOG_STALLED = 1,
    PEER_STATE_STALLED = 2,
    PEER_HALTED = 3,
    PEER_ABSTAINING = 4,
};

/* The results of a node's latest probes of other voters' client ports. */
struct peer_probes {
    size_t count;
    uint64_t ids[LIMIT_NODES];
    bool is_reached[LIMIT_NODES];
};

struct peer_fitness {
    uint32_t condition; /* enum peer_condition */
    /* Why and how long ago the sender last stepped down (enum step_down_reason); 0 if it has not.
     */
    uint32_t step_down_reason;
    uint64_t step_down_age_ms;
    uint64_t applied_index;
    uint64_t write_ms; /* see replica_write_ms */
    struct peer_probes probes;
    bool has_mismatch; /* the sender knows that its records do not match their digest */
};

struct peer_message {
    enum peer_message_type type;
    /* In a request, the sender's current term. In a reply, the sent_term of the request. */
    uint64_t sent_term;
    union {
        struct {
            uint64_t term;
            uint64_t candidate_id;
            uint64_t last_log_index;
            uint64_t last_log_term;
            /* Asks for a vote even if the voter has a live leader, as in a leadership transfer. */
            bool disrupt_leader;
            bool pre_vote;
        } request_vote;
        struct {
            uint64_t term;
            bool vote_granted;
            bool pre_vote;
        } request_vote_result;
        struct {
            uint64_t term;
            uint64_t prev_log_index;
            uint64_t prev_log_term;
            uint64_t leader_commit;
            struct peer_clock clock;
            /* The leader's ledger time, set by the replica's owner; 0 if absent. */
            int64_t ledger_time_ms;
            /* The message owns this array and one reference to each entry. */
            struct entry **entries;
            size_t entry_count;
        } append_entries;
        struct {
            uint64_t term;
            uint64_t rejected; /* the rejected index; 0 on success */
            uint64_t last_log_index;
            /* The follower's disk status, set by the replica's owner. Despite the name, this is an
             * enum peer_disk value, not a size. */
            uint32_t capacity;
            struct peer_clock clock;
        } append_entries_result;
        struct {
            uint64_t term;
            uint64_t last_log_index;
            uint64_t last_log_term;
        } timeout_now;
        /* Describes the snapshot that precedes the leader's log. The message does not contain the
         * state: the receiver fetches it separately, by the checkpoint's id (rule 12). */
        struct {
            uint64_t term;
            uint64_t index;
            uint64_t last_term; /* term of the entry at `index` */
            /* The ENTRY_CHANGE that is in effect at `index`, including its own index and data. The
             * message owns a reference to it. */
            struct entry *configuration;
            struct hash128 checkpoint; /* id of the sender's checkpoint */
        } install_snapshot;
        /* In the four read messages, `round` identifies a request, and the reply echoes it. A
         * sender does not reuse a round number within a term, even after a restart. */
        struct {
            uint64_t round;
        } read_index;
        struct {
            uint64_t round;
            uint64_t term; /* the voter's term when it replied */
        } read_index_result;
        struct {
            uint64_t round;
        } read_ask;
        struct {
            uint64_t round;
            uint64_t index;
        } read_answer;
        struct {
            struct hash128 checkpoint;
            uint32_t file; /* position in the file list, from 1; 0 for the list itself */
            uint64_t offset;
            uint32_t max_bytes;
        } checkpoint_ask;
        struct {
            struct hash128 checkpoint;
            uint32_t file;
            uint64_t offset;
            uint64_t size; /* size of the whole file */
            /* The file's bytes from `offset` on, or NULL if the sender does not have the
             * checkpoint. The message owns a reference to them. */
            struct entry *data;
        } checkpoint_part;
        struct {
            uint64_t index;
            struct hash128 digest;
            struct lineage lineage; /* the nodes that the state was copied from */
        } digest_report;
        struct {
            uint64_t index;
            struct hash128 digest;   /* the digest that the receiver reported */
            struct hash128 majority; /* the digest of a majority of the voters */
        } digest_differs;
        struct {
            uint64_t index;
            struct hash128 digest;
        } digest_borne_out;
        struct {
            uint64_t clock_ms; /* the sender's monotonic clock, echoed in the pong */
        } ping;
        struct {
            uint64_t echo_ms;
            int64_t wall_ms; /* Unix time when the ping was answered */
            uint32_t ledger_version_known;
            /* The sender's estimate of the current ledger time: the last value that it learned,
             * plus the time elapsed since. 0 if absent. */
            int64_t ledger_time_ms;
        } pong;
        struct peer_fitness fitness;
    };
};

/* Releases the memory that the message owns: the entries and entry array of an AppendEntries, the
 * configuration of an InstallSnapshot, or the data of a CheckpointPart. */
void peer_message_free(struct peer_message *message);
/* Returns a copy of the message that holds its own references. */
struct peer_message peer_message_copy(const struct peer_message *message);
/* Returns true if both are CheckpointParts for the same offset of the same file and checkpoint. */
bool peer_message_is_same_part(const struct peer_message *a, const struct peer_message *b);

#endif
