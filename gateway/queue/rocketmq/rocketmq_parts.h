/*
 * rocketmq_parts.h - the connection state and the internal functions that the rocketmq*.c files
 * share.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_PARTS_H
#define GATEWAY_QUEUE_ROCKETMQ_PARTS_H

#include <time.h>

#include "queue/broker_protocol.h"
#include "rocketmq_message.h"
#include "rocketmq_route.h"

/* Tag of the marker message that records that a consumer group has been initialized. */
#define ROCKETMQ_INIT_MARKER "holdfast-begun"

/* A broker and the two connections to it. */
struct server {
    char *name;                         /* "host:port" */
    struct rocketmq_link *control_link; /* for synchronous requests */
    struct rocketmq_link *data_link;    /* for pulls, published batches and pings */
    bool is_active;                     /* this gateway is the active consumer on this broker */
    int32_t ping;                       /* request number of the outstanding ping, or 0 */
    time_t pinged_at;
};

/* A RocketMQ queue that is consumed. `server` and `topic` index the arrays in struct rocketmq. */
struct source {
    size_t server;
    size_t topic;
    int queue;
    int64_t next;         /* next offset to pull; -1 until it has been fetched */
    int64_t reread_until; /* messages below this offset may have been processed already */
    int32_t pull;         /* request number of the outstanding pull, or 0 */
    bool has_backlog;     /* the broker had more messages than the last pull returned */
};

/* A RocketMQ queue that is published to. */
struct send_queue {
    size_t server;
    size_t topic;
    int queue;
    struct buffer batch; /* encoded messages that were not sent yet */
    size_t waiting;      /* number of messages in `batch` */
    size_t in_flight;    /* number of messages sent but not yet confirmed */
    int32_t sent;        /* request number of the batch in flight */
};

struct topic {
    char *name;
    char *key; /* the name used in broker.h, before rocketmq_name is applied */
    bool is_consumed;
    bool is_readable; /* the user is known to have read access */
    bool is_denied;   /* the topic exists, but the user may not read it */
    /* This topic carries the ledger's changes. Any message in it shows that the gateway's change
     * feed has published before. */
    bool is_changes_topic;
};

/* The location of a message that was received but not yet acknowledged. */
struct pending_offset {
    uint64_t number;
    size_t source;
    int64_t next; /* the offset to commit when the message is acknowledged */
};

struct marked_broker {
    uint64_t server_hash;
    bool is_marked;
    time_t retry_at; /* after a failure */
    time_t pause_s;
};

struct rocketmq_message {
    struct broker_message message;
    struct buffer properties;
};

struct rocketmq {
    struct broker broker;
    const struct broker_address *address;
    const struct broker_topology *events; /* this and the next member are as in the topology */
    const char *position_queue;
    struct rocketmq_link *name_server; /* connection to a name server */
    struct server *servers;
    size_t server_count;
    struct topic *topics;
    size_t topic_count;
    struct source *sources;
    size_t source_count;
    struct send_queue *send_queues;
    size_t send_queue_count;
    char *group;        /* consumer group; NULL if the connection does not consume */
    size_t group_topic; /* index in `topics` of the topic named after the group */
    /* Called with `context` for a topic that the user may not read. May be NULL. */
    void (*on_denied)(void *context, const char *topic);
    void (*on_deleted)(void *context, const char *topic, uint64_t count); /* may be NULL */
    void (*on_shortened)(void *context, const char *topic);               /* may be NULL */
    void (*on_unmarked)(void *context, const char *message);              /* may be NULL */
    void *context;
    struct marked_broker marked[ROCKETMQ_SERVERS];
    size_t marked_count;
    char client[40];   /* client id in the consumer group */
    bool is_exclusive; /* the group reads a single topic with a single queue */
    bool was_idle; /* the group's own topic had never held a message when the connection opened */
    time_t members_checked_at;    /* time of the last check of the group's members */
    time_t heartbeat_at;          /* time of the last group heartbeat */
    time_t routes_refreshed_at;   /* time of the last route refresh */
    struct broker_message *first; /* messages pulled but not yet returned to the caller */
    struct broker_message *last;
    uint64_t pulled_count;         /* number of messages pulled */
    struct buffer pending_offsets; /* array of struct `pending_offset`, in order of receipt */
};

/* ---- rocketmq_topics.c: brokers, topics and their queues ---- */

time_t rocketmq_now_s(void);
/* Formats a number in one of four rotating thread-local buffers. The result stays valid during
 * the next three calls. */
char *rocketmq_format_number(int64_t number);
/* Adds a topic to mq->topics unless it is already there, and returns its index. `key` is the name
 * used in broker.h. */
size_t rocketmq_add_topic(struct rocketmq *mq, const char *key, bool is_consumed);
/* Sets the consumer group, and adds the topics that it consumes. */
void rocketmq_add_group(struct rocketmq *mq, const struct broker_topology *topology);
/* Fetches one of a queue's offsets. `code` selects the first offset (ROCKETMQ_GET_BEGIN), the
 * end offset (ROCKETMQ_GET_END) or the committed offset (ROCKETMQ_GET_OFFSET). Sets *offset to
 * -1 if there is no such offset. */
[[nodiscard]] bool rocketmq_fetch_offset(struct rocketmq *mq, enum rocketmq_code code,
                                         size_t server, size_t topic, int queue, int64_t *offset,
                                         struct error *error);
[[nodiscard]] bool rocketmq_set_offset(struct rocketmq *mq, const struct source *source,
                                       int64_t offset, struct error *error);
/* Counts the messages ever written to one of the gateway's topics, on the brokers that are
 * running. */
[[nodiscard]] bool rocketmq_count_messages(struct rocketmq *mq, size_t topic, int64_t *count,
                                           struct error *error);
/* Sets *has_published if the changes topic has ever contained a message. */
[[nodiscard]] bool rocketmq_has_published(struct rocketmq *mq, bool *has_published,
                                          struct error *error);
/* Connects to the route's brokers, and adds the topic's queues. */
[[nodiscard]] bool rocketmq_apply_route(struct rocketmq *mq, size_t topic,
                                        const struct rocketmq_route *route, bool is_published_to,
                                        struct error *error);
/* Refreshes the route of a consumed topic, and adds any new queues to `sources`. */
[[nodiscard]] bool rocketmq_refresh_route(struct rocketmq *mq, size_t index, struct error *error);
/* Does that for all consumed topics. */
[[nodiscard]] bool rocketmq_refresh_routes(struct rocketmq *mq, struct error *error);

/* ---- rocketmq_start.c: the first start. Both functions fail if a broker is missing ---- */

/* Looks up the queues of one of the gateway's own topics, and creates the topic if it is missing.
 * Call this once per topic, before publishing to it. */
[[nodiscard]] bool rocketmq_ensure_topic(struct rocketmq *mq, size_t topic, struct error *error);
/* Initializes a consumer group that has no marker at the current end of its topics, because the
 * shop has already processed the older events. */
[[nodiscard]] bool rocketmq_init_group(struct rocketmq *mq, bool has_marker, struct error *error);
/* Writes the marker to every queue of the group's topic that the connection knows. */
[[nodiscard]] bool rocketmq_publish_marker(struct rocketmq *mq, struct error *error);

/* ---- rocketmq_markers.c ---- */

/* Writes the marker of an initialized group to the running brokers that lack it. Fails only if the
 * name server does. */
[[nodiscard]] bool rocketmq_mark_brokers(struct rocketmq *mq, struct error *error);

/* ---- rocketmq_group.c: consuming ---- */

void rocketmq_free_message(struct broker_message *message);
/* Handles the response to a pull request for this source. */
[[nodiscard]] bool rocketmq_handle_pull_response(struct rocketmq *mq, size_t source,
                                                 const struct rocketmq_frame *frame,
                                                 struct error *error);
/* Sends the group heartbeat to every broker, and waits for the responses. */
[[nodiscard]] bool rocketmq_send_heartbeats(struct rocketmq *mq, struct error *error);
/* Sends the group heartbeat if it is due. Unlike rocketmq_send_heartbeats, this does not wait for
 * the responses. */
[[nodiscard]] bool rocketmq_stay_in_group(struct rocketmq *mq, struct error *error);
enum broker_outcome rocketmq_receive(struct broker *broker, int timeout_ms,
                                     struct broker_message **out, struct error *error);
[[nodiscard]] bool rocketmq_acknowledge(struct broker *broker, uint64_t number,
                                        struct error *error);

/* ---- rocketmq_publish.c: publishing ---- */

/* Handles the response to a published batch. */
[[nodiscard]] bool rocketmq_handle_send_response(struct rocketmq *mq, size_t server,
                                                 const struct rocketmq_frame *frame,
                                                 struct error *error);
enum broker_outcome rocketmq_confirm(struct broker *broker, int timeout_ms, struct error *error);
/* Sends all batches and waits for their confirmation. Fails after BROKER_TIMEOUT_MS. */
[[nodiscard]] bool rocketmq_confirm_all(struct broker *broker, struct error *error);
/* Adds a message to the queue's batch. If the batch is full, first calls rocketmq_confirm_all. */
[[nodiscard]] bool rocketmq_add_to_batch(struct rocketmq *mq, struct send_queue *send_queue,
                                         struct bytes body, struct bytes properties,
                                         struct error *error);
/* Returns "<exchange>.<stream>", the key of the stream's topic. The caller frees it. */
char *rocketmq_stream_key(const char *exchange, const char *stream);
[[nodiscard]] bool rocketmq_publish(struct broker *broker,
                                    const struct broker_outgoing_message *post,
                                    struct error *error);
[[nodiscard]] bool rocketmq_dead_letter(struct broker *broker, const struct broker_message *message,
                                        const char *queue, const char *why, struct error *error);

/* ---- rocketmq.c ---- */

/* Waits up to timeout_ms for frames on each server's data_link, and passes all responses that have
 * arrived to rocketmq_handle_pull_response or rocketmq_handle_send_response. Also sends any pings
 * that are due. */
[[nodiscard]] bool rocketmq_poll(struct rocketmq *mq, int timeout_ms, struct error *error);

#endif
