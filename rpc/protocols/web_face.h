/*
 * web_face.h - calls as browsers, curl and scripts make them, over HTTP/1.1 as over HTTP/2: the
 * Connect protocol (connectrpc.com, "Connect Protocol Reference"), plain JSON beside it, and common
 * JSON on routes (route.h).
 *
 * Plain JSON is for people: a reply has an HTTP status of its own, what a stream sends comes line
 * by line, and a number that must not be forgotten is asked for. Connect is for generated clients:
 * all that is no failure travels in a 200, and zeros may be left out. Failures look the same in
 * all.
 */
#ifndef RPC_WEB_FACE_H
#define RPC_WEB_FACE_H

#include "server/call.h"

/* How messages follow each other. */
enum web_framing {
    WEB_ALONE,     /* there is one, and it is the body */
    WEB_LINES,     /* each is a line */
    WEB_ENVELOPES, /* each has flags and its length in front */
};

/* In what a request comes, and its answer goes. */
struct web_form {
    const char *type; /* the answer's content type */
    bool is_json;     /* else protobuf */
    bool is_connect;
    enum web_framing framing;
    bool is_common; /* JSON as on routes */
};

extern const struct web_form web_plain;
extern const struct web_form web_common;
extern const struct web_form web_plain_stream;
extern const struct web_form web_connect_json;
extern const struct web_form web_connect_proto;
extern const struct web_form web_connect_json_stream;
extern const struct web_form web_connect_proto_stream;

extern const struct call_face web_face;

/* What goes with everything that is said to the web: when; that nobody is to guess what it is, nor
 * to put it into another origin's pages; and the length of the body. */
void web_add_common(struct answer_fields *head, struct call_registry *registry);
/* What a 401 has to say (RFC 9110, section 11.6.1); others say nothing of it. */
void web_add_challenge(struct answer_fields *head);
void web_add_length(struct answer_fields *head, size_t bytes);

/* The HTTP status for a request that is too large: 413, because 429 invites a retry. The Connect
 * protocol prescribes the status that belongs to the code, for which this returns 0. */
static inline int web_status_of_large(const struct rpc_call *call)
{
    return call->form->is_connect ? 0 : 413;
}

/* For a reply that leaves for sure: one whose request was a stream becomes a stream, and trailers
 * get their place. */
void web_end_reply(struct rpc_call *call);

/* For a request that got no call: fills the head, and returns the body, a literal. */
const char *web_fill_exhausted(struct answer_fields *head, struct call_registry *registry);

#endif
