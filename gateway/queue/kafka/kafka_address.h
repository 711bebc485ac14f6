/*
 * kafka_address.h - parses a Kafka URL, kafka://user:password@host:9092,host:9092/?name=value, and
 * converts it to a librdkafka configuration. The query parameters are librdkafka properties.
 */
#ifndef GATEWAY_QUEUE_KAFKA_ADDRESS_H
#define GATEWAY_QUEUE_KAFKA_ADDRESS_H

#include <librdkafka/rdkafka.h>

#include "queue/broker.h"

/* Returns false if the URL is invalid. The caller must free the address with broker_address_free in
 * either case. */
[[nodiscard]] bool kafka_address_parse(struct broker_address *address, const char *url,
                                       struct error *error);

/* Returns a configuration for rd_kafka_new, which takes ownership of it. Returns NULL if a property
 * or a file is invalid. */
rd_kafka_conf_t *kafka_conf(const struct broker_address *address, struct error *error);

/* Sets a property. Returns false if the property is unknown or the value is invalid. */
[[nodiscard]] bool kafka_conf_set(rd_kafka_conf_t *conf, const char *name, const char *value,
                                  struct error *error);

#endif
