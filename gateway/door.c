/*
 * door.c - authenticates callers by asking the cluster, and caches the results (visitors.h).
 *
 * A call is rejected if its credentials are invalid, or if the cluster cannot be asked about them.
 * These rejections are written to the audit log.
 */
#include "door.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/shown_path.h"
#include "cluster_token.h"
#include "daemon/audit_log.h"
#include "daemon/log.h"
#include "daemon/log_file.h"
#include "tls/secret.h"
#include "visitors.h"

/* How long a successful authentication is cached. */
#define KNOWN_MS 5000
/* How long a rejection by the cluster is cached. */
#define REFUSED_MS 1000
/* Timeout of an identity lookup. */
#define IDENTIFY_MS 3000
/* Maximum number of identity lookups in flight. */
#define LIMIT_QUESTIONS 256
/* While the cluster is unreachable, a previously authenticated caller is still accepted, unless its
 * cache entry expired more than this long ago. */
#define AWAY_MS 300000
/* Maximum total size of the request messages that are waiting for an identity lookup. */
#define LIMIT_HELD_BYTES (16u << 20)

struct door {
    struct door_config config;
    struct audit_log audit;
    struct visitors visitors;
    size_t questions;     /* identity lookups in flight */
    size_t waiting_bytes; /* total size of the messages that wait for a lookup */
    uint64_t told_ms;     /* time of the last warning by warn_of_open_cluster; 0 if none */
    uv_async_t wake;
    uv_mutex_t lock;
    struct visitor *answered; /* completed lookups, newest first; protected by `lock` */
    void (*closed)(void *context);
    void *closed_context;
};

/* ---- audit log ---- */

static const char *what_of(const struct rpc_call *call, const struct rpc_request_target *errand)
{
    return errand->method != SIZE_MAX ? rpc_call_path(call)
           : errand->page != NULL     ? errand->page->path
                                      : "no method";
}

static void note(struct door *door, const struct rpc_call *call, const char *what,
                 enum rpc_status status, const char *why)
{
    const struct visitor *visitor = rpc_call_caller(call);
    char outcome[sizeof((struct error *)0)->text + 40];
    snprintf(outcome, sizeof outcome, "%s: %s", rpc_status_name(status), why);
    audit_log_refusal(&door->audit,
                      &(struct audit_event){.who = visitor != NULL ? visitor->name : "",
                                            .from = rpc_call_origin(call),
                                            .what = what,
                                            .outcome = outcome});
}

void door_note_refusal(struct door *door, const struct rpc_call *call, enum rpc_status status,
                       const char *why)
{
    struct visitor *visitor = rpc_call_caller(call);
    if (status == RPC_UNAUTHENTICATED) {
        visitor->until_ms = 0; /* the cached identity is no longer valid */
    }
    note(door, call, rpc_call_path(call), status, why);
}

/* ---- results of identity lookups ---- */

/* Warns the operator, at most once a minute, that the cluster's nodes have access control off. */
static void warn_of_open_cluster(struct door *door, uint64_t now_ms)
{
    const uint64_t minute_ms = 60000;
    if (door->told_ms == 0 || now_ms - door->told_ms >= minute_ms) {
        door->told_ms = now_ms;
        log_warning(
            "access",
            LOG_TEXT("message",
                     "rejecting all calls because access control is off on the cluster's nodes. "
                     "Start the nodes with --access on, or start this gateway without it"));
    }
}

static void judge(struct door *door, struct visitor *visitor, const hf_identity *identity)
{
    uint64_t now_ms = uv_now(door->config.loop);
    bool is_known = identity->verdict == HF_OK && identity->user[0] != '\0';
    bool is_silent = identity->verdict == HF_UNREACHABLE || identity->verdict == HF_OUTCOME_UNKNOWN;
    visitor->is_judged = true;
    if (is_silent && visitor->was_in) {
        /* Keep accepting the caller. This is safe because no command can be executed anyway, and it
         * lets Prometheus scrape the metric that reports the outage. */
        visitor->status = RPC_OK;
        visitor->until_ms = now_ms + KNOWN_MS;
        return;
    }
    visitor->status = is_known                                  ? RPC_OK
                      : identity->verdict == HF_UNAUTHENTICATED ? RPC_UNAUTHENTICATED
                      : identity->verdict == HF_DENIED          ? RPC_PERMISSION_DENIED
                      : identity->verdict == HF_OVERLOADED      ? RPC_RESOURCE_EXHAUSTED
                                                                : RPC_UNAVAILABLE;
    error_set(&visitor->why, "%s", identity->message);
    if (is_known) {
        snprintf(visitor->name, sizeof visitor->name, "%s", identity->user);
        visitor->until_ms = now_ms + KNOWN_MS;
    } else if (identity->verdict == HF_OK) {
        error_set(&visitor->why, "this gateway cannot authenticate callers because access control "
                                 "is off on the cluster's nodes. Ask the operator to turn it on");
        warn_of_open_cluster(door, now_ms);
    } else if (visitor->status == RPC_UNAUTHENTICATED || visitor->status == RPC_PERMISSION_DENIED) {
        visitor->until_ms = now_ms + REFUSED_MS;
    }
}

/* Resumes or fails a call once its caller's lookup has completed. `message` is NULL if the call was
 * suspended in door_admit rather than in door_enter. */
static void go_on(struct door *door, const struct visitor *visitor, struct rpc_call *call,
                  const char *what, const struct bytes *message)
{
    if (visitor->status != RPC_OK) {
        note(door, call, what, visitor->status, visitor->why.text);
        rpc_call_set_not_overload(call);
        rpc_call_fail(call, visitor->status, "%s", visitor->why.text);
    } else if (message != NULL) {
        door->config.enter(door->config.context, call, visitor->client, *message);
    } else {
        rpc_call_admit(call);
    }
}

static void settle(struct door *door, struct visitor *visitor)
{
    judge(door, visitor, visitor->identity);
    hf_free(visitor->identity);
    visitor->identity = NULL;
    struct waiting_call *waiting = visitor->waiting;
    visitor->waiting = NULL;
    while (waiting != NULL) {
        struct waiting_call *next = waiting->next;
        struct bytes message = buffer_bytes(&waiting->message);
        door->waiting_bytes -= message.len;
        go_on(door, visitor, waiting->call, waiting->what, waiting->has_message ? &message : NULL);
        buffer_free(&waiting->message);
        free(waiting);
        waiting = next;
    }
    door->questions--;
    visitor_let_go(visitor);
}

static void on_wake(uv_async_t *wake)
{
    struct door *door = wake->data;
    uv_mutex_lock(&door->lock);
    struct visitor *visitor = door->answered;
    door->answered = NULL;
    uv_mutex_unlock(&door->lock);
    while (visitor != NULL) {
        struct visitor *next = visitor->next;
        settle(door, visitor);
        visitor = next;
    }
    door->config.changed(door->config.context);
}

/* ---- starting identity lookups ---- */

/* Hands the result of a lookup to the event loop. Runs on libholdfast's thread. */
static void on_identity(void *user, hf_identity *identity)
{
    struct visitor *visitor = user;
    struct door *door = visitor->door;
    visitor->identity = identity;
    uv_mutex_lock(&door->lock);
    visitor->next = door->answered;
    door->answered = visitor;
    uv_async_send(&door->wake);
    uv_mutex_unlock(&door->lock);
}

static void ask(struct door *door, struct visitor *visitor)
{
    const hf_call_options options = {.timeout_ms = IDENTIFY_MS};
    visitor->door = door;
    door->questions++;
    int refusal = hf_submit_identify(visitor->client, &options, on_identity, visitor_keep(visitor));
    if (refusal != 0) {
        const hf_identity none = {
            .verdict = (hf_verdict)refusal, .message = hf_last_error(), .user = ""};
        judge(door, visitor, &none);
        door->questions--;
        visitor_let_go(visitor);
    }
}

/* Reads the token for a caller that presented only a certificate with the common name `name`.
 * Returns false if there is no readable token file for that name. */
static bool read_token(const struct door *door, const char *name, struct buffer *token)
{
    char path[PATH_MAX];
    struct error why;
    int len = door->config.tokens != NULL && name[0] != '.' && strchr(name, '/') == NULL
                  ? snprintf(path, sizeof path, "%s/%s", door->config.tokens, name)
                  : 0;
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

static bool refuse(struct rpc_denial *denial, enum rpc_status status, const char *why)
{
    denial->status = status;
    return error_set(&denial->why, "%s", why);
}

static bool was_in_lately(const struct visitor *visitor, uint64_t now_ms)
{
    return visitor != NULL && visitor->status == RPC_OK && visitor->until_ms != 0 &&
           now_ms < visitor->until_ms + AWAY_MS;
}

/* Adds the caller to the cache and starts an identity lookup. Returns NULL and fills in `denial` if
 * the call is rejected without a lookup. */
static struct visitor *ask_about(struct door *door, struct rpc_call *call,
                                 const struct shown *shown, bool was_in, struct rpc_denial *denial)
{
    struct buffer token = {0};
    if (shown->kind == SHOWN_NONSENSE) {
        refuse(denial, RPC_UNAUTHENTICATED,
               "invalid authorization header. Use `authorization: Bearer TOKEN`");
        return NULL;
    }
    if (door->questions >= LIMIT_QUESTIONS) {
        refuse(denial, RPC_RESOURCE_EXHAUSTED,
               "too many new callers are being authenticated. Nothing was executed; try again");
        rpc_call_set_retry_delay(call, 0);
        return NULL;
    }
    if (shown->kind == SHOWN_TOKEN) {
        buffer_append_bytes(&token, shown->text);
    }
    bool has_token = shown->kind == SHOWN_TOKEN ||
                     (shown->kind == SHOWN_CERTIFICATE && read_token(door, shown->name, &token));
    struct visitor *visitor =
        visitors_add(&door->visitors, shown, has_token ? token_text(&token) : NULL,
                     door->config.client, &denial->why);
    secret_free(&token);
    if (visitor == NULL) {
        denial->status = RPC_UNAUTHENTICATED;
    } else {
        visitor->was_in = was_in;
        ask(door, visitor);
    }
    return visitor;
}

/* ---- admitting calls ---- */

static struct waiting_call *let_wait(struct visitor *visitor, struct rpc_call *call,
                                     const char *what)
{
    struct waiting_call *waiting = memory_zalloc(sizeof *waiting);
    waiting->call = call;
    waiting->what = what;
    waiting->next = visitor->waiting;
    visitor->waiting = waiting;
    return waiting;
}

bool door_admit(struct door *door, struct rpc_call *call, const struct rpc_request_target *errand,
                struct rpc_denial *denial)
{
    struct shown shown;
    if (errand->is_health) {
        return true;
    }
    shown_read(call, &shown);
    uint64_t now_ms = uv_now(door->config.loop);
    struct visitor *visitor = visitors_find(&door->visitors, &shown);
    if (visitor == NULL || (visitor->is_judged && now_ms >= visitor->until_ms)) {
        visitor = ask_about(door, call, &shown, was_in_lately(visitor, now_ms), denial);
    }
    if (visitor != NULL) {
        rpc_call_set_caller(call, visitor_keep(visitor));
    }
    if (visitor != NULL && !visitor->is_judged) {
        if (errand->method != SIZE_MAX && !errand->is_refused) {
            rpc_call_set_fallback_denial(call, &(struct rpc_denial){.status = RPC_OK});
            return true;
        }
        (void)let_wait(visitor, call, what_of(call, errand));
        denial->status = RPC_OK;
        return false;
    }
    if (visitor != NULL && visitor->status == RPC_OK) {
        return true;
    }
    if (visitor != NULL) {
        denial->status = visitor->status;
        denial->why = visitor->why;
    }
    note(door, call, what_of(call, errand), denial->status, denial->why.text);
    return false;
}

void door_enter(struct door *door, struct rpc_call *call, struct bytes message)
{
    struct visitor *visitor = rpc_call_caller(call);
    if (visitor->is_judged) {
        go_on(door, visitor, call, rpc_call_path(call), &message);
    } else if (message.len > LIMIT_HELD_BYTES - door->waiting_bytes) {
        rpc_call_fail(
            call, RPC_RESOURCE_EXHAUSTED,
            "too many requests are waiting for authentication. Nothing was executed; try again");
    } else {
        struct waiting_call *waiting = let_wait(visitor, call, rpc_call_path(call));
        waiting->has_message = true;
        buffer_append_bytes(&waiting->message, message);
        door->waiting_bytes += message.len;
    }
}

/* ---- life cycle ---- */

bool door_check(const char *tokens, const char *audit_log, struct error *error)
{
    return (tokens == NULL || access(tokens, R_OK | X_OK) == 0 ||
            error_set(error, "%s: %s", shown_path(tokens), strerror(errno))) &&
           (audit_log == NULL || log_file_check(audit_log, error));
}

struct door *door_open(const struct door_config *config)
{
    struct door *door = memory_zalloc(sizeof *door);
    struct error ignored; /* until the file can be opened, audit lines go to the main log */
    door->config = *config;
    (void)audit_log_open(&door->audit, config->audit_log, 0, &ignored);
    int status = uv_async_init(config->loop, &door->wake, on_wake) + uv_mutex_init(&door->lock);
    assert(status == 0);
    (void)status;
    door->wake.data = door;
    return door;
}

void door_look(struct door *door)
{
    audit_log_tick(&door->audit);
}

bool door_is_idle(const struct door *door)
{
    return door->questions == 0;
}

static void on_closed(uv_handle_t *wake)
{
    struct door *door = wake->data;
    void (*closed)(void *context) = door->closed;
    void *context = door->closed_context;
    uv_mutex_destroy(&door->lock);
    free(door);
    closed(context);
}

void door_close(struct door *door, void (*closed)(void *context), void *context)
{
    assert(door_is_idle(door));
    visitors_forget(&door->visitors);
    audit_log_close(&door->audit);
    door->closed = closed;
    door->closed_context = context;
    uv_close((uv_handle_t *)&door->wake, on_closed);
}
