/*
 * call_registry.h - what all calls of a server have in common: methods, limits, totals, deadlines.
 * No I/O: the owner tells the time.
 */
#ifndef RPC_CALL_REGISTRY_H
#define RPC_CALL_REGISTRY_H

#include "deadline_queue.h"
#include "pool_work.h"
#include "protocols/route.h"
#include "rpc/server.h"

struct metrics_text;
struct stream_turn;

/* What a path leads to: a method, or a page. */
struct call_target {
    const char *path;
    struct rpc_method method; /* no handler: it is a page */
    void *context;
    size_t number; /* its place in the table of methods; SIZE_MAX: it is not of that */
    const struct rpc_page *page;
    char etag[40]; /* of the page, quotes included */
};

struct call_registry {
    struct rpc_server_limits limits; /* none is 0 */
    struct call_target *targets;     /* open addressing by the path's hash */
    size_t target_slots;
    struct route_table routes;
    char *name; /* for RPC_SERVER_MARK; NULL: none */
    const struct message_need *needs;
    char *host_names; /* as in rpc_server_config */
    const char *host_names_option;
    const char *introduction;
    struct buffer scratch; /* for a message that changes its form; empty between two of them */
    void *notice_context;
    void (*on_notice)(void *context, const char *text);
    void (*on_outcome)(void *context,
                       const struct rpc_call_outcome *outcome); /* the same context */
    bool (*admit)(void *context, struct rpc_call *call, const struct rpc_errand *errand,
                  struct rpc_denial *denial); /* the same, and NULL: everybody is let in */
    void (*on_doubted)(void *context, const struct rpc_call *call,
                       const struct rpc_denial *doubt);          /* the same, or NULL */
    bool (*is_node)(void *context, struct tls_session *session); /* the same, or NULL */
    bool (*check_destination)(void *context, const struct rpc_call *call,
                              struct rpc_denial *denial); /* the same, or NULL */
    void (*on_admitted)(void *context, struct rpc_call *call,
                        const struct rpc_errand *errand); /* the same, or NULL */
    void (*let_go)(void *caller);
    bool (*count_in)(void *context, struct rpc_call *call, size_t method,
                     struct rpc_denial *denial); /* the same; NULL: nobody counts */
    void (*count_out)(void *account, size_t method);
    struct rpc_call_follower follower; /* the same */
    bool follows;
    char date[32]; /* as HTTP writes it, and until when it holds */
    uint64_t date_until_ms;
    uint64_t now_ms; /* kept up to date by the owner, to a part of the shortest time limit */
    struct deadline_queue deadlines;
    struct rpc_server_stats stats;
    struct rpc_call *free_calls;
    size_t free_count;
    size_t references;              /* the owner, and every call that is not free */
    struct stream_turn *first_turn; /* streams that may go on, or must end */
    struct stream_turn *last_turn;
    void (*on_turns)(void *context); /* there are some; often, so it must be cheap */
    void *turns_context;
    /* NULL: there is no pool, and all is done at once. */
    void (*run_in_pool)(void *context, struct pool_work *work);
    void *pool_context;
    bool stopping; /* no streams any more */
};

struct call_registry *call_registry_new(const struct rpc_server_config *config, size_t extra);
/* Before any call; a path twice is the caller's mistake. `extra` above counts what is added beyond
 * config's tables. */
void call_registry_add_method(struct call_registry *registry, const struct rpc_method *method,
                              void *context);
/* NULL: the path leads nowhere. */
const struct call_target *call_registry_find(const struct call_registry *registry,
                                             struct bytes path);
/* The owner is done; the memory goes with the last call. */
void call_registry_unref(struct call_registry *registry);
/* server_figures.c: see rpc_server_tell. */
void call_registry_tell(const struct call_registry *registry, struct metrics_text *text);
void call_registry_notice(struct call_registry *registry, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Answers what is past its deadline at now_ms. */
void call_registry_expire(struct call_registry *registry);

#endif
