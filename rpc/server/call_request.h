/*
 * call_request.h - receives a request from its session: the headers, the body and the end. This
 * module selects the protocol (call_protocol.h), runs the admission hooks, and answers invalid
 * requests.
 */
#ifndef RPC_CALL_REQUEST_H
#define RPC_CALL_REQUEST_H

#include "call.h"

/* Adds a request header. Names are lower-case. HTTP/1.1's request line is passed as the HTTP/2
 * pseudo-headers ":method" and ":path". */
void call_take_header(struct rpc_call *call, struct bytes name, struct bytes value);
/* Validates and admits the request. This function, call_take_body and call_end_request may answer
 * or free the call. */
void call_end_headers(struct rpc_call *call);
/* Adds body data to a call in RECEIVING. Returns false if the call was refused, in which case the
 * rest of the body must be discarded. */
bool call_take_body(struct rpc_call *call, struct bytes data);
/* Completes the request of a call in RECEIVING, and runs the handler if the request is valid. */
void call_end_request(struct rpc_call *call);

/* Fills `why` with an "unknown method" error. Returns false. */
bool call_refuse_unknown(const struct rpc_call *call, struct call_refusal *why);
/* Answers a request with an error, without the handler. The call may be freed on return. */
void call_refuse_request(struct rpc_call *call, const struct call_refusal *why);

/* Like call_refuse_request, but does not reveal `why` to an unauthenticated client. If the server's
 * `admit` hook postponed authentication (see rpc_call_set_fallback_denial), the hook runs a second
 * time. The client receives `why` only if the hook now accepts the call. The hook may instead deny
 * or defer the call. */
void call_readmit_and_refuse(struct rpc_call *call, const struct call_refusal *why);

#endif
