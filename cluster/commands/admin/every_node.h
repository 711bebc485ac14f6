/*
 * every_node.h - every node of a cluster asked for its status, all at the same time: the endpoints
 * that were given, and from what they answer the other members. And asked for anything else.
 *
 * Bounds: each question takes as long as it may, and there are two rounds of them, three where
 * nobody who was asked first knows the leader.
 */
#ifndef CLUSTER_EVERY_NODE_H
#define CLUSTER_EVERY_NODE_H

#include "cli/verb.h"

#define NODES_MOST (LIMIT_CLIENT_GIVEN_ENDPOINTS + LIMIT_NODES)

struct node_answer {
    char *endpoint;    /* "": a member whose client address nobody knows; it was not asked */
    uint64_t node_id;  /* as it says, or as the others say of this address; 0: not known */
    hf_status *status; /* NULL: not asked */
    bool timed_out;    /* it took all the time, or nearly: it is not asked anything else */
    bool is_waiting;   /* it is empty, and waits to join; set by nodes_find_waiting */
};

struct nodes {
    struct node_answer items[NODES_MOST]; /* the given endpoints first, in their order */
    size_t count;
};

/* Asks. The client is open. Fills what nodes_free frees. */
void nodes_ask(struct nodes *nodes, hf_client *client, const struct endpoints *endpoints,
               uint32_t timeout_ms);
/* Runs a subcommand that needs the status of every node: opens the client, queries the nodes and
 * calls `use`. If the endpoints or options are invalid, the subcommand fails without that call. */
void nodes_run(struct verb *verb, void (*use)(struct verb *verb, const struct endpoints *endpoints,
                                              struct nodes *nodes));
/* Finds the nodes that gave no status because they are empty. */
void nodes_find_waiting(struct nodes *nodes, hf_client *client, uint32_t timeout_ms);
void nodes_free(struct nodes *nodes);

/* Calls `ask` with each of so many items, NODES_MOST at most, all at the same time; returns when
 * all calls have. The items are apart: none is touched by two. */
void nodes_ask_each(void (*ask)(void *item), void *items, size_t count, size_t item_bytes);

bool node_answered(const struct node_answer *answer);
/* What this node says of itself; NULL: it has not answered. */
const hf_status *nodes_status_of(const struct nodes *nodes, uint64_t node_id);
/* The node has answered, and is a standby at another site. */
bool nodes_is_remote(const struct nodes *nodes, uint64_t node_id);
/* Who leads, by its own word, in the highest term; NULL: nobody who answered. */
const hf_status *nodes_leader(const struct nodes *nodes);
/* It was removed from its cluster, or not added yet: it knows nothing of how the cluster is. */
bool is_outsider(const hf_status *status);
/* Whose list of members counts: the leader's, else that of the member that knows of most commits;
 * an outsider's only where no member answered. NULL: nobody answered. */
const hf_status *nodes_authority(const struct nodes *nodes);

/* Where clients reach this node: as it was asked, if it answered there; "": nobody knows. */
const char *nodes_endpoint_of(const struct nodes *nodes, uint64_t node_id);

/* NULL: no member. */
const hf_member *member_of(const hf_status *status, uint64_t node_id);
/* The voter, other than this one, that the leader has heard from and that has most of the log.
 * Voters that would refuse commands or have damage come last. 0: there is none. */
uint64_t nodes_best_voter(const struct nodes *nodes, const hf_status *leader);

#endif
