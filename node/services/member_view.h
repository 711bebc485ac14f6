/*
 * member_view.h - the members of the cluster as this node sees them, as protobuf messages: what
 * Status and the changes of members answer with.
 */
#ifndef NODE_MEMBER_VIEW_H
#define NODE_MEMBER_VIEW_H

#include "holdfast/v1/cluster.pb-c.h"
#include "peers.h"

struct cluster_members {
    size_t count;
    Holdfast__V1__Member *pointers[LIMIT_NODES]; /* as responses want them */
    Holdfast__V1__Member messages[LIMIT_NODES];
    struct replica_member members[LIMIT_NODES];
};

/* The latest members, committed or not. What it points to is valid until the loop runs again, or
 * the replica is asked for its members again. */
void cluster_members_fill(const struct peers *peers, struct cluster_members *out);

/* Where this node's clients connect; "": not heard of yet. Valid until the loop runs again. */
const char *cluster_client_address(const struct peers *peers, uint64_t id);

/* False, and why: contacts_allow_change, of the members as they are now. */
bool cluster_allows_change(const struct peers *peers, const struct replica_change *change,
                           struct error *why);

#define DIGEST_TEXT_BYTES 33
char *digest_text(char text[DIGEST_TEXT_BYTES], struct hash128 digest);

#define CLUSTER_ID_TEXT_BYTES 17
/* 16 hexadecimal digits. */
char *cluster_id_text(char text[CLUSTER_ID_TEXT_BYTES], uint64_t id);

/* This node runs with --remote and is not a voter. After a failover, the option has no effect. */
bool cluster_is_remote(const struct peers *peers);

#endif
