/* amqp_reply.c - builds error messages for failed AMQP requests. */
#include "amqp_reply.h"

#include <stdio.h>

bool amqp_fail(struct error *error, const char *what, int status)
{
    return error_set(error, "%s: %s", what, amqp_error_string2(status));
}

/* Uses the reply text that the broker sends when it closes a channel or a connection. */
bool amqp_fail_closed(struct error *error, const char *what, const amqp_method_t *method)
{
    amqp_bytes_t reason = amqp_cstring_bytes("the broker closed the connection");
    if (method->id == AMQP_CHANNEL_CLOSE_METHOD) {
        reason = ((const amqp_channel_close_t *)method->decoded)->reply_text;
    } else if (method->id == AMQP_CONNECTION_CLOSE_METHOD) {
        reason = ((const amqp_connection_close_t *)method->decoded)->reply_text;
    }
    return error_set(error, "%s: %.*s", what, (int)reason.len, (const char *)reason.bytes);
}

bool amqp_check_reply(struct error *error, const char *what, amqp_rpc_reply_t reply)
{
    switch (reply.reply_type) {
    case AMQP_RESPONSE_NORMAL:
        return true;
    case AMQP_RESPONSE_LIBRARY_EXCEPTION:
        return amqp_fail(error, what, reply.library_error);
    case AMQP_RESPONSE_SERVER_EXCEPTION:
        return amqp_fail_closed(error, what, &reply.reply);
    default:
        return error_set(error, "%s: no response", what);
    }
}

bool amqp_check_last(amqp_connection_state_t connection, const char *kind, const char *name,
                     struct error *error)
{
    char what[sizeof error->text];
    snprintf(what, sizeof what, "%s %s", kind, name);
    return amqp_check_reply(error, what, amqp_get_rpc_reply(connection));
}
