/*
 * authenticator.h - authenticates the gateway's callers when it runs with --access on.
 *
 * A call passes through two steps:
 * - authenticator_admit runs when the request headers arrive. It accepts or rejects a caller whose
 *   identity is cached. For any other caller, it asks the cluster to identify the credentials.
 * - authenticator_dispatch runs when the request message arrives. It waits for the cluster's answer
 *   if necessary, and then invokes the `on_authenticated` callback with a client that acts as the
 *   caller.
 *
 * This module checks roles only for pages. The node that executes a command authorizes it with the
 * caller's credentials, and records the caller in the history. The gateway only ensures that
 * unauthenticated clients learn nothing.
 *
 * All functions run on the event-loop thread. authenticator.c limits the number of identity lookups
 * in flight and the bytes of waiting requests. A call that exceeds a limit is rejected.
 */
#ifndef GATEWAY_AUTHENTICATOR_H
#define GATEWAY_AUTHENTICATOR_H

#include <holdfast/holdfast.h>
#include <uv.h>

#include "base/error.h"
#include "rpc/server.h"

struct authenticator;

struct authenticator_config {
    uv_loop_t *loop;
    /* The gateway's own client. It must outlive the authenticator, as must the two paths below. */
    hf_client *client;
    /* Directory of tokens for callers that present only a certificate, or NULL. Each file is named
     * after a certificate's common name. */
    const char *tokens;
    const char *audit_log; /* path of the audit log; NULL to use the main log */
    /* Called for each authenticated call. `message` is valid only during the callback. `client`
     * acts as the caller, and is valid until the call ends. */
    void (*on_authenticated)(void *context, struct rpc_call *call, hf_client *client,
                             struct bytes message);
    void (*changed)(void *context); /* called when authenticator_is_idle may have become true */
    void *context;
};

/* Checks that the token directory is readable and the audit log is writable. Either may be NULL. */
[[nodiscard]] bool authenticator_check(const char *tokens, const char *audit_log,
                                       struct error *error);
/* Creates the authenticator. Validate the paths with authenticator_check first; this function
 * cannot fail. */
struct authenticator *authenticator_open(const struct authenticator_config *config);

/* Implements rpc_server_config.admit. The server's `release_caller` callback must be
 * cached_caller_release.
 */
bool authenticator_admit(struct authenticator *authenticator, struct rpc_call *call,
                         const struct rpc_request_target *target, struct rpc_denial *denial);
/* Passes a call to the `on_authenticated` callback once its caller is authenticated, and fails the
 * call if the caller is rejected. This is the RPC handler for all methods. */
void authenticator_dispatch(struct authenticator *authenticator, struct rpc_call *call,
                            struct bytes message);

/* Records in the audit log that a node has denied this call. */
void authenticator_audit_denial(struct authenticator *authenticator, const struct rpc_call *call,
                                enum rpc_status status, const char *why);
/* Runs the audit log's maintenance (audit_log_tick). Call this periodically. */
void authenticator_tick(struct authenticator *authenticator);

/* Returns true if no identity lookup is in flight, and so no call is waiting for one. */
bool authenticator_is_idle(const struct authenticator *authenticator);
/* Frees the authenticator, then calls `closed`. The authenticator must be idle, and all calls that
 * it admitted must have ended. */
void authenticator_close(struct authenticator *authenticator, void (*closed)(void *context),
                         void *context);

#endif
