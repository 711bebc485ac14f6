/*
 * call.h - the server-side state of a call. It does no I/O: the session supplies the request bytes
 * and reads the response.
 *
 *                  request complete          reply            all sent, or stream closed
 *      RECEIVING ------------------> HANDLED --------> SENDING ------------------------> released
 *          | error, limit,              |                 ^
 *          | stream closed              | error sent      | a response that bypasses the handler
 *          v                            v                 | (call_take_over)
 *       released                     released             +
 *
 * HANDLED means that the handler has received the call and has not answered yet. In that state, the
 * call belongs to the handler. The client, the deadline or a shutdown can end the HTTP stream
 * before the handler answers. The call is then detached from its session and its `cancelled`
 * callback runs. The handler's later answer only releases the call.
 *
 * A server stream (server_stream.h) stays in HANDLED while the handler sends messages, and in
 * SENDING until the last message and the status have been sent. A client stream (call_intake.h)
 * enters HANDLED as soon as its headers are complete.
 */
#ifndef RPC_CALL_H
#define RPC_CALL_H

#include "call_registry.h"
#include "deadline_queue.h"
#include "http/header_list.h"
#include "protocols/call_protocol.h"
#include "protocols/grpc_framing.h"
#include "rpc/call_policy.h"
#include "rpc/server.h"
#include "server_session.h"

struct call_ending;
struct call_intake;
struct call_work;
struct server_stream;
struct web_form;

enum call_state {
    CALL_FREE,
    CALL_RECEIVING,
    CALL_HANDLED,
    CALL_SENDING,
};

struct rpc_call {
    struct call_registry *registry;
    struct server_session *session; /* NULL if the client no longer waits for the response */
    struct rpc_call *next;          /* link in the session's list of calls, or in the free list */
    struct rpc_call *previous;
    const struct call_protocol *protocol;
    const struct web_form *form; /* the format of a Connect or JSON call */
    const struct call_target *target;
    const struct route *route; /* NULL unless the path matched a REST route */
    int32_t stream_id;
    enum call_state state;
    bool in_handler;          /* the handler is running, so the message must stay valid */
    bool released_in_handler; /* the call ended during the handler; release it on return */
    bool is_stream;           /* counted against the stream limit, not the call limit */
    bool outcome_reported;    /* the outcome has been reported */
    bool is_not_overload;     /* see rpc_call_set_not_overload */
    size_t held_bytes;        /* this call's share of stats.call_bytes */
    /* Entry in the deadline queue. In RECEIVING, it also enforces the stall timeout. */
    struct deadline_entry deadline;
    uint64_t deadline_ms; /* UINT64_MAX if there is no deadline */
    uint64_t received_ms; /* when request data last arrived */

    enum rpc_call_policy policy;
    uint64_t arrived_ms;     /* when the request reached this machine; 0 until that is needed */
    uint64_t left_ms;        /* when an HTTP/1.1 caller left; 0 if it has not */
    struct shedder *shedder; /* counts the call as in flight; may be NULL */

    struct {
        bool is_post;
        bool is_get; /* also true for HEAD */
        bool is_head;
        bool is_grpc;
        bool format_unknown; /* the gRPC content type is not protobuf */
        bool encoding_unknown;
        bool timeout_malformed;
        bool too_large;
        bool complete;
        uint64_t timeout_ms; /* UINT64_MAX if there is no timeout */
        size_t count;        /* excluding pseudo-headers */
        size_t bytes;
        struct header_list list;
    } headers;
    struct grpc_message_reader message;

    struct header_list reply_headers;
    struct call_ending *ending; /* trailers and error details; NULL if there are none */
    int http_status;            /* HTTP status of a JSON reply; 0 if not set */
    bool is_public;             /* shared caches may keep the reply */
    uint64_t cache_until_ms;    /* 0 if the reply must not be cached */
    struct buffer reply;        /* the reply message, encoded in place for the protocol */
    struct bytes body;          /* the bytes to send: `reply`, or a page */
    size_t body_sent;           /* bytes of prefix and body already sent */
    uint8_t prefix[GRPC_PREFIX_BYTES];
    uint8_t prefix_bytes;
    struct call_intake *intake;   /* NULL unless a client stream is being received */
    struct server_stream *stream; /* NULL unless the response is a stream */
    struct call_work *work;       /* JSON conversion running in the thread pool, or NULL */

    void (*cancelled)(void *context, struct rpc_call *call);
    void *cancelled_context;
    void *caller;  /* see rpc_call_set_caller; may be NULL */
    void *account; /* see rpc_call_set_account; may be NULL */
    struct rpc_denial
        *fallback_denial; /* replaces a validation error (rpc_call_set_fallback_denial), or NULL */
    /* Used only while the `admit` hook has deferred its decision. This is the validation error
     * to send once the call is admitted. If it is NULL, rpc_call_admit checks the headers again,
     * and sends the requested page or an error. */
    struct call_refusal *refusal;
    void *trace; /* NULL if the call is not traced */
};

/* Returns a new call in RECEIVING, or NULL if the limit on calls or memory is reached. */
struct rpc_call *call_begin(struct server_session *session, int32_t stream_id);
/* Starts the header timeout, for sessions in which headers can arrive in pieces. */
void call_await_headers(struct rpc_call *call);
/* Starts the client's timeout and the stall timeout. */
void call_start_timeouts(struct rpc_call *call);
/* Stops the stall timeout once the request is complete. Only the client's deadline, if any,
 * remains. */
void call_keep_deadline_only(struct rpc_call *call);
/* Charges `bytes` to the call. Returns false, and charges nothing, if that would exceed the
 * server's memory limit for calls. */
bool call_charge(struct rpc_call *call, size_t bytes);
/* Like call_charge, for request data. It also fails if the connection would take more than its
 * share of the remaining memory. Otherwise a client that never finishes its requests could lock out
 * all others. */
bool call_charge_request(struct rpc_call *call, size_t bytes);
void call_uncharge(struct rpc_call *call, size_t bytes);
/* Moves the call from RECEIVING to HANDLED and runs the handler. The call may be freed on
 * return. */
void call_handle(struct rpc_call *call);
/* Discards the request message after the handler has returned. Returns false if the call was
 * freed. */
bool call_leave_handler(struct rpc_call *call);
/* Counts the call as a streaming call from now on. Returns false if the stream limit is reached or
 * the server is shutting down. */
bool call_become_stream(struct rpc_call *call, struct call_refusal *why);
/* Updates a streaming call's entry in the deadline queue from its deadline and its stall
 * timeouts. */
void call_update_timeout(struct rpc_call *call);
/* Reports the outcome to on_outcome and the tracing hooks, at most once per call. */
void call_report_outcome(struct rpc_call *call, enum rpc_status status, struct bytes reply);
/* Detaches the call from its HTTP stream, after the stream has closed or has been answered without
 * the handler. If a handler owns the call, that handler is notified; otherwise the call ends. The
 * call may be freed on return. */
void call_abandon(struct rpc_call *call);

/* ---- the response (call_answer.c) ---- */

/* Sends an error as the entire response. The caller must then end or abandon the call. If
 * http_status is 0, it is derived from `status`. */
void call_answer_failure(struct rpc_call *call, enum rpc_status status, int http_status,
                         const char *status_message, const struct header_list *metadata);
/* Adds a handler's header to `list`, and asserts the rules of rpc_call_set_metadata. */
void call_add_field(struct header_list *list, const char *name, const char *value);
/* Sends call->reply, once the protocol has encoded it. */
void call_finish_reply(struct rpc_call *call);
/* Sends headers and a body. The call must be in SENDING, and may be freed on return. */
void call_send(struct rpc_call *call, const struct answer_fields *head, struct bytes body);
/* Copies up to `length` bytes of the response body to `out`, for the session. Returns the number of
 * bytes copied, which is 0 if none are available yet or the body has ended. */
size_t call_answer_read(struct rpc_call *call, uint8_t *out, size_t length);
/* Returns whether the whole response body has been read. */
bool call_answer_is_complete(struct rpc_call *call);
/* Returns the number of bytes that can be read now. */
size_t call_answer_available_bytes(const struct rpc_call *call);
/* Returns the number of unread bytes of a unary response. */
static inline size_t call_body_left(const struct rpc_call *call)
{
    return call->prefix_bytes + call->body.len - call->body_sent;
}

/* ---- internal to call*.c and server_stream.c ---- */

void call_set_state(struct rpc_call *call, enum call_state next);
/* Removes the call from its session and releases it. */
void call_end(struct rpc_call *call);
/* Frees the call's memory. Releasing a call, by contrast, can keep it on the free list for
 * reuse. */
void call_destroy(struct rpc_call *call);
/* Creates a second call, in SENDING, to carry a response that bypasses the handler. The new call
 * takes over the HTTP stream and the protocol of `call`, whose session becomes NULL. */
struct rpc_call *call_take_over(struct rpc_call *call);
/* Cancels a JSON conversion whose result is no longer needed (web_convert.c). */
void call_work_cancel(struct call_work *work);
/* Runs the handler's `cancelled` callback, at most once and only if the call is unanswered. */
void call_notify_cancelled(struct rpc_call *call);

#endif
