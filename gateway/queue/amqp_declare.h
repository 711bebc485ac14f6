/*
 * amqp_declare.h - finds or creates the gateway's own queues and exchanges.
 *
 * An object that exists is used as it is, whatever its type and arguments, and needs no configure
 * permission. A missing queue is created as a quorum queue.
 */
#ifndef GATEWAY_QUEUE_AMQP_DECLARE_H
#define GATEWAY_QUEUE_AMQP_DECLARE_H

#include "amqp_library.h"
#include "base/error.h"

/* Call once after the login, before the functions below. */
bool amqp_declare_begin(amqp_connection_state_t connection, struct error *error);

/* *is_idle: the queue has neither messages nor consumers. */
bool amqp_ensure_queue(amqp_connection_state_t connection, const char *name, bool single_consumer,
                       bool *is_idle, struct error *error);

/* Creates a topic exchange if needed. If the user may not, the error is an ERROR_PRECONDITION and
 * the connection is still usable. */
bool amqp_ensure_exchange(amqp_connection_state_t connection, const char *name,
                          struct error *error);
bool amqp_find_exchange(amqp_connection_state_t connection, const char *name, bool *exists,
                        struct error *error);

#endif
