/*
 * authenticator.c - authenticates callers by asking the cluster, and caches the results
 * (caller_cache.h).
 *
 * A call is rejected if its credentials are invalid, or if the cluster cannot be asked about them.
 * These rejections are written to the audit log.
 */
#include "authenticator.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/shown_path.h"
#include "caller_cache.h"
#include "cluster_token.h"
#include "daemon/audit_log.h"
#include "daemon/log.h"
#include "daemon/log_file.h"
#include "tls/secret.h"

/* How long a successful authentication is cached. */
#define ACCEPTED_TTL_MS 5000
/* How long a rejection by the cluster is cached. */
#define REJECTED_TTL_MS 1000
/* Timeout of an identity lookup. */
#define IDENTIFY_TIMEOUT_MS 3000
/* Maximum number of identity lookups in flight. */
#define MAX_LOOKUPS 256
/* While the cluster is unreachable, a previously authenticated caller is still accepted. This grace
 * period ends this long after the caller's cache entry expired. */
#define OUTAGE_GRACE_MS 300000
/* Maximum total size of the request messages that are waiting for an identity lookup. */
#define MAX_WAITING_BYTES (16u << 20)

/* The role `availability` is meant for the public, so it does not open /metrics or the API page. */
#define PAGE_DENIED "this page requires the role read"

struct authenticator {
    struct authenticator_config config;
    struct audit_log audit;
    struct caller_cache caller_cache;
    size_t lookups;       /* identity lookups in flight */
    size_t waiting_bytes; /* total size of the messages that wait for a lookup */
    uint64_t warned_ms; /* time of the last warning by warn_cluster_access_control_off; 0 if none */
    uv_async_t wake;
    uv_mutex_t lock;
    struct cached_caller *completed_lookups; /* newest first; protected by `lock` */
    void (*closed)(void *context);
    void *closed_context;
};

/* ---- audit log ---- */

static const char *requested_path(const struct rpc_call *call,
                                  const struct rpc_request_target *target)
{
    /* SIZE_MAX means that the request is not for an RPC method. */
    if (target->method != SIZE_MAX) {
        return rpc_call_path(call);
    }
    return target->page != NULL ? target->page->path : "no method";
}

static void audit_denial(struct authenticator *authenticator, const struct rpc_call *call,
                         const char *what, enum rpc_status status, const char *why)
{
    const struct cached_caller *cached_caller = rpc_call_caller(call);
    /* Space for an error message, plus the status name before it. */
    char outcome[sizeof((struct error *)0)->text + 40];
    snprintf(outcome, sizeof outcome, "%s: %s", rpc_status_name(status), why);
    audit_log_refusal(&authenticator->audit,
                      &(struct audit_event){.who = cached_caller != NULL ? cached_caller->name : "",
                                            .from = rpc_call_origin(call),
                                            .what = what,
                                            .outcome = outcome});
}

void authenticator_audit_denial(struct authenticator *authenticator, const struct rpc_call *call,
                                enum rpc_status status, const char *why)
{
    struct cached_caller *cached_caller = rpc_call_caller(call);
    if (status == RPC_UNAUTHENTICATED) {
        cached_caller->expires_ms = 0; /* the cached identity is no longer valid */
    }
    audit_denial(authenticator, call, rpc_call_path(call), status, why);
}

/* ---- results of identity lookups ---- */

/* Warns the operator, at most once a minute, that the cluster's nodes have access control off. */
static void warn_cluster_access_control_off(struct authenticator *authenticator, uint64_t now_ms)
{
    const uint64_t minute_ms = 60000;
    if (authenticator->warned_ms == 0 || now_ms - authenticator->warned_ms >= minute_ms) {
        authenticator->warned_ms = now_ms;
        log_warning(
            "access",
            LOG_TEXT("message",
                     "rejecting all calls because access control is off on the cluster's nodes. "
                     "Start the nodes with --access on, or start this gateway without it"));
    }
}

static enum rpc_status rejection_status(hf_verdict verdict)
{
    switch ((int)verdict) {
    case HF_UNAUTHENTICATED:
        return RPC_UNAUTHENTICATED;
    case HF_DENIED:
        return RPC_PERMISSION_DENIED;
    case HF_OVERLOADED:
        return RPC_RESOURCE_EXHAUSTED;
    default:
        return RPC_UNAVAILABLE;
    }
}

/* Stores the result of a lookup in the cache entry. Only an acceptance, or a rejection of the
 * credentials, gets an expiry time. After any other result, expires_ms stays 0, so the caller's
 * next call starts a new lookup. */
static void store_result(struct authenticator *authenticator, struct cached_caller *cached_caller,
                         const hf_identity *identity)
{
    uint64_t now_ms = uv_now(authenticator->config.loop);
    bool is_authenticated = identity->verdict == HF_OK && identity->user[0] != '\0';
    bool is_unreachable =
        identity->verdict == HF_UNREACHABLE || identity->verdict == HF_OUTCOME_UNKNOWN;
    cached_caller->has_result = true;
    if (is_unreachable && cached_caller->was_accepted) {
        /* The cluster is unreachable, so keep accepting a caller that it recently accepted. This is
         * safe because no command can be executed during the outage. It also lets Prometheus scrape
         * the metric that reports the outage. */
        cached_caller->status = RPC_OK;
        cached_caller->expires_ms = now_ms + ACCEPTED_TTL_MS;
        return;
    }
    cached_caller->status = is_authenticated ? RPC_OK : rejection_status(identity->verdict);
    error_set(&cached_caller->why, "%s", identity->message);
    if (is_authenticated) {
        cached_caller->only_availability = hf_identity_has_only_availability(identity);
        snprintf(cached_caller->name, sizeof cached_caller->name, "%s", identity->user);
        cached_caller->expires_ms = now_ms + ACCEPTED_TTL_MS;
    } else if (identity->verdict == HF_OK) {
        /* Success without a user name means that the nodes do not authenticate anyone. */
        error_set(&cached_caller->why,
                  "this gateway cannot authenticate callers because access control "
                  "is off on the cluster's nodes. Ask the operator to turn it on");
        warn_cluster_access_control_off(authenticator, now_ms);
    } else if (cached_caller->status == RPC_UNAUTHENTICATED ||
               cached_caller->status == RPC_PERMISSION_DENIED) {
        cached_caller->expires_ms = now_ms + REJECTED_TTL_MS;
    }
}

/* Resumes or fails a call once its caller's lookup has completed. `message` is NULL if the call was
 * suspended in authenticator_admit rather than in authenticator_dispatch. */
static void resume_call(struct authenticator *authenticator,
                        const struct cached_caller *cached_caller, struct rpc_call *call,
                        const char *what, const struct bytes *message)
{
    if (cached_caller->status != RPC_OK) {
        audit_denial(authenticator, call, what, cached_caller->status, cached_caller->why.text);
        rpc_call_set_not_overload(call);
        rpc_call_fail(call, cached_caller->status, "%s", cached_caller->why.text);
    } else if (message != NULL) {
        authenticator->config.on_authenticated(authenticator->config.context, call,
                                               cached_caller->client, *message);
    } else {
        rpc_call_admit(call);
    }
}

static void finish_lookup(struct authenticator *authenticator, struct cached_caller *cached_caller)
{
    store_result(authenticator, cached_caller, cached_caller->identity);
    hf_free(cached_caller->identity);
    cached_caller->identity = NULL;
    struct waiting_call *waiting = cached_caller->waiting;
    cached_caller->waiting = NULL;
    while (waiting != NULL) {
        struct waiting_call *next = waiting->next;
        struct bytes message = buffer_bytes(&waiting->message);
        authenticator->waiting_bytes -= message.len;
        if (waiting->is_page && cached_caller->status == RPC_OK &&
            cached_caller->only_availability) {
            audit_denial(authenticator, waiting->call, waiting->what, RPC_PERMISSION_DENIED,
                         PAGE_DENIED);
            rpc_call_fail(waiting->call, RPC_PERMISSION_DENIED, PAGE_DENIED);
        } else {
            resume_call(authenticator, cached_caller, waiting->call, waiting->what,
                        waiting->has_message ? &message : NULL);
        }
        buffer_free(&waiting->message);
        free(waiting);
        waiting = next;
    }
    authenticator->lookups--;
    cached_caller_release(cached_caller);
}

static void on_wake(uv_async_t *wake)
{
    struct authenticator *authenticator = wake->data;
    uv_mutex_lock(&authenticator->lock);
    struct cached_caller *cached_caller = authenticator->completed_lookups;
    authenticator->completed_lookups = NULL;
    uv_mutex_unlock(&authenticator->lock);
    while (cached_caller != NULL) {
        struct cached_caller *next = cached_caller->next;
        finish_lookup(authenticator, cached_caller);
        cached_caller = next;
    }
    authenticator->config.changed(authenticator->config.context);
}

/* ---- starting identity lookups ---- */

/* Hands the result of a lookup to the event loop. Runs on libholdfast's thread. */
static void on_identity(void *user, hf_identity *identity)
{
    struct cached_caller *cached_caller = user;
    struct authenticator *authenticator = cached_caller->authenticator;
    cached_caller->identity = identity;
    uv_mutex_lock(&authenticator->lock);
    cached_caller->next = authenticator->completed_lookups;
    authenticator->completed_lookups = cached_caller;
    uv_async_send(&authenticator->wake);
    uv_mutex_unlock(&authenticator->lock);
}

static void start_lookup(struct authenticator *authenticator, struct cached_caller *cached_caller)
{
    const hf_call_options options = {.timeout_ms = IDENTIFY_TIMEOUT_MS};
    cached_caller->authenticator = authenticator;
    authenticator->lookups++;
    int refusal = hf_submit_identify(cached_caller->client, &options, on_identity,
                                     cached_caller_retain(cached_caller));
    if (refusal != 0) {
        const hf_identity failed_identity = {
            .verdict = (hf_verdict)refusal, .message = hf_last_error(), .user = ""};
        store_result(authenticator, cached_caller, &failed_identity);
        authenticator->lookups--;
        cached_caller_release(cached_caller);
    }
}

/* Reads the token for a caller that presented only a certificate with the common name `name`.
 * Returns false if there is no readable token file for that name. */
static bool read_token(const struct authenticator *authenticator, const char *name,
                       struct buffer *token)
{
    char path[PATH_MAX];
    struct error why;
    /* The name must not select a hidden file, or a file outside the directory. */
    if (authenticator->config.tokens == NULL || name[0] == '.' || strchr(name, '/') != NULL) {
        return false;
    }
    int len = snprintf(path, sizeof path, "%s/%s", authenticator->config.tokens, name);
    if (len <= 0 || len >= (int)sizeof path || (access(path, F_OK) != 0 && errno == ENOENT)) {
        return false;
    }
    struct watched_file file = {.path = path};
    if (!watched_file_read(&file, TOKEN_FILE_BYTES, token, &why)) {
        log_warning("access", LOG_TEXT("message", why.text));
        return false;
    }
    return true;
}

static bool set_denial(struct rpc_denial *denial, enum rpc_status status, const char *why)
{
    denial->status = status;
    return error_set(&denial->why, "%s", why);
}

static bool was_recently_accepted(const struct cached_caller *cached_caller, uint64_t now_ms)
{
    return cached_caller != NULL && cached_caller->status == RPC_OK &&
           cached_caller->expires_ms != 0 && now_ms < cached_caller->expires_ms + OUTAGE_GRACE_MS;
}

/* Adds the caller to the cache and starts an identity lookup. Returns NULL and fills in `denial` if
 * the call is rejected without a lookup. `accepted` is its expired entry if it was recently
 * accepted, or NULL. */
static struct cached_caller *add_caller(struct authenticator *authenticator, struct rpc_call *call,
                                        const struct credentials *credentials,
                                        const struct cached_caller *accepted,
                                        struct rpc_denial *denial)
{
    struct buffer token = {0};
    /* Adding the new entry may free the expired one. */
    bool was_accepted = accepted != NULL;
    bool only_availability = was_accepted && accepted->only_availability;
    if (credentials->kind == CREDENTIALS_MALFORMED) {
        set_denial(denial, RPC_UNAUTHENTICATED,
                   "invalid authorization header. Use `authorization: Bearer TOKEN`");
        return NULL;
    }
    if (authenticator->lookups >= MAX_LOOKUPS) {
        set_denial(denial, RPC_RESOURCE_EXHAUSTED,
                   "too many new callers are being authenticated. Nothing was executed; try again");
        rpc_call_set_retry_delay(call, 0);
        return NULL;
    }
    if (credentials->kind == CREDENTIALS_TOKEN) {
        buffer_append_bytes(&token, credentials->text);
    }
    bool has_token = credentials->kind == CREDENTIALS_TOKEN ||
                     (credentials->kind == CREDENTIALS_CERTIFICATE &&
                      read_token(authenticator, credentials->name, &token));
    struct cached_caller *cached_caller = caller_cache_add(
        &authenticator->caller_cache, credentials, has_token ? token_text(&token) : NULL,
        authenticator->config.client, &denial->why);
    secret_free(&token);
    if (cached_caller == NULL) {
        denial->status = RPC_UNAUTHENTICATED;
    } else {
        cached_caller->was_accepted = was_accepted;
        cached_caller->only_availability = only_availability;
        start_lookup(authenticator, cached_caller);
    }
    return cached_caller;
}

/* ---- admitting calls ---- */

static struct waiting_call *suspend_call(struct cached_caller *cached_caller, struct rpc_call *call,
                                         const char *what)
{
    struct waiting_call *waiting = memory_zalloc(sizeof *waiting);
    waiting->call = call;
    waiting->what = what;
    waiting->next = cached_caller->waiting;
    cached_caller->waiting = waiting;
    return waiting;
}

bool authenticator_admit(struct authenticator *authenticator, struct rpc_call *call,
                         const struct rpc_request_target *target, struct rpc_denial *denial)
{
    struct credentials credentials;
    if (target->is_health) {
        return true;
    }
    call_credentials_read(call, &credentials);
    uint64_t now_ms = uv_now(authenticator->config.loop);
    struct cached_caller *cached_caller =
        caller_cache_find(&authenticator->caller_cache, &credentials);
    if (cached_caller == NULL ||
        (cached_caller->has_result && now_ms >= cached_caller->expires_ms)) {
        cached_caller =
            add_caller(authenticator, call, &credentials,
                       was_recently_accepted(cached_caller, now_ms) ? cached_caller : NULL, denial);
    }
    if (cached_caller != NULL) {
        rpc_call_set_caller(call, cached_caller_retain(cached_caller));
    }
    if (cached_caller != NULL && !cached_caller->has_result) {
        /* The lookup is still in flight. A valid method call is admitted now, and waits for the
         * lookup in authenticator_dispatch.
         *
         * The request message has not arrived yet, and may turn out to be invalid. Only an
         * authenticated caller may see that validation error. The server must therefore call this
         * function again before it reports the error. A fallback denial with the status RPC_OK asks
         * the server to do so. */
        if (target->method != SIZE_MAX && !target->is_refused) {
            rpc_call_set_fallback_denial(call, &(struct rpc_denial){.status = RPC_OK});
            return true;
        }
        /* Any other request waits here. Returning false with RPC_OK defers the decision to
         * resume_call. */
        suspend_call(cached_caller, call, requested_path(call, target))->is_page =
            target->page != NULL;
        denial->status = RPC_OK;
        return false;
    }
    if (cached_caller != NULL && cached_caller->status == RPC_OK) {
        if (target->page == NULL || !cached_caller->only_availability) {
            return true;
        }
        set_denial(denial, RPC_PERMISSION_DENIED, PAGE_DENIED);
    } else if (cached_caller != NULL) {
        denial->status = cached_caller->status;
        denial->why = cached_caller->why;
    }
    audit_denial(authenticator, call, requested_path(call, target), denial->status,
                 denial->why.text);
    return false;
}

void authenticator_dispatch(struct authenticator *authenticator, struct rpc_call *call,
                            struct bytes message)
{
    struct cached_caller *cached_caller = rpc_call_caller(call);
    if (cached_caller->has_result) {
        resume_call(authenticator, cached_caller, call, rpc_call_path(call), &message);
    } else if (message.len > MAX_WAITING_BYTES - authenticator->waiting_bytes) {
        rpc_call_fail(
            call, RPC_RESOURCE_EXHAUSTED,
            "too many requests are waiting for authentication. Nothing was executed; try again");
    } else {
        struct waiting_call *waiting = suspend_call(cached_caller, call, rpc_call_path(call));
        waiting->has_message = true;
        buffer_append_bytes(&waiting->message, message);
        authenticator->waiting_bytes += message.len;
    }
}

/* ---- life cycle ---- */

bool authenticator_check(const char *tokens, const char *audit_log, struct error *error)
{
    return (tokens == NULL || access(tokens, R_OK | X_OK) == 0 ||
            error_set(error, "%s: %s", shown_path(tokens), strerror(errno))) &&
           (audit_log == NULL || log_file_check(audit_log, error));
}

struct authenticator *authenticator_open(const struct authenticator_config *config)
{
    struct authenticator *authenticator = memory_zalloc(sizeof *authenticator);
    struct error ignored; /* until the file can be opened, audit lines go to the main log */
    authenticator->config = *config;
    (void)audit_log_open(&authenticator->audit, config->audit_log, 0, &ignored);
    int status = uv_async_init(config->loop, &authenticator->wake, on_wake) +
                 uv_mutex_init(&authenticator->lock);
    assert(status == 0);
    (void)status;
    authenticator->wake.data = authenticator;
    return authenticator;
}

void authenticator_tick(struct authenticator *authenticator)
{
    audit_log_tick(&authenticator->audit);
}

bool authenticator_is_idle(const struct authenticator *authenticator)
{
    return authenticator->lookups == 0;
}

static void on_closed(uv_handle_t *wake)
{
    struct authenticator *authenticator = wake->data;
    void (*closed)(void *context) = authenticator->closed;
    void *context = authenticator->closed_context;
    uv_mutex_destroy(&authenticator->lock);
    free(authenticator);
    closed(context);
}

void authenticator_close(struct authenticator *authenticator, void (*closed)(void *context),
                         void *context)
{
    assert(authenticator_is_idle(authenticator));
    caller_cache_clear(&authenticator->caller_cache);
    audit_log_close(&authenticator->audit);
    authenticator->closed = closed;
    authenticator->closed_context = context;
    uv_close((uv_handle_t *)&authenticator->wake, on_closed);
}
