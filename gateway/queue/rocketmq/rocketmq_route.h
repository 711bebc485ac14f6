/*
 * rocketmq_route.h - asks a name server which brokers host a topic, and creates the gateway's own
 * topics.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_ROUTE_H
#define GATEWAY_QUEUE_ROCKETMQ_ROUTE_H

#include "rocketmq_link.h"

#define ROCKETMQ_SERVERS 64 /* maximum number of brokers */

/* A master broker that hosts a topic, and the number of the topic's queues on it. */
struct rocketmq_route_entry {
    char *server; /* "host:port" */
    char *broker; /* broker name, which stays the same when a replica takes over */
    int read_queues;
    int write_queues; /* 0 if the topic is not writable on this broker */
};

struct rocketmq_route {
    struct rocketmq_route_entry *items; /* sorted by broker name */
    size_t count;                       /* 0 if no running broker has the topic */
};

void rocketmq_route_free(struct rocketmq_route *route);

/* Returns a valid RocketMQ name, in which every character other than letters, digits and -_%| is
 * replaced by a hyphen. The caller frees the result. */
char *rocketmq_name(const char *name);

/* Parses a name server's response. Returns false if it is not a valid route. */
bool rocketmq_route_read(struct bytes response, struct rocketmq_route *route);
/* Fetches a topic's route. If the topic does not exist, succeeds with an empty route. */
[[nodiscard]] bool rocketmq_route_find(struct rocketmq_link *name_server, const char *topic,
                                       struct rocketmq_route *route, struct error *error);

/* Lists the running brokers, each with no queues. */
[[nodiscard]] bool rocketmq_brokers_find(struct rocketmq_link *name_server,
                                         struct rocketmq_route *brokers, struct error *error);
/* Creates a topic with several queues on one more broker, and sets their number in `broker`. */
[[nodiscard]] bool rocketmq_topic_add(const struct broker_address *address, const char *topic,
                                      struct rocketmq_route_entry *broker, struct error *error);
/* Creates a topic and fills in its route. With `has_one_queue`, the topic gets a single queue on
 * one broker. Otherwise it gets several queues on every broker. */
[[nodiscard]] bool rocketmq_topic_create(struct rocketmq_link *name_server,
                                         const struct broker_address *address, const char *topic,
                                         bool has_one_queue, struct rocketmq_route *route,
                                         struct error *error);

#endif
