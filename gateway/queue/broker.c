/*
 * broker.c - selects a broker protocol by its URL scheme, and dispatches calls to it. Error
 * messages never quote the URL, because it may contain a password.
 */
#include <stdlib.h>

#include "base/read_permission.h"
#include "broker_protocol.h"

static const struct broker_protocol *const protocols[] = {&amqp_protocol, &kafka_protocol,
                                                          &rocketmq_protocol};

/* ---- addresses ---- */

/* Returns true if the URL uses `scheme` or its TLS variant, such as "amqp" or "amqps". Sets
 * *has_tls accordingly. */
static bool has_scheme(const char *url, const char *scheme, bool *has_tls)
{
    size_t len = strlen(scheme);
    if (strncmp(url, scheme, len) != 0) {
        return false;
    }
    *has_tls = url[len] == 's';
    size_t scheme_len = *has_tls ? len + 1 : len;
    return strncmp(url + scheme_len, "://", 3) == 0;
}

struct broker_address *broker_address_parse(const char *url, struct error *error)
{
    for (size_t i = 0; i < sizeof protocols / sizeof *protocols; i++) {
        bool has_tls;
        if (has_scheme(url, protocols[i]->scheme, &has_tls)) {
            struct broker_address *address = memory_zalloc(sizeof *address);
            address->protocol = protocols[i];
            address->has_tls = has_tls;
            if (protocols[i]->parse(address, url, error)) {
                return address;
            }
            broker_address_free(address);
            return NULL;
        }
    }
    error_set(error, "unsupported URL scheme. Use amqp:// for RabbitMQ, kafka:// for Kafka or "
                     "rocketmq:// for RocketMQ. For TLS, use amqps:// or kafkas://");
    return NULL;
}

void broker_address_free(struct broker_address *address)
{
    if (address != NULL) {
        free(address->host);
        free(address->user);
        free(address->password);
        free(address->vhost);
        free(address->settings);
        free(address->text);
        free(address->tls.authorities);
        free(address->tls.certificate);
        free(address->tls.key);
        free(address);
    }
}

/* ---- dispatch ---- */

void broker_message_free(struct broker_message *message)
{
    message->free(message);
}

struct broker *broker_open(const struct broker_address *address,
                           const struct broker_topology *topology, struct error *error)
{
    bool is_readable = check_read_permission(address->tls.authorities, error) &&
                       check_read_permission(address->tls.certificate, error) &&
                       check_read_permission(address->tls.key, error);
    return is_readable ? address->protocol->open(address, topology, error) : NULL;
}

bool broker_queue_was_idle(const struct broker *broker)
{
    return broker->protocol->queue_was_idle(broker);
}

bool broker_expires_deliveries(const struct broker *broker)
{
    return broker->protocol->expires_deliveries;
}

bool broker_has_published(struct broker *broker, const struct broker_topology *topology,
                          bool *has_published, struct error *error)
{
    return broker->protocol->has_published(broker, topology, has_published, error);
}

bool broker_mark_published(struct broker *broker, const struct broker_topology *topology,
                           struct error *error)
{
    return broker->protocol->mark_published == NULL ||
           broker->protocol->mark_published(broker, topology, error);
}

void broker_close(struct broker *broker)
{
    if (broker != NULL) {
        broker->protocol->close(broker);
    }
}

enum broker_outcome broker_receive(struct broker *broker, int timeout_ms,
                                   struct broker_message **out, struct error *error)
{
    return broker->protocol->receive(broker, timeout_ms, out, error);
}

bool broker_publish(struct broker *broker, const struct broker_outgoing_message *post,
                    struct error *error)
{
    return broker->protocol->publish(broker, post, error);
}

bool broker_dead_letter(struct broker *broker, const struct broker_message *message,
                        const char *queue, const char *why, struct error *error)
{
    return broker->protocol->dead_letter(broker, message, queue, why, error);
}

enum broker_outcome broker_confirm(struct broker *broker, int timeout_ms, struct error *error)
{
    return broker->protocol->confirm(broker, timeout_ms, error);
}

bool broker_acknowledge(struct broker *broker, uint64_t number, struct error *error)
{
    return broker->protocol->acknowledge(broker, number, error);
}

bool broker_acknowledges_singly(const struct broker *broker)
{
    return broker->protocol->acknowledge_one != NULL;
}

bool broker_acknowledge_one(struct broker *broker, uint64_t number, struct error *error)
{
    return broker->protocol->acknowledge_one(broker, number, error);
}

bool broker_keep_alive(struct broker *broker, struct error *error)
{
    return broker->protocol->keep_alive(broker, error);
}
