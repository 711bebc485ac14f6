/*
 * node.h - the status and maintenance of a single node, for operators. Include holdfast.h instead;
 * its rules for values, ownership and errors apply here too.
 *
 * Each call makes one attempt at the given "host:port", which need not be among the client's
 * endpoints. If the node refuses the connection, the call returns HF_UNREACHABLE immediately.
 */
#ifndef HF_NODE_H
#define HF_NODE_H

#include "client.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum hf_server_state {
    HF_SERVER_UNSPECIFIED = 0,
    HF_SERVER_FOLLOWER = 1,
    HF_SERVER_CANDIDATE = 2,
    HF_SERVER_LEADER = 3
} hf_server_state;

typedef enum hf_member_role {
    HF_ROLE_UNSPECIFIED = 0,
    HF_ROLE_VOTER = 1,
    HF_ROLE_STANDBY = 2
} hf_member_role;

/* Return static names such as "LEADER" and "VOTER". */
HF_API const char *hf_server_state_name(hf_server_state state);
HF_API const char *hf_member_role_name(hf_member_role role);

typedef struct hf_member {
    uint64_t node_id;
    hf_member_role role;
    const char *peer_address;
    const char *client_address; /* "" if unknown */
    bool connected;             /* true if connected to the responding node */
    uint64_t match_index;       /* leader only: the last entry known to be replicated */
    bool heard; /* leader only: true if the member has been in contact since startup */
    uint64_t last_contact_ms; /* if `heard`: time since the last contact; 0 for the leader */
    bool clock_is_known;      /* clock_offset_ms is valid */
    int64_t clock_offset_ms;  /* how far the member's clock is ahead of the responding node's */
} hf_member;

/* A snapshot that a node is receiving. */
typedef struct hf_fetching {
    uint64_t from_node_id;
    uint64_t snapshot_index;
    uint64_t bytes_done;
    uint64_t bytes_total; /* 0: not known yet */
    bool installing;      /* fully received, and about to replace the node's state */
} hf_fetching;

/* A damaged file in a node's data directory. */
typedef struct hf_damage {
    const char *kind; /* "state", "log", "log-tail" or "manifest" */
    const char *file;
    const char *message;
    int64_t found_time_ms;
} hf_damage;

typedef struct hf_status {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    const char *cluster_id;
    uint64_t node_id;
    const char *incarnation; /* a random id that tells apart nodes with the same node_id */
    const char *version;
    hf_server_state state;
    uint64_t term;
    uint64_t leader_id; /* 0 if unknown */
    const char *leader_client_address;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t last_index;
    uint64_t transferring_to; /* the target of a leadership transfer in progress, or 0 */
    /* If the node was removed from the cluster: a log index at or after the removal. Otherwise
     * 0. */
    uint64_t removed_index;
    const char *digest; /* digest of the state at applied_index, as 32 hexadecimal digits */
    int64_t ledger_time_ms;
    size_t member_count;
    const hf_member *members;
    uint64_t disk_free_bytes;
    /* A leader refuses commands if it has less free disk space than this. 0 means no reserve. */
    uint64_t disk_reserve_bytes;
    /* The reason why the node refuses commands, or would refuse them if it were the leader.
     * Otherwise "". */
    const char *refuses;
    uint64_t log_first_index;    /* the first index in its log files */
    uint64_t log_bytes;          /* total size of the log files */
    uint64_t snapshot_index;     /* the last entry in its latest snapshot; 0: none */
    int64_t snapshot_time_ms;    /* 0: none taken or installed since the node started */
    const hf_fetching *fetching; /* NULL unless it is receiving a snapshot */
    /* Leader only: the result of the last comparison of the members' digests. The index is 0 if
     * there has been no comparison. digest_alarm holds a message if the digests differ and no
     * digest is shared by a majority. Otherwise it is "". */
    uint64_t digest_compared_index;
    bool digests_agree;
    const char *digest_alarm;
    uint32_t ledger_version;       /* the version that this node has applied */
    uint32_t ledger_version_known; /* the highest version that this node supports */
    const char *clock_warning;     /* describes a clock problem; "": none */
    /* The highest ledger version that all members support, or 0 if a member has not reported
     * recently. If this exceeds ledger_version, hf_raise_ledger_version can upgrade the ledger. */
    uint32_t ledger_version_ready;
    /* True if old history cannot be purged because it has not been exported yet. Disk usage then
     * grows. This happens only with the setting history_awaits_export. */
    bool history_waits;
    /* If the ledger is read-only, a message that says who enabled that mode, when, and how to end
     * it. Otherwise "". In read-only mode, commands fail with HF_REFUSED. */
    const char *read_only;
    /* Damaged files in the node's data directory that are not yet repaired. `repair` describes the
     * progress of the repair or the operator's options, or is "". */
    size_t damage_count;
    const hf_damage *damage;
    const char *repair;
    /* The id of the cluster from which this one was restored or force-recovered, or "". */
    const char *predecessor_cluster_id;
    /* Where this cluster's log branches off from its predecessor's. The ledger contains the
     * predecessor's entries up to branch_index. This cluster's own entries begin after
     * timeline_start_index. Both are 0 if there is no predecessor, or if they are unknown. */
    uint64_t branch_index;
    uint64_t timeline_start_index;
    bool remote;             /* the node is a standby at another site */
    const char *split_brain; /* describes another running cluster with the same history; "": none */
    /* True if a recovery has replaced this cluster with a new one. The node then serves only stale
     * reads. See hf_lift_fence. */
    bool fenced;
    /* The progress of the verification that is running on the node. All are 0 if there is none. */
    uint64_t verified_records;
    uint64_t verified_files;
    uint64_t files_to_verify;   /* includes verified_files */
    const char *disk_stall;     /* describes a stalled log or state; "": none */
    const char *duplicate_node; /* describes a peer that has recently run twice; "": none */
    const char *possible_loss;  /* why acknowledged writes may be lost; "": no known reason */
    const char *command_stall;  /* leader only: describes commands that do not complete; "": none */
    const char *unreachable_ports; /* describes client ports that the node cannot reach; "": none */
    const char *step_down; /* why a leader recently transferred leadership by itself; "": none */
} hf_status;

HF_API HF_MUST_CHECK hf_verdict hf_get_status(hf_client *client, const char *endpoint,
                                              const hf_call_options *options, hf_status **out);

typedef struct hf_verification {
    hf_verdict verdict; /* HF_OK: the node responded; check `sound` */
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    bool sound; /* true if there are no violations and the two digests are equal */
    uint64_t applied_index;
    const char *digest;            /* maintained incrementally */
    const char *recomputed_digest; /* computed from the records */
    uint64_t stocks;
    uint64_t orders;
    uint64_t history_rows;
    uint64_t violation_count;
    size_t violation_text_count;
    const char *const *violations; /* descriptions of the first 100 violations */
} hf_verification;

/* Verifies a node's state at one log index: recomputes the digest and checks all invariants. Choose
 * a timeout that suits the size of the ledger; the single attempt may use all of it. */
HF_API HF_MUST_CHECK hf_verdict hf_verify(hf_client *client, const char *endpoint,
                                          const hf_call_options *options, hf_verification **out);
/* Like hf_verify, but at the given log index, so that nodes can be compared. 0 means the current
 * index. If the log has not reached at_index yet, the leader appends up to 1,024 empty entries to
 * get there.
 * Returns HF_UNREACHABLE if the node has not applied the index within 30 s, and HF_INVALID_ARGUMENT
 * if it is already past the index. */
HF_API HF_MUST_CHECK hf_verdict hf_verify_at(hf_client *client, const char *endpoint,
                                             uint64_t at_index, const hf_call_options *options,
                                             hf_verification **out);

typedef struct hf_snapshot {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    uint64_t node_id;
    uint64_t snapshot_index; /* the last entry in the snapshot */
} hf_snapshot;

/* Takes a snapshot on a node and trims its log. The node refuses while it is sending a snapshot. */
HF_API HF_MUST_CHECK hf_verdict hf_take_snapshot(hf_client *client, const char *endpoint,
                                                 const hf_call_options *options, hf_snapshot **out);

typedef struct hf_fence {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    uint64_t node_id;
    bool unchanged; /* the node was not fenced */
} hf_fence;

/* Lets a fenced node (see hf_status.fenced) serve again. Safe to retry. */
HF_API HF_MUST_CHECK hf_verdict hf_lift_fence(hf_client *client, const char *endpoint,
                                              const hf_call_options *options, hf_fence **out);

#ifdef __cplusplus
}
#endif

#endif
