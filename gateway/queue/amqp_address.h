/* amqp_address.h - parses a RabbitMQ URL, amqp://user:password@host:port/vhost. */
#ifndef GATEWAY_QUEUE_AMQP_ADDRESS_H
#define GATEWAY_QUEUE_AMQP_ADDRESS_H

#include "broker.h"

/* Returns false if the URL is invalid. The caller must free the address with broker_address_free in
 * either case. */
[[nodiscard]] bool amqp_address_parse(struct broker_address *address, const char *url,
                                      struct error *error);

#endif
