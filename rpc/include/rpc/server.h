/*
 * server.h - a server of calls on a libuv loop: gRPC over HTTP/2, and beside it on the same port
 * JSON and the Connect protocol, over HTTP/1.1 and HTTP/2 (web_face.h). It knows no service: a
 * table of methods is handed in, most of which take one message. grpc.health.v1.Health is built
 * in. Handlers see messages in protobuf, whichever way they came.
 *
 * The life of a call: the whole request message is there -> handler(context, call, message) -> at
 * any later time, on the same thread, exactly one of rpc_call_reply, rpc_call_reply_take and
 * rpc_call_fail. Or rpc_call_stream, and many messages: see "streams" below, also for methods that
 * take many. What is answered in one turn of the loop leaves in one write per connection.
 *
 * Ownership: the message and what rpc_call_metadata returns belong to the call; the message is
 * valid during the handler only. The call object is valid until it is answered, whatever happened
 * to its stream, its connection or the server: an answer that can't be delivered any more is
 * dropped silently. Nobody else frees it, so every call must be answered.
 * Threads: everything on the loop's thread.
 * Clock: milliseconds of uv_now(loop).
 * Errors: a client that misbehaves loses its call or its connection, never the process. Everything
 * is bounded: what exceeds calls or bytes held is refused at once with RESOURCE_EXHAUSTED.
 */
#ifndef RPC_SERVER_H
#define RPC_SERVER_H

#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "base/bytes.h"
#include "base/error.h"
#include "rpc/status.h"

struct metrics_text;
struct rpc_server;
struct rpc_call;
struct tls_context; /* tls/context.h */

typedef void (*rpc_handler)(void *context, struct rpc_call *call, struct bytes message);

struct rpc_method {
    const char *path; /* "/holdfast.v1.Ledger/Reserve" */
    rpc_handler handler;
    /* What its messages are in JSON; NULL: it takes and gives them in protobuf only. */
    const ProtobufCMessageDescriptor *input;
    const ProtobufCMessageDescriptor *output;
    bool streams;    /* it answers with many messages: its handler calls rpc_call_stream */
    bool takes_many; /* it takes many messages: its handler calls rpc_call_receive */
    bool reads;      /* it changes nothing: it may be called by GET, and from any browser */
    /* The HTTP status of a reply, for callers in plain JSON; NULL: 200. */
    int (*http_status)(struct bytes reply);
    void *context; /* for the handler; NULL: the server's */
};

/* A path under which a method can be called as well, by HTTP and in common JSON
 * (json/message_json.h tells what that is): for callers who have always done it so. A part in
 * braces is a field of the request; the query of a GET, or the body, has the others. Failures are
 * {"code", "message"}, with the status 409 for FAILED_PRECONDITION. */
struct rpc_route {
    const char *verb; /* "GET", for methods that change nothing; "POST", "PUT", "PATCH", "DELETE" */
    const char *path; /* "/stocks/{sku}/threshold" */
    const char *method; /* a path of the table of methods; one message in, one out */
};

/* A file for browsers, which the caller keeps for as long as the server lives. */
struct rpc_page {
    const char *path; /* "/", "/console/main.js" */
    const char *content_type;
    struct bytes body;
    /* NULL: the body is the above. Else it is made anew for each request, with the server's
     * context, and nobody keeps a copy. */
    void (*make)(void *context, struct buffer *out);
};

/* What a request asks for, for who lets it in: one of these, or what is not there. */
struct rpc_errand {
    size_t method;               /* its place in the table of methods; SIZE_MAX: it is none */
    const struct rpc_page *page; /* or NULL */
    bool is_health;              /* grpc.health.v1 */
    bool is_refused;             /* it is no good: who comes in hears why (rpc_call_set_doubt) */
};

/* Why a request does not come in. */
struct rpc_denial {
    enum rpc_status status; /* UNAUTHENTICATED says by a header, too, what is asked for */
    struct error why;
    /* What a browser is shown instead, with the status of the above: it is asked for by GET, and
     * answered with a page. NULL: the words. */
    const struct rpc_page *page;
};

/* How a call has ended that a handler had, for who counts them. */
struct rpc_call_outcome {
    const struct rpc_call *call;
    size_t method;          /* its place in the table of methods */
    enum rpc_status status; /* CANCELLED, DEADLINE_EXCEEDED: nobody waits any more, perhaps */
    struct bytes reply;     /* OK: the message, in protobuf */
    uint64_t received_ms;   /* when the last of its request came, on uv_now's clock */
};

/* Who follows calls from their handler to the last byte of their answer, for traces. Streams are
 * not followed. The context is the server's. */
struct rpc_call_follower {
    /* Just before the handler. What it returns goes with the call (rpc_call_trace); NULL: the call
     * is not followed, and costs no more. */
    void *(*begin)(void *context, struct rpc_call *call);
    /* The handler has returned; it may have answered the call, or will. */
    void (*returned)(void *context, void *trace);
    /* The call has an answer, or nobody waits for one any more; its handler may be at work still.
     */
    void (*answered)(void *context, void *trace, const struct rpc_call_outcome *outcome);
    /* The answer has left, or was dropped, and the handler has done: nothing more will be heard. */
    void (*end)(void *context, void *trace);
};

/* Each 0 means: as base/limits.h has it. */
struct rpc_server_limits {
    size_t message_bytes;             /* one request */
    size_t headers;                   /* of one request, and */
    size_t header_bytes;              /* their names and values together */
    size_t connections;               /* more are closed as soon as they are accepted */
    size_t streams_per_connection;    /* told to clients (SETTINGS_MAX_CONCURRENT_STREAMS) */
    size_t calls;                     /* begun and not answered, over all connections */
    size_t call_bytes;                /* requests and replies held, over all connections; once half
                                         is, none may have all that is left */
    size_t streams;                   /* over all connections; they don't count as calls, and */
    size_t stream_bytes;              /* what waits for one's reader, prefixes included */
    size_t send_bytes_per_connection; /* waiting to be written; above it we stop reading */
    uint64_t preface_timeout_ms; /* a connection must have begun to speak, and the headers of an
                                    HTTP/1.1 request must be whole */
    uint64_t stall_timeout_ms;   /* a client must take something of what waits for it, of each
                                    stream too, and send something of a request begun */
    uint64_t silence_ms;         /* a client with calls under way that says nothing for so long is
                                    asked for a sign of life, and cut if it is silent as long again */
    uint64_t idle_ms;            /* an HTTP/1.1 connection that asks for nothing is closed */
};

struct tls_session; /* tls/session.h */

struct rpc_server_config {
    /* host:port: IPv4, [IPv6], or a name, of which every address is listened on (base/listening.h);
     * port 0: any free one. */
    const char *address;
    const struct rpc_method *methods; /* copied; paths must outlive the server */
    size_t method_count;
    const struct rpc_route *routes; /* copied; their texts must outlive the server */
    size_t route_count;
    const struct rpc_page *pages; /* must outlive the server, as what they point to */
    size_t page_count;
    /* What JSON that people write must not leave out or empty (json/message_json.h); NULL: none. */
    const struct message_need *needs;
    /* Names under which browsers may reach this server, with commas between, beside localhost and
     * addresses. Copied; NULL: none. And what an operator sets to add one, for the words of a
     * refusal. */
    const char *host_names;
    const char *host_names_option;
    /* Who this is, and where else a method may be, said to callers of one that is not here.
     * Outlives the server; NULL: nothing is said. */
    const char *introduction;
    /* Stands in every failure that this server answers (RPC_SERVER_MARK), so that clients can tell
     * it from a proxy's. Printable ASCII, copied; NULL: no mark. */
    const char *name;
    /* Clients may speak TLS, or must. The context outlives the server, which does not look after
     * its files; NULL: TLS is not spoken. */
    struct tls_context *tls;
    bool tls_only;
    void *context; /* for handlers and all that follows */
    /* Optional: the one door. Everything goes through it that is asked of this server, when its
     * headers are whole and before anything is said of it: methods, health and reflection among
     * them, pages, and paths that lead nowhere. True: it may go on. Before it returns it may say
     * who the caller is (rpc_call_set_caller), and add headers to the answer. A server without a
     * door lets browsers change something on its own machine alone (web_guard.c).
     *
     * False with the status RPC_OK: it can't say yet, and keeps the call: rpc_call_let_in or
     * rpc_call_fail follows, later. Not where a method is asked for, whose handler can wait, unless
     * that will never see the call. */
    bool (*admit)(void *context, struct rpc_call *call, const struct rpc_errand *errand,
                  struct rpc_denial *denial);
    /* Optional. Runs before `admit`; false refuses a request that was meant for another server. */
    bool (*check_destination)(void *context, const struct rpc_call *call,
                              struct rpc_denial *denial);
    /* Optional. Runs when a request has been admitted, and may add headers to its answer. */
    void (*on_admitted)(void *context, struct rpc_call *call, const struct rpc_errand *errand);
    /* A call hears what rpc_call_set_doubt has said, and no handler will see it. May be NULL. */
    void (*on_doubted)(void *context, const struct rpc_call *call, const struct rpc_denial *doubt);
    /* Returns whether a client's certificate belongs to a node. If NULL, none does. */
    bool (*is_node)(void *context, struct tls_session *session);
    /* For each caller that was set, when its call is gone; also after the server's end. */
    void (*let_go)(void *caller);
    /* Optional, of calls that the door lets in, once their headers are found good: is there room
     * for another one of this caller? What it sets by rpc_call_set_account is given to `count_out`
     * when the call is gone, after the server's end, too. */
    bool (*count_in)(void *context, struct rpc_call *call, size_t method,
                     struct rpc_denial *denial);
    void (*count_out)(void *account, size_t method);
    struct rpc_server_limits limits;
    /* Optional: one line about something an operator may want to know (a connection was refused,
     * broke the protocol, was too slow). A hostile client can cause many: the receiver limits their
     * rate. */
    void (*on_notice)(void *context, const char *text);
    /* Optional: of each call once, but of none that has become a stream. Every call pays for it. */
    void (*on_outcome)(void *context, const struct rpc_call_outcome *outcome);
    /* Optional; copied. Follows nobody until rpc_server_follow. */
    const struct rpc_call_follower *follower;
};

/* Binds and listens. NULL and a reason when the address can't be had. A name is looked up at once,
 * which may block: this is for start-up. */
struct rpc_server *rpc_server_open(uv_loop_t *loop, const struct rpc_server_config *config,
                                   struct error *error);

/* The port it listens on: the chosen one when the address said 0. */
uint16_t rpc_server_port(const struct rpc_server *server);

/* What grpc.health.v1.Health/Check answers for a service of the table of methods, "" meaning the
 * server as a whole: each is SERVING from the start, none once it drains; others are NOT_FOUND. So
 * is any other name from the first call on, which comes before the loop runs again. */
void rpc_server_set_serving(struct rpc_server *server, const char *service, bool serving);

/* Other names than config's host_names, from now on; copied. */
void rpc_server_set_host_names(struct rpc_server *server, const char *host_names);

/* Whether calls that come from now on are followed. */
void rpc_server_follow(struct rpc_server *server, bool follows);

struct rpc_server_stats {
    size_t connections;           /* now */
    size_t calls;                 /* now: begun and not answered; without streams */
    size_t call_bytes;            /* now: requests and replies held */
    size_t streams;               /* now: begun, and not at their end at the client */
    size_t stream_bytes;          /* now: what waits for their readers */
    uint64_t calls_total;         /* handed to a handler */
    uint64_t calls_refused;       /* RESOURCE_EXHAUSTED from us */
    uint64_t calls_overloaded;    /* RESOURCE_EXHAUSTED, also by handlers, for lack of capacity */
    uint64_t connections_total;   /* accepted */
    uint64_t connections_refused; /* over the limit */
    uint64_t connections_dropped; /* cut by us: protocol broken, silent, or too slow */
};

struct rpc_server_stats rpc_server_stats(const struct rpc_server *server);
/* The same for Prometheus, with the limits. */
void rpc_server_tell(const struct rpc_server *server, struct metrics_text *text);

/* Stops accepting, says goodbye on every connection (GOAWAY as a notice, then the real one), ends
 * streams with UNAVAILABLE and words that send their readers to another node, lets calls that have
 * begun end, closes each connection when its last call is done. `drained` is called
 * when no connection is left; then, or at any time before, call rpc_server_close. Deadlines and the
 * stall timeout bound how long it takes. */
void rpc_server_drain(struct rpc_server *server, void (*drained)(void *context), void *context);

/* Cuts all connections; what was answered before, in the same turn too, and the ends of streams
 * leave first. Calls not answered yet are cancelled (their callbacks run inside).
 * `closed` (may be NULL) is called on a later turn of the loop, when no handle is left. Calls may
 * still be answered after that, and must be: the last one frees what is left. `drained` is not
 * called any more. */
void rpc_server_close(struct rpc_server *server, void (*closed)(void *context), void *context);

/* ---- calls ---- */

/* The method's path, as in the table. */
const char *rpc_call_path(const struct rpc_call *call);
/* The method's place in the table. */
size_t rpc_call_method(const struct rpc_call *call);
/* A request header's value by its lower-case name, or NULL; the first of several. Values of -bin
 * headers are base64 as they came. */
const char *rpc_call_metadata(const struct rpc_call *call, const char *name);
/* A cookie's value, as the browser sends it; empty: it sends none of this name. The call's. */
struct bytes rpc_call_cookie(const struct rpc_call *call, const char *name);
/* Who calls, as a CA confirms: the subject of the client's certificate, as "CN=orders,O=Shop". For
 * the handler to copy, before it returns. NULL: the client has shown none. */
const char *rpc_call_subject(const struct rpc_call *call);
/* Returns whether the client's certificate belongs to a node now (rpc_server_config.is_node). */
bool rpc_call_is_from_node(const struct rpc_call *call);
/* Where it comes from: the address of the connection's other end, "" once that is gone. */
const char *rpc_call_origin(const struct rpc_call *call);
/* It comes by TLS. */
bool rpc_call_is_secret(const struct rpc_call *call);
/* Who it is, as config's `admit` has found; NULL: it has not said. One that was set before is let
 * go. */
void rpc_call_set_caller(struct rpc_call *call, void *caller);
void *rpc_call_caller(const struct rpc_call *call);
/* For `count_in`: on whose account the call goes. */
void rpc_call_set_account(struct rpc_call *call, void *account);
void *rpc_call_account(const struct rpc_call *call); /* NULL: on nobody's */
/* For `admit`, which lets a call in of which somebody else will judge who it is: whatever is wrong
 * with its message, it hears this, and nothing of the message. Copied, without the page. With the
 * status RPC_OK `admit` is asked once more instead if the request is no good: it may know by then,
 * or keep the call until it does. */
void rpc_call_set_doubt(struct rpc_call *call, const struct rpc_denial *denial);
/* For `admit`, of a call that it has kept: it gets what it has asked for after all. */
void rpc_call_let_in(struct rpc_call *call);
/* What the server's follower has begun for it, or its handler has set; NULL: it is not followed. */
void *rpc_call_trace(const struct rpc_call *call);
/* For a handler that finds out late that a call is to be followed. */
void rpc_call_set_trace(struct rpc_call *call, void *trace);
/* Does something between the caller and us repeat calls by itself (a gRPC library's retry policy, a
 * proxy), and is this a repetition? */
bool rpc_call_was_sent_before(const struct rpc_call *call);
/* When the call's time is up, on uv_now's clock; UINT64_MAX: never, for the client has not said how
 * long it waits (grpc-timeout, Connect-Timeout-Ms). Such a call waits until it is answered or the
 * client is gone, so whatever a handler waits for must end by itself. */
uint64_t rpc_call_deadline_ms(const struct rpc_call *call);

/* At most once per call: called when nobody waits for the answer any more, because the client
 * cancelled or went away, the deadline passed (DEADLINE_EXCEEDED has been answered already), a
 * stream's client took nothing for too long or sent a message that is none, or the server stops
 * feeding streams or was closed. The call must be answered nevertheless; it may be from within. Not
 * called after an answer. */
void rpc_call_set_cancelled(struct rpc_call *call,
                            void (*cancelled)(void *context, struct rpc_call *call), void *context);

/* Adds a header to the answer, before it is given: sent with the first headers, be the answer a
 * reply or a failure. Copied. Name: lower-case; value: printable ASCII (both asserted). */
void rpc_call_set_metadata(struct rpc_call *call, const char *name, const char *value);

/* With RESOURCE_EXHAUSTED, which is to follow: after so long the same may be taken. Said as the
 * caller's protocol has it (RPC_RETRY_PUSHBACK, Retry-After). 0: soon, and nobody can tell when. */
void rpc_call_set_pause(struct rpc_call *call, uint64_t pause_ms);
/* Declares that a RESOURCE_EXHAUSTED for this call does not mean that this server is overloaded:
 * the caller exceeded a limit of its own, or another server refused. */
void rpc_call_set_not_overload(struct rpc_call *call);

/* As rpc_call_set_metadata, for what is known at the end: it goes with the status. */
void rpc_call_set_trailer(struct rpc_call *call, const char *name, const char *value);

/* The HTTP status of the reply that is to follow, from 200 to 599, for callers in plain or common
 * JSON. */
void rpc_call_set_http_status(struct rpc_call *call, int http_status);

/* For a failure that is to follow: beside its words a message for programs, of the type
 * "package.Name"; LIMIT_STATUS_DETAILS_BYTES with all others (asserted). */
void rpc_call_add_detail(struct rpc_call *call, const char *type, struct bytes message);

/* Answer OK with a message: copied, or with the buffer's memory taken over (it is left empty). */
void rpc_call_reply(struct rpc_call *call, struct bytes message);
void rpc_call_reply_take(struct rpc_call *call, struct buffer *message);

/* Answer with a status other than OK and words for people (UTF-8, cut at
 * LIMIT_STATUS_MESSAGE_BYTES). UNAVAILABLE and RESOURCE_EXHAUSTED promise that the call has changed
 * nothing and will not: clients rely on it. */
void rpc_call_fail(struct rpc_call *call, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* ---- streams: a call that is answered with many messages ---- */

/* Makes a call a stream, of which the client hears at once. Then rpc_call_send, as often as there
 * is something to say, and at the end rpc_call_end or rpc_call_fail; both let what was sent before
 * arrive first. Headers that were set before leave now, those set later go with the status.
 *
 * False: the call is over, for the server has as many streams as it may, or stops, or nobody waits
 * any more.
 *
 * `ready` is called after rpc_call_send has refused a message, as soon as there is room for one of
 * that size: on a later turn, never from within rpc_call_send, and not after `cancelled`. */
bool rpc_call_stream(struct rpc_call *call, void (*ready)(void *context, struct rpc_call *call),
                     void *context);

/* Copies a message for the reader, of LIMIT_REPLY_BYTES at most (asserted); one of more than
 * LIMIT_STREAM_MESSAGE_BYTES goes alone. False: it was not taken, because the reader is behind and
 * has to take something first, see `ready`; or because nobody reads any more, which `cancelled` has
 * told. */
bool rpc_call_send(struct rpc_call *call, struct bytes message);

/* OK, when the reader has all of it. The call is gone for its handler. */
void rpc_call_end(struct rpc_call *call);

/* ---- streams: a call that takes many messages ---- */

/* The handler of a method that takes many runs as soon as the headers are there, with an empty
 * message. Before it returns, it answers the call, or says here who takes what comes: on_message
 * for each message, as rpc_call_want asks for them, then on_end when the client has said all and
 * the last one has been taken. Neither is called from within a function of this header, nor after
 * an answer or `cancelled`.
 *
 * The call may be answered at any time, with one message or with many; what the client still sends
 * after an answer is thrown away. It counts as a stream from its beginning. A server that stops
 * ends it with UNAVAILABLE if the client has not said all: so execute nothing before on_end, or let
 * the answers tell what has been done. */
void rpc_call_receive(struct rpc_call *call,
                      void (*on_message)(void *context, struct rpc_call *call,
                                         struct bytes message),
                      void (*on_end)(void *context, struct rpc_call *call), void *context);

/* The handler takes so many messages more. Until it does, the client may send
 * LIMIT_WINDOW_BYTES_PER_STREAM ahead, and is then held up; other calls are not. Does nothing when
 * no more can come. */
void rpc_call_want(struct rpc_call *call, size_t messages);

#endif
