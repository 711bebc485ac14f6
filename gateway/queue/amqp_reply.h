/*
 * amqp_reply.h - turns the failures of librabbitmq and the broker's refusals into errors.
 */
#ifndef GATEWAY_QUEUE_AMQP_REPLY_H
#define GATEWAY_QUEUE_AMQP_REPLY_H

#include "amqp_library.h"
#include "base/error.h"

/* Both set the error to "what: reason" and return false. */
bool amqp_fail(struct error *error, const char *what, int status);
bool amqp_fail_closed(struct error *error, const char *what, const amqp_method_t *method);

/* Returns true if the reply is a success. */
bool amqp_check_reply(struct error *error, const char *what, amqp_rpc_reply_t reply);
/* The same for the last request on this connection, which was about the object `kind name`. */
bool amqp_check_last(amqp_connection_state_t connection, const char *kind, const char *name,
                     struct error *error);

#endif
