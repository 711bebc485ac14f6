/*
 * web_convert.h - a call's message from JSON to protobuf, or its reply back. What is large is done
 * in the pool, for the loop has others to serve.
 */
#ifndef RPC_WEB_CONVERT_H
#define RPC_WEB_CONVERT_H

#include "server/call.h"

/* The request's body, or its query, becomes its message. */
enum call_step web_convert_request(struct rpc_call *call, struct call_refusal *why);
/* call->reply becomes JSON. */
enum call_step web_convert_reply(struct rpc_call *call, struct error *error);

#endif
