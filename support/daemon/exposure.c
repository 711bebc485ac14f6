/*
 * exposure.c - checks whether a listening address is a loopback address. The address has already
 * been validated.
 */
#include "daemon/exposure.h"

#include <stdbool.h>
#include <string.h>

#include "base/address.h"
#include "daemon/log.h"

static bool is_loopback(const char *text)
{
    struct address address;
    struct error error;
    return address_parse(text, ADDRESS_TO_LISTEN, &address, &error) &&
           (strcmp(address.host, "localhost") == 0 || strcmp(address.host, "::1") == 0 ||
            (address.kind == ADDRESS_IPV4 && strncmp(address.host, "127.", 4) == 0));
}

void exposure_warn(const char *address, const char *message)
{
    if (message != NULL && !is_loopback(address)) {
        log_warning("access", LOG_TEXT("message", message), LOG_TEXT("address", address));
    }
}
