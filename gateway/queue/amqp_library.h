/* amqp_library.h - includes librabbitmq's headers, whose paths differ between Debian 12 and 13. */
#ifndef GATEWAY_QUEUE_AMQP_LIBRARY_H
#define GATEWAY_QUEUE_AMQP_LIBRARY_H

#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/framing.h>
#include <rabbitmq-c/ssl_socket.h>
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp.h>
#include <amqp_framing.h>
#include <amqp_ssl_socket.h>
#include <amqp_tcp_socket.h>
#endif

#endif
