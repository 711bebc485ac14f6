/*
 * web_convert.h - converts a call's request from JSON to protobuf, and its reply to JSON. Large
 * messages are converted in the thread pool, so that they do not block the event loop.
 */
#ifndef RPC_WEB_CONVERT_H
#define RPC_WEB_CONVERT_H

#include "server/call.h"

/* Converts the request's body, or the query string of a GET, into the call's protobuf message. */
enum call_step web_convert_request(struct rpc_call *call, struct call_refusal *why);
/* Converts call->reply to JSON in place. */
enum call_step web_convert_reply(struct rpc_call *call, struct error *error);

#endif
