/*
 * rocketmq_parts.h - what the rocketmq*.c share: a connection's state, and who does what with it.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_PARTS_H
#define GATEWAY_QUEUE_ROCKETMQ_PARTS_H

#include <time.h>

#include "queue/broker_protocol.h"
#include "rocketmq_message.h"
#include "rocketmq_route.h"

#define ROCKETMQ_BEGUN "holdfast-begun" /* the tag of a message that only says so */

struct server {
    char *name; /* "host:port" */
    struct rocketmq_link *talk;
    struct rocketmq_link *flow;
    bool is_ours; /* its messages are for us */
    int32_t ping; /* the number of one that is not answered yet; 0: none */
    time_t pinged_at;
};

struct source {
    size_t server;
    size_t topic;
    int queue;
    int64_t next;
    int32_t pull;   /* the number of what was asked; 0: nothing */
    bool is_behind; /* the broker had more than it gave */
};

struct outlet {
    size_t server;
    size_t topic;
    int queue;
    struct buffer batch;
    size_t waiting;
    size_t under_way;
    int32_t sent;
};

struct topic {
    char *name;
    char *key; /* as broker.h knows it */
    bool is_read;
    bool is_readable;    /* the user is known to have access */
    bool tells_of_start; /* it has no message before there is a position */
};

struct place {
    uint64_t number;
    size_t source;
    int64_t next;
};

struct rocketmq_message {
    struct broker_message message;
    struct buffer properties;
    struct buffer from;
};

struct rocketmq {
    struct broker broker;
    const struct broker_address *address;
    struct rocketmq_link *names;
    struct server *servers;
    size_t server_count;
    struct topic *topics;
    size_t topic_count;
    struct source *sources;
    size_t source_count;
    struct outlet *outlets;
    size_t outlet_count;
    char *group;        /* NULL: nothing is taken */
    size_t group_topic; /* the group's own, in `topics` */
    void (*on_denied)(void *context, const char *topic);
    void *context;
    char client[40];
    bool is_alone; /* one topic with one queue */
    bool was_idle;
    time_t looked_at;
    time_t said_at;
    time_t searched_at;
    struct broker_message *first;
    struct broker_message *last;
    uint64_t taken;
    struct buffer places;
};

/* ---- rocketmq_topics.c: brokers, topics and their queues ---- */

time_t rocketmq_now_s(void);
/* One of four texts that take turns. */
char *rocketmq_text_of(int64_t number);
/* `key` is its name as broker.h knows it. */
size_t rocketmq_add_topic(struct rocketmq *mq, const char *key, bool is_read);
/* -1: there is none. */
bool rocketmq_ask_offset(struct rocketmq *mq, enum rocketmq_code code, size_t server, size_t topic,
                         int queue, int64_t *offset, struct error *error);
bool rocketmq_set_offset(struct rocketmq *mq, const struct source *source, int64_t offset,
                         struct error *error);
/* How many messages one of our topics ever had, on the brokers that run. */
bool rocketmq_count_messages(struct rocketmq *mq, size_t topic, int64_t *count,
                             struct error *error);
/* *has_published: the topic of changes has, or once had, a message. */
bool rocketmq_has_published(struct rocketmq *mq, bool *has_published, struct error *error);
/* One to publish to, once: it is made if it is not there. */
bool rocketmq_find_own_topic(struct rocketmq *mq, size_t topic, struct error *error);
/* Of all that are read: queues that are new become sources. */
bool rocketmq_look_for_topics(struct rocketmq *mq, struct error *error);

/* ---- rocketmq_group.c: what is taken ---- */

void rocketmq_free_message(struct broker_message *message);
/* An answer to what was asked of this source. */
bool rocketmq_take_pulled(struct rocketmq *mq, size_t source, const struct rocketmq_frame *frame,
                          struct error *error);
bool rocketmq_say_alive(struct rocketmq *mq, struct error *error);
/* The same now and then, without waiting for an answer. */
bool rocketmq_stay_in_group(struct rocketmq *mq, struct error *error);
enum broker_outcome rocketmq_receive(struct broker *broker, int timeout_ms,
                                     struct broker_message **out, struct error *error);
bool rocketmq_acknowledge(struct broker *broker, uint64_t number, struct error *error);

/* ---- rocketmq_publish.c: what is published ---- */

/* An answer to a batch. */
bool rocketmq_take_stored(struct rocketmq *mq, size_t server, const struct rocketmq_frame *frame,
                          struct error *error);
enum broker_outcome rocketmq_confirm(struct broker *broker, int timeout_ms, struct error *error);
bool rocketmq_confirm_all(struct broker *broker, struct error *error);
bool rocketmq_add_to(struct rocketmq *mq, struct outlet *outlet, struct bytes body,
                     struct bytes properties, struct error *error);
char *rocketmq_stream_key(const char *exchange, const char *stream);
bool rocketmq_publish(struct broker *broker, const struct broker_post *post, struct error *error);
bool rocketmq_bury(struct broker *broker, const struct broker_message *message, const char *queue,
                   const char *why, struct error *error);

/* ---- rocketmq.c ---- */

/* Waits until something comes, and gives all that has to the two above. */
bool rocketmq_flow(struct rocketmq *mq, int timeout_ms, struct error *error);

#endif
