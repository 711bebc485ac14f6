/*
 * call_protocol.h - the interface of an RPC protocol, such as gRPC or Connect. A protocol decodes a
 * request body into protobuf messages, and encodes the handler's replies and the final status. HTTP
 * streams and flow control are left to the session.
 */
#ifndef RPC_CALL_PROTOCOL_H
#define RPC_CALL_PROTOCOL_H

#include "base/bytes.h"
#include "rpc/status.h"
#include "server/server_session.h"

#define CALLS_EXHAUSTED      "the server has too many concurrent calls; try again later"
#define CALL_BYTES_EXHAUSTED "the server's memory limit for calls is reached; try again later"

/* The error for a request that is refused without involving its handler. */
struct call_refusal {
    enum rpc_status status;
    int http_status; /* if 0, it is derived from `status` */
    /* The name and the value of an extra response header. `field` is NULL if there is none. The
     * strings are not copied. */
    const char *field;
    const char *value;
    char text[sizeof(((struct error *)0)->text)];
};

/* Fills `why`. Always returns false, so that a check can return its result. */
bool call_refuse(struct call_refusal *why, enum rpc_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

enum call_step {
    CALL_STEP_DONE,
    CALL_STEP_FAILED,
    CALL_STEP_LATER, /* running in the thread pool; the call resumes on completion */
};

struct call_protocol {
    /* Consumes request body bytes and charges them to the memory limit. Returns false if the call
     * must be refused. */
    bool (*read_body)(struct rpc_call *call, struct bytes data, struct call_refusal *why);
    /* Decodes a complete message to protobuf in call->message.body. On CALL_STEP_FAILED, the call
     * must be refused. On CALL_STEP_LATER, the protocol later calls call_handle, call_intake_resume
     * or call_refuse_request. */
    enum call_step (*complete)(struct rpc_call *call, struct call_refusal *why);

    /* Fills in the headers of a successful response, unary or streaming. */
    void (*begin)(const struct rpc_call *call, struct answer_fields *head);
    /* Encodes call->reply for sending. Returns CALL_STEP_FAILED if the reply cannot be encoded. On
     * CALL_STEP_LATER, the protocol later calls call_finish_reply or rpc_call_fail. */
    enum call_step (*encode_reply)(struct rpc_call *call, struct error *error);
    /* Encodes and appends one message of a stream. Returns false, and appends nothing, if the
     * message cannot be encoded. */
    bool (*append)(const struct rpc_call *call, struct buffer *out, struct bytes message,
                   struct error *error);
    /* Appends a stream's final status to the body. NULL if the protocol uses trailers. */
    void (*append_final_status)(const struct rpc_call *call, struct buffer *out);
    /* Sends the final status in trailers, once the body has been sent or discarded. NULL if the
     * protocol does not use trailers. */
    void (*send_trailers)(const struct rpc_call *call);
    /* Sends an error as the entire response. */
    void (*fail)(struct rpc_call *call, enum rpc_status status, int http_status,
                 const char *status_message, const struct header_list *metadata);
};

#endif
