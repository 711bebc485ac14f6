/*
 * client.c - the RPC client: its queued requests, its connections, deadlines and limits.
 *
 * rpc_client_call queues a request until a connection has a free stream, and then submits it with
 * client_connection_submit. Every request finishes in request_end, whether it gets a response,
 * loses its connection, passes its deadline or exceeds a limit.
 *
 * nghttp2 could queue the requests too. But it searches its queue for each cancelled request, and
 * would send a grpc-timeout that ignores the time spent there.
 *
 * Invariants:
 * - Until it ends, a request is in exactly one list: the list of its HTTP/2 session, `waiting`,
 *   `refused` or `answered`.
 * - Requests are submitted in the order of their calls.
 * - The client's held_bytes is the sum of the held_bytes of all requests.
 */
#include "rpc/client.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/limits.h"
#include "connection_pool.h"
#include "request_stream.h"
#include "tls/session.h"

#define READ_BUFFER_BYTES          (64u << 10)
#define DEFAULT_CONNECT_TIMEOUT_MS 3000
#define DEFAULT_KEEPALIVE_MS       5000
/* Ended requests are kept on a free list for reuse. The list holds at most MAX_FREE_REQUESTS,
 * and a buffer larger than MAX_RETAINED_BUFFER_BYTES is freed rather than kept. */
#define MAX_FREE_REQUESTS         1024
#define MAX_RETAINED_BUFFER_BYTES 4096
/* Added to the held_bytes of every request, so that empty requests also count against the memory
 * limit. */
#define REQUEST_OVERHEAD_BYTES 1024

struct rpc_client {
    struct client_connection_host host; /* state and callbacks that the connections share */
    struct rpc_client_config config;
    struct connection_pool pool;
    enum rpc_client_state state;
    struct request_list waiting; /* for a connection or a free stream */
    struct deferred_item submit_item;
    /* Requests over a limit. They fail at the end of the loop iteration, so that their callbacks
     * never run from within rpc_client_call. */
    struct request_list refused;
    /* Streams that the server has finished, but whose messages are not all delivered. */
    struct request_list answered;
    struct deferred_item refuse_item;
    struct deadline_queue deadlines;
    uv_timer_t timer;
    uint64_t timer_armed_ms; /* UINT64_MAX if the timer is stopped */
    size_t call_count;
    size_t held_bytes; /* memory charged against LIMIT_CLIENT_CALL_BYTES */
    struct rpc_request *free_requests;
    size_t free_count;
    /* Counts down from 2 as the timer and the deferred-work queue finish closing. */
    size_t open_resources;
    bool closing;
    void (*closed)(void *context);
    void *closed_context;
};

static struct rpc_client *client_of_host(struct client_connection_host *host)
{
    return (struct rpc_client *)(void *)((char *)host - offsetof(struct rpc_client, host));
}

static void set_state(struct rpc_client *client, enum rpc_client_state state, const char *reason)
{
    if (client->state != state) {
        client->state = state;
        if (client->config.on_state != NULL && !client->closing) {
            client->config.on_state(client->config.context, state, reason);
        }
    }
}

/* Submits the waiting requests that have a free stream at the end of the loop iteration. */
static void schedule_submit(struct rpc_client *client)
{
    if (client->waiting.first != NULL && !client->closing) {
        deferred_queue_add(&client->host.deferred_work, &client->submit_item);
    }
}

/* ---- lists ---- */

void request_list_add(struct request_list *list, struct rpc_request *request)
{
    assert(request->list == NULL);
    request->list = list;
    request->next = NULL;
    request->previous = list->last;
    if (list->last != NULL) {
        list->last->next = request;
    } else {
        list->first = request;
    }
    list->last = request;
    list->count++;
}

void request_list_remove(struct rpc_request *request)
{
    struct request_list *list = request->list;
    if (request->previous != NULL) {
        request->previous->next = request->next;
    } else {
        list->first = request->next;
    }
    if (request->next != NULL) {
        request->next->previous = request->previous;
    } else {
        list->last = request->previous;
    }
    list->count--;
    request->list = NULL;
    request->next = NULL;
    request->previous = NULL;
    schedule_submit(request->client); /* a request that leaves its session frees a stream */
}

/* Removes and returns the first request, or returns NULL if the list is empty. */
static struct rpc_request *request_list_pop(struct request_list *list)
{
    struct rpc_request *request = list->first;
    if (request == NULL) {
        return NULL;
    }
    list->first = request->next;
    if (list->first != NULL) {
        list->first->previous = NULL;
    } else {
        list->last = NULL;
    }
    list->count--;
    request->list = NULL;
    request->next = NULL;
    return request;
}

/* ---- requests ---- */

static struct rpc_request *request_new(struct rpc_client *client)
{
    struct rpc_request *request = client->free_requests;
    if (request != NULL) {
        client->free_requests = request->next;
        client->free_count--;
        request->next = NULL;
    } else {
        request = memory_zalloc(sizeof *request);
        request->client = client;
    }
    request->grpc_status = -1;
    client->call_count++;
    return request;
}

static void clear_and_trim(struct buffer *buffer)
{
    buffer_clear(buffer);
    if (buffer->capacity > MAX_RETAINED_BUFFER_BYTES) {
        buffer_free(buffer);
    }
}

static void request_free(struct rpc_request *request)
{
    buffer_free(&request->path);
    buffer_free(&request->message);
    buffer_free(&request->reply.body);
    header_list_free(&request->headers);
    header_list_free(&request->reply_headers);
    free(request);
}

/* Resets the request and puts it on the free list, keeping its small buffers for reuse. If the
 * list is full, frees the request instead. */
static void recycle(struct rpc_request *request)
{
    struct rpc_client *client = request->client;
    request_stream_free(request->stream);
    if (client->free_count >= MAX_FREE_REQUESTS) {
        request_free(request);
        return;
    }
    header_list_clear(&request->headers);
    header_list_clear(&request->reply_headers);
    clear_and_trim(&request->path);
    clear_and_trim(&request->message);
    clear_and_trim(&request->reply.body);
    clear_and_trim(&request->headers.text);
    clear_and_trim(&request->reply_headers.text);
    *request = (struct rpc_request){
        .client = client,
        .path = request->path,
        .message = request->message,
        .reply.body = request->reply.body,
        .headers = request->headers,
        .reply_headers = request->reply_headers,
        .next = client->free_requests,
    };
    client->free_requests = request;
    client->free_count++;
}

bool request_charge(struct rpc_request *request, size_t bytes)
{
    struct rpc_client *client = request->client;
    if (bytes > LIMIT_CLIENT_CALL_BYTES || client->held_bytes > LIMIT_CLIENT_CALL_BYTES - bytes) {
        return false;
    }
    client->held_bytes += bytes;
    request->held_bytes += bytes;
    return true;
}

void request_uncharge(struct rpc_request *request, size_t bytes)
{
    assert(bytes <= request->held_bytes);
    request->held_bytes -= bytes;
    request->client->held_bytes -= bytes;
}

void request_end(struct rpc_request *request, enum rpc_status status, enum request_fate fate,
                 const char *message)
{
    struct rpc_client *client = request->client;
    assert(request->state != REQUEST_ENDED && request->session == NULL && request->list == NULL);
    request->state = REQUEST_ENDED;
    deadline_queue_remove(&client->deadlines, &request->deadline);
    client->call_count--;
    client->held_bytes -= request->held_bytes;
    const struct rpc_outcome outcome = {
        .status = status,
        .message = message != NULL ? message : "",
        .body = status == RPC_OK && request->stream == NULL ? buffer_bytes(&request->reply.body)
                                                            : (struct bytes){NULL, 0},
        .never_sent = fate == REQUEST_NEVER_SENT,
        .answered = fate == REQUEST_ANSWERED,
        .headers = &request->reply_headers,
    };
    request->callback(request->context, &outcome);
    recycle(request);
}

const char *rpc_outcome_metadata(const struct rpc_outcome *outcome, const char *name)
{
    return header_list_find(outcome->headers, name);
}

uint32_t rpc_outcome_retry_delay_ms(const struct rpc_outcome *outcome)
{
    const char *text = rpc_outcome_metadata(outcome, RPC_RETRY_PUSHBACK);
    bool is_number = text != NULL && *text != '\0' && text[strspn(text, "0123456789")] == '\0';
    unsigned long long delay_ms = is_number ? strtoull(text, NULL, 10) : 0;
    return delay_ms < UINT32_MAX ? (uint32_t)delay_ms : UINT32_MAX;
}

/* Ends a request from the client's side, whether it is queued or submitted. */
static void end_locally(struct rpc_request *request, enum rpc_status status, const char *message)
{
    enum request_fate fate = request_fate_without_answer(request);
    if (request->session != NULL) {
        http2_client_session_drop(request);
    } else {
        request_list_remove(request);
    }
    request_end(request, status, fate, message);
}

/* ---- timers ---- */

static void arm_timer(struct rpc_client *client);

static struct rpc_request *request_of_deadline(struct deadline_entry *entry)
{
    return (struct rpc_request *)(void *)((char *)entry - offsetof(struct rpc_request, deadline));
}

static const char *deadline_message(const struct rpc_request *request)
{
    if (request->state == REQUEST_WAITING) {
        return request->client->pool.ready_count == 0
                   ? "the deadline passed before a connection was established"
                   : "the deadline passed while the call was queued behind other calls";
    }
    if (request->stream != NULL) {
        return "the deadline passed before the last message was received";
    }
    return "the deadline passed before the server answered";
}

static void on_timer(uv_timer_t *timer)
{
    struct rpc_client *client = timer->data;
    client->timer_armed_ms = UINT64_MAX;
    /* Bound the loop, because a callback may start a new call whose deadline has already passed. */
    for (size_t left = client->deadlines.count; left > 0; left--) {
        struct deadline_entry *entry = deadline_queue_first(&client->deadlines);
        if (entry == NULL || entry->due_ms > uv_now(client->host.loop)) {
            break;
        }
        rpc_client_expire(request_of_deadline(entry));
    }
    struct client_connection *at = client->host.connections;
    while (at != NULL) {
        struct client_connection *next = client_connection_next(at);
        client_connection_check_timeouts(at); /* freeing is deferred, so `next` stays valid */
        at = next;
    }
    arm_timer(client);
}

/* Ensures that the timer fires no later than the earliest deadline or connection timeout. Firing
 * early is harmless. */
static void arm_timer(struct rpc_client *client)
{
    if (client->closing) {
        return;
    }
    struct deadline_entry *first = deadline_queue_first(&client->deadlines);
    uint64_t due = first != NULL ? first->due_ms : UINT64_MAX;
    for (struct client_connection *at = client->host.connections; at != NULL;
         at = client_connection_next(at)) {
        uint64_t connection_due_ms = client_connection_due_ms(at);
        if (connection_due_ms < due) {
            due = connection_due_ms;
        }
    }
    /* The timer already fires early enough, or nothing is due (UINT64_MAX). */
    if (due >= client->timer_armed_ms) {
        return;
    }
    uint64_t now = uv_now(client->host.loop);
    client->timer_armed_ms = due;
    uv_timer_start(&client->timer, on_timer, due > now ? due - now : 0, 0);
}

/* ---- connections ---- */

static void open_connection(struct rpc_client *client)
{
    if (client->config.tls != NULL) {
        /* Reload the certificate files if they have changed. If that fails, the old certificates
         * stay in use. Once they stop working, the connection reports the error. */
        struct error ignored;
        (void)tls_context_poll(client->config.tls, uv_now(client->host.loop), &ignored);
    }
    client->pool.connecting = client_connection_open(&client->host);
    if (client->pool.ready_count == 0) {
        set_state(client, RPC_CLIENT_CONNECTING, NULL);
    }
}

/* Removes a connection from the pool. Returns true if that leaves the pool empty. */
static bool remove_connection(struct rpc_client *client, struct client_connection *connection)
{
    struct connection_pool *pool = &client->pool;
    if (!connection_pool_remove(pool, connection, uv_now(client->host.loop))) {
        return false;
    }
    schedule_submit(client);
    if (pool->ready_count == 0 && pool->connecting != NULL) {
        set_state(client, RPC_CLIENT_CONNECTING, NULL);
    }
    return pool->ready_count == 0 && pool->connecting == NULL;
}

static void submit(struct rpc_client *client, struct client_connection *connection,
                   struct rpc_request *request)
{
    uint64_t now = uv_now(client->host.loop);
    uint64_t due = request->deadline_ms;
    uint64_t timeout = UINT64_MAX; /* no deadline */
    if (due != UINT64_MAX) {
        timeout = due > now ? due - now : 1; /* a timeout must be positive */
    }
    if (!client_connection_submit(connection, request, timeout)) {
        /* After about 2^30 calls, the connection has run out of stream ids. */
        client_connection_retire(connection);
        if (remove_connection(client, connection)) {
            open_connection(client);
        }
    }
}

/* Submits waiting requests while streams are free, and opens a connection if the rest need one. */
static void submit_waiting(struct rpc_client *client)
{
    while (client->waiting.first != NULL && !client->closing) {
        struct client_connection *connection = connection_pool_choose(&client->pool, &client->host);
        if (connection == NULL) {
            if (connection_pool_should_grow(&client->pool, &client->host)) {
                open_connection(client);
            }
            break;
        }
        submit(client, connection, request_list_pop(&client->waiting));
    }
    arm_timer(client);
}

static void on_submit_item(struct deferred_item *item)
{
    submit_waiting(
        (struct rpc_client *)(void *)((char *)item - offsetof(struct rpc_client, submit_item)));
}

static void on_ready(struct client_connection_host *host, struct client_connection *connection)
{
    struct rpc_client *client = client_of_host(host);
    if (connection == client->pool.connecting) {
        connection_pool_mark_ready(&client->pool);
        set_state(client, RPC_CLIENT_CONNECTED, NULL);
    }
    submit_waiting(client);
}

/* Fails only the requests that are waiting now. Callbacks may start new ones, which wait for the
 * next connection. */
static void disconnect(struct rpc_client *client, const char *reason, const char *message)
{
    struct request_list failing = {0};
    struct rpc_request *request;
    while ((request = request_list_pop(&client->waiting)) != NULL) {
        request_list_add(&failing, request);
    }
    set_state(client, RPC_CLIENT_DISCONNECTED, reason);
    while ((request = request_list_pop(&failing)) != NULL) {
        request_end(request, RPC_UNAVAILABLE, REQUEST_NEVER_SENT, message);
    }
}

static void on_goaway(struct client_connection_host *host, struct client_connection *connection)
{
    struct rpc_client *client = client_of_host(host);
    client_connection_retire(connection);
    if (remove_connection(client, connection)) {
        disconnect(client, "the server is going away", "the server is no longer accepting calls");
    }
}

/* Whatever broke one connection may have silenced the others, and each would take two keepalive
 * periods to show it. Their calls continue, but they get no new ones. Returns false if there are no
 * others. */
static bool retire_other_connections(struct rpc_client *client,
                                     const struct client_connection *lost)
{
    struct connection_pool *pool = &client->pool;
    if (pool->ready_count < 2 || !connection_pool_is_ready(pool, lost)) {
        return false;
    }
    while (pool->ready_count > 1) {
        struct client_connection *other = pool->ready[pool->ready[0] == lost ? 1 : 0];
        client_connection_retire(other);
        (void)remove_connection(client, other); /* the lost one is still in the pool */
    }
    return true;
}

static void on_lost(struct client_connection_host *host, struct client_connection *connection,
                    const char *reason)
{
    struct rpc_client *client = client_of_host(host);
    bool had_others = retire_other_connections(client, connection);
    if (!remove_connection(client, connection)) {
        return;
    }
    if (had_others && client->waiting.first != NULL) {
        open_connection(client);
    } else {
        disconnect(client, reason, reason);
    }
}

enum rpc_client_state rpc_client_state(const struct rpc_client *client)
{
    return client->state;
}

/* ---- calls ---- */

static void end_refused(struct deferred_item *item)
{
    struct rpc_client *client =
        (struct rpc_client *)(void *)((char *)item - offsetof(struct rpc_client, refuse_item));
    /* Fail only the requests refused so far, because callbacks may start calls that are refused
     * again. */
    for (size_t left = client->refused.count; left > 0 && client->refused.first != NULL; left--) {
        struct rpc_request *request = request_list_pop(&client->refused);
        request_end(request, RPC_RESOURCE_EXHAUSTED, REQUEST_NEVER_SENT,
                    "the client's limit on pending calls or bytes is reached");
    }
    if (client->refused.first != NULL) {
        deferred_queue_add(&client->host.deferred_work, &client->refuse_item);
    }
}

static struct rpc_request *start_call(struct rpc_client *client, const char *path,
                                      struct bytes message, uint64_t deadline_ms,
                                      const struct rpc_metadata *metadata, size_t metadata_count,
                                      rpc_message_callback on_message, rpc_callback callback,
                                      void *context)
{
    assert(!client->closing && metadata_count <= LIMIT_REPLY_HEADERS);
    bool too_many = client->call_count >= LIMIT_CLIENT_CALLS;
    struct rpc_request *request = request_new(client);
    request->callback = callback;
    request->context = context;
    if (on_message != NULL) {
        request->stream =
            request_stream_new(request, on_message, &client->host.deferred_work, &client->answered);
    }
    if (too_many || message.len > LIMIT_CLIENT_CALL_BYTES ||
        !request_charge(request, REQUEST_OVERHEAD_BYTES + message.len)) {
        request_list_add(&client->refused, request);
        deferred_queue_add(&client->host.deferred_work, &client->refuse_item);
        return request;
    }
    buffer_append_bytes(&request->path, bytes_of_string(path));
    for (size_t i = 0; i < metadata_count; i++) {
        header_list_add(&request->headers, bytes_of_string(metadata[i].name),
                        bytes_of_string(metadata[i].value));
    }
    grpc_prefix_write(buffer_reserve(&request->message, GRPC_PREFIX_BYTES + message.len),
                      message.len);
    request->message.len = GRPC_PREFIX_BYTES;
    buffer_append_bytes(&request->message, message);
    request->deadline_ms =
        deadline_ms != 0 ? deadline_ms : uv_now(client->host.loop) + DEFAULT_DEADLINE_MS;
    if (request->deadline_ms != UINT64_MAX) {
        deadline_queue_add(&client->deadlines, &request->deadline, request->deadline_ms);
    }
    request_list_add(&client->waiting, request);
    submit_waiting(client);
    return request;
}

struct rpc_request *rpc_client_call(struct rpc_client *client, const char *path,
                                    struct bytes message, uint64_t deadline_ms,
                                    const struct rpc_metadata *metadata, size_t metadata_count,
                                    rpc_callback callback, void *context)
{
    return start_call(client, path, message, deadline_ms, metadata, metadata_count, NULL, callback,
                      context);
}

struct rpc_request *rpc_client_call_stream(struct rpc_client *client, const char *path,
                                           struct bytes message, uint64_t deadline_ms,
                                           const struct rpc_metadata *metadata,
                                           size_t metadata_count, rpc_message_callback on_message,
                                           rpc_callback callback, void *context)
{
    assert(on_message != NULL);
    return start_call(client, path, message, deadline_ms, metadata, metadata_count, on_message,
                      callback, context);
}

void rpc_client_cancel(struct rpc_request *request)
{
    assert(request->state != REQUEST_ENDED);
    end_locally(request, RPC_CANCELLED, "the caller cancelled the call");
}

void rpc_client_expire(struct rpc_request *request)
{
    assert(request->state != REQUEST_ENDED);
    end_locally(request, RPC_DEADLINE_EXCEEDED, deadline_message(request));
}

size_t rpc_client_call_count(const struct rpc_client *client)
{
    return client->call_count;
}

void rpc_client_set_max_streams(struct rpc_client *client, size_t max_streams)
{
    client->pool.max_streams = max_streams;
    schedule_submit(client);
}

/* ---- opening and closing ---- */

static void free_if_closed(struct rpc_client *client)
{
    if (!client->closing || client->open_resources > 0 || client->host.connections != NULL) {
        return;
    }
    assert(client->call_count == 0 && client->held_bytes == 0);
    while (client->free_requests != NULL) {
        struct rpc_request *request = client->free_requests;
        client->free_requests = request->next;
        request_free(request);
    }
    void (*closed)(void *context) = client->closed;
    void *context = client->closed_context;
    deadline_queue_free(&client->deadlines);
    free(client->host.read_buffer);
    tls_target_free(client->host.tls);
    buffer_free(&client->host.plain_in);
    buffer_free(&client->host.plain_out);
    free(client);
    if (closed != NULL) {
        closed(context);
    }
}

static void on_resource_closed(void *context)
{
    struct rpc_client *client = context;
    assert(client->open_resources > 0);
    client->open_resources--;
    free_if_closed(client);
}

static void on_timer_closed(uv_handle_t *handle)
{
    on_resource_closed(handle->data);
}

static void on_connection_closed(struct client_connection_host *host)
{
    free_if_closed(client_of_host(host));
}

struct rpc_client *rpc_client_open(uv_loop_t *loop, const struct rpc_client_config *config,
                                   struct error *error)
{
    struct address address;
    if (!address_parse(config->address, ADDRESS_TO_CONNECT, &address, error)) {
        return NULL;
    }
    struct rpc_client *client = memory_zalloc(sizeof *client);
    client->config = *config;
    client->config.address = NULL; /* owned by the caller, and already parsed */
    client->host.loop = loop;
    client->host.address = address;
    address_format(&address, client->host.authority);
    client->host.connect_timeout_ms =
        config->connect_timeout_ms != 0 ? config->connect_timeout_ms : DEFAULT_CONNECT_TIMEOUT_MS;
    client->host.keepalive_ms =
        config->keepalive_ms != 0 ? config->keepalive_ms : DEFAULT_KEEPALIVE_MS;
    client->host.read_buffer = memory_alloc(READ_BUFFER_BYTES);
    client->host.read_buffer_bytes = READ_BUFFER_BYTES;
    if (config->tls != NULL) {
        client->host.tls = tls_target_new(config->tls, address.host);
    }
    client->host.on_ready = on_ready;
    client->host.on_goaway = on_goaway;
    client->host.on_lost = on_lost;
    client->host.on_closed = on_connection_closed;
    client->refuse_item.run = end_refused;
    client->submit_item.run = on_submit_item;
    client->timer_armed_ms = UINT64_MAX;
    uv_timer_init(loop, &client->timer);
    client->timer.data = client;
    deferred_queue_open(&client->host.deferred_work, loop);
    client->open_resources = 2; /* the timer and the deferred-work queue */
    return client;
}

static void cancel_all(struct request_list *list)
{
    struct rpc_request *request;
    while ((request = request_list_pop(list)) != NULL) {
        request_end(request, RPC_CANCELLED, request_fate_without_answer(request),
                    "the client was closed");
    }
}

void rpc_client_close(struct rpc_client *client, void (*closed)(void *context), void *context)
{
    assert(!client->closing);
    client->closing = true;
    client->closed = closed;
    client->closed_context = context;
    client->pool = (struct connection_pool){0};
    cancel_all(&client->waiting);
    cancel_all(&client->refused);
    cancel_all(&client->answered);
    struct client_connection *at = client->host.connections;
    while (at != NULL) {
        struct client_connection *next = client_connection_next(at);
        client_connection_close(at, NULL);
        at = next;
    }
    uv_close((uv_handle_t *)&client->timer, on_timer_closed);
    deferred_queue_close(&client->host.deferred_work, on_resource_closed, client);
}
