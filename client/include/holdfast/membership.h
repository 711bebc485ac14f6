/*
 * membership.h - membership, leadership, the ledger version and the ledger's time, for operators.
 * Include holdfast.h instead; its rules for values, ownership and errors apply here too.
 *
 * These calls find the leader in the same way as commands. Their main verdicts are:
 * - HF_OK: the change is committed, or was not needed, in which case `unchanged` is true.
 * - HF_REFUSED: nothing changed.
 * - HF_OUTCOME_UNKNOWN: the change may have been made. Retry, or check with hf_get_status.
 */
#ifndef HF_MEMBERSHIP_H
#define HF_MEMBERSHIP_H

#include "client.h"
#include "node.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct hf_membership {
    hf_verdict verdict;
    bool may_have_executed; /* as in hf_result */
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    bool unchanged;
    uint64_t log_index;
    const char *cluster_id;
    size_t member_count;
    const hf_member *members; /* after the change */
    /* The leader's options that a new node also needs, such as "--tls require --tls-ca FILE". May
     * be "". */
    const char *shared_options;
} hf_membership;

/* Adds a node as a standby: a member that replicates the log but does not vote. */
HF_API HF_MUST_CHECK hf_verdict hf_add_server(hf_client *client, uint64_t node_id,
                                              const char *peer_address,
                                              const hf_call_options *options, hf_membership **out);
/* Promotes a standby to a voter. The standby must have caught up with the leader. */
HF_API HF_MUST_CHECK hf_verdict hf_promote_server(hf_client *client, uint64_t node_id,
                                                  const hf_call_options *options,
                                                  hf_membership **out);
/* Removes a member. To remove the leader, transfer leadership first. */
HF_API HF_MUST_CHECK hf_verdict hf_remove_server(hf_client *client, uint64_t node_id,
                                                 const hf_call_options *options,
                                                 hf_membership **out);

typedef struct hf_leadership {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    bool unchanged;
    uint64_t leader_id;
    uint64_t term;
    const char *leader_client_address; /* "" if unknown */
} hf_leadership;

/* Transfers leadership to a voter. If node_id is 0, the most up-to-date voter is chosen. With
 * node_id 0, the library does not retry an attempt that may have been executed, because a retry
 * would transfer leadership a second time. */
HF_API HF_MUST_CHECK hf_verdict hf_transfer_leadership(hf_client *client, uint64_t node_id,
                                                       const hf_call_options *options,
                                                       hf_leadership **out);

typedef struct hf_upgrade {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    uint32_t ledger_version;
    bool unchanged;
    uint64_t log_index;
} hf_upgrade;

/* Raises the ledger version permanently. Releases that do not support the new version can no longer
 * run. If `to` is 0, uses the highest version that all members support. With HF_REFUSED, `message`
 * lists the members that are not ready. */
HF_API HF_MUST_CHECK hf_verdict hf_raise_ledger_version(hf_client *client, uint32_t to,
                                                        const hf_call_options *options,
                                                        hf_upgrade **out);

typedef struct hf_time_confirmation {
    hf_verdict verdict;
    bool may_have_executed;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    int64_t previous_time_ms; /* ledger time before the call */
    int64_t ledger_time_ms;
    bool unchanged;
    uint64_t log_index;
} hf_time_confirmation;

/* Confirms that the voters' clocks are correct. If the ledger's own clock (ledger time) differs
 * from them by more than a minute, it is set to their time.
 * expected_time_ms is an optional check: unless it is 0, the voters' clocks must be within a minute
 * of this Unix time. With HF_REFUSED, `message` has the reason. */
HF_API HF_MUST_CHECK hf_verdict hf_confirm_time(hf_client *client, int64_t expected_time_ms,
                                                const hf_call_options *options,
                                                hf_time_confirmation **out);

#ifdef __cplusplus
}
#endif

#endif
