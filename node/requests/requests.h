/*
 * requests.h - what every request handler needs, and the first and last step of a unary call.
 *
 * Threads: the loop's.
 */
#ifndef NODE_REQUESTS_H
#define NODE_REQUESTS_H

#include "access/access.h"
#include "decode_arena.h"
#include "peers.h"

struct requests {
    struct core *core;
    const struct peers *peers;
    struct access *access;
    struct arena arena;   /* the request that is being handled */
    struct arena replies; /* its reply */
    bool is_stopping;     /* the node has received a stop signal */
};

/* Returns the request, which is valid until the next one, or NULL after failing the call. */
void *requests_decode(struct requests *requests, struct rpc_call *call,
                      const ProtobufCMessageDescriptor *descriptor, struct bytes message);
void requests_reply(struct rpc_call *call, const ProtobufCMessage *response);
/* Sets *cancelled if the client cancels the call. */
void requests_note_cancel(struct rpc_call *call, bool *cancelled);

#endif
