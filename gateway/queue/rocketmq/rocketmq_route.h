/*
 * rocketmq_route.h - which brokers have a topic, as a name server tells it, and the gateway's own
 * topics, which are made if they are missing.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_ROUTE_H
#define GATEWAY_QUEUE_ROCKETMQ_ROUTE_H

#include "rocketmq_link.h"

#define ROCKETMQ_SERVERS 64

/* A broker that takes messages, and how many queues of the topic it has. */
struct rocketmq_place {
    char *server; /* "host:port" */
    char *broker; /* its name, which stays when a copy takes over */
    int read_queues;
    int write_queues; /* 0: it takes no messages now */
};

struct rocketmq_route {
    struct rocketmq_place *items; /* by the brokers' names */
    size_t count;                 /* 0: no broker that runs has such a topic */
};

void rocketmq_route_free(struct rocketmq_route *route);

/* Names have letters, digits and -_%| only: everything else becomes -. For the caller to free. */
char *rocketmq_name(const char *name);

/* What a name server has answered. False: it is no route. */
bool rocketmq_route_read(struct bytes answer, struct rocketmq_route *route);
bool rocketmq_route_find(struct rocketmq_link *names, const char *topic,
                         struct rocketmq_route *route, struct error *error);

/* With one queue on one broker, or with several on each. */
bool rocketmq_topic_make(struct rocketmq_link *names, const struct broker_address *address,
                         const char *topic, bool has_one_queue, struct rocketmq_route *route,
                         struct error *error);

#endif
