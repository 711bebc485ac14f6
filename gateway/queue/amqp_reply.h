/* amqp_reply.h - converts librabbitmq's failures and the broker's refusals to `struct error`. */
#ifndef GATEWAY_QUEUE_AMQP_REPLY_H
#define GATEWAY_QUEUE_AMQP_REPLY_H

#include "amqp_library.h"
#include "base/error.h"

/* Both functions set the error to "what: reason" and return false. The reason comes from a
 * librabbitmq status, or from the broker's close method. */
bool amqp_fail(struct error *error, const char *what, int status);
bool amqp_fail_closed(struct error *error, const char *what, const amqp_method_t *method);

/* Returns true if the reply indicates success. Otherwise sets `error`. */
[[nodiscard]] bool amqp_check_reply(struct error *error, const char *what, amqp_rpc_reply_t reply);
/* Like amqp_check_reply, for the last request on the connection. `kind` and `name` identify the
 * object in the error message, as in "queue holdfast.events". */
[[nodiscard]] bool amqp_check_last(amqp_connection_state_t connection, const char *kind,
                                   const char *name, struct error *error);

#endif
