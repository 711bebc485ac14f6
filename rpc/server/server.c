/*
 * server.c - the server's listening sockets, timers, connections and shutdown.
 *
 * The life cycle is rpc_server_open, rpc_server_drain and rpc_server_close. Opening fails if the
 * address is in use or does not belong to this machine. Later errors affect only single
 * connections.
 *
 * The server is freed once rpc_server_close has been called and its last handle has closed. The
 * call registry lives on until the last call is answered.
 */
#include "rpc/server.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/listening.h"
#include "health.h"
#include "server_connection.h"
#include "stream_task.h"

#define READ_BUFFER_BYTES (64u << 10)
#define SWEEP_MS          1000

struct rpc_server {
    struct server_shared shared;
    uv_tcp_t listeners[LIMIT_LISTEN_ADDRESSES];
    size_t listener_count; /* 0 once the server has stopped accepting */
    uv_timer_t deadline_timer;
    uv_timer_t sweep_timer;
    uint64_t deadline_armed_ms;             /* UINT64_MAX if the timer is stopped */
    struct deferred_item stream_tasks_item; /* runs the queued stream tasks */
    struct pool_queue pool;
    struct health health;
    uint16_t port;
    /* The number of resources that must finish before the server is freed: libuv handles, the
     * deferred-work queue and jobs in the thread pool. */
    size_t open_resources;
    bool draining;
    bool closing;
    void (*drained)(void *context);
    void *drained_context;
    void (*closed)(void *context);
    void *closed_context;
};

static struct rpc_server *server_of_shared(struct server_shared *shared)
{
    return (struct rpc_server *)(void *)((char *)shared - offsetof(struct rpc_server, shared));
}

/* ---- shutdown ---- */

/* Does nothing until all connections are gone. Then a draining server calls `drained`, and a
 * closing server is freed if its last resource has closed. */
static void continue_shutdown(struct rpc_server *server)
{
    if (server->shared.connections != NULL) {
        return;
    }
    if (server->draining && !server->closing && server->drained != NULL) {
        void (*drained)(void *context) = server->drained;
        server->drained = NULL;
        drained(server->drained_context);
        return; /* the callback may have closed the server */
    }
    if (server->closing && server->open_resources == 0) {
        void (*closed)(void *context) = server->closed;
        void *context = server->closed_context;
        health_close(&server->health);
        call_registry_unref(server->shared.registry);
        free(server->shared.read_buffer);
        buffer_free(&server->shared.tls_shared.plain_in);
        buffer_free(&server->shared.tls_shared.plain_out);
        free(server);
        if (closed != NULL) {
            closed(context);
        }
    }
}

static void on_resource_closed(void *context)
{
    struct rpc_server *server = context;
    assert(server->open_resources > 0);
    server->open_resources--;
    continue_shutdown(server);
}

static void on_handle_closed(uv_handle_t *handle)
{
    on_resource_closed(handle->data);
}

static void on_connection_closed(struct server_shared *shared)
{
    continue_shutdown(server_of_shared(shared));
}

/* ---- timers ---- */

static void arm_deadline(struct rpc_server *server);

static void check_deadlines(struct rpc_server *server)
{
    server->shared.registry->now_ms = uv_now(server->shared.loop);
    call_registry_expire(server->shared.registry);
    if (!server->closing) {
        arm_deadline(server);
    }
}

static void on_deadline(uv_timer_t *timer)
{
    struct rpc_server *server = timer->data;
    server->deadline_armed_ms = UINT64_MAX;
    check_deadlines(server);
}

/* Ensures that the timer fires no later than the earliest deadline. Firing early is harmless. */
static void arm_deadline(struct rpc_server *server)
{
    struct deadline_entry *first = deadline_queue_first(&server->shared.registry->deadlines);
    if (first == NULL || first->due_ms >= server->deadline_armed_ms) {
        return;
    }
    uint64_t now = uv_now(server->shared.loop);
    server->deadline_armed_ms = first->due_ms;
    uv_timer_start(&server->deadline_timer, on_deadline,
                   first->due_ms > now ? first->due_ms - now : 0, 0);
}

static void on_received(struct server_shared *shared)
{
    struct rpc_server *server = server_of_shared(shared);
    if (!server->closing) {
        arm_deadline(server);
    }
}

static void on_sweep(uv_timer_t *timer)
{
    struct rpc_server *server = timer->data;
    /* Catch the stall timeouts of streams. Such a timeout starts when a stream buffers output, and
     * the deadline timer is not re-armed at that point. */
    check_deadlines(server);
    struct server_connection *at = server->shared.connections;
    while (at != NULL) {
        struct server_connection *next = server_connection_next(at);
        server_connection_check_timeouts(at); /* freeing is deferred, so `next` stays valid */
        at = next;
    }
}

/* Returns a quarter of the shortest timeout, but at least 1 ms and at most SWEEP_MS. */
static uint64_t sweep_interval_ms(const struct rpc_server_limits *limits)
{
    uint64_t shortest = limits->preface_timeout_ms;
    if (limits->stall_timeout_ms < shortest) {
        shortest = limits->stall_timeout_ms;
    }
    if (limits->silence_ms < shortest) {
        shortest = limits->silence_ms;
    }
    if (limits->idle_ms < shortest) {
        shortest = limits->idle_ms;
    }
    uint64_t interval = shortest / 4 + 1;
    return interval < SWEEP_MS ? interval : SWEEP_MS;
}

/* ---- streams ---- */

static void run_stream_tasks(struct deferred_item *item)
{
    struct rpc_server *server =
        (struct rpc_server *)(void *)((char *)item -
                                      offsetof(struct rpc_server, stream_tasks_item));
    uint64_t until_ns = uv_hrtime() + LOOP_ANSWER_BUDGET_MS * UINT64_C(1000000);
    while (stream_task_run_next(server->shared.registry)) {
        if (uv_hrtime() >= until_ns) {
            break;
        }
    }
    if (server->shared.registry->first_task != NULL && !server->closing) {
        deferred_queue_add(&server->shared.deferred_work, &server->stream_tasks_item);
    }
}

static void on_task_queued(void *context)
{
    struct rpc_server *server = context;
    deferred_queue_add(&server->shared.deferred_work, &server->stream_tasks_item);
}

static void stop_streams(struct rpc_server *server)
{
    for (struct server_connection *at = server->shared.connections; at != NULL;
         at = server_connection_next(at)) {
        server_connection_stop_streams(at);
    }
}

/* ---- the thread pool ---- */

/* Queues a job. The job counts as an open resource, so the server is not freed before it is
 * done. The pool's `after` callback, on_resource_closed, decrements the count. */
static void run_in_pool(void *context, struct pool_work *work)
{
    struct rpc_server *server = context;
    server->open_resources++;
    pool_queue_add(&server->pool, work);
}

/* ---- listening ---- */

static void on_connection(uv_stream_t *listener, int status)
{
    struct rpc_server *server = listener->data;
    if (status != 0) {
        call_registry_notice(server->shared.registry, "cannot accept a connection: %s",
                             uv_strerror(status));
        return;
    }
    server_connection_accept(&server->shared, listener);
}

static bool listen_on(struct rpc_server *server, const char *text, struct error *error)
{
    struct listening listening;
    if (!listening_open(&listening, text, error)) {
        return false;
    }
    for (size_t i = 0; i < listening.count; i++) {
        uv_tcp_t *listener = &server->listeners[i];
        int result = uv_tcp_init(server->shared.loop, listener);
        assert(result == 0);
        listener->data = server;
        server->open_resources++;
        result = uv_tcp_open(listener, listening.sockets[i]);
        assert(result == 0); /* cannot fail: the socket is not registered with the loop yet */
        result = uv_listen((uv_stream_t *)listener, LISTENING_BACKLOG, on_connection);
        assert(result == 0);
    }
    server->listener_count = listening.count;
    server->port = listening.port;
    return true;
}

/* ---- public ---- */

struct rpc_server *rpc_server_open(uv_loop_t *loop, const struct rpc_server_config *config,
                                   struct error *error)
{
    struct rpc_server *server = memory_zalloc(sizeof *server);
    server->shared.loop = loop;
    server->shared.registry = call_registry_new(config, HEALTH_METHODS);
    server->shared.registry->now_ms = uv_now(loop);
    server->shared.read_buffer = memory_alloc(READ_BUFFER_BYTES);
    server->shared.read_buffer_bytes = READ_BUFFER_BYTES;
    server->shared.tls = config->tls;
    server->shared.tls_only = config->tls_only;
    server->shared.on_received = on_received;
    server->shared.on_closed = on_connection_closed;
    server->shared.registry->on_task_queued = on_task_queued;
    server->shared.registry->task_context = server;
    server->shared.registry->run_in_pool = run_in_pool;
    server->shared.registry->pool_context = server;
    server->pool =
        (struct pool_queue){.loop = loop, .after = on_resource_closed, .context = server};
    server->stream_tasks_item.run = run_stream_tasks;
    server->deadline_armed_ms = UINT64_MAX;
    health_open(&server->health);
    for (size_t i = 0; i < config->method_count; i++) {
        health_add_service_of(&server->health, config->methods[i].path);
    }
    for (size_t i = 0; i < HEALTH_METHODS; i++) {
        call_registry_add_method(server->shared.registry, &health_methods[i], &server->health);
    }
    /* These calls cannot fail, because they allocate no system resources. */
    uv_timer_init(loop, &server->deadline_timer);
    uv_timer_init(loop, &server->sweep_timer);
    server->deadline_timer.data = server;
    server->sweep_timer.data = server;
    deferred_queue_open(&server->shared.deferred_work, loop);
    read_budget_init(&server->shared.read_budget);
    server->shared.queued_reads.run = server_connection_read_queued;
    server->open_resources = 3; /* the two timers and the deferred-work queue */
    if (!listen_on(server, config->address, error)) {
        rpc_server_close(server, NULL, NULL);
        return NULL;
    }
    uint64_t interval = sweep_interval_ms(&server->shared.registry->limits);
    uv_timer_start(&server->sweep_timer, on_sweep, interval, interval);
    return server;
}

uint16_t rpc_server_port(const struct rpc_server *server)
{
    return server->port;
}

void rpc_server_set_serving(struct rpc_server *server, const char *service, bool serving)
{
    health_set(&server->health, service, serving);
}

void rpc_server_set_tracing(struct rpc_server *server, bool tracing_enabled)
{
    struct call_registry *registry = server->shared.registry;
    assert(registry->call_tracer.begin != NULL);
    registry->tracing_enabled = tracing_enabled;
}

void rpc_server_set_host_names(struct rpc_server *server, const char *host_names)
{
    struct call_registry *registry = server->shared.registry;
    free(registry->host_names);
    registry->host_names = host_names != NULL ? memory_strdup(host_names) : NULL;
}

struct rpc_server_stats rpc_server_stats(const struct rpc_server *server)
{
    return server->shared.registry->stats;
}

void rpc_server_write_metrics(const struct rpc_server *server, struct metrics_text *text)
{
    call_registry_write_metrics(server->shared.registry, text);
}

static void stop_listening(struct rpc_server *server)
{
    while (server->listener_count > 0) {
        server->listener_count--;
        uv_close((uv_handle_t *)&server->listeners[server->listener_count], on_handle_closed);
    }
}

void rpc_server_drain(struct rpc_server *server, void (*drained)(void *context), void *context)
{
    assert(!server->draining && !server->closing);
    server->draining = true;
    server->drained = drained;
    server->drained_context = context;
    health_set_all(&server->health, false);
    stop_streams(server);
    stop_listening(server);
    for (struct server_connection *at = server->shared.connections; at != NULL;
         at = server_connection_next(at)) {
        server_connection_begin_shutdown(at);
    }
    /* This function never calls `drained` itself. If there are no connections, the listeners' close
     * callback calls it. */
}

void rpc_server_close(struct rpc_server *server, void (*closed)(void *context), void *context)
{
    assert(!server->closing);
    server->closing = true;
    server->closed = closed;
    server->closed_context = context;
    stop_listening(server);
    uv_close((uv_handle_t *)&server->deadline_timer, on_handle_closed);
    uv_close((uv_handle_t *)&server->sweep_timer, on_handle_closed);
    server->shared.registry->on_task_queued = NULL; /* the registry may outlive the server */
    stop_streams(server);
    while (stream_task_run_next(server->shared.registry)) {
        /* Run all queued tasks, which end the streams. */
    }
    for (struct server_connection *at = server->shared.connections; at != NULL;
         at = server_connection_next(at)) {
        server_connection_finish(at);
    }
    deferred_queue_close(&server->shared.deferred_work, on_resource_closed, server);
}
