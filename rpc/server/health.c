/*
 * health.c - the gRPC health service. It reports SERVING or NOT_SERVING for each service that has
 * methods in this server or was added by health_set. For any other service, Check returns
 * NOT_FOUND, and Watch sends SERVICE_UNKNOWN and keeps the stream open. A malformed request gets
 * INVALID_ARGUMENT.
 *
 * A watcher receives the current status, and then each change. A slow watcher skips intermediate
 * changes and receives only the latest status.
 */
#include "health.h"

#include <assert.h>
#include <stdlib.h>

#include "grpc/health/v1/health.pb-c.h"

#define STATUS(name) GRPC__HEALTH__V1__HEALTH_CHECK_RESPONSE__SERVING_STATUS__##name

typedef Grpc__Health__V1__HealthCheckResponse__ServingStatus serving_status;

struct health_watcher {
    struct health *health;
    struct rpc_call *call;
    struct health_watcher *next;
    struct health_watcher *previous;
    /* The index in health->entries. For an unknown service it is health->count, which is constant
     * once requests arrive. */
    size_t service;
    serving_status last_sent; /* the last status sent; UNKNOWN before the first */
};

/* Returns the index of a service, or health->count if it is unknown. */
static size_t find(const struct health *health, struct bytes service)
{
    size_t i = 0;
    while (i < health->count &&
           !bytes_equal(bytes_of_string(health->entries[i].service), service)) {
        i++;
    }
    return i;
}

static void add(struct health *health, struct bytes service)
{
    if (find(health, service) == health->count) {
        assert(health->count < LIMIT_HEALTH_SERVICES);
        char *name = memory_zalloc(service.len + 1);
        if (service.len != 0) {
            memcpy(name, service.data, service.len);
        }
        health->entries[health->count].service = name;
        health->entries[health->count].serving = true;
        health->count++;
    }
}

void health_open(struct health *health)
{
    *health = (struct health){0};
    add(health, BYTES_LITERAL(""));
    health_add_service_of(health, health_methods[0].path);
}

void health_add_service_of(struct health *health, const char *path)
{
    /* A path has the form "/package.Service/Method". The service is the part between the
     * slashes. */
    const char *method = strrchr(path, '/');
    assert(path[0] == '/' && method > path);
    add(health, bytes_of(path + 1, (size_t)(method - path) - 1));
}

static serving_status status_of(const struct health *health, size_t service)
{
    if (service >= health->count) {
        return STATUS(SERVICE_UNKNOWN);
    }
    return health->entries[service].serving ? STATUS(SERVING) : STATUS(NOT_SERVING);
}

#define RESPONSE_BYTES 16

static struct bytes pack(serving_status status, uint8_t storage[RESPONSE_BYTES])
{
    Grpc__Health__V1__HealthCheckResponse response = GRPC__HEALTH__V1__HEALTH_CHECK_RESPONSE__INIT;
    response.status = status;
    assert(grpc__health__v1__health_check_response__get_packed_size(&response) <= RESPONSE_BYTES);
    return bytes_of(storage, grpc__health__v1__health_check_response__pack(&response, storage));
}

/* ---- watchers ---- */

static void notify(struct health_watcher *watcher)
{
    uint8_t storage[RESPONSE_BYTES];
    serving_status status = status_of(watcher->health, watcher->service);
    if (status != watcher->last_sent && rpc_call_send(watcher->call, pack(status, storage))) {
        watcher->last_sent = status;
    }
}

static void on_ready(void *context, struct rpc_call *)
{
    notify(context);
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct health_watcher *watcher = context;
    if (watcher->previous != NULL) {
        watcher->previous->next = watcher->next;
    } else {
        watcher->health->watchers = watcher->next;
    }
    if (watcher->next != NULL) {
        watcher->next->previous = watcher->previous;
    }
    free(watcher);
    rpc_call_end(call);
}

static void watch(struct health *health, struct rpc_call *call, struct bytes service)
{
    struct health_watcher *watcher = memory_zalloc(sizeof *watcher);
    if (!rpc_call_stream(call, on_ready, watcher)) {
        free(watcher);
        return;
    }
    rpc_call_set_cancelled(call, on_cancelled, watcher);
    watcher->health = health;
    watcher->call = call;
    watcher->service = find(health, service);
    watcher->next = health->watchers;
    if (watcher->next != NULL) {
        watcher->next->previous = watcher;
    }
    health->watchers = watcher;
    notify(watcher);
}

static void notify_all(struct health *health)
{
    for (struct health_watcher *at = health->watchers; at != NULL; at = at->next) {
        notify(at);
    }
}

/* ---- status changes ---- */

void health_set(struct health *health, const char *service, bool serving)
{
    struct bytes name = bytes_of_string(service);
    add(health, name);
    health->entries[find(health, name)].serving = serving;
    notify_all(health);
}

void health_set_all(struct health *health, bool serving)
{
    for (size_t i = 0; i < health->count; i++) {
        health->entries[i].serving = serving;
    }
    notify_all(health);
}

void health_close(struct health *health)
{
    assert(health->watchers == NULL);
    for (size_t i = 0; i < health->count; i++) {
        free(health->entries[i].service);
    }
    *health = (struct health){0};
}

/* ---- handlers ---- */

/* Decodes the request. If it is malformed, fails the call and returns NULL. */
static Grpc__Health__V1__HealthCheckRequest *unpack(struct rpc_call *call, struct bytes message)
{
    Grpc__Health__V1__HealthCheckRequest *request =
        grpc__health__v1__health_check_request__unpack(NULL, message.len, message.data);
    if (request == NULL) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "the message is not a valid HealthCheckRequest");
    }
    return request;
}

static void on_check(void *context, struct rpc_call *call, struct bytes message)
{
    const struct health *health = context;
    Grpc__Health__V1__HealthCheckRequest *request = unpack(call, message);
    if (request == NULL) {
        return;
    }
    /* If the request names no service, a header can name it. */
    const char *header = rpc_call_metadata(call, "holdfast-health-service");
    const char *service = request->service[0] == '\0' && header != NULL ? header : request->service;
    size_t i = find(health, bytes_of_string(service));
    if (i < health->count) {
        uint8_t storage[RESPONSE_BYTES];
        rpc_call_reply(call, pack(status_of(health, i), storage));
    } else {
        rpc_call_fail(call, RPC_NOT_FOUND, "unknown service %.255s", service);
    }
    grpc__health__v1__health_check_request__free_unpacked(request, NULL);
}

static void on_watch(void *context, struct rpc_call *call, struct bytes message)
{
    Grpc__Health__V1__HealthCheckRequest *request = unpack(call, message);
    if (request != NULL) {
        watch(context, call, bytes_of_string(request->service));
        grpc__health__v1__health_check_request__free_unpacked(request, NULL);
    }
}

/* Maps a reply to 200 or 503, for load balancers that check only the HTTP status. */
static int http_status_of(struct bytes reply)
{
    uint8_t storage[RESPONSE_BYTES];
    return bytes_equal(reply, pack(STATUS(SERVING), storage)) ? 200 : 503;
}

#define CHECK(at)                                                                                  \
    {.path = (at),                                                                                 \
     .handler = on_check,                                                                          \
     .input = &grpc__health__v1__health_check_request__descriptor,                                 \
     .output = &grpc__health__v1__health_check_response__descriptor,                               \
     .reads = true,                                                                                \
     .http_status = http_status_of}

const struct rpc_method health_methods[HEALTH_METHODS] = {
    CHECK("/grpc.health.v1.Health/Check"),
    CHECK("/health"),
    {.path = "/grpc.health.v1.Health/Watch",
     .handler = on_watch,
     .input = &grpc__health__v1__health_check_request__descriptor,
     .output = &grpc__health__v1__health_check_response__descriptor,
     .streams = true,
     .reads = true},
};
