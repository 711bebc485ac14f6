/*
 * server_session.h - the HTTP layer of one server connection, without the socket. A session turns
 * input bytes into calls, and responses into output bytes. The session's type implements the HTTP
 * version (http1_server_session.h, http2_server_session.h). Each call's protocol (call_protocol.h)
 * determines the content.
 *
 * A session is never freed inside its own callbacks. A fatal error in a callback only marks the
 * session as failed (server_session_fail) and wakes its owner, the connection. The owner
 * disconnects and frees the session later.
 */
#ifndef RPC_SERVER_SESSION_H
#define RPC_SERVER_SESSION_H

#include <assert.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/error.h"
#include "http/header_list.h"
#include "socket_times.h"

struct call_registry;
struct rpc_call;
struct server_session;

/* ---- response headers and trailers ---- */

struct answer_field {
    struct bytes name; /* a lower-case string literal */
    struct bytes value;
    bool is_literal; /* the value is a literal too, so it need not be copied */
};

#define ANSWER_MAX_FIELDS 14

/* A block of response headers or trailers. Initialize it with answer_begin, which is cheaper than
 * zeroing the whole struct. */
struct answer_fields {
    int http_status; /* 0 for trailers */
    size_t count;
    /* The handler's headers, or NULL. There are at most 2 * LIMIT_REPLY_HEADERS. */
    const struct header_list *metadata;
    char length[24];        /* storage for the Content-Length value */
    char cache_control[64]; /* storage for the Cache-Control value */
    struct answer_field server_fields[ANSWER_MAX_FIELDS];
};

static inline void answer_begin(struct answer_fields *fields, int http_status,
                                const struct header_list *metadata)
{
    fields->http_status = http_status;
    fields->count = 0;
    fields->metadata = metadata;
}

static inline void answer_add_field(struct answer_fields *fields, struct bytes name,
                                    struct bytes value, bool is_literal)
{
    assert(fields->count < ANSWER_MAX_FIELDS);
    fields->server_fields[fields->count++] = (struct answer_field){name, value, is_literal};
}

/* The value must stay valid until the fields have been passed to the session. */
#define ANSWER_ADD(fields, name, value) answer_add_field(fields, BYTES_LITERAL(name), value, false)
#define ANSWER_ADD_LITERAL(fields, name, value)                                                    \
    answer_add_field(fields, BYTES_LITERAL(name), BYTES_LITERAL(value), true)

/* ---- the interface of an HTTP version ---- */

struct server_session_type {
    /* Operations for the owner. See the server_session_* wrappers below. */
    bool (*receive)(struct server_session *session, struct bytes data, struct error *error);
    void (*half_close)(struct server_session *session); /* if NULL, EOF closes the connection */
    bool (*gather)(struct server_session *session, struct buffer *out, size_t target_bytes,
                   struct error *error);
    bool (*is_finished)(const struct server_session *session);
    size_t (*queued_bytes)(const struct server_session *session); /* estimate, excluding replies */
    void (*send_ping)(struct server_session *session); /* NULL if the HTTP version has no ping */
    void (*begin_shutdown)(struct server_session *session);
    void (*finish_shutdown)(struct server_session *session);
    void (*free)(struct server_session *session);

    /* Operations for calls. Only `assign` may be used after server_session_disconnect. */

    /* Attaches `call` to the stream, or detaches the current call if `call` is NULL. */
    void (*assign)(struct server_session *session, int32_t stream_id, struct rpc_call *call);
    /* Sends the response headers. If has_body is set, the session then sends the data from
     * call_answer_read as flow control allows, followed by the protocol's trailers. */
    void (*answer)(struct server_session *session, int32_t stream_id,
                   const struct answer_fields *head, bool has_body);
    /* Signals that call_answer_read has more data. */
    void (*resume)(struct server_session *session, struct rpc_call *call);
    /* Returns flow-control credit for `bytes` consumed bytes of a client stream. */
    void (*consumed)(struct server_session *session, int32_t stream_id, size_t bytes);
    /* Ends the response with trailers, skipping any unsent body. NULL if the session does not
     * support trailers. */
    void (*send_trailers)(struct server_session *session, int32_t stream_id,
                          const struct answer_fields *trailers);
    /* Aborts a response that cannot be completed, so that the client sees it as truncated. */
    void (*abort_response)(struct server_session *session, int32_t stream_id);
};

/* The state common to all session types. It is the first member of each type's struct. */
struct server_session {
    const struct server_session_type *type;
    struct call_registry *registry;
    /* Called whenever the session may have output or may have finished. It is called often, so
     * repeated calls must be cheap. */
    void (*wake)(void *owner);
    void (*read_times)(void *owner, struct socket_times *times); /* may be NULL */
    void *owner;
    char origin[48];         /* the client's IP address, without the port */
    bool uses_tls;           /* the connection uses TLS */
    const char *subject;     /* subject of the client's certificate, or NULL */
    struct tls_session *tls; /* owned by the connection; NULL without TLS */
    struct rpc_call *calls;
    size_t reply_bytes;    /* reply bytes that are not framed yet */
    uint64_t framed_bytes; /* total response bytes framed, for detecting stalls */
    bool received_preface; /* the client has sent a valid connection preface */
    bool is_local;         /* the client is on this machine */
    bool has_input;        /* buffered input is ready: call `receive`, even without new data */
    bool is_full;          /* too much input is buffered: stop reading the socket */
    /* Free the output buffers between responses, because the connection is usually idle. */
    bool frees_buffers;
    bool has_unsent_replies; /* replies were left unsent after the last flush */
    bool disconnected;
    /* The client has left: the owner must close the connection, and send nothing. */
    bool is_dropped;
    bool has_next_request;   /* HTTP/1.1 input is buffered behind the current request */
    bool in_callback;        /* `receive` or `gather` is running; neither may be re-entered */
    bool failed;             /* the owner must close the connection; `fault` has the reason */
    bool has_protocol_error; /* a protocol error is being sent; `protocol_error` has its text */
    char fault[160];
    char protocol_error[160];
};

/* ---- for the owner ---- */

/* Processes input from the client, which may run handlers. Returns false and sets `error` if the
 * connection must be closed. */
[[nodiscard]] static inline bool server_session_receive(struct server_session *session,
                                                        struct bytes data, struct error *error)
{
    return session->type->receive(session, data, error);
}

/* Handles a half-close by the client. The session answers the pending requests, and then finishes.
 * Call this function again about once a second, to detect a client that has disconnected
 * completely. */
static inline void server_session_half_close(struct server_session *session)
{
    session->type->half_close(session);
}

/* Appends pending output until `out` holds `target_bytes` or nothing is left. Returns false and
 * sets `error` if the connection must be closed. */
[[nodiscard]] static inline bool server_session_gather(struct server_session *session,
                                                       struct buffer *out, size_t target_bytes,
                                                       struct error *error)
{
    return session->type->gather(session, out, target_bytes, error);
}

/* Records whether replies remain unsent. Call it after the last gather of a loop iteration. */
static inline void server_session_end_flush(struct server_session *session)
{
    session->has_unsent_replies = session->reply_bytes > 0;
}

/* Returns whether the session has nothing left to read or send, so the connection can be closed. */
static inline bool server_session_is_finished(const struct server_session *session)
{
    return session->type->is_finished(session);
}

/* Returns the size of the pending output: unframed replies, plus an estimate of other queued
 * data. */
static inline size_t server_session_waiting_bytes(const struct server_session *session)
{
    return session->reply_bytes + session->type->queued_bytes(session);
}

/* Pings the client. */
static inline void server_session_ping(struct server_session *session)
{
    session->type->send_ping(session);
}

/* Starts a graceful shutdown, by telling the client to send new requests elsewhere. */
static inline void server_session_begin_shutdown(struct server_session *session)
{
    session->type->begin_shutdown(session);
}

/* Completes a graceful shutdown, even if the client has not acknowledged the first step. New
 * requests are no longer accepted. */
static inline void server_session_finish_shutdown(struct server_session *session)
{
    session->type->finish_shutdown(session);
}

/* Abandons all of the session's calls, and stops all input and output. This function is safe to
 * call from anywhere, including a handler. */
void server_session_disconnect(struct server_session *session);
/* Disconnects and frees the session. Must not be called from a handler. */
void server_session_free(struct server_session *session);

/* ---- for calls and session types ---- */

/* Marks the session as failed. The next `receive` or `gather` returns `why` as its error. */
void server_session_fail(struct server_session *session, const char *why);

#endif
