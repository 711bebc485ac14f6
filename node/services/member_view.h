/*
 * member_view.h - builds protobuf messages that describe the cluster's members as this node sees
 * them. They are used in the replies to Status and to membership changes.
 */
#ifndef NODE_MEMBER_VIEW_H
#define NODE_MEMBER_VIEW_H

#include "holdfast/v1/cluster.pb-c.h"
#include "peers.h"

struct cluster_members {
    size_t count;
    Holdfast__V1__Member *pointers[LIMIT_NODES]; /* the pointer array that protobuf-c needs */
    Holdfast__V1__Member messages[LIMIT_NODES];
    struct replica_member members[LIMIT_NODES];
};

/* Fills `out` with the latest membership, even if it is not committed. Its strings are valid until
 * control returns to the event loop or replica_members is called again. */
void cluster_members_fill(const struct peers *peers, struct cluster_members *out);

/* Returns the client address of node `id`, or "" if it is not known yet. The string is valid until
 * control returns to the event loop. */
const char *cluster_client_address(const struct peers *peers, uint64_t id);

/* Checks a membership change against the current members with contacts_allow_change. Returns false,
 * and sets `why`, if the change is not allowed. */
[[nodiscard]] bool cluster_allows_change(const struct peers *peers,
                                         const struct replica_change *change, struct error *why);

#define DIGEST_TEXT_BYTES 33
/* Formats `digest` as 32 hexadecimal digits. Returns `text`. */
char *digest_text(char text[DIGEST_TEXT_BYTES], struct hash128 digest);

#define CLUSTER_ID_TEXT_BYTES 17
/* Formats `id` as 16 hexadecimal digits. Returns `text`. */
char *cluster_id_text(char text[CLUSTER_ID_TEXT_BYTES], uint64_t id);

/* Returns true if this node is a remote standby, which means that it runs with --remote and is not
 * a voter. Once a failover has made the node a voter, --remote has no effect. */
bool cluster_is_remote(const struct peers *peers);

#endif
