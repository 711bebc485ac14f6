/* amqp_socket.h - opens librabbitmq's socket to the broker, with or without TLS. */
#ifndef GATEWAY_QUEUE_AMQP_SOCKET_H
#define GATEWAY_QUEUE_AMQP_SOCKET_H

#include "amqp_library.h"
#include "broker.h"

/* Creates the socket and connects it. The connection owns the socket. */
[[nodiscard]] bool amqp_socket_connect(amqp_connection_state_t connection,
                                       const struct broker_address *address, struct error *error);

#endif
