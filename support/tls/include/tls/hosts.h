/*
 * hosts.h - matches certificates against a list of hosts, such as
 * "stock-1.shop,10.0.0.2,*.holdfast.svc". A "*" matches exactly one label.
 */
#ifndef TLS_HOSTS_H
#define TLS_HOSTS_H

#include "base/bytes.h"
#include "base/error.h"

struct tls_session;

/* Validates a list that an operator wrote. */
[[nodiscard]] bool tls_hosts_check(const char *list, struct error *error);

/* Returns true if the peer presented a node certificate (tls_session_is_node) that is valid for a
 * host in the list. Repeated calls are cheap while the host that matched stays in the list. */
bool tls_session_is_node_at(struct tls_session *session, const char *list);

#endif
