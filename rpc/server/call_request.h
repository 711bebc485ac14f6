/*
 * call_request.h - a request as its session hands it in: headers, a body, the end. Here it is seen
 * who speaks to us, and in which form (call_face.h); whatever is wrong is answered from here.
 */
#ifndef RPC_CALL_REQUEST_H
#define RPC_CALL_REQUEST_H

#include "call.h"

/* Names in lower case; HTTP/1.1's request line has the names of HTTP/2: ":method", ":path". */
void call_take_header(struct rpc_call *call, struct bytes name, struct bytes value);
/* After each of these the call may be answered, or gone. */
void call_end_headers(struct rpc_call *call);
/* Only while it is in RECEIVING. False: it is not any more, and nobody wants the rest. */
bool call_take_body(struct rpc_call *call, struct bytes data);
/* Likewise. */
void call_end_request(struct rpc_call *call);

/* For the checks of headers: nothing here has this path. Returns false. */
bool call_refuse_unknown(const struct rpc_call *call, struct call_refusal *why);
/* Answers a call that has not reached its handler; it is gone afterwards. */
void call_refuse_request(struct rpc_call *call, const struct call_refusal *why);

/* The same, where the door may not know yet who has sent it: then the door has it. */
void call_refuse_doubted(struct rpc_call *call, const struct call_refusal *why);

#endif
