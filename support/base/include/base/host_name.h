/* host_name.h - classifies host names. They have no port and no trailing dot. */
#ifndef BASE_HOST_NAME_H
#define BASE_HOST_NAME_H

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/bytes.h"

static inline bool host_name_is_under(struct bytes host, const char *domain)
{
    size_t len = strlen(domain);
    return host.len > len && host.data[host.len - len - 1] == '.' &&
           strncasecmp((const char *)host.data + host.len - len, domain, len) == 0;
}

/* Returns whether the name can never exist in public DNS. Machines, containers and services use
 * such names internally, for example inventory-service or stock.shop.svc.cluster.local.
 *
 * Sources: RFC 6761, 6762 and 8375, ICANN's reservation of .internal, and its ban of names without
 * a dot (SAC053). */
static inline bool host_name_is_private(struct bytes host)
{
    static const char *const domains[] = {"local", "internal", "localhost",
                                          "test",  "svc",      "home.arpa"};
    bool is_private = host.len > 0 && memchr(host.data, '.', host.len) == NULL;
    for (size_t i = 0; i < sizeof domains / sizeof *domains; i++) {
        is_private = is_private || host_name_is_under(host, domains[i]);
    }
    for (size_t i = 0; is_private && i < host.len; i++) {
        is_private = isalnum(host.data[i]) || strchr("-_.", host.data[i]) != NULL;
    }
    return is_private;
}

#endif
