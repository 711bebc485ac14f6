/*
 * web_request.h - what a request that is no gRPC asks for, in which form, and whether it may.
 */
#ifndef RPC_WEB_REQUEST_H
#define RPC_WEB_REQUEST_H

#include "web_face.h"

/* The headers are whole: gives the call its form. False: refuse. */
bool web_check_headers(struct rpc_call *call, struct call_refusal *why);

/* Of the request's path, what stands before and after the question mark. */
struct bytes web_path_of(const struct rpc_call *call);
struct bytes web_query_of(const struct rpc_call *call);

/* web_guard.c: may a request come from where this one comes from? */
bool web_guard(const struct rpc_call *call, struct call_refusal *why);

/* web_page.c: answers with a page, be it the call's target or another. */
void web_send_page(struct rpc_call *call, const struct call_target *page, int http_status);

#endif
