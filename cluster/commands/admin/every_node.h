/*
 * every_node.h - queries the status of every node of a cluster in parallel. The given endpoints are
 * queried first, and their answers reveal the other members. run_in_parallel runs any other kind of
 * request in parallel.
 *
 * There are usually two rounds of requests, each limited by the timeout. A third round is needed if
 * the second one reveals more members.
 */
#ifndef CLUSTER_EVERY_NODE_H
#define CLUSTER_EVERY_NODE_H

#include "cli/cli.h"

#define NODES_MAX (LIMIT_CLIENT_GIVEN_ENDPOINTS + LIMIT_NODES)

struct node_answer {
    /* The node's client address. If it is unknown, this is "" and the node is not queried. */
    char *endpoint;
    /* The id that the node reported, or that other nodes list for this address; 0 if unknown. */
    uint64_t node_id;
    hf_status *status; /* NULL if the node was not queried */
    /* The request took at least 90% of the timeout, so the node gets no further requests. */
    bool timed_out;
    /* The node is empty and is waiting to join a cluster. Set by nodes_mark_waiting_to_join. */
    bool is_waiting;
};

struct nodes {
    struct node_answer items[NODES_MAX]; /* the given endpoints come first, in their order */
    size_t count;
};

/* Queries the endpoints and the members that they report. `client` must be open. Free the result
 * with nodes_free. */
void nodes_ask(struct nodes *nodes, hf_client *client, const struct endpoints *endpoints,
               uint32_t timeout_ms);
/* Runs a subcommand that needs the status of every node: opens the client, queries the nodes and
 * calls `use`. If the endpoints or options are invalid, the subcommand fails without that call. */
void nodes_run(struct cli *cli, void (*use)(struct cli *cli, const struct endpoints *endpoints,
                                            struct nodes *nodes));
/* Sets `is_waiting` on the nodes that returned no status because they are empty. */
void nodes_mark_waiting_to_join(struct nodes *nodes, hf_client *client, uint32_t timeout_ms);
void nodes_free(struct nodes *nodes);

/* Calls `ask` on each of the `count` items in parallel, and returns when all calls have finished.
 * `count` must not exceed NODES_MAX. Each call may modify only its own item. */
void run_in_parallel(void (*ask)(void *item), void *items, size_t count, size_t item_bytes);

bool node_answered(const struct node_answer *answer);
/* Returns the status that the node reported, or NULL if it did not answer. */
const hf_status *nodes_status_of(const struct nodes *nodes, uint64_t node_id);
/* Returns true if the node answered and is a remote standby. */
bool nodes_is_remote(const struct nodes *nodes, uint64_t node_id);
/* Returns the status of the node that claims to be the leader, or NULL if there is none. If several
 * do, the highest term wins. */
const hf_status *nodes_leader(const struct nodes *nodes);
/* Returns true if the node was removed from its cluster or has not been added yet. Such a node does
 * not know the cluster's current state. */
bool is_non_member(const hf_status *status);
/* Returns the status with the most reliable member list, or NULL if no node answered. The first
 * choice is the leader, and the second is the member with the highest commit index. A non-member is
 * chosen only if no member answered. */
const hf_status *nodes_most_current(const struct nodes *nodes);

/* Returns the node's client address, or "" if it is unknown. Prefers an address at which the node
 * answered. */
const char *nodes_endpoint_of(const struct nodes *nodes, uint64_t node_id);

/* Returns the node's entry in the member list of `status`, or NULL if it is not a member. */
const hf_member *member_of(const hf_status *status, uint64_t node_id);
/* Returns the id of the best successor to `leader`, or 0 if there is none. The candidates are the
 * other voters that have contacted the leader. A candidate that did not answer, is stalled, refuses
 * commands or has damaged files ranks below all healthy ones. Among equals, the highest applied
 * index wins. The match index stands in for that of a node that did not answer. */
uint64_t nodes_best_voter(const struct nodes *nodes, const hf_status *leader);

#endif
