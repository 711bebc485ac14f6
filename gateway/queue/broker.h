/*
 * broker.h - the gateway's interface to any message broker. amqp*.c, kafka*.c and rocketmq*.c
 * implement it through broker_protocol.h.
 *
 * A typical sequence of calls is:
 *
 *     broker_open -> broker_receive -> broker_publish -> broker_confirm -> broker_acknowledge
 *
 * When a connection ends for any reason, the broker redelivers its unacknowledged messages, in the
 * same order, to the queue's next consumer. So acknowledge a message only after everything
 * published in response to it has been confirmed.
 *
 * A connection may be used by only one thread. The caller owns a received message and frees it with
 * broker_message_free. After a function returns false or BROKER_LOST, the connection is unusable
 * and must be closed. Error messages never contain the password.
 */
#ifndef GATEWAY_QUEUE_BROKER_H
#define GATEWAY_QUEUE_BROKER_H

#include "base/bytes.h"
#include "base/error.h"

/* How much of a shortened queue or partition is read again. The ledger recognizes a duplicate for
 * at least twice as long, which is the minimum of request_retention. */
#define BROKER_REREAD_MS 3600000

/* Paths of PEM files. */
struct broker_tls {
    char *authorities; /* CA for the broker's certificate; NULL for the system trust store */
    char *certificate; /* client certificate, or NULL */
    char *key;
};

struct broker_protocol;

struct broker_address {
    const struct broker_protocol *protocol;
    char *host; /* for Kafka and RocketMQ, a list "host:port,...", and `port` is 0 */
    int port;
    char *user; /* "" if there is no login */
    char *password;
    char *vhost;    /* RabbitMQ only */
    char *settings; /* Kafka properties as "name=value&...", or NULL */
    char *text;     /* the address for logs, such as "host:port/vhost" */
    bool has_tls;
    struct broker_tls tls; /* set by the caller; freed with the address */
};

/* Parses a broker URL. The scheme selects the protocol, which defines the rest of the syntax.
 * Returns NULL if the URL is invalid. */
struct broker_address *broker_address_parse(const char *url, struct error *error);
void broker_address_free(struct broker_address *address);

/* A binding routes messages that are published to `exchange` with routing key `key` to a queue. */
struct broker_binding {
    const char *exchange; /* NULL for the protocol's default */
    const char *key;
};

/* The exchanges and queues that a connection uses. Some belong to the gateway, and are created
 * if they are missing. The rest belong to the shop (the application that sends the events), and
 * are never created. */
struct broker_topology {
    const char *exchange; /* the gateway's exchange to publish to, or NULL */
    /* The gateway's exchange carries two streams of messages, BROKER_ANSWERS and BROKER_CHANGES.
     * `stream` names the one that this connection publishes. NULL means both. */
    const char *stream;
    /* The gateway's queue to consume from, or NULL. One connection consumes at a time, and the
     * others wait until that connection ends. Kafka applies this rule to each partition. */
    const char *queue;
    const struct broker_binding *bindings; /* bindings of `queue` */
    size_t binding_count;
    const char *const *queues; /* the shop's queues to consume from as well */
    size_t queue_count;
    const char *publish_queue; /* a queue of the gateway to publish to but not consume, or NULL */
    uint16_t prefetch; /* prefetch count: unacknowledged messages per queue; 0 for no limit */
    /* Optional. Called, possibly repeatedly, for each of the shop's topics that the user may not
     * read. The other topics are still consumed. If all are denied, the connection fails. */
    void (*on_denied)(void *context, const char *topic);
    /* Optional. Called if the broker has deleted messages of a topic before they were consumed. */
    void (*on_deleted)(void *context, const char *topic, uint64_t count);
    /* Required with on_deleted. Called if a queue ends before the committed offset, so messages
     * may be skipped. */
    void (*on_shortened)(void *context, const char *topic);
    /* Optional. RocketMQ then writes the group's marker to brokers that are added, and calls this
     * if it cannot. */
    void (*on_unmarked)(void *context, const char *message);
    /* Optional. The exchange to which the results of these events are published. On Kafka, earlier
     * results tell lost offsets from a first start, and the connection logs its offsets. */
    const char *results_exchange;
    /* Required with on_shortened. Returns for how long after its execution an event is still
     * recognized as a duplicate. */
    int64_t (*duplicate_window_ms)(void *context);
    /* Required with on_shortened. The protocol keeps here how far it has read. The caller passes
     * the same buffer, initially empty, to each of its connections. */
    struct buffer *progress;
    void *context;
    /* The topology that consumes the shop's events, and the queue with the feed's position. On
     * RocketMQ, every connection needs them to tell a first start from a missing broker. */
    const struct broker_topology *events;
    const char *position_queue;
};

struct broker;

struct broker *broker_open(const struct broker_address *address,
                           const struct broker_topology *topology, struct error *error);
/* Returns true if the connection's `queue` was empty when the connection was opened. On
 * RabbitMQ, the queue must also have had no consumers. */
bool broker_queue_was_idle(const struct broker *broker);
/* Returns true if this broker revokes a delivery that stays unacknowledged for too long, and may
 * drop a message that was redelivered too often. */
bool broker_expires_deliveries(const struct broker *broker);

/* Sets *has_published if any gateway has published changes to this broker before. The broker
 * keeps a marker for this purpose, which survives even if the messages in topology->queue are
 * lost. Call this only on a connection that publishes changes. */
[[nodiscard]] bool broker_has_published(struct broker *broker,
                                        const struct broker_topology *topology, bool *has_published,
                                        struct error *error);
/* Creates the marker for broker_has_published. Does nothing on brokers where the published changes
 * themselves serve as the marker. If the user lacks permission, the error's kind is
 * ERROR_PRECONDITION and the connection remains usable. */
[[nodiscard]] bool broker_mark_published(struct broker *broker,
                                         const struct broker_topology *topology,
                                         struct error *error);

/* Closes the connection. If it was still intact, earlier acknowledgements have reached the broker
 * when this returns. Accepts NULL. */
void broker_close(struct broker *broker);

struct broker_message {
    struct broker_message *next;                  /* list link, for use by the message's owner */
    void (*free)(struct broker_message *message); /* private */
    uint64_t number; /* increasing sequence number, for broker_acknowledge */
    struct buffer body;
    char *key;    /* routing key or topic */
    char *type;   /* message type set by the sender, or "" */
    char *id;     /* message id set by the sender, or "" */
    char *sender; /* the CloudEvents source from a header; "" or NULL if there is none */
    /* The CloudEvents id and source from headers that belong to another protocol's binding, such as
     * ce-id; "" or NULL if there are none. They count only for an event without any other id. */
    char *fallback_id;
    char *fallback_sender;
    /* A redelivery has the same position, and a copy that the sender publishes has another. It is
     * empty on AMQP, which sets is_first_delivery instead. */
    struct buffer position;
    bool is_first_delivery; /* false if it is unknown */
};

void broker_message_free(struct broker_message *message);

enum broker_outcome { BROKER_DONE, BROKER_TIMED_OUT, BROKER_LOST };

/* Receives the next message. Returns BROKER_TIMED_OUT if none arrives within timeout_ms. */
enum broker_outcome broker_receive(struct broker *broker, int timeout_ms,
                                   struct broker_message **out, struct error *error);

/* The gateway's exchange carries two streams: the results of events, and the ledger's changes. */
#define BROKER_ANSWERS "answers"
#define BROKER_CHANGES "changes"

struct broker_outgoing_message {
    const char *exchange; /* "" to send directly to the existing queue named by `key` */
    const char *key;      /* routing key; truncated to 255 bytes */
    const char *stream;   /* selects the topic on brokers that have no routing keys */
    const char *subject;  /* partition key: messages with the same subject stay in order */
    const char *type;
    const char *id;
    const char *content_type;
    struct bytes body;
};

/* Publishes a message. It is not safely stored until broker_confirm returns BROKER_DONE. The broker
 * may discard a message that matches no binding. */
[[nodiscard]] bool broker_publish(struct broker *broker, const struct broker_outgoing_message *post,
                                  struct error *error);
/* Publishes a copy of a received message to an existing dead-letter queue, with `why` in a
 * header. */
[[nodiscard]] bool broker_dead_letter(struct broker *broker, const struct broker_message *message,
                                      const char *queue, const char *why, struct error *error);
/* Waits for publisher confirms. Returns BROKER_DONE once all published messages are stored. Returns
 * BROKER_TIMED_OUT if some are still pending after timeout_ms; call it again in that case. */
enum broker_outcome broker_confirm(struct broker *broker, int timeout_ms, struct error *error);

/* Acknowledges the message with this number and all earlier ones. */
[[nodiscard]] bool broker_acknowledge(struct broker *broker, uint64_t number, struct error *error);

/* Returns true if broker_acknowledge_one is available. Such a broker limits the number of
 * unacknowledged messages, and refuses a number that was already acknowledged. */
bool broker_acknowledges_singly(const struct broker *broker);
[[nodiscard]] bool broker_acknowledge_one(struct broker *broker, uint64_t number,
                                          struct error *error);

/* Keeps the connection alive. Call this regularly whenever several seconds may pass without a call
 * to broker_receive or broker_confirm. */
[[nodiscard]] bool broker_keep_alive(struct broker *broker, struct error *error);

#endif
