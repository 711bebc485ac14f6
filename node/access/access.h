/*
 * access.h - authentication and authorization of calls (docs/operating/security.md).
 *
 * A call is checked in up to three steps:
 * - access_admit runs when the request headers arrive. It identifies the caller, and checks that
 *   the caller has the role that the method requires.
 * - access_caller runs in the handler. It repeats that check if the result may be out of date.
 * - access_authorize_command and access_authorize_read check a command or a read against the SKUs
 *   and warehouses that the caller may access.
 *
 * The node that executes a call authorizes it. If a follower does not know a caller, it forwards
 * the call to the leader, which has the latest users.
 *
 * Threads: event loop only. If access control is off, nothing is checked and calls have no caller.
 */
#ifndef NODE_ACCESS_ACCESS_H
#define NODE_ACCESS_ACCESS_H

#include "callers.h"
#include "daemon/audit_log.h"
#include "ledger/command.h"
#include "ledger/verdict.h"
#include "rpc/client.h"
#include "scope.h"

struct core;
struct node_options;
struct pages;
struct service;

struct access {
    struct core *core;
    const struct service *service;
    uv_loop_t *loop;
    bool forwards_over_tls; /* the owner sets this before the first call */

    struct callers *callers; /* NULL if access control is off */
    /* Placeholder caller for "undecided" calls, which a follower admits without being able to
     * authorize them. */
    struct caller *undecided;
    /* For the rate limit on undecided calls: the current second, and their number in that
     * second. */
    uint64_t undecided_second;
    unsigned undecided_count;
    /* The permission that each kind of command requires. */
    enum access_need command_needs[LEDGER_FIRST_INTERNAL_KIND];
    struct claim_table claims;
    const struct rpc_page *login; /* the page shown to a browser that is not logged in */
    struct audit_log audit;
};

/* Validates the admin token file and the JWT key file, without keeping them open. */
[[nodiscard]] bool access_check_files(const struct node_options *options, struct error *error);
/* Initializes access control. `core`, `service` and `loop` must already be set. */
[[nodiscard]] bool access_open(struct access *access, const struct node_options *options,
                               const struct pages *pages, struct error *error);
void access_close(struct access *access);
/* Reloads changed credential files and maintains the audit log. Call it periodically. */
void access_upkeep(struct access *access, uint64_t now_ms);

static inline bool access_is_on(const struct access *access)
{
    return access->callers != NULL;
}

/* Implements rpc_server_config.admit. */
bool access_admit(struct access *access, struct rpc_call *call,
                  const struct rpc_request_target *target, struct rpc_denial *denial);
/* Implements rpc_server_config.on_fallback_denial. The server calls it if an undecided call was
 * refused before it could be forwarded. Writes that refusal to the audit log. */
void access_audit_fallback_denial(struct access *access, const struct rpc_call *call,
                                  const struct rpc_denial *fallback);

/* Returns true if this node admitted the call without being able to authorize it. A follower must
 * forward such a call to the leader. */
bool access_is_undecided(const struct access *access, const struct rpc_call *call);
/* Gets the caller of a call that this node is about to execute, and authenticates it again if
 * necessary. Sets *caller to NULL if access control is off. Returns false if the caller is no
 * longer admitted, in which case the call has been answered with an error. */
bool access_caller(struct access *access, struct rpc_call *call, const struct caller **caller);

/* Returns true if the caller's identity and roles are still up to date. Streams check this
 * periodically. */
bool access_is_current(const struct access *access, const struct rpc_call *call);

/* ---- authorizing commands and reads ---- */

struct access_authorization {
    struct access *access;
    struct scope_call scope; /* its caller is NULL if access control is off */
    enum rpc_status status;  /* status of the refusal, or RPC_OK if nothing was refused */
    bool has_admin_command;  /* at least one command requires the admin role */
};

/* Prepares to authorize a call's commands. The handler must authorize all of them before it returns
 * to the event loop, and must later release scope.claims. Returns false if the caller is no longer
 * admitted, as access_caller does. */
bool access_begin_commands(struct access *access, struct rpc_call *call,
                           struct access_authorization *authorization);

/* Returns true if the caller may send this command. May also set command->lacks_stock_role (see
 * scope_authorize). If the command is refused, returns false, and sets `error` and
 * authorization->status. `authorization` points to a struct access_authorization. If that has its
 * own ledger and no claim table, any thread may call this. */
[[nodiscard]] bool access_authorize_command(void *authorization, struct ledger_command *command,
                                            struct error *error);

/* Authorizes a read or a Watch that is about to begin. Returns false if the call has been
 * refused. */
bool access_authorize_read(struct access *access, struct rpc_call *call,
                           const struct caller *caller, const ProtobufCMessageDescriptor *type,
                           const void *request);

/* Fails a call that was not authorized, and writes the refusal to the audit log. */
void access_refuse(struct access *access, struct rpc_call *call, enum rpc_status status,
                   const struct error *why);

/* ---- forwarding ---- */

/* Fills `metadata` with the headers that tell the leader who the caller is. The array must have
 * ACCESS_METADATA elements. Returns the number of headers. Their values point into the call and
 * into `scratch`, which must be freed afterwards. */
#define ACCESS_METADATA 2
size_t access_forwarding_metadata(const struct rpc_call *call, struct rpc_metadata *metadata,
                                  struct buffer *scratch);
/* Returns true if the caller's identity can be forwarded. An identity from a client certificate can
 * be forwarded only if nodes connect to each other with TLS. */
bool access_can_forward(const struct access *access, const struct rpc_call *call);

/* ---- auditing ---- */

/* Writes the outcome of a finished call to the audit log, if the call was an admin action or a
 * backup. */
void access_audit_outcome(struct access *access, const struct rpc_call_outcome *outcome,
                          enum ledger_verdict verdict);
/* Records in the audit log that an Execute batch contains admin commands. */
void access_audit_batch(struct access *access, const struct rpc_call *call);
/* Records the old and new value of each setting in a result's setting_changes, even if access
 * control is off. */
void access_audit_settings(struct access *access, const struct rpc_call *call,
                           struct bytes changes);

/* ---- users.c ---- */

struct users access_users(struct core *core);

#endif
