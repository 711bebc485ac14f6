/*
 * rocketmq_link.h - a connection to one of RocketMQ's servers, by its remoting protocol, which
 * brokers of 4.x and 5.x speak: frames with a code, named fields and a body, and an answer to each
 * that bears its number.
 *
 * Threads: one. After false, or BROKER_LOST, it is of no more use.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_LINK_H
#define GATEWAY_QUEUE_ROCKETMQ_LINK_H

#include <jansson.h>

#include "queue/broker.h"

/* The protocol's codes of what is asked here, */
enum rocketmq_code {
    ROCKETMQ_PULL = 11,
    ROCKETMQ_GET_OFFSET = 14,
    ROCKETMQ_SET_OFFSET = 15,
    ROCKETMQ_MAKE_TOPIC = 17,
    ROCKETMQ_GET_END = 30,
    ROCKETMQ_GET_BEGIN = 31,
    ROCKETMQ_HEARTBEAT = 34,
    ROCKETMQ_GET_MEMBERS = 38,
    ROCKETMQ_MEMBERS_CHANGED = 40, /* asked of us */
    ROCKETMQ_GET_ROUTE = 105,
    ROCKETMQ_GET_CLUSTER = 106,
    ROCKETMQ_SEND_BATCH = 320,
};

/* and of the answers. */
enum rocketmq_answer {
    ROCKETMQ_ANY_ANSWER = -1, /* only as `expected` of rocketmq_link_ask */
    ROCKETMQ_DONE = 0,
    ROCKETMQ_NO_COPY = 11, /* stored; there is no second broker that would have it, too */
    ROCKETMQ_NO_PERMISSION = 16,
    ROCKETMQ_NO_TOPIC = 17,
    ROCKETMQ_NO_MESSAGE = 19,
    ROCKETMQ_AGAIN = 20,
    ROCKETMQ_OFFSET_MOVED = 21,
    ROCKETMQ_NO_OFFSET = 22,
};

struct rocketmq_frame {
    int code;
    int32_t number;
    bool is_answer;
    json_t *fields; /* texts; never NULL */
    char remark[200];
    struct buffer body;
};

void rocketmq_frame_free(struct rocketmq_frame *frame);
int64_t rocketmq_frame_number(const struct rocketmq_frame *frame, const char *name);

struct rocketmq_link;

/* `server` is "host:port"; the address has the login. NULL: it can't be reached. */
struct rocketmq_link *rocketmq_link_open(const char *server, const struct broker_address *address,
                                         struct error *error);
void rocketmq_link_close(struct rocketmq_link *link); /* NULL is fine */
int rocketmq_link_fd(const struct rocketmq_link *link);
const char *rocketmq_link_server(const struct rocketmq_link *link);

/* Takes `fields`, an object of texts. *number tells the answer. */
bool rocketmq_link_send(struct rocketmq_link *link, enum rocketmq_code code, json_t *fields,
                        struct bytes body, int32_t *number, struct error *error);
/* The next frame, for rocketmq_frame_free. */
enum broker_outcome rocketmq_link_receive(struct rocketmq_link *link, int timeout_ms,
                                          struct rocketmq_frame *frame, struct error *error);

/* Both, for links on which nothing else is answered. An answer that is neither DONE nor `expected`
 * is an error; 0 expects no other. */
bool rocketmq_link_ask(struct rocketmq_link *link, enum rocketmq_code code, json_t *fields,
                       struct bytes body, enum rocketmq_answer expected,
                       struct rocketmq_frame *answer, struct error *error);

#endif
