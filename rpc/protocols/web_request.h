/* web_request.h - validates a request that is not gRPC, and determines its target and format. */
#ifndef RPC_WEB_REQUEST_H
#define RPC_WEB_REQUEST_H

#include "web_protocol.h"

/* Validates the complete headers, and sets call->form. Returns false if the call must be
 * refused. */
bool web_check_headers(struct rpc_call *call, struct call_refusal *why);

/* web_path_of returns the part of the request's URL before the question mark, and web_query_of
 * returns the part after it. */
struct bytes web_path_of(const struct rpc_call *call);
struct bytes web_query_of(const struct rpc_call *call);

/* Protects against DNS rebinding and cross-site requests (web_guard.c). Returns false if the call
 * must be refused. */
bool web_guard(const struct rpc_call *call, struct call_refusal *why);

/* Answers the call with `page`, which need not be the call's target (web_page.c). */
void web_send_page(struct rpc_call *call, const struct call_target *page, int http_status);

#endif
