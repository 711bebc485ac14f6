/*
 * client.h - a gRPC client on a libuv loop. It multiplexes unary and server-streaming calls to one
 * address over one HTTP/2 connection, or several with rpc_client_set_max_streams. Calls beyond the
 * server's limit on concurrent streams wait in the client, in order.
 *
 * The client connects lazily: a call that finds no connection opens one and waits for it. There is
 * no retry and no backoff, so the caller must pace its attempts. If connecting fails, every waiting
 * call ends with UNAVAILABLE and never_sent. If the connection is lost, every call on it ends. In
 * both cases the next call reconnects at once. After a GOAWAY, the old connection stays open for
 * the calls that the server accepted, and new calls open another one.
 *
 * Ownership: a call's path, message and metadata are copied. An outcome and everything it points to
 * are valid only during the callback.
 *
 * Callbacks: each call gets exactly one, never from within rpc_client_call. A callback may start
 * and cancel other calls. No call may be started after rpc_client_close.
 *
 * Threads: use only on the loop thread.
 *
 * Clock: times are in milliseconds, from uv_now(loop).
 *
 * Limits: base/limits.h bounds the number of calls and their memory. A call over a limit ends with
 * RESOURCE_EXHAUSTED and never_sent.
 */
#ifndef RPC_CLIENT_H
#define RPC_CLIENT_H

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "base/bytes.h"
#include "base/error.h"
#include "rpc/status.h"

struct rpc_client;
struct tls_context; /* tls/context.h */
struct rpc_request; /* a call in flight; valid until its callback returns */

enum rpc_client_state {
    RPC_CLIENT_DISCONNECTED,
    RPC_CLIENT_CONNECTING,
    RPC_CLIENT_CONNECTED, /* the server's HTTP/2 SETTINGS frame has arrived */
};

struct rpc_client_config {
    const char *address; /* host:port; copied. A name is resolved on every attempt */
    /* Enables TLS if not NULL. The server's certificate must match the host in `address`. The
     * context must outlive the client. Before each new connection, the client checks the context's
     * certificate files for changes. */
    struct tls_context *tls;
    /* Time allowed for name resolution, connecting and the server's SETTINGS. 0 selects 3,000. */
    uint64_t connect_timeout_ms;
    /* If calls are in flight and the server is silent for this long, the client sends a PING. If
     * the server stays silent for another keepalive_ms, the client drops the connection. 0 selects
     * 5,000. */
    uint64_t keepalive_ms;
    /* Optional. Reports a state change. If the change ends calls, their callbacks run afterwards.
     * `reason` explains a disconnect, and is NULL otherwise. This callback must not close the
     * client. */
    void (*on_state)(void *context, enum rpc_client_state state, const char *reason);
    void *context;
};

struct rpc_metadata {
    const char *name; /* lower-case */
    const char *value;
};

struct rpc_outcome {
    enum rpc_status status;
    const char *message; /* human-readable; "" if there is none, never NULL */
    struct bytes body;   /* the reply; empty unless OK */
    /* True if the server certainly did not execute the call, so the call is safe to send elsewhere,
     * even with a new request id. That is the case if connecting failed, the call was still queued
     * in the client, the stream was refused (REFUSED_STREAM), or the server sent GOAWAY without
     * accepting the call. */
    bool never_sent;
    /*
     * True if the status and message come from the server itself. If neither this nor never_sent is
     * set, the call may or may not have been executed. The same is true when the server answers
     * DEADLINE_EXCEEDED, because its handler may still be working.
     *
     * A server's UNAVAILABLE or RESOURCE_EXHAUSTED guarantees that nothing was executed. A proxy
     * returns these statuses too, when it loses its upstream connection or cannot accept the reply.
     * With these two statuses, `answered` is therefore true only if the response has the metadata
     * RPC_SERVER_MARK.
     */
    bool answered;
    const void *headers; /* for rpc_outcome_metadata */
};

typedef void (*rpc_callback)(void *context, const struct rpc_outcome *outcome);

/* Returns the first value of the response header or trailer with this lower-case name, or NULL. */
const char *rpc_outcome_metadata(const struct rpc_outcome *outcome, const char *name);
/* Returns the retry delay that the server requested (RPC_RETRY_PUSHBACK), or 0 if it sent none. */
uint32_t rpc_outcome_retry_delay_ms(const struct rpc_outcome *outcome);

/* Creates a client without connecting. Returns NULL and sets `error` if the address is not of the
 * form host:port. */
struct rpc_client *rpc_client_open(uv_loop_t *loop, const struct rpc_client_config *config,
                                   struct error *error);

enum rpc_client_state rpc_client_state(const struct rpc_client *client);

/* Starts a unary call. deadline_ms is an absolute time, and 0 selects DEFAULT_DEADLINE_MS from now.
 * With UINT64_MAX, the call lasts until it is answered or the connection is lost. The client
 * enforces the deadline, and also sends it as grpc-timeout. */
struct rpc_request *rpc_client_call(struct rpc_client *client, const char *path,
                                    struct bytes message, uint64_t deadline_ms,
                                    const struct rpc_metadata *metadata, size_t metadata_count,
                                    rpc_callback callback, void *context);

/* Receives one message of a stream. The message is valid until the callback returns or ends the
 * call. */
typedef void (*rpc_message_callback)(void *context, struct rpc_request *request,
                                     struct bytes message);

/* Starts a server-streaming call. on_message receives the messages in order, but only as many as
 * rpc_client_want has requested. After the last message is delivered, `callback` runs with an empty
 * body. If the call ends for any reason other than the server's final status, undelivered messages
 * may be lost. */
struct rpc_request *rpc_client_call_stream(struct rpc_client *client, const char *path,
                                           struct bytes message, uint64_t deadline_ms,
                                           const struct rpc_metadata *metadata,
                                           size_t metadata_count, rpc_message_callback on_message,
                                           rpc_callback callback, void *context);

/* Requests `messages` more messages. The server can send up to LIMIT_WINDOW_BYTES_PER_STREAM ahead
 * of the receiver. Flow control then blocks this stream, but no other call. This function may be
 * called from on_message, and never calls on_message itself. */
void rpc_client_want(struct rpc_request *request, size_t messages);

/* Ends a call with CANCELLED, and runs its callback before returning. It may be called from
 * on_message, but not from the call's own final callback. */
void rpc_client_cancel(struct rpc_request *request);
/* Does the same, but ends the call as if its deadline had passed. */
void rpc_client_expire(struct rpc_request *request);

/* Lets the client have up to max_streams calls open on the server. It opens a further connection,
 * up to LIMIT_CLIENT_CONNECTIONS, only when its others are full. Calls on different connections can
 * overtake each other. If one is lost, the others finish their calls, and later calls use a new
 * one. Waiting calls fail only if that fails too.
 *
 * With the default of 0, the client has one connection, and as many streams as the server allows.
 */
void rpc_client_set_max_streams(struct rpc_client *client, size_t max_streams);

/* Returns the number of calls in flight. */
size_t rpc_client_call_count(const struct rpc_client *client);

/* Closes the connection and ends all calls with CANCELLED. Their callbacks run before this function
 * returns. `closed` (may be NULL) is called in a later loop iteration, after all handles are closed
 * and the client is freed. */
void rpc_client_close(struct rpc_client *client, void (*closed)(void *context), void *context);

#endif
