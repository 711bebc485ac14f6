/*
 * server.h - an RPC server on a libuv loop. One port serves gRPC over HTTP/2, and JSON and the
 * Connect protocol over HTTP/1.1 and HTTP/2 (web_protocol.h). The owner (the program that opens the
 * server) supplies a table of methods; only grpc.health.v1.Health is built in. Handlers always see
 * protobuf, whichever protocol the client uses.
 *
 * When a request message is complete, the server calls the method's handler. The handler answers,
 * at once or later, with exactly one of rpc_call_reply, rpc_call_reply_take and rpc_call_fail. For
 * streaming methods, see the two sections on streams below. All responses produced in one loop
 * iteration are sent with one write per connection.
 *
 * Ownership: the request message and the strings from rpc_call_metadata belong to the call. The
 * message is valid only until the handler returns. The call stays valid until it is answered, even
 * if its stream, its connection or the server is closed first. A response that can no longer be
 * delivered is dropped silently. Only answering frees a call, so every call must be answered.
 *
 * Threads: use only on the loop thread.
 *
 * Clock: times are in milliseconds, from uv_now(loop).
 *
 * Errors: a misbehaving client loses its call or its connection, but cannot bring down the process.
 * A request that would exceed the limit on calls or on memory is refused at once with
 * RESOURCE_EXHAUSTED.
 */
#ifndef RPC_SERVER_H
#define RPC_SERVER_H

#include <protobuf-c/protobuf-c.h>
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
    /* Message types for JSON conversion. If NULL, the method supports only protobuf. */
    const ProtobufCMessageDescriptor *input;
    const ProtobufCMessageDescriptor *output;
    bool streams;          /* server streaming: the handler calls rpc_call_stream */
    bool client_streaming; /* client streaming: the handler calls rpc_call_receive */
    bool reads;            /* read-only, so it may be called with GET and from any browser */
    /*
     * Returns the HTTP status of a reply for clients that use "plain JSON", which is JSON without
     * the Connect protocol. If NULL, the status is 200.
     */
    int (*http_status)(struct bytes reply);
    /* If set, http_status applies only to the requests for which this returns true. */
    bool (*has_http_status)(struct bytes request);
    /* Optional. Returns true if a JSON request is certain to get RPC_POLICY_SHEDDABLE
     * (call_policy.h). An overloaded server then refuses it without converting it. */
    bool (*is_sheddable_json)(struct bytes json);
    const char *not_null; /* a field that JSON may omit, but must not set to null; may be NULL */
    void *context;        /* passed to the handler; NULL selects the server's context */
};

/* An additional REST-style path to a method, for clients of an existing HTTP API. Routes use
 * "common JSON", which json/message_json.h defines. A path segment in braces sets a field of the
 * request. The other fields come from the body, or from the query string of a GET. Errors have the
 * form {"code", "message"}, and FAILED_PRECONDITION maps to HTTP status 409. */
struct rpc_route {
    const char *verb;   /* "GET" (read-only methods), "POST", "PUT", "PATCH" or "DELETE" */
    const char *path;   /* "/stocks/{sku}/threshold" */
    const char *method; /* path of a unary method in the method table */
};

/* A file served over HTTP. It must outlive the server. */
struct rpc_page {
    const char *path; /* "/", "/console/main.js" */
    const char *content_type;
    struct bytes body;
    /* If not NULL, generates the body for each request, and `body` is unused. It receives the
     * server's context. Generated pages are never cached. */
    void (*make)(void *context, struct buffer *out);
};

/*
 * The target of a request, as passed to the `admit` hook: a method, a page or the health service.
 * If the members name none of the three, the path is unknown.
 */
struct rpc_request_target {
    size_t method;               /* index in the method table, or SIZE_MAX */
    const struct rpc_page *page; /* NULL if the target is not a page */
    bool is_health;              /* the target is grpc.health.v1 */
    /* True if the request has already failed validation. If the hook admits it anyway, the
     * client gets the validation error (see rpc_call_set_fallback_denial). */
    bool is_refused;
};

/* The reason for denying a request. */
struct rpc_denial {
    enum rpc_status status; /* over HTTP, UNAUTHENTICATED adds a WWW-Authenticate header */
    struct error why;
    /* A page to send instead of the error if the request is a GET. Its HTTP status is derived from
     * `status`. If NULL, the error message is sent. */
    const struct rpc_page *page;
};

/* The outcome of a handled call, for metrics and tracing. */
struct rpc_call_outcome {
    const struct rpc_call *call;
    size_t method; /* index in the method table */
    /* CANCELLED and DEADLINE_EXCEEDED can mean that the client stopped waiting. */
    enum rpc_status status;
    struct bytes reply;   /* the reply in protobuf, if the status is OK */
    uint64_t received_ms; /* when the last byte of the request arrived (uv_now) */
};

/* Tracing hooks. They observe a call from just before its handler until the last byte of its
 * response. Streaming calls are not traced. `context` is the server's context. */
struct rpc_call_tracer {
    /* Called just before the handler. Returns the call's trace (see rpc_call_trace), or NULL to
     * leave the call untraced at no further cost. */
    void *(*begin)(void *context, struct rpc_call *call);
    /* Called when the handler returns, whether or not it has answered the call. */
    void (*returned)(void *context, void *trace);
    /* Called when the call is answered or the client stops waiting. The handler may still be
     * working. */
    void (*answered)(void *context, void *trace, const struct rpc_call_outcome *outcome);
    /* Called last, when the handler is done and the response has been sent or dropped. */
    void (*end)(void *context, void *trace);
};

/* A value of 0 selects the default from base/limits.h. */
struct rpc_server_limits {
    size_t message_bytes;          /* size of one request message */
    size_t headers;                /* number of headers in one request */
    size_t header_bytes;           /* total size of one request's header names and values */
    size_t connections;            /* excess connections are closed right after accept */
    size_t streams_per_connection; /* advertised as SETTINGS_MAX_CONCURRENT_STREAMS */
    size_t calls;                  /* unanswered calls on all connections */
    /* Memory for requests and replies on all connections. Once half of this memory is in use, each
     * connection also has its own limit, which shrinks with the free memory. */
    size_t call_bytes;
    size_t streams;      /* streaming calls on all connections; not counted in `calls` */
    size_t stream_bytes; /* unsent bytes of one stream, including message prefixes */
    size_t send_bytes_per_connection; /* unsent bytes above which the server stops reading */
    /* Time allowed for a connection's first bytes, and for the headers of an HTTP/1.1 request. */
    uint64_t preface_timeout_ms;
    /* Maximum time that a client may stall. A client stalls if it does not read the pending
     * output of the connection or of a stream, or does not send more of an incomplete request. */
    uint64_t stall_timeout_ms;
    /* A client that has calls in flight and is silent for this long is pinged. It is disconnected
     * if it stays silent for the same time again. */
    uint64_t silence_ms;
    /* Time after which an idle HTTP/1.1 connection is closed. */
    uint64_t idle_ms;
};

struct tls_session; /* tls/session.h */

struct rpc_server_config {
    /* The listen address, as host:port. The host is an IPv4 address, an [IPv6] address or a name.
     * For a name, the server listens on all of its addresses (base/listening.h). Port 0 selects a
     * free port. */
    const char *address;
    const struct rpc_method *methods; /* copied; paths must outlive the server */
    size_t method_count;
    const struct rpc_route *routes; /* copied; their strings must outlive the server */
    size_t route_count;
    const struct rpc_page *pages; /* must outlive the server, along with their contents */
    size_t page_count;
    /*
     * Required fields, which a request in plain or common JSON must not omit or leave empty
     * (json/message_json.h). With Connect, the numbers must only not be null. May be NULL.
     */
    const struct json_requirement *needs;
    /* host_names is a comma-separated list of names that HTTP clients may use for this server, in
     * addition to localhost and IP addresses. It is copied, and may be NULL. host_names_option
     * names the option that sets the list, for use in error messages. */
    const char *host_names;
    const char *host_names_option;
    /* Text appended to the "unknown method" error for a service that this server lacks, to identify
     * this server and suggest where else the method may be. It must outlive the server. May be
     * NULL. */
    const char *unknown_method_hint;
    /* The value of the RPC_SERVER_MARK header in every error response, which lets clients
     * distinguish this server's errors from a proxy's. It must be printable ASCII, and is copied.
     * If NULL, the header is omitted. */
    const char *name;
    /* Enables TLS if not NULL; tls_only makes it mandatory. The context must outlive the server.
     * The server does not reload the context's files. */
    struct tls_context *tls;
    bool tls_only;
    void *context; /* passed to handlers and to the hooks below */
    /*
     * Optional authentication and authorization hook. It runs for every request once the headers
     * are complete, before any response is sent. That includes health checks, reflection, pages and
     * unknown paths. It returns true to admit the request. Before returning, it may set the caller
     * (rpc_call_set_caller) and add response headers. Without this hook, a browser can make changes
     * only from the server's own machine (web_guard.c).
     *
     * Returning false with the status RPC_OK defers the decision. The hook then owns the call, and
     * must later call rpc_call_admit or rpc_call_fail. The hook must not defer a request that would
     * reach a method's handler. It should admit that request, and leave any waiting to the handler.
     */
    bool (*admit)(void *context, struct rpc_call *call,
                  const struct rpc_request_target *request_target, struct rpc_denial *denial);
    /* Optional. Runs before `admit`; false refuses a request that was meant for another server. */
    bool (*check_destination)(void *context, const struct rpc_call *call,
                              struct rpc_denial *denial);
    /* Optional. Runs when a request has been admitted, and may add headers to its response. */
    void (*on_admitted)(void *context, struct rpc_call *call,
                        const struct rpc_request_target *request_target);
    /* Optional. Runs when a call fails with the denial from rpc_call_set_fallback_denial, without
     * reaching its handler. */
    void (*on_fallback_denial)(void *context, const struct rpc_call *call,
                               const struct rpc_denial *fallback_denial);
    /* Returns whether a client's certificate belongs to a cluster node. If this hook is NULL, no
     * client counts as a node. */
    bool (*is_node)(void *context, struct tls_session *session);
    /*
     * Releases the caller's identity (rpc_call_set_caller) when the call is freed. It can run after
     * the server has closed.
     */
    void (*release_caller)(void *caller);
    /* Optional per-caller concurrency limit. acquire_call_slot runs for an admitted call with
     * valid headers, and returns false if the caller may not start another call. It may attach
     * an account, which is the owner's record of the caller's usage, with rpc_call_set_account.
     * release_call_slot receives that account when the call is freed, which can be after the
     * server has closed. */
    bool (*acquire_call_slot)(void *context, struct rpc_call *call, size_t method,
                              struct rpc_denial *denial);
    void (*release_call_slot)(void *account, size_t method);
    struct rpc_server_limits limits;
    /* Optional. Receives a one-line message for the operator, for example when a connection is
     * refused, violates the protocol or is too slow. A hostile client can trigger many messages, so
     * the receiver must rate-limit them. */
    void (*on_notice)(void *context, const char *text);
    /* Optional. Runs once for each call that does not become a stream, so it must be cheap. */
    void (*on_outcome)(void *context, const struct rpc_call_outcome *outcome);
    /* Optional; copied. Tracing is off until rpc_server_set_tracing enables it. */
    const struct rpc_call_tracer *call_tracer;
};

/* Binds and listens. Returns NULL and sets `error` if the address cannot be used. A host name is
 * resolved synchronously and may block, so call this only at startup. */
struct rpc_server *rpc_server_open(uv_loop_t *loop, const struct rpc_server_config *config,
                                   struct error *error);

/* Returns the listening port, which the system chose if the configured port was 0. */
uint16_t rpc_server_port(const struct rpc_server *server);

/* Sets the status that grpc.health.v1.Health reports for a service. "" means the whole server.
 * Every service in the method table starts as SERVING, and all become NOT_SERVING when the
 * server drains. Any other name is NOT_FOUND until this function adds it. Add names right after
 * rpc_server_open, before the loop runs again. */
void rpc_server_set_serving(struct rpc_server *server, const char *service, bool serving);

/* Replaces the configured host_names. The string is copied. */
void rpc_server_set_host_names(struct rpc_server *server, const char *host_names);

/* Enables or disables tracing for new calls. */
void rpc_server_set_tracing(struct rpc_server *server, bool tracing_enabled);

struct rpc_server_stats {
    size_t connections;           /* currently open */
    size_t calls;                 /* currently unanswered, excluding streams */
    size_t call_bytes;            /* memory currently held by requests and replies */
    size_t streams;               /* streams whose end has not yet been sent to the client */
    size_t stream_bytes;          /* bytes currently buffered for those streams */
    uint64_t calls_total;         /* passed to a handler */
    uint64_t calls_refused;       /* refused with RESOURCE_EXHAUSTED by the server itself */
    uint64_t calls_overloaded;    /* refused for lack of capacity, by the server or a handler */
    uint64_t connections_total;   /* accepted */
    uint64_t connections_refused; /* refused because of the connection limit */
    uint64_t connections_dropped; /* closed for a protocol error, silence or slowness */
};

struct rpc_server_stats rpc_server_stats(const struct rpc_server *server);
/* Writes the statistics and the limits in Prometheus format. */
void rpc_server_write_metrics(const struct rpc_server *server, struct metrics_text *text);

/*
 * Begins a graceful shutdown. The server stops accepting connections, and sends each HTTP/2 client
 * a shutdown notice followed by the final GOAWAY. Streams end with UNAVAILABLE and a message that
 * tells the client to use another node. Calls in flight may finish, and each connection closes
 * after its last call. Deadlines and the stall timeout bound how long this takes.
 *
 * `drained` is called when no connection is left. Call rpc_server_close then, or at any earlier
 * time.
 */
void rpc_server_drain(struct rpc_server *server, void (*drained)(void *context), void *context);

/*
 * Closes all connections. It first writes the final status of each stream and all finished
 * responses, including those of this loop iteration. Unanswered calls are cancelled, and their
 * callbacks run before this function returns.
 *
 * `closed` (may be NULL) is called in a later loop iteration, when all handles are closed.
 * `drained` is no longer called. Cancelled calls must still be answered, even after `closed`; the
 * last answer frees the remaining state.
 */
void rpc_server_close(struct rpc_server *server, void (*closed)(void *context), void *context);

/* ---- calls ---- */

/* Returns the method's path, as listed in the method table. */
const char *rpc_call_path(const struct rpc_call *call);
/* Returns the method's index in the method table. */
size_t rpc_call_method(const struct rpc_call *call);
/* Returns the first value of the request header with this lower-case name, or NULL. The values of
 * -bin headers are not base64-decoded. */
const char *rpc_call_metadata(const struct rpc_call *call, const char *name);
/* Returns the raw value of a cookie, or empty bytes if it is absent. The call owns the memory. */
struct bytes rpc_call_cookie(const struct rpc_call *call, const char *name);
/* Returns the subject of the client's verified certificate, such as "CN=orders,O=Shop", or NULL if
 * the client presented none. A handler that needs the string later must copy it before
 * returning. */
const char *rpc_call_subject(const struct rpc_call *call);
/*
 * Returns whether the client's certificate currently belongs to a cluster node
 * (rpc_server_config.is_node).
 */
bool rpc_call_is_from_node(const struct rpc_call *call);
/* Returns the client's IP address, or "" if the connection is gone. */
const char *rpc_call_origin(const struct rpc_call *call);
/* Returns whether the call arrived over TLS. */
bool rpc_call_uses_tls(const struct rpc_call *call);
/* Sets or returns the caller's identity, as determined by the `admit` hook. It is NULL until set.
 * Setting it again releases the previous caller. */
void rpc_call_set_caller(struct rpc_call *call, void *caller);
void *rpc_call_caller(const struct rpc_call *call);
/* Sets the account that the call is charged to. For use by the `acquire_call_slot` hook. */
void rpc_call_set_account(struct rpc_call *call, void *account);
void *rpc_call_account(const struct rpc_call *call); /* NULL if no account is set */
/*
 * Sets a denial that hides validation errors. The `admit` hook uses this function when it admits a
 * request before the client has been authenticated. If the request message turns out to be invalid,
 * the client gets `denial` instead of the validation error, and so learns nothing about the
 * message. The denial is copied, and its page is ignored.
 *
 * A hook that has not identified the client yet can pass a denial with the status RPC_OK. That
 * denial is never sent. Instead, an invalid request message makes the server run the `admit` hook a
 * second time, with is_refused set. The hook can then admit, deny or defer the call.
 */
void rpc_call_set_fallback_denial(struct rpc_call *call, const struct rpc_denial *denial);
/* Admits a call that the `admit` hook deferred, and sends its response. */
void rpc_call_admit(struct rpc_call *call);
/* Returns the trace set by the tracing hooks or by the handler, or NULL if the call is not
 * traced. */
void *rpc_call_trace(const struct rpc_call *call);
/* Attaches a trace to an untraced call, for a handler that decides late to trace it. */
void rpc_call_set_trace(struct rpc_call *call, void *trace);
/* Returns whether the call is an automatic retry by an intermediary, such as a proxy or a gRPC
 * library's retry policy. */
bool rpc_call_is_retry(const struct rpc_call *call);
/* Returns the call's deadline on the uv_now clock, or UINT64_MAX if the client sent neither
 * grpc-timeout nor Connect-Timeout-Ms. A call without a deadline lasts until it is answered or the
 * client disconnects, so anything that a handler waits for must finish or time out by itself. */
uint64_t rpc_call_deadline_ms(const struct rpc_call *call);

/*
 * Sets a callback that runs at most once, when the response is no longer wanted:
 * - the client cancelled the call or disconnected;
 * - the deadline passed (the server has already sent DEADLINE_EXCEEDED);
 * - a stream's client stopped reading for too long, or sent an invalid message;
 * - the server was closed, or is ending its streams.
 *
 * The call must still be answered, which the callback itself may do. The callback never runs after
 * the call has been answered.
 */
void rpc_call_set_cancelled(struct rpc_call *call,
                            void (*cancelled)(void *context, struct rpc_call *call), void *context);

/* Adds a response header. Call it before answering; the header is sent with a reply and with an
 * error alike. Both strings are copied. The name must be lower-case and the value printable ASCII
 * (both asserted). */
void rpc_call_set_metadata(struct rpc_call *call, const char *name, const char *value);

/* Lets HTTP caches keep the reply to a GET until the monotonic time `until_ms`. Shared caches may
 * keep it only if `is_public` is set. Errors and streams are never cached. Call it before
 * answering. */
void rpc_call_allow_caching(struct rpc_call *call, uint64_t until_ms, bool is_public);

/* Tells the client how long to wait before retrying. Call it before failing with
 * RESOURCE_EXHAUSTED. The delay is sent as RPC_RETRY_PUSHBACK or Retry-After, depending on the
 * protocol. 0 means a short delay of unknown length. */
void rpc_call_set_retry_delay(struct rpc_call *call, uint64_t delay_ms);
/*
 * Keeps this call's RESOURCE_EXHAUSTED error from counting as an overload of this server. Use it if
 * the caller exceeded a limit of its own, or if another server refused the call.
 */
void rpc_call_set_not_overload(struct rpc_call *call);

/* Like rpc_call_set_metadata, but adds a trailer, which is sent with the final status. */
void rpc_call_set_trailer(struct rpc_call *call, const char *name, const char *value);

/* Sets the HTTP status (200 to 599) of the reply, for clients that use plain or common JSON. Call
 * it before answering. */
void rpc_call_set_http_status(struct rpc_call *call, int http_status);

/* Adds a machine-readable detail to the error. Call it before rpc_call_fail. `type` has the form
 * "package.Name". All details together must fit in LIMIT_STATUS_DETAILS_BYTES (asserted). */
void rpc_call_add_detail(struct rpc_call *call, const char *type, struct bytes message);

/* Answers with OK and a message. rpc_call_reply copies the message. rpc_call_reply_take takes over
 * the buffer's memory and leaves the buffer empty. */
void rpc_call_reply(struct rpc_call *call, struct bytes message);
void rpc_call_reply_take(struct rpc_call *call, struct buffer *message);

/* Answers with a status other than OK and a human-readable UTF-8 message, which is truncated to
 * LIMIT_STATUS_MESSAGE_BYTES. UNAVAILABLE and RESOURCE_EXHAUSTED guarantee that the call has had no
 * effect and never will. Clients rely on this guarantee. */
void rpc_call_fail(struct rpc_call *call, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* ---- server streams ---- */

/*
 * Turns a call into a server stream, and sends the response headers at once. Send messages with
 * rpc_call_send, and finish with rpc_call_end or rpc_call_fail. Both deliver the buffered messages
 * first. Headers set after this function are sent as trailers.
 *
 * Returns false if the stream limit is reached, the server is shutting down or the client is gone.
 * The call has then ended and must not be used.
 *
 * After rpc_call_send refuses a message, `ready` is called as soon as a message of that size fits.
 * It is called from the loop, never from within rpc_call_send, and never after `cancelled`.
 */
bool rpc_call_stream(struct rpc_call *call, void (*ready)(void *context, struct rpc_call *call),
                     void *context);

/* Copies a message into the stream's buffer. The message must not exceed LIMIT_REPLY_BYTES
 * (asserted). A message larger than LIMIT_STREAM_MESSAGE_BYTES is accepted only when the buffer
 * is empty.
 *
 * Returns false in two cases:
 * - The buffer is full. Wait for the `ready` callback.
 * - The stream is cancelled. The `cancelled` callback reports that. */
bool rpc_call_send(struct rpc_call *call, struct bytes message);

/* Ends the stream with OK after the buffered messages. The handler must not use the call again. */
void rpc_call_end(struct rpc_call *call);

/* ---- client streams ---- */

/*
 * Sets the callbacks that receive a client stream. The handler of a client-streaming method runs as
 * soon as the headers arrive, with an empty message. Before returning, it must either answer the
 * call or call this function.
 *
 * on_message runs for each message, as requested with rpc_call_want. on_end runs when the client
 * has finished sending and the last message has been delivered. Neither runs from within a function
 * of this header, after the call is answered, or after `cancelled`.
 *
 * The handler may answer at any time, with one message or a stream. Further input is discarded once
 * the call is answered. The call counts as a stream from the start. If the server shuts down before
 * the client has finished sending, the call ends with UNAVAILABLE, which clients take to mean that
 * nothing was executed. The handler must therefore either execute nothing before on_end, or report
 * in its replies what it has executed.
 */
void rpc_call_receive(struct rpc_call *call,
                      void (*on_message)(void *context, struct rpc_call *call,
                                         struct bytes message),
                      void (*on_end)(void *context, struct rpc_call *call), void *context);

/* Requests `messages` more messages. The client can send up to LIMIT_WINDOW_BYTES_PER_STREAM ahead
 * of the handler. Flow control then blocks this stream, but no other call. Does nothing if the
 * client stream has ended. */
void rpc_call_want(struct rpc_call *call, size_t messages);

#endif
