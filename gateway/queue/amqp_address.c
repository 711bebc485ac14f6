/*
 * amqp_address.c - parses a RabbitMQ URL with librabbitmq. The error message does not quote the
 * URL, because it may contain a password.
 */
#include "amqp_address.h"

#include <stdlib.h>

#include "amqp_library.h"

static bool check_parsed_url(const struct amqp_connection_info *parts, int status,
                             struct error *error)
{
    return (status == AMQP_STATUS_OK && *parts->host != '\0') ||
           error_set(error, "invalid URL. Use amqp://user:password@host:5672/vhost. In a user name "
                            "or password, write @ as %%40 and / as %%2F");
}

bool amqp_address_parse(struct broker_address *address, const char *url, struct error *error)
{
    struct amqp_connection_info parts;
    char *copy = memory_strdup(url);
    amqp_default_connection_info(&parts);
    bool ok = check_parsed_url(&parts, amqp_parse_url(copy, &parts), error);
    if (ok) {
        struct buffer text = {0};
        address->host = memory_strdup(parts.host);
        address->port = parts.port;
        address->user = memory_strdup(parts.user);
        address->password = memory_strdup(parts.password);
        address->vhost = memory_strdup(*parts.vhost != '\0' ? parts.vhost : "/");
        buffer_printf(&text, "%s:%d%s%s", address->host, address->port,
                      *address->vhost == '/' ? "" : "/", address->vhost);
        buffer_append(&text, "", 1);
        address->text = (char *)text.data;
    }
    free(copy);
    return ok;
}
