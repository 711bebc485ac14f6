/*
 * amqp_declare.h - finds or creates the gateway's own queues and exchanges.
 *
 * An existing queue or exchange is used as it is, whatever its type and arguments, so the user
 * needs no configure permission for it. A missing queue is created as a quorum queue.
 */
#ifndef GATEWAY_QUEUE_AMQP_DECLARE_H
#define GATEWAY_QUEUE_AMQP_DECLARE_H

#include "amqp_library.h"
#include "base/error.h"

/* Opens the channel for declarations. Call this once after the login, before the functions
 * below. */
[[nodiscard]] bool amqp_declare_begin(amqp_connection_state_t connection, struct error *error);

/* Creates the queue if it does not exist. If `single_consumer` is true, the queue must have the
 * argument x-single-active-consumer, and the call fails if it detects an existing queue without
 * that argument. Sets *is_idle if the queue has neither messages nor consumers. */
[[nodiscard]] bool amqp_ensure_queue(amqp_connection_state_t connection, const char *name,
                                     bool single_consumer, bool *is_idle, struct error *error);

/* Creates a topic exchange if it does not exist. If the user lacks permission, the error's kind is
 * ERROR_PRECONDITION and the connection remains usable. */
[[nodiscard]] bool amqp_ensure_exchange(amqp_connection_state_t connection, const char *name,
                                        struct error *error);
[[nodiscard]] bool amqp_find_exchange(amqp_connection_state_t connection, const char *name,
                                      bool *exists, struct error *error);

#endif
