/*
 * host_names.c - builds the comma-separated list of host names that a server accepts in requests.
 * IP addresses are left out, because they are accepted without being listed.
 */
#include "daemon/host_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/bytes.h"
#include "daemon/option_value.h"

/* Drops a trailing dot, as the server does with the host of a request. */
static void add(struct buffer *names, const char *name)
{
    int len = (int)strlen(name);
    len -= name[len - 1] == '.' ? 1 : 0;
    buffer_printf(names, "%s%.*s", names->len != 0 ? "," : "", len, name);
}

static void add_host_of_address(struct buffer *names, const char *text)
{
    struct address address;
    struct error ignored;
    if (address_parse(text, ADDRESS_TO_LISTEN, &address, &ignored) &&
        address.kind == ADDRESS_NAME) {
        add(names, address.host);
    }
}

/* Validates a configured name by parsing it with a dummy port, and adds it to the list. */
static bool add_configured(struct buffer *names, const char *name, struct error *error)
{
    char text[LIMIT_ADDRESS_BYTES + 1];
    struct address address;
    struct error ignored;
    int len = snprintf(text, sizeof text, "%s:1", name);
    if (len < 0 || (size_t)len >= sizeof text ||
        !address_parse(text, ADDRESS_TO_LISTEN, &address, &ignored) ||
        address.kind != ADDRESS_NAME) {
        return error_set(error, "'%.100s' is not a valid host name; specify a name without a port",
                         name);
    }
    add(names, address.host);
    return true;
}

char *host_names_of(const char *configured, const char *client_address, const char *advertised,
                    struct error *error)
{
    struct buffer names = {0};
    char *copy = memory_strdup(configured != NULL ? configured : "");
    char *rest = copy;
    bool ok = true;
    for (char *name = strsep(&rest, ","); ok && name != NULL; name = strsep(&rest, ",")) {
        name = option_trim(name);
        ok = *name == '\0' || add_configured(&names, name, error);
    }
    free(copy);
    add_host_of_address(&names, client_address);
    add_host_of_address(&names, advertised);
    buffer_append(&names, "", 1);
    if (!ok) {
        buffer_free(&names);
    }
    return (char *)names.data;
}
