/*
 * web_protocol.h - the protocols for browsers, curl and scripts, over HTTP/1.1 or HTTP/2. All three
 * use the same error object.
 * - Connect (connectrpc.com, "Connect Protocol Reference") is for generated clients. Every reply
 *   has HTTP status 200, and a request may omit fields that are 0.
 * - Plain JSON is for hand-written requests. A reply can have its own HTTP status, a stream sends
 *   one message per line, and required numbers must be present.
 * - Common JSON is used on REST routes (route.h).
 */
#ifndef RPC_WEB_PROTOCOL_H
#define RPC_WEB_PROTOCOL_H

#include "server/call.h"

/* How messages are delimited in a body. */
enum web_framing {
    WEB_SINGLE_MESSAGE, /* the body is a single message */
    WEB_LINES,          /* one message per line */
    WEB_ENVELOPES,      /* each message is prefixed with flags and its length */
};

/* The format of a request and its response. */
struct web_form {
    const char *type; /* content type of the response */
    bool is_json;     /* false for protobuf */
    bool is_connect;
    enum web_framing framing;
    bool is_common_json; /* common JSON, as used on routes */
};

extern const struct web_form web_plain;
extern const struct web_form web_common;
extern const struct web_form web_plain_stream;
extern const struct web_form web_connect_json;
extern const struct web_form web_connect_proto;
extern const struct web_form web_connect_json_stream;
extern const struct web_form web_connect_proto_stream;

extern const struct call_protocol web_protocol;

/* Adds the headers that every non-gRPC response has: the date, and the headers that forbid content
 * sniffing and cross-origin embedding. */
void web_add_standard_headers(struct answer_fields *head, struct call_registry *registry);
/* Adds WWW-Authenticate if the status is 401, as RFC 9110, section 11.6.1 requires. */
void web_add_challenge(struct answer_fields *head);
void web_add_length(struct answer_fields *head, size_t bytes);

/* Returns the HTTP status for an oversized request. The error code is RESOURCE_EXHAUSTED, which
 * normally maps to 429. That status would invite a retry, so this returns 413. Connect requires the
 * normal mapping, so for Connect this returns 0, which means no override. */
static inline int web_too_large_status(const struct rpc_call *call)
{
    return call->form->is_connect ? 0 : 413;
}

/* Finishes an encoded reply. The reply to a client stream gets an envelope and an end-of-stream
 * message. Any other reply has its trailers moved into the headers. */
void web_end_reply(struct rpc_call *call);

/* Fills `head` for a request that was refused because there are too many calls. Returns the body,
 * which is a static string. */
const char *web_fill_call_limit_error(struct answer_fields *head, struct call_registry *registry);

#endif
