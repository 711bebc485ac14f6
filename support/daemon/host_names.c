/*
 * host_names.c - builds the comma-separated list of host names that a server accepts in requests.
 * IP addresses are left out, because they are accepted without being listed.
 */
#include "daemon/host_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/host_name.h"
#include "base/manual_page.h"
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

static bool is_listed(const char *name, const char *names)
{
    const size_t len = strlen(name);
    for (const char *at = names; *at != '\0'; at += *at == ',') {
        const size_t listed_len = strcspn(at, ",");
        if (listed_len == len && strncasecmp(at, name, len) == 0) {
            return true;
        }
        at += listed_len;
    }
    return false;
}

/* Finds a name in `configured` that is neither private nor in `accepted`, a list from
 * host_names_of. */
static bool find_public(const char *configured, const char *accepted,
                        char found[LIMIT_HOST_BYTES + 1])
{
    struct error validated_before;
    char *names = host_names_of(configured, "", "", &validated_before);
    char *rest = names;
    *found = '\0';
    for (char *name = strsep(&rest, ","); name != NULL && *found == '\0';
         name = strsep(&rest, ",")) {
        if (!host_name_is_private(bytes_of_string(name)) && !is_listed(name, accepted)) {
            snprintf(found, LIMIT_HOST_BYTES + 1, "%s", name);
        }
    }
    free(names);
    return *found != '\0';
}

bool host_names_check_start(const char *configured, const char *client_address,
                            const char *advertised, struct error *error)
{
    char name[LIMIT_HOST_BYTES + 1];
    char *own = host_names_of(NULL, client_address, advertised, error);
    const bool is_found = find_public(configured, own, name);
    free(own);
    return !is_found ||
           error_set(error,
                     "host-names lists the public name %.100s, and the option access is not set, "
                     "so anyone who reaches that name could change stock. Set `access = on` (see "
                     "%s). To stay unprotected on a network that you "
                     "trust, set `access = off`",
                     name, manual_page("docs/operating/security.md").text);
}

bool host_names_check_reload(const char *configured, const char *accepted, struct error *error)
{
    char name[LIMIT_HOST_BYTES + 1];
    return !find_public(configured, accepted, name) ||
           error_set(error,
                     "host-names adds the public name %.100s, but access control is off, so anyone "
                     "who reaches that name could change stock. Set the option access, and "
                     "restart instead of reloading",
                     name);
}
