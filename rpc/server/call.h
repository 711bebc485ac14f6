/*
 * call.h - a call on the server's side. No I/O: its session brings the bytes and takes the answer.
 *
 *                 message whole            reply            all sent, or stream gone
 *    RECEIVING ------------------> HANDLED --------> SENDING ------------------------> released
 *        | fault, limit, stream gone  |                 ^
 *        v                            | fail: said      | an answer that needs no handler, or goes
 *     released                        v                 | over its head (call_take_over)
 *                                  released             +
 *
 * A call in HANDLED belongs to its handler. When its stream ends before the answer, because of the
 * client, the deadline or the server's end, it loses its session, its `cancelled` is called, and
 * the answer that comes later only releases it.
 *
 * A handler may make its call a stream (server_stream.h): it stays in HANDLED while messages are
 * sent, and in SENDING until the last of them and the status have left. A method that takes many
 * messages gets its call when the headers are whole, and HANDLED begins there (call_intake.h).
 */
#ifndef RPC_CALL_H
#define RPC_CALL_H

#include "call_registry.h"
#include "deadline_queue.h"
#include "http/header_list.h"
#include "protocols/call_face.h"
#include "protocols/grpc_framing.h"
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
    struct server_session *session; /* NULL: nobody waits for the answer */
    struct rpc_call *next;          /* of the session's calls, or of the free ones */
    struct rpc_call *previous;
    const struct call_face *face;
    const struct web_form *form; /* of the web's face */
    const struct call_target *target;
    const struct route *route; /* NULL: the path is the target's own */
    int32_t stream_id;
    enum call_state state;
    bool in_handler; /* the handler has not returned: the message must stay */
    bool released_in_handler;
    bool is_stream;       /* it counts as one, and not as a call */
    bool is_told;         /* how it has ended */
    bool is_not_overload; /* see rpc_call_set_not_overload */
    size_t held_bytes;    /* its part of the registry's total */
    struct deadline_entry
        deadline;         /* while RECEIVING it also sees to it that the request goes on */
    uint64_t deadline_ms; /* UINT64_MAX: none */
    uint64_t received_ms; /* when something of the request came last */

    struct {
        bool is_post;
        bool is_get; /* or HEAD, of which is_head tells */
        bool is_head;
        bool is_grpc;
        bool format_unknown; /* gRPC's messages are no protobuf */
        bool encoding_unknown;
        bool timeout_malformed;
        bool too_large;
        bool complete;
        uint64_t timeout_ms; /* UINT64_MAX: none */
        size_t count;        /* without HTTP/2's own */
        size_t bytes;
        struct header_list list;
    } headers;
    struct grpc_message_reader message;

    struct header_list reply_headers;
    struct call_ending *ending; /* NULL: there is nothing beside the status */
    int http_status;            /* of the reply, if its face wants one; 0: nobody has said */
    struct buffer reply;        /* a message, then what its face has made of it */
    struct bytes body;          /* what leaves: that, or a page */
    size_t body_sent;           /* of prefix and body */
    uint8_t prefix[GRPC_PREFIX_BYTES];
    uint8_t prefix_bytes;
    struct call_intake *intake;   /* NULL: the request is one message, or nobody takes more */
    struct server_stream *stream; /* NULL: the answer is one message */
    struct call_work *work;       /* its message, or its reply, is in the pool; NULL: neither is */

    void (*cancelled)(void *context, struct rpc_call *call);
    void *cancelled_context;
    void *caller;                 /* for the handler; NULL: nobody has said */
    void *account;                /* for who counts its callers' calls; NULL: it is on nobody's */
    struct rpc_denial *doubt;     /* what it hears if its handler never gets it; NULL: the truth */
    struct call_refusal *refusal; /* that is the truth, while the door keeps it; NULL: a page */
    void *trace;                  /* the follower's; NULL: nobody follows it */
};

/* A call in RECEIVING, or NULL when there are too many. */
struct rpc_call *call_begin(struct server_session *session, int32_t stream_id);
/* For sessions whose headers may come piece by piece: they must be whole in time. */
void call_await_headers(struct rpc_call *call);
/* The deadline runs from here. */
void call_start_clock(struct rpc_call *call);
/* The request is whole: from now on the client's deadline counts, if it has one, and nothing else.
 */
void call_keep_deadline_only(struct rpc_call *call);
/* Counts bytes the call holds; false, and not counted, when that is too much for all calls. */
bool call_hold(struct rpc_call *call, size_t bytes);
/* The same for what a client sends: false also when its connection would take all that is left, for
 * whoever begins requests and never ends them would keep everybody out. */
bool call_hold_request(struct rpc_call *call, size_t bytes);
void call_unhold(struct rpc_call *call, size_t bytes);
/* RECEIVING -> HANDLED, runs the handler. The call may be gone when this returns. */
void call_handle(struct rpc_call *call);
/* The handler has returned, and its message goes. False: the call is gone. */
bool call_leave_handler(struct rpc_call *call);
/* From now on the call counts as a stream. False: there are too many, or the server stops. */
bool call_become_stream(struct rpc_call *call, struct call_refusal *why);
/* For streams: looks again at when the call has to be ended unless it goes on. */
void call_set_clock(struct rpc_call *call);
/* How it has ended, to who counts that; once. */
void call_tell_outcome(struct rpc_call *call, enum rpc_status status, struct bytes reply);
/* The stream is gone, or has been answered over the handler's head. The call may be gone when this
 * returns. */
void call_abandon(struct rpc_call *call);

/* ---- its answer: call_answer.c ---- */

/* The whole answer is this failure; the call is to end, or to go on without its stream. http_status
 * 0: that of the status. */
void call_answer_failure(struct rpc_call *call, enum rpc_status status, int http_status,
                         const char *words, const struct header_list *metadata);
/* A handler's: held against what rpc_call_set_metadata says of both. */
void call_add_field(struct header_list *list, const char *name, const char *value);
/* For faces: call->reply has the form in which it leaves, and does. */
void call_finish_reply(struct rpc_call *call);
/* Likewise: head and body leave. The call is in SENDING, or gone when there is no more to say. */
void call_send(struct rpc_call *call, const struct answer_fields *head, struct bytes body);
/* For sessions: the next bytes of the body, at most so many; 0: none now, or none any more. */
size_t call_answer_read(struct rpc_call *call, uint8_t *out, size_t length);
/* Everything has been read. */
bool call_answer_is_over(struct rpc_call *call);
/* How many bytes can be read now. */
size_t call_answer_ready(const struct rpc_call *call);
/* What has not been read, of an answer that is no stream. */
static inline size_t call_body_left(const struct rpc_call *call)
{
    return call->prefix_bytes + call->body.len - call->body_sent;
}

/* ---- for the files that call.h stands for, and server_stream.c ---- */

void call_move_to(struct rpc_call *call, enum call_state next);
/* Nobody has to do with the call any more: it leaves its session and is released. */
void call_end(struct rpc_call *call);
void call_discard(struct rpc_call *call);
/* A call of its own for an answer over the handler's head: it has the other's stream and face, and
 * is in SENDING; the other one's session is NULL then. */
struct rpc_call *call_take_over(struct rpc_call *call);
/* web_convert.c: nobody wants it any more. */
void call_work_give_up(struct call_work *work);
/* The handler of a call that is still its own learns that nobody waits; once. */
void call_tell_cancelled(struct rpc_call *call);

#endif
