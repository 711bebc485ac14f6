/*
 * access.c - admits or refuses calls, and records refusals and admin actions in the audit log.
 *
 * An unauthenticated client is told only how to authenticate. An authenticated caller is told which
 * role it lacks and how an admin can grant it. A "need" (enum access_need) is the role that a
 * method requires.
 */
#include "access.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/amount.h"
#include "base/manual_page.h"
#include "base/phrases.h"
#include "config/options.h"
#include "core/core.h"
#include "daemon/exposure.h"
#include "daemon/log.h"
#include "fatal.h"
#include "login.h"
#include "requests/forwarder.h"
#include "services/pages.h"
#include "services/service.h"

/* The rate limit for "undecided" calls. A follower's copy of the users may be out of date, so the
 * follower may admit a call that its copy would refuse. Such a call is undecided until it is
 * checked against the latest users (should_defer_decision). */
#define MAX_UNDECIDED_PER_S 200

/* ---- startup ---- */

static void index_command_needs(struct access *access, const struct service *service)
{
    for (size_t i = 0; i < service->method_count; i++) {
        const struct service_method *info = &service->info[i];
        if (info->command != 0) {
            access->command_needs[info->command] = info->need;
        }
    }
}

static const struct rpc_page *find_page(const struct pages *pages, const char *path)
{
    for (size_t i = 0; i < pages->count; i++) {
        if (strcmp(pages->list[i].path, path) == 0) {
            return &pages->list[i];
        }
    }
    assert(false && "page not found");
    return NULL;
}

/* Warns about missing access control or TLS if the node is reachable from other machines. */
static void warn_if_unprotected(const struct node_options *options)
{
    if (!options->access) {
        struct error warning;
        error_set(&warning,
                  "access control is off: any client that can reach this node has full access. Set "
                  "--access on (%s, \"Access control\")",
                  manual_page("docs/operating/security.md").text);
        exposure_warn(options->client_address, warning.text);
    } else if (options->tls != TLS_STEP_REQUIRE) {
        exposure_warn(
            options->client_address,
            "TLS is not required: tokens can be intercepted, and anyone who can reach the peer "
            "port has full access. Set --tls require");
    }
}

static void warn_if_no_issuer(const struct node_options *options)
{
    if (options->access && options->jwt_keys != NULL && options->jwt_issuer == NULL) {
        log_warning("access",
                    LOG_TEXT("message", "--jwt-issuer is not set: tokens that name an issuer (iss) "
                                        "are refused. Set it to your identity provider's issuer"));
    }
}

static void warn_if_no_audience(const struct node_options *options)
{
    if (!options->access || options->jwt_keys == NULL || options->jwt_audience != NULL) {
        return;
    }
    const char *message =
        options->jwt_any_audience
            ? "--jwt-any-audience is on: tokens that were issued for other applications are "
              "accepted. Set --jwt-audience instead"
            : "--jwt-audience is not set: tokens that name an audience (aud) are refused. Set it "
              "to the audience for which your identity provider issues Holdfast's tokens";
    log_warning("access", LOG_TEXT("message", message));
}

static struct callers_config config_of(const struct node_options *options, struct users users)
{
    return (struct callers_config){
        .users = users,
        .admin_token = options->admin_token,
        .jwt_keys = options->jwt_keys,
        .jwt_rules = {.issuer = options->jwt_issuer,
                      .audience = options->jwt_audience,
                      .any_audience = options->jwt_any_audience,
                      .user_claim = options->jwt_user_claim,
                      .role_claims = options->jwt_role_claims},
    };
}

bool access_check_files(const struct node_options *options, struct error *error)
{
    const struct callers_config config = config_of(options, (struct users){0});
    struct callers *callers = options->access ? callers_open(&config, error) : NULL;
    bool is_valid = callers != NULL || !options->access;
    callers_close(callers);
    warn_if_no_issuer(options);
    warn_if_no_audience(options);
    return is_valid;
}

bool access_open(struct access *access, const struct node_options *options,
                 const struct pages *pages, struct error *error)
{
    access->audit.fd = -1;
    index_command_needs(access, access->service);
    warn_if_unprotected(options);
    warn_if_no_issuer(options);
    warn_if_no_audience(options);
    if (!options->access) {
        return true;
    }
    const struct callers_config config = config_of(options, access_users(access->core));
    access->callers = callers_open(&config, error);
    access->undecided = caller_new(BYTES_LITERAL(""));
    access->login = find_page(pages, LOGIN_PATH);
    return access->callers != NULL &&
           audit_log_open(&access->audit, options->audit_log, options->id, error);
}

void access_close(struct access *access)
{
    callers_close(access->callers);
    caller_release(access->undecided);
    audit_log_close(&access->audit);
    *access = (struct access){.audit.fd = -1};
}

void access_upkeep(struct access *access, uint64_t now_ms)
{
    if (access_is_on(access)) {
        callers_poll_files(access->callers, now_ms);
        audit_log_tick(&access->audit);
    }
}

/* ---- refusals ---- */

static bool refuse(struct rpc_denial *denial, enum rpc_status status)
{
    denial->status = status;
    return false;
}

/* The permission that a request requires. */
struct requirement {
    enum access_need need;
    /* Whether the permission must cover all stock levels. If false, a caller who has the role for
     * only some SKUs or warehouses is admitted too, and the stock levels that the request touches
     * are checked later. */
    bool needs_all_stock;
};

static bool refuse_missing_role(struct rpc_denial *denial, const struct caller *caller,
                                struct requirement requirement)
{
    struct buffer grants = {0};
    caller_describe(caller, &grants);
    error_set(&denial->why,
              "this call requires the role %s%s, but '%.100s' has %.*s. An admin can grant it with "
              "`holdfast user set`",
              access_need_name(requirement.need),
              requirement.needs_all_stock ? " for all SKUs and warehouses" : "", caller->name,
              bytes_shown_len(buffer_bytes(&grants), 200), (const char *)grants.data);
    buffer_free(&grants);
    return refuse(denial, RPC_PERMISSION_DENIED);
}

/* Returns the original client's address, as reported by a gateway or a forwarding follower. Returns
 * NULL if the client called this node directly. */
static const char *original_client_address(const struct rpc_call *call)
{
    const char *on_behalf_of = rpc_call_metadata(call, METADATA_FOR);
    return on_behalf_of != NULL ? on_behalf_of : rpc_call_metadata(call, METADATA_FORWARDED);
}

/* Returns the address of the proxy, for a call that went from a proxy (METADATA_FOR) to a follower
 * and was then forwarded to this node. Returns NULL for any other call. The audit log records this
 * address too, because any client can pose as a proxy and put a false address in METADATA_FOR. */
static const char *intermediary_address(const struct rpc_call *call)
{
    return rpc_call_metadata(call, METADATA_FOR) != NULL
               ? rpc_call_metadata(call, METADATA_FORWARDED)
               : NULL;
}

static void audit_refusal(struct access *access, const struct rpc_call *call, const char *who,
                          const char *what, enum rpc_status status, const char *why)
{
    char outcome[sizeof((struct error *)0)->text + 40];
    snprintf(outcome, sizeof outcome, "%s: %s", rpc_status_name(status), why);
    audit_log_refusal(&access->audit, &(struct audit_event){.who = who,
                                                            .from = rpc_call_origin(call),
                                                            .behalf = original_client_address(call),
                                                            .via = intermediary_address(call),
                                                            .what = what,
                                                            .outcome = outcome});
}

/* ---- authentication and role checks ---- */

/*
 * Returns true if this node's copy of the users and roles is recent. That is not the case right
 * after a start, or while the node lags behind the leader.
 *
 * The state of a healthy follower is at most two heartbeats old. A leader needs the age check too,
 * because a process that was paused may have been replaced without noticing. If this leader has
 * heard from a majority within the last election timeout, no other leader can exist.
 */
static bool has_recent_users(const struct access *access)
{
    const struct core *core = access->core;
    uint64_t age_ms;
    return (core_leads(core) ? core_can_serve(core) : core_knows_leader(core)) &&
           core_state_age(core, &age_ms) && age_ms < core_config(core)->election_timeout_ms;
}

/* Authenticates a credential and checks it against `requirement`. On a refusal, returns false and
 * stores the full reason in `denial` for the audit log. *hides_reason is set if the reason must be
 * hidden from the client. */
static bool authenticate(struct access *access, const struct credential *credential,
                         struct requirement requirement, struct caller **caller,
                         struct rpc_denial *denial, bool *hides_reason)
{
    *hides_reason = false;
    switch (callers_find(access->callers, credential, time(NULL), caller, &denial->why)) {
    case CALLER_FOUND:
        break;
    case CALLER_UNKNOWN:
        *hides_reason = true;
        return refuse(denial, RPC_UNAUTHENTICATED);
    case CALLER_REJECTED:
        return refuse(denial, RPC_UNAUTHENTICATED);
    case CALLER_UNAVAILABLE:
        return refuse(denial, RPC_UNAVAILABLE);
    }
    bool is_allowed = requirement.needs_all_stock ? caller_may_all(*caller, requirement.need)
                                                  : caller_may(*caller, requirement.need);
    if (is_allowed) {
        return true;
    }
    if (credential->kind == CREDENTIAL_NONE) {
        *hides_reason = true;
        error_set(&denial->why, "no credentials were provided");
        return refuse(denial, RPC_UNAUTHENTICATED);
    }
    return refuse_missing_role(denial, *caller, requirement);
}

/* If hides_reason is set (see authenticate), replaces the reason with a generic message. */
static void mask_reason(bool hides_reason, struct rpc_denial *denial)
{
    if (hides_reason) {
        error_set(&denial->why,
                  PHRASE_AUTHENTICATION_REQUIRED ": send the header `authorization: Bearer TOKEN` "
                                                 "or a client certificate of a known user");
    }
}

/* Writes a refusal to the audit log, and leaves the message for the client in `denial`. If this
 * node's users may be out of date, the refusal becomes UNAVAILABLE and is not logged. */
static void finish_denial(struct access *access, const struct rpc_call *call, const char *what,
                          const struct caller *caller, bool hides_reason, struct rpc_denial *denial)
{
    if (!has_recent_users(access)) {
        error_set(&denial->why,
                  "this node is starting or catching up, and " PHRASE_CANNOT_AUTHENTICATE
                  " yet; nothing was executed, try again or use another node");
        denial->status = RPC_UNAVAILABLE;
        return;
    }
    audit_refusal(access, call, caller != NULL ? caller->name : "", what, denial->status,
                  denial->why.text);
    mask_reason(hides_reason, denial);
}

/* ---- admission ---- */

/* Returns NULL if the request is for a page or an unknown path. */
static const struct service_method *method_of(const struct access *access,
                                              const struct rpc_request_target *target)
{
    return target->method != SIZE_MAX ? &access->service->info[target->method] : NULL;
}

/* Returns the permission that a request requires. Pages and unknown paths require `read`. A
 * generated page (/metrics) requires `read` for all stock levels, because it reports totals and
 * names the best-selling SKUs. */
static struct requirement requirement_of(const struct service_method *method,
                                         const struct rpc_request_target *target)
{
    return (struct requirement){
        .need = method != NULL ? method->need : NEED_READ,
        .needs_all_stock = target->page != NULL && target->page->make != NULL,
    };
}

/* Returns true if a follower should postpone the decision on a credential that it would refuse. The
 * call is checked again against the latest users, either by the leader or, for a Watch, by this
 * node after a linearizable read. */
static bool should_defer_decision(struct access *access, const struct service_method *method,
                                  const struct credential *credential)
{
    bool has_credential =
        credential->kind == CREDENTIAL_TOKEN || credential->kind == CREDENTIAL_CERTIFICATE;
    return method != NULL && method->may_defer_authorization && has_credential &&
           !core_leads(access->core);
}

/* Counts an undecided call, and returns false if the limit for this second is exceeded. Legitimate
 * undecided calls are rare, because a new token reaches this node quickly. Without the limit, an
 * unauthenticated client could make followers accept any number of requests that the leader then
 * refuses. */
static bool take_undecided_quota(struct access *access)
{
    uint64_t second = uv_now(access->loop) / 1000;
    access->undecided_count = second == access->undecided_second ? access->undecided_count + 1 : 1;
    access->undecided_second = second;
    return access->undecided_count <= MAX_UNDECIDED_PER_S;
}

static const char *requested_path(const struct service_method *method,
                                  const struct rpc_request_target *target)
{
    if (method != NULL) {
        return method->path;
    }
    return target->page != NULL ? target->page->path : "unknown method";
}

bool access_admit(struct access *access, struct rpc_call *call,
                  const struct rpc_request_target *target, struct rpc_denial *denial)
{
    const struct service_method *method = method_of(access, target);
    struct credential credential;
    struct caller *caller = NULL;
    bool hides_reason;
    if (target->is_health) {
        return true;
    }
    if (login_is_public(call, target->page)) {
        login_handle_logout(call, target->page);
        return true;
    }
    credential_read(call, &credential);
    if (authenticate(access, &credential, requirement_of(method, target), &caller, denial,
                     &hides_reason)) {
        rpc_call_set_caller(call, caller_retain(caller));
        if (target->page == access->login) {
            login_set_cookies(call, &credential, caller->name);
        }
        return true;
    }
    if (should_defer_decision(access, method, &credential)) {
        if (!take_undecided_quota(access)) {
            audit_refusal(access, call, caller != NULL ? caller->name : "", method->path,
                          RPC_RESOURCE_EXHAUSTED, denial->why.text);
            error_set(
                &denial->why,
                "this node does not know the caller yet, and forwards at most %d such calls per "
                "second to the leader; nothing was executed, try again or call the leader",
                MAX_UNDECIDED_PER_S);
            return refuse(denial, RPC_RESOURCE_EXHAUSTED);
        }
        mask_reason(hides_reason, denial);
        /* Admit the call. If it fails before it can be forwarded, the client gets this refusal. */
        rpc_call_set_fallback_denial(call, denial);
        rpc_call_set_caller(call, caller_retain(access->undecided));
        return true;
    }
    finish_denial(access, call, requested_path(method, target), caller, hides_reason, denial);
    /* A browser that asked for an HTML page gets the login page instead of an error. */
    if (denial->status != RPC_UNAVAILABLE && target->page != NULL &&
        login_replaces_error(target->page)) {
        denial->page = access->login;
        login_clear_cookies(call);
    }
    return false;
}

void access_audit_fallback_denial(struct access *access, const struct rpc_call *call,
                                  const struct rpc_denial *fallback)
{
    const struct service_method *method = service_method_of(access->service, call);
    struct credential credential;
    struct caller *caller = NULL;
    struct rpc_denial full_denial; /* the full reason, which `fallback` may hide */
    bool hides_reason;
    credential_read(call, &credential);
    /* Authenticate again to recover the full reason. If the caller is accepted by now, log the
     * reason that the client received. */
    bool is_accepted = authenticate(access, &credential, (struct requirement){method->need, false},
                                    &caller, &full_denial, &hides_reason);
    audit_refusal(access, call, caller != NULL ? caller->name : "", method->path, fallback->status,
                  is_accepted ? fallback->why.text : full_denial.why.text);
}

/* ---- functions for handlers ---- */

bool access_is_undecided(const struct access *access, const struct rpc_call *call)
{
    return access_is_on(access) && rpc_call_caller(call) == access->undecided;
}

bool access_is_current(const struct access *access, const struct rpc_call *call)
{
    return !access_is_on(access) ||
           callers_is_current(access->callers, rpc_call_caller(call), time(NULL));
}

bool access_caller(struct access *access, struct rpc_call *call, const struct caller **caller)
{
    struct caller *found = rpc_call_caller(call);
    const struct service_method *method = service_method_of(access->service, call);
    struct credential credential;
    struct rpc_denial denial;
    bool hides_reason;
    *caller = found;
    if (access_is_current(access, call)) {
        return true;
    }
    found = NULL;
    credential_read(call, &credential);
    if (authenticate(access, &credential, (struct requirement){method->need, false}, &found,
                     &denial, &hides_reason)) {
        rpc_call_set_caller(call, caller_retain(found));
        *caller = found;
        return true;
    }
    finish_denial(access, call, method->path, found, hides_reason, &denial);
    rpc_call_fail(call, denial.status, "%s", denial.why.text);
    return false;
}

/* ---- authorizing commands and reads ---- */

static enum rpc_status status_of(enum scope_answer answer)
{
    if (answer == SCOPE_WITHIN) {
        return RPC_OK;
    }
    return answer == SCOPE_OUTSIDE ? RPC_PERMISSION_DENIED : RPC_UNAVAILABLE;
}

bool access_begin_commands(struct access *access, struct rpc_call *call,
                           struct access_authorization *authorization)
{
    *authorization = (struct access_authorization){.access = access};
    struct scope_call *scope = &authorization->scope;
    if (!access_caller(access, call, &scope->caller)) {
        return false;
    }
    if (scope->caller != NULL) {
        scope->ledger = node_readable_ledger(access->core);
        scope->ledger_version = core_ledger_version(access->core);
        scope->claims = (struct claims){.table = &access->claims, .caller = rpc_call_caller(call)};
    }
    return true;
}

bool access_authorize_command(void *context, struct ledger_command *command, struct error *error)
{
    struct access_authorization *authorization = context;
    const struct caller *caller = authorization->scope.caller;
    if (command->kind == LEDGER_BATCH) {
        return true; /* the commands in the batch were authorized one by one */
    }
    enum access_need need = authorization->access->command_needs[command->kind];
    authorization->has_admin_command |= need == NEED_ADMIN;
    if (!caller_may(caller, need)) {
        struct rpc_denial denial;
        refuse_missing_role(&denial, caller, (struct requirement){need, false});
        *error = denial.why;
        authorization->status = denial.status;
        return false;
    }
    authorization->status = status_of(scope_authorize(&authorization->scope, need, command, error));
    return authorization->status == RPC_OK;
}

bool access_authorize_read(struct access *access, struct rpc_call *call,
                           const struct caller *caller, const ProtobufCMessageDescriptor *type,
                           const void *request)
{
    struct error why;
    if (caller == NULL || caller_may_all(caller, NEED_READ)) {
        return true;
    }
    enum rpc_status status =
        status_of(scope_read(caller, node_readable_ledger(access->core), type, request, &why));
    if (status != RPC_OK) {
        access_refuse(access, call, status, &why);
    }
    return status == RPC_OK;
}

void access_refuse(struct access *access, struct rpc_call *call, enum rpc_status status,
                   const struct error *why)
{
    const struct caller *caller = rpc_call_caller(call);
    audit_refusal(access, call, caller->name, rpc_call_path(call), status, why->text);
    rpc_call_fail(call, status, "%s", why->text);
}

/* ---- auditing admin actions ---- */

static struct audit_event event_of(const struct rpc_call *call, const char *what,
                                   const char *outcome)
{
    const struct caller *caller = rpc_call_caller(call);
    return (struct audit_event){.who = caller != NULL ? caller->name : "",
                                .from = rpc_call_origin(call),
                                .behalf = original_client_address(call),
                                .via = intermediary_address(call),
                                .what = what,
                                .outcome = outcome};
}

static void audit_action(struct access *access, const struct rpc_call *call, const char *what,
                         const char *outcome)
{
    const struct audit_event event = event_of(call, what, outcome);
    audit_log_admin_action(&access->audit, &event);
}

#define SETTING_TEXT_BYTES 32

/* Formats a value as `holdfast settings` accepts it. */
static const char *setting_text(const struct ledger_setting *setting, int64_t value,
                                char text[SETTING_TEXT_BYTES])
{
    if (value == 0 && setting->zero != NULL) {
        return setting->zero;
    }
    if (setting->kind == SETTING_SWITCH) {
        return "yes";
    }
    if (setting->kind == SETTING_DURATION) {
        amount_print((uint64_t)value, amount_ms, text, SETTING_TEXT_BYTES);
    } else {
        snprintf(text, SETTING_TEXT_BYTES, "%" PRId64, value);
    }
    return text;
}

void access_audit_settings(struct access *access, const struct rpc_call *call, struct bytes changes)
{
    struct audit_event event = event_of(call, rpc_call_path(call), ledger_verdict_name(LEDGER_OK));
    struct ledger_setting_change change;
    for (size_t at = 0; at < changes.len; at += sizeof change) {
        char old_text[SETTING_TEXT_BYTES];
        char new_text[SETTING_TEXT_BYTES];
        memcpy(&change, changes.data + at, sizeof change);
        const struct ledger_setting *setting = &ledger_setting_table[change.number];
        event.setting = setting->name;
        event.old_value = setting_text(setting, change.old_value, old_text);
        event.new_value = setting_text(setting, change.new_value, new_text);
        audit_log_setting(&access->audit, &event);
    }
}

void access_audit_batch(struct access *access, const struct rpc_call *call)
{
    audit_action(access, call, rpc_call_path(call),
                 "batch that changes settings or users; see the log for details");
}

void access_audit_outcome(struct access *access, const struct rpc_call_outcome *outcome,
                          enum ledger_verdict verdict)
{
    const struct service_method *method = &access->service->info[outcome->method];
    /* Skip undecided calls, which the leader logs, and refusals, which have already been logged. */
    if (!access_is_on(access) || (method->need != NEED_ADMIN && method->need != NEED_BACKUP) ||
        !access_is_audited(method->path) || access_is_undecided(access, outcome->call) ||
        outcome->status == RPC_PERMISSION_DENIED || outcome->status == RPC_UNAUTHENTICATED) {
        return;
    }
    audit_action(access, outcome->call, method->path,
                 verdict != LEDGER_VERDICT_UNSPECIFIED ? ledger_verdict_name(verdict)
                                                       : rpc_status_name(outcome->status));
}

/* ---- forwarding ---- */

bool access_can_forward(const struct access *access, const struct rpc_call *call)
{
    struct credential credential;
    if (access->forwards_over_tls) {
        return true;
    }
    credential_read(call, &credential);
    return !access_is_on(access) || credential.kind != CREDENTIAL_CERTIFICATE;
}

size_t access_forwarding_metadata(const struct rpc_call *call, struct rpc_metadata *metadata,
                                  struct buffer *scratch)
{
    struct credential credential;
    const char *on_behalf_of = rpc_call_metadata(call, METADATA_FOR);
    size_t count = 0;
    if (on_behalf_of != NULL) {
        metadata[count++] = (struct rpc_metadata){METADATA_FOR, on_behalf_of};
    }
    credential_read(call, &credential);
    if (credential.kind != CREDENTIAL_TOKEN && credential.kind != CREDENTIAL_CERTIFICATE) {
        return count;
    }
    bool is_token = credential.kind == CREDENTIAL_TOKEN;
    buffer_printf(scratch, "%s%.*s", is_token ? "Bearer " : "", (int)credential.text.len,
                  (const char *)credential.text.data);
    buffer_append(scratch, "", 1);
    metadata[count++] = (struct rpc_metadata){is_token ? "authorization" : METADATA_CALLER,
                                              (const char *)scratch->data};
    return count;
}
