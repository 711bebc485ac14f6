/*
 * health.h - grpc.health.v1.Health: which of the services that have methods here serve, as it was
 * told: asked once (Check) or followed (Watch). Source: the gRPC project's health-checking.md.
 */
#ifndef RPC_HEALTH_H
#define RPC_HEALTH_H

#include "base/limits.h"
#include "rpc/server.h"

#define HEALTH_METHODS 3
extern const struct rpc_method health_methods[HEALTH_METHODS]; /* context: the struct health */

struct health_watcher;

struct health {
    struct {
        char *service;
        bool serving;
    } entries[LIMIT_HEALTH_SERVICES];
    size_t count;
    struct health_watcher *watchers; /* as many as the server has streams for */
};

/* Knows "" and itself; what is known serves until it is told otherwise. */
void health_open(struct health *health);
void health_add_service_of(struct health *health, const char *path); /* of a method */
void health_set_all(struct health *health, bool serving);
/* Of a service with methods here, or of any other name, which is known from then on: before anybody
 * can ask, and LIMIT_HEALTH_SERVICES in all. */
void health_set(struct health *health, const char *service, bool serving);
/* Watchers must be gone: their calls have been cancelled. */
void health_close(struct health *health);

#endif
