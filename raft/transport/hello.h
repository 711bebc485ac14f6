/*
 * hello.h - the hello, with which a node identifies itself at the start of a connection, and the
 * checks that it must pass. The checks are pure functions.
 */
#ifndef RAFT_TRANSPORT_HELLO_H
#define RAFT_TRANSPORT_HELLO_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"
#include "raft/ancestry.h"
#include "raft/page_key.h"
#include "raft/peer_mark.h"

/* The purpose of a connection. A hello with any other value is refused. */
enum hello_purpose {
    HELLO_MESSAGES = 0,
    HELLO_BULK = 1, /* checkpoint requests and parts (bulk.c) */
};

struct hello {
    uint32_t protocol_version;
    uint64_t cluster_id;
    uint64_t node_id;
    uint64_t to_node_id; /* the node that the sender intends to reach */
    /* Identifies the sender's data directory. It is chosen at random when the directory is
     * created. */
    uint64_t incarnation;
    uint64_t session;    /* chosen at random each time a transport is opened */
    uint64_t connection; /* sequence number of the connection within the session */
    char client_address[LIMIT_ADDRESS_BYTES + 1]; /* empty if there is none */
    char peer_address[LIMIT_ADDRESS_BYTES + 1];   /* where to dial the sender; may be empty */
    uint32_t purpose;
    /* The cluster from which the sender's cluster was recovered; 0 if none or unknown. */
    uint64_t predecessor_id;
    struct ancestry ancestry;
    /* The sender's release lacks peer features that this one requires (peer.proto). */
    bool is_outdated;
    bool replaces_predecessor; /* the nodes of earlier clusters must stop serving */
    /* The sender has stopped serving, because a recovered cluster has replaced its own. */
    bool is_fenced;
    /* Set only in an answer, to the result of hello_is_related. */
    bool succeeds_caller;
    /* The receiver's own mark, as the sender last saw it. If the receiver's data directory is
     * behind this mark, the directory has been replaced by an older copy. */
    struct peer_mark seen_mark;
    uint32_t checkpoint_window;    /* checkpoint requests that the sender queues; 0 for only one */
    struct peer_page_key page_key; /* set only in an answer that accepts the connection */
};

#define MEMBER_HOSTS_BYTES ((size_t)LIMIT_NODES * (LIMIT_HOST_BYTES + 1))

/* The hosts of the members' peer addresses, in the format of tls/hosts.h. */
struct member_hosts {
    uint64_t index; /* log index of the configuration; 0 if unknown */
    char hosts[MEMBER_HOSTS_BYTES + 1];
};

/* Returns true if `theirs` comes from another node of the same cluster, uses the same protocol
 * version, is not outdated, and is addressed to this node. Otherwise stores the reason in `why`,
 * worded so that it makes sense in the logs of both nodes. */
[[nodiscard]] bool hello_check(const struct hello *ours, const struct hello *theirs,
                               struct error *why);

/* Returns true if the cluster of `successor` descends from that of `ancestor`, through one or more
 * restores or forced recoveries. */
bool hello_is_successor(const struct hello *successor, const struct hello *ancestor);

/* Returns true if `theirs` comes from another cluster that is an ancestor of ours, or that shares
 * an ancestor with it. */
bool hello_is_related(const struct hello *ours, const struct hello *theirs);

/* Returns true if both clusters have a time of recovery, and theirs is the later. Clocks can be
 * wrong, so an ancestor of our cluster is never later. */
bool hello_is_recovered_later(const struct hello *ours, const struct hello *theirs);

/* Returns true if the hello's connection is no newer than the connection with this session and
 * number. Connections of different sessions cannot be ordered, so a hello from another session
 * always counts as newer. */
bool hello_is_older(const struct hello *hello, uint64_t session, uint64_t connection);

#endif
