/*
 * server_session.h - one connection of a server, without the connection: bytes in, bytes out, calls
 * in between. What is spoken is its type's business (http2_server_session.h), what is said that of
 * each call's face (call_face.h).
 *
 * Never freed inside its own callbacks: what ends it there only marks it (server_session_fault),
 * and the owner, woken, disconnects and frees it later.
 */
#ifndef RPC_SERVER_SESSION_H
#define RPC_SERVER_SESSION_H

#include <assert.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/error.h"
#include "http/header_list.h"

struct call_registry;
struct rpc_call;
struct server_session;

/* ---- what an answer says beside its body ---- */

struct answer_field {
    struct bytes name; /* lower-case, and a literal */
    struct bytes value;
    bool lasts; /* the value is a literal, too: it need not be copied */
};

#define ANSWER_OWN_FIELDS 14

/* A head, or trailers. Not zeroed as a whole, for each call has two: see answer_begin. */
struct answer_fields {
    int http_status; /* 0: trailers */
    size_t count;
    const struct header_list
        *metadata;   /* a handler's, twice LIMIT_REPLY_HEADERS at most; or NULL */
    char length[24]; /* room for a number among the values */
    struct answer_field own[ANSWER_OWN_FIELDS];
};

static inline void answer_begin(struct answer_fields *fields, int http_status,
                                const struct header_list *metadata)
{
    fields->http_status = http_status;
    fields->count = 0;
    fields->metadata = metadata;
}

static inline void answer_add_field(struct answer_fields *fields, struct bytes name,
                                    struct bytes value, bool lasts)
{
    assert(fields->count < ANSWER_OWN_FIELDS);
    fields->own[fields->count++] = (struct answer_field){name, value, lasts};
}

/* The value must stay until the fields have been handed to the session. */
#define ANSWER_ADD(fields, name, value) answer_add_field(fields, BYTES_LITERAL(name), value, false)
#define ANSWER_ADD_LITERAL(fields, name, value)                                                    \
    answer_add_field(fields, BYTES_LITERAL(name), BYTES_LITERAL(value), true)

/* ---- what is spoken ---- */

struct server_session_type {
    /* As the functions of these names below. */
    bool (*receive)(struct server_session *session, struct bytes data, struct error *error);
    void (*hear_out)(struct server_session *session); /* NULL: whoever says no more has gone */
    bool (*gather)(struct server_session *session, struct buffer *out, size_t enough_bytes,
                   struct error *error);
    bool (*is_finished)(const struct server_session *session);
    size_t (*queued_bytes)(const struct server_session *session); /* about; without replies */
    void (*ask)(struct server_session *session); /* NULL: there are no words for it */
    void (*say_goodbye)(struct server_session *session);
    void (*say_last)(struct server_session *session);
    void (*free)(struct server_session *session);

    /* For calls. None of these after server_session_disconnect, but for `assign`. */

    /* The stream is this call's from now on; or, with NULL, goes on without one. */
    void (*assign)(struct server_session *session, int32_t stream_id, struct rpc_call *call);
    /* An answer's head leaves; then, if it has a body, what call_answer_read gives as there is room
     * for it, and what the face of the stream's call says at the end. */
    void (*answer)(struct server_session *session, int32_t stream_id,
                   const struct answer_fields *head, bool has_body);
    /* There is something to read again. */
    void (*resume)(struct server_session *session, struct rpc_call *call);
    /* So much has been taken of a request that is a stream: the client may send as much again. */
    void (*taken)(struct server_session *session, int32_t stream_id, size_t bytes);
    /* These end the answer, past what is left of its body. NULL: there are none in what is spoken.
     */
    void (*trail)(struct server_session *session, int32_t stream_id,
                  const struct answer_fields *trailers);
    /* The answer can't be ended any more: its reader sees that it is not whole. */
    void (*break_off)(struct server_session *session, int32_t stream_id);
};

/* What sessions of all types keep: the first member of their own structs. */
struct server_session {
    const struct server_session_type *type;
    struct call_registry *registry;
    /* Called whenever there may be something to send or to end; often, so it must be cheap when it
     * is repeated. */
    void (*wake)(void *owner);
    void *owner;
    char origin[48];         /* the client's address; without its port */
    bool is_secret;          /* it comes by TLS */
    const char *subject;     /* of the client's certificate; NULL: it has shown none */
    struct tls_session *tls; /* the connection's; NULL without TLS */
    struct rpc_call *calls;
    size_t reply_bytes;    /* of replies, not framed yet */
    uint64_t framed_bytes; /* grows with every byte of an answer that is framed */
    bool greeted;          /* the client has begun as the protocol wants it */
    bool is_near;          /* the client is on this machine */
    bool has_input;  /* something has come whose turn it is: call receive, also with nothing */
    bool is_full;    /* so much has come before its turn that no more should be read */
    bool is_sparing; /* it is idle most of the time: no memory is kept for its next answer */
    bool behind;     /* replies were left over when its last turn was over */
    bool disconnected;
    bool entered;    /* one of receive and gather is under way: neither may be called */
    bool failed;     /* fault[] says why; the owner must cut */
    bool complained; /* the client is being told what it did wrong, and complaint[] says it */
    char fault[160];
    char complaint[160];
};

/* ---- for the owner ---- */

/* Takes what came from the client; handlers run inside. False with a reason: cut the connection. */
static inline bool server_session_receive(struct server_session *session, struct bytes data,
                                          struct error *error)
{
    return session->type->receive(session, data, error);
}

/* The client has shut its end: what it has asked for is answered, and then the session is finished.
 * To be called again each second or so, for the client may be gone altogether. */
static inline void server_session_hear_out(struct server_session *session)
{
    session->type->hear_out(session);
}

/* Appends what is to be sent, until `out` holds `enough_bytes` or there is nothing more. */
static inline bool server_session_gather(struct server_session *session, struct buffer *out,
                                         size_t enough_bytes, struct error *error)
{
    return session->type->gather(session, out, enough_bytes, error);
}

/* Call after the last gather of a turn: what is left could not be sent. */
static inline void server_session_turn_over(struct server_session *session)
{
    session->behind = session->reply_bytes > 0;
}

/* Nothing to read and nothing to send: the connection can be closed. */
static inline bool server_session_is_finished(const struct server_session *session)
{
    return session->type->is_finished(session);
}

/* What waits, in bytes: replies that are not framed yet, and about what is queued besides. */
static inline size_t server_session_waiting_bytes(const struct server_session *session)
{
    return session->reply_bytes + session->type->queued_bytes(session);
}

/* Asks the client for a sign of life. */
static inline void server_session_ask(struct server_session *session)
{
    session->type->ask(session);
}

/* Goodbye, first part: the client is told to go elsewhere with what comes next. */
static inline void server_session_say_goodbye(struct server_session *session)
{
    session->type->say_goodbye(session);
}

/* Second part, also for a client that has not answered: nothing new is taken any more. */
static inline void server_session_say_last(struct server_session *session)
{
    session->type->say_last(session);
}

/* Ends all its calls' streams; nothing is received or sent any more. May be called from anywhere,
 * also inside a handler. */
void server_session_disconnect(struct server_session *session);
/* Disconnects first. Not inside a handler. */
void server_session_free(struct server_session *session);

/* ---- for calls and types ---- */

/* Marks the session as to be cut; the next receive or gather says why. */
void server_session_fault(struct server_session *session, const char *why);

#endif
