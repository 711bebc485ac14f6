/*
 * call_registry.h - the state that all calls of a server share: methods, limits, statistics and
 * deadlines. It does no I/O, and the owner supplies the current time.
 */
#ifndef RPC_CALL_REGISTRY_H
#define RPC_CALL_REGISTRY_H

#include "deadline_queue.h"
#include "pool_work.h"
#include "protocols/route.h"
#include "rpc/server.h"
#include "shedder.h"

struct metrics_text;
struct stream_task;

/* The method or page that a path resolves to. */
struct call_target {
    const char *path;
    struct rpc_method method; /* `handler` is NULL for a page */
    void *context;
    size_t number; /* index in the method table; SIZE_MAX for a built-in method */
    const struct rpc_page *page;
    char etag[40]; /* the page's ETag, including quotes */
};

/* A stream that outlives its token is not counted, because that is part of every rotation. */
struct denied_calls {
    uint64_t unauthenticated;
    uint64_t permission_denied;
};

struct call_registry {
    struct rpc_server_limits limits; /* with defaults applied */
    struct call_target *targets;     /* hash table keyed by path, with open addressing */
    size_t target_slots;
    struct route_table routes;
    char *name; /* the server's name, sent in the RPC_SERVER_MARK header; may be NULL */
    /* The fields that a JSON request must not omit or leave empty. May be NULL. */
    const struct json_requirement *needs;
    char *host_names; /* as in rpc_server_config */
    const char *host_names_option;
    const char *unknown_method_hint;
    struct buffer scratch; /* reused for JSON conversions; empty between them */
    /* The optional hooks from rpc_server_config. hook_context is their `context` argument. */
    void *hook_context;
    void (*on_notice)(void *context, const char *text);
    void (*on_outcome)(void *context, const struct rpc_call_outcome *outcome);
    bool (*admit)(void *context, struct rpc_call *call,
                  const struct rpc_request_target *request_target,
                  struct rpc_denial *denial); /* if NULL, every request is admitted */
    void (*on_fallback_denial)(void *context, const struct rpc_call *call,
                               const struct rpc_denial *fallback_denial);
    bool (*is_node)(void *context, struct tls_session *session);
    bool (*check_destination)(void *context, const struct rpc_call *call,
                              struct rpc_denial *denial);
    void (*on_admitted)(void *context, struct rpc_call *call,
                        const struct rpc_request_target *request_target);
    void (*release_caller)(void *caller);
    bool (*acquire_call_slot)(void *context, struct rpc_call *call, size_t method,
                              struct rpc_denial *denial);
    void (*release_call_slot)(void *account, size_t method);
    struct rpc_call_tracer call_tracer;
    bool tracing_enabled;
    char date[32]; /* cached Date header, valid until date_until_ms */
    uint64_t date_until_ms;
    /* The current time. The owner must update it often enough that its lag is small compared
     * with the shortest timeout. */
    uint64_t now_ms;
    struct deadline_queue deadlines;
    struct rpc_server_stats stats;
    struct denied_calls denied_commands;
    struct denied_calls denied_reads; /* including pages and unknown paths */
    uint64_t calls_shed;
    uint64_t calls_abandoned; /* dropped because their HTTP/1.1 caller had left */
    struct rpc_call *free_calls;
    size_t free_count;
    size_t references;              /* one for the owner and one for each call in use */
    struct stream_task *first_task; /* queue of streams that can continue or must end */
    struct stream_task *last_task;
    void (*on_task_queued)(void *context); /* called for each queued task, so it must be cheap */
    void *task_context;
    /* Queues work for the thread pool. If NULL, the work is done on the loop thread. */
    void (*run_in_pool)(void *context, struct pool_work *work);
    void *pool_context;
    bool stopping; /* shutting down: no new streams are accepted */
    struct shedder shedders[SHEDDERS];
    uint64_t newest_first_until_ms; /* see shedder.h */
    uint64_t read_delay_ms; /* while a queued connection reads: read_budget_delay_ms; otherwise 0 */
};

struct call_registry *call_registry_new(const struct rpc_server_config *config,
                                        size_t builtin_count);
/* Adds a built-in method, before the first call arrives. The path must be unique. The
 * `builtin_count` argument of call_registry_new reserves slots for these methods. */
void call_registry_add_method(struct call_registry *registry, const struct rpc_method *method,
                              void *context);
/* Returns the target of a path, or NULL if the path is unknown. */
const struct call_target *call_registry_find(const struct call_registry *registry,
                                             struct bytes path);
/* Returns true if a path has the form /SERVICE/NAME, and a method of that service is registered. */
bool call_registry_has_service(const struct call_registry *registry, struct bytes path);
/* Drops a reference. The registry is freed once the owner and all calls have dropped theirs. */
void call_registry_unref(struct call_registry *registry);
/* Implements rpc_server_write_metrics (server_metrics.c). */
void call_registry_write_metrics(const struct call_registry *registry, struct metrics_text *text);
void call_registry_notice(struct call_registry *registry, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Ends the calls whose deadline or stall timeout has passed at now_ms. */
void call_registry_expire(struct call_registry *registry);

#endif
