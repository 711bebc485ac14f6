/*
 * enrollment.h - the enrollment of new nodes, for operators. Include holdfast.h instead; its rules
 * for values, ownership and errors apply here too.
 *
 * These calls assign a cluster id and a node id to an empty node that was started with --join. That
 * takes two steps. Preparing stores the ids on the node as a plan. Committing starts the node as a
 * member with those ids.
 *
 * `holdfast cluster init` and `holdfast cluster replace` make the calls in a safe order. Read
 * cluster.proto before you use them directly. Each call makes one attempt at one node, and is safe
 * to repeat.
 */
#ifndef HF_ENROLLMENT_H
#define HF_ENROLLMENT_H

#include "client.h"
#include "verdicts.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum hf_enrollment_state {
    HF_ENROLLMENT_UNSPECIFIED = 0,
    HF_ENROLLMENT_EMPTY = 1,
    HF_ENROLLMENT_PREPARED = 2,
    HF_ENROLLMENT_MEMBER = 3,
} hf_enrollment_state;

typedef struct hf_enrollment {
    hf_verdict verdict;
    const char *message;
    uint32_t attempts;
    /* The remaining fields are set only with HF_OK. */
    hf_enrollment_state state;
    size_t join_count;
    const char *const *join; /* the node's --join list */
    const char *peer_address;
    const char *cluster_id; /* "" if the node is empty */
    uint64_t node_id;       /* 0 if the node is empty */
    /* The next three fields describe the stored plan, if the state is PREPARED. */
    bool founder;              /* true if the plan is for a new cluster */
    uint64_t replaces_node_id; /* as in hf_enrollment_plan */
    bool standby;              /* as in hf_enrollment_plan */
    /* If the state is MEMBER: an id that is greater than every node id that this node knows of. */
    uint64_t next_node_id;
} hf_enrollment;

/* The identity that an empty node will take. Initialize with HF_ENROLLMENT_PLAN. */
typedef struct hf_enrollment_plan {
    size_t size;            /* sizeof this struct, set by the initializer */
    const char *cluster_id; /* node 1 of a new cluster may pass NULL to generate the id */
    uint64_t node_id;
    size_t founder_count;        /* 0: the node joins an existing cluster */
    const char *const *founders; /* the peer addresses of nodes 1, 2, ... of a new cluster */
    /* The member that this node replaces, or 0. The new node stores this id so that an interrupted
     * replacement can be resumed. */
    uint64_t replaces_node_id;
    bool standby; /* true if the replaced member was a standby */
} hf_enrollment_plan;

#define HF_ENROLLMENT_PLAN {sizeof(hf_enrollment_plan), NULL, 0, 0, NULL, 0, false}

/* Reports whether a node is empty, prepared or a member. */
HF_API HF_MUST_CHECK hf_verdict hf_get_enrollment(hf_client *client, const char *endpoint,
                                                  const hf_call_options *options,
                                                  hf_enrollment **out);
/* Stores a plan on an empty node. Returns HF_REFUSED if the node is already a member. */
HF_API HF_MUST_CHECK hf_verdict hf_prepare_enrollment(hf_client *client, const char *endpoint,
                                                      const hf_enrollment_plan *plan,
                                                      const hf_call_options *options,
                                                      hf_enrollment **out);
/* Starts a node with its stored plan. Returns HF_REFUSED if the node has a different plan or
 * identity. */
HF_API HF_MUST_CHECK hf_verdict hf_commit_enrollment(hf_client *client, const char *endpoint,
                                                     const char *cluster_id, uint64_t node_id,
                                                     const hf_call_options *options,
                                                     hf_enrollment **out);

#ifdef __cplusplus
}
#endif

#endif
