/*
 * call_face.h - how the request of a call is read and its answer written: what stands between the
 * bytes of a stream and the one message that a handler takes, the one or many that it gives, and
 * the status at the end. Streams, windows and sockets are the session's business.
 */
#ifndef RPC_CALL_FACE_H
#define RPC_CALL_FACE_H

#include "base/bytes.h"
#include "rpc/status.h"
#include "server/server_session.h"

#define CALLS_EXHAUSTED      "the server has too many concurrent calls; try again later"
#define CALL_BYTES_EXHAUSTED "the server's memory limit for calls is reached; try again later"

/* What is answered to a request that never reaches its handler. */
struct call_refusal {
    enum rpc_status status;
    int http_status; /* 0: that of the status */
    /* One more field of the answer, of literals; no name: none. */
    const char *field;
    const char *value;
    char text[sizeof(((struct error *)0)->text)];
};

/* Returns false, so that a check can end with it. */
bool call_refuse(struct call_refusal *why, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

enum call_step {
    CALL_STEP_DONE,
    CALL_STEP_FAILED,
    CALL_STEP_LATER, /* it is under way, and whoever does it takes the call up again */
};

struct call_face {
    /* Takes bytes of the request's body, and counts them in the registry's total. False: refuse. */
    bool (*take)(struct rpc_call *call, struct bytes data, struct call_refusal *why);
    /* A message is whole: it is left in call->message.body, in protobuf. Failed: refuse. Later:
     * call_handle, call_intake_go_on or call_refuse_request follows. */
    enum call_step (*complete)(struct rpc_call *call, struct call_refusal *why);

    /* The head of an answer that goes well, be it one message or many. */
    void (*begin)(const struct rpc_call *call, struct answer_fields *head);
    /* Puts the one message, call->reply, into the form in which it leaves. Failed: it is none.
     * Later: call_finish_reply or rpc_call_fail follows. */
    enum call_step (*wrap)(struct rpc_call *call, struct error *error);
    /* Appends one of many. False: it is none, and nothing is appended. */
    bool (*append)(const struct rpc_call *call, struct buffer *out, struct bytes message,
                   struct error *error);
    /* Appends the end of many, where that stands in the body; else NULL, and: */
    void (*conclude)(const struct rpc_call *call, struct buffer *out);
    /* Says the end in trailers, when the body has been read or is given up; or NULL. */
    void (*trail)(const struct rpc_call *call);
    /* The whole answer is a failure. */
    void (*fail)(struct rpc_call *call, enum rpc_status status, int http_status, const char *words,
                 const struct header_list *metadata);
};

#endif
