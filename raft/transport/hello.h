/*
 * hello.h - who a member is, and whether two members belong together. Pure: what they say to each
 * other in, a verdict out.
 */
#ifndef RAFT_TRANSPORT_HELLO_H
#define RAFT_TRANSPORT_HELLO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"
#include "raft/peer_mark.h"

/* What the caller will use its connection for; others are refused. */
enum hello_purpose {
    HELLO_MESSAGES = 0,
    HELLO_BULK = 1, /* questions for parts of a checkpoint, and the parts: bulk.c */
};

struct hello {
    uint32_t protocol_version;
    uint64_t cluster_id;
    uint64_t node_id;
    uint64_t to_node_id; /* whom the sender means to speak to */
    uint64_t incarnation;
    uint64_t session;                             /* random, one per opened transport */
    uint64_t connection;                          /* counts the connections of a session */
    char client_address[LIMIT_ADDRESS_BYTES + 1]; /* empty: none */
    char peer_address[LIMIT_ADDRESS_BYTES + 1];   /* where to answer it; empty: as members do */
    uint32_t purpose;
    uint64_t predecessor_id;   /* 0: none, or unknown to the sender */
    bool checks_hosts;         /* the sender understands member_hosts and temporary refusals */
    bool replaces_predecessor; /* the predecessor's nodes must fence themselves */
    bool is_fenced;
    bool succeeds_caller; /* in an answer: the caller's cluster is an ancestor of the sender's */
    bool keeps_marks;     /* the sender understands announced marks */
    struct peer_mark seen_mark; /* the last one that the receiver announced to the sender */
};

#define MEMBER_HOSTS_BYTES ((size_t)LIMIT_NODES * (LIMIT_HOST_BYTES + 1))

/* The hosts of the members' peer addresses, in the format of tls/hosts.h. */
struct member_hosts {
    uint64_t index; /* of the configuration entry; 0: none is known */
    char hosts[MEMBER_HOSTS_BYTES + 1];
};

/* Does `theirs` come from another node of our cluster that means us and speaks our protocol? False
 * and the reason, worded so that it reads right in the logs of both. */
bool hello_check(const struct hello *ours, const struct hello *theirs, struct error *why);

/* Returns whether the cluster of `successor` was restored or forced from that of `predecessor`. */
bool hello_succeeds(const struct hello *successor, const struct hello *predecessor);

/* Was the hello sent before the session's connection of this number? Of different sessions nothing
 * is known: the one heard last counts as the newer. */
bool hello_is_older(const struct hello *hello, uint64_t session, uint64_t connection);

#endif
