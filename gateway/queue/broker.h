/*
 * broker.h - what the gateway needs of a message broker, whichever it is. Only amqp*.c, kafka*.c
 * and rocketmq*.c know a protocol; broker_protocol.h is what they give.
 *
 *     broker_open -> broker_receive ... broker_publish ... broker_confirm -> broker_acknowledge
 *
 * What was received and not acknowledged when a connection ends, however it ends, comes again, in
 * the same order, to whoever takes from that queue then. So a message is acknowledged when all that
 * follows from it is confirmed.
 *
 * Threads: a connection is for one. Ownership: a message belongs to who received it, until
 * broker_message_free. Errors: after false, or BROKER_LOST, the connection is of no more use: close
 * it, and open another. No error has the password.
 */
#ifndef GATEWAY_QUEUE_BROKER_H
#define GATEWAY_QUEUE_BROKER_H

#include "base/bytes.h"
#include "base/error.h"

/* Files in PEM. */
struct broker_tls {
    char *authorities; /* NULL: the broker must be of a CA that this system trusts */
    char *certificate; /* ours, for a broker that asks; NULL: none */
    char *key;
};

struct broker_protocol;

struct broker_address {
    const struct broker_protocol *protocol;
    char *host; /* Kafka: "host:port,...", and port is 0 */
    int port;
    char *user; /* "": none */
    char *password;
    char *vhost;    /* RabbitMQ */
    char *settings; /* Kafka: "name=value&...", or NULL */
    char *text;     /* "host:port/vhost", for people */
    bool has_tls;
    struct broker_tls tls; /* the caller sets it; freed with the address */
};

/* What the URL begins with tells the protocol; each says its form. NULL: it is none. */
struct broker_address *broker_address_parse(const char *url, struct error *error);
void broker_address_free(struct broker_address *address);

/* Messages that are published to `exchange` under this key go to the queue. */
struct broker_binding {
    const char *exchange; /* NULL: what the protocol takes for it */
    const char *key;
};

/* What a connection is for. What is ours is made if it is not there; what is others' must be. */
struct broker_use {
    const char *exchange; /* ours, to publish to; NULL: none */
    const char *stream;   /* of its two, all that a broker needs to make; NULL: both */
    const char *queue;    /* ours, to take from: by one connection at a time, the others wait until
                             that one ends. NULL: none */
    const struct broker_binding *bindings; /* of `queue` */
    size_t binding_count;
    const char *const *queues; /* others', to take from, too */
    size_t queue_count;
    const char *kept_queue; /* ours, to publish to: nobody here takes from it. NULL: none */
    uint16_t ahead; /* so many messages of each queue come before one is acknowledged; 0: all */
    /* Called, perhaps repeatedly, for a topic of the shop that the broker does not let this user
     * read. The other topics are still read; if all are denied, the connection fails. Optional. */
    void (*on_denied)(void *context, const char *topic);
    void *context;
};

struct broker;

struct broker *broker_open(const struct broker_address *address, const struct broker_use *use,
                           struct error *error);
/* When it was opened, its queue had no message, and nobody took from it. */
bool broker_queue_was_idle(const struct broker *broker);
/* True if the broker takes back a message that stays unacknowledged for too long, and may drop one
 * that was redelivered too often. */
bool broker_expires_deliveries(const struct broker *broker);

/* For a connection that publishes changes. Reports whether any gateway has published here before,
 * by evidence that outlives the messages of `queue`. */
bool broker_has_published(struct broker *broker, const struct broker_use *use, bool *has_published,
                          struct error *error);
/* Leaves that evidence, if the published changes are not evidence already. If the user may not, the
 * error is an ERROR_PRECONDITION and the connection is still usable. */
bool broker_note_published(struct broker *broker, const struct broker_use *use,
                           struct error *error);

/* What was said before has arrived then, where the connection still stands. NULL is fine. */
void broker_close(struct broker *broker);

struct broker_message {
    struct broker_message *next;                  /* for who has it */
    void (*free)(struct broker_message *message); /* private */
    uint64_t number;                              /* for broker_acknowledge; grows */
    struct buffer body;
    char *key;  /* under which it was published */
    char *type; /* what its sender calls it; "" */
    char *id;   /* what its sender tells it by; "" */
};

void broker_message_free(struct broker_message *message);

enum broker_outcome { BROKER_DONE, BROKER_NOTHING, BROKER_LOST };

/* The next message, or BROKER_NOTHING after timeout_ms. */
enum broker_outcome broker_receive(struct broker *broker, int timeout_ms,
                                   struct broker_message **out, struct error *error);

/* The two streams of an exchange: what became of events, and what has changed. */
#define BROKER_ANSWERS "answers"
#define BROKER_CHANGES "changes"

struct broker_post {
    const char *exchange; /* "": straight to the queue that the key names, which must be there */
    const char *key;      /* what is longer than 255 bytes is cut */
    const char *stream;   /* which of the exchange's two it belongs to, where there are no keys, */
    const char *subject;  /* and those that must keep their order have the same one */
    const char *type;
    const char *id;
    const char *content_type;
    struct bytes body;
};

/* It is stored if somebody wants it, once broker_confirm says so. */
bool broker_publish(struct broker *broker, const struct broker_post *post, struct error *error);
/* The message as it is, with a header that says why, to a queue that is there. */
bool broker_bury(struct broker *broker, const struct broker_message *message, const char *queue,
                 const char *why, struct error *error);
/* BROKER_DONE: everything that was published is stored. BROKER_NOTHING: not yet, after timeout_ms;
 * ask again. */
enum broker_outcome broker_confirm(struct broker *broker, int timeout_ms, struct error *error);

/* This message, and all that came before it. */
bool broker_acknowledge(struct broker *broker, uint64_t number, struct error *error);

/* Tells the broker that this side lives. For who makes neither of the calls above for seconds. */
bool broker_stay(struct broker *broker, struct error *error);

#endif
