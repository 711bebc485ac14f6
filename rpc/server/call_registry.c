/*
 * call_registry.c - the server's hash table of RPC methods and web pages, keyed by path. This file
 * also applies the default limits, and passes on notices for the operator. The registry is
 * reference-counted, and lives until its last call is released.
 */
#include "call_registry.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/limits.h"
#include "call.h"

static size_t or_default_size(size_t value, size_t fallback)
{
    return value != 0 ? value : fallback;
}

static uint64_t or_default_ms(uint64_t value, uint64_t fallback)
{
    return value != 0 ? value : fallback;
}

static struct rpc_server_limits limits_with_defaults(const struct rpc_server_limits *from)
{
    return (struct rpc_server_limits){
        .message_bytes = or_default_size(from->message_bytes, LIMIT_MESSAGE_BYTES),
        .headers = or_default_size(from->headers, LIMIT_HEADERS),
        .header_bytes = or_default_size(from->header_bytes, LIMIT_HEADER_BYTES),
        .connections = or_default_size(from->connections, LIMIT_CONNECTIONS),
        .streams_per_connection =
            or_default_size(from->streams_per_connection, LIMIT_STREAMS_PER_CONNECTION),
        .calls = or_default_size(from->calls, LIMIT_CALLS),
        .call_bytes = or_default_size(from->call_bytes, LIMIT_CALL_BYTES),
        .streams = or_default_size(from->streams, LIMIT_STREAMS),
        .stream_bytes = or_default_size(from->stream_bytes, LIMIT_STREAM_BYTES),
        .send_bytes_per_connection =
            or_default_size(from->send_bytes_per_connection, LIMIT_SEND_BYTES_PER_CONNECTION),
        .preface_timeout_ms = or_default_ms(from->preface_timeout_ms, LIMIT_PREFACE_MS),
        .stall_timeout_ms = or_default_ms(from->stall_timeout_ms, LIMIT_STALL_MS),
        .silence_ms = or_default_ms(from->silence_ms, CLIENT_SILENCE_MS),
        .idle_ms = or_default_ms(from->idle_ms, LIMIT_IDLE_MS),
    };
}

/* Returns the slot that holds the path, or the empty slot where the path belongs. */
static struct call_target *slot_of(const struct call_registry *registry, struct bytes path)
{
    size_t mask = registry->target_slots - 1;
    for (size_t at = (size_t)hash128_of(path).low & mask;; at = (at + 1) & mask) {
        struct call_target *slot = &registry->targets[at];
        if (slot->path == NULL || bytes_equal(bytes_of_string(slot->path), path)) {
            return slot;
        }
    }
}

static struct call_target *add_target(struct call_registry *registry, const char *path)
{
    struct call_target *slot = slot_of(registry, bytes_of_string(path));
    assert(slot->path == NULL); /* paths must be unique */
    slot->path = path;
    return slot;
}

static struct call_target *add_method(struct call_registry *registry,
                                      const struct rpc_method *method, void *context)
{
    struct call_target *target = add_target(registry, method->path);
    target->method = *method;
    target->context = context;
    /* `number` is the index in config->methods. A built-in method has none, and keeps SIZE_MAX. */
    target->number = SIZE_MAX;
    return target;
}

void call_registry_add_method(struct call_registry *registry, const struct rpc_method *method,
                              void *context)
{
    (void)add_method(registry, method, context);
}

static void add_page(struct call_registry *registry, const struct rpc_page *page, void *context)
{
    struct call_target *target = add_target(registry, page->path);
    struct hash128 hash = hash128_of(page->body);
    target->page = page;
    target->context = context;
    snprintf(target->etag, sizeof target->etag, "\"%016" PRIx64 "%016" PRIx64 "\"", hash.high,
             hash.low);
}

const struct call_target *call_registry_find(const struct call_registry *registry,
                                             struct bytes path)
{
    const struct call_target *slot = slot_of(registry, path);
    return slot->path != NULL ? slot : NULL;
}

bool call_registry_has_service(const struct call_registry *registry, struct bytes path)
{
    const uint8_t *slash = path.len > 1 ? memchr(path.data + 1, '/', path.len - 1) : NULL;
    if (slash == NULL) {
        return false;
    }
    size_t prefix_len = (size_t)(slash - path.data) + 1;
    for (size_t i = 0; i < registry->target_slots; i++) {
        const struct call_target *target = &registry->targets[i];
        if (target->path != NULL && target->page == NULL &&
            strncmp(target->path, (const char *)path.data, prefix_len) == 0) {
            return true;
        }
    }
    return false;
}

struct call_registry *call_registry_new(const struct rpc_server_config *config,
                                        size_t builtin_count)
{
    struct call_registry *registry = memory_zalloc(sizeof *registry);
    registry->limits = limits_with_defaults(&config->limits);
    registry->name = config->name != NULL ? memory_strdup(config->name) : NULL;
    registry->needs = config->needs;
    registry->host_names = config->host_names != NULL ? memory_strdup(config->host_names) : NULL;
    registry->host_names_option = config->host_names_option;
    registry->unknown_method_hint = config->unknown_method_hint;
    registry->hook_context = config->context;
    registry->on_notice = config->on_notice;
    registry->on_outcome = config->on_outcome;
    registry->admit = config->admit;
    registry->check_destination = config->check_destination;
    registry->on_admitted = config->on_admitted;
    registry->on_fallback_denial = config->on_fallback_denial;
    registry->is_node = config->is_node;
    registry->release_caller = config->release_caller;
    registry->acquire_call_slot = config->acquire_call_slot;
    registry->release_call_slot = config->release_call_slot;
    if (config->call_tracer != NULL) {
        registry->call_tracer = *config->call_tracer;
    }
    registry->references = 1;
    /* The table size is a power of two, and at least half of the slots stay empty. */
    registry->target_slots = 16;
    while (registry->target_slots <
           2 * (config->method_count + config->page_count + builtin_count)) {
        registry->target_slots *= 2;
    }
    registry->targets = memory_zalloc(registry->target_slots * sizeof registry->targets[0]);
    for (size_t i = 0; i < config->method_count; i++) {
        const struct rpc_method *method = &config->methods[i];
        void *context = method->context != NULL ? method->context : config->context;
        struct call_target *target = add_method(registry, method, context);
        target->number = i;
    }
    for (size_t i = 0; i < config->page_count; i++) {
        add_page(registry, &config->pages[i], config->context);
    }
    for (size_t i = 0; i < config->route_count; i++) {
        const struct rpc_route *route = &config->routes[i];
        const struct call_target *target =
            call_registry_find(registry, bytes_of_string(route->method));
        assert(target != NULL && "a route refers to an unknown method");
        route_table_add(&registry->routes, route, target);
    }
    return registry;
}

void call_registry_unref(struct call_registry *registry)
{
    assert(registry->references > 0);
    registry->references--;
    if (registry->references > 0) {
        return;
    }
    while (registry->free_calls != NULL) {
        struct rpc_call *call = registry->free_calls;
        registry->free_calls = call->next;
        call_destroy(call);
    }
    deadline_queue_free(&registry->deadlines);
    buffer_free(&registry->scratch);
    free(registry->targets);
    route_table_free(&registry->routes);
    free(registry->name);
    free(registry->host_names);
    free(registry);
}

void call_registry_notice(struct call_registry *registry, const char *format, ...)
{
    if (registry->on_notice == NULL) {
        return;
    }
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    registry->on_notice(registry->hook_context, text);
}
