/*
 * requests.h - the state that all request handlers share, and helpers that decode the request and
 * send the reply of a unary call.
 *
 * Threads: event loop only.
 */
#ifndef NODE_REQUESTS_H
#define NODE_REQUESTS_H

#include "access/access.h"
#include "decode_arena.h"
#include "peers.h"
#include "read_prefetch.h"

struct requests {
    struct core *core;
    const struct peers *peers;
    struct access *access;
    struct report_reuse *reports;
    struct hot_skus *hot_reads;
    struct read_prefetch prefetch;
    /* The permission checks of one event-loop iteration share this attempt, because one read of a
     * socket can deliver hundreds of calls. */
    struct state_attempt checks;
    /* The numbers of reads and of commands' permission checks that were given up as slow. */
    uint64_t slow_reads;
    uint64_t slow_checks;
    uint64_t upcoming_totals[UPCOMING_RULES]; /* see upcoming_rules.h */
    struct arena arena;                       /* memory for decoding the current request */
    struct arena replies;                     /* memory for building the current reply */
    bool is_stopping;                         /* the node has received a stop signal */
};

/* Validates and decodes a request. The result is valid until the next request is decoded. If the
 * message is invalid, fails the call and returns NULL. */
void *requests_decode(struct requests *requests, struct rpc_call *call,
                      const ProtobufCMessageDescriptor *descriptor, struct bytes message);
void requests_reply(struct rpc_call *call, const ProtobufCMessage *response);
/* Arranges for *cancelled to be set if the client cancels the call. */
void requests_flag_on_cancel(struct rpc_call *call, bool *cancelled);

#endif
