/*
 * status.h - the gRPC status codes, and the names of Holdfast's metadata headers. The table lists
 * each status with its name, its fixed gRPC number, its HTTP status for JSON clients, and a default
 * message.
 *
 * Sources: the gRPC project's statuscodes.md, and google.rpc.Code for the HTTP statuses.
 */
#ifndef RPC_STATUS_H
#define RPC_STATUS_H

/* Marks an error as coming from the server itself, not from a proxy. The value is the server's
 * name. */
#define RPC_SERVER_MARK "holdfast-node"
/* Set in the response to a call that was counted against a per-caller limit. */
#define RPC_LIMITED_MARK "holdfast-limited"

/* Headers that keep a client from talking to the wrong cluster. These are sent in replies: */
#define RPC_CLUSTER "holdfast-cluster" /* the id of the answering node's cluster */
/* The id of the cluster that the answering node's cluster replaces. */
#define RPC_PREDECESSOR "holdfast-predecessor"
#define RPC_LEADER      "holdfast-leader"    /* the leader hint: the leader's client address */
#define RPC_LEADER_ID   "holdfast-leader-id" /* the leader's identity, "CLUSTER.INCARNATION" */
/* These are sent in requests: */
/* The expected cluster id or node identity. A node that does not match refuses the request. */
#define RPC_EXPECT "holdfast-expect"
/* Comma-separated ids of retired clusters. Their nodes must refuse the request. */
#define RPC_RETIRED "holdfast-retired"

/* The number of earlier attempts, which a gRPC library sends with a retry (gRFC A6). */
#define RPC_PREVIOUS_ATTEMPTS "grpc-previous-rpc-attempts"

/* The number of milliseconds to wait before retrying a refused call (gRFC A6). */
#define RPC_RETRY_PUSHBACK "grpc-retry-pushback-ms"

#define RPC_STATUSES(X)                                                                            \
    X(OK, 0, 200, "done")                                                                          \
    X(CANCELLED, 1, 499, "the caller cancelled the call")                                          \
    X(UNKNOWN, 2, 500, "the outcome is unknown")                                                   \
    X(INVALID_ARGUMENT, 3, 400, "the request is malformed")                                        \
    X(DEADLINE_EXCEEDED, 4, 504, "the deadline passed before the call completed")                  \
    X(NOT_FOUND, 5, 404, "not found")                                                              \
    X(ALREADY_EXISTS, 6, 409, "the resource already exists")                                       \
    X(PERMISSION_DENIED, 7, 403, "permission denied")                                              \
    X(RESOURCE_EXHAUSTED, 8, 429, "a resource limit is reached")                                   \
    X(FAILED_PRECONDITION, 9, 400, "the system is not in the required state")                      \
    X(ABORTED, 10, 409, "the call was aborted and can be retried")                                 \
    X(OUT_OF_RANGE, 11, 400, "a value is out of range")                                            \
    X(UNIMPLEMENTED, 12, 501, "the operation is not implemented")                                  \
    X(INTERNAL, 13, 500, "internal server or protocol error")                                      \
    X(UNAVAILABLE, 14, 503, "the server is unavailable")                                           \
    X(DATA_LOSS, 15, 500, "data is lost or corrupt")                                               \
    X(UNAUTHENTICATED, 16, 401, "the caller is not authenticated")

enum rpc_status {
#define X(name, number, http, text) RPC_##name = (number),
    RPC_STATUSES(X)
#undef X
};

/* These functions return a status's name ("RESOURCE_EXHAUSTED"), its default message and its HTTP
 * status. A number outside the table is treated as UNKNOWN. */
const char *rpc_status_name(enum rpc_status status);
const char *rpc_status_text(enum rpc_status status);
int rpc_status_http(enum rpc_status status);

/* Converts a status number from the wire. A number outside the table becomes UNKNOWN, as gRPC
 * requires. */
enum rpc_status rpc_status_of_number(long number);

#endif
