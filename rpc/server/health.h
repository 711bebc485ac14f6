/*
 * health.h - the grpc.health.v1.Health service. Check returns the status that the server has set
 * for a service, and Watch streams its changes. Source: the gRPC project's health-checking.md.
 */
#ifndef RPC_HEALTH_H
#define RPC_HEALTH_H

#include "base/limits.h"
#include "rpc/server.h"

#define HEALTH_METHODS 3
/* The handlers' context is the struct health. */
extern const struct rpc_method health_methods[HEALTH_METHODS];

struct health_watcher;

struct health {
    struct {
        char *service;
        bool serving;
    } entries[LIMIT_HEALTH_SERVICES];
    size_t count;
    struct health_watcher *watchers; /* bounded by the server's stream limit */
};

/* Registers "" (the whole server) and the health service itself. Every service starts as
 * SERVING. */
void health_open(struct health *health);
/* Registers the service to which a method belongs. `path` is "/package.Service/Method". */
void health_add_service_of(struct health *health, const char *path);
void health_set_all(struct health *health, bool serving);
/* Sets the status of a service, and registers the service if it is new. New services must be
 * registered before the first request arrives, up to LIMIT_HEALTH_SERVICES in total. */
void health_set(struct health *health, const char *service, bool serving);
/* Frees the state. All Watch calls must have been cancelled first. */
void health_close(struct health *health);

#endif
